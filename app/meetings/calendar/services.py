"""Services for meeting plans, yearly duties and calendar feeds."""

import secrets
from dataclasses import asdict, dataclass, replace
from datetime import date, time

from sqlalchemy.exc import IntegrityError
from sqlalchemy.orm import Session

from app.association.accounts.domain import hash_token
from app.association.organisation import queries as organisation
from app.documents.files.services import render_document
from app.documents.kinds import SAMMANTRADESPLAN
from app.documents.word import Rendered
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError
from app.kernel.database import audit_log
from app.meetings.agenda import queries as agenda_queries
from app.meetings.agenda import services as agenda_services
from app.meetings.agenda.domain import Hours
from app.meetings.calendar import documents, queries
from app.meetings.calendar.domain import DutyKind, PlanState, duties, proposed_days
from app.meetings.calendar.models import CalendarFeed, DutyDone, MeetingPlan, PlannedMeeting

_note = audit_log.Recorder("planning")


@dataclass(frozen=True, slots=True)
class DayFacts:
    """When and where one meeting of a plan is to be."""

    held_on: date
    starts_at: time
    ends_at: time
    place: str
    ends_on: date | None = None  # when that is another day


def propose(session: Session, *, actor: Actor | None, body_id: int, year: int) -> MeetingPlan:
    """Create a proposed plan for a year from the meetings of the latest earlier year.

    Meetings already planned in the year are included as they are, and replace the days that would
    have been proposed near them. Without an earlier year nothing is proposed.

    Raises:
        DomainError: ``plan.exists``.
    """
    if queries.plan(session, body_id=body_id, year=year) is not None:
        raise DomainError("plan.exists", year=year)
    plan = MeetingPlan(body_id=body_id, year=year, state=PlanState.PROPOSED)
    session.add(plan)
    try:
        session.flush()
    except IntegrityError as error:  # two people at the same moment
        raise DomainError("plan.exists", year=year) from error
    _propose_days(session, plan)
    _note(session, actor, plan, "proposed", f"gjorde ett förslag till sammanträdesplan för {year}")
    return plan


def _propose_days(session: Session, plan: MeetingPlan) -> None:
    present = queries.meetings_in(session, body_id=plan.body_id, year=plan.year)
    plan.days += [queries.as_planned(one) for one in present]
    year = queries.last_before(session, body_id=plan.body_id, year=plan.year)
    if year is None:
        return
    earlier = queries.meetings_in(session, body_id=plan.body_id, year=year)
    planned = [day.held_on for day in plan.days]
    days = proposed_days([one.held_on for one in earlier], plan.year, planned)
    for day, before in days.items():
        for one in earlier:
            if one.held_on == before and day >= clock.today():  # nobody meets in the past
                ends_on = one.ends_on + (day - before) if one.ends_on else None
                facts = DayFacts(day, one.starts_at, one.ends_at, one.place, ends_on)
                plan.days.append(PlannedMeeting(**asdict(facts)))


def add_day(
    session: Session, *, actor: Actor | None, plan: MeetingPlan, facts: DayFacts
) -> PlannedMeeting:
    """Add a meeting to the plan; in an adopted plan it becomes a meeting at once.

    Raises:
        DomainError: on ``held_on``, ``ends_at``, ``ends_on`` or ``place``.
    """
    facts = _checked(plan, facts)
    made = PlannedMeeting(**asdict(facts))
    plan.days.append(made)
    session.flush()
    if plan.state is PlanState.ADOPTED:
        _make_meeting(session, actor, plan, made)
    text = f"lade till sammanträdet {facts.held_on.isoformat()} i planen"
    _note(session, actor, plan, "day_added", text)
    return made


def bring_day(session: Session, *, actor: Actor | None, body_id: int, facts: DayFacts) -> None:
    """Add an imported day to its year's plan, creating the plan if needed; no meeting yet.

    Raises:
        DomainError: as :func:`add_day`.
    """
    year = facts.held_on.year
    plan = queries.plan(session, body_id=body_id, year=year) or MeetingPlan(
        body_id=body_id, year=year, state=PlanState.PROPOSED
    )
    plan.days.append(PlannedMeeting(**asdict(_checked(plan, facts))))
    session.add(plan)
    _note(session, actor, plan, "day_added", f"importerade sammanträdet {facts.held_on} i planen")


def edit_day(
    session: Session, *, actor: Actor | None, plan: MeetingPlan, day_id: int, facts: DayFacts
) -> None:
    """Change when and where a meeting of the plan is to be, until it has become a meeting.

    Raises:
        DomainError: ``plan.already_meeting``; on ``held_on``, ``ends_at``, ``ends_on`` or
            ``place``.
    """
    row = _changeable(plan, day_id)
    facts = _checked(plan, facts, own_id=row.id)
    before = row.held_on
    for name, value in asdict(facts).items():
        setattr(row, name, value)
    text = f"ändrade sammanträdet {before.isoformat()} i planen"
    _note(session, actor, plan, "day_edited", text, before=before.isoformat())


def remove_day(session: Session, *, actor: Actor | None, plan: MeetingPlan, day_id: int) -> None:
    """Take a meeting out of the plan, until it has become one.

    Raises:
        DomainError: ``plan.already_meeting``.
    """
    row = _changeable(plan, day_id)
    plan.days.remove(row)
    text = f"tog bort sammanträdet {row.held_on.isoformat()} ur planen"
    _note(session, actor, plan, "day_removed", text)


