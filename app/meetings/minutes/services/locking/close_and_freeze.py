"""Closing the meeting and locking its minutes in one step."""

from datetime import date, time
from typing import TYPE_CHECKING

from sqlalchemy.orm import Session

from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError
from app.meetings.minutes import queries
from app.meetings.minutes.services import access
from app.meetings.minutes.services.lifecycle.open_and_close import close_meeting, refuse_future_closing, set_times
from app.meetings.minutes.services.locking import minutes_lock

if TYPE_CHECKING:
    from app.meetings.agenda.models import Meeting


def close_and_freeze(
    session: Session,
    *,
    actor: Actor,
    meeting: Meeting,
    closed_at: time,
    closed_on: date | None,
    version: str | None,
    without_unsaved: bool,
    without_left_out: bool,
    opened_at: time | None = None,
) -> None:
    """Close the meeting and freeze its minutes; if either is refused, it stays open."""
    meeting = access.lock_and_refresh_meeting(session, meeting.id)
    if queries.find_current_version(session, meeting.id) is not None:
        return  # a second click
    # Compared before the closing, which adds its time to the text that was read.
    facts = queries.load_minutes(session, meeting.id)
    if version is not None and version != minutes_lock.compute_fingerprint(session, facts):
        raise DomainError("freeze.changed")
    close_meeting(session, actor=actor, meeting=meeting, closed_at=closed_at, closed_on=closed_on, opened_at=opened_at)
    refuse_future_closing(session, meeting=meeting)
    minutes_lock.freeze_minutes(
        session, actor=actor, meeting=meeting, without_unsaved=without_unsaved, without_left_out=without_left_out
    )


def correct_opening(session: Session, *, actor: Actor, meeting: Meeting, opened_at: time) -> None:
    """Store the start that was typed for a lock that was refused. The meeting stays open."""
    meeting = access.lock_and_refresh_meeting(session, meeting.id)
    facts = queries.load_minutes(session, meeting.id)
    if facts.writable and facts.closed_at is None and opened_at != facts.hours.starts_at:
        place = access.require_writable(session, meeting).place
        set_times(session, actor=actor, meeting=meeting, opened_at=opened_at, closed_at=None, place=place)
