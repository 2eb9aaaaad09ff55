"""Generates server certificates with OpenSSL."""

from dataclasses import dataclass
from pathlib import Path

from harness.processes import output


@dataclass(frozen=True)
class Certificate:
    """The PEM files of a server, and of the CA that has signed its certificate."""

    ca: Path
    chain: Path
    key: Path


def generate_certificate(directory: Path) -> Certificate:
    """Returns a certificate for 127.0.0.1 and `localhost`, from a new CA."""
    common = "openssl req -x509 -nodes -days 2 -newkey ec -pkeyopt ec_paramgen_curve:prime256v1"
    # Python verifies strictly, and so rejects a CA without a key usage.
    ca = "-subj /CN=test-ca -keyout ca.key -out ca.pem -addext keyUsage=critical,keyCertSign"
    server = (
        "-subj /CN=localhost -keyout server.key -out server.pem -CA ca.pem -CAkey ca.key"
        " -addext subjectAltName=IP:127.0.0.1,DNS:localhost"
        " -addext basicConstraints=critical,CA:FALSE"
    )
    for options in ca, server:
        output(f"{common} {options}".split(), cwd=directory)
    return Certificate(directory / "ca.pem", directory / "server.pem", directory / "server.key")
