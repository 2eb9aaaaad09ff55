"""SQLAlchemy's ORM and reflection."""

import enum
import os
import uuid
from datetime import datetime
from decimal import Decimal
from typing import Any

import sqlalchemy as sa
from alembic.autogenerate import compare_metadata
from alembic.migration import MigrationContext
from harness import expect, run
from sqlalchemy.dialects import postgresql
from sqlalchemy.orm import DeclarativeBase, Mapped, Session, mapped_column, relationship
from waiting import eventually

first = sa.create_engine("postgresql+psycopg://")
second = sa.create_engine(f"postgresql+psycopg://:{os.environ['SECOND_PGPORT']}")


class Base(DeclarativeBase):
    pass


class Stage(enum.Enum):
    draft = 1
    published = 2
    archived = 3


class Author(Base):
    __tablename__ = "author"
    id: Mapped[int] = mapped_column(primary_key=True)
    name: Mapped[str] = mapped_column(sa.String(40), unique=True)
    active: Mapped[bool] = mapped_column(server_default=sa.true())
    joined: Mapped[datetime] = mapped_column(sa.DateTime(True), server_default=sa.func.now())
    books: Mapped[list[Book]] = relationship(cascade="all, delete-orphan")


class Book(Base):
    __tablename__ = "book"
    __table_args__ = (sa.CheckConstraint("pages > 0", name="has_pages"),)
    id: Mapped[uuid.UUID] = mapped_column(primary_key=True, default=uuid.uuid4)
    author_id: Mapped[int] = mapped_column(sa.ForeignKey(Author.id, ondelete="CASCADE"), index=True)
    pages: Mapped[int] = mapped_column(sa.SmallInteger, server_default=sa.text("1"))
    price: Mapped[Decimal] = mapped_column(sa.Numeric(8, 2))
    stage: Mapped[Stage] = mapped_column(server_default="draft")
    tags: Mapped[list[str] | None] = mapped_column(postgresql.ARRAY(sa.Text))
    details: Mapped[dict[str, Any] | None] = mapped_column(postgresql.JSONB)


def create() -> None:
    Base.metadata.create_all(first)
    Base.metadata.create_all(first)
    expect(sorted(sa.inspect(first).get_table_names()), ["author", "book"])


def work() -> None:
    with Session(first) as session, session.begin():
        books = [
            Book(price=Decimal("0.10"), stage=Stage.archived, tags=["a b", "c"]),
            Book(price=Decimal("0.20"), details={"isbn": "42"}),
        ]
        session.add_all([Author(name="Ida", books=books), Author(name="Bo")])
    with Session(first) as session:
        totals = sa.select(Author.name, sa.func.sum(Book.price)).outerjoin(Book)
        rows = session.execute(totals.group_by(Author.id).order_by(Author.name))
        expect([tuple(row) for row in rows], [("Bo", None), ("Ida", Decimal("0.30"))])
        stages = session.scalars(sa.select(Book.stage).order_by(Book.stage))
        expect(list(stages), [Stage.draft, Stage.archived])
        tagged = sa.select(Book.tags).where(Book.tags.contains(["c"]))
        expect(session.scalar(tagged), ["a b", "c"])
        by_isbn = sa.select(Book.price).where(Book.details["isbn"].astext == "42")
        expect(session.scalar(by_isbn), Decimal("0.20"))


def _prices(engine: sa.Engine) -> list[str]:
    with engine.connect() as connection:
        return [str(price) for price in connection.scalars(sa.select(Book.price).order_by("price"))]


def second_node() -> None:
    eventually(lambda: _prices(second), ["0.10", "0.20"])
    with second.begin() as connection:
        connection.execute(sa.update(Book).values(price=Book.price * 3))
    eventually(lambda: _prices(first), ["0.30", "0.60"])


def reflect() -> None:
    inspector = sa.inspect(second)
    columns = [
        (each["name"], each["type"].compile(second.dialect), each["nullable"], each["default"])
        for table in ("author", "book")
        for each in inspector.get_columns(table)
    ]
    expected = [
        ("id", "INTEGER", False, "nextval('author_id_seq'::regclass)"),
        ("name", "VARCHAR(40)", False, None),
        ("active", "BOOLEAN", False, "true"),
        ("joined", "TIMESTAMP WITH TIME ZONE", False, "now()"),
        ("id", "UUID", False, None),
        ("author_id", "INTEGER", False, None),
        ("pages", "SMALLINT", False, "1"),
        ("price", "NUMERIC(8, 2)", False, None),
        ("stage", "stage", False, "'draft'::stage"),
        ("tags", "TEXT[]", True, None),
        ("details", "JSONB", True, None),
    ]
    for column, expected_column in zip(columns, expected, strict=True):
        expect(column, expected_column)
    expect(inspector.get_pk_constraint("book")["constrained_columns"], ["id"])
    [key] = inspector.get_foreign_keys("book")
    expect((key["referred_table"], key["options"]), ("author", {"ondelete": "CASCADE"}))
    expect([each["column_names"] for each in inspector.get_indexes("book")], [["author_id"]])
    expect(inspector.get_unique_constraints("author")[0]["column_names"], ["name"])
    expect([each["sqltext"] for each in inspector.get_check_constraints("book")], ["pages > 0"])
    reflected = sa.MetaData()
    reflected.reflect(second)
    stages = reflected.tables["book"].c.stage.type
    expect(isinstance(stages, sa.Enum) and stages.enums, [stage.name for stage in Stage])


def unchanged() -> None:
    with second.connect() as connection:
        context = MigrationContext.configure(connection, opts={"compare_server_default": True})
        expect(compare_metadata(context, Base.metadata), [])


CASES = (create, work, second_node, reflect, unchanged)
run(sa.__version__, {case.__name__.replace("_", "-"): case for case in CASES}, 120)
