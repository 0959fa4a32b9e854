"""Queries about reminders and arrivals."""

from collections.abc import Sequence
from datetime import date

from sqlalchemy import func, select
from sqlalchemy.orm import Session

from app.association.reminders.models import Arrival, Reminder, StoppedReminder

Key = tuple[str, int]
"""What is awaited: its table and its id."""


def map_last_reminder_days(session: Session) -> dict[Key, date]:
    """Return the day of the latest reminder about each thing."""
    rows = session.execute(
        select(Reminder.subject_type, Reminder.subject_id, func.max(Reminder.sent_on)).group_by(
            Reminder.subject_type, Reminder.subject_id
        )
    )
    return {(table, row_id): day for table, row_id, day in rows}


def get_stopped_keys(session: Session) -> frozenset[Key]:
    """Return the keys of the awaited items whose reminders are stopped."""
    rows = session.execute(select(StoppedReminder.subject_type, StoppedReminder.subject_id))
    return frozenset((table, row_id) for table, row_id in rows)


def list_sent_reminders(session: Session, *, limit: int) -> Sequence[Reminder]:
    """Return the latest reminders, the newest first."""
    newest = select(Reminder).order_by(Reminder.sent_at.desc(), Reminder.id.desc())
    return session.scalars(newest.limit(limit)).all()


def lock_arrivals(session: Session) -> Sequence[Arrival]:
    """List the arrivals not yet e-mailed, oldest first, locked for this transaction."""
    return session.scalars(
        select(Arrival).order_by(Arrival.id).with_for_update(skip_locked=True)
    ).all()
