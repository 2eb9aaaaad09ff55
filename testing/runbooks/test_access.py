"""The procedures of docs/operations/access.md and console.md, and that for a compromised host."""

import json
import re
from contextlib import closing
from functools import partial
from http.client import HTTPConnection

import pytest

from harness import launchers
from harness.cluster import Cluster
from harness.host import Host
from harness.waiting import await_equal


def revoked(host: Host) -> set[str]:
    """Returns the nodes that a host knows to be revoked."""
    text = host.run("node", "list")
    return set(re.findall(r'"name": "(\w+)"[^}]*"revoked": true', text))


def peers(host: Host) -> int:
    return int(host.health()["members"])


def test_compromised_host_is_shut_out_despite_full_disks(cluster: Cluster) -> None:
    signer, full, stolen, other = cluster.create("signer", "full", "stolen", "other")
    kept, leftover = signer.add_user("kept"), stolen.add_user("leftover")
    for host in signer, full:
        for token in kept, leftover:
            await_equal(partial(host.accepts, token), True)
    full.set_disk_full(True)

    signer.run("node", "revoke", "stolen")
    await_equal(partial(revoked, full), {"stolen"})
    await_equal(partial(peers, stolen), 0)
    changes = signer.run("user", "list", "--changes").splitlines()
    assert {("leftover" in each) for each in changes if "stolen (" in each} == {True}
    signer.run("user", "remove", "leftover")
    await_equal(partial(full.accepts, leftover), False)
    assert full.accepts(kept)

    before = (full.pki / "revoked.pem").read_text()
    full.set_disk_full(False)
    await_equal(lambda: (full.pki / "revoked.pem").read_text() == before, False)

    signer.set_disk_full(True)
    assert "cannot store that yet" in signer.run_rejected("node", "revoke", "other")
    await_equal(partial(revoked, full), {"stolen", "other"})
    await_equal(partial(peers, other), 0)


@pytest.mark.slow
def test_running_node_without_policies_rejects_a_user_with_one(cluster: Cluster) -> None:
    (host,) = cluster.create("a", launcher=launchers.release("0.3.0"))
    host.launcher = launchers.current()  # The package is upgraded before the node restarts.
    host.run_rejected("user", "add", "blog", "--services", "blog")

    host.stop()
    cluster.start(host)
    token = host.run(
        "user", "add", "blog", "--role", "write", "--register", "--services", "blog"
    ).strip()
    await_equal(partial(host.accepts, token), True)
    register = partial(host.consul, "PUT", "/v1/agent/service/register", token=token)
    assert [register({"Name": name}).status for name in ("blog", "payments")] == [200, 403]


def test_console_command_forwards_to_the_node(cluster: Cluster) -> None:
    (host,) = cluster.create("a")
    with host.spawn("console") as console:
        try:
            assert console.stdout
            address = re.findall(r"http://(\S+)/ui", console.stdout.readline())[0]
            headers = {
                "Authorization": f"Bearer {host.admin_token}",
                "Content-Type": "application/json",
                "Origin": f"http://{address}",
            }
            with closing(HTTPConnection(address, timeout=60)) as browser:
                browser.request("POST", "/ui/api/session", "{}", headers)
                assert json.load(browser.getresponse())["role"] == "admin"
        finally:
            console.terminate()

    foreign = cluster.new_host("foreign")
    foreign.set_up("init")
    host.variables["VERDIGRIS_API_CA_FILE"] = str(foreign.pki / "ca.pem")
    assert "cannot connect" in host.run_rejected("console")
