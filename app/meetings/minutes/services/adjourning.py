"""Adjourning a meeting to another day."""

from __future__ import annotations

from datetime import date, time
from typing import TYPE_CHECKING

from sqlalchemy.orm import Session

from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError
from app.meetings.agenda.services import resumption
from app.meetings.minutes import queries
from app.meetings.minutes.domain import sittings
from app.meetings.minutes.domain.facts import MinutesFacts
from app.meetings.minutes.models import Adjournment
from app.meetings.minutes.queries import writing
from app.meetings.minutes.services import access
from app.meetings.minutes.services.session import delete_adjournment

if TYPE_CHECKING:
    from app.meetings.agenda.models import Meeting

_MAX_DAYS = 366  # against a mistyped year


def adjourn_to_day(
    session: Session,
    *,
    actor: Actor | None,
    meeting: Meeting,
    first_paragraph_id: int,
    starts_on: date,
    starts_at: time,
    resumes_on: date,
    resumes_at: time,
    tell: bool = False,
    is_known: bool = False,
    replaces_id: int | None = None,
) -> Adjournment:
    """Record that a § and the later ones are dealt with on a later day.

    ``tell`` e-mails a day that lies ahead to those who are called, and ``is_known`` says that they know it
    already. ``replaces_id`` is the adjournment that this one corrects, as it does one at the same §.

    Raises:
        DomainError: on the field that is wrong; ``immediate.would_change``; ``minutes.not_open``.
    """
    meeting = access.lock_and_refresh_meeting(session, meeting.id)
    access.require_writable(session, meeting)
    if not 0 < (resumes_on - starts_on).days <= _MAX_DAYS:
        raise DomainError("break.not_later_day", field="resumes_on")
    for replaced in writing.list_adjournments(session, meeting.id):
        if replaced.resumes_on and (replaced.id == replaces_id or replaced.paragraph_id == first_paragraph_id):
            if replaced.is_known and (replaced.resumes_on, replaced.ends_at) == (resumes_on, resumes_at):
                is_known = True
            delete_adjournment(session, meeting, replaced)
    others = [*writing.list_day_adjournments(session, [meeting.id])]
    adjournment = Adjournment(
        meeting_id=meeting.id,
        paragraph_id=access.get_editable_paragraph(session, meeting, first_paragraph_id).id,
        starts_on=starts_on,
        starts_at=starts_at,
        resumes_on=resumes_on,
        ends_at=resumes_at,
        planned_ends_on=others[0].planned_ends_on if others else meeting.ends_on,
        is_known=is_known,
    )
    session.add(adjournment)
    session.flush()
    _validate(queries.load_minutes(session, meeting.id), adjournment)
    meeting.ends_on = max(row.resumes_on for row in (adjournment, *others) if row.resumes_on)
    if meeting.calendar_sequence:
        meeting.calendar_sequence += 1
    resumed = sittings.format_moment(resumes_on, resumes_at)
    access.audit_roster_change(session, actor, meeting, "adjourned_to_day", f"ajournerade sammanträdet till {resumed}")
    if tell and not is_known and resumes_on >= clock.today():
        resumption.tell_of_resumption(session, actor=actor, meeting=meeting, day=resumes_on, at=resumes_at)
        adjournment.is_known = True
    return adjournment


def _validate(facts: MinutesFacts, adjournment: Adjournment) -> None:
    place = facts.by_id(adjournment.paragraph_id).place
    if place == 1 or sum(each.place == place for each in facts.day_breaks) > 1:
        raise DomainError("break.no_paragraph_before", field="first_paragraph_id")
    if sittings.find_disorder(facts):
        raise DomainError("break.out_of_order", field="starts_at")
    began_on = facts.day_of(place - 1)
    last_day = max(began_on, adjournment.planned_ends_on or began_on)
    if adjournment.starts_on and adjournment.starts_on > last_day:
        raise DomainError("break.not_sitting", field="starts_on", day=last_day.isoformat())
