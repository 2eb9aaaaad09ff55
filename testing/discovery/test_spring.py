"""Spring Cloud Consul. The application is spring/Greeter.java."""

from pathlib import Path

import pytest

from discovery.support import tools
from discovery.support.cluster import Cluster
from harness.addresses import reserve_port
from harness.processes import Process
from harness.waiting import await_equal
from harness.web import request


@pytest.mark.parametrize(
    "heartbeat",
    ["false", pytest.param("true", marks=pytest.mark.slow)],
    ids=["http-check", "ttl-check"],
)
def test_application_registers_discovers_and_reads_its_configuration(
    cluster: Cluster, tmp_path: Path, heartbeat: str
) -> None:
    port = reserve_port()
    settings = {
        "server.address": "127.0.0.1",
        "server.port": port,
        "spring.application.name": "greeter",
        "spring.config.import": f"consul:{cluster.first.address}",
        "spring.cloud.consul.host": "127.0.0.1",
        "spring.cloud.consul.port": cluster.first.http_port,
        "spring.cloud.consul.discovery.prefer-ip-address": "true",
        "spring.cloud.consul.discovery.ip-address": "127.0.0.1",
        "spring.cloud.consul.discovery.health-check-interval": "1s",
        "spring.cloud.consul.discovery.heartbeat.enabled": heartbeat,
        "spring.cloud.consul.discovery.query-passing": "true",
        "spring.cloud.inetutils.ignored-interfaces": ".*",
    }
    command = [
        *tools.java_application("spring", "greeter.Greeter"),
        *(f"--{k}={v}" for k, v in settings.items()),
    ]
    cluster.first.write("kv/config/greeter/greeting", b"hello")
    cluster.second.register("db", Port=5432)
    cluster.second.register("db", ID="down", Port=5433, Check={"TTL": "10m"})

    with Process(command, tmp_path / "client.log") as application:

        def get(path: str) -> str:
            application.require_running()
            return request(port, "GET", path).text

        await_equal(lambda: get("/greeting"), "hello")
        await_equal(lambda: cluster.second.instances("greeter", "passing"), [f"greeter-{port}"])
        await_equal(lambda: get("/db"), "[127.0.0.1:5432]")
        cluster.second.write("kv/config/greeter/greeting", b"goodbye")
        await_equal(lambda: get("/greeting"), "goodbye")
    await_equal(lambda: cluster.second.instances("greeter"), [])
