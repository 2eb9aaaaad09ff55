"""The cases, as the README of the folder above describes them."""

import json
import threading
from collections.abc import Callable, Mapping
from datetime import date, datetime, timedelta, timezone
from decimal import Decimal
from functools import partial
from typing import Any
from uuid import UUID

import copying
import harness
from client import Client, Column, Connection, Row
from copying import Form
from harness import Unsupported, Wrong, expect

Case = Callable[[Client], None]

LONG_QUERY = (
    "WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < 1000000000)"
    " SELECT count(*) FROM n"
)
JSON = {"a": "it's 😀", "b": [1, 2.5, None, True]}
VALUES: Mapping[str, tuple[str, list[Any]]] = {
    "int8": ("bigint", [-(2**63), 2**63 - 1, 0]),
    "float8": ("double precision", [0.1, -1.7976931348623157e308, 5e-324]),
    "bool": ("boolean", [True, False]),
    "text": ("text", ["😀 naïve", 'it\'s "quoted" \\ \\n $1 ? %s :x', "a tab\tand a line\n", ""]),
    "bytea": ("bytea", [bytes(range(256)), b""]),
    "numeric": ("numeric", [Decimal("1234.5"), Decimal("-0.25")]),
    "timestamp": (
        "timestamp",
        [datetime(2024, 2, 29, 23, 59, 59, 123456), datetime(1969, 7, 20, 20, 17, 40)],
    ),
    "timestamptz": (
        "timestamptz",
        [datetime(2024, 2, 29, 23, 59, 59, 123456, timezone(timedelta(hours=2)))],
    ),
    "date": ("date", [date(2024, 2, 29), date(1969, 7, 20)]),
    "uuid": ("uuid", [UUID("00112233-4455-6677-8899-aabbccddeeff")]),
}


def main(client: Client, others: Mapping[str, Case] | None = None) -> None:
    """Runs all cases; `others` replace those of the same name."""
    cases = {**CASES, **(others or {})}
    harness.run(client.version, {name: partial(case, client) for name, case in cases.items()})


class _Session:
    """A connection for the time of a case, with `item` and others emptied before."""

    def __init__(self, client: Client, *tables: str) -> None:
        self._client = client
        self._tables = tables

    def __enter__(self) -> Connection:
        self._connection = self._client.connect()
        for table in self._tables:
            self._connection.change(f"DELETE FROM {table}")
        return self._connection

    def __exit__(self, *error: object) -> None:
        self._connection.close()


def login(client: Client) -> None:
    with _Session(client) as session:
        [(version,)] = session.rows("SHOW server_version")
        if not version[:1].isdigit():
            raise Wrong(f"the version is {version!r}")


def values_come_back(client: Client, kind: str, type_name: str, values: list[Any]) -> None:
    column = f"{kind}_value"
    with _Session(client, "sample") as session:
        for key, value in enumerate(values, 1):
            session.change(f"INSERT INTO sample (id, {column}) VALUES ($1, $2)", key, value)
            gives(session, f"SELECT {column} FROM sample WHERE id = $1", [key], [(value,)])
            find = f"SELECT id FROM sample WHERE {column} = $2 AND id = $1"
            gives(session, find, [key, value], [(key,)])
            gives(session, f"SELECT CAST($1 AS {type_name})", [value], [(value,)])


def json_comes_back(client: Client) -> None:
    with _Session(client, "sample") as session:
        bound = session.json(JSON)
        session.change("INSERT INTO sample (id, json_value) VALUES ($1, $2)", 1, bound)
        for sql, value in (
            ("SELECT json_value FROM sample WHERE id = $1", 1),
            ("SELECT CAST($1 AS json)", bound),
        ):
            [(got,)] = session.rows(sql, value)
            expect(json.loads(got) if isinstance(got, str) else got, JSON, sql)
        find = "SELECT id FROM sample WHERE json_value ->> 'a' = $2 AND id = $1"
        gives(session, find, [1, JSON["a"]], [(1,)])


def null(client: Client) -> None:
    columns = [f"{kind}_value" for kind in (*VALUES, "json")]
    with _Session(client, "sample") as session:
        numbers = ", ".join(f"${number}" for number in range(2, len(columns) + 2))
        sql = f"INSERT INTO sample (id, {', '.join(columns)}) VALUES ($1, {numbers})"
        nothing = [None] * len(columns)
        session.change(sql, 1, *nothing)
        gives(session, f"SELECT {', '.join(columns)} FROM sample", [], [tuple(nothing)])
        gives(session, "SELECT id FROM sample WHERE text_value IS NULL", [], [(1,)])


