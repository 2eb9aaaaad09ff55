"""The procedures of docs/operations/upgrade.md, with the previous release."""

from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack
from functools import partial
from pathlib import Path
from socket import create_server
from threading import Event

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
    """Upgraded nodes must return every instance throughout the upgrade."""
    a, b, c = hosts = cluster.create("a", "b", "c", launcher=launchers.previous())
    token = a.add_user("shop")
    addresses = sorted(each.ip for each in hosts)
    upgraded: list[Host] = []
    stop = Event()

    def look_up() -> None:
        while not stop.wait(0.05):
            for each in upgraded:
                assert each.lookup("shop") == addresses, each.name

    with ExitStack() as stack, ThreadPoolExecutor(1) as executor:
        for host in hosts:
            port = stack.enter_context(create_server((host.ip, 0), backlog=1024)).getsockname()[1]
            check = {"TCP": f"{host.ip}:{port}", "Interval": "1h"}
            service = {"Name": "shop", "Port": port, "Check": check}
            host.consul("PUT", "/v1/agent/service/register", service).ok()
        for host in hosts:
            await_equal(partial(host.lookup, "shop"), addresses)
        lookups = executor.submit(look_up)
        try:
            for host in b, a, c:  # One node runs with each release of the signer.
                switch(cluster, host, launchers.current())
                await_equal(partial(host.accepts, token), True)
                await_equal(partial(host.lookup, "shop"), addresses)
                upgraded.append(host)
        finally:
            stop.set()
        lookups.result()

        c.consul("PUT", "/v1/agent/leave").ok()
        await_equal(partial(a.lookup, "shop"), sorted([a.ip, b.ip]))

    c.stop()
    for host in b, a:
        switch(cluster, host, launchers.previous())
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
