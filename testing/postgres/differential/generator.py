"""Generates tables, typed expressions and statements from a seed."""

import random
import re
from dataclasses import dataclass, field
from pathlib import Path


@dataclass(frozen=True)
class Type:
    name: str
    columns: dict[str, str]  # name and declaration
    constants: list[str]


def _type(name: str, columns: dict[str, str], constants: str) -> Type:
    return Type(name, columns, constants.split("|"))


TYPES = {
    "bool": _type("boolean", {"b": "boolean"}, "t|f|true|no"),
    "int2": _type("smallint", {"i2": "smallint"}, "0|1|2|-3|7|100|32767"),
    "int4": _type("integer", {"i": "integer", "j": "int"}, "0|1|2|3|-7|10|42|1000|2147483647"),
    "int8": _type("bigint", {"i8": "bigint"}, "0|1|-2|10|5000000000|9007199254740993"),
    "numeric": _type(
        "numeric",
        {"n": "numeric(12,2)", "m": "numeric(15,5)"},
        "0|1|0.10|0.2|0.30|-2.5|2.50|19.99|100.00|1.005|10|9|12345.678|-0.001",
    ),
    "float4": _type("real", {"f4": "real"}, "0|1|0.1|-2.5|1000.25"),
    "float8": _type("float8", {"f": "double precision"}, "0|1|0.1|0.5|-2.5|3.75|1e10|1e-7"),
    "text": _type(
        "text",
        {"s": "text", "c": "varchar(12)"},
        "|a|Ann|anna|ann_1|Émile|éa|10|9|1.0|a b |it's|50%|a\\b|[x]*|日本😀",
    ),
    "char": _type("char(5)", {"ch": "char(5)"}, "|a|a  |Ann|é b|10"),
    "enum": _type("mood", {"e": "mood"}, "sad|ok|happy|Very happy"),
    "json": _type(
        "json",
        {"js": "json"},
        '{}|{"n": 5.0, "a":{"b":[1, 2.50]}}|{"s":"007","n":1}|[1, "a"]|"a"|7',
    ),
    "date": _type("date", {"d": "date"}, "2024-01-31|2024-02-29|2024-03-10|1999-12-31|2024-11-03"),
    "time": _type("time", {"tm": "time"}, "00:00|12:30:00|23:59:59.5|04:05:06.789"),
    "timestamp": _type(
        "timestamp",
        {"ts": "timestamp"},
        "2024-01-31|2024-03-10 02:30:00|2024-02-29T12:30:00.25|2024-11-03 01:30|"
        "1999-12-31 23:59:59.999999|2024-03-31 02:30:00",
    ),
    "timestamptz": _type(
        "timestamptz",
        {"tz": "timestamptz"},
        "2024-01-31 00:00:00+00|2024-03-10T08:00:00Z|2024-03-09 23:30:00-05|2024-11-03 01:30|"
        "2024-10-27 00:30:00.5+00|2024-02-29",
    ),
    "interval": _type(
        "interval",
        {"iv": "interval"},
        "0|1 day|24 hours|5 days|100 days|1 mon|30 days|45 minutes|-2 hours|1 year 2 mons|"
        "1 day -01:00:00.5",
    ),
    "uuid": _type(
        "uuid",
        {"uid": "uuid"},
        "a0eebc99-9c0b-4ef8-bb6d-6bb9bd380a11|B1FFCD00-0D1C-4EF8-BB6D-6BB9BD380A22",
    ),
    "bytea": _type("bytea", {"bin": "bytea"}, "\\x|\\x00ff|abc"),
    "jsonb": _type(
        "jsonb",
        {"doc": "jsonb"},
        '{}|[]|{"n":5,"a":{"b":[1,2.50]}}|{"a": null, "s": "007", "n": 10}|{"n": 5.0}|{"n":5}|'
        '[1,"a",[2]]|"a"|7|true|null|{"long key": "é\\n"}',
    ),
    "ints": _type("int[]", {"ia": "integer[]"}, "{}|{1}|{1,2,3}|{10,NULL}|{9,2}"),
    "texts": _type("text[]", {"sa": "text[]"}, '{}|{a}|{Ann,anna}|{"a b",NULL,""}'),
}
# The types as which a client may declare a parameter. An enum's OID differs between the servers.
OIDS = {
    "bool": 16,
    "bytea": 17,
    "int8": 20,
    "int2": 21,
    "int4": 23,
    "text": 25,
    "json": 114,
    "float4": 700,
    "float8": 701,
    "ints": 1007,
    "texts": 1009,
    "char": 1042,
    "date": 1082,
    "time": 1083,
    "timestamp": 1114,
    "timestamptz": 1184,
    "interval": 1186,
    "numeric": 1700,
    "uuid": 2950,
    "jsonb": 3802,
}
FAMILIES = {
    "number": ["int2", "int4", "int8", "numeric", "numeric", "float4", "float8"],
    "moment": ["date", "timestamp", "timestamptz"],
}
COLUMNS = {column: key for key, each in TYPES.items() for column in each.columns}
ZONES = ["UTC", "UTC", "America/New_York", "Europe/Berlin", "Asia/Kolkata"]
STATEMENTS_PER_ZONE = 50
ROWS = 12
INDEXED = ["lower(s)", "upper(c)", "doc ->> 'n'", "doc ->> 'a'", "i + j"]

