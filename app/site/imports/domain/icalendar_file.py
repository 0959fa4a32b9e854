"""Parse an iCalendar file into entries in Swedish time, one per occurrence. Pure."""

import re
from collections.abc import Iterator
from dataclasses import dataclass
from datetime import date, datetime, time, timedelta
from itertools import islice
from typing import Any

from dateutil.rrule import rrulestr
from icalendar import Calendar, vRecur

from app.kernel.core.clock import STOCKHOLM, today
from app.kernel.core.errors import DomainError

_MAX_REPETITIONS = 200  # of one event
_MAX_DAYS = 20_000  # in one file
_OFTEN = {"SECONDLY", "MINUTELY", "HOURLY"}


@dataclass(slots=True)
class CalendarEntry:
    """A day in a calendar or list; a date or time left as text could not be parsed."""

    day: date | str
    what: str = ""
    starts_at: time | str = ""
    ends_at: time | str = ""
    ends_on: date | str = ""
    place: str = ""
    under: str = ""  # the heading above it
    loose: bool = False  # ``what`` is all the words of a line, the place among them
    cancelled: bool = False
    remarks: tuple[str, ...] = ()  # from columns for them and for statuses
    yearless: str = ""  # the day as it is written, when that is without a year
    doubt: str = ""
    cut_off: str = ""  # says that its series goes on unread
    read: str = ""
    where: str = ""


def is_one(text: str) -> bool:
    return text.lstrip().upper().startswith("BEGIN:VCALENDAR")


def read(name: str, text: str) -> list[CalendarEntry]:
    """Parse every event occurrence; raise DomainError if the file is damaged."""
    trimmed = re.sub(r"(?<! ) +\n(?![ \t])", "\n", text)  # but not where a line goes on below
    try:
        calendars = Calendar.from_ical(trimmed.strip().encode(), multiple=True)
        events: list[Any] = [
            event for one in calendars for event in one.walk("VEVENT") if "DTSTART" in event
        ]
        newest = {_which(one): _sequence(one) for one in sorted(events, key=_sequence)}
        events = [
            one for one in events if "UID" not in one or _sequence(one) == newest[_which(one)]
        ]
        moved = {
            (one.get("UID"), _swedish(one["RECURRENCE-ID"].dt).date())
            for one in events
            if "RECURRENCE-ID" in one
        }
        entries = (entry for event in events for entry in _list_entries(event, moved))
        days = list(islice(entries, _MAX_DAYS + 1))
    except (ValueError, TypeError, AttributeError, KeyError, OverflowError) as error:
        raise DomainError("moving_in.damaged_calendar", name=name) from error
    if not calendars:
        raise DomainError("moving_in.damaged_calendar", name=name)
    if len(days) > _MAX_DAYS:
        raise DomainError("moving_in.too_long", name=name, most="20 000", unit="händelser")
    return days


def _which(event: Any) -> tuple[str, object]:
    """Return the key that an event shares with its earlier revisions."""
    return str(event.get("UID")), event["RECURRENCE-ID"].dt if "RECURRENCE-ID" in event else None


def _sequence(event: Any) -> int:
    return int(event.get("SEQUENCE", 0))


def _moment(value: date) -> datetime:
    """Return a day as its midnight, and a time without a zone as Swedish."""
    moment = value if isinstance(value, datetime) else datetime.combine(value, time())
    return moment if moment.tzinfo else moment.replace(tzinfo=STOCKHOLM)


def _swedish(value: date) -> datetime:
    return _moment(value).astimezone(STOCKHOLM)


def _listed(event: Any, name: str) -> list[datetime]:
    given = event.get(name, [])
    lists = given if isinstance(given, list) else [given]
    return [_swedish(one.dt) for each in lists for one in each.dts]


def _list_entries(event: Any, moved: set[tuple[Any, date]]) -> list[CalendarEntry]:
    """Return an event's days. The last one says so if the series goes on unread."""
    first = _moment(event["DTSTART"].dt)
    repeats = list(islice(_repeated(event, first), _MAX_REPETITIONS + 1))
    starts = set(map(_swedish, (first, *repeats[:_MAX_REPETITIONS], *_listed(event, "RDATE"))))
    excluded = {moment.date() for moment in _listed(event, "EXDATE")}
    entries = [
        _entry(event, start)
        for start in sorted(starts)
        if start.date() not in excluded
        and ("RECURRENCE-ID" in event or (event.get("UID"), start.date()) not in moved)
    ]
    if entries and repeats[_MAX_REPETITIONS:]:
        entries[
            -1
        ].cut_off = f"Serien fortsätter, men bara de första {_MAX_REPETITIONS} gångerna läses."
    elif entries and _OFTEN & set(vRecur(event.get("RRULE", {})).get("FREQ", ())):
        entries[-1].cut_off = "Händelsen upprepas flera gånger om dagen. Bara den första läses."
    return entries


def _repeated(event: Any, first: datetime) -> Iterator[datetime]:
    """Yield the repetitions; a series without an end is followed through next year."""
    rule: Any = vRecur(event.get("RRULE", {}))
    if not rule or _OFTEN & set(rule["FREQ"]):
        return
    until = rule.pop("UNTIL", [date(max(first.year, today().year) + 1, 12, 31)])[0]
    last = _swedish(until if isinstance(until, datetime) else datetime.combine(until, time.max))
    for start in rrulestr(rule.to_ical().decode(), dtstart=first):
        if start > last:
            return
        yield start


def _entry(event: Any, start: datetime) -> CalendarEntry:
    what, place = (" ".join(str(event.get(name, "")).split()) for name in ("SUMMARY", "LOCATION"))
    first = event["DTSTART"].dt
    lasts = event["DURATION"].dt if "DURATION" in event else timedelta()
    if "DTEND" in event:
        lasts = _swedish(event["DTEND"].dt) - _swedish(first)
    end = start + lasts
    entry = CalendarEntry(
        start.date(), what, place=place, cancelled=event.get("STATUS") == "CANCELLED"
    )
    when = f"{start:%Y-%m-%d}"
    if start.time() != time() or end.time() != time():
        entry.starts_at, entry.ends_at = start.time(), end.time() if lasts else ""
        entry.ends_on = end.date() if end.date() != start.date() else ""
        when = f"{start:%Y-%m-%d %H.%M}–{end:%H.%M}"
    entry.read = " | ".join(filter(None, (when, what, place)))
    return entry
