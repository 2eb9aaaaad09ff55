"""Three regions of real processes contain mistakes, partitions and failures."""

import json
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from functools import partial
from threading import Event

import pytest

from harness import launchers
from harness.host import Host
from harness.regions import REGIONS, Fleet, register, set_health, statuses, temporary_fleet
from harness.waiting import await_equal

# Twelve processes. The main case for regions is the discovery suite's test_federation.py.
pytestmark = pytest.mark.slow

# The host with each region's only instance of `web`, and that instance's address.
OWNERS = {"eu": "eu-3", "us": "us-2", "asia": "asia-1"}
WEB = {"eu": ["127.0.1.1"], "us": ["127.0.2.1"], "asia": ["127.0.3.1"]}

# Each region also has these services, with 20 instances each on an external node.
APPS = [f"app{i}" for i in range(12)]
INSTANCES_PER_APP = 20
REGISTER_APPS = (
    "INSERT INTO discovery_nodes (name, address, datacenter) VALUES ('db', '127.0.0.1', '{}')",
    """INSERT INTO discovery_services (node, id, name, address)
    SELECT 'db', value, 'app' || (value % 12), '127.0.4.' || value FROM generate_series(1, 240)""",
)

BRIDGES = """
[bridge.queries.apps]
direction = "up"
query = "SELECT app, count(*) AS machines FROM machines GROUP BY app"
table = "app_regions"

[bridge.queries.all-apps]
direction = "down"
query = "SELECT region, app, machines FROM app_regions"
table = "app_regions"
"""
CREATE_MACHINES = "CREATE TABLE machines (id INTEGER NOT NULL PRIMARY KEY, app TEXT)"
ADD_MACHINE = "INSERT INTO machines (app) VALUES ('shop')"


@pytest.fixture(scope="module")
def fleet() -> Iterator[Fleet]:
    """`eu` has three gateways. `us` has one, an ordinary host and one of the previous release."""
    with temporary_fleet() as created:
        for name in "eu-1", "eu-2", "eu-3", "us-1", "us-2", "asia-1":
            created.add_host(name)
        created.add_host("us-old", launchers.previous())
        created.start_regions()
        for region, name in OWNERS.items():
            host = created.hosts[name]
            register(host, "web", "web", *WEB[region])
            host.execute(*(each.format(region) for each in REGISTER_APPS))
            host.execute(CREATE_MACHINES, ADD_MACHINE)
        created.start_gateways("eu-1", "eu-2", "eu-3", "us-1", "asia-1", bridges=BRIDGES)
        for host in owners(created):
            for region in REGIONS:
                await_equal(partial(host.lookup, "web", region), WEB[region])
                await_equal(partial(machines, host, region), [1])
        yield created


def owners(fleet: Fleet) -> list[Host]:
    return [fleet.hosts[OWNERS[region]] for region in REGIONS]


def machines(host: Host, region: str) -> list[int]:
    return host.column(f"SELECT machines FROM app_regions WHERE region = '{region}'")


def apps(host: Host, region: str) -> list[list[str]]:
    return [host.lookup(app, region) for app in APPS]


def exported_apps(host: Host, region: str) -> list[list[str]]:
    """Waits until a host has the complete export of another region, and returns it."""
    await_equal(lambda: {len(each) for each in apps(host, region)}, {INSTANCES_PER_APP})
    return apps(host, region)


def problems(host: Host) -> set[str]:
    return {problem["code"] for problem in host.health()["problems"]}


def test_ordinary_host_resolves_other_regions(fleet: Fleet) -> None:
    _, us, asia = owners(fleet)

    assert exported_apps(us, "eu") == exported_apps(asia, "eu")
    (location,) = us.resolve("web.service.eu.consul", "SRV")
    assert us.resolve(location.split()[-1]) == WEB["eu"]
    await_equal(lambda: json.loads(us.consul("GET", "/v1/catalog/datacenters").ok())[1], "asia")
    (entry,) = json.loads(us.consul("GET", "/v1/health/service/web?dc=eu&passing").ok())
    assert (entry["Node"]["Node"], entry["Node"]["Datacenter"]) == ("eu-3", "eu")


