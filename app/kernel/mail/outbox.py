"""The transactional outbox: an e-mail is saved as a row and sent only after the commit."""

import re
import uuid
from collections.abc import Sequence
from datetime import datetime, timedelta
from email.utils import parseaddr
from enum import StrEnum
from typing import Any

import sqlalchemy as sa
from sqlalchemy import CheckConstraint, ColumnElement, Index, Select, func, select, update
from sqlalchemy.orm import Mapped, Session, mapped_column
from sqlalchemy.orm.attributes import flag_modified

from app.kernel.core import clock
from app.kernel.core.errors import DomainError
from app.kernel.core.hooks import Hook
from app.kernel.core.settings import settings
from app.kernel.database import bell, holds, secrecy, storage
from app.kernel.database.db import Base, enum_check
from app.kernel.database.encryption import EmailBody
from app.kernel.mail import statuses
from app.kernel.mail.attachments import Form, explain_word_files, list_checksums, mark_undecided, with_form

LEASE_DURATION = timedelta(minutes=45)  # longer than the slowest server may take for one e-mail
UNDELIVERED_MAX_AGE = timedelta(days=60)  # older failures no longer need attention
RETRY_DELAYS = (1, 5, 15, 60, 240, 720, 1440)  # minutes
# The subjects of e-mail that are not named as their tables.
SUBJECT_TABLES = {
    "summons_reminder": "summons",
    "meeting_reminder": "meeting",  # from earlier releases, if its summons was not found
    "meeting_announcement": "meeting",
    "notice_request": "minutes_version",
    "notice_board": "posting",
}


SENTENCES = {
    "outbox.secret_text": "Meddelandet skickas inte med e-post, eftersom det kan omfattas av sekretess.",
    "outbox.secret_file": "En bilaga kan omfattas av sekretess och skickas inte med e-post. Lämna den på annat sätt.",
}


class SecretTextError(DomainError):
    """The row that an e-mail is about is secret."""

    def __init__(self) -> None:
        super().__init__("outbox.secret_text")


class Clearance(StrEnum):
    """Why an e-mail could pass the question of secrecy when it was queued."""

    OPEN = "open"  # nothing that it was made from was secret
    WITHHELD = "withheld"  # it has no typed text and no file
    APPROVED = "approved"  # a person gave a reason


class OutboxMessage(Base):
    """An e-mail to one recipient. Its Message-ID is fixed, so a duplicate can be recognised."""

    __tablename__ = "outbox_message"
    __table_args__ = (
        CheckConstraint("sent_at IS NULL OR failed_at IS NULL", name="sent_or_failed"),
        enum_check("clearance", Clearance),
        Index("ix_outbox_message_waiting", "next_try_at"),
        Index(None, "subject_type", "subject_id"),
    )

    id: Mapped[int] = mapped_column(primary_key=True)
    message_id: Mapped[str] = mapped_column(unique=True, info=holds.NO_TEXT)
    recipient: Mapped[str] = mapped_column(info=holds.typed("Mottagare av e-post", personal=True))
    heading: Mapped[str] = mapped_column(info=holds.typed("Ämne i e-post", personal=True))
    body: Mapped[str] = mapped_column(EmailBody, info=holds.typed("Text i e-post", personal=True))
    # Each has a sha256, a filename and a media_type, and a Word file its form: see ``attachments``.
    attachments: Mapped[list[Any]] = mapped_column(
        info=holds.typed("Namn på en bilaga i e-post") | {storage.FILE_REFERENCE: True}
    )
    # An iCalendar object, sent as text/calendar.
    calendar: Mapped[str | None] = mapped_column(EmailBody, info=holds.typed("Kalenderinbjudan i e-post"))
    calendar_method: Mapped[str | None] = mapped_column(info=holds.NO_TEXT)
    subject_type: Mapped[str] = mapped_column(info=holds.NO_TEXT)
    subject_id: Mapped[int]
    created_at: Mapped[datetime]
    next_try_at: Mapped[datetime]
    attempts: Mapped[int] = mapped_column(default=0)
    last_error: Mapped[str | None] = mapped_column(info=holds.typed("Felmeddelande om e-post"))
    sent_at: Mapped[datetime | None]
    failed_at: Mapped[datetime | None]
    clearance: Mapped[Clearance | None]  # None: queued by 1.0.0 or earlier
    # Of an answer: the thread's Message-IDs, with spaces between. It answers the last.
    thread: Mapped[str | None] = mapped_column(info=holds.typed("Id för besvarad e-post"))
    bounced_at: Mapped[datetime | None]  # as the latest bounce is dated


