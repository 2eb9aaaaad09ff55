"""Three Consul servers and a client, with TLS, ACLs and a recursor, move there and back."""

import base64
import itertools
import json
import re
import socketserver
import ssl
import struct
import subprocess
import threading
import time
from collections.abc import Iterator
from contextlib import contextmanager
from datetime import datetime
from functools import partial
from http.client import HTTPException
from pathlib import Path

import pytest

from discovery.support import tools
from discovery.support.moving import (
    DNS_PORT,
    HTTP_PORT,
    HTTPS_PORT,
    NODE_HTTP_PORT,
    Host,
    datacenter,
)
from discovery.support.observer import Observer, resolve
from discovery.test_take_over import Questions, await_answers
from harness.processes import Process
from harness.waiting import await_equal, await_true
from harness.web import request, tls_context

pytestmark = [pytest.mark.verdigris_only, pytest.mark.slow]

CA = "consul-agent-ca.pem"
CERTIFICATE = "dc1-server-consul-0.pem"
KEY = "dc1-server-consul-0-key.pem"


class Recursor(socketserver.DatagramRequestHandler):
    def handle(self) -> None:
        query = self.rfile.read()
        question = query[12 : query.index(0, 12) + 5]
        record = struct.pack("!3HIH4B", 0xC00C, 1, 1, 5, 4, 127, 0, 0, 9)
        self.wfile.write(query[:2] + struct.pack("!5H", 0x8180, 1, 1, 0, 0) + question + record)


@contextmanager
def recursor() -> Iterator[int]:
    with socketserver.UDPServer(("127.0.0.1", 0), Recursor) as server:
        threading.Thread(target=server.serve_forever).start()
        try:
            yield server.server_address[1]
        finally:
            server.shutdown()


def create_certificates(directory: Path) -> Path:
    directory.mkdir()
    for command in "ca create", "cert create -server":
        subprocess.run([tools.conda("consul"), "tls", *command.split()], cwd=directory, check=True)
    return directory


def client_context(trusted: Path, own: Path | None) -> ssl.SSLContext:
    context = tls_context(trusted / CA)
    context.check_hostname = False
    if own:
        context.load_cert_chain(own / CERTIFICATE, own / KEY)
    return context


def secure(pki: Path, recursor_port: int, host: Host) -> None:
    """The client agent, d, has no plain HTTP."""
    host.is_server = host.name != "d"
    settings = {
        "server": host.is_server,
        "performance": {"raft_multiplier": 5},
        "ports": {"https": HTTPS_PORT, "http": HTTP_PORT if host.is_server else -1},
        "limits": {"https_handshake_timeout": "2m", "rpc_handshake_timeout": "2m"},
        "ca_file": str(pki / CA),
        "cert_file": str(pki / CERTIFICATE),
        "key_file": str(pki / KEY),
        "verify_incoming": True,
        "verify_outgoing": True,
        "recursors": [f"127.0.0.1:{recursor_port}"],
        # Consul sends at most three records over UDP.
        "service": {"name": "db" if host.name == "a" else "web", "port": 80},
    }
    host.define("secure.json", json.dumps(settings))
    host.tls = client_context(pki, pki)
    host.variables |= {
        "CONSUL_HTTP_ADDR": f"https://{host.ip}:{HTTPS_PORT}",
        "CONSUL_TLS_SERVER_NAME": "server.dc1.consul",
        "CONSUL_CACERT": str(pki / CA),
        "CONSUL_CLIENT_CERT": str(pki / CERTIFICATE),
        "CONSUL_CLIENT_KEY": str(pki / KEY),
    }


class Writes:
    """Records when each write was acknowledged."""

    def __init__(self) -> None:
        self.numbers = itertools.count()
        self.counting = threading.Lock()
        self.keys: list[tuple[float, str]] = []
        self.counts: list[tuple[float, int]] = []

    def add_key(self, host: Host) -> None:
        key = f"log/{host.name}{next(self.numbers)}"
        if host.call(f"kv/{key}", "PUT", b"1").status == 200:
            self.keys.append((time.time(), key))

    def count_in_consul(self, host: Host) -> None:
        with self.counting:
            number = next(self.numbers)
            if host.call("kv/count?verdigris-only-consul", "PUT", number).status == 200:
                self.counts.append((time.time(), number))

    def missing(self, host: Host, before: float) -> set[str]:
        entries = host.call("kv/?recurse").json()
        values = {each["Key"]: int(base64.b64decode(each["Value"])) for each in entries}
        lost = {f"count {n}" for at, n in self.counts if at < before and n > values["count"]}
        return lost | {key for at, key in self.keys if at < before and key not in values}


