"""The position tokens that provide read-your-writes."""

import re
import threading

_ORIGINS_MAX = 64
"""The number of tokens that a node accepts in one request."""
_TOKEN = re.compile(r"([\w~-]+)\.(\d{1,19})", re.ASCII)


class Positions:
    """The position tokens of the writes that a client's requests wait for. Thread-safe.

    It keeps the latest token of each origin, and drops the origin that was written to least
    recently when there are more than 64. `str(positions)` returns the tokens, separated by commas.
    """

    def __init__(self) -> None:
        self._lock = threading.Lock()
        self._latest: dict[str, int] = {}

    def add(self, tokens: str) -> None:
        """Adds the tokens that `str(positions)` returned, in this or another process."""
        parsed = _parse(tokens)
        with self._lock:
            for origin, count in parsed:
                self._latest[origin] = max(count, self._latest.pop(origin, 0))
            for origin in list(self._latest)[:-_ORIGINS_MAX]:
                del self._latest[origin]

    def clear(self) -> None:
        """Stops waiting for earlier writes, for example because their node is gone."""
        with self._lock:
            self._latest.clear()

    def _includes(self, tokens: str) -> bool:
        with self._lock:
            return all(self._latest.get(origin, -1) >= count for origin, count in _parse(tokens))

    def __str__(self) -> str:
        with self._lock:
            return ",".join(f"{origin}.{count}" for origin, count in self._latest.items())


def _parse(tokens: str) -> list[tuple[str, int]]:
    parsed = []
    for token in tokens.split(",") if tokens.strip() else []:
        match = _TOKEN.fullmatch(token.strip())
        if not match:
            raise ValueError(f"{token!r} is not a position token of the form ORIGIN.N")
        parsed.append((match[1], int(match[2])))
    return parsed
