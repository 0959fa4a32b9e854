"""The background worker: sends e-mail and runs the work that packages subscribe.

E-mail, the periodic tasks and each kind of long job have their own thread, so none blocks another.
A thread rests only when it has nothing to do.
"""

import logging
import signal
import threading
import time
from collections.abc import Callable, Iterable, Iterator, Sequence
from contextlib import contextmanager
from functools import cache, partial, update_wrapper

from flask import Flask, current_app
from sqlalchemy import event
from sqlalchemy.engine.default import DefaultExecutionContext
from sqlalchemy.orm import Session

from app.config import Settings
from app.kernel.core.app_state import get_state
from app.kernel.core.hooks import Hook
from app.kernel.core.settings import settings as current_settings
from app.kernel.database import bell, db, engines, outages, time_limits, write_lock
from app.kernel.mail import outbox
from app.kernel.mail.delivery import deliver_next
from app.kernel.mail.message import Mailer
from app.kernel.mail.transport import create_mailer

log = logging.getLogger(__name__)

OUTAGE_LOG_INTERVAL = 600.0  # seconds between log lines about the same outage
SHUTDOWN_GRACE = 5.0  # seconds that running work gets to finish when the worker stops
SWEEP_INTERVAL = 3600  # seconds between two deletions of rows that are kept for a day or more
_LONGEST_HOLD = 30.0  # seconds that a job of the backlog gives way, so that it never starves
_LISTEN_INTERVAL = 0.05  # seconds

Job = Callable[[], bool | None]

periodic_tasks: Hook[[Session], None] = Hook()
"""Called every round. The worker runs each subscriber in a separate transaction.

On SQLite a task is stopped at its first write and called again, so it must have no other effect before that write.
"""

long_jobs: Hook[[], bool | None] = Hook()
"""Called every round outside any transaction, for slow work that commits as it goes.

Each subscriber has its own thread and runs at most one job per call. It must claim the job in a
transaction of its own, so that two workers never run the same job. The job must be claimable again
if the worker is killed: on shutdown it gets a few seconds and is then cut off.

A subscriber that returns True is called again at once. It may do so only if the job that it ran is
no longer due: done, given up or put off.
"""

awaited_jobs: Hook[[], bool] = Hook()
"""Like ``long_jobs``, for what a person is waiting for. Whoever queues one rings the ``bell``.

While one of these runs, the jobs of ``long_jobs`` give way.
"""

punctual_jobs: set[Job] = set()
"""Those of ``long_jobs`` that start at once and never give way: light work that mostly waits for another server.

Unlike ``awaited_jobs`` they hold nothing up, so that server may hang.
"""


class Precedence:
    """Keeps the backlog off the cores while an awaited job runs. A process has one."""

    def __init__(self, longest_hold: float = _LONGEST_HOLD) -> None:
        self._longest_hold = longest_hold
        self._changed = threading.Condition()
        self._awaited_count = 0

    @contextmanager
    def hold_backlog(self) -> Iterator[None]:
        with self._changed:
            self._awaited_count += 1
        try:
            yield
        finally:
            with self._changed:
                self._awaited_count -= 1
                self._changed.notify_all()

    def give_way(self, *, waited: float = 0.0) -> float:
        """Wait until no awaited job runs, but at most ``longest_hold`` seconds in all; return that sum."""
        start = time.monotonic()
        with self._changed:
            self._changed.wait_for(lambda: not self._awaited_count, self._longest_hold - waited)
        return waited + time.monotonic() - start


def work_until_idle(job: Job, stop: threading.Event, precedence: Precedence, *, is_awaited: bool) -> None:
    """Call ``job`` for as long as it returns True, awaited work before the backlog."""
    if is_awaited:
        with precedence.hold_backlog():
            while not stop.is_set() and job():
                pass
        return
    precedence.give_way()
    while not stop.is_set() and job():
        precedence.give_way()


def run_job(job: Job) -> bool:
    """Return whether to call the job again at once. After an exception, which is logged, it is not."""
    try:
        return bool(job())
    except Exception as error:  # noqa: BLE001 -- the worker outlives any job
        _log_failure(error)
        return False


