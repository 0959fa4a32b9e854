"""The demonstration association: an invented förbund with a year of meetings.

What many calls of services begin with is unpacked from a typed dictionary, so mypy checks them all.
"""

from contextlib import AbstractContextManager
from datetime import UTC, date, datetime, timedelta
from typing import TypedDict

from sqlalchemy.orm import Session

from app.kernel.core import clock, days
from app.kernel.core.actor import Actor
from app.meetings.agenda.models import Meeting


class ActorArgs(TypedDict):
    """The session and actor arguments of a service call."""

    session: Session
    actor: Actor


class MeetingArgs(ActorArgs):
    """Service arguments for an action on a meeting."""

    meeting: Meeting


class ApplicationArgs(ActorArgs):
    """Service arguments for an action on an application."""

    application_id: int


def workday_on_or_before(day: date) -> date:
    """Return the day, or the last working day before a weekend or a holiday."""
    while days.is_day_off(day):
        day -= timedelta(days=1)
    return day


def frozen_on(day: date, hour: int = 11) -> AbstractContextManager[None]:
    """Freeze the clock at an hour of a day inside the block, never later than now."""
    moment = datetime(day.year, day.month, day.day, hour, tzinfo=UTC)
    return clock.frozen_at(min(moment, clock.now()))
