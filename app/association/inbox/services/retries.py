"""Retries the messages that the IMAP server has withheld, that is, failed to deliver.

Retries run after new mail has been fetched, so they never delay it. ``seen`` is the mailbox cursor as the worker read
it, and a ``deadline`` is a value of ``time.monotonic()``. ``changing(seen)`` opens a transaction with the cursor
locked, and fails if the cursor has moved since then.
"""

import time
from collections.abc import Sequence

from sqlalchemy import ColumnElement, select, update
from sqlalchemy.orm import Session

from app.association.inbox import domain, queries
from app.association.inbox.models import MailboxCursor, TakenMessage
from app.association.inbox.services import download, new_messages
from app.association.inbox.services.cursor import changing, count_failures, counting_failure
from app.association.personal_links.services import replace_returned_links
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError
from app.kernel.database import audit_log, db
from app.kernel.mail import imap
from app.kernel.mail.imap_errors import MailboxError, ThrottledError

SENTENCES = {"inbox.not_withheld": "Meddelandet är redan hämtat, eller finns inte kvar i brevlådans mapp."}
_MAX_SEARCH_FAILURES = 12  # an hour of attempts at one message's headers

_record_audit = audit_log.Recorder("inbox")


def request_refetch(session: Session, *, actor: Actor | None, message_id: int) -> None:
    """Make the worker retry a withheld message the next time that it polls the mailbox."""
    rows = queries.lock_messages(session, [message_id])
    if not rows:
        raise DomainError("inbox.handled")
    taken = session.get_one(TakenMessage, message_id, with_for_update=True, populate_existing=True)
    if taken.uid is None:
        raise DomainError("inbox.not_withheld")
    taken.retry_at = clock.now()
    taken.retries = 0
    _record_audit(session, actor, taken, "refetch_requested", f"begärde att meddelande {message_id} hämtas igen")


def forget_uids(session: Session) -> None:
    """Clear the UIDs of withheld messages when the folder is read from the start again, as they may have changed."""
    session.execute(update(TakenMessage).where(TakenMessage.retry_at.is_not(None)).values(uid=None, retry_at=None))


def retry_due(folder: imap.Folder, seen: MailboxCursor, deadline: float) -> bool:
    """Retry the messages that are due. Return True if the deadline was reached, so that more may be waiting."""
    due = select(TakenMessage).where(TakenMessage.retry_at <= clock.now(), new_messages.IS_NOT_ERASED)
    with db.new_session(read_only=True) as session:
        messages = session.scalars(due.order_by(TakenMessage.retry_at, TakenMessage.id)).all()
        bytes_left = domain.MAX_WAITING_SIZE - queries.sum_waiting_sizes(session) if messages else 0
    for taken in messages:
        if bytes_left <= 0:
            raise MailboxError(domain.FULL)
        uid = db.require(taken.uid)
        try:
            bytes_left -= _retry(folder, seen, taken.id, uid)
        except ThrottledError:
            raise
        except MailboxError:
            _postpone(seen, taken.id, uid)
            return False  # the connection may be broken
        if time.monotonic() > deadline:
            return True
    return False


def _retry(folder: imap.Folder, seen: MailboxCursor, message_id: int, uid: int) -> int:
    """Fetch one message again, and return its size in bytes. Stop retrying it if it is no longer in the folder."""
    arrival = folder.find_arrival(uid)  # its time and size, according to the server
    if arrival is None:
        with changing(seen) as (session, _):
            taken = session.get_one(TakenMessage, message_id)
            taken.uid = taken.retry_at = None
        return 0
    fetched = download.download_message(folder, uid, arrival)
    row = download.build_row(fetched, seen.pass_number)
    with changing(seen) as (session, _):
        replace_returned_links(session, fetched.content, actor=None)  # revokes any personal links that it quotes
        new_messages.complete_message(session, message_id, row, fetched.content)
    return len(fetched.content)


def _postpone(seen: MailboxCursor, message_id: int, uid: int) -> None:
    with changing(seen) as (session, _):
        for taken in session.scalars(select(TakenMessage).filter_by(id=message_id, uid=uid)):  # if still withheld
            taken.retries += 1
            new_messages.schedule_retry(taken, uid)


def search_for_abandoned(folder: imap.Folder, seen: MailboxCursor, uids: Sequence[int], deadline: float) -> None:
    """Find the messages that release 1.0.0 gave up on, and schedule them for a retry.

    That release stored only a placeholder for an undeliverable message, with a hash but no UID to retry with. For each
    UID, newest first, compute the hashes that an empty and a headers-only placeholder would have had, and look them up.
    ``cursor.last_unsearched_uid`` is where the next call continues, and None when the search is finished.
    """
    for uid in reversed(uids):
        blank = download.build_blank(seen.source, uid)
        is_same = TakenMessage.content_hash == blank.content_hash
        if not _schedule_matching(seen, uid, is_same) and (headers := _read_headers(folder, seen, uid)):
            from_headers = download.build_row(headers, seen.pass_number).taken
            is_same = TakenMessage.content_hash == from_headers.content_hash
            if from_headers.arrival_hash is not None:  # the content hash includes a size that may be estimated
                is_same |= TakenMessage.is_withheld & (TakenMessage.arrival_hash == from_headers.arrival_hash)
            _schedule_matching(seen, uid, is_same)
        with changing(seen) as (_, cursor):
            cursor.last_unsearched_uid = uid - 1
        if time.monotonic() > deadline:
            return
    with changing(seen) as (_, cursor):
        cursor.last_unsearched_uid = None


def _read_headers(folder: imap.Folder, seen: MailboxCursor, uid: int) -> download.Fetched | None:
    if count_failures(seen, uid) >= _MAX_SEARCH_FAILURES:
        return None
    with counting_failure(seen, uid):
        arrival = folder.find_arrival(uid)
        return download.download_headers(folder, uid, arrival) if arrival else None


def _schedule_matching(seen: MailboxCursor, uid: int, is_same: ColumnElement[bool]) -> bool:
    """Give the UID to the matching placeholder and make it due for a retry. Return whether one matched."""
    statement = select(TakenMessage).where(is_same).order_by(TakenMessage.uid.is_not(None), TakenMessage.id.desc())
    with changing(seen) as (session, _):
        taken = session.scalar(statement.limit(1))
        if taken:
            taken.is_withheld = True
            taken.pass_number = seen.pass_number
            taken.uid = uid
            taken.retry_at = clock.now()
        return taken is not None
