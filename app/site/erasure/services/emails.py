"""Erase Klubba's copy of an e-mail."""

from sqlalchemy.orm import Session

from app.kernel.database import audit_log, erasure
from app.kernel.database.erasure_log import ERASED_TEXT, Erasure
from app.kernel.mail import outbox, statuses


def blank_email(session: Session, act: Erasure, message: outbox.OutboxMessage) -> None:
    """The row stays, since summonses and extracts point at it for when it was sent."""
    for attachment in message.attachments:
        erasure.release_file(session, attachment["sha256"])
    message.recipient = message.heading = ERASED_TEXT
    message.body, message.attachments, message.calendar = "", [], None
    if message.sent_at is None:  # a server's refusal quotes the address
        message.failed_at = message.failed_at or act.erased_at
        message.last_error = statuses.DISMISSED_PREFIX + ERASED_TEXT
    for entry in audit_log.list_entries(session, message):
        erasure.blank_log_entry(session, act, entry)
