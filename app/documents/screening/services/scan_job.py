"""The worker scans files ahead of the pages, and saves the results."""

from contextlib import suppress
from datetime import timedelta

from sqlalchemy.exc import IntegrityError

from app.documents.screening import queries
from app.documents.screening.services import save_scan
from app.kernel.core import clock
from app.kernel.database import db

_MAX_AGE = timedelta(days=60)  # of an upload that nothing has made outgoing


def scan_next_file() -> bool:
    """Scan the newest file that awaits it; False if there is none."""
    with db.new_session(read_only=True) as session:
        file = queries.find_unscanned_file(session, since=clock.now() - _MAX_AGE)
        file = file or queries.find_file_with_unsearchable_numbers(session)
    if file is not None:
        _scan_and_save(file.sha256, file.media_type)
    return file is not None


def ensure_scanned(sha256: str) -> None:
    """Scan a stored file unless its result is saved. No transaction is open meanwhile."""
    with db.new_session(read_only=True) as session:
        file = queries.map_stored_files(session, [sha256]).get(sha256)
    if file is not None and file.finds is None:
        _scan_and_save(sha256, file.media_type)


def _scan_and_save(sha256: str, media_type: str) -> None:
    scan = queries.scan_stored_file(sha256, media_type)
    with suppress(IntegrityError), db.new_transaction() as session:  # another worker may be first
        if queries.is_file(session, sha256):  # nothing is kept of one that was erased meanwhile
            save_scan(session, sha256, *scan)
