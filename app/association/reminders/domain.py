"""Timing of reminders and of the office's e-mail about new arrivals. Pure."""

from collections.abc import Iterable, Sequence
from datetime import date, datetime, timedelta

from app.kernel.core.actor import is_office, permission
from app.kernel.core.days import working_day_on_or_after

SEND_REMINDERS = permission("reminders.send", is_office)
USUAL_DAYS = (-3, 2)
"""Days from the last day on which one is reminded: some before it, some after."""

_REST = timedelta(days=2)  # between two reminders about the same thing
_FORGOTTEN = timedelta(days=7)  # a reminder that could not be sent in time is left to the office
_PAUSE = timedelta(minutes=10)
_LONGEST_WAIT = timedelta(minutes=40)

SENTENCES = {
    "reminder.over": "Det har kommit in, eller väntas inte längre. Ingen påminnelse skickades.",
    "reminder.sent_today": "En påminnelse har redan skickats i dag. Vänta till i morgon.",
    "reminder.no_address": "Ingen som kan påminnas har en e-postadress. Ring i stället.",
}


def _days(numbers: Iterable[int], since: date, due_on: date, last: date | None) -> list[date]:
    """List the planned reminder days, skipping those too soon after the last e-mail."""
    planned = sorted(due_on + timedelta(days=number) for number in numbers)
    return [day for day in planned if day > since and (last is None or day - last > _REST)]


def is_time(
    numbers: Sequence[int], *, since: date, due_on: date, last: date | None, today: date
) -> bool:
    """Check whether to send a reminder today; each planned day counts once.

    ``since`` is the day of the request and ``last_sent_on`` that of the latest reminder, manual or
    automatic. After days when nothing could be sent, only the latest planned day counts.
    """
    passed = [day for day in _days(numbers, since, due_on, last) if day <= today]
    return bool(passed) and today - passed[-1] <= _FORGOTTEN


def next_day(
    numbers: Sequence[int], *, since: date, due_on: date, last: date | None, today: date
) -> date | None:
    """Return the day of the next reminder that the program sends by itself, or None."""
    if is_time(numbers, since=since, due_on=due_on, last=last, today=today):
        return working_day_on_or_after(today)
    coming = [day for day in _days(numbers, since, due_on, last) if day > today]
    return working_day_on_or_after(coming[0]) if coming else None


def is_time_for_news(came: Sequence[datetime], now: datetime) -> bool:
    """Check whether to e-mail the arrivals: after a quiet pause, or the longest wait."""
    return now - max(came) >= _PAUSE or now - min(came) >= _LONGEST_WAIT
