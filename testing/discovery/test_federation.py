"""Two regions answer as two federated Consul datacenters do, and clients follow a failover."""

import json
from collections.abc import Iterator
from functools import partial
from pathlib import Path
from typing import Any

import pytest

from discovery.support import tools
from discovery.support.cluster import Agent, Cluster, ConsulAgent, VerdigrisAgent
from discovery.support.dig import dig
from discovery.support.federation import federation
from discovery.test_prometheus import Prometheus
from harness.addresses import reserve_port
from harness.processes import Process
from harness.waiting import await_equal
from harness.web import Backend, Response, request
from harness.workspaces import workspace

PREFIX = {"Type": "name_prefix_match"}
QUERIES: list[dict[str, Any]] = [
    {"Name": "local", "Service": {"Service": "db"}},
    {"Name": "near", "Service": {"Service": "db", "Failover": {"NearestN": 3}}},
    {
        "Name": "listed",
        "Service": {
            "Service": "db",
            "OnlyPassing": True,
            "Tags": ["ALL", "!shard2"],
            "Failover": {"Datacenters": ["mars", "eu"]},
        },
        "DNS": {"TTL": "10s"},
    },
    {
        "Name": "meta",
        "Service": {"Service": "db", "ServiceMeta": {"n": "7"}, "Failover": {"NearestN": 1}},
    },
    {"Name": "none", "Service": {"Service": "nothing", "Failover": {"NearestN": 1}}},
    {"Name": "home", "Service": {"Service": "web", "Near": "_agent", "Failover": {"NearestN": 1}}},
    {"Name": "geo-", "Template": PREFIX, "Service": {"Service": "${name.suffix}"}},
    {
        "Name": "geo-db",
        "Template": PREFIX | {"Regexp": "^geo-(db)-?(.*)$", "RemoveEmptyTags": True},
        "Service": {"Service": "${match(1)}", "Tags": ["${match(2)}"], "Failover": {"NearestN": 1}},
    },
]
NAMES = ["local", "NEAR", "listed", "meta", "none", "home", "geo-web", "geo-db", "geo-db-shard6"]


@pytest.fixture(scope="module")
def regions(server: str) -> Iterator[list[Agent]]:
    assert server == "verdigris"
    with (
        workspace("regions") as directory,
        federation(VerdigrisAgent, directory) as agents,
    ):
        yield agents


def populate(eu: Agent, us: Agent) -> None:
    for n, status in enumerate(["critical", "warning", *["passing"] * 6]):
        # Consul 1.7 prefers wan_ipv4, which it sets to the usual address if it is absent.
        address = {"Address": "127.0.9.1", "Port": 443}
        wan = {"wan": address, "wan_ipv4": address} if n == 3 else {}
        eu.register(
            "db",
            ID=f"db{n}",
            Address=f"127.0.1.{n + 1}",
            Port=5432,
            Tags=["all", f"shard{n}"],
            Meta={"n": str(n)},
            TaggedAddresses=wan,
            Check={"TTL": "1h", "Status": status},
        )
    us.register("db", Address="127.0.2.1", Port=5432, Check={"TTL": "1h"})
    us.register("web", Address="127.0.2.2", Port=80)
    for query in QUERIES:
        assert request(us.http_port, "POST", "/v1/query", query).status == 200


def entries(found: list[dict[str, Any]] | None) -> list[object]:
    return sorted(
        (
            (
                *(each["Service"][key] for key in ("ID", "Address", "Port")),
                each["Service"]["Tags"] or [],
                each["Service"]["Meta"] or {},
                each["Node"]["Datacenter"],
                sorted((check["CheckID"], check["Status"]) for check in each["Checks"]),
            )
            for each in found or []
        ),
        key=str,
    )


def definition(query: dict[str, Any]) -> dict[str, Any]:
    """Drops what differs between two stores, and the fields without a value."""
    return {
        key: definition(value) if isinstance(value, dict) else value
        for key, value in query.items()
        if value and key not in ("ID", "CreateIndex", "ModifyIndex")
    }


