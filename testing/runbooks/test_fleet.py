"""docs/operations/fleet.md: the files of examples/ansible, on hosts that boot from one image."""

import json
import threading
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing
from functools import partial
from pathlib import Path

import dns.message
import dns.query
import dns.rcode
import pytest

from harness.cluster import join_token
from harness.fleet import ImageFleet
from harness.machine import Machine
from harness.network import Network
from harness.waiting import POLL_SECONDS, TIMEOUT_SECONDS, await_equal, await_true

CREATE_TOKEN = "verdigris join-token create --ttl unlimited --uses unlimited --replace"


@pytest.fixture
def fleet(network: Network, tmp_path: Path) -> Iterator[ImageFleet]:
    """The image is taken late: its node has already published the builder's service."""
    with closing(ImageFleet(network, tmp_path)) as created:
        builder = created.boot("builder")
        created.play("image.yml", [builder], [], "--skip-tags", "package")
        builder.run("systemctl restart verdigris.service")
        await_true("the builder's instance", partial(lookup, builder))
        created.take_image(builder)
        yield created


def lookup(host: Machine) -> set[str] | None:
    """Returns the addresses of `web` in a host's DNS, or None while it has no catalog."""
    with host.network.connect(8600) as connection:
        connection.setblocking(False)
        query = dns.message.make_query("web.service.consul", "A")
        response = dns.query.tcp(query, "127.0.0.1", TIMEOUT_SECONDS, sock=connection)
    if response.rcode() == dns.rcode.SERVFAIL:
        return None
    return {str(record) for records in response.answer for record in records}


def await_instances(hosts: list[Machine]) -> None:
    for host in hosts:
        await_equal(partial(lookup, host), {each.ip for each in hosts})


def starts(hosts: list[Machine]) -> list[int]:
    return [host.journal.read_text().count("Agent: ready") for host in hosts]


def running_signers(host: Machine) -> list[str]:
    signers = json.loads(host.run("verdigris ca status"))["signers"]
    return sorted(each["name"] for each in signers if each["up"])


def problems(host: Machine) -> dict[str, str]:
    health = json.loads(host.run("verdigris health"))
    return {each["code"]: each["message"] for each in health["problems"]}


def test_play_changes_nothing_when_it_runs_again_and_repairs_lost_signers(
    fleet: ImageFleet,
) -> None:
    first, second, member = hosts = [fleet.boot(f"web-{number}") for number in (1, 2, 3)]
    fleet.publish(*hosts)

    assert all(fleet.play("site.yml", hosts, [first, second]).values())
    await_instances(hosts)
    assert starts(hosts) == [2, 2, 2]  # the package's node, and the member
    users = member.run("verdigris user list --changes")

    assert fleet.play("site.yml", hosts, [first, second]) == {host.name: 0 for host in hosts}
    assert starts(hosts) == [2, 2, 2]
    await_equal(partial(running_signers, member), ["web-1", "web-2"])
    assert member.run("verdigris user list --changes") == users
    assert member.lines("verdigris query 'SELECT name FROM discovery_nodes'") == [
        host.name for host in hosts
    ]

    # The token has only the first host's address, and the DNS name only that of a mere member.
    first.close()
    fleet.publish(member)
    late = fleet.boot("web-4")
    token = (fleet.example / "secrets/join-token").read_text()
    assert "Joined the cluster" in fleet.run_cloud_init(late, token)
    await_instances([second, member, late])

    second.close()
    for host in member, late:
        message = await_true("the problem", partial(no_signer_message, host))
        assert "(down: web-1, web-2)" in message
        assert "expires in 6 d 23 h" in message
    assert "no signer is up" in member.run("! verdigris doctor")

    fleet.play("site.yml", [member, late], [member])
    for host in member, late:
        await_equal(partial(no_signer_message, host), None)
    assert starts([member, late]) == [2, 2]


def no_signer_message(host: Machine) -> str | None:
    return problems(host).get("no_signer")


