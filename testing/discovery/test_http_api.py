"""The HTTP API, without a client library."""

import base64
import json
import re
import time
from concurrent.futures import ThreadPoolExecutor
from typing import Any
from urllib.parse import quote

import pytest

from discovery.support.cluster import Agent, Cluster, VerdigrisAgent
from harness.waiting import await_equal, await_true
from harness.web import Backend


def ttl(status: str) -> dict[str, str]:
    return {"TTL": "10m", "Status": status}


def pick(entry: dict[str, Any], expected: dict[str, Any]) -> dict[str, Any]:
    return {key: entry.get(key) for key in expected}


def statuses(agent: Agent, service: str) -> dict[str, str]:
    checks = agent.get(f"health/checks/{service}").json()
    return {check["CheckID"]: check["Status"] for check in checks}


@pytest.fixture
def web(cluster: Cluster) -> Agent:
    """Registers three instances of `web`, and returns an agent that sees them all."""
    cluster.first.register(
        "web", ID="a", Port=81, Tags=["v1", "blue"], Meta={"v": "1"}, Check=ttl("passing")
    )
    cluster.first.register(
        "web", ID="b", Port=82, Tags=["v2", "blue"], Address="127.0.0.2", Check=ttl("warning")
    )
    cluster.second.register("web", ID="c", Port=83, Meta={"v": "2"}, Check=ttl("critical"))
    expected = {"service:a": "passing", "service:b": "warning", "service:c": "critical"}
    await_equal(lambda: statuses(cluster.second, "web"), expected)
    return cluster.second


def test_health_entry_has_node_service_and_checks(web: Agent) -> None:
    response = web.get("health/service/web?tag=v1")
    assert response.index > 0
    assert response.headers["X-Consul-KnownLeader"] == "true"
    assert int(response.headers["X-Consul-LastContact"]) >= 0
    [entry] = response.json()
    node = {"Node": "first", "Address": "127.0.0.1", "Datacenter": "dc1"}
    assert pick(entry["Node"], node) == node
    service = {
        "ID": "a",
        "Service": "web",
        "Tags": ["v1", "blue"],
        "Address": "",
        "Port": 81,
        "Meta": {"v": "1"},
        "Weights": {"Passing": 1, "Warning": 1},
    }
    assert pick(entry["Service"], service) == service
    checks = {check["CheckID"]: check for check in entry["Checks"]}
    assert checks.keys() == {"serfHealth", "service:a"}
    check = {
        "Node": "first",
        "Name": "Service 'web' check",
        "Status": "passing",
        "ServiceID": "a",
        "ServiceName": "web",
        "ServiceTags": ["v1", "blue"],
        "Type": "ttl",
    }
    assert pick(checks["service:a"], check) == check


@pytest.mark.parametrize(
    ("query", "expected"),
    [
        ("", "abc"),
        ("passing", "a"),
        ("passing=1", "a"),
        ("passing=false", "abc"),
        ("tag=blue", "ab"),
        ("tag=BLUE&tag=v2", "b"),
        ("tag=none", ""),
        ("stale=&dc=dc1", "abc"),
        ("node-meta=rack:none", ""),
    ],
)
def test_parameters_select_instances(web: Agent, query: str, expected: str) -> None:
    assert web.instances("web", query) == list(expected)


FILTERS = {
    "Service.Port == 81": "a",
    'Service.Meta["v"] != "1"': "bc",
    'Service.Meta.v == ""': "",
    "v in Service.Meta": "ac",
    "Service.Tags is empty": "c",
    "Service.Tags not contains v1": "bc",
    "BLUE in Service.Tags": "",
    "irs in Node.Node": "ab",
    "Service.Address matches `^127\\.0`": "b",
    "Checks.Status == critical": "c",
    "Checks.Status != critical": "abc",
    "not Checks.Status == critical": "ab",
    "Service.ID == a or Service.ID == b and Service.Port == 83": "a",
    "(Service.ID == a or Service.ID == c) and not (Service.Port == 83)": "a",
}


def test_filters_select_instances(web: Agent) -> None:
    found = {text: "".join(web.instances("web", f"filter={quote(text)}")) for text in FILTERS}
    assert found == FILTERS
    for invalid in ("Service.Nothing == 1", "Service.Port > 1", "Service.Port == x", "("):
        assert web.get(f"health/service/web?filter={quote(invalid)}").status in (400, 500)


def test_near_sorts_the_local_instance_first(web: Agent) -> None:
    def nearest() -> str:
        return str(web.get("health/service/web?near=_agent").json()[0]["Node"]["Node"])

    await_equal(nearest, "second")


