"""Models for one person's reading; nobody else sees them, not even the office."""

from datetime import datetime
from typing import Any

from sqlalchemy import ForeignKey, Index, UniqueConstraint
from sqlalchemy.orm import Mapped, mapped_column

from app.kernel.database import holds, points
from app.kernel.database.db import Base


class ReadMark(Base):
    """What a person has read of a meeting's papers: a digest of each part of each item."""

    __tablename__ = "read_mark"

    meeting_id: Mapped[int] = mapped_column(ForeignKey("meeting.id"), primary_key=True)
    person_id: Mapped[int] = mapped_column(ForeignKey("person.id"), primary_key=True, info=points.OWN)
    read_at: Mapped[datetime]
    digests: Mapped[dict[str, Any]] = mapped_column(info=holds.NO_TEXT)  # by item id


class PrivateNote(Base):
    """A person's own note on an item, in no export, register, search or log.

    The note stays when the item is taken off the agenda.
    """

    __tablename__ = "private_note"
    __table_args__ = (UniqueConstraint("person_id", "agenda_item_id"), Index(None, "meeting_id", "person_id"))

    id: Mapped[int] = mapped_column(primary_key=True)
    meeting_id: Mapped[int] = mapped_column(ForeignKey("meeting.id"))
    person_id: Mapped[int] = mapped_column(ForeignKey("person.id"), info=points.OWN)
    agenda_item_id: Mapped[int | None] = mapped_column(ForeignKey("agenda_item.id", ondelete="SET NULL"), index=True)
    # of a § that was added at the meeting, and so has no item
    paragraph_id: Mapped[int | None] = mapped_column(ForeignKey("paragraph.id", ondelete="SET NULL"), index=True)
    # the item's, as it was when the note was written
    heading: Mapped[str] = mapped_column(info=holds.typed("Rubrik på en egen anteckning", personal=True, private=True))
    text: Mapped[str] = mapped_column(info=holds.typed("Egen anteckning", personal=True, private=True))
    written_at: Mapped[datetime]
    version_id: Mapped[int] = mapped_column()

    __mapper_args__ = {"version_id_col": version_id}  # noqa: RUF012 -- SQLAlchemy reads it
