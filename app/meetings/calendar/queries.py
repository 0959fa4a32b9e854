"""Queries on meeting plans, yearly duties and calendar feeds, in deterministic order."""

from collections.abc import Sequence
from datetime import date, datetime
from typing import NamedTuple

from sqlalchemy import func, select
from sqlalchemy.orm import Session, joinedload, selectinload

from app.association.accounts.domain.login_limits import hash_token
from app.association.accounts.models import User
from app.association.organisation.domain.bodies import BodyKind
from app.kernel.core import clock
from app.kernel.core.actor import Actor, is_office
from app.kernel.core.hooks import QuestionHook
from app.kernel.database import db, memo
from app.kernel.database.audit_log import AuditEntry
from app.kernel.database.prepared_statements import Statement, prepared
from app.meetings.agenda import queries as agenda_queries
from app.meetings.agenda.domain.meeting.states import UNSENT, MeetingState
from app.meetings.agenda.models import Meeting
from app.meetings.calendar.domain import Duty, DutyKind, DutyOccurrence, build_duties
from app.meetings.calendar.models import CalendarFeed, DutyDone, MeetingPlan, PlannedMeeting

own_duties: QuestionHook[[Session, int], list[DutyOccurrence]] = QuestionHook()
"""Answers with the office's own duties that fall due in a year."""


def list_own_duties(session: Session, year: int) -> list[DutyOccurrence]:
    return own_duties(session, year)


def find_plan(session: Session, *, body_id: int, year: int) -> MeetingPlan | None:
    """Return a body's plan of a year with its days and their meetings, or None."""
    return session.scalar(
        select(MeetingPlan)
        .where(MeetingPlan.body_id == body_id, MeetingPlan.year == year)
        .options(joinedload(MeetingPlan.body), selectinload(MeetingPlan.days).joinedload(PlannedMeeting.meeting))
    )


def wrap_as_planned_day(meeting: Meeting) -> PlannedMeeting:
    """Wrap a meeting outside the plan as a PlannedMeeting; nothing is stored."""
    return PlannedMeeting(meeting=meeting, place=meeting.place, **meeting.hours.as_planned)


def list_year_days(session: Session, plan: MeetingPlan | None, *, body_id: int, year: int) -> list[PlannedMeeting]:
    """Return a body's meeting days in a year: the plan's, and meetings outside the plan."""
    year_days = list(plan.days) if plan else []
    planned_meeting_ids = {day.meeting_id for day in year_days}
    year_meetings = list_meetings_in_year(session, body_id=body_id, year=year)
    year_days += [wrap_as_planned_day(meeting) for meeting in year_meetings if meeting.id not in planned_meeting_ids]
    return sorted(year_days, key=lambda day: day.hours.begins)


def list_proposed_days(session: Session, since: date) -> Sequence[PlannedMeeting]:
    """Return the plans' days that have not become meetings, from a day on."""
    is_proposed = PlannedMeeting.meeting_id.is_(None) & (PlannedMeeting.held_on >= since)
    return session.scalars(select(PlannedMeeting).where(is_proposed).order_by("held_on")).all()


def get_planned_day(plan: MeetingPlan, day_id: int) -> PlannedMeeting:
    """Return one day of a plan; raises NotFound for another plan's."""
    return db.or_404(next((day for day in plan.days if day.id == day_id), None))


def list_dates_with_meetings(session: Session, day_ids: Sequence[int]) -> Sequence[date]:
    """Return the dates of the given planned days that have become meetings."""
    has_meeting = PlannedMeeting.id.in_(day_ids) & PlannedMeeting.meeting_id.is_not(None)
    return session.scalars(select(PlannedMeeting.held_on).where(has_meeting).order_by("held_on")).all()


def find_next_unadopted_day(session: Session, today: date) -> date | None:
    """Return the next day in a plan that is not adopted, and so is not yet a meeting."""
    return _read_key_days(session, today).next_unadopted_on


class _KeyDays(NamedTuple):
    """Read together, since Översikt asks for both."""

    first_entry_at: datetime | None
    next_unadopted_on: date | None


def _read_key_days(session: Session, today: date) -> _KeyDays:
    statement = _select_key_days(today=today)
    return memo.memoize(session, f"key days {today}", lambda: _KeyDays(*db.fetch_rows(session, statement).one()))


