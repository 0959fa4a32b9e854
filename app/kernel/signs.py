"""Heartbeats that processes store for each other: the worker is alive, the last health report.

Pages use them to show the installation's health without running the checks.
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
    """The process that records a heartbeat."""

    WORKER = "worker"
    CHECK = "check"


class Sign(Base):
    """The latest heartbeat of a process. ``told`` is its payload."""

    __tablename__ = "sign"

    name: Mapped[str] = mapped_column(primary_key=True)
    at: Mapped[datetime]
    told: Mapped[dict[str, Any]]


def leave(session: Session, source: Program, **payload: Any) -> None:
    """Record a heartbeat, replacing the process's previous one."""
    session.merge(Sign(name=source.value, at=clock.now(), told=payload))


def left(session: Session) -> dict[Program, Sign]:
    """The latest heartbeat of every process that has recorded one."""
    return {Program(beat.name): beat for beat in session.scalars(select(Sign))}


PART = "Bakgrundsarbete"
_HEARTBEAT_INTERVAL = timedelta(seconds=30)
_WORKER_TIMEOUT = timedelta(minutes=5)


def live(session: Session) -> None:
    """Record the worker's heartbeat, unless the last one is recent."""
    beat = left(session).get(Program.WORKER)
    if beat is None or abs(clock.now() - beat.at) >= _HEARTBEAT_INTERVAL:
        leave(session, Program.WORKER)


@health.part(PART)
def worker() -> Iterator[Condition]:
    """Health check: is the worker running?"""
    with reading() as session:
        yield condition_of(session, left(session).get(Program.WORKER))


def condition_of(session: Session, beat: Sign | None) -> Condition:
    """Judge the worker's health from its latest heartbeat."""
    # A new installation gets a few minutes to start the worker.
    since = beat.at if beat else session.scalar(select(func.min(AuditEntry.at)))
    if since is None or abs(clock.now() - since) < _WORKER_TIMEOUT:
        message = "Brev, PDF:er och bevakning sköts." if beat else "Inget har behövt göras ännu."
        return Condition(PART, HealthState.RIGHT, message)
    silence = f"har inte hörts av sedan {moment_words(since)}" if beat else "har aldrig varit igång"
    message = f"Bakgrundsarbetet {silence}: brev, PDF:er och bevakning står stilla."
    return Condition(PART, HealthState.STOPPED, message, f"Starta {COMMAND} worker.")


log = logging.getLogger(__name__)

_INTERVAL_MINUTES = 15  # between health checks, when nothing is stopped
_MAX_REPORT_AGE = timedelta(hours=1)


@dataclass(frozen=True, slots=True)
class SignsReport:
    """The results of one run of the health checks, worst first."""

    at: datetime
    conditions: tuple[Condition, ...]

    @property
    def right(self) -> list[tuple[str, str]]:
        """(component, message) for each component that is healthy."""
        return [
            (row.part, f"{row.sentence} {row.advice}".strip())
            for row in self.conditions
            if row.state is HealthState.RIGHT
        ]


def keep(session: Session, results: Iterable[Condition]) -> None:
    """Store the results of the health checks, replacing the previous ones."""
    leave(session, Program.CHECK, conditions=[asdict(check_result) for check_result in results])


def kept(session: Session) -> SignsReport | None:
    """The stored report, with the worker's status recomputed: a dead one cannot report itself."""
    beats = left(session)
    if Program.CHECK not in beats:
        return None
    worker_result = condition_of(session, beats.get(Program.WORKER))
    return _build_report(beats[Program.CHECK], worker_result)


def standing_still(session: Session) -> list[Condition]:
    """The failures that need attention now. An old report is ignored, as it may be out of date."""
    beats = left(session)
    worker_result = condition_of(session, beats.get(Program.WORKER))
    last_check = beats.get(Program.CHECK)
    if last_check is None or clock.now() - last_check.at > _MAX_REPORT_AGE:
        return health.stopped([worker_result])
    return health.stopped(_build_report(last_check, worker_result).conditions)


def _build_report(beat: Sign, worker_result: Condition) -> SignsReport:
    rows = [
        Condition(**{**row, "state": HealthState(row["state"])}) for row in beat.told["conditions"]
    ]
    rows = [worker_result, *(row for row in rows if row.part != worker_result.part)]
    rows.sort(key=lambda row: list(HealthState).index(row.state), reverse=True)
    return SignsReport(beat.at, tuple(rows))


def look_and_keep() -> list[Condition]:
    """Run the health checks and store the results. No transaction is held while they run."""
    db.forget_session()
    results = health.look()
    with db.own_transaction() as session:
        keep(session, results)
    return results


def keep_looking(app: Flask) -> None:
    """Run the health checks forever: soon again after a failure, then with exponential backoff."""
    failed_runs = 0
    while True:
        try:
            with app.app_context():
                failed_runs = failed_runs + 1 if health.stopped(look_and_keep()) else 0
        except Exception:
            log.exception("Det gick inte att spara vad kontrollen av installationen såg.")
        time.sleep(60 * pause(failed_runs))


def pause(failed_runs: int) -> int:
    """Minutes until the next run, after this many consecutive runs that found a failure."""
    return min(2 ** (failed_runs - 1), _INTERVAL_MINUTES) if failed_runs else _INTERVAL_MINUTES
