"""Read the meeting in an e-mail's calendar attachment: an invitation, a reply or a cancellation (RFC 5546)."""

from datetime import date, datetime

from app.kernel.core import clock
from app.kernel.text.emails.decoding import clean_line
from app.kernel.text.emails.message import Event

_MAX_SIZE = 256 * 1024  # bytes
_YEARS = range(1980, 2200)


def read_event(content: bytes) -> Event | None:
    """Read a calendar that holds one meeting. Return None for any other calendar, or a damaged or large one."""
    try:
        return _read(content) if len(content) <= _MAX_SIZE else None
    except Exception:  # noqa: BLE001 -- a corrupt file can make a parser raise anything
        return None


def _read(content: bytes) -> Event | None:
    from icalendar import Calendar  # noqa: PLC0415 -- large, and seldom needed

    calendar = Calendar.from_ical(content)
    events = calendar.events
    if len({str(event.get("uid")) for event in events}) != 1:  # a recurring meeting may have several, with one uid
        return None
    event = events[0]
    method = str(calendar.get("method", "")).upper()
    # PARTSTAT is an attendee's answer, such as ACCEPTED. A reply has only the attendee who answers.
    answers = [str(attendee.params.get("PARTSTAT", "")).upper() for attendee in event.attendees]
    return Event(
        start=_localize(event.start) if "dtstart" in event else None,
        end=_localize(event.end) if "dtstart" in event else None,
        place=clean_line(str(event.get("location", ""))),
        uid=str(event.get("uid", "")),
        answer=answers[0] if method == "REPLY" and len(answers) == 1 else "",
        is_cancelled=method == "CANCEL",
        is_recurring="rrule" in event,
    )


def _localize(moment: date) -> date | None:
    """Give a time without a zone the Swedish one, and leave a plain date. Return None for an implausible year."""
    if moment.year not in _YEARS:
        return None
    return moment.replace(tzinfo=moment.tzinfo or clock.STOCKHOLM) if isinstance(moment, datetime) else moment
