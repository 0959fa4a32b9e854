"""Signs that programs leave for each other: the worker lives, a check saw this.

Pages tell by them how the installation is, without looking at it.
"""

import logging
import time
from collections.abc import Iterable, Iterator
from dataclasses import asdict, dataclass
from datetime import datetime, timedelta
from enum import StrEnum
from typing import Any

from flask import Flask
from sqlalchemy import func, select
from sqlalchemy.orm import Mapped, Session, mapped_column

from app.config import COMMAND
from app.kernel import clock, db, health
from app.kernel.conditions import reading
from app.kernel.db import Base
from app.kernel.health import Condition, HealthState
from app.kernel.history import AuditEntry
from app.kernel.words import moment_words


class Program(StrEnum):
    """Who leaves a sign."""

    WORKER = "worker"
    CHECK = "check"


class Sign(Base):
    """The last sign of one program: when, and what it had to tell."""

    __tablename__ = "sign"

    name: Mapped[str] = mapped_column(primary_key=True)
    at: Mapped[datetime]
    told: Mapped[dict[str, Any]]


def leave(session: Session, program: Program, **told: Any) -> None:
    """Leave a sign in place of the program's last one."""
    session.merge(Sign(name=program.value, at=clock.now(), told=told))


def left(session: Session) -> dict[Program, Sign]:
    """Return the last sign of every program that has left one."""
    return {Program(sign.name): sign for sign in session.scalars(select(Sign))}


PART = "Bakgrundsarbete"
_OFTEN = timedelta(seconds=30)
_SILENT = timedelta(minutes=5)


def live(session: Session) -> None:
    """Leave the worker's sign of life, now and then."""
    sign = left(session).get(Program.WORKER)
    if sign is None or abs(clock.now() - sign.at) >= _OFTEN:
        leave(session, Program.WORKER)


@health.part(PART)
def worker() -> Iterator[Condition]:
    """Say whether the worker does its rounds."""
    with reading() as session:
        yield condition_of(session, left(session).get(Program.WORKER))


def condition_of(session: Session, sign: Sign | None) -> Condition:
    """Say it of its last sign."""
    # A new installation has some minutes to start it.
    since = sign.at if sign else session.scalar(select(func.min(AuditEntry.at)))
    if since is None or abs(clock.now() - since) < _SILENT:
        sentence = "Brev, PDF:er och bevakning sköts." if sign else "Inget har behövt göras ännu."
        return Condition(PART, HealthState.RIGHT, sentence)
    silence = f"har inte hörts av sedan {moment_words(since)}" if sign else "har aldrig varit igång"
    sentence = f"Bakgrundsarbetet {silence}: brev, PDF:er och bevakning står stilla."
    return Condition(PART, HealthState.STOPPED, sentence, f"Starta {COMMAND} worker.")


log = logging.getLogger(__name__)

_SELDOM = 15  # minutes between looks when nothing stands still
_STALE = timedelta(hours=1)


@dataclass(frozen=True, slots=True)
class SignsReport:
    """The lines of one look, what stands still first."""

    at: datetime
    conditions: tuple[Condition, ...]

    @property
    def right(self) -> list[tuple[str, str]]:
        """Return the parts that are right, with what was seen."""
        return [
            (row.part, f"{row.sentence} {row.advice}".strip())
            for row in self.conditions
            if row.state is HealthState.RIGHT
        ]


def keep(session: Session, found: Iterable[Condition]) -> None:
    """Keep what was seen in place of what was seen before."""
    leave(session, Program.CHECK, conditions=[asdict(one) for one in found])


def kept(session: Session) -> SignsReport | None:
    """Return the last look, with the worker as it is now: a dead one cannot tell."""
    found = left(session)
    if Program.CHECK not in found:
        return None
    now = condition_of(session, found.get(Program.WORKER))
    return _report(found[Program.CHECK], now)


def standing_still(session: Session) -> list[Condition]:
    """Return what somebody must see to now; what was seen long ago may have been mended."""
    found = left(session)
    now = condition_of(session, found.get(Program.WORKER))
    check = found.get(Program.CHECK)
    if check is None or clock.now() - check.at > _STALE:
        return health.stopped([now])
    return health.stopped(_report(check, now).conditions)


def _report(sign: Sign, now: Condition) -> SignsReport:
    rows = [
        Condition(**{**row, "state": HealthState(row["state"])}) for row in sign.told["conditions"]
    ]
    rows = [now, *(row for row in rows if row.part != now.part)]
    rows.sort(key=lambda row: list(HealthState).index(row.state), reverse=True)
    return SignsReport(sign.at, tuple(rows))


def look_and_keep() -> list[Condition]:
    """Look at every part now; nobody waits for the database meanwhile."""
    db.forget_session()
    found = health.look()
    with db.own_transaction() as session:
        keep(session, found)
    return found


def keep_looking(app: Flask) -> None:
    """Look for ever, soon again while something stands still, then more and more seldom."""
    rounds = 0
    while True:
        try:
            with app.app_context():
                rounds = rounds + 1 if health.stopped(look_and_keep()) else 0
        except Exception:
            log.exception("Det gick inte att spara vad kontrollen av installationen såg.")
        time.sleep(60 * pause(rounds))


def pause(rounds: int) -> int:
    """Return the minutes until the next look after so many that saw something stand still."""
    return min(2 ** (rounds - 1), _SELDOM) if rounds else _SELDOM
