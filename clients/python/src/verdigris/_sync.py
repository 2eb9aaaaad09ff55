"""The blocking client. Keep it in step with `_async.py`."""

import os
import threading
import time
from collections.abc import Generator, Iterable, Iterator, Sequence
from contextlib import closing, contextmanager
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


class Client:
    """A blocking client for the nodes of one cluster. Thread-safe.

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
        self._http = httpx.Client(verify=tls_context(ca_file), limits=LIMITS)

    def execute(
        self,
        sql: str,
        params: Params = (),
        *,
        timeout: float | None = None,
        replicas: int | Literal["all"] | None = None,
    ) -> StatementResult:
        """Runs one statement as a transaction."""
        done = self.transact([(sql, params)], timeout=timeout, replicas=replicas)
        return done.results[0]

    def transact(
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
                response = self._send(attempts.node, attempts.call, stream=False)
                return decode_transaction(attempts.node, response)
            except VerdigrisError as error:
                time.sleep(attempts.retry(error))

    def query(self, sql: str, params: Params = (), *, timeout: float | None = None) -> list[Row]:
        """Returns all rows of a query."""
        with self.stream(sql, params, timeout=timeout) as rows:
            return list(rows)

    @contextmanager
    def stream(
        self, sql: str, params: Params = (), *, timeout: float | None = None
    ) -> Iterator[Iterator[Row]]:
        """Provides the rows of a query as they arrive. Leaving the `with` block cancels it."""
        node, response = self._open(self._cluster.query((sql, params), timeout))
        with closing(response), closing(_rows(node, response)) as rows:
            yield rows

    def live(self, sql: str, params: Params = (), *, heartbeat: float = 5) -> "LiveResult":
        """Subscribes to a query. Three missed heartbeats count as a failure."""
        return LiveResult(self, LiveState(self._cluster, (sql, params), heartbeat))

    def close(self) -> None:
        """Closes the client's connections."""
        self._http.close()

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *exception: object) -> None:
        self.close()

    def _open(self, attempts: Attempts) -> tuple[str, httpx.Response]:
        while True:
            try:
                return attempts.node, self._send(attempts.node, attempts.call, stream=True)
            except VerdigrisError as error:
                attempts.retry(error)

    def _send(self, node: str, call: Call, *, stream: bool) -> httpx.Response:
        with translating_errors(node):
            response = self._http.send(self._cluster.request(node, call), stream=stream)
            self._cluster.record(response)
            if response.status_code != 200:
                with closing(response):
                    raise response_error(node, response.status_code, response.read())
            return response


def _rows(node: str, response: httpx.Response) -> Generator[Row, None, None]:
    decoder = RowDecoder(node)
    with translating_errors(node):
        for chunk in response.iter_bytes():
            yield from decoder.feed(chunk)
    decoder.finish()


class LiveResult:
    """The result of a query, kept up to date while it is iterated. Use it in a `with` block.

    It reconnects and fails over until it is closed. Iteration raises `VerdigrisError` if no node is
    reachable at first, or if a node rejects the query. Other threads may call only `stop`.
    """

    def __init__(self, client: Client, state: LiveState) -> None:
        self._client = client
        self._state = state
        self._stopping = threading.Event()
        self._events = self._run()

    @property
    def rows(self) -> list[Row]:
        """A copy of the result as of the last event. New rows are appended, despite `ORDER BY`."""
        return list(self._state.rows.values())

    @property
    def node(self) -> str | None:
        """The node that was connected last."""
        return self._state.node or None

    def stop(self) -> None:
        """Ends the iteration, at the latest with the next heartbeat. Any thread may call this."""
        self._stopping.set()

    def close(self) -> None:
        """Closes the connection."""
        self._events.close()

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *exception: object) -> None:
        self.close()

    def __iter__(self) -> Self:
        return self

    def __next__(self) -> LiveEvent:
        return next(self._events)

    def _run(self) -> Generator[LiveEvent, None, None]:
        state = self._state
        node, response = self._client._open(state.first_attempts())
        while True:
            try:
                with closing(response), translating_errors(node):
                    yield from state.opened(node, response)
                    lines = LineDecoder(node)
                    for chunk in response.iter_bytes():
                        for line in lines.feed(chunk):
                            if self._stopping.is_set():
                                return
                            if event := state.apply(line):
                                yield event
                raise connection_failed(node, "the node ended the stream")
            except VerdigrisError as error:
                yield state.stream_failed(error)
            while True:
                if self._stopping.wait(state.delay()):
                    return
                node, call = state.next_attempt()
                try:
                    response = self._client._send(node, call, stream=True)
                    break
                except VerdigrisError as error:
                    yield state.open_failed(error)
