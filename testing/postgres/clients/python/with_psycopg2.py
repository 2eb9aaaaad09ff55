"""psycopg 2, which puts values into the statement itself."""

import io
from collections.abc import Iterator, Sequence
from importlib.metadata import version
from typing import Any

import psycopg2
import psycopg2.extras

import cases
from client import Client, Connection, Row, named, with_names
from copying import Form


class _Connection(Connection):
    def __init__(self, connection: psycopg2.extensions.connection) -> None:
        self._connection = connection

    def rows(self, sql: str, *values: Any) -> list[Row]:
        with self._connection.cursor() as cursor:
            cursor.execute(_spelled(sql), named(values) or None)
            return [_plain(row) for row in cursor] if cursor.description else []

    def change(self, sql: str, *values: Any) -> int:
        with self._connection.cursor() as cursor:
            cursor.execute(_spelled(sql), named(values) or None)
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
        return self.rows(sql)

    def ask_nothing(self) -> None:
        try:
            self.rows("")
        except psycopg2.ProgrammingError as error:
            if error.pgcode:  # without one it is the library, to which nothing is an error
                raise

    def batch(self, sql: str, rows: Sequence[Row]) -> None:
        with self._connection.cursor() as cursor:
            values = [named(row) for row in rows]
            psycopg2.extras.execute_batch(cursor, _spelled(sql), values, page_size=len(rows))

    def portions(self, sql: str, size: int) -> Iterator[list[Row]]:
        with self._connection.cursor("portions") as cursor:
            cursor.execute(sql)
            while rows := cursor.fetchmany(size):
                yield rows

    def cancel(self) -> None:
        self._connection.cancel()

    def copy_in(self, sql: str, form: Form, data: bytes) -> None:
        with self._connection.cursor() as cursor:
            cursor.copy_expert(sql, io.BytesIO(data))

    def copy_out(self, sql: str, form: Form) -> bytes:
        with self._connection.cursor() as cursor:
            data = io.BytesIO()
            cursor.copy_expert(sql, data)
            return data.getvalue()

    def json(self, value: Any) -> Any:
        return psycopg2.extras.Json(value)


class _Psycopg2(Client):
    version = version("psycopg2-binary")

    def log_in(self, password: str, database: str) -> Connection:
        connection = psycopg2.connect(password=password, dbname=database)
        connection.autocommit = True
        return _Connection(connection)

    def sqlstate(self, error: Exception) -> str | None:
        return error.pgcode if isinstance(error, psycopg2.Error) else None


def _plain(row: Row) -> Row:
    return tuple(bytes(value) if isinstance(value, memoryview) else value for value in row)


def _spelled(sql: str) -> str:
    return with_names(sql, lambda name: f"%({name})s")


if __name__ == "__main__":
    psycopg2.extras.register_uuid()  # type: ignore[no-untyped-call]
    cases.main(_Psycopg2())
