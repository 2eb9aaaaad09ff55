"""Statements, values and results, and their JSON forms."""

import base64
import json
import math
import re
import sys
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from datetime import UTC, date, datetime, time
from decimal import Decimal
from typing import Any, TypeAlias
from uuid import UUID

import httpx

from ._errors import VerdigrisError, connection_failed, decode_error

Value: TypeAlias = int | float | str | bytes | None
Row: TypeAlias = dict[str, Any]
"""A `Value` for each column. The type is `Any` because only the caller knows a column's type."""
_Parameter: TypeAlias = Value | bytearray | memoryview | date | time | Decimal | UUID
Params: TypeAlias = Sequence[_Parameter] | Mapping[str, _Parameter]
"""Values for each `?`, or by name. A name without a prefix refers to `:name`."""
Statement: TypeAlias = str | tuple[str, Params]

_TOKEN = re.compile(
    r"""'[^']*'?|"[^"]*"?|`[^`]*`?|\[[^]]*]?|--[^\n]*|/\*.*?(?:\*/|\Z)|::"""
    r"|(\?\d*|[:@$](?:[\w$\x80-\U0010ffff]|::)+)|[\w$\x80-\U0010ffff]+",
    re.ASCII | re.DOTALL,
)
"""Matches the tokens that can look like a parameter, and captures those that are one."""


@dataclass(frozen=True)
class StatementResult:
    """What one statement of a transaction has done."""

    rows_affected: int
    rows: list[Row]
    """The output of `RETURNING`."""
    last_insert_rowid: int | None
    """The last key that the statement generated."""
    notices: list[str] = field(default_factory=list)
    """The notices of the transaction. Only `execute` sets this."""


@dataclass(frozen=True)
class TransactionResult:
    """A committed transaction."""

    results: list[StatementResult]
    node: str
    """The node that committed the transaction."""
    position: str | None
    """The position token; None if the transaction changed no replicated row."""
    replayed: bool
    """Whether an earlier request with the same idempotency key had already committed it."""
    notices: list[str] = field(default_factory=list)
    """The node's warnings, such as that a new table exists only on this node."""


def encode_statement(statement: Statement) -> object:
    if isinstance(statement, str):
        return statement
    sql, params = statement
    if isinstance(params, Mapping):
        require_values(sql, params)
        return [sql, {_prefixed(name): _encode(value) for name, value in params.items()}]
    if isinstance(params, str | bytes | bytearray):
        raise TypeError("parameters must be a list, tuple or mapping; write [value] for one value")
    return [sql, [_encode(value) for value in params]]


def require_values(sql: str, params: Params) -> None:
    """Rejects a parameter without a value, which a node would take as NULL."""
    names = set(map(_prefixed, params)) if isinstance(params, Mapping) else None
    count = 0
    seen = set()
    for parameter in filter(None, _TOKEN.findall(sql)):
        if parameter[1:].isdecimal() and parameter[0] == "?":
            count = max(count, int(parameter[1:]))
        elif parameter == "?" or parameter not in seen:
            count += 1
        seen.add(parameter)
        if count > len(params) if names is None else parameter not in names:
            raise ValueError(f"the parameter {parameter} has no value; pass None for NULL")


def _prefixed(name: str) -> str:
    return name if name.startswith((":", "@", "$")) else f":{name}"


def _encode(value: object) -> object:
    match value:
        case int() if not -(2**63) <= value < 2**63:
            raise ValueError(f"the integer {value} exceeds 64 bits; pass it as a string")
        case float() if math.isnan(value):
            raise ValueError("SQLite cannot store NaN; pass None instead")
        case float() if math.isinf(value):
            return {"$real": "Infinity" if value > 0 else "-Infinity"}
        case None | int() | float() | str():
            return value
        case bytes() | bytearray() | memoryview():
            return {"$blob": base64.b64encode(value).decode()}
        case datetime():
            utc = value if value.utcoffset() is None else value.astimezone(UTC)
            return f"{utc.date().isoformat()} {_encode(utc.time())}"
        case time() if value.tzinfo is None:
            return value.isoformat("microseconds").rstrip("0").removesuffix(".")
        case date() | time():
            return value.isoformat()
        case Decimal():
            return _encode(_number_or_text(value))
        case UUID():
            return str(value)
    raise TypeError(f"unsupported parameter type {type(value).__name__}; pass a number or str")


def _number_or_text(value: Decimal) -> int | float | str:
    """Prefers a number, because SQLite orders any text after all numbers."""
    if not value.is_finite():
        return float(value)
    if -(2**63) <= value < 2**63 and value == int(value):
        return int(value)
    is_exact = Decimal(f"{float(value):.{sys.float_info.dig}g}") == value
    return float(value) if is_exact else f"{value:f}"


def _decode(value: Any) -> Any:
    if not isinstance(value, dict):
        return value
    if "$int" in value:
        return int(value["$int"])
    if "$real" in value:
        return float(value["$real"])
    return base64.b64decode(value["$blob"])


def decode_row(columns: list[str], values: list[Any]) -> Row:
    return dict(zip(columns, map(_decode, values), strict=True))


def distinct_columns(node: str, columns: list[str]) -> list[str]:
    """Rejects a result in which one column would hide another."""
    if len(set(columns)) < len(columns):
        name = next(name for name in columns if columns.count(name) > 1)
        message = f'the result has several columns named "{name}"; rename them with AS'
        raise VerdigrisError(message, code="duplicate_column", node=node, status=200)
    return columns


def _parse(node: str, text: bytes | bytearray) -> Any:
    try:
        return json.loads(text)
    except ValueError as cause:
        raise connection_failed(node, cause) from cause


def decode_transaction(node: str, response: httpx.Response) -> TransactionResult:
    body = _parse(node, response.content)
    return TransactionResult(
        [
            StatementResult(
                result["rows_affected"],
                [decode_row(result["columns"], row) for row in result.get("rows", [])],
                _decode(result.get("last_insert_rowid")),
            )
            for result in body["results"]
        ],
        node,
        response.headers.get("verdigris-position"),
        response.headers.get("verdigris-replayed") == "true",
        body.get("notices", []),
    )


class LineDecoder:
    """Parses JSON lines. HTTPX's `iter_lines` would also split at U+2028 inside a string."""

    def __init__(self, node: str) -> None:
        self._node = node
        self._partial = bytearray()

    def feed(self, chunk: bytes) -> Iterator[dict[str, Any]]:
        """Yields each complete line, and an empty dictionary for a heartbeat."""
        self._partial += chunk
        if b"\n" not in chunk:
            return
        *lines, self._partial = self._partial.split(b"\n")
        for text in lines:
            line = _parse(self._node, text) if text.strip() else {}
            if "error" in line:
                raise decode_error(self._node, 200, line["error"])
            yield line


class RowDecoder:
    """Turns the body of a query's response into rows."""

    def __init__(self, node: str) -> None:
        self._node = node
        self._lines = LineDecoder(node)
        self._columns: list[str] = []
        self._complete = False

    def feed(self, chunk: bytes) -> Iterator[Row]:
        for line in self._lines.feed(chunk):
            if "row" in line:
                yield decode_row(self._columns, line["row"][1])
            elif "columns" in line:
                self._columns = distinct_columns(self._node, line["columns"])
            elif "eoq" in line:
                self._complete = True

    def finish(self) -> None:
        if not self._complete:
            raise connection_failed(self._node, "the result is incomplete")
