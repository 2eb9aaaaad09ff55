"""Starts a node and a PostgreSQL server on loopback, each in a temporary directory."""

import os
import shutil
import signal
import socket
import subprocess
import tempfile
import time
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

from wire import Connection

START_SECONDS = 300
ROOT = Path(__file__).resolve().parents[3]


def _free_port() -> int:
    with socket.socket() as probe:
        probe.bind(("127.0.0.1", 0))
        return int(probe.getsockname()[1])


@contextmanager
def _serve(
    command: list[str], home: Path, port: int, database: str, user: str | None
) -> Iterator[Connection]:
    log = home / "log"
    with log.open("w") as output:
        process = subprocess.Popen(command, cwd=home, stdout=output, stderr=output, user=user)
    try:
        deadline = time.monotonic() + START_SECONDS
        while True:
            try:
                connection = Connection(port, database)
                break
            except OSError:
                if process.poll() is not None or time.monotonic() > deadline:
                    raise RuntimeError(f"{command[0]} did not start:\n{log.read_text()}") from None
                time.sleep(0.2)
        yield connection
    finally:
        process.send_signal(signal.SIGINT if database == "postgres" else signal.SIGTERM)
        process.wait()


@contextmanager
def postgres() -> Iterator[Connection]:
    """Its locale sorts by code point and knows Unicode's cases, like a node."""
    programs = Path(os.environ.get("POSTGRES_BIN", "/usr/lib/postgresql/15/bin"))
    user = "nobody" if os.geteuid() == 0 else None  # PostgreSQL does not run as root
    port = _free_port()
    with tempfile.TemporaryDirectory() as home:
        if user:
            shutil.chown(home, user)
        options = ["--username=app", "--auth=trust", "--locale=C.UTF-8", "--no-sync", "data"]
        subprocess.run(
            [programs / "initdb", *options], cwd=home, user=user, check=True, capture_output=True
        )
        settings = ["listen_addresses=127.0.0.1", "unix_socket_directories=", "fsync=off"]
        settings += ["jit=off", "timezone=UTC", f"port={port}"]
        command = [str(programs / "postgres"), "-D", "data", *(f"--{each}" for each in settings)]
        with _serve(command, Path(home), port, "postgres", user) as connection:
            yield connection


@contextmanager
def node() -> Iterator[Connection]:
    launcher = os.environ.get("VERDIGRIS", str(ROOT / "verdigris"))
    port = _free_port()
    with tempfile.TemporaryDirectory() as home:
        config = Path(home) / "config.toml"
        config.write_text(
            f'db.path = "{home}/node.db"\n'
            f'admin.path = "{home}/admin.sock"\n'
            'gossip = { addr = "127.0.0.1:0", plaintext = true }\n'
            'api.addr = "127.0.0.1:0"\n'
            f'api.pg = {{ addr = "127.0.0.1:{port}", trust = true }}\n'
        )
        command = [launcher, "agent", "--config", str(config)]
        with _serve(command, Path(home), port, "verdigris", None) as connection:
            yield connection