def test_catalog_lists_services_and_nodes(web: Agent) -> None:
    assert web.get("catalog/datacenters").json() == ["dc1"]
    assert sorted(web.get("catalog/services").json()["web"]) == ["blue", "v1", "v2"]
    [entry] = web.get("catalog/service/WEB?filter=ServicePort==82").json()
    expected = {"Node": "first", "Address": "127.0.0.1", "ServiceID": "b", "ServicePort": 82}
    assert pick(entry, expected) == expected
    assert entry["ServiceAddress"] == "127.0.0.2"
    nodes = web.get("catalog/nodes").json()
    assert [node["Node"] for node in nodes] == ["first", "second"]
    assert nodes[0]["ID"] != nodes[1]["ID"]
    assert web.get("catalog/node/second").json()["Services"].keys() == {"c"}
    assert [each["ID"] for each in web.get("catalog/node-services/second").json()["Services"]] == [
        "c"
    ]
    assert web.get("catalog/service/nothing").json() == []
    assert web.get("catalog/node/nothing").json() is None


def test_external_node_is_registered_and_removed(cluster: Cluster) -> None:
    node = {"Node": "printer", "Address": "127.0.0.1"}
    check = {"CheckID": "paper", "ServiceID": "ipp", "Status": "warning"}
    cluster.first.write("catalog/register", {**node, "Service": {"Service": "ipp"}, "Check": check})
    await_equal(lambda: statuses(cluster.second, "ipp"), {"paper": "warning"})
    assert cluster.second.put("catalog/deregister", {"Node": "printer"}).json() is True
    await_equal(lambda: cluster.first.get("catalog/node/printer").json(), None)


@pytest.mark.verdigris_only
@pytest.mark.slow
def test_external_check_runs_on_a_configured_node_and_moves_to_another(
    own_cluster: Cluster,
) -> None:
    own_cluster.start()
    first, second = own_cluster.agents

    def run_external_checks(agent: Agent, value: str) -> None:
        assert isinstance(agent, VerdigrisAgent)
        settings = re.sub("node_meta.*\n", "", agent.config.read_text())
        agent.config.write_text(f'{settings}node_meta = ["run_external_checks={value}"]\n')
        agent.write("agent/reload")

    with Backend("db") as backend:
        check = {"CheckID": "up", "ServiceID": "db", "Definition": backend.check()}
        node = {"Node": "managed", "Address": "127.0.0.1"}
        first.write("catalog/register", {**node, "Service": {"Service": "db"}, "Check": check})
        assert first.get("health/checks/db").json()[0]["Definition"] == backend.check()
        run_external_checks(second, "true")
        await_equal(lambda: statuses(first, "db"), {"up": "passing"})

        run_external_checks(second, "false")
        run_external_checks(first, "true")
        backend.health = 500
        await_equal(lambda: statuses(second, "db"), {"up": "critical"})

    no_port = {**check, "Status": "passing", "Definition": {"TCP": "127.0.0.1"}}
    first.write("catalog/register", {**node, "Check": no_port})
    await_equal(lambda: statuses(first, "db"), {"up": "critical"})
    assert "cannot run the check" in first.get("health/checks/db").json()[0]["Output"]


def test_agent_shows_the_latest_output(cluster: Cluster) -> None:
    cluster.first.register("job", Check={"TTL": "10m"})
    for note in ("first", "second", "third"):
        cluster.first.write(f"agent/check/fail/service:job?note={note}")
        assert cluster.first.get("agent/checks").json()["service:job"]["Output"] == note


def test_checks_are_listed_by_state_and_node(web: Agent) -> None:
    def ids(path: str) -> list[str]:
        return sorted(check["CheckID"] for check in web.get(path).json())

    assert ids("health/state/warning") == ["service:b"]
    assert ids("health/state/any?filter=ServiceID==c") == ["service:c"]
    assert ids("health/node/second") == ["serfHealth", "service:c"]


def test_agent_reports_its_own_instances(cluster: Cluster, web: Agent) -> None:
    first = cluster.first
    assert first.get("agent/services").json().keys() == {"a", "b"}
    assert first.get("agent/checks").json().keys() == {"service:a", "service:b"}
    assert first.get("agent/service/a").json()["Port"] == 81
    assert first.get("agent/service/c").status == 404
    assert [first.get(f"agent/health/service/id/{id}").status for id in "abc"] == [200, 429, 404]
    assert web.get("agent/health/service/name/web").status == 503
    assert first.get("agent/health/service/name/web?format=text").text == "warning"
    config = first.get("agent/self").json()["Config"]
    assert (config["Datacenter"], config["NodeName"]) == ("dc1", "first")
    assert first.get("status/leader").json().startswith("127.0.0.1:")


