"""Prints what a restart costs, for each launcher on the command line. See README.md."""

import os
import socket
import subprocess
import sys
import time
from contextlib import ExitStack, suppress
from pathlib import Path
from statistics import median
from tempfile import TemporaryDirectory
from typing import NamedTuple

import dns.message

from harness.host import API_PORT, CONSUL_PORT, DNS_PORT, GOSSIP_PORT
from harness.waiting import TIMEOUT_SECONDS

ROUNDS = int(os.getenv("ROUNDS", "5"))
PLAINTEXT = bool(os.getenv("PLAINTEXT"))
CPU_SECONDS = 10
POLL_SECONDS = 0.005
QUERY = dns.message.make_query("web.service.consul", "A").to_wire()


class Start(NamedTuple):
    answer_seconds: float
    cpu_seconds: float
    resident_mib: float


class Node:
    """A node with one instance of the service `web`."""

    def __init__(self, launcher: str, directory: Path, ip: str) -> None:
        self.ip = ip
        self._launcher = launcher
        self._config = directory / "config.toml"
        self._process: subprocess.Popen[bytes] | None = None
        self._discovery = f"""
            dns_addr = "{ip}:{DNS_PORT}"
            consul_api_addr = "{ip}:{CONSUL_PORT}"
            services = [{{ name = "web" }}]
        """
        directory.mkdir()

    def set_up(self, *command: str) -> str:
        """Runs `init` or `join`, and returns the last word of its output."""
        output = subprocess.run(
            [
                self._launcher,
                *command,
                "--no-start",
                f"--config={self._config}",
                f"--name={self._config.parent.name}",
                f"--advertise={self.ip}",
                f"--api-addr={self.ip}:{API_PORT}",
            ],
            capture_output=True,
            text=True,
            check=True,
        ).stdout
        section = "[discovery]\n"
        self._config.write_text(
            self._config.read_text().replace(section, section + self._discovery)
        )
        return output.rpartition(" ")[2].strip()

    def configure_plaintext(self, peer: str) -> None:
        directory = self._config.parent
        self._config.write_text(f"""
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

    def launch(self) -> int:
        self._process = subprocess.Popen(
            [self._launcher, "agent", "--config", self._config],
            stdin=subprocess.DEVNULL,
            stdout=subprocess.DEVNULL,
        )
        return self._process.pid

    def stop(self) -> None:
        if self._process:
            self._process.terminate()
            self._process.wait()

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
        pid = self.launch()
        self.await_instances(2)
        answer_seconds = time.monotonic() - begin
        time.sleep(max(0, CPU_SECONDS - answer_seconds))
        fields = Path(f"/proc/{pid}/stat").read_text().rpartition(")")[2].split()
        cpu_seconds = sum(map(int, fields[11:15])) / os.sysconf("SC_CLK_TCK")
        return Start(
            answer_seconds, cpu_seconds, int(fields[21]) * os.sysconf("SC_PAGE_SIZE") / 2**20
        )


def main(launchers: list[str]) -> None:
    with TemporaryDirectory() as name, ExitStack() as running:
        nodes = []
        for number, launcher in enumerate(launchers):
            peer = Node(launcher, Path(name) / f"peer-{number}", f"127.0.{80 + number}.1")
            node = Node(launcher, Path(name) / f"node-{number}", f"127.0.{80 + number}.2")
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
