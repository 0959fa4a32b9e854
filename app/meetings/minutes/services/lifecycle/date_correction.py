"""Correct the date of a meeting that has been opened, when it was in fact held on another day than the stored one.

``facts.day_breaks`` are its adjournments to another day, and ``facts.called_off`` is one after which it never resumed.
"""

from datetime import date
from typing import TYPE_CHECKING

from sqlalchemy.orm import Session

from app.association.organisation.queries import seats as seat_queries
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError
from app.meetings.agenda.domain.meeting.hours import Hours
from app.meetings.agenda.services.meeting import planning
from app.meetings.minutes import queries
from app.meetings.minutes.domain.facts import MinutesFacts
from app.meetings.minutes.domain.terms import ATTESTED
from app.meetings.minutes.queries import draft_rows
from app.meetings.minutes.services import access
from app.meetings.minutes.services.attendance import roster
from app.meetings.minutes.services.lifecycle import open_and_close as sitting
from app.meetings.minutes.services.lifecycle import undo_opening

if TYPE_CHECKING:
    from app.meetings.agenda.models import Meeting


def find_obstacle(session: Session, meeting: Meeting) -> DomainError | None:
    """Return why the day cannot be corrected: the minutes are not being written, or a § is locked on its own."""
    if meeting.state in ATTESTED:
        return DomainError("redating.attested")
    if obstacle := undo_opening.find_state_obstacle(meeting):
        return obstacle
    return DomainError("redating.immediate") if queries.list_immediate_versions(session, meeting.id) else None


def correct_day(
    session: Session, *, actor: Actor | None, meeting: Meeting, held_on: date, ends_on: date | None = None
) -> None:
    """Correct the days of an opened meeting. Without a new ``ends_on`` it keeps its length.

    The closing day and the start of the first adjournment move with the first day, while the days that it resumed on
    stay. The attendance list is updated to the seats of the new day. Numbered §§ keep their numbers, so they tie the
    meeting to its year (rule NUM).

    Raises:
        DomainError: from :func:`find_obstacle`; on ``held_on`` or ``ends_on``; ``attendance.still_serves``.
    """
    meeting = access.lock_and_refresh_meeting(session, meeting.id)
    is_moved = held_on != meeting.held_on
    obstacle = find_obstacle(session, meeting) if is_moved else undo_opening.find_state_obstacle(meeting)
    if obstacle:
        raise obstacle
    facts = queries.load_minutes(session, meeting.id)
    hours = _compute_hours(facts, meeting, held_on, ends_on)
    if hours == meeting.hours:
        return
    if not is_moved:  # only the last day changes
        planning.set_days_of_opened(session, actor=actor, meeting=meeting, hours=hours)
        return
    _validate_day(session, facts, held_on)
    has_default_roster = roster.is_roster_untouched(session, meeting, facts)
    first_break = facts.day_breaks[0] if facts.day_breaks else facts.called_off
    with sitting.rewriting_closing(session, meeting) as minutes:  # then updates the sentence on the closing
        shift = held_on - meeting.held_on
        if minutes.closed_on and not facts.day_breaks:
            minutes.closed_on += shift
        for row in draft_rows.list_adjournments(session, meeting.id):
            if row.planned_ends_on:  # the meeting's last day before it was adjourned to another day
                row.planned_ends_on += shift
            if row.starts_on and first_break and first_break.id == row.id:
                row.starts_on += shift
        planning.set_days_of_opened(session, actor=actor, meeting=meeting, hours=hours)
    if has_default_roster:  # nobody has edited the attendance list, so nothing is lost
        roster.rebuild_roster(session, meeting)
    else:
        roster.sync_roster_with_seats(session, actor=actor, meeting=meeting)


def _compute_hours(facts: MinutesFacts, meeting: Meeting, held_on: date, ends_on: date | None) -> Hours:
    """Return the meeting's corrected days and times. The first day must stay before any resumption."""
    shift = held_on - meeting.held_on
    first_break = facts.day_breaks[0] if facts.day_breaks else facts.called_off
    if first_break and first_break.starts_on + shift >= first_break.resumes_on:
        raise DomainError("redating.after_resumption", field="held_on", day=first_break.resumes_on.isoformat())
    if facts.day_breaks:  # the last resumption sets the last day
        return Hours(held_on, meeting.starts_at, meeting.ends_at, meeting.ends_on)
    if meeting.ends_on and ends_on in {None, meeting.ends_on}:
        ends_on = meeting.ends_on + shift
    return Hours.of(held_on, meeting.starts_at, meeting.ends_at, ends_on)


def _validate_day(session: Session, facts: MinutesFacts, held_on: date) -> None:
    if held_on > clock.today():
        raise DomainError("redating.ahead", field="held_on")
    if held_on.year != facts.held_on.year and any(paragraph.numbered for paragraph in facts.paragraphs):
        raise DomainError("redating.other_year", field="held_on", year=facts.held_on.year)
    if facts.attestation_on and facts.attestation_on < held_on:
        raise DomainError("redating.after_attestation", field="held_on", day=facts.attestation_on.isoformat())
    if not seat_queries.list_seats_on(session, body_id=facts.body_id, day=held_on):
        raise DomainError("meeting.no_members_that_day", field="held_on", day=held_on.isoformat())
