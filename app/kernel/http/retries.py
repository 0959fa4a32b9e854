"""The Flask class that runs a request again when it has lost a race in the database.

An edit form carries the version of the row that it shows, and gets the edit conflict page if the stored version has
changed. That check needs concurrent edits to run one after the other. SQLite has one writer at a time anyway. On
PostgreSQL, such forms all take one lock. A request that still collides with another is rolled back and run again.
"""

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
                file.seek(0)  # the failed attempt may have read the upload
        # The last attempt lets its error propagate.
        lock_for_versioned_form()
        return super().dispatch_request()


def _is_retryable(error: StaleDataError | DBAPIError) -> bool:
    """True for stale data, integrity errors, serialization failures and deadlocks."""
    if isinstance(error, OperationalError):
        return getattr(error.orig, "sqlstate", None) in _RETRYABLE_SQLSTATES
    return True
