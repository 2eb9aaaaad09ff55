"""docs/reference/lifecycle.md: a restart costs no lookup, and listeners follow their addresses."""

import json
import os
import select
import signal
import socket
import subprocess
import threading
from collections.abc import Callable, Iterator
from concurrent.futures import Future, ThreadPoolExecutor
from contextlib import closing, contextmanager
from http.client import HTTPConnection
from pathlib import Path
from subprocess import PIPE, STDOUT

import dns.message
import psycopg
import pytest

from harness import launchers
from harness.addresses import reserve_subnet
from harness.host import API_PORT, CONSUL_PORT, DNS_PORT, GOSSIP_PORT, POSTGRES_PORT
from harness.systemd import Service
from harness.waiting import TIMEOUT_SECONDS, await_equal, await_true

SUBNET = reserve_subnet()
FIRST, SECOND, DEAD = (f"{SUBNET}.{number}" for number in (1, 2, 3))
INSTANCE = "198.51.100.1"
# A resolver waits for 5 s, but an overloaded CI machine may take longer than that to start a node.
ANSWER_SECONDS = 60 if os.getenv("CI") else 5


def configure(directory: Path, dns_ip: str = FIRST, consul_ip: str = FIRST, more: str = "") -> None:
    (directory / "config.toml").write_text(f"""
        db.path = "{directory}/state.db"
        admin.uds_path = "{directory}/admin.sock"
        api.bind_addr = "{FIRST}:{API_PORT}"
        gossip.bind_addr = "{FIRST}:{GOSSIP_PORT}"
        gossip.plaintext = true
        discovery.node_name = "a"
        discovery.dns_addr = "{dns_ip}:{DNS_PORT}"
        discovery.consul_api_addr = "{consul_ip}:{CONSUL_PORT}"
        {more}
        [[discovery.services]]
        name = "web"
        address = "{INSTANCE}"
    """)


def verdigris(directory: Path, *arguments: str) -> list[str | Path]:
    return [launchers.current(), *arguments, "--config", directory / "config.toml"]


@pytest.fixture
def service(tmp_path: Path) -> Iterator[Service]:
    configure(tmp_path)
    with closing(Service(verdigris(tmp_path, "agent"), tmp_path)) as created:
        yield created


def lookup(ip: str = FIRST) -> bool:
    """Sends one datagram. The connected socket also notices if the kernel refuses it."""
    with socket.socket(type=socket.SOCK_DGRAM) as client:
        client.settimeout(ANSWER_SECONDS)
        client.connect((ip, DNS_PORT))
        client.send(dns.message.make_query("web.service.consul", "A").to_wire())
        return INSTANCE in str(dns.message.from_wire(client.recv(4096)))


def status(ip: str, port: int, path: str) -> int:
    with closing(HTTPConnection(ip, port, timeout=TIMEOUT_SECONDS)) as connection:
        connection.request("GET", path)
        return connection.getresponse().status


def consul_lookup(ip: str = FIRST) -> bool:
    return status(ip, CONSUL_PORT, "/v1/health/service/web") == 200


def kv_lookup() -> bool:
    return status(FIRST, CONSUL_PORT, "/v1/kv/absent") == 404


def is_live() -> bool:
    return status(FIRST, API_PORT, "/v1/health/live") == 200


def is_refused(ip: str, port: int) -> bool:
    with socket.socket() as client:
        return client.connect_ex((ip, port)) != 0


@contextmanager
def requests(send: Callable[[], bool], per_second: int) -> Iterator[list[Future[bool]]]:
    """Sends requests at a steady rate, without waiting for the earlier ones."""
    sent: list[Future[bool]] = []
    done = threading.Event()
    with ThreadPoolExecutor(max_workers=1000) as clients:

        def send_all() -> None:
            while not done.wait(1 / per_second):
                sent.append(clients.submit(send))

        sender = threading.Thread(target=send_all)
        sender.start()
        try:
            yield sent
        finally:
            done.set()
            sender.join()


def failures(sent: list[Future[bool]]) -> list[object]:
    return [each.exception() or "wrong" for each in sent if each.exception() or not each.result()]


