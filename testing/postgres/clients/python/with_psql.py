"""psql, as a script drives it: SQL goes in, CSV comes out."""

import csv
import io
import os
import pty
import re
import signal
import subprocess
import tempfile
import threading
from collections.abc import Iterator, Sequence
from contextlib import suppress
from datetime import UTC, datetime
from pathlib import Path
from typing import IO, Any

import cases
from client import Catalog, Client, Column, Connection, Row
from copying import Form
from harness import Unsupported, Wrong

VERSION = subprocess.run(["psql", "--version"], check=True, text=True, capture_output=True).stdout
MAJOR = int(VERSION.split()[2].split(".")[0])
PSQL = ("psql", "--no-psqlrc", "--quiet", "--csv", "--tuples-only")
NULL = "∅"
END = "That was the answer."


class PsqlError(Exception):
    """What psql says, with the SQLSTATE if there was a connection."""

    def __init__(self, sqlstate: str | None, message: str) -> None:
        super().__init__(message)
        self.sqlstate = sqlstate


class _Connection(Connection):
    def __init__(self, login: dict[str, str]) -> None:
        self._errors = tempfile.TemporaryFile("w+", encoding="utf-8")  # noqa: SIM115
        self._psql = subprocess.Popen(
            PSQL,
            env={**os.environ, **login, "PGTZ": "UTC"},
            stdin=subprocess.PIPE,
            stdout=subprocess.PIPE,
            stderr=self._errors,
            encoding="utf-8",
        )
        assert self._psql.stdin and self._psql.stdout
        self._in: IO[str] = self._psql.stdin
        self._out: IO[str] = self._psql.stdout
        self._said(f"\\pset null {NULL}")

    def rows(self, sql: str, *values: Any) -> list[Row]:
        return self._answer(f"{_bound(sql, values)} \\g")[0]

    def change(self, sql: str, *values: Any) -> int:
        return self._answer(f"{_bound(sql, values)} \\g")[1]

    def begin(self) -> None:
        self.change("BEGIN")

    def commit(self) -> None:
        self.change("COMMIT")

    def rollback(self) -> None:
        self.change("ROLLBACK")

    def close(self) -> None:
        self._psql.communicate("\\q\n")
        self._errors.close()

    def several(self, sql: str) -> list[Row]:
        return self.rows(sql.replace(";", "\\;"))  # otherwise it sends one after the other

    def ask_nothing(self) -> None:
        self.rows("\\;")

    def batch(self, sql: str, rows: Sequence[Row]) -> None:
        if MAJOR < 18:
            raise Unsupported("has pipelines since version 18")
        lines = [f"{_bound(sql, row)} \\sendpipeline" for row in rows]
        self._answer("\n".join(["\\startpipeline", *lines, "\\endpipeline"]))

    def portions(self, sql: str, size: int) -> Iterator[list[Row]]:
        self.change(f"DECLARE portions CURSOR FOR {sql}")
        while rows := self.rows(f"FETCH {size} FROM portions"):
            yield rows

    def copy_in(self, sql: str, form: Form, data: bytes) -> None:
        file = Path(os.environ["SCRATCH"], form)
        file.write_bytes(data)
        self._answer("\\" + sql.replace("COPY", "copy").replace("STDIN", f"'{file}'"))

    def copy_out(self, sql: str, form: Form) -> bytes:
        file = Path(os.environ["SCRATCH"], form)
        self._answer("\\" + sql.replace("COPY", "copy").replace("STDOUT", f"'{file}'"))
        return file.read_bytes()

    def shown(self, value: Any) -> Any:
        return _text(value)

    def catalog(self) -> Catalog:
        """By `\\dt`, `\\di` and `\\d`, as people read them."""
        self._said("\\pset format unaligned", "\\pset tuples_only off")
        tables = re.findall(r"^[^|]*\|(\w+)\|table\|", self._said("\\dt"), re.MULTILINE)
        names = re.findall(r"^[^|]*\|(\w+)\|index\|[^|]*\|item$", self._said("\\di"), re.MULTILINE)
        item, place = self._said("\\d item"), self._said("\\d place")
        columns = re.findall(r"^(\w+)\|([\w ]+)\|[^|]*\|(not null|)\|", item, re.MULTILINE)
        key = re.search(r'"(\w+)" PRIMARY KEY, btree \((.*)\)', place)
        indexes = re.findall(r'^ +"(\w+)" (UNIQUE, )?btree \((.*)\)', item, re.MULTILINE)
        return Catalog(
            tables=tables,
            columns=[Column(name, type_, not not_null) for name, type_, not_null in columns],
            key=(key[1], key[2].split(", ")) if key else ("", []),
            indexes={
                name: (bool(unique), of.split(", "))
                for name, unique, of in indexes
                if name in names
            },
        )

    def _answer(self, command: str) -> tuple[list[Row], int]:
        said = io.StringIO(self._said(command, "\\echo :SQLSTATE :ROW_COUNT"))
        lines = said.readlines()
        sqlstate, count = lines.pop().split()
        if sqlstate != "00000":
            raise PsqlError(sqlstate, self._said("\\echo :LAST_ERROR_MESSAGE").strip())
        return [tuple(row) or ("",) for row in csv.reader(lines)], int(count)

    def _said(self, *commands: str) -> str:
        with suppress(BrokenPipeError):  # then it has ended, and said why
            self._in.write("\n".join([*commands, f"\\echo {END}\n"]))
            self._in.flush()
        lines: list[str] = []
        for line in self._out:
            if line == f"{END}\n":
                return "".join(lines)
            lines.append(line)
        self._psql.wait()
        self._errors.seek(0)
        raise PsqlError(None, self._errors.read())


