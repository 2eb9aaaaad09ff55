"""The procedures of docs/operations/certificates.md."""

import json
import shutil
import ssl
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack, contextmanager
from datetime import UTC, datetime
from functools import partial
from pathlib import Path
from socket import create_connection
from threading import Event, Lock
from typing import Any

import pytest

from harness import launchers
from harness.application import application
from harness.cluster import SERVICE, Cluster, join_token
from harness.host import API_PORT, Host
from harness.waiting import await_equal, await_true

IDS = "SELECT id FROM items ORDER BY id"
CHECKED_SERVICE = "shop"
UNATTENDED = ("join-token", "create", "--uses", "unlimited", "--replace")


class Load:
    """Writes a row and looks up a service at each host in turn, as clients behind a balancer do."""

    def __init__(self, applications: ExitStack) -> None:
        self._applications = applications
        self.acknowledged: list[int] = []
        self._hosts: list[Host] = []
        self._lock = Lock()

    def add(self, host: Host) -> None:
        """Also gives the host an application, which peers can check while its agent is slow."""
        port = self._applications.enter_context(application(host.ip))
        check = {"HTTP": f"http://{host.ip}:{port}/", "Interval": "5s", "Status": "passing"}
        service = {"Name": CHECKED_SERVICE, "Port": port, "Check": check}
        host.consul("PUT", "/v1/agent/service/register", service).ok()
        hosts = [*self._hosts, host]
        for each in hosts:
            await_equal(partial(missing_at, each, hosts), [])
        with self._lock:
            self._hosts.append(host)

    def drain(self, host: Host) -> None:
        """Returns when no request to the host is in progress."""
        with self._lock:
            self._hosts.remove(host)

    def run(self, stop: Event) -> None:
        while not stop.wait(0.2):
            with self._lock:
                row = len(self.acknowledged)
                host = self._hosts[row % len(self._hosts)]
                try:
                    self._use(host, row)
                except Exception as failure:
                    failure.add_note(f"row {row} on {host.directory.name} at {datetime.now(UTC)}")
                    raise

    def _use(self, host: Host, row: int) -> None:
        host.execute(f"INSERT INTO items (id) VALUES ({row})")
        self.acknowledged.append(row)
        assert missing_at(host, self._hosts) == []


def missing_at(asked: Host, hosts: list[Host]) -> list[Host]:
    found = asked.lookup(CHECKED_SERVICE)
    return [each for each in hosts if each.ip not in found]


@contextmanager
def under_load(cluster: Cluster) -> Iterator[Load]:
    """Fails if a write or a lookup fails, or if an acknowledged write is missing at the end."""
    with ExitStack() as applications, ThreadPoolExecutor(1) as executor:
        load, stop = Load(applications), Event()
        for host in cluster.running:
            load.add(host)
        clients = executor.submit(load.run, stop)
        try:
            yield load
        finally:
            stop.set()
            clients.result()  # A later failure must not hide that of a client.
    assert load.acknowledged
    cluster.await_column(IDS, load.acknowledged)


def status(host: Host) -> dict[str, Any]:
    return dict(json.loads(host.run("ca", "status")))


def names(host: Host, field: str) -> list[str]:
    return sorted(each["name"] for each in status(host)[field])


def roots(host: Host) -> str:
    return (host.pki / "ca.pem").read_text()


def await_rotation(cluster: Cluster, previous: str) -> None:
    """Waits until no running host trusts the previous root."""
    await_true("the rotation", lambda: all(previous not in roots(each) for each in cluster.running))


def take_key_offline(cluster: Cluster, host: Host) -> Path:
    return Path(shutil.move(host.pki / "ca.key", cluster.directory / "ca.key"))


def token_file(cluster: Cluster, name: str, output: str) -> str:
    file = cluster.directory / name
    file.write_text(output)
    return str(file)


def join(cluster: Cluster, name: str, token: str, *options: str) -> Host:
    """Does what a new host's boot script does."""
    host = cluster.new_host(name)
    host.set_up("join", "--token-file", token, *options)
    host.start()
    host.register(SERVICE)
    return host


