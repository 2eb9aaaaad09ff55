import type { Call, Cluster } from "./cluster.js";
import {
    asVerdigrisError,
    ConnectionFailedError,
    decodeError,
    isResponseLost,
    type VerdigrisError,
} from "./errors.js";
import { type Exchange, type Line, sleep } from "./exchange.js";
import { decodeRow, distinctColumns, type Row } from "./values.js";

export type LiveEvent<R = Row> =
    /** `rows` was replaced by a complete result. */
    | { type: "reset" }
    /** One row changed. `id` identifies it until the next reset. A delete has its last values. */
    | { type: "insert" | "update" | "delete"; id: number; row: R }
    /** The connection or an attempt to restore it failed. `rows` keeps the last result. */
    | { type: "disconnected"; error: VerdigrisError }
    /** The same node continues the stream, starting with any missed changes. */
    | { type: "resumed" };

const HEARTBEATS_MISSED_MAX = 3;
const BACKOFF_MS_MIN = 100;
const BACKOFF_MS_MAX = 5000;
/** The number of error lines, without progress between them, at which the live result fails. */
const STREAM_ERRORS_MAX = 3;

/**
 * The result of a query, kept up to date while it is iterated. It reconnects and fails over until
 * it is closed. Iteration throws if no node is reachable at first, or if a node rejects the query.
 */
export class LiveResult<R = Row> implements AsyncIterable<LiveEvent<R>> {
    readonly #cluster: Cluster;
    readonly #body: string;
    readonly #heartbeat: number;
    readonly #closing = new AbortController();
    readonly #events: AsyncGenerator<LiveEvent<R>, void>;
    #node: string | undefined;
    #columns: string[] = [];
    #rows = new Map<number, R>();
    /** The rows of a result that is not yet complete. */
    #loading = new Map<number, R>();
    /** Where to resume at `#node`. */
    #cursor: { query: string; change: number } | undefined;
    #backoffMs = BACKOFF_MS_MIN;
    #streamErrors = 0;

    /** Use `Client.live` instead. */
    constructor(
        cluster: Cluster,
        body: string,
        heartbeatSeconds: number,
        signal?: AbortSignal,
    ) {
        this.#cluster = cluster;
        this.#body = body;
        this.#heartbeat = heartbeatSeconds;
        this.#events = this.#run();
        signal?.addEventListener("abort", () => this.close(), {
            signal: this.#closing.signal,
        });
        if (signal?.aborted) {
            this.close();
        }
    }

