"""Measures three regions and one flat cluster of the same twelve hosts, under the same load."""

import io
import json
import random
import statistics
import sys
import time
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from contextlib import redirect_stdout
from functools import partial
from itertools import product

from harness.host import Host
from harness.regions import REGIONS, Fleet, register, set_health, temporary_fleet
from harness.waiting import await_equal

HOSTS_PER_REGION = 4
GATEWAYS_PER_REGION = 2  # the first hosts
SERVICES = 10
INSTANCES = 100  # per service and region
CHANGES_PER_SECOND = 100
FAILING_AT_ONCE = 30
IDLE_SECONDS = 5
LOAD_SECONDS = 15
MIB = 1 << 20


def last_host(fleet: Fleet, region: str) -> Host:
    return fleet.hosts[f"{region}-{HOSTS_PER_REGION}"]


def populate(fleet: Fleet) -> list[tuple[Host, str]]:
    """Registers the instances, and returns them with their hosts."""

    def of_region(region: str) -> list[tuple[Host, str]]:
        instances = []
        for service in range(SERVICES):
            for i in range(INSTANCES):
                host = fleet.hosts[f"{region}-{1 + i % HOSTS_PER_REGION}"]
                address = f"127.{REGIONS.index(region)}.{100 + service}.{1 + i}"
                register(host, f"app{service}", f"app{service}-{i}", address)
                instances.append((host, f"app{service}-{i}"))
        last = last_host(fleet, region)
        register(last, "web", "web", last.ip)
        return instances

    with ThreadPoolExecutor() as executor:
        return [each for instances in executor.map(of_region, REGIONS) for each in instances]


def flap(instances: list[tuple[Host, str]]) -> None:
    """Fails instances in a fixed random order, and lets each recover soon afterwards.

    The clients take turns, so that a slow response does not lower the rate.
    """
    chosen = random.Random(1).sample(instances, CHANGES_PER_SECOND * LOAD_SECONDS // 2)
    start = time.monotonic()

    def run_client(first: int) -> None:
        for turn in range(first, len(chosen), FAILING_AT_ONCE):
            for change, is_passing in (2 * turn, False), (2 * (turn + FAILING_AT_ONCE) - 1, True):
                time.sleep(max(0, start + change / CHANGES_PER_SECOND - time.monotonic()))
                set_health(*chosen[turn], is_passing)

    with ThreadPoolExecutor(FAILING_AT_ONCE) as executor:
        list(executor.map(run_client, range(FAILING_AT_ONCE)))


def watch_everything(hosts: list[Host]) -> None:
    """Makes each region import all instances of the others."""

    def count(host: Host, region: str, service: int) -> int:
        path = f"/v1/health/service/app{service}?dc={region}"
        return len(json.loads(host.consul("GET", path).ok()))

    for host, region, service in product(hosts, REGIONS, range(SERVICES)):
        await_equal(partial(count, host, region, service), INSTANCES)


def measure(fleet: Fleet, is_flat: bool) -> dict[str, object]:
    names = [f"{region}-{i + 1}" for region in REGIONS for i in range(HOSTS_PER_REGION)]
    ordinary = [fleet.add_host(name) for name in names][HOSTS_PER_REGION - 1 :: HOSTS_PER_REGION]
    if is_flat:
        fleet.start_flat_cluster()
    else:
        fleet.start_regions()
    instances = populate(fleet)
    if not is_flat:
        fleet.start_gateways(*(f"{r}-{i + 1}" for r in REGIONS for i in range(GATEWAYS_PER_REGION)))
    for host in ordinary:
        for region, owner in zip(REGIONS, ordinary, strict=True):
            await_equal(partial(host.lookup, "web", region), [owner.ip])

    results: dict[str, object] = {}

    def measure_traffic(name: str, work: Callable[[], None]) -> None:
        time.sleep(1)  # Earlier traffic drains.
        before, start = fleet.wan.bytes_between_regions, time.monotonic()
        work()
        seconds = time.monotonic() - start
        rate = (fleet.wan.bytes_between_regions - before) / seconds
        result = f"{rate / 1000:.1f} kB/s for {seconds:.1f} s"
        results[f"traffic between regions, {name}"] = result
        print(f"measured {name}: {result}", file=sys.stderr)

    measure_traffic(f"{CHANGES_PER_SECOND} status changes/s", partial(flap, instances))
    measure_traffic("idle", partial(time.sleep, IDLE_SECONDS))
    if not is_flat:
        watch_everything(ordinary)
        measure_traffic("the same changes with every service watched", partial(flap, instances))

    groups = {"ordinary host": ordinary, "gateway process": list(fleet.gateways.values())}
    groups = {name: hosts for name, hosts in groups.items() if hosts}
    for name, hosts in groups.items():
        resident = statistics.mean(host.resident_bytes() for host in hosts)
        results[f"resident memory per {name}"] = f"{resident / MIB:.0f} MiB"
    fleet.cluster.stop()  # This checkpoints the write-ahead logs.
    for name, hosts in groups.items():
        size = statistics.mean(host.database.stat().st_size for host in hosts)
        results[f"database per {name}"] = f"{size / MIB:.2f} MiB"
    return results


def main() -> None:
    for title, is_flat in ("Three regions", False), ("One flat cluster", True):
        with redirect_stdout(io.StringIO()), temporary_fleet() as fleet:  # without the nodes' logs
            results = measure(fleet, is_flat)
        print(
            title, *(f"  {name}: {value}" for name, value in results.items()), sep="\n", flush=True
        )


if __name__ == "__main__":
    main()
