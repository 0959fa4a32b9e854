"""Timing of reminders and of the office's e-mail about new arrivals. Pure."""

from collections.abc import Sequence
from dataclasses import dataclass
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
    "reminder.recipient_gone": "Mottagaren har slutat eller har ett stängt konto, och påminns inte.",
    "reminder.no_address": "Ingen mottagare kan nås med e-post. Ring i stället.",
}
# What a page shows in place of the button, by error code.
OBSTACLE_WORDS = {
    "reminder.sent_today": "Påmind i dag",
    "reminder.no_address": "Nås inte med e-post",
    "reminder.recipient_gone": "Har slutat eller stängt konto",
}


class Key(NamedTuple):
    """Identifies what is awaited. ``part`` tells a subject's items apart, such as its reports."""

    subject_type: str
    subject_id: int
    part: int = 0

    @property
    def text(self) -> str:
        """The key as a form posts it: "initiative:3:2"."""
        return f"{self.subject_type}:{self.subject_id}:{self.part}"


@dataclass(frozen=True, slots=True)
class ReminderPlan:
    """The days on which to remind about one item; each planned day counts once.

    ``offsets`` count from ``due_on``. ``since`` is the day of the request, and ``last_sent_on``
    that of the latest reminder, manual or automatic. Urgent reminders also go out on days off and
    on consecutive days.
    """

    offsets: Sequence[int]
    since: date
    due_on: date
    last_sent_on: date | None = None
    is_urgent: bool = False

    def is_due(self, today: date) -> bool:
        """Check whether to remind today. Of several missed days, only the latest counts."""
        passed = [day for day in self._list_remaining_days() if day <= today]
        return bool(passed) and today - passed[-1] <= _MAX_DELAY

    def find_next_day(self, today: date) -> date | None:
        """Return the day of the next automatic reminder, or None."""
        coming = (day for day in self._list_remaining_days() if day > today)
        day = today if self.is_due(today) else next(coming, None)
        return day if day is None or self.is_urgent else working_day_on_or_after(day)

    def _list_remaining_days(self) -> list[date]:
        """List the planned days, except those before or too soon after the last e-mail."""
        quiet_until = self.since
        if self.last_sent_on:
            interval = timedelta(0) if self.is_urgent else _MIN_INTERVAL
            quiet_until = max(quiet_until, self.last_sent_on + interval)
        planned = sorted(self.due_on + timedelta(days=offset) for offset in self.offsets)
        return [day for day in planned if day > quiet_until]


def is_digest_due(arrival_times: Sequence[datetime], now: datetime) -> bool:
    """Check whether to e-mail the arrivals: after a quiet pause, or the longest wait."""
    return now - max(arrival_times) >= _PAUSE or now - min(arrival_times) >= _LONGEST_WAIT
