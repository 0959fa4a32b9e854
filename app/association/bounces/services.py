"""Resending and dismissing undelivered e-mails."""

from sqlalchemy.orm import Session

from app.association.bounces import queries
from app.kernel.core.actor import Actor
from app.kernel.core.hooks import Hook
from app.kernel.database import audit_log
from app.kernel.mail import outbox

addressed_at: Hook[[Session, outbox.OutboxMessage], str | None] = Hook()
"""Answers with the page where a letter's address is chosen, when that is not the register."""

_note = audit_log.Recorder("letters")


def send_again(session: Session, *, actor: Actor | None, message_id: int) -> str:
    """Requeue an undelivered e-mail and return its address. Idempotent.

    Raises:
        NotFound: when there is no such letter.
    """
    found = queries.letter(session, message_id)
    if found.failed_at is not None:
        outbox.resend(found)
        sentence = f"skickade meddelandet ”{found.heading}” igen till {found.recipient}"
        _note(session, actor, found, "sent_again", sentence)
    return found.recipient


def set_aside(session: Session, *, actor: Actor | None, message_id: int) -> None:
    """Mark an undelivered e-mail as not needed.

    Raises:
        NotFound: when there is no such letter.
    """
    found = queries.letter(session, message_id)
    if outbox.dismiss(found):
        sentence = (
            f"registrerade att meddelandet ”{found.heading}” till {found.recipient} inte behövs"
        )
        _note(session, actor, found, "set_aside", sentence)
