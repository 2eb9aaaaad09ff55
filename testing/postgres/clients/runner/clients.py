"""The programs of all languages: installed, run, and what they say."""

import fcntl
import os
import subprocess
import tempfile
import threading
import tomllib
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from functools import cache
from pathlib import Path

import matrix
from harness.addresses import reserve_port
from parts import Login, end_group

PROGRAM_SECONDS_MAX = 300


@dataclass(frozen=True)
class Client:
    """A program, by the command that runs it in the folder of its language."""

    name: str
    command: str
    folder: Path


@dataclass
class Result:
    """What a client did: for each case `ok`, or `failed` or `unsupported` and why."""

    client: str
    version: str = "?"
    cases: dict[str, tuple[str, str]] = field(default_factory=dict)

    @property
    def has_failed(self) -> bool:
        return any(state == "failed" for state, _ in self.cases.values())


def found(folder: Path) -> Mapping[str, Client]:
    """All clients below `folder`, by language and in the order of their files."""
    return {
        name: Client(name, command, file.parent)
        for file in sorted(folder.glob("*/clients.toml"))
        for name, command in tomllib.loads(file.read_text())["clients"].items()
    }


def tried(
    client: Client, login: Login, folder: Path, wanted: Sequence[str] = matrix.CASES
) -> Result:
    """Installs the client if it is not there yet, and has it do all cases."""
    if reason := prepared(client.folder):
        return Result(client.name, cases=dict.fromkeys(wanted, ("failed", reason)))
    scratch = tempfile.mkdtemp(prefix=f"{client.name}-", dir=folder)
    variables = {**os.environ, **login.variables(), "SCRATCH": scratch}
    variables["KEPT"] = str(_kept(client.folder))
    variables["SPARE_PORT"] = str(reserve_port())
    program = subprocess.Popen(
        ["sh", "-c", client.command],
        cwd=client.folder,
        env=variables,
        stdin=subprocess.DEVNULL,
        stdout=subprocess.PIPE,
        text=True,
        start_new_session=True,
    )
    clock = threading.Timer(PROGRAM_SECONDS_MAX, end_group, [program])
    clock.start()
    try:
        assert program.stdout is not None
        result = Result(client.name)
        for line in program.stdout:
            _note(line, result, wanted)
    finally:
        clock.cancel()
        end_group(program)
    for case in wanted:
        result.cases.setdefault(case, ("failed", "the program ended without a word about it"))
    return result


def _note(line: str, result: Result, wanted: Sequence[str]) -> None:
    word, _, rest = line.strip().partition(" ")
    case, _, reason = rest.partition(": ")
    if word == "version":
        result.version = rest
    elif word in ("ok", "failed", "unsupported") and case in wanted:
        result.cases[case] = (word, reason)
    else:
        result.cases[line.strip()] = ("failed", "is no line that a program may print")


@cache
def prepared(folder: Path) -> str:
    """Why the clients of a language could not be installed; nothing if they were."""
    script = tomllib.loads((folder / "clients.toml").read_text()).get("prepare", "")
    kept = _kept(folder)
    kept.mkdir(parents=True, exist_ok=True)
    with (kept.parent / f"{folder.name}.lock").open("w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)  # another run may be installing the same
        installer = subprocess.Popen(
            ["sh", "-euc", script],
            cwd=folder,
            env={**os.environ, "KEPT": str(kept)},
            stdin=subprocess.DEVNULL,
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            text=True,
            start_new_session=True,
        )
        try:
            said, _ = installer.communicate()
        finally:
            end_group(installer)
    if installer.returncode == 0:
        return ""
    return "not installed: " + " / ".join(said.strip().splitlines()[-3:])


def _kept(folder: Path) -> Path:
    caches = os.environ.get("XDG_CACHE_HOME") or Path.home() / ".cache"
    return Path(caches) / "verdigris-clients" / folder.name
