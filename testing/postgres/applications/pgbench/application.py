"""pgbench with its built-in TPC-B script."""

import os

from harness import expect, run
from libpq import Server, execute, psql
from waiting import eventually

FIRST: Server = {}
SECOND: Server = {"PGPORT": os.environ["SECOND_PGPORT"]}
TRANSACTIONS = 100
STATE = """
SELECT count(*) FROM pgbench_accounts;
SELECT count(*) FROM pgbench_history;
SELECT count(DISTINCT total) FROM (
    SELECT sum(abalance) AS total FROM pgbench_accounts
    UNION ALL SELECT sum(tbalance) FROM pgbench_tellers
    UNION ALL SELECT sum(bbalance) FROM pgbench_branches
    UNION ALL SELECT coalesce(sum(delta), 0) FROM pgbench_history) totals;
"""


def _consistent_state(transactions: int) -> list[str]:
    return ["100000", str(transactions), "1"]


def _benchmark(server: Server, *options: str) -> None:
    execute(server, "pgbench", "--client=2", f"--transactions={TRANSACTIONS // 2}", *options)


def initialize() -> None:
    execute(FIRST, "pgbench", "--initialize", "--quiet")
    expect(psql(FIRST, STATE), _consistent_state(0))


def first_node() -> None:
    _benchmark(FIRST)
    expect(psql(FIRST, STATE), _consistent_state(TRANSACTIONS))


def second_node() -> None:
    eventually(lambda: psql(SECOND, STATE), _consistent_state(TRANSACTIONS))
    _benchmark(SECOND, "--no-vacuum", "--protocol=prepared")
    eventually(lambda: psql(FIRST, STATE), _consistent_state(2 * TRANSACTIONS))


CASES = {"initialize": initialize, "first-node": first_node, "second-node": second_node}
run(execute(FIRST, "pgbench", "--version").split()[2], CASES, 120)
