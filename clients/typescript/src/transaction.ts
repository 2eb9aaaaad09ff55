import type { Cluster } from "./cluster.js";
import {
    asVerdigrisError,
    isResponseLost,
    OutcomeUnknownError,
    ReplicationTimeoutError,
    type VerdigrisError,
} from "./errors.js";
import { abortable, type Call, sleep } from "./exchange.js";
import { ConnectError } from "./transport.js";
import { decodeRow, decodeValue, type Row, type WireValue } from "./values.js";

export interface StatementResult {
    rowsAffected: number;
    /** The output of `RETURNING`. */
    rows: Row[];
    /** The last key that the statement generated. */
    lastInsertRowid: number | bigint | undefined;
    /** The notices of the transaction. Only `execute` sets this. */
    notices?: string[];
}

export interface TransactionResult {
    results: StatementResult[];
    /** The node that committed the transaction. */
    node: string;
    /** The position token; undefined if the transaction changed no replicated row. */
    position: string | undefined;
    /** Whether an earlier request with the same idempotency key had already committed it. */
    replayed: boolean;
    /** The node's warnings, such as that a new table exists only on this node. */
    notices: string[];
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

/** Commits on the first node that accepts the request. Only that node ever gets it again. */
export async function commit(
    cluster: Cluster,
    only: string | undefined,
    call: KeyedCall,
): Promise<TransactionResult> {
    const candidates = () => (only ? [only] : cluster.nodes.order);
    try {
        return await cluster.retry(call, candidates, async (node) => {
            try {
                return await attempt(cluster, node, call);
            } catch (thrown) {
                const error = asVerdigrisError(thrown);
                if (
                    isResponseLost(error) &&
                    !(error.cause instanceof ConnectError)
                ) {
                    return await repeat(cluster, call, error);
                }
                throw error;
            }
        });
    } catch (error) {
        if (error instanceof ReplicationTimeoutError) {
            error.idempotencyKey = call.idempotencyKey;
        }
        throw error;
    }
}

async function repeat(
    cluster: Cluster,
    call: KeyedCall,
    lost: VerdigrisError,
): Promise<TransactionResult> {
    for (const delay of RETRY_DELAYS_MS) {
        if (await abortable(cluster.nodes.isFrozen(lost.node), call.signal)) {
            break;
        }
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
    throw new OutcomeUnknownError(call.idempotencyKey, lost);
}

async function attempt(
    cluster: Cluster,
    node: string,
    call: Call,
): Promise<TransactionResult> {
    const exchange = await cluster.send(node, call);
    const { results, notices = [] } = await exchange.json<{
        results: WireResult[];
        notices?: string[];
    }>();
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
        notices,
    };
}
