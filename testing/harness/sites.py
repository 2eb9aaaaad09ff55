"""Hosts at distant sites, with delay, loss and limited bandwidth between them. Needs root."""

import subprocess
from collections.abc import Iterator
from contextlib import ExitStack, contextmanager
from enum import IntEnum
from http.client import HTTPConnection, HTTPSConnection
from pathlib import Path

from harness import launchers
from harness.cluster import join_token
from harness.host import API_PORT, Host
from harness.network import Namespace, private_network
from harness.waiting import await_equal
from harness.workspaces import workspace


class Site(IntEnum):
    EUROPE = 1
    AMERICA = 2
    ASIA = 3


ROUND_TRIPS_MS = {
    (Site.EUROPE, Site.AMERICA): 80,
    (Site.AMERICA, Site.ASIA): 170,
    (Site.EUROPE, Site.ASIA): 240,
}
BUFFER_MS = 200
_QUEUED_PACKETS_MAX = 20_000  # The kernel must not drop what the emulator has yet to read.


class DistantHost(Host):
    """A host with only the settings of `init` and `join`."""

    _token = ""

    def join(self, first: DistantHost | None) -> None:
        """Joins the cluster of its first host, or else creates one."""
        self.settings.clear()
        if first:
            self.run("join", first._token, *self.setup_options())
        else:
            self._token = join_token(self.run("init", *self.setup_options()))

    def peer_count(self) -> int:
        return int(self.health()["members"])

    def connect(self) -> HTTPConnection:
        """Returns a connection to the HTTP API, without a timeout."""
        return HTTPSConnection(self.ip, API_PORT, context=self.tls())


class Sites:
    """One cluster on an emulated network. The caller reaches every host without delay."""

    def __init__(self, directory: Path, resources: ExitStack, kind: type[DistantHost]) -> None:
        self.hosts: list[DistantHost] = []
        self._directory = directory
        self._resources = resources
        self._kind = kind
        program = directory / "sites"
        source = Path(__file__).with_suffix(".c")
        subprocess.run(
            ["cc", "-std=gnu23", "-O2", "-Wall", "-Werror", "-o", program, source], check=True
        )
        # A real network does not slow down when its hosts are busy.
        self._emulator = resources.enter_context(
            subprocess.Popen(
                ["nice", "-n", "-15", program],
                stdin=subprocess.PIPE,
                stdout=subprocess.PIPE,
                text=True,
            )
        )
        self._command("host", "wan", "10.9.0.1", 0)
        _ip("address add 10.9.0.1/16 dev wan")
        _ip(f"link set wan txqueuelen {_QUEUED_PACKETS_MAX} up")
        self.set_links(mbit=1000)

    def set_links(self, mbit: float, loss: float = 0) -> None:
        """Sets the limit and the fraction of lost packets for each direction between two sites."""
        for (one, other), round_trip in ROUND_TRIPS_MS.items():
            for ends in (one, other), (other, one):
                self._command("link", *map(int, ends), round_trip / 2, loss, mbit, BUFFER_MS)

    def add_host(self, site: Site, schema: str, launcher: Path | None = None) -> DistantHost:
        """Runs `init` on the first host and `join` on the others, without starting the node."""
        number = len(self.hosts) + 1
        name, device = f"{site.name.lower()}-{number}", f"wan{number}"
        ip = f"10.9.{site:d}.{number}"
        namespace = Namespace()
        self._resources.callback(namespace.close)
        self._command("host", device, ip, int(site))
        _ip(f"link set {device} netns {namespace.pid}")
        namespace.ip(f"address add {ip}/16 dev {device}")
        namespace.ip(f"link set {device} txqueuelen {_QUEUED_PACKETS_MAX} up")

        host = self._kind(name, ip, self._directory / name, launcher or launchers.current())
        self._resources.enter_context(host)
        host.wrapper = namespace.command()
        (host.directory / "schema/items.sql").write_text(schema)
        host.join(self.hosts[0] if self.hosts else None)
        self.hosts.append(host)
        return host

    def start(
        self, sites: list[Site], schema: str, launcher: Path | None = None
    ) -> list[DistantHost]:
        """Starts a host at each of the sites, and waits until they have found each other."""
        for site in sites:
            self.add_host(site, schema, launcher).start()
        await_equal(lambda: {host.peer_count() for host in self.hosts}, {len(sites) - 1})
        return self.hosts

    def received_bytes(self, host: Host) -> int:
        """Returns the size of the IP packets that have reached a host from other hosts."""
        return int(self._command("received", host.ip))

    def _command(self, *words: object) -> str:
        assert self._emulator.stdin and self._emulator.stdout
        print(*words, file=self._emulator.stdin, flush=True)
        response = self._emulator.stdout.readline()
        assert response, "the network emulator has ended"
        return response


def _ip(arguments: str) -> None:
    subprocess.run(["ip", *arguments.split()], check=True)


@contextmanager
def temporary_sites(kind: type[DistantHost] = DistantHost) -> Iterator[Sites]:
    """Provides a network without hosts to this thread, and to the threads that it starts."""
    with private_network(), workspace("sites") as directory, ExitStack() as resources:
        yield Sites(directory, resources, kind)