class _Throttled:
    """A periodic task that rests between two runs. It has the name of its work, and so its own lock."""

    def __init__(self, work: Callable[[Session], None], seconds: float) -> None:
        self.work = work
        self._seconds = seconds
        update_wrapper(self, work)

    def claim_run(self) -> bool:
        """Note that a run begins; False if the task is still resting."""
        last_runs = current_app.extensions.setdefault("worked_at", {})
        if self.work in last_runs and time.monotonic() - last_runs[self.work] < self._seconds:
            return False
        last_runs[self.work] = time.monotonic()
        return True

    def __call__(self, session: Session) -> None:
        if self.claim_run():
            self.work(session)


@cache  # return the same wrapper each time, so that subscribing stays idempotent
def throttle(work: Callable[[Session], None], seconds: float = 60) -> Callable[[Session], None]:
    """Wrap a periodic task that is too expensive for every round, to run once per ``seconds``."""
    return _Throttled(work, seconds)


def run_if_changed(work: Callable[[], object], mark: object) -> None:
    """Run ``work`` unless this process last ran it with the same ``mark``, even if that failed."""
    marks = current_app.extensions.setdefault("worked_for", {})
    if work not in marks or marks[work] != mark:
        marks[work] = mark
        work()


def run_round(settings: Settings, mailer: Mailer) -> None:
    """Run every kind of work once, sequentially in this thread."""
    run_logging_errors(partial(deliver_due_mail, settings, mailer))
    run_logging_errors(_run_periodic_tasks)
    for work in (*awaited_jobs, *long_jobs):
        run_logging_errors(work)


def deliver_due_mail(settings: Settings, mailer: Mailer, stop: threading.Event | None = None) -> None:
    while deliver_next(settings, mailer) and not (stop and stop.is_set()):
        pass


def _run_periodic_tasks(precedence: Precedence | None = None) -> None:
    waited = 0.0
    for subscriber in periodic_tasks:
        if precedence:  # on SQLite a task may take the write lock
            waited = precedence.give_way(waited=waited)
        run_logging_errors(partial(run_in_transaction, subscriber))


def run_in_transaction(subscriber: Callable[[Session], None]) -> None:
    """Run a task in its own transaction, or skip it if it is resting or another worker holds its lock."""
    if isinstance(subscriber, _Throttled):
        if not subscriber.claim_run():
            return
        subscriber = subscriber.work
    if write_lock.is_worker() and engines.sqlite_path(db.engine()) and _try_without_writing(subscriber):
        return
    with db.new_transaction() as session:
        # Two workers would both find the same reminder due, and both queue it.
        if db.try_lock(session, f"{subscriber.__module__}.{subscriber.__qualname__}"):
            subscriber(session)


class _WriteNeededError(Exception):
    """A task that runs without the write lock has come to a write."""


def _try_without_writing(task: Callable[[Session], None]) -> bool:
    """Run a task without SQLite's write lock; False if it had to be stopped at a write.

    Most runs find nothing to do. The others have their imports done and their queries compiled before they lock.
    """
    try:
        with db.new_session(read_only=True) as session, db.committing(session):
            event.listen(session.connection(), "before_cursor_execute", _refuse_write, named=True)
            task(session)
    except _WriteNeededError:
        return False
    return True


def _refuse_write(statement: str, context: DefaultExecutionContext, **_others: object) -> None:
    if context.is_crud or not statement.startswith(("SELECT", "WITH")):
        raise _WriteNeededError


def run_logging_errors(work: Callable[[], object]) -> bool:
    """Run ``work``, logging any exception instead of raising; return True on success."""
    try:
        work()
    except Exception as error:  # noqa: BLE001 -- the worker outlives any task
        _log_failure(error)
        return False
    return True


def _log_failure(error: Exception) -> None:
    if reason := outages.explain_error(error, current_settings()):
        _log_outage(reason)
    else:
        log.error("En del av bakgrundsarbetet misslyckades och görs om.", exc_info=error)


