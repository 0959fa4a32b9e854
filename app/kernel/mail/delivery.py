"""Deliver e-mail from the outbox to the mail server. An accepted message is not sent again."""

import logging
import time
from collections.abc import Callable
from datetime import timedelta
from email.message import EmailMessage
from functools import partial

from sqlalchemy.exc import DBAPIError
from sqlalchemy.orm import Session

from app.config import Settings
from app.kernel.core import clock
from app.kernel.database import db, outages
from app.kernel.database.storage import StorageUnavailableError, get_storage
from app.kernel.mail import outbox, pdfs
from app.kernel.mail.message import Author, Mailer, author_of_mail, build_message
from app.kernel.mail.outbox import OutboxMessage
from app.kernel.mail.smtp_errors import HaltedError, RefusedError, TemporaryError, UncertainError
from app.kernel.mail.statuses import OUTAGE_PREFIX, STOPPED_NOTE, UNCERTAIN_NOTE

log = logging.getLogger(__name__)

_COMMIT_RETRY_DELAYS = (0.1, 1, 5, 15, 60, 120, 300, 600)  # seconds; total < the lease
_STORAGE_RETRY_DELAY = timedelta(minutes=1)


def deliver_next(settings: Settings, mailer: Mailer) -> bool:
    """Send one due message. Returns False if there is nothing more to do right now.

    The claim is committed before sending and the outcome afterwards, so a killed worker causes at
    most one duplicate, with the same Message-ID. The connection is opened before any message is
    claimed: if that fails, all messages are postponed and none uses up an attempt.

    A message that lacks a PDF is put back, so nothing is converted here and no other message waits.
    """
    with db.new_session(read_only=True) as read_session:
        due, outage = outbox.has_due_messages(read_session), outbox.get_outage(read_session)
        author = author_of_mail(read_session) if due else None
        ready_ids = [] if due else pdfs.list_ready_ids(read_session)
    if ready_ids:
        with db.new_transaction() as session:
            pdfs.resume(session, ready_ids)
        return True
    if not due:
        mailer.close()
        return False
    with db.new_session() as session:
        if outage:
            with db.committing(session):
                outbox.postpone(session, outage[0], until=outage[1])
            return False
        try:
            mailer.open()
        except HaltedError as halted:
            _postpone_all(session, halted)
            return False
        return _claim_and_send(session, settings, mailer, author)


def _claim_and_send(session: Session, settings: Settings, mailer: Mailer, author: Author | None) -> bool:
    with db.committing(session):
        message = outbox.claim_next(session)
        if message is None:
            return False
        if not outbox.has_become_secret(session, message) and pdfs.hold(session, message):
            return True
        pdfs.choose_forms(session, message)
        if outbox.has_become_secret(session, message):
            outbox.mark_refused(message, STOPPED_NOTE)
            return True
    build = partial(build_message, message, sender=settings.mail_from, author=author)
    return _send(session, mailer, message, lambda: build(storage=get_storage()))


def _send(session: Session, mailer: Mailer, message: OutboxMessage, build: Callable[[], EmailMessage]) -> bool:
    """Send a claimed message and record the outcome. Returns whether to go on with others."""
    try:
        mailer.send(build())
    except HaltedError as halted:
        log.warning("Meddelandet %s väntar. %s", message.message_id, halted)
        with db.committing(session):
            reason = str(halted) if halted.only_this_message or not str(halted) else f"{OUTAGE_PREFIX}{halted}"
            outbox.release(message, reason, retry_after=halted.retry_after)
        if not halted.only_this_message:
            mailer.close()
            _postpone_all(session, halted)
        return halted.only_this_message
    except StorageUnavailableError as error:
        log.warning("Meddelandet %s väntar. %s", message.message_id, outages.explain_error(error, None))
        with db.committing(session):
            outbox.release(message, outages.STORAGE_MESSAGE, retry_after=_STORAGE_RETRY_DELAY)
    except RefusedError as error:
        return _record_failure(session, message, str(error), final=True)
    except UncertainError as error:
        # Retry exactly once: a missed summons is worse than a duplicate.
        return _record_failure(session, message, str(error), final=message.last_error == UNCERTAIN_NOTE)
    except TemporaryError as error:
        return _record_failure(session, message, str(error))
    except (OSError, ValueError) as error:
        return _record_failure(session, message, f"Meddelandet gick inte att sätta ihop: {error}")
    else:
        _record_sent(session, message, saved_as_file=mailer.saves_to_file)
    return True


def _record_sent(session: Session, message: OutboxMessage, *, saved_as_file: bool) -> None:
    """Mark the message as sent, retrying the commit so that it is not sent again."""
    for delay in (*_COMMIT_RETRY_DELAYS, None):
        try:
            with db.committing(session):
                outbox.mark_sent(message, saved_as_file=saved_as_file)
        except DBAPIError:
            if delay is None:
                raise
            log.exception("Meddelandet %s har skickats, och det registreras strax.", message.message_id)
            time.sleep(delay)
        else:
            return


def _record_failure(session: Session, message: OutboxMessage, error: str, *, final: bool = False) -> bool:
    """Log the failure and schedule a retry, or give up if ``final``; always return True."""
    log.warning("Meddelandet %s skickades inte. %s", message.message_id, error)
    with db.committing(session):
        if final:
            outbox.mark_refused(message, error)
        else:
            outbox.mark_failed(message, error)
    return True


def _postpone_all(session: Session, halted: HaltedError) -> None:
    """Postpone all due messages by the error's delay; do nothing if it has none."""
    if not halted.retry_after:
        return  # shutting down: the next worker can continue at once
    log.warning("Ingen e-post kan skickas. %s", halted)
    with db.committing(session):
        outbox.postpone(session, str(halted), until=clock.now() + halted.retry_after)
