"""Parse an iCalendar file into entries in Swedish time, one per occurrence. Pure."""

import re
from collections.abc import Iterator
from dataclasses import dataclass, field
from datetime import date, datetime, time, timedelta
from itertools import islice
from typing import Any

from dateutil.rrule import rrulestr
from icalendar import vRecur

from app.imports.existing_data.domain.origins import Origins, from_passage
from app.kernel.core.clock import STOCKHOLM, today
from app.kernel.core.errors import DomainError
from app.kernel.text.calendars import CalendarEvent, read_events

_MAX_REPETITIONS = 200  # of one event
_MAX_DAYS = 20_000  # in one file
_SUBDAILY_FREQUENCIES = {"SECONDLY", "MINUTELY", "HOURLY"}


@dataclass(slots=True)
class CalendarEntry:
    """A day in a calendar or list; a date or time left as text could not be parsed."""

    day: date | str
    title: str = ""
    starts_at: time | str = ""
    ends_at: time | str = ""
    ends_on: date | str = ""
    place: str = ""
    under: str = ""  # the heading above it
    loose: bool = False  # ``title`` is all the words of a line, the place among them
    cancelled: bool = False
    remarks: tuple[str, ...] = ()  # From the remark and status columns
    yearless: str = ""  # the day as it is written, when that is without a year
    doubt: str = ""
    cut_off: str = ""  # A warning that the rest of its series was not read
    read: str = ""
    where: str = ""
    origins: Origins = field(default_factory=dict)  # by the fields of a meeting's row

    def set_passage(self, passage: str) -> None:
        """Name one passage as the origin of all its values."""
        self.origins = dict.fromkeys(("held_on", "starts_at", "ends_at", "place", "ends_on"), from_passage(passage))


def is_icalendar(text: str) -> bool:
    return text.lstrip().upper().startswith("BEGIN:VCALENDAR")


def parse_icalendar(name: str, text: str) -> list[CalendarEntry]:
    """Parse every event occurrence; raise DomainError if the file is damaged."""
    trimmed = re.sub(r"(?<! ) +\n(?![ \t])", "\n", text)  # but not where a line goes on below
    try:
        events = [event for event in read_events(trimmed.strip().encode()) if "DTSTART" in event.properties]
        revisions = sorted((event.properties for event in events), key=_get_sequence)
        newest = {_get_event_key(revision): _get_sequence(revision) for revision in revisions}
        moved = {(uid, _to_swedish_time(start).date()) for uid, start in newest if start}
        entries = (
            entry
            for event in events
            if "UID" not in event.properties
            or _get_sequence(event.properties) == newest[_get_event_key(event.properties)]
            for entry in _list_entries(event, moved)
        )
        days = list(islice(entries, _MAX_DAYS + 1))
    except (ValueError, TypeError, AttributeError, KeyError, OverflowError) as error:
        raise DomainError("moving_in.damaged_calendar", name=name) from error
    if len(days) > _MAX_DAYS:
        raise DomainError("moving_in.too_long", name=name, most="20 000", unit="händelser")
    return days


def _get_event_key(event: Any) -> tuple[str | None, date | None]:
    """Return the key that an event shares with its earlier revisions."""
    return event.get("UID"), event["RECURRENCE-ID"].dt if "RECURRENCE-ID" in event else None


def _get_sequence(event: Any) -> int:
    return int(event.get("SEQUENCE", 0))


def _to_aware_datetime(value: date) -> datetime:
    """Return a day as its Swedish midnight. A time has its zone already."""
    return value if isinstance(value, datetime) else datetime.combine(value, time(), STOCKHOLM)


def _to_swedish_time(value: date) -> datetime:
    return _to_aware_datetime(value).astimezone(STOCKHOLM)


def _list_property_times(event: Any, name: str) -> list[datetime]:
    property_value = event.get(name, [])
    lists = property_value if isinstance(property_value, list) else [property_value]
    return [_to_swedish_time(entry.dt) for date_list in lists for entry in date_list.dts]


def _list_entries(read: CalendarEvent, moved: set[tuple[Any, date]]) -> list[CalendarEntry]:
    """List an event's occurrences except excluded and moved ones; flag a cut series."""
    event = read.properties
    first = _to_aware_datetime(event["DTSTART"].dt)
    duration = _to_swedish_time(read.end or first) - _to_swedish_time(first)
    repeats = list(islice(_expand_recurrences(event, first), _MAX_REPETITIONS + 1))
    starts = set(map(_to_swedish_time, (first, *repeats[:_MAX_REPETITIONS], *_list_property_times(event, "RDATE"))))
    excluded = {moment.date() for moment in _list_property_times(event, "EXDATE")}
    entries = [
        _build_entry(event, start, duration, read.doubt)
        for start in sorted(starts)
        if start.date() not in excluded and ("RECURRENCE-ID" in event or (event.get("UID"), start.date()) not in moved)
    ]
    if entries and repeats[_MAX_REPETITIONS:]:
        entries[-1].cut_off = f"Serien fortsätter, men bara de första {_MAX_REPETITIONS} gångerna läses."
    elif entries and _SUBDAILY_FREQUENCIES & set(vRecur(event.get("RRULE", {})).get("FREQ", ())):
        entries[-1].cut_off = "Händelsen upprepas flera gånger om dagen. Bara den första läses."
    return entries


def _expand_recurrences(event: Any, first: datetime) -> Iterator[datetime]:
    """Yield the repetitions; a series without an end is followed through next year."""
    rule: Any = vRecur(event.get("RRULE", {}))
    if not rule or _SUBDAILY_FREQUENCIES & set(rule["FREQ"]):
        return
    last_year = date.max.year - 1 if "COUNT" in rule else max(first.year, today().year) + 1
    until = rule.pop("UNTIL", [date(last_year, 12, 31)])[0]
    last = until if isinstance(until, datetime) else datetime.combine(until, time.max)
    for start in rrulestr(rule.to_ical().decode(), dtstart=first):
        if start > last.replace(tzinfo=last.tzinfo or STOCKHOLM):
            return
        yield start


def _build_entry(event: Any, start: datetime, duration: timedelta, doubt: str) -> CalendarEntry:
    summary, place = (" ".join(str(event.get(name, "")).split()) for name in ("SUMMARY", "LOCATION"))
    end = start + duration
    entry = CalendarEntry(start.date(), summary, place=place, cancelled=event.get("STATUS") == "CANCELLED", doubt=doubt)
    time_text = f"{start:%Y-%m-%d}"
    if start.time() != time() or end.time() != time():
        entry.starts_at, entry.ends_at = start.time(), end.time() if duration else ""
        entry.ends_on = end.date() if end.date() != start.date() else ""
        time_text = f"{start:%Y-%m-%d %H.%M}–{end:%H.%M}"
    entry.read = " | ".join(filter(None, (time_text, summary, place)))
    entry.set_passage(entry.read)
    return entry
