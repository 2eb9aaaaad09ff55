"""SQLAlchemy on psycopg 3: tables and statements as its users write them, and its reflection."""

import os
from collections.abc import Iterator, Mapping, Sequence
from decimal import Decimal
from functools import partial
from typing import Any

import psycopg
import sqlalchemy
from sqlalchemy import Executable, cast, func, insert, inspect, select, text
from sqlalchemy.dialects.postgresql import BYTEA, JSON, TIMESTAMP
from sqlalchemy.dialects.postgresql import insert as upsert_into
from sqlalchemy.orm import DeclarativeBase, Mapped, Session, mapped_column
from sqlalchemy.types import BigInteger, Boolean, Date, Double, Numeric, Text, TypeEngine, Uuid

import cases
from client import Catalog, Client, Column, Connection, Row, named, with_names
from harness import Unsupported, expect

TYPES: Mapping[str, TypeEngine[Any]] = {
    "int8": BigInteger(),
    "float8": Double(),
    "bool": Boolean(),
    "text": Text(),
    "bytea": BYTEA(),
    "numeric": Numeric(),
    "timestamp": TIMESTAMP(),
    "timestamptz": TIMESTAMP(timezone=True),
    "date": Date(),
    "uuid": Uuid(),
    "json": JSON(),
}


class _Base(DeclarativeBase):
    pass


class Item(_Base):
    __tablename__ = "item"
    id: Mapped[int] = mapped_column(BigInteger, primary_key=True)
    name: Mapped[str] = mapped_column(Text, server_default=text("'new'"))
    price: Mapped[float | None] = mapped_column(Double)
    stock: Mapped[int] = mapped_column(BigInteger, server_default=text("7"))


class Place(_Base):
    __tablename__ = "place"
    shelf: Mapped[str] = mapped_column(Text, primary_key=True)
    level: Mapped[int] = mapped_column(BigInteger, primary_key=True)
    item: Mapped[int | None] = mapped_column(BigInteger)


SAMPLE = sqlalchemy.Table(
    "sample",
    _Base.metadata,
    sqlalchemy.Column("id", BigInteger, primary_key=True),
    *(sqlalchemy.Column(f"{kind}_value", type_) for kind, type_ in TYPES.items()),
)


class _Connection(Connection):
    """What is not in a transaction commits by itself, as the engine is told."""

    def __init__(self, engine: sqlalchemy.Engine) -> None:
        self.engine = engine
        self.connection = engine.connect()

    def rows(self, sql: str, *values: Any) -> list[Row]:
        result = self._run(sql, values)
        return [tuple(row) for row in result] if result.returns_rows else []

    def change(self, sql: str, *values: Any) -> int:
        return self._run(sql, values).rowcount

    def begin(self) -> None:
        self.connection.close()
        self.connection = self.engine.execution_options(isolation_level="READ COMMITTED").connect()

    def commit(self) -> None:
        self.connection.commit()
        self._end()

    def rollback(self) -> None:
        self.connection.rollback()
        self._end()

    def close(self) -> None:
        self.connection.close()
        self.engine.dispose()

    def several(self, sql: str) -> list[Row]:
        raise Unsupported("is for one statement at a time")

    def ask_nothing(self) -> None:
        self.connection.exec_driver_sql("")

    def batch(self, sql: str, rows: Sequence[Row]) -> None:
        keys = ("id", "name")
        self.connection.execute(insert(Item), [dict(zip(keys, row, strict=True)) for row in rows])

    def portions(self, sql: str, size: int) -> Iterator[list[Row]]:
        keys = select(Item.id).order_by(Item.id)  # portions are not for statements in a string
        result = self.connection.execute(keys, execution_options={"yield_per": size})
        for rows in result.partitions():
            yield [tuple(row) for row in rows]

    def catalog(self) -> Catalog:
        inspector = inspect(self.connection)
        key = inspector.get_pk_constraint("place")
        return Catalog(
            tables=sorted(inspector.get_table_names()),
            columns=[
                Column(column["name"], str(column["type"]).lower(), column["nullable"])
                for column in inspector.get_columns("item")
            ],
            key=(str(key["name"]), key["constrained_columns"]),
            indexes={
                str(index["name"]): (index["unique"], [str(name) for name in index["column_names"]])
                for index in inspector.get_indexes("item")
            },
        )

    def _run(self, sql: str, values: Sequence[Any]) -> sqlalchemy.CursorResult[Any]:
        return self.connection.execute(
            text(with_names(sql, lambda name: f":{name}")), named(values)
        )

    def _end(self) -> None:
        self.connection.close()
        self.connection = self.engine.connect()


