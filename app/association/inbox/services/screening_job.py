"""The worker's job that scans each fetched e-mail and its attachments for sensitive data, such as personnummer."""

from contextlib import suppress

from sqlalchemy.exc import IntegrityError

from app.association.inbox import queries
from app.documents.screening.domain import UNREAD_SCAN, Scan
from app.documents.screening.queries import scan_content
from app.documents.screening.services import save_scan
from app.kernel.database import db
from app.kernel.database.storage import get_storage
from app.kernel.text import emails

MAX_ATTEMPTS = 3  # anybody can e-mail a file that crashes the worker, so such a file is skipped in the end


def screen_next_message() -> bool:
    """Screen the newest message that awaits it; False if there is none. No transaction is open meanwhile."""
    with db.new_session(read_only=True) as session:
        waiting = queries.find_unscreened_message(session)
    if waiting is None:
        return False
    scan = _scan(waiting.id, waiting.sha256)
    with suppress(IntegrityError), db.new_transaction() as session:  # another worker may have saved the same scan
        for row in queries.lock_messages(session, [waiting.id]):  # no row if the message was erased meanwhile
            row.scan_attempts = 0
            if row.sha256 == waiting.sha256:  # otherwise it was fetched again meanwhile
                save_scan(session, row.sha256, *scan)
    return True


def _scan(message_id: int, sha256: str) -> Scan:
    try:
        content = get_storage().get(sha256)
    except OSError, ValueError:  # missing or changed on disk; the backup reports that
        return UNREAD_SCAN
    return scan_content(content, emails.EML) if _begin_attempt(message_id) else UNREAD_SCAN


def _begin_attempt(message_id: int) -> bool:
    """Count an attempt, and return whether it is within the limit. It is committed first, in case the scan crashes."""
    with db.new_transaction() as session:
        for row in queries.lock_messages(session, [message_id]):
            row.scan_attempts += 1
            return row.scan_attempts <= MAX_ATTEMPTS
    return False
