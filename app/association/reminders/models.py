"""Models for sent and stopped reminders, and for arrivals not yet e-mailed to the office."""

from datetime import date, datetime

from sqlalchemy import ForeignKey, UniqueConstraint
from sqlalchemy.orm import Mapped, mapped_column

from app.kernel.database import holds
from app.kernel.database.db import Base


class Reminder(Base):
    """One reminder as it was sent; about the same thing at most one a day."""

    __tablename__ = "reminder"
    __table_args__ = (UniqueConstraint("subject_type", "subject_id", "part", "sent_on"),)

    id: Mapped[int] = mapped_column(primary_key=True)
    subject_type: Mapped[str] = mapped_column(info=holds.NO_TEXT)  # the table of what is awaited
    subject_id: Mapped[int]
    part: Mapped[int]  # see ``Key``
    sent_on: Mapped[date]
    sent_at: Mapped[datetime] = mapped_column(index=True)
    sent_by: Mapped[str] = mapped_column(info=holds.ACTOR_NAME)
    people: Mapped[str] = mapped_column(info=holds.typed("Mottagare av en påminnelse", personal=True))  # their names
    heading: Mapped[str] = mapped_column(info=holds.typed("Ämne i en påminnelse"))
    text: Mapped[str] = mapped_column(info=holds.typed("Text i en påminnelse"))


class ReminderMessage(Base):
    """An e-mail that a reminder was sent as. The reminder is a copy of it, and is erased with it."""

    __tablename__ = "reminder_message"

    message_id: Mapped[int] = mapped_column(ForeignKey("outbox_message.id", ondelete="CASCADE"), primary_key=True)
    reminder_id: Mapped[int] = mapped_column(ForeignKey("reminder.id"), index=True)


class StoppedReminder(Base):
    """Something that the program reminds nobody of until the office says so."""

    __tablename__ = "stopped_reminder"
    __table_args__ = (UniqueConstraint("subject_type", "subject_id", "part"),)

    id: Mapped[int] = mapped_column(primary_key=True)
    subject_type: Mapped[str] = mapped_column(info=holds.NO_TEXT)
    subject_id: Mapped[int]
    part: Mapped[int]
    stopped_at: Mapped[datetime]


class Arrival(Base):
    """An incoming item to e-mail the office about; deleted once that is done."""

    __tablename__ = "arrival"

    id: Mapped[int] = mapped_column(primary_key=True)
    came_at: Mapped[datetime]
    text: Mapped[str] = mapped_column(info=holds.typed("Avisering till kansliet"))
    place: Mapped[str] = mapped_column(info=holds.NO_TEXT)  # the path of the page where it is dealt with
