"""Hosts in three regions, set up as in docs/guides/regions.md."""

from collections.abc import Iterator, Sequence
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing, contextmanager
from functools import partial
from pathlib import Path

from harness.cluster import Cluster, join_token, temporary_cluster
from harness.host import Host
from harness.waiting import await_equal
from harness.wan import Wan

REGIONS = ("eu", "us", "asia")
DELAYS = {
    frozenset({"us", "asia"}): 0.020,
    frozenset({"eu", "us"}): 0.040,
    frozenset({"eu", "asia"}): 0.100,
}

_KEPT_SETTINGS = ("db.", "discovery.consul", "discovery.dns")
_SHARED_TABLE = """
CREATE TABLE app_regions (
    region TEXT NOT NULL, app TEXT NOT NULL, machines INTEGER, PRIMARY KEY (region, app));
"""


def region_of(host: Host) -> str:
    return host.name.partition("-")[0]


class Fleet:
    """Hosts with names such as `eu-1`, which start with their region."""

    def __init__(self, cluster: Cluster, wan: Wan) -> None:
        self.cluster = cluster
        self.wan = wan
        self.hosts: dict[str, Host] = {}
        self.gateways: dict[str, Host] = {}  # the gateway processes, by the name of their host

    def add_host(self, name: str, launcher: Path | None = None) -> Host:
        host = self.hosts[name] = self.cluster.new_host(name, launcher)
        _prepare(host)
        host.settings["discovery.datacenter"] = region_of(host)
        return host

    def start_regions(self) -> None:
        """Starts one cluster per region."""
        clusters = [[h for h in self.hosts.values() if region_of(h) == each] for each in REGIONS]
        with ThreadPoolExecutor() as executor:
            list(executor.map(start_cluster, clusters))

    def start_flat_cluster(self) -> None:
        """Starts one cluster that has a datacenter per region."""
        for host in self.hosts.values():
            self.wan.attach(host, region_of(host))
        start_cluster(list(self.hosts.values()))

    def start_gateways(self, *names: str, bridges: str = "") -> None:
        """Makes hosts gateways, and waits until each region has the others' data.

        `bridges` is added to their configuration.
        """

        def start(name: str, *command: str) -> str:
            gateway = self.gateways[name]
            options = [*gateway.setup_options(), "--data-dir", str(gateway.data)]
            output = self.hosts[name].run("--gateway", *command, *options)
            gateway.config.write_text(gateway.config.read_text() + bridges)
            gateway.start()
            return output

        for name in names:
            host = self.hosts[name]
            gateway = self.cluster.new_host(name, directory=host.directory / "gateway")
            _prepare(gateway)
            self.wan.attach(gateway, region_of(host))
            self.gateways[name] = gateway
        token = join_token(start(names[0], "init"))
        with ThreadPoolExecutor() as executor:
            list(executor.map(lambda name: start(name, "join", token), names[1:]))
        regions = {region_of(self.hosts[name]) for name in names}
        for name in names:
            await_equal(partial(statuses, self.hosts[name]), dict.fromkeys(regions, "current"))


def _prepare(host: Host) -> None:
    """Turns the optional components off, and defines the table that the regions share."""
    host.settings = {k: v for k, v in host.settings.items() if k.startswith(_KEPT_SETTINGS)}
    (host.directory / "schema/apps.sql").write_text(_SHARED_TABLE)


def start_cluster(hosts: Sequence[Host]) -> None:
    """Runs `init` on the first host, and `join` on the others."""

    def start(host: Host, *command: str) -> str:
        output = host.run(*command, *host.setup_options())
        host.start()
        await_equal(lambda: host.consul("GET", "/v1/catalog/nodes").status, 200)
        return output

    token = join_token(start(hosts[0], "init", "--uses", str(len(hosts))))
    with ThreadPoolExecutor() as executor:
        list(executor.map(lambda host: start(host, "join", token), hosts[1:]))


def statuses(host: Host) -> dict[str, str]:
    """Returns the freshness of each region, as a host knows it."""
    return dict(map(tuple, host.rows("SELECT region, status FROM bridge_regions")))


def register(host: Host, service: str, instance: str, address: str) -> None:
    """Registers an instance that fails over. It has no port, so no peer ever connects to it."""
    check = {"CheckID": instance, "TTL": "1h", "Status": "passing"}
    definition = {"Name": service, "ID": instance, "Address": address, "Check": check}
    host.consul(
        "PUT", "/v1/agent/service/register", definition | {"Meta": {"failover": "true"}}
    ).ok()


def set_health(host: Host, instance: str, is_passing: bool) -> None:
    host.consul("PUT", f"/v1/agent/check/{'pass' if is_passing else 'fail'}/{instance}").ok()


@contextmanager
def temporary_fleet() -> Iterator[Fleet]:
    with closing(Wan(DELAYS)) as wan, temporary_cluster() as cluster:
        yield Fleet(cluster, wan)
