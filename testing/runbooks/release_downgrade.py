"""Cases of testing/upgrade/run. pytest collects this file only if it is given its name."""

import json
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing
from functools import partial
from http.client import HTTPResponse, HTTPSConnection
from threading import Event

from harness import launchers
from harness.api import headers
from harness.clock import Clock
from harness.cluster import SERVICE, Cluster
from harness.host import API_PORT, Host
from harness.waiting import TIMEOUT_SECONDS, await_equal

IDS = "SELECT id FROM items WHERE id > 0 ORDER BY id"


class Subscriber:
    """Follows the inserted rows on one host, and resumes by its ID after each restart."""

    def __init__(self, host: Host, insert: Callable[[Host], None]) -> None:
        """Waits for one inserted row, because `from=0` would not resume."""
        self._host = host
        self._rows: list[int] = []
        self._change = 0
        with closing(self._request("POST", "/v1/subscriptions", json.dumps(IDS))) as connection:
            response = connection.getresponse()
            self._id = response.getheader("corro-query-id")
            while "eoq" not in (event := json.loads(response.readline())):
                if "row" in event:
                    self._rows += event["row"][1]
            insert(host)
            self._read_change(response)

    def read(self, count: int) -> list[int]:
        """Returns all rows, once there are this many."""
        path = f"/v1/subscriptions/{self._id}?from={self._change}"
        with closing(self._request("GET", path)) as connection:
            response = connection.getresponse()
            assert response.status == 200, response.read()
            while len(self._rows) < count:
                self._read_change(response)
        return sorted(self._rows)

    def _read_change(self, response: HTTPResponse) -> None:
        event = json.loads(next(line for line in response if line.strip()))
        assert "change" in event, event
        kind, _, [row], self._change = event["change"]
        assert kind == "insert"
        self._rows.append(row)

    def _request(self, method: str, path: str, body: str | None = None) -> HTTPSConnection:
        host = self._host
        connection = HTTPSConnection(host.ip, API_PORT, timeout=TIMEOUT_SECONDS, context=host.tls())
        connection.request(method, path, body, headers(host.admin_token))
        return connection


def collect_a_tombstone(cluster: Cluster, clock: Clock) -> None:
    row = "SELECT count(*) FROM items WHERE id = -1"
    for statement, count in (
        ("INSERT INTO items (id) VALUES (-1)", 1),
        ("DELETE FROM items WHERE id = -1", 0),
    ):
        cluster.running[0].execute(statement)
        cluster.await_column(row, [count])
    tombstone = "SELECT count(*) FROM items__vg_clock WHERE id = -1"
    clock.advance_until(
        "the collection", lambda: all(each.column(tombstone) == [0] for each in cluster.running)
    )


def replace_service_and_key(host: Host, stage: int) -> None:
    host.register(f"{host.name}{stage}")
    host.consul("PUT", f"/v1/kv/{host.name}{stage}", b"1").ok()
    if stage > 0:
        host.consul("PUT", f"/v1/agent/service/deregister/{host.name}{stage - 1}").ok()
        host.consul("DELETE", f"/v1/kv/{host.name}{stage - 1}").ok()


def names(host: Host, path: str) -> list[str]:
    return sorted(json.loads(host.consul("GET", path).ok()))


def test_downgrade_after_days_loses_nothing(cluster: Cluster) -> None:
    """Upgrades, downgrades and upgrades again under load. Each release collects tombstones."""
    clock = Clock(cluster.directory)
    written: list[int] = []

    def prepare(host: Host) -> None:
        clock.attach(host)
        host.settings["reaper.retention"] = "2d"
        host.settings["reaper.check_interval"] = "1"

    def insert(host: Host) -> None:
        host.execute(f"INSERT INTO items (id) VALUES ({len(written) + 1})")
        written.append(len(written) + 1)

    def write(others: list[Host], stop: Event) -> None:
        while not stop.wait(0.1):
            for host in others:
                insert(host)

    hosts = cluster.create("a", "b", "c", launcher=launchers.previous(), prepare=prepare)
    stages = launchers.current(), launchers.previous(), launchers.current()
    for stage, launcher in enumerate(stages):
        for host in hosts:
            replace_service_and_key(host, stage)
        collect_a_tombstone(cluster, clock)
        subscriber = Subscriber(hosts[1], insert)

        for host in hosts:
            stop = Event()
            with ThreadPoolExecutor(1) as executor:
                clients = executor.submit(write, [each for each in hosts if each != host], stop)
                try:
                    host.stop()
                    host.launcher = launcher
                    cluster.start(host)
                finally:
                    stop.set()
                clients.result()
            cluster.await_column(IDS, written)
            assert subscriber.read(len(written)) == written

        expected = [f"{each.name}{stage}" for each in hosts]
        for host in hosts:
            await_equal(partial(names, host, "/v1/catalog/services"), [*expected, SERVICE])
            await_equal(partial(names, host, "/v1/kv/?keys"), expected)


def test_mixed_releases_find_equal_rows_despite_tombstones(cluster: Cluster) -> None:
    """Only the current release hashes tombstones."""
    hosts = cluster.create("a", "b", "c", launcher=launchers.previous())
    hosts[0].execute("INSERT INTO items (id) VALUES (1), (2)")
    hosts[0].execute("DELETE FROM items WHERE id = 1")
    for host in hosts[1:]:
        host.stop()
        host.launcher = launchers.current()
        cluster.start(host)
    cluster.await_column(IDS, [2])

    def compare(host: Host) -> int:
        return host.try_run("cluster", "verify").returncode

    for host in hosts:
        await_equal(partial(compare, host), 0)
