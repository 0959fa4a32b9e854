"""Services for meeting plans, yearly duties and calendar feeds."""

import secrets
from dataclasses import asdict, dataclass, replace
from datetime import date, time

from icalendar import Event
from sqlalchemy.exc import IntegrityError
from sqlalchemy.orm import Session

from app.association.accounts.domain.login_limits import hash_token
from app.association.organisation import queries as organisation
from app.association.organisation.queries import settings as settings_queries
from app.association.personal_links.domain import LinkShape
from app.association.personal_links.services import LinkKind
from app.documents.files.services import render_document
from app.documents.kinds import SAMMANTRADESPLAN
from app.documents.word import Rendered, marks
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError
from app.kernel.core.features import Feature
from app.kernel.core.hooks import Hook
from app.kernel.database import audit_log
from app.kernel.text.swedish import capfirst
from app.meetings.agenda import queries as agenda_queries
from app.meetings.agenda import services as agenda_services
from app.meetings.agenda.domain.meeting.hours import Hours
from app.meetings.calendar import documents, queries
from app.meetings.calendar.domain import (
    SEE_PLAN,
    DeadlineKind,
    DutyKind,
    PlanState,
    build_duties,
    compute_deadlines,
    propose_meeting_days,
)
from app.meetings.calendar.models import CalendarFeed, DutyDone, MeetingPlan, PlannedMeeting

_record_audit = audit_log.Recorder("planning")


@dataclass(frozen=True, slots=True)
class DayFacts:
    """When and where one meeting of a plan is to be."""

    held_on: date
    starts_at: time
    ends_at: time
    place: str
    ends_on: date | None = None  # when that is another day


def propose_plan(session: Session, *, actor: Actor | None, body_id: int, year: int) -> MeetingPlan:
    """Create a proposed plan for a year from the meetings of the latest earlier year.

    Meetings already planned in the year are included as they are, and replace the days that would
    have been proposed near them. Without an earlier year nothing is proposed.

    Raises:
        DomainError: ``plan.exists``.
    """
    if queries.find_plan(session, body_id=body_id, year=year) is not None:
        raise DomainError("plan.exists", year=year)
    plan = MeetingPlan(body_id=body_id, year=year, state=PlanState.PROPOSED)
    session.add(plan)
    try:
        session.flush()
    except IntegrityError as error:  # two people at the same moment
        raise DomainError("plan.exists", year=year) from error
    _propose_days(session, plan)
    _record_audit(session, actor, plan, "proposed", f"gjorde ett förslag till sammanträdesplan för {year}")
    return plan


def _propose_days(session: Session, plan: MeetingPlan) -> None:
    """Add the year's existing meetings to the plan, and future days from an earlier year."""
    existing_meetings = queries.list_meetings_in_year(session, body_id=plan.body_id, year=plan.year)
    plan.days += [queries.wrap_as_planned_day(meeting) for meeting in existing_meetings]
    earlier_year = queries.find_previous_meeting_year(session, body_id=plan.body_id, year=plan.year)
    if earlier_year is None:
        return
    earlier_meetings = queries.list_meetings_in_year(session, body_id=plan.body_id, year=earlier_year)
    planned = [day.held_on for day in plan.days]
    days = propose_meeting_days([meeting.held_on for meeting in earlier_meetings], plan.year, planned)
    for day, earlier_day in days.items():
        for meeting in earlier_meetings:
            if meeting.held_on == earlier_day and day >= clock.today():  # nobody meets in the past
                ends_on = meeting.ends_on + (day - earlier_day) if meeting.ends_on else None
                facts = DayFacts(day, meeting.starts_at, meeting.ends_at, meeting.place, ends_on)
                plan.days.append(PlannedMeeting(**asdict(facts)))


def add_day(session: Session, *, actor: Actor | None, plan: MeetingPlan, facts: DayFacts) -> PlannedMeeting:
    """Add a meeting to the plan; in an adopted plan it becomes a meeting at once.

    Raises:
        DomainError: on ``held_on``, ``ends_at``, ``ends_on`` or ``place``.
    """
    facts = _validate_day(plan, facts)
    planned_day = PlannedMeeting(**asdict(facts))
    plan.days.append(planned_day)
    session.flush()
    if plan.state is PlanState.ADOPTED:
        _create_meeting_for_day(session, actor, plan, planned_day)
    text = f"lade till sammanträdet {facts.held_on.isoformat()} i planen"
    _record_audit(session, actor, plan, "day_added", text)
    return planned_day


