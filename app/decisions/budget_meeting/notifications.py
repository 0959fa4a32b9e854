"""E-mail to the registrars who announce a public meeting (rule F19)."""

from sqlalchemy.orm import Session

from app.association.organisation import queries as organisation
from app.kernel.mail import outbox
from app.kernel.mail.outbox import OutboxMessage
from app.kernel.mail.templates import Email, queue_rendered, render_email

_SUBJECT_TYPE = "meeting_announcement"  # about a meeting


def queue_request(session: Session, *, meeting_id: int, recipient: str, notice: str) -> None:
    email = render_email(
        "decisions/budget_meeting/email/request.txt", association=organisation.get_association(session), notice=notice
    )
    _queue(session, meeting_id, recipient, email)


def queue_withdrawal(session: Session, *, meeting_id: int, recipient: str, occasion: str) -> None:
    email = render_email(
        "decisions/budget_meeting/email/withdrawal.txt",
        association=organisation.get_association(session),
        occasion=occasion,
    )
    _queue(session, meeting_id, recipient, email)


def _queue(session: Session, meeting_id: int, recipient: str, email: Email) -> None:
    queue_rendered(
        session,
        email,
        sender=organisation.get_association(session).name,
        address=recipient,
        subject_type=_SUBJECT_TYPE,
        subject_id=meeting_id,
    )


def get_latest_requests(session: Session, meeting_id: int) -> dict[str, OutboxMessage]:
    """Return the latest e-mail about a meeting to each address."""
    messages = outbox.messages_about(session, subject_type=_SUBJECT_TYPE, subject_id=meeting_id)
    return {message.recipient: message for message in messages}
