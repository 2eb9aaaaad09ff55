"""Traefik, with the Consul catalog provider."""

from pathlib import Path

import pytest

from discovery.support import tools
from discovery.support.cluster import Cluster
from harness import manual
from harness.addresses import reserve_port
from harness.processes import Process
from harness.waiting import await_equal
from harness.web import Backend, request


@pytest.mark.parametrize("mode", ["refreshInterval=1s", "watch=true"])
def test_traffic_moves_when_an_instance_stops(cluster: Cluster, tmp_path: Path, mode: str) -> None:
    port = reserve_port()
    command: list[str | Path] = [
        tools.conda("traefik"),
        "--global.checkNewVersion=false",
        "--global.sendAnonymousUsage=false",
        f"--entryPoints.web.address=127.0.0.1:{port}",
        "--providers.providersThrottleDuration=100ms",
        f"--providers.consulCatalog.endpoint.address={cluster.second.address}",
        "--providers.consulCatalog.exposedByDefault=false",
        f"--providers.consulCatalog.{mode}",
    ]

    def responders() -> set[str]:
        return {request(port, "GET", "/", headers={"Host": "web"}).text for _ in range(6)}

    with Backend("a") as a, Backend("b") as b, Process(command, tmp_path / "client.log"):
        # Both instances have the same ID, so Traefik must tell them apart by node.
        for agent, backend in [(cluster.first, a), (cluster.second, b)]:
            agent.register(
                "web", Port=backend.port, Tags=["traefik.enable=true"], Check=backend.check()
            )
        await_equal(responders, {"a", "b"})
        a.stop()
        await_equal(responders, {"b"})


@pytest.mark.slow
def test_policy_limits_the_services_that_get_traffic(own_cluster: Cluster, tmp_path: Path) -> None:
    own_cluster.start(("first",), requires_tokens=True)
    agent = own_cluster.first
    rules = manual.example("guides/moving-from-consul.md", "hcl", {}, index=2)
    token = agent.add_token(rules + 'service "db" { policy = "deny" }')
    port = reserve_port()
    command: list[str | Path] = [
        tools.conda("traefik"),
        "--global.checkNewVersion=false",
        "--global.sendAnonymousUsage=false",
        f"--entryPoints.web.address=127.0.0.1:{port}",
        "--providers.providersThrottleDuration=100ms",
        f"--providers.consulCatalog.endpoint.address={agent.address}",
        f"--providers.consulCatalog.endpoint.token={token}",
        "--providers.consulCatalog.watch=true",
    ]

    with Backend("a") as a, Process(command, tmp_path / "client.log"):
        for name in ("db", "web"):
            agent.register(name, Port=a.port)
        await_equal(lambda: request(port, "GET", "/", headers={"Host": "web"}).text, "a")
        assert request(port, "GET", "/", headers={"Host": "db"}).status == 404


def test_kv_provider_follows_its_keys(cluster: Cluster, tmp_path: Path) -> None:
    port = reserve_port()
    command: list[str | Path] = [
        tools.conda("traefik"),
        "--global.checkNewVersion=false",
        "--global.sendAnonymousUsage=false",
        f"--entryPoints.web.address=127.0.0.1:{port}",
        "--providers.providersThrottleDuration=100ms",
        f"--providers.consul.endpoints={cluster.second.address}",
    ]
    url = "kv/traefik/http/services/web/loadbalancer/servers/0/url"

    with Backend("a") as a, Backend("b") as b:
        cluster.first.write(url, f"http://127.0.0.1:{a.port}".encode())
        cluster.first.write("kv/traefik/http/routers/web/rule", b"PathPrefix(`/`)")
        cluster.first.write("kv/traefik/http/routers/web/service", b"web")
        with Process(command, tmp_path / "client.log"):
            await_equal(lambda: request(port, "GET", "/").text, "a")
            cluster.first.write(url, f"http://127.0.0.1:{b.port}".encode())
            await_equal(lambda: request(port, "GET", "/").text, "b")
