"""A database belongs to one cluster; see docs/operations/recovery.md."""

import shutil
from collections.abc import Iterator

import pytest

from harness.cluster import Cluster, join_token, temporary_cluster

ITEMS = "SELECT name FROM items ORDER BY id"
FOREIGN = "belongs to another cluster"


@pytest.fixture
def staging() -> Iterator[Cluster]:
    with temporary_cluster() as created:
        yield created


def test_backup_of_another_cluster_can_only_be_imported(cluster: Cluster, staging: Cluster) -> None:
    (production,) = cluster.create("production")
    token = production.add_user("shop")
    production.execute("INSERT INTO items VALUES (1, 'production')")
    backup = cluster.directory / "backup.db"
    production.run("backup", backup)
    production.stop()
    (copy,) = staging.create("copy")
    copy.stop()

    for command in "restore", "reseed":
        assert "is from another cluster" in copy.run_rejected(command, backup)
    shutil.copy(backup, copy.database)
    assert FOREIGN in copy.run_rejected("agent")
    assert FOREIGN in copy.run_rejected("db", "check")

    copy.run("reseed", "--import", backup)
    staging.start(copy)
    assert copy.column(ITEMS) == ["production"]
    assert copy.column("SELECT name FROM discovery_nodes") == ["copy"]
    assert not copy.accepts(token)


def test_cluster_keeps_its_data_and_backups_if_its_ca_is_lost(cluster: Cluster) -> None:
    a, b = cluster.create("a", "b")
    token = a.add_user("shop")
    a.execute("INSERT INTO items VALUES (1, 'kept')")
    cluster.await_column(ITEMS, ["kept"])
    backup = cluster.directory / "backup.db"
    a.run("backup", backup)

    cluster.stop()
    for host in a, b:
        host.run("db", "accept-new-ca")
        shutil.rmtree(host.pki)
    new_token = join_token(a.set_up("init", "--force"))
    a.settings["gossip.catch_up_timeout_secs"] = "1"
    a.start()
    b.set_up("join", "--force", new_token)
    cluster.start(b)
    b.stop()
    b.run("restore", backup)
    cluster.start(b)

    cluster.await_column(ITEMS, ["kept"])
    assert b.accepts(token)
