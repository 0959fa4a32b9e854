"""Who outside the body gets a meeting's summons."""

from sqlalchemy.orm import Session

from app.association.organisation import queries as organisation_queries
from app.kernel.core.actor import Role
from app.meetings.agenda.domain import InviteePart
from app.meetings.agenda.models import Invitee, Meeting


def invite_office(session: Session, meeting: Meeting) -> None:
    """Invite the director, and let the administrators have the summons for information."""
    parts: dict[int, InviteePart] = {}
    for seat in organisation_queries.list_office_seats(session, meeting.held_on):
        part = InviteePart.OTHER if seat.role is Role.DIRECTOR else InviteePart.FOR_INFORMATION
        parts.setdefault(seat.person_id, part)
    session.add_all(Invitee(meeting_id=meeting.id, person_id=n, part=parts[n]) for n in parts)
