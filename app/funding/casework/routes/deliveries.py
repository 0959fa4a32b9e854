"""Show the delivery status of e-mailed decision letters and agreements on the checklist after a meeting."""

from collections.abc import Sequence
from dataclasses import replace
from datetime import datetime
from typing import TYPE_CHECKING

from flask import url_for
from sqlalchemy.orm import Session

from app.decisions.after_meeting.domain import Action, Row, describe_mail
from app.funding.applications import notifications
from app.kernel.mail import outbox
from app.kernel.mail.statuses import UNDELIVERED_STATES, explain_word_files

if TYPE_CHECKING:
    from app.documents.files.models import FileVersion


def list_messages(
    session: Session, application_id: int, file: FileVersion, *, until: datetime
) -> list[outbox.OutboxMessage]:
    """List the e-mails that sent a document. They are matched by time, since a secret document is not attached."""
    messages = outbox.messages_about(session, subject_type=notifications.SUBJECT_TYPE, subject_id=application_id)
    return [
        message
        for message in messages
        if file.created_at <= message.created_at <= until
        # The first attachment, if there is one, must be this document. Later ones are annexes.
        and all(attachment["sha256"] == file.sha256 for attachment in message.attachments[:1])
    ]


def add_undelivered(row: Row, messages: Sequence[outbox.OutboxMessage]) -> Row:
    """Return a checklist row that is marked as not done, with buttons to send again, if any e-mail did not arrive.

    It also gets a remark if the document was sent as a Word file instead of a PDF.
    """
    if remark := explain_word_files(map(outbox.get_status, messages)):
        row = replace(row, note=f"{row.note.removesuffix('.')}. {remark}" if row.note else remark)
    undelivered = [message for message in messages if outbox.get_status(message).state in UNDELIVERED_STATES]
    if not undelivered:
        return row
    mark, state_label, _ = describe_mail([outbox.get_status(message) for message in undelivered])
    note = " ".join(f"{message.recipient}: {outbox.get_status(message).sentence}" for message in undelivered)
    actions = []
    for message in undelivered:
        if not outbox.get_status(message).is_stopped:  # by a confidentiality mark that was set after it was queued
            href = url_for("letters.again", message_id=message.id)
            actions.append(Action(f"Skicka igen till {message.recipient}", href, is_post=True))
    actions += [Action("Visa e-post som inte kom fram", url_for("letters.index")), *row.actions]
    return replace(row, state=state_label, mark=mark, note=note, is_done=False, actions=actions)