class _SqlAlchemy(Client):
    version = f"{sqlalchemy.__version__} on psycopg {psycopg.__version__}"

    def log_in(self, password: str, database: str) -> _Connection:
        user = os.environ["PGUSER"]
        url = sqlalchemy.URL.create(
            "postgresql+psycopg", username=user, password=password, database=database
        )
        return _Connection(sqlalchemy.create_engine(url, isolation_level="AUTOCOMMIT"))

    def sqlstate(self, error: Exception) -> str | None:
        cause = error.orig if isinstance(error, sqlalchemy.exc.DBAPIError) else None
        return cause.sqlstate if isinstance(cause, psycopg.Error) else None


def values_come_back(client: Client, kind: str, values: list[Any]) -> None:
    column = SAMPLE.c[f"{kind}_value"]
    session = client.connect()
    assert isinstance(session, _Connection)
    connection = session.connection
    try:
        connection.execute(SAMPLE.delete())
        for key, value in enumerate(values, 1):
            connection.execute(insert(SAMPLE).values({"id": key, column.name: value}))
            same = column["a"].astext == value["a"] if kind == "json" else column == value
            found = select(column).where(same, SAMPLE.c.id == key)
            expect(connection.scalar(found), value, str(found))
            given = select(cast(sqlalchemy.bindparam("given", value, TYPES[kind]), TYPES[kind]))
            expect(connection.scalar(given), value, str(given))
    finally:
        session.close()


def returning(client: Client) -> None:
    """By its mapper, which asks for what the server has chosen."""
    session = client.connect()
    assert isinstance(session, _Connection)
    try:
        session.change("DELETE FROM item")
        with Session(session.engine) as work:
            items = [Item(price=0.5), Item(price=Decimal(1))]
            work.add_all(items)
            work.flush()
            expect([(item.name, item.stock) for item in items], [("new", 7)] * 2)
            expect(len({item.id for item in items if item.id > 0}), 2, "keys")
            work.commit()
            expect(work.scalar(select(func.count()).select_from(Item)), 2, "rows")
    finally:
        session.close()


def upsert(client: Client) -> None:
    session = client.connect()
    assert isinstance(session, _Connection)
    connection = session.connection

    def count(statement: Executable) -> int:
        return connection.execute(statement, execution_options={"preserve_rowcount": True}).rowcount

    try:
        session.change("DELETE FROM place")
        for item in (1, 2):
            row = upsert_into(Place).values(shelf="a", level=1, item=item)
            key = [Place.shelf, Place.level]
            update = row.on_conflict_do_update(index_elements=key, set_={"item": row.excluded.item})
            expect(count(update), 1, str(update))
        expect(count(row.on_conflict_do_nothing()), 0, "DO NOTHING")
        expect([tuple(row) for row in connection.execute(select(Place.__table__))], [("a", 1, 2)])
    finally:
        session.close()


if __name__ == "__main__":
    cases.main(
        _SqlAlchemy(),
        {
            "returning": returning,
            "upsert": upsert,
            "json": partial(values_come_back, kind="json", values=[cases.JSON]),
            **{
                kind: partial(values_come_back, kind=kind, values=values)
                for kind, (_, values) in cases.VALUES.items()
            },
        },
    )
