"""An HTTP client, and a small HTTP service to register."""

import json
import threading
from collections.abc import Mapping
from contextlib import closing
from dataclasses import dataclass
from email.message import Message
from http.client import HTTPConnection
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from typing import Any, Self

from harness.processes import TIMEOUT_SECONDS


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
) -> Response:
    """Sends a request to a loopback port. A body that is not `bytes` is sent as JSON."""
    content = body if body is None or isinstance(body, bytes) else json.dumps(body).encode()
    with closing(HTTPConnection(host, port, timeout=TIMEOUT_SECONDS)) as connection:
        connection.request(method, path, content, dict(headers or {}))
        response = connection.getresponse()
        return Response(response.status, response.headers, response.read())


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
