"""Waits for conditions."""

import time
from collections.abc import Callable
from http.client import HTTPException
from typing import TypeVar

from dns.exception import Timeout

T = TypeVar("T")

TIMEOUT_SECONDS = 90
_POLL_SECONDS = 0.1


def await_true(what: str, probe: Callable[[], T | None]) -> T:
    """Returns the first true result of `probe`. A failed request counts as false."""
    deadline = time.monotonic() + TIMEOUT_SECONDS
    while True:
        last: object
        try:
            last = result = probe()
            if result:
                return result
        except (OSError, HTTPException, Timeout) as error:
            last = error
        if time.monotonic() > deadline:
            raise AssertionError(f"timed out waiting for {what}; last result: {last!r}")
        time.sleep(_POLL_SECONDS)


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
