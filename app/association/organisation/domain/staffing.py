"""When the office or the auditors run out of people. Pure."""

from collections.abc import Iterable
from datetime import date, timedelta

from app.association.organisation.domain.seats import SeatFacts
from app.kernel.core.actor import Role

NOTICE = timedelta(days=90)
"""So long ahead, an office that will stand empty is a task, and cannot be brought about."""

BREAK = timedelta(days=7)
"""So long the office may stand empty between two people, as over a weekend or Christmas."""


def find_last_day(seats: Iterable[SeatFacts]) -> date:
    """Return the day on which the last of some seats ends; ``date.min`` if there are none."""
    return max((seat.valid_to or date.max for seat in seats), default=date.min)


def find_last_unbroken_day(seats: Iterable[SeatFacts], today: date) -> date:
    """Return the last day before the first long break between some seats; yesterday if that is now."""
    last_day = today - timedelta(days=1)
    for seat in sorted(seats, key=lambda seat: seat.valid_from):
        if (seat.valid_from - last_day).days - 1 <= BREAK.days:
            last_day = max(last_day, seat.valid_to or date.max)
    return last_day


def empties_office(*, before: date, after: date, today: date) -> bool:
    """Say whether a change of the last staffed day leaves the office empty earlier, and soon."""
    return after < min(before, today + NOTICE)


def have_auditors_left(seats: Iterable[SeatFacts], day: date) -> bool:
    """Say whether the association has had auditors, and has none on a day or later."""
    return date.min < find_last_day(seat for seat in seats if seat.role is Role.AUDITOR) < day