@prepared
def _select_key_days(*, today: date) -> Statement:
    is_proposed = MeetingPlan.adopted_at.is_(None) & PlannedMeeting.meeting_id.is_(None)
    planned = select(func.min(PlannedMeeting.held_on)).join(MeetingPlan)
    unadopted = planned.where(is_proposed, PlannedMeeting.held_on >= today)
    return select(select(func.min(AuditEntry.at)).scalar_subquery(), unadopted.scalar_subquery())


def find_last_planned_year(session: Session) -> int | None:
    """Return the year of the plan that most recently had a day added, or None."""
    years = select(MeetingPlan.year).join(MeetingPlan.days)
    return session.scalar(years.order_by(PlannedMeeting.id.desc()).limit(1))


def list_meetings_in_year(session: Session, *, body_id: int, year: int) -> Sequence[Meeting]:
    """Return the meetings of a body in a year, the first one first; cancelled ones left out."""
    in_year = Meeting.held_on.between(date(year, 1, 1), date(year, 12, 31))
    not_cancelled = Meeting.state != MeetingState.CANCELLED
    return agenda_queries.list_meetings_where(session, Meeting.body_id == body_id, in_year, not_cancelled)


def find_previous_meeting_year(session: Session, *, body_id: int, year: int) -> int | None:
    """Return the latest year before a year in which a body met, or None."""
    day = session.scalar(
        select(func.max(Meeting.held_on)).where(Meeting.body_id == body_id, Meeting.held_on < date(year, 1, 1))
    )
    return day.year if day else None


def list_duties(session: Session, *years: int) -> tuple[Duty, ...]:
    """Return the duties of the given years, with the date and reference of those done."""
    done: dict[int, dict[DutyKind, tuple[date, str]]] = {year: {} for year in years}
    for row in db.fetch_rows(session, _select_duties_done(years=years)):
        done[row.year][row.kind] = row.done_on, row.reference
    return tuple(duty for year in years for duty in build_duties(year, done[year], get_start_date(session)))


@prepared
def _select_duties_done(*, years: tuple[int, ...]) -> Statement:
    columns = DutyDone.year, DutyDone.kind, DutyDone.done_on, DutyDone.reference
    return select(*columns).where(DutyDone.year.in_(years))


def get_start_date(session: Session) -> date:
    """Return the day that the association started using Klubba: its first audit entry."""
    first_entry_at = _read_key_days(session, clock.today()).first_entry_at
    return clock.local_date(first_entry_at) if first_entry_at else date.min


def find_duty_done(session: Session, year: int, kind: DutyKind) -> DutyDone | None:
    return session.scalar(select(DutyDone).where(DutyDone.year == year, DutyDone.kind == kind))


def find_feed(session: Session, person_id: int) -> CalendarFeed | None:
    return session.scalar(select(CalendarFeed).where(CalendarFeed.person_id == person_id))


def get_feed_owner_id(session: Session, token: str) -> int:
    """Return the id of the person that a calendar token belongs to; raises NotFound.

    A feed stops working when the login is closed.
    """
    return db.or_404(
        session.scalar(
            select(CalendarFeed.person_id)
            .join(User, User.person_id == CalendarFeed.person_id)
            .where(CalendarFeed.token_hash == hash_token(token), User.closed_at.is_(None))
        )
    )


def list_feed_meetings(session: Session, actor: Actor, since: date) -> Sequence[Meeting]:
    """Return the meetings of the user's bodies from a day on; all for the office."""
    body_ids = [body_id for _, body_id in actor.seats if body_id is not None]
    body_filter = () if is_office(actor, None) else (Meeting.body_id.in_(body_ids),)
    return agenda_queries.list_meetings_where(session, Meeting.held_on >= since, *body_filter)


def list_public_meetings(session: Session, since: date) -> Sequence[Meeting]:
    """Return the board's meetings from a day on whose summons has been sent (rule O5)."""
    return agenda_queries.list_meetings_where(
        session,
        Meeting.body.has(kind=BodyKind.BOARD),
        Meeting.held_on >= since,
        # One that is cancelled or reinstated is public only if somebody has once been called to it.
        Meeting.state.not_in(sorted(UNSENT | {MeetingState.CANCELLED})) | (Meeting.calendar_sequence > 0),
    )
