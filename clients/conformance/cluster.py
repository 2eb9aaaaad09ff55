"""Real nodes that require a token. Nodes b and c serve HTTPS, and the others HTTP.

Nodes a, b and c form a cluster. Node `empty` is catching up from a peer that never responds. Node
`cut_off` is ready, but has no peers.
"""

import secrets
import signal
import socket
from collections.abc import Iterable
from functools import partial
from pathlib import Path

from harness import launchers
from harness.certificates import Certificate
from harness.plain import PlainNode
from harness.processes import output
from harness.waiting import await_true

WAIT_SECONDS = 120


class Cluster:
    def __init__(self, directory: Path, tables: Iterable[str]) -> None:
        self.directory = directory
        self.token = secrets.token_hex(16)
        self.ca_file = directory / "ca_cert.pem"
        self._silent_peer = socket.socket(type=socket.SOCK_DGRAM)
        self._silent_peer.bind(("127.0.0.1", 0))
        schema = "CREATE TABLE apps (name TEXT NOT NULL PRIMARY KEY, host TEXT, port INTEGER);"
        for table in tables:
            schema += f"""CREATE TABLE {table} (
                id INTEGER NOT NULL PRIMARY KEY,
                name TEXT, n INTEGER NOT NULL DEFAULT 0, value BLOB);"""
        tls = Certificate(self.ca_file, directory / "server_cert.pem", directory / "server_key.pem")
        self._nodes = {
            name: PlainNode(
                directory / name, schema, self.token, tls if name in ("b", "c") else None
            )
            for name in ("a", "b", "c", "empty", "cut_off")
        }
        self.addresses = {name: node.url for name, node in self._nodes.items()}

    def start(self) -> None:
        for command in "tls ca generate", "tls server generate 127.0.0.1":
            output([launchers.current(), *command.split()], cwd=self.directory)
        a, b, c, empty, cut_off = self._nodes.values()
        access = f'api.authorization.bearer-token = "{self.token}"'
        for node in a, cut_off:
            node.configure(access)
        for node in b, c:
            node.configure(access, [a.address])
        silent = f"127.0.0.1:{self._silent_peer.getsockname()[1]}"
        empty.configure(f"{access}\ngossip.catch_up_timeout_secs = 3600", [silent])
        for node in self._nodes.values():
            node.start()
        for node in self._members():
            await_true(f"{node.name} to join", partial(_has_joined, node))

    def write_everywhere(self, statements: list[str]) -> None:
        """Commits on each running peer, so that it also affects rows that have not spread yet."""
        for node in self._members():
            self.write(statements, node.name)

    def write(self, statements: list[str], node: str = "a") -> str:
        """Commits on a node, waits until its running peers have it, and returns its token."""
        response = self._nodes[node].api("POST", "/v1/transactions", statements)
        response.ok()
        position = response.headers.get("verdigris-position", "")
        for peer in self._members() if position else []:
            path = f"/v1/queries?after={position}&timeout={WAIT_SECONDS}"
            peer.api("POST", path, "SELECT 1").ok()
        return position

    def freeze(self, name: str) -> None:
        self._nodes[name].send_signal(signal.SIGSTOP)

    def thaw(self) -> None:
        for node in self._nodes.values():
            if node.is_running:
                node.send_signal(signal.SIGCONT)

    def kill(self, name: str) -> None:
        self._nodes[name].kill()

    def close(self) -> None:
        for name in self._nodes:
            self.kill(name)
        self._silent_peer.close()

    def _members(self) -> list[PlainNode]:
        return [self._nodes[name] for name in "abc" if self._nodes[name].is_running]


def _has_joined(node: PlainNode) -> bool:
    return node.health()["members"] == 2 and node.api("GET", "/v1/health/ready").status == 200
