"""What a library must be able to do, so that the cases can be written once for all."""

import json
import os
import re
from abc import ABC, abstractmethod
from collections.abc import Callable, Iterator, Sequence
from typing import Any, NamedTuple

from copying import Form
from harness import Unsupported

Row = tuple[Any, ...]


class Column(NamedTuple):
    name: str
    type: str
    nullable: bool


class Catalog(NamedTuple):
    """What the database says of its tables, of the columns of `item`, and of keys and indexes."""

    tables: list[str]
    columns: list[Column]
    key: tuple[str, list[str]]
    """Name and columns of the primary key of `place`."""
    indexes: dict[str, tuple[bool, list[str]]]
    """Of `item`, without that of its key: whether it is unique, and its columns."""


class Connection(ABC):
    """One connection. Parameters are `$1`, `$2`, … in SQL; a statement commits by itself unless
    `begin` was called."""

    @abstractmethod
    def rows(self, sql: str, *values: Any) -> list[Row]: ...

    @abstractmethod
    def change(self, sql: str, *values: Any) -> int:
        """How many rows it changed."""

    @abstractmethod
    def begin(self) -> None: ...

    @abstractmethod
    def commit(self) -> None: ...

    @abstractmethod
    def rollback(self) -> None: ...

    @abstractmethod
    def close(self) -> None: ...

    @abstractmethod
    def several(self, sql: str) -> list[Row]:
        """Several statements in one string: the rows of all, or of the last."""

    def ask_nothing(self) -> None:
        self.several("")

    @abstractmethod
    def batch(self, sql: str, rows: Sequence[Row]) -> None:
        """The same statement for each row, without waiting for each answer."""

    @abstractmethod
    def portions(self, sql: str, size: int) -> Iterator[list[Row]]:
        """Within a transaction: the rows in portions, each fetched when it is asked for."""

    def cancel(self) -> None:
        """From another thread: cancels what runs."""
        raise Unsupported("cannot cancel")

    def copy_in(self, sql: str, form: Form, data: bytes) -> None:
        raise Unsupported("has no COPY")

    def copy_out(self, sql: str, form: Form) -> bytes:
        raise Unsupported("has no COPY")

    def shown(self, value: Any) -> Any:
        """A value as this library gives it back."""
        return value

    def json(self, value: Any) -> Any:
        """A value bound as JSON."""
        return json.dumps(value, ensure_ascii=False)

    def catalog(self) -> Catalog:
        """The library's own way; this one is for those that have none."""
        key = self.rows(
            "SELECT k.constraint_name, k.column_name FROM information_schema.table_constraints t"
            " JOIN information_schema.key_column_usage k ON k.constraint_name = t.constraint_name"
            " AND k.table_schema = t.table_schema AND k.table_name = t.table_name"
            " WHERE t.constraint_type = 'PRIMARY KEY' AND t.table_schema = current_schema()"
            " AND t.table_name = $1 ORDER BY k.ordinal_position",
            "place",
        )
        return Catalog(
            tables=[
                name
                for (name,) in self.rows(
                    "SELECT table_name FROM information_schema.tables WHERE table_schema ="
                    " current_schema() AND table_type = 'BASE TABLE' ORDER BY table_name"
                )
            ],
            columns=[
                Column(name, type_, nullable == "YES")
                for name, type_, nullable in self.rows(
                    "SELECT column_name, data_type, is_nullable FROM information_schema.columns"
                    " WHERE table_schema = current_schema() AND table_name = $1"
                    " ORDER BY ordinal_position",
                    "item",
                )
            ],
            key=(key[0][0] if key else "", [column for _, column in key]),
            indexes=dict(
                index_of(definition)
                for name, definition in self.rows(
                    "SELECT indexname, indexdef FROM pg_indexes"
                    " WHERE schemaname = current_schema() AND tablename = $1",
                    "item",
                )
                if name != "item_pkey"
            ),
        )


class Client(ABC):
    """A library, with the login that the environment names."""

    version: str

    def connect(self, password: str | None = None, database: str | None = None) -> Connection:
        """Logs in, with another password or to another database if one is given."""
        return self.log_in(
            password or os.environ["PGPASSWORD"], database or os.environ["PGDATABASE"]
        )

    @abstractmethod
    def log_in(self, password: str, database: str) -> Connection: ...

    @abstractmethod
    def sqlstate(self, error: Exception) -> str | None:
        """None if it was not the server that refused, or if the library does not tell."""


def index_of(definition: str) -> tuple[str, tuple[bool, list[str]]]:
    """Name, uniqueness and columns out of `CREATE INDEX`."""
    parts = re.match(r"CREATE (UNIQUE )?INDEX (\S+) ON .*\((.*)\)$", definition)
    if parts is None:
        return definition, (False, [])
    return parts[2], (parts[1] is not None, parts[3].split(", "))


def with_names(sql: str, spelled: Callable[[str], str]) -> str:
    """`$1` as the parameter `p1` of a library that has names for them."""
    return re.sub(r"\$(\d+)", lambda number: spelled(f"p{number[1]}"), sql)


def named(values: Sequence[Any]) -> dict[str, Any]:
    return {f"p{number}": value for number, value in enumerate(values, 1)}
