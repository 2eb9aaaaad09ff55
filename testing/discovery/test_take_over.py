"""The steps of docs/guides/moving-from-consul.md, on a Consul cluster of three hosts."""

import json
from collections.abc import Callable, Iterator
from contextlib import ExitStack, contextmanager
from functools import partial
from pathlib import Path
from typing import Any

import pytest

from discovery import test_nomad as nomad
from discovery.support import tools
from discovery.support.moving import DNS_PORT, HTTP_PORT, Host, datacenter
from discovery.support.observer import Observer, resolve
from harness.addresses import reserve_port
from harness.waiting import await_equal, await_true
from harness.web import Backend, request

pytestmark = pytest.mark.verdigris_only

WEB = {
    "name": "web",
    "port": 80,
    "weights": {"passing": 5, "warning": 1},
    "check": {"args": ["true"], "interval": "1s"},
}

OTHER_SERVICES = """
services { name = "drained" port = 81 }
services { name = "slow" port = 82 check { ttl = "1h" } }
"""

NOMAD_RULES = """
agent_prefix "" { policy = "read" }
node_prefix "" { policy = "write" }
service_prefix "" { policy = "write" }
"""

Questions = dict[str, tuple[Callable[[], object], object]]


def define(host: Host) -> None:
    host.define("web.json", json.dumps({"service": WEB}))
    host.define("others.hcl", OTHER_SERVICES)


def register(hosts: list[Host], backend: Backend) -> None:
    """Gives Consul what no file defines."""
    a, b, _ = hosts
    for host in hosts:
        # With another token, a starting agent would publish the service before its maintenance.
        ask(host, "agent/service/maintenance/drained?enable=true&reason=repair", "PUT")
        host.write("agent/check/warn/service:slow")
        host.write("agent/service/register", {"Name": "worker", "Check": {"TTL": "10s"}})
    check = {**backend.check(), "Header": {"Authorization": ["secret"]}}
    site = {"Name": "site", "Address": "127.0.0.1", "Port": backend.port, "Check": check}
    b.write("agent/service/register", {**site, "Tags": ["traefik.enable=true"]})
    a.write("kv/shop/color", b"green")
    a.write(
        "catalog/register", {"Node": "rds", "Address": "127.0.0.9", "Service": {"Service": "db"}}
    )
    a.write("query", {"Name": "front", "Service": {"Service": "web"}}, "POST")


@contextmanager
def nomad_job(host: Host, backend: Backend) -> Iterator[Callable[[], object]]:
    """Runs a job with the service `shop`, and yields a function that returns its tasks' states."""
    port = reserve_port()
    token = host.add_token(NOMAD_RULES)["SecretID"]
    settings = nomad.configuration(host.directory, port, f"{host.ip}:{HTTP_PORT}", token)
    file = host.directory / "nomad.json"
    file.write_text(json.dumps(settings))
    host.start([tools.conda("nomad"), "agent", "-config", file], "nomad")

    job = nomad.job(backend.port)
    [group] = job["TaskGroups"]
    # This replaces Nomad's implicit constraint, which requires Consul 1.8.
    group["Constraints"] = [{"LTarget": "${attr.consul.version}", "Operand": "is_set"}]
    group["Services"][0]["Name"] = "shop"
    group["Services"][0]["Checks"][0]["Timeout"] = 30 * nomad.SECOND
    del group["Tasks"][0]["Templates"]

    def tasks() -> object:
        allocations = request(port, "GET", "/v1/job/web/allocations").json()
        states = [each["TaskStates"]["web"] for each in allocations]
        return [(each["State"], each["Restarts"]) for each in states]

    with nomad.running(job, port, host.directory):
        yield tasks


