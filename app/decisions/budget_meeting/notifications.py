"""E-mail to the registrars who announce a public meeting (rule F19)."""

from sqlalchemy.orm import Session

from app.association.organisation import queries as organisation
from app.kernel.mail import outbox
from app.kernel.mail.outbox import OutboxMessage

_SUBJECT_TYPE = "meeting_announcement"  # about a meeting

_REQUEST = """Till registratorn

Sätt upp tillkännagivandet nedan på er anslagstavla så snart det går, och låt det vara uppe till \
och med sammanträdet. Det ersätter tidigare tillkännagivanden om samma sammanträde.

Meddela {contact} vilket datum det sattes upp.

TILLKÄNNAGIVANDE

{notice}
"""

_WITHDRAWAL = """Till registratorn

Ta ned tillkännagivandet om det offentliga sammanträdet {occasion}. Budgeten ska inte längre \
fastställas då.
"""

_FOOTER = """
--
Du får det här meddelandet eftersom {association} tillkännager sina offentliga sammanträden på er \
anslagstavla.
"""


def queue_request(session: Session, *, meeting_id: int, recipient: str, notice: str) -> None:
    contact = organisation.get_association(session).email or "förbundets kansli"
    body = _REQUEST.format(contact=contact, notice=notice)
    _queue(session, meeting_id, recipient, "Sätt upp tillkännagivande om sammanträde", body)


def queue_withdrawal(session: Session, *, meeting_id: int, recipient: str, occasion: str) -> None:
    body = _WITHDRAWAL.format(occasion=occasion)
    _queue(session, meeting_id, recipient, "Ta ned tillkännagivande om sammanträde", body)


def _queue(session: Session, meeting_id: int, recipient: str, heading: str, body: str) -> None:
    association = organisation.get_association(session).name
    outbox.queue_mail(
        session,
        recipient=recipient,
        heading=f"{heading}, {association}",
        body=body + _FOOTER.format(association=association),
        subject_type=_SUBJECT_TYPE,
        subject_id=meeting_id,
    )


def latest_requests(session: Session, meeting_id: int) -> dict[str, OutboxMessage]:
    """Return the latest e-mail about a meeting to each address."""
    messages = outbox.messages_about(session, subject_type=_SUBJECT_TYPE, subject_id=meeting_id)
    return {message.recipient: message for message in messages}
