"""Read the events of an iCalendar file (RFC 5545), by the file's own time zones. Pure."""

from collections.abc import Iterator
from dataclasses import dataclass
from datetime import date, datetime, timedelta
from typing import Any

from icalendar import Calendar, vBroken
from icalendar.timezone import TZP

from app.kernel.core.clock import STOCKHOLM

_TIMES = ("DTSTART", "DTEND", "RECURRENCE-ID", "RDATE", "EXDATE")
_UNKNOWN_ZONE = "Filen förklarar inte sin tidszon. Tiden läses som svensk tid. Kontrollera den."
_MALFORMED_END = "Sluttiden går inte att läsa. Kontrollera när mötet slutar."


@dataclass(frozen=True, slots=True)
class CalendarEvent:
    """An event whose times all have a zone. ``method`` is its calendar's, such as REQUEST."""

    properties: Any
    method: str
    end: date | None
    doubt: str


def read_events(content: bytes) -> Iterator[CalendarEvent]:
    """Yield the events of every calendar. A damaged file raises what icalendar raises, or ValueError."""
    calendars: list[Any] = Calendar.from_ical(content, multiple=True)
    if not calendars:
        raise ValueError("no calendar")
    for calendar in calendars:
        zones = TZP()  # the library's own keeps the first definition of a name for the whole process
        for zone in calendar.walk("VTIMEZONE", lambda zone: "TZID" in zone):
            zones.cache_timezone_component(zone)
        for event in calendar.walk("VEVENT"):
            doubts = [] if _apply_zones(event, zones) else [_UNKNOWN_ZONE]
            end = _find_end(event)
            if end is None and ("DTEND" in event or "DURATION" in event):
                doubts.append(_MALFORMED_END)
            yield CalendarEvent(event, str(calendar.get("METHOD", "")).upper(), end, " ".join(doubts))


def _apply_zones(event: Any, zones: TZP) -> bool:
    """Give each time the zone that it names, or else the Swedish one. Return whether all named zones are known."""
    are_known = True
    for key, value in event.property_items(recursive=False):
        if key not in _TIMES or isinstance(value, vBroken):
            continue
        name = value.params.get("TZID")
        for moment in getattr(value, "dts", [value]):
            if isinstance(moment.dt, datetime):
                zone = zones.timezone(name) if name else moment.dt.tzinfo
                moment.dt = moment.dt.replace(tzinfo=zone or STOCKHOLM)
                are_known &= bool(zone or not name)
    return are_known


def _find_end(event: Any) -> date | None:
    """Return the stated end, unless it is unreadable, before the start, or a day where the start is a time."""
    try:
        start = event["DTSTART"].dt
        end: date = event["DTEND"].dt if "DTEND" in event else start + event["DURATION"].dt
        return end if end - start >= timedelta() else None
    except KeyError, ValueError, TypeError, AttributeError, OverflowError:
        return None
