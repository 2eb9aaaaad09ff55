"""docs/reference/regions.md: split a running cluster."""

import shutil
from functools import partial

import pytest

from harness.cluster import join_token
from harness.host import Host
from harness.regions import register, start_cluster, temporary_fleet
from harness.waiting import await_equal


@pytest.mark.slow
def test_lookups_by_datacenter_work_while_its_hosts_move_to_a_new_region() -> None:
    with temporary_fleet() as fleet:
        eu, first, second, new = map(fleet.add_host, ("eu-1", "us-1", "us-2", "us-new"))
        start_cluster([eu, first, second])
        for host in eu, first, second:
            register(host, "web", "web", host.ip)
        await_equal(partial(eu.lookup, "web", "us"), [first.ip, second.ip])

        start_cluster([new])
        fleet.start_gateways("eu-1", "us-new")
        await_equal(partial(new.lookup, "web", "eu"), [eu.ip])
        token = join_token(new.run("join-token", "create", "--uses", "2"))

        first.run("node", "leave")
        rejoin(first, token)
        await_equal(partial(eu.lookup, "web", "us"), [second.ip])
        await_equal(partial(first.lookup, "web"), [first.ip])
        await_equal(partial(first.lookup, "web", "eu"), [eu.ip])

        second.run("node", "leave")
        await_equal(partial(eu.lookup, "web", "us"), [first.ip])
        rejoin(second, token)
        await_equal(partial(eu.lookup, "web", "us"), [first.ip, second.ip])


def rejoin(host: Host, token: str) -> None:
    host.stop()
    shutil.rmtree(host.pki)
    for file in host.data.glob("state.db*"):
        file.unlink()
    host.run("join", token, *host.setup_options())
    host.start()
    await_equal(lambda: host.consul("GET", "/v1/catalog/nodes").status, 200)
    register(host, "web", "web", host.ip)
