"""Prints what a restart costs, for each launcher on the command line. See README.md."""

import os
import socket
import sys
import time
from contextlib import ExitStack, suppress
from pathlib import Path
from statistics import median
from typing import NamedTuple

import dns.message

from harness.addresses import reserve_subnet
from harness.host import API_PORT, CONSUL_PORT, DNS_PORT, GOSSIP_PORT
from harness.node import Node
from harness.waiting import TIMEOUT_SECONDS
from harness.workspaces import workspace

ROUNDS = int(os.getenv("ROUNDS", "5"))
PLAINTEXT = bool(os.getenv("PLAINTEXT"))
CPU_SECONDS = 10
POLL_SECONDS = 0.005
QUERY = dns.message.make_query("web.service.consul", "A").to_wire()


class Start(NamedTuple):
    answer_seconds: float
    cpu_seconds: float
    resident_mib: float


class MeasuredNode(Node):
    """A node with one instance of the service `web`."""

    def __init__(self, launcher: str, directory: Path, ip: str) -> None:
        self.ip = ip
        super().__init__(directory.name, directory, Path(launcher))
        self._discovery = f"""
            dns_addr = "{ip}:{DNS_PORT}"
            consul_api_addr = "{ip}:{CONSUL_PORT}"
            services = [{{ name = "web" }}]
        """

    def set_up(self, *command: str) -> str:
        """Runs `init` or `join`, and returns the last word of its output."""
        addresses = [f"--advertise={self.ip}", f"--api-addr={self.ip}:{API_PORT}"]
        output = self.run(*command, "--no-start", f"--name={self.name}", *addresses)
        section = "[discovery]\n"
        self.config.write_text(self.config.read_text().replace(section, section + self._discovery))
        return output.rpartition(" ")[2].strip()

    def configure_plaintext(self, peer: str) -> None:
        directory = self.config.parent
        self.config.write_text(f"""
            db.path = "{directory}/state.db"
            admin.uds_path = "{directory}/admin.sock"
            api.bind_addr = "{self.ip}:{API_PORT}"
            gossip.bind_addr = "{self.ip}:{GOSSIP_PORT}"
            gossip.bootstrap = ["{peer}:{GOSSIP_PORT}"]
            gossip.plaintext = true
            [discovery]
            node_name = "{directory.name}"
            {self._discovery}
        """)

    def await_instances(self, count: int) -> None:
        deadline = time.monotonic() + TIMEOUT_SECONDS
        while time.monotonic() < deadline:
            with socket.socket(type=socket.SOCK_DGRAM) as client, suppress(OSError):
                client.settimeout(TIMEOUT_SECONDS)
                client.connect((self.ip, DNS_PORT))
                client.send(QUERY)
                if int.from_bytes(client.recv(512)[6:8]) == count:  # the number of answers
                    return
            time.sleep(POLL_SECONDS)
        raise TimeoutError(f"{self.ip} has not returned {count} instances")

    def measure_start(self) -> Start:
        begin = time.monotonic()
        self.launch()
        self.await_instances(2)
        answer_seconds = time.monotonic() - begin
        time.sleep(max(0, CPU_SECONDS - answer_seconds))
        fields = Path(f"/proc/{self.process.pid}/stat").read_text().rpartition(")")[2].split()
        cpu_seconds = sum(map(int, fields[11:15])) / os.sysconf("SC_CLK_TCK")
        return Start(
            answer_seconds, cpu_seconds, int(fields[21]) * os.sysconf("SC_PAGE_SIZE") / 2**20
        )


def main(launchers: list[str]) -> None:
    with workspace("start") as directory, ExitStack() as running:
        nodes = []
        for number, launcher in enumerate(launchers):
            subnet = reserve_subnet()
            peer = MeasuredNode(launcher, directory / f"peer-{number}", f"{subnet}.1")
            node = MeasuredNode(launcher, directory / f"node-{number}", f"{subnet}.2")
            running.callback(peer.stop)
            running.callback(node.stop)
            if PLAINTEXT:
                peer.configure_plaintext(peer.ip)
                node.configure_plaintext(peer.ip)
                peer.launch()
            else:
                token = peer.set_up("init")
                peer.launch()
                peer.await_instances(1)
                node.set_up("join", token)
            node.launch()
            node.await_instances(2)
            node.stop()
            nodes.append(node)
        starts: list[list[Start]] = [[] for _ in nodes]
        for _ in range(ROUNDS):  # The launchers take turns, so that noise affects them alike.
            for node, results in zip(nodes, starts, strict=True):
                results.append(node.measure_start())
                node.stop()
    for launcher, results in zip(launchers, starts, strict=True):
        print(launcher)
        for field, values in zip(Start._fields, zip(*results, strict=True), strict=True):
            print(f"  {field}: {median(values):.2f} ({min(values):.2f} to {max(values):.2f})")


if __name__ == "__main__":
    main(sys.argv[1:])