def observe(us: Agent) -> dict[str, object]:
    seen: dict[str, object] = {}
    for query in "", "passing", "tag=shard7", "tag=shard0&passing", "filter=Service.Meta.n==6":
        seen[query] = entries(us.get(f"health/service/db?dc=eu&{query}").json())
    seen["tags"] = sorted(us.get("catalog/services?dc=eu").json().get("db", []))
    seen["nodes"] = [each["Node"] for each in us.get("catalog/nodes?dc=eu").json()]
    for name in NAMES:
        result = us.get(f"query/{name}/execute").json()
        fields = [result[key] for key in ("Service", "Datacenter", "Failovers", "DNS")]
        seen[f"execute {name}"] = fields, entries(result["Nodes"])
        seen[f"explain {name}"] = definition(us.get(f"query/{name}/explain").json()["Query"])
    seen["limit"] = len(us.get("query/near/execute?limit=2").json()["Nodes"] or [])
    seen["unknown"] = us.get("query/unknown/execute").status
    seen["list"] = {each["Name"]: definition(each) for each in us.get("query").json()}
    hosts = [f"{name}.query" for name in [*NAMES, "unknown"]]
    for host in hosts + [f"shard{n}.db.service.eu" for n in range(9)]:
        reply = dig(us.dns_port, f"{host}.consul", "+tcp")
        seen[host] = reply.status, reply.answers
    return seen


def edit(us: Agent) -> list[object]:
    """Creates, replaces and deletes a query, and returns each step's result."""
    query = {"Name": "edited", "Service": {"Service": "web"}}
    path = "query/" + request(us.http_port, "POST", "/v1/query", query).json()["ID"]
    return [
        request(us.http_port, "POST", "/v1/query", query).status >= 400,
        entries(us.get(f"{path}/execute").json()["Nodes"]),
        us.put(path, query | {"Name": "renamed"}).status,
        us.get("query/edited/execute").status,
        [definition(each) for each in us.get(path).json()],
        us.delete(path).status,
        us.get(path).status,
    ]


@pytest.mark.verdigris_only
def test_answers_equal_those_of_federated_consul(regions: list[Agent], tmp_path: Path) -> None:
    with federation(ConsulAgent, tmp_path) as consul:
        for agents in consul, regions:
            populate(*agents)
        await_equal(lambda: [len(a[1].instances("db", "dc=eu")) for a in (consul, regions)], [8, 8])
        expected = observe(consul[1])

        def differences() -> dict[str, object]:
            own = observe(regions[1])
            return {key: (own[key], value) for key, value in expected.items() if own[key] != value}

        await_equal(differences, {})
        assert edit(regions[1]) == edit(consul[1])

        query = {"Name": "everywhere", "Service": {"Service": "db", "Tags": ["shard7"]}}
        for agent in *consul, *regions:
            assert request(agent.http_port, "POST", "/v1/query", query).status == 200
        remote = dig(consul[1].dns_port, "everywhere.query.eu.consul").answers
        assert remote
        await_equal(lambda: dig(regions[1].dns_port, "everywhere.query.eu.consul").answers, remote)


