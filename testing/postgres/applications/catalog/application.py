"""Creates one schema on a node and in PostgreSQL, and compares their catalogs."""

import difflib
import os
import re
from collections.abc import Callable
from functools import partial
from pathlib import Path

from database import clear, comparable
from harness import run
from libpq import Server, execute, psql

HERE = Path(__file__).parent
NODE: Server = {}
REFERENCE: Server = {name: os.environ[f"REFERENCE_{name}"] for name in ("PGPORT", "PGSSLROOTCERT")}


def create() -> None:
    for server in (REFERENCE, NODE):
        psql(server, (HERE / "schema.sql").read_text())


def compare(read: Callable[[Server], list[str]]) -> None:
    expected = read(REFERENCE)
    if not expected:
        raise AssertionError("PostgreSQL returned no rows")
    lines = list(difflib.unified_diff(expected, read(NODE), n=0))[2:]
    if lines:
        raise AssertionError(" ".join(line for line in lines if not line.startswith("@@")))


def schema_dump(server: Server) -> list[str]:
    """Omits the queries of views, which PostgreSQL reformats."""
    dump = execute(server, "pg_dump", "--schema-only", "--no-owner")
    return comparable(re.sub(r"(?ms)^(CREATE VIEW \S+) .*?;$", r"\1", dump))


def restored_views() -> None:
    def rows(server: Server) -> list[str]:
        return psql(server, "SELECT who FROM cheerful; SELECT email, total, half FROM spending")

    compare(rows)
    clear(REFERENCE)
    psql(REFERENCE, execute(NODE, "pg_dump", "--no-owner"))
    compare(rows)


cases: dict[str, Callable[[], None]] = {"create": create}
for name, script in re.findall(
    r"(?ms)^-- (\S+)\n(.*?;)$\n(?:\n|\Z)", (HERE / "queries.sql").read_text()
):
    cases[name] = partial(compare, partial(psql, script=script))
cases["dump"] = partial(compare, schema_dump)
cases["restored-views"] = restored_views
run(execute(NODE, "pg_dump", "--version").split()[2], cases, 120)
