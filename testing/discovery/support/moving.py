"""Hosts that run a Consul agent and a node, each on a loopback address of its own."""

import json
import re
import ssl
import subprocess
import uuid
from collections.abc import Callable, Iterator, Mapping
from contextlib import ExitStack, contextmanager
from pathlib import Path
from typing import Any

from discovery.support import consul
from harness import launchers
from harness.addresses import reserve_subnet
from harness.node import Node
from harness.processes import Command, Process, environment, run
from harness.waiting import await_true
from harness.web import Response, request

HTTP_PORT = 8500
HTTPS_PORT = 8501
DNS_PORT = 8600
NODE_HTTP_PORT = 18500

MANAGEMENT_TOKEN = str(uuid.uuid4())
DEFAULT_TOKEN = str(uuid.uuid4())
DEFAULT_RULES = """
node_prefix "" { policy = "read" }
key_prefix "" { policy = "read" }
service_prefix "" { policy = "write" }
"""


class Host:
    """The agent has Consul's standard ports, and ACLs that deny by default."""

    def __init__(self, name: str, ip: str, directory: Path, server: Host | None) -> None:
        self.name = name
        self.ip = ip
        self.is_server = server is None
        self.directory = directory
        self.consul_config = directory / "consul.d"
        self.consul_config.mkdir(parents=True)
        self.variables = {
            "CONSUL_HTTP_ADDR": f"{ip}:{HTTP_PORT}",
            "CONSUL_HTTP_TOKEN": MANAGEMENT_TOKEN,
        }
        self.node = Node(name, directory)
        self.processes: list[Process] = []
        self.tls: ssl.SSLContext | None = None
        tokens = {"agent": MANAGEMENT_TOKEN, "default": DEFAULT_TOKEN}
        settings = {
            "node_name": name,
            "node_meta": {"rack": f"rack-{name}"},
            "data_dir": str(directory / "consul"),
            "bind_addr": ip,
            "client_addr": ip,
            "server": server is None,
            "bootstrap": server is None,
            "retry_join": [server.ip] if server else [],
            "retry_interval": "1s",
            "performance": {"raft_multiplier": 1},
            "disable_update_check": True,
            "disable_anonymous_signature": True,
            "enable_local_script_checks": True,
            "ports": {"serf_wan": -1},
            "dns_config": {"only_passing": True},
            "acl": {
                "enabled": True,
                "default_policy": "deny",
                "tokens": tokens if server else {**tokens, "master": MANAGEMENT_TOKEN},
            },
        }
        self.define("agent.json", json.dumps(settings))

    def define(self, file: str, text: str) -> None:
        (self.consul_config / file).write_text(text)

    def start(self, command: Command, name: str, env: Mapping[str, str] | None = None) -> Process:
        self.processes.append(Process(command, self.directory / f"{name}.log", env))
        return self.processes[-1]

    def start_consul(self) -> None:
        options: Command = ["-config-dir", self.consul_config]
        self.consul = consul.start_agent(options, self.directory / "consul.log")
        self.processes.append(self.consul)

    def await_consul(self) -> None:
        def is_listed() -> bool:
            self.consul.require_running()
            return "serfHealth" in self.call(f"health/node/{self.name}").text

        await_true(f"{self.name} to start", is_listed)

    def call(
        self,
        path: str,
        method: str = "GET",
        body: object = None,
        token: str = MANAGEMENT_TOKEN,
        port: int | None = None,
    ) -> Response:
        """Sends a request for a path below /v1/. An empty token is not sent."""
        headers = {"X-Consul-Token": token} if token else {}
        port = port or (HTTPS_PORT if self.tls else HTTP_PORT)
        tls = self.tls if port == HTTPS_PORT else None
        return request(port, method, f"/v1/{path}", body, headers, self.ip, tls)

    def write(self, path: str, body: object = None, method: str = "PUT") -> Any:
        response = self.call(path, method, body)
        assert response.status == 200, f"{method} {path}: {response.status} {response.text}"
        return response.json() if response.body else None

    def add_token(self, rules: str, datacenters: tuple[str, ...] = (), **fields: Any) -> Any:
        policy = {"Name": str(uuid.uuid4()), "Rules": rules, "Datacenters": datacenters}
        link = {"ID": self.write("acl/policy", policy)["ID"]}
        return self.write("acl/token", {"Policies": [link], **fields})

    def start_sync(self) -> None:
        """The agent syncs fully only every minute or two, or when its default token changes."""
        for token in MANAGEMENT_TOKEN, DEFAULT_TOKEN:
            self.call("agent/token/default", "PUT", {"Token": token}).ok()

    def verdigris(self, *arguments: str | Path, status: int = 0, **variables: str) -> str:
        """Runs a command that must exit with `status`, and must not print a secret."""
        result = run(self.node.command(*arguments), {**self.variables, **variables})
        assert result.returncode == status, result.stdout
        assert MANAGEMENT_TOKEN not in result.stdout
        assert DEFAULT_TOKEN not in result.stdout
        return result.stdout

    def set_up(self, *arguments: str, **variables: str) -> str:
        """Runs `init` or `join`, starts the node, and returns the command's output."""
        options: Command = ["--from-consul", "--no-start"]
        token = self.add_token(self._rules_of_node())["SecretID"]
        printed = self.verdigris(
            "--api-addr", f"{self.ip}:8080", *arguments, *options, CONSUL_HTTP_TOKEN=token
        )
        self.start_node(**variables)
        return printed

    def _rules_of_node(self) -> str:
        guide = (launchers.REPOSITORY / "docs/guides/moving-from-consul.md").read_text()
        kind = "server" if self.is_server else "client agent"
        return str(re.findall(rf"\| a {kind} \| `(.*)` \|", guide)[0])

    def start_node(self, **variables: str) -> None:
        self.node.variables = variables
        self.node.launch()

        def is_ready() -> bool:
            self.node.process.require_running()
            admin = (self.directory / "data/pki/admin-token").read_text().strip()
            return bool(self.call("status/leader", token=admin, port=NODE_HTTP_PORT).json())

        await_true("the node to start", is_ready)

    def take_over(self) -> None:
        stop = f"kill {self.consul.pid}"
        self.verdigris("consul", "take-over", "--consul-config", self.consul_config, "--exec", stop)
        self.consul.stop()

    def undo(self) -> None:
        """Starts the agent when the command asks for that."""
        command = self.node.command("consul", "take-over", "--undo", "--consul-config")
        with subprocess.Popen(
            [*command, self.consul_config],
            env=environment(self.variables),
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            text=True,
        ) as undo:
            assert undo.stdout
            prompt = undo.stdout.readline()
            assert "Start the Consul agent" in prompt, prompt
            self.start_consul()
            printed = undo.stdout.read()
        assert undo.returncode == 0, printed

    def is_verdigris(self) -> bool:
        return "VerdigrisVersion" in self.call("agent/self").text


@contextmanager
def datacenter(
    directory: Path, names: str, configure: Callable[[Host], None] = lambda _: None
) -> Iterator[list[Host]]:
    """Yields a running Consul with one host per letter. The first is its server."""
    network = reserve_subnet()
    hosts: list[Host] = []
    with ExitStack() as stack:
        for number, name in enumerate(names, 1):
            host = Host(name, f"{network}.{number}", directory / name, hosts[0] if hosts else None)
            stack.callback(_stop, host)
            configure(host)
            host.start_consul()
            host.await_consul()
            if not hosts:
                _create_default_token(host)
            hosts.append(host)
        yield hosts


def _create_default_token(server: Host) -> None:
    """The agent may already have failed to register its services with this token."""
    server.add_token(DEFAULT_RULES, SecretID=DEFAULT_TOKEN)
    server.start_sync()

    def is_synced() -> bool:
        node = server.call(f"catalog/node/{server.name}").json()
        return bool(node) and set(server.call("agent/services").json()) <= set(node["Services"])

    await_true("the services of the first agent in Consul's catalog", is_synced)


def _stop(host: Host) -> None:
    for process in reversed(host.processes):
        process.kill()
    host.node.kill()