attaching: Hook[[str, str, str], None] = Hook()
"""Called with the SHA-256, name and media type of a file that is about to be attached. It may raise DomainError."""
queued: Hook[[Session, OutboxMessage], None] = Hook()
"""Called with each e-mail that is put in the outbox."""
quotes_secret: Hook[[Session, OutboxMessage], bool] = Hook()
"""Subscribers say whether an e-mail quotes a row that is now secret, other than the one that it is filed under."""


def to_attachment(file: Any, *, as_stored: bool = False) -> dict[str, str]:
    """Describe a stored file as an entry of ``OutboxMessage.attachments``.

    A Word file that Klubba has made leaves as its PDF, unless it is to be handed out ``as_stored``.
    """
    attaching(file.sha256, file.filename, file.media_type)
    attachment = {"sha256": file.sha256, "filename": file.filename, "media_type": file.media_type}
    return with_form(attachment, Form.KEPT) if as_stored else attachment


def queue_mail(
    session: Session,
    *,
    recipient: str,
    heading: str,
    body: str,
    subject_type: str,
    subject_id: int,
    attachments: Sequence[dict[str, str]] = (),
    calendar: str | None = None,
    calendar_method: str | None = None,
    is_neutral: bool = False,
    approval: secrecy.Approval | None = None,
) -> OutboxMessage:
    """Queue an e-mail. This is the outbox's door: it asks whether the subject or an attachment is secret (rule O3).

    The text counts as made from the subject row, unless it ``is_neutral``: fixed words, numbers, days and links.
    Attachments refer to stored files by sha256, filename and media_type.

    Raises:
        SecretTextError, or DomainError ``outbox.secret_file``: unless there is an ``approval``.
    """
    if approval is None and not is_neutral and secrecy.list_grounds_of(session, subject_type, subject_id):
        raise SecretTextError
    if approval is None and _has_secret_file(session, attachments):
        raise DomainError("outbox.secret_file")
    clearance = Clearance.APPROVED if approval else Clearance.OPEN
    now = clock.now()
    message = OutboxMessage(
        message_id=build_message_id(settings().mail_from),
        recipient=recipient,
        heading=heading,
        body=body,
        attachments=list(map(mark_undecided, attachments)),
        calendar=calendar,
        calendar_method=calendar_method,
        subject_type=subject_type,
        subject_id=subject_id,
        created_at=now,
        next_try_at=now,
        clearance=Clearance.WITHHELD if is_neutral and not attachments else clearance,
    )
    session.add(message)
    queued(session, message)
    bell.ring_after_commit(session)
    return message


def build_message_id(sender: str) -> str:
    """Return a random Message-ID in the sender's domain, as spam filters expect."""
    _, address = parseaddr(sender)
    try:
        domain = address.rpartition("@")[2].encode("idna").decode()
    except UnicodeError:
        domain = ""
    if not re.fullmatch(r"[\w.-]+", domain):  # the e-mail waits until the sender is corrected
        domain = "klubba.invalid"
    return f"<{uuid.uuid4()}@{domain}>"


def _has_secret_file(session: Session, attachments: Sequence[dict[str, str]]) -> bool:
    return bool(secrecy.map_file_grounds(session, list_checksums(attachments)))


def has_become_secret(session: Session, message: OutboxMessage) -> bool:
    """Return whether a mark that came after the e-mail was queued covers its text or an attachment."""
    if message.clearance is None:  # nothing says whether its text was withheld
        return _has_secret_file(session, message.attachments)
    if message.clearance is not Clearance.OPEN:
        return False
    grounds = secrecy.list_grounds_of(session, message.subject_type, message.subject_id)
    return bool(grounds) or any(quotes_secret(session, message)) or _has_secret_file(session, message.attachments)


