"""Confirmed values."""

from datetime import datetime

from sqlalchemy import UniqueConstraint
from sqlalchemy.orm import Mapped, mapped_column

from app.kernel.database import holds
from app.kernel.database.db import Base


class NoteConfirmation(Base):
    """A person's answer that a value in a document is right. Holds the value's digest, never its text."""

    __tablename__ = "note_confirmation"
    __table_args__ = (UniqueConstraint("subject", "key", "digest"),)

    id: Mapped[int] = mapped_column(primary_key=True)
    subject: Mapped[str] = mapped_column(info=holds.NO_TEXT)  # "minutes:12"
    key: Mapped[str] = mapped_column(info=holds.NO_TEXT)
    digest: Mapped[str] = mapped_column(info=holds.NO_TEXT)
    confirmed_by: Mapped[str] = mapped_column(info=holds.ACTOR_NAME)
    confirmed_at: Mapped[datetime]
