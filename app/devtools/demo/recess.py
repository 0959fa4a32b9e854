"""Adapt the demonstration's meetings, which are dated relative to today, to the calendar.

The demonstration can be built on any day. Its meetings must still avoid the recesses (the summer and Christmas
holidays), and one before December must adopt the budget. ``DemoMeeting.days`` counts from today; negative is past.
"""

from collections.abc import Iterable, Iterator
from dataclasses import replace
from datetime import date, datetime, time, timedelta

from app.devtools.demo.plans import DemoMeeting

_NEAR_DAYS = 40  # nearer meetings stay, since their states follow from their distance to today
_PRESIDIUM_AHEAD = timedelta(days=14)  # a presidium meeting prepares a board meeting about this far ahead
_SHIFTS = sorted(range(-30, 31), key=abs)  # days, the smallest move first


def is_recess(day: date) -> bool:
    month_day = day.month, day.day
    is_summer = (7, 1) <= month_day <= (8, 10)
    is_christmas = month_day >= (12, 21) or month_day <= (1, 10)
    return is_summer or is_christmas


def fit_to_year(meetings: Iterable[DemoMeeting], now: datetime) -> Iterator[DemoMeeting]:
    """Move board meetings to the nearest day outside a recess. Drop presidium meetings in or two weeks before one."""
    for meeting in meetings:
        day = now.date() + timedelta(days=meeting.days)
        if meeting.days == 0:  # today's meeting must have begun, or it could not be closed
            yield replace(meeting, starts_at=min(meeting.starts_at, time(max(now.hour - 1, 0))))
        elif abs(meeting.days) <= _NEAR_DAYS:
            yield meeting
        elif not meeting.is_presidium:
            shift = next(days for days in _SHIFTS if not is_recess(day + timedelta(days=days)))
            yield replace(meeting, moved_by=shift)
        elif not (is_recess(day) or is_recess(day + _PRESIDIUM_AHEAD)):
            yield meeting


def assign_budgets(meetings: Iterable[DemoMeeting], today: date) -> list[DemoMeeting]:
    """Choose the meeting that adopts the budget, if any fits.

    The budget is this year's, or from late November next year's, since that is about to be due. It is adopted by the
    board's last meeting that is both past and before 1 December of the year before the budget's.
    """
    assigned = list(meetings)
    year = today.year + 1 if today > date(today.year, 11, 24) else today.year
    deadline = min(today, date(year - 1, 12, 1))
    for index, meeting in reversed(list(enumerate(assigned))):
        if not meeting.is_presidium and today + timedelta(days=meeting.days + meeting.moved_by) < deadline:
            assigned[index] = replace(meeting, budget_year=year)
            break
    return assigned