@pytest.mark.parametrize("end", [signal.SIGTERM, signal.SIGKILL], ids=["restart", "crash"])
def test_no_request_fails_while_the_node_restarts(service: Service, end: int) -> None:
    service.start()
    assert lookup()
    with (
        requests(lookup, 100) as lookups,
        requests(consul_lookup, 10) as consul_lookups,
        requests(kv_lookup, 10) as kv_lookups,
        requests(is_live, 10) as probes,
    ):
        await_true("requests", lambda: len(probes) >= 5)
        service.stop(end)
        service.start()
        assert lookup()

    for sent in lookups, consul_lookups, kv_lookups, probes:
        # A killed process may have read a request.
        assert len(failures(sent)) <= (end == signal.SIGKILL), failures(sent)


def send(port: int, request: bytes) -> socket.socket:
    client = socket.create_connection((FIRST, port), TIMEOUT_SECONDS)
    client.sendall(request)
    return client


def http1(line: str, body: bytes) -> bytes:
    headers = f"host: {FIRST}\r\ncontent-type: application/json\r\ncontent-length: {len(body)}"
    return f"{line} HTTP/1.1\r\n{headers}\r\n\r\n".encode() + body


def http2_transaction(body: bytes, *, is_cancelled: bool) -> bytes:
    """Returns the preface and the frames SETTINGS, HEADERS, DATA and RST_STREAM of RFC 9113."""

    def frame(kind: int, flags: int, stream: int, payload: bytes) -> bytes:
        return len(payload).to_bytes(3) + bytes([kind, flags]) + stream.to_bytes(4) + payload

    fields = {":method": "POST", ":scheme": "http", ":path": "/v1/transactions"}
    fields |= {":authority": FIRST, "content-type": "application/json"}
    head = "".join(f"\0{len(name):c}{name}{len(text):c}{text}" for name, text in fields.items())
    frames = frame(4, 0, 0, b"") + frame(1, 4, 1, head.encode()) + frame(0, 1, 1, body)
    cancellation = frame(3, 0, 1, (8).to_bytes(4)) if is_cancelled else b""
    return b"PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n" + frames + cancellation


def test_write_is_dropped_if_its_client_left_during_a_restart_or_pause(
    service: Service, tmp_path: Path
) -> None:
    (tmp_path / "t.sql").write_text("CREATE TABLE t (name TEXT NOT NULL PRIMARY KEY);")
    configure(tmp_path, more=f'db.schema_paths = ["{tmp_path}/t.sql"]')

    def insert(name: str, padding: int = 0) -> bytes:
        return json.dumps([f"INSERT INTO t VALUES ('{name}')" + " " * padding]).encode()

    def write_in_all_ways(name: str) -> Iterator[socket.socket]:
        for size in 1, 400_000:  # The second is larger than the socket's receive buffer.
            yield send(CONSUL_PORT, http1(f"PUT /v1/kv/{name}-{size}", b"x" * size))
            yield send(API_PORT, http1("POST /v1/transactions", insert(f"{name}-{size}", size)))
        yield send(API_PORT, http2_transaction(insert(f"{name}-h2"), is_cancelled=False))

    def stored() -> str:
        with closing(HTTPConnection(FIRST, CONSUL_PORT, timeout=TIMEOUT_SECONDS)) as consul:
            consul.request("GET", "/v1/kv/?keys")
            keys = consul.getresponse().read().decode()
        query = verdigris(tmp_path, "query", "SELECT name FROM t")
        return keys + subprocess.check_output(query, text=True)

    def check(outage: str, resume: Callable[[], None]) -> None:
        leaving = list(write_in_all_ways(f"left-{outage}"))
        assert not select.select(leaving, [], [], 2)[0], "the clients must time out"
        for each in leaving:
            each.close()
        cancelled = send(API_PORT, http2_transaction(insert("left-stream"), is_cancelled=True))
        waiting = list(write_in_all_ways(f"waited-{outage}"))
        resume()
        await_equal(lambda: stored().count(f"waited-{outage}"), len(waiting))
        assert "left" not in stored()
        for each in cancelled, *waiting:
            each.close()

    service.start()
    service.stop(signal.SIGTERM)
    check("restart", service.start)
    service.process.send_signal(signal.SIGSTOP)
    os.waitpid(service.process.pid, os.WUNTRACED)
    check("pause", lambda: service.process.send_signal(signal.SIGCONT))


