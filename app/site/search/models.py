"""The search index: its entries, and the words that each is found by (ADR 38).

It stores no permissions, and no text except that of files: hits are rendered from the source rows,
for users who may read them at the time.
"""

from datetime import date, datetime
from typing import Any

from sqlalchemy import ForeignKey, Index, String, UniqueConstraint, text
from sqlalchemy.orm import Mapped, mapped_column

from app.kernel.database import holds
from app.kernel.database.db import Base, enum_check
from app.site.search.domain import FileState, Kind

# Letters are compared by their numbers, so that both databases find the same beginnings.
_PLAIN = String().with_variant(String(collation="C"), "postgresql")
_STALE = text("stale_since IS NOT NULL")


class SearchEntry(Base):
    """One thing that can be found."""

    __tablename__ = "search_entry"
    __table_args__ = (
        enum_check("kind", Kind),
        UniqueConstraint("kind", "subject_id"),
        Index("ix_search_entry_stale", "stale_since", sqlite_where=_STALE, postgresql_where=_STALE),
    )

    id: Mapped[int] = mapped_column(primary_key=True)
    kind: Mapped[Kind]
    subject_id: Mapped[int]  # in the table of its kind
    day: Mapped[date | None]
    stale_since: Mapped[datetime | None]  # When it was autosaved without being reindexed


class SearchWord(Base):
    """A word that an entry is found by, with its weight."""

    __tablename__ = "search_word"
    # The key holds the whole row, so that a search reads nothing but the key.
    __table_args__ = (Index(None, "entry_id"), {"sqlite_with_rowid": False})

    word: Mapped[str] = mapped_column(_PLAIN, primary_key=True, info=holds.derived("Ord i sökregistret"))
    entry_id: Mapped[int] = mapped_column(ForeignKey("search_entry.id", ondelete="CASCADE"), primary_key=True)
    weight: Mapped[int] = mapped_column(primary_key=True)


class SearchTerm(Base):
    """Each word of letters in the index, once: the list to look through for parts of words and for near ones.

    It holds everybody's words, so nothing from it is shown before it has been found in a readable entry.
    """

    __tablename__ = "search_term"
    __table_args__ = ({"sqlite_with_rowid": False},)

    word: Mapped[str] = mapped_column(_PLAIN, primary_key=True, info=holds.derived("Ord i sökregistret"))


class SearchFilling(Base):
    """The backfill progress for one kind of rows that predate the index."""

    __tablename__ = "search_filling"
    __table_args__ = (enum_check("kind", Kind),)

    kind: Mapped[Kind] = mapped_column(primary_key=True)
    reached: Mapped[int]  # the last id that has been looked at
    # True once every row of the kind has been indexed.
    whole: Mapped[bool]


class SearchFile(Base):
    """A file version that the worker has taken up."""

    __tablename__ = "search_file"
    __table_args__ = (enum_check("state", FileState),)

    # The version's id. No foreign key: an erasure takes whatever refers to a file as a use of it.
    id: Mapped[int] = mapped_column(primary_key=True, autoincrement=False)
    state: Mapped[FileState] = mapped_column(index=True)
    due_at: Mapped[datetime]  # Leased to a worker until this time
    attempts: Mapped[int] = mapped_column(default=0)  # since the last progress
    scans_left: Mapped[list[Any]] = mapped_column(default=list, info=holds.NO_TEXT)  # page numbers
    problem: Mapped[str] = mapped_column(default="", info=holds.NO_TEXT)  # what was left unread, in Swedish


class SearchPassage(Base):
    """A few lines of a file, with personnummer masked."""

    __tablename__ = "search_passage"

    id: Mapped[int] = mapped_column(primary_key=True)
    file_id: Mapped[int] = mapped_column(ForeignKey("search_file.id"), index=True)
    # "sidan 3"; empty when the file does not tell
    page: Mapped[str] = mapped_column(info=holds.derived("Sida i en fil"))
    words: Mapped[str] = mapped_column(info=holds.derived("Ord i en fil"))  # its search keys, each between spaces
    text: Mapped[str] = mapped_column(info=holds.derived("Text i en fil"))
    is_scanned: Mapped[bool | None]  # recognised in a picture of the page; None if it was read before this was noted


class SearchFileWord(Base):
    """A word in a file, with the length of the prefix shared with the preceding word.

    The words are in sorted order. A file has hundreds of words that begin with "sam", but only the
    first of them shares fewer than three letters. So a prefix search reads one row for each file,
    not for each word.
    """

    __tablename__ = "search_file_word"
    __table_args__ = (Index(None, "entry_id"), {"sqlite_with_rowid": False})

    shared: Mapped[int] = mapped_column(primary_key=True)
    word: Mapped[str] = mapped_column(_PLAIN, primary_key=True, info=holds.derived("Ord i en fil"))
    entry_id: Mapped[int] = mapped_column(ForeignKey("search_entry.id", ondelete="CASCADE"), primary_key=True)
