"""Adjourn a meeting to another day, call off its resumption, and undo that.

An ``Adjournment`` points at the first § of the new day. Its ``is_known`` says that the people concerned have been
notified, so that they are not e-mailed twice. ``follow_adjournments`` moves the meeting's last day to the last
resumption. Every adjournment keeps the original last day in ``planned_ends_on``, so that it can be restored.
"""

from collections.abc import Sequence
from datetime import date, time
from typing import TYPE_CHECKING

from sqlalchemy.orm import Session

from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError
from app.meetings.agenda.domain.meeting.change_notices import Resumption
from app.meetings.agenda.services.meeting import resumption
from app.meetings.minutes import queries
from app.meetings.minutes.domain.decision.outcomes import list_decided
from app.meetings.minutes.domain.decision.standard_clauses import RETURNS
from app.meetings.minutes.domain.facts import MinutesFacts, ParagraphFacts
from app.meetings.minutes.domain.lifecycle import adjournment_days
from app.meetings.minutes.domain.terms import Outcome
from app.meetings.minutes.models import Adjournment
from app.meetings.minutes.queries import draft_rows
from app.meetings.minutes.services import access
from app.meetings.minutes.services.lifecycle import lost_quorum
from app.meetings.minutes.services.lifecycle.breaks import delete_adjournment, follow_adjournments
from app.meetings.minutes.services.lifecycle.open_and_close import end_at_adjournment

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

    ``tell`` e-mails the new day to the people concerned, unless it has passed or ``is_known`` says that they know it.
    The adjournment ``replaces_id``, and any other at the same §, is replaced.

    Raises:
        DomainError: on the field that is wrong; ``immediate.would_change``; ``minutes.not_open``.
    """
    meeting = access.lock_and_refresh_meeting(session, meeting.id)
    access.require_writable(session, meeting)
    if draft_rows.find_called_off(session, meeting.id):
        raise DomainError("break.called_off")
    if not 0 < (resumes_on - starts_on).days <= _MAX_DAYS:
        raise DomainError("break.not_later_day", field="resumes_on")
    for replaced in draft_rows.list_adjournments(session, meeting.id):
        if replaced.resumes_on and (replaced.id == replaces_id or replaced.paragraph_id == first_paragraph_id):
            has_same_time = (replaced.resumes_on, replaced.ends_at) == (resumes_on, resumes_at)
            # Saving the same adjournment again must not e-mail people again.
            if replaced.is_known and has_same_time and replaced.paragraph_id == first_paragraph_id:
                is_known = True
            delete_adjournment(session, meeting, replaced)
    others = [*draft_rows.list_day_adjournments(session, [meeting.id])]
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
    follow_adjournments(session, actor, meeting, adjournment.planned_ends_on)
    resumed = adjournment_days.format_moment(resumes_on, resumes_at)
    access.audit_roster_change(session, actor, meeting, "adjourned_to_day", f"ajournerade sammanträdet till {resumed}")
    _announce(session, actor, meeting, adjournment, tell=tell)
    return adjournment


def call_off_resumption(
    session: Session,
    *,
    actor: Actor | None,
    meeting: Meeting,
    tell: bool = False,
    is_known: bool = False,
    nothing_decided: bool = False,
) -> None:
    """Record that the meeting does not resume after its last adjournment, so that the later §§ stay untreated.

    Called again, it only notifies people. ``tell`` and ``is_known`` are as in :func:`adjourn_to_day`.
    ``nothing_decided`` is the office's confirmation that the decisions in those §§ were never made.

    Raises:
        DomainError: ``break.none_to_call_off``; ``break.has_postponed``; on ``nothing_decided``;
            ``minutes.not_open``; when one of those §§ is locked.
    """
    meeting = access.lock_and_refresh_meeting(session, meeting.id)
    adjournment = draft_rows.find_called_off(session, meeting.id)
    if adjournment is None:
        adjournment = _call_off_last(session, actor, meeting, nothing_decided=nothing_decided)
    adjournment.is_known = adjournment.is_known or is_known
    _announce(session, actor, meeting, adjournment, tell=tell)


def _call_off_last(session: Session, actor: Actor | None, meeting: Meeting, *, nothing_decided: bool) -> Adjournment:
    access.require_writable(session, meeting)
    rows = draft_rows.list_day_adjournments(session, [meeting.id])
    if not rows:
        raise DomainError("break.none_to_call_off")
    adjournment = rows[-1]
    paragraphs = _list_paragraphs_after(session, adjournment)
    for paragraph in paragraphs:
        if paragraph.outcome in RETURNS:  # tabled or referred back, which undo_call_off could not restore
            raise DomainError("break.has_postponed", heading=paragraph.heading)
    if not nothing_decided and list_decided(queries.load_minutes(session, meeting.id), paragraphs[0].place):
        raise DomainError("break.has_decisions", field="nothing_decided")
    for paragraph in paragraphs:
        # A § that was never dealt with is not attested immediately (``at_once``).
        access.get_editable_paragraph(session, meeting, paragraph.id).at_once = False
        if paragraph.outcome is not Outcome.WITHDRAWN:
            lost_quorum.set_untreated(session, meeting, paragraph.id, is_untreated=True)
    end_at_adjournment(session, meeting, adjournment)
    _set_called_off(session, actor, meeting, adjournment, is_called_off=True)
    return adjournment


def undo_call_off(session: Session, *, actor: Actor | None, meeting: Meeting) -> None:
    """Let the adjournment stand again, and give the §§ after it their decisions back.

    Raises:
        DomainError: ``minutes.not_open``.
    """
    meeting = access.lock_and_refresh_meeting(session, meeting.id)
    access.require_writable(session, meeting)
    adjournment = draft_rows.find_called_off(session, meeting.id)
    if adjournment is None:
        return
    for paragraph in _list_paragraphs_after(session, adjournment):
        if paragraph.outcome is Outcome.UNTREATED:
            lost_quorum.set_untreated(session, meeting, paragraph.id, is_untreated=False)
    _set_called_off(session, actor, meeting, adjournment, is_called_off=False)


def _set_called_off(
    session: Session, actor: Actor | None, meeting: Meeting, adjournment: Adjournment, *, is_called_off: bool
) -> None:
    adjournment.is_called_off = is_called_off
    adjournment.is_known = False
    session.flush()
    follow_adjournments(session, actor, meeting, adjournment.planned_ends_on)
    action = "resumption_off" if is_called_off else "resumption_on"
    verb = "registrerade" if is_called_off else "ångrade registreringen av"
    access.audit_roster_change(session, actor, meeting, action, f"{verb} att sammanträdet inte återupptas")


def _list_paragraphs_after(session: Session, adjournment: Adjournment) -> Sequence[ParagraphFacts]:
    """List the §§ from the new day's first § on."""
    facts = queries.load_minutes(session, adjournment.meeting_id)
    return facts.paragraphs[facts.by_id(adjournment.paragraph_id).place - 1 :]


