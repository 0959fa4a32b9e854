"""Store the people outside the body who get a meeting's summons: guests, and the office's staff.

The staff are invited by default, so leaving one of them out is stored too, as an ``UninvitedOfficial``. An
invitee's "part" says whether the person is asked to attend (``OTHER``), or gets the summons only for information.
"""

from collections.abc import Mapping

from sqlalchemy import delete
from sqlalchemy.orm import Session

from app.association.organisation.queries import seats as seat_queries
from app.association.organisation.queries.departures import may_email
from app.kernel.core.actor import Actor
from app.meetings.agenda.domain.meeting.states import MeetingState
from app.meetings.agenda.domain.summons.kinds import InviteeOffice, InviteePart
from app.meetings.agenda.models import Invitee, Meeting, UninvitedOfficial
from app.meetings.agenda.queries.meeting.meetings import list_meetings_where
from app.meetings.agenda.queries.summons import deliveries

_NOT_SUMMONED = (MeetingState.PLANNED, MeetingState.DRAFTING)


def _map_offices(session: Session, meeting: Meeting) -> dict[int, InviteeOffice]:
    """Map the id of each person who works at the office on the meeting's day to the role: director or administrator."""
    offices: dict[int, InviteeOffice] = {}
    for seat in seat_queries.list_office_seats(session, meeting.held_on):
        offices.setdefault(seat.person_id, InviteeOffice(seat.role))
    return offices


def invite_office(session: Session, meeting: Meeting) -> None:
    """Invite the director, and let the administrators have the summons for information."""
    for person_id, office in _map_offices(session, meeting).items():
        part = InviteePart.OTHER if office is InviteeOffice.DIRECTOR else InviteePart.FOR_INFORMATION
        session.add(Invitee(meeting_id=meeting.id, person_id=person_id, part=part, office=office))


def list_previous_invitees(session: Session, meeting: Meeting, part: InviteePart) -> list[deliveries.InvitedRow]:
    """List those from outside the office who had this part in the previous meeting's summons, and have none in this."""
    is_earlier = Meeting.body_id == meeting.body_id, Meeting.held_on < meeting.held_on
    earlier = list_meetings_where(session, *is_earlier, Meeting.state != MeetingState.CANCELLED)
    if not earlier or earlier[-1].state in _NOT_SUMMONED:
        return []
    invited_ids = {row.person_id for row in deliveries.list_invitee_entities(session, meeting.id)}
    rows = (
        row for row in deliveries.list_invitees(session, earlier[-1]) if row.part is part and row.office_role is None
    )
    return [row for row in rows if row.person_id not in invited_ids and may_email(session, row.email)]


def copy_previous_recipients(session: Session, meeting: Meeting) -> None:
    """Copy the previous meeting's recipients for information. Its guests are only offered, on the summons page."""
    for row in list_previous_invitees(session, meeting, InviteePart.FOR_INFORMATION):
        session.add(Invitee(meeting_id=meeting.id, person_id=row.person_id, part=row.part))


def store_invitees(session: Session, meeting: Meeting, parts_by_person: Mapping[int, InviteePart]) -> bool:
    """Make exactly these people the invitees, and return whether that changed anything.

    A person who works at the office on the meeting's day is invited for that role. Anybody else is a guest.
    """
    current = {row.person_id: row.part for row in deliveries.list_invitees(session, meeting)}
    if current == parts_by_person:
        return False
    _write_rows(session, meeting, current, parts_by_person)
    return True


def on_summons_sent(session: Session, _actor: Actor | None, meeting: Meeting) -> None:
    """Write rows for the staff who were invited by default, since exports and personal data extracts read only rows.

    Pass the extra recipients on to the next meeting, if that is already planned.
    """
    current = {row.person_id: row.part for row in deliveries.list_invitees(session, meeting)}
    stored = {row.person_id: row.part for row in deliveries.list_invitee_entities(session, meeting.id)}
    if current != stored:
        _write_rows(session, meeting, current, current)
    is_later = Meeting.body_id == meeting.body_id, Meeting.held_on > meeting.held_on
    if later := list_meetings_where(session, *is_later, Meeting.state.in_(_NOT_SUMMONED)):
        copy_previous_recipients(session, later[0])


def _write_rows(
    session: Session, meeting: Meeting, current: Mapping[int, InviteePart], parts_by_person: Mapping[int, InviteePart]
) -> None:
    """Store exactly ``parts_by_person``. ``current`` has the invitees so far, including staff without a row."""
    offices = _map_offices(session, meeting)
    rows = {row.person_id: row for row in deliveries.list_invitee_entities(session, meeting.id)}
    for person_id in rows.keys() - parts_by_person.keys():
        session.delete(rows[person_id])
    for person_id in {**current, **parts_by_person}:  # rows are listed by id, so add the present invitees first
        if person_id in parts_by_person:
            row = rows.get(person_id) or Invitee(meeting_id=meeting.id, person_id=person_id)
            row.part = parts_by_person[person_id]
            row.office = offices.get(person_id)
            session.add(row)
    session.execute(delete(UninvitedOfficial).filter_by(meeting_id=meeting.id))
    for person_id in sorted(offices.keys() - parts_by_person.keys()):
        session.add(UninvitedOfficial(meeting_id=meeting.id, person_id=person_id))
