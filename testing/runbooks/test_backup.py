"""The procedures of docs/operations/backup.md and recovery.md."""

from harness.cluster import Cluster

ITEMS = "SELECT name FROM items ORDER BY id"


def test_reseed_rolls_back_every_host(cluster: Cluster) -> None:
    a, b = cluster.create("a", "b")
    a.execute("INSERT INTO items VALUES (1, 'kept')")
    backup = cluster.directory / "backup.db"
    a.run("backup", backup)
    b.execute("INSERT INTO items VALUES (2, 'discarded')")

    cluster.stop()
    for host in a, b:
        host.run("reseed", backup)
    cluster.start(a, b)

    b.execute("INSERT INTO items VALUES (3, 'new')")
    cluster.await_column(ITEMS, ["kept", "new"])
    a.run("db", "check")
