"""Sends generated queries through a node and directly to dnsmasq, and compares the bytes.

The only differences allowed are those of docs/reference/dns.md#other-domains.
"""

import os
import socket
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from random import Random
from typing import NamedTuple

import dns.edns
import dns.flags
import dns.message
import dns.rcode
import dns.rdataclass
import dns.rdatatype
import pytest

from discovery.support import debian
from harness.addresses import reserve_port
from harness.plain import PlainNode
from harness.processes import Process
from harness.waiting import TIMEOUT_SECONDS, await_true
from harness.workspaces import workspace

pytestmark = pytest.mark.verdigris_only

SEED = int(os.getenv("VERDIGRIS_DISCOVERY_SEED", "1"))
QUERIES = 500
CLIENTS = 8
UDP_BYTES_MAX = 1400
RESERVED_FLAG = 0x40

# dnsmasq has only these records, and no server to which it could forward.
DNSMASQ = [
    *("no-resolv", "no-hosts", "no-round-robin", "bind-interfaces", "listen-address=127.0.0.1"),
    *("edns-packet-max=4096", "local=/test/", "local-ttl=60"),
    "host-record=one.test,192.0.2.1,2001:db8::1",
    "cname=alias.test,one.test",
    "mx-host=one.test,one.test,10",
    "srv-host=_db._tcp.test,one.test,5432",
    "dns-rr=one.test,65280,c00c0102",
    f"txt-record=one.test,{'x' * 255},{'y' * 255}",
    *(f"host-record=n{size}.test,198.51.100.{i}" for size in (40, 80, 200) for i in range(size)),
]
QUESTIONS = [
    *(("one.test", each) for each in ("A", "AAAA", "MX", "TXT", "TYPE65280")),
    *((f"{each}.test", "A") for each in ("alias", "n40", "n80", "n200", "absent", r"a\.b\000")),
    ("_db._tcp.test", "SRV"),
    ("1.2.0.192.in-addr.arpa", "PTR"),
    ("refused.example", "A"),
    (".", "NS"),
]
OTHER_TYPES = ["ANY", "CNAME", "SOA", "HTTPS", "DNSKEY", "AXFR"]


class Ports(NamedTuple):
    node: int
    recursor: int


@pytest.fixture(scope="module")
def ports(server: str) -> Iterator[Ports]:
    ports = Ports(reserve_port(), reserve_port())
    with workspace("forwarding") as directory, PlainNode(directory / "node") as node:
        config = directory / "dnsmasq.conf"
        config.write_text("\n".join([*DNSMASQ, f"port={ports.recursor}", ""]))
        command = [str(debian.program("dnsmasq")), "--no-daemon", f"--conf-file={config}"]
        node.configure(f"""
            [discovery]
            consul_api_addr = []
            dns_addr = "127.0.0.1:{ports.node}"
            dns_recursors = ["127.0.0.1:{ports.recursor}"]
            dns_forward = true
            dns_udp_max_bytes = {UDP_BYTES_MAX}
        """)
        with Process(command, directory / "dnsmasq.log"):
            node.start()
            query = dns.message.make_query("one.test", "A")
            await_true("an answer", lambda: parse(exchange(ports.node, query, "udp")).answer)
            yield ports


def generate(random: Random, has_edns: bool) -> dns.message.Message:
    name, kind = random.choice(QUESTIONS)
    if random.random() < 0.2:
        kind = random.choice(OTHER_TYPES)
    if random.random() < 0.3:
        name = "".join(random.choice([each, each.upper()]) for each in name)
    rates = {dns.flags.RD: 0.95, dns.flags.AD: 0.3, dns.flags.CD: 0.2, RESERVED_FLAG: 0.1}
    query = dns.message.make_query(
        name,
        kind,
        "IN" if random.random() < 0.97 else "CH",
        id=random.getrandbits(16),
        flags=sum(flag for flag, rate in rates.items() if random.random() < rate),
    )
    if has_edns:
        options = [
            dns.edns.GenericOption(dns.edns.OptionType.COOKIE, random.randbytes(8)),
            dns.edns.GenericOption(dns.edns.OptionType(65001), random.randbytes(20)),
            dns.edns.ECSOption("192.0.2.0", 24),
        ]
        query.use_edns(
            edns=int(random.random() < 0.03),
            ednsflags=random.choice([0, dns.flags.DO]),
            payload=random.choice([0, 512, 700, 1232, UDP_BYTES_MAX, 4096, 65535]),
            options=random.sample(options, random.randrange(4)),
        )
    return query


def exchange(port: int, query: dns.message.Message, transport: str) -> bytes:
    is_tcp = transport == "tcp"
    with socket.socket(type=socket.SOCK_STREAM if is_tcp else socket.SOCK_DGRAM) as client:
        client.settimeout(TIMEOUT_SECONDS)
        client.connect(("127.0.0.1", port))
        client.sendall(query.to_wire(prepend_length=is_tcp))
        if not is_tcp:
            return client.recv(65535)
        with client.makefile("rb") as stream:
            return stream.read(int.from_bytes(stream.read(2)))


def exchange_all(port: int, queries: list[dns.message.Message], transport: str) -> Iterator[bytes]:
    """Sends one batch at a time, so that a wrong response ends the case early."""
    with ThreadPoolExecutor(CLIENTS) as clients:
        for start in range(0, len(queries), CLIENTS):
            batch = queries[start : start + CLIENTS]
            yield from clients.map(lambda each: exchange(port, each, transport), batch)


def parse(response: bytes) -> dns.message.Message:
    return dns.message.from_wire(response)


def own_error(query: dns.message.Message) -> int | None:
    """Returns the response code of a query that the node does not forward."""
    [question] = query.question
    if query.edns > 0:
        return dns.rcode.BADVERS
    is_lookup = question.rdclass == dns.rdataclass.IN and question.rdtype != dns.rdatatype.AXFR
    return None if is_lookup and query.flags & dns.flags.RD else dns.rcode.REFUSED


@pytest.mark.parametrize("transport", ["udp", "tcp"])
@pytest.mark.parametrize("has_edns", [False, True], ids=["plain", "edns"])
def test_forwarded_response_equals_the_direct_one(
    ports: Ports, transport: str, has_edns: bool
) -> None:
    random = Random(f"{SEED} {transport} {has_edns}")
    queries = [generate(random, has_edns) for _ in range(QUERIES)]
    # Concurrent queries for one name must not get each other's responses.
    queries.sort(key=lambda each: each.question[0].name)
    responses = exchange_all(ports.node, queries, transport)

    compared = []
    for query, forwarded in zip(queries, responses, strict=True):
        response = parse(forwarded)
        if (error := own_error(query)) is not None:
            assert response.rcode() == error, f"seed {SEED}:\n{query}"
            continue
        if transport == "udp" and query.payload > UDP_BYTES_MAX:
            query.use_edns(0, query.ednsflags, UDP_BYTES_MAX, options=list(query.options))
        direct = exchange(ports.recursor, query, transport)
        assert forwarded == direct, f"seed {SEED}:\n{query}\n\n{response}\n\n{parse(direct)}"
        compared.append(response)

    assert {each.rcode().name for each in compared} >= {"NOERROR", "NXDOMAIN", "REFUSED"}
    assert any(each.flags & dns.flags.TC for each in compared) == (transport == "udp")
