"""py-consul, node-consul and the kiwiproject Java client."""

import consul  # type: ignore[import-untyped]

from discovery.support import tools
from discovery.support.cluster import Cluster
from harness.processes import Command, output
from harness.waiting import await_equal


def test_py_consul(cluster: Cluster) -> None:
    # The client adds these settings to most requests.
    client = consul.Consul("127.0.0.1", cluster.first.http_port, consistency="consistent", dc="dc1")
    client.agent.service.register("web", port=80, tags=["v1"], check=consul.Check.ttl("10m"))
    assert client.agent.check.ttl_pass("service:web", notes="ready")
    assert client.agent.checks()["service:web"]["Output"] == "ready"
    await_equal(lambda: len(client.health.service("web", passing=True, tag="v1")[1]), 1)
    index, _ = client.health.service("web", merge_central_config=True)
    client.agent.service.maintenance("web", "true")
    assert client.health.service("web", index=index, wait="1m", passing=True)[1] == []

    assert client.catalog.register("printer", "127.0.0.9", node_meta={"rack": "r1"})
    assert len(client.catalog.nodes(near="printer")[1]) == 3
    assert client.catalog.deregister("printer")

    assert client.kv.put("py/a/b", "1", flags=7)
    assert client.kv.get("py/", recurse=True, separator="/")[1][0]["Value"] == b"1"
    assert client.kv.get("py/", keys=True, separator="/")[1] == ["py/a/"]
    assert client.kv.delete("py/", recurse=True)
    assert client.session.list()[1] == []


def test_node_consul(cluster: Cluster) -> None:
    command: Command = ["node", tools.SUITE / "node/calls.js", str(cluster.first.http_port)]
    assert output(command, {"NODE_PATH": str(tools.node_modules())}) == "done\n"


def test_kiwiproject_client(cluster: Cluster) -> None:
    lines = output([*tools.java_application("kiwi", "calls.Calls"), cluster.first.address]).split()
    assert [each for each in lines if "=" in each] == [
        *["node=first", "members=2", "port=80", "status=passing", "checks=3"],
        *["tags=[v1]", "nodes=2", "value=hello"],
    ]
