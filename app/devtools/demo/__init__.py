"""The demonstration association: an invented förbund with a year of meetings.

What many calls of services begin with is unpacked from a typed dictionary, so mypy checks them all.
"""

from collections.abc import Iterator
from contextlib import AbstractContextManager, contextmanager
from contextvars import ContextVar
from datetime import UTC, date, datetime, timedelta
from typing import TypedDict

from sqlalchemy.orm import Session

from app.association.organisation.queries import get_board
from app.kernel.core import clock, days
from app.kernel.core.actor import Actor
from app.meetings.agenda.models import Meeting
from app.meetings.agenda.queries import list_meetings_on_day

_skips_days_off = ContextVar("skips_days_off", default=False)
_LAST_HOUR = 15  # UTC, and later than any other hour of the replay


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


def find_day_without_meeting(session: Session, day: date) -> date:
    """Return this day, or the nearest earlier one on which the board has no meeting.

    An invented decision from outside Klubba cannot be of the day of one of its own meetings.
    """
    while list_meetings_on_day(session, body_id=get_board(session).id, day=day):
        day -= timedelta(days=1)
    return day


@contextmanager
def skipping_days_off() -> Iterator[None]:
    """Keep the history that is played inside the block to working days."""
    token = _skips_days_off.set(True)
    try:
        yield
    finally:
        _skips_days_off.reset(token)


def office_day(day: date, *, later: bool = False) -> date:
    """Return the day on which work that is planned for ``day`` is done. Today stays, whatever day it is."""
    if not _skips_days_off.get() or day == clock.today():
        return day
    return days.working_day_on_or_after(day) if later else days.working_day_on_or_before(day)


def frozen_on(day: date, hour: int = 11) -> AbstractContextManager[None]:
    """Freeze the clock at an hour of a day inside the block, never later than now."""
    if day < clock.today() and office_day(day) != day:
        day, hour = office_day(day), _LAST_HOUR  # last on that day, so that events keep their order
    moment = datetime(day.year, day.month, day.day, hour, tzinfo=UTC)
    return clock.frozen_at(min(moment, clock.now()))
