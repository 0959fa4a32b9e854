"""What the last look at the installation saw, kept so that pages tell it without looking."""

import logging
import time
from collections.abc import Iterable
from dataclasses import asdict, dataclass
from datetime import datetime, timedelta

from flask import Flask
from sqlalchemy.orm import Session

from app.kernel import clock, db, health, signs
from app.kernel.conditions import worker
from app.kernel.health import Condition, State
from app.kernel.signs import Program, Sign

log = logging.getLogger(__name__)

_SELDOM = 15  # minutes between looks when nothing stands still
_STALE = timedelta(hours=1)


@dataclass(frozen=True, slots=True)
class Report:
    """The lines of one look, what stands still first."""

    at: datetime
    conditions: tuple[Condition, ...]

    @property
    def right(self) -> list[tuple[str, str]]:
        """Return the parts that are right, with what was seen."""
        return [
            (row.part, f"{row.sentence} {row.advice}".strip())
            for row in self.conditions
            if row.state is State.RIGHT
        ]


def keep(session: Session, found: Iterable[Condition]) -> None:
    """Keep what was seen in place of what was seen before."""
    signs.leave(session, Program.CHECK, conditions=[asdict(one) for one in found])


def kept(session: Session) -> Report | None:
    """Return the last look, with the worker as it is now: a dead one cannot tell."""
    found = signs.left(session)
    if Program.CHECK not in found:
        return None
    now = worker.condition_of(session, found.get(Program.WORKER))
    return _report(found[Program.CHECK], now)


def standing_still(session: Session) -> list[Condition]:
    """Return what somebody must see to now; what was seen long ago may have been mended."""
    found = signs.left(session)
    now = worker.condition_of(session, found.get(Program.WORKER))
    check = found.get(Program.CHECK)
    if check is None or clock.now() - check.at > _STALE:
        return health.stopped([now])
    return health.stopped(_report(check, now).conditions)


def _report(sign: Sign, now: Condition) -> Report:
    rows = [Condition(**{**row, "state": State(row["state"])}) for row in sign.told["conditions"]]
    rows = [now, *(row for row in rows if row.part != now.part)]
    rows.sort(key=lambda row: list(State).index(row.state), reverse=True)
    return Report(sign.at, tuple(rows))


def look_and_keep() -> list[Condition]:
    """Look at every part now; nobody waits for the database meanwhile."""
    db.forget_session()
    found = health.look()
    with db.new_session() as session, db.committing(session):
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