def _log_outage(reason: str) -> None:
    """Log an outage only occasionally: every thread hits it in every round until it is fixed."""
    now, logged_at = time.monotonic(), get_state("outage_logged_at", dict[str, float])
    if now - logged_at.get(reason, -OUTAGE_LOG_INTERVAL) >= OUTAGE_LOG_INTERVAL:
        logged_at[reason] = now
        log.warning("Worker väntar och försöker igen. %s", reason)


def run(app: Flask, settings: Settings, *, pause: float = 5.0) -> None:
    """Run until SIGTERM or SIGINT, then stop within seconds."""
    run_until(watch_stop_signals(), app, settings, pause=pause)


def watch_stop_signals() -> threading.Event:
    """Return an event that SIGTERM and SIGINT set."""
    stop = threading.Event()
    for signum in (signal.SIGTERM, signal.SIGINT):
        signal.signal(signum, lambda *_: stop.set())
    return stop


def run_until(stop: threading.Event, app: Flask, settings: Settings, *, pause: float) -> None:
    """Run each kind of work in a loop in its own thread, until ``stop`` is set.

    Work that has not finished :data:`SHUTDOWN_GRACE` seconds later is cut off as if the worker had
    been killed, and the next worker picks it up. An e-mail that is still waiting for the server's
    reply is marked as uncertain.
    """
    mailer, precedence, listener = create_mailer(settings), Precedence(), bell.Listener(settings)

    def call(job: Job) -> bool:
        with app.app_context():
            time_limits.use(time_limits.WORKER)
            return run_job(job)

    def start_job(job: Job, *, is_awaited: bool, delay: float = 0) -> _Loop:
        own_precedence, delay = (Precedence(), 0) if job in punctual_jobs else (precedence, delay)
        work = partial(work_until_idle, partial(call, job), stop, own_precedence, is_awaited=is_awaited)
        return _Loop(work, stop, pause, delay)

    call(partial(run_in_transaction, outbox.resume_postponed))
    mail = _Loop(partial(call, partial(deliver_due_mail, settings, mailer, stop)), stop, pause)
    awaited = [mail, *(start_job(job, is_awaited=True) for job in awaited_jobs)]
    loops = [
        *awaited,
        _Loop(partial(call, partial(_run_periodic_tasks, precedence)), stop, pause),
        # One by one: first runs are heavy, and together they would slow down the first requests.
        *(start_job(job, is_awaited=False, delay=index * pause / 5) for index, job in enumerate(long_jobs)),
    ]
    threading.Thread(target=_wake_at_bell, args=(listener, awaited, stop), daemon=True).start()
    while not stop.wait(1):  # a signal that another thread took is handled only when this one wakes
        pass
    for loop in loops:
        loop.wake()
    join_all((loop.thread for loop in loops), SHUTDOWN_GRACE)
    mailer.stop()
    join_all([mail.thread], SHUTDOWN_GRACE)
    db.checkpoint_at_stop(app)


class _Loop:
    """A running thread that works, and then rests for ``pause`` seconds or until it is woken."""

    def __init__(self, work: Callable[[], object], stop: threading.Event, pause: float, delay: float = 0) -> None:
        self._woken = threading.Event()
        self.thread = threading.Thread(target=self._run, args=(work, stop, pause, delay), daemon=True)
        self.thread.start()

    def wake(self) -> None:
        self._woken.set()

    def _run(self, work: Callable[[], object], stop: threading.Event, pause: float, delay: float) -> None:
        stop.wait(delay)
        while not stop.is_set():
            work()
            self._woken.wait(pause)
            self._woken.clear()


def _wake_at_bell(listener: bell.Listener, loops: Sequence[_Loop], stop: threading.Event) -> None:
    while not stop.wait(_LISTEN_INTERVAL):
        if listener.has_rung():
            for loop in loops:
                loop.wake()


def join_all(threads: Iterable[threading.Thread], seconds: float) -> None:
    """Wait for the threads, at most ``seconds`` in total."""
    deadline = time.monotonic() + seconds
    for thread in threads:
        thread.join(max(0.0, deadline - time.monotonic()))
