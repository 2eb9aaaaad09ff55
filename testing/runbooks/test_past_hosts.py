"""A cluster that has had more hosts than release 0.3.0 could store."""

import sqlite3
import time
import uuid
from contextlib import closing

import pytest

from harness import launchers
from harness.cluster import SERVICE, Cluster
from harness.host import Host
from harness.waiting import await_equal

ACTORS_MAX = 32_768  # of release 0.3.0
NAMES = "SELECT name FROM items ORDER BY name"


def add_past_hosts(host: Host, actors: list[bytes], epoch: int) -> None:
    """Gives a stopped node the records of hosts whose writes have all been overwritten."""
    with closing(sqlite3.connect(host.database)) as database, database:
        for actor in actors:
            site = database.execute("INSERT INTO __vg_site (site_id) VALUES (?)", [actor]).lastrowid
            database.execute("INSERT INTO __vg_book VALUES (?, 5)", [site])
            database.execute("INSERT INTO __vg_epoch VALUES (?, ?, 1, 5, 0)", [actor, epoch])


@pytest.mark.slow
def test_upgrade_recovers_from_the_actor_limit(cluster: Cluster) -> None:
    a, b = cluster.create("a", "b", launcher=launchers.release("0.3.0"))
    cluster.stop()
    actors = [uuid.uuid4().bytes for _ in range(ACTORS_MAX)]
    epoch = int(time.time() - 86_400) << 30
    for host in a, b:
        add_past_hosts(host, actors, epoch)
    cluster.start(a, b)

    c = cluster.new_host("c", launchers.release("0.3.0"))
    c.set_up("join", cluster.token)
    c.launch()
    await_equal(lambda: c.health()["members"], 2)
    c.execute("INSERT INTO items (name) VALUES ('before the upgrade')")
    b.execute("INSERT INTO items (name) VALUES ('from an old host')")
    await_equal(lambda: a.column(NAMES), ["from an old host"])

    for host in a, b, c:
        host.stop()
    for host in a, b, c:
        host.launcher = launchers.current()
        host.launch()
    for host in a, b, c:
        host.await_ready()
    cluster.await_column(NAMES, ["before the upgrade", "from an old host"])
    c.register(SERVICE)
    cluster.await_healthy()