class Client:
    """Looks the service up on all serving hosts, again and again, and judges every answer.

    While a host starts or ends, an answer may have its instance or not. Once all hosts agree about
    it, every later answer must agree, also on a new host.
    """

    def __init__(self) -> None:
        self.lookups = 0
        self._lock = threading.Lock()  # held during a round, so that no host ends in it
        self._hosts: list[Machine] = []
        self._has_answered: set[Machine] = set()
        self._required: set[str] = set()
        self._allowed: set[str] = set()
        self.is_stopped = threading.Event()

    def run(self) -> None:
        while not self.is_stopped.wait(POLL_SECONDS):
            with self._lock:
                for host in self._hosts:
                    self._judge(host, lookup(host))

    def _judge(self, host: Machine, answer: set[str] | None) -> None:
        if answer is None:
            assert host not in self._has_answered, f"a lookup failed on {host.name}"
            return
        self._has_answered.add(host)
        self.lookups += 1
        assert self._required <= answer <= self._allowed, (
            f"{host.name} returned {answer}, not between {self._required} and {self._allowed}"
        )

    def expect(self, host: Machine) -> None:
        """Call this before a host joins."""
        with self._lock:
            self._allowed.add(host.ip)

    def add(self, host: Machine) -> None:
        """Call this as soon as a host has joined."""
        with self._lock:
            self._hosts.append(host)
        await_instances(self._hosts)
        with self._lock:
            self._required.add(host.ip)

    def terminate(self, host: Machine, leaves: bool) -> None:
        with self._lock:
            self._hosts.remove(host)
            self._required.remove(host.ip)
        if leaves:
            host.run("verdigris node leave")
        host.close()
        await_instances(self._hosts)
        with self._lock:
            self._allowed.remove(host.ip)


def test_every_host_is_replaced_from_one_image_and_one_token(fleet: ImageFleet) -> None:
    client = Client()
    founder = fleet.boot("web-1")
    founder.run("verdigris init --ttl 1s")
    token = join_token(founder.run(f"{CREATE_TOKEN} --signer"))
    client.expect(founder)
    client.add(founder)
    serving = [founder]

    def launch(name: str) -> None:
        fleet.publish(*serving)
        host = fleet.boot(name)
        client.expect(host)
        fleet.run_cloud_init(host, token)
        client.add(host)
        serving.append(host)

    def terminate_oldest(leaves: bool) -> None:
        assert starts(serving) == [2] * len(serving)
        client.terminate(serving.pop(0), leaves)

    with ThreadPoolExecutor(1) as thread:
        lookups = thread.submit(client.run)
        try:
            launch("web-2")
            launch("web-3")
            launch("web-4")
            terminate_oldest(leaves=False)
            launch("web-5")
            terminate_oldest(leaves=True)
            terminate_oldest(leaves=False)
            launch("web-1")
        finally:
            client.is_stopped.set()
        lookups.result()

    print(f"{client.lookups} lookups")
    assert client.lookups > 0
    assert not [host.name for host in serving if "two copies" in host.journal.read_text()]
    assert starts(serving) == [2, 2, 2]
    for host in serving:
        await_equal(partial(running_signers, host), ["web-1", "web-4", "web-5"])
        await_equal(partial(problems, host), {})


@pytest.mark.slow
def test_signer_that_boots_with_a_new_address_stays_a_signer(fleet: ImageFleet) -> None:
    first, second = fleet.boot("first"), fleet.boot("second")
    first.run("verdigris init --ttl 1s")
    token = join_token(first.run(f"{CREATE_TOKEN} --signer"))
    fleet.publish(first)
    fleet.run_cloud_init(second, token)
    await_equal(partial(running_signers, first), ["first", "second"])
    fleet.take_image(second)

    moved = fleet.boot("second")
    fleet.run_cloud_init(moved, token)

    await_instances([first, moved])
    await_equal(partial(running_signers, first), ["first", "second"])


@pytest.mark.slow
def test_copies_of_a_member_join_under_their_own_names_but_not_those_of_a_signer(
    fleet: ImageFleet,
) -> None:
    signer, original = fleet.boot("signer"), fleet.boot("original")
    signer.run("verdigris init --ttl 1s")
    token = join_token(signer.run(CREATE_TOKEN))
    fleet.publish(signer)
    fleet.run_cloud_init(original, token)
    await_instances([signer, original])
    fleet.take_image(original)

    copies = [fleet.boot(name) for name in ("one", "two")]
    for host in copies:
        assert "had the files of the node original" in fleet.run_cloud_init(host, token)
        assert "Nothing changed." in fleet.run_cloud_init(host, token)

    await_instances([signer, *copies])
    assert [host.run("verdigris query 'SELECT 1'") for host in copies] == ["1\n"] * 2
    assert len({host.run("cat /var/lib/verdigris/pki/admin-token") for host in copies}) == 2
    assert '"revoked": true' not in signer.run("verdigris node list")
    assert starts([signer, *copies]) == [2, 1, 1]

    fleet.take_image(signer)
    copy = fleet.boot("three")
    for command in f"join {token}", "init --if-needed":
        assert "has the keys of the node signer" in copy.run(f"! verdigris {command} 2>&1")
