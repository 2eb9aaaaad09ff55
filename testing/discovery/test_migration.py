"""A move by hand with the mirror alone, on one host that runs both servers."""

import re
from pathlib import Path

import pytest

from discovery.support import tools
from discovery.support.cluster import Cluster, ConsulAgent, VerdigrisAgent
from harness import launchers
from harness.processes import output
from harness.waiting import await_equal

pytestmark = pytest.mark.verdigris_only


def test_host_moves_without_losing_an_instance(own_cluster: Cluster) -> None:
    own_cluster.start(("first",))
    node = own_cluster.first
    assert isinstance(node, VerdigrisAgent)
    consul = ConsulAgent("first", node.directory / "consul", None)

    def sql(statement: str) -> None:
        output([launchers.current(), "exec", "--config", node.config, statement])

    def ports() -> dict[str, int]:
        entries = node.get("health/service/web?passing").json()
        return {entry["Service"]["ID"]: entry["Service"]["Port"] for entry in entries}

    with consul.process:
        consul.await_ready()
        consul.register("web", ID="a", Port=80, Check={"TTL": "10m", "Status": "passing"})
        consul.register("web", ID="b", Port=81, Check={"TTL": "10m"})
        consul.write("kv/app/port", b"80")

        guide = (launchers.REPOSITORY / "docs/guides/consul.md").read_text()
        for table in re.findall(r"CREATE TABLE consul_.*?\);", guide, re.DOTALL):
            sql(table)
        own_config = node.config.read_text()
        sync = f'[consul]\nnode = "first"\nclient.address = "{consul.address}"\n'
        node.config.write_text(own_config + sync)
        await_equal(ports, {"a": 80})
        consul.write("agent/check/pass/service:b")
        await_equal(ports, {"a": 80, "b": 81})

        kv: list[str | Path] = [tools.conda("consul"), "kv"]
        exported = output([*kv, "export", f"-http-addr={consul.address}"])
        output([*kv, "import", f"-http-addr={node.address}", exported])
        assert node.get("kv/app/port?raw").text == "80"

        node.register("web", ID="a", Port=90, Check={"TTL": "10m", "Status": "passing"})
        assert ports() == {"a": 90, "b": 81}
        consul.process.kill()

    node.config.write_text(own_config)
    sql("DELETE FROM consul_services WHERE node = 'first'")
    sql("DELETE FROM consul_checks WHERE node = 'first'")
    await_equal(ports, {"a": 90})
