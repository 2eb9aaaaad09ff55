"""A real PostgreSQL, in a folder and for a time of its own."""

import os
import pwd
import shutil
import signal
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

from parts import (
    DATABASE,
    PASSWORD,
    USER,
    Failure,
    Login,
    certificate,
    free_port,
    output,
    process,
    verifier,
)

VERSION_MIN = 15
READY = "ready to accept connections"
TABLES = Path(__file__).parent.parent / "tables" / "postgresql.sql"


@contextmanager
def running(folder: Path) -> Iterator[Login]:
    programs, user = _programs(), _ordinary_user()
    home = folder / "postgresql"
    home.mkdir()
    made = certificate(home)
    made.key.chmod(0o600)
    if user:
        for path in (home, *home.iterdir()):
            shutil.chown(path, user)
    _fill(programs, home / "data", user)
    port = free_port()
    settings = {
        "port": port,
        "listen_addresses": "127.0.0.1",
        "unix_socket_directories": "",
        "fsync": "off",
        "ssl": "on",
        "ssl_cert_file": made.chain,
        "ssl_key_file": made.key,
    }
    command = [str(programs / "postgres"), "-D", str(home / "data")]
    command += [f"--{name}={value}" for name, value in settings.items()]
    version = output(command[0], "--version").split()[2]
    with process(command, home / "log", READY, signal.SIGINT, user):
        yield Login(f"PostgreSQL {version}", port, made.authority)


def _fill(programs: Path, data: Path, user: str | None) -> None:
    """Makes the database, with the user and the tables; only encrypted connections may log in."""
    initdb = ["--username=postgres", "--encoding=UTF8", "--locale=C", "--no-sync"]
    output(str(programs / "initdb"), *initdb, f"--pgdata={data}", user=user)
    (data / "pg_hba.conf").write_text("hostssl all all 127.0.0.1/32 scram-sha-256\n")
    for database, statements in (
        ("postgres", f"CREATE ROLE {USER} LOGIN PASSWORD '{verifier(PASSWORD)}';"),
        ("postgres", f"CREATE DATABASE {DATABASE} OWNER {USER};"),
        (DATABASE, f"SET ROLE {USER};\n\n{TABLES.read_text()}"),
    ):
        single = [str(programs / "postgres"), "--single", "-j", "-D", str(data), database]
        said = output(*single, given=f"{statements}\n\n", user=user)
        if "ERROR" in said:
            raise Failure(said)


def _programs() -> Path:
    """The folder of `postgres` and `initdb`: of the PATH, or the newest where Debian keeps them."""
    on_path = shutil.which("postgres")
    if on_path and (Path(on_path).resolve().parent / "initdb").exists():
        return Path(on_path).resolve().parent
    found = [folder for folder in Path("/usr/lib/postgresql").glob("*/bin") if _version(folder)]
    newest = max(found, key=_version, default=None)
    if newest is None or _version(newest) < VERSION_MIN:
        raise Failure(
            f"there is no PostgreSQL {VERSION_MIN} or newer; `apt-get install postgresql` brings"
            " one, or put the folder of its programs on the PATH"
        )
    return newest


def _version(programs: Path) -> int:
    return int(programs.parent.name) if (programs / "postgres").exists() else 0


def _ordinary_user() -> str | None:
    """PostgreSQL refuses to run as root. None is who we are."""
    if os.geteuid() != 0:
        return None
    return next(name for name in ("postgres", "nobody") if _exists(name))


def _exists(user: str) -> bool:
    try:
        pwd.getpwnam(user)
    except KeyError:
        return False
    return True
