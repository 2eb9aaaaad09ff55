"""The example and the recipes of docs/guides/routing.md."""

import json
import re
import shlex
import shutil
import sys
from contextlib import ExitStack
from functools import partial

import pytest

from harness import launchers, manual
from harness.addresses import reserve_port
from harness.cluster import Cluster
from harness.host import API_PORT, GOSSIP_PORT, Host
from harness.network import nft
from harness.processes import Process, output
from harness.waiting import await_equal, await_true
from harness.web import Backend, request

GUIDE = "guides/routing.md"
PATH = "production/routing.md"
EXAMPLE = launchers.REPOSITORY / "examples/fleet"
FIREWALL = "table inet faults {{ chain input {{ type filter hook input priority 0; {}; }}; }}"

Machine = dict[str, object]


def test_guide_shows_the_query_of_the_example() -> None:
    assert manual.example(GUIDE, "sql", {}) == (EXAMPLE / "routes.sql").read_text()


def test_both_templates_choose_the_same_machines() -> None:
    nginx, haproxy = ((EXAMPLE / f"routes{each}.rhai").read_text() for each in ("", "-haproxy"))
    choice = nginx[: nginx.index("server_names_hash")]

    assert haproxy == choice + manual.example(GUIDE, "rhai", {})


@pytest.mark.parametrize("proxy", ["nginx", pytest.param("haproxy", marks=pytest.mark.slow)])
def test_example_fails_requests_only_for_a_dead_host(proxy: str) -> None:
    printed = output([EXAMPLE / "run", proxy], {"VERDIGRIS": str(launchers.current())})

    for row in (
        r"all hosts run +\d+ +0 +- +\d+ +a1 a2 b1 b2 c1 c2",
        r"other apps get bad rows +\d+ +0 +- +[1-9]\d* +a1 a2 b1 b2 c1 c2",
        r"host c loses power +\d+ +[1-9]\d* +[\d.]+ s +\d+ +a1 a2 b1 b2",
        r"the agent of b crashes +\d+ +0 +- +\d+ +a1 a2 b1 b2",
    ):
        assert re.search(row + "\n", printed), printed
    flapping = re.search(r"row flaps +\d+ +0 +- +(\d+) +a1 a2 b1 b2 c1 c2\n", printed)
    assert flapping, printed
    assert 1 < int(flapping[1]) < 25, "50 changes must cause some reloads, but far fewer"


@pytest.mark.usefixtures("network_namespace")
def test_recipes(cluster: Cluster) -> None:
    """The recipes share one cluster, because its start costs more than all of them."""
    a, b, c = cluster.create("a", "b", "c", prepare=add_schema)
    with a.config.open("a") as config:
        paths = {"/etc/verdigris": EXAMPLE, "/etc/nginx/conf.d": a.directory}
        config.write(manual.example(PATH, "toml", {**paths, "systemctl": "true"}))
        config.write(manual.example(GUIDE, "toml", {}, -1))
    check_publishing(cluster, b)

    with ExitStack() as stack:
        a1, b1, b2, c1 = (stack.enter_context(Backend(name)) for name in ("a1", "b1", "b2", "c1"))
        publish(a, machine(a1, "shop"))
        publish(b, machine(b1, "shop"), machine(b2, "blog"))
        publish(c, machine(c1, "shop"))
        router = stack.enter_context(Router(a))
        await_equal(partial(router.responders, "shop"), {"a1", "b1", "c1"})
        await_equal(lambda: len(a.resolve("shop.service.consul", "SRV")), 3)

        # The router keeps its table while its node is down, and then gets the missed change.
        a.kill()
        router.await_output("Disconnected")
        publish(b, machine(b1, "shop"), machine(b2, "wiki"))
        assert router.responders("blog") == {"b2"}

        def has_caught_up() -> bool:
            assert router.responders("shop") == {"a1", "b1", "c1"}
            return router.responders("wiki") == {"b2"}

        a.launch()
        await_true("the missed change", has_caught_up)
        assert router.responders("blog") == {"503"}
        cluster.await_healthy()

        # A node that is cut off uses the last known hosts only for an app without another machine.
        nft(FIREWALL.format(drop_gossip(a, b, c)))
        await_equal(partial(router.responders, "shop"), {"a1"})
        await_equal(partial(router.responders, "wiki"), {"b2"})
        await_equal(partial(rendered_ports, a), [a1.port, b2.port])
        nft("delete table inet faults")
        await_equal(partial(router.responders, "shop"), {"a1", "b1", "c1"})
        cluster.await_healthy()

        nft(FIREWALL.format(drop_gossip(c)))
        c.kill()
        await_equal(partial(router.responders, "shop"), {"a1", "b1"})
    check_deleting(cluster, a)