# Aggregates whose result does not depend on the order of the rows. Equal values can be written
# differently (1.0 and 1.00), and either server may keep either, so keys and extremes use columns.
AGGREGATES = [
    "count([[DISTINCT |]]{T})",
    "count(*) FILTER (WHERE {bool})",
    "[[sum|avg]]([[{int2}|{int4}|{int8}|{numeric}|{interval}]])",
    "[[sum|avg]](DISTINCT [[{int4}|n|n * 2]])",
    "[[min|max]]([[{int4}|n|m / 3|{text}|{date}|{timestamptz}|{time}|{ints}|ts - tz]])",
    "[[stddev|variance|var_pop]]([[{int4}|{numeric}]])",
    "bool_[[and|or]]({bool})",
    "string_agg({text}, ',' ORDER BY {T} DESC, id)",
    "array_agg([[{int4}|{numeric}|{text}|{bool}|{timestamptz}|{interval}|{jsonb}]] ORDER BY id)",
    "array_agg(DISTINCT [[{int4}|{text}|n]])",
    "[[json|jsonb]]_agg({T} ORDER BY id)",
    "jsonb_object_agg(id, {T})",
]
WINDOWS = [
    "[[rank|dense_rank]]() OVER (ORDER BY {T} [[ASC|DESC]])",
    "row_number() OVER (PARTITION BY {T} ORDER BY id)",
    "[[sum|avg|count]]([[{int4}|{numeric}]]) OVER (ORDER BY {T})",
    "[[sum|avg]]([[{numeric}|{interval}]]) OVER (ORDER BY id ROWS [[1|3]] PRECEDING)",
    "[[lag|lead|first_value]]({T}) OVER (ORDER BY id)",
]
KEYS = "[[{int4}|{text}|{bool}|{date}|n|n * 2|round(m, 1)|ts - tz|{ints}|tz]]"
QUERIES = [
    "SELECT {T} FROM t ORDER BY id",
    "SELECT {T}, {number} AS x FROM t ORDER BY id",
    "SELECT id FROM t WHERE {bool} ORDER BY id",
    "SELECT id FROM t WHERE {bool} ORDER BY id",
    "SELECT id FROM t ORDER BY coalesce({T}) [[ASC|DESC]][[| NULLS FIRST| NULLS LAST]], id",
    "SELECT {T} AS x, id FROM t ORDER BY [[x|1]] DESC, 2 LIMIT 5 OFFSET 2",
    "SELECT x FROM (SELECT id, {T} AS x FROM t) q WHERE x > {=T} ORDER BY x, id",
    "SELECT id FROM t ORDER BY [[n|i|s|tz|iv|doc|ia|f]] [[ASC|DESC]], id",
    "SELECT {aggregate} FROM t",
    f"SELECT {KEYS} AS x, {{aggregate}} FROM t GROUP BY 1 ORDER BY 1",
    "SELECT count(*) FROM (SELECT DISTINCT {T} FROM t) q",
    "SELECT min(id) FROM t GROUP BY coalesce({T}) HAVING count(*) > [[0|1]] ORDER BY 1",
    "SELECT id FROM (SELECT DISTINCT ON (1) {T}, id FROM t ORDER BY 1, id) q ORDER BY id",
    "SELECT count(*) FROM (SELECT {T} FROM t [[UNION|INTERSECT|EXCEPT]] SELECT {T} FROM t) q",
    "SELECT {number} AS x, id FROM t UNION ALL SELECT {number}, -id FROM t ORDER BY x, id",
    "SELECT {window} FROM t ORDER BY id",
    "WITH q AS (SELECT id, {T} AS x FROM t) SELECT * FROM q JOIN q r USING (id) ORDER BY id",
    "SELECT id, o.w FROM t LEFT JOIN u o ON o.w [[=|<]] {number} ORDER BY o.w DESC, o.k, id",
    "SELECT id, e.* FROM t, unnest([[{ints}|{texts}]]) WITH ORDINALITY e (x, y) ORDER BY 1, 3",
    "SELECT [[*|row_to_json(t)|to_jsonb(t)]] FROM t WHERE {bool} ORDER BY id",
    "SELECT [[i|id]], {aggregate} FROM t GROUP BY [[i|id|j]] ORDER BY min(id)",
    "SELECT {T} [[+|*]] {uuid} FROM t ORDER BY id",
    "SELECT id, {T} FROM copied t WHERE {bool} ORDER BY id",
    "SELECT c.*, {T} FROM computed c (key, a, b, c1, d1, e1) JOIN t ON id = key ORDER BY id",
    "SELECT id, o.* FROM t LEFT JOIN totals o ON o.total > {number} ORDER BY 1, 2",
    "SELECT id FROM t WHERE [[lower(s)|upper(c)|doc ->> 'n'|doc ->> 'a']] = {text} ORDER BY id",
    "SELECT id FROM t WHERE lower(s) IN (lower({text}), {=text}) OR i + j = {int4} ORDER BY id",
    "SELECT id, o.total FROM t, totals o WHERE upper(c) = upper({text}) ORDER BY 1, 2",
]


