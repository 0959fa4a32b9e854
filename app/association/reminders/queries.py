"""Queries about reminders and arrivals."""

from collections.abc import Sequence
from datetime import date, datetime

from sqlalchemy import func, select
from sqlalchemy.orm import Session

from app.association.reminders.domain import Key
from app.association.reminders.models import Arrival, Reminder, ReminderMessage, StoppedReminder


def map_last_reminder_days(session: Session) -> dict[Key, date]:
    """Return the day of the latest reminder about each thing."""
    key_columns = (Reminder.subject_type, Reminder.subject_id, Reminder.part)
    last_day = func.max(Reminder.sent_on).label("last_day")
    rows = session.execute(select(*key_columns, last_day).group_by(*key_columns))
    return {Key(row.subject_type, row.subject_id, row.part): row.last_day for row in rows}


def find_last_reminder_time(session: Session, key: Key) -> datetime | None:
    return session.scalar(select(func.max(Reminder.sent_at)).filter_by(**key._asdict()))


def find_reminder(session: Session, key: Key, day: date) -> Reminder | None:
    return session.scalar(select(Reminder).filter_by(**key._asdict(), sent_on=day))


def find_reminder_sent_as(session: Session, message_id: int) -> Reminder | None:
    return session.scalar(select(Reminder).join(ReminderMessage).where(ReminderMessage.message_id == message_id))


def get_stopped_keys(session: Session) -> frozenset[Key]:
    """Return the keys of the awaited items whose reminders are stopped."""
    rows = session.scalars(select(StoppedReminder))
    return frozenset(Key(row.subject_type, row.subject_id, row.part) for row in rows)


def list_sent_reminders(session: Session, *, limit: int) -> Sequence[Reminder]:
    """Return the latest reminders, the newest first."""
    newest = select(Reminder).order_by(Reminder.sent_at.desc(), Reminder.id.desc())
    return session.scalars(newest.limit(limit)).all()


def lock_arrivals(session: Session) -> Sequence[Arrival]:
    """List the arrivals not yet e-mailed, oldest first, locked for this transaction."""
    return session.scalars(select(Arrival).order_by(Arrival.id).with_for_update(skip_locked=True)).all()
