"""The worker's part of an erasure: remove stored bytes, and old rows from SQLite's files."""

from sqlalchemy import delete, select, text
from sqlalchemy.orm import Session

from app.kernel.core.settings import settings
from app.kernel.database import db, storage
from app.kernel.database.erasure_log import PendingCleanup
from app.kernel.ops import file_lock
from app.kernel.ops.backup import find_referenced_files

_WAIT_FOR_READERS_MS = 200  # writers wait as long, and the nightly check reads for much longer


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
        with db.new_transaction() as session:
            _remove_unreferenced(session, set(filter(None, pending.values())))
    if None in pending.values():
        db.compact_sqlite()
    is_log_empty = db.truncate_wal(wait_ms=_WAIT_FOR_READERS_MS)
    with db.new_transaction() as session:
        session.execute(delete(PendingCleanup).where(PendingCleanup.id.in_(pending)))
        if not is_log_empty:
            session.add(PendingCleanup(sha256=""))


def _remove_unreferenced(session: Session, checksums: set[str]) -> None:
    """Remove those of the stored files that no row refers to, blocking uploads meanwhile."""
    # An upload of the same bytes inserts its row before it writes the file, so it is either seen
    # here or writes the file again afterwards. On SQLite this transaction is the only writer.
    if session.get_bind().dialect.name == "postgresql":
        session.execute(text("LOCK TABLE file_version IN SHARE MODE"))
    for sha256 in checksums.difference(find_referenced_files(session.connection())):
        storage.get_storage().remove(sha256)