    /** A copy of the result as of the last event. New rows are appended, whatever `ORDER BY` says. */
    get rows(): R[] {
        return [...this.#rows.values()];
    }

    /** The node that was connected last. */
    get node(): string | undefined {
        return this.#node;
    }

    /** Ends the iteration and closes the connection. Leaving a `for await` loop does the same. */
    close(): void {
        this.#closing.abort();
    }

    [Symbol.asyncIterator](): AsyncGenerator<LiveEvent<R>, void> {
        return this.#events;
    }

    async *#run(): AsyncGenerator<LiveEvent<R>, void> {
        try {
            let exchange = await this.#cluster.read({
                ...this.#subscribe(),
                afterWrites: true,
            });
            while (true) {
                const error = yield* this.#follow(exchange);
                exchange = yield* this.#reconnect(error);
            }
        } catch (error) {
            if (!this.#closing.signal.aborted) {
                throw error;
            }
        } finally {
            this.close();
        }
    }

    #subscribe(): Call {
        // The wait for earlier writes must end before the node counts as silent.
        const timeout = (HEARTBEATS_MISSED_MAX - 1) * this.#heartbeat;
        return {
            path: "/v1/subscriptions",
            query: { heartbeat: this.#heartbeat, timeout },
            body: this.#body,
            silenceMs: HEARTBEATS_MISSED_MAX * this.#heartbeat * 1000,
            signal: this.#closing.signal,
        };
    }

    /** Yields the events of one connection, and returns why it ended. */
    async *#follow(
        exchange: Exchange,
    ): AsyncGenerator<LiveEvent<R>, VerdigrisError> {
        this.#node = exchange.node;
        if (this.#cursor) {
            yield { type: "resumed" };
        }
        try {
            for await (const line of exchange.lines()) {
                const event = this.#apply(exchange, line);
                if (event) {
                    yield event;
                }
            }
            return new ConnectionFailedError(
                exchange.node,
                "the node ended the stream",
            );
        } catch (thrown) {
            const error = asVerdigrisError(thrown);
            if (error.status === 200) {
                this.#cursor = undefined;
                if (
                    error.code === "duplicate_column" ||
                    ++this.#streamErrors >= STREAM_ERRORS_MAX
                ) {
                    throw error;
                }
            }
            return error;
        }
    }

    #apply(exchange: Exchange, line: Line): LiveEvent<R> | undefined {
        if (line.error) {
            throw decodeError(exchange.node, 200, line.error);
        }
        if (line.columns) {
            this.#columns = distinctColumns(exchange.node, line.columns);
            this.#loading = new Map();
            this.#cursor = undefined;
            return undefined;
        }
        if (line.row) {
            this.#loading.set(
                line.row[0],
                decodeRow(this.#columns, line.row[1]),
            );
            return undefined;
        }
        if (line.eoq || this.#cursor) {
            this.#backoffMs = BACKOFF_MS_MIN;
            this.#streamErrors = 0;
        }
        if (line.eoq) {
            this.#rows = this.#loading;
            const query = exchange.header("corro-query-id") ?? "";
            this.#cursor = { query, change: line.eoq.change_id ?? 0 };
            return { type: "reset" };
        }
        if (!line.change) {
            return undefined;
        }
        const [type, id, values, change] = line.change;
        if (!this.#cursor || change !== this.#cursor.change + 1) {
            this.#cursor = undefined;
            throw new ConnectionFailedError(
                exchange.node,
                `change ${change} is out of sequence`,
            );
        }
        this.#cursor.change = change;
        const row = decodeRow<R>(this.#columns, values);
        if (type === "delete") {
            this.#rows.delete(id);
        } else {
            this.#rows.set(id, row);
        }
        return { type, id, row };
    }

    /** Tries the same node once, because only it can resume the stream, and then all in turn. */
    async *#reconnect(
        cause: VerdigrisError,
    ): AsyncGenerator<LiveEvent<R>, Exchange> {
        for (let error = cause, node = cause.node; ; ) {
            yield { type: "disconnected", error };
            await sleep(Math.random() * this.#backoffMs, this.#closing.signal);
            this.#backoffMs = Math.min(2 * this.#backoffMs, BACKOFF_MS_MAX);
            try {
                return await this.#open(node);
            } catch (thrown) {
                error = asVerdigrisError(thrown);
                if (!isTransient(error)) {
                    throw error;
                }
                this.#cluster.demote(node);
                node = this.#cluster.nodes[0] ?? node;
            }
        }
    }

    /** Does not wait for earlier writes, whose node may be the one that failed. */
    async #open(node: string): Promise<Exchange> {
        if (this.#cursor && node === this.#node) {
            try {
                return await this.#cluster.send(node, {
                    ...this.#subscribe(),
                    path: `/v1/subscriptions/${encodeURIComponent(this.#cursor.query)}`,
                    query: {
                        heartbeat: this.#heartbeat,
                        from: this.#cursor.change,
                    },
                    body: undefined,
                });
            } catch (thrown) {
                if (isTransient(asVerdigrisError(thrown))) {
                    throw thrown;
                }
            }
        }
        const exchange = await this.#cluster.send(node, this.#subscribe());
        this.#cursor = undefined;
        return exchange;
    }
}

function isTransient(error: VerdigrisError): boolean {
    return isResponseLost(error) || error.status === 429 || error.status >= 500;
}