def start_traefik(host: Host) -> int:
    port = reserve_port()
    options = [
        "--global.checkNewVersion=false",
        "--global.sendAnonymousUsage=false",
        f"--entryPoints.web.address=127.0.0.1:{port}",
        "--providers.providersThrottleDuration=100ms",
        f"--providers.consulCatalog.endpoint.address={host.ip}:{HTTP_PORT}",
        "--providers.consulCatalog.exposedByDefault=false",
        "--providers.consulCatalog.refreshInterval=1s",
    ]
    host.start([tools.conda("traefik"), *options], "traefik")
    return port


def ask(host: Host, path: str, method: str = "GET") -> Any:
    """Relies on the agent's default token. Raises OSError if the agent cannot answer yet.

    Until a starting Consul agent has found a server, it fails lookups and rejects every token.
    A node's rejection always has a reason after those words, and so counts as a wrong answer.
    """
    response = host.call(path, method, token="")
    if response.status >= 500 or (response.status, response.text) == (403, "Permission denied"):
        raise OSError(response.text)
    return response.json() if response.body else response.status


def passing(host: Host, service: str) -> list[tuple[str, int]]:
    entries = ask(host, f"health/service/{service}?passing")
    found = {(each["Node"]["Address"], each["Service"]["Weights"]["Passing"]) for each in entries}
    return sorted(found)


def questions_on(host: Host, addresses: list[str]) -> Questions:
    names = {
        "web.service": addresses,
        "worker.service": addresses,
        "front.query": addresses,
        "nomad-client.service": ["127.0.0.1"],
        "shop.service": ["127.0.0.1"],
        "consul.service": addresses[:1],
        "db.service": ["127.0.0.9"],
        "drained.service": [],
        "slow.service": [],
    }
    questions: Questions = {
        name: (partial(resolve, host.ip, DNS_PORT, f"{name}.consul"), expected)
        for name, expected in names.items()
    }
    questions["health"] = (partial(passing, host, "web"), [(each, 5) for each in addresses])
    questions["key"] = (lambda: ask(host, "kv/shop/color")[0]["Value"], "Z3JlZW4=")
    questions["report"] = (partial(ask, host, "agent/check/pass/service:worker", "PUT"), 200)
    return {f"{name} on {host.name}": question for name, question in questions.items()}


def await_answers(questions: Questions) -> None:
    def wrong() -> list[str]:
        return [name for name, (question, expected) in questions.items() if question() != expected]

    await_equal(wrong, [])


