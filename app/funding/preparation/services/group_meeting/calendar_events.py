"""Build the iCalendar events for a preparatory group's meeting, for e-mailed invitations and for calendar feeds.

Both use the meeting's UID, so a calendar shows it once (RFC 5546).
"""

from datetime import date, datetime

from icalendar import Event
from sqlalchemy.orm import Session

from app.funding.applications.models import GroupMeeting
from app.funding.applications.policies import KEEP_GROUPS
from app.funding.preparation.queries import group_meetings as meeting_queries
from app.funding.preparation.services.group_meeting.attendance import find_respondent
from app.kernel.core import clock, days
from app.kernel.core.actor import Actor
from app.kernel.core.settings import reads_mail_to
from app.kernel.database import db
from app.kernel.mail.outbox import OutboxMessage


def _build_event(meeting: GroupMeeting, title: str, *, is_cancelled: bool, advice: str = "") -> Event:
    """Build the event. It has neither the agenda nor a personal link, since calendars are often shared.

    ``is_cancelled`` is also true for a recipient who is no longer summoned to a meeting that still takes place.
    """
    event = Event()
    event.add("uid", meeting.calendar_uid)
    event.add("sequence", meeting.calendar_sequence)
    event.add("dtstamp", clock.now())
    event.add("dtstart", datetime.combine(meeting.held_on, db.require(meeting.starts_at), clock.STOCKHOLM))
    event.add("dtend", datetime.combine(meeting.held_on, db.require(meeting.ends_at), clock.STOCKHOLM))
    event.add("summary", f"Inställt: {title}" if meeting.is_cancelled else title)
    event.add("location", meeting.place)
    event.add("status", "CANCELLED" if is_cancelled else "CONFIRMED")
    description = f"{advice}\n\n{meeting.digital_link}".strip()
    if description and not is_cancelled:
        event.add("description", description)
    return event


def explain_declining(session: Session, meeting: GroupMeeting, address: str) -> str:
    if find_respondent(session, meeting, addresses=[address]):
        return "Kan du inte komma? Anmäl förhinder via länken till kallelsen, eller kontakta kansliet."
    return "Meddela kansliet om du inte kan komma."


def add_invitation(
    session: Session, message: OutboxMessage, meeting: GroupMeeting, *, sender: str, is_cancelled: bool = False
) -> None:
    is_invited = message.recipient != meeting.calendar_organiser.lower()  # an organiser cannot be invited
    advice = explain_declining(session, meeting, message.recipient)
    event = _build_event(meeting, f"{meeting.name}, {sender}", is_cancelled=is_cancelled, advice=advice)
    event.add("organizer", f"mailto:{meeting.calendar_organiser}", parameters={"CN": sender})
    if is_invited:
        # Ask for a reply only if it will reach Klubba's inbox.
        takes_replies = reads_mail_to(meeting.calendar_organiser) and not is_cancelled
        wants_reply = takes_replies and find_respondent(session, meeting, addresses=[message.recipient])
        rsvp = "TRUE" if wants_reply else "FALSE"
        event.add("attendee", f"mailto:{message.recipient}", parameters={"PARTSTAT": "NEEDS-ACTION", "RSVP": rsvp})
    if is_cancelled:
        message.calendar_method = "CANCEL"
    else:
        message.calendar_method = "REQUEST" if is_invited else "PUBLISH"
    calendar = days.new_calendar("sammantraden", message.calendar_method)
    calendar.add_component(event)
    message.calendar = days.serialize_calendar(calendar)


def list_feed_events(session: Session, owner: Actor, since: date) -> list[Event]:
    body_ids = None if owner.may(KEEP_GROUPS) else [body_id for _, body_id in owner.seats if body_id]
    return [
        _build_event(meeting, meeting.name, is_cancelled=meeting.is_cancelled)
        for meeting in meeting_queries.list_group_meetings(session, body_ids)
        if meeting.starts_at and meeting.held_on >= since
    ]
