"""Blank the copies of an erased text."""

from collections.abc import Iterable
from typing import TYPE_CHECKING

from sqlalchemy.orm import Session

from app.kernel.database import audit_log, erasure, wordings
from app.kernel.database.erasure_log import ERASED_TEXT, Erasure
from app.records.erasure.domain.redaction import redact_passages
from app.records.erasure.queries.copies import Copies
from app.records.erasure.services.emails import stop_email

if TYPE_CHECKING:
    from app.documents.screening.models import FindingApproval


def blank_copies(session: Session, act: Erasure, copies: Copies) -> None:
    """Blank the cells, log entries and e-mail passages, and stop the unsent e-mails."""
    typed = {erasure.read_cell(*cell) for cell in copies.cells}
    for row, column in copies.cells:
        wordings.delete_all_of(session, row)
        erasure.change_texts(session, act, row, **{column: ERASED_TEXT})
    for entry in copies.log_entries:
        erasure.blank_log_entry(session, act, entry)
    for message in copies.emails:
        message.body = redact_passages(message.body, copies.texts, ERASED_TEXT)
        if message.heading in typed:
            message.heading = ERASED_TEXT
        stop_email(message)


def blank_approvals(session: Session, act: Erasure, approvals: Iterable[FindingApproval]) -> None:
    """Blank each screening approval's location, reason and audit log entries."""
    for approval in approvals:
        erasure.overwrite(session, act, approval, found_in=ERASED_TEXT, reason=ERASED_TEXT)
        for entry in audit_log.list_entries(session, approval):
            erasure.blank_log_entry(session, act, entry)
