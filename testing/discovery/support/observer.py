"""Clients that ask the same questions throughout a case, and record what is not as expected."""

import socket
import struct
import threading
import time
from collections.abc import Callable, Mapping
from http.client import HTTPException
from typing import Self

_NXDOMAIN = 3


def resolve(ip: str, port: int, name: str) -> list[str]:
    """Returns the sorted A records of a name. Starting `dig` would take too long.

    Raises OSError if there is no answer.
    """
    labels = b"".join(bytes([len(each)]) + each.encode() for each in name.split("."))
    query = struct.pack("!6H", 1, 0x100, 1, 0, 0, 0) + labels + struct.pack("!BHH", 0, 1, 1)
    with socket.socket(type=socket.SOCK_DGRAM) as client:
        client.settimeout(0.5)
        client.connect((ip, port))
        client.send(query)
        reply = client.recv(4096)
    if reply[3] & 15 not in (0, _NXDOMAIN):
        raise OSError(f"response code {reply[3] & 15}")
    addresses = []
    at = len(query)
    for _ in range(struct.unpack_from("!H", reply, 6)[0]):
        while 0 < reply[at] < 192:
            at += reply[at] + 1
        at += 2 if reply[at] else 1
        kind, size = struct.unpack_from("!H6xH", reply, at)
        at += 10 + size
        if kind == 1:
            addresses.append(socket.inet_ntoa(reply[at - 4 : at]))
    return sorted(addresses)


class Observer:
    """Repeats each question on a thread of its own. One that raises OSError is unanswered."""

    def __init__(
        self,
        questions: Mapping[str, tuple[Callable[[], object], object]],
        interval_seconds: float = 0.2,
    ) -> None:
        """Each question is a function, and the answer that it must return."""
        self.step = "start"
        self.wrong_answers: set[str] = set()
        self.longest_silence = (0.0, "")
        self._interval_seconds = interval_seconds
        self._lock = threading.Lock()
        self._is_over = threading.Event()
        self._threads = [
            threading.Thread(target=self._repeat, args=(name, *question))
            for name, question in questions.items()
        ]

    def _repeat(self, name: str, ask: Callable[[], object], expected: object) -> None:
        silent_since = None
        while not self._is_over.wait(self._interval_seconds):
            asked = time.monotonic()
            try:
                answer = ask()
            except (OSError, HTTPException) as error:
                silent_since = silent_since or asked
                silence = (asked - silent_since, f"{self.step}: {name}: {error}")
                with self._lock:
                    self.longest_silence = max(self.longest_silence, silence)
                continue
            except Exception as error:
                answer = error
            silent_since = None
            if answer != expected:
                self.wrong_answers.add(f"{self.step}: {name}: {answer!r}")

    def __enter__(self) -> Self:
        for thread in self._threads:
            thread.start()
        return self

    def __exit__(self, *_: object) -> None:
        self._is_over.set()
        for thread in self._threads:
            thread.join()