class _Psql(Client):
    version = VERSION.split()[2]

    def log_in(self, password: str, database: str) -> Connection:
        return _Connection({"PGPASSWORD": password, "PGDATABASE": database})

    def sqlstate(self, error: Exception) -> str | None:
        return error.sqlstate if isinstance(error, PsqlError) else None


def cancel(_: Client) -> None:
    """By Ctrl-C at a terminal: without one, psql ends after it."""
    terminal, other_end = pty.openpty()
    told = threading.Event()
    with (
        os.fdopen(terminal, "r+b", buffering=0) as screen,
        subprocess.Popen(
            [
                *PSQL,
                "--no-readline",
                "--pset=pager=off",
                "--set=PROMPT1=",
                "--set=VERBOSITY=sqlstate",
            ],
            stdin=other_end,
            stdout=other_end,
            stderr=other_end,
        ) as psql,
    ):

        def wait_for(line: bytes) -> None:
            while (seen := screen.readline().strip()) != line:
                if seen.startswith(b"ERROR"):
                    raise Wrong(seen.decode())

        def keep_interrupting() -> None:
            while not told.wait(0.1):
                psql.send_signal(signal.SIGINT)

        screen.write(b"SELECT 'begun';\n")
        wait_for(b"begun")
        screen.write(f"{cases.LONG_QUERY};\n".encode())
        threading.Thread(target=keep_interrupting, daemon=True).start()
        wait_for(b"ERROR:  57014")
        told.set()
        screen.write(b"SELECT 'on';\n")
        wait_for(b"on")
        screen.write(b"\\q\n")


def _bound(sql: str, values: Sequence[Any]) -> str:
    """With values for `\\bind`, which has none for NULL."""
    given = [value for value in values if value is not None]
    if not given:
        return sql

    def spelled(number: re.Match[str]) -> str:
        before = values[: int(number[1])]
        return f"${len(before) - before.count(None)}" if before[-1] is not None else "NULL"

    return " ".join([re.sub(r"\$(\d+)", spelled, sql), "\\bind", *map(_quoted, given)])


def _quoted(value: Any) -> str:
    text = _text(value)
    for plain, escaped in (("\\", "\\\\"), ("'", "\\'"), ("\n", "\\n"), ("\t", "\\t")):
        text = text.replace(plain, escaped)
    return f"'{text}'"


def _text(value: Any) -> str:
    """As PostgreSQL writes it in text."""
    match value:
        case None:
            return NULL
        case bool():
            return "t" if value else "f"
        case bytes():
            return f"\\x{value.hex()}"
        case datetime() if value.tzinfo:
            return f"{value.astimezone(UTC).replace(tzinfo=None)}+00"
    return str(value)


if __name__ == "__main__":
    csv.field_size_limit(10_000_000)
    cases.main(_Psql(), {"cancel": cancel})
