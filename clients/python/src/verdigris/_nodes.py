"""Tracks the state of each node, and selects the node for a request."""

import asyncio
import math
import time
from collections import defaultdict
from collections.abc import AsyncIterator, Sequence
from contextlib import asynccontextmanager
from dataclasses import dataclass, field
from enum import IntEnum, auto

from ._errors import PositionTimeoutError, VerdigrisError, connection_failed, is_response_lost
from ._http import GRACE_SECONDS, Call, Transport, check_status, read_all
from ._positions import Positions

PROBE_INTERVAL_SECONDS = 1
"""How long a probe's result is valid, and how long a request waits before its node is probed."""
_PROBE_SECONDS = (1, 4)
"""The time limit of each attempt. The first may fail because this process was not scheduled."""
_POSITION_SECONDS = 2
"""How long a node may take to apply the client's writes before the others are tried."""


class _State(IntEnum):
    """How well a node suits a request, from best to worst."""

    READY = auto()
    DEGRADED = auto()
    """It has a critical problem, is isolated, or has given up catching up."""
    CATCHING_UP = auto()
    LAGGING = auto()
    """It has not applied the client's writes."""
    INCOMPLETE = auto()
    """It is catching up, and the request is a read."""
    UNREACHABLE = auto()
    FROZEN = auto()


@dataclass(frozen=True)
class _Status:
    state: _State
    error: VerdigrisError | None = None
    """Why the node cannot serve the request."""


@dataclass
class _Node:
    status: _Status = _Status(_State.READY)
    expires: float = 0
    responded: float = -math.inf
    probe: asyncio.Task[_Status] | None = None
    review: asyncio.Task[str] | None = None
    applied: Positions = field(default_factory=Positions)
    """The writes that the node is known to have."""


