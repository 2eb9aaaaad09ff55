"""Waits for changes to replicate."""

import time
from collections.abc import Callable

REPLICATION_SECONDS_MAX = 90


def eventually(read: Callable[[], object], expected: object) -> None:
    """Polls until `read` returns `expected`. It may fail while its tables are still missing."""
    deadline = time.monotonic() + REPLICATION_SECONDS_MAX
    while True:
        try:
            actual = read()
        except Exception as error:
            actual = error
        if actual == expected:
            return
        if time.monotonic() > deadline:
            raise AssertionError(f"{actual!r} instead of {expected!r}")
        time.sleep(0.05)
