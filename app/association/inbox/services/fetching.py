"""The worker's job: take each message of the mailbox once.

A message and the cursor's step past it are committed together, and no transaction is open while the server is asked.
"""

import hashlib
import logging
import time
from collections.abc import Iterator
from contextlib import AbstractContextManager, contextmanager
from dataclasses import dataclass
from datetime import datetime, timedelta

from sqlalchemy.orm import Session

from app.association.inbox import domain, queries
from app.association.inbox.models import InboxMessage, MailboxCursor, TakenMessage
from app.association.personal_links.services import replace_returned_links
from app.config import ImapSettings
from app.kernel.core import clock
from app.kernel.core.app_state import get_state
from app.kernel.core.settings import settings
from app.kernel.database import db
from app.kernel.database.storage import get_storage
from app.kernel.mail import imap
from app.kernel.mail.imap import MailboxError
from app.kernel.mail.smtp import TokenSource
from app.kernel.text import emails

log = logging.getLogger(__name__)

POLL_INTERVAL = 60  # seconds
BATCH_SIZE = 200
_BATCH_SECONDS = 20  # then another association of a fleet gets its turn
MAX_FAILURES = 3  # of one message; then only its headers are asked for, once
_MAX_SHOWN_LENGTH = 300  # characters of a sender or a subject


class _OvertakenError(Exception):
    """Another worker has moved the cursor, and goes on from there."""


@dataclass(slots=True)
class _Schedule:
    due_at: float = 0  # by the monotonic clock


@dataclass(frozen=True, slots=True)
class Fetched:
    arrived_at: datetime
    content: bytes
    content_hash: str
    shortfall: str = ""  # why ``content`` is not the whole message


def fetch_post() -> bool:
    """Worker step: fetch a batch if it is time to, and return whether more is waiting."""
    mailbox, schedule = settings().imap, get_state(_Schedule, _Schedule)
    if mailbox is None or time.monotonic() < schedule.due_at:
        return False
    pause: float = POLL_INTERVAL
    try:
        if fetch_batch(mailbox):
            pause = 0
    except MailboxError as error:
        pause = error.retry_after.total_seconds()
    finally:
        schedule.due_at = time.monotonic() + pause
    return not pause


def open_mailbox(mailbox: ImapSettings, timeouts: imap.Timeouts) -> AbstractContextManager[imap.Folder]:
    tokens = get_state((TokenSource, mailbox), lambda: TokenSource(settings()))
    return imap.open_folder(settings(), mailbox, tokens, timeouts)


def fetch_batch(mailbox: ImapSettings, timeouts: imap.Timeouts | None = None) -> bool:
    """Take the next messages, and return whether there are more. A MailboxError is recorded and raised."""
    cursor = _load_cursor(mailbox)
    try:
        with open_mailbox(mailbox, timeouts or imap.Timeouts()) as folder:
            has_more = _take_messages(folder, _begin_pass_if_needed(folder, mailbox, cursor))
    except _OvertakenError:
        return False
    except MailboxError as error:
        _note_trouble(cursor, str(error))
        raise
    _note_trouble(cursor, "")
    return has_more


def _load_cursor(mailbox: ImapSettings) -> MailboxCursor:
    """The first day is fixed before the first login, so that nothing is missed while a password is wrong."""
    with db.new_session(read_only=True) as session:
        if cursor := queries.find_cursor(session):
            return cursor
    with db.new_transaction() as session:
        cursor = queries.find_cursor(session, lock=True)
        cursor = cursor or MailboxCursor(id=queries.CURSOR_ID, since=mailbox.since or clock.today())
        session.add(cursor)
    return cursor


@contextmanager
def _changing(seen: MailboxCursor) -> Iterator[tuple[Session, MailboxCursor]]:
    """Lock the cursor in a new transaction, provided that it still stands where it was seen."""
    with db.new_transaction() as session:
        cursor = db.require(queries.find_cursor(session, lock=True))
        if (cursor.pass_number, cursor.last_uid) != (seen.pass_number, seen.last_uid):
            raise _OvertakenError
        yield session, cursor


def _note_trouble(seen: MailboxCursor, trouble: str) -> None:
    """Write only a change: in a fleet, every write makes the worker look for all kinds of work."""
    if trouble == seen.trouble:
        return
    if trouble:
        log.warning("Brevlådan kan inte läsas. %s", trouble)
    with db.new_transaction() as session:
        cursor = db.require(queries.find_cursor(session, lock=True))
        cursor.trouble = trouble
        cursor.trouble_since = (cursor.trouble_since or clock.now()) if trouble else None


def _begin_pass_if_needed(folder: imap.Folder, mailbox: ImapSettings, seen: MailboxCursor) -> MailboxCursor:
    """Start over in another folder, after a renumbering, or from another day."""
    since = mailbox.since or seen.since
    source = domain.hash_parts(*mailbox.identity, folder.uid_validity, since)
    if source == seen.source and not folder.will_reuse(seen.last_uid):
        return seen
    last_old_uid = folder.find_last_uid()
    with _changing(seen) as (_, cursor):
        cursor.pass_number += 1
        cursor.source, cursor.since = source, since
        cursor.last_old_uid = last_old_uid
        cursor.last_uid = cursor.failed_uid = cursor.failures = 0
    return cursor


