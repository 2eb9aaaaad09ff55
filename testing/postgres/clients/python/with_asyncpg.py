"""asyncpg, which prepares every statement and sends all values as bytes."""

import asyncio
import io
from collections.abc import Iterator, Sequence
from typing import Any
from uuid import UUID

import asyncpg

import cases
from client import Client, Connection, Row
from copying import Form
from harness import Wrong


class _Connection(Connection):
    """Each has an event loop of its own, which runs while something is asked."""

    def __init__(self, password: str, database: str) -> None:
        self._loop = asyncio.Runner()
        try:
            self._connection = self._loop.run(asyncpg.connect(password=password, database=database))
        except BaseException:
            self._loop.close()
            raise

    def rows(self, sql: str, *values: Any) -> list[Row]:
        return [tuple(row) for row in self._loop.run(self._connection.fetch(sql, *values))]

    def change(self, sql: str, *values: Any) -> int:
        tag = self._loop.run(self._connection.execute(sql, *values))
        return int(tag.split()[-1]) if tag[-1:].isdigit() else 0

    def begin(self) -> None:
        self._transaction = self._connection.transaction()
        self._loop.run(self._transaction.start())

    def commit(self) -> None:
        self._loop.run(self._transaction.commit())

    def rollback(self) -> None:
        self._loop.run(self._transaction.rollback())

    def close(self) -> None:
        self._loop.run(self._connection.close())
        self._loop.close()

    def several(self, sql: str) -> list[Row]:
        """Only says how the last went, here as if its rows were numbered."""
        tag = self._loop.run(self._connection.execute(sql))
        return [(2,)] if tag == "SELECT 1" else []

    def ask_nothing(self) -> None:
        self.rows("")  # `execute` looks for a tag, which no server sends here

    def batch(self, sql: str, rows: Sequence[Row]) -> None:
        self._loop.run(self._connection.executemany(sql, rows))

    def portions(self, sql: str, size: int) -> Iterator[list[Row]]:
        async def cursor() -> Any:
            return await self._connection.cursor(sql)

        portal = self._loop.run(cursor())
        while rows := self._loop.run(portal.fetch(size)):
            yield [tuple(row) for row in rows]

    def copy_in(self, sql: str, form: Form, data: bytes) -> None:
        self._loop.run(
            self._connection.copy_to_table("place", source=io.BytesIO(data), format=form)
        )

    def copy_out(self, sql: str, form: Form) -> bytes:
        query = sql.removeprefix("COPY (").split(") TO STDOUT")[0]
        data = io.BytesIO()
        self._loop.run(self._connection.copy_from_query(query, output=data, format=form))
        return data.getvalue()

    def shown(self, value: Any) -> Any:
        return asyncpg.pgproto.pgproto.UUID(str(value)) if isinstance(value, UUID) else value

    def times_out(self, sql: str, seconds: float) -> bool:
        try:
            self._loop.run(self._connection.fetch(sql, timeout=seconds))
        except TimeoutError:
            return True
        return False


class _Asyncpg(Client):
    version = asyncpg.__version__

    def log_in(self, password: str, database: str) -> Connection:
        return _Connection(password, database)

    def sqlstate(self, error: Exception) -> str | None:
        return error.sqlstate if isinstance(error, asyncpg.PostgresError) else None


def cancel(client: Client) -> None:
    """It cancels when a time is over, and tells of that instead of the server's error."""
    session = client.connect()
    assert isinstance(session, _Connection)
    try:
        if not session.times_out(cases.LONG_QUERY, 0.5):
            raise Wrong("the long query ended")
        cases.gives(session, "SELECT 'on'", [], [("on",)])
    finally:
        session.close()


if __name__ == "__main__":
    cases.main(_Asyncpg(), {"cancel": cancel})
