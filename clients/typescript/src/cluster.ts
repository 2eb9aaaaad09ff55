import { asVerdigrisError, isResponseLost, VerdigrisError } from "./errors.js";
import { type Call, Exchange, PROBE_INTERVAL_MS, sleep } from "./exchange.js";
import { Nodes, sortBy } from "./nodes.js";
import type { Positions } from "./positions.js";
import { Queue } from "./queue.js";
import type { Transport } from "./transport.js";

const BUSY_MS_MIN = 20;
const BUSY_MS_MAX = 1000;

export function normalizeNode(address: string): string {
    if (!/^https?:\/\/[^/?#@]+(\/[^?#]*)?$/i.test(address)) {
        throw new TypeError(
            `expected an address such as http://127.0.0.1:8080, not "${address}"`,
        );
    }
    return new URL(address).href.replace(/\/+$/, "");
}

/** Queues the requests of a client, and retries them. */
export class Cluster {
    readonly first: string;
    readonly nodes: Nodes;
    readonly #transport: Transport;
    readonly #token: string | undefined;
    readonly #positions: Positions | undefined;
    readonly #queues = new Map<string, Queue>();

    constructor(
        nodes: string[],
        transport: Transport,
        token?: string,
        positions?: Positions,
    ) {
        this.nodes = new Nodes(nodes.map(normalizeNode), (node, call, after) =>
            this.#exchange(node, call, after),
        );
        const [first] = this.nodes.order;
        if (first === undefined) {
            throw new TypeError("expected at least one node address");
        }
        this.first = first;
        this.#transport = transport;
        this.#positions = positions;
        this.#token = token?.trim();
        if (/[^ -~]/.test(this.#token ?? "")) {
            throw new TypeError(
                "the token must consist of printable ASCII characters",
            );
        }
    }

    /** Sends a request that is safe to repeat. Its failures do not move the client's writes. */
    async read(call: Call): Promise<Exchange> {
        const attempts: Record<string, number> = {};
        return await this.retry(
            call,
            () => sortBy(this.nodes.order, (node) => attempts[node] ?? 0),
            (node) => {
                attempts[node] = (attempts[node] ?? 0) + 1;
                return this.send(node, call);
            },
        );
    }

    /** Queues a request, and repeats the attempt while the node is busy or the response is lost. */
    async retry<T>(
        call: Call,
        candidates: () => readonly string[],
        attempt: (node: string) => Promise<T>,
    ): Promise<T> {
        const queue = this.#queues.get(call.path) ?? new Queue();
        this.#queues.set(call.path, queue);
        // `fetch` reports a refused connection like a lost response, so without a probe a
        // transaction could not fail over.
        const mustProbe =
            call.idempotencyKey !== undefined &&
            !this.#transport.reportsConnectErrors;
        return await queue.run(call.timeout, call.signal, async () => {
            const deadline = performance.now() + call.timeout * 1000;
            // A single node gets two attempts, because a pooled connection may have been closed.
            let left = Math.max(2, this.nodes.order.length);
            for (let ms = BUSY_MS_MIN; ;) {
                const node = await this.nodes.select(
                    candidates(),
                    call,
                    this.#after(call),
                    mustProbe,
                );
                try {
                    return await attempt(node);
                } catch (thrown) {
                    const error = asVerdigrisError(thrown);
                    if (
                        error.code === "unavailable" &&
                        performance.now() < deadline
                    ) {
                        await sleep(
                            (ms * (1 + Math.random())) / 2,
                            call.signal,
                        );
                        ms = Math.min(2 * ms, BUSY_MS_MAX);
                    } else if (!isResponseLost(error) || --left === 0) {
                        throw error;
                    }
                }
            }
        });
    }

    /** Makes one attempt at a node, and returns the exchange if the status is 200. */
    async send(node: string, call: Call): Promise<Exchange> {
        const isWatched =
            this.nodes.order.length > 1 &&
            this.#transport.canProbeMeanwhile(node);
        const isFrozen = isWatched
            ? () => this.nodes.isFrozen(node)
            : undefined;
        try {
            const exchange = await this.#exchange(
                node,
                call,
                this.#after(call),
                isFrozen,
            );
            // An error response also has a position if the transaction has committed.
            const position = exchange.header("verdigris-position") ?? "";
            this.nodes.record(node, position);
            this.#positions?.add(position);
            await exchange.checkStatus();
            return exchange;
        } catch (error) {
            if (
                error instanceof VerdigrisError &&
                (error.status === 0 || error.status >= 500)
            ) {
                this.nodes.distrust(error);
            }
            throw error;
        }
    }

    /** Returns another node once it suits an open live result better, or nothing if that ends. */
    async awaitBetter(
        exchange: Exchange,
        signal: AbortSignal,
    ): Promise<string | undefined> {
        const { node } = exchange;
        while (this.nodes.order.length > 1 && exchange.isOpen) {
            await sleep(PROBE_INTERVAL_MS, signal);
            // A browser's probe also fails if it waits behind other live results.
            const isDoubtful =
                !this.#transport.canProbeMeanwhile(node) &&
                (await this.nodes.isFrozen(node)) &&
                !exchange.isOverdue;
            const after = this.#positions?.toString() ?? "";
            const best = isDoubtful
                ? node
                : await this.nodes.review(node, after);
            if (best !== node && exchange.isOpen) {
                return best;
            }
        }
        return undefined;
    }

    #after(call: Call): string {
        return (call.afterWrites && this.#positions?.toString()) || "";
    }

    async #exchange(
        node: string,
        call: Call,
        after: string,
        isFrozen?: () => Promise<boolean>,
    ): Promise<Exchange> {
        const query = new URLSearchParams({
            errors: "structured",
            values: "lossless",
            timeout: String(call.timeout),
        });
        for (const [name, value] of Object.entries(call.query ?? {})) {
            if (value !== undefined) {
                query.set(name, String(value));
            }
        }
        const headers = Object.entries({
            authorization: this.#token && `Bearer ${this.#token}`,
            "content-type": call.body && "application/json",
            "idempotency-key": call.idempotencyKey,
            "verdigris-after": after,
        }).filter((header): header is [string, string] => Boolean(header[1]));
        const exchange = new Exchange(node, call, isFrozen);
        await exchange.send(this.#transport, {
            url: `${node}${call.path}?${query}`,
            method: call.body === undefined ? "GET" : "POST",
            headers: Object.fromEntries(headers),
            body: call.body,
        });
        return exchange;
    }
}
