"""Keeps the worker from removing files that are being stored, backed up or restored.

On PostgreSQL they may run on different machines, so the lock is the database's. SQLite has one
machine, and there the folder of the files is locked.
"""

import fcntl
import os
from collections.abc import Iterator
from contextlib import ExitStack, contextmanager, suppress
from pathlib import Path

from sqlalchemy import Engine, func, select, text
from sqlalchemy.orm import Session

from app.kernel.database import db, storage

_KEY = db.lock_key("stored files")


def lock_storage(session: Session, mode: str = "ROW EXCLUSIVE") -> storage.Storage:
    """Return the storage, locked until the transaction ends. Store a file only through this, in its row's transaction.

    Those who store share the lock. A removal asks for "SHARE", which excludes them: it either sees their rows, or ends
    before they look for the bytes.
    """
    connection = session.connection()  # on SQLite, this takes the only write lock
    if connection.dialect.name == "postgresql":
        connection.execute(text(f"LOCK TABLE file_version IN {mode} MODE"))
    return storage.get_storage()


@contextmanager
def hold_files(engine: Engine, storage_dir: Path) -> Iterator[None]:
    """Keep stored files from being removed, for as long as a backup or a restore needs them."""
    if engine.dialect.name != "postgresql":
        with suppress(OSError):
            storage.make_directory(storage_dir)  # with files in S3 nothing else makes it
        with lock_directory(storage_dir, fcntl.LOCK_SH):
            yield
        return
    with engine.connect() as connection:
        connection.detach()  # a restore replaces the pool meanwhile
        connection.execute(text("SET LOCAL lock_timeout = 0"))
        connection.execute(text("SET LOCAL idle_in_transaction_session_timeout = 0"))
        connection.execute(select(func.pg_advisory_xact_lock_shared(_KEY)))
        yield


@contextmanager
def exclude_backups(engine: Engine, storage_dir: Path) -> Iterator[bool]:
    """Keep backups waiting while files are removed. Yields False if one is running."""
    if engine.dialect.name != "postgresql":
        with lock_directory(storage_dir) as is_locked:
            yield is_locked is not False  # a missing directory, or a disk without locks, stops nothing
        return
    with engine.connect() as connection:
        yield bool(connection.scalar(select(func.pg_try_advisory_xact_lock(_KEY))))


@contextmanager
def lock_directory(directory: Path, operation: int = fcntl.LOCK_EX | fcntl.LOCK_NB) -> Iterator[bool | None]:
    """Lock a directory with flock. Yields False if another process holds the lock, and None if it cannot be locked."""
    with ExitStack() as stack:
        is_locked: bool | None = True
        try:
            descriptor = os.open(directory, os.O_RDONLY)
            stack.callback(os.close, descriptor)
            fcntl.flock(descriptor, operation)
        except OSError as error:
            is_locked = False if isinstance(error, BlockingIOError) else None
        yield is_locked
