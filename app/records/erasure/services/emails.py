"""Erase Klubba's copy of an e-mail."""

from typing import TYPE_CHECKING

from sqlalchemy.orm import Session

from app.association.reminders.queries import find_reminder_sent_as
from app.kernel.database import audit_log, erasure
from app.kernel.database.erasure_log import ERASED_TEXT, Erasure
from app.kernel.mail import outbox, statuses
from app.kernel.mail.attachments import Attachment, get_form, with_form
from app.kernel.mail.statuses import MailState

if TYPE_CHECKING:
    from app.documents.files.models import FileVersion

_STOPPED = (
    "Meddelandet stoppades eftersom en bilaga eller text i det har gallrats. Om du skickar det "
    "igen utelämnas det som har gallrats."
)


def replace_attachment(message: outbox.OutboxMessage, old_sha256: str, file: FileVersion) -> None:
    """Point an attachment at new bytes; if erased and unsent, drop it and stop the mail."""
    is_attached = any(attachment["sha256"] == old_sha256 for attachment in message.attachments)
    is_dropped = is_attached and file.is_erased and message.sent_at is None
    message.attachments = [
        _keep_form(attachment, outbox.to_attachment(file))
        if attachment["sha256"] == old_sha256
        else _forget_pdf(attachment, old_sha256)
        for attachment in message.attachments
        if not (is_dropped and attachment["sha256"] == old_sha256)
    ]
    if is_dropped:
        stop_email(message)


def _keep_form(old: Attachment, new: Attachment) -> Attachment:
    return with_form(new, get_form(old)) if "form" in old and new["media_type"] == old["media_type"] else new


def _forget_pdf(attachment: Attachment, sha256: str) -> Attachment:
    """Drop an erased PDF that stood for a document. An unsent e-mail gets another when it leaves."""
    return with_form(attachment, get_form(attachment)) if attachment.get("pdf_sha256") == sha256 else attachment


def stop_email(message: outbox.OutboxMessage) -> None:
    """Stop an unsent e-mail, leaving the office to decide whether to send the rest."""
    if message.sent_at is None and outbox.get_status(message).state is not MailState.SET_ASIDE:
        outbox.mark_refused(message, _STOPPED)


def blank_email(session: Session, act: Erasure, message: outbox.OutboxMessage) -> None:
    """Blank an e-mail, its reminder and its log entries, release its attachments, cancel it if unsent.

    The row stays, as summonses and extracts refer to it.
    """
    for attachment in message.attachments:
        erasure.release_file(session, attachment["sha256"])
    message.recipient = message.heading = ERASED_TEXT
    message.body, message.attachments, message.calendar = "", [], None
    message.thread = None
    if reminder := find_reminder_sent_as(session, message.id):
        reminder.people = reminder.heading = ERASED_TEXT
        reminder.text = ""
    if message.sent_at is None:  # a server's refusal quotes the address
        message.failed_at = message.failed_at or act.erased_at
        message.last_error = statuses.DISMISSED_PREFIX + ERASED_TEXT
    for entry in audit_log.list_entries(session, message):
        erasure.blank_log_entry(session, act, entry)
