"""The sealed record of every erasure, and the queue of pending cleanups (ADR 58)."""

from datetime import datetime

from sqlalchemy import ForeignKey, Index
from sqlalchemy.orm import Mapped, mapped_column

from app.kernel.database.append_only import append_only
from app.kernel.database.db import Base

ERASED_TEXT = "(texten är gallrad)"
ERASED_NAME = "(namnet är gallrat)"


class Erasure(Base):
    """One act of erasing. It identifies the erased material by number only."""

    __tablename__ = "erasure"

    id: Mapped[int] = mapped_column(primary_key=True)
    erased_at: Mapped[datetime]
    erased_by: Mapped[str]
    subject: Mapped[str]  # "handling 2026/0004-2", "fil 57 i handling 2026/0004-2"
    ground: Mapped[str]
    reference: Mapped[str]  # the line of the plan, the decision, or the reason


class ErasedRow(Base):
    """A sealed row that an erasure overwrote, with the hashes that link it to its seal."""

    __tablename__ = "erased_row"
    __table_args__ = (Index(None, "table_name", "row_id"),)

    id: Mapped[int] = mapped_column(primary_key=True)
    erasure_id: Mapped[int] = mapped_column(ForeignKey("erasure.id"))
    table_name: Mapped[str]
    row_id: Mapped[int]
    sha256_before: Mapped[str]
    sha256_after: Mapped[str]


class PendingCleanup(Base):
    """Work for the worker after the commit: a stored file to remove, or free pages to clear."""

    __tablename__ = "pending_cleanup"

    id: Mapped[int] = mapped_column(primary_key=True)
    sha256: Mapped[str | None]  # None: rewrite SQLite's file; "": only empty its log


append_only(Erasure)
append_only(ErasedRow)