def get_status(message: OutboxMessage) -> statuses.DeliveryStatus:
    return statuses.derive_status(message.sent_at, message.failed_at, message.last_error)


def pending_filters() -> tuple[ColumnElement[bool], ...]:
    return OutboxMessage.sent_at.is_(None), OutboxMessage.failed_at.is_(None)


def held_filters() -> tuple[ColumnElement[bool], ...]:
    """Build filters for the messages that wait for a PDF."""
    is_later = OutboxMessage.next_try_at > clock.now()
    return *pending_filters(), is_later, OutboxMessage.last_error == statuses.AWAITING_PDF_NOTE


def _due_filters(now: datetime) -> tuple[ColumnElement[bool], ...]:
    return *pending_filters(), OutboxMessage.next_try_at <= now


def has_due_messages(session: Session) -> bool:
    return session.scalar(select(OutboxMessage.id).where(*_due_filters(clock.now())).limit(1)) is not None


def claim_next(session: Session) -> OutboxMessage | None:
    """Lease one due message. If the worker dies, the lease expires and another one takes it.

    Two workers never get the same row, because the UPDATE repeats the condition that it is due.
    """
    now = clock.now()
    next_id = session.scalar(
        select(OutboxMessage.id)
        .where(*_due_filters(now))
        .order_by(OutboxMessage.next_try_at, OutboxMessage.id)
        .limit(1)
        .with_for_update(skip_locked=True)
    )
    if next_id is None:
        return None
    return session.scalar(
        update(OutboxMessage)
        .where(OutboxMessage.id == next_id, *_due_filters(now))
        .values(next_try_at=now + LEASE_DURATION, attempts=OutboxMessage.attempts + 1)
        .returning(OutboxMessage)
    )


def mark_sent(message: OutboxMessage, *, saved_as_file: bool = False) -> None:
    """Mark the message as sent; ``saved_as_file`` notes that it was only written to disk."""
    message.sent_at, message.failed_at = clock.now(), None
    flag_modified(message, "failed_at")  # an erasure may have stopped it while it was being sent
    notes = (statuses.SAVED_AS_FILE_NOTE if saved_as_file else "", explain_word_files(message.attachments))
    message.last_error = " ".join(filter(None, notes)) or None


def mark_refused(message: OutboxMessage, error: str) -> None:
    """Give up on the message: it will not be delivered unless a user intervenes."""
    message.last_error = error
    message.failed_at = clock.now()


def mark_bounced(message: OutboxMessage, at: datetime, status: str) -> bool:
    """Note that a sent message has come back. False for a bounce that is known, since it may have been resent."""
    if message.sent_at is None or (message.bounced_at and at <= message.bounced_at):
        return False
    message.bounced_at = at
    message.sent_at = None
    mark_refused(message, statuses.describe_bounce(status))
    return True


def mark_failed(message: OutboxMessage, error: str) -> None:
    """Schedule a retry, or give up after the last attempt."""
    if message.attempts > len(RETRY_DELAYS):
        mark_refused(message, error)
        return
    message.last_error = _error_to_store(message, error)
    message.next_try_at = clock.now() + timedelta(minutes=RETRY_DELAYS[message.attempts - 1])


def release(message: OutboxMessage, error: str, *, retry_after: timedelta) -> None:
    """Release the lease without counting the attempt: the message was not at fault."""
    message.attempts -= 1
    message.last_error = _error_to_store(message, error or None)
    message.next_try_at = clock.now() + retry_after


def _error_to_store(message: OutboxMessage, error: str | None) -> str | None:
    """Choose the error to store. "May have been delivered" is never overwritten."""
    return statuses.UNCERTAIN_NOTE if message.last_error == statuses.UNCERTAIN_NOTE else error


