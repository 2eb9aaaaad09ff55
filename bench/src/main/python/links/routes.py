"""Small changes that every host writes at a steady rate, and every host observes."""

import json
import socket
import time
from contextlib import closing, suppress
from dataclasses import dataclass
from http.client import HTTPConnection, HTTPException, HTTPResponse
from threading import Event, Thread
from typing import Self

from harness.api import headers
from harness.sites import DistantHost
from harness.waiting import await_true

TABLE = "CREATE TABLE machines (id TEXT NOT NULL PRIMARY KEY, host TEXT, due REAL);"
WRITES_PER_SECOND = 10  # on each host


@dataclass(frozen=True)
class Sample:
    """One change on one other host. Its latency counts from when it was due to be written."""

    writer: str
    reader: str
    due: float
    seconds: float


class RouteTraffic:
    """Writes and observes from its start to the end of the `with` block."""

    def __init__(self, hosts: list[DistantHost]) -> None:
        self.samples: list[Sample] = []
        self._hosts = hosts
        self._written: list[float] = []
        self._stop = Event()
        self._streams: list[socket.socket] = []
        self._writers = [Thread(target=self._write, args=(host,)) for host in hosts]

    def __enter__(self) -> Self:
        for host in self._hosts:
            connection = host.connect()
            response = _post(
                connection, host, "/v1/subscriptions", "SELECT host, due FROM machines"
            )
            assert connection.sock
            self._streams.append(connection.sock)
            Thread(target=self._observe, args=(host, response), daemon=True).start()
        for writer in self._writers:
            writer.start()
        return self

    def __exit__(self, failure: object, *_: object) -> None:
        """Waits for the last changes, so that the slowest are not left out."""
        self._stop.set()
        for writer in self._writers:
            writer.join()
        if failure is None:
            expected = len(self._written) * (len(self._hosts) - 1)
            await_true("all small changes", lambda: len(self.samples) == expected)
        for stream in self._streams:
            stream.shutdown(socket.SHUT_RDWR)

    def latencies(self, start: float, end: float) -> list[float]:
        return sorted(each.seconds for each in self.samples if start <= each.due < end)

    def _write(self, host: DistantHost) -> None:
        interval = 1 / WRITES_PER_SECOND
        due = time.monotonic() + interval * self._hosts.index(host) / len(self._hosts)
        with closing(host.connect()) as connection:
            while not self._stop.wait(max(0, due - time.monotonic())):
                row = [f"{host.name}/{due}", host.name, due]
                statement = ["INSERT INTO machines VALUES (?, ?, ?)", row]
                _post(connection, host, "/v1/transactions", [statement]).read()
                self._written.append(due)
                due += interval

    def _observe(self, host: DistantHost, response: HTTPResponse) -> None:
        with suppress(OSError, HTTPException):  # `__exit__` has closed the stream.
            for line in response:
                if change := json.loads(line).get("change"):
                    writer, due = change[2]
                    if writer != host.name:
                        self.samples.append(Sample(writer, host.name, due, time.monotonic() - due))


def _post(connection: HTTPConnection, host: DistantHost, path: str, body: object) -> HTTPResponse:
    connection.request("POST", path, json.dumps(body), headers(host.admin_token))
    response = connection.getresponse()
    assert response.status == 200, f"{host.name}: {response.status} {response.read()!r}"
    return response
