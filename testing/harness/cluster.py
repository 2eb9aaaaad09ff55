"""A cluster of hosts on loopback addresses."""

import re
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager
from functools import partial
from pathlib import Path

from harness import launchers
from harness.addresses import reserve_subnet
from harness.host import Host
from harness.waiting import await_equal
from harness.workspaces import workspace

SERVICE = "web"


def join_token(output: str) -> str:
    """Extracts the token from the output of `init` or `join-token create`."""
    match = re.search(r"verdigris_join_[\w-]+", output)
    assert match, f"no join token in {output!r}"
    return match[0]


class Cluster:
    """Hosts in a reserved /24 of the loopback range, so that several clusters can run at once."""

    token: str  # The join token that `init` has printed.

    def __init__(self, directory: Path) -> None:
        self.directory = directory
        self.hosts: list[Host] = []
        self._network = reserve_subnet()

    @property
    def running(self) -> list[Host]:
        return [host for host in self.hosts if host.is_running]

    def new_host(
        self, name: str, launcher: Path | None = None, directory: Path | None = None
    ) -> Host:
        """Adds a host with schema files only. It may have the name of an earlier one."""
        number = len(self.hosts) + 1
        host = Host(
            name,
            f"{self._network}.{number}",
            directory or self.directory / f"{number}-{name}",
            launcher or launchers.current(),
        )
        self.hosts.append(host)
        return host

    def create(
        self,
        *names: str,
        launcher: Path | None = None,
        prepare: Callable[[Host], None] = lambda _: None,
    ) -> list[Host]:
        """Runs `init` on the first host and `join` on the others. Each registers `SERVICE`."""
        first, *others = hosts = [self.new_host(name, launcher) for name in names]
        for host in hosts:
            prepare(host)
        self.token = join_token(first.set_up("init"))
        first.start()
        for host in others:
            host.set_up("join", self.token)
            host.launch()
        for host in hosts:
            host.await_ready()
            host.register(SERVICE)
        self.await_healthy()
        return hosts

    def start(self, *hosts: Host) -> None:
        """Starts hosts together, and waits until the cluster is healthy."""
        for host in hosts:
            host.launch()
        self.await_healthy()

    def stop(self) -> None:
        with ThreadPoolExecutor() as executor:
            list(executor.map(Host.stop, self.running))

    def await_healthy(self) -> None:
        """Waits until the running hosts report no problem, and find exactly each other in DNS.

        Each of them must have registered `SERVICE`.
        """
        hosts = self.running
        for host in hosts:
            host.await_ready()
        has_signer = any((host.pki / "signer.pem").exists() for host in hosts)
        for host in hosts:
            await_equal(partial(_peers_and_problems, host, has_signer), (len(hosts) - 1, []))
            await_equal(partial(host.lookup, SERVICE), sorted(each.ip for each in hosts))

    def await_column(self, query: str, expected: object) -> None:
        """Waits until a query returns the expected first column on every running host."""
        for host in self.running:
            await_equal(partial(host.column, query), expected)


def _peers_and_problems(host: Host, has_signer: bool) -> tuple[int, list[str]]:
    """Leaves out the problem that is right while the test has stopped all signers."""
    health = host.health()
    return health["members"], [
        each["message"] for each in health["problems"] if has_signer or each["code"] != "no_signer"
    ]


@contextmanager
def temporary_cluster() -> Iterator[Cluster]:
    """Provides a cluster without hosts, and kills its nodes at the end."""
    with workspace("cluster") as directory:
        cluster = Cluster(directory)
        try:
            yield cluster
        finally:
            for host in cluster.hosts:
                host.kill()
