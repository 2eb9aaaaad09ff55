"""The state of a live result. Both clients share it, so it performs no I/O."""

import json
import random
from dataclasses import dataclass, replace
from typing import Any, Literal, TypeAlias
from urllib.parse import quote

import httpx

from ._cluster import Attempts, Call, Cluster, whole_seconds
from ._errors import VerdigrisError, connection_failed, is_response_lost
from ._values import Row, Statement, decode_row, distinct_columns, encode_statement

_HEARTBEATS_MISSED_MAX = 3
_BACKOFF_SECONDS_MIN = 0.1
_BACKOFF_SECONDS_MAX = 5
_STREAM_ERRORS_MAX = 3
"""The number of error lines, without progress between them, at which the live result fails."""


@dataclass(frozen=True)
class Reset:
    """The rows were replaced by a complete result."""


@dataclass(frozen=True)
class Change:
    """One row changed. A delete has its last values."""

    kind: Literal["insert", "update", "delete"]
    id: int
    """Identifies the row until the next `Reset`."""
    row: Row


@dataclass(frozen=True)
class Disconnected:
    """The connection or an attempt to restore it failed. The rows keep the last result."""

    error: VerdigrisError


@dataclass(frozen=True)
class Resumed:
    """The same node continues the stream, starting with any missed changes."""


LiveEvent: TypeAlias = Reset | Change | Disconnected | Resumed


class LiveState:
    """Applies the lines of successive connections, and decides how to reconnect."""

    def __init__(self, cluster: Cluster, statement: Statement, heartbeat: float) -> None:
        self.rows: dict[int, Row] = {}
        self.node = ""
        """The node that was connected last."""
        self._cluster = cluster
        self._heartbeat = whole_seconds(heartbeat)
        # The wait for earlier writes must end before the node counts as silent.
        timeout = (_HEARTBEATS_MISSED_MAX - 1) * self._heartbeat
        self._subscribe = Call(
            "/v1/subscriptions",
            {"heartbeat": self._heartbeat, "timeout": timeout},
            json.dumps(encode_statement(statement)),
            _HEARTBEATS_MISSED_MAX * self._heartbeat,
        )
        self._target = ""
        self._query = ""
        self._change: int | None = None
        self._columns: list[str] = []
        self._loading: dict[int, Row] = {}
        self._backoff = _BACKOFF_SECONDS_MIN
        self._stream_errors = 0

    def first_attempts(self) -> Attempts:
        return self._cluster.read(self._subscribe)

    def next_attempt(self) -> tuple[str, Call]:
        """Does not wait for earlier writes, whose node may be the one that failed."""
        call = replace(self._subscribe, after_writes=False)
        if self._can_resume():
            path = f"{call.path}/{quote(self._query)}"
            query = {"heartbeat": self._heartbeat, "from": self._change}
            call = replace(call, path=path, query=query, body=None)
        return self._target, call

    def _can_resume(self) -> bool:
        return self._change is not None and self._target == self.node

    def delay(self) -> float:
        seconds = random.uniform(0, self._backoff)
        self._backoff = min(2 * self._backoff, _BACKOFF_SECONDS_MAX)
        return seconds

    def opened(self, node: str, response: httpx.Response) -> list[Resumed]:
        if self._can_resume():
            return [Resumed()]
        self.node = self._target = node
        self._query = response.headers.get("corro-query-id", "")
        self._change = None
        return []

    def open_failed(self, error: VerdigrisError) -> Disconnected:
        """Selects the next node, or raises if a node has rejected the query."""
        if is_response_lost(error) or error.status == 429 or error.status >= 500:
            self._cluster.demote(self._target)
            self._target = self._cluster.nodes[0]
        elif self._can_resume():
            self._change = None
        else:
            raise error
        return Disconnected(error)

    def stream_failed(self, error: VerdigrisError) -> Disconnected:
        """Keeps the node, because only it can resume the stream. Raises if errors persist."""
        if error.status == 200:
            self._change = None
            self._stream_errors += 1
            if error.code == "duplicate_column" or self._stream_errors >= _STREAM_ERRORS_MAX:
                raise error
        return Disconnected(error)

    def apply(self, line: dict[str, Any]) -> LiveEvent | None:
        event: LiveEvent | None = None
        match line:
            case {"columns": columns}:
                self._columns = distinct_columns(self.node, columns)
                self._loading = {}
                self._change = None
            case {"row": [row_id, values]}:
                self._loading[row_id] = decode_row(self._columns, values)
            case {"eoq": end}:
                self.rows = self._loading
                self._change = end.get("change_id", 0)
                event = Reset()
            case {"change": [kind, row_id, values, change]}:
                if self._change != change - 1:
                    self._change = None
                    raise connection_failed(self.node, f"change {change} is out of sequence")
                self._change = change
                event = Change(kind, row_id, decode_row(self._columns, values))
                if kind == "delete":
                    self.rows.pop(row_id, None)
                else:
                    self.rows[row_id] = event.row
        if self._change is not None:
            self._backoff = _BACKOFF_SECONDS_MIN
            self._stream_errors = 0
        return event
