"""A database belongs to one cluster; see docs/reference/recovery.md."""

import shutil
from collections.abc import Iterator

import pytest

from harness import launchers
from harness.cluster import SERVICE, Cluster, join_token, temporary_cluster

ITEMS = "SELECT name FROM items ORDER BY id"
FOREIGN = "belongs to another cluster"


@pytest.fixture
def staging() -> Iterator[Cluster]:
    with temporary_cluster() as created:
        yield created


@pytest.mark.slow
@pytest.mark.parametrize("is_old", [False, True], ids=["current", "0.2.0"])
def test_host_of_another_cluster_joins_only_without_its_database(
    cluster: Cluster, staging: Cluster, is_old: bool
) -> None:
    (production,) = cluster.create("production")
    production.execute("INSERT INTO items VALUES (1, 'production')")
    (moved,) = staging.create("moved", launcher=launchers.release("0.2.0") if is_old else None)
    token = moved.add_user("tester")
    moved.execute("INSERT INTO items VALUES (1, 'staging'), (2, 'imported')")
    moved.stop()
    moved.launcher = launchers.current()

    shutil.rmtree(moved.pki)
    config = moved.config.read_text()
    assert FOREIGN in moved.run_rejected("join", "--force", cluster.token, *moved.setup_options())
    assert FOREIGN in moved.run_rejected("init", "--force", *moved.setup_options())
    assert (moved.config.read_text(), moved.pki.exists()) == (config, False)

    aside = moved.directory / "aside"
    aside.mkdir()
    for file in moved.data.glob("state.db*"):
        file.rename(aside / file.name)
    moved.set_up("join", cluster.token)
    moved.start()
    moved.register(SERVICE)
    cluster.hosts.append(moved)
    moved.run(
        "db", "recover", "--from", aside / "state.db", "--table", "items", "--where", "id > 1"
    )

    cluster.await_column(ITEMS, ["production", "imported"])
    cluster.await_healthy()
    assert not production.accepts(token)
    assert not moved.accepts(token)


@pytest.mark.slow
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


@pytest.mark.slow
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
    new_token = join_token(a.set_up("init"))
    a.settings["gossip.catch_up_timeout_secs"] = "1"  # It would wait for its former peer.
    a.start()
    b.set_up("join", new_token)
    cluster.start(b)
    b.stop()
    b.run("restore", backup)
    cluster.start(b)

    cluster.await_column(ITEMS, ["kept"])
    assert b.accepts(token)
