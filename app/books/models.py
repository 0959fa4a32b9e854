"""Rows about the books: each file as it was read, where its accounts belong, and typed years."""

from datetime import date
from functools import cached_property
from typing import Any

from sqlalchemy import BigInteger, CheckConstraint, ForeignKey, Index, UniqueConstraint, text
from sqlalchemy.orm import Mapped, mapped_column, relationship

from app.books.domain import BookState, Chart
from app.books.domain.ledger import Ledger
from app.books.domain.lines import Section
from app.books.domain.outcome import Place
from app.kernel.db import Base, in_enum

_IN_USE = text("state = 'in_use'")


class Book(Base):
    """The balances of one file. The file itself is not kept: its vouchers may name people."""

    __tablename__ = "book"
    __table_args__ = (
        in_enum("state", BookState),
        in_enum("chart", Chart),
        CheckConstraint("state = 'read' OR ends_on IS NOT NULL", name="confirmed"),
        Index(
            "uq_book_in_use", "ends_on", unique=True, sqlite_where=_IN_USE, postgresql_where=_IN_USE
        ),
    )

    id: Mapped[int] = mapped_column(primary_key=True)
    state: Mapped[BookState] = mapped_column(default=BookState.READ)
    filename: Mapped[str]
    sha256: Mapped[str]
    content: Mapped[dict[str, Any]]  # a ``Ledger``
    read_on: Mapped[date]
    read_by: Mapped[str]
    ends_on: Mapped[date | None]  # None until somebody has said whose books these are, and when
    year_index: Mapped[int] = mapped_column(default=0)  # which of the file's years: 0 or -1
    chart: Mapped[Chart]
    dimension: Mapped[str]  # whose objects are placed; empty for none
    version_id: Mapped[int] = mapped_column()

    placements: Mapped[list["Placement"]] = relationship(cascade="all, delete-orphan")

    __mapper_args__ = {"version_id_col": version_id}  # noqa: RUF012 -- SQLAlchemy reads it

    @cached_property
    def ledger(self) -> Ledger:
        """Return what the file said."""
        return Ledger.restored(self.content)

    @property
    def places(self) -> dict[str, Place]:
        """Return where its accounts and objects belong, by their keys."""
        return {one.key: Place(one.line, one.initiative_id) for one in self.placements}


class Placement(Base):
    """The place of an account or an object in one book; the next book begins with a copy."""

    __tablename__ = "book_placement"
    __table_args__ = (UniqueConstraint("book_id", "key"),)  # rule PLACE: one line, never two

    id: Mapped[int] = mapped_column(primary_key=True)
    book_id: Mapped[int] = mapped_column(ForeignKey("book.id"))
    key: Mapped[str]
    line: Mapped[str | None]
    initiative_id: Mapped[int | None] = mapped_column(ForeignKey("initiative.id"), index=True)


class OwnLine(Base):
    """A line that the association has added to a note. Budgets name it too, so it stays."""

    __tablename__ = "book_line"
    __table_args__ = (in_enum("section", Section), UniqueConstraint("section", "name"))

    id: Mapped[int] = mapped_column(primary_key=True)
    name: Mapped[str]
    section: Mapped[Section]


class TypedYear(Base):
    """Key figures from an earlier årsredovisning, and the employees, whom no books count."""

    __tablename__ = "typed_year"

    id: Mapped[int] = mapped_column(primary_key=True)
    year: Mapped[int] = mapped_column(unique=True)
    income: Mapped[int | None] = mapped_column(BigInteger)
    cost: Mapped[int | None] = mapped_column(BigInteger)
    result: Mapped[int | None] = mapped_column(BigInteger)
    equity: Mapped[int | None] = mapped_column(BigInteger)
    assets: Mapped[int | None] = mapped_column(BigInteger)
    staff: Mapped[int | None]
    version_id: Mapped[int] = mapped_column()

    __mapper_args__ = {"version_id_col": version_id}  # noqa: RUF012 -- SQLAlchemy reads it
