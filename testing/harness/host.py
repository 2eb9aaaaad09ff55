"""A node that is set up as in the manual, on a loopback address of its own."""

import json
import re
import ssl
from pathlib import Path

import dns.message
import dns.query

from harness.api import ApiClient, headers
from harness.node import Node
from harness.waiting import await_equal, await_true
from harness.web import REQUEST_TIMEOUT_SECONDS, Response, request, tls_context

# Each host has its own address. These differ from the defaults, which a local node may use.
GOSSIP_PORT = 18787
API_PORT = 18080
POSTGRES_PORT = 15432
CONSUL_PORT = 18500
DNS_PORT = 18600
XDS_PORT = 18502
METRICS_PORT = 19090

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


class Host(Node, ApiClient):
    """A host on which `set_up` runs `init` or `join`, and turns every component on."""

    def __init__(self, name: str, ip: str, directory: Path, launcher: Path) -> None:
        super().__init__(name, directory, launcher)
        self.ip = ip
        self.address = f"{ip}:{GOSSIP_PORT}"
        self.data = directory / "data"
        self.database = self.data / "state.db"
        self.pki = self.data / "pki"
        self.scheduled_backups = directory / "backups"
        self.rendered = directory / "items.txt"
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
        self.has_shifted_clock = False  # Its certificate may then not be valid yet.
        (directory / "schema").mkdir(parents=True)
        (directory / "schema/items.sql").write_text(SCHEMA)
        (directory / "items.rhai").write_text(_TEMPLATE)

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

    def await_ready(self) -> None:
        """Also waits until the node passes its readiness probe."""

        def is_ready() -> bool:
            self.process.require_running()
            return bool(self.api("GET", "/v1/health/ready").ok())

        super().await_ready()
        await_true(f"{self.name} to be ready", is_ready)

    def _variables(self) -> dict[str, str]:
        if not (self.pki / "admin-token").exists():  # The settings need the files of a member.
            return self.variables
        return self.variables | {
            "VERDIGRIS__" + key.upper().replace(".", "__").replace("-", "_"): value
            for key, value in self.settings.items()
        }

    # Clients

    @property
    def admin_token(self) -> str:
        return (self.pki / "admin-token").read_text().strip()

    def tls(self) -> ssl.SSLContext:
        """Returns the context for a client of the HTTP API."""
        context = tls_context(self.pki / "ca.pem")
        if self.has_shifted_clock:
            context.verify_flags |= _NO_CHECK_TIME
        return context

    def api(self, method: str, path: str, body: object = None, token: str = "") -> Response:
        fields = headers(token or self.admin_token)
        return request(API_PORT, method, path, body, fields, self.ip, self.tls())

    def consul(self, method: str, path: str, body: object = None, token: str = "") -> Response:
        """Sends a request to the Consul API, by default with the host's admin token."""
        return request(CONSUL_PORT, method, path, body, headers(token or self.admin_token), self.ip)

    def add_user(self, name: str) -> str:
        """Adds an admin to the cluster, and returns its token."""
        match = re.search(r"verdigris_[\w-]{20,}", self.run("user", "add", name, "--role", "admin"))
        assert match
        return match[0]

    def rotate_ca(self, *options: str | Path) -> None:
        """Starts a rotation. A node reports its certificate only after it has become ready."""
        await_equal(lambda: json.loads(self.run("ca", "status"))["unreported"], [])
        self.run("ca", "rotate", *options)

    def register(self, service: str) -> None:
        """Registers an instance at this host's address."""
        self.consul("PUT", "/v1/agent/service/register", {"Name": service, "Port": 80}).ok()

    def lookup(self, service: str, datacenter: str = "") -> list[str]:
        """Returns the sorted addresses that this host's DNS server has for a service."""
        return self.resolve(".".join(filter(None, [service, "service", datacenter, "consul"])))

    def resolve(self, name: str, kind: str = "A") -> list[str]:
        query = dns.message.make_query(name, kind)
        response = dns.query.udp(query, self.ip, port=DNS_PORT, timeout=REQUEST_TIMEOUT_SECONDS)
        return sorted(str(record) for records in response.answer for record in records)
