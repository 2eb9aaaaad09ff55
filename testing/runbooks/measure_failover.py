"""Measures how soon DNS changes in each region after the last instance in one has failed.

Each region has only two hosts and one gateway, because every process handles each change, and all
share this machine's cores.
"""

import io
import socket
import statistics
import time
from concurrent.futures import ThreadPoolExecutor
from contextlib import redirect_stdout
from functools import partial

import dns.message

from harness.host import DNS_PORT, Host
from harness.regions import DELAYS, REGIONS, Fleet, register, set_health, temporary_fleet
from harness.waiting import await_equal

FAILOVERS = 30
POLL_SECONDS = 0.003
WARM_UP_CHANGES = 300  # per region
PAUSE_SECONDS = 0.3


def seconds_until_changed(host: Host, name: str, old_address: str, start: float) -> float:
    """Polls until the answer lacks an address. Parsing would take the nodes' CPU time."""
    query = dns.message.make_query(name, "A").to_wire()
    with socket.socket(type=socket.SOCK_DGRAM) as udp:
        udp.settimeout(5)
        udp.connect((host.ip, DNS_PORT))
        while time.monotonic() < start + 5:
            udp.send(query)
            if socket.inet_aton(old_address) not in udp.recv(512):
                return time.monotonic() - start
            time.sleep(POLL_SECONDS)
    raise TimeoutError(f"{host.name} still returns {old_address} for {name}")


def warm_up(fleet: Fleet) -> None:
    """Flips one of two instances of another service, so that no node has just started."""

    def flip(region: str) -> None:
        owner = fleet.hosts[f"{region}-2"]
        for i in 1, 2:
            register(owner, "app", f"app-{i}", f"127.0.100.{i}")
        for change in range(WARM_UP_CHANGES):
            set_health(owner, "app-1", change % 2 == 1)
            for host in fleet.hosts[f"{region}-1"], owner:
                host.lookup("app")
            time.sleep(0.1)

    with ThreadPoolExecutor() as executor:
        list(executor.map(flip, REGIONS))


def failover_millis(fleet: Fleet) -> dict[str, list[float]]:
    """Times the changes from before the request that fails the instance."""
    hosts = {name: fleet.add_host(name) for name in (f"{r}-{i}" for r in REGIONS for i in (1, 2))}
    fleet.start_regions()
    for region in REGIONS:
        register(hosts[f"{region}-2"], "web", "web", hosts[f"{region}-2"].ip)
    fleet.start_gateways(*(f"{region}-1" for region in REGIONS))
    owner, neighbor = hosts["eu-2"], hosts["eu-1"]
    observers = {  # the host, the name, the answer after the failure, and the network delay
        "failover on another host in eu": (neighbor, "web.service.consul", [hosts["us-2"].ip], 0.0),
        **{
            f"removal in {each}, less the network delay": (
                hosts[f"{each}-2"],
                "web.service.eu.consul",
                [],
                DELAYS[frozenset({"eu", each})],
            )
            for each in ("us", "asia")
        },
    }
    warm_up(fleet)
    millis: dict[str, list[float]] = {title: [] for title in observers}
    with ThreadPoolExecutor(len(observers)) as executor:
        for _ in range(FAILOVERS):
            for host, name, _answer, _delay in observers.values():
                await_equal(partial(host.resolve, name), [owner.ip])
            time.sleep(PAUSE_SECONDS)
            start = time.monotonic()
            polls = {
                title: executor.submit(seconds_until_changed, host, name, owner.ip, start)
                for title, (host, name, _answer, _delay) in observers.items()
            }
            set_health(owner, "web", False)
            seconds = {title: poll.result() for title, poll in polls.items()}
            for title, (host, name, answer, delay) in observers.items():
                assert host.resolve(name) == answer
                millis[title].append((seconds[title] - delay) * 1000)
            set_health(owner, "web", True)
    return millis


def main() -> None:
    with redirect_stdout(io.StringIO()), temporary_fleet() as fleet:  # without the nodes' logs
        results = failover_millis(fleet)
    for title, millis in results.items():
        deciles = statistics.quantiles(millis, n=10)
        print(
            f"{title}: first {millis[0]:.0f} ms, median {deciles[4]:.0f},",
            f"p90 {deciles[8]:.0f}, maximum {max(millis):.0f}",
        )


if __name__ == "__main__":
    main()
