"""docs/operations/cluster.md and certificates.md: hosts that recover without a person."""

import json
import signal
import subprocess
import time

import pytest

from harness.cluster import SERVICE, Cluster, join_token
from harness.host import Host
from harness.waiting import await_equal, await_true


@pytest.mark.slow
def test_running_node_replaces_an_expired_certificate_unless_it_was_revoked(
    cluster: Cluster,
) -> None:
    a, b, c = (cluster.new_host(name) for name in "abc")
    a.settings["pki.certificate_lifetime_secs"] = "20"
    token = cluster.directory / "token"
    token.write_text(a.set_up("init"), encoding="utf-16")
    a.start()
    for host in b, c:
        host.settings["pki.join_token_file"] = str(token)
        host.set_up("join", "--token-file", str(token))
        host.start()
    c.stop()
    a.run("node", "revoke", "c")
    a.stop()

    def has_expired(host: Host) -> bool:
        check = ["openssl", "x509", "-checkend", "0", "-in", str(host.pki / "node.pem")]
        return subprocess.run(check, capture_output=True, check=False).returncode != 0

    await_true("the certificates to expire", lambda: has_expired(b) and has_expired(c))
    del a.settings["pki.certificate_lifetime_secs"]
    a.start()
    await_true("a new certificate", lambda: not has_expired(b))
    for host in a, b:
        host.register(SERVICE)
    cluster.await_healthy()

    assert "was revoked" in c.run_rejected("join", join_token(token.read_text("utf-16")))
    assert "was revoked" in c.run_rejected("agent")
    assert has_expired(c)


@pytest.mark.slow
def test_host_with_another_address_joins_again_with_an_ordinary_token(cluster: Cluster) -> None:
    cluster.create("a")
    b = cluster.new_host("b")
    lost = "192.0.2.77:18787"
    options = [lost if each == b.address else each for each in b.setup_options()]
    b.run("join", cluster.token, *options)
    # As if the host had had that address.
    config = b.config.read_text().replace(f'external_addr = "{lost}"', "")
    b.config.write_text(config.replace("0.0.0.0:18787", lost))

    assert "no longer has the address 192.0.2.77" in b.run_rejected("join", "--no-start")
    b.set_up("join", cluster.token)
    b.start()
    b.register(SERVICE)

    cluster.await_healthy()


@pytest.mark.slow
def test_hosts_that_missed_a_rotation_together_return_promptly(cluster: Cluster) -> None:
    a, *others = cluster.create("a", "b", "c")
    for host in others:
        host.send_signal(signal.SIGSTOP)
    await_equal(lambda: a.health()["members"], 0)
    await_true("the rotation", lambda: a.try_run("ca", "rotate").returncode == 0)
    await_equal(lambda: json.loads(a.run("ca", "status"))["rotating"], False)

    start = time.monotonic()
    for host in others:
        host.send_signal(signal.SIGCONT)
    await_equal(lambda: a.health()["members"], 2)
    print(f"returned after {time.monotonic() - start:.0f} s")
    assert time.monotonic() - start < 120  # The periodic request comes after five minutes.
