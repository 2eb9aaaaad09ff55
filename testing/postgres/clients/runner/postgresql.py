"""A real PostgreSQL, in a folder and for a time of its own."""

import shutil
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

from harness.certificates import generate_certificate
from harness.postgresql import PostgreSql
from parts import DATABASE, PASSWORD, USER, Failure, Login, verifier

VERSION_MIN = 15
TABLES = Path(__file__).parent.parent / "tables" / "postgresql.sql"


@contextmanager
def running(folder: Path) -> Iterator[Login]:
    home = folder / "postgresql"
    home.mkdir()
    tls = generate_certificate(home)
    tls.key.chmod(0o600)
    server = PostgreSql(_programs(), home, "--username=postgres", "--encoding=UTF8", "--locale=C")
    _fill(server)
    with server.running({"ssl": "on", "ssl_cert_file": tls.chain, "ssl_key_file": tls.key}):
        yield Login(f"PostgreSQL {server.version}", server.port, tls.ca)


def _fill(server: PostgreSql) -> None:
    """Makes the database, with the user and the tables; only encrypted connections may log in."""
    (server.data / "pg_hba.conf").write_text("hostssl all all 127.0.0.1/32 scram-sha-256\n")
    for database, statements in (
        ("postgres", f"CREATE ROLE {USER} LOGIN PASSWORD '{verifier(PASSWORD)}';"),
        ("postgres", f"CREATE DATABASE {DATABASE} OWNER {USER};"),
        (DATABASE, f"SET ROLE {USER};\n\n{TABLES.read_text()}"),
    ):
        server.execute_offline(database, statements)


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
