"""Two nodes of ours, from the sources, or by the command that VERDIGRIS names."""

import json
import os
import signal
import time
import urllib.error
import urllib.request
from collections.abc import Iterator
from contextlib import ExitStack, contextmanager
from dataclasses import dataclass
from pathlib import Path

import parts
from parts import PASSWORD, USER, certificate, free_port, output, process, verifier

READY = " ready "
SOURCES = Path(__file__).resolve().parents[3]
ALIKE_SECONDS_MAX = 60
TABLES = (
    "SELECT name FROM sqlite_schema WHERE type = 'table' AND name NOT LIKE '%\\_\\_vg%' ESCAPE '\\'"
    " AND name NOT LIKE 'sqlite%' AND name <> 'verdigris_discarded_writes' ORDER BY name"
)


@dataclass(frozen=True)
class Login(parts.Login):
    """At the first node; `api` has the ports of both at which SQL is sent over HTTP."""

    api: tuple[int, int]
    second_port: int


@contextmanager
def running(folder: Path) -> Iterator[Login]:
    command = os.environ.get("VERDIGRIS") or str(SOURCES / "verdigris")
    version = output(command, "--version").strip()  # builds it, too
    made = certificate(folder)
    api, gossip = (free_port(), free_port()), (free_port(), free_port())
    ports = (free_port(), free_port())
    with ExitStack() as nodes:
        for number in range(2):
            home = folder / f"node-{number}"
            home.mkdir()
            file = home / "config.toml"
            file.write_text(f"""
db = {{ path = "{home}/db.sqlite" }}
admin = {{ path = "{home}/admin.sock" }}

[api]
addr = "127.0.0.1:{api[number]}"

[api.pg]
addr = "127.0.0.1:{ports[number]}"
tls = {{ cert_file = "{made.chain}", key_file = "{made.key}" }}

[gossip]
addr = "127.0.0.1:{gossip[number]}"
bootstrap = ["127.0.0.1:{gossip[1 - number]}"]
plaintext = true

[[access.users]]
name = "{USER}"
role = "admin"
passwords = ["{verifier(PASSWORD)}"]
""")
            agent = [command, "agent", "--config", str(file)]
            nodes.enter_context(process(agent, home / "log", READY, signal.SIGTERM))
        yield Login(version, ports[0], made.authority, api, ports[1])


def difference(login: Login) -> str:
    """What the nodes do not have alike, after they had time to tell each other."""
    deadline = time.monotonic() + ALIKE_SECONDS_MAX
    while True:
        one, other = (_content(port) for port in login.api)
        if one == other:
            return ""
        if time.monotonic() > deadline:
            tables = [name for name in one | other if one.get(name) != other.get(name)]
            return f"the nodes have other rows in {', '.join(sorted(tables))}"
        time.sleep(0.1)


def _content(port: int) -> dict[str, list[str]]:
    names = [json.loads(row)["row"][1][0] for row in _rows(port, TABLES)]
    try:
        return {name: _values(port, name) for name in names}
    except urllib.error.HTTPError:  # A table was dropped after it was listed.
        return {"sqlite_schema": [str(port)]}


def _values(port: int, table: str) -> list[str]:
    rows = _rows(port, f'SELECT * FROM "{table}"')
    return sorted(json.dumps(json.loads(row)["row"][1]) for row in rows)


def _rows(port: int, query: str) -> list[str]:
    request = urllib.request.Request(
        f"http://127.0.0.1:{port}/v1/queries",
        json.dumps(query).encode(),
        {"content-type": "application/json"},
    )
    with urllib.request.urlopen(request) as answer:
        lines: list[str] = answer.read().decode().splitlines()
    return [line for line in lines if '"eoq"' not in line and '"columns"' not in line]
