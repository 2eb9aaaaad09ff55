export {
    Client,
    type ClientOptions,
    type LiveOptions,
    type RequestOptions,
    type TransactionOptions,
} from "./client.js";
export {
    ConnectionFailedError,
    ConstraintError,
    type ErrorCode,
    OutcomeUnknownError,
    PositionTimeoutError,
    ReplicationTimeoutError,
    VerdigrisError,
} from "./errors.js";
export type { LiveEvent, LiveResult } from "./live.js";
export type { Positions } from "./positions.js";
export type { StatementResult, TransactionResult } from "./transaction.js";
export type { Parameter, Params, Row, Statement, Value } from "./values.js";
