"""Waits for conditions."""

import time
from collections.abc import Callable
from http.client import HTTPException

from dns.exception import Timeout

TIMEOUT_SECONDS = 300  # On an overloaded machine, a node has taken 35 s to start.
POLL_SECONDS = 0.05


def await_true[T](what: str, probe: Callable[[], T | None], pause_seconds_max: float = 2) -> T:
    """Returns the first true result of `probe`. A failed request counts as false."""
    start = time.monotonic()
    while True:
        probe_start = time.monotonic()
        last: object
        try:
            last = result = probe()
            if result:
                return result
        except (OSError, HTTPException, Timeout) as error:
            last = error
        now = time.monotonic()
        if now - start > TIMEOUT_SECONDS:
            raise AssertionError(f"timed out waiting for {what}; last result: {last!r}")
        # Each probe takes CPU time from the nodes that it waits for, above all if it starts a JVM.
        time.sleep(min(POLL_SECONDS + (now - start) / 20 + now - probe_start, pause_seconds_max))


def await_equal(probe: Callable[[], object], expected: object) -> None:
    """Waits until `probe` returns `expected`."""
    results: list[object] = []

    def matches() -> bool:
        results[:] = [probe()]
        return results[0] == expected

    try:
        await_true(f"{expected!r:.2000}", matches)
    except AssertionError as failure:
        failure.add_note(f"last value of {probe!r:.200}: {results!r:.2000}")
        raise
