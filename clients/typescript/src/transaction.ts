import type { Call, Cluster } from "./cluster.js";
import {
    asVerdigrisError,
    isResponseLost,
    OutcomeUnknownError,
    type VerdigrisError,
} from "./errors.js";
import { sleep } from "./exchange.js";
import { ConnectError } from "./transport.js";
import { decodeRow, decodeValue, type Row, type WireValue } from "./values.js";

export interface StatementResult {
    rowsAffected: number;
    /** The output of `RETURNING`. */
    rows: Row[];
    /** The last key that the statement generated. */
    lastInsertRowid: number | bigint | undefined;
}

export interface TransactionResult {
    results: StatementResult[];
    /** The node that committed the transaction. */
    node: string;
    /** The position token; undefined if the transaction changed no replicated row. */
    position: string | undefined;
    /** Whether an earlier request with the same idempotency key had already committed it. */
    replayed: boolean;
}

interface WireResult {
    rows_affected: number;
    columns?: string[];
    rows?: WireValue[][];
    last_insert_rowid?: WireValue;
}

type KeyedCall = Call & { idempotencyKey: string };

/** The delay before each repetition of a transaction whose response was lost. */
const RETRY_DELAYS_MS = [100, 400, 1500];
/** These statuses show that no earlier attempt has committed, because it would be replayed. */
const REJECTED = [400, 409, 422];
const PROBE_SILENCE_MS = 5000;

/** Commits on the first node that accepts the request. Only that node ever gets it again. */
export async function commit(
    cluster: Cluster,
    nodes: readonly string[],
    call: KeyedCall,
): Promise<TransactionResult> {
    let failure: unknown;
    for (const node of nodes) {
        let sent = false;
        try {
            if (!cluster.transport.reportsConnectErrors) {
                await probe(cluster, node, call.signal);
            }
            sent = true;
            return await attempt(cluster, node, call);
        } catch (thrown) {
            const error = asVerdigrisError(thrown);
            if (
                isResponseLost(error) &&
                sent &&
                !(error.cause instanceof ConnectError)
            ) {
                return await repeat(cluster, call, error);
            }
            if (!isResponseLost(error) && error.status !== 503) {
                throw error;
            }
            cluster.demote(node);
            failure = error;
        }
    }
    throw failure;
}

/**
 * Checks that a node is reachable. `fetch` reports a refused connection like a lost response, so
 * without this check a transaction could not fail over.
 */
async function probe(
    cluster: Cluster,
    node: string,
    signal?: AbortSignal,
): Promise<void> {
    const call = {
        path: "/v1/health/live",
        silenceMs: PROBE_SILENCE_MS,
        signal,
    };
    await (await cluster.send(node, call)).json();
}

async function repeat(
    cluster: Cluster,
    call: KeyedCall,
    lost: VerdigrisError,
): Promise<TransactionResult> {
    for (const delay of RETRY_DELAYS_MS) {
        await sleep(delay, call.signal);
        try {
            return await attempt(cluster, lost.node, call);
        } catch (thrown) {
            const error = asVerdigrisError(thrown);
            if (error.committed || REJECTED.includes(error.status)) {
                throw error;
            }
        }
    }
    cluster.demote(lost.node);
    throw new OutcomeUnknownError(call.idempotencyKey, lost);
}

async function attempt(
    cluster: Cluster,
    node: string,
    call: Call,
): Promise<TransactionResult> {
    const exchange = await cluster.send(node, call);
    const { results } = await exchange.json<{ results: WireResult[] }>();
    return {
        results: results.map((result) => ({
            rowsAffected: result.rows_affected,
            rows: (result.rows ?? []).map((values) =>
                decodeRow(result.columns ?? [], values),
            ),
            lastInsertRowid: (decodeValue(result.last_insert_rowid ?? null) ??
                undefined) as number | bigint | undefined,
        })),
        node,
        position: exchange.header("verdigris-position"),
        replayed: exchange.header("verdigris-replayed") === "true",
    };
}
