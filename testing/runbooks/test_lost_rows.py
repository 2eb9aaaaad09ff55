"""Runs the statements of docs/reference/older-releases.md on rows that 0.5.0 has lost."""

import re
import shlex
from functools import partial

import pytest

from harness import launchers
from harness.cluster import Cluster
from harness.host import Host
from harness.waiting import await_equal

MANUAL = launchers.REPOSITORY / "docs/reference/older-releases.md"
HEADING = "## Recover rows that a constraint action removed"
TASKS = "SELECT id, project, owner, title FROM tasks ORDER BY id"
INTENDED = [
    [1, 3, None, "moved"],
    [2, 2, None, "renamed again"],
    [3, 2, None, "passed on"],
    [4, 2, 1, "owned"],
]
FILL = (
    "WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < 200)"
    " INSERT INTO events (body) SELECT hex(randomblob(50)) FROM n"
)


@pytest.mark.slow
def test_rows_lost_to_constraint_actions_are_recovered(cluster: Cluster) -> None:
    table, count, create, copy, assemble, restore, remaining = blocks("sql")
    a, b = cluster.create("a", "b", launcher=launchers.release("0.5.0"))
    a.execute(
        "CREATE TABLE projects (id INTEGER PRIMARY KEY)",
        "CREATE TABLE people (id INTEGER PRIMARY KEY)",
        "CREATE TABLE events (id INTEGER PRIMARY KEY, body TEXT)",
        table,
        "INSERT INTO projects VALUES (1), (2), (3), (4)",
        "INSERT INTO people VALUES (1)",
        "INSERT INTO tasks VALUES (1, 1, NULL, 'moved'), (2, 2, NULL, 'passed on'),"
        " (3, 2, NULL, 'third'), (4, 2, 1, 'owned')",
    )
    cluster.await_column("SELECT count(*) FROM tasks", [4])
    backup = cluster.directory / "monday.db"
    a.run("backup", backup)
    lose_rows(a, b)
    await_tasks(cluster, [[3, 2, None, "passed on"], [4, 2, None, "owned"]])

    assert a.run("query", count).split() == ["tasks|cascade|3", "tasks|unique|1"]
    a.run("exec", create)
    cluster.await_column("SELECT count(*) FROM lost_writes", [0])
    for host in a, b:
        host.run("exec", copy)
    cluster.stop()
    a.launcher = b.launcher = launchers.current()
    cluster.start(a, b)
    a.run("exec", assemble)
    a.run("exec", restore)
    await_tasks(cluster, INTENDED)
    assert a.run("query", remaining).strip() == "5|4||concurrent"
    a.execute("DROP TABLE lost_tasks", "DROP TABLE lost_writes")

    a.execute("DELETE FROM tasks WHERE id = 1")  # a loss without an entry
    for line in blocks("sh")[0].replace("/backups", str(cluster.directory)).splitlines():
        a.run(*shlex.split(line)[1:])
    await_tasks(cluster, INTENDED)


def lose_rows(a: Host, b: Host) -> None:
    """Makes `a` run each kind of action wrongly, and one cascade correctly."""
    b.stop()
    a.execute(
        "INSERT INTO tasks VALUES (5, 4, NULL, 'concurrent')",
        "CREATE TRIGGER blocks_rebuild AFTER INSERT ON tasks BEGIN SELECT 1 FROM people; END",
    )
    a.stop()
    b.launch()
    await_equal(partial(b.column, "SELECT count(*) FROM tasks"), [4])
    b.execute(
        "UPDATE tasks SET project = 2 WHERE id = 1",
        "DELETE FROM projects WHERE id IN (1, 4)",
        "UPDATE tasks SET title = 'renamed' WHERE id = 2",
        "UPDATE tasks SET title = 'passed on' WHERE id = 3",
    )
    # Sync omits the overwritten cells above, and delivers their new values in a later batch.
    for _ in range(300):
        b.execute(FILL)
    b.execute(
        "UPDATE tasks SET project = 3 WHERE id = 1",
        "UPDATE tasks SET title = 'renamed again' WHERE id = 2",
    )
    b.execute(
        "PRAGMA foreign_keys = OFF",
        "CREATE TABLE copy (id INTEGER PRIMARY KEY)",
        "INSERT INTO copy SELECT id FROM people",
        "DROP TABLE people",
        "ALTER TABLE copy RENAME TO people",
    )
    assert b.rows(TASKS) == INTENDED
    b.stop()  # discards its pending broadcasts
    for host in a, b:
        host.launch()


def await_tasks(cluster: Cluster, expected: object) -> None:
    for host in cluster.running:
        await_equal(partial(host.rows, TASKS), expected)


def blocks(language: str) -> list[str]:
    section = MANUAL.read_text().split(HEADING)[1].split("\n## ")[0]
    return [block.strip() for block in re.findall(f"```{language}\n(.*?)```", section, re.DOTALL)]
