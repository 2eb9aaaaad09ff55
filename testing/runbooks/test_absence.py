"""The procedures of docs/operations/tombstones.md, on nodes for which days pass."""

from functools import partial
from pathlib import Path

import pytest

from harness import launchers
from harness.clock import Clock
from harness.cluster import Cluster
from harness.host import Host
from harness.waiting import await_equal, await_true

NAMES = "SELECT name FROM items ORDER BY id"
DISCARDED = "SELECT cause || ' ' || value FROM verdigris_discarded_writes"


def create(cluster: Cluster, launcher: Path, *names: str) -> tuple[Clock, list[Host]]:
    """Creates a cluster with two rows, which keeps tombstones for a day."""
    clock = Clock(cluster.directory)

    def prepare(host: Host) -> None:
        clock.attach(host)
        host.settings["reaper.retention"] = "1d"
        host.settings["reaper.check_interval"] = "1"
        host.settings["gossip.catch_up_timeout_secs"] = "2"

    hosts = cluster.create(*names, launcher=launcher, prepare=prepare)
    hosts[0].execute("INSERT INTO items VALUES (1, 'kept'), (2, 'deleted')")
    cluster.await_column(NAMES, ["kept", "deleted"])
    return clock, hosts


def delete_and_collect(clock: Clock, host: Host) -> None:
    host.execute("DELETE FROM items WHERE id = 2")
    tombstone = "SELECT count(*) FROM items__vg_clock WHERE id = 2"
    clock.advance_until("the collection", lambda: host.column(tombstone) == [0])


def write_offline(cluster: Cluster, host: Host) -> None:
    """Lets a stopped host run alone, and stops it again."""
    others = cluster.running
    cluster.stop()
    host.start()
    host.execute("INSERT INTO items VALUES (3, 'offline')")
    host.stop()
    for other in others:
        other.launch()
    for other in others:
        other.await_ready()


def upgrade_all(cluster: Cluster) -> None:
    hosts = cluster.running
    cluster.stop()
    for host in hosts:
        host.launcher = launchers.current()
        host.launch()


def problems(host: Host) -> list[str]:
    return [each["code"] for each in host.health()["problems"]]


def rebuilt_databases(cluster: Cluster) -> list[Path]:
    return list(cluster.directory.glob("*/data/*-behind-*"))


def test_host_returns_after_the_retention(cluster: Cluster) -> None:
    clock, (a, _, away) = create(cluster, launchers.current(), "a", "b", "away")
    before = away.column("SELECT hex(crsql_site_id())")
    away.stop()
    write_offline(cluster, away)
    delete_and_collect(clock, a)

    cluster.start(away)
    cluster.await_column(NAMES, ["kept", "offline"])
    assert away.column(DISCARDED) == ["collected deleted"]
    assert away.column("SELECT hex(crsql_site_id())") == before
    a.run("cluster", "confirm-members")


@pytest.mark.slow
def test_upgrade_heals_a_split_cluster_of_0_4_0(cluster: Cluster) -> None:
    """A stale node of 0.4.0 waits forever if it has one peer, and rebuilds if it has two."""
    clock, (a, away) = create(cluster, launchers.release("0.4.0"), "a", "away")
    away.stop()
    write_offline(cluster, away)
    a.run("cluster", "confirm-members")
    delete_and_collect(clock, a)
    away.launch()
    await_true("the split", lambda: "reports that this node is stale" in away.log.read_text())

    upgrade_all(cluster)
    cluster.await_column(NAMES, ["kept", "offline"])
    for host in cluster.running:
        await_equal(partial(problems, host), [])
    assert rebuilt_databases(cluster) == []


@pytest.mark.slow
def test_upgrade_heals_a_watermark_in_the_future(cluster: Cluster) -> None:
    clock, (a,) = create(cluster, launchers.release("0.4.0"), "a")
    delete_and_collect(clock, a)
    a.stop()
    clock.reset()
    a.start()
    b = cluster.new_host("b", launchers.release("0.4.0"))
    b.set_up("join", a.run("join-token", "create").split()[-1])
    b.launch()
    await_true("the split", lambda: "reports that this node is stale" in b.log.read_text())
    await_equal(partial(b.column, NAMES), [])
    b.execute("INSERT INTO items VALUES (3, 'new')")

    upgrade_all(cluster)
    cluster.await_column(NAMES, ["kept", "new"])
    assert rebuilt_databases(cluster) == []
