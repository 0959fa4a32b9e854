"""Sample URLs for a year's meeting plan, its days and its duties."""

from collections.abc import Callable, Iterable, Iterator
from typing import Any

from sqlalchemy import select
from sqlalchemy.orm import Session

from app.meetings.calendar.domain import DutyKind
from app.meetings.calendar.models import MeetingPlan, PlannedMeeting

Values = dict[str, Any]


def _sample_plans(session: Session) -> Iterator[Values]:
    for plan in session.scalars(select(MeetingPlan).order_by(MeetingPlan.year)):
        yield {"year": plan.year}


def _sample_years(session: Session) -> Iterator[Values]:
    yield from _sample_plans(session)
    yield {"year": 1999}


def _sample_planned_days(session: Session) -> Iterator[Values]:
    """The first day that has not become a meeting, and the first that has."""
    for condition in (PlannedMeeting.meeting_id.is_(None), PlannedMeeting.meeting_id.is_not(None)):
        rows = select(MeetingPlan.year, PlannedMeeting.id).join(MeetingPlan.days).where(condition)
        for year, day_id in session.execute(rows.order_by(PlannedMeeting.id).limit(1)):
            yield {"year": year, "day_id": day_id}


def _sample_duties(session: Session) -> Iterator[Values]:
    for plan in _sample_plans(session):
        for kind in DutyKind:
            yield {**plan, "kind": str(kind)}


BY_ENDPOINT: dict[str, Callable[[Session], Iterable[Values]]] = {
    "planning.year": _sample_years,
    "planning.word": _sample_plans,
    "planning.add_day": _sample_plans,
    "planning.edit_day": _sample_planned_days,
    "planning.duty": _sample_duties,
}
