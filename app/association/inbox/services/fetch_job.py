"""The worker's job: take each message of the mailbox once.

A message and the cursor's step past it are committed together, and no transaction is open while the server is asked.
"""

import logging
import time
from contextlib import AbstractContextManager
from dataclasses import dataclass
from datetime import datetime, timedelta

from app.association.inbox import domain, queries
from app.association.inbox.models import MailboxCursor
from app.association.inbox.services import download, new_messages, retries
from app.association.inbox.services.cursor import OvertakenError, changing, count_failures, counting_failure
from app.association.inbox.services.download import Fetched, build_row
from app.association.personal_links.services import replace_returned_links
from app.config import ImapSettings
from app.kernel.core import clock
from app.kernel.core.app_state import get_state
from app.kernel.core.settings import settings
from app.kernel.database import db
from app.kernel.mail import imap
from app.kernel.mail.imap_errors import MailboxError, ThrottledError
from app.kernel.mail.smtp import TokenSource

log = logging.getLogger(__name__)

POLL_INTERVAL = 60  # seconds
BATCH_SIZE = 200
_BATCH_SECONDS = 20  # then another association of a fleet gets its turn
MAX_FAILURES = 3  # of one message; then only its headers are asked for, once


@dataclass(slots=True)
class _Schedule:
    due_at: float = 0  # by the monotonic clock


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
    oauth = mailbox.oauth or settings().smtp_oauth
    tokens = get_state((TokenSource, mailbox), lambda: TokenSource(oauth, mailbox.ca_file, settings().smtp_ca_file))
    return imap.open_folder(mailbox, tokens, timeouts)


def fetch_batch(mailbox: ImapSettings, timeouts: imap.Timeouts | None = None) -> bool:
    """Take the next messages, and return whether there are more. A MailboxError is recorded and raised."""
    cursor = _load_cursor(mailbox)
    now = clock.now()
    if cursor.paused_until and now < cursor.paused_until:
        raise ThrottledError(cursor.trouble, cursor.paused_until - now)
    try:
        with open_mailbox(mailbox, timeouts or imap.Timeouts()) as folder:
            has_more = _take_messages(folder, _begin_pass_if_needed(folder, mailbox, cursor))
            _note_junk(cursor, folder.count_unread_junk())
    except OvertakenError:
        return False
    except ThrottledError as error:
        _note_trouble(cursor, str(error), paused_until=clock.now() + error.retry_after)
        raise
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


def _note_trouble(seen: MailboxCursor, trouble: str, *, paused_until: datetime | None = None) -> None:
    """Write only a change: in a fleet, every write makes the worker look for all kinds of work."""
    if trouble == seen.trouble and paused_until == seen.paused_until:
        return
    if trouble:
        log.warning("Brevlådan kan inte läsas. %s", trouble)
    with db.new_transaction() as session:
        cursor = db.require(queries.find_cursor(session, lock=True))
        cursor.trouble = trouble
        cursor.paused_until = paused_until
        cursor.trouble_since = (cursor.trouble_since or clock.now()) if trouble else None


def _note_junk(seen: MailboxCursor, count: int | None) -> None:
    if count != seen.unread_junk:
        with db.new_transaction() as session:
            db.require(queries.find_cursor(session, lock=True)).unread_junk = count


def _begin_pass_if_needed(folder: imap.Folder, mailbox: ImapSettings, seen: MailboxCursor) -> MailboxCursor:
    """Start over in another folder, after a renumbering, or from another day."""
    since = mailbox.since or seen.since
    source = domain.hash_parts(*mailbox.identity, folder.uid_validity, since)
    if source == seen.source and not folder.will_reuse(seen.last_uid):
        return seen
    last_old_uid = folder.find_last_uid()
    with changing(seen) as (session, cursor):
        retries.forget_uids(session)
        if cursor.last_unsearched_uid:
            cursor.last_unsearched_uid = last_old_uid
        cursor.pass_number += 1
        cursor.source, cursor.since = source, since
        cursor.last_old_uid = last_old_uid
        cursor.last_uid = cursor.failed_uid = cursor.failures = 0
    return cursor


def _list_old_uids(folder: imap.Folder, cursor: MailboxCursor, *, first_uid: int) -> list[int]:
    day_before = cursor.since - timedelta(days=1)  # the server's days may begin at another hour
    return folder.list_uids_since(day_before, first_uid=first_uid, last_uid=cursor.last_old_uid)


def _take_messages(folder: imap.Folder, cursor: MailboxCursor) -> bool:
    old_uids = _list_old_uids(folder, cursor, first_uid=cursor.last_uid + 1)
    if not old_uids and cursor.last_uid < cursor.last_old_uid:
        cursor = _advance(cursor, cursor.last_old_uid, None)
    uids = [*old_uids, *folder.list_uids_after(max(cursor.last_uid, cursor.last_old_uid))]
    if not uids:
        return _catch_up(folder, cursor)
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
    return _catch_up(folder, cursor)


def _catch_up(folder: imap.Folder, cursor: MailboxCursor) -> bool:
    """Go back to the messages that have been stepped past, and return whether to go on at once."""
    deadline = time.monotonic() + _BATCH_SECONDS
    if last_uid := cursor.last_unsearched_uid:
        uids = [*_list_old_uids(folder, cursor, first_uid=1), *folder.list_uids_after(cursor.last_old_uid)]
        retries.search_for_abandoned(folder, cursor, [uid for uid in uids if uid <= last_uid], deadline)
    return retries.retry_due(folder, cursor, deadline)


def _fetch_counting_failures(folder: imap.Folder, seen: MailboxCursor, uid: int) -> Fetched | None:
    """Return None for a message that is gone, or is from before the first day.

    One that the server keeps failing on is listed without content for now, so that it holds up no other.
    """
    failures = count_failures(seen, uid)
    if failures > MAX_FAILURES:
        return download.build_blank(seen.source, uid)
    with counting_failure(seen, uid):
        arrival = folder.find_arrival(uid)
        if arrival is None or (uid <= seen.last_old_uid and clock.local_date(arrival.at) < seen.since):
            return None
        if failures == MAX_FAILURES:
            return download.download_headers(folder, uid, arrival)
        return download.download_message(folder, uid, arrival)


def _advance(seen: MailboxCursor, uid: int, fetched: Fetched | None) -> MailboxCursor:
    """Step past a UID, and list its message."""
    row = build_row(fetched, seen.pass_number) if fetched else None
    with changing(seen) as (session, cursor):
        cursor.last_uid = uid
        if fetched and row:
            replace_returned_links(session, fetched.content, actor=None)
            new_messages.add_message(session, row, fetched.content, uid)
    return cursor
