"""Hosts in network namespaces, each with a node, a worker and a proxy."""

import os
import re
import shutil
import signal
import subprocess
import sys
import time
from collections.abc import Callable
from contextlib import suppress
from pathlib import Path

from proxies import Proxy

EXAMPLE = Path(__file__).parent
TIMEOUT_SECONDS = 300

TEMPLATE = """
[[templates]]
source = "{example}/{proxy.source}"
target = "{home}/{proxy.target}"
check = ["sh", "-c", "cd '{home}' && {proxy.check}"]
command = ["sh", "-c", "cd '{home}' && {proxy.reload} && echo >>reloads"]
"""


def create_switch() -> None:
    """Creates the network, in which this process is a client."""
    subprocess.run(["mount", "-t", "tmpfs", "run", "/run"], check=True)  # for `ip netns`
    ip("link add switch address 02:00:00:00:00:01 up type bridge")
    ip("address add 10.0.0.254/24 dev switch")


def ip(arguments: str) -> str:
    return subprocess.check_output(["ip", *arguments.split()], text=True)


def wait_until(what: str, condition: Callable[[], object]) -> None:
    deadline = time.monotonic() + TIMEOUT_SECONDS
    while not condition():
        if time.monotonic() > deadline:
            raise TimeoutError(f"gave up waiting until {what}")
        time.sleep(0.1)


class Host:
    def __init__(self, name: str, address: str, launcher: str, data: Path, proxy: Proxy) -> None:
        self.name = name
        self.address = address
        self.home = data / name
        self.log = self.home / "log"
        self._proxy = proxy
        self._config = self.home / "config.toml"
        self._verdigris = [launcher, "--config", str(self._config)]
        (self.home / "schema").mkdir(parents=True)
        shutil.copy(EXAMPLE / "schema.sql", self.home / "schema")
        shutil.copy(EXAMPLE / proxy.main_file, self.home)
        (self.home / "reloads").touch()
        ip(f"netns add {name}")
        ip(f"link add port-{name} up master switch type veth peer name eth0 netns {name}")
        ip(f"-netns {name} address add {address}/24 dev eth0")
        ip(f"-netns {name} link set eth0 up")
        ip(f"-netns {name} link set lo up")

    def init(self) -> str:
        """Creates the cluster, starts this host and returns the join token."""
        return str(re.findall(r"verdigris_join_[\w-]+", self._set_up("init"))[0])

    def join(self, token: str) -> None:
        self._set_up("join", token)

    def _set_up(self, *command: str) -> str:
        options = ["--no-start", "--name", self.name, "--advertise", self.address]
        output = self.verdigris(*command, *options)
        with self._config.open("a") as config:
            config.write(TEMPLATE.format(example=EXAMPLE, home=self.home, proxy=self._proxy))
        self._agent = self._start(*self._verdigris, "agent")
        wait_until(f"the node of {self.name} is ready", self._is_ready)
        wait_until(f"{self.name} has its routes", self._has_routes)
        self._start(*self._proxy.start.split())
        worker = str(EXAMPLE / "worker.py")
        self._start(sys.executable, worker, self.name, self.address, *self._verdigris)
        return output

    def _is_ready(self) -> bool:
        if self._agent.poll() is not None:
            raise ChildProcessError(f"the node of {self.name} has exited")
        return "Agent: ready" in self.log.read_text()

    def _has_routes(self) -> bool:
        return "template written" in self.log.read_text()

    def verdigris(self, *arguments: str) -> str:
        command = ["ip", "netns", "exec", self.name, *self._verdigris, *arguments]
        with self.log.open("a") as log:
            return subprocess.check_output(command, stderr=log, text=True)

    def reloads(self) -> int:
        return (self.home / "reloads").stat().st_size

    def flap(self) -> None:
        if self._start(sys.executable, str(EXAMPLE / "flap.py"), "data/pki", self.name).wait():
            raise ChildProcessError(f"flap.py has failed on {self.name}")

    def crash_agent(self) -> None:
        self._agent.kill()

    def power_off(self) -> None:
        """Disconnects the host first, because a dead host does not close its connections."""
        ip(f"link set port-{self.name} nomaster")
        for pid in ip(f"netns pids {self.name}").split():
            with suppress(ProcessLookupError):
                os.kill(int(pid), signal.SIGKILL)

    def _start(self, *command: str) -> subprocess.Popen[bytes]:
        with self.log.open("a") as log:
            return subprocess.Popen(
                ["ip", "netns", "exec", self.name, *command], cwd=self.home, stdout=log, stderr=log
            )
