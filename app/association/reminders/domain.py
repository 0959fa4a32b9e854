"""Timing of reminders and of the office's e-mail about new arrivals. Pure."""

from collections.abc import Iterable, Sequence
from datetime import date, datetime, timedelta
from typing import NamedTuple

from app.kernel.core.actor import is_office, permission
from app.kernel.core.days import working_day_on_or_after

SEND_REMINDERS = permission("reminders.send", is_office)
DEFAULT_DAY_OFFSETS = (-3, 2)
"""Days from the last day on which one is reminded: some before it, some after."""

_MIN_INTERVAL = timedelta(days=2)  # between two reminders about the same thing
_MAX_DELAY = timedelta(days=7)  # a reminder that could not be sent in time is left to the office
_PAUSE = timedelta(minutes=10)
_LONGEST_WAIT = timedelta(minutes=40)

SENTENCES = {
    "reminder.over": "Det har kommit in, eller väntas inte längre. Ingen påminnelse skickades.",
    "reminder.sent_today": "En påminnelse har redan skickats i dag. Vänta till i morgon.",
    "reminder.no_address": "Ingen som kan påminnas har en e-postadress. Ring i stället.",
}


class Key(NamedTuple):
    """Identifies what is awaited. ``part`` tells a subject's items apart, such as its reports."""

    subject_type: str
    subject_id: int
    part: int = 0


def _list_reminder_days(
    offsets: Iterable[int], since: date, due_on: date, last_sent_on: date | None
) -> list[date]:
    """List the planned reminder days, skipping those too soon after the last e-mail."""
    planned = sorted(due_on + timedelta(days=offset) for offset in offsets)
    return [
        day
        for day in planned
        if day > since and (last_sent_on is None or day - last_sent_on > _MIN_INTERVAL)
    ]


def is_reminder_due(
    offsets: Sequence[int], *, since: date, due_on: date, last_sent_on: date | None, today: date
) -> bool:
    """Check whether to send a reminder today; each planned day counts once.

    ``since`` is the day of the request and ``last_sent_on`` that of the latest reminder, manual or
    automatic. After days when nothing could be sent, only the latest planned day counts.
    """
    passed = [
        day for day in _list_reminder_days(offsets, since, due_on, last_sent_on) if day <= today
    ]
    return bool(passed) and today - passed[-1] <= _MAX_DELAY


def compute_next_reminder_day(
    offsets: Sequence[int], *, since: date, due_on: date, last_sent_on: date | None, today: date
) -> date | None:
    """Return the day of the next reminder that the program sends by itself, or None."""
    if is_reminder_due(offsets, since=since, due_on=due_on, last_sent_on=last_sent_on, today=today):
        return working_day_on_or_after(today)
    coming = [
        day for day in _list_reminder_days(offsets, since, due_on, last_sent_on) if day > today
    ]
    return working_day_on_or_after(coming[0]) if coming else None


def is_digest_due(arrival_times: Sequence[datetime], now: datetime) -> bool:
    """Check whether to e-mail the arrivals: after a quiet pause, or the longest wait."""
    return now - max(arrival_times) >= _PAUSE or now - min(arrival_times) >= _LONGEST_WAIT
