"""Client for the Verdigris HTTP API. Start with `Client` or `AsyncClient`."""

from ._async import AsyncClient
from ._errors import (
    ConnectionFailedError,
    ConstraintError,
    OutcomeUnknownError,
    PositionTimeoutError,
    ReplicationTimeoutError,
    VerdigrisError,
)
from ._live import AsyncLiveResult, Change, Disconnected, LiveEvent, Reset, Resumed
from ._positions import Positions
from ._sync import Client, LiveResult
from ._values import Params, Row, Statement, StatementResult, TransactionResult, Value

__all__ = [
    "AsyncClient",
    "AsyncLiveResult",
    "Change",
    "Client",
    "ConnectionFailedError",
    "ConstraintError",
    "Disconnected",
    "LiveEvent",
    "LiveResult",
    "OutcomeUnknownError",
    "Params",
    "PositionTimeoutError",
    "Positions",
    "ReplicationTimeoutError",
    "Reset",
    "Resumed",
    "Row",
    "Statement",
    "StatementResult",
    "TransactionResult",
    "Value",
    "VerdigrisError",
]
