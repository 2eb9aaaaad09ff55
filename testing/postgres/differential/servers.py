"""Connects to a new node and to a new PostgreSQL server."""

import os
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

from harness.addresses import reserve_port
from harness.plain import PlainNode
from harness.postgresql import PostgreSql
from harness.workspaces import workspace
from wire import Connection


@contextmanager
def postgres() -> Iterator[Connection]:
    """Its locale sorts by code point and knows Unicode's cases, like a node."""
    programs = Path(os.environ.get("POSTGRES_BIN", "/usr/lib/postgresql/15/bin"))
    with workspace("postgresql") as home:
        server = PostgreSql(programs, home, "--username=app", "--auth=trust", "--locale=C.UTF-8")
        with server.running({"jit": "off", "timezone": "UTC"}):
            yield Connection(server.port, "postgres")


@contextmanager
def node() -> Iterator[Connection]:
    port = reserve_port()
    with workspace("differential") as home, PlainNode(home) as server:
        server.configure(f'api.pg = {{ addr = "127.0.0.1:{port}", trust = true }}')
        server.start()
        yield Connection(port, "verdigris")
