"""When the office or the auditors run out of people. Pure."""

from collections.abc import Iterable
from datetime import date, timedelta

from app.association.organisation.domain.seats import SeatFacts
from app.kernel.core.actor import Role

NOTICE = timedelta(days=90)
"""So long ahead, an office that will stand empty is a task, and cannot be brought about."""


def find_last_day(seats: Iterable[SeatFacts]) -> date:
    """Return the day on which the last of some seats ends; ``date.min`` if there are none."""
    return max((seat.valid_to or date.max for seat in seats), default=date.min)


def have_auditors_left(seats: Iterable[SeatFacts], day: date) -> bool:
    """Say whether the association has had auditors, and has none on a day or later."""
    return date.min < find_last_day(seat for seat in seats if seat.role is Role.AUDITOR) < day
