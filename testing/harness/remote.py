"""Lets a test in another language call functions of the program that owns its nodes."""

import json
from collections.abc import Callable, Iterator, Mapping
from contextlib import contextmanager
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from threading import Thread

Action = Callable[..., str | None]


@contextmanager
def serving(actions: Mapping[str, Action]) -> Iterator[str]:
    """Yields a URL. `POST URL/NAME` calls an action with the JSON array in its body.

    The response has the result, or the status 500 and the exception.
    """

    class Handler(BaseHTTPRequestHandler):
        def do_POST(self) -> None:
            body = self.rfile.read(int(self.headers["Content-Length"]))
            try:
                status, text = 200, actions[self.path[1:]](*json.loads(body)) or ""
            except Exception as error:
                status, text = 500, repr(error)
            self.send_response(status)
            self.send_header("Connection", "close")
            self.send_header("Content-Length", str(len(text.encode())))
            self.end_headers()
            self.wfile.write(text.encode())

        def log_message(self, *_: object) -> None:
            pass

    with ThreadingHTTPServer(("127.0.0.1", 0), Handler) as server:
        Thread(target=server.serve_forever).start()
        try:
            yield f"http://127.0.0.1:{server.server_port}"
        finally:
            server.shutdown()
