"""Runs cases one after the other and prints a line for each."""

import sys
import threading
from collections.abc import Callable, Mapping

CASE_SECONDS_MAX = 30


class Unsupported(Exception):
    """The client itself cannot do it, whatever the server."""


class Wrong(Exception):
    """Something else came than PostgreSQL answers."""


def expect(got: object, wanted: object, what: str = "") -> None:
    """Says what came instead, unless it is `wanted`, in the same type."""
    if type(got) is not type(wanted) or got != wanted:
        raise Wrong(f"{what + ': ' if what else ''}{_short(got)} instead of {_short(wanted)}")


def run(
    version: str, cases: Mapping[str, Callable[[], None]], seconds_max: int = CASE_SECONDS_MAX
) -> None:
    """Prints the lines of all cases, also of those that do not end."""
    _say(f"version {version}")
    for name, case in cases.items():
        lines: list[str] = []
        thread = threading.Thread(target=_run_one, args=(name, case, lines), daemon=True)
        thread.start()
        thread.join(seconds_max)
        _say(lines[0] if lines else f"failed {name}: no end after {seconds_max} seconds")


def _run_one(name: str, case: Callable[[], None], lines: list[str]) -> None:
    try:
        case()
        lines.append(f"ok {name}")
    except Unsupported as why:
        lines.append(f"unsupported {name}: {why}")
    except Wrong as why:
        lines.append(f"failed {name}: {_line(str(why))}")
    except BaseException as error:  # a library may raise anything, and the next case shall run
        lines.append(f"failed {name}: {_line(f'{type(error).__name__}: {error}')}")


def _say(line: str) -> None:
    sys.stdout.write(line + "\n")
    sys.stdout.flush()


def _line(text: str) -> str:
    return " ".join(text.split())[:500]


def _short(value: object) -> str:
    text = repr(value)
    return text if len(text) <= 200 else f"{text[:150]}… ({len(text)} characters)"
