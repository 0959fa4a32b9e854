"""Read the meeting in an e-mail's calendar attachment: an invitation, a reply or a cancellation (RFC 5546)."""

from datetime import date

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
    from app.kernel.text.calendars import read_events  # noqa: PLC0415 -- its library is large, and seldom needed

    events = list(read_events(content))
    if len({str(event.properties.get("uid")) for event in events}) != 1:  # a series may have several, with one uid
        return None
    event, method = events[0].properties, events[0].method
    # PARTSTAT is an attendee's answer, such as ACCEPTED. A reply has only the attendee who answers.
    answers = [str(attendee.params.get("PARTSTAT", "")).upper() for attendee in event.attendees]
    return Event(
        start=_if_plausible(event.DTSTART),
        end=_if_plausible(events[0].end),
        place=clean_line(str(event.get("location", ""))),
        uid=str(event.get("uid", "")),
        answer=answers[0] if method == "REPLY" and len(answers) == 1 else "",
        is_cancelled=method == "CANCEL",
        is_recurring="rrule" in event,
        doubt=events[0].doubt,
    )


def _if_plausible(moment: date | None) -> date | None:
    return moment if moment and moment.year in _YEARS else None
