"""docs/operations/limits.md: small nodes stay within their memory limits."""

from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack, contextmanager
from threading import Event

import pytest
from pg8000.native import Connection, DatabaseError

from harness.cluster import SERVICE, Cluster, join_token
from harness.host import POSTGRES_PORT, Host
from harness.waiting import await_equal, await_true
from harness.web import StatusError

COLUMNS = 300
PASSWORD = "only-for-this-test"
_SAMPLE_SECONDS = 0.005


@contextmanager
def within(host: Host, limit_mib: int, load: str) -> Iterator[None]:
    """Requires that the node's anonymous memory stays below the limit, and that DNS answers."""
    done = Event()

    def peak_mib() -> int:
        peak = host.anonymous_bytes()
        while not done.wait(_SAMPLE_SECONDS):
            peak = max(peak, host.anonymous_bytes())
        return peak >> 20

    with ThreadPoolExecutor() as executor:
        peak = executor.submit(peak_mib)
        try:
            yield
        finally:
            done.set()
    print(f"{load}: {peak.result()} of {limit_mib} MiB")
    assert peak.result() < limit_mib
    assert host.ip in host.lookup(SERVICE)


def write(host: Host, sql: str) -> None:
    """Repeats a write while the node is short of memory, or restarts from a snapshot."""

    def attempt() -> bool:
        try:
            host.execute(sql)
        except StatusError as error:
            assert "almost reached its memory limit" in str(error) or "status 503" in str(error)
            return False
        return True

    await_true("memory for a write", attempt)


def try_connect(host: Host) -> Connection | None:
    try:
        connection = Connection("app", host.ip, port=POSTGRES_PORT, password=PASSWORD)
    except DatabaseError as error:
        assert error.args[0]["C"] == "53300"
        assert "VERDIGRIS_MEMORY_LIMIT_MIB" in error.args[0]["M"]
        return None
    assert connection.run("SELECT count(*) FROM wide0") == [[0]]
    return connection


@pytest.mark.slow
@pytest.mark.parametrize("limit_mib", [192, 256])
def test_connections_and_wide_statements(cluster: Cluster, limit_mib: int) -> None:
    host, peer = cluster.new_host("small"), cluster.new_host("peer")
    host.variables = {"VERDIGRIS_MEMORY_LIMIT_MIB": str(limit_mib)}
    columns = ", ".join(f"c{i} TEXT" for i in range(COLUMNS))
    for each in cluster.hosts:
        for table in ("wide0", "wide1"):
            definition = f"CREATE TABLE {table} (id INTEGER NOT NULL PRIMARY KEY, {columns});"
            (each.directory / f"schema/{table}.sql").write_text(definition)
    token = join_token(host.set_up("init"))
    host.start()
    host.register(SERVICE)
    added = host.try_run("user", "add", "app", "--role", "read", "--password", stdin=PASSWORD)
    assert added.returncode == 0, added.stderr
    peer.set_up("join", token)
    peer.start()

    with within(host, limit_mib, "100 connections"), ThreadPoolExecutor(20) as clients:
        connections = list(filter(None, clients.map(try_connect, [host] * 100)))
    print(f"{len(connections)} were admitted")
    assert 2 <= len(connections) < 100

    assert "rejected a connection" in host.log.read_text()
    cause = "its share of this small node" if limit_mib < 256 else "one value in a query"
    with pytest.raises(DatabaseError, match=f"54000.*{cause}"):
        connections[0].run("SELECT length(zeroblob(40000000) || 'x')")

    def write_and_read(i: int) -> None:
        host.execute(f"INSERT INTO wide0 (id, c{i}) VALUES ({i}, '{'x' * 50_000}')")
        assert host.column(f"SELECT *, *, * FROM wide0 WHERE id = {i}") == [i]

    with within(host, limit_mib, "wide statements"), ThreadPoolExecutor(4) as clients:
        list(clients.map(write_and_read, range(COLUMNS)))
        cluster.await_column("SELECT count(*) FROM wide0", [COLUMNS])
        for connection in connections:
            assert connection.run("SELECT count(*) FROM wide0") == [[COLUMNS]]
            connection.close()


@pytest.mark.parametrize(("limit_mib", "size"), [(192, 3 << 20), (384, 8_380_000)])
@pytest.mark.slow
def test_largest_rows_replicate(cluster: Cluster, limit_mib: int, size: int) -> None:
    hosts = cluster.create("a", "b", "c")
    cluster.stop()
    tables = [f"large{i}" for i in range(16)]
    limits_mib = [2048, limit_mib, limit_mib]
    schema = "".join(f"CREATE TABLE {t} (id INTEGER NOT NULL PRIMARY KEY, v BLOB);" for t in tables)
    for host, limit in zip(hosts, limits_mib, strict=True):
        host.variables = {"VERDIGRIS_MEMORY_LIMIT_MIB": str(limit)}
        (host.directory / "schema/large.sql").write_text(schema)
    cluster.start(*hosts)

    rows = ", ".join(f"({i}, randomblob({size}))" for i in range(2))
    with ExitStack() as stack:
        for host, limit in zip(hosts, limits_mib, strict=True):
            stack.enter_context(within(host, limit, "largest rows"))
        for i, table in enumerate(tables):
            write(hosts[i % 2], f"INSERT OR IGNORE INTO {table} VALUES {rows}")
        for table in tables:
            cluster.await_column(f"SELECT length(v) FROM {table}", [size, size])
        cluster.await_healthy()


@pytest.mark.slow
def test_small_node_skips_large_rows_and_makes_its_peers_reject_them(cluster: Cluster) -> None:
    large, small = cluster.new_host("large"), cluster.new_host("small")
    small.variables = {"VERDIGRIS_MEMORY_LIMIT_MIB": "192"}
    for host in cluster.hosts:
        schema = "CREATE TABLE blobs (id INTEGER NOT NULL PRIMARY KEY, v BLOB);"
        (host.directory / "schema/blobs.sql").write_text(schema)
    token = join_token(large.set_up("init"))
    large.start()
    small.set_up("join", token)
    large.register(SERVICE)

    def insert(number: int, size: int) -> bool:
        try:
            large.execute(f"INSERT OR REPLACE INTO blobs VALUES ({number}, zeroblob({size}))")
        except StatusError as error:
            assert "below 384 MiB" in str(error)
            return False
        return True

    assert insert(1, 8_000_000)
    large.execute("INSERT INTO blobs VALUES (2, randomblob(8000000))")
    assert insert(3, 10)
    small.launch()  # It does not become ready, because its problem is critical.
    await_true("the problem", lambda: "row_too_large" in str(small.health()["problems"]))
    await_true("the Consul API", lambda: small.consul("GET", "/v1/catalog/services").ok())
    small.register(SERVICE)
    with within(small, 192, "rows that it cannot hold"):
        assert small.health()["health"] == "unwell"
        await_equal(lambda: small.column("SELECT id FROM blobs"), [3])
        assert large.try_run("cluster", "verify").returncode == 4
        await_true("the limit", lambda: not insert(1, 4_000_000))
        assert insert(4, 3 << 20)
        large.execute("DELETE FROM blobs WHERE id < 3")
        cluster.await_column("SELECT id FROM blobs", [3, 4])

    small.stop()
    small.variables = {"VERDIGRIS_MEMORY_LIMIT_MIB": "384"}
    small.start()
    await_true("the limit to end", lambda: insert(5, 4_000_000))
    cluster.await_column("SELECT id FROM blobs", [3, 4, 5])
