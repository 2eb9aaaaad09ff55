"""Real nodes that require a token. Nodes b and c serve HTTPS, and the others HTTP.

Nodes a, b and c form a cluster. Node `empty` is catching up from a peer that never responds. Node
`cut_off` is ready, but has no peers.
"""

import json
import os
import secrets
import signal
import socket
import ssl
import subprocess
import time
from collections.abc import Callable, Iterable
from pathlib import Path
from typing import Any

import httpx

WAIT_SECONDS = 120


class Cluster:
    def __init__(self, directory: Path, tables: Iterable[str]) -> None:
        self.directory = directory
        self.token = secrets.token_hex(16)
        self.ca_file = directory / "ca_cert.pem"
        self.addresses: dict[str, str] = {}
        self._launcher = os.environ["VERDIGRIS"]
        self._nodes: dict[str, subprocess.Popen[bytes]] = {}
        self._running: set[str] = set()
        self._silent_peer = socket.socket(type=socket.SOCK_DGRAM)
        self._silent_peer.bind(("127.0.0.1", 0))
        self._schema = (
            "CREATE TABLE apps (name TEXT NOT NULL PRIMARY KEY, host TEXT, port INTEGER);"
        )
        for table in tables:
            self._schema += f"""CREATE TABLE {table} (
                id INTEGER NOT NULL PRIMARY KEY,
                name TEXT, n INTEGER NOT NULL DEFAULT 0, value BLOB);"""

    def start(self) -> None:
        self._spawn("a", {})
        self._command("tls", "ca", "generate")
        self._command("tls", "server", "generate", "127.0.0.1")
        self._http = httpx.Client(
            headers={"authorization": f"Bearer {self.token}"},
            verify=ssl.create_default_context(cafile=self.ca_file),
            timeout=WAIT_SECONDS,
            trust_env=False,
        )
        gossip = self._await_start("a", "http")
        for name in "bc":
            settings = {
                "GOSSIP__BOOTSTRAP": gossip,
                "API__TLS__CERT_FILE": str(self.directory / "server_cert.pem"),
                "API__TLS__KEY_FILE": str(self.directory / "server_key.pem"),
            }
            self._spawn(name, settings)
        for name in "bc":
            self._await_start(name, "https")
        for address in self.addresses.values():
            url = f"{address}/v1/health"
            self._wait(lambda url=url: self._http.get(url).json()["response"]["members"] == 2)
            self._wait(lambda url=url: self._http.get(f"{url}/ready").is_success)
        silent = f"127.0.0.1:{self._silent_peer.getsockname()[1]}"
        self._spawn("empty", {"GOSSIP__BOOTSTRAP": silent, "GOSSIP__CATCH_UP_TIMEOUT_SECS": "3600"})
        self._spawn("cut_off", {})
        for name in ("empty", "cut_off"):
            self._await_start(name, "http")

    def write_everywhere(self, statements: list[str]) -> None:
        """Commits on each running peer, so that it also affects rows that have not spread yet."""
        for name in sorted(self._running & set("abc")):
            self.write(statements, name)

    def write(self, statements: list[str], node: str = "a") -> str:
        """Commits on a node, waits until its running peers have it, and returns its token."""
        response = self._http.post(f"{self.addresses[node]}/v1/transactions", json=statements)
        assert response.is_success, f"status {response.status_code}: {response.text}"
        position = response.headers.get("verdigris-position", "")
        for name in self._running & set("abc") if position else []:
            query = {"after": position, "timeout": WAIT_SECONDS}
            url = f"{self.addresses[name]}/v1/queries"
            self._http.post(url, params=query, json="SELECT 1").raise_for_status()
        return position

    def freeze(self, name: str) -> None:
        self._nodes[name].send_signal(signal.SIGSTOP)

    def thaw(self) -> None:
        for name in self._running:
            self._nodes[name].send_signal(signal.SIGCONT)

    def kill(self, name: str) -> None:
        self._running.discard(name)
        self._nodes[name].kill()
        self._nodes[name].wait()

    def close(self) -> None:
        for name in self._nodes:
            self.kill(name)
        self._silent_peer.close()

    def _spawn(self, name: str, settings: dict[str, str]) -> None:
        home = self.directory / name
        (home / "schema").mkdir(parents=True)
        (home / "schema/tables.sql").write_text(self._schema)
        settings = {
            **settings,
            "GOSSIP__BIND_ADDR": "127.0.0.1:0",
            "API__AUTHORIZATION__BEARER_TOKEN": self.token,
        }
        with (home / "log").open("wb") as log:
            self._nodes[name] = subprocess.Popen(
                [self._launcher, "agent", "--dev", "--until-eof", "--api-addr", "127.0.0.1:0"],
                cwd=home,
                env=os.environ | {f"VERDIGRIS__{key}": value for key, value in settings.items()},
                stdin=subprocess.PIPE,
                stdout=log,
                stderr=log,
            )
        self._running.add(name)

    def _await_start(self, name: str, scheme: str) -> str:
        """Records the node's API address, and returns its gossip address."""
        log = self.directory / name / "log"
        self._wait(lambda: "Other nodes join it at" in log.read_text())
        status = self._command("--admin-path", f"{name}/verdigris-data/admin.sock", "status")
        addresses: Any = json.loads(status)
        self.addresses[name] = f"{scheme}://{addresses['api'][0]}"
        return str(addresses["gossip"])

    def _command(self, *arguments: str) -> bytes:
        command = [self._launcher, *arguments]
        return subprocess.check_output(command, cwd=self.directory, timeout=WAIT_SECONDS)

    def _wait(self, condition: Callable[..., bool]) -> None:
        deadline = time.monotonic() + WAIT_SECONDS
        while not condition():
            exited = any(self._nodes[name].poll() is not None for name in self._running)
            if exited or time.monotonic() > deadline:
                logs = "\n".join(log.read_text() for log in self.directory.glob("*/log"))
                raise RuntimeError(f"the cluster did not start:\n{logs}")
            time.sleep(0.05)
