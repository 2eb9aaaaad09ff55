import { Cluster, normalizeNode } from "./cluster.js";
import { ConnectionFailedError, decodeError } from "./errors.js";
import { GRACE_MS } from "./exchange.js";
import { LiveResult } from "./live.js";
import { Positions } from "./positions.js";
import {
    commit,
    type StatementResult,
    type TransactionResult,
} from "./transaction.js";
import { fetchTransport, type Transport } from "./transport.js";
import {
    decodeRow,
    distinctColumns,
    encodeStatement,
    type Params,
    type Row,
    requireValues,
    type Statement,
} from "./values.js";

export interface ClientOptions {
    /** The bearer token, if the nodes require one. */
    token?: string;
    /** Node.js only: a PEM file with the CAs to trust instead of the default ones. */
    caFile?: string;
    /** The default time limit of a request on a node, rounded up to seconds. Default: 30,000. */
    timeoutMs?: number;
    /** Whether requests wait until their node has applied this client's writes. Default: true. */
    readYourWrites?: boolean;
}

export interface RequestOptions {
    timeoutMs?: number;
    /** Abandons the request. An abandoned transaction may still commit. */
    signal?: AbortSignal;
}

export interface TransactionOptions extends RequestOptions {
    /** Waits until this many other nodes, or all live ones, have stored the transaction. */
    replicas?: number | "all";
    /**
     * Makes separate calls with this key take effect once. Only one node knows a key, so such a
     * call goes to `node`, or else to the first address, and never fails over.
     */
    idempotencyKey?: string;
    /** The only node to send the transaction to. */
    node?: string;
}

export interface LiveOptions {
    /** Three missed heartbeats count as a failure. Rounded up to seconds. Default: 5,000. */
    heartbeatMs?: number;
    /** Closes the live result. */
    signal?: AbortSignal;
}

const TIMEOUT_MS_DEFAULT = 30_000;
const HEARTBEAT_MS_DEFAULT = 5000;

/** A client for the nodes of one cluster. It needs no closing. */
export class Client {
    /** The writes that this client's requests wait for. */
    readonly positions = new Positions();
    readonly #cluster: Cluster;
    readonly #timeoutMs: number;

    /** @param nodes addresses such as `http://127.0.0.1:8080`, in order of preference */
    constructor(
        nodes: string | readonly string[],
        options: ClientOptions = {},
    ) {
        const positions =
            options.readYourWrites === false ? undefined : this.positions;
        const transport = this.createTransport(options);
        this.#cluster = new Cluster(
            [nodes].flat(),
            transport,
            options.token,
            positions,
        );
        this.#timeoutMs = options.timeoutMs ?? TIMEOUT_MS_DEFAULT;
    }

    protected createTransport(options: ClientOptions): Transport {
        if (options.caFile !== undefined) {
            throw new TypeError(
                "caFile needs Node.js; add the CA to the browser's trust store",
            );
        }
        return fetchTransport;
    }

    /** Runs one statement as a transaction. */
    async execute(
        sql: string,
        params: Params = [],
        options: TransactionOptions = {},
    ): Promise<StatementResult> {
        const { results, notices } = await this.transact(
            [[sql, params]],
            options,
        );
        return { ...(results[0] as StatementResult), notices };
    }

    /** Runs the statements in one transaction. Retries never apply it twice. */
    async transact(
        statements: readonly Statement[],
        options: TransactionOptions = {},
    ): Promise<TransactionResult> {
        const { idempotencyKey, replicas, signal } = options;
        if (!Array.isArray(statements)) {
            throw new TypeError(
                "expected an array of statements; use execute() for a single one",
            );
        }
        if (
            idempotencyKey !== undefined &&
            !/^(?! )[ -~]{1,255}(?<! )$/.test(idempotencyKey)
        ) {
            throw new TypeError(
                "an idempotency key must have 1 to 255 printable ASCII characters",
            );
        }
        const timeout = seconds(options.timeoutMs ?? this.#timeoutMs);
        const only = options.node ?? (idempotencyKey && this.#cluster.first);
        return await commit(
            this.#cluster,
            only ? normalizeNode(only) : undefined,
            {
                path: "/v1/transactions",
                query: { replicas },
                timeout,
                body: JSON.stringify(statements.map(encodeStatement)),
                idempotencyKey: idempotencyKey ?? randomKey(),
                afterWrites: true,
                silenceMs: timeout * 1000 + GRACE_MS,
                signal,
            },
        );
    }

    /** Returns all rows of a query. `R` is not checked against the result. */
    async query<R = Row>(
        sql: string,
        params?: Params,
        options?: RequestOptions,
    ): Promise<R[]> {
        const rows: R[] = [];
        for await (const row of this.stream<R>(sql, params, options)) {
            rows.push(row);
        }
        return rows;
    }

    /** Yields the rows of a query as they arrive. Leaving the loop cancels the query. */
    async *stream<R = Row>(
        sql: string,
        params: Params = [],
        options: RequestOptions = {},
    ): AsyncGenerator<R, void> {
        const timeout = seconds(options.timeoutMs ?? this.#timeoutMs);
        const exchange = await this.#cluster.read({
            path: "/v1/queries",
            query: { require_joined: "true" },
            timeout,
            body: JSON.stringify(encodeStatement([sql, params])),
            afterWrites: true,
            silenceMs: timeout * 1000 + GRACE_MS,
            signal: options.signal,
        });
        let columns: string[] = [];
        let complete = false;
        for await (const line of exchange.lines()) {
            if (line.row) {
                yield decodeRow<R>(columns, line.row[1]);
            } else if (line.columns) {
                columns = distinctColumns(exchange.node, line.columns);
            } else if (line.error) {
                throw decodeError(exchange.node, 200, line.error);
            }
            complete ||= line.eoq !== undefined;
        }
        if (!complete) {
            throw new ConnectionFailedError(
                exchange.node,
                "the result is incomplete",
            );
        }
    }

    /** Subscribes to a query. The connection opens when the iteration starts. */
    live<R = Row>(
        sql: string,
        params: Params = [],
        options: LiveOptions = {},
    ): LiveResult<R> {
        const body = JSON.stringify(encodeStatement([sql, params]));
        requireValues(sql, params);
        const heartbeat = seconds(options.heartbeatMs ?? HEARTBEAT_MS_DEFAULT);
        return new LiveResult(this.#cluster, body, heartbeat, options.signal);
    }
}

function seconds(ms: number): number {
    if (!(Number.isFinite(ms) && ms > 0)) {
        throw new RangeError(
            `expected a positive number of milliseconds, but got ${ms}`,
        );
    }
    return Math.ceil(ms / 1000);
}

/** Browsers provide `crypto.randomUUID` only to HTTPS pages. */
function randomKey(): string {
    const words = crypto.getRandomValues(new Uint32Array(4));
    return Array.from(words, (word) => word.toString(16).padStart(8, "0")).join(
        "",
    );
}