def import_day(session: Session, *, actor: Actor | None, body_id: int, facts: DayFacts) -> None:
    """Add an imported day to its year's plan, creating the plan if needed; no meeting yet.

    Raises:
        DomainError: as :func:`add_day`.
    """
    year = facts.held_on.year
    plan = queries.find_plan(session, body_id=body_id, year=year) or MeetingPlan(
        body_id=body_id, year=year, state=PlanState.PROPOSED
    )
    plan.days.append(PlannedMeeting(**asdict(_validate_day(plan, facts))))
    session.add(plan)
    _record_audit(session, actor, plan, "day_added", f"importerade sammanträdet {facts.held_on} i planen")


def edit_day(session: Session, *, actor: Actor | None, plan: MeetingPlan, day_id: int, facts: DayFacts) -> None:
    """Change when and where a meeting of the plan is to be, until it has become a meeting.

    Raises:
        DomainError: ``plan.already_meeting``; on ``held_on``, ``ends_at``, ``ends_on`` or
            ``place``.
    """
    planned_day = _get_editable_day(plan, day_id)
    facts = _validate_day(plan, facts, own_id=planned_day.id)
    old_day = planned_day.held_on
    for name, value in asdict(facts).items():
        setattr(planned_day, name, value)
    text = f"ändrade sammanträdet {old_day.isoformat()} i planen"
    _record_audit(session, actor, plan, "day_edited", text, before=old_day.isoformat())


def remove_day(session: Session, *, actor: Actor | None, plan: MeetingPlan, day_id: int) -> None:
    """Take a meeting out of the plan, until it has become one.

    Raises:
        DomainError: ``plan.already_meeting``.
    """
    row = _get_editable_day(plan, day_id)
    plan.days.remove(row)
    text = f"tog bort sammanträdet {row.held_on.isoformat()} ur planen"
    _record_audit(session, actor, plan, "day_removed", text)


def _get_editable_day(plan: MeetingPlan, day_id: int) -> PlannedMeeting:
    """Return a day of the plan; raise DomainError if it has become a meeting."""
    planned_day = queries.get_planned_day(plan, day_id)
    if planned_day.meeting_id is not None:
        raise DomainError("plan.already_meeting")
    return planned_day


def _validate_day(plan: MeetingPlan, facts: DayFacts, own_id: int | None = None) -> DayFacts:
    """Validate a planned day against its plan, and return it cleaned, with its end date."""
    if facts.held_on.year != plan.year:
        raise DomainError("plan.wrong_year", field="held_on", year=plan.year)
    if not facts.place.strip():
        raise DomainError("plan.no_place", field="place")
    hours = Hours.of(facts.held_on, facts.starts_at, facts.ends_at, facts.ends_on)
    if any(hours.overlaps(day.hours) and day.id != own_id for day in plan.days):
        raise DomainError("plan.day_taken", field="held_on")
    return replace(facts, place=facts.place.strip(), ends_on=hours.ends_on)


def adopt_plan(session: Session, *, actor: Actor | None, plan: MeetingPlan) -> int:
    """Adopt the plan, create a meeting for each day, and return how many were created.

    A day on which the body already has a meeting is linked to that one. Safe to run again.

    Raises:
        DomainError: ``plan.empty``.
    """
    if not plan.days:
        raise DomainError("plan.empty")
    created_count = sum(_create_meeting_for_day(session, actor, plan, day) for day in plan.days)
    if plan.state is not PlanState.ADOPTED:
        plan.state, plan.adopted_at = PlanState.ADOPTED, clock.now()
        _record_audit(session, actor, plan, "adopted", f"fastställde sammanträdesplanen för {plan.year}")
    return created_count


def _create_meeting_for_day(session: Session, actor: Actor | None, plan: MeetingPlan, day: PlannedMeeting) -> bool:
    """Link a planned day to an existing or new meeting; return whether one was created."""
    if day.meeting_id is not None:
        return False
    for other in agenda_queries.list_meetings_on_day(session, body_id=plan.body_id, day=day.held_on):
        if other.hours.overlaps(day.hours):
            day.meeting_id = other.id
            return False
    time_and_place = {"place": day.place, **day.hours.as_planned}
    day.meeting = agenda_services.create_meeting(session, actor=actor, body_id=plan.body_id, **time_and_place)
    session.flush()
    return True


