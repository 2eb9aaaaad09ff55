"""A healthy application, for instances that must stay in the answers while their agent is slow.

Peers probe the instances of a suspected agent, and leave out those whose port is closed.
"""

from collections.abc import Iterator
from contextlib import contextmanager
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from threading import Thread


class _Healthy(BaseHTTPRequestHandler):
    def do_GET(self) -> None:
        self.send_response(200)
        self.end_headers()

    def log_message(self, *_: object) -> None:
        pass


@contextmanager
def application(ip: str) -> Iterator[int]:
    """Answers every GET request with 200, and provides the port."""
    with ThreadingHTTPServer((ip, 0), _Healthy) as server:
        Thread(target=server.serve_forever, daemon=True).start()
        try:
            yield server.server_port
        finally:
            server.shutdown()
