"""Detects when the association is about to have no office staff, or no auditors, so that it can be warned. Pure."""

from collections.abc import Iterable
from datetime import date, timedelta

from app.association.organisation.domain.seats import SeatFacts
from app.kernel.core.actor import Role

NOTICE = timedelta(days=90)
"""If the office will be unstaffed within this time, it gets a task, and a change that causes that is refused."""

BREAK = timedelta(days=7)
"""The longest gap between two people that does not count as unstaffed, such as a weekend or Christmas."""


def find_last_day(seats: Iterable[SeatFacts]) -> date:
    """Return the day on which the last of some seats ends; ``date.min`` if there are none."""
    return max((seat.valid_to or date.max for seat in seats), default=date.min)


def find_last_unbroken_day(seats: Iterable[SeatFacts], today: date) -> date:
    """Return the last day before the first gap longer than ``BREAK``; yesterday if such a gap has begun."""
    last_day = today - timedelta(days=1)
    for seat in sorted(seats, key=lambda seat: seat.valid_from):
        unstaffed_days = (seat.valid_from - last_day).days - 1
        if unstaffed_days <= BREAK.days:
            last_day = max(last_day, seat.valid_to or date.max)
    return last_day


def empties_office(*, before: date, after: date, today: date) -> bool:
    """Return whether the last staffed day ``after`` a change is earlier than ``before`` it, and within ``NOTICE``."""
    return after < min(before, today + NOTICE)


def have_auditors_resigned(seats: Iterable[SeatFacts], day: date) -> bool:
    """Return whether the association has had auditors, but all their seats ended before ``day``."""
    last_day = find_last_day(seat for seat in seats if seat.role is Role.AUDITOR)
    has_had_auditors = last_day > date.min
    return has_had_auditors and last_day < day