def _announce(session: Session, actor: Actor | None, meeting: Meeting, adjournment: Adjournment, *, tell: bool) -> None:
    """Announce a resumption, or that it is called off, unless its day has passed. ``tell`` asks for e-mail."""
    if adjournment.resumes_on is None or adjournment.resumes_on < clock.today():
        return
    remaining = _list_paragraphs_after(session, adjournment)
    item_ids = frozenset(paragraph.agenda_item_id for paragraph in remaining if paragraph.agenda_item_id)
    days = [other.resumes_on for other in draft_rows.list_day_adjournments(session, [meeting.id])]
    earlier_days = [day for day in days if day and day < adjournment.resumes_on]
    news = Resumption(
        adjournment.resumes_on,
        adjournment.ends_at,
        item_ids,
        adjournment.is_called_off,
        is_emailed=tell and not adjournment.is_known,
        day_number=len(earlier_days) + 2,  # the first resumption is day 2
    )
    resumption.announce_resumption(session, actor=actor, meeting=meeting, resumption=news)
    adjournment.is_known = adjournment.is_known or tell


def _validate(facts: MinutesFacts, adjournment: Adjournment) -> None:
    """Check that a § comes before the break, that the breaks are in order, and that the meeting sat on its day."""
    place = facts.by_id(adjournment.paragraph_id).place
    breaks_here = [day_break for day_break in facts.day_breaks if day_break.place == place]  # including this one
    if place == 1 or len(breaks_here) > 1:
        raise DomainError("break.no_paragraph_before", field="first_paragraph_id")
    if adjournment_days.find_disorder(facts):
        raise DomainError("break.out_of_order", field="starts_at")
    began_on = facts.day_of(place - 1)
    last_day = max(began_on, adjournment.planned_ends_on or began_on)
    if adjournment.starts_on and adjournment.starts_on > last_day:
        raise DomainError("break.not_sitting", field="starts_on", day=last_day.isoformat())
