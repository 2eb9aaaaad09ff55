"""A daemon that generates Corrosion's configuration, starts it and talks to it."""

import json
import socket
import subprocess
import threading
import uuid
from pathlib import Path
from typing import Any

from corrosion.support.api import Connection, Response
from corrosion.support.database import SCHEMA
from harness import launchers
from harness.network import Network, address
from harness.node import Node
from harness.processes import run
from harness.waiting import POLL_SECONDS, await_true

# Below the kernel's ephemeral ports. A client that polls a closed port in that range can get it as
# its source port. It then connects to itself, and the node cannot bind the port.
GOSSIP_PORT = 21001
API_PORT = 21002

_CONFIG = """
[db]
path = "{home}/store.db"
schema_paths = ["{home}/schema.sql"]
[gossip]
addr = "{gossip}"
bootstrap = {bootstrap}
plaintext = true
max_mtu = 1232
[admin]
path = "{home}/admin.sock"
[api]
addr = "127.0.0.1:{api_port}"
"""


def gossip_address(number: int) -> str:
    return f"[{address(number)}]:{GOSSIP_PORT}"


class Host:
    def __init__(
        self, network: Network, root: Path, number: int, bootstrap: list[int], token: str | None
    ) -> None:
        self.number = number
        self.namespace = network.add_host(number)
        self.home = root / str(number)
        self.database = self.home / "store.db"
        self.binary = self.home / "daemon-corrosion"
        self.node = Node(str(number), self.home, self.binary)
        self.node.wrapper = self.namespace.command()
        self.config = self.node.config
        self._token = token
        self._connection: Connection | None = None
        self._connecting = threading.Lock()
        self.binary.symlink_to(launchers.current())
        (self.home / "schema.sql").write_text(SCHEMA)
        self.config.write_text(
            _CONFIG.format(
                home=self.home,
                gossip=gossip_address(number),
                bootstrap=json.dumps([gossip_address(each) for each in bootstrap]),
                api_port=API_PORT,
            )
            + (f'authz.bearer-token = "{token}"\n' if token else "")
        )

    def run(self, *command: str | Path) -> subprocess.CompletedProcess[str]:
        """Runs a command on this host, with both output streams merged."""
        return run(self.namespace.command(*command))

    def start(self) -> None:
        """Starts the binary, and waits until a query succeeds."""

        def query() -> object:
            self.node.process.require_running()
            return self.rows("SELECT count(*) <= 1 FROM (SELECT 1 FROM containers LIMIT 1)")

        self.node.launch()
        await_true("a query", lambda: query() == [[1]], POLL_SECONDS)

    def log(self) -> str:
        return self.node.log.read_text()

    def stop(self) -> None:
        process = self.node.process
        self.node.stop()
        assert process.wait() == 0

    def lose_power(self) -> None:
        """Kills the node, and loses a file that it never syncs. It will see a new boot ID."""
        self.node.kill()
        (self.home / "subscriptions/store.db/live.journal").unlink()
        boot_id = self.home / "boot_id"
        boot_id.write_text(f"{uuid.uuid4()}\n")
        script = 'mount --bind "$0" /proc/sys/kernel/random/boot_id; exec "$@"'
        self.node.wrapper = self.namespace.command(
            "unshare", "--mount", "sh", "-ec", script, boot_id
        )

    def request(self, path: str, body: Any = None) -> Response:
        with self._connecting:
            if not (self._connection and self._connection.is_open):
                self._connection = Connection(self.namespace.connect(API_PORT))
            connection = self._connection
        return connection.request(path, body, self._token)

    def rows(self, sql: str) -> list[list[Any]]:
        response = self.request("/v1/queries", {"query": sql, "params": None})
        events = list(response.values())
        if response.status == 503:
            raise ConnectionError(f"the node is stopping: {events}")
        assert response.status == 200 and "eoq" in events[-1], events[-1]
        return [event["row"][1] for event in events if "row" in event]

    def post(self, path: str, statements: list[str]) -> None:
        """Sends statements. Like some clients, it rejects unknown fields in the response."""
        response = self.request(path, statements)
        [body] = response.values()
        assert response.status == 200, body
        assert set(body) == {"results", "time", "version", "actor_id"}
        assert all(set(result) == {"rows_affected", "time"} for result in body["results"])

    def members(self) -> list[tuple[int, str]]:
        """Returns the host number and state of each entry that the admin socket lists."""
        request = json.dumps({"Cluster": "MembershipStates"}).encode()
        found = []
        with socket.socket(socket.AF_UNIX) as admin, admin.makefile("rb") as replies:
            admin.connect(str(self.home / "admin.sock"))
            admin.sendall(len(request).to_bytes(4) + request)
            while (reply := json.loads(replies.read(int.from_bytes(replies.read(4))))) != "Success":
                if member := reply.get("Json"):
                    number = member["id"]["addr"].partition("]")[0].rpartition(":")[2]
                    found.append((int(number), member["state"]))
        return sorted(found)
