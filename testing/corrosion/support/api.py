"""A client that sends all requests over one HTTP/2 connection, as the daemons do."""

import contextlib
import json
import queue
import socket
import threading
from collections.abc import Callable, Iterator
from typing import Any

from h2 import events
from h2.config import H2Configuration
from h2.connection import H2Connection
from h2.errors import ErrorCodes
from h2.exceptions import ProtocolError

from harness.waiting import TIMEOUT_SECONDS


class Response:
    """A response whose head has arrived. Reading raises ConnectionError if the stream breaks."""

    def __init__(self, parts: queue.Queue[Any], cancel: Callable[[], None]) -> None:
        self._parts = parts
        self.cancel = cancel
        self.headers: dict[str, str] = self._next()
        self.status = int(self.headers[":status"])

    def _next(self) -> Any:
        part = self._parts.get(timeout=TIMEOUT_SECONDS)
        if isinstance(part, ConnectionError):
            raise part
        return part

    def values(self) -> Iterator[Any]:
        """Yields the JSON value of each line."""
        rest = b""
        while (data := self._next()) is not None:
            *lines, rest = (rest + data).split(b"\n")
            yield from (json.loads(line) for line in lines if line)
        if rest:
            yield json.loads(rest)


class Connection:
    """Thread-safe."""

    def __init__(self, connected: socket.socket) -> None:
        self._socket = connected
        self._socket.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        self._lock = threading.Lock()
        self._streams: dict[int, queue.Queue[Any]] = {}
        self._h2 = H2Connection(H2Configuration(header_encoding="utf-8"))
        self._h2.initiate_connection()
        self.is_open = True
        threading.Thread(target=self._read, daemon=True).start()

    def request(self, path: str, body: Any, token: str | None) -> Response:
        """Sends a POST, or a GET if the body is None."""
        headers = {
            ":method": "GET" if body is None else "POST",
            ":scheme": "http",
            ":authority": "localhost",
            ":path": path,
            "content-type": "application/json",
        } | ({"authorization": f"Bearer {token}"} if token else {})
        parts: queue.Queue[Any] = queue.Queue()
        with self._lock:
            if not self.is_open:
                raise ConnectionError("the connection is closed")
            stream = self._h2.get_next_available_stream_id()
            self._streams[stream] = parts
            self._h2.send_headers(stream, list(headers.items()), end_stream=body is None)
            if body is not None:
                self._h2.send_data(stream, json.dumps(body).encode(), end_stream=True)
            self._socket.sendall(self._h2.data_to_send())
        return Response(parts, lambda: self._cancel(stream))

    def _cancel(self, stream: int) -> None:
        with self._lock, contextlib.suppress(ProtocolError):  # The response may be complete.
            self._h2.reset_stream(stream, ErrorCodes.CANCEL)
            self._socket.sendall(self._h2.data_to_send())

    def _read(self) -> None:
        with contextlib.suppress(OSError, ProtocolError):
            while self.is_open and (data := self._socket.recv(1 << 16)):
                with self._lock:
                    for event in self._h2.receive_data(data):
                        self._dispatch(event)
                    self._socket.sendall(self._h2.data_to_send())
        with self._lock:
            self.is_open = False
            self._socket.close()
            for parts in self._streams.values():
                parts.put(ConnectionError("the connection is closed"))

    def _dispatch(self, event: events.Event) -> None:
        match event:
            case events.ResponseReceived():
                self._streams[event.stream_id].put(dict(event.headers))
            case events.DataReceived():
                self._streams[event.stream_id].put(event.data)
                self._h2.acknowledge_received_data(event.flow_controlled_length, event.stream_id)
            case events.StreamEnded():
                self._streams[event.stream_id].put(None)
            case events.StreamReset():
                self._streams[event.stream_id].put(ConnectionError("the stream was reset"))
            case events.ConnectionTerminated():
                self.is_open = False
