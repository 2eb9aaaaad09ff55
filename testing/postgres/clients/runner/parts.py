"""What both servers need: a login."""

import base64
import hashlib
import hmac
import os
import signal
import subprocess
from collections.abc import Mapping
from contextlib import suppress
from dataclasses import dataclass
from pathlib import Path

USER = "app"
PASSWORD = "sesame, öffne dich"
DATABASE = "verdigris"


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


def end_group(leader: subprocess.Popen[str] | subprocess.Popen[bytes]) -> None:
    """Whatever is left of a process and those that it started."""
    with suppress(ProcessLookupError):
        os.killpg(leader.pid, signal.SIGKILL)
    leader.wait()
