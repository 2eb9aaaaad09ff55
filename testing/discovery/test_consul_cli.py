"""The `consul` command."""

import json
from pathlib import Path

import pytest

from discovery.support import tools
from discovery.support.cluster import Agent, Cluster
from harness.processes import Process, output, run
from harness.waiting import await_equal, await_true


def consul(agent: Agent, *arguments: str | Path) -> str:
    return output([tools.conda("consul"), *arguments], {"CONSUL_HTTP_ADDR": agent.address})


def test_members_are_alive(cluster: Cluster) -> None:
    rows = [line.split() for line in consul(cluster.first, "members").splitlines()[1:]]
    assert [(row[0], row[2], row[-2]) for row in rows] == [
        ("first", "alive", "dc1"),
        ("second", "alive", "dc1"),
    ]


def test_info_prints_the_number_of_services(cluster: Cluster) -> None:
    assert "services = " in consul(cluster.first, "info")


def test_registered_file_appears_in_the_catalog(cluster: Cluster, tmp_path: Path) -> None:
    file = tmp_path / "web.json"
    file.write_text(json.dumps({"service": {"name": "web", "port": 80, "tags": ["v1"]}}))
    consul(cluster.first, "services", "register", file)
    await_true("web", lambda: "web" in consul(cluster.second, "catalog", "services").split())
    assert "v1" in consul(cluster.second, "catalog", "services", "-tags", "-node=first")
    assert "first" in consul(cluster.second, "catalog", "nodes", "-service=web")
    assert consul(cluster.second, "catalog", "datacenters") == "dc1\n"
    consul(cluster.first, "services", "deregister", "-id=web")
    await_equal(lambda: cluster.second.instances("web"), [])


@pytest.mark.parametrize("target", [["-service=web"], []], ids=["service", "node"])
def test_maintenance_removes_an_instance(cluster: Cluster, target: list[str]) -> None:
    consul(cluster.first, "services", "register", "-name=web", "-port=80")
    await_equal(lambda: cluster.second.instances("web", "passing"), ["web"])
    consul(cluster.first, "maint", "-enable", "-reason=upgrade", *target)
    assert "upgrade" in consul(cluster.first, "maint")
    await_equal(lambda: cluster.second.instances("web", "passing"), [])
    consul(cluster.first, "maint", "-disable", *target)
    await_equal(lambda: cluster.second.instances("web", "passing"), ["web"])


def test_kv_export_can_be_imported(cluster: Cluster) -> None:
    consul(cluster.first, "kv", "put", "-flags=3", "cli/a", "one")
    exported = consul(cluster.first, "kv", "export", "cli/")
    consul(cluster.first, "kv", "delete", "-recurse", "cli/")
    assert cluster.first.get("kv/cli/a").status == 404
    consul(cluster.first, "kv", "import", exported)
    assert consul(cluster.first, "kv", "get", "cli/a") == "one\n"
    assert consul(cluster.first, "kv", "export", "cli/") == exported


def test_watch_runs_its_handler_after_a_change(cluster: Cluster, tmp_path: Path) -> None:
    command: list[str | Path] = [
        tools.conda("consul"),
        "watch",
        "-type=service",
        "-service=web",
        "cat",
    ]
    with Process(
        command, tmp_path / "client.log", {"CONSUL_HTTP_ADDR": cluster.second.address}
    ) as watch:
        await_true("the first result", lambda: "[]" in watch.log.read_text())
        cluster.first.register("web", ID="watched")
        await_true("the change", lambda: '"watched"' in watch.log.read_text())


@pytest.mark.verdigris_only
def test_lock_fails_with_the_reason(cluster: Cluster) -> None:
    result = run(
        [tools.conda("consul"), "lock", "job", "true"], {"CONSUL_HTTP_ADDR": cluster.first.address}
    )
    assert result.returncode != 0
    assert "consensus" in result.stdout


def test_reload_applies_a_new_file_at_once(cluster: Cluster) -> None:
    file = cluster.first.services / "web.hcl"
    file.write_text('service {\n  name = "web"\n}\n')
    consul(cluster.first, "reload")
    assert cluster.first.get("agent/services").json().keys() == {"web"}
    file.unlink()
    consul(cluster.first, "reload")
    assert cluster.first.get("agent/services").json() == {}
