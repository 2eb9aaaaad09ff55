import type { Cluster } from "./cluster.js";
import {
    asVerdigrisError,
    ConnectionFailedError,
    decodeError,
    isResponseLost,
    type VerdigrisError,
} from "./errors.js";
import { type Call, type Exchange, type Line, sleep } from "./exchange.js";
import { sortBy } from "./nodes.js";
import { decodeRow, distinctColumns, type Row } from "./values.js";

export type LiveEvent<R = Row> =
    /** `rows` was replaced by a complete result. */
    | { type: "reset" }
    /**
     * One row changed, and `rows` includes the whole transaction. `id` identifies the row until the
     * next reset. A delete has its last values.
     */
    | { type: "insert" | "update" | "delete"; id: number; row: R }
    /** The connection or an attempt to restore it failed. `rows` keeps the last result. */
    | { type: "disconnected"; error: VerdigrisError }
    /** The same node continues the stream, starting with any missed changes. */
    | { type: "resumed" };

interface SortedRow<R> {
    id: number;
    sortKey: string;
    row: R;
}

/** What a node has sent since the result was last consistent. */
interface Batch<R> {
    /** Set if the batch replaces the result. */
    rows?: Map<number, SortedRow<R>>;
    changes: (SortedRow<R> & { type: "insert" | "update" | "delete" })[];
    lastChange: number | undefined;
}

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
    #rows = new Map<number, SortedRow<R>>();
    #batch: Batch<R> = { changes: [], lastChange: undefined };
    /** Where to resume at `#node`. */
    #cursor: { query: string; change: number } | undefined;
    /** The node for which the last connection was closed. */
    #better: string | undefined;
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

    /** A copy of the result as of the last event, in the order of the query's `ORDER BY`. */
    get rows(): R[] {
        return [...this.#rows.values()]
            .sort((a, b) =>
                a.sortKey === b.sortKey
                    ? a.id - b.id
                    : a.sortKey < b.sortKey
                      ? -1
                      : 1,
            )
            .map(({ row }) => row);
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
            query: {
                heartbeat: this.#heartbeat,
                batches: "true",
                require_joined: "true",
            },
            timeout,
            hasHeartbeats: true,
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
        this.#cluster.awaitBetter(exchange, this.#closing.signal).then(
            (better) => {
                if (better) {
                    this.#better = better;
                    exchange.close();
                }
            },
            () => {}, // The live result was closed.
        );
        this.#batch = { changes: [], lastChange: this.#cursor?.change };
        if (this.#cursor) {
            yield { type: "resumed" };
        }
        try {
            for await (const line of exchange.lines()) {
                for (const event of this.#apply(exchange, line)) {
                    this.#closing.signal.throwIfAborted();
                    yield event;
                }
            }
            return new ConnectionFailedError(
                exchange.node,
                "the node ended the stream",
            );
        } catch (thrown) {
            const error = asVerdigrisError(thrown);
            if (this.#better) {
                const reason = `moving to ${this.#better}`;
                return new ConnectionFailedError(exchange.node, reason);
            }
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

    #apply(exchange: Exchange, line: Line): LiveEvent<R>[] {
        const batch = this.#batch;
        if (line.error) {
            throw decodeError(exchange.node, 200, line.error);
        } else if (line.columns) {
            this.#columns = distinctColumns(exchange.node, line.columns);
            this.#batch = {
                rows: new Map(),
                changes: [],
                lastChange: undefined,
            };
            this.#cursor = undefined;
        } else if (line.row) {
            const [id, values, sortKey = ""] = line.row;
            batch.rows?.set(id, {
                id,
                sortKey,
                row: decodeRow(this.#columns, values),
            });
        } else if (line.eoq) {
            batch.lastChange = line.eoq.change_id ?? 0;
        } else if (line.change) {
            const [type, id, values, change, sortKey = ""] = line.change;
            if (batch.lastChange !== change - 1) {
                this.#cursor = undefined;
                throw new ConnectionFailedError(
                    exchange.node,
                    `change ${change} is out of sequence`,
                );
            }
            batch.lastChange = change;
            batch.changes.push({
                type,
                id,
                sortKey,
                row: decodeRow(this.#columns, values),
            });
        }
        // A node of version 0.2.0 marks no batches.
        const isComplete = exchange.header("verdigris-batches")
            ? line.eob
            : (line.eoq ?? line.change);
        const events = isComplete ? this.#publish(exchange) : [];
        if (this.#cursor) {
            this.#backoffMs = BACKOFF_MS_MIN;
            this.#streamErrors = 0;
        }
        return events;
    }

    #publish(exchange: Exchange): LiveEvent<R>[] {
        const { rows, changes, lastChange = 0 } = this.#batch;
        this.#batch = { changes: [], lastChange };
        this.#cursor = {
            query: exchange.header("corro-query-id") ?? "",
            change: lastChange,
        };
        this.#rows = rows ?? this.#rows;
        for (const change of changes) {
            if (change.type === "delete") {
                this.#rows.delete(change.id);
            } else {
                this.#rows.set(change.id, change);
            }
        }
        return rows
            ? [{ type: "reset" }]
            : changes.map(({ type, id, row }) => ({ type, id, row }));
    }

    /** Prefers the same node once, because only it can resume the stream, and then all in turn. */
    async *#reconnect(
        cause: VerdigrisError,
    ): AsyncGenerator<LiveEvent<R>, Exchange> {
        const { nodes } = this.#cluster;
        nodes.distrust(cause);
        let candidates = sortBy(nodes.order, (node) =>
            Number(node !== cause.node),
        );
        for (let error = cause; ;) {
            yield { type: "disconnected", error };
            await sleep(Math.random() * this.#backoffMs, this.#closing.signal);
            this.#backoffMs = Math.min(2 * this.#backoffMs, BACKOFF_MS_MAX);
            const next = this.#better ? [this.#better] : candidates;
            this.#better = undefined;
            try {
                return await this.#open(next);
            } catch (thrown) {
                error = asVerdigrisError(thrown);
                if (!isTransient(error)) {
                    throw error;
                }
                candidates = sortBy(candidates, (node) =>
                    Number(node === error.node),
                );
            }
        }
    }

    /** Does not wait for earlier writes, whose node may be the one that failed. */
    async #open(candidates: string[]): Promise<Exchange> {
        const call = this.#subscribe();
        const node = await this.#cluster.nodes.select(candidates, call, "");
        if (this.#cursor && node === this.#node) {
            try {
                return await this.#cluster.send(node, {
                    ...call,
                    path: `${call.path}/${encodeURIComponent(this.#cursor.query)}`,
                    query: { ...call.query, from: this.#cursor.change },
                    body: undefined,
                });
            } catch (thrown) {
                if (isTransient(asVerdigrisError(thrown))) {
                    throw thrown;
                }
            }
        }
        const exchange = await this.#cluster.send(node, call);
        this.#cursor = undefined;
        return exchange;
    }
}

function isTransient(error: VerdigrisError): boolean {
    return isResponseLost(error) || error.status === 429 || error.status >= 500;
}
