"""A take-over finds what would change on a host, without a list of the possible causes."""

import base64
import json
import re
from pathlib import Path

import pytest

from discovery.support.moving import DNS_PORT, NODE_HTTP_PORT, Host, datacenter
from discovery.support.observer import resolve
from harness.waiting import await_equal, await_true
from harness.web import Backend, request

pytestmark = pytest.mark.verdigris_only

SERVICES = 100
ADDRESSES = ["", "127.0.0.9", "::1", "db.example.test"]
ODD_KEYS = ["flat/k1", "flat/", "flat/k2 x", "flat/k3.", "flat/k4%41", "flat/k5/.a", "flat/k6😀"]


def define(host: Host) -> None:
    """`picky` fails in the node's environment. `tired` goes down just when the node checks it."""
    scripts = {
        "picky": 'touch "$0/ran$TRAP"; echo "trap=$TRAP"; [ -z "$TRAP" ] || exit 2',
        "tired": 'touch "$0/down$TRAP"; [ ! -e "$0/down1" ] || exit 2',
    }
    services = [
        {"name": name, "check": {"args": ["sh", "-c", text, str(host.directory)], "interval": "2s"}}
        for name, text in scripts.items()
    ]
    host.define("scripts.json", json.dumps({"services": services}))
    host.define("slow.hcl", 'service { name = "slow" check { ttl = "1h" status = "warning" } }')
    host.define("log.hcl", 'log_level = "debug"')


def take_over(host: Host, *options: str, status: int = 1) -> str:
    command: list[str | Path] = ["consul", "take-over", "--consul-config", host.consul_config]
    return host.verdigris(*command, "--exec", "false", *options, status=status)


def addresses_of(host: Host, service: str) -> list[str]:
    return resolve(host.ip, DNS_PORT, f"{service}.service.consul")


def put_keys(host: Host, keys: list[str], value: bytes) -> None:
    encoded = base64.b64encode(value).decode()
    operations = [{"KV": {"Verb": "set", "Key": key, "Value": encoded}} for key in keys]
    for start in range(0, len(keys), 64):
        host.write("txn", operations[start : start + 64])


def keys_of(host: Host) -> dict[str, str]:
    return {each["Key"]: each["Value"][:8] for each in host.call("kv/?recurse").json()}


def test_host_moves_once_the_node_behaves_like_the_agent(directory: Path) -> None:
    with Backend("site") as backend, datacenter(directory, "a", define) as [host]:
        host.set_up("init", TRAP="1")
        await_equal(lambda: addresses_of(host, "picky"), [host.ip])
        unknown_setting_is_named(host)
        broken_check_and_other_answer_are_obstacles(host)

        (host.consul_config / "scripts.json").unlink()
        host.define("meta.hcl", 'node_meta { rack = "new" }')
        host.write("agent/reload")
        host.start_sync()
        await_true("the new metadata", lambda: '"rack":"new"' in host.call("catalog/nodes").text)
        register_services(host, backend)
        printed = move_while_keys_change(host)

        [(checks, millis)] = re.findall(r"Rehearsed (\d+) checks.* in (\d+) ms", printed)
        print(f"rehearsal of {checks} services: {millis} ms")
        assert int(checks) == SERVICES
        assert int(millis) < 60_000
        assert f"Verified HTTP at {host.ip}:8500; DNS over UDP" in printed
        assert addresses_of(host, "slow") == [host.ip]
        assert host.call("catalog/node/a").json()["Node"]["Meta"]["rack"] == "new"


def unknown_setting_is_named(host: Host) -> None:
    host.define("future.hcl", 'dns_config { answer_in_verse = "private" }')
    printed = take_over(host)
    assert "Carries over:" in printed
    assert printed.rstrip().endswith("add --accept setting:dns_config.answer_in_verse")
    assert "private" not in printed

    accept = "--accept=setting:dns_config.answer_in_verse"
    printed = take_over(host, accept, "--dry-run", status=0)
    assert "Did not run the script checks service:picky" in printed
    assert not (host.directory / "ran1").exists()
    (host.consul_config / "future.hcl").unlink()


def broken_check_and_other_answer_are_obstacles(host: Host) -> None:
    """The node gets DNS settings from a file that the agent has not loaded yet."""
    host.define("dns.hcl", 'dns_config { only_passing = false service_ttl { "*" = "7s" } }')
    printed = take_over(host)
    assert "picky: Consul has passing (trap=); Verdigris has critical (trap=1)" in printed
    assert f"consul: Consul has NXDOMAIN without a record; Verdigris has {host.ip}" in printed
    assert "check service:tired" not in printed
    assert "TTL 0; Verdigris has port 0 with weight 1 and TTL 7" in printed
    assert printed.rstrip().endswith("add --accept check-results,differences")
    assert not host.is_verdigris()


