"""psycopg 3: values bound by the server; with `binary` as bytes, with `client` by the client.
`unprepared` keeps it from preparing what it has often been asked."""

import sys
from collections.abc import Iterator, Sequence
from typing import Any

import psycopg
from psycopg.types.json import Json

import cases
from client import Client, Connection, Row, named, with_names
from copying import Form


class _Connection(Connection):
    def __init__(self, connection: psycopg.Connection[Row], binary: bool) -> None:
        self._connection = connection
        self._binary = binary

    def rows(self, sql: str, *values: Any) -> list[Row]:
        with self._run(sql, values) as cursor:
            return cursor.fetchall() if cursor.description else []

    def change(self, sql: str, *values: Any) -> int:
        with self._run(sql, values) as cursor:
            return cursor.rowcount

    def begin(self) -> None:
        self._connection.autocommit = False

    def commit(self) -> None:
        self._connection.commit()
        self._connection.autocommit = True

    def rollback(self) -> None:
        self._connection.rollback()
        self._connection.autocommit = True

    def close(self) -> None:
        self._connection.close()

    def several(self, sql: str) -> list[Row]:
        rows = []
        with self._connection.cursor() as cursor:
            for result in cursor.execute(sql).results():
                rows += result.fetchall() if result.description else []
        return rows

    def batch(self, sql: str, rows: Sequence[Row]) -> None:
        with self._connection.cursor() as cursor:
            cursor.executemany(self._spelled(sql), [named(row) for row in rows])

    def portions(self, sql: str, size: int) -> Iterator[list[Row]]:
        with self._connection.cursor("portions", binary=self._binary) as cursor:
            cursor.execute(sql)
            while rows := cursor.fetchmany(size):
                yield rows

    def cancel(self) -> None:
        self._connection.cancel_safe()

    def copy_in(self, sql: str, form: Form, data: bytes) -> None:
        with self._connection.cursor() as cursor, cursor.copy(sql) as copy:
            copy.write(data)

    def copy_out(self, sql: str, form: Form) -> bytes:
        with self._connection.cursor() as cursor, cursor.copy(sql) as copy:
            return b"".join(bytes(data) for data in copy)

    def json(self, value: Any) -> Any:
        return Json(value)

    def _run(self, sql: str, values: Sequence[Any]) -> psycopg.Cursor[Row]:
        cursor = self._connection.cursor(binary=self._binary)
        return cursor.execute(self._spelled(sql), named(values) if values else None)

    def _spelled(self, sql: str) -> str:
        return with_names(sql, lambda name: f"%({name}){'b' if self._binary else 's'}")


class Psycopg(Client):
    version = psycopg.__version__

    def __init__(self, way: str) -> None:
        self._way = way

    def log_in(self, password: str, database: str) -> Connection:
        cursors = psycopg.ClientCursor if self._way == "client" else psycopg.Cursor
        connection = psycopg.connect(
            password=password, dbname=database, autocommit=True, cursor_factory=cursors
        )
        if self._way == "unprepared":
            connection.prepare_threshold = None
        return _Connection(connection, binary=self._way == "binary")

    def sqlstate(self, error: Exception) -> str | None:
        return error.sqlstate if isinstance(error, psycopg.Error) else None


if __name__ == "__main__":
    cases.main(Psycopg(sys.argv[1]))
