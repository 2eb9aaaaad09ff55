import {
    asVerdigrisError,
    ConnectionFailedError,
    isResponseLost,
    PositionTimeoutError,
    VerdigrisError,
} from "./errors.js";
import {
    abortable,
    type Call,
    type Exchange,
    GRACE_MS,
    PROBE_INTERVAL_MS,
} from "./exchange.js";
import { Positions } from "./positions.js";

/** The time limit of each attempt. The first may fail because the event loop was blocked. */
const PROBE_MS = [1000, 4000] as const;
/** How long a node may take to apply the client's writes before the others are tried. */
const POSITION_SECONDS = 2;

/** How well a node suits a request, from best to worst. */
enum State {
    Ready,
    /** It has a critical problem, is isolated, or has given up catching up. */
    Degraded,
    CatchingUp,
    /** It has not applied the client's writes. */
    Lagging,
    /** It is catching up, and the request is a read. */
    Incomplete,
    Unreachable,
    Frozen,
}

interface Status {
    state: State;
    /** Why the node cannot serve the request. */
    error?: VerdigrisError;
}

class NodeRecord {
    status: Status = { state: State.Ready };
    expires = 0;
    responded = Number.NEGATIVE_INFINITY;
    probe: Promise<Status> | undefined;
    review: Promise<string> | undefined;
    /** The writes that the node is known to have. */
    readonly applied = new Positions();
}

/** Returns a response of any status. */
type Send = (node: string, call: Call, after: string) => Promise<Exchange>;

/** The nodes of a client. Their order changes only when one is skipped for a better one. */
export class Nodes {
    readonly #send: Send;
    readonly #records = new Map<string, NodeRecord>();
    #order: readonly string[];

    constructor(addresses: readonly string[], send: Send) {
        this.#order = addresses;
        this.#send = send;
    }

    get order(): readonly string[] {
        return this.#order;
    }