def check_publishing(cluster: Cluster, host: Host) -> None:
    """Only the differences between two lists are changes."""
    first: list[Machine] = [
        {"id": f"m{i}", "app": "shop", "address": "10.0.0.1", "port": 9000 + i} for i in range(4)
    ]
    machines = f"machines={json.dumps(first)}"
    host.run("exec", "--file", EXAMPLE / "publish.sql", "--named", "host=b", "--named", machines)
    cluster.await_column("SELECT port FROM machines ORDER BY id", [9000, 9001, 9002, 9003])

    assert publish(host, *first) is None

    version = publish(host, first[0], first[1], first[2] | {"port": 80}, first[3] | {"id": "new"})
    cluster.await_column("SELECT id FROM machines ORDER BY id", ["m0", "m1", "m2", "new"])
    cluster.await_column("SELECT port FROM machines ORDER BY id", [9000, 9001, 80, 9003])
    cells = f"FROM crsql_changes WHERE site_id = crsql_site_id() AND db_version = {version}"
    # The deleted row, the four values of the new row, and the new port.
    assert host.column(f"SELECT cid {cells} ORDER BY cid") == [
        "-1",
        "address",
        "app",
        "boot_id",
        "port",
        "port",
    ]

    publish(host)
    cluster.await_column("SELECT id FROM machines", [])


def check_deleting(cluster: Cluster, host: Host) -> None:
    """The statement deletes the rows of a dead host only after its removal."""
    commands = manual.example(GUIDE, "sh", {}, -1).splitlines()
    remove, delete = (shlex.split(command)[1:] for command in commands)
    await_equal(lambda: host.column("SELECT state FROM verdigris_hosts WHERE name = 'c'"), ["down"])
    host.run(*delete)
    assert host.column("SELECT id FROM machines WHERE host = 'c'") == ["c1"]

    host.run(*remove)
    host.run(*delete)
    cluster.await_column("SELECT id FROM machines ORDER BY id", ["a1", "b1", "b2"])


class Router(Process):
    """The guide's proxy, as the user that the guide creates."""

    def __init__(self, host: Host) -> None:
        add_user = manual.example(GUIDE, "sh", {}, 1).splitlines()[0]
        token = re.findall(r"verdigris_[\w-]{20,}", host.run(*shlex.split(add_user)[1:]))[0]
        await_true("the user", lambda: host.accepts(token))
        self._port = reserve_port()
        node = [f"https://{host.ip}:{API_PORT}", str(host.pki / "ca.pem")]
        library = str(launchers.REPOSITORY / "clients/python/src")
        super().__init__(
            [sys.executable, "-B", EXAMPLE / "router.py", *node, "127.0.0.1", str(self._port)],
            host.directory / "router.log",
            {"VERDIGRIS_API_TOKEN": token, "PYTHONPATH": library},
        )

    def responders(self, app: str) -> set[str]:
        """Returns the names of the machines that respond, and the statuses of failed requests.

        The chance that 60 requests miss one of three machines is below 1e-10.
        """
        self.require_running()
        headers = {"Host": f"{app}.example.com"}
        responses = [request(self._port, "GET", "/", headers=headers) for _ in range(60)]
        return {each.text if each.status == 200 else str(each.status) for each in responses}


def add_schema(host: Host) -> None:
    shutil.copy(EXAMPLE / "schema.sql", host.directory / "schema")


def machine(backend: Backend, app: str) -> Machine:
    return {"id": backend.name, "app": app, "address": "127.0.0.1", "port": backend.port}


def publish(host: Host, *machines: Machine) -> int | None:
    """Returns the version of the transaction, or None if it has nothing to replicate."""
    parameters = {":host": host.name, ":machines": json.dumps(machines)}
    statements = (EXAMPLE / "publish.sql").read_text().split("\n\n")
    body = [{"query": statement, "named_params": parameters} for statement in statements]
    version: int | None = host.api("POST", "/v1/transactions", body).json()["version"]
    return version


def drop_gossip(*hosts: Host) -> str:
    addresses = ", ".join(host.ip for host in hosts)
    return f"ip daddr {{ {addresses} }} meta l4proto {{ tcp, udp }} th dport {GOSSIP_PORT} drop"


def rendered_ports(host: Host) -> list[int]:
    text = (host.directory / "routes.conf").read_text()
    return [int(port) for port in re.findall(r"server 127\.0\.0\.1:(\d+)", text)]