@pytest.mark.verdigris_only
def test_traefik_and_prometheus_follow_a_failover(regions: list[Agent], tmp_path: Path) -> None:
    eu, us = regions
    port = reserve_port()
    command: list[str | Path] = [
        tools.conda("traefik"),
        "--global.checkNewVersion=false",
        "--global.sendAnonymousUsage=false",
        f"--entryPoints.web.address=127.0.0.1:{port}",
        "--providers.providersThrottleDuration=100ms",
        f"--providers.consulCatalog.endpoint.address={us.address}",
        "--providers.consulCatalog.exposedByDefault=false",
        "--providers.consulCatalog.refreshInterval=1s",
    ]
    discovery = {"server": us.address, "datacenter": "us", "services": ["shop"]}
    job = {"consul_sd_configs": [discovery | {"refresh_interval": "1s"}]}

    def register(agent: Agent, backend: Backend) -> None:
        tags, meta = ["traefik.enable=true"], {"failover": "true"}
        agent.register("shop", Port=backend.port, Tags=tags, Meta=meta, Check=backend.check())

    def responders() -> set[str]:
        return {request(port, "GET", "/", headers={"Host": "shop"}).text for _ in range(6)}

    def targets(prometheus: Prometheus) -> list[tuple[str, str]]:
        found = prometheus.targets("job")
        return [(each["__meta_consul_node"], each["__meta_consul_health"]) for each in found]

    with (
        Backend("there") as there,
        Backend("here") as here,
        Process(command, tmp_path / "traefik.log"),
        Prometheus(tmp_path, {"job": job}) as prometheus,
    ):
        register(eu, there)
        register(us, here)
        await_equal(responders, {"here"})
        here.health = 500
        await_equal(responders, {"there"})
        await_equal(partial(targets, prometheus), [("us-1", "critical")])
        us.write("agent/service/deregister/shop")
        await_equal(partial(targets, prometheus), [])
        assert responders() == {"there"}
        here.health = 200
        register(us, here)
        await_equal(responders, {"here"})
        await_equal(partial(targets, prometheus), [("us-1", "passing")])


@pytest.mark.slow
def test_policy_limits_queries_and_their_results(own_cluster: Cluster) -> None:
    own_cluster.start(("first",), requires_tokens=True)
    agent = own_cluster.first
    rules = 'query_prefix "mine" { policy = "write" } node_prefix "" { policy = "read" }'
    token = agent.add_token(rules + ' service "web" { policy = "read" }')

    def send(method: str, path: str, name: str = "", user: str = token) -> Response:
        body = {"Name": name, "Service": {"Service": name.partition("-")[2]}} if name else None
        return request(agent.http_port, method, f"/v1/query{path}", body, {"X-Consul-Token": user})

    for service in "web", "db":
        agent.register(service, Port=80)
    await_equal(lambda: agent.instances("web") + agent.instances("db"), ["web", "db"])
    other = "/" + send("POST", "", "other-web", agent.admin_token).json()["ID"]
    mine = "/" + send("POST", "", "mine-db").json()["ID"]

    refused = [
        send("POST", "", "other-db"),
        send("PUT", mine, "other-db"),
        send("PUT", other, "mine-web"),
        send("DELETE", other),
        send("GET", other),
        send("GET", "/other-web/explain"),
    ]
    assert [each.status for each in refused] == [403] * len(refused)
    assert [each["Name"] for each in send("GET", "").json()] == ["mine-db"]
    assert len(send("GET", "/other-web/execute").json()["Nodes"]) == 1
    assert not send("GET", "/mine-db/execute").json()["Nodes"]


@pytest.mark.verdigris_only
def test_later_write_of_a_query_wins(cluster: Cluster) -> None:
    agent = cluster.first
    assert isinstance(agent, VerdigrisAgent)
    query = {"Name": "later", "Service": {"Service": "web"}}
    query_id = request(agent.http_port, "POST", "/v1/query", query).json()["ID"]

    def merge(written: int, name: str) -> None:
        """Stores a row as if it came from the other side of a partition."""
        row = [query_id, written, json.dumps(query | {"Name": name})]
        body = [["INSERT INTO discovery_queries VALUES (?, ?, ?)", row]]
        headers = {"Content-Type": "application/json"}
        assert request(agent.api_port, "POST", "/v1/transactions", body, headers).status == 200

    def names() -> list[str]:
        return [each["Name"] for each in cluster.second.get("query").json()]

    merge(2**60, "latest")
    merge(1, "earliest")
    await_equal(names, ["latest"])
    await_equal(lambda: agent.get("query/latest/execute").status, 200)
    assert agent.delete(f"query/{query_id}").status == 200
    merge(2, "earlier")
    await_equal(names, [])
