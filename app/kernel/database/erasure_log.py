"""The sealed record of every erasure, and the queue of pending cleanups (ADR 58)."""

from datetime import datetime

from sqlalchemy import ForeignKey, Index
from sqlalchemy.orm import Mapped, mapped_column

from app.kernel.database import holds
from app.kernel.database.append_only import append_only
from app.kernel.database.db import Base
from app.kernel.database.holds import Stays
from app.kernel.text import sensitive_content

ERASED_TEXT = sensitive_content.ERASED_TEXT
ERASED_NAME = "(namnet är gallrat)"
NO_GROUND = "never_sent"  # of what never was a public record, and goes without the office


class Erasure(Base):
    """One act of erasing. It identifies the erased material by number only."""

    __tablename__ = "erasure"

    id: Mapped[int] = mapped_column(primary_key=True)
    erased_at: Mapped[datetime]
    erased_by: Mapped[str] = mapped_column(info=holds.ACTOR_NAME)
    subject: Mapped[str] = mapped_column(info=holds.NO_TEXT)  # "handling 2026/0004-2", "fil 57 i handling 2026/0004-2"
    ground: Mapped[str] = mapped_column(info=holds.NO_TEXT)
    # the line of the plan, the decision, or the reason
    reference: Mapped[str] = mapped_column(info=holds.kept("Grund för en gallring", Stays.EVIDENCE))


class ErasedRow(Base):
    """A sealed row that an erasure overwrote, with the hashes that link it to its seal."""

    __tablename__ = "erased_row"
    __table_args__ = (Index(None, "table_name", "row_id"),)

    id: Mapped[int] = mapped_column(primary_key=True)
    erasure_id: Mapped[int] = mapped_column(ForeignKey("erasure.id"))
    table_name: Mapped[str] = mapped_column(info=holds.NO_TEXT)
    row_id: Mapped[int]
    sha256_before: Mapped[str] = mapped_column(info=holds.NO_TEXT)
    sha256_after: Mapped[str] = mapped_column(info=holds.NO_TEXT)


class PendingCleanup(Base):
    """Work for the worker after the commit: a stored file to remove, or free pages to clear."""

    __tablename__ = "pending_cleanup"

    id: Mapped[int] = mapped_column(primary_key=True)
    # None: rewrite SQLite's file; "": only empty its log
    sha256: Mapped[str | None] = mapped_column(info=holds.NO_TEXT)


append_only(Erasure)
append_only(ErasedRow)
