"""Noting bounces, and resending what was not delivered or went to a wrong address."""

from collections.abc import Callable, Iterable
from functools import partial
from typing import NamedTuple

from sqlalchemy.orm import Session

from app.association.accounts.services import invite
from app.association.bounces import queries
from app.association.personal_links.services.renewal import renew_links
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError
from app.kernel.core.hooks import Hook, QuestionHook
from app.kernel.database import audit_log
from app.kernel.mail import outbox
from app.kernel.text.emails import Message


class Misaddressed(NamedTuple):
    """Something that went to another address than its recipients have now. ``send`` writes it anew for them."""

    heading: str
    addresses: list[str]
    send: Callable[..., object]  # takes ``actor``


misaddressed: Hook[[Session], Iterable[Misaddressed]] = Hook()
"""Answers with what still holds, and is worth sending again after an address has been corrected."""

addressed_at: Hook[[Session, outbox.OutboxMessage], str | None] = Hook()
"""Answers with the page where a letter's address is chosen, when that is not the register, or
where a stopped one is sent anew."""

written_anew: QuestionHook[[Session, outbox.OutboxMessage], bool] = QuestionHook()
"""Answers whether a bounced letter is written anew on that page, since its links and files may no longer hold."""

outdated: Hook[[Session, outbox.OutboxMessage], bool] = Hook()
"""Answers whether an undelivered letter says what no longer holds."""

SENTENCES = {
    "letters.outdated": (
        "Meddelandet är inaktuellt, eller har en länk som inte gäller för adressen. "
        "Gör ett nytt utskick från den ansökan eller det möte som det gäller."
    ),
    "letters.written_anew": "Meddelandet kom i retur och skickas på nytt från utskickets sida.",
}

MAX_LISTED = 50
RESEND_OFFER = "Välj vad som ska skickas till den nya adressen."

_record_audit = audit_log.Recorder("letters")


def note_bounce(session: Session, actor: Actor | None, received: Message) -> None:
    """Mark an e-mail as not delivered, if the received message is its bounce. Twice changes nothing."""
    if bounced := queries.find_bounced(session, received):
        link_bounce(session, actor, received, bounced)


def link_bounce(session: Session, actor: Actor | None, received: Message, bounced: queries.Bounced) -> bool:
    """Mark this e-mail as not delivered. Return False if the bounce is already noted."""
    message = bounced.message
    session.refresh(message, with_for_update=True)
    if not outbox.mark_bounced(message, received.sent_at or received.received_at or message.created_at, bounced.status):
        return False
    _record_audit(session, actor, message, "bounced", f"registrerade att meddelande {message.id} kom i retur")
    return True


def is_written_anew(session: Session, message: outbox.OutboxMessage) -> bool:
    return message.bounced_at is not None and written_anew(session, message)


def resend_email(session: Session, *, actor: Actor | None, message_id: int) -> str:
    """Requeue an undelivered e-mail and return its address. Idempotent.

    Raises:
        NotFound: when there is no such letter.
        DomainError: when a mark would stop it, or it no longer holds.
    """
    message = queries.lock_message(session, message_id)
    if message.failed_at is not None:
        if outbox.has_become_secret(session, message):
            raise DomainError("outbox.secret_text")
        if is_written_anew(session, message):
            raise DomainError("letters.written_anew")
        body = renew_links(session, message.body, message.recipient)
        if body is None or any(outdated(session, message)):
            raise DomainError("letters.outdated")
        message.body = body
        outbox.resend(message)
        sentence = f"skickade meddelandet ”{message.heading}” igen till {message.recipient}"
        _record_audit(session, actor, message, "sent_again", sentence)
    return message.recipient


def map_misaddressed(session: Session) -> dict[str, Misaddressed]:
    """Map a key to each thing that can be sent again. The key changes with the addresses."""
    rows = [
        Misaddressed(
            "Inbjudan att logga in", [user.email], partial(invite, session, person_id=user.person_id, email=user.email)
        )
        for user in queries.list_misaddressed_invitees(session)
    ]
    rows += [row for answer in misaddressed(session) for row in answer]
    return {" ".join([row.heading, *row.addresses]): row for row in rows}


def has_mail_to_resend(session: Session, address: str) -> bool:
    """Say whether anything waits to be sent again to an address. The pages that correct one then lead there."""
    waiting = [message.recipient for message in queries.list_undelivered(session, limit=MAX_LISTED)]
    waiting += [each for row in map_misaddressed(session).values() for each in row.addresses]
    return address.lower() in map(str.lower, waiting)


def dismiss_email(session: Session, *, actor: Actor | None, message_id: int) -> None:
    """Mark an undelivered e-mail as not needed.

    Raises:
        NotFound: when there is no such letter.
    """
    message = queries.lock_message(session, message_id)
    if outbox.dismiss(message):
        sentence = f"registrerade att meddelandet ”{message.heading}” till {message.recipient} inte behövs"
        _record_audit(session, actor, message, "set_aside", sentence)
