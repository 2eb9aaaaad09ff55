"""Starts a node, and runs Schemathesis against it with this program's arguments."""

import secrets
import subprocess
import sys
from pathlib import Path

from harness.plain import PlainNode
from harness.processes import environment
from harness.workspaces import workspace

SCHEMA = "CREATE TABLE tests (id INTEGER NOT NULL PRIMARY KEY, text TEXT);"
CONFIG = Path(__file__).resolve().with_name("schemathesis.toml")


def main() -> None:
    token = secrets.token_hex(16)
    with workspace("openapi") as directory, PlainNode(directory / "node", SCHEMA) as node:
        node.configure(f"""
            api.authorization.bearer-token = "{token}"
            discovery = {{ node_name = "a", dns_addr = [], consul_api_addr = [] }}
        """)
        node.start()
        command = ["schemathesis", f"--config-file={CONFIG}", "run", f"{node.url}/v1/openapi.json"]
        env = environment({"OPENAPI_TOKEN": token})
        if status := subprocess.call(command + sys.argv[1:], cwd=directory, env=env):
            sys.exit(status)


if __name__ == "__main__":
    main()
