"""Temporary directories whose `*.log` files are kept after a failure."""

import os
import shutil
import sys
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from tempfile import TemporaryDirectory

from harness.launchers import REPOSITORY

_TAIL_LINES = 40
_LINE_CHARACTERS_MAX = 1_000
_open: list[Path] = []


@contextmanager
def workspace(name: str) -> Iterator[Path]:
    """Provides a directory whose path is short enough for a Unix socket.

    It keeps its logs if the block raises an exception, or if a test fails while it exists.
    """
    with TemporaryDirectory(prefix=f"{name}-", ignore_cleanup_errors=True) as created:
        directory = Path(created)
        _open.append(directory)
        try:
            yield directory
        except BaseException:
            print(keep_logs(directory), file=sys.stderr)
            raise
        finally:
            _open.remove(directory)


def keep_all_logs() -> str:
    """Keeps the logs of all workspaces, including those that several tests share."""
    return "".join(map(keep_logs, _open))


def keep_logs(directory: Path) -> str:
    """Copies a workspace's logs, and returns the path and the last lines of each copy."""
    kept = Path(os.getenv("VERDIGRIS_TEST_LOGS") or REPOSITORY / "target/test-logs")
    report = ""
    # Unlike `rglob`, this tolerates that a running program removes a directory.
    for parent, _, names in sorted(os.walk(directory)):
        for log in (Path(parent, name) for name in sorted(names) if name.endswith(".log")):
            copy = kept / log.relative_to(directory.parent)
            try:
                copy.parent.mkdir(parents=True, exist_ok=True)
                shutil.copyfile(log, copy)
                report += f"--- {copy}\n{tail(copy)}\n"
            except OSError as error:
                report += f"--- cannot keep {log}: {error}\n"
    return report


def tail(log: Path) -> str:
    lines = log.read_text(errors="replace").splitlines()[-_TAIL_LINES:]
    return "\n".join(line[:_LINE_CHARACTERS_MAX] for line in lines)
