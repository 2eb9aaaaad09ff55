"""Conversions that a full disk or a kill interrupts."""

import re
import sqlite3
from collections.abc import Iterator
from contextlib import closing
from pathlib import Path

import pytest

from corrosion.support.database import CorrosionDatabase, Write
from corrosion.support.host import Host
from harness.disk import Disk
from harness.network import Network
from harness.waiting import POLL_SECONDS, await_true

ROWS = 70_000  # The conversion commits after about 40,000 of these, and reports at 50,000.
AMPLE_MEGABYTES = 500
TOTALS = "SELECT count(*), sum(CAST(host AS INTEGER)) FROM containers"


@pytest.fixture
def disk(tmp_path: Path) -> Iterator[Disk]:
    with closing(Disk(tmp_path)) as mounted:
        yield mounted


@pytest.fixture
def host(network: Network, disk: Disk, tmp_path: Path) -> Iterator[Host]:
    created = Host(network, tmp_path, 1, [], None)
    yield created
    created.node.kill()


def create_database(host: Host, rows: int) -> list[list[int]]:
    """Returns the result of `TOTALS`. The last row is only in the write-ahead log."""
    writes = [Write(1, n, f"c{n:06}", str(n), spec_bytes=500) for n in range(1, rows + 1)]
    with closing(CorrosionDatabase(host.database, 1, {})) as corrosion:
        corrosion.apply(writes[:-1])
        corrosion.checkpoint()
        corrosion.apply(writes[-1:])
        corrosion.close_as_if_killed()
    return [[rows, rows * (rows + 1) // 2]]


def assert_complete(host: Host, totals: list[list[int]]) -> None:
    assert host.rows(TOTALS) == totals
    assert host.rows("SELECT db_version FROM crsql_db_versions") == [[totals[0][0]]]
    with closing(sqlite3.connect(f"{host.database}.corrosion")) as original:
        assert [list(row) for row in original.execute(TOTALS)] == totals
    assert not list(host.home.glob("*.importing*"))


def test_killed_conversion_continues(host: Host) -> None:
    totals = create_database(host, ROWS)

    host.node.launch()
    progress = "conversion continues stage=rows done=50000"
    await_true(progress, lambda: progress in host.log(), POLL_SECONDS)
    host.node.kill()
    assert "converted the" not in host.log(), "the kill came too late"
    host.start()

    [kept] = re.findall(r'stage="?rows kept from the last attempt"? done=(\d+)', host.log())
    assert 0 < int(kept) <= ROWS
    assert_complete(host, totals)


@pytest.mark.slow
def test_start_succeeds_once_a_full_disk_has_space(host: Host, disk: Disk) -> None:
    totals = create_database(host, ROWS)

    # No space at all, and then none for the second commit.
    for megabytes in [0, 35]:
        disk.set_free(megabytes)
        failure = host.run(host.binary, "agent", "-c", host.config)
        assert failure.returncode == 1 and "free space" in failure.stdout, failure.stdout
        assert not list(host.home.glob("*.importing*")), "the disk stays full"
    disk.set_free(AMPLE_MEGABYTES)
    host.start()

    assert_complete(host, totals)
