"""Nodes behind firewalls; see docs/reference/network.md."""

import subprocess
from functools import partial

import pytest

from harness.cluster import SERVICE, Cluster, join_token
from harness.host import GOSSIP_PORT, Host
from harness.network import nft
from harness.waiting import await_equal

RULES = f"""
table inet firewall {{
    chain input {{
        type filter hook input priority 0;
        udp dport {GOSSIP_PORT} drop;
    }}
}}
"""


def problems(host: Host) -> list[str]:
    return [problem["code"] for problem in host.health()["problems"]]


def tcp_connections() -> str:
    command = ["ss", "-Hnt", "state", "established", "dport", f"= :{GOSSIP_PORT}"]
    return subprocess.check_output(command, text=True)


@pytest.mark.usefixtures("network_namespace")
@pytest.mark.slow
def test_cluster_is_set_up_without_udp_and_returns_to_it(cluster: Cluster) -> None:
    nft(RULES)
    signer, joined = cluster.new_host("signer"), cluster.new_host("joined")
    token = join_token(signer.set_up("init"))
    signer.start()
    joined.set_up("join", token)
    joined.start()
    for number, host in enumerate(cluster.hosts):
        host.register(SERVICE)
        host.execute(f"INSERT INTO items VALUES ({number}, '{host.name}')")

    cluster.await_column("SELECT name FROM items ORDER BY id", ["signer", "joined"])
    for host in cluster.hosts:
        await_equal(partial(host.lookup, SERVICE), [signer.ip, joined.ip])
        await_equal(partial(problems, host), ["udp_blocked"])
    assert f"their traffic uses TCP: [{signer.address}]" in joined.run_rejected("doctor")

    nft("delete table inet firewall")
    cluster.await_healthy()
    await_equal(tcp_connections, "")


@pytest.mark.usefixtures("network_namespace")
@pytest.mark.slow
def test_host_that_admits_no_connection_reports_its_port(cluster: Cluster) -> None:
    signer, joined = cluster.new_host("signer"), cluster.new_host("joined")
    nft(RULES.replace("udp dport", f"ip daddr {joined.ip} meta l4proto {{ tcp, udp }} th dport"))
    token = join_token(signer.set_up("init"))
    signer.start()
    joined.set_up("join", token)
    joined.start()

    await_equal(partial(problems, joined), ["inbound_blocked"])
    assert f"port {GOSSIP_PORT} of {joined.ip}" in joined.run_rejected("doctor")

    nft("delete table inet firewall")
    await_equal(partial(problems, joined), [])
