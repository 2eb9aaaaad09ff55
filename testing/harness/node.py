"""A node's process, and the commands that use its configuration."""

import os
import re
import resource
import signal
import subprocess
import sys
from datetime import UTC, datetime
from pathlib import Path
from typing import Self

from harness import launchers
from harness.processes import COMMAND_TIMEOUT_SECONDS, Command, Process, environment

ON_TERMINAL = [sys.executable, "-c", "import pty, sys; pty.spawn(sys.argv[1:])"]

# A slow command shows its progress, and then erases it. Text mode has turned its "\r" into "\n".
ERASED_LINE = re.compile(r".*\n\x1b\[K")


class Node:
    """Runs the file `config`, which a test or a subclass writes: see `Host` and `PlainNode`.

    As a context manager, it kills the process at the end.
    """

    def __init__(self, name: str, directory: Path, launcher: Path | None = None) -> None:
        self.name = name
        self.directory = directory
        self.launcher = launcher or launchers.current()  # Assign another one to upgrade.
        self.config = directory / "config.toml"
        self.log = directory / "agent.log"
        self.variables: dict[str, str] = {}  # for the node and for commands
        self.wrapper: Command = []  # runs the launcher, for example in a namespace
        self._process: Process | None = None
        directory.mkdir(parents=True, exist_ok=True)

    # Commands

    def command(self, *arguments: str | Path) -> Command:
        return [*self.wrapper, self.launcher, "--config", self.config, *arguments]

    def try_run(self, *arguments: str | Path, stdin: str = "") -> subprocess.CompletedProcess[str]:
        """Runs `verdigris` with this node's configuration."""
        self._record(" ".join(["verdigris", *map(str, arguments)]))
        result = subprocess.run(
            self.command(*arguments),
            cwd=self.directory,
            env=environment(self._variables()),
            input=stdin,
            capture_output=True,
            text=True,
            timeout=COMMAND_TIMEOUT_SECONDS,
            check=False,
        )
        self._record(f"exit status {result.returncode} {result.stderr.strip()}")
        return result

    def run(self, *arguments: str | Path) -> str:
        """Returns the standard output of a command that must succeed."""
        result = self.try_run(*arguments)
        assert result.returncode == 0, (
            f"{self.name}: {arguments} exited with {result.returncode}:\n"
            f"{result.stdout}{result.stderr}"
        )
        return result.stdout

    def run_rejected(self, *arguments: str | Path) -> str:
        """Returns all output of a command that must fail."""
        result = self.try_run(*arguments)
        assert result.returncode != 0, f"{self.name}: {arguments} succeeded:\n{result.stdout}"
        return result.stdout + result.stderr

    def on_terminal(self, *arguments: str | Path) -> str:
        """Returns what a command leaves on a pseudo-terminal, whether or not it succeeds."""
        wrapper = self.wrapper
        self.wrapper = [*wrapper, *ON_TERMINAL]
        try:
            return ERASED_LINE.sub("", self.run(*arguments))
        finally:
            self.wrapper = wrapper

    def spawn(self, *arguments: str) -> subprocess.Popen[str]:
        """Starts a command whose standard output the caller reads."""
        env = environment(self._variables())
        return subprocess.Popen(
            self.command(*arguments), env=env, stdout=subprocess.PIPE, text=True
        )

    # The process

    @property
    def is_running(self) -> bool:
        """Whether the node was launched and not stopped since. It may have failed."""
        return self._process is not None

    @property
    def process(self) -> Process:
        assert self._process, f"{self.name} is not running"
        return self._process

    def launch(self) -> None:
        """Starts the node without waiting for it."""
        assert not self.is_running, f"{self.name} is already running"
        self._record(f"launch {self.launcher}")
        command: Command = [*self.wrapper, self.launcher, "agent", "-c", self.config]
        self._process = Process(command, self.log, self._variables())

    def await_ready(self) -> None:
        """Waits until all listeners are open."""
        self.process.await_output("Agent: ready")

    def start(self) -> None:
        self.launch()
        self.await_ready()

    def stop(self) -> None:
        """Shuts the node down gracefully, if it is running."""
        self._end(signal.SIGTERM)

    def kill(self) -> None:
        self._end(signal.SIGKILL)

    def set_disk_full(self, is_full: bool) -> None:
        """Makes every write of the node to a file fail, or succeed again."""
        limit = 0 if is_full else resource.RLIM_INFINITY
        resource.prlimit(self.process.pid, resource.RLIMIT_FSIZE, (limit, resource.RLIM_INFINITY))

    def send_signal(self, number: int) -> None:
        self.process.send_signal(number)
        self._record(signal.Signals(number).name)

    def resident_bytes(self) -> int:
        pages = Path(f"/proc/{self.process.pid}/statm").read_text().split()[1]
        return int(pages) * os.sysconf("SC_PAGE_SIZE")

    def anonymous_bytes(self) -> int:
        """Returns the resident memory that no file backs."""
        _, resident, shared, *_ = Path(f"/proc/{self.process.pid}/statm").read_text().split()
        return (int(resident) - int(shared)) * os.sysconf("SC_PAGE_SIZE")

    def __repr__(self) -> str:
        return self.directory.name

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_: object) -> None:
        self.kill()

    def _variables(self) -> dict[str, str]:
        return self.variables

    def _end(self, signal_number: int) -> None:
        if self._process:
            self.send_signal(signal_number)
            self._process.wait()
            self._process = None

    def _record(self, action: str) -> None:
        """Logs what the test has done to this node, for comparison with the node's own log."""
        with (self.directory / "actions.log").open("a") as log:
            print(f"{datetime.now(UTC):%FT%T.%fZ} {action}", file=log)
