"""What a person does with a fetched message. Nothing here acts on what a message says."""

from collections.abc import Collection
from typing import TYPE_CHECKING

from sqlalchemy.orm import Session

from app.association.inbox import domain, queries
from app.association.inbox.domain import Outcome
from app.association.inbox.models import InboxMessage
from app.association.register.domain.records import RecordFacts
from app.association.saved_mail import services as saved_mail
from app.association.saved_mail.queries.related_records import find_kinship
from app.documents.screening.services import delete_scan_unless_filed
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError
from app.kernel.database import audit_log, erasure
from app.kernel.database.storage import get_storage
from app.kernel.text import emails

if TYPE_CHECKING:
    from app.association.register.models import Record

_record_audit = audit_log.Recorder("inbox")


def read_message(row: InboxMessage) -> emails.Message:
    """Return the message, or only the headers of an unreadable one."""
    content = get_storage().get(row.sha256)
    return emails.read_headers(content) if row.problem else emails.read_message(content)


def register_message(
    session: Session,
    *,
    actor: Actor | None,
    message_id: int,
    case_id: int | None,
    facts: RecordFacts,
    without_mark: bool = False,
    provision: str = "",
) -> Record:
    """Register a message, in a new case if none is given. One that was not fetched whole gets no file."""
    row = _lock_message(session, message_id)
    if row.is_whole and row.size:
        original = saved_mail.store_original(session, actor=actor, content=get_storage().get(row.sha256))
        attachments, kinship = saved_mail.unpack(session, actor, original)
        file_ids = [file.id for file in (original, *attachments)]
    else:
        kinship = find_kinship(session, row.sha256, read_message(row))
        file_ids = []
    record = saved_mail.register_facts(
        session,
        actor=actor,
        case_id=case_id,
        facts=facts,
        kinship=kinship,
        without_mark=without_mark,
        provision=provision,
        file_version_ids=file_ids,
    )
    _record_audit(session, actor, row.taken, "registered", f"diarieförde meddelande {row.id} som {record.number}")
    _remove(session, row, Outcome.REGISTERED)
    return record


def dismiss_messages(session: Session, *, actor: Actor | None, message_ids: Collection[int]) -> int:
    """Dismiss those of the messages that are waiting, and return how many they were."""
    rows = [row for row in queries.lock_messages(session, message_ids) if row.dismissed_at is None]
    for row in rows:
        row.dismissed_at = clock.now()
        _record_audit(session, actor, row.taken, "dismissed", f"sorterade bort meddelande {row.id} ur Inkommet")
    return len(rows)


def restore_message(session: Session, *, actor: Actor | None, message_id: int) -> None:
    row = _lock_message(session, message_id)
    if row.dismissed_at is not None:
        row.dismissed_at = None
        _record_audit(session, actor, row.taken, "restored", f"flyttade tillbaka meddelande {row.id} till Inkommet")


def erase_message(session: Session, *, actor: Actor | None, message_id: int) -> None:
    """Erase Klubba's copy. That takes no ground, since the original is at the server."""
    row = _lock_message(session, message_id)
    _record_audit(session, actor, row.taken, "erased", f"gallrade meddelande {row.id} ur Inkommet")
    _remove(session, row, Outcome.ERASED)
    erasure.request_compaction(session)


def erase_copies(session: Session, *, actor: Actor | None, sha256s: Collection[str]) -> None:
    """Erase the messages that have the same bytes as files which are being erased."""
    for row in queries.lock_messages(session, queries.list_ids_by_bytes(session, sha256s)):
        erase_message(session, actor=actor, message_id=row.id)
    session.flush()


def delete_dismissed(session: Session) -> None:
    for row in queries.lock_dismissed_before(session, clock.now() - domain.KEPT_AFTER_DISMISSAL):
        _remove(session, row, Outcome.ERASED)


def _lock_message(session: Session, message_id: int) -> InboxMessage:
    for row in queries.lock_messages(session, [message_id]):
        return row
    raise DomainError("inbox.handled")


def _remove(session: Session, row: InboxMessage, outcome: Outcome) -> None:
    row.taken.outcome = outcome
    erasure.release_file(session, row.sha256)
    delete_scan_unless_filed(session, row.sha256)
    session.delete(row)
