"""A real PostgreSQL server, as the reference for the node's PostgreSQL endpoint."""

import os
import shutil
import signal
from collections.abc import Iterator, Mapping
from contextlib import contextmanager
from pathlib import Path

from harness.addresses import reserve_port
from harness.processes import Process, output

_USER = "nobody" if os.geteuid() == 0 else None  # PostgreSQL does not run as root.


class PostgreSql:
    def __init__(self, programs: Path, directory: Path, *initdb_options: str) -> None:
        """Creates the data in `directory`, whose files then belong to the server's user."""
        self.port = reserve_port()
        self.data = directory / "data"
        self._program = programs / "postgres"
        self._directory = directory
        if _USER:
            for path in directory, *directory.iterdir():
                shutil.chown(path, _USER)
        self.version = self._run(self._program, "--version").split()[2]
        self._run(programs / "initdb", "--no-sync", *initdb_options, self.data)

    def execute_offline(self, database: str, statements: str) -> None:
        options = ["--single", "-j", "-c", "exit_on_error=on"]
        self._run(self._program, *options, "-D", self.data, database, stdin=f"{statements}\n\n")

    @contextmanager
    def running(self, settings: Mapping[str, object]) -> Iterator[None]:
        settings = {
            "port": self.port,
            "listen_addresses": "127.0.0.1",
            "unix_socket_directories": "",
            "fsync": "off",
            **settings,
        }
        options = [f"--{name}={value}" for name, value in settings.items()]
        log = self._directory / "postgresql.log"
        process = Process([self._program, "-D", self.data, *options], log, user=_USER)
        try:
            process.await_output("ready to accept connections")
            yield
        finally:
            process.stop(signal.SIGINT)  # After SIGTERM, it would wait for its clients.

    def _run(self, *command: str | Path, stdin: str = "") -> str:
        return output(command, stdin=stdin, cwd=self._directory, user=_USER)
