"""Real clients route to the rows of a table, with the query of the manual."""

import json
from pathlib import Path

import pytest

from discovery.support import tools
from discovery.support.cluster import Agent, Cluster, VerdigrisAgent
from discovery.support.dig import dig
from discovery.support.federation import federation
from discovery.test_xds import GUIDE, envoy
from harness import manual
from harness.addresses import reserve_port
from harness.processes import Process
from harness.waiting import await_equal
from harness.web import Backend, request

pytestmark = pytest.mark.verdigris_only

SCHEMA = manual.example("production/routing.md", "sql", {})


class Host:
    """An agent that serves the table `machines`."""

    def __init__(self, agent: Agent) -> None:
        assert isinstance(agent, VerdigrisAgent)
        self.agent = agent
        self.node = agent.node
        self._settings = agent.config.read_text()
        self.configure()

    def configure(self, where: str = "true") -> None:
        condition = {"FROM machines": f"FROM machines WHERE {where}"}
        query = manual.example("reference/discovery.md", "toml", condition)
        self.agent.config.write_text(self._settings + query)
        self.node.run("reload")

    def add_machine(self, name: str, port: int, ip: str = "127.0.0.1") -> None:
        self.node.execute(
            "INSERT INTO machines (id, app, host, address, port)"
            f" VALUES ('{name}', 'web', '{self.agent.name}', '{ip}', {port})"
        )

    def dig_status(self, service: str) -> str:
        return dig(self.agent.dns_port, f"{service}.service.consul").status


@pytest.fixture
def hosts(own_cluster: Cluster) -> list[Host]:
    own_cluster.start()
    started = [Host(each) for each in own_cluster.agents]
    started[0].node.execute(SCHEMA)
    await_equal(lambda: {each.dig_status("web") for each in started}, {"NXDOMAIN"})
    return started


def test_envoy_traefik_and_dig_follow_rows_and_their_hosts(
    hosts: list[Host], tmp_path: Path
) -> None:
    worker, proxy = hosts
    envoy_port, traefik_port = reserve_port(), reserve_port()
    bootstrap = manual.example(GUIDE, "yaml", {"8502": proxy.agent.xds_port, "10000": envoy_port})
    traefik: list[str | Path] = [
        tools.conda("traefik"),
        "--global.checkNewVersion=false",
        "--global.sendAnonymousUsage=false",
        f"--entryPoints.web.address=127.0.0.1:{traefik_port}",
        "--providers.providersThrottleDuration=100ms",
        f"--providers.consulCatalog.endpoint.address={proxy.agent.address}",
        "--providers.consulCatalog.watch=true",
    ]

    def responders(port: int) -> set[str]:
        return {request(port, "GET", "/", headers={"Host": "web"}).text for _ in range(12)}

    def await_routes(**ports: int) -> None:
        def resolved() -> set[int]:
            records = dig(proxy.agent.dns_port, "web.service.consul", "SRV").answers
            return {int(each.split()[3]) for each in records}

        await_equal(resolved, set(ports.values()))
        await_equal(lambda: responders(envoy_port), set(ports))
        await_equal(lambda: responders(traefik_port), set(ports))

    with (
        Backend("a") as a,
        Backend("b") as b,
        Backend("c") as c,
        envoy(bootstrap, tmp_path),
        Process(traefik, tmp_path / "traefik.log"),
    ):
        worker.add_machine("a", a.port)
        worker.add_machine("b", b.port)
        proxy.agent.register("web", Port=c.port)
        await_routes(a=a.port, b=b.port, c=c.port)

        worker.node.execute("DELETE FROM machines WHERE id = 'a'")
        await_routes(b=b.port, c=c.port)

        worker.agent.write("agent/maintenance?enable=true")
        await_routes(c=c.port)
        worker.agent.write("agent/maintenance?enable=false")
        worker.add_machine("a", a.port)
        await_routes(a=a.port, b=b.port, c=c.port)

        # The proxies keep their routes while the query fails.
        proxy.configure(where="json(app)")
        await_equal(lambda: proxy.dig_status("web"), "SERVFAIL")
        assert proxy.agent.get("health/service/web").status == 503
        assert responders(envoy_port) == responders(traefik_port) == {"a", "b", "c"}
        proxy.configure()

        # Without its agent, no worker can update a row. Only the port shows what still runs.
        worker.agent.process.kill()
        a.stop()
        await_routes(b=b.port, c=c.port)


def test_consul_api_serves_a_row_but_does_not_change_it(hosts: list[Host]) -> None:
    worker, other = hosts
    worker.add_machine("m1", 80)
    await_equal(lambda: [each.agent.instances("web", "passing") for each in hosts], [["m1"]] * 2)
    query = {"Name": "front", "Service": {"Service": "web"}}
    assert request(other.agent.http_port, "POST", "/v1/query", query).status == 200

    [found] = other.agent.get("query/front/execute").json()["Nodes"]
    assert (found["Node"]["Node"], found["Service"]["Port"]) == ("first", 80)
    assert worker.agent.get("agent/services").json() == {}
    for refused in (
        worker.agent.put("agent/service/deregister/m1"),
        worker.agent.put("agent/service/maintenance/m1?enable=true"),
        other.agent.put("catalog/deregister", {"Node": "first", "ServiceID": "m1"}),
    ):
        assert (refused.status, "change that row with SQL" in refused.text) == (400, True)

    [explained] = json.loads(other.node.api("POST", "/v1/discovery/explain?service=web", {}).ok())
    assert (explained["query"], explained["returned"]) == ("machines", True)

    def history() -> list[str]:
        page = json.loads(other.node.api("POST", "/v1/discovery/history?service=web", {}).ok())
        return [each["reason"].partition(";")[0] for each in page["entries"]]

    worker.node.execute("DELETE FROM machines")
    await_equal(history, ["the query machines no longer returns its row", "its row appeared"])


def test_policy_hides_a_row_and_keeps_it_from_being_replaced(own_cluster: Cluster) -> None:
    own_cluster.start(("first",), requires_tokens=True)
    agent = own_cluster.first
    host = Host(agent)
    host.node.token = agent.admin_token
    host.node.execute(SCHEMA)
    host.add_machine("m1", 80)
    await_equal(lambda: host.dig_status("web"), "NOERROR")
    rules = 'service "blog" { policy = "write" }\nnode_prefix "" { policy = "read" }'
    headers = {"X-Consul-Token": agent.add_token(rules)}

    def register(instance: str) -> int:
        body = {"Name": "blog", "ID": instance}
        return request(agent.http_port, "PUT", "/v1/agent/service/register", body, headers).status

    await_equal(lambda: register("other"), 200)
    assert register("m1") == 403
    assert request(agent.http_port, "GET", "/v1/health/service/web", None, headers).json() == []


@pytest.mark.slow
def test_gateway_exports_rows_to_another_region(directory: Path) -> None:
    with federation(VerdigrisAgent, directory) as (eu, us):
        host = Host(eu)
        host.node.execute(SCHEMA)
        host.add_machine("m1", 80, "127.0.1.1")

        await_equal(lambda: dig(us.dns_port, "web.service.eu.consul").answers, ["A 127.0.1.1"])

        host.node.execute("DELETE FROM machines")
        await_equal(lambda: dig(us.dns_port, "web.service.eu.consul").status, "NXDOMAIN")