    /**
     * Returns the first ready node that has the writes in `after`, or else the best one.
     *
     * @param mustProbe whether to probe even a single node, or one that was probed recently
     */
    async select(
        candidates: readonly string[],
        call: Call,
        after: string,
        mustProbe = false,
    ): Promise<string> {
        const first = candidates[0] as string;
        if (mustProbe) {
            this.#get(first).expires = 0;
        } else if (candidates.length === 1) {
            return first;
        }
        const deadline = performance.now() + call.timeout * 1000;
        while (true) {
            let [best, status] = [
                first,
                await this.#assess(first, call, after),
            ];
            let allIncomplete = status.state === State.Incomplete;
            for (const node of candidates.slice(1)) {
                if (status.state === State.Ready) {
                    break;
                }
                if (
                    !status.error &&
                    this.#get(node).status.state === State.Frozen
                ) {
                    void this.#status(node); // A usable node is better than waiting for this one.
                    continue;
                }
                const next = await this.#assess(node, call, after);
                allIncomplete &&= next.state === State.Incomplete;
                if (next.state < status.state) {
                    [best, status] = [node, next];
                }
            }
            if (!status.error || allIncomplete) {
                const skipped = candidates.slice(0, candidates.indexOf(best));
                this.#order = sortBy(this.#order, (node) =>
                    Number(skipped.includes(node)),
                );
                return best;
            }
            if (
                status.state !== State.Lagging ||
                performance.now() >= deadline
            ) {
                throw status.error;
            }
        }
    }

    /** Returns the best node for a live result that is on `node`. Concurrent calls share it. */
    async review(node: string, after: string): Promise<string> {
        const record = this.#get(node);
        const call = {
            path: "",
            timeout: POSITION_SECONDS,
            silenceMs: GRACE_MS,
            signal: undefined,
        };
        record.review ??= this.isFrozen(node)
            .then((isFrozen) =>
                this.select(
                    sortBy(this.#order, (other) => Number(other !== node)),
                    call,
                    isFrozen ? "" : after, // It may be the only node that has the writes.
                ),
            )
            .catch(() => node)
            .finally(() => {
                record.review = undefined;
            });
        return await record.review;
    }

    /** Notes that a node has responded, and has applied these writes. */
    record(node: string, tokens: string): void {
        this.#get(node).responded = performance.now();
        this.#get(node).applied.add(tokens);
    }

    /** Makes the next request check a node again, after it has failed one. */
    distrust(error: VerdigrisError): void {
        const record = this.#get(error.node);
        if (record.status.state !== State.Frozen) {
            record.expires = 0;
        }
        if (error instanceof PositionTimeoutError) {
            record.applied.clear();
        }
    }

    /** A node that is only slow answers probes. */
    async isFrozen(node: string): Promise<boolean> {
        return (await this.#status(node)).state === State.Frozen;
    }

    #get(node: string): NodeRecord {
        const record = this.#records.get(node) ?? new NodeRecord();
        this.#records.set(node, record);
        return record;
    }

    async #assess(node: string, call: Call, after: string): Promise<Status> {
        const { signal } = call;
        const status = await abortable(this.#status(node), signal);
        if (status.state === State.CatchingUp && !call.idempotencyKey) {
            const message = `${node} is catching up, and no other node is available`;
            const error = new VerdigrisError("not_caught_up", message, {
                node,
                status: 503,
            });
            return { state: State.Incomplete, error };
        }
        if (status.error || this.#get(node).applied.includes(after)) {
            return status;
        }
        const timeout = Math.min(call.timeout, POSITION_SECONDS);
        const silenceMs = timeout * 1000 + GRACE_MS;
        const barrier = {
            path: "/v1/queries",
            body: '"SELECT 1"',
            timeout,
            silenceMs,
            signal,
        };
        try {
            const exchange = await this.#send(node, barrier, after);
            await exchange.checkStatus();
            await exchange.text();
            this.record(node, after);
        } catch (thrown) {
            const error = asVerdigrisError(thrown);
            if (error instanceof PositionTimeoutError) {
                return { state: State.Lagging, error };
            }
            if (isResponseLost(error)) {
                this.distrust(error);
                return await abortable(this.#status(node), signal);
            }
        }
        return status;
    }

    /** Returns the result of a recent probe. Concurrent requests share one. */
    async #status(node: string): Promise<Status> {
        const record = this.#get(node);
        if (performance.now() < record.expires) {
            return record.status;
        }
        record.probe ??= this.#probe(node).then((status) => {
            // A node that answers other requests is only overloaded.
            const isSilent =
                performance.now() - record.responded >= PROBE_MS[1];
            if (
                status.state !== State.Frozen ||
                isSilent ||
                record.status.error
            ) {
                record.status = status;
            }
            record.probe = undefined;
            if (status.state !== State.Unreachable) {
                record.expires = performance.now() + PROBE_INTERVAL_MS;
            }
            return record.status;
        });
        return await record.probe;
    }

    async #probe(node: string): Promise<Status> {
        let failure: Status = { state: State.Unreachable };
        for (const ms of PROBE_MS) {
            const signal = AbortSignal.timeout(ms);
            const call = {
                path: "/v1/health/ready",
                timeout: 1,
                silenceMs: GRACE_MS,
                signal,
            };
            try {
                const exchange = await this.#send(node, call, "");
                if (exchange.status >= 500 && exchange.status !== 503) {
                    await exchange.checkStatus();
                }
                const body = await exchange.text();
                const isBehind = body.includes('"not_caught_up"');
                if (exchange.status === 503) {
                    return {
                        state: isBehind ? State.CatchingUp : State.Degraded,
                    };
                }
                const isStale = isBehind || body.includes('"isolated"');
                return { state: isStale ? State.Degraded : State.Ready };
            } catch (error) {
                failure =
                    error instanceof VerdigrisError
                        ? { state: State.Unreachable, error }
                        : {
                              state: State.Frozen,
                              error: new ConnectionFailedError(
                                  node,
                                  "no response to a probe",
                              ),
                          };
            }
        }
        return failure;
    }
}

/** Returns a copy in which equal elements keep their order. */
export function sortBy(
    nodes: readonly string[],
    key: (node: string) => number,
): string[] {
    return [...nodes].sort((a, b) => key(a) - key(b));
}
