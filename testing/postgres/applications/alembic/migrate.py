"""Alembic, with migrations in the words of SQLAlchemy."""

import sys
from pathlib import Path

HERE = Path(__file__).resolve().parent
sys.path.append(str(HERE.parents[1] / "clients" / "python"))

import alembic  # noqa: E402
import sqlalchemy as sa  # noqa: E402
from alembic import command  # noqa: E402
from alembic.config import Config  # noqa: E402
from alembic.runtime.migration import MigrationContext  # noqa: E402
from harness import expect, run  # noqa: E402

engine = sa.create_engine("postgresql+psycopg://")  # the rest stands in PGHOST …


def _migrate(to: str) -> str | None:
    config = Config()
    config.set_main_option("script_location", str(HERE))
    config.set_main_option("path_separator", "os")
    with engine.connect() as connection:
        config.attributes["connection"] = connection
        (command.downgrade if to == "-1" else command.upgrade)(config, to)
    with engine.connect() as connection:
        return MigrationContext.configure(connection).get_current_revision()


def up() -> None:
    expect(_migrate("head"), "2")


def again() -> None:
    expect(_migrate("head"), "2")


def rows() -> None:
    tables = sa.MetaData()
    tables.reflect(engine, only=["team", "member"])
    team, member = tables.tables["team"], tables.tables["member"]
    with engine.begin() as connection:
        first = connection.scalar(sa.select(team.c.id).where(team.c.name == "first"))
        added = sa.insert(member).values(team_id=first, nick="ida", rank=1).returning(member.c.id)
        expect(connection.scalar(added) > 0, True)
    expect(_code(sa.insert(team).values(name="first")), "23505")
    expect(_code(sa.insert(member).values(team_id=7, nick="bo", rank=2)), "23503")
    expect(_code(sa.insert(member).values(team_id=first, nick="bo")), "23502")
    expect(_code(sa.insert(member).values(team_id=first, nick="b", rank=3)), "23514")


def _code(statement: sa.Insert) -> object:
    try:
        with engine.begin() as connection:
            connection.execute(statement)
    except sa.exc.DBAPIError as error:
        return getattr(error.orig, "sqlstate", None)
    return "no error"


def down() -> None:
    expect(_migrate("-1"), "1")
    expect([column["name"] for column in sa.inspect(engine).get_columns("member")][-1], "nick")


run(alembic.__version__, {"up": up, "again": again, "rows": rows, "down": down}, 120)
