"""pg8000, which speaks the protocol in Python, by its native interface."""

import io
import os
import ssl
from collections.abc import Iterator, Sequence
from contextlib import suppress
from importlib.metadata import version
from typing import Any

import pg8000.native  # type: ignore[import-untyped]

import cases
from client import Client, Connection, Row, named, with_names
from copying import Form
from harness import Unsupported


class _Connection(Connection):
    def __init__(self, connection: pg8000.native.Connection) -> None:
        self._connection = connection

    def rows(self, sql: str, *values: Any) -> list[Row]:
        return [tuple(row) for row in self._run(sql, values) or []]

    def change(self, sql: str, *values: Any) -> int:
        self._run(sql, values)
        return int(self._connection.row_count)

    def begin(self) -> None:
        self._connection.run("START TRANSACTION")

    def commit(self) -> None:
        with suppress(pg8000.native.InterfaceError):  # it says so if that was a rollback
            self._connection.run("COMMIT")

    def rollback(self) -> None:
        self._connection.run("ROLLBACK")

    def close(self) -> None:
        self._connection.close()

    def several(self, sql: str) -> list[Row]:
        return self.rows(sql)

    def batch(self, sql: str, rows: Sequence[Row]) -> None:
        raise Unsupported("waits for each answer")

    def portions(self, sql: str, size: int) -> Iterator[list[Row]]:
        self._connection.run(f"DECLARE portions CURSOR FOR {sql}")
        while rows := self.rows(f"FETCH {size} FROM portions"):
            yield rows
        self._connection.run("CLOSE portions")

    def copy_in(self, sql: str, form: Form, data: bytes) -> None:
        self._connection.run(sql, stream=io.BytesIO(data))

    def copy_out(self, sql: str, form: Form) -> bytes:
        data = io.BytesIO()
        self._connection.run(sql, stream=data)
        return data.getvalue()

    def json(self, value: Any) -> Any:
        return value

    def _run(self, sql: str, values: Sequence[Any]) -> Any:
        return self._connection.run(with_names(sql, lambda name: f":{name}"), **named(values))


class _Pg8000(Client):
    version = version("pg8000")

    def log_in(self, password: str, database: str) -> Connection:
        connection = pg8000.native.Connection(
            os.environ["PGUSER"],
            host=os.environ["PGHOST"],
            port=int(os.environ["PGPORT"]),
            password=password,
            database=database,
            ssl_context=None if os.environ["PGSSLMODE"] == "disable" else _trusted(),
        )
        return _Connection(connection)

    def sqlstate(self, error: Exception) -> str | None:
        told = error.args[0] if isinstance(error, pg8000.native.DatabaseError) else None
        return told.get("C") if isinstance(told, dict) else None


def _trusted() -> ssl.SSLContext:
    return ssl.create_default_context(cafile=os.environ["PGSSLROOTCERT"])


if __name__ == "__main__":
    cases.main(_Pg8000())
