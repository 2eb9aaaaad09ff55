"""Child processes, free ports, and waiting for conditions."""

import itertools
import os
import random
import socket
import subprocess
import time
from collections.abc import Callable, Mapping, Sequence
from pathlib import Path
from typing import Self, TypeVar

T = TypeVar("T")

TIMEOUT_SECONDS = 90
_COMMAND_TIMEOUT_SECONDS = 600  # Importing 100,000 keys takes minutes on an overloaded machine.
_POLL_SECONDS = 0.05
# Below the kernel's ephemeral ports, one of which any client may take while a server restarts,
# and below those that the JUnit tests choose, which run at the same time in CI.
_PORTS = range(6_700, 8_000)
_port_counter = itertools.count(random.randrange(len(_PORTS)))

Command = Sequence[str | Path]


def free_port() -> int:
    """Returns a port that is free for TCP and UDP, and was not returned lately."""
    for _ in _PORTS:
        port = _PORTS[next(_port_counter) % len(_PORTS)]
        with socket.socket() as tcp, socket.socket(type=socket.SOCK_DGRAM) as udp:
            try:
                tcp.bind(("127.0.0.1", port))
                udp.bind(("127.0.0.1", port))
            except OSError:
                continue
        return port
    raise AssertionError(f"no port in {_PORTS} is free")


def await_true(what: str, probe: Callable[[], T | None]) -> T:
    """Returns the first true result of `probe`. A failed connection counts as false."""
    deadline = time.monotonic() + TIMEOUT_SECONDS
    while True:
        last: object
        try:
            last = result = probe()
            if result:
                return result
        except OSError as error:
            last = error
        if time.monotonic() > deadline:
            raise AssertionError(f"timed out waiting for {what}; last result: {last!r}")
        time.sleep(_POLL_SECONDS)


def await_equal(probe: Callable[[], object], expected: object) -> None:
    """Waits until `probe` returns `expected`."""
    results: list[object] = []

    def matches() -> bool:
        results[:] = [probe()]
        return results[0] == expected

    try:
        await_true(repr(expected), matches)
    except AssertionError as timeout:
        raise AssertionError(f"{timeout}; last value: {results}") from None


def environment(extra: Mapping[str, str] | None = None) -> dict[str, str]:
    """Returns the environment of a child, without settings that would send it off loopback."""
    inherited = {
        name: value
        for name, value in os.environ.items()
        if not name.upper().endswith("_PROXY")
        and not name.startswith(("CONSUL_", "VAULT_", "NOMAD_", "TRAEFIK_", "VERDIGRIS__", "OTEL_"))
    }
    return {**inherited, "CHECKPOINT_DISABLE": "1", **(extra or {})}


def run(command: Command, env: Mapping[str, str] | None = None) -> subprocess.CompletedProcess[str]:
    """Runs a command to its end. Its standard error is part of `stdout`."""
    return subprocess.run(
        command,
        env=environment(env),
        stdin=subprocess.DEVNULL,
        stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT,
        text=True,
        timeout=_COMMAND_TIMEOUT_SECONDS,
        check=False,
    )


def output(command: Command, env: Mapping[str, str] | None = None) -> str:
    """Returns the output of a command that must succeed."""
    result = run(command, env)
    assert result.returncode == 0, f"{command} exited with {result.returncode}:\n{result.stdout}"
    return result.stdout


class Process:
    """A running program that appends its output to `log`.

    As a context manager, it stops the program at the end, and prints the log after a failure.
    """

    def __init__(self, command: Command, log: Path, env: Mapping[str, str] | None = None) -> None:
        self.log = log
        with log.open("ab") as file:
            self._child = subprocess.Popen(
                command,
                cwd=log.parent,
                env=environment(env),
                stdin=subprocess.DEVNULL,
                stdout=file,
                stderr=file,
            )

    @property
    def pid(self) -> int:
        return self._child.pid

    def require_running(self) -> None:
        status = self._child.poll()
        assert status is None, f"{self._child.args!r} exited with {status}:\n{self.tail()}"

    def tail(self) -> str:
        return "\n".join(self.log.read_text(errors="replace").splitlines()[-40:])

    def stop(self) -> None:
        """Sends SIGTERM, and SIGKILL if the program does not exit in time."""
        self._child.terminate()
        try:
            self._child.wait(30)
        except subprocess.TimeoutExpired:
            self.kill()

    def kill(self) -> None:
        self._child.kill()
        self._child.wait()

    def __enter__(self) -> Self:
        return self

    def __exit__(self, error_type: type[BaseException] | None, *_: object) -> None:
        self.stop()
        if error_type:
            print(f"--- {self.log}\n{self.tail()}")
