"""Adds a downloaded message to the inbox (Inkommet), exactly once.

Every fetched message has a permanent ``TakenMessage``, by which duplicates are recognised. A message that the server
withholds, by failing to deliver it, gets a placeholder in the inbox and is retried. The placeholder is replaced when
the whole message arrives.

A UID is the IMAP server's number for a message. It is valid for one *pass*, that is, one numbering of one folder.
``row`` is the new, unsaved inbox entry, and ``row.taken`` is its ``TakenMessage``.
"""

from datetime import timedelta

from sqlalchemy import select, update
from sqlalchemy.orm import Session

from app.association.bounces.services import note_bounce
from app.association.inbox import queries
from app.association.inbox.domain import Outcome
from app.association.inbox.models import InboxMessage, TakenMessage
from app.documents.screening.services import delete_scan_unless_filed
from app.kernel.core import clock
from app.kernel.database import audit_log, erasure
from app.kernel.ops.file_lock import lock_storage
from app.kernel.text import emails

_RETRY_DELAYS = (timedelta(minutes=5), timedelta(minutes=15), timedelta(hours=1), timedelta(hours=6))
IS_NOT_ERASED = TakenMessage.outcome.is_distinct_from(Outcome.ERASED)

_record_audit = audit_log.Recorder("inbox")


def add_message(session: Session, row: InboxMessage, content: bytes, uid: int) -> None:
    """Add a message to the inbox, or complete its placeholder. A duplicate is ignored."""
    if withheld := _find_withheld_without_uid(session, row.taken):
        if row.taken.is_withheld:  # the server has failed again, but the message has a UID to retry with
            withheld.pass_number = row.taken.pass_number
            schedule_retry(withheld, uid)
        else:
            complete_message(session, withheld.id, row, content)
    elif not queries.is_taken(session, row.taken):
        if row.taken.is_withheld:
            schedule_retry(row.taken, uid)
        _store(session, row, content)


def schedule_retry(taken: TakenMessage, uid: int) -> None:
    taken.uid = uid
    taken.retry_at = clock.now() + _RETRY_DELAYS[min(taken.retries or 0, len(_RETRY_DELAYS) - 1)]


def complete_message(session: Session, message_id: int, row: InboxMessage, content: bytes) -> None:
    """Replace a withheld message's placeholder with ``row``. The id is kept, and an erased message stays erased."""
    placeholder = next(iter(queries.lock_messages(session, [message_id])), None)
    taken = session.get_one(TakenMessage, message_id, populate_existing=True)
    if not taken.is_withheld or taken.outcome is Outcome.ERASED:
        return
    taken.is_withheld = False
    taken.uid = taken.retry_at = None
    taken.pass_number = row.taken.pass_number
    if placeholder:
        # A dismissal carries over, unless the placeholder was empty and so showed neither sender nor subject.
        row.dismissed_at = placeholder.dismissed_at if placeholder.size else None
        erasure.release_file(session, placeholder.sha256)
        delete_scan_unless_filed(session, placeholder.sha256)
        session.delete(placeholder)
    session.flush()
    if taken.content_hash != row.taken.content_hash and queries.is_taken(session, row.taken):
        # The whole message is a duplicate of another. Its placeholder is gone, so it counts as erased if unregistered.
        taken.outcome = taken.outcome or Outcome.ERASED
        _record_audit(session, None, taken, "merged", f"fann att meddelande {taken.id} redan var hämtat")
        return
    taken.content_hash = row.taken.content_hash
    taken.arrival_hash = row.taken.arrival_hash
    # No placeholder means that the office has registered it. The message then returns to the inbox only if it is whole.
    if placeholder or row.is_whole:
        row.was_registered = taken.outcome is Outcome.REGISTERED
        taken.outcome = None
        row.taken = taken
        _store(session, row, content)
        _record_audit(session, None, taken, "refetched", f"hämtade meddelande {taken.id} på nytt till Inkommet")


def _find_withheld_without_uid(session: Session, new: TakenMessage) -> TakenMessage | None:
    """Find this message among the withheld ones that lost their UID, by a renumbering or a move out of the folder."""
    is_same = TakenMessage.content_hash == new.content_hash
    if new.arrival_hash is not None:
        is_same |= TakenMessage.arrival_hash == new.arrival_hash
    statement = select(TakenMessage).where(is_same, TakenMessage.is_withheld, TakenMessage.uid.is_(None), IS_NOT_ERASED)
    return session.scalar(statement.order_by(TakenMessage.id).limit(1))


def _store(session: Session, row: InboxMessage, content: bytes) -> None:
    session.add(row)
    session.flush()
    if row.message_id_hash:
        _point_earlier_versions_at(session, row)
    if row.kind is emails.Kind.BOUNCE:
        note_bounce(session, None, emails.read_message(content))
    # File storage is outside the transaction. If the commit fails, the next attempt reuses the stored bytes.
    lock_storage(session).put(content)


def _point_earlier_versions_at(session: Session, row: InboxMessage) -> None:
    """Link earlier messages with the same Message-ID, sender and subject to this one.

    A virus scanner may deliver a message twice. The earlier one is kept, since anybody can forge headers.
    """
    earlier = update(InboxMessage).where(
        InboxMessage.message_id_hash == row.message_id_hash,
        InboxMessage.sender == row.sender,
        InboxMessage.subject == row.subject,
        InboxMessage.id < row.id,
        InboxMessage.newer_id.is_(None),
    )
    session.execute(earlier.values(newer_id=row.id).execution_options(synchronize_session=False))