def test_ttl_check_follows_updates_and_expires(cluster: Cluster) -> None:
    agent = cluster.first
    agent.register("job", ID="job:1/a", Check={"TTL": "10m"})
    check = "service:job:1/a"
    for path, body, status in [
        (f"pass/{check}?note=fine", None, "passing"),
        (f"warn/{check}", None, "warning"),
        (f"fail/{check}", None, "critical"),
        (f"update/{check}", {"Status": "passing", "Output": "ready"}, "passing"),
    ]:
        agent.write(f"agent/check/{path}", body)
        assert agent.get("agent/checks").json()[check]["Status"] == status
    assert agent.get("agent/checks").json()[check]["Output"] == "ready"
    assert agent.put("agent/check/pass/nothing").status in (404, 500)

    agent.write(
        "agent/check/register",
        {"Name": "short", "ServiceID": "job:1/a", "TTL": "1s", "Status": "passing"},
    )
    await_equal(lambda: statuses(cluster.second, "job"), {check: "passing", "short": "critical"})


def test_http_check_follows_the_service(cluster: Cluster) -> None:
    with Backend("api") as backend:
        cluster.first.register("api", Check=backend.check())
        for code, status in [(200, "passing"), (429, "warning"), (500, "critical")]:
            backend.health = code
            await_equal(lambda: statuses(cluster.second, "api"), {"service:api": status})


def test_registering_again_keeps_checks_unless_replaced(cluster: Cluster) -> None:
    agent = cluster.first
    agent.write("agent/service/register", {"name": "db", "check": {"ttl": "10m"}})
    agent.write("agent/check/pass/service:db")
    agent.register("db", Port=5432, Check={"TTL": "10m"})
    assert agent.get("agent/checks").json()["service:db"]["Status"] == "passing"
    agent.register("db")
    assert agent.get("agent/checks").json().keys() == {"service:db"}
    agent.write("agent/service/register?replace-existing-checks", {"Name": "db"})
    assert agent.get("agent/checks").json() == {}


@pytest.mark.parametrize(
    "definition",
    [
        {},
        {"Name": "x", "Unknown": 1},
        {"Name": "x", "Address": "0.0.0.0"},
        {"Name": "x", "Weights": {"Passing": 0}},
        {"Name": "x", "Meta": {"a b": "c"}},
        {"Name": "x", "Check": {"TTL": "10m", "Status": "fine"}},
        b"{",
    ],
    ids=str,
)
def test_invalid_registration_changes_nothing(cluster: Cluster, definition: object) -> None:
    assert cluster.first.put("agent/service/register", definition).status == 400
    assert cluster.first.get("agent/services").json() == {}


def test_probing_check_needs_an_interval(cluster: Cluster) -> None:
    with Backend("x") as backend:
        definition = {"Name": "x", "Check": {"TCP": f"127.0.0.1:{backend.port}"}}
        assert cluster.first.put("agent/service/register", definition).status == 400
    assert cluster.first.get("agent/services").json() == {}


def test_invalid_reads_are_rejected(cluster: Cluster) -> None:
    for query in ("index=x", "index=1&wait=5", "passing=maybe", "stale&consistent"):
        assert cluster.first.get(f"health/service/web?{query}").status == 400, query
    assert cluster.first.get("health/service/web?dc=elsewhere").status == 500
    assert cluster.first.get("agent/service/register").status == 405


def test_blocking_query_returns_when_its_service_changes(cluster: Cluster, web: Agent) -> None:
    index = web.get("health/service/web").index
    with ThreadPoolExecutor() as pool:
        pending = pool.submit(web.get, f"health/service/web?passing&index={index}&wait=10m")
        cluster.first.write("agent/check/pass/service:b")
        assert pending.result().index > index
        assert len(pending.result().json()) == 2


def test_blocking_query_ignores_other_services_and_heartbeats(cluster: Cluster, web: Agent) -> None:
    index = web.get("health/service/web").index
    with ThreadPoolExecutor() as pool:
        start = time.monotonic()
        pending = pool.submit(web.get, f"health/service/web?index={index}&wait=1s")
        cluster.first.write("agent/check/pass/service:a")
        cluster.first.register("other")
        await_equal(lambda: web.instances("other"), ["other"])
        assert pending.result().index == index
        assert time.monotonic() - start >= 1
    assert web.get("health/service/web").index == index


def test_index_grows_when_the_last_instance_is_removed(cluster: Cluster) -> None:
    cluster.first.register("last")
    await_equal(lambda: cluster.second.instances("last"), ["last"])
    index = cluster.second.get("health/service/last").index
    cluster.first.write("agent/service/deregister/last")
    response = cluster.second.get(f"health/service/last?index={index}")
    assert (response.json(), response.index > index) == ([], True)


