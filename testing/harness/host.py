"""One host: a directory, a loopback address and a node process."""

import json
import os
import re
import resource
import ssl
import subprocess
from dataclasses import dataclass
from http.client import HTTPConnection, HTTPSConnection
from pathlib import Path
from typing import Any

import dns.message
import dns.query

from harness.waiting import TIMEOUT_SECONDS, await_true

# Each host has its own address. These differ from the defaults, which a local node may use.
GOSSIP_PORT = 18787
API_PORT = 18080
POSTGRES_PORT = 15432
CONSUL_PORT = 18500
DNS_PORT = 18600
XDS_PORT = 18502
METRICS_PORT = 19090

# These nodes run too briefly for the default options, which need half as much CPU time again.
_JAVA_OPTIONS = "-XX:TieredStopAtLevel=1 -XX:Tier0InvokeNotifyFreqLog=7 -XX:+UseSerialGC"
_REQUEST_TIMEOUT_SECONDS = 60
_NO_CHECK_TIME = 0x200000  # OpenSSL's X509_V_FLAG_NO_CHECK_TIME

SCHEMA = """
CREATE TABLE items (id INTEGER NOT NULL PRIMARY KEY, name TEXT NOT NULL DEFAULT '');
CREATE TABLE consul_services (
    node TEXT NOT NULL, id TEXT NOT NULL, name TEXT NOT NULL DEFAULT '',
    tags TEXT NOT NULL DEFAULT '[]', meta TEXT NOT NULL DEFAULT '{}',
    port INTEGER NOT NULL DEFAULT 0, address TEXT NOT NULL DEFAULT '',
    updated_at INTEGER NOT NULL DEFAULT 0, source TEXT, PRIMARY KEY (node, id));
CREATE TABLE consul_checks (
    node TEXT NOT NULL, id TEXT NOT NULL, service_id TEXT NOT NULL DEFAULT '',
    service_name TEXT NOT NULL DEFAULT '', name TEXT NOT NULL DEFAULT '',
    status TEXT NOT NULL DEFAULT '', output TEXT NOT NULL DEFAULT '',
    updated_at INTEGER NOT NULL DEFAULT 0, source TEXT, PRIMARY KEY (node, id));
"""
_TEMPLATE = '<% for item in sql("SELECT name FROM items ORDER BY id") { %><%= item.name %> <% } %>'


class StatusError(OSError):
    """An HTTP response whose status is not 200."""


@dataclass(frozen=True)
class Response:
    status: int
    text: str

    def ok(self) -> str:
        """Returns the body of a successful response."""
        if self.status != 200:
            raise StatusError(f"status {self.status}: {self.text}")
        return self.text