def _changeable(plan: MeetingPlan, day_id: int) -> PlannedMeeting:
    row = queries.planned(plan, day_id)
    if row.meeting_id is not None:
        raise DomainError("plan.already_meeting")
    return row


def _checked(plan: MeetingPlan, facts: DayFacts, own_id: int | None = None) -> DayFacts:
    """Validate a planned day against its plan, and return it cleaned, with its end date."""
    if facts.held_on.year != plan.year:
        raise DomainError("plan.wrong_year", field="held_on", year=plan.year)
    if not facts.place.strip():
        raise DomainError("plan.no_place", field="place")
    hours = Hours.of(facts.held_on, facts.starts_at, facts.ends_at, facts.ends_on)
    if any(hours.overlaps(day.hours) and day.id != own_id for day in plan.days):
        raise DomainError("plan.day_taken", field="held_on")
    return replace(facts, place=facts.place.strip(), ends_on=hours.ends_on)


def adopt(session: Session, *, actor: Actor | None, plan: MeetingPlan) -> int:
    """Adopt the plan, create a meeting for each day, and return how many were created.

    A day on which the body already has a meeting is linked to that one. Safe to run again.

    Raises:
        DomainError: ``plan.empty``.
    """
    if not plan.days:
        raise DomainError("plan.empty")
    made = sum(_make_meeting(session, actor, plan, day) for day in plan.days)
    if plan.state is not PlanState.ADOPTED:
        plan.state, plan.adopted_at = PlanState.ADOPTED, clock.now()
        _note(session, actor, plan, "adopted", f"fastställde sammanträdesplanen för {plan.year}")
    return made


def _make_meeting(
    session: Session, actor: Actor | None, plan: MeetingPlan, day: PlannedMeeting
) -> bool:
    """Link a planned day to an existing or new meeting; return whether one was created."""
    if day.meeting_id is not None:
        return False
    for other in agenda_queries.meetings_that_day(session, body_id=plan.body_id, day=day.held_on):
        if other.hours.overlaps(day.hours):
            day.meeting_id = other.id
            return False
    where = {"place": day.place, **asdict(day.hours)}
    meeting = agenda_services.create_meeting(session, actor=actor, body_id=plan.body_id, **where)
    day.meeting = meeting
    session.flush()
    return True


def mark_duty(
    session: Session,
    *,
    actor: Actor | None,
    year: int,
    kind: DutyKind,
    done_on: date,
    reference: str,
) -> None:
    """Mark a yearly duty as done, with its date and reference (rules F18, F20).

    Raises:
        DomainError: ``duty.future`` on ``done_on``, ``duty.no_reference`` on ``reference``.
    """
    if done_on > clock.today():
        raise DomainError("duty.future", field="done_on")
    if not reference.strip():
        raise DomainError("duty.no_reference", field="reference")
    row = queries.duty_row(session, year, kind)
    if row is None:
        row = DutyDone(year=year, kind=kind)
        session.add(row)
    row.done_on, row.reference = done_on, reference.strip()
    what = next(one.heading for one in duties(year, {}) if one.kind is kind).lower()
    _note(
        session, actor, row, "duty_done", f"registrerade att det är gjort: {what} ({row.reference})"
    )


def unmark_duty(session: Session, *, actor: Actor | None, year: int, kind: DutyKind) -> None:
    """Undo marking a yearly duty as done; does nothing if it is not marked."""
    row = queries.duty_row(session, year, kind)
    if row is None:
        return
    _note(session, actor, row, "duty_undone", "ångrade registreringen av att något är gjort")
    session.delete(row)
    session.flush()


def render_plan(session: Session, *, plan: MeetingPlan) -> Rendered:
    """Render the current plan as a Word document."""
    head = organisation.get_association(session)
    context = documents.plan_context(
        plan,
        queries.days(session, plan, body_id=plan.body_id, year=plan.year),
        organisation.get_charter(session),
        head,
        queries.asked(session, plan.year),
        today=clock.today(),
    )
    return render_document(
        session, SAMMANTRADESPLAN, context, documents.plan_properties(plan, head, clock.now())
    )


_BYTES = 24


def make_feed(session: Session, *, actor: Actor) -> str:
    """Create and return a new token for the user's calendar feed, revoking the old one.

    Only its hash is stored, so the token can be shown only once.
    """
    token = secrets.token_urlsafe(_BYTES)
    feed = queries.feed_of(session, actor.person_id)
    if feed is None:
        feed = CalendarFeed(person_id=actor.person_id)
        session.add(feed)
    feed.token_hash, feed.made_at = hash_token(token), clock.now()
    _note(session, actor, feed, "feed_made", "gjorde en ny kalenderadress")
    return token


def remove_feed(session: Session, *, actor: Actor) -> None:
    """Revoke the user's calendar feed, if there is one."""
    feed = queries.feed_of(session, actor.person_id)
    if feed is None:
        return
    _note(session, actor, feed, "feed_removed", "tog bort sin kalenderadress")
    session.delete(feed)
    session.flush()
