"""What a calendar that subscribes gets: the meetings, and for the office their deadlines."""

from __future__ import annotations

from collections.abc import Iterable
from typing import TYPE_CHECKING

from icalendar import Event

from app.association.organisation.domain import Charter
from app.kernel.core import clock, days
from app.meetings.agenda.domain import MeetingState
from app.meetings.agenda.services import calendar_event
from app.meetings.calendar.domain import DeadlineKind, deadlines

if TYPE_CHECKING:
    from app.meetings.agenda.models import Meeting


def feed(
    meetings: Iterable[Meeting], *, name: str, charter: Charter | None, private: bool
) -> bytes:
    """Return a calendar to subscribe to (RFC 5545, METHOD:PUBLISH).

    With a ``charter`` the deadlines of each meeting are whole days in it. A ``private`` one has
    the link for those who take part from a distance. Each meeting keeps the UID that its summons
    has, so that a calendar that has both shows it once.
    """
    made = days.new_calendar("kalender", "PUBLISH")
    made.add("x-wr-calname", name)
    for one in meetings:
        made.add_component(_meeting(one, private=private))
        if charter is not None and one.state is not MeetingState.CANCELLED:
            for event in _deadlines(one, charter):
                made.add_component(event)
    return bytes(made.to_ical())


def _meeting(meeting: Meeting, *, private: bool) -> Event:
    off = "Inställt: " if meeting.state is MeetingState.CANCELLED else ""
    event = calendar_event(meeting, f"{off}{meeting.body.name} sammanträder", cancelled=bool(off))
    if private and meeting.digital_link:
        event.add("description", meeting.digital_link)
    return event


def _deadlines(meeting: Meeting, charter: Charter) -> Iterable[Event]:
    for deadline in deadlines(meeting.held_on, charter):
        if deadline.kind is not DeadlineKind.MEETING:
            event = Event()
            event.add("uid", f"{deadline.kind}-{meeting.calendar_uid}")
            event.add("dtstamp", clock.now())
            event.add("dtstart", deadline.day)
            event.add("summary", f"{deadline.word}: {meeting.body.name} {meeting.day.text}")
            event.add("transp", "TRANSPARENT")
            yield event
