"""Subscribers that keep a copy of a result, and fail as the daemons do."""

import json
import os
import subprocess
import threading
from abc import ABC, abstractmethod
from typing import Any

from corrosion.support.host import API_PORT, Host
from harness.waiting import POLL_SECONDS, await_equal

QUERY = "SELECT id, host FROM containers WHERE host <> 'bulk'"


class Subscriber(ABC):
    def __init__(self) -> None:
        self._rows: dict[int, list[str]] = {}
        self._change_id: int | None = None
        self._failure: Exception | None = None
        self._closed = threading.Event()
        threading.Thread(target=self._run, daemon=True).start()
        await_equal(lambda: self.result() is not None, True)

    def result(self) -> dict[str, str] | None:
        """Returns the host of each container, or None until the initial rows have arrived."""
        assert self._failure is None, repr(self._failure)
        rows = self._rows.copy().values()
        return None if self._change_id is None else {row[0]: row[1] for row in rows}

    def close(self) -> None:
        self._closed.set()

    def _run(self) -> None:
        try:
            self._receive()
        except Exception as failure:
            self._failure = failure

    @abstractmethod
    def _receive(self) -> None: ...

    def _apply(self, event: dict[str, Any]) -> None:
        match event:
            case {"columns": _}:
                self._rows = {}
            case {"row": [row_id, values]}:
                self._rows[row_id] = values
            case {"eoq": end} if set(end) == {"time", "change_id"}:
                self._change_id = end["change_id"]
            case {"change": [kind, row_id, values, change_id]} if change_id - 1 == self._change_id:
                self._change_id = change_id
                if kind == "delete":
                    del self._rows[row_id]
                else:
                    self._rows[row_id] = values
            case _:
                raise AssertionError(f"unexpected event after change {self._change_id}: {event}")


class DaemonSubscriber(Subscriber):
    """Shares the host's connection, resumes after any end, and gives up on 404."""

    def __init__(self, host: Host) -> None:
        self._host = host
        super().__init__()

    def _receive(self) -> None:
        response = self._host.request("/v1/subscriptions", QUERY)
        path = f"/v1/subscriptions/{response.headers['corro-query-id']}"
        is_first = True
        while is_first or not self._closed.wait(POLL_SECONDS):
            try:
                if not is_first:
                    response = self._host.request(f"{path}?from={self._change_id}")
                is_first = False
                assert response.status in (200, 503), f"resuming got {response.status}"
                for event in response.values() if response.status == 200 else []:
                    self._apply(event)
            except OSError:
                pass


class RustSubscriber(Subscriber):
    """Uses the crate `corro-client`, which cannot send a token."""

    def __init__(self, host: Host) -> None:
        program = os.environ["CORROSION_SUBSCRIBER"]
        self._process = subprocess.Popen(
            host.namespace.command(program, f"127.0.0.1:{API_PORT}", QUERY), stdout=subprocess.PIPE
        )
        super().__init__()

    def _receive(self) -> None:
        for line in self._process.stdout or []:
            self._apply(json.loads(line))
        raise AssertionError("Corrosion's client has given up")

    def close(self) -> None:
        self._process.kill()
        self._process.wait()
