"""What waits for a worker: made by one at a time, tried again for the machine's reasons.

The rows have ``state``, ``tries``, ``claimed_until``, ``finished_at``, ``failed_because`` and
``trouble``: what those that are queued wait for besides their turn.

A worker commits that it has the row until a moment, then works. One that is killed leaves the row,
and when the time has run out the next one takes it. Every turn has a number, so that a late worker
notices that the row is somebody else's now.
"""

import logging
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from datetime import datetime, timedelta
from typing import Any, Generic, TypeVar, cast

from sqlalchemy import ColumnElement, select, true, update
from sqlalchemy.orm import InstrumentedAttribute, Session

from app.kernel import causes, clock, db, errors, machine, storage
from app.kernel.errors import DomainError
from app.kernel.machine import JobState, Passing, Uncertain

R = TypeVar("R", bound=db.Base)

LEASE = timedelta(minutes=5)


class TakenOver(Exception):  # noqa: N818 -- an answer: the row is finished, or another worker's
    """The turn no longer holds."""


@dataclass(frozen=True, slots=True)
class Turn:
    """The right to work on one row; ``number`` tells it from a later one."""

    row_id: int
    number: int


class Turns(Generic[R]):
    """The rows of a table that wait: those that are ``open`` and whose moment has come."""

    def __init__(
        self,
        model: type[R],
        *,
        open: ColumnElement[bool],  # noqa: A002 -- the word for it
        due_at: InstrumentedAttribute[datetime],
        number: InstrumentedAttribute[int],
        lease: timedelta = LEASE,
    ) -> None:
        self._model: Any = model
        self._open, self._due_at, self._number = open, due_at, number
        self.lease = lease

    def take(self, session: Session) -> tuple[Turn, R] | None:
        """Take the row that has waited longest, from the commit on; two never get the same."""
        now = clock.now()
        row = session.scalar(
            select(self._model)
            .where(self._open, self._due_at <= now)
            .order_by(self._due_at, self._model.id)
            .limit(1)
            .with_for_update(skip_locked=True)
        )
        if row is None:
            return None
        number = getattr(row, self._number.key) + 1
        setattr(row, self._number.key, number)
        setattr(row, self._due_at.key, now + self.lease)
        return Turn(row.id, number), row

    @contextmanager
    def locked(self, turn: Turn) -> Iterator[tuple[Session, R]]:
        """Give the row in a transaction of its own; raises TakenOver when the turn is over."""
        with db.own_transaction() as session:
            row = session.scalar(
                select(self._model)
                .where(self._model.id == turn.row_id, self._number == turn.number, self._open)
                .with_for_update()
            )
            if row is None:
                raise TakenOver
            yield session, row

    def quietly(self, turn: Turn, work: Callable[[], None]) -> None:
        """Work; that the turn was lost meanwhile is no fault."""
        try:
            work()
        except TakenOver:
            log.warning(
                "%s %s har en annan worker tagit över eller gjort klart.",
                self._model.__tablename__,
                turn.row_id,
            )


log = logging.getLogger(__name__)


class Jobs(Turns[R]):
    """What one kind of worker makes, one thing at a time."""

    def __init__(self, model: type[R]) -> None:
        self._job = cast("Any", model)
        super().__init__(
            model,
            open=self._job.state.in_(machine.UNDER_WAY),
            due_at=self._job.claimed_until,
            number=self._job.tries,
        )

    def work_on_next(self, work: Callable[[Turn], None]) -> bool:
        """Make the thing that has waited longest; returns False when nothing was due.

        ``work`` stores what it has made itself, by :meth:`locked`.
        """
        turn = self.begin()
        if turn is None:
            return False
        self.quietly(turn, lambda: self._try(turn, work))
        return True

    def begin(self) -> Turn | None:
        """Take a turn; what has ended its worker every time is given up instead."""
        with db.own_transaction() as session:
            while taken := self.take(session):
                turn, row = taken
                job: Any = row
                if job.state is JobState.QUEUED or not machine.last_try(turn.number - 1):
                    job.state, job.trouble = JobState.RUNNING, None
                    return turn
                _fail(job, machine.FAILED_WORDS)
        return None

    def alike(self, _error: Passing) -> ColumnElement[bool]:
        """Return which others wait for the same thing: all of them, unless a subclass knows."""
        return true()

    def _try(self, turn: Turn, work: Callable[[Turn], None]) -> None:
        name = f"{self._job.__tablename__} {turn.row_id}"
        try:
            work(turn)
        except TakenOver:
            raise
        except Passing as error:
            self._wait(turn, errors.sentence(error), self.alike(error))
        except Uncertain as error:
            self._again(turn, errors.sentence(error))
        except DomainError as error:
            with self.locked(turn) as (_, row):
                _fail(row, errors.sentence(error))
        except Exception as error:
            if told := causes.explained(error, None):
                log.warning("%s gjordes inte, och görs om. %s", name, told)
            else:
                log.exception("%s gjordes inte, och görs om.", name)
            refused = storage.trouble(error)
            if refused is None or refused is storage.DiskTrouble.GONE:
                self._again(turn, machine.FAILED_WORDS)
            else:
                words = f"{refused.sentence} {refused.advice}"
                self._wait(turn, words, self._job.id == turn.row_id)

    def _wait(self, turn: Turn, trouble: str, alike: ColumnElement[bool]) -> None:
        """Put it back, behind those that wait for the same: one of them is tried at a time."""
        later = clock.now() + machine.AGAIN_AFTER
        with self.locked(turn) as (session, row):
            job: Any = row
            job.state, job.trouble = JobState.QUEUED, trouble
            job.tries = machine.from_the_start(turn.number)
            job.claimed_until = later + timedelta(seconds=1)
            session.flush()
            session.execute(
                update(self._job)
                .where(self._job.state == JobState.QUEUED, self._job.claimed_until < later, alike)
                .values(claimed_until=later, trouble=trouble)
            )

    def _again(self, turn: Turn, because: str) -> None:
        with self.locked(turn) as (_, row):
            job: Any = row
            if machine.last_try(turn.number):
                _fail(job, because)
            else:
                job.claimed_until = clock.now() + machine.AGAIN_AFTER


def _fail(job: Any, because: str) -> None:
    job.state = JobState.FAILED
    job.failed_because = because
    job.finished_at = clock.now()