class Nodes:
    """The nodes of a client. Their order changes only when one is skipped for a better one."""

    def __init__(self, addresses: Sequence[str], transport: Transport) -> None:
        self.order = list(addresses)
        self._transport = transport
        self._nodes: defaultdict[str, _Node] = defaultdict(_Node)

    async def select(self, candidates: Sequence[str], call: Call, after: str) -> str:
        """Returns the first ready node that has the writes in `after`, or else the best one."""
        if len(candidates) == 1:
            return candidates[0]
        deadline = time.monotonic() + (call.timeout or 0)
        while True:
            found: dict[str, _Status] = {}
            for node in candidates:
                has_fallback = any(status.error is None for status in found.values())
                if has_fallback and self._nodes[node].status.state is _State.FROZEN:
                    self._start_probe(node)
                    continue
                found[node] = await self._assess(node, call, after)
                if found[node].state is _State.READY:
                    break
            best = min(found, key=lambda node: found[node].state)
            state, error = found[best].state, found[best].error
            if error is None or all(each.state is _State.INCOMPLETE for each in found.values()):
                skipped = candidates[: candidates.index(best)]
                self.order = sorted(self.order, key=lambda node: node in skipped)
                return best
            if state is not _State.LAGGING or time.monotonic() >= deadline:
                raise error

    def record(self, node: str, tokens: str) -> None:
        """Notes that a node has responded, and has applied these writes."""
        self._nodes[node].responded = time.monotonic()
        self._nodes[node].applied.add(tokens)

    def distrust(self, node: str, error: VerdigrisError) -> None:
        """Makes the next request check a node again, after it has failed one."""
        known = self._nodes[node]
        if known.status.state is not _State.FROZEN:
            known.expires = 0
        if isinstance(error, PositionTimeoutError):
            known.applied.clear()

    async def is_frozen(self, node: str) -> bool:
        return (await self._status(node)).state is _State.FROZEN

    @asynccontextmanager
    async def watching(self, node: str) -> AsyncIterator[None]:
        """Fails the block if the node freezes and there is another. A slow node answers probes."""
        if len(self.order) == 1:
            yield
            return

        async def watch() -> None:
            while True:
                await asyncio.sleep(PROBE_INTERVAL_SECONDS)
                if await self.is_frozen(node):
                    return limit.reschedule(0)

        try:
            async with asyncio.timeout(None) as limit:
                watcher = asyncio.create_task(watch())
                try:
                    yield
                finally:
                    watcher.cancel()
        except TimeoutError:
            raise _frozen(node) from None

    async def review(self, node: str, after: str) -> str:
        """Returns the best node for a live result that is on `node`. Concurrent calls share it."""

        async def choose() -> str:
            candidates = sorted(self.order, key=lambda other: other != node)
            call = Call("", {}, None, GRACE_SECONDS, _POSITION_SECONDS)
            try:  # A frozen node may be the only one that has the writes.
                return await self.select(
                    candidates, call, "" if await self.is_frozen(node) else after
                )
            except VerdigrisError:
                return node

        known = self._nodes[node]
        if known.review is None or known.review.done():
            known.review = asyncio.create_task(choose())
        return await asyncio.shield(known.review)

    async def aclose(self) -> None:
        tasks = [task for node in self._nodes.values() for task in (node.review, node.probe)]
        await asyncio.gather(*(t for t in tasks if t and t.cancel()), return_exceptions=True)

    async def _assess(self, node: str, call: Call, after: str) -> _Status:
        status = await self._status(node)
        if status.state is _State.CATCHING_UP and call.idempotency_key is None:
            message = f"{node} is catching up, and no other node is available"
            error = VerdigrisError(message, code="not_caught_up", node=node, status=503)
            return _Status(_State.INCOMPLETE, error)
        if status.error or self._nodes[node].applied._includes(after):
            return status
        seconds = min(call.timeout or _POSITION_SECONDS, _POSITION_SECONDS)
        barrier = Call("/v1/queries", {}, '"SELECT 1"', seconds + GRACE_SECONDS, seconds)
        try:
            response = await self._transport.send(node, barrier, after)
            await read_all(node, response)
            check_status(node, response)
            self.record(node, after)
        except PositionTimeoutError as error:
            return _Status(_State.LAGGING, error)
        except VerdigrisError as error:
            if is_response_lost(error):
                self.distrust(node, error)
                return await self._status(node)
        return status

    async def _status(self, node: str) -> _Status:
        known = self._nodes[node]
        if time.monotonic() < known.expires:
            return known.status
        return await asyncio.shield(self._start_probe(node))

    def _start_probe(self, node: str) -> asyncio.Task[_Status]:
        """Concurrent requests share one probe."""
        known = self._nodes[node]

        async def refresh() -> _Status:
            status = await self._probe(node)
            # A node that answers other requests is only overloaded.
            is_silent = time.monotonic() - known.responded >= _PROBE_SECONDS[-1]
            if status.state is not _State.FROZEN or is_silent or known.status.error:
                known.status = status
            if known.status.state is not _State.UNREACHABLE:
                known.expires = time.monotonic() + PROBE_INTERVAL_SECONDS
            return known.status

        if known.probe is None or known.probe.done():
            known.probe = asyncio.create_task(refresh())
        return known.probe

    async def _probe(self, node: str) -> _Status:
        call = Call("/v1/health/ready", {}, None, GRACE_SECONDS)
        for seconds in _PROBE_SECONDS:
            try:
                async with asyncio.timeout(seconds):
                    response = await self._transport.send(node, call)
                    body = await read_all(node, response)
                is_behind = b'"not_caught_up"' in body
                if response.status_code == 503:
                    return _Status(_State.CATCHING_UP if is_behind else _State.DEGRADED)
                if response.status_code >= 500:
                    check_status(node, response)
                is_stale = is_behind or b'"isolated"' in body
                return _Status(_State.DEGRADED if is_stale else _State.READY)
            except TimeoutError:
                failure = _Status(_State.FROZEN, _frozen(node))
            except VerdigrisError as error:
                failure = _Status(_State.UNREACHABLE, error)
        return failure


def _frozen(node: str) -> VerdigrisError:
    return connection_failed(node, f"no response to a probe for {sum(_PROBE_SECONDS)} s")
