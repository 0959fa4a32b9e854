"""Models for imported files, their account placements, and hand-entered key figures."""

from datetime import date
from functools import cached_property
from typing import Any

from sqlalchemy import BigInteger, CheckConstraint, ForeignKey, Index, LargeBinary, UniqueConstraint, text
from sqlalchemy.orm import Mapped, column_property, mapped_column, relationship

from app.finance.books.domain import charts_of_accounts
from app.finance.books.domain.bookkeeping_file import ParsedFile, dimension_of
from app.finance.books.domain.lines import NOTE_SECTIONS, StatementSection
from app.finance.books.domain.outcome import format_period
from app.finance.books.domain.states import STATE_TAGS, AccountChart, BookState
from app.kernel.database import holds
from app.kernel.database.db import Base, enum_check
from app.kernel.database.holds import Stays
from app.kernel.text.cleaning import normalize_name

_IN_USE = text("state = 'in_use'")


class Book(Base):
    """The balances of one file."""

    __tablename__ = "book"
    __table_args__ = (
        enum_check("state", BookState),
        enum_check("chart", AccountChart),
        CheckConstraint("state = 'read' OR ends_on IS NOT NULL", name="confirmed"),
        Index("uq_book_in_use", "ends_on", unique=True, sqlite_where=_IN_USE, postgresql_where=_IN_USE),
    )

    id: Mapped[int] = mapped_column(primary_key=True)
    state: Mapped[BookState] = mapped_column(default=BookState.READ)
    filename: Mapped[str] = mapped_column(info=holds.kept("Namn på en bokföringsfil", Stays.BOOKKEEPING))
    sha256: Mapped[str] = mapped_column(info=holds.NO_TEXT)
    # a ``ParsedFile``
    content: Mapped[dict[str, Any]] = mapped_column(
        info=holds.kept("Konton och objekt i bokföringen", Stays.BOOKKEEPING)
    )
    # The compressed original file, if the office chose to keep it. Deleted with the book.
    packed: Mapped[bytes | None] = mapped_column(
        LargeBinary, deferred=True, info=holds.kept("Verifikationer i bokföringen", Stays.BOOKKEEPING)
    )
    has_file: Mapped[bool] = column_property(packed.is_not(None))
    read_on: Mapped[date]
    read_by: Mapped[str] = mapped_column(info=holds.ACTOR_NAME)
    ends_on: Mapped[date | None]  # None until the period has been confirmed
    year_index: Mapped[int] = mapped_column(default=0)  # which of the file's years: 0 or -1
    # A person has confirmed that the comparison figures cover the whole previous year.
    previous_year_confirmed: Mapped[bool] = mapped_column(default=False)
    chart: Mapped[AccountChart]
    dimension: Mapped[str] = mapped_column(info=holds.NO_TEXT)  # whose objects are placed; empty for none
    # Its placements have been saved with the lines of ``DETAIL_KEYS`` on offer.
    places_reviewed: Mapped[bool] = mapped_column(default=False)
    version_id: Mapped[int] = mapped_column()

    placements: Mapped[list[Placement]] = relationship(cascade="all, delete-orphan")

    __mapper_args__ = {"version_id_col": version_id}  # noqa: RUF012 -- SQLAlchemy reads it

    @cached_property
    def parsed(self) -> ParsedFile:
        """The parsed content of the file."""
        return ParsedFile.from_json(self.content)

    @property
    def has_previous_year(self) -> bool:
        """Say whether the file has comparison figures for the year before the one that is used."""
        return self.year_index - 1 in self.parsed.years

    @property
    def placed_keys(self) -> set[str]:
        """The keys of the accounts and objects that have a placement."""
        return {placement.key for placement in self.placements}

    @property
    def keys_to_place(self) -> list[str]:
        """The keys of the accounts with a balance, and of their objects."""
        return self.parsed.list_keys_to_place(self.year_index, self.dimension)

    @property
    def new(self) -> list[str]:
        """The keys of the accounts and objects that have no placement yet."""
        placed_keys = self.placed_keys
        return [key for key in self.keys_to_place if key not in placed_keys]

    @property
    def unplaced(self) -> list[str]:
        """The accounts that have a balance but no line (rule PLACE)."""
        return [key for key in self.new if not dimension_of(key)]

    def has_placed_same_account(self, other: Book, key: str) -> bool:
        """Return whether this book has placed a key that means the same in another book.

        Numbers are reused, so names are compared. An account that one of the books has no name for
        is assumed to be the same.
        """
        names = {normalize_name(book.parsed.names.get(key, "")) for book in (self, other)}
        is_same_name = len(names) == 1 or ("" in names and not dimension_of(key))
        return is_same_name and self.chart is other.chart and key in self.placed_keys

    def own_line_section(self, key: str) -> StatementSection | None:
        """Return the section for a new line named after an account or object, if allowed."""
        section = charts_of_accounts.guess_section(self.parsed, self.chart, key)
        return section if section in NOTE_SECTIONS and self.parsed.names.get(key) else None

    @property
    def display_name(self) -> str:
        """A Swedish label such as "bokföringen för 2024"."""
        return f"bokföringen för {format_period(self.ends_on)}" if self.ends_on else self.filename

    @property
    def tag(self) -> tuple[str, str]:
        """The style and label of the state tag."""
        return STATE_TAGS[self.state]

    @property
    def place(self) -> str:
        """The URL path of the book's page."""
        return f"/bokforing/filer/{self.id}"


class Placement(Base):
    """The line and activity of an account or object in a book; copied to the next book."""

    __tablename__ = "book_placement"
    __table_args__ = (UniqueConstraint("book_id", "key"),)  # rule PLACE: one line, never two

    id: Mapped[int] = mapped_column(primary_key=True)
    book_id: Mapped[int] = mapped_column(ForeignKey("book.id"))
    key: Mapped[str] = mapped_column(info=holds.NO_TEXT)
    line: Mapped[str | None] = mapped_column(index=True, info=holds.NO_TEXT)
    activity_id: Mapped[int | None] = mapped_column(ForeignKey("activity.id"), index=True)


class OwnLine(Base):
    """A line that the association has added to a note. Budgets name it too, so it stays."""

    __tablename__ = "book_line"
    __table_args__ = (enum_check("section", StatementSection), UniqueConstraint("section", "name"))

    id: Mapped[int] = mapped_column(primary_key=True)
    name: Mapped[str] = mapped_column(info=holds.naming(holds.typed("Namn på en egen rad i en not")))
    section: Mapped[StatementSection]
    activity_id: Mapped[int | None] = mapped_column(ForeignKey("activity.id"))  # made for it


class TypedYear(Base):
    """Hand-entered key figures from an earlier årsredovisning, and the number of employees."""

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


class ContingencyRecord(Base):
    """The pledges and contingent liabilities of a balance day, in öre, as the office entered them."""

    __tablename__ = "contingency_record"

    id: Mapped[int] = mapped_column(primary_key=True)
    day: Mapped[date] = mapped_column(unique=True)
    pledges: Mapped[int] = mapped_column(BigInteger)
    pension_obligations: Mapped[int] = mapped_column(BigInteger)
    other_obligations: Mapped[int] = mapped_column(BigInteger)
    version_id: Mapped[int] = mapped_column()

    __mapper_args__ = {"version_id_col": version_id}  # noqa: RUF012 -- SQLAlchemy reads it
