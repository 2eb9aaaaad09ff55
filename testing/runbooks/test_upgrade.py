"""The procedures of docs/operations/upgrade.md, with the previous release."""

from functools import partial
from pathlib import Path

from harness import launchers
from harness.cluster import Cluster
from harness.host import Host
from harness.waiting import await_equal

COUNT = "SELECT count(*) FROM items"


def switch(cluster: Cluster, host: Host, launcher: Path) -> None:
    """Restarts a host with another release, and checks that writes pass in both directions."""
    host.stop()
    host.launcher = launcher
    cluster.start(host)
    (before,) = host.column(COUNT)
    for each in cluster.running:
        each.execute("INSERT INTO items (name) VALUES ('row')")
    cluster.await_column(COUNT, [before + len(cluster.running)])


def test_rolling_upgrade_and_downgrade(cluster: Cluster) -> None:
    a, b = cluster.create("a", "b", launcher=launchers.previous())
    token = a.add_user("shop")
    for launcher in launchers.current(), launchers.previous():
        for host in b, a:
            switch(cluster, host, launcher)
            await_equal(partial(host.accepts, token), True)


def test_downgrade_of_a_new_cluster(cluster: Cluster) -> None:
    a, b = cluster.create("a", "b")
    token = a.add_user("shop")
    for host in b, a:
        switch(cluster, host, launchers.previous())
        await_equal(partial(host.accepts, token), True)
    b.run("node", "renew")


def test_upgrade_repairs_a_database_that_the_previous_release_has_reseeded(
    cluster: Cluster,
) -> None:
    (host,) = cluster.create("a", launcher=launchers.previous())
    host.execute("INSERT INTO items VALUES (1, 'kept')")
    backup = cluster.directory / "backup.db"
    host.run("backup", backup)
    host.stop()
    host.run("reseed", backup)

    host.launcher = launchers.current()
    assert "no such table" in host.run_rejected("db", "check")
    cluster.start(host)
    assert host.column(COUNT) == [1]
    host.run("db", "check")
