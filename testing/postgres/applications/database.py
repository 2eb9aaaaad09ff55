"""Inspects and empties the database that an application has filled."""

import difflib
import re

from libpq import Server, execute, psql

USER_SCHEMA = "nspname !~ '^pg_' AND nspname <> 'information_schema'"
VARCHAR_LIST = re.compile(r"\(*ARRAY\[.*::character varying.*")
COPY_DATA = re.compile(r"(?ms)^(COPY [^\n]* FROM stdin;\n)(.*?)^\\\.$")


def dump_difference(source: Server, reference: Server) -> str:
    """Restores a dump of `source` into PostgreSQL, whose own dump must then be the same."""
    clear(reference)
    dump = execute(source, "pg_dump")
    psql(reference, dump)
    lines = difflib.unified_diff(
        comparable(execute(reference, "pg_dump")), comparable(dump), n=0, lineterm=""
    )
    return " ".join(line for line in list(lines)[2:] if not line.startswith("@@"))


def comparable(dump: str) -> list[str]:
    """Sorts the rows of each table, and omits comments and psql's random restriction key."""
    dump = COPY_DATA.sub(lambda copy: copy[1] + "\n".join(sorted(copy[2].splitlines())), dump)
    # Even PostgreSQL moves the casts of an IN list when it restores its own dump.
    dump = VARCHAR_LIST.sub(lambda items: re.sub(r"[()]|::text(\[])?", "", items[0]), dump)
    omitted = ("--", "\\restrict", "\\unrestrict")
    return [line for line in dump.splitlines() if line and not line.startswith(omitted)]


def clear(server: Server) -> None:
    """Drops all views, tables, sequences, enum types and schemas of the applications."""
    for kind, code in (("VIEW", "v"), ("TABLE", "r"), ("SEQUENCE", "S")):
        names = psql(
            server,
            "SELECT quote_ident(nspname) || '.' || quote_ident(relname) FROM pg_class"
            " JOIN pg_namespace n ON n.oid = relnamespace"
            f" WHERE relkind = '{code}' AND {USER_SCHEMA}",
        )
        if names:
            psql(server, f"DROP {kind} {', '.join(names)} CASCADE")
    for name in psql(server, "SELECT format_type(oid, NULL) FROM pg_type WHERE typtype = 'e'"):
        psql(server, f"DROP TYPE {name}")
    schemas = f"SELECT quote_ident(nspname) FROM pg_namespace WHERE {USER_SCHEMA}"
    for name in set(psql(server, schemas)) - {"public"}:
        psql(server, f"DROP SCHEMA {name}")
