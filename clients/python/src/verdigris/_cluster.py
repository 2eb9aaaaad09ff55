"""Queues the requests of a client, and retries them."""

import asyncio
import math
import random
import ssl
import time
from collections import Counter, defaultdict
from collections.abc import AsyncGenerator, AsyncIterator, Callable, Sequence
from contextlib import asynccontextmanager, suppress

import httpx

from ._errors import (
    OutcomeUnknownError,
    ReplicationTimeoutError,
    VerdigrisError,
    is_response_lost,
    may_have_run,
)
from ._http import Call, Transport, check_status, normalize, translating_errors
from ._nodes import PROBE_INTERVAL_SECONDS, Nodes
from ._positions import Positions
from ._values import TransactionResult, decode_transaction

_RUNNING_MAX = 64
"""The requests of one route that may await a response. A node accepts 128 from all clients."""
_WAITING_MAX = 10_000
_BUSY_SECONDS_MIN = 0.02
_BUSY_SECONDS_MAX = 1
_RETRY_DELAYS = (0.1, 0.4, 1.5)
"""The seconds before each repetition of a transaction whose response was lost."""
_REJECTED = (400, 409, 422)
"""These statuses show that no earlier attempt has committed, because it would be replayed."""


class _Queue:
    def __init__(self) -> None:
        self._running = asyncio.Semaphore(_RUNNING_MAX)
        self._size = 0

    @asynccontextmanager
    async def admit(self, seconds: float) -> AsyncIterator[None]:
        if self._size == _RUNNING_MAX + _WAITING_MAX:
            raise VerdigrisError(f"{_WAITING_MAX} requests are already waiting", code="queue_full")
        self._size += 1
        try:
            try:
                async with asyncio.timeout(seconds):
                    await self._running.acquire()
            except TimeoutError:
                message = f"the request has waited {seconds} s for earlier ones"
                raise VerdigrisError(message, code="queue_full") from None
            try:
                yield
            finally:
                self._running.release()
        finally:
            self._size -= 1


class _Retries:
    """Decides whether a request that had no effect is sent again."""

    def __init__(self, call: Call, node_count: int) -> None:
        self.failures = Counter[str]()
        self._deadline = time.monotonic() + (call.timeout or 0)
        self._backoff = _BUSY_SECONDS_MIN
        # A single node gets two attempts, because a pooled connection may have been closed.
        self._left = max(2, node_count)

    async def wait(self, error: VerdigrisError) -> None:
        """Returns when the next attempt is due, or raises `error`."""
        self.failures[error.node] += 1
        if error.code == "unavailable" and time.monotonic() < self._deadline:
            await asyncio.sleep(random.uniform(self._backoff / 2, self._backoff))
            self._backoff = min(2 * self._backoff, _BUSY_SECONDS_MAX)
            return
        self._left -= 1
        if not is_response_lost(error) or self._left == 0:
            raise error


class Cluster:
    """Belongs to one event loop."""

    def __init__(
        self,
        nodes: str | Sequence[str],
        token: str | None,
        tls: ssl.SSLContext,
        positions: Positions | None,
    ) -> None:
        addresses = [normalize(node) for node in ([nodes] if isinstance(nodes, str) else nodes)]
        if not addresses:
            raise ValueError("expected at least one node address")
        self.first = addresses[0]
        self._transport = Transport(token, tls)
        self.nodes = Nodes(addresses, self._transport)
        self._positions = positions
        self._queues: defaultdict[str, _Queue] = defaultdict(_Queue)

    async def read(self, call: Call) -> tuple[str, httpx.Response]:
        """Sends a request that is safe to repeat. Its failures do not move the client's writes."""
        async with self._queues[call.path].admit(call.timeout or 0):
            retries = _Retries(call, len(self.nodes.order))
            while True:
                candidates = sorted(self.nodes.order, key=retries.failures.__getitem__)
                node = await self.nodes.select(candidates, call, self._after())
                try:
                    return node, await self.send(node, call, self._after())
                except VerdigrisError as error:
                    await retries.wait(error)

    async def commit(self, call: Call, only: str | None) -> TransactionResult:
        """A transaction that may have run is repeated only at the node that knows its key."""
        async with self._queues[call.path].admit(call.timeout or 0):
            retries = _Retries(call, len(self.nodes.order))
            while True:
                candidates = [only] if only else self.nodes.order
                node = await self.nodes.select(candidates, call, self._after())
                try:
                    return await self._attempt(node, call)
                except VerdigrisError as error:
                    if may_have_run(error):
                        return await self._repeat(call, error)
                    await retries.wait(error)

    async def send(self, node: str, call: Call, after: str = "") -> httpx.Response:
        """Makes one attempt, and returns the response if its status is 200."""
        try:
            async with self.nodes.watching(node):
                response = await self._transport.send(node, call, after)
            # An error response also has a position if the transaction has committed.
            position = response.headers.get("verdigris-position", "")
            self.nodes.record(node, position)
            if self._positions is not None:
                self._positions.add(position)
            check_status(node, response)
            return response
        except VerdigrisError as error:
            if not 0 < error.status < 500:
                self.nodes.distrust(node, error)
            raise

    async def chunks(self, node: str, response: httpx.Response) -> AsyncGenerator[bytes]:
        """Yields the body of a response, and fails if the node freezes."""
        source = response.aiter_bytes()
        with translating_errors(node):
            while True:
                async with self.nodes.watching(node):
                    chunk = await anext(source, None)
                if chunk is None:
                    return
                yield chunk

    async def leave_for_better(
        self, node: str, response: httpx.Response, on_leave: Callable[[str], None]
    ) -> None:
        """Closes the response of a live result once another node suits it better."""
        with suppress(RuntimeError):  # The client is closed.
            while len(self.nodes.order) > 1 and not response.is_closed:
                await asyncio.sleep(PROBE_INTERVAL_SECONDS)
                if (better := await self.nodes.review(node, self._after())) != node:
                    on_leave(better)
                    await response.aclose()

    async def aclose(self) -> None:
        await self.nodes.aclose()
        await self._transport.aclose()

    def _after(self) -> str:
        return str(self._positions or "")

    async def _attempt(self, node: str, call: Call) -> TransactionResult:
        try:
            return decode_transaction(node, await self.send(node, call, self._after()))
        except ReplicationTimeoutError as error:
            error.idempotency_key = call.idempotency_key or ""
            raise

    async def _repeat(self, call: Call, lost: VerdigrisError) -> TransactionResult:
        for delay in _RETRY_DELAYS:
            if await self.nodes.is_frozen(lost.node):
                break
            await asyncio.sleep(delay)
            try:
                return await self._attempt(lost.node, call)
            except VerdigrisError as error:
                if error.committed or error.status in _REJECTED:
                    raise
        message = f"the transaction may have committed: {lost}"
        key = call.idempotency_key or ""
        raise OutcomeUnknownError(message, node=lost.node, idempotency_key=key) from lost


def whole_seconds(seconds: float) -> int:
    if not 0 < seconds < math.inf:
        raise ValueError(f"expected a positive number of seconds, but got {seconds}")
    return math.ceil(seconds)