def postpone(session: Session, error: str, *, until: datetime) -> None:
    """Postpone all due messages during a mail outage, without counting an attempt."""
    session.execute(
        update(OutboxMessage)
        .where(*_due_filters(clock.now()))
        .values(
            last_error=sa.case(
                (OutboxMessage.last_error == statuses.UNCERTAIN_NOTE, statuses.UNCERTAIN_NOTE),
                else_=statuses.OUTAGE_PREFIX + error,
            ),
            next_try_at=until,
        )
    )


def get_outage(session: Session) -> tuple[str, datetime] | None:
    """The reason for the current mail outage and when to retry, or None if there is none."""
    row = session.execute(
        select(OutboxMessage.last_error, OutboxMessage.next_try_at)
        .where(*_postponed_filters(), OutboxMessage.next_try_at > clock.now())
        .order_by(OutboxMessage.next_try_at)
        .limit(1)
    ).first()
    return (str(row.last_error).removeprefix(statuses.OUTAGE_PREFIX), row.next_try_at) if row else None


def _postponed_filters() -> tuple[ColumnElement[bool], ...]:
    return *pending_filters(), OutboxMessage.last_error.startswith(statuses.OUTAGE_PREFIX)


def resume_postponed(session: Session) -> None:
    """Make the messages that an outage postponed due now, in case it has been fixed."""
    session.execute(update(OutboxMessage).where(*_postponed_filters()).values(next_try_at=clock.now()))


def resend(message: OutboxMessage, approval: secrecy.Approval | None = None) -> None:
    """Make the message due now, with its attempts reset. One that has become secret needs the ``approval``."""
    if approval:
        message.clearance = Clearance.APPROVED
    message.attempts, message.last_error, message.failed_at = 0, None, None
    message.attachments = [mark_undecided(each) if "form" in each else each for each in message.attachments]
    message.next_try_at = clock.now()


def dismiss(message: OutboxMessage) -> bool:
    """Mark a refused message as no longer needed. Returns whether anything changed."""
    last_error = message.last_error or ""
    if message.failed_at is None or last_error.startswith(statuses.DISMISSED_PREFIX):
        return False
    message.last_error = statuses.DISMISSED_PREFIX + last_error
    return True


def undelivered_filters(since: datetime | None = None) -> tuple[ColumnElement[bool], ...]:
    """Build filters for recently refused messages that a user still has to resend or dismiss."""
    is_dismissed = func.coalesce(OutboxMessage.last_error, "").startswith(statuses.DISMISSED_PREFIX)
    since = clock.now() - UNDELIVERED_MAX_AGE if since is None else since
    return OutboxMessage.failed_at > since, sa.not_(is_dismissed)


def change_recipient(session: Session, *, old: str, new: str) -> Sequence[OutboxMessage]:
    """Move pending and refused messages to a corrected address, and return them.

    This does not resend the refused ones. A reason to send something secret held only for the old address.
    """
    has_old_address = func.lower(OutboxMessage.recipient) == func.lower(old)
    clearance = sa.case(
        {Clearance.APPROVED: Clearance.OPEN}, value=OutboxMessage.clearance, else_=OutboxMessage.clearance
    )
    return session.scalars(
        update(OutboxMessage)
        .where(sa.and_(*undelivered_filters()) | sa.and_(*pending_filters()), has_old_address)
        .values(recipient=new, clearance=clearance)
        .returning(OutboxMessage)
    ).all()


def messages_about(session: Session, *, subject_type: str, subject_id: int) -> Sequence[OutboxMessage]:
    """The messages about one object, oldest first."""
    return session.scalars(
        select(OutboxMessage)
        .where(OutboxMessage.subject_type == subject_type, OutboxMessage.subject_id == subject_id)
        .order_by(OutboxMessage.id)
    ).all()


def delete_orphans(session: Session, *, subject_type: str, existing_ids: Select[*tuple[int]]) -> None:
    """Delete messages whose subject no longer exists, given a query for the ids that still do.

    A message that is being delivered is left until the next call.
    """
    in_progress = sa.and_(*pending_filters(), OutboxMessage.attempts > 0)
    session.execute(
        sa.delete(OutboxMessage).where(
            OutboxMessage.subject_type == subject_type,
            OutboxMessage.subject_id.not_in(existing_ids),
            sa.not_(in_progress),
        )
    )
