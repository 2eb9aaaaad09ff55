"""docs/operations/recovery.md: recover from the loss of all hosts."""

import json
import shutil
from functools import partial

import pytest

from harness.cluster import SERVICE, Cluster, join_token
from harness.waiting import await_equal


@pytest.mark.slow
@pytest.mark.parametrize("key", ["first", "rotated", "lost"])
def test_init_and_join_recover_the_cluster(cluster: Cluster, key: str) -> None:
    a, b = cluster.create("a", "b")
    saved_key, backup = cluster.directory / "ca.key", cluster.directory / "backup.db"
    first_key = shutil.copy(a.pki / "ca.key", cluster.directory / "first.key")
    if key == "rotated":
        a.rotate_ca()
        await_equal(lambda: json.loads(a.run("ca", "status"))["rotating"], False)
    a.execute("INSERT INTO items VALUES (1, 'one')")
    external = {"Node": "saas", "Address": "192.0.2.9", "Service": {"Service": "billing"}}
    a.consul("PUT", "/v1/catalog/register", external).ok()
    user = a.add_user("ann")
    unlimited = join_token(a.run("join-token", "create", "--uses", "unlimited"))
    await_equal(lambda: b.column("SELECT count(*) FROM discovery_nodes"), [3])
    a.run("backup", backup)
    shutil.copy(a.pki / "ca.key", saved_key)
    a.kill()
    b.kill()

    new_a, new_b = cluster.new_host("a"), cluster.new_host("b")
    init = ["init", "--restore", str(backup)]
    if key == "rotated":
        wrong = new_a.run_rejected(*init, "--ca-key", first_key, *new_a.setup_options())
        assert "not that of the CA" in wrong
    if key != "lost":
        init += ["--ca-key", str(saved_key)]
    assert "ann" in new_a.run_rejected(*init, *new_a.setup_options())
    assert not new_a.database.exists()
    token = join_token(new_a.set_up(*init, "--unverified-users", "keep"))
    new_a.start()

    earlier_token = ("join", unlimited, "--via", new_a.address, "--timeout")
    if key == "lost":
        assert "could not join" in new_b.run_rejected(*earlier_token, "5s", *new_b.setup_options())
        new_b.set_up("join", token)
    else:
        new_b.set_up(*earlier_token, "2m")
    new_b.start()
    for host in new_a, new_b:
        host.register(SERVICE)

    cluster.await_healthy()
    cluster.await_column("SELECT name FROM items", ["one"])
    await_equal(partial(new_b.lookup, "billing"), ["192.0.2.9"])
    await_equal(partial(new_b.accepts, user), True)
    assert len(json.loads(new_a.run("ca", "status"))["signers"]) == 1
    nodes = new_a.run("node", "list")
    assert new_b.address in nodes
    assert b.address not in nodes

    if key != "lost":
        b.settings["pki.signer"] = new_a.address
        b.launch()
        await_equal(lambda: "was revoked" in str(b.health()["problems"]), True)
        # The harness verifies the new host with the certificate that clients already have.
        new_b.pki = b.pki
        assert new_b.api("POST", "/v1/queries", "SELECT 1", user).status == 200
