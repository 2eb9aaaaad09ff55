"""The two nodes on which the applications run."""

import time
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from pathlib import Path

from harness.certificates import generate_certificate
from harness.plain import PlainNode
from harness.web import StatusError

import parts
from node import start

ALIKE_SECONDS_MAX = 60
TABLES = (
    "SELECT name FROM sqlite_schema WHERE type = 'table' AND name NOT LIKE '%\\_\\_vg%' ESCAPE '\\'"
    " AND name NOT LIKE 'sqlite%' AND name <> 'verdigris_discarded_writes' ORDER BY name"
)


@dataclass(frozen=True)
class Login(parts.Login):
    """The login at the first node."""

    nodes: tuple[PlainNode, PlainNode]
    second_port: int


@contextmanager
def running(folder: Path) -> Iterator[Login]:
    tls = generate_certificate(folder)
    with PlainNode(folder / "first") as first, PlainNode(folder / "second") as second:
        port = start(first, tls, peers=[second.address])
        second_port = start(second, tls, peers=[first.address])
        yield Login(first.run("--version").strip(), port, tls.ca, (first, second), second_port)


def difference(login: Login) -> str:
    """What the nodes do not have alike, after they had time to tell each other."""
    deadline = time.monotonic() + ALIKE_SECONDS_MAX
    while True:
        one, other = map(_content, login.nodes)
        if one == other:
            return ""
        if time.monotonic() > deadline:
            tables = [name for name in one | other if one.get(name) != other.get(name)]
            return f"the nodes have other rows in {', '.join(sorted(tables))}"
        time.sleep(0.1)


def _content(node: PlainNode) -> dict[str, list[str]]:
    names = node.column(TABLES)
    try:
        return {name: sorted(map(repr, node.rows(f'SELECT * FROM "{name}"'))) for name in names}
    except StatusError:  # A table was dropped after it was listed.
        return {"sqlite_schema": [node.name]}