def counts(client: Client) -> None:
    with _Session(client, "item") as session:
        for sql, wanted in (
            ("INSERT INTO item (id, name) VALUES (1, 'a'), (2, 'b'), (3, 'c')", 3),
            ("UPDATE item SET stock = 0 WHERE id < 3", 2),
            ("DELETE FROM item WHERE id = 3", 1),
            ("DELETE FROM item WHERE id = 3", 0),
        ):
            expect(session.change(sql), wanted, sql)


def returning(client: Client) -> None:
    with _Session(client, "item") as session:
        sql = "INSERT INTO item (price) VALUES ($1) RETURNING id, name, stock"
        first, second = (session.rows(sql, 0.5)[0] for _ in range(2))
        expect(first[1:], tuple(map(session.shown, ("new", 7))), sql)
        if int(first[0]) <= 0 or first[0] == second[0]:
            raise Wrong(f"the keys are {first[0]} and {second[0]}")


def upsert(client: Client) -> None:
    with _Session(client, "place") as session:
        sql = (
            "INSERT INTO place (shelf, level, item) VALUES ($1, $2, $3) ON CONFLICT (shelf, level)"
        )
        for item in (1, 2):
            update = f"{sql} DO UPDATE SET item = excluded.item"
            expect(session.change(update, "a", 1, item), 1, update)
        expect(session.change(f"{sql} DO NOTHING", "a", 1, 3), 0, "DO NOTHING")
        gives(session, "SELECT shelf, level, item FROM place", [], [("a", 1, 2)])


def commit(client: Client) -> None:
    count = "SELECT count(*) FROM item"
    with _Session(client, "item") as writer, _Session(client) as reader:
        for end, rows in ((writer.rollback, 0), (writer.commit, 1)):
            writer.begin()
            writer.change("INSERT INTO item (id) VALUES ($1)", 1)
            gives(writer, count, [], [(1,)])
            gives(reader, count, [], [(0,)])
            end()
            gives(reader, count, [], [(rows,)])


def failed(client: Client) -> None:
    with _Session(client, "item") as session:
        for end in (session.rollback, session.commit):
            session.begin()
            session.change("INSERT INTO item (id) VALUES ($1)", 1)
            refuses(client, session, "23505", "INSERT INTO item (id) VALUES ($1)", 1)
            refuses(client, session, "25P02", "SELECT count(*) FROM item")
            end()
            gives(session, "SELECT count(*) FROM item", [], [(0,)])


def savepoint(client: Client) -> None:
    insert = "INSERT INTO item (id) VALUES ($1)"
    with _Session(client, "item") as session:
        session.begin()
        session.change(insert, 1)
        session.change("SAVEPOINT here")
        refuses(client, session, "23505", insert, 1)
        session.change("ROLLBACK TO SAVEPOINT here")
        session.change(insert, 2)
        session.commit()
        gives(session, "SELECT id FROM item ORDER BY id", [], [(1,), (2,)])


def errors(client: Client) -> None:
    with _Session(client, "item") as session:
        session.change("INSERT INTO item (id) VALUES ($1)", 1)
        for sqlstate, sql, values in (
            ("23505", "INSERT INTO item (id) VALUES ($1)", [1]),
            ("23502", "INSERT INTO item (id, name) VALUES ($1, $2)", [2, None]),
            ("42P01", "SELECT * FROM missing", []),
            ("42601", "SELEC 1", []),
        ):
            refuses(client, session, sqlstate, sql, *values)
            gives(session, "SELECT id FROM item", [], [(1,)])


def thousand(client: Client) -> None:
    with _Session(client, "item") as session:
        for key in range(10):
            session.change("INSERT INTO item (id, name) VALUES ($1, $2)", key, f"name {key}")
        for turn in range(1000):
            key = turn % 10
            sql = "SELECT name FROM item WHERE id = $1"
            gives(session, sql, [key], [(f"name {key}",)])


def batch(client: Client) -> None:
    with _Session(client, "item") as session:
        rows: list[Row] = [(key, f"name {key}") for key in range(1, 501)]
        session.batch("INSERT INTO item (id, name) VALUES ($1, $2)", rows)
        gives(session, "SELECT id, name FROM item ORDER BY id", [], rows)


def portions(client: Client) -> None:
    with _Session(client, "item") as session:
        filled = session.change(
            "INSERT INTO item (id) WITH RECURSIVE n(i) AS"
            " (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < 10000) SELECT i FROM n"
        )
        expect(filled, 10000, "rows inserted")
        session.begin()
        came = [rows for rows in session.portions("SELECT id FROM item ORDER BY id", 100) if rows]
        session.commit()
        expect([len(rows) for rows in came], [100] * 100, "rows in each portion")
        ids = [int(key) for rows in came for (key,) in rows]
        expect(ids, list(range(1, 10001)), "keys")


