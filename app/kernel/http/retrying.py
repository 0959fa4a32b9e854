"""The Flask class that runs a request again when it has lost a race in the database.

SQLite has one writer at a time, so the second of two concurrent edits reads what the first wrote
and responds with the edit conflict page. On PostgreSQL, forms that carry a version get the same
order from a lock, and any other request runs again if it loses a race.
"""

from __future__ import annotations

from flask import Flask, request
from flask.typing import ResponseReturnValue
from sqlalchemy.exc import DBAPIError, IntegrityError, OperationalError
from sqlalchemy.orm.exc import StaleDataError

from app.kernel.database.db import close_session, lock_for_versioned_form

MAX_ATTEMPTS = 3
_RETRYABLE_SQLSTATES = {"40001", "40P01"}  # PostgreSQL: serialization failure, deadlock


class RetryingFlask(Flask):
    """Runs versioned forms one at a time, and retries a request that lost a race."""

    def dispatch_request(self) -> ResponseReturnValue:
        """Dispatch the request, retrying after a full rollback if it loses a race."""
        for _ in range(MAX_ATTEMPTS - 1):
            try:
                lock_for_versioned_form()
                return super().dispatch_request()
            except (StaleDataError, IntegrityError, OperationalError) as error:
                if not _is_retryable(error):
                    raise
            close_session()
            for file in request.files.values():
                file.seek(0)
        lock_for_versioned_form()
        return super().dispatch_request()


def _is_retryable(error: StaleDataError | DBAPIError) -> bool:
    """True for stale data, integrity errors, serialization failures and deadlocks."""
    if isinstance(error, OperationalError):
        return getattr(error.orig, "sqlstate", None) in _RETRYABLE_SQLSTATES
    return True
