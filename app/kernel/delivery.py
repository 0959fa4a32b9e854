"""Handing letters from the outbox to the mail server, each at most once for each yes."""

import logging
import time

from sqlalchemy.exc import DBAPIError
from sqlalchemy.orm import Session

from app.config import Settings
from app.kernel import clock, db, outbox
from app.kernel.mail.letters import Mailer, compose
from app.kernel.mail.problems import HaltedError, LaterError, RefusedError, UncertainError
from app.kernel.mail_states import STANDS_STILL, UNCERTAIN
from app.kernel.outbox import OutboxMessage
from app.kernel.storage import storage

log = logging.getLogger(__name__)

_WAITS = (0.1, 1, 5, 15, 60, 120, 300, 600)  # seconds, together less than the lease


def deliver_one(settings: Settings, mailer: Mailer) -> bool:
    """Send one due letter; returns False when there is nothing more to do now.

    The claim is committed before sending and the result after, so that a killed worker costs at
    most one repeated letter with the same Message-ID. The server is reached before any letter is
    claimed: when it cannot be, all of them wait and none has used up a try.
    """
    with db.new_session(read_only=True) as reading:
        due, resting = outbox.any_due(reading), outbox.at_rest(reading)
    if not due:
        mailer.close()
        return False
    with db.new_session() as session:
        if resting:
            with db.committing(session):
                outbox.postpone(session, resting[0], until=resting[1])
            return False
        try:
            mailer.open()
        except HaltedError as halted:
            _postpone(session, halted)
            return False
        with db.committing(session):
            message = outbox.claim(session)
        return message is not None and _send(session, settings, mailer, message)


def _send(session: Session, settings: Settings, mailer: Mailer, message: OutboxMessage) -> bool:
    """Send a claimed letter and note what came of it; returns whether others may be tried."""
    try:
        mailer.send(compose(message, sender=settings.mail_from, storage=storage()))
    except HaltedError as halted:
        log.warning("Brevet %s väntar. %s", message.message_id, halted)
        with db.committing(session):
            told = str(halted) if halted.others or not str(halted) else f"{STANDS_STILL}{halted}"
            outbox.release(message, told, rest=halted.rest)
        if not halted.others:
            mailer.close()
            _postpone(session, halted)
        return halted.others
    except RefusedError as error:
        return _note(session, message, str(error), final=True)
    except UncertainError as error:
        # Once more, for a summons that is missed is worse than one that comes twice; not again.
        return _note(session, message, str(error), final=message.last_error == UNCERTAIN)
    except LaterError as error:
        return _note(session, message, str(error))
    except (OSError, ValueError) as error:
        return _note(session, message, f"Brevet gick inte att sätta ihop: {error}")
    _note_sent(session, message, kept=mailer.keeps)
    return True


def _note_sent(session: Session, message: OutboxMessage, *, kept: bool) -> None:
    """Write that a letter has left, however long the database is busy: else it leaves again."""
    for wait in (*_WAITS, None):
        try:
            with db.committing(session):
                outbox.mark_sent(message, kept=kept)
        except DBAPIError:
            if wait is None:
                raise
            log.exception("Brevet %s har skickats, och det noteras strax.", message.message_id)
            time.sleep(wait)
        else:
            return


def _note(session: Session, message: OutboxMessage, error: str, *, final: bool = False) -> bool:
    log.warning("Brevet %s skickades inte. %s", message.message_id, error)
    with db.committing(session):
        if final:
            outbox.mark_refused(message, error)
        else:
            outbox.mark_failed(message, error)
    return True


def _postpone(session: Session, halted: HaltedError) -> None:
    if not halted.rest:
        return  # told to stop: the next worker goes on at once
    log.warning("Inga brev kan skickas. %s", halted)
    with db.committing(session):
        outbox.postpone(session, str(halted), until=clock.now() + halted.rest)