def test_previous_release_keeps_working_and_has_the_regions_after_its_upgrade(fleet: Fleet) -> None:
    old = fleet.hosts["us-old"]
    await_equal(partial(old.lookup, "web"), WEB["us"])
    await_equal(partial(old.lookup, "web", "eu"), WEB["eu"])
    register(old, "legacy", "legacy", "127.0.5.1")
    await_equal(partial(fleet.hosts["eu-3"].lookup, "legacy", "us"), ["127.0.5.1"])
    await_equal(partial(problems, old), set())

    old.stop()
    old.launcher = launchers.current()
    old.start()
    await_equal(partial(old.lookup, "web", "eu"), WEB["eu"])


def test_failure_of_the_last_instance_fails_over_and_reaches_all_regions(fleet: Fleet) -> None:
    eu, us, asia = owners(fleet)

    set_health(eu, "web", False)
    await_equal(partial(eu.lookup, "web"), WEB["us"])
    for host in us, asia:
        await_equal(partial(host.lookup, "web", "eu"), [])

    set_health(eu, "web", True)
    await_equal(partial(eu.lookup, "web"), WEB["eu"])
    for host in us, asia:
        await_equal(partial(host.lookup, "web", "eu"), WEB["eu"])


def test_mistakes_in_one_region_leave_the_others_unchanged(fleet: Fleet) -> None:
    eu, us, asia = owners(fleet)
    gateway = fleet.gateways["asia-1"]
    exported_apps(eu, "asia")

    for _ in range(100):
        asia.execute("INSERT INTO items (name) SELECT value FROM generate_series(1, 200)")
    asia.execute("DROP TABLE machines")
    asia.execute("DELETE FROM discovery_services WHERE node = 'db'")
    await_equal(partial(problems, gateway), {"bridge_failing"})

    for host in eu, us:
        await_equal(partial(apps, host, "asia"), [[]] * len(APPS))  # No breaker holds these.
        await_equal(partial(statuses, host), {"eu": "current", "us": "current", "asia": "held"})
        assert machines(host, "asia") == [1]
        assert host.column("SELECT count(*) FROM items") == [0]
        assert host.column("SELECT count(*) > 0 FROM machines") == [1]

    asia.execute(CREATE_MACHINES, ADD_MACHINE)
    for host in eu, us:
        await_equal(partial(statuses, host), dict.fromkeys(REGIONS, "current"))


def test_region_that_is_cut_off_keeps_working_and_converges(fleet: Fleet) -> None:
    eu, us, asia = owners(fleet)
    set_health(asia, "web", False)
    await_equal(partial(asia.lookup, "web"), WEB["us"])

    fleet.wan.cut_off = "us"
    await_equal(lambda: statuses(asia)["us"], "unreachable")
    await_equal(partial(asia.lookup, "web"), WEB["eu"])  # The nearer region now ranks last.
    set_health(asia, "web", True)
    for host, address in (us, "127.0.6.1"), (eu, "127.0.6.2"):
        register(host, "new", "new", address)
    us.execute(ADD_MACHINE)
    await_equal(partial(fleet.hosts["us-1"].lookup, "new"), ["127.0.6.1"])
    await_equal(partial(asia.lookup, "new", "eu"), ["127.0.6.2"])
    assert (us.lookup("web", "eu"), us.lookup("new", "eu")) == (WEB["eu"], [])

    fleet.wan.cut_off = None
    await_equal(partial(us.lookup, "new", "eu"), ["127.0.6.2"])
    await_equal(partial(us.lookup, "web", "asia"), WEB["asia"])
    for host in eu, asia:
        await_equal(partial(host.lookup, "new", "us"), ["127.0.6.1"])
        await_equal(partial(machines, host, "us"), [2])
    for host in eu, us, asia:
        await_equal(partial(statuses, host), dict.fromkeys(REGIONS, "current"))