def _take_messages(folder: imap.Folder, cursor: MailboxCursor) -> bool:
    day_before = cursor.since - timedelta(days=1)  # the server's days may begin at another hour
    old_uids = folder.list_uids_since(day_before, first_uid=cursor.last_uid + 1, last_uid=cursor.last_old_uid)
    if not old_uids and cursor.last_uid < cursor.last_old_uid:
        cursor = _advance(cursor, cursor.last_old_uid, None)
    uids = [*old_uids, *folder.list_uids_after(max(cursor.last_uid, cursor.last_old_uid))]
    if not uids:
        return False
    with db.new_session(read_only=True) as session:
        room = domain.MAX_WAITING_SIZE - queries.sum_waiting_sizes(session)
    deadline = time.monotonic() + _BATCH_SECONDS
    for count, uid in enumerate(uids):
        if count and (count >= BATCH_SIZE or room <= 0 or time.monotonic() > deadline):
            return True
        if room <= 0:
            raise MailboxError(domain.FULL)
        fetched = _fetch_counting_failures(folder, cursor, uid)
        cursor = _advance(cursor, uid, fetched)
        room -= len(fetched.content) if fetched else 0
    return False


def _fetch_counting_failures(folder: imap.Folder, seen: MailboxCursor, uid: int) -> Fetched | None:
    """A message that the server keeps failing on is listed without content, so that it holds up no other."""
    failures = seen.failures if seen.failed_uid == uid else 0
    if failures > MAX_FAILURES:
        return Fetched(clock.now(), b"", domain.hash_parts(seen.source, uid), domain.WITHHELD)
    try:
        return _fetch(folder, seen, uid, shortfall=domain.WITHHELD if failures == MAX_FAILURES else "")
    except MailboxError:
        with _changing(seen) as (_, cursor):
            cursor.failed_uid, cursor.failures = uid, failures + 1
        raise


def _fetch(folder: imap.Folder, cursor: MailboxCursor, uid: int, *, shortfall: str) -> Fetched | None:
    """Return None for a message that is gone, or is from before the first day."""
    arrival = folder.find_arrival(uid)
    if arrival is None or (uid <= cursor.last_old_uid and clock.local_date(arrival.at) < cursor.since):
        return None
    if not shortfall and arrival.size <= emails.MAX_SIZE:
        content = folder.fetch(uid, limit=emails.MAX_SIZE + 1)
        if arrival.size and not content:
            raise MailboxError(domain.WITHHELD)
        if len(content) <= emails.MAX_SIZE:
            return Fetched(arrival.at, content, hashlib.sha256(content).hexdigest())
    headers = folder.fetch(uid, limit=emails.MAX_HEADERS_SIZE, only_headers=True)
    shortfall = shortfall or str(emails.UnreadableMessage(emails.Cause.TOO_LARGE))
    return Fetched(arrival.at, headers, domain.hash_parts(headers.hex(), arrival.size), shortfall)


def _advance(seen: MailboxCursor, uid: int, fetched: Fetched | None) -> MailboxCursor:
    """Step past a UID, and list its message unless that has been taken before."""
    row = build_row(fetched, seen.pass_number) if fetched else None
    with _changing(seen) as (session, cursor):
        cursor.last_uid = uid
        if fetched:
            replace_returned_links(session, fetched.content, actor=None)
        if fetched and row and not queries.is_taken(session, row.taken):
            session.add(row)
            session.flush()
            # If the commit fails, the next attempt stores the same bytes and gives them their row.
            get_storage().put(fetched.content)
    return cursor


def build_row(fetched: Fetched, pass_number: int) -> InboxMessage:
    message, problem = _read(fetched)
    arrival_hash = domain.hash_arrival(message, fetched.arrived_at)
    return InboxMessage(
        taken=TakenMessage(content_hash=fetched.content_hash, arrival_hash=arrival_hash, pass_number=pass_number),
        arrived_at=fetched.arrived_at,
        size=len(fetched.content),
        sha256=hashlib.sha256(fetched.content).hexdigest(),
        message_id_hash=emails.hash_message_id(message.message_id),
        is_whole=not fetched.shortfall,
        file_count=len(message.files),
        problem=problem,
        sender=str(message.sender)[:_MAX_SHOWN_LENGTH],
        subject=message.subject[:_MAX_SHOWN_LENGTH],
        text=message.full_text,
    )


def _read(fetched: Fetched) -> tuple[emails.Message, str]:
    """Return the message, or else its headers and why it is unreadable."""
    try:
        if not fetched.shortfall:
            return emails.read_message(fetched.content), ""
    except emails.UnreadableMessage as refusal:
        return emails.read_headers(fetched.content), str(refusal)
    return emails.read_headers(fetched.content), fetched.shortfall
