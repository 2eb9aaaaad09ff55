"""psycopg 3 through pgbouncer, which lends connections for a session or a transaction."""

import os
import socket
import subprocess
import sys
import time
from contextlib import suppress
from pathlib import Path

import cases
from client import Client
from harness import Unsupported
from with_psycopg import Psycopg


def main(mode: str) -> None:
    folder = Path(os.environ["SCRATCH"])
    port = int(os.environ["SPARE_PORT"])
    (folder / "users").write_text(f'"{os.environ["PGUSER"]}" "{os.environ["PGPASSWORD"]}"\n')
    settings = {
        "listen_addr": "127.0.0.1",
        "listen_port": port,
        "unix_socket_dir": "",
        "pool_mode": mode,
        "auth_type": "scram-sha-256",
        "auth_file": folder / "users",
        "server_tls_sslmode": os.environ["PGSSLMODE"],
        "server_tls_ca_file": os.environ["PGSSLROOTCERT"],
    }
    if os.geteuid() == 0:  # it refuses to stay root
        settings["user"] = "nobody"
        folder.chmod(0o755)
    server = f"host={os.environ['PGHOST']} port={os.environ['PGPORT']}"
    lines = ["[databases]", f"* = {server}", "[pgbouncer]"]
    lines += [f"{name} = {value}" for name, value in settings.items()]
    (folder / "settings.ini").write_text("\n".join([*lines, ""]))
    with (
        (folder / "log").open("wb") as log,
        subprocess.Popen(["pgbouncer", folder / "settings.ini"], stdout=log, stderr=log) as bouncer,
    ):
        try:
            if not _accepts(bouncer, port):
                sys.exit((folder / "log").read_text())
            os.environ.update(PGPORT=str(port), PGSSLMODE="disable", PGSSLROOTCERT="")
            client = Psycopg("unprepared" if mode == "transaction" else "server")
            client.version = f"{_version()} with psycopg {client.version}"
            cases.main(client, {"wrong-password": wrong_password})
        finally:
            bouncer.terminate()


def wrong_password(_: Client) -> None:
    raise Unsupported("checks passwords itself")


def _accepts(bouncer: subprocess.Popen[bytes], port: int) -> bool:
    while bouncer.poll() is None:
        with suppress(ConnectionRefusedError), socket.create_connection(("127.0.0.1", port)):
            return True
        time.sleep(0.05)
    return False


def _version() -> str:
    said = subprocess.run(["pgbouncer", "--version"], check=True, text=True, capture_output=True)
    return said.stdout.split()[1]


if __name__ == "__main__":
    main(sys.argv[1])