def test_postgres_statement_is_dropped_if_its_client_left_during_a_pause(
    service: Service, tmp_path: Path
) -> None:
    configure(tmp_path, more=f'api.pg = {{ addr = "{FIRST}:{POSTGRES_PORT}", trust = true }}')
    service.start()
    address = f"host={FIRST} port={POSTGRES_PORT} dbname=verdigris"
    leaving, waiting = (psycopg.connect(address, autocommit=True) for _ in range(2))
    waiting.execute("CREATE TABLE t (name TEXT NOT NULL PRIMARY KEY)")
    leaving.execute("SELECT pg_advisory_lock(1)")

    service.process.send_signal(signal.SIGSTOP)
    os.waitpid(service.process.pid, os.WUNTRACED)
    leaving.pgconn.send_query(b"INSERT INTO t VALUES ('left')")
    waiting.pgconn.send_query(b"INSERT INTO t VALUES ('waited')")
    assert not select.select([leaving], [], [], 2)[0], "the client must time out"
    leaving.close()
    service.process.send_signal(signal.SIGCONT)

    with waiting:
        while waiting.pgconn.get_result():
            pass
        waiting.execute("SELECT pg_advisory_lock(1)")  # Returns when the other session has ended.
        assert waiting.execute("SELECT name FROM t").fetchall() == [("waited",)]


@pytest.mark.parametrize(
    "unit", ["verdigris", pytest.param("verdigris-gateway", marks=pytest.mark.slow)]
)
def test_unit_releases_the_sockets_only_after_a_failed_start(service: Service, unit: str) -> None:
    service.start()
    service.stop(signal.SIGKILL)
    assert not service.run_stop_post(unit)

    service.launch("-Xmx1k")
    assert service.process.wait() != 0
    assert service.stored
    removals = {f"FDSTOREREMOVE=1 FDNAME={name}" for name in service.stored}
    assert service.run_stop_post(unit) == removals


@pytest.mark.slow
def test_node_that_starts_without_peers_answers_the_waiting_lookups(
    service: Service, tmp_path: Path
) -> None:
    service.start()
    assert lookup()
    service.stop(signal.SIGTERM)
    configure(tmp_path, more=f'gossip.bootstrap = ["{SECOND}:{GOSSIP_PORT}"]')
    service.start()

    assert lookup()
    assert status(FIRST, API_PORT, "/v1/health/ready") == 503


@pytest.mark.slow
def test_nodes_that_start_together_answer_although_a_bootstrap_peer_is_down(
    service: Service, tmp_path: Path
) -> None:
    other = tmp_path / "other"
    other.mkdir()
    bootstrap = f'gossip.bootstrap = ["{FIRST}:{GOSSIP_PORT}"'

    def configure_both(peers: str) -> None:
        configure(tmp_path, more=peers)
        text = (tmp_path / "config.toml").read_text().replace(str(tmp_path), str(other))
        own, _, rest = text.partition("gossip.bootstrap")
        own = own.replace(FIRST, SECOND).replace('"a"', '"b"')
        (other / "config.toml").write_text(f"{own}gossip.bootstrap{rest}")

    with closing(Service(verdigris(other, "agent"), other)) as second:
        configure_both(bootstrap + "]")
        for each in service, second:
            each.start()
        await_true("the second node", lambda: lookup(SECOND))
        for each in service, second:
            each.stop(signal.SIGKILL)

        configure_both(f'{bootstrap}, "{DEAD}:{GOSSIP_PORT}"]')
        service.launch()
        second.start()
        await_true("an answer", lambda: lookup(SECOND))
        assert status(SECOND, API_PORT, "/v1/health/ready") == 503


def test_kept_sockets_follow_the_configuration(service: Service, tmp_path: Path) -> None:
    service.start()
    configure(tmp_path, SECOND, SECOND, 'discovery.consul_api_anonymous = "none"')
    subprocess.run(verdigris(tmp_path, "reload"), check=True)
    assert lookup(SECOND)
    assert status(SECOND, CONSUL_PORT, "/v1/health/service/web") == 403
    await_true("the release", lambda: is_refused(FIRST, DNS_PORT))
    await_true("the release", lambda: is_refused(FIRST, CONSUL_PORT))

    # A reload to a port that is in use changes nothing.
    with socket.create_server((FIRST, CONSUL_PORT)):
        configure(tmp_path, SECOND, FIRST)
        assert subprocess.run(verdigris(tmp_path, "reload"), check=False).returncode != 0
    assert status(SECOND, CONSUL_PORT, "/v1/health/service/web") == 403

    # An address that was changed while the node was down is released too.
    service.stop(signal.SIGKILL)
    configure(tmp_path)
    service.start()
    assert lookup()
    assert consul_lookup()
    await_true("the release", lambda: is_refused(SECOND, DNS_PORT))

    # Clients must not wait for a node that cannot start.
    service.stop(signal.SIGTERM)
    configure(tmp_path, more="not TOML")
    service.launch()
    assert service.process.wait() != 0
    await_equal(lambda: service.stored, {})


