"""Network namespaces: one for a whole case, or several with IPv6 links of a tunnel's MTU."""

import ctypes
import os
import socket
import subprocess
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager
from pathlib import Path

MTU = 1280
_CLONE_NEWNET = 0x40000000


class Namespace:
    """A network namespace, which lasts until it is closed or this process ends."""

    def __init__(self) -> None:
        self._holder = subprocess.Popen(
            ["unshare", "--net", "sh", "-ec", "ip link set lo up; echo ready; exec cat"],
            stdin=subprocess.PIPE,
            stdout=subprocess.PIPE,
        )
        assert self._holder.stdout and self._holder.stdout.readline(), "the suite needs root"
        self.pid = self._holder.pid
        self._path = Path(f"/proc/{self.pid}/ns/net")

    def command(self, *words: str | Path) -> list[str | Path]:
        return ["nsenter", f"--net={self._path}", *words]

    def ip(self, arguments: str) -> None:
        subprocess.run(self.command("ip", *arguments.split()), check=True)

    def connect(self, port: int) -> socket.socket:
        """Connects to a port on the namespace's loopback address."""

        def enter_and_connect() -> socket.socket:
            with self._path.open() as namespace:
                if ctypes.CDLL(None, use_errno=True).setns(namespace.fileno(), _CLONE_NEWNET):
                    raise RuntimeError(os.strerror(ctypes.get_errno()))
            return socket.create_connection(("127.0.0.1", port))

        with ThreadPoolExecutor(1) as thread:  # Only this thread changes its namespace.
            return thread.submit(enter_and_connect).result()

    def close(self) -> None:
        self._holder.communicate()


class Network:
    """A switch with a namespace for each host."""

    def __init__(self) -> None:
        self._switch = Namespace()
        self._hosts: list[Namespace] = []
        self._switch.ip(f"link add name switch mtu {MTU} up type bridge mcast_snooping 0")

    def add_host(self, number: int) -> Namespace:
        """Creates a host that has its address, but is not connected yet."""
        host = Namespace()
        self._hosts.append(host)
        self._switch.ip(
            f"link add name port{number} mtu {MTU} up type veth"
            f" peer name tunnel mtu {MTU} netns {host.pid}"
        )
        host.ip(f"address add {address(number)}/64 dev tunnel nodad")
        host.ip("link set dev tunnel up")
        return host

    def connect(self, number: int) -> None:
        self._switch.ip(f"link set dev port{number} master switch")

    def close(self) -> None:
        for namespace in [*self._hosts, self._switch]:
            namespace.close()


def address(number: int) -> str:
    return f"fdcc::{number}"


@contextmanager
def private_network() -> Iterator[None]:
    """Moves this thread, and the processes that it starts, away from the host's firewall."""
    libc = ctypes.CDLL(None)
    with Path("/proc/thread-self/ns/net").open("rb") as original:
        assert libc.unshare(_CLONE_NEWNET) == 0, "creating a network namespace needs root"
        try:
            subprocess.run(["ip", "link", "set", "lo", "up"], check=True)
            yield
        finally:
            assert libc.setns(original.fileno(), _CLONE_NEWNET) == 0


def nft(script: str) -> None:
    """Changes the firewall. Call it only inside `private_network`."""
    subprocess.run(["nft", "--file", "-"], input=script, text=True, check=True)
