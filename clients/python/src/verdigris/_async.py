"""The asyncio client."""

import asyncio
import os
from collections.abc import AsyncGenerator, AsyncIterator, Iterable, Iterator, Sequence
from contextlib import aclosing, asynccontextmanager
from typing import Literal, Self

import httpx

from ._cluster import LIMITS, Attempts, Call, Cluster, tls_context, translating_errors
from ._errors import VerdigrisError, connection_failed, response_error
from ._live import LiveEvent, LiveState
from ._positions import Positions
from ._values import (
    LineDecoder,
    Params,
    Row,
    RowDecoder,
    Statement,
    StatementResult,
    TransactionResult,
    decode_transaction,
)


class AsyncClient:
    """An asyncio client for the nodes of one cluster. Tasks of one event loop may share it.

    Args:
        nodes: addresses such as `http://127.0.0.1:8080`, in order of preference.
        token: the bearer token, if the nodes require one.
        ca_file: a PEM file with the CAs to trust instead of the system's.
        timeout: the default time limit of a request on a node, rounded up to whole seconds.
        read_your_writes: whether requests wait until their node has applied this client's writes.
    """

    def __init__(
        self,
        nodes: str | Sequence[str],
        *,
        token: str | None = None,
        ca_file: str | os.PathLike[str] | None = None,
        timeout: float = 30,
        read_your_writes: bool = True,
    ) -> None:
        self.positions = Positions()
        """The writes that this client's requests wait for."""
        self._cluster = Cluster(nodes, token, timeout, self.positions if read_your_writes else None)
        self._http = httpx.AsyncClient(verify=tls_context(ca_file), limits=LIMITS)

    async def execute(
        self,
        sql: str,
        params: Params = (),
        *,
        timeout: float | None = None,
        replicas: int | Literal["all"] | None = None,
    ) -> StatementResult:
        """Runs one statement as a transaction."""
        done = await self.transact([(sql, params)], timeout=timeout, replicas=replicas)
        return done.results[0]

    async def transact(
        self,
        statements: Iterable[Statement],
        *,
        timeout: float | None = None,
        replicas: int | Literal["all"] | None = None,
        idempotency_key: str | None = None,
        node: str | None = None,
    ) -> TransactionResult:
        """Runs the statements in one transaction. Retries never apply it twice.

        Args:
            replicas: waits until this many other nodes, or all live ones, have stored it.
            idempotency_key: makes separate calls with this key take effect once. Only one node
                knows a key, so the call goes to `node`, or else to the first address.
            node: the only node to send the transaction to.
        """
        attempts = self._cluster.transaction(statements, timeout, replicas, idempotency_key, node)
        while True:
            try:
                response = await self._send(attempts.node, attempts.call, stream=False)
                return decode_transaction(attempts.node, response)
            except VerdigrisError as error:
                await asyncio.sleep(attempts.retry(error))

    async def query(
        self, sql: str, params: Params = (), *, timeout: float | None = None
    ) -> list[Row]:
        """Returns all rows of a query."""
        async with self.stream(sql, params, timeout=timeout) as rows:
            return [row async for row in rows]

    @asynccontextmanager
    async def stream(
        self, sql: str, params: Params = (), *, timeout: float | None = None
    ) -> AsyncIterator[AsyncIterator[Row]]:
        """Provides the rows of a query as they arrive. Leaving the block cancels it."""
        async with aclosing(self._chunks(sql, params, timeout)) as chunks:
            await anext(chunks)
            yield (row async for chunk in chunks for row in chunk)

    def live(self, sql: str, params: Params = (), *, heartbeat: float = 5) -> "AsyncLiveResult":
        """Subscribes to a query. Three missed heartbeats count as a failure."""
        return AsyncLiveResult(self, LiveState(self._cluster, (sql, params), heartbeat))

    async def aclose(self) -> None:
        """Closes the client's connections."""
        await self._http.aclose()

    async def __aenter__(self) -> Self:
        return self

    async def __aexit__(self, *exception: object) -> None:
        await self.aclose()

    async def _chunks(
        self, sql: str, params: Params, timeout: float | None
    ) -> AsyncGenerator[Iterator[Row], None]:
        """Yields no rows once a node has accepted the query, and then the rows of each read."""
        node, response = await self._open(self._cluster.query((sql, params), timeout))
        decoder = RowDecoder(node)
        async with aclosing(response):
            yield iter(())
            with translating_errors(node):
                async for chunk in response.aiter_bytes():
                    yield decoder.feed(chunk)
        decoder.finish()

    async def _open(self, attempts: Attempts) -> tuple[str, httpx.Response]:
        while True:
            try:
                return attempts.node, await self._send(attempts.node, attempts.call, stream=True)
            except VerdigrisError as error:
                attempts.retry(error)

    async def _send(self, node: str, call: Call, *, stream: bool) -> httpx.Response:
        with translating_errors(node):
            response = await self._http.send(self._cluster.request(node, call), stream=stream)
            self._cluster.record(response)
            if response.status_code != 200:
                async with aclosing(response):
                    raise response_error(node, response.status_code, await response.aread())
            return response


class AsyncLiveResult:
    """The result of a query, kept up to date while it is iterated. Use it with `async with`.

    It reconnects and fails over until it is closed. Iteration raises `VerdigrisError` if no node is
    reachable at first, or if a node rejects the query. To end it from outside, cancel its task.
    """

    def __init__(self, client: AsyncClient, state: LiveState) -> None:
        self._client = client
        self._state = state
        self._events = self._run()

    @property
    def rows(self) -> list[Row]:
        """A copy of the result as of the last event. New rows are appended, despite `ORDER BY`."""
        return list(self._state.rows.values())

    @property
    def node(self) -> str | None:
        """The node that was connected last."""
        return self._state.node or None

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

    async def _run(self) -> AsyncGenerator[LiveEvent, None]:
        state = self._state
        node, response = await self._client._open(state.first_attempts())
        while True:
            try:
                async with aclosing(response):
                    for resumed in state.opened(node, response):
                        yield resumed
                    lines = LineDecoder(node)
                    with translating_errors(node):
                        async for chunk in response.aiter_bytes():
                            for line in lines.feed(chunk):
                                if event := state.apply(line):
                                    yield event
                raise connection_failed(node, "the node ended the stream")
            except VerdigrisError as error:
                yield state.stream_failed(error)
            while True:
                await asyncio.sleep(state.delay())
                node, call = state.next_attempt()
                try:
                    response = await self._client._send(node, call, stream=True)
                    break
                except VerdigrisError as error:
                    yield state.open_failed(error)
