"""Bulk data on slow, distant links; see "Changes arrive late" in the troubleshooting page."""

from collections.abc import Iterator

import pytest

from harness.host import Host
from harness.sites import Site, Sites, temporary_sites
from harness.waiting import await_equal, await_true

SCHEMA = """
CREATE TABLE machines (id INTEGER NOT NULL PRIMARY KEY);
CREATE TABLE documents (id INTEGER NOT NULL PRIMARY KEY, body BLOB);
"""
TRANSACTIONS = 40
ROWS = 500  # of 1 kB, in each transaction


@pytest.fixture
def sites() -> Iterator[Sites]:
    with temporary_sites() as created:
        yield created


def count(host: Host, table: str) -> int:
    return int(host.column(f"SELECT count(*) FROM {table}")[0])


def test_small_change_overtakes_an_import_whose_lag_and_source_are_reported(sites: Sites) -> None:
    writer, reader = sites.start([Site.EUROPE, Site.AMERICA], SCHEMA)
    writer.execute("INSERT INTO machines VALUES (1)")
    await_equal(lambda: count(reader, "machines"), 1)
    sites.set_links(mbit=1)  # The import needs 160 s.

    for number in range(TRANSACTIONS):
        writer.execute(
            f"WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < {ROWS})"
            f" INSERT INTO documents SELECT {number * ROWS} + i, randomblob(1000) FROM n"
        )
    writer.execute("INSERT INTO machines VALUES (2)")

    await_equal(lambda: count(reader, "machines"), 2)
    assert count(reader, "documents") < TRANSACTIONS * ROWS / 2
    await_true("the lag", lambda: reader.health()["behind_seconds"] >= 10)
    source = f"{writer.name} to table documents"
    await_true("the source", lambda: source in reader.try_run("doctor").stdout)

    sites.set_links(mbit=1000)
    await_equal(lambda: count(reader, "documents"), TRANSACTIONS * ROWS)
    await_equal(lambda: reader.health()["behind_seconds"], 0)
