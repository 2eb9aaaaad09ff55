"""One node with an operator's certificates on every listener, its own CA store and a hosts file."""

import json
import select
import socket
import ssl
import struct
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path

import pytest

from harness.addresses import reserve_port
from harness.certificates import Certificate, generate_certificate
from harness.plain import PlainNode
from harness.processes import output
from harness.waiting import TIMEOUT_SECONDS, await_equal, await_true
from harness.web import request
from harness.workspaces import workspace

CONSUL, POSTGRES, XDS = "discovery.consul_api_mtls", "api.pg.tls", "discovery.xds_tls"
API, METRICS = "api.tls", "telemetry.prometheus.tls"
POSTGRES_SSL_REQUEST = struct.pack("!IHH", 8, 1234, 5679)


@dataclass
class Setup:
    node: PlainNode
    files: Path
    ports: dict[str, int]  # by the table that configures TLS
    plain_consul_port: int

    def register_check(self, name: str, **probe: object) -> None:
        check = {"Name": name, "Interval": "1s", **probe}
        request(self.plain_consul_port, "PUT", "/v1/agent/check/register", check).ok()

    def check_output(self, name: str) -> str:
        checks = request(self.plain_consul_port, "GET", "/v1/agent/checks").ok()
        return str(json.loads(checks)[name]["Output"])

    def handshake(self, listener: str, context: ssl.SSLContext) -> None:
        """Uses TLS 1.2, in which a rejection is part of the handshake."""
        context.maximum_version = ssl.TLSVersion.TLSv1_2
        context.set_alpn_protocols(["h2", "http/1.1", "postgresql"])
        with socket.create_connection(("127.0.0.1", self.ports[listener])) as connection:
            if listener == POSTGRES:
                connection.sendall(POSTGRES_SSL_REQUEST)
                assert connection.recv(1) == b"S"
            context.wrap_socket(connection, server_hostname="127.0.0.1").close()

    def client(self, name: str) -> ssl.SSLContext:
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
        context.load_verify_locations(self.files / "ca.pem")
        context.load_cert_chain(self.files / f"{name}.pem", self.files / f"{name}.key")
        return context


def issue(directory: Path, name: str, issuer: str, extensions: str, days: int = 2) -> None:
    """Writes NAME.key, and NAME.pem with the whole chain. With 0 days, it expires at once."""
    (directory / "extensions").write_text(extensions)
    key = f"-newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout {name}.key"
    signer = f"-CA {issuer}.pem -CAkey {issuer}.key -days {days} -extfile extensions"
    output(f"openssl req -new {key} -subj /CN={name} -out request".split(), cwd=directory)
    output(f"openssl x509 -req -in request {signer} -out {name}.pem".split(), cwd=directory)
    with (directory / f"{name}.pem").open("a") as chain:
        chain.write((directory / f"{issuer}.pem").read_text())


@pytest.fixture(scope="module")
def own() -> Iterator[Setup]:
    with workspace("certificates") as files, PlainNode(files / "a") as node:
        server = generate_certificate(files)
        issue(files, "servers", "ca", "basicConstraints=CA:TRUE\nextendedKeyUsage=serverAuth")
        issue(files, "alice", "ca", "extendedKeyUsage=clientAuth")
        issue(files, "bob", "servers", "extendedKeyUsage=clientAuth")
        (files / "hosts").write_text("127.0.0.1 localhost\n")
        ports = {each: reserve_port() for each in (CONSUL, POSTGRES, XDS, METRICS)}
        setup = Setup(node, files, ports | {API: node.api_port}, reserve_port())
        node.configure(settings(setup, server))
        node.variables["SSL_CERT_FILE"] = str(server.ca)
        node.variables["JDK_JAVA_OPTIONS"] = f"-Djdk.net.hosts.file={files}/hosts"
        node.start()
        yield setup


def settings(setup: Setup, server: Certificate) -> str:
    lines = [
        f'api.pg.bind_addr = "127.0.0.1:{setup.ports[POSTGRES]}"',
        f'telemetry.prometheus.bind_addr = "127.0.0.1:{setup.ports[METRICS]}"',
        f'discovery.xds_addr = "127.0.0.1:{setup.ports[XDS]}"',
        f'discovery.consul_api_mtls.addr = "127.0.0.1:{setup.ports[CONSUL]}"',
        f'discovery.consul_api_addr = "127.0.0.1:{setup.plain_consul_port}"',
        'discovery.node_name = "a"',
        "discovery.dns_addr = []",
    ]
    for each in setup.ports:
        lines += [f'{each}.cert_file = "{server.chain}"', f'{each}.key_file = "{server.key}"']
    lines += [f'{each}.ca_file = "{server.ca}"' for each in (CONSUL, POSTGRES, XDS, API)]
    return "\n".join(lines)


@pytest.mark.parametrize("listener", [CONSUL, POSTGRES, XDS])
def test_client_of_a_ca_for_servers_is_rejected_and_logged(own: Setup, listener: str) -> None:
    own.handshake(listener, own.client("alice"))
    with pytest.raises((ssl.SSLError, ConnectionError)):
        own.handshake(listener, own.client("bob"))
    line = f"certificate-refused listener={listener} from=127.0.0.1 subject=CN=bob"
    await_true(line, lambda: line in own.node.log.read_text())


@pytest.mark.parametrize("listener", [API, METRICS])
def test_handshake_without_a_common_cipher_is_logged(own: Setup, listener: str) -> None:
    context = own.client("alice")
    context.set_ciphers("aRSA")
    with pytest.raises((ssl.SSLError, ConnectionError)):
        own.handshake(listener, context)
    line = f"TLS handshake failed listener={listener} from=127.0.0.1"
    await_true(line, lambda: line in own.node.log.read_text())


def test_check_trusts_the_ca_store_of_the_host(own: Setup) -> None:
    own.register_check("private", TCP=f"127.0.0.1:{own.ports[API]}", TCPUseTLS=True, Timeout="2m")
    assert "Success" in await_true("a result", lambda: own.check_output("private"))


def test_check_follows_a_name_that_moves(own: Setup) -> None:
    """Counts probes instead of seconds, so that a slow machine cannot fail it."""
    hosts = own.files / "hosts"
    port = reserve_port()
    with (
        socket.create_server(("127.0.0.1", port)) as old,
        socket.create_server(("127.0.0.2", port)) as new,
    ):

        def next_probed() -> socket.socket:
            ready, _, _ = select.select([old, new], [], [], TIMEOUT_SECONDS)
            ready[0].accept()[0].close()
            return ready[0]

        hosts.write_text("127.0.0.1 localhost app.test\n")
        own.register_check("moving", TCP=f"app.test:{port}")
        assert next_probed() is old
        hosts.write_text("127.0.0.1 localhost\n127.0.0.2 app.test\n")
        assert any(next_probed() is new for _ in range(5))
        request(own.plain_consul_port, "PUT", "/v1/agent/check/deregister/moving").ok()


def test_expired_certificate_is_a_problem_of_each_listener_until_it_is_replaced(own: Setup) -> None:
    def reported() -> set[str]:
        health = own.node.run("health")
        return {each for each in own.ports if f"{each} for CN=server expired" in health}

    issue(own.files, "server", "ca", "subjectAltName=IP:127.0.0.1", days=0)
    await_equal(reported, set(own.ports))
    findings = own.node.run_rejected("doctor")
    assert [findings.count(f"{each} for CN=server expired") for each in own.ports] == [1] * 5

    issue(own.files, "server", "ca", "subjectAltName=IP:127.0.0.1")
    await_equal(reported, set())