class Host:
    """A host on which `set_up` runs `init` or `join`, and turns every component on."""

    def __init__(self, name: str, ip: str, directory: Path, launcher: Path) -> None:
        self.name = name
        self.ip = ip
        self.directory = directory
        self.launcher = launcher  # Assign another one to upgrade or downgrade.
        self.address = f"{ip}:{GOSSIP_PORT}"
        self.config = directory / "config.toml"
        self.data = directory / "data"
        self.database = self.data / "state.db"
        self.pki = self.data / "pki"
        self.scheduled_backups = directory / "backups"
        self.rendered = directory / "items.txt"
        self.log = directory / "agent.log"
        # Overrides configuration keys when the node starts, whatever rewrites the file.
        self.settings = {
            "api.pg.bind_addr": f"{ip}:{POSTGRES_PORT}",
            "backup.folder": str(self.scheduled_backups),
            "consul.client.address": f"{ip}:{CONSUL_PORT}",
            "consul.client.token-file": str(self.pki / "admin-token"),
            "consul.node": name,
            "consul.services": "mirrored",
            "db.ddl": "cluster",
            "discovery.consul_api_addr": f"{ip}:{CONSUL_PORT}",
            "discovery.dns_addr": f"{ip}:{DNS_PORT}",
            "discovery.xds_addr": f"{ip}:{XDS_PORT}",
            "reaper.retention": "7d",
            "telemetry.prometheus.bind_addr": f"{ip}:{METRICS_PORT}",
        }
        self.variables = {"VERDIGRIS_JAVA_OPTS": os.getenv("VERDIGRIS_JAVA_OPTS", _JAVA_OPTIONS)}
        self.has_shifted_clock = False  # Its certificate may then not be valid yet.
        self._process: subprocess.Popen[bytes] | None = None
        self._log_start = 0
        (directory / "schema").mkdir(parents=True)
        (directory / "schema/items.sql").write_text(SCHEMA)
        (directory / "items.rhai").write_text(_TEMPLATE)

    # Commands

    def try_run(self, *arguments: str | Path, stdin: str = "") -> subprocess.CompletedProcess[str]:
        """Runs `verdigris` with this host's configuration."""
        return subprocess.run(
            [self.launcher, "--config", self.config, *arguments],
            cwd=self.directory,
            env=self._environment(),
            input=stdin,
            capture_output=True,
            text=True,
            timeout=TIMEOUT_SECONDS,
            check=False,
        )

    def run(self, *arguments: str | Path) -> str:
        """Returns the standard output of a command that must succeed."""
        result = self.try_run(*arguments)
        assert result.returncode == 0, (
            f"{self.name}: {arguments} exited with {result.returncode}:\n"
            f"{result.stdout}{result.stderr}"
        )
        return result.stdout

    def run_rejected(self, *arguments: str | Path) -> str:
        """Returns all output of a command that must fail."""
        result = self.try_run(*arguments)
        assert result.returncode != 0, f"{self.name}: {arguments} succeeded:\n{result.stdout}"
        return result.stdout + result.stderr

    def setup_options(self) -> list[str]:
        """Returns the options with which `init` and `join` describe this host."""
        api = f"{self.ip}:{API_PORT}"
        return ["--no-start", "--name", self.name, "--advertise", self.address, "--api-addr", api]

    def set_up(self, *arguments: str) -> str:
        """Runs `init` or `join TOKEN` without starting the node, and returns the output."""
        output = self.run(*arguments, *self.setup_options())
        if "[[templates]]" not in self.config.read_text():  # No variable can set this section.
            with self.config.open("a") as file:
                file.write(f'\n[[templates]]\nsource = "items.rhai"\ntarget = "{self.rendered}"\n')
        return output

    def spawn(self, *arguments: str) -> subprocess.Popen[str]:
        """Starts a command whose standard output the caller reads."""
        command: list[str | Path] = [self.launcher, "--config", self.config, *arguments]
        return subprocess.Popen(command, env=self._environment(), stdout=subprocess.PIPE, text=True)

    def _environment(self) -> dict[str, str]:
        inherited = {
            name: value
            for name, value in os.environ.items()
            if not name.upper().endswith("_PROXY") and not name.startswith(("VERDIGRIS_", "OTEL_"))
        } | self.variables
        if not (self.pki / "admin-token").exists():  # The settings need the files of a member.
            return inherited
        return inherited | {
            "VERDIGRIS__" + key.upper().replace(".", "__").replace("-", "_"): value
            for key, value in self.settings.items()
        }

    # The node process

    @property
    def is_running(self) -> bool:
        """Whether the node was launched and not stopped since. It may have failed."""
        return self._process is not None

    def launch(self) -> None:
        """Starts the node without waiting for it."""
        assert not self.is_running, f"{self.name} is already running"
        with self.log.open("ab") as log:
            self._log_start = log.tell()
            self._process = subprocess.Popen(
                [self.launcher, "agent", "--config", self.config],
                cwd=self.directory,
                env=self._environment(),
                stdin=subprocess.DEVNULL,
                stdout=log,
                stderr=log,
            )

    def await_ready(self) -> None:
        """Waits until all listeners are open, and the node passes its readiness probe."""

        def is_ready() -> bool:
            is_alive = self._process is not None and self._process.poll() is None
            assert is_alive, f"{self.name} has exited:\n{self.log_tail()}"
            has_started = b"Agent: ready" in self.log.read_bytes()[self._log_start :]
            return has_started and bool(self.api("GET", "/v1/health/ready").ok())

        await_true(f"{self.name} to be ready", is_ready)

    def start(self) -> None:
        self.launch()
        self.await_ready()

    def stop(self) -> None:
        """Shuts the node down gracefully, if it is running."""
        if self._process:
            self._process.terminate()
            self._process.wait(TIMEOUT_SECONDS)
            self._process = None

    def kill(self) -> None:
        if self._process:
            self._process.kill()
            self._process.wait()
            self._process = None

    def set_disk_full(self, is_full: bool) -> None:
        """Makes every write of the node to a file fail, or succeed again."""
        assert self._process
        limit = 0 if is_full else resource.RLIM_INFINITY
        resource.prlimit(self._process.pid, resource.RLIMIT_FSIZE, (limit, resource.RLIM_INFINITY))

    def send_signal(self, number: int) -> None:
        assert self._process
        self._process.send_signal(number)

    def resident_bytes(self) -> int:
        assert self._process
        pages = Path(f"/proc/{self._process.pid}/statm").read_text().split()[1]
        return int(pages) * os.sysconf("SC_PAGE_SIZE")

    def anonymous_bytes(self) -> int:
        """Returns the resident memory that no file backs."""
        assert self._process
        _, resident, shared, *_ = Path(f"/proc/{self._process.pid}/statm").read_text().split()
        return (int(resident) - int(shared)) * os.sysconf("SC_PAGE_SIZE")

    def log_tail(self) -> str:
        text = self.log.read_text(errors="replace") if self.log.exists() else ""
        return "\n".join(text.splitlines()[-30:])

    # Clients

    @property
    def admin_token(self) -> str:
        return (self.pki / "admin-token").read_text().strip()

    def api(
        self, method: str, path: str, body: object = None, token: str | None = None
    ) -> Response:
        """Sends a request to the HTTP API, by default with the host's admin token."""
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
        context.load_verify_locations(self.pki / "ca.pem")
        if self.has_shifted_clock:
            context.verify_flags |= _NO_CHECK_TIME
        connection = HTTPSConnection(
            self.ip, API_PORT, timeout=_REQUEST_TIMEOUT_SECONDS, context=context
        )
        return _request(connection, method, path, body, token or self.admin_token)

    def consul(self, method: str, path: str, body: object = None, token: str = "") -> Response:
        """Sends a request to the Consul API, by default with the host's admin token."""
        connection = HTTPConnection(self.ip, CONSUL_PORT, timeout=_REQUEST_TIMEOUT_SECONDS)
        return _request(connection, method, path, body, token or self.admin_token)

    def execute(self, *statements: str) -> None:
        """Runs one transaction. If this returns, the node has acknowledged it."""
        self.api("POST", "/v1/transactions", statements).ok()

    def rows(self, query: str) -> list[list[Any]]:
        events = map(json.loads, self.api("POST", "/v1/queries", query).ok().splitlines())
        return [event["row"][1] for event in events if "row" in event]

    def column(self, query: str) -> list[Any]:
        return [row[0] for row in self.rows(query)]

    def health(self) -> dict[str, Any]:
        """Returns the fields of /v1/health, also if the node is unhealthy."""
        response = self.api("GET", "/v1/health?failure_status=200")
        return dict(json.loads(response.ok())["response"])

    def accepts(self, token: str) -> bool:
        """Returns whether the HTTP API authenticates a token."""
        response = self.api("POST", "/v1/queries", "SELECT 1", token)
        return response.status != 401 and bool(response.ok())

    def add_user(self, name: str) -> str:
        """Adds an admin to the cluster, and returns its token."""
        match = re.search(r"verdigris_[\w-]{20,}", self.run("user", "add", name, "--role", "admin"))
        assert match
        return match[0]

    def register(self, service: str) -> None:
        """Registers an instance at this host's address."""
        self.consul("PUT", "/v1/agent/service/register", {"Name": service, "Port": 80}).ok()

    def lookup(self, service: str, datacenter: str = "") -> list[str]:
        """Returns the sorted addresses that this host's DNS server has for a service."""
        return self.resolve(".".join(filter(None, [service, "service", datacenter, "consul"])))

    def resolve(self, name: str, kind: str = "A") -> list[str]:
        query = dns.message.make_query(name, kind)
        response = dns.query.udp(query, self.ip, port=DNS_PORT, timeout=_REQUEST_TIMEOUT_SECONDS)
        return sorted(str(record) for records in response.answer for record in records)


def _request(
    connection: HTTPConnection, method: str, path: str, body: object, token: str
) -> Response:
    headers = {"Authorization": f"Bearer {token}", "Content-Type": "application/json"}
    try:
        connection.request(method, path, None if body is None else json.dumps(body), headers)
        response = connection.getresponse()
        return Response(response.status, response.read().decode())
    finally:
        connection.close()
