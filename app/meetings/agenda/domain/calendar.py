"""The entries of the calendar, which lists the meetings of all bodies and groups together."""

from collections.abc import Iterable
from datetime import date, time, timedelta
from typing import NamedTuple

NEAR_FUTURE = timedelta(days=92)  # how far the current year's calendar reaches into the next year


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
    is_summoned: bool


def group_entries(entries: Iterable[CalendarEntry]) -> dict[str, list[CalendarEntry]]:
    """Group meetings by heading: upcoming, unfinished and finished (latest first). Empty groups are left out."""
    groups: dict[str, list[CalendarEntry]] = {"Kommande": [], "Inte klara": [], "Klara": []}
    for entry in sorted(entries):
        if entry.is_coming:
            groups["Kommande"].append(entry)
        elif entry.is_finished:
            groups["Klara"].insert(0, entry)
        else:
            groups["Inte klara"].append(entry)
    return {heading: group for heading, group in groups.items() if group}
