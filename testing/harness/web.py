"""An HTTP client, and a small HTTP service to register."""

import json
import ssl
import threading
from collections.abc import Mapping
from contextlib import closing
from dataclasses import dataclass
from email.message import Message
from http.client import HTTPConnection, HTTPSConnection
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from typing import Any, Self

REQUEST_TIMEOUT_SECONDS = 90


class StatusError(OSError):
    """An HTTP response whose status is not 200."""


@dataclass(frozen=True)
class Response:
    status: int
    headers: Message
    body: bytes

    @property
    def text(self) -> str:
        return self.body.decode()

    @property
    def index(self) -> int:
        return int(self.headers["X-Consul-Index"])

    def ok(self) -> str:
        """Returns the body of a successful response. A wait continues after any other."""
        if self.status != 200:
            raise StatusError(f"status {self.status}: {self.text}")
        return self.text

    def json(self) -> Any:
        assert self.status == 200, f"status {self.status}: {self.text}"
        return json.loads(self.body)


def request(
    port: int,
    method: str,
    path: str,
    body: object = None,
    headers: Mapping[str, str] | None = None,
    host: str = "127.0.0.1",
    tls: ssl.SSLContext | None = None,
) -> Response:
    """Sends a request to a loopback port. A body that is not `bytes` is sent as JSON."""
    content = body if body is None or isinstance(body, bytes) else json.dumps(body).encode()
    connection = (
        HTTPSConnection(host, port, timeout=REQUEST_TIMEOUT_SECONDS, context=tls)
        if tls
        else HTTPConnection(host, port, timeout=REQUEST_TIMEOUT_SECONDS)
    )
    with closing(connection):
        connection.request(method, path, content, dict(headers or {}))
        response = connection.getresponse()
        return Response(response.status, response.headers, response.read())


def tls_context(ca_file: Path) -> ssl.SSLContext:
    """Returns a client's context that trusts only the certificates in this file."""
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    context.load_verify_locations(ca_file)
    return context


class Backend:
    """Responds to every GET with its name. `/health` has the status `health`."""

    def __init__(self, name: str) -> None:
        self.name = name
        self.health = 200
        backend = self

        class Handler(BaseHTTPRequestHandler):
            def do_GET(self) -> None:
                self.send_response(backend.health if self.path == "/health" else 200)
                self.send_header("Content-Length", str(len(name)))
                self.end_headers()
                self.wfile.write(name.encode())

            def log_message(self, format: str, *args: Any) -> None:
                pass

        self._server = ThreadingHTTPServer(("127.0.0.1", 0), Handler)
        self.port = self._server.server_port
        threading.Thread(target=self._server.serve_forever, args=(0.05,), daemon=True).start()

    def check(self) -> dict[str, str]:
        """Returns the definition of a health check of this backend."""
        return {"HTTP": f"http://127.0.0.1:{self.port}/health", "Interval": "1s"}

    def stop(self) -> None:
        self._server.shutdown()
        self._server.server_close()

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_: object) -> None:
        self.stop()
