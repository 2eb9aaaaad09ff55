"""Live results: applies the lines of successive connections, and reconnects."""

import asyncio
import json
import random
from collections.abc import AsyncGenerator
from contextlib import aclosing
from dataclasses import dataclass, replace
from typing import Any, Literal, Self, TypeAlias
from urllib.parse import quote

import httpx

from ._cluster import Cluster
from ._errors import VerdigrisError, connection_failed, is_response_lost
from ._http import Call, translating_errors
from ._values import (
    LineDecoder,
    Params,
    Row,
    decode_row,
    distinct_columns,
    encode_statement,
    require_values,
)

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
    """One row changed. A delete has its last values. The rows include the whole transaction."""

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


class _Rows:
    """The rows of a live result, which advance by whole batches of transactions."""

    def __init__(self) -> None:
        self.position: int | None = None
        """The last change that the rows include; None if the stream cannot be resumed."""
        self._rows: dict[int, tuple[str, int, Row]] = {}
        """The sort key, ID and values of each row."""
        self._columns: list[str] = []
        self.connect("", has_batches=False)

    def connect(self, node: str, *, has_batches: bool) -> None:
        """Drops an unfinished batch. A node of version 0.2.0 marks no batches."""
        self._node = node
        self._has_batches = has_batches
        self._received = self.position
        self._loading: dict[int, tuple[str, int, Row]] | None = None
        self._batch: list[tuple[str, Change]] = []

    def sorted(self) -> list[Row]:
        return [row for _, _, row in sorted(self._rows.values())]

    def apply(self, line: dict[str, Any]) -> list[LiveEvent]:
        match line:
            case {"columns": columns}:
                self._columns = distinct_columns(self._node, columns)
                self._loading, self._batch = {}, []
                self.position = self._received = None
            case {"row": [row_id, values, *key]} if self._loading is not None:
                self._loading[row_id] = "".join(key), row_id, decode_row(self._columns, values)
            case {"eoq": end}:
                self._received = end.get("change_id", 0)
            case {"change": [kind, row_id, values, change, *key]}:
                if self._received != change - 1:
                    self.position = None
                    raise connection_failed(self._node, f"change {change} is out of sequence")
                self._received = change
                row = decode_row(self._columns, values)
                self._batch.append(("".join(key), Change(kind, row_id, row)))
        is_complete = "eob" in line if self._has_batches else "eoq" in line or "change" in line
        return self._publish() if is_complete else []

    def _publish(self) -> list[LiveEvent]:
        events: list[LiveEvent] = [change for _, change in self._batch]
        if self._loading is not None:
            self._rows, events = self._loading, [Reset()]
        for key, change in self._batch:
            if change.kind == "delete":
                self._rows.pop(change.id, None)
            else:
                self._rows[change.id] = key, change.id, change.row
        self.position, self._loading, self._batch = self._received, None, []
        return events


class AsyncLiveResult:
    """The result of a query, kept up to date while it is iterated. Use it with `async with`.

    It reconnects and fails over until it is closed. Iteration raises `VerdigrisError` if no node is
    reachable at first, or if a node rejects the query. To end it from outside, cancel its task.
    """

    def __init__(self, cluster: Cluster, sql: str, params: Params, heartbeat: int) -> None:
        self._subscribe = Call(
            "/v1/subscriptions",
            {"heartbeat": heartbeat, "batches": "true", "require_joined": "true"},
            json.dumps(encode_statement((sql, params))),
            _HEARTBEATS_MISSED_MAX * heartbeat,
            # The wait for earlier writes must end before the node counts as silent.
            (_HEARTBEATS_MISSED_MAX - 1) * heartbeat,
        )
        require_values(sql, params)
        self._cluster = cluster
        self._rows = _Rows()
        self._node = ""
        self._better: list[str] = []
        """The node for which the last connection was closed, if any."""
        self._query = ""
        self._backoff = _BACKOFF_SECONDS_MIN
        self._stream_errors = 0
        self._events = self._run()

    @property
    def rows(self) -> list[Row]:
        """A copy of the result as of the last event, in the order of the query's `ORDER BY`."""
        return self._rows.sorted()

    @property
    def node(self) -> str | None:
        """The node that was connected last."""
        return self._node or None

    async def aclose(self) -> None:
        """Closes the connection."""
        await self._events.aclose()

    async def __aenter__(self) -> Self:
        return self

    async def __aexit__(self, *exception: object) -> None:
        await self.aclose()

    def __aiter__(self) -> Self:
        return self

    async def __anext__(self) -> LiveEvent:
        return await anext(self._events)

    async def _run(self) -> AsyncGenerator[LiveEvent]:
        self._node, response = await self._cluster.read(self._subscribe)
        while True:
            watcher = asyncio.create_task(
                self._cluster.leave_for_better(self._node, response, self._better.append)
            )
            try:
                async with aclosing(response), aclosing(self._follow(response)) as events:
                    async for event in events:
                        yield event
            finally:
                watcher.cancel()
            # Only the same node can resume the stream. After that, each node gets a turn.
            candidates = sorted(self._cluster.nodes.order, key=lambda node: node != self._node)
            while True:
                await asyncio.sleep(random.uniform(0, self._backoff))
                self._backoff = min(2 * self._backoff, _BACKOFF_SECONDS_MAX)
                chosen, self._better = self._better, []
                try:
                    response = await self._reconnect(chosen or candidates)
                    break
                except VerdigrisError as error:
                    if not _is_transient(error):
                        raise
                    candidates.append(candidates.pop(candidates.index(error.node)))
                    yield Disconnected(error)

    async def _follow(self, response: httpx.Response) -> AsyncGenerator[LiveEvent]:
        """Yields the events of one connection, and then why it ended. Raises if errors persist."""
        rows, lines = self._rows, LineDecoder(self._node)
        rows.connect(self._node, has_batches="verdigris-batches" in response.headers)
        if rows.position is None:
            self._query = response.headers.get("corro-query-id", "")
        else:
            yield Resumed()
        try:
            with translating_errors(self._node):
                async for chunk in response.aiter_bytes():
                    for line in lines.feed(chunk):
                        events = rows.apply(line)
                        if rows.position is not None:
                            self._backoff, self._stream_errors = _BACKOFF_SECONDS_MIN, 0
                        for event in events:
                            yield event
            raise connection_failed(self._node, "the node ended the stream")
        except VerdigrisError as error:
            await response.aclose()
            self._cluster.nodes.distrust(self._node, error)
            if error.status == 200:
                rows.position = None
                self._stream_errors += 1
                if error.code == "duplicate_column" or self._stream_errors >= _STREAM_ERRORS_MAX:
                    raise
            if self._better:
                error = connection_failed(self._node, f"moving to {self._better[0]}")
            yield Disconnected(error)

    async def _reconnect(self, candidates: list[str]) -> httpx.Response:
        """Does not wait for earlier writes, whose node may be the one that failed."""
        call = self._subscribe
        node = await self._cluster.nodes.select(candidates, call, "")
        if node == self._node and self._rows.position is not None:
            query = {**call.query, "from": self._rows.position}
            resume = replace(call, path=f"{call.path}/{quote(self._query)}", query=query, body=None)
            try:
                return await self._cluster.send(node, resume)
            except VerdigrisError as error:
                if _is_transient(error):
                    raise
        response = await self._cluster.send(node, call)
        self._node, self._rows.position = node, None
        return response


def _is_transient(error: VerdigrisError) -> bool:
    return is_response_lost(error) or error.status == 429 or error.status >= 500
