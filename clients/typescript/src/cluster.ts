import { asVerdigrisError, isResponseLost } from "./errors.js";
import { Exchange } from "./exchange.js";
import type { Positions } from "./positions.js";
import type { Transport } from "./transport.js";

export interface Call {
    path: string;
    query?: Record<string, string | number | undefined>;
    /** JSON to POST. Without it, the method is GET. */
    body?: string;
    idempotencyKey?: string;
    /** Whether the node should first apply the client's earlier writes. */
    afterWrites?: boolean;
    silenceMs: number;
    signal: AbortSignal | undefined;
}

export function normalizeNode(address: string): string {
    if (!/^https?:\/\/[^/?#@]+(\/[^?#]*)?$/i.test(address)) {
        throw new TypeError(
            `expected an address such as http://127.0.0.1:8080, not "${address}"`,
        );
    }
    return new URL(address).href.replace(/\/+$/, "");
}

/** The nodes of a client, and which of them it tries first. */
export class Cluster {
    readonly first: string;
    readonly transport: Transport;
    readonly #token: string | undefined;
    readonly #positions: Positions | undefined;
    #nodes: readonly string[];

    constructor(
        nodes: string[],
        transport: Transport,
        token?: string,
        positions?: Positions,
    ) {
        this.#nodes = nodes.map(normalizeNode);
        const [first] = this.#nodes;
        if (first === undefined) {
            throw new TypeError("expected at least one node address");
        }
        this.first = first;
        this.transport = transport;
        this.#positions = positions;
        this.#token = token?.trim();
        if (/[^ -~]/.test(this.#token ?? "")) {
            throw new TypeError(
                "the token must consist of printable ASCII characters",
            );
        }
    }

    /** All nodes, in the order in which to try them. */
    get nodes(): readonly string[] {
        return this.#nodes;
    }

    /** Moves a node that has failed to the end of the order. */
    demote(node: string): void {
        if (this.#nodes.includes(node)) {
            this.#nodes = [
                ...this.#nodes.filter((other) => other !== node),
                node,
            ];
        }
    }

    /** Sends a request to one node, and returns the exchange if the status is 200. */
    async send(node: string, call: Call): Promise<Exchange> {
        const query = new URLSearchParams({
            errors: "structured",
            values: "lossless",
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
            "verdigris-after": call.afterWrites
                ? this.#positions?.toString()
                : undefined,
        }).filter((header): header is [string, string] => Boolean(header[1]));
        const exchange = new Exchange(node, call.silenceMs, call.signal);
        const response = await exchange.send(this.transport, {
            url: `${node}${call.path}?${query}`,
            method: call.body === undefined ? "GET" : "POST",
            headers: Object.fromEntries(headers),
            body: call.body,
        });
        // An error response also has a position if the transaction has committed.
        this.#positions?.add(response.header("verdigris-position") ?? "");
        await exchange.checkStatus();
        return exchange;
    }

    /**
     * Sends a request that is safe to repeat to each node in turn. A single node gets two attempts,
     * because a pooled connection may have been closed.
     */
    async read(call: Call): Promise<Exchange> {
        let failure: unknown;
        for (const node of this.#nodes.length > 1
            ? this.#nodes
            : [this.first, this.first]) {
            try {
                return await this.send(node, call);
            } catch (thrown) {
                const error = asVerdigrisError(thrown);
                if (!isResponseLost(error) && error.status !== 503) {
                    throw error;
                }
                this.demote(node);
                failure = error;
            }
        }
        throw failure;
    }
}
