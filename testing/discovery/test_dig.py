"""dig, and CoreDNS as a forwarder."""

from pathlib import Path

import pytest

from discovery.support import debian, tools
from discovery.support.cluster import Cluster, VerdigrisAgent
from discovery.support.dig import dig
from harness import launchers, manual
from harness.addresses import reserve_port
from harness.processes import Process, output
from harness.waiting import await_equal
from harness.web import Backend


def await_answers(port: int, expected: list[str], *query: str) -> None:
    await_equal(lambda: dig(port, *query).answers, expected)


@pytest.mark.parametrize("transport", ["+notcp", "+tcp"])
def test_resolves_services_of_another_node(cluster: Cluster, transport: str) -> None:
    weights = {"Passing": 7, "Warning": 1}
    cluster.first.register("web", ID="1", Port=81, Tags=["v1.2"], Weights=weights)
    cluster.first.register("web", ID="2", Port=82, Address="127.0.0.2", Tags=["blue"])
    cluster.first.register("six", Port=83, Address="::1")
    cluster.first.register("named", Port=84, Address="db.example.test")
    port = cluster.second.dns_port
    addresses = ["A 127.0.0.1", "A 127.0.0.2"]
    locations = ["SRV 1 1 82 7f000002.addr.dc1.consul.", "SRV 1 7 81 first.node.dc1.consul."]

    await_answers(port, addresses, transport, "web.service.consul")
    await_answers(port, addresses, transport, "WEB.Service.dc1.CONSUL")
    await_answers(port, ["A 127.0.0.1"], transport, "v1.2.web.service.consul")
    await_answers(port, ["AAAA ::1"], transport, "six.service.consul", "AAAA")
    await_answers(port, ["CNAME db.example.test."], transport, "named.service.consul")
    await_answers(port, locations, transport, "_web._tcp.service.consul", "SRV")
    await_answers(port, locations[:1], transport, "_web._blue.service.consul", "SRV")
    await_answers(port, ["A 127.0.0.2"], transport, "7f000002.addr.dc1.consul")
    await_answers(port, ["PTR web.service.dc1.consul."], transport, "-x", "127.0.0.2")
    reply = dig(port, transport, "web.service.consul", "SRV")
    assert "aa" in reply.flags
    assert reply.answers == locations
    assert {"7f000002.addr.dc1.consul. A 127.0.0.2", "first.node.dc1.consul. A 127.0.0.1"} <= set(
        reply.section("ADDITIONAL")
    )


def test_resolves_nodes_and_the_zone(cluster: Cluster) -> None:
    port = cluster.second.dns_port
    node_names = ["first.node.dc1.consul.", "second.node.dc1.consul."]

    assert dig(port, "first.node.consul").answers == ["A 127.0.0.1"]
    assert dig(port, "-x", "127.0.0.1").answers in [[f"PTR {name}"] for name in node_names]
    assert dig(port, "consul", "NS").answers in [[f"NS {name}"] for name in node_names]
    [soa] = dig(port, "consul", "SOA").answers
    assert soa.startswith("SOA ns.consul. hostmaster.consul. ")
    assert soa.endswith(" 3600 600 86400 0")


def test_distinguishes_a_missing_name_from_a_missing_type(cluster: Cluster, server: str) -> None:
    cluster.first.register("web", Port=80)
    port = cluster.second.dns_port
    await_answers(port, ["A 127.0.0.1"], "web.service.consul")

    for name, status in [
        ("web.service.consul", "NOERROR"),
        ("db.service.consul", "NXDOMAIN"),
        ("blue.web.service.consul", "NXDOMAIN"),
        ("third.node.consul", "NXDOMAIN"),
    ]:
        reply = dig(port, name, "AAAA")
        assert (reply.status, reply.answers) == (status, []), name
        assert reply.section("AUTHORITY")[0].startswith("consul. SOA "), name
    # Releases of Consul after 1.7 also respond with NXDOMAIN.
    unknown_datacenter = "SERVFAIL" if server == "consul" else "NXDOMAIN"
    assert dig(port, "web.service.dc9.consul").status == unknown_datacenter


def test_failed_instance_leaves_the_answer_and_returns(cluster: Cluster) -> None:
    port = cluster.second.dns_port
    with Backend("a") as a:
        cluster.first.register("web", Address="127.0.0.2", Check=a.check())
        cluster.second.register("web", Address="127.0.0.3")
        await_answers(port, ["A 127.0.0.2", "A 127.0.0.3"], "web.service.consul")
        a.health = 500
        await_answers(port, ["A 127.0.0.3"], "web.service.consul")
        a.health = 429  # a warning
        await_answers(port, ["A 127.0.0.2", "A 127.0.0.3"], "web.service.consul")


