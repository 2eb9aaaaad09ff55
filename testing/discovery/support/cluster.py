"""Clusters of Verdigris nodes or Consul agents, behind one interface."""

import json
import uuid
from abc import ABC, abstractmethod
from pathlib import Path
from typing import Any, Self

from discovery.support import consul
from harness.addresses import reserve_port
from harness.plain import PlainNode
from harness.processes import Command, Process
from harness.waiting import await_equal, await_true
from harness.web import Response, request


class Agent(ABC):
    """One member of a cluster. All of its ports are on 127.0.0.1."""

    gossip_address: str

    def __init__(
        self, name: str, directory: Path, seed: Agent | None, admin_token: str = ""
    ) -> None:
        """With an `admin_token`, which this object then sends, every client needs a token."""
        self.name = name
        self.admin_token = admin_token
        self._headers = {"X-Consul-Token": admin_token} if admin_token else {}
        self.directory = directory
        self.http_port = reserve_port()
        self.dns_port = reserve_port()
        self.address = f"127.0.0.1:{self.http_port}"
        self.bootstrap: list[str] = [seed.gossip_address] if seed else []
        self.services = directory / "services"
        self.services.mkdir(parents=True)
        self._configure()
        self.start()

    @abstractmethod
    def _configure(self) -> None:
        """Writes the configuration, and sets `gossip_address`."""

    @abstractmethod
    def _launch(self) -> Process: ...

    @abstractmethod
    def add_token(self, rules: str) -> str:
        """Returns a new token that has a policy with these rules."""

    def start(self) -> None:
        self.process = self._launch()

    def await_ready(self) -> None:
        def is_listed() -> bool:
            self.process.require_running()
            response = self.get(f"health/node/{self.name}")
            return response.status == 200 and bool(response.json())

        await_true(f"{self.name} to start", is_listed)

    def get(self, path: str) -> Response:
        """Sends a GET for a path below /v1/."""
        return request(self.http_port, "GET", f"/v1/{path}", None, self._headers)

    def put(self, path: str, body: object = None) -> Response:
        return request(self.http_port, "PUT", f"/v1/{path}", body, self._headers)

    def delete(self, path: str) -> Response:
        return request(self.http_port, "DELETE", f"/v1/{path}", None, self._headers)

    def write(self, path: str, body: object = None) -> None:
        """Sends a PUT that must succeed."""
        response = self.put(path, body)
        assert response.status == 200, f"PUT {path}: status {response.status}: {response.text}"

    def register(self, name: str, **definition: Any) -> None:
        """Registers an instance, which is removed again at the end of the case."""
        self.write("agent/service/register", {"Name": name, **definition})

    def instances(self, service: str, query: str = "") -> list[str]:
        """Returns the sorted IDs that /v1/health/service reports."""
        entries = self.get(f"health/service/{service}?{query}").json()
        return sorted(entry["Service"]["ID"] for entry in entries)


class VerdigrisAgent(Agent):
    def _configure(self) -> None:
        self.node = PlainNode(self.directory)
        self.gossip_address = self.node.address
        self.api_port = self.node.api_port
        self.config = self.node.config
        self.xds_port = reserve_port()
        access = (
            f'api.authorization.bearer-token = "{self.admin_token}"' if self.admin_token else ""
        )
        settings = f"""
{access}

[discovery]
node_name = "{self.name}"
service_paths = ["{self.services}"]
consul_api_addr = "{self.address}"
dns_addr = "127.0.0.1:{self.dns_port}"
xds_addr = "127.0.0.1:{self.xds_port}"
xds_nearest_first = false  # A busy host can make a loopback peer look distant.
"""
        self.node.configure(settings, self.bootstrap)

    def _launch(self) -> Process:
        self.node.kill()
        self.node.launch()
        return self.node.process

    def add_token(self, rules: str) -> str:
        token = str(uuid.uuid4())
        (self.directory / "token").write_text(token + "\n")
        self.add_user(f"user-{uuid.uuid4()}", rules, "--token-file", self.directory / "token")
        return token

    def add_user(self, name: str, rules: str, *options: str | Path) -> None:
        file = self.directory / "policy"
        file.write_text(rules)
        self.node.run("user", "add", name, "--policy", file, *options)


class ConsulAgent(Agent):
    """The first agent of a cluster is its only server."""

    def _configure(self) -> None:
        gossip_port = reserve_port()
        self.gossip_address = f"127.0.0.1:{gossip_port}"
        is_server = not self.bootstrap
        config = {
            "node_name": self.name,
            "data_dir": str(self.directory / "data"),
            "bind_addr": "127.0.0.1",
            "client_addr": "127.0.0.1",
            "server": is_server,
            "bootstrap": is_server,
            "retry_join": self.bootstrap,
            "retry_interval": "1s",
            "performance": {"raft_multiplier": 1},
            "disable_update_check": True,
            "disable_anonymous_signature": True,
            "ports": {
                "http": self.http_port,
                "dns": self.dns_port,
                "serf_lan": gossip_port,
                "serf_wan": -1,
                "server": reserve_port(),
            },
        }
        if self.admin_token:
            tokens = dict.fromkeys(("master", "agent"), self.admin_token)
            config["acl"] = {"enabled": True, "default_policy": "deny", "tokens": tokens}
        (self.directory / "consul.json").write_text(json.dumps(config))

    def _launch(self) -> Process:
        options: Command = ["-config-file", "consul.json", "-config-dir", self.services]
        return consul.start_agent(options, self.directory / "agent.log")

    def add_token(self, rules: str) -> str:
        name = f"policy-{uuid.uuid4()}"
        self.write("acl/policy", {"Name": name, "Rules": rules})
        return str(self.put("acl/token", {"Policies": [{"Name": name}]}).json()["SecretID"])


class Cluster:
    """Agents named `first` and `second`, in the datacenter `dc1`."""

    def __init__(self, agent_type: type[Agent], directory: Path) -> None:
        self._agent_type = agent_type
        self._directory = directory
        self.agents: list[Agent] = []

    @property
    def first(self) -> Agent:
        return self.agents[0]

    @property
    def second(self) -> Agent:
        return self.agents[1]

    def start(
        self, names: tuple[str, ...] = ("first", "second"), requires_tokens: bool = False
    ) -> None:
        admin_token = str(uuid.uuid4()) if requires_tokens else ""
        for name in names:
            seed = self.first if self.agents else None
            self.agents.append(self._agent_type(name, self._directory / name, seed, admin_token))
        for agent in self.agents:
            agent.await_ready()

        def alive_counts() -> set[int]:
            states = (agent.get("health/state/passing").json() for agent in self.agents)
            return {sum(check["CheckID"] == "serfHealth" for check in each) for each in states}

        await_equal(alive_counts, {len(self.agents)})

    def reset(self) -> None:
        """Removes all registrations, and waits until every agent has seen that."""
        for agent in self.agents:
            agent.write("agent/maintenance?enable=false")
            for service in agent.get("agent/services").json():
                agent.write(f"agent/service/deregister/{service}")
            for check in agent.get("agent/checks").json():
                agent.write(f"agent/check/deregister/{check}")

        def leftovers() -> set[str]:
            names: set[str] = set()
            for agent in self.agents:
                names.update(agent.get("catalog/services").json())
                names.update(check["CheckID"] for check in agent.get("health/state/any").json())
            return names - {"consul", "serfHealth"}

        await_equal(leftovers, set())

    def stop(self) -> None:
        for agent in self.agents:
            agent.process.kill()

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_: object) -> None:
        self.stop()
