"""Wakes the worker on this machine when somebody begins to wait for it.

The bell is the modification time of the association's data folder. Listening costs the database
nothing, so one worker can listen to a whole fleet every second. It is only a hint: a
worker that does not hear it finds the work in its next round.
"""

import os
import time
from contextlib import suppress

from sqlalchemy import event
from sqlalchemy.orm import Session

from app.config import Settings
from app.kernel.core.settings import settings as current_settings

_FOLDER = "bell"  # a key in Session.info


def ring_after_commit(session: Session) -> None:
    """Wake the worker once it can see what this session has queued."""
    session.info[_FOLDER] = current_settings().storage_dir.parent


@event.listens_for(Session, "after_commit")
def _ring(session: Session) -> None:
    if not session.in_nested_transaction() and (folder := session.info.pop(_FOLDER, None)):
        now = time.time_ns()  # the file system's own clock is too coarse to tell two rings apart
        with suppress(OSError):
            os.utime(folder, ns=(now, now))


class Listener:
    """Hears one association's bell."""

    def __init__(self, settings: Settings) -> None:
        self._folder = os.fsencode(settings.storage_dir.parent)
        self._rung_at = self._read_time()

    def has_rung(self) -> bool:
        """Return whether the bell has rung since the last call."""
        previous, self._rung_at = self._rung_at, self._read_time()
        return self._rung_at != previous

    def _read_time(self) -> int | None:
        try:
            return os.stat(self._folder).st_mtime_ns  # noqa: PTH116 -- a fleet pays for a Path every second
        except OSError:
            return None
