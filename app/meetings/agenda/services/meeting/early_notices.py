"""Tell a body's members that a meeting is cancelled, or held after all, before any summons has been sent."""

from sqlalchemy.orm import Session

from app.association.accounts.queries import get_sender_name
from app.association.organisation.domain.bodies import format_genitive
from app.association.organisation.queries import seats as seat_queries
from app.association.organisation.queries.departures import may_email
from app.association.outgoing.services import check_typed_text
from app.kernel.core import clock
from app.kernel.mail.outbox import messages_about
from app.kernel.mail.templates import queue_rendered, render_email
from app.meetings.agenda.domain.meeting.states import MeetingState
from app.meetings.agenda.models import Meeting
from app.meetings.agenda.queries.summons import deliveries


def list_members(session: Session, meeting: Meeting, *, of_cancellation: bool) -> list[seat_queries.SeatRow]:
    """List whom to tell. That a meeting is held after all is news only to those who were told that it was not."""
    if meeting.hours.ends <= clock.now() or deliveries.find_last_summons(session, meeting.id):
        return []
    if not (of_cancellation or messages_about(session, subject_type=Meeting.__tablename__, subject_id=meeting.id)):
        return []
    seats = seat_queries.list_seats_on(session, body_id=meeting.body_id, day=meeting.held_on)
    return [seat for seat in seats if may_email(session, seat.email)]


def notify_members(session: Session, meeting: Meeting) -> None:
    members = list_members(session, meeting, of_cancellation=meeting.state is MeetingState.CANCELLED)
    if members:
        check_typed_text(session, meeting, reason=meeting.cancelled_because)
    email = render_email(
        "meetings/agenda/email/early_notice.txt", meeting=meeting, genitive=format_genitive(meeting.body.name)
    )
    for seat in members:
        queue_rendered(
            session,
            email,
            sender=get_sender_name(session),
            address=seat.email,
            name=seat.name,
            subject_type=Meeting.__tablename__,
            subject_id=meeting.id,
        )
