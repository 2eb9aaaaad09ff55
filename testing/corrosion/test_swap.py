"""The life of a cluster whose daemons find Verdigris in the place of Corrosion."""

import re
import shlex
import sqlite3
from collections.abc import Callable, Iterator
from contextlib import ExitStack, closing
from functools import partial
from pathlib import Path

import pytest

from corrosion.support.database import SCHEMA, CorrosionDatabase, Write, site_id
from corrosion.support.host import Host, gossip_address
from corrosion.support.subscribers import DaemonSubscriber, RustSubscriber, Subscriber
from harness import launchers
from harness.network import Network
from harness.waiting import await_equal

TOKEN = "generated-token"
DEPARTED = 9  # an actor whose host has left long ago
BULK_ROWS = 600  # of 64 KB, so that a new host gets a snapshot

HISTORY = [
    *(Write(DEPARTED, n, f"bulk{n}", "bulk", spec_bytes=64_000) for n in range(1, BULK_ROWS + 1)),
    Write(DEPARTED, BULK_ROWS + 1, "moved", "departed"),
    Write(1, 1, "moved", "one", column_version=2),  # overwrites the last write of that actor
    Write(2, 1, "stopped", "two"),
    Write(3, 1, "updated", "three"),
]


class Cluster:
    """The hosts and their subscribers, and the rows that they must all arrive at."""

    def __init__(self, network: Network, root: Path, cleanup: ExitStack) -> None:
        self.network, self._root, self._cleanup = network, root, cleanup
        self.hosts: list[Host] = []
        self.subscribers: list[Subscriber] = []
        self.expected = {"moved": "one", "stopped": "two", "updated": "three"}

    def add_host(self, number: int, bootstrap: list[int], token: str | None = None) -> Host:
        host = Host(self.network, self._root, number, bootstrap, token)
        self._cleanup.callback(host.node.kill)
        return host

    def start(self, host: Host, *kinds: Callable[[Host], Subscriber]) -> None:
        host.start()
        host.post("/v1/migrations", [SCHEMA])
        self.hosts.append(host)
        for kind in kinds:
            self.subscribers.append(self._cleanup.enter_context(closing(kind(host))))

    def write(self, host: Host, container: str) -> None:
        statement = f"INSERT INTO containers (id, host) VALUES ('{container}', '{host.number}')"
        host.post("/v1/transactions", [statement])
        self.expected[container] = str(host.number)

    def await_agreement(self) -> None:
        for subscriber in self.subscribers:
            await_equal(subscriber.result, self.expected)

    def await_all_alive(self) -> None:
        for host in self.hosts:
            others = [(other.number, "Alive") for other in self.hosts if other is not host]
            await_equal(host.members, others)


@pytest.fixture
def cluster(network: Network, tmp_path: Path) -> Iterator[Cluster]:
    with ExitStack() as cleanup:
        yield Cluster(network, tmp_path, cleanup)


def test_swap_join_and_restarts(cluster: Cluster) -> None:
    one, two, three = swap_host_by_host(cluster)
    cancel_many_results(two)

    one.stop()
    cluster.write(two, "while one was stopped")
    one.start()
    cluster.await_agreement()

    join_by_snapshot(cluster, one)

    actor = three.rows("SELECT crsql_site_id()")
    three.lose_power()
    cluster.write(one, "while three was off")
    three.start()
    assert three.rows("SELECT crsql_site_id()") != actor
    cluster.write(three, "by a new actor")
    cluster.await_agreement()
    cluster.await_all_alive()


def swap_host_by_host(cluster: Cluster) -> list[Host]:
    """The third host has no bootstrap peer, and the hosts that wait keep writing."""
    hosts = [cluster.add_host(1, []), cluster.add_host(2, [1], TOKEN), cluster.add_host(3, [])]
    corrosions = []
    for host in hosts:
        cluster.network.connect(host.number)
        members = {each.number: gossip_address(each.number) for each in hosts if each is not host}
        corrosions.append(CorrosionDatabase(host.database, host.number, members))
        corrosions[-1].apply(HISTORY)
    one, two, three = hosts

    refusal = one.run(one.binary, "agent", "-c", one.config)
    assert refusal.returncode == 1 and "stop Corrosion" in refusal.stdout, refusal.stdout
    corrosions[0].close()
    cluster.start(one, DaemonSubscriber, RustSubscriber)
    cluster.write(one, "after the first swap")

    for corrosion in corrosions[1:]:
        corrosion.apply([Write(2, 2, "stopped", None)])
    del cluster.expected["stopped"]
    corrosions[1].close()
    cluster.start(two, DaemonSubscriber)
    cluster.await_agreement()

    corrosions[2].apply([Write(3, 2, "updated", "late", column_version=2)])
    cluster.expected["updated"] = "late"
    corrosions[2].close_as_if_killed()
    cluster.start(three, DaemonSubscriber)
    cluster.await_agreement()
    cluster.await_all_alive()

    with closing(sqlite3.connect(f"{three.database}.corrosion")) as original:
        query = "SELECT host FROM containers WHERE id = 'updated'"
        assert original.execute(query).fetchall() == [("late",)]
    return hosts


def cancel_many_results(host: Host) -> None:
    """A closed connection would fail one of the requests."""
    for _ in range(300):
        response = host.request("/v1/subscriptions", "SELECT id FROM containers WHERE id = ''")
        next(response.values())
        response.cancel()


def join_by_snapshot(cluster: Cluster, member: Host) -> None:
    """Trusts its rows once it has the versions of a member, and no gaps."""
    host = cluster.add_host(4, [member.number])
    cluster.start(host, DaemonSubscriber, RustSubscriber)
    cluster.write(host, "before the join")
    actor = host.rows("SELECT crsql_site_id()")
    target = versions(member)
    assert target[site_id(DEPARTED)] == BULK_ROWS + 1

    def has_caught_up() -> bool:
        own = versions(host)
        return all(own.get(site, 0) >= version for site, version in target.items())

    cluster.network.connect(host.number)
    await_equal(has_caught_up, True)
    await_equal(partial(host.rows, "SELECT * FROM __corro_bookkeeping_gaps"), [])
    assert host.rows("SELECT count(*) FROM containers") == [[BULK_ROWS + len(cluster.expected)]]
    assert host.rows("SELECT crsql_site_id()") != actor, "the host has not used a snapshot"
    cluster.await_agreement()
    cluster.await_all_alive()


def versions(host: Host) -> dict[bytes, int]:
    rows = host.rows("SELECT site_id, db_version FROM crsql_db_versions")
    return {bytes(site): version for site, version in rows}


def test_refusal_under_own_name_gives_the_command(cluster: Cluster) -> None:
    host = cluster.add_host(1, [])
    with closing(CorrosionDatabase(host.database, 1, {})) as corrosion:
        corrosion.apply([Write(1, 1, "web", "one")])

    refusal = host.run(launchers.current(), "agent", "-c", host.config)
    [command] = re.findall(r"`verdigris (.*)`", refusal.stdout)
    conversion = host.run(launchers.current(), *shlex.split(command))

    assert conversion.returncode == 0, conversion.stdout
    host.start()
    assert "converting" not in host.log()
    assert host.rows("SELECT id, image FROM containers") == [["web", "web"]]
    assert host.run(host.binary, "cluster", "members", "--config", host.config).stdout == ""
