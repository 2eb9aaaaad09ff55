"""The asyncio client."""

import json
import os
import re
import secrets
from collections.abc import AsyncGenerator, AsyncIterator, Iterable, Iterator, Sequence
from contextlib import aclosing, asynccontextmanager
from dataclasses import replace
from functools import cache
from typing import Literal, Self

from ._cluster import Cluster, whole_seconds
from ._http import GRACE_SECONDS, Call, normalize, tls_context
from ._live import AsyncLiveResult
from ._positions import Positions
from ._values import (
    Params,
    Row,
    RowDecoder,
    Statement,
    StatementResult,
    TransactionResult,
    encode_statement,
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
        self._timeout = timeout
        positions = self.positions if read_your_writes else None
        tls = tls_context(ca_file)
        # A forked process must not use its parent's connections.
        self._clusters = cache(lambda _pid: Cluster(nodes, token, tls, positions))
        self._first = self._cluster.first

    @property
    def _cluster(self) -> Cluster:
        return self._clusters(os.getpid())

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
        return replace(done.results[0], notices=done.notices)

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
        if isinstance(statements, str):
            raise TypeError("expected a list of statements; use execute() for a single one")
        key = secrets.token_hex(16) if idempotency_key is None else idempotency_key
        if not re.fullmatch(r"(?! )[ -~]{1,255}(?<! )", key):
            raise ValueError("an idempotency key must have 1 to 255 printable ASCII characters")
        body = [encode_statement(statement) for statement in statements]
        call = self._call("/v1/transactions", body, timeout)
        call = replace(call, query={"replicas": replicas}, idempotency_key=key)
        only = node or (idempotency_key and self._first)
        return await self._cluster.commit(call, normalize(only) if only else None)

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

    def live(self, sql: str, params: Params = (), *, heartbeat: float = 5) -> AsyncLiveResult:
        """Subscribes to a query. Three missed heartbeats count as a failure."""
        return AsyncLiveResult(self._cluster, sql, params, whole_seconds(heartbeat))

    async def aclose(self) -> None:
        """Closes the client's connections."""
        await self._cluster.aclose()

    async def __aenter__(self) -> Self:
        return self

    async def __aexit__(self, *exception: object) -> None:
        await self.aclose()

    async def _chunks(
        self, sql: str, params: Params, timeout: float | None
    ) -> AsyncGenerator[Iterator[Row]]:
        """Yields no rows once a node has accepted the query, and then the rows of each read."""
        call = self._call("/v1/queries", encode_statement((sql, params)), timeout)
        call = replace(call, query={"require_joined": "true"})
        node, response = await self._cluster.read(call)
        decoder = RowDecoder(node)
        async with aclosing(response), aclosing(self._cluster.chunks(node, response)) as chunks:
            yield iter(())
            async for chunk in chunks:
                yield decoder.feed(chunk)
        decoder.finish()

    def _call(self, path: str, body: object, timeout: float | None) -> Call:
        limit = whole_seconds(self._timeout if timeout is None else timeout)
        return Call(path, {}, json.dumps(body), limit + GRACE_SECONDS, limit)
