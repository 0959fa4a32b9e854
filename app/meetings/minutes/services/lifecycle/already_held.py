"""A meeting that has already been held, taken straight to its minutes. Nothing is sent."""

from datetime import time
from typing import TYPE_CHECKING

from sqlalchemy.orm import Session

from app.association.organisation.queries import seats as seat_queries
from app.association.organisation.services.seats import move_seat_start
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError
from app.meetings.agenda import queries as agenda_queries
from app.meetings.agenda import services as agenda_services
from app.meetings.agenda.domain.meeting.states import MeetingEvent, MeetingState
from app.meetings.agenda.domain.summons.sent_elsewhere import OutsideSending
from app.meetings.minutes.services.lifecycle.open_and_close import begin_minutes, close_meeting, refuse_future_closing

if TYPE_CHECKING:
    from app.meetings.agenda.models import Meeting


def find_obstacle(session: Session, meeting: Meeting) -> DomainError | None:
    """Return why the meeting cannot be recorded as held (not begun, no seats), or None."""
    if meeting.hours.begins > clock.now():
        return DomainError("meeting.not_held_yet")
    if not seat_queries.list_seats_on(session, body_id=meeting.body_id, day=meeting.held_on):
        return DomainError("meeting.no_members_that_day", day=meeting.held_on.isoformat())
    return None


def find_first_seats(session: Session, meeting: Meeting) -> list[seat_queries.SeatRow]:
    """Return the seats that begin first, when all the body's seats begin after the meeting."""
    seats = seat_queries.list_body_seats(session, body_id=meeting.body_id)
    first_day = min((seat.valid_from for seat in seats), default=meeting.held_on)
    return [seat for seat in seats if seat.valid_from == first_day > meeting.held_on]


def backdate_seats(session: Session, *, actor: Actor, meeting: Meeting) -> None:
    """Let the body's first seats begin on the day of the meeting."""
    for seat in find_first_seats(session, meeting):
        move_seat_start(session, actor=actor, seat_id=seat.id, day=meeting.held_on)


def record_held_meeting(
    session: Session,
    *,
    actor: Actor | None,
    meeting: Meeting,
    opened_at: time,
    closed_at: time,
    summons: OutsideSending | None = None,
    is_remote: bool | None = None,
) -> None:
    """Open and close the meeting in one step; ``summons`` is how it was summoned, if known.

    Raises:
        DomainError: from :func:`find_obstacle`; on ``sent_on`` or ``closed_at``; when the meeting
            is open already, or cancelled.
    """
    agenda_queries.lock_meeting(session, meeting.id)
    session.refresh(meeting)
    if obstacle := find_obstacle(session, meeting):
        raise obstacle
    if is_remote is not None:
        meeting.is_remote = is_remote
    agenda_services.begin_agenda(session, actor=actor, meeting=meeting)
    is_summoned = meeting.state is MeetingState.SUMMONED
    agenda_services.transition_meeting(
        session,
        actor=actor,
        meeting=meeting,
        event=MeetingEvent.OPEN if is_summoned else MeetingEvent.RECORD_HELD,
        sentence=f"registrerade i efterhand att sammanträdet hölls {meeting.day.text}",
    )
    if summons and not is_summoned:
        agenda_services.record_past_summons(session, actor=actor, meeting=meeting, outside=summons)
    begin_minutes(session, meeting, opened_at)
    closed_on = meeting.hours.other_day
    close_meeting(session, actor=actor, meeting=meeting, closed_at=closed_at, closed_on=closed_on)
    refuse_future_closing(session, meeting=meeting)