def cancel(client: Client) -> None:
    with _Session(client) as session:
        ended = threading.Event()
        refusals: list[Exception] = []

        def keep_cancelling() -> None:
            while not ended.wait(0.1):
                try:
                    session.cancel()
                except Exception as error:  # told by the thread that waits for the query
                    refusals.append(error)
                    if isinstance(error, Unsupported):
                        return

        if type(session).cancel is Connection.cancel:
            session.cancel()
        thread = threading.Thread(target=keep_cancelling, daemon=True)
        thread.start()
        try:
            refuses(client, session, "57014", LONG_QUERY)
        finally:
            ended.set()
            thread.join()
        if refusals:
            raise refusals[0]


def empty(client: Client) -> None:
    with _Session(client) as session:
        session.ask_nothing()
        gives(session, "SELECT 'on'", [], [("on",)])


def several(client: Client) -> None:
    with _Session(client, "item") as session:
        rows = session.several("SELECT 1; SELECT 2")
        expect(rows[-1], (session.shown(2),), "last row")
        insert = "INSERT INTO item (id) VALUES (1)"
        refused(client, "23505", lambda: session.several(f"{insert}; {insert}"))
        gives(session, "SELECT count(*) FROM item", [], [(0,)])


def wrong_password(client: Client) -> None:
    refused(client, "28P01", lambda: client.connect(password="wrong"), names="app")


def wrong_database(client: Client) -> None:
    refused(client, "3D000", lambda: client.connect(database="nowhere"), names="nowhere")


def large(client: Client) -> None:
    with _Session(client, "sample") as session:
        text = "0123456789" * 500_000
        session.change("INSERT INTO sample (id, text_value) VALUES ($1, $2)", 1, text)
        gives(session, "SELECT text_value FROM sample WHERE id = $1", [1], [(text,)])


def copies(client: Client, form: Form) -> None:
    with _Session(client, "place") as session:
        data = copying.encoded(form)
        columns = "place (shelf, level, item)"
        session.copy_in(f"COPY {columns} FROM STDIN (FORMAT {form})", form, data)
        gives(session, "SELECT count(*), count(item) FROM place", [], [(1000, 999)])
        query = "SELECT shelf, level, item FROM place ORDER BY level"
        expect(session.copy_out(f"COPY ({query}) TO STDOUT (FORMAT {form})", form), data, "out")


def catalog(client: Client) -> None:
    with _Session(client) as session:
        found = session.catalog()
        expect(found.tables, ["item", "place", "sample"], "tables")
        columns = [
            Column("id", "bigint", False),
            Column("name", "text", False),
            Column("price", "double precision", True),
            Column("stock", "bigint", False),
            Column("image", "bytea", True),
        ]
        expect(found.columns, columns, "columns of item")
        expect(found.key, ("place_pkey", ["shelf", "level"]), "key of place")
        expect(found.indexes, {"item_name": (False, ["name"])}, "indexes of item")


def gives(session: Connection, sql: str, values: list[Any], wanted: list[Row]) -> None:
    got = [tuple(row) for row in session.rows(sql, *values)]
    shown = [tuple(map(session.shown, row)) for row in wanted]
    expect(got, shown, sql)
    for row, wanted_row in zip(got, shown, strict=True):
        for value, wanted_value in zip(row, wanted_row, strict=True):
            expect(value, wanted_value, sql)


def refuses(client: Client, session: Connection, sqlstate: str, sql: str, *values: Any) -> None:
    refused(client, sqlstate, lambda: session.rows(sql, *values), sql)


def refused(
    client: Client, sqlstate: str, ask: Callable[[], object], sql: str = "", names: str = ""
) -> None:
    """Libraries without codes for a refused login must at least have the name in the message."""
    try:
        ask()
    except (Unsupported, Wrong):
        raise
    except Exception as error:
        if not (names and client.sqlstate(error) is None):
            expect(client.sqlstate(error), sqlstate, f"{sql} ({error})")
        if f'"{names}"' not in str(error) and names:
            raise Wrong(f"{names} is not in the message: {error}") from error
        return
    raise Wrong(f"{sql} gave no error, but should have {sqlstate}")


CASES: Mapping[str, Case] = {
    "login": login,
    **{
        kind: partial(values_come_back, kind=kind, type_name=type_name, values=values)
        for kind, (type_name, values) in VALUES.items()
    },
    "json": json_comes_back,
    "null": null,
    "counts": counts,
    "returning": returning,
    "upsert": upsert,
    "commit": commit,
    "failed": failed,
    "savepoint": savepoint,
    "errors": errors,
    "thousand": thousand,
    "batch": batch,
    "portions": portions,
    "cancel": cancel,
    "empty": empty,
    "several": several,
    "wrong-password": wrong_password,
    "wrong-database": wrong_database,
    "large": large,
    "copy-text": partial(copies, form="text"),
    "copy-csv": partial(copies, form="csv"),
    "copy-binary": partial(copies, form="binary"),
    "catalog": catalog,
}
