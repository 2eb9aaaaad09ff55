"""The procedure "Remove a node" of docs/operations/cluster.md."""

import json
import re
from functools import partial

from harness.cluster import SERVICE, Cluster
from harness.host import Host
from harness.waiting import await_equal, await_true


def traces(host: Host, gone: Host) -> list[str]:
    """Returns the reports of `host` that still mention a host that is gone."""
    stats = json.loads(host.run("cluster", "stats"))
    # The commands are slow, so they run only when the removal has arrived.
    if stats["membership"]["down"] > 0:
        return ["down count"]
    findings = host.try_run("doctor").stdout
    found = {
        "membership": gone.address in host.run("cluster", "membership-states"),
        "doctor": any(each in findings for each in (gone.ip, "is down", "are down")),
        "catalog": gone.name in host.column("SELECT name FROM discovery_nodes"),
        "services": gone.name in host.column("SELECT node FROM discovery_services"),
    }
    return [report for report, mentions in found.items() if mentions]


def has_stored_round_trips(host: Host) -> bool:
    return bool(host.column("SELECT 1 FROM __corro_members WHERE rtt_min IS NOT NULL"))


def test_repeated_removal_revokes_the_certificate_that_the_first_could_not(
    cluster: Cluster,
) -> None:
    signer, lost, last = cluster.create("signer", "lost", "last")
    signer.stop()
    lost.kill()
    state = "SELECT state FROM verdigris_hosts WHERE name = 'lost'"
    await_true("the outage", lambda: last.column(state) != ["alive"])
    assert "not completely removed" in last.run_rejected("node", "remove", "lost")
    await_equal(lambda: last.column(state), ["removed"])
    signer.start()

    await_true("the removal", lambda: last.try_run("node", "remove", "lost").returncode == 0)

    assert '"revoked": true' in signer.run("node", "list")


def test_one_command_on_any_node_removes_a_lost_host(cluster: Cluster) -> None:
    # The lost host is a bootstrap peer of the last one, which is not a signer.
    signer, lost = cluster.create("signer", "lost")
    last = cluster.new_host("last")
    last.set_up("join", cluster.token)
    last.start()
    last.register(SERVICE)
    cluster.await_healthy()
    assert lost.address in last.config.read_text()
    lost.execute("INSERT INTO items VALUES (1, 'kept')")
    cluster.await_column("SELECT name FROM items", ["kept"])
    assert "lost (" in last.run("db", "blame", "items", "1")
    assert "has not been declared down" in last.run_rejected("node", "remove", "lost")
    assert "no node named typo" in last.run_rejected("node", "remove", "typo")

    # At its next start, these must not pass for responses of its peers.
    await_true("the stored round-trip times", lambda: has_stored_round_trips(lost))
    lost.kill()
    await_equal(lambda: last.health()["members"], 1)
    (problem,) = await_true(
        "the lost host", lambda: json.loads(last.run("members", "--problems", "--json"))
    )
    assert (problem["name"], problem["addr"], problem["role"]) == ("lost", lost.address, "member")
    row = re.compile(r"\nlost +\S+ +(unsupervised|down) ")
    await_true("its state", lambda: row.search(last.on_terminal("node", "list")))
    assert last.on_terminal("node", "list", "--corrosion-compat").startswith("{")
    await_true("the removal", lambda: last.try_run("node", "remove", "lost").returncode == 0)

    for host in signer, last:
        await_equal(partial(traces, host, lost), [])
    cluster.await_column("SELECT name FROM items", ["kept"])

    boot = lost.try_run("join")  # It learns of its revocation only after its node has started.
    assert boot.returncode == 1
    assert "Running the node" in boot.stderr
    assert "was revoked; add --force" in boot.stderr
    lost.launch()
    await_true("the revocation", lambda: "certificate_invalid" in str(lost.health()["problems"]))
    lost.kill()

    cluster.stop()
    for host in signer, last:  # Neither may wait for the removed bootstrap peer.
        host.settings["gossip.catch_up_timeout_secs"] = "3600"
    cluster.start(signer, last)
    assert traces(last, lost) == []
