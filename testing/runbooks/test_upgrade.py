"""The procedures of docs/operations/upgrade.md, with the previous release."""

import tomllib
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack
from functools import partial
from itertools import product
from pathlib import Path
from threading import Event

import pytest

from harness import launchers
from harness.application import application
from harness.cluster import Cluster
from harness.host import Host
from harness.waiting import TIMEOUT_SECONDS, await_equal, await_true

COUNT = "SELECT count(*) FROM items"
ROUTABLE = "SELECT name FROM verdigris_hosts WHERE routable"


def switch(cluster: Cluster, host: Host, launcher: Path) -> None:
    """Restarts a host with another release, and checks that writes pass in both directions."""
    host.stop()
    host.launcher = launcher
    cluster.start(host)
    (before,) = host.column(COUNT)
    for each in cluster.running:
        each.execute("INSERT INTO items (name) VALUES ('row')")
    cluster.await_column(COUNT, [before + len(cluster.running)])


def register_each_kind(host: Host, stack: ExitStack) -> list[str]:
    """Starts a web server, registers it once with each kind of check, and returns the services."""
    port = stack.enter_context(application(host.ip))
    target = f"{host.ip}:{port}"
    checks: dict[str, list[object]] = {
        "shop": [{"HTTP": f"http://{target}/", "Interval": "1h"}],
        "tcp": [{"TCP": target, "Interval": "1h"}],
        "secret": [{"HTTP": f"http://{target}/?key=1", "Interval": "1h"}],
        "ttl": [{"TTL": "1h", "Status": "passing"}],
        "unchecked": [],
    }
    for name, each in checks.items():
        service = {"Name": name, "Port": port, "Checks": each}
        host.consul("PUT", "/v1/agent/service/register", service).ok()
    return list(checks)


def allow_slow_restart(host: Host) -> None:
    """On an overloaded machine, a restart takes longer than the default grace period of 30 s."""
    host.settings["discovery.keep_restarting_for"] = str(TIMEOUT_SECONDS)


def test_rolling_upgrade_and_downgrade(cluster: Cluster) -> None:
    """Nodes of both releases must return every instance throughout the upgrade."""
    a, b, c = hosts = cluster.create(
        "a", "b", "c", launcher=launchers.previous(), prepare=allow_slow_restart
    )
    token = a.add_user("shop")
    addresses = sorted(each.ip for each in hosts)

    def look_up(others: list[Host], stop: Event) -> None:
        while not stop.wait(0.05):
            for each, service in product(others, services):
                assert each.lookup(service) == addresses, f"{service} at {each.name}"

    with ExitStack() as stack, ThreadPoolExecutor(1) as executor:
        services, *_ = [register_each_kind(host, stack) for host in hosts]
        # One node runs with each release of the signer, and one restarts among older peers.
        for host in b, b, a, c:
            for each, service in product(hosts, services):
                await_equal(partial(each.lookup, service), addresses)
            stop = Event()
            lookups = executor.submit(look_up, [each for each in hosts if each != host], stop)
            try:
                switch(cluster, host, launchers.current())
                await_equal(partial(host.accepts, token), True)
            finally:
                stop.set()
            lookups.result()

        c.consul("PUT", "/v1/agent/leave").ok()
        await_equal(partial(a.lookup, "shop"), sorted([a.ip, b.ip]))

    c.stop()
    for host in b, a:
        switch(cluster, host, launchers.previous())
        await_equal(partial(host.accepts, token), True)


@pytest.mark.slow
def test_downgrade_of_a_new_cluster(cluster: Cluster) -> None:
    a, b = cluster.create("a", "b")
    token = a.add_user("shop")
    for host in b, a:
        switch(cluster, host, launchers.previous())
        await_equal(partial(host.accepts, token), True)
    b.run("node", "renew")


def test_previous_release_opens_data_that_new_features_have_used(cluster: Cluster) -> None:
    """What the previous release ignores must still be there after the next upgrade."""

    def use_default_backups(host: Host) -> None:
        del host.settings["backup.folder"]

    def put_and_delete(key: str) -> None:
        host.consul("PUT", f"/v1/kv/{key}", b"value").ok()
        host.consul("DELETE", f"/v1/kv/{key}").ok()

    def requests() -> str:
        return host.run("service", "history", "--requests")

    (host,) = cluster.create("a", prepare=use_default_backups)
    config = tomllib.loads(host.config.read_text())
    backups = host.config.parent / config["db"]["default_backup_folder"]
    await_true("a default backup", lambda: any(backups.glob("state-a-*.db")))
    await_equal(partial(host.column, ROUTABLE), ["a"])
    host.consul("PUT", "/v1/kv/kept", b"kept").ok()
    put_and_delete("early")
    put_and_delete("leaked")
    await_true("the deleted key", lambda: "leaked" in host.run("kv", "list", "--deleted"))
    host.run("kv", "erase", "leaked")
    host.execute("CREATE TABLE dropped (id INTEGER PRIMARY KEY)", "INSERT INTO dropped VALUES (1)")
    host.execute("DROP TABLE dropped")
    await_true("the request in the history", lambda: "early" in requests())

    switch(cluster, host, launchers.previous())
    assert host.run("kv", "get", "kept").strip() == "kept"
    assert "web" in host.run("service", "history")
    await_equal(partial(host.column, ROUTABLE), ["a"])
    put_and_delete("late")
    host.run("db", "check")

    switch(cluster, host, launchers.current())
    await_equal(partial(host.column, ROUTABLE), ["a"])
    assert "early" in requests()
    deleted = host.run("kv", "list", "--deleted")
    assert "early" in deleted
    assert "late" in deleted
    assert "leaked" not in deleted
    assert host.column("SELECT count(boot_id) FROM verdigris_hosts") == [1]
    host.run("kv", "recover", "early")
    assert host.run("kv", "get", "early").strip() == "value"
    host.run("db", "check")

    host.stop()
    host.launcher = launchers.previous()
    host.run("restore", min(backups.glob("state-a-*.db")))
    host.start()
    assert host.column(COUNT) == [0]
    host.run("db", "check")


@pytest.mark.slow
def test_peer_of_0_5_0_is_reported_until_it_is_upgraded(cluster: Cluster) -> None:
    a, b = cluster.create("a", "b", launcher=launchers.release("0.5.0"))
    a.stop()
    a.launcher = launchers.current()
    a.start()
    message = f"upgrade them to 0.7.0 first: [{b.address}]"
    await_true(message, lambda: any(message in each["message"] for each in a.health()["problems"]))
    await_true("the warning", lambda: message in a.log.read_text())

    switch(cluster, b, launchers.previous())
    await_equal(lambda: a.health()["problems"], [])


@pytest.mark.slow
def test_upgrade_repairs_a_database_that_0_2_0_has_reseeded(cluster: Cluster) -> None:
    (host,) = cluster.create("a", launcher=launchers.release("0.2.0"))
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