def mark_duty(
    session: Session, *, actor: Actor | None, year: int, kind: DutyKind, done_on: date, reference: str
) -> None:
    """Mark a yearly duty as done, with its date and reference (rules F18, F20).

    Raises:
        DomainError: ``duty.future`` on ``done_on``, ``duty.no_reference`` on ``reference``.
    """
    if done_on > clock.today():
        raise DomainError("duty.future", field="done_on")
    if not reference.strip():
        raise DomainError("duty.no_reference", field="reference")
    row = queries.find_duty_done(session, year, kind)
    if row is None:
        row = DutyDone(year=year, kind=kind)
        session.add(row)
    row.done_on, row.reference = done_on, reference.strip()
    heading = next(duty.heading for duty in build_duties(year, {}) if duty.kind is kind).lower()
    _record_audit(session, actor, row, "duty_done", f"registrerade att det är gjort: {heading} ({row.reference})")


def unmark_duty(session: Session, *, actor: Actor | None, year: int, kind: DutyKind) -> None:
    """Undo marking a yearly duty as done; does nothing if it is not marked."""
    row = queries.find_duty_done(session, year, kind)
    if row is None:
        return
    _record_audit(session, actor, row, "duty_undone", "ångrade registreringen av att något är gjort")
    session.delete(row)
    session.flush()


def render_plan(session: Session, *, plan: MeetingPlan) -> Rendered:
    """Render the current plan as a Word document."""
    association = organisation.get_association(session)
    context = documents.build_plan_context(
        plan,
        queries.list_year_days(session, plan, body_id=plan.body_id, year=plan.year),
        settings_queries.get_charter(session),
        association,
        [*queries.list_duties(session, plan.year), *queries.list_own_duties(session, plan.year)],
        today=clock.today(),
    )
    properties = documents.build_plan_properties(plan, association, clock.now())
    return render_document(session, SAMMANTRADESPLAN, context, properties, mark=marks.mark_printout(clock.now()))


_FEED_TOKEN_BYTES = 24

feed_events: Hook[[Session, Actor, date], list[Event]] = Hook()
"""Subscribers return further events for a person's own feed, from a day."""


def list_link_kinds() -> list[LinkKind]:
    shape = LinkShape("/kalender/egen/<token>", key_length=_FEED_TOKEN_BYTES * 4 // 3)
    return [LinkKind(shape, "till kalendern", None, advice="Annars loggar du in och skapar en ny kalenderadress.")]


def create_feed_token(session: Session, *, actor: Actor) -> str:
    """Create and return a new token for the user's calendar feed, revoking the old one.

    Only its hash is stored, so the token can be shown only once.
    """
    token = secrets.token_urlsafe(_FEED_TOKEN_BYTES)
    feed = queries.find_feed(session, actor.person_id)
    if feed is None:
        feed = CalendarFeed(person_id=actor.person_id)
        session.add(feed)
    feed.token_hash, feed.made_at = hash_token(token), clock.now()
    _record_audit(session, actor, feed, "feed_made", "gjorde en ny kalenderadress")
    return token


def remove_feed(session: Session, *, actor: Actor) -> None:
    """Revoke the user's calendar feed, if there is one."""
    feed = queries.find_feed(session, actor.person_id)
    if feed is None:
        return
    _record_audit(session, actor, feed, "feed_removed", "tog bort sin kalenderadress")
    session.delete(feed)
    session.flush()


def describe_deadlines(session: Session, actor: Actor, body_id: int | None, held_on: date) -> str:
    """Name the deadlines that remain before a board meeting, to those who may see the plan."""
    if body_id != organisation.get_board(session).id or not actor.may(SEE_PLAN):
        return ""
    days = {
        deadline.kind: deadline.day for deadline in compute_deadlines(held_on, settings_queries.get_charter(session))
    }
    words = {DeadlineKind.APPLY: "söks senast", DeadlineKind.GROUP: "grupp", DeadlineKind.SUMMONS: "kallelse"}
    if Feature.APPLICATIONS in organisation.get_hidden_features(session):
        words = {DeadlineKind.SUMMONS: "kallelse senast"}
    return capfirst(", ".join(f"{word} {days[kind]}" for kind, word in words.items() if days[kind] >= clock.today()))
