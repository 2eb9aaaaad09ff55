"""Runs the asyncio client for blocking callers, on one background thread per process."""

import asyncio
import os
import sys
import threading
from collections.abc import AsyncGenerator, Coroutine
from concurrent.futures import CancelledError, Future
from typing import Any, Self

_threads: dict[int, _LoopThread] = {}
"""By process ID, because a thread does not survive `fork`."""


class _LoopThread(threading.Thread):
    def __init__(self) -> None:
        super().__init__(name="verdigris", daemon=True)
        self.loop = asyncio.new_event_loop()

    def run(self) -> None:
        self.loop.run_forever()


def _is_in_finalizer() -> bool:
    return isinstance(threading.current_thread(), _LoopThread) or sys.is_finalizing()


def _submit[T](coroutine: Coroutine[Any, Any, T]) -> Future[T]:
    thread = _threads.get(os.getpid())
    if thread is None:
        created = _LoopThread()
        thread = _threads.setdefault(os.getpid(), created)
        if thread is created:
            thread.start()
        else:
            created.loop.close()
    if _is_in_finalizer():
        coroutine.close()  # Waiting for it would never end.
        raise RuntimeError("a blocking client cannot be used in a finalizer; close it earlier")
    return asyncio.run_coroutine_threadsafe(coroutine, thread.loop)


def run[T](coroutine: Coroutine[Any, Any, T]) -> T:
    """Waits for the result. An exception such as `KeyboardInterrupt` cancels the coroutine."""
    future = _submit(coroutine)
    try:
        return future.result()
    finally:
        future.cancel()


class BlockingIterator[T]:
    """Advances an asynchronous generator on demand. Other threads may call only `stop`."""

    def __init__(self, source: AsyncGenerator[T]) -> None:
        self._source = source
        self._pending: Future[T] = Future()
        self._stopped = False
        self._running = asyncio.Lock()
        """Makes `close` wait until a cancelled step has ended."""

    def __iter__(self) -> Self:
        return self

    def __next__(self) -> T:
        if self._stopped:
            raise StopIteration
        self._pending = _submit(self._next())
        try:
            if self._stopped:  # Another thread may have cancelled the previous step instead.
                raise StopIteration
            return self._pending.result()
        except StopAsyncIteration, CancelledError:
            raise StopIteration from None
        finally:
            self._pending.cancel()

    def stop(self) -> None:
        """Ends the iteration. Any thread may call this."""
        self._stopped = True
        self._pending.cancel()

    def close(self) -> None:
        """Closes the connection."""
        if not _is_in_finalizer():  # Otherwise the event loop closes the abandoned generator.
            run(self._close())

    async def _next(self) -> T:
        async with self._running:
            return await anext(self._source)

    async def _close(self) -> None:
        async with self._running:
            await self._source.aclose()
