"""What came of it: a line for each client, and a table of all for the docs."""

from __future__ import annotations

from collections.abc import Sequence
from pathlib import Path
from typing import TYPE_CHECKING

if TYPE_CHECKING:
    from clients import Result

# In the order of the README.
CASES = (
    *("login", "int8", "float8", "bool", "text", "bytea", "numeric", "timestamp", "timestamptz"),
    *("date", "uuid", "json", "null", "counts", "returning", "upsert", "commit", "failed"),
    *("savepoint", "errors", "thousand", "batch", "portions", "cancel", "empty", "several"),
    *("wrong-password", "wrong-database", "large", "copy-text", "copy-csv", "copy-binary"),
    "catalog",
)
BEGIN, END = "<!-- matrix: written by testing/postgres/clients/run --write -->", "<!-- end of matrix -->"
SIGNS = {"ok": "✓", "failed": "✗", "unsupported": "–"}


def line(result: Result) -> str:
    """A client in a line, and one more for each case that failed or that it cannot do."""
    ok = sum(state == "ok" for state, _ in result.cases.values())
    others = [
        f"\n    {SIGNS[state]} {case}: {reason}"
        for case, (state, reason) in result.cases.items()
        if state != "ok"
    ]
    return f"{result.client:24} {result.version:24} {ok:3} ok" + "".join(others)


def summary(results: Sequence[Result]) -> str:
    """Counts the cases of all clients, except those that a client does not support."""
    states = [state for result in results for state, _ in result.cases.values()]
    return f"{states.count('ok')} passed, {states.count('failed')} failed"


def write(document: Path, results: Sequence[Result]) -> None:
    """Replaces what stands between the two lines."""
    text = document.read_text()
    before, after = text.index(BEGIN) + len(BEGIN), text.index(END)
    rows = [
        ["Client", "Version", "Passed", "Not supported by the client", "Failed"],
        ["---"] * 5,
        *(_row(result) for result in results),
    ]
    table = "\n".join(f"| {' | '.join(row)} |" for row in rows)
    document.write_text(f"{text[:before]}\n{table}\n{text[after:]}")


def _row(result: Result) -> list[str]:
    def named(state: str) -> list[str]:
        return [f"`{case}`" for case in CASES if result.cases[case][0] == state]

    works = len(named("ok"))
    return [
        result.client,
        result.version,
        "all" if works == len(CASES) else f"{works} of {len(CASES)}",
        ", ".join(named("unsupported")),
        ", ".join(named("failed")),
    ]
