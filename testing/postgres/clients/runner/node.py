"""A node with a PostgreSQL endpoint that requires TLS and a password."""

from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from pathlib import Path

from harness.addresses import reserve_port
from harness.certificates import Certificate, generate_certificate
from harness.plain import PlainNode
from parts import PASSWORD, USER, Login, verifier

TABLES = Path(__file__).parent.parent / "tables" / "node.sql"


@contextmanager
def running(folder: Path) -> Iterator[Login]:
    tls = generate_certificate(folder)
    with PlainNode(folder / "node", TABLES.read_text()) as node:
        port = start(node, tls, "db.schema_strict = true")
        yield Login(node.run("--version").strip(), port, tls.ca)


def start(node: PlainNode, tls: Certificate, more: str = "", peers: Sequence[str] = ()) -> int:
    """Configures and starts a node, and returns the port of its endpoint."""
    port = reserve_port()
    settings = f"""{more}
[api.pg]
addr = "127.0.0.1:{port}"
tls = {{ cert_file = "{tls.chain}", key_file = "{tls.key}" }}

[[access.users]]
name = "{USER}"
role = "admin"
passwords = ["{verifier(PASSWORD)}"]
"""
    node.configure(settings, peers)
    node.start()
    return port
