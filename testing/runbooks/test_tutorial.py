"""docs/getting-started/tutorial.md: its commands as they are printed, and the README's SQL.

Each host has its own network, host name and system directories. It has no systemd, so `init` and
`join` run the node in the foreground, as root.
"""

import json
from collections.abc import Iterator
from contextlib import ExitStack, closing
from functools import partial
from pathlib import Path

import pytest

from harness import manual
from harness.cluster import join_token
from harness.machine import Machine
from harness.network import Network
from harness.waiting import await_equal

PAGE = "getting-started/tutorial.md"
ADDRESSES = {"a": "10.0.0.1", "b": "10.0.0.2", "c": "10.0.0.3"}


@pytest.fixture
def hosts(network: Network, tmp_path: Path) -> Iterator[list[Machine]]:
    with ExitStack() as stack:
        yield [
            stack.enter_context(closing(Machine(name, number, network, tmp_path)))
            for number, name in enumerate(ADDRESSES, start=1)
        ]


def test_tutorial_leads_to_a_service_a_table_and_a_backup(hosts: list[Machine]) -> None:
    a, b, c = hosts
    # Unpacking fails if the page has a block that this test does not run.
    init, join, members, serve, register, dig, curl, consul, *rest = manual.examples(PAGE, "sh")
    define, insert, select, backup, delete, recover, route = rest
    all_rows, routable_rows = manual.examples(PAGE, "text")

    first = a.start(init)
    first.await_output("Agent: ready")
    join = join.replace("verdigris_join_...", join_token(first.log.read_text()))
    for node in [host.start(join) for host in (b, c)]:
        node.await_output("Agent: ready")
    await_equal(lambda: c.run(members).count(" alive "), 3)

    for host in hosts:
        host.start(serve)
        host.run(register)
    for host in hosts:
        await_equal(partial(host.lines, dig), list(ADDRESSES.values()))
    assert b.run(curl).strip() in ADDRESSES
    assert sorted(each["Node"]["Node"] for each in json.loads(b.run(consul))) == ["a", "b", "c"]

    for host in hosts:
        host.run(define + insert)
    await_equal(partial(a.run, select), all_rows)

    a.run(backup)
    as_service = "setpriv --reuid verdigris --regid verdigris --clear-groups"
    a.run(f"cd /var/lib/verdigris && {as_service} test -r tutorial.db")
    await_equal(partial(b.run, select), all_rows)
    b.run(delete)
    await_equal(partial(a.run, select), "")
    a.run(recover)
    await_equal(partial(b.run, select), all_rows)

    c.disconnect()
    await_equal(partial(b.lines, dig), [ADDRESSES["a"], ADDRESSES["b"]])
    query, explain = route.splitlines()
    await_equal(partial(b.run, query), routable_rows)
    assert "web on c (10.0.0.3:9000) is left out" in b.run(explain)


def test_readme_shows_the_table_and_the_query_of_the_tutorial() -> None:
    commands = "".join(manual.examples(PAGE, "sh"))
    statements = manual.examples("../README.md", "sql")
    assert len(statements) == 2
    for statement in statements:
        assert " ".join(statement.split()) in commands
