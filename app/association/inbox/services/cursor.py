"""Helpers for updating the mailbox cursor, the row that says how far the IMAP folder has been read.

A worker reads the cursor, talks to the server with no transaction open, and then writes. ``seen`` is the cursor as it
was read. If another worker has moved it since, the write is abandoned.

The position is ``last_uid`` within a pass. A pass reads one folder under one numbering of its messages (UIDs).
"""

from collections.abc import Iterator
from contextlib import contextmanager

from sqlalchemy.orm import Session

from app.association.inbox import queries
from app.association.inbox.models import MailboxCursor
from app.kernel.database import db
from app.kernel.mail.imap_errors import MailboxError, ThrottledError


class OvertakenError(Exception):
    """Another worker has moved the cursor, and goes on from there."""


@contextmanager
def changing(seen: MailboxCursor) -> Iterator[tuple[Session, MailboxCursor]]:
    """Open a transaction and lock the cursor. Raise ``OvertakenError`` if it has moved since ``seen`` was read."""
    with db.new_transaction() as session:
        cursor = db.require(queries.find_cursor(session, lock=True))
        if (cursor.pass_number, cursor.last_uid) != (seen.pass_number, seen.last_uid):
            raise OvertakenError
        yield session, cursor


def count_failures(seen: MailboxCursor, uid: int) -> int:
    """Return how many times in a row fetching the message with this UID has failed."""
    return seen.failures if seen.failed_uid == uid else 0


@contextmanager
def counting_failure(seen: MailboxCursor, uid: int) -> Iterator[None]:
    """Count a failure against the message, unless the server only asks for a pause."""
    try:
        yield
    except ThrottledError:
        raise
    except MailboxError:
        with changing(seen) as (_, cursor):
            cursor.failures = count_failures(seen, uid) + 1
            cursor.failed_uid = uid
        raise
