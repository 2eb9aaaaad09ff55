"""Runs scripts on a node and in PostgreSQL, and compares their rows and errors."""

import os
import re
from collections.abc import Callable
from functools import partial
from pathlib import Path

from harness import run
from libpq import Server, execute, psql, transcript
from waiting import eventually

HERE = Path(__file__).parent
FIRST: Server = {}
SECOND: Server = {"PGPORT": os.environ["SECOND_PGPORT"]}
REFERENCE: Server = {name: os.environ[f"REFERENCE_{name}"] for name in ("PGPORT", "PGSSLROOTCERT")}


def compare(script: str) -> None:
    statements = script.splitlines()
    results = zip(transcript(FIRST, statements), transcript(REFERENCE, statements), strict=True)
    differences = [
        f"{statement} gave {actual} instead of {expected}"
        for statement, (actual, expected) in zip(statements, results, strict=True)
        if actual != expected
    ]
    if differences:
        raise AssertionError("; ".join(differences))


def second_node() -> None:
    """Uses the objects that the scripts `keyless` and `types` have created."""
    tasks = "SELECT title, level FROM app.task ORDER BY level"
    eventually(lambda: psql(SECOND, tasks), ["sweep|low", "lock up|high"])
    psql(SECOND, "ALTER TYPE app.level ADD VALUE 'medium' BEFORE 'high'")
    psql(SECOND, "INSERT INTO app.task (title, level) VALUES ('dust', 'medium')")
    psql(SECOND, "INSERT INTO visit VALUES ('Ida', 1); DELETE FROM visit WHERE guest = 'Cy'")
    eventually(lambda: psql(FIRST, tasks), ["sweep|low", "dust|medium", "lock up|high"])
    eventually(lambda: psql(FIRST, "SELECT * FROM visit"), ["Ida|1"] * 3)
    eventually(lambda: psql(FIRST, "SELECT * FROM late ORDER BY id"), ["1|a", "2|b"])
    eventually(lambda: psql(SECOND, "SELECT * FROM late ORDER BY id"), ["1|a", "2|b"])


cases: dict[str, Callable[[], None]] = {
    name: partial(compare, script)
    for name, script in re.findall(
        r"(?ms)^-- (\S+)\n(.*?;)$\n(?:\n|\Z)", (HERE / "scripts.sql").read_text()
    )
}
cases["second-node"] = second_node
run(execute(FIRST, "psql", "--version").split()[2], cases, 120)
