"""Make the background worker pause between its writes, so that web requests can get SQLite's write lock.

SQLite has no queue: a waiting writer tries again every 0.1 s, and misses any shorter gap. So the worker's threads begin
their write transactions one at a time, and all of them pause after a stretch of writing (docs/development/how-to.md).
"""

import gc
import sys
import threading
import time

from sqlalchemy import Connection
from sqlalchemy.orm import Session
from sqlalchemy.pool import ConnectionPoolEntry

from app.kernel.database import time_limits

PAUSE_SECONDS = 0.12  # just longer than a waiting writer's retry interval
STRETCH_SECONDS = 0.1  # after this long since the last pause, the next transaction waits for a new one
BATCH_SECONDS = 0.1  # a loop in one transaction should stop after this long
# The driver releases the GIL for each row, and waits one switch interval to get it back if another thread is busy.
# A short interval therefore shortens the time that the write lock is held.
_SWITCH_INTERVAL_WHILE_WRITING = 0.00002
_USUAL_SWITCH_INTERVAL = sys.getswitchinterval()
_BEGAN_AT = "write_lock.began_at"  # a key in ``connection.info``, set during a paced transaction


class Pacer:
    """Paces the worker's write transactions on one SQLite engine. Requests and commands are not affected."""

    def __init__(self) -> None:
        self._writing = threading.Lock()
        self._writer: object = None  # the ``record_info`` of the connection, which outlives an invalidation
        self._stretch_began_at = 0.0
        self._released_at = 0.0

    def wait_before_begin(self, connection: Connection) -> None:
        """Wait for the worker's other threads, and then for the pause if one is due."""
        if not is_worker() or connection.get_execution_options().get("readonly"):
            return
        if _BEGAN_AT in connection.info or not self._writing.acquire(timeout=time_limits.LOCK_SECONDS):
            return  # SQLite reports the error if the database stays locked
        self._writer = connection.connection.record_info
        now = time.monotonic()
        if now - self._stretch_began_at >= STRETCH_SECONDS:
            time.sleep(max(0, self._released_at + PAUSE_SECONDS - now))
            self._stretch_began_at = time.monotonic()
        connection.info[_BEGAN_AT] = time.monotonic()
        sys.setswitchinterval(_SWITCH_INTERVAL_WHILE_WRITING)
        gc.disable()  # a full collection stops all threads for tenths of a second

    def release(self, _dbapi: object, record: ConnectionPoolEntry) -> None:
        """Let the next thread write. A session returns its connection to the pool at each commit or rollback."""
        if record.record_info is self._writer:
            sys.setswitchinterval(_USUAL_SWITCH_INTERVAL)
            record.info.pop(_BEGAN_AT, None)
            self._writer = None
            self._released_at = time.monotonic()
            gc.enable()
            self._writing.release()


def is_worker() -> bool:
    return time_limits.get_current() is time_limits.WORKER


def is_paced(session: Session) -> bool:
    """Whether this is a write transaction of the worker on SQLite."""
    return _BEGAN_AT in session.connection().info


def is_batch_over(session: Session) -> bool:
    """Whether a loop should leave the rest to another transaction. Never true unless it is paced."""
    began_at: float | None = session.connection().info.get(_BEGAN_AT)
    return began_at is not None and time.monotonic() - began_at >= BATCH_SECONDS
