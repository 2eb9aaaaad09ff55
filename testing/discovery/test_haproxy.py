"""HAProxy, with servers from DNS SRV records."""

from pathlib import Path

from discovery.support import debian
from discovery.support.cluster import Cluster
from harness import manual
from harness.addresses import reserve_port
from harness.processes import Process
from harness.waiting import await_equal
from harness.web import Backend, request


def test_traffic_moves_when_an_instance_fails(cluster: Cluster, tmp_path: Path) -> None:
    port = reserve_port()
    config = tmp_path / "haproxy.cfg"
    ports = {"10000": port, "8600": cluster.second.dns_port}
    config.write_text(manual.example("guides/dns.md", "haproxy", ports))
    command: list[str | Path] = [debian.program("haproxy"), "-db", "-f", config]

    def responders() -> set[str]:
        return {request(port, "GET", "/").text for _ in range(6)}

    with Backend("a") as a, Backend("b") as b, Process(command, tmp_path / "client.log"):
        cluster.first.register("web", Port=a.port, Check=a.check())
        cluster.second.register("web", Port=b.port, Check=b.check())
        await_equal(responders, {"a", "b"})
        # The instance still responds, so only DNS can move the traffic.
        a.health = 500
        await_equal(responders, {"b"})
        a.health = 200
        await_equal(responders, {"a", "b"})