def register_many(cluster: Cluster, count: int) -> list[str]:
    addresses = [f"127.0.1.{number}" for number in range(count)]
    for address in addresses:
        cluster.first.register("big", ID=address, Address=address)
    answers = sorted(f"A {address}" for address in addresses)
    await_answers(cluster.second.dns_port, answers, "+tcp", "big.service.consul")
    return answers


def test_large_answer_is_complete_with_edns(cluster: Cluster) -> None:
    answers = register_many(cluster, 40)

    reply = dig(cluster.second.dns_port, "+bufsize=1232", "+ignore", "big.service.consul")

    assert reply.answers == answers


@pytest.mark.verdigris_only
def test_truncated_answer_makes_dig_retry_over_tcp(cluster: Cluster) -> None:
    answers = register_many(cluster, 40)
    port = cluster.second.dns_port

    partial = dig(port, "+bufsize=512", "+ignore", "big.service.consul")

    assert "tc" in partial.flags
    assert len(partial.answers) == 29
    assert dig(port, "+bufsize=512", "big.service.consul").answers == answers


@pytest.mark.verdigris_only
def test_sql_zone_of_the_manual_follows_writes_at_another_node(own_cluster: Cluster) -> None:
    own_cluster.start()
    writer, reader = own_cluster.agents
    assert isinstance(writer, VerdigrisAgent)
    assert isinstance(reader, VerdigrisAgent)

    def execute(sql: str) -> None:
        output([launchers.current(), "exec", "--config", writer.config, sql])

    with reader.config.open("a") as config:
        config.write(manual.example("guides/dns.md", "toml", {}))
    await_equal(lambda: dig(reader.dns_port, "shop.internal").status, "SERVFAIL")

    execute(manual.example("production/routing.md", "sql", {}))
    execute(
        "INSERT INTO machines VALUES ('first', '1', 'shop', '127.0.0.2', 80, NULL),"
        " ('second', '2', 'shop', '127.0.0.3', 80, NULL),"
        " ('second', '3', 'blog', '127.0.0.4', 80, NULL),"
        " ('unknown', '4', 'shop', '127.0.0.5', 80, NULL)"
    )
    await_answers(reader.dns_port, ["A 127.0.0.2", "A 127.0.0.3"], "shop.internal")
    await_answers(reader.dns_port, ["A 127.0.0.4"], "blog.internal")

    writer.write("agent/maintenance?enable=true")
    await_answers(reader.dns_port, ["A 127.0.0.3"], "shop.internal")
    writer.write("agent/maintenance?enable=false")

    execute("UPDATE machines SET boot_id = 'earlier' WHERE host = 'second'")
    await_answers(reader.dns_port, ["A 127.0.0.2"], "shop.internal")
    await_equal(lambda: dig(reader.dns_port, "blog.internal").status, "NXDOMAIN")


def test_coredns_forwards_the_current_answer(cluster: Cluster, tmp_path: Path) -> None:
    port = reserve_port()
    corefile = tmp_path / "Corefile"
    replacements = {
        ":53": f":{port}",
        "8600": cluster.second.dns_port,
        "{\n": "{\n    bind 127.0.0.1\n",
    }
    corefile.write_text(manual.example("guides/dns.md", "corefile", replacements))

    with (
        Backend("a") as a,
        Process([tools.conda("coredns"), "-conf", corefile], tmp_path / "client.log"),
    ):
        cluster.first.register("web", Address="127.0.0.2", Check=a.check())
        cluster.second.register("web", Address="127.0.0.3")
        await_answers(port, ["A 127.0.0.2", "A 127.0.0.3"], "web.service.consul")
        a.health = 500
        await_answers(port, ["A 127.0.0.3"], "web.service.consul")


def test_large_answer_reaches_a_client_without_edns_or_tcp_through_dnsmasq(
    cluster: Cluster, tmp_path: Path
) -> None:
    """This is how musl asks before version 1.2.4."""
    answers = register_many(cluster, 40)
    port = reserve_port()
    config = tmp_path / "dnsmasq.conf"
    config.write_text(manual.example("guides/dns.md", "dnsmasq", {"8600": cluster.second.dns_port}))
    options = ["--no-daemon", "--no-resolv", "--no-hosts", "--bind-interfaces", f"--port={port}"]
    options += ["--listen-address=127.0.0.1", f"--conf-file={config}"]

    with Process([debian.program("dnsmasq"), *options], tmp_path / "client.log"):
        await_equal(lambda: dig(port, "+noedns", "+ignore", "big.service.consul").status, "NOERROR")
        reply = dig(port, "+noedns", "+ignore", "big.service.consul")

    assert "tc" not in reply.flags
    assert set() < set(reply.answers) < set(answers)
