"""Queries about undelivered e-mails, and about those that had a file."""

from collections.abc import Iterable, Sequence
from datetime import datetime, timedelta
from typing import NamedTuple

from sqlalchemy import Text, cast, func, or_, select
from sqlalchemy.orm import Session

from app.association.accounts.domain.names import normalize_email
from app.association.accounts.models import Invitation, Person, User
from app.association.outgoing.queries import MAY_ARRIVE, find_word_original
from app.kernel.core import clock
from app.kernel.database import db
from app.kernel.database.prepared_statements import Statement, prepared
from app.kernel.mail import outbox
from app.kernel.mail.attachments import Form, Part, get_form, iter_parts
from app.kernel.mail.message import format_addresses
from app.kernel.mail.outbox import OutboxMessage
from app.kernel.mail.statuses import STOPPED_NOTE, DeliveryStatus
from app.kernel.text.emails import Message, reports

_BOUNCE_TERM = timedelta(days=7)  # servers give up after about five
_CLOCK_SKEW = timedelta(minutes=10)
_MAX_HALF_MATCHES = 3


def list_undelivered(session: Session, *, limit: int) -> list[OutboxMessage]:
    """List the undelivered e-mails that await a decision, newest first."""
    statement = select(OutboxMessage).where(*outbox.undelivered_filters())
    newest_first = statement.order_by(OutboxMessage.failed_at.desc(), OutboxMessage.id.desc())
    return list(session.scalars(newest_first.limit(limit)))


def count_undelivered(session: Session) -> tuple[int, int]:
    """Count the recent undelivered e-mails that await a decision: all, and those that a mark has stopped."""
    statement = _select_undelivered_count(since=clock.now() - outbox.UNDELIVERED_MAX_AGE)
    total, stopped = db.fetch_rows(session, statement).one()
    return total, stopped


@prepared
def _select_undelivered_count(*, since: datetime) -> Statement:
    stopped = func.count().filter(OutboxMessage.last_error == STOPPED_NOTE)
    return select(func.count(), stopped).select_from(OutboxMessage).where(*outbox.undelivered_filters(since))


class MailedFile(NamedTuple):
    """A file as one e-mail carried it. ``filename`` is empty while the form is not chosen."""

    message: OutboxMessage
    status: DeliveryStatus
    filename: str
    pdf_sha256: str  # empty unless it left as a PDF that is still stored


def list_mailings(session: Session, sha256: str) -> list[MailedFile]:
    """List the e-mails that have the file with this SHA-256, oldest first."""
    statement = select(OutboxMessage).where(cast(OutboxMessage.attachments, Text).contains(sha256))
    return [
        MailedFile(
            message,
            outbox.get_status(message),
            "" if get_form(attachment) is Form.UNDECIDED else part.filename,
            attachment.get("pdf_sha256", ""),
        )
        for message in session.scalars(statement.order_by(OutboxMessage.id))
        for attachment, part in zip(message.attachments, iter_parts(message.attachments), strict=True)
        if attachment["sha256"] == sha256
    ]


def find_word_file(session: Session, *, key: str, number: int, user_id: int) -> Part | None:
    """Return the document whose PDF was an e-mail's attachment, if it went to this login and has not become secret."""
    has_key = OutboxMessage.message_id.startswith(f"<{key}@", autoescape=True)  # in any domain
    message = session.scalar(select(OutboxMessage).where(has_key, MAY_ARRIVE))
    if message is None or normalize_email(message.recipient) != session.get_one(User, user_id).email:
        return None
    attachment = dict(enumerate(message.attachments, start=1)).get(number)
    if attachment is None or outbox.has_become_secret(session, message):
        return None
    return find_word_original(session, attachment)


class Bounced(NamedTuple):
    message: OutboxMessage
    status: str


def find_bounced(session: Session, bounce: Message) -> Bounced | None:
    """Return the e-mail of Klubba's that a bounce names, by both its Message-ID, which is random, and its recipient."""
    if not bounce.failures:
        return None
    status_by_address = {failure.address: failure.status for failure in bounce.failures if failure.address}
    statement = select(OutboxMessage).where(OutboxMessage.message_id.in_(reports.list_returned_ids(bounce)))
    for message in session.scalars(statement.order_by(OutboxMessage.id.desc())):
        for address in format_addresses(message.recipient).lower().split(", "):
            if address in status_by_address:
                return Bounced(message, status_by_address[address])
    return None


def list_half_matches(session: Session, bounce: Message) -> list[Bounced]:
    """List the sent e-mails that a bounce may be about, when it does not name both an id and its recipient.

    A forwarded e-mail comes back with its id and another address. If the id is unknown, a relay may have replaced it,
    and the latest e-mails to the address are listed.
    """
    if not bounce.failures or find_bounced(session, bounce):
        return []
    status_by_address = {failure.address: failure.status for failure in bounce.failures if failure.address}
    latest = select(OutboxMessage).order_by(OutboxMessage.id.desc()).limit(_MAX_HALF_MATCHES)
    messages = session.scalars(latest.where(OutboxMessage.message_id.in_(reports.list_returned_ids(bounce)))).all()
    if not messages:
        returned_at = bounce.sent_at or bounce.received_at or clock.now()
        is_recent = OutboxMessage.sent_at.between(returned_at - _BOUNCE_TERM, returned_at + _CLOCK_SKEW)
        has_address = func.lower(OutboxMessage.recipient).in_(list(status_by_address))
        messages = session.scalars(latest.where(is_recent, has_address)).all()
    return [
        Bounced(message, status_by_address.get(message.recipient.lower(), bounce.failures[0].status))
        for message in messages
        if message.sent_at
    ]


def list_misaddressed_invitees(session: Session) -> Sequence[User]:
    """List the unused logins whose latest invitation has recently gone to a former address."""
    latest_id = select(func.max(Invitation.id)).where(Invitation.user_id == User.id).scalar_subquery()
    is_latest = (OutboxMessage.subject_type == Invitation.__tablename__) & (OutboxMessage.subject_id == latest_id)
    statement = select(User).join(OutboxMessage, is_latest).where(~User.is_activated, User.closed_at.is_(None))
    is_recent = OutboxMessage.sent_at > clock.now() - outbox.UNDELIVERED_MAX_AGE
    return session.scalars(statement.where(is_recent, OutboxMessage.recipient != User.email).order_by(User.id)).all()


def lock_message(session: Session, message_id: int) -> OutboxMessage:
    """Return an outbox message, locked until the transaction ends; raises NotFound."""
    return db.or_404(session.get(OutboxMessage, message_id, with_for_update=True))


def map_people_by_email(session: Session, addresses: Iterable[str]) -> dict[str, tuple[int, str]]:
    """Map each lower-cased address to the (id, name) of its holder in the register."""
    lowered_addresses = {address.lower() for address in addresses}
    # Lowered in Python too: SQLite leaves Å as it is.
    has_address = or_(Person.email.in_(lowered_addresses), func.lower(Person.email).in_(lowered_addresses))
    rows = session.scalars(select(Person).where(has_address).order_by(Person.id.desc()))
    return {person.email.lower(): (person.id, person.name) for person in rows}
