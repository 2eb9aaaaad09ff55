"""A node of ours, from the sources, or by the command that VERDIGRIS names."""

import os
import signal
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

from parts import PASSWORD, USER, Login, certificate, free_port, output, process, verifier

TABLES = Path(__file__).parent.parent / "tables" / "node.sql"
READY = " ready "
SOURCES = Path(__file__).parents[4]


@contextmanager
def running(folder: Path) -> Iterator[Login]:
    command = os.environ.get("VERDIGRIS") or str(SOURCES / "verdigris")
    version = output(command, "--version").strip()  # builds it, too
    home, port = folder / "node", free_port()
    home.mkdir()
    made = certificate(home)
    file = home / "config.toml"
    file.write_text(f"""
db = {{ path = "{home}/db.sqlite", schema_paths = ["{TABLES}"], schema_strict = true }}
admin = {{ path = "{home}/admin.sock" }}

[api]
addr = "127.0.0.1:{free_port()}"

[api.pg]
addr = "127.0.0.1:{port}"
tls = {{ cert_file = "{made.chain}", key_file = "{made.key}" }}

[gossip]
addr = "127.0.0.1:{free_port()}"
plaintext = true

[[access.users]]
name = "{USER}"
role = "admin"
passwords = ["{verifier(PASSWORD)}"]
""")
    with process([command, "agent", "--config", str(file)], home / "log", READY, signal.SIGTERM):
        yield Login(version, port, made.authority)