def _templates() -> dict[str, list[str]]:
    sections: dict[str, list[str]] = {"aggregate": AGGREGATES, "window": WINDOWS}
    section: list[str] = []
    for line in Path(__file__).with_name("templates.txt").read_text("utf8").splitlines():
        if line.startswith("== "):
            section = sections.setdefault(line[3:], [])
        elif line and not line.startswith("#"):
            section.append(line)
    return sections


TEMPLATES = _templates()
CHOICE = re.compile(r"\[\[(?!\[)(.*?)\]\]")
PLACEHOLDER = re.compile(r"\{(=?)(" + "|".join(["T", "@", *FAMILIES, *TEMPLATES]) + r")\}")


def quote(text: str) -> str:
    return "'" + text.replace("'", "''") + "'"


@dataclass
class Statement:
    sql: str = ""
    zone: str = "UTC"
    parameters: list[str] = field(default_factory=list)
    types: list[str] = field(default_factory=list)  # declared types; empty for an inferred one
    parts: list[str] = field(default_factory=list)  # its subexpressions, innermost first
    check: str = ""  # a query for the effect of a write

    def inline(self, sql: str) -> str:
        """Replaces the parameters by their values."""

        def constant(match: re.Match[str]) -> str:
            index = int(match[1]) - 1
            value, key = quote(self.parameters[index]), self.types[index]
            return f"({value}::{TYPES[key].name})" if key else value

        return re.sub(r"\$(\d+)", constant, sql)

    def oids(self) -> tuple[int, ...]:
        return tuple(OIDS.get(key, 0) for key in self.types)


