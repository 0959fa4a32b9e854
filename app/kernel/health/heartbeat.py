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
from app.kernel.core import clock
from app.kernel.database import db, holds, outages, time_limits
from app.kernel.database.audit_log import AuditEntry
from app.kernel.database.db import Base
from app.kernel.database.prepared_statements import Statement, execute, prepared
from app.kernel.health import conditions
from app.kernel.health.checks import read_only_session
from app.kernel.health.conditions import CheckResult, HealthState
from app.kernel.text.swedish import format_datetime


class HeartbeatSource(StrEnum):
    """The process that records a heartbeat."""

    WORKER = "worker"
    CHECK = "check"


class Heartbeat(Base):
    """The latest heartbeat of a process. ``told`` is its payload."""

    __tablename__ = "sign"

    name: Mapped[str] = mapped_column(primary_key=True, info=holds.NO_TEXT)
    at: Mapped[datetime]
    told: Mapped[dict[str, Any]] = mapped_column(info=holds.NO_TEXT)


def record(session: Session, source: HeartbeatSource, **payload: Any) -> None:
    """Record a heartbeat, replacing the process's previous one."""
    session.merge(Heartbeat(name=source.value, at=clock.now(), told=payload))


def get_latest(session: Session) -> dict[HeartbeatSource, Heartbeat]:
    """The latest heartbeat of every process that has recorded one."""
    beats = execute(session, _select_latest()).scalars()
    return {HeartbeatSource(beat.name): beat for beat in beats}


@prepared
def _select_latest() -> Statement:
    return select(Heartbeat)


WORKER_COMPONENT = "Bakgrundsarbete"
_HEARTBEAT_INTERVAL = timedelta(seconds=30)
_WORKER_TIMEOUT = timedelta(minutes=5)


def record_worker_alive(session: Session) -> None:
    """Record the worker's heartbeat, unless the last one is recent."""
    beat = get_latest(session).get(HeartbeatSource.WORKER)
    if beat is None or abs(clock.now() - beat.at) >= _HEARTBEAT_INTERVAL:
        record(session, HeartbeatSource.WORKER)


@conditions.component(WORKER_COMPONENT)
def check_worker() -> Iterator[CheckResult]:
    """Health check: is the worker running?"""
    with read_only_session() as session:
        yield worker_health(session, get_latest(session).get(HeartbeatSource.WORKER))


def worker_health(session: Session, beat: Heartbeat | None) -> CheckResult:
    """Judge the worker's health from its latest heartbeat."""
    # A new installation gets a few minutes to start the worker.
    since = beat.at if beat else session.scalar(select(func.min(AuditEntry.at)))
    if since is None or abs(clock.now() - since) < _WORKER_TIMEOUT:
        message = "E-post, PDF:er och bevakning sköts." if beat else "Inget har behövt göras ännu."
        return CheckResult(WORKER_COMPONENT, HealthState.OK, message)
    silence = f"har inte hörts av sedan {format_datetime(since)}" if beat else "har aldrig varit igång"
    message = f"Bakgrundsarbetet {silence}: e-post, PDF:er och bevakning står stilla."
    return CheckResult(WORKER_COMPONENT, HealthState.STOPPED, message, f"Starta {COMMAND} worker.")


log = logging.getLogger(__name__)

_INTERVAL_MINUTES = 15  # between health checks, when nothing is stopped
_MAX_REPORT_AGE = timedelta(hours=1)


@dataclass(frozen=True, slots=True)
class HealthReport:
    """The results of one run of the health checks, worst first."""

    at: datetime
    conditions: tuple[CheckResult, ...]

    @property
    def healthy(self) -> list[tuple[str, str]]:
        """(component, message) for each check result that is OK."""
        return [
            (row.part, f"{row.sentence} {row.advice}".strip()) for row in self.conditions if row.state is HealthState.OK
        ]


def save_report(session: Session, results: Iterable[CheckResult]) -> None:
    """Store the results of the health checks, replacing the previous ones."""
    record(session, HeartbeatSource.CHECK, conditions=[asdict(check_result) for check_result in results])


def load_report(session: Session) -> HealthReport | None:
    """The stored report, with the worker's status recomputed: a dead one cannot report itself."""
    beats = get_latest(session)
    if HeartbeatSource.CHECK not in beats:
        return None
    worker_result = worker_health(session, beats.get(HeartbeatSource.WORKER))
    return _build_report(beats[HeartbeatSource.CHECK], worker_result)


def current_failures(session: Session) -> list[CheckResult]:
    """Return the STOPPED results; only the worker's if the saved report is too old."""
    beats = get_latest(session)
    worker_result = worker_health(session, beats.get(HeartbeatSource.WORKER))
    last_check = beats.get(HeartbeatSource.CHECK)
    if last_check is None or clock.now() - last_check.at > _MAX_REPORT_AGE:
        return conditions.filter_stopped([worker_result])
    return conditions.filter_stopped(_build_report(last_check, worker_result).conditions)


def _build_report(beat: Heartbeat, worker_result: CheckResult) -> HealthReport:
    """Rebuild the saved report with a fresh result for the worker, worst first."""
    rows = [CheckResult(**{**row, "state": HealthState(row["state"])}) for row in beat.told["conditions"]]
    rows = [worker_result, *(row for row in rows if row.part != worker_result.part)]
    rows.sort(key=lambda row: list(HealthState).index(row.state), reverse=True)
    return HealthReport(beat.at, tuple(rows))


def run_checks_and_save() -> list[CheckResult]:
    """Close the request's session, run the health checks, and store the results.

    No transaction is held while they run.
    """
    db.close_session()
    results = conditions.run_checks()
    with db.new_transaction() as session:
        save_report(session, results)
    return results


def monitor_forever(app: Flask) -> None:
    """Run and save the health checks periodically, and sooner after a failure."""
    failed_runs = 0
    while True:
        with app.app_context():
            try:
                time_limits.use(time_limits.WORKER)
                failed_runs = failed_runs + 1 if conditions.filter_stopped(run_checks_and_save()) else 0
            except Exception as error:
                if reason := outages.explain_error(error, None):
                    log.warning("Kontrollen av installationen kunde inte sparas. %s", reason)
                else:
                    log.exception("Kontrollen av installationen kunde inte sparas.")
        time.sleep(60 * minutes_until_next_check(failed_runs))


def minutes_until_next_check(failed_runs: int) -> int:
    """Minutes until the next run, after this many consecutive runs that found a failure."""
    return min(2 ** (failed_runs - 1), _INTERVAL_MINUTES) if failed_runs else _INTERVAL_MINUTES
