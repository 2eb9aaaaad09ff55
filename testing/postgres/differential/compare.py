"""Runs generated statements on a node and on PostgreSQL, and reports where they differ."""

import argparse
import re
import signal
import sys
from collections import Counter
from dataclasses import dataclass, field

import servers
from generator import OIDS, Generator, Statement, setup
from harness.workspaces import keep_all_logs
from wire import Connection, Result

REJECTED_SHARE_MAX = 0.05
FAILURES = ("different", "failed")
COMPARED_AS_TEXT = re.compile(r"\bjson\b|character varying\[\]")


def outcome(expected: Result, actual: Result) -> str:
    if expected.state and actual.state:
        return "failed" if actual.state == "XX000" else "same"
    if actual.state:
        return "rejected" if actual.state == "0A000" else "failed"
    if expected.state == "42883" and COMPARED_AS_TEXT.search(expected.message):
        return "SQLite only"
    return "same" if expected == actual else "different"


@dataclass
class Pair:
    postgres: Connection
    node: Connection
    zone: str = ""
    reported: dict[int, int] = field(default_factory=dict)  # the node's OID for PostgreSQL's

    def run(
        self, sql: str, parameters: tuple[str, ...] = (), oids: tuple[int, ...] = ()
    ) -> tuple[Result, Result]:
        expected = self.postgres.run(sql, parameters, oids)
        expected.columns = [(name, self.reported.get(oid, oid)) for name, oid in expected.columns]
        return expected, self.node.run(sql, parameters, oids)

    def expect_enums_as_text(self) -> None:
        query = "SELECT oid, typarray FROM pg_type WHERE typtype = 'e'"
        for enum, array in self.postgres.run(query).rows:
            self.reported |= {int(str(enum)): OIDS["text"], int(str(array)): OIDS["texts"]}

    def require(self, sql: str) -> None:
        for result in self.run(sql):
            if result.state:
                sys.exit(f"{sql}: {result}")

    def execute(self, statement: Statement) -> tuple[Result, Result]:
        if self.zone != statement.zone:
            self.zone = statement.zone
            self.require(f"SET TIME ZONE '{statement.zone}'")
        if not statement.check:
            return self.run(statement.sql, tuple(statement.parameters), statement.oids())
        self.require("BEGIN")
        results = self.run(statement.sql, tuple(statement.parameters), statement.oids())
        if outcome(*results) == "same" and not results[0].state:
            results = self.run(statement.check)
            for row in results[0].rows:
                row[:] = ["0" if value == "-0" else value for value in row]  # as SQLite stores it
        self.require("ROLLBACK")
        return results

    def judge(self, statement: Statement) -> tuple[str, str]:
        """Returns the outcome, and a description of the smallest part that differs."""
        expected, actual = self.execute(statement)
        verdict = outcome(expected, actual)
        sql = statement.inline(statement.sql)
        if verdict in FAILURES:
            data_error = expected.state or actual.state
            for part in statement.parts:
                query = f"SELECT {statement.inline(part)} FROM t ORDER BY id"
                one, other = self.run(query)
                if data_error.startswith("22") and one.state == other.state == data_error:
                    return "evaluation order", ""
                if data_error.startswith("22") and one.state and other.state == "0A000":
                    return "evaluation order", ""
                if outcome(one, other) in FAILURES:
                    verdict, sql, expected, actual = outcome(one, other), query, one, other
                    break
        return verdict, f"{sql}\n    PostgreSQL: {expected}\n    node:       {actual}"


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--seed", type=int, default=1)
    parser.add_argument("--statements", type=int, default=2000)
    parser.add_argument("--only", type=int, help="run only the statement with this number")
    parser.add_argument("--verbose", action="store_true", help="also list rejected statements")
    options = parser.parse_args()
    signal.signal(signal.SIGTERM, signal.default_int_handler)  # also stops the servers
    numbers = range(options.statements) if options.only is None else [options.only]
    counts: Counter[str] = Counter()
    with servers.postgres() as postgres, servers.node() as node:
        pair = Pair(postgres, node)
        for sql in setup(options.seed):
            pair.require(sql)
        pair.expect_enums_as_text()
        for number in numbers:
            statement = Generator(options.seed, number).statement()
            verdict, description = pair.judge(statement)
            counts[verdict] += 1
            if verdict in FAILURES or (verdict == "rejected" and options.verbose):
                print(f"{verdict}: --seed {options.seed} --only {number} ({statement.zone})")
                print(f"    {description}", flush=True)
        if any(counts[verdict] for verdict in FAILURES):
            print(keep_all_logs())
    rejected = counts["rejected"] / len(numbers)
    print(", ".join(f"{count} {verdict}" for verdict, count in counts.most_common()))
    print(f"{rejected:.2%} of {len(numbers)} statements were rejected")
    too_many = options.only is None and rejected > REJECTED_SHARE_MAX
    return 1 if too_many or any(counts[verdict] for verdict in FAILURES) else 0


if __name__ == "__main__":
    sys.exit(main())
