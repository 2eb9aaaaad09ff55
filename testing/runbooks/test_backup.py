"""The procedures of docs/operations/backup.md and recovery.md."""

from functools import partial

import pytest

from harness.cluster import SERVICE, Cluster, join_token
from harness.preload import build_library
from harness.waiting import await_equal, await_true

ITEMS = "SELECT name FROM items ORDER BY id"


def test_recover_and_restore_after_a_disk_loss_revive_no_user(cluster: Cluster) -> None:
    a, b = cluster.create("a", "b")
    a.execute("INSERT INTO items VALUES (1, 'one'), (2, 'two')")
    a.consul("PUT", "/v1/kv/color", "green").ok()
    kept, removed = a.add_user("ann"), a.add_user("bob")
    backup = cluster.directory / "backup.db"
    a.run("backup", backup)
    a.run("user", "remove", "bob")
    a.execute(
        "DELETE FROM items", "DELETE FROM discovery_kv", "INSERT INTO items VALUES (3, 'new')"
    )
    cluster.await_column(ITEMS, ["new"])

    recover = ("db", "recover", "--from", backup, "--table")
    assert "would be inserted: 1" in b.run(*recover, "items", "--where", "id = 2", "--dry-run")
    b.run(*recover, "items", "--where", "id = 2")
    b.run(*recover, "discovery_kv")
    assert "no replicated table" in b.run_rejected(*recover, "__vg_protected")

    cluster.await_column(ITEMS, ["two", "new"])
    await_equal(a.rendered.read_text, "two new ")
    await_equal(lambda: a.consul("GET", "/v1/kv/color?raw").text, '"green"')
    await_equal(partial(b.accepts, removed), False)
    cluster.await_healthy()

    b.kill()
    for file in b.data.glob("state.db*"):
        file.unlink()
    assert "removed later: ann, bob" in b.run_rejected("restore", backup)
    b.variables["VERDIGRIS_UNVERIFIED_USERS"] = "keep"
    assert "ann, bob" in b.run("restore", backup)
    b.start()
    b.register(SERVICE)

    cluster.await_column(ITEMS, ["two", "new"])
    await_equal(lambda: (b.accepts(kept), b.accepts(removed)), (True, False))
    cluster.await_healthy()


@pytest.mark.slow
def test_restore_keeps_an_unreadable_database_without_hard_links(cluster: Cluster) -> None:
    (host,) = cluster.create("a")
    host.execute("INSERT INTO items VALUES (1, 'one')")
    backup = cluster.directory / "backup.db"
    host.run("backup", backup)
    host.stop()
    damaged = b"not a database" * 1000
    host.database.write_bytes(damaged)

    host.variables["LD_PRELOAD"] = str(build_library("no_hard_links", cluster.directory))
    host.variables["VERDIGRIS_UNVERIFIED_USERS"] = "keep"
    host.run("restore", backup)
    host.start()

    assert (host.data / "state.db-damaged").read_bytes() == damaged
    assert host.column(ITEMS) == ["one"]


@pytest.mark.slow
def test_restored_node_catches_up_and_revives_no_user(cluster: Cluster) -> None:
    a, b = cluster.create("a", "b")
    kept, removed = a.add_user("ann"), a.add_user("bob")
    a.execute("INSERT INTO items VALUES (1, 'old')")
    backup = cluster.directory / "backup.db"
    a.run("backup", backup)
    a.run("user", "remove", "bob")
    a.execute("INSERT INTO items VALUES (2, 'later')")
    cluster.await_column(ITEMS, ["old", "later"])
    await_equal(partial(b.accepts, removed), False)
    assert "stop it first" in b.run_rejected("restore", backup)
    scheduled = await_true("a backup", lambda: next(b.scheduled_backups.glob("state-*.db"), None))
    of_peer, of_removed_host = (f"state-{name}-20200101T000000Z.db" for name in ("a", "gone"))
    for name in of_peer, of_removed_host:
        (b.scheduled_backups / name).touch()
    assert f"unknown origin: {of_removed_host}\n" in b.try_run("doctor").stdout

    # Without a peer, only the restore can have kept the user out.
    cluster.stop()
    assert "bob" in a.run("restore", backup)
    a.settings["gossip.catch_up_timeout_secs"] = "1"
    a.start()
    assert (a.column(ITEMS), a.accepts(kept), a.accepts(removed)) == (["old"], True, False)

    b.run("restore", "--self-actor-id", backup)
    cluster.start(b)
    b.stop()
    b.run("restore", scheduled)
    cluster.start(b)
    assert (b.accepts(kept), b.accepts(removed)) == (True, False)


@pytest.mark.slow
def test_reseed_discards_writes_but_revives_no_access(cluster: Cluster) -> None:
    a, b, revoked = cluster.create("a", "b", "revoked")
    kept, removed = a.add_user("ann"), a.add_user("bob")
    a.execute("INSERT INTO items VALUES (1, 'kept')", "CREATE TABLE notes (id INTEGER PRIMARY KEY)")
    single_use = join_token(a.run("join-token", "create", "--uses", "1"))
    backup = cluster.directory / "backup.db"
    a.run("backup", backup)

    b.execute("INSERT INTO items VALUES (2, 'discarded')")
    late = cluster.new_host("late")
    late.set_up("join", single_use)
    revoked.stop()
    a.run("node", "revoke", "revoked")
    b.stop()  # It misses the removal.
    a.run("user", "remove", "bob")
    a.stop()

    for host in a, b, revoked:
        host.run("reseed", backup)
    late.run("reseed", "--unverified-users", "keep", backup)
    late.launch()
    b.launch()
    a.start()
    late.await_ready()
    late.register(SERVICE)
    cluster.await_healthy()

    b.execute("INSERT INTO items VALUES (3, 'new')", "INSERT INTO notes VALUES (1)")
    cluster.await_column(ITEMS, ["kept", "new"])
    cluster.await_column("SELECT id FROM notes", [1])
    cluster.await_column("SELECT status FROM discovery_instances WHERE node = 'b'", ["passing"])
    await_equal(lambda: [host.accepts(removed) for host in cluster.running], [False] * 3)
    assert b.accepts(kept)
    another = cluster.new_host("another")
    assert "token" in another.run_rejected("join", single_use, *another.setup_options())
    a.run("db", "check")
    revoked.launch()
    await_true(
        "the revocation to apply",
        lambda: "certificate_invalid" in [each["code"] for each in revoked.health()["problems"]],
    )


@pytest.mark.slow
def test_backup_with_reset_clocks_rolls_the_cluster_back(cluster: Cluster) -> None:
    a, b = cluster.create("a", "b")
    removed = a.add_user("bob")
    a.execute("INSERT INTO items VALUES (1, 'kept')")
    backup = cluster.directory / "backup.db"
    a.run("backup", "--reset-clocks", backup)
    b.execute("INSERT INTO items VALUES (2, 'discarded')")
    a.run("user", "remove", "bob")

    cluster.stop()
    assert "removed later: bob" in a.run_rejected("restore", backup)
    for host in a, b:
        host.run("restore", "--unverified-users", "remove", backup)
    cluster.start(a, b)

    b.execute("INSERT INTO items VALUES (3, 'new')")
    added = cluster.new_host("added")
    added.set_up("join", cluster.token)
    added.start()
    cluster.await_column(ITEMS, ["kept", "new"])
    await_equal(lambda: [host.accepts(removed) for host in cluster.running], [False] * 3)