def test_kv_stores_lists_and_deletes(cluster: Cluster) -> None:
    first, second = cluster.first, cluster.second
    missing = second.get("kv/app/a")
    assert (missing.status, missing.index > 0) == (404, True)
    for key, value in {
        "app/a?flags=7": b"\x00\xff",
        "app/b/c": b"",
        "app/b/d": b"d",
        "apple": b"e",
    }.items():
        assert first.put(f"kv/{key}", value).json() is True
    await_equal(lambda: second.get("kv/apple?raw").body, b"e")
    await_equal(lambda: second.get("kv/app/?keys").json(), ["app/a", "app/b/c", "app/b/d"])
    [entry] = second.get("kv/app/a").json()
    assert (base64.b64decode(entry["Value"]), entry["Flags"], entry["LockIndex"]) == (
        b"\x00\xff",
        7,
        0,
    )
    assert [each["Value"] for each in second.get("kv/app/b?recurse").json()] == [None, "ZA=="]
    assert second.get("kv/app?keys&separator=/").json() == ["app/", "apple"]

    index = first.get("kv/app/b?recurse").index
    assert second.delete("kv/app/b?recurse").json() is True
    deleted = first.get(f"kv/app/b?recurse&index={index}")
    assert (deleted.status, deleted.index > index) == (404, True)
    assert first.get("kv/app?keys").json() == ["app/a", "apple"]
    assert first.put("kv/large", bytes(512 * 1024 + 1)).status == 413


def test_empty_prefix_has_the_index_of_the_whole_store(cluster: Cluster) -> None:
    cluster.first.write("kv/elsewhere", b"1")
    index = cluster.first.get("kv/empty/?recurse").index
    cluster.first.write("kv/elsewhere", b"2")
    assert cluster.first.get("kv/empty/?recurse").index > index


@pytest.mark.verdigris_only
def test_features_that_need_consensus_are_rejected(cluster: Cluster) -> None:
    agent = cluster.first
    transaction = json.dumps([{"KV": {"Verb": "cas", "Key": "guarded"}}]).encode()
    for response in (
        agent.put("session/create"),
        agent.put("kv/guarded?cas=0", b"x"),
        agent.put("kv/guarded?acquire=x", b"x"),
        agent.put("txn", transaction),
    ):
        assert (response.status, "consensus" in response.text) == (400, True)
    assert agent.get("kv/guarded").status == 404


def test_killed_node_fails_and_returns(own_cluster: Cluster) -> None:
    own_cluster.start(("first", "second", "third"))
    first, third = own_cluster.first, own_cluster.agents[2]
    third.register("web", Check={"TTL": "10m"})
    third.write("agent/check/pass/service:web")
    await_equal(lambda: first.instances("web", "passing"), ["web"])
    index = first.get("health/service/web").index

    third.process.kill()
    assert first.get(f"health/service/web?passing&index={index}").json() == []
    [entry] = first.get("health/service/web").json()
    checks = {check["CheckID"]: check["Status"] for check in entry["Checks"]}
    assert checks == {"serfHealth": "critical", "service:web": "passing"}

    third.start()
    await_equal(lambda: first.instances("web", "passing"), ["web"])


@pytest.mark.slow
def test_force_leave_removes_only_a_failed_node(own_cluster: Cluster) -> None:
    own_cluster.start()
    first, second = own_cluster.agents
    second.register("web")
    await_equal(lambda: first.instances("web", "passing"), ["web"])
    first.write("agent/force-leave/second")
    await_equal(lambda: first.instances("web", "passing"), ["web"])

    second.process.kill()
    await_equal(lambda: first.instances("web", "passing"), [])
    first.write("agent/force-leave/second?prune")
    await_equal(lambda: first.get("catalog/node/second").json(), None)


def test_watcher_misses_no_change_during_a_restart(own_cluster: Cluster) -> None:
    own_cluster.start()
    first, second = own_cluster.first, own_cluster.second
    first.register("web", ID="a")
    await_equal(lambda: second.instances("web"), ["a"])
    index = second.get("health/service/web").index
    seen: list[list[str]] = []

    def watch_once() -> bool:
        """Like Prometheus, uses a response only if its index has changed."""
        nonlocal index
        response = second.get(f"health/service/web?index={index}&wait=10m")
        if response.status == 200 and response.index != index:
            assert response.index > index
            index = response.index
            seen.append(sorted(entry["Service"]["ID"] for entry in response.json()))
        return ["a", "b"] in seen

    with ThreadPoolExecutor() as pool:
        watcher = pool.submit(await_true, "the new instance", watch_once)
        second.get("health/service/web?index=1")
        second.process.kill()
        first.register("web", ID="b")
        second.start()
        watcher.result()
    assert [] not in seen
