"""The worker does its rounds: letters, PDFs and the watch of the notice board follow it."""

from collections.abc import Iterator
from datetime import timedelta

from sqlalchemy import func, select
from sqlalchemy.orm import Session

from app.config import COMMAND
from app.kernel import clock, health, signs
from app.kernel.conditions.database import reading
from app.kernel.health import Condition, State
from app.kernel.history import AuditEntry
from app.kernel.signs import Program, Sign
from app.kernel.words import moment_words

PART = "Bakgrundsarbete"
_OFTEN = timedelta(seconds=30)
_SILENT = timedelta(minutes=5)


def live(session: Session) -> None:
    """Leave the worker's sign of life, now and then."""
    sign = signs.left(session).get(Program.WORKER)
    if sign is None or abs(clock.now() - sign.at) >= _OFTEN:
        signs.leave(session, Program.WORKER)


@health.part(PART)
def worker() -> Iterator[Condition]:
    """Say whether the worker does its rounds."""
    with reading() as session:
        yield condition_of(session, signs.left(session).get(Program.WORKER))


def condition_of(session: Session, sign: Sign | None) -> Condition:
    """Say it of its last sign."""
    # A new installation has some minutes to start it.
    since = sign.at if sign else session.scalar(select(func.min(AuditEntry.at)))
    if since is None or abs(clock.now() - since) < _SILENT:
        sentence = "Brev, PDF:er och bevakning sköts." if sign else "Inget har behövt göras ännu."
        return Condition(PART, State.RIGHT, sentence)
    silence = f"har inte hörts av sedan {moment_words(since)}" if sign else "har aldrig varit igång"
    sentence = f"Bakgrundsarbetet {silence}: brev, PDF:er och bevakning står stilla."
    return Condition(PART, State.STOPPED, sentence, f"Starta {COMMAND} worker.")