@pytest.mark.usefixtures("network_namespace")
def test_wildcard_address_answers_from_the_queried_address(
    service: Service, tmp_path: Path
) -> None:
    early, late = "192.0.2.1", "192.0.2.2"

    def ip(arguments: str) -> None:
        subprocess.run(["ip", *arguments.split()], check=True)

    def send_query(address: str) -> socket.socket:
        """A wildcard socket would respond from 127.0.0.1, which this client does not accept."""
        client = socket.socket(type=socket.SOCK_DGRAM)
        client.settimeout(ANSWER_SECONDS)
        client.bind(("127.0.0.1", 0))
        client.connect((address, DNS_PORT))
        client.send(dns.message.make_query("web.service.consul", "A").to_wire())
        return client

    def is_answered(client: socket.socket) -> bool:
        with client:
            return INSTANCE in str(dns.message.from_wire(client.recv(4096)))

    # Like a bridge without containers, this interface has no carrier.
    ip("link add bridge0 up type veth peer name container0")
    ip(f"address add {early}/32 dev bridge0")
    configure(tmp_path, "0.0.0.0")
    service.start()
    assert is_answered(send_query(early))
    assert is_answered(send_query("127.0.1.1"))

    ip(f"address add {late}/32 dev bridge0")
    assert lookup(late), "a new address is never refused"
    ip(f"address delete {early}/32 dev bridge0")
    await_true("the new socket", lambda: f"udp-{DNS_PORT}-{late}" in service.stored)
    await_true("the release", lambda: f"udp-{DNS_PORT}-{early}" not in service.stored)

    service.stop(signal.SIGTERM)
    waiting = send_query(late)
    service.start()
    assert is_answered(waiting)

    for address in late, "0.0.0.0":
        configure(tmp_path, address)
        subprocess.run(verdigris(tmp_path, "reload"), check=True)
        assert is_answered(send_query(late))


def test_first_process_of_a_container_waits_for_an_address_and_reaps_orphans(
    tmp_path: Path,
) -> None:
    bridge, orphans = "192.0.2.17", tmp_path / "orphans"
    check = {"args": ["sh", "-c", f"true & echo $! >>{orphans}; exec true"], "interval": "1s"}
    (tmp_path / "db.json").write_text(json.dumps({"service": {"name": "db", "check": check}}))
    configure(tmp_path, bridge, more=f'discovery.service_paths = ["{tmp_path}/db.json"]')
    namespaces = ["unshare", "--net", "--pid", "--kill-child", "--mount-proc"]
    start = ["sh", "-c", 'ip link set lo up && exec "$@"', "sh", *verdigris(tmp_path, "agent")]

    def inside(*command: str | Path) -> str:
        enter = ["nsenter", "--target", first, "--net", "--pid", "--mount", *command]
        return subprocess.run(enter, stdout=PIPE, stderr=STDOUT, text=True, check=False).stdout

    with subprocess.Popen([*namespaces, *start], stdin=subprocess.DEVNULL) as node:
        try:
            await_true("a check", lambda: node.poll() or orphans.read_text().strip())
            assert node.poll() is None
            first = Path(f"/proc/{node.pid}/task/{node.pid}/children").read_text().strip()
            orphan = orphans.read_text().split()[0]
            await_true("the orphan to go", lambda: orphan not in inside("ls", "/proc").split())

            report = verdigris(tmp_path, "health")
            await_true("the problem", lambda: "address_unavailable" in inside(*report))
            reload = verdigris(tmp_path, "reload")
            assert f"not listening: this host does not have the address {bridge}" in inside(*reload)
            inside("ip", "address", "add", f"{bridge}/32", "dev", "lo")
            await_true("the socket", lambda: bridge in inside("ss", "-Hlnu"))
            await_true("no problem", lambda: "address_unavailable" not in inside(*report))

            inside("sh", "-c", "kill -TERM 1")
            assert node.wait(TIMEOUT_SECONDS) == 0
        finally:
            node.kill()