@pytest.mark.slow
def test_replace_every_host_and_then_the_ca_under_load(cluster: Cluster) -> None:
    first, *others = cluster.create("signer-1", "web-1", "web-2", "web-3")
    for_signers = token_file(cluster, "signers", first.run(*UNATTENDED, "--signer"))
    for_others = token_file(cluster, "others", first.run(*UNATTENDED))
    key = take_key_offline(cluster, first)
    second = join(cluster, "signer-2", for_signers)
    cluster.await_healthy()

    with under_load(cluster) as load:
        for old in first, second, *others:
            load.drain(old)
            cluster_has_its_writes = partial(contains, cluster.running, list(load.acknowledged))
            await_true("the host's writes to spread", cluster_has_its_writes)
            if old is first:
                old.kill()  # Its replacement must wait until the peers have declared it down.
            else:
                old.stop()
            shutil.rmtree(old.data)
            # The tokens have only the first signer's address, so a host asks where the signers are.
            via = [f"--via={each.address}" for each in cluster.running if "signer" in each.name]
            token = for_signers if "signer" in old.name else for_others
            load.add(join(cluster, old.name, token, *via))
            cluster.await_healthy()

        signer = cluster.running[0]
        previous = roots(signer)
        signer.rotate_ca("--ca-key", key)
        await_rotation(cluster, previous)
        cluster.await_healthy()

    final = status(signer)
    assert sorted(each["name"] for each in final["signers"]) == ["signer-1", "signer-2"]
    assert final["behind"] == []
    assert signer.run("node", "list").count('"revoked": true') == 5


def contains(hosts: list[Host], rows: list[int]) -> bool:
    return all(set(rows) <= set(host.column(IDS)) for host in hosts)


@pytest.mark.slow
def test_replace_a_signer_that_0_2_0_has_set_up(cluster: Cluster) -> None:
    a, b = cluster.create("a", "b", launcher=launchers.release("0.2.0"))
    early = cluster.new_host("early")
    rejection = early.run_rejected("join", cluster.token, *early.setup_options())
    assert "runs Verdigris 0.2.0; upgrade it first" in rejection

    cluster.stop()
    a.launcher = b.launcher = launchers.current()
    cluster.start(a, b)
    for_signers = token_file(cluster, "signers", a.run("join-token", "create", "--signer"))
    c = join(cluster, "c", for_signers)
    cluster.await_healthy()

    key = take_key_offline(cluster, a)
    a.kill()
    b.run("node", "renew")  # Its configuration lists only the lost signer.
    b.run("ca", "add-signer", "--ca-key", key)
    c.run("node", "revoke", "a")
    await_equal(partial(names, b, "signers"), ["b", "c"])
    join(cluster, "d", token_file(cluster, "others", b.run("join-token", "create")))
    cluster.await_healthy()


def test_replace_the_ca_while_nodes_are_down(cluster: Cluster) -> None:
    a, b, c = cluster.create("a", "b", "c")
    b.run("ca", "add-signer", "--ca-key", a.pki / "ca.key")
    for_signers = token_file(cluster, "signers", a.run("join-token", "create", "--signer"))
    take_key_offline(cluster, a).unlink()
    b.stop()
    c.stop()
    previous = roots(a)

    a.run("ca", "rotate", "--token-file", for_signers)
    await_rotation(cluster, previous)
    assert names(a, "behind") == ["b", "c"]
    late = cluster.new_host("late")
    assert "new token" in late.run_rejected("join", cluster.token, *late.setup_options())
    for trusted in a.directory / "cluster-ca.pem", a.pki / "ca.pem":  # The previous root, the new.
        context = ssl.create_default_context(cafile=trusted)
        context.wrap_socket(create_connection((a.ip, API_PORT)), server_hostname=a.ip).close()

    # One host runs `join` at boot, with a token of a CA that it does not know yet.
    c.set_up("join", join_token(a.run("join-token", "create")))
    cluster.start(b, c)
    await_rotation(cluster, previous)
    await_equal(partial(names, a, "behind"), [])
    assert "ca add-signer" in b.log.read_text()
    b.run("ca", "add-signer", "--ca-key", a.pki / "ca.key")
    await_equal(partial(names, c, "signers"), ["a", "b"])
