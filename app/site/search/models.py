"""The index of the search: what there is, and the words that each thing is found by (ADR 38).

No text and no rights are kept here: hits are shown from the rows themselves, to those who may read
them now.
"""

from datetime import date

from sqlalchemy import ForeignKey, Index, String, UniqueConstraint
from sqlalchemy.orm import Mapped, mapped_column

from app.kernel.database.db import Base, enum_check
from app.site.search.domain import Kind

# Letters are compared by their numbers, so that both databases find the same beginnings.
_PLAIN = String().with_variant(String(collation="C"), "postgresql")


class SearchEntry(Base):
    """One thing that can be found."""

    __tablename__ = "search_entry"
    __table_args__ = (enum_check("kind", Kind), UniqueConstraint("kind", "subject_id"))

    id: Mapped[int] = mapped_column(primary_key=True)
    kind: Mapped[Kind]
    subject_id: Mapped[int]  # in the table of its kind
    day: Mapped[date | None]


class SearchWord(Base):
    """A word that a thing is found by, and how much it tells of it."""

    __tablename__ = "search_word"
    # The key holds the whole row, so that a search reads nothing but the key.
    __table_args__ = (Index(None, "entry_id"), {"sqlite_with_rowid": False})

    word: Mapped[str] = mapped_column(_PLAIN, primary_key=True)
    entry_id: Mapped[int] = mapped_column(
        ForeignKey("search_entry.id", ondelete="CASCADE"), primary_key=True
    )
    weight: Mapped[int] = mapped_column(primary_key=True)


class SearchFilling(Base):
    """How far things of a kind that were there before the index have come into it."""

    __tablename__ = "search_filling"
    __table_args__ = (enum_check("kind", Kind),)

    kind: Mapped[Kind] = mapped_column(primary_key=True)
    reached: Mapped[int]  # the last id that has been looked at
    whole: Mapped[bool]
