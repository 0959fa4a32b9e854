"""A meeting that has already been held, taken straight to its minutes. Nothing is sent."""

from __future__ import annotations

from datetime import time
from typing import TYPE_CHECKING

from sqlalchemy.orm import Session

from app.association.organisation import queries as organisation_queries
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError
from app.meetings.agenda import queries as agenda_queries
from app.meetings.agenda import services as agenda_services
from app.meetings.agenda.domain import MeetingEvent, MeetingState
from app.meetings.agenda.domain.outside import OutsideSending
from app.meetings.minutes.services.session import begin_minutes, close_meeting, refuse_ahead

if TYPE_CHECKING:
    from app.meetings.agenda.models import Meeting


def find_obstacle(session: Session, meeting: Meeting) -> DomainError | None:
    if meeting.hours.begins > clock.now():
        return DomainError("meeting.not_held_yet")
    if not organisation_queries.seats_at(session, body_id=meeting.body_id, day=meeting.held_on):
        return DomainError("meeting.no_members_that_day", day=meeting.held_on.isoformat())
    return None


def record_held_meeting(
    session: Session,
    *,
    actor: Actor | None,
    meeting: Meeting,
    opened_at: time,
    closed_at: time,
    summons: OutsideSending | None = None,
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
    agenda_services.begin_agenda(session, actor=actor, meeting=meeting)
    is_summoned = meeting.state is MeetingState.SUMMONED
    agenda_services.step(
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
    refuse_ahead(session, meeting=meeting)
