"""Job queues in database tables, with leases and retries.

A job row has ``state``, ``tries``, ``claimed_until``, ``finished_at``, ``failed_because`` and
``trouble``, which says what a queued job is waiting for other than a free worker.

A worker commits a lease on the row and then does the work. If it is killed, the lease expires and
the next worker takes the row. Leases are numbered, so a slow worker notices when it is replaced.
"""

import logging
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from datetime import timedelta
from typing import Any, cast

from sqlalchemy import ColumnElement, select, true, update
from sqlalchemy.orm import Session

from app.kernel.core import clock, errors, state_machine
from app.kernel.core.errors import DomainError
from app.kernel.core.state_machine import JobState, RetryableError, ServiceUnavailableError
from app.kernel.database import db, outages, storage

log = logging.getLogger(__name__)


LEASE_DURATION = timedelta(minutes=5)


class LeaseLost(Exception):  # noqa: N818 -- an expected outcome
    """The lease is no longer valid: the row is finished, or another worker has taken it."""


@dataclass(frozen=True, slots=True)
class Lease:
    """The right to work on one row. ``number`` distinguishes it from later leases on that row."""

    row_id: int
    number: int


class JobQueue[R: db.Base]:
    """The queue of one kind of job, processed one job at a time."""

    def __init__(self, model: type[R]) -> None:
        self._model = cast("Any", model)
        self._is_open = self._model.state.in_(state_machine.ACTIVE_JOB_STATES)
        self.lease_duration = LEASE_DURATION

    def has_due(self, *conditions: ColumnElement[bool]) -> bool:
        """Look for a due row without taking SQLite's write lock, which a page may be waiting for."""
        due = (
            select(self._model.id).where(self._is_open, self._model.claimed_until <= clock.now(), *conditions).limit(1)
        )
        with db.new_session(read_only=True) as session:
            return session.scalar(due) is not None

    def acquire(self, session: Session, *conditions: ColumnElement[bool]) -> tuple[Lease, R] | None:
        """Lease the row that has waited longest. Takes effect on commit; only one worker wins."""
        now = clock.now()
        row = session.scalar(
            select(self._model)
            .where(self._is_open, self._model.claimed_until <= now, *conditions)
            .order_by(self._model.claimed_until, self._model.id)
            .limit(1)
            .with_for_update(skip_locked=True)
        )
        if row is None:
            return None
        row.tries += 1
        row.claimed_until = now + self.lease_duration
        return Lease(row.id, row.tries), row

    @contextmanager
    def locked(self, lease: Lease) -> Iterator[tuple[Session, R]]:
        """Lock the row in a new transaction. Raises LeaseLost if the lease is no longer valid."""
        with db.new_transaction() as session:
            row = session.scalar(
                select(self._model)
                .where(self._model.id == lease.row_id, self._model.tries == lease.number, self._is_open)
                .with_for_update()
            )
            if row is None:
                raise LeaseLost
            yield session, row

    def run_next(self, work: Callable[[Lease], None], *conditions: ColumnElement[bool]) -> bool:
        """Of the jobs that meet the conditions, run the one that has waited longest. Returns False if none was due.

        ``work`` must store its own result, using :meth:`locked`.
        """
        lease = self.claim_next(*conditions) if self.has_due(*conditions) else None
        if lease is None:
            return False
        try:
            self._run_job(lease, work)
        except LeaseLost:
            log.warning(
                "%s %s har en annan worker tagit över eller gjort klart.", self._model.__tablename__, lease.row_id
            )
        return True

    def claim_next(self, *conditions: ColumnElement[bool]) -> Lease | None:
        """Lease the next job. One that has killed its worker on every attempt is failed instead."""
        with db.new_transaction() as session:
            while acquired := self.acquire(session, *conditions):
                lease, row = acquired
                job: Any = row
                if job.state is JobState.QUEUED or not state_machine.is_last_attempt(lease.number - 1):
                    job.state, job.trouble = JobState.RUNNING, None
                    return lease
                _mark_failed(job, state_machine.JOB_FAILED_MESSAGE)
        return None

    def blocked_by(self, _error: ServiceUnavailableError) -> ColumnElement[bool]:
        """Build a filter for the jobs that this error also blocks. By default, all of them."""
        return true()

    def _run_job(self, lease: Lease, work: Callable[[Lease], None]) -> None:
        """Run the work; on an error, postpone, retry or fail the job by the error's kind."""
        name = f"{self._model.__tablename__} {lease.row_id}"
        try:
            work(lease)
        except LeaseLost:
            raise
        except ServiceUnavailableError as error:
            self._postpone(lease, errors.format_error(error), self.blocked_by(error))
        except storage.StorageUnavailableError as error:
            log.warning("%s väntar. %s", name, outages.explain_error(error, None))
            self._postpone(lease, f"{error.reason} {error.advice}", true())
        except RetryableError as error:
            self._retry_or_fail(lease, errors.format_error(error))
        except DomainError as error:
            with self.locked(lease) as (_, row):
                _mark_failed(row, errors.format_error(error))
        except Exception as error:
            if explanation := outages.explain_error(error, None):
                log.warning("%s gjordes inte, och görs om. %s", name, explanation)
            else:
                log.exception("%s gjordes inte, och görs om.", name)
            disk_problem = storage.diagnose_error(error)
            if disk_problem is None or disk_problem is storage.DiskProblem.GONE:
                self._retry_or_fail(lease, state_machine.JOB_FAILED_MESSAGE)
            else:
                message = f"{disk_problem.sentence} {disk_problem.advice}"
                self._postpone(lease, message, self._model.id == lease.row_id)

    def _postpone(self, lease: Lease, trouble: str, also_blocked: ColumnElement[bool]) -> None:
        """Requeue the job with fresh attempts, and delay the other blocked jobs too.

        It goes behind them, so that only one is tried at a time.
        """
        retry_at = clock.now() + state_machine.RETRY_DELAY
        with self.locked(lease) as (session, row):
            job: Any = row
            job.state, job.trouble = JobState.QUEUED, trouble
            job.tries = state_machine.reset_attempts(lease.number)
            job.claimed_until = retry_at + timedelta(seconds=1)
            session.flush()
            session.execute(
                update(self._model)
                .where(self._model.state == JobState.QUEUED, self._model.claimed_until < retry_at, also_blocked)
                .values(claimed_until=retry_at, trouble=trouble)
            )

    def _retry_or_fail(self, lease: Lease, reason: str) -> None:
        with self.locked(lease) as (_, row):
            job: Any = row
            if state_machine.is_last_attempt(lease.number):
                _mark_failed(job, reason)
            else:
                job.claimed_until = clock.now() + state_machine.RETRY_DELAY


def _mark_failed(job: Any, reason: str) -> None:
    job.state = JobState.FAILED
    job.failed_because = reason
    job.finished_at = clock.now()
