"""Track an import's saving progress in file storage, as its transaction is still open."""

import time
from contextlib import suppress

from sqlalchemy import event
from sqlalchemy.orm import Session

from app.kernel.database.storage import StorageUnavailableError, get_storage

_PREFIX = ".move-"
_WRITTEN_EVERY = 25  # rows
_STALE_AFTER = 120  # seconds; a process that is killed leaves its note
_STORAGE_ERRORS = (OSError, StorageUnavailableError)


class Progress:
    """Counts rows, and removes its note when the session's transaction ends."""

    def __init__(self, session: Session, move_id: int, total: int) -> None:
        self.done, self._total, self._name = 0, total, f"{_PREFIX}{move_id}"
        self._storage = get_storage()
        self._can_write = True
        event.listen(session, "after_commit", self._remove)
        event.listen(session, "after_rollback", self._remove)

    def advance(self) -> int:
        """Count one more row, write the progress note every 25th, and return the count."""
        self.done += 1
        if self._can_write and self.done % _WRITTEN_EVERY == 0:
            content = f"{self.done} {self._total} {time.time():.0f}".encode()
            try:
                self._storage.write_note(self._name, content, durable=False)
            except _STORAGE_ERRORS:
                self._can_write = False  # each new attempt could wait for a timeout
        return self.done

    def _remove(self, _session: Session) -> None:
        if self.done >= _WRITTEN_EVERY:
            with suppress(*_STORAGE_ERRORS):
                self._storage.remove_note(self._name)


def count_done(move_id: int) -> int:
    """Read the number of processed rows from the progress note; 0 if there is none."""
    with suppress(*_STORAGE_ERRORS, ValueError):
        return int(get_storage().read_note(f"{_PREFIX}{move_id}").partition(b" ")[0])
    return 0


def describe_running() -> str:
    """Describe the import being saved, if any. It is public, so it names no file."""
    with suppress(*_STORAGE_ERRORS):
        for name in get_storage().list_notes(_PREFIX):
            with suppress(OSError, ValueError):
                *rows, written_at = map(int, get_storage().read_note(name).split())
                done, total = (f"{count:_}".replace("_", " ") for count in rows)
                if time.time() - written_at < _STALE_AFTER:
                    return f"En import sparas just nu och har kommit till rad {done} av {total}."
    return ""
