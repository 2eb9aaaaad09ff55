"""The blocking client, which delegates to the asyncio client."""

import os
from collections.abc import Iterable, Iterator, Sequence
from contextlib import closing, contextmanager
from itertools import chain
from typing import Literal, Self

from ._async import AsyncClient
from ._bridge import BlockingIterator, run
from ._live import AsyncLiveResult, LiveEvent
from ._values import Params, Row, Statement, StatementResult, TransactionResult


class Client:
    """A blocking client for the nodes of one cluster. Thread-safe.

    The arguments and methods are those of `AsyncClient`.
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
        self._client = AsyncClient(
            nodes, token=token, ca_file=ca_file, timeout=timeout, read_your_writes=read_your_writes
        )
        self.positions = self._client.positions
        """The writes that this client's requests wait for."""

    def execute(
        self,
        sql: str,
        params: Params = (),
        *,
        timeout: float | None = None,
        replicas: int | Literal["all"] | None = None,
    ) -> StatementResult:
        """Runs one statement as a transaction."""
        return run(self._client.execute(sql, params, timeout=timeout, replicas=replicas))

    def transact(
        self,
        statements: Iterable[Statement],
        *,
        timeout: float | None = None,
        replicas: int | Literal["all"] | None = None,
        idempotency_key: str | None = None,
        node: str | None = None,
    ) -> TransactionResult:
        """Runs the statements in one transaction. See `AsyncClient.transact`."""
        return run(
            self._client.transact(
                # A generator must run on the caller's thread.
                list(statements) if isinstance(statements, Iterator) else statements,
                timeout=timeout,
                replicas=replicas,
                idempotency_key=idempotency_key,
                node=node,
            )
        )

    def query(self, sql: str, params: Params = (), *, timeout: float | None = None) -> list[Row]:
        """Returns all rows of a query."""
        return run(self._client.query(sql, params, timeout=timeout))

    @contextmanager
    def stream(
        self, sql: str, params: Params = (), *, timeout: float | None = None
    ) -> Iterator[Iterator[Row]]:
        """Provides the rows of a query as they arrive. Leaving the `with` block cancels it."""
        with closing(BlockingIterator(self._client._chunks(sql, params, timeout))) as chunks:
            yield chain(next(chunks), chain.from_iterable(chunks))

    def live(self, sql: str, params: Params = (), *, heartbeat: float = 5) -> LiveResult:
        """Subscribes to a query. Three missed heartbeats count as a failure."""
        return LiveResult(self._client.live(sql, params, heartbeat=heartbeat))

    def close(self) -> None:
        """Closes the client's connections."""
        run(self._client.aclose())

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *exception: object) -> None:
        self.close()


class LiveResult(BlockingIterator[LiveEvent]):
    """The result of a query, kept up to date while it is iterated. Use it in a `with` block.

    It reconnects and fails over until it is closed. Iteration raises `VerdigrisError` if no node is
    reachable at first, or if a node rejects the query. Other threads may call only `stop`.
    """

    def __init__(self, result: AsyncLiveResult) -> None:
        super().__init__(result._events)
        self._result = result

    @property
    def rows(self) -> list[Row]:
        """A copy of the result as of the last event."""
        return self._result.rows

    @property
    def node(self) -> str | None:
        """The node that was connected last."""
        return self._result.node

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *exception: object) -> None:
        self.close()
