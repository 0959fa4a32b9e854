"""Which addresses the summons to a meeting has gone to."""

from typing import NamedTuple

from sqlalchemy import and_, func, or_, select
from sqlalchemy.orm import Session

from app.association.accounts.domain.names import normalize_email
from app.association.accounts.models import Person
from app.kernel.mail.outbox import OutboxMessage
from app.kernel.mail.statuses import BOUNCED_NOTE, STOPPED_NOTE
from app.meetings.agenda.models import Meeting, Summons, SummonsRecipient

SENT_AGAIN = SummonsRecipient.__tablename__  # what a repeated summons is filed under in the outbox


class Addressee(NamedTuple):
    """Somebody who has been summoned. The addresses are folded, and ``sent_to`` is oldest first."""

    # The person's current e-mail address.
    present: str
    sent_to: tuple[str, ...]
    last_message_id: int | None
    is_stopped: bool  # the last e-mail, by a later mark
    is_bounced: bool

    @property
    def is_unchanged(self) -> bool:
        """Whether e-mail has been sent, and all of it to the current address."""
        return set(self.sent_to) == {self.present}


def list_addressees(session: Session, meeting_id: int) -> dict[int, Addressee]:
    """Return the summoned people's current and used e-mail addresses, by person id.

    An e-mail that was redirected before sending counts under the address it went to.
    """
    is_recipients_message = or_(
        OutboxMessage.id == SummonsRecipient.outbox_message_id,
        and_(OutboxMessage.subject_type == SENT_AGAIN, OutboxMessage.subject_id == SummonsRecipient.id),
    )
    rows = session.execute(
        select(
            Person.id,
            Person.email,
            func.coalesce(OutboxMessage.recipient, SummonsRecipient.email).label("address"),
            OutboxMessage.id.label("message_id"),
            OutboxMessage.last_error,
        )
        .select_from(SummonsRecipient)
        .join(Summons, Summons.id == SummonsRecipient.summons_id)
        .join(Person, Person.id == SummonsRecipient.person_id)
        .outerjoin(OutboxMessage, is_recipients_message)
        .where(Summons.meeting_id == meeting_id)
        .order_by(func.coalesce(OutboxMessage.id, 0), SummonsRecipient.id)
    )
    addressees: dict[int, Addressee] = {}
    for row in rows:
        sent_to = addressees[row.id].sent_to if row.id in addressees else ()
        if row.address:
            sent_to += (normalize_email(row.address),)
        addressees[row.id] = Addressee(
            normalize_email(row.email),
            sent_to,
            row.message_id,
            row.last_error == STOPPED_NOTE,
            (row.last_error or "").startswith(BOUNCED_NOTE),
        )
    return addressees


def find_summoned_meeting(session: Session, message: OutboxMessage) -> Meeting | None:
    """Return the meeting whose summons the e-mail is."""
    is_its_recipient = SummonsRecipient.outbox_message_id == message.id
    if message.subject_type == SENT_AGAIN:
        is_its_recipient = SummonsRecipient.id == message.subject_id
    meeting_ids = select(Summons.meeting_id).join(Summons.recipients).where(is_its_recipient)
    return session.scalar(select(Meeting).where(Meeting.id.in_(meeting_ids)))


def is_summons(session: Session, message: OutboxMessage) -> bool:
    """Word that a meeting is called off does not count: it has no links or files."""
    return message.calendar_method != "CANCEL" and find_summoned_meeting(session, message) is not None
