"""Two datacenters with one agent each: Verdigris regions, or federated Consul servers."""

import json
from collections.abc import Iterator
from contextlib import ExitStack, contextmanager
from pathlib import Path

from discovery.support.cluster import Agent, ConsulAgent, VerdigrisAgent
from harness.addresses import reserve_port
from harness.waiting import await_equal

DATACENTERS = ["eu", "us"]


def _datacenter(agent: Agent) -> str:
    return agent.name.partition("-")[0]


class _RegionalAgent(VerdigrisAgent):
    def _configure(self) -> None:
        super()._configure()
        keys = f'datacenter = "{_datacenter(self)}"\ntranslate_wan_addrs = true\n'
        self.config.write_text(self.config.read_text() + keys)


class _Gateway(VerdigrisAgent):
    def __init__(self, regional: VerdigrisAgent, directory: Path, seed: Agent | None) -> None:
        self._regional = regional
        super().__init__(f"{_datacenter(regional)}-gateway", directory, seed)

    def _configure(self) -> None:
        super()._configure()
        bridge = f"""
[bridge]
region = "{_datacenter(self)}"
name = "{self.name}"
regional.url = "http://127.0.0.1:{self._regional.api_port}"
global.url = "http://127.0.0.1:{self.api_port}"
"""
        self.config.write_text(self.config.read_text() + bridge)


class _FederatedAgent(ConsulAgent):
    def _configure(self) -> None:
        super()._configure()
        file = self.directory / "consul.json"
        config = json.loads(file.read_text())
        self.wan_port = config["ports"]["serf_wan"] = reserve_port()
        config |= {"datacenter": _datacenter(self), "translate_wan_addrs": True}
        file.write_text(json.dumps(config))


@contextmanager
def federation(agent_type: type[Agent], directory: Path) -> Iterator[list[Agent]]:
    """Yields the agents of `eu` and `us`, once each knows the other."""
    with ExitStack() as stack:
        agents: list[Agent] = []
        gateway: Agent | None = None
        for name in DATACENTERS:
            kind = _FederatedAgent if agent_type is ConsulAgent else _RegionalAgent
            agent = kind(f"{name}-1", directory / name, None)
            stack.callback(agent.process.kill)
            agents.append(agent)
            if isinstance(agent, VerdigrisAgent):
                gateway = _Gateway(agent, directory / f"{name}-gateway", gateway)
                stack.callback(gateway.process.kill)
        for each in agents:
            each.await_ready()
        if isinstance(agents[0], _FederatedAgent):
            agents[1].write(f"agent/join/127.0.0.1:{agents[0].wan_port}?wan=1")
        await_equal(
            lambda: [sorted(each.get("catalog/datacenters").json()) for each in agents],
            [DATACENTERS] * 2,
        )
        yield agents
