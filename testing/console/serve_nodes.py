"""Runs a command with the variable CLUSTER, through which cluster.js controls three nodes.

The node `ams` requires a token, `fra` requires none, and `lon` requires a token and TLS.
"""

import json
import subprocess
import sys
from hashlib import sha256

from harness.addresses import reserve_port
from harness.api import headers
from harness.certificates import generate_certificate
from harness.plain import PlainNode
from harness.processes import environment
from harness.remote import Action, serving
from harness.web import request
from harness.workspaces import workspace

TOKENS = {"admin": "admin-" * 6, "shop": "shop-" * 7}
GRANTS = {"admin": 'role = "admin"', "shop": 'role = "read"\nread = ["orders"]'}
HOST_NAMES = {"lon": "lon-production-checkout-worker-017.example.test"}  # as long as in a cloud
SCHEMA = """
CREATE TABLE customers (
  id INTEGER NOT NULL PRIMARY KEY, name TEXT NOT NULL DEFAULT '', email TEXT UNIQUE
);
CREATE TABLE orders (
  id INTEGER NOT NULL PRIMARY KEY,
  customer TEXT NOT NULL DEFAULT '',
  item TEXT NOT NULL DEFAULT '',
  total REAL NOT NULL DEFAULT 0,
  status TEXT NOT NULL DEFAULT 'open'
);
CREATE INDEX orders_by_status ON orders (status);
CREATE TABLE notes (topic TEXT NOT NULL, code BLOB NOT NULL, body, PRIMARY KEY (topic, code));
CREATE TABLE events (id INTEGER NOT NULL PRIMARY KEY, kind TEXT);
"""
# An event of the kind `passing` or `warning` is an instance with that status.
MACHINES = (
    "SELECT 'shop' AS service, 'm' || id AS id, 'fra' AS node, '10.0.9.1' AS address, 80 AS port,"
    " kind AS status FROM events WHERE kind IN ('passing', 'warning')"
)


def main() -> None:
    with (
        workspace("console") as root,
        PlainNode(root / "ams", SCHEMA, TOKENS["admin"]) as ams,
        PlainNode(root / "fra", SCHEMA) as fra,
        PlainNode(root / "lon", SCHEMA, TOKENS["admin"], generate_certificate(root)) as lon,
    ):
        nodes = {node.name: node for node in (ams, fra, lon)}
        with serving(actions(ams, nodes) | actions(fra, nodes) | actions(lon, nodes)) as control:
            described = {name: describe(node) for name, node in nodes.items()}
            cluster = json.dumps({"control": control, "tokens": TOKENS, "nodes": described})
            if status := subprocess.call(sys.argv[1:], env=environment({"CLUSTER": cluster})):
                sys.exit(status)


def describe(node: PlainNode) -> dict[str, object]:
    directory = str(node.directory)
    return {"name": node.name, "url": node.url, "directory": directory, "isOpen": not node.token}


def actions(node: PlainNode, nodes: dict[str, PlainNode]) -> dict[str, Action]:
    consul_port = reserve_port()
    (node.directory / "services").mkdir()

    def configure(peers: list[str], tokens: dict[str, str]) -> None:
        settings = f"""
            [discovery]
            node_name = "{HOST_NAMES.get(node.name, node.name)}"
            dns_addr = []
            service_paths = ["{node.directory}/services"]
            consul_api_addr = "127.0.0.1:{consul_port}"

            [[discovery.sql_services]]
            name = "machines"
            query = "{MACHINES}"
        """
        for user, token in tokens.items():
            settings += f"""
                [[access.users]]
                name = "{user}"
                tokens = ["sha256:{sha256(token.encode()).hexdigest()}"]
                {GRANTS[user]}
            """
        node.configure(settings, [nodes[name].address for name in peers])

    def post(path: str, body: object) -> str:
        return node.api("POST", path, body).ok()

    def consul(method: str, path: str, body: object) -> str:
        return request(consul_port, method, path, body, headers(node.token)).ok()

    functions: list[Action] = [configure, node.start, node.kill, post, consul]
    return {f"{node.name}/{each.__name__}": each for each in functions}


if __name__ == "__main__":
    main()
