"""The procedures of docs/operations/access.md and console.md, and that for a compromised host."""

import json
import re
from contextlib import closing
from functools import partial
from http.client import HTTPConnection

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


def test_release_0_3_0_rejects_a_user_with_a_policy(cluster: Cluster) -> None:
    new, old = cluster.create("new", "old", launcher=launchers.release("0.3.0"))
    old.launcher = launchers.current()  # The package is upgraded before the node restarts.
    old.run_rejected("user", "add", "early", "--services", "blog")
    old.launcher = launchers.release("0.3.0")
    new.stop()
    new.launcher = launchers.current()
    cluster.start(new)
    token = new.run("user", "add", "blog", "--role", "write", "--register").strip()
    await_equal(partial(old.accepts, token), True)

    new.run("user", "set", "blog", "--services", "blog")
    await_equal(partial(old.accepts, token), False)
    old.run("user", "set", "blog", "--role", "admin", "--all-tables")
    await_equal(lambda: "unknown" in new.run("user", "list", "--changes"), True)
    assert not old.accepts(token)

    old.stop()
    old.launcher = launchers.current()
    cluster.start(old)
    for host in new, old:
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
