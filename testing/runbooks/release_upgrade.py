"""The cases of testing/upgrade/run. pytest collects this file only if it is given its name."""

from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from functools import partial
from itertools import count, product
from threading import Event

import pytest

from harness import launchers
from harness.cluster import Cluster
from harness.host import API_PORT, Host
from harness.regions import REGIONS, Fleet, region_of, register, statuses, temporary_fleet
from harness.waiting import await_equal, await_true

WEB = {"eu": "127.0.1.1", "us": "127.0.2.1", "asia": "127.0.3.1"}
REGISTER_WEB = (
    "INSERT INTO discovery_nodes (name, address, datacenter) VALUES ('db', '127.0.0.1', '{0}')",
    "INSERT INTO discovery_services (node, id, name, address) VALUES ('db', 'web', 'web', '{1}')",
)


@pytest.fixture
def fleet(monkeypatch: pytest.MonkeyPatch) -> Iterator[Fleet]:
    """Three regions whose hosts and gateways all run the previous release."""
    with temporary_fleet() as created:
        with monkeypatch.context() as patch:
            patch.setenv("VERDIGRIS", str(launchers.previous()))
            for name in "eu-1", "eu-2", "us-1", "us-2", "asia-1":
                created.add_host(name)
            created.start_regions()
            for region in REGIONS:
                statements = (each.format(region, WEB[region]) for each in REGISTER_WEB)
                created.hosts[f"{region}-1"].execute(*statements)
            created.start_gateways("eu-1", "eu-2", "us-1", "asia-1")
        yield created


def test_regions_are_upgraded_under_load(fleet: Fleet) -> None:
    """No request fails, no lookup is wrong, and no acknowledged write is lost."""
    hosts = list(fleet.hosts.values())
    tokens = {region: fleet.hosts[f"{region}-1"].add_user("shop") for region in REGIONS}
    written: dict[str, list[int]] = {region: [] for region in REGIONS}
    ids = count(1)

    def load(others: list[Host], stop: Event) -> None:
        while not stop.wait(0.05):
            for host in others:
                row = next(ids)
                host.execute(f"INSERT INTO items (id) VALUES ({row})")
                written[region_of(host)].append(row)
                for region in REGIONS:
                    assert host.lookup("web", region) == [WEB[region]], f"{region} at {host.name}"

    # Gateways go before and after their hosts, and each cluster is mixed for a while.
    gateways = fleet.gateways
    order = [hosts[0], gateways["eu-2"], gateways["us-1"], *hosts[1:]]
    with ThreadPoolExecutor(1) as executor:
        for process in *order, gateways["eu-1"], gateways["asia-1"]:
            for host, region in product(hosts, REGIONS):
                await_equal(partial(host.lookup, "web", region), [WEB[region]])
            stop = Event()
            clients = executor.submit(load, [each for each in hosts if each != process], stop)
            try:
                process.stop()
                process.launcher = launchers.current()
                process.start()
                await_registration_in_all_regions(fleet, next(ids))
            finally:
                stop.set()
            clients.result()

    for host in hosts:
        region = region_of(host)
        await_equal(partial(host.column, "SELECT id FROM items ORDER BY id"), written[region])
        await_equal(partial(statuses, host), dict.fromkeys(REGIONS, "current"))
        assert host.accepts(tokens[region])
    for process in fleet.cluster.hosts:
        await_equal(partial(problems, process), [])
        assert "outdated_peer" not in process.log.read_text()
    fleet.hosts["us-2"].run("node", "renew")


def await_registration_in_all_regions(fleet: Fleet, number: int) -> None:
    """Registers a new service in each region, and waits until every host finds them all."""
    service = f"app{number}"
    for region in REGIONS:
        host = fleet.hosts[f"{region}-1"]
        await_equal(partial(host.lookup, "web"), [WEB[region]])  # its catalog is loaded
        register(host, service, service, WEB[region])
    for host, region in product(fleet.hosts.values(), REGIONS):
        await_equal(partial(host.lookup, service, region), [WEB[region]])


def problems(host: Host) -> list[str]:
    return [each["message"] for each in host.health()["problems"]]


WRITES = (
    "INSERT INTO items VALUES (1, 'first'), (2, 'deleted'), (3, 'third')",
    "UPDATE items SET name = 'updated' WHERE id = 3",
    "DELETE FROM items WHERE id = 2",
    "CREATE TABLE notes (id INTEGER NOT NULL PRIMARY KEY, text TEXT UNIQUE, dropped TEXT)",
    "INSERT INTO notes VALUES (1, 'note', 'gone')",
    "ALTER TABLE notes DROP COLUMN dropped",
)
CONTENTS = (
    "SELECT group_concat(name, ',')"
    " FROM (SELECT name FROM items UNION SELECT text FROM notes ORDER BY 1)"
)


@pytest.mark.parametrize("version", launchers.COMMITS)
def test_database_and_backup_of_an_earlier_release(cluster: Cluster, version: str) -> None:
    """The configuration is handwritten, because 0.1.0 has no `init`."""
    old = cluster.new_host("old", launchers.release(version))
    configure(old, peers=[])
    old.launch()
    await_true("the old node", lambda: old.try_run("query", "SELECT 1").returncode == 0)
    for statement in WRITES:
        old.run("exec", statement)
    backup = cluster.directory / "backup.db"
    old.run("backup", backup)
    old.run("exec", "INSERT INTO items VALUES (4, 'late')")
    old.kill()  # leaves the write-ahead log behind

    restored = cluster.new_host("restored")
    configure(restored, peers=[])
    restored.run("restore", backup)
    restored.launch()
    await_equal(partial(contents, restored), "first,note,updated")
    restored.run("db", "check")

    old.launcher = launchers.current()
    joined = cluster.new_host("joined")
    configure(joined, peers=[old.address])
    old.launch()
    joined.launch()
    await_equal(partial(contents, joined), "first,late,note,updated")
    joined.run("exec", "UPDATE notes SET text = 'rewritten'")
    await_equal(partial(contents, old), "first,late,rewritten,updated")
    old.run("db", "check")


def configure(host: Host, peers: list[str]) -> None:
    host.data.mkdir()
    host.config.write_text(f"""
db = {{ path = "{host.database}", schema_paths = ["{host.directory}/schema"], ddl = "cluster" }}
api = {{ addr = "{host.ip}:{API_PORT}" }}
admin = {{ path = "{host.directory}/admin.sock" }}
gossip = {{ addr = "{host.address}", bootstrap = {peers}, plaintext = true }}
""")


def contents(host: Host) -> str:
    return host.try_run("query", CONTENTS).stdout.strip()
