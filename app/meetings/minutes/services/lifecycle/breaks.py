"""Records a break in a meeting (ajournering) in the minutes, and removes adjournments of both kinds.

The other kind is an adjournment to another day. It has ``resumes_on``, and ``adjournment_days`` records it.
"""

from datetime import date, time
from typing import TYPE_CHECKING

from sqlalchemy.orm import Session

from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError, NotFound
from app.kernel.text.swedish import format_time
from app.meetings.agenda.domain.meeting.change_notices import Resumption
from app.meetings.agenda.services.items.agenda import syncing_previous_minutes
from app.meetings.agenda.services.meeting.planning import advance_calendar_sequence
from app.meetings.agenda.services.meeting.resumption import announce_resumption
from app.meetings.minutes.domain.facts import Break
from app.meetings.minutes.domain.lifecycle import adjournment_days, breaks
from app.meetings.minutes.models import Adjournment, Minutes
from app.meetings.minutes.queries import draft_rows
from app.meetings.minutes.services.access import (
    audit_roster_change,
    get_editable_paragraph,
    record_audit,
    require_writable,
)

if TYPE_CHECKING:
    from app.meetings.agenda.models import Meeting


def adjourn(
    session: Session, *, actor: Actor | None, meeting: Meeting, paragraph_id: int, starts_at: time, ends_at: time
) -> Adjournment:
    """Record at a § that the meeting was adjourned from one time to another.

    Raises:
        DomainError: ``break.backwards``, ``break.before_opening``, ``break.after_closing`` or
            ``break.overlaps`` on the field that is wrong; ``minutes.not_open``.
    """
    minutes = require_writable(session, meeting)
    paragraph = get_editable_paragraph(session, meeting, paragraph_id)
    adjournment = Adjournment(meeting_id=meeting.id, paragraph_id=paragraph.id, starts_at=starts_at, ends_at=ends_at)
    _validate_adjournment(session, meeting, minutes, adjournment)
    session.add(adjournment)
    record_audit(session, actor, paragraph, "adjourned", f"antecknade ajourneringen {_format_adjournment(adjournment)}")
    return adjournment


def _validate_adjournment(session: Session, meeting: Meeting, minutes: Minutes, adjournment: Adjournment) -> None:
    existing = draft_rows.list_adjournments(session, minutes.meeting_id)
    error_code = breaks.check_break(
        meeting.hours.with_actual_times(minutes.opened_at, minutes.closed_at, minutes.closed_on),
        _to_break(adjournment),
        ended=minutes.closed_at is not None,
        others=[_to_break(other) for other in existing],
    )
    if error_code:
        raise DomainError(
            error_code,
            field="starts_at" if error_code in {"break.before_opening", "break.overlaps"} else "ends_at",
            opened=format_time(minutes.opened_at) if minutes.opened_at else "",
            closed=format_time(minutes.closed_at) if minutes.closed_at else "",
        )


def _to_break(row: Adjournment) -> Break:
    return Break(id=0, place=0, starts_at=row.starts_at, ends_at=row.ends_at)  # only the times are needed here


def _format_adjournment(row: Adjournment) -> str:
    return breaks.format_break(_to_break(row))


def remove_adjournment(session: Session, *, actor: Actor | None, meeting: Meeting, adjournment_id: int) -> None:
    """Take an adjournment out of the minutes, and e-mail the summoned if they expect a coming resumption.

    Raises:
        NotFound: when it is another meeting's.
        DomainError: ``minutes.not_open``.
    """
    require_writable(session, meeting)
    adjournment = session.get(Adjournment, adjournment_id)
    if adjournment is None or adjournment.meeting_id != meeting.id:
        raise NotFound
    paragraph = get_editable_paragraph(session, meeting, adjournment.paragraph_id)
    day_adjournments = draft_rows.list_day_adjournments(session, [meeting.id])
    delete_adjournment(session, meeting, adjournment)
    if adjournment.resumes_on:
        sentence = (
            f"tog bort ajourneringen till {adjournment_days.format_moment(adjournment.resumes_on, adjournment.ends_at)}"
        )
        audit_roster_change(session, actor, meeting, "day_break_removed", sentence)
        if adjournment.is_expected and adjournment.resumes_on > clock.today():
            number = day_adjournments.index(adjournment) + 2  # the first resumption is day 2
            moment = (adjournment.resumes_on, adjournment.ends_at)
            news = Resumption(*moment, item_ids=frozenset(), is_called_off=True, is_emailed=True, day_number=number)
            announce_resumption(session, actor=actor, meeting=meeting, resumption=news)
    else:
        sentence = f"tog bort ajourneringen {_format_adjournment(adjournment)}"
        record_audit(session, actor, paragraph, "break_removed", sentence)


def delete_adjournment(session: Session, meeting: Meeting, adjournment: Adjournment) -> None:
    """Delete an adjournment. If it was to another day, update the day on which the meeting ends."""
    session.delete(adjournment)
    session.flush()
    if adjournment.resumes_on:
        follow_adjournments(session, None, meeting, adjournment.planned_ends_on)


def follow_adjournments(session: Session, actor: Actor | None, meeting: Meeting, planned_ends_on: date | None) -> None:
    """Make the meeting end on the day of its last resumption, or on ``planned_ends_on`` if there is none."""
    rows = draft_rows.list_day_adjournments(session, [meeting.id])
    # Other meetings' items on "the previous minutes" name this meeting, so they may need updating.
    with syncing_previous_minutes(session, actor=actor, body_id=meeting.body_id):
        meeting.ends_on = rows[-1].resumes_on if rows else planned_ends_on
        meeting.resumes_at = rows[-1].ends_at if rows else None
        advance_calendar_sequence(session, meeting)  # so that calendars accept the changed event
