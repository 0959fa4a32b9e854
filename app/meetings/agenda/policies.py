"""Who may do what with meetings: each permission is an OR of ANDs."""

from typing import Any

from app.kernel.core.actor import Actor, Role, has_meeting_seat, is_auditor, is_office, is_signed_in, permission
from app.meetings.agenda.domain.items.agenda import ItemAccess
from app.meetings.agenda.domain.meeting.states import is_agenda_shared
from app.meetings.agenda.models import Meeting


def in_its_body(actor: Actor | None, obj: object | None) -> bool:
    """Return whether the actor has a seat in the meeting's body; also accepts list rows."""
    body_id_of_meeting = getattr(obj, "body_id", None)
    if actor is None or body_id_of_meeting is None:
        return actor is not None
    return any(body_id == body_id_of_meeting for _, body_id in actor.seats)


def chairs_its_body(actor: Actor | None, obj: object | None) -> bool:
    """Return whether the actor chairs the meeting's body."""
    if actor is None or not isinstance(obj, Meeting):
        return actor is not None and any(role is Role.CHAIR for role, _ in actor.seats)
    return (Role.CHAIR, obj.body_id) in actor.seats


def is_shared(_actor: Actor | None, obj: object | None) -> bool:
    """Return whether the meeting's agenda has been sent out (rule O5)."""
    if not isinstance(obj, Meeting):
        return True
    return is_agenda_shared(obj.state, obj.calendar_sequence)


def is_summoned_ahead(actor: Actor | None, obj: object | None) -> bool:
    """Return whether the actor's future term covers the meeting, and it is summoned.

    Also accepts list rows. One without the summons's sequence number is of a meeting that has been held.
    """
    if actor is None or not actor.coming_seats:
        return False
    if obj is None:
        return True
    meeting: Any = obj  # a Meeting or a row of one
    if not hasattr(meeting, "calendar_sequence"):
        return False
    return is_agenda_shared(meeting.state, meeting.calendar_sequence) and any(
        seat.covers(meeting.body_id, meeting.held_on) for seat in actor.coming_seats
    )


def writes_item(actor: Actor | None, obj: object | None) -> bool:
    """Return whether the office has named the actor as a co-author of the item."""
    if actor is None or not isinstance(obj, ItemAccess):
        return actor is not None
    return actor.person_id in obj.authors


# That there is a meeting, when and where.
READ_MEETINGS = permission("meetings.read", is_office, (has_meeting_seat, in_its_body), is_auditor, is_summoned_ahead)
# Follow the link in a summons; a user without a seat sees why the papers are hidden.
FOLLOW_SUMMONS = permission("meetings.follow_summons", is_signed_in)
# What is on the agenda: a draft is the office's and the chair's until the summons is sent.
READ_AGENDA = permission(
    "meetings.read_agenda",
    is_office,
    chairs_its_body,
    (has_meeting_seat, in_its_body, is_shared),
    (is_auditor, is_shared),
    is_summoned_ahead,
)
# Open an annex: readers of the agenda, and signers of the minutes that it belongs to.
READ_ANNEX = permission("meetings.read_annex", is_signed_in)
# Plan, change and cancel meetings, write the agenda, send the summons.
PLAN_MEETINGS = permission("meetings.plan", is_office)
# Ask for a matter to be taken up; the office decides when.
WISH_MATTER = permission("meetings.wish", is_office, (has_meeting_seat, in_its_body))
# Write the text, proposal and annexes of one item, and nothing else.
WRITE_ITEM = permission("meetings.write_item", is_office, writes_item)
