"""Waits for conditions."""

import time
from collections.abc import Callable

TIMEOUT_SECONDS = 180  # for an overloaded machine
POLL_SECONDS = 0.1


def await_equal(probe: Callable[[], object], expected: object) -> None:
    """Waits until `probe` returns `expected`. A failed connection counts as another result."""
    deadline = time.monotonic() + TIMEOUT_SECONDS
    while True:
        try:
            last = probe()
        except OSError as error:
            last = error
        if last == expected:
            return
        assert time.monotonic() < deadline, f"expected {expected!r:.500}, but got {last!r:.500}"
        time.sleep(POLL_SECONDS)