def register_services(host: Host, backend: Backend) -> None:
    for number in range(SERVICES):
        service = {
            "Name": f"Site-{number}",
            "Address": ADDRESSES[number % len(ADDRESSES)],
            "Port": 1000 + number,
            "Tags": ["a=b", "blue"],
            "Weights": {"Passing": 1 + number, "Warning": 1},
            "Check": {**backend.check(), "Interval": "10s", "Status": "passing"},
        }
        host.write("agent/service/register", service)
    for number, address in enumerate(ADDRESSES[1:]):
        for name in f"external-{number}", "mixed":
            entry = {"Node": f"ext{number}", "Address": address, "Service": {"Service": name}}
            host.write("catalog/register", entry)
    await_equal(lambda: host.call("health/node/a").text.count('"service:Site-'), SERVICES)


def move_while_keys_change(host: Host) -> str:
    patterns = "flat/k{}", "tree/{}/leaf", "gone/{}", "quiet/{}"
    keys = [each.format(number) for each in patterns for number in range(100)]
    put_keys(host, keys + ODD_KEYS, b"old" * 1500)
    arguments = host.node.command("consul", "take-over", "--consul-config", host.consul_config)
    command = host.start(arguments, "take-over", host.variables)
    command.await_output("the Consul agent now")

    def requests(pattern: str) -> int:
        return len(re.findall(f"/v1/kv/{pattern}", host.consul.log.read_text()))

    def await_complete_scan() -> None:
        poll = r"[0-9a-f-]{36}\?"
        before = requests(poll)
        await_true("a scan of the keys", lambda: requests(poll) > before + 2)

    with_quiet_values = r"(q\S*)?\?\S*recurse"
    reads = requests(with_quiet_values)
    assert reads > 0
    put_keys(host, [*ODD_KEYS, "flat/new", "tree/7/leaf", "tree/7/twig", "top"], b"new")
    await_complete_scan()
    for path in "flat/k77", "flat/", "flat/new", "tree/3?recurse", "gone/?recurse":
        host.write(f"kv/{path}", method="DELETE")
    put_keys(host, ["gone/5"], b"back")
    await_complete_scan()
    assert requests(with_quiet_values) == reads

    expected = keys_of(host)
    host.consul.stop()
    assert command.wait() == 0, command.log.read_text()
    assert keys_of(host) == expected
    return command.log.read_text()


def test_port_that_the_node_does_not_serve_fails_the_move_with_the_way_back(
    directory: Path,
) -> None:
    """A variable of the node's service overrides the addresses that the take-over configures."""
    with datacenter(directory, "a") as [host]:
        host.set_up("init", VERDIGRIS__DISCOVERY__DNS_ADDR=f"{host.ip}:18600")
        command: list[str | Path] = ["consul", "take-over", "--consul-config", host.consul_config]
        printed = host.verdigris(*command, "--exec", f"kill {host.consul.pid}", status=1)
        host.consul.stop()

        assert f"failed: DNS over TCP at {host.ip}:{DNS_PORT}" in printed
        assert "failed: HTTP" not in printed
        assert "Took over" not in printed
        assert re.search(r"move the host back with: .*consul take-over --undo", printed)

        host.undo()
        await_equal(lambda: addresses_of(host, "consul"), [host.ip])
        assert not host.is_verdigris()


@pytest.mark.slow
def test_federated_host_moves_once_the_other_region_has_all_services(directory: Path) -> None:
    def federate(host: Host) -> None:
        settings = {
            "datacenter": f"dc-{host.name}",
            "ports": {"serf_wan": 8302},
            "dns_config": {"service_ttl": {"*": "5s"}},
            "service": {"name": f"web-{host.name}", "port": 80, "meta": {"release": "7"}},
        }
        host.define("wan.json", json.dumps(settings))

    def start_gateway(host: Host, *setup: str) -> str:
        printed = host.verdigris("--gateway", "--api-addr", f"{host.ip}:8081", *setup, "--no-start")
        host.start(host.node.command("--gateway", "agent"), "gateway")
        await_true("a gateway", lambda: request(8081, "GET", "/v1/health", host=host.ip).status)
        return printed

    def is_visible(service: str) -> bool:
        return service in a.call("catalog/services?dc=dc-b", port=NODE_HTTP_PORT).text

    with datacenter(directory, "a", federate) as [a], datacenter(directory, "b", federate) as [b]:
        a.write(f"agent/join/{b.ip}?wan=1")
        b.write("catalog/register", {"Node": "rds", "Address": b.ip, "Service": {"Service": "db"}})
        a.set_up("init")
        b.set_up("init")
        assert take_over(a).rstrip().endswith("add --accept datacenters")

        token = start_gateway(a, "init").split("--gateway join ")[1].split()[0]
        start_gateway(b, "join", token)
        await_true("the other region", lambda: is_visible("web-b"))
        printed = take_over(a)
        assert "obstacle: in dc-b, instance rds/db: Consul has db" in printed
        assert f"obstacle: DNS A db.service.dc-b.consul: Consul has {b.ip}" in printed

        b.verdigris("consul", "import")
        await_true("the imported service", lambda: is_visible('"db"'))
        a.take_over()
        assert resolve(a.ip, DNS_PORT, "db.service.dc-b.consul") == [b.ip]
