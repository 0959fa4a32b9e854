"""The entries of the calendar, which lists the meetings of all bodies and groups together."""

from collections.abc import Iterable
from datetime import date, time
from typing import NamedTuple

from app.kernel.core.days import format_meeting_number


class CalendarEntry(NamedTuple):
    """A meeting in a list. Entries sort by day and time."""

    day: date
    starts_at: time
    name: str
    href: str
    note: str
    tag: tuple[str, str]  # the status mark and its label
    is_coming: bool
    is_finished: bool  # a past meeting is unfinished while work remains, such as its minutes
    is_summoned: bool = False
    deadlines: str = ""

    @property
    def label(self) -> str:
        return f"{self.name} {self.day.isoformat()}{format_meeting_number(self.day)}"


def group_entries(entries: Iterable[CalendarEntry], today: date) -> dict[str, list[CalendarEntry]]:
    """Group the meetings that are not finished by heading, the earliest first. Empty groups are left out."""
    groups: dict[str, list[CalendarEntry]] = {"I dag": [], "Inte klara": [], "Kommande": []}
    for entry in sorted(entries):
        if entry.is_coming:
            groups["I dag" if entry.day <= today else "Kommande"].append(entry)
        elif not entry.is_finished:
            groups["Inte klara"].append(entry)
    return {heading: group for heading, group in groups.items() if group}
