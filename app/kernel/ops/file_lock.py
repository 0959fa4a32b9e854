"""Keeps the cleanup after an erasure from removing stored files that a backup still needs.

On PostgreSQL the two may run on different machines, so the lock is the database's. SQLite has one
machine, and there the folder of the files is locked.
"""

import fcntl
import os
from collections.abc import Iterator
from contextlib import ExitStack, contextmanager, suppress
from pathlib import Path

from sqlalchemy import Engine, func, select, text

from app.kernel.database import db, storage

_KEY = db.lock_key("stored files")


@contextmanager
def hold_files(engine: Engine, storage_dir: Path) -> Iterator[None]:
    """Keep stored files from being removed, for as long as a backup needs them."""
    if engine.dialect.name != "postgresql":
        with suppress(OSError):
            storage.make_directory(storage_dir)  # with files in S3 nothing else makes it
        with _lock_directory(storage_dir, fcntl.LOCK_SH):
            yield
        return
    with engine.connect() as connection:
        connection.execute(text("SET LOCAL lock_timeout = 0"))
        connection.execute(text("SET LOCAL idle_in_transaction_session_timeout = 0"))
        connection.execute(select(func.pg_advisory_xact_lock_shared(_KEY)))
        yield


@contextmanager
def exclude_backups(engine: Engine, storage_dir: Path) -> Iterator[bool]:
    """Keep backups waiting while files are removed. Yields False if one is running."""
    if engine.dialect.name != "postgresql":
        with _lock_directory(storage_dir, fcntl.LOCK_EX | fcntl.LOCK_NB) as is_free:
            yield is_free
        return
    with engine.connect() as connection:
        yield bool(connection.scalar(select(func.pg_try_advisory_xact_lock(_KEY))))


@contextmanager
def _lock_directory(directory: Path, operation: int) -> Iterator[bool]:
    """Lock a directory with flock; yield False only if another process holds the lock."""
    with ExitStack() as stack:
        is_free = True
        try:
            descriptor = os.open(directory, os.O_RDONLY)
            stack.callback(os.close, descriptor)
            fcntl.flock(descriptor, operation)
        except OSError as error:  # a missing directory, or a disk without locks, stops nothing
            is_free = not isinstance(error, BlockingIOError)
        yield is_free
