"""The calendar feed: the meetings, and for the office their deadlines."""

from collections.abc import Iterable, Mapping, Sequence
from datetime import datetime
from typing import TYPE_CHECKING

from icalendar import Event

from app.association.organisation.domain.charter import Charter
from app.kernel.core import clock, days
from app.meetings.agenda.domain.meeting.states import MeetingState, describe_state
from app.meetings.agenda.services import build_calendar_event, build_resumed_event, name_association
from app.meetings.calendar.domain import DeadlineKind, compute_deadlines

if TYPE_CHECKING:
    from app.meetings.agenda.models import Meeting
    from app.meetings.minutes.models import Adjournment
    from app.meetings.minutes.queries.meeting_times import TimeAndPlace


def build_feed(
    meetings: Iterable[Meeting],
    *,
    shown: Mapping[int, TimeAndPlace],
    name: str,
    charter: Charter | None,
    private: bool,
    adjournments: Sequence[Adjournment] = (),
    others: Iterable[Event] = (),
) -> bytes:
    """Return a calendar to subscribe to (RFC 5545, METHOD:PUBLISH).

    With a ``charter`` the deadlines of each meeting are whole days in it. A ``private`` one has
    the link for those who take part from a distance. Each meeting keeps the UID that its summons
    has, so that a calendar that has both shows it once.
    """
    calendar = days.new_calendar("kalender", "PUBLISH")
    calendar.add("x-wr-calname", name)
    for meeting in meetings:
        own_adjournments = [row for row in adjournments if row.meeting_id == meeting.id]
        for event in _build_sitting_events(meeting, shown[meeting.id], own_adjournments, private=private):
            name_association(event, name)
            calendar.add_component(event)
        if charter is not None and meeting.state is not MeetingState.CANCELLED:
            for event in _build_deadline_events(meeting, charter):
                calendar.add_component(event)
    for event in others:
        calendar.add_component(event)
    return bytes(calendar.to_ical())


def _build_sitting_events(
    meeting: Meeting, shown: TimeAndPlace, adjournments: Sequence[Adjournment], *, private: bool
) -> list[Event]:
    """Build the meeting's event, and one more for each day that it is adjourned to."""
    is_off = meeting.state is MeetingState.CANCELLED
    prefix = f"{describe_state(meeting.state, meeting.not_held_cause)}: " if is_off else ""
    events = [build_calendar_event(meeting, f"{prefix}{meeting.body.name} sammanträder", cancelled=is_off)]
    if private and meeting.digital_link:
        events[0].add("description", meeting.digital_link)
    for number, row in enumerate(adjournments, start=2):
        adjourned = datetime.combine(row.starts_on or meeting.held_on, row.starts_at, clock.STOCKHOLM)
        resumed = datetime.combine(row.resumes_on or meeting.held_on, row.ends_at, clock.STOCKHOLM)
        _replace(events[-1], "dtend", adjourned)
        events.append(build_resumed_event(meeting, number, resumed, cancelled=is_off, private=private))
    _replace(events[0], "dtstart", shown.hours.begins)
    if shown.hours.ends != meeting.hours.ends:
        _replace(events[-1], "dtend", shown.hours.ends)
    for event in events:
        _replace(event, "location", "På distans" if meeting.is_remote else shown.place)
    return events


def _replace(event: Event, name: str, value: datetime | str) -> None:
    event.pop(name, None)
    event.add(name, value)


def _build_deadline_events(meeting: Meeting, charter: Charter) -> Iterable[Event]:
    for deadline in compute_deadlines(meeting.held_on, charter):
        if deadline.kind is not DeadlineKind.MEETING:
            event = Event()
            event.add("uid", f"{deadline.kind}-{meeting.calendar_uid}")
            event.add("dtstamp", clock.now())
            event.add("dtstart", deadline.day)
            event.add("summary", f"{deadline.word}: {meeting.body.name} {meeting.day.text}")
            event.add("transp", "TRANSPARENT")
            yield event
