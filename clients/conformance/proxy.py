"""A TCP proxy in front of a node, which injects faults. Most spare the clients' probes."""

import socket
import threading
import time
from collections.abc import Callable
from contextlib import suppress
from functools import partial
from typing import Literal

_SHUTTING_DOWN = (503, '{"error":{"code":"unavailable","message":"shutting down"}}')


class Proxy:
    def __init__(self, upstream_port: int) -> None:
        self.requests = bytearray()
        """Everything that clients have sent."""
        self._upstream = ("127.0.0.1", upstream_port)
        # This socket never listens. It keeps the port while the proxy refuses connections.
        self._reservation = socket.socket()
        self._reservation.bind(("127.0.0.1", 0))
        self._reservation.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEPORT, 1)
        self._port: int = self._reservation.getsockname()[1]
        self.address = f"http://127.0.0.1:{self._port}"
        self._listener: socket.socket | None = None
        self._clients: list[socket.socket] = []
        self._stalled: list[socket.socket] = []
        self._probes: dict[socket.socket, bool] = {}
        """Whether the current request of a connection is a probe."""
        self._canned: list[tuple[int, str]] = []
        self._delay = 0.0
        self._state = "up"
        self._next_state = "up"
        self._after_loss: Literal["recover", "refuse"] | None = None
        self._budget: int | None = None
        self.accept(True)

    def accept(self, enabled: bool) -> None:
        """Starts or stops accepting connections."""
        if enabled:
            self._listener = listener = socket.create_server(
                ("127.0.0.1", self._port), reuse_port=True
            )
            _spawn(lambda: self._serve(listener))
        elif self._listener:
            _shut_down(self._listener)
            self._listener = None

    def cut(self, _: bool) -> None:
        """Breaks the open connections."""
        for client in self._clients:
            _shut_down(client)

    def stall(self, _: bool) -> None:
        """Discards what the node sends on the open connections."""
        self._stalled = list(self._clients)

    def respond(self, response: tuple[int, str]) -> None:
        """Answers the next request instead of the node."""
        self._canned.append(response)

    def busy(self, count: int) -> None:
        """Rejects this many requests as an overloaded node does."""
        body = '{"error":{"code":"unavailable","message":"max concurrency limit reached"}}'
        self._canned += [(503, body)] * count

    def delay(self, seconds: float) -> None:
        """Holds back each request, as if the node took that long."""
        self._delay = seconds

    def at_next_request(self, state: Literal["frozen", "stopping"]) -> None:
        """From then on, ignores or rejects all requests, including probes."""
        self._next_state = state

    def freeze(self, _: bool) -> None:
        """Stops forwarding anything."""
        self._state = self._next_state = "frozen"

    def lose_response(self, then: Literal["recover", "refuse"]) -> None:
        """Breaks the connection when the node starts its next response."""
        self._after_loss = then

    def truncate_after(self, count: int) -> None:
        """Breaks the connection after this many bytes from the node."""
        self._budget = count

    def close(self) -> None:
        self.accept(False)
        self.cut(True)
        self._reservation.close()

    def _serve(self, listener: socket.socket) -> None:
        with listener:
            while True:
                client, _ = listener.accept()
                self._clients.append(client)
                _spawn(partial(self._forward_requests, client))

    def _forward_requests(self, client: socket.socket) -> None:
        with client, socket.create_connection(self._upstream) as node:
            _spawn(lambda: self._forward_responses(node, client))
            canned = None
            try:
                while data := client.recv(65536):
                    self.requests += data
                    if data.startswith((b"GET /", b"POST /")) and (
                        canned := self._begin(client, data)
                    ):
                        client.sendall(_encode(*canned))
                    if not canned and self._state != "frozen":
                        node.sendall(data)
            finally:
                _shut_down(node)

    def _begin(self, client: socket.socket, request: bytes) -> tuple[int, str] | None:
        """Returns the response that replaces the node's, if any."""
        self._probes[client] = request.startswith(b"GET /v1/health/")
        if not self._probes[client]:
            self._state = self._next_state
            time.sleep(self._delay)
            if self._canned:
                return self._canned.pop(0)
        return _SHUTTING_DOWN if self._state == "stopping" else None

    def _forward_responses(self, node: socket.socket, client: socket.socket) -> None:
        try:
            while data := node.recv(65536):
                if self._state == "frozen":
                    continue
                if self._probes[client]:
                    client.sendall(data)
                    continue
                then, self._after_loss = self._after_loss, None
                if then == "refuse":
                    self.accept(False)
                if then:
                    return
                if client not in self._stalled:
                    client.sendall(data[: self._budget])
                if self._budget is not None:
                    self._budget -= len(data)
                    if self._budget <= 0:
                        return
        finally:
            _shut_down(client)


def _encode(status: int, body: str) -> bytes:
    head = f"HTTP/1.1 {status} Fault\r\ncontent-length: {len(body)}\r\nconnection: close"
    head += "\r\ncorro-query-id: 00000000-0000-0000-0000-000000000000"
    head += "\r\nverdigris-batches: true" if '"eob"' in body else ""
    return f"{head}\r\n\r\n{body}".encode()


def _spawn(task: Callable[[], None]) -> None:
    def run() -> None:
        with suppress(OSError):  # Either side may close its connection at any time.
            task()

    threading.Thread(target=run, daemon=True).start()


def _shut_down(connection: socket.socket) -> None:
    with suppress(OSError):
        connection.shutdown(socket.SHUT_RDWR)