def test_cluster_moves_and_one_host_returns_without_a_wrong_answer(directory: Path) -> None:
    with (
        Backend("site") as backend,
        datacenter(directory, "abc", define) as hosts,
        ExitStack() as job,
    ):
        a, b, c = hosts
        register(hosts, backend)
        proxy = start_traefik(c)
        tasks = job.enter_context(nomad_job(b, backend))
        questions: Questions = {
            "Traefik": (lambda: request(proxy, "GET", "/", headers={"Host": "site"}).text, "site")
        }
        for host in hosts:
            questions |= questions_on(host, [each.ip for each in hosts])
        await_answers(questions)

        with Observer(questions) as observer:
            assert "query: 1" in b.verdigris("consul", "check", "--consul-config", b.consul_config)
            token = a.set_up("init").split("--from-consul ")[1].split()[0]
            b.set_up("join", token)
            early = b.verdigris("consul", "take-over", "--consul-config", b.consul_config, status=1)
            assert "obstacle: instance c/web: Consul has web" in early
            c.set_up("join", token)
            a.verdigris("consul", "import")
            assert "no differences" in c.verdigris("consul", "compare")

            last_registration = {
                "Node": "b",
                "Address": b.ip,
                "NodeMeta": a.call("catalog/node/b").json()["Node"]["Meta"],
                "Service": {"Service": "orphan"},
            }
            observer.step = "b moves"
            b.take_over()
            assert b.is_verdigris()
            b.write("kv/shop/size", b"large")
            b.write("agent/service/register", {"Name": "late", "Port": 83})
            await_equal(lambda: resolve(c.ip, DNS_PORT, "late.service.consul"), [b.ip])
            await_equal(lambda: resolve(c.ip, DNS_PORT, "b.node.consul"), [b.ip])
            differences = c.verdigris("consul", "compare", status=1)
            assert "key shop/size" in differences
            assert "differences: 1" in differences

            # A leaving agent can register again after the leader has deleted its node.
            await_true(
                "b to be no member", lambda: '"Name":"b"' not in a.call("agent/members").text
            )
            a.write("catalog/register", last_registration)
            await_equal(lambda: a.call("catalog/service/orphan").json(), [])

            observer.step = "b returns"
            b.undo()
            assert not b.is_verdigris()
            assert c.call("kv/shop/size?raw").text == "large"
            assert "late" in b.call("agent/services").json()
            await_true(
                "the published copies to go",
                lambda: "-verdigris" not in a.call("catalog/nodes").text,
            )

            for host in (b, c, a):
                observer.step = f"{host.name} moves for good"
                host.take_over()
                assert host.is_verdigris()
            count = "SELECT (SELECT count(*) FROM consul_services) + count(*) FROM consul_checks"
            await_equal(lambda: c.verdigris("query", count), "0\n")
            await_answers(questions)

        assert sorted(observer.wrong_answers) == []
        print(f"longest silence: {observer.longest_silence}")
        # A resolver's timeout. A tighter bound would measure how fast Consul starts on a busy host.
        assert observer.longest_silence[0] <= 5, observer.longest_silence
        assert "repair" in c.call("health/checks/drained").text
        backend.health = 500
        await_equal(lambda: resolve(a.ip, DNS_PORT, "site.service.consul"), [])
        await_equal(lambda: resolve(a.ip, DNS_PORT, "shop.service.consul"), [])
        assert tasks() == [("running", 0)]
        assert len(a.call("catalog/service/shop").json()) == 1
        job.close()
        await_equal(lambda: a.call("catalog/service/shop").json(), [])


@pytest.mark.slow
def test_host_moves_only_when_nothing_is_in_the_way(directory: Path) -> None:
    with datacenter(directory, "a", define) as [host]:
        host.write("agent/service/register", {"Name": "api", "Port": 84})
        host.write("session/create", {"Name": "leader"})
        host.set_up("init")
        nowhere = directory / "empty"
        nowhere.mkdir()

        found = host.verdigris("consul", "check", "--consul-config", nowhere, status=1)
        assert "sessions on a" in found
        assert "check service:web: Consul's API does not reveal its definition" in found
        refused = host.verdigris("consul", "take-over", "--consul-config", nowhere, status=1)
        assert "obstacle: check service:web" in refused

        take_over: list[str | Path] = ["consul", "take-over", "--consul-config", host.consul_config]
        assert "add --accept sessions" in host.verdigris(*take_over, "--accept=mesh", status=1)
        assert "has not moved" in host.verdigris("consul", "finish", status=1)
        take_over.append("--accept=sessions")
        assert "Would take over 4 instances" in host.verdigris(*take_over, "--dry-run")
        assert "has not moved" in host.verdigris(*take_over, "--exec", "false", status=1)
        assert host.verdigris("query", "SELECT id FROM discovery_services") == "consul\n"
        assert "no differences" in host.verdigris("consul", "compare")

        # The command fails while the agent is still stopping.
        host.verdigris(*take_over, "--exec", f"(sleep 1; kill {host.consul.pid}) & exit 1")
        assert host.is_verdigris()
        copy = {"Node": "a-verdigris", "Address": host.ip}
        assert host.call("catalog/register?verdigris-only-consul", "PUT", copy).status == 400
        assert "already moved" in host.verdigris(*take_over)
        assert "is a Verdigris node" in host.verdigris("consul", "import", status=1)

        host.verdigris("consul", "finish")
        assert "final" in host.verdigris(*take_over, "--undo", status=1)
        host.node.stop()
        host.start_node()
        host.verdigris("reload")
        for service in ("api", "web"):
            await_equal(partial(resolve, host.ip, DNS_PORT, f"{service}.service.consul"), [host.ip])
