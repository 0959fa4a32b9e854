"""Remove the stored files and SQLite's old rows that an erasure has left, and the files of killed processes."""

import logging
import time
from contextlib import suppress

from sqlalchemy import delete, select

from app.kernel.core.settings import settings
from app.kernel.database import audit_chain, db
from app.kernel.database.erasure_log import PendingCleanup
from app.kernel.database.storage import get_storage
from app.kernel.jobs import worker
from app.kernel.ops import file_lock, schema
from app.kernel.ops.backup import SEAL_NOTE, find_referenced_files

log = logging.getLogger(__name__)

_WAIT_FOR_READERS_MS = 200  # writers wait as long, and the nightly check reads for much longer
_LEFTOVER_AGE = 24 * 3600  # seconds


def run_pending_cleanups() -> None:
    """Remove released files that no row refers to, and clear old rows from SQLite.

    What a backup or a long reader holds up waits for the next round.
    """
    with db.new_session(read_only=True) as session:
        pending = {row.id: row.sha256 for row in session.scalars(select(PendingCleanup))}
    if not pending:
        return
    with file_lock.exclude_backups(db.engine(), settings().storage_dir) as is_excluded:
        if not is_excluded:
            return
        _remove_unreferenced(set(filter(None, pending.values())))
    if None in pending.values():
        db.compact_sqlite()
    is_log_empty = db.truncate_wal(wait_ms=_WAIT_FOR_READERS_MS)
    with db.new_transaction() as session:
        session.execute(delete(PendingCleanup).where(PendingCleanup.id.in_(pending)))
        if not is_log_empty:
            session.add(PendingCleanup(sha256=""))


def _remove_unreferenced(checksums: set[str]) -> None:
    """Remove those of the stored files that no row refers to, blocking uploads meanwhile."""
    with db.new_transaction() as session:
        files = file_lock.lock_storage(session, "SHARE")
        for sha256 in checksums.difference(find_referenced_files(session.connection())):
            files.remove(sha256)


def sweep_if_due() -> None:
    """Keep the note of the newest seal current, and sweep at the worker's start and after each nightly check."""
    with db.new_session(read_only=True) as session:
        head = audit_chain.get_head(session)
        check = audit_chain.get_last_check(session)
    worker.run_if_changed(compare_and_note_seal, head)
    worker.run_if_changed(sweep, check and check.id)


def compare_and_note_seal() -> bool:
    """Return whether the database has the seal that was last noted among the files, and note its newest.

    An older database, or another one, lacks that seal. The note then stops every sweep until the operator deletes it.
    """
    noted = ""
    with suppress(FileNotFoundError):
        noted = get_storage().read_note(SEAL_NOTE).decode()
    with db.new_session(read_only=True) as session:
        if noted and not session.scalar(select(audit_chain.AuditSeal.id).filter_by(sha256=noted)):
            get_storage().write_note(SEAL_NOTE, b"another database")
            return False
        head = audit_chain.get_head(session)
    if head and head.sha256 != noted:
        get_storage().write_note(SEAL_NOTE, head.sha256.encode())
    return True


def sweep() -> None:
    """Remove day-old files that no row refers to, unless a backup is running or the database may be the wrong one."""
    files = get_storage()
    day_ago = time.time() - _LEFTOVER_AGE  # files have the real time, whatever KLUBBA_CLOCK says
    with file_lock.exclude_backups(db.engine(), settings().storage_dir) as is_excluded:
        if not is_excluded:
            return
        files.remove_unfinished(before=day_ago)
        with db.new_session(read_only=True) as session:
            referenced = set(find_referenced_files(session.connection()))
            has_known_schema = schema.current_revision(session.connection()) in {"", schema.head_revision()}
        stored = set(files.list_names())
        leftovers = {name for name in stored - referenced if files.get_written_at(name) < day_ago}
        if not leftovers:
            return
        has_its_files = bool(referenced) and referenced <= stored
        are_few = len(stored - referenced) <= 10 + len(referenced) // 10  # kills leave one now and then
        if has_known_schema and has_its_files and are_few and compare_and_note_seal():
            _remove_unreferenced(leftovers)
        else:
            log.warning(
                "Filerna i %s städas inte: databasen kan vara fel (docs/operations/troubleshooting.md).", files.location
            )
