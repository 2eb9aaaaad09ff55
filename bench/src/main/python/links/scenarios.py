"""The measurements. Each starts a cluster of its own, and returns its figures by name."""

import math
import time
from functools import partial
from pathlib import Path

from harness.host import Host
from harness.sites import DistantHost, Site, temporary_sites
from harness.waiting import await_true
from links import routes

Figures = dict[str, float]

SCHEMA = routes.TABLE + "CREATE TABLE documents (id INTEGER NOT NULL PRIMARY KEY, body BLOB);"
SITES = [Site.EUROPE, Site.EUROPE, Site.AMERICA, Site.ASIA, Site.ASIA]
IMPORT_MEGABYTES = 60
IMPORT_MBIT = 50
THIN_MEGABYTES = 2
THIN_MBIT = 1
SNAPSHOT_MEGABYTES = 100
SNAPSHOT_MBIT = 1000
SNAPSHOT_LOSS = 0.01
WARM_UP_SECONDS = 12
QUIET_SECONDS = 10
GAP_SECONDS = 3  # The quiet samples must have arrived before the import begins.
AFTERMATH_SECONDS = 5  # Late copies and suspicions count too.
ROWS_PER_MEGABYTE = 250
POLL_SECONDS = 0.25


def measure_import(
    launcher: Path,
    kind: type[DistantHost] = DistantHost,
    megabytes: int = IMPORT_MEGABYTES,
    mbit: float = IMPORT_MBIT,
) -> Figures:
    """All hosts write small changes: first alone, and then during an import on one of them."""
    with temporary_sites(kind) as sites:
        importer, *others = hosts = sites.start(SITES, SCHEMA, launcher)
        sites.set_links(mbit)
        with routes.RouteTraffic(hosts) as traffic:
            time.sleep(WARM_UP_SECONDS + QUIET_SECONDS + GAP_SECONDS)
            suspicions = _count_suspicions(hosts)
            received = {host: sites.received_bytes(host) for host in others}
            start = time.monotonic()
            _import(importer, megabytes)
            for host in others:
                _await_documents(host, megabytes)
            end = time.monotonic()
            time.sleep(AFTERMATH_SECONDS)
            most_bytes = max(sites.received_bytes(host) - received[host] for host in others)
        quiet = traffic.latencies(start - GAP_SECONDS - QUIET_SECONDS, start - GAP_SECONDS)
        busy = traffic.latencies(start, end)
        return {
            "quiet_samples": len(quiet),
            "quiet_p50_seconds": _percentile(quiet, 50),
            "quiet_p99_seconds": _percentile(quiet, 99),
            "import_samples": len(busy),
            "import_p50_seconds": _percentile(busy, 50),
            "import_p99_seconds": _percentile(busy, 99),
            "import_suspicions": _count_suspicions(hosts) - suspicions,
            "import_bytes_per_byte": most_bytes / (megabytes * 1e6),
            "import_seconds": end - start,
            "import_link_limit_seconds": megabytes * 8 / mbit,
        }


def measure_thin_import(launcher: Path) -> Figures:
    """The same on links of which the small changes alone use a large part."""
    figures = measure_import(launcher, megabytes=THIN_MEGABYTES, mbit=THIN_MBIT)
    names = "p50_seconds", "p99_seconds", "suspicions", "seconds"
    return {f"thin_{name}": figures[f"import_{name}"] for name in names}


def measure_snapshot(launcher: Path) -> Figures:
    """A host in Asia joins one in Europe over a lossy link."""
    with temporary_sites() as sites:
        (source,) = sites.start([Site.EUROPE], SCHEMA, launcher)
        _import(source, SNAPSHOT_MEGABYTES)
        receiver = sites.add_host(Site.ASIA, SCHEMA, launcher)
        sites.set_links(SNAPSHOT_MBIT, SNAPSHOT_LOSS)
        start = time.monotonic()
        receiver.launch()
        _await_documents(receiver, SNAPSHOT_MEGABYTES)
        seconds = time.monotonic() - start
        assert receiver.process.has_logged("snapshot downloaded"), "the host has synced instead"
        return {
            "snapshot_seconds": seconds,
            "snapshot_link_limit_seconds": SNAPSHOT_MEGABYTES * 8 / SNAPSHOT_MBIT,
        }


def _import(host: Host, megabytes: int) -> None:
    """Writes transactions of 1 MB each, which cannot be compressed."""
    for number in range(megabytes):
        host.execute(
            f"WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n"
            f" WHERE i < {ROWS_PER_MEGABYTE})"
            f" INSERT INTO documents SELECT {number * ROWS_PER_MEGABYTE} + i,"
            f" randomblob({1_000_000 // ROWS_PER_MEGABYTE}) FROM n"
        )


def _await_documents(host: Host, megabytes: int) -> None:
    count = partial(host.column, "SELECT count(*) FROM documents")
    expected = [megabytes * ROWS_PER_MEGABYTE]
    await_true(f"the documents on {host.name}", lambda: count() == expected, POLL_SECONDS)


def _count_suspicions(hosts: list[DistantHost]) -> int:
    return sum(host.log.read_text().count("member suspected") for host in hosts)


def _percentile(ordered: list[float], percent: int) -> float:
    return ordered[math.ceil(len(ordered) * percent / 100) - 1]
