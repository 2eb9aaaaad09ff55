"""A mock of systemd's notification socket and file descriptor store; see sd_notify(3)."""

import os
import re
import socket
import subprocess
import sys
import threading
from pathlib import Path

from harness.launchers import REPOSITORY
from harness.processes import Command, Process
from harness.waiting import TIMEOUT_SECONDS

# Moves the descriptors to 3 and up, and replaces itself with the service, as systemd's child does.
_EXECUTE = """
import fcntl, os, sys
passed = [int(each) for each in sys.argv[1].split()]
copies = [fcntl.fcntl(each, fcntl.F_DUPFD_CLOEXEC, 500) for each in passed]
for each in passed:
    os.close(each)
for target, each in enumerate(copies, start=3):
    os.dup2(each, target)
os.execve(sys.argv[2], sys.argv[2:], os.environ | {"LISTEN_PID": str(os.getpid())})
"""


class Service:
    """A unit of `Type=notify` with a file descriptor store."""

    def __init__(self, command: list[str | Path], directory: Path) -> None:
        self.log = directory / "service.log"
        self.stored: dict[str, int] = {}
        self._command = command
        self._runtime = directory / "run"
        self._runtime.mkdir()
        self._path = directory / "notify"
        self._socket = socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM)
        self._socket.bind(str(self._path))
        self._ready = threading.Event()
        self._process: Process | None = None
        self._receiver = threading.Thread(target=self._receive)
        self._receiver.start()

    @property
    def process(self) -> Process:
        assert self._process
        return self._process

    def launch(self, java_options: str = "") -> None:
        self._ready.clear()
        stored = dict(self.stored)
        # An overloaded machine may take longer to start a node than the node keeps its sockets.
        java_options += f" -Dverdigris.socket-hold-seconds={TIMEOUT_SECONDS:.0f}"
        environment = {
            "NOTIFY_SOCKET": str(self._path),
            "RUNTIME_DIRECTORY": str(self._runtime),
            "VERDIGRIS_JAVA_OPTS": f"{os.getenv('VERDIGRIS_JAVA_OPTS', '')} {java_options}",
            "LISTEN_FDS": str(len(stored)),
            "LISTEN_FDNAMES": ":".join(stored),
        }
        numbers = " ".join(map(str, stored.values()))
        command: Command = [sys.executable, "-S", "-c", _EXECUTE, numbers, *self._command]
        self._process = Process(command, self.log, environment, pass_fds=list(stored.values()))

    def start(self) -> None:
        self.launch()
        assert self._ready.wait(TIMEOUT_SECONDS), self.log.read_text()

    def stop(self, signal: int) -> None:
        """Ends the process, and keeps the store, as during a restart."""
        self.process.send_signal(signal)
        self.process.wait()

    def run_stop_post(self, unit: str) -> set[str]:
        """Runs a unit's `ExecStopPost=`, and returns its notifications instead of sending them."""
        text = (REPOSITORY / f"build/packaging/{unit}.service").read_text()
        [script] = re.findall(r"^ExecStopPost=-\+/bin/sh -c '(.*)'$", text, re.MULTILINE)
        script = script.replace("$$", "$").replace("%%", "%").replace("systemd-notify", "echo")
        script = script.replace(f"/run/{unit}", str(self._runtime))
        return set(subprocess.check_output(["sh", "-c", script], text=True).splitlines())

    def close(self) -> None:
        if self._process:
            self._process.kill()
        self._socket.shutdown(socket.SHUT_RDWR)
        self._receiver.join()
        self._socket.close()
        for descriptor in self.stored.values():
            os.close(descriptor)

    def _receive(self) -> None:
        while True:
            message, descriptors, _, _ = socket.recv_fds(self._socket, 4096, 1)
            if not message:
                return
            fields = dict(line.split("=", 1) for line in message.decode().splitlines())
            if "FDSTORE" in fields:
                [self.stored[fields["FDNAME"]]] = descriptors
            elif "FDSTOREREMOVE" in fields:
                os.close(self.stored.pop(fields["FDNAME"]))
            elif "READY" in fields:
                self._ready.set()
