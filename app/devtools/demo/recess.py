"""Keeps the demonstration's meetings out of the summer and Christmas holidays."""

from collections.abc import Iterable, Iterator
from dataclasses import replace
from datetime import date, datetime, time, timedelta

from app.devtools.demo.plans import DemoMeeting

_NEAR_DAYS = 40  # nearer meetings stay, since their states follow from their distance to today
_PRESIDIUM_AHEAD = timedelta(days=14)
_SHIFTS = sorted(range(-30, 31), key=abs)


def _is_recess(day: date) -> bool:
    month_day = day.month, day.day
    return (7, 1) <= month_day <= (8, 10) or not (1, 10) < month_day < (12, 21)


def fit_to_year(meetings: Iterable[DemoMeeting], now: datetime) -> Iterator[DemoMeeting]:
    """Move the board's meetings to the nearest day outside a recess, and leave out the presidium's around it."""
    for meeting in meetings:
        day = now.date() + timedelta(days=meeting.days)
        if meeting.days == 0:  # it must have begun, or it could not be closed
            yield replace(meeting, starts_at=min(meeting.starts_at, time(max(now.hour - 1, 0))))
        elif abs(meeting.days) <= _NEAR_DAYS:
            yield meeting
        elif not meeting.is_presidium:
            shift = next(days for days in _SHIFTS if not _is_recess(day + timedelta(days=days)))
            yield replace(meeting, moved_by=shift)
        elif not (_is_recess(day) or _is_recess(day + _PRESIDIUM_AHEAD)):
            yield meeting
