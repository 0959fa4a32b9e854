"""Propose a convener for a new meeting, and reuse the office's choice for the body's later meetings.

The convener is the person in whose name the summons is sent. A meeting without one is convened by the association. The
office's choice is stored as a confirmation of the convener's name, so that the summons page does not remark on it. If
the confirmed name is the association's, a missing convener is intended.
"""

from sqlalchemy.orm import Session

from app.association.organisation import queries as organisation_queries
from app.association.organisation.queries import seats as seat_queries
from app.documents.confirmations.domain import ASSOCIATION
from app.documents.confirmations.queries import is_confirmed
from app.documents.confirmations.services import confirm
from app.kernel.core import clock
from app.kernel.core.actor import Actor, Role
from app.kernel.database import audit_log
from app.meetings.agenda.documents import format_convener
from app.meetings.agenda.domain.meeting.states import UNSENT
from app.meetings.agenda.models import Meeting
from app.meetings.agenda.queries.meeting import meetings
from app.meetings.agenda.queries.summons.guests import find_convener

_record_audit = audit_log.Recorder("meeting")


def build_convener_key(body_id: int) -> str:
    """Return the key under which the office's choice of a body's convener is stored."""
    return f"convener:{body_id}"


def find_carried_convener_id(session: Session, body_id: int) -> int | None:
    """Return the convener of the body's last planned meeting, unless that person has lost a role since."""
    last = meetings.find_last_planned_meeting(session, body_id)
    person = find_convener(session, last) if last else None
    if last is None or person is None:
        return None
    # The last planned meeting may lie in the future, and then nothing is lost yet.
    roles_then = seat_queries.get_person_roles(session, person.id, min(last.held_on, clock.today()))
    roles_now = seat_queries.get_person_roles(session, person.id, clock.today())
    return person.id if roles_then.issubset(roles_now) else None


def propose_convener_id(session: Session, actor: Actor, body_id: int) -> int | None:
    """Propose the last meeting's convener, else the chair, else the actor.

    None means that the association itself convenes, which is proposed if the office has confirmed it before.
    """
    if carried_id := find_carried_convener_id(session, body_id):
        return carried_id
    association = organisation_queries.get_association(session)
    if is_confirmed(session, ASSOCIATION, build_convener_key(body_id), association.name):
        return None
    seats = seat_queries.list_seats_on(session, body_id=body_id, day=clock.today())
    return next((seat.person_id for seat in seats if seat.role is Role.CHAIR), actor.person_id)


def is_assumed(session: Session, meeting: Meeting, convener: str) -> bool:
    """Return whether the office has neither sent a summons for the meeting's body nor chosen this convener."""
    if meetings.has_sent_summons(session, meeting.body_id):
        return False
    return not is_confirmed(session, ASSOCIATION, build_convener_key(meeting.body_id), convener)


def remember_choice(session: Session, actor: Actor, meeting: Meeting) -> None:
    """Store the meeting's convener as confirmed, and copy it to the body's later unsent meetings that have none."""
    session.flush()
    key = build_convener_key(meeting.body_id)
    association = organisation_queries.get_association(session)
    confirm(session, actor=actor, subject=ASSOCIATION, key=key, value=format_convener(session, meeting, association))
    if is_confirmed(session, ASSOCIATION, key, association.name):
        return  # the association itself convenes, so the other meetings are meant to have none
    for other in meetings.list_meetings_of_body(session, meeting.body_id):
        if other.held_on > meeting.held_on and other.state in UNSENT and other.convener_id is None:
            other.convener_id = meeting.convener_id
            _record_audit(session, actor, other, "edited", f"angav samma sammankallande som {meeting.day.text}")