def test_killing_gateways_loses_no_update_and_removes_no_row(fleet: Fleet) -> None:
    """This test and those after it do not restore the fleet."""
    eu, us, _ = owners(fleet)
    before = {us: exported_apps(us, "eu"), eu: exported_apps(eu, "us")}
    stop = Event()

    def look_up() -> None:
        while not stop.wait(0.05):
            assert {us: apps(us, "eu"), eu: apps(eu, "us")} == before

    with ThreadPoolExecutor(1) as executor:
        lookups = executor.submit(look_up)
        try:
            # The oldest gateway writes first. It loses its whole host, and the next its process.
            victims = [[fleet.gateways["eu-1"], fleet.hosts["eu-1"]], [fleet.gateways["eu-2"]]]
            for step, processes in enumerate(victims, 1):
                for host in eu, us:
                    register(host, "during", f"during-{step}", f"127.0.7.{step}")
                eu.execute(ADD_MACHINE)
                for each in processes:
                    each.kill()
                eu.execute(ADD_MACHINE)
                addresses = [f"127.0.7.{each + 1}" for each in range(step)]
                await_equal(partial(us.lookup, "during", "eu"), addresses)
                await_equal(partial(eu.lookup, "during", "us"), addresses)
                await_equal(partial(machines, us, "eu"), [1 + 2 * step])
            await_equal(lambda: fleet.gateways["eu-3"].health()["members"], 2)
            set_health(eu, "web", False)
            await_equal(partial(us.lookup, "web", "eu"), [])
        finally:
            stop.set()
        lookups.result()


def datacenters(host: Host) -> list[str]:
    return sorted(json.loads(host.consul("GET", "/v1/catalog/datacenters").ok()))


def test_region_with_the_only_signer_is_retired_after_its_loss(fleet: Fleet) -> None:
    _, us, asia = owners(fleet)
    gateway = fleet.gateways["us-1"]
    lost = ["eu-1", "eu-2", "eu-3"]
    assert "signers only in the regions [eu]" in gateway.try_run("doctor").stdout
    for name in lost:
        fleet.gateways[name].kill()
        fleet.hosts[name].kill()

    def is_removed_but_not_revoked(name: str) -> bool:
        """Is false until the gateway has been declared down."""
        return "ca add-signer" in gateway.run_rejected("node", "remove", name)

    for name in lost:
        await_equal(partial(is_removed_but_not_revoked, name), True)
    gateway.execute("DELETE FROM app_regions WHERE region = 'eu'")
    for host in us, asia:
        await_equal(partial(datacenters, host), ["asia", "us"])
        await_equal(partial(statuses, host), {"us": "current", "asia": "current"})
        await_equal(partial(machines, host, "eu"), [])

    gateway.run("ca", "add-signer", "--ca-key", fleet.gateways["eu-1"].pki / "ca.key")
    for name in lost:
        assert f"revoked {name}" in gateway.run("node", "remove", name)
    await_equal(partial(problems, gateway), set())


def test_renamed_region_is_known_only_by_its_new_name(fleet: Fleet) -> None:
    _, us, asia = owners(fleet)
    gateway = fleet.gateways["asia-1"]

    for host, key in (asia, "discovery.datacenter"), (gateway, "bridge.region"):
        host.stop()
        host.settings[key] = "apac"
        host.start()
    asia.execute("UPDATE discovery_nodes SET datacenter = 'apac' WHERE actor = ''")
    gateway.execute("DELETE FROM app_regions WHERE region = 'asia'")

    await_equal(partial(us.lookup, "web", "apac"), WEB["asia"])
    await_equal(partial(asia.lookup, "web", "us"), WEB["us"])
    await_equal(partial(machines, us, "apac"), [1])
    for host in us, asia:
        await_equal(partial(datacenters, host), ["apac", "us"])
        await_equal(partial(machines, host, "asia"), [])
    await_equal(partial(problems, gateway), set())
