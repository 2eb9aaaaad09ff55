"""The exceptions, and how responses map to them."""

import json
from typing import Any

import httpx

_QUOTED_BYTES_MAX = 200


class VerdigrisError(Exception):
    """A request failed. Invalid arguments raise `TypeError` or `ValueError` instead."""

    code: str
    """A stable name for the cause, such as `unique_violation`."""
    node: str
    """The address of the node that was tried last."""
    status: int
    """The HTTP status: 200 for an error inside a stream, and 0 without a response."""
    statement: int | None
    """The index of the statement that failed, if the error belongs to one."""
    committed: bool
    """Whether the transaction is known to have committed despite the error."""

    def __init__(
        self,
        message: str,
        *,
        code: str = "",
        node: str = "",
        status: int = 0,
        statement: int | None = None,
        committed: bool = False,
    ) -> None:
        super().__init__(message)
        self.code = code
        self.node = node
        self.status = status
        self.statement = statement
        self.committed = committed


class ConstraintError(VerdigrisError):
    """A statement violated a constraint, and the transaction was rolled back."""


class PositionTimeoutError(VerdigrisError):
    """The node has not applied the client's earlier writes in time. The request had no effect."""


class ReplicationTimeoutError(VerdigrisError):
    """The transaction is committed on its node, but too few other nodes confirmed it in time.

    To wait again, repeat it with this error's `node` and `idempotency_key`.
    """

    idempotency_key = ""


class ConnectionFailedError(VerdigrisError):
    """No node was reachable, or a response was cut off. Nothing was written."""


class OutcomeUnknownError(VerdigrisError):
    """The transaction may or may not have committed.

    To find out without applying it twice, repeat it with this error's `node` and `idempotency_key`.
    """

    def __init__(self, message: str, *, node: str = "", idempotency_key: str = "") -> None:
        super().__init__(message, code="outcome_unknown", node=node)
        self.idempotency_key = idempotency_key


def connection_failed(node: str, reason: object) -> ConnectionFailedError:
    message = f"cannot communicate with {node}: {str(reason) or type(reason).__name__}"
    return ConnectionFailedError(message, code="connection_failed", node=node)


def decode_error(node: str, status: int, error: Any) -> VerdigrisError:
    code = error["code"]
    kind = {
        "position_timeout": PositionTimeoutError,
        "replication_timeout": ReplicationTimeoutError,
    }.get(code, ConstraintError if code.endswith("_violation") else VerdigrisError)
    return kind(
        error["message"],
        code=code,
        node=node,
        status=status,
        statement=error.get("statement"),
        committed=error.get("committed", False),
    )


def response_error(node: str, status: int, body: bytes) -> VerdigrisError:
    """Converts the body of an error response, which may come from a proxy."""
    try:
        return decode_error(node, status, json.loads(body)["error"])
    except ValueError, LookupError, TypeError, AttributeError:
        text = body[:_QUOTED_BYTES_MAX].decode(errors="replace").strip()
        message = f"unexpected response with status {status} from {node}: {text}"
        return VerdigrisError(message, code="unexpected_response", node=node, status=status)


def is_response_lost(error: VerdigrisError) -> bool:
    """Returns whether the node's own response never arrived."""
    return error.code == "connection_failed" or (
        error.code == "unexpected_response" and error.status >= 500
    )


def may_have_run(error: VerdigrisError) -> bool:
    unsent = (httpx.ConnectError, httpx.ConnectTimeout, httpx.ProxyError)
    return is_response_lost(error) and not isinstance(error.__cause__, unsent)
