"""What both servers need: a login, certificates, a free port, a process that ends with us."""

import base64
import hashlib
import hmac
import os
import pwd
import shutil
import signal
import socket
import subprocess
import time
from collections.abc import Iterator, Mapping, Sequence
from contextlib import contextmanager, suppress
from dataclasses import dataclass
from pathlib import Path
from typing import TypedDict

USER = "app"
PASSWORD = "sesame, öffne dich"
DATABASE = "verdigris"
START_SECONDS_MAX = 120
END_SECONDS_MAX = 20


class Failure(Exception):
    """Something that the user can mend, said in a sentence."""


@dataclass(frozen=True)
class Login:
    """Where clients find the server, which also runs for as long as this is of use."""

    server: str
    port: int
    authority: Path

    def variables(self) -> Mapping[str, str]:
        return {
            "PGHOST": "127.0.0.1",
            "PGPORT": str(self.port),
            "PGUSER": USER,
            "PGPASSWORD": PASSWORD,
            "PGDATABASE": DATABASE,
            "PGSSLMODE": "verify-full",
            "PGSSLROOTCERT": str(self.authority),
        }


@dataclass(frozen=True)
class Certificate:
    """Of a server on this machine, with the authority that signed it."""

    authority: Path
    chain: Path
    key: Path


def certificate(folder: Path) -> Certificate:
    made = Certificate(folder / "ca.pem", folder / "server.pem", folder / "server.key")
    authority_key = folder / "ca.key"
    new = ["openssl", "req", "-x509", "-nodes", "-days", "2"]
    new += ["-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:prime256v1"]
    authority = ["-subj", "/CN=Authority for some minutes", "-keyout", str(authority_key)]
    output(*new, *authority, "-out", str(made.authority))
    signed = ["-CA", str(made.authority), "-CAkey", str(authority_key), "-subj", "/CN=localhost"]
    signed += ["-addext", "subjectAltName=IP:127.0.0.1,DNS:localhost"]
    signed += ["-addext", "basicConstraints=critical,CA:FALSE"]
    output(*new, *signed, "-keyout", str(made.key), "-out", str(made.chain))
    return made


def verifier(password: str) -> str:
    """What servers keep of a password, in PostgreSQL's form."""
    salt, rounds = os.urandom(16), 4096
    salted = hashlib.pbkdf2_hmac("sha256", password.encode(), salt, rounds)
    client_key = hmac.digest(salted, b"Client Key", "sha256")
    parts = (
        salt,
        hashlib.sha256(client_key).digest(),
        hmac.digest(salted, b"Server Key", "sha256"),
    )
    encoded = [base64.b64encode(part).decode() for part in parts]
    return f"SCRAM-SHA-256${rounds}:{encoded[0]}${encoded[1]}:{encoded[2]}"


def free_port() -> int:
    with socket.socket() as taken:
        taken.bind(("127.0.0.1", 0))
        port: int = taken.getsockname()[1]
        return port


def output(*command: str, given: str = "", user: str | None = None) -> str:
    """What a command says, which must succeed."""
    if shutil.which(command[0]) is None:
        raise Failure(f"{command[0]} is needed, and not on the PATH")
    try:
        done = subprocess.run(
            command,
            input=given,
            capture_output=True,
            text=True,
            check=False,
            cwd="/",
            **_as(user),
        )
    except PermissionError as error:
        raise Failure(f"{user or 'you'} may not run {command[0]}") from error
    if done.returncode != 0:
        raise Failure(f"{' '.join(command)}: {(done.stderr or done.stdout).strip()}")
    return done.stdout


@contextmanager
def process(
    command: Sequence[str], log: Path, ready: str, end: signal.Signals, user: str | None = None
) -> Iterator[None]:
    """A server, from when its log says `ready`; it ends with the block."""
    with log.open("wb") as said:
        started = subprocess.Popen(
            command,
            stdin=subprocess.DEVNULL,
            stdout=said,
            stderr=subprocess.STDOUT,
            start_new_session=True,  # Ctrl-C is for us, who end it in order
            **_as(user),
        )
    try:
        _wait_for(started, log, ready)
        yield
    finally:
        started.send_signal(end)
        with suppress(subprocess.TimeoutExpired):
            started.wait(END_SECONDS_MAX)
        end_group(started)


def end_group(leader: subprocess.Popen[str] | subprocess.Popen[bytes]) -> None:
    """Whatever is left of a process and those that it started."""
    with suppress(ProcessLookupError):
        os.killpg(leader.pid, signal.SIGKILL)
    leader.wait()


class _As(TypedDict, total=False):
    user: str
    group: int
    extra_groups: list[int]


def _as(user: str | None) -> _As:
    """Options with which another user runs a process."""
    if user is None:
        return {}
    return {"user": user, "group": pwd.getpwnam(user).pw_gid, "extra_groups": []}


def _wait_for(started: subprocess.Popen[bytes], log: Path, ready: str) -> None:
    deadline = time.monotonic() + START_SECONDS_MAX
    while ready not in (said := log.read_text(errors="replace")):
        if started.poll() is not None or time.monotonic() > deadline:
            raise Failure("the server did not start:\n" + "\n".join(said.splitlines()[-20:]))
        time.sleep(0.05)
