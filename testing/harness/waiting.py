"""Waits for conditions."""

import time
from collections.abc import Callable
from http.client import HTTPException
from typing import TypeVar

from dns.exception import Timeout

T = TypeVar("T")

TIMEOUT_SECONDS = 300  # On an overloaded machine, a node has taken 35 s to start.
_POLL_SECONDS = 0.1
_POLL_SECONDS_MAX = 1.0


def await_true(what: str, probe: Callable[[], T | None]) -> T:
    """Returns the first true result of `probe`. A failed request counts as false."""
    start = time.monotonic()
    while True:
        last: object
        try:
            last = result = probe()
            if result:
                return result
        except (OSError, HTTPException, Timeout) as error:
            last = error
        elapsed = time.monotonic() - start
        if elapsed > TIMEOUT_SECONDS:
            raise AssertionError(f"timed out waiting for {what}; last result: {last!r}")
        # Each probe takes CPU time from the nodes that it waits for.
        time.sleep(min(_POLL_SECONDS + elapsed / 10, _POLL_SECONDS_MAX))


def await_equal(probe: Callable[[], object], expected: object) -> None:
    """Waits until `probe` returns `expected`."""
    results: list[object] = []

    def matches() -> bool:
        results[:] = [probe()]
        return results[0] == expected

    try:
        await_true(repr(expected), matches)
    except AssertionError as timeout:
        raise AssertionError(f"{timeout}; last value: {results}") from None