def is_admitted(host: Host, context: ssl.SSLContext) -> bool:
    try:
        request(HTTPS_PORT, "GET", "/v1/status/leader", host=host.ip, tls=context)
    except OSError, HTTPException:
        return False
    return True


def read_key(host: Host, port: int) -> str:
    response = host.call("kv/fixed?raw", port=port)
    # A Consul without a leader cannot resolve tokens either.
    if response.status >= 500 or response.status == 403:
        raise OSError(response.text)
    return response.text


def prompted(hosts: list[Host], step: str, *options: str) -> list[Process]:
    """Returns take-overs that all wait for the operator."""
    arguments = ["consul", "take-over", *options, "--consul-config"]
    commands = [
        each.start(each.node.command(*arguments, each.consul_config), step, each.variables)
        for each in hosts
    ]
    for command in commands:
        command.await_output("the Consul agent now")
    return commands


def move(hosts: list[Host], writes: Writes, step: str) -> None:
    commands = prompted(hosts, step)
    asked, written = time.time(), len(writes.counts)
    await_true("writes while the commands wait", lambda: len(writes.counts) > written + 10)
    for host in hosts:
        host.consul.stop()
    ends = []
    for command in commands:
        assert command.wait() == 0, command.log.read_text()
        [(end, window)] = re.findall(r"keys until (\S+), (\d+ ms)", command.log.read_text())
        print(f"{step}: window of {window}")
        ends.append(datetime.fromisoformat(end).timestamp())
    assert min(ends) > asked
    for host in hosts:
        assert host.is_verdigris()
        await_equal(partial(writes.missing, host, min(ends)), set())


def move_back(hosts: list[Host]) -> None:
    commands = prompted(hosts, "undo", "--undo")
    for host in hosts:
        host.start_consul()
    for host, command in zip(hosts, commands, strict=True):
        assert command.wait() == 0, command.log.read_text()
        assert not host.is_verdigris()


def test_no_key_is_lost_and_no_further_client_is_admitted(directory: Path) -> None:
    pki, foreign = (create_certificates(directory / name) for name in ("pki", "foreign"))
    with recursor() as port, datacenter(directory, "abcd", partial(secure, pki, port)) as hosts:
        a, b, c, d = hosts
        a.write("kv/fixed", b"7")
        token = a.set_up("init").split("--from-consul ")[1].split()[0]
        for host in b, c, d:
            host.set_up("join", token)
        await_equal(lambda: a.call("operator/raft/configuration").text.count('"Voter":true'), 3)

        writes = Writes()
        questions: Questions = {
            "counter": (partial(writes.count_in_consul, c), None),
            "HTTP": (partial(read_key, a, HTTP_PORT), "7"),
            "own port": (lambda: d.call("kv/fixed", port=NODE_HTTP_PORT).status == 200, False),
            "no certificate": (partial(is_admitted, d, client_context(pki, None)), False),
            "other CA": (partial(is_admitted, b, client_context(pki, foreign)), False),
        }
        for host in c, d:
            lookup = partial(resolve, host.ip, DNS_PORT)
            questions |= {
                f"writer on {host.name}": (partial(writes.add_key, host), None),
                f"HTTPS on {host.name}": (partial(read_key, host, HTTPS_PORT), "7"),
                f"recursor of {host.name}": (partial(lookup, "db.example.test"), ["127.0.0.9"]),
            }
        web = partial(resolve, d.ip, DNS_PORT, "web.service.consul")
        questions["DNS"] = (web, [b.ip, c.ip, d.ip])
        a.verdigris("consul", "import")
        await_answers(questions)

        with Observer(questions, interval_seconds=1) as observer:
            for observer.step, group in ("client", [d]), ("servers", [a, b, c]):
                move(group, writes, observer.step)
                await_answers(questions)
            for observer.step, group in ("servers return", [a, b, c]), ("client returns", [d]):
                move_back(group)
                await_answers(questions)
            assert writes.missing(a, time.time()) == set()

            observer.step = "finish"
            move([d], writes, observer.step)
            d.verdigris("consul", "finish")
            await_answers(questions)

        assert sorted(observer.wrong_answers) == []
        print(f"{len(writes.keys)} keys; longest silence: {observer.longest_silence}")
        copies = (d.directory / "data/pki").glob("consul-*")
        assert [each.name for each in copies] == ["consul-default-token"]
