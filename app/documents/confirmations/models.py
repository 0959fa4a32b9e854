"""The table of answers to margin notes, the questions and warnings shown beside a draft, such as "Stämmer närvaron?".

A confirmed note counts as answered only until its value changes, since the digest then differs.
"""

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
    subject: Mapped[str] = mapped_column(info=holds.NO_TEXT)  # the document, such as "minutes:12"
    key: Mapped[str] = mapped_column(info=holds.NO_TEXT)  # the note within it, such as "attendance"
    digest: Mapped[str] = mapped_column(info=holds.NO_TEXT)
    confirmed_by: Mapped[str] = mapped_column(info=holds.ACTOR_NAME)
    confirmed_at: Mapped[datetime]
