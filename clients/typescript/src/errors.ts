/** The codes that the client and the nodes use. Newer nodes may add others. */
export type ErrorCode =
    | "cancelled"
    | "changes_expired"
    | "check_violation"
    | "connection_failed"
    | "constraint_violation"
    | "disk_full"
    | "duplicate_column"
    | "forbidden"
    | "foreign_key_violation"
    | "idempotency_key_reused"
    | "internal"
    | "invalid_position"
    | "invalid_request"
    | "invalid_sql"
    | "not_caught_up"
    | "not_found"
    | "not_null_violation"
    | "not_replicated"
    | "outcome_unknown"
    | "position_timeout"
    | "queue_full"
    | "rate_limited"
    | "replication_timeout"
    | "timeout"
    | "too_large"
    | "unauthenticated"
    | "unavailable"
    | "unexpected_response"
    | "unique_violation"
    | (string & {});

interface Details {
    node: string;
    status?: number;
    statement?: number;
    committed?: boolean;
    cause?: unknown;
}

/** A request failed. Invalid arguments cause a `TypeError` or `RangeError` instead. */
export class VerdigrisError extends Error {
    override name = "VerdigrisError";
    readonly code: ErrorCode;
    /** The address of the node that was tried last. */
    readonly node: string;
    /** The HTTP status: 200 for an error inside a stream, and 0 without a response. */
    readonly status: number;
    /** The index of the statement that failed, if the error belongs to one. */
    readonly statement: number | undefined;
    /** Whether the transaction is known to have committed despite the error. */
    readonly committed: boolean;

    constructor(code: ErrorCode, message: string, details: Details) {
        super(
            message,
            details.cause === undefined ? {} : { cause: details.cause },
        );
        this.code = code;
        this.node = details.node;
        this.status = details.status ?? 0;
        this.statement = details.statement;
        this.committed = details.committed ?? false;
    }
}

/** A statement violated a constraint, and the transaction was rolled back. */
export class ConstraintError extends VerdigrisError {
    override name = "ConstraintError";
}

/** The node has not applied the client's earlier writes in time. The request had no effect. */
export class PositionTimeoutError extends VerdigrisError {
    override name = "PositionTimeoutError";
}

/**
 * The transaction is committed on its node, but too few other nodes confirmed it in time. To wait
 * again, repeat it with this error's `node` and `idempotencyKey`.
 */
export class ReplicationTimeoutError extends VerdigrisError {
    override name = "ReplicationTimeoutError";
    idempotencyKey = "";
}

/** No node was reachable, or a response was cut off. Nothing was written. */
export class ConnectionFailedError extends VerdigrisError {
    override name = "ConnectionFailedError";

    constructor(node: string, cause: unknown) {
        const reason =
            cause instanceof Error ? cause.message || cause.name : cause;
        super(
            "connection_failed",
            `cannot communicate with ${node}: ${reason}`,
            { node, cause },
        );
    }
}

/**
 * The transaction may or may not have committed. To find out without applying it twice, repeat it
 * with this error's `node` and `idempotencyKey`.
 */
export class OutcomeUnknownError extends VerdigrisError {
    override name = "OutcomeUnknownError";
    readonly idempotencyKey: string;

    constructor(idempotencyKey: string, cause: VerdigrisError) {
        super(
            "outcome_unknown",
            `the transaction may have committed: ${cause.message}`,
            {
                node: cause.node,
                cause,
            },
        );
        this.idempotencyKey = idempotencyKey;
    }
}

export interface WireError {
    code: string;
    message: string;
    statement?: number;
    committed?: boolean;
}

export function decodeError(
    node: string,
    status: number,
    error: WireError,
): VerdigrisError {
    const { code, message, statement, committed } = error;
    let type = code.endsWith("_violation") ? ConstraintError : VerdigrisError;
    if (code === "position_timeout") {
        type = PositionTimeoutError;
    } else if (code === "replication_timeout") {
        type = ReplicationTimeoutError;
    }
    return new type(code, message, { node, status, statement, committed });
}

const QUOTED_LENGTH_MAX = 200;

/** Converts the body of an error response, which may come from a proxy. */
export function responseError(
    node: string,
    status: number,
    body: string,
): VerdigrisError {
    try {
        return decodeError(node, status, JSON.parse(body).error);
    } catch {
        const text = body.trim().slice(0, QUOTED_LENGTH_MAX);
        const message = `unexpected response with status ${status} from ${node}: ${text}`;
        return new VerdigrisError("unexpected_response", message, {
            node,
            status,
        });
    }
}

/** Whether the node's own response never arrived, so that the request may have run. */
export function isResponseLost(error: VerdigrisError): boolean {
    return (
        error.code === "connection_failed" ||
        (error.code === "unexpected_response" && error.status >= 500)
    );
}

/** Rethrows anything else, such as the reason of an abort signal. */
export function asVerdigrisError(error: unknown): VerdigrisError {
    if (error instanceof VerdigrisError) {
        return error;
    }
    throw error;
}