def setup(seed: int) -> list[str]:
    """Returns the statements that create and fill the tables."""
    rng = random.Random(f"{seed} tables")
    declarations = [f"{c} {d}" for each in TYPES.values() for c, d in each.columns.items()]
    statements = [
        f"CREATE TYPE mood AS ENUM ({', '.join(map(quote, TYPES['enum'].constants))})",
        f"CREATE TABLE t (id bigint PRIMARY KEY, {', '.join(declarations)})",
        "CREATE TABLE u (k bigint PRIMARY KEY, v integer, w numeric(8,3))",
        "INSERT INTO u VALUES (1, 1, 0.1), (2, NULL, 2.5), (3, 42, NULL), (5, -7, 10), (8, 1, 9)",
        *(f"CREATE INDEX t_{column} ON t ({column})" for column in ["i", "n", "s", "tz"]),
        *(f"CREATE INDEX ON t (({key}))" for key in INDEXED),
        "CREATE VIEW copied AS SELECT * FROM t",
        "CREATE VIEW computed AS SELECT id, n / 3 AS part, upper(s), s LIKE 'a%' AS is_a,"
        " d < tz AS early, 'n: ' || i + 1 AS label FROM t",
        "CREATE VIEW totals (mood, total) AS SELECT e, sum(m) FROM copied"
        " WHERE s ILIKE '%N%' OR d > '2024-02-01'::date GROUP BY e",
    ]
    for row in range(1, ROWS + 1):
        # The last constant of an integer type is extreme, and would make most arithmetic overflow.
        values = [
            rng.choice(TYPES[key].constants[: -1 if key in ("int2", "int4") else None])
            for key in COLUMNS.values()
        ]
        cells = ["NULL" if rng.random() < 0.15 else quote(value) for value in values]
        statements.append(f"INSERT INTO t VALUES ({row}, {', '.join(cells)})")
    return statements


class Generator:
    """Generates the statement with one number."""

    def __init__(self, seed: int, number: int) -> None:
        self._rng = random.Random(f"{seed} {number}")
        self._statement = Statement(zone=ZONES[number // STATEMENTS_PER_ZONE % len(ZONES)])
        self._has_parameters = self._rng.random() < 0.3
        self._declares_types = self._has_parameters and self._rng.random() < 0.5

    def statement(self) -> Statement:
        depth = self._rng.choice([1, 1, 2, 2, 3])
        template = self._rng.choice(QUERIES)
        if self._rng.random() < 0.1:
            column, key = self._rng.choice(list(COLUMNS.items()))
            family = next((name for name, keys in FAMILIES.items() if key in keys), key)
            value = f"[[{{{family}}}|{{{key}}}|{{={key}}}]]"
            template = self._rng.choice(
                [
                    f"UPDATE t SET {column} = {value} WHERE {{bool}}",
                    f"INSERT INTO t (id, {column}) SELECT id + 100, {value} FROM t",
                    f"INSERT INTO t (id, {column}) VALUES (100, {{={key}}}) RETURNING {column}",
                    "DELETE FROM t WHERE {bool}",
                ]
            )
            self._statement.check = f"SELECT id, {column} FROM t ORDER BY {column}, id"
        self._statement.sql = self._fill(template, "bool", depth)
        return self._statement

    def _fill(self, template: str, own: str, depth: int) -> str:
        shared = self._rng.choice(list(TYPES))

        def replace(match: re.Match[str]) -> str:
            key = {"T": shared, "@": own}.get(match[2], match[2])
            key = self._rng.choice(FAMILIES.get(key, [key]))
            if key not in TYPES:
                return self._fill(self._rng.choice(TEMPLATES[key]), own, depth - 1)
            return self._untyped(key) if match[1] else self._expression(key, depth)

        chosen = CHOICE.sub(lambda match: self._rng.choice(match[1].split("|")), template)
        return PLACEHOLDER.sub(replace, chosen)

    def _untyped(self, key: str) -> str:
        """Returns a constant or parameter, which has a type only if the client declares one."""
        constant = self._rng.choice(TYPES[key].constants)
        if not self._has_parameters:
            return quote(constant)
        self._statement.parameters.append(constant)
        self._statement.types.append(key if self._declares_types and key in OIDS else "")
        return f"${len(self._statement.parameters)}"

    def _expression(self, key: str, depth: int) -> str:
        if depth <= 0 or self._rng.random() < 0.1:
            return self._leaf(key)
        # A choice between a char(n) and a constant loses the padding, which the manual lists.
        section = "any" if self._rng.random() < 0.15 and key != "char" else key
        sql = f"({self._fill(self._rng.choice(TEMPLATES[section]), key, depth - 1)})"
        self._statement.parts.append(sql)
        return sql

    def _leaf(self, key: str) -> str:
        kind = self._rng.random()
        if kind < 0.65:
            return self._rng.choice(list(TYPES[key].columns))
        if kind < 0.68:
            return f"(NULL::{TYPES[key].name})"
        constant = self._rng.choice(TYPES[key].constants)
        if kind < 0.9 and (key == "int4" or (key == "numeric" and "." in constant)):
            return f"({constant})"
        return f"({self._untyped(key)}::{TYPES[key].name})"
