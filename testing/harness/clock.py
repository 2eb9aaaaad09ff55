"""Lets days pass for running nodes."""

import sys
from collections.abc import Callable
from pathlib import Path

from harness.host import Host
from harness.preload import build_library
from harness.waiting import await_true

_STEP_SECONDS = 6 * 3_600


class Clock:
    """The offset that the clocks of some hosts have in common."""

    def __init__(self, directory: Path) -> None:
        self._library = build_library("shift_clock", directory)
        self._file = directory / "clock-offset"
        self._file.touch()
        self.offset_seconds = 0
        self.reset()

    def attach(self, host: Host) -> None:
        """Applies from the host's next start on."""
        host.has_shifted_clock = True
        host.variables["LD_PRELOAD"] = str(self._library)
        host.variables["CLOCK_OFFSET_FILE"] = str(self._file)

    def advance_until(self, what: str, condition: Callable[[], bool]) -> None:
        """Advances by six hours at a time, until `condition` holds."""

        def check_or_advance() -> bool:
            if condition():
                return True
            self._set(self.offset_seconds + _STEP_SECONDS)
            return False

        await_true(what, check_or_advance)

    def reset(self) -> None:
        """Returns to the real time. No node may be running, because of its monotonic clock."""
        self._set(0)

    def _set(self, seconds: int) -> None:
        self.offset_seconds = seconds
        with self._file.open("r+b") as file:  # Truncating it would crash the nodes that map it.
            file.write(seconds.to_bytes(8, sys.byteorder))
