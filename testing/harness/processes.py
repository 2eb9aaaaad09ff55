"""Child processes."""

import os
import signal
import subprocess
from collections.abc import Mapping, Sequence
from pathlib import Path
from typing import Any, Self

from harness.waiting import TIMEOUT_SECONDS, await_true
from harness.workspaces import tail

COMMAND_TIMEOUT_SECONDS = 600  # Importing 100,000 keys takes minutes on an overloaded machine.
_STOP_SECONDS = 30
_REMOVED_PREFIXES = ("CONSUL_", "NOMAD_", "OTEL_", "TRAEFIK_", "VAULT_", "VERDIGRIS_")

Command = Sequence[str | Path]


def environment(extra: Mapping[str, str] | None = None) -> dict[str, str]:
    """Returns the environment of a child, without settings that would send it off loopback."""
    inherited = {
        name: value
        for name, value in os.environ.items()
        if name.startswith("VERDIGRIS_JAVA_")
        or not (name.upper().endswith("_PROXY") or name.startswith(_REMOVED_PREFIXES))
    }
    return {**inherited, "CHECKPOINT_DISABLE": "1", **(extra or {})}


def run(
    command: Command, env: Mapping[str, str] | None = None, stdin: str = "", **options: Any
) -> subprocess.CompletedProcess[str]:
    """Runs a command to its end, with `Popen`'s options. Its standard error is part of `stdout`."""
    return subprocess.run(
        command,
        env=environment(env),
        input=stdin,
        stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT,
        text=True,
        timeout=COMMAND_TIMEOUT_SECONDS,
        check=False,
        **options,
    )


def output(command: Command, env: Mapping[str, str] | None = None, **options: Any) -> str:
    """Returns the output of a command that must succeed."""
    result = run(command, env, **options)
    assert result.returncode == 0, f"{command} exited with {result.returncode}:\n{result.stdout}"
    return result.stdout


class Process:
    """A running program that appends its output to `log`. As a context manager, it is stopped."""

    def __init__(
        self, command: Command, log: Path, env: Mapping[str, str] | None = None, **options: Any
    ) -> None:
        """Starts the program in the directory of its log, with `Popen`'s options."""
        self.log = log
        with log.open("ab") as file:
            self._log_start = file.tell()
            self._child = subprocess.Popen(
                command,
                cwd=log.parent,
                env=environment(env),
                stdin=subprocess.DEVNULL,
                stdout=file,
                stderr=file,
                **options,
            )

    @property
    def pid(self) -> int:
        return self._child.pid

    def require_running(self) -> None:
        status = self._child.poll()
        assert status is None, f"{self._child.args!r} exited with {status}:\n{tail(self.log)}"

    def has_logged(self, text: str) -> bool:
        """Ignores the output of earlier runs in the same log."""
        return text.encode() in self.log.read_bytes()[self._log_start :]

    def await_output(self, text: str) -> None:
        """Waits until this run of the program has logged `text`."""

        def probe() -> bool:
            self.require_running()
            return self.has_logged(text)

        await_true(f"{text!r} in {self.log}", probe)

    def send_signal(self, number: int) -> None:
        self._child.send_signal(number)

    def wait(self) -> int:
        """Returns the exit status."""
        return self._child.wait(TIMEOUT_SECONDS)

    def stop(self, signal_number: int = signal.SIGTERM) -> None:
        """Sends a signal, and SIGKILL if the program does not exit in time."""
        self.send_signal(signal_number)
        try:
            self._child.wait(_STOP_SECONDS)
        except subprocess.TimeoutExpired:
            self.kill()

    def kill(self) -> None:
        self._child.kill()
        self._child.wait()

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_: object) -> None:
        self.stop()
