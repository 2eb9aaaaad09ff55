"""A node whose data is incomplete or outdated does not act on it."""

import threading
import time
from collections.abc import Iterator
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from typing import Any

import pytest

from harness.cluster import SERVICE, Cluster, join_token
from harness.host import Host
from harness.waiting import await_equal, await_true


class EmptyConsul(ThreadingHTTPServer):
    """Has an empty catalog, and records when a publisher last read it, as each round does."""

    last_round = 0.0

    def __init__(self) -> None:
        consul = self

        class Handler(BaseHTTPRequestHandler):
            def do_GET(self) -> None:
                if self.path.startswith("/v1/catalog/nodes"):
                    consul.last_round = time.monotonic()
                self.rfile.read(int(self.headers.get("Content-Length", "0")))
                is_list = self.path.startswith(("/v1/catalog", "/v1/health", "/v1/agent/members"))
                self.send_response(200)
                self.send_header("Content-Length", "2")
                self.end_headers()
                self.wfile.write(b"[]" if is_list else b"{}")

            def do_PUT(self) -> None:
                self.do_GET()

            def log_message(self, format: str, *args: Any) -> None:
                pass

        super().__init__(("127.0.0.1", 0), Handler)

    def has_publisher(self) -> bool:
        return time.monotonic() - self.last_round < 5


@pytest.fixture
def consul() -> Iterator[EmptyConsul]:
    with EmptyConsul() as server:
        threading.Thread(target=server.serve_forever, daemon=True).start()
        yield server
        server.shutdown()


@pytest.mark.slow
def test_publisher_with_a_full_disk_stops_publishing(cluster: Cluster, consul: EmptyConsul) -> None:
    def publish(host: Host) -> None:
        if host.name == "publisher":
            host.settings["consul.migration"] = "publish"
            host.settings["consul.client.address"] = f"127.0.0.1:{consul.server_port}"

    publisher, other = cluster.create("publisher", "other", prepare=publish)
    await_true("the first round", consul.has_publisher)

    publisher.set_disk_full(True)
    other.register("unseen")
    await_true("the problem", lambda: "disk_failing" in str(publisher.health()["problems"]))
    await_equal(consul.has_publisher, False)

    publisher.set_disk_full(False)
    await_true("the next round", consul.has_publisher)


@pytest.mark.slow
def test_node_that_skips_a_row_answers_lookups_but_renders_no_template(cluster: Cluster) -> None:
    large, small = cluster.new_host("large"), cluster.new_host("small")
    small.variables = {"VERDIGRIS_MEMORY_LIMIT_MIB": "192"}
    token = join_token(large.set_up("init"))
    large.start()
    small.set_up("join", token)
    large.register(SERVICE)
    large.execute("INSERT INTO items VALUES (1, hex(zeroblob(2500000))), (2, 'skipped too')")

    small.launch()
    await_true("the Consul API", lambda: small.consul("GET", "/v1/catalog/services").ok())
    await_equal(lambda: small.lookup(SERVICE), [large.ip])
    assert "not_caught_up" in str(small.health()["problems"])
    assert not small.rendered.exists()

    large.execute("DELETE FROM items WHERE id = 1")
    await_true("the template", small.rendered.exists)
    assert small.rendered.read_text() == "skipped too "
