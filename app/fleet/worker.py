"""One worker for every association.

Looking for each kind of work every few seconds would keep a core busy. So each association's
thread only asks whether its database has changed, and looks for work when it has. Work that becomes
due with time is looked for less and less often after the last change. E-mail and what a person is
waiting for are also looked for when the association's bell rings.
"""

import math
import threading
import time
from collections import deque
from collections.abc import Iterator, Sequence
from contextlib import contextmanager, suppress
from dataclasses import dataclass, field
from enum import Enum, auto
from functools import partial

from flask import Flask

from app.fleet import loading
from app.fleet.register import ClosedError, Tenant
from app.kernel.database import bell, db, time_limits
from app.kernel.health import conditions, heartbeat
from app.kernel.http import warm_up
from app.kernel.jobs import worker
from app.kernel.jobs.changes import read_change_mark
from app.kernel.mail import outbox
from app.kernel.mail.transport import create_mailer
from app.kernel.text import search_keys

LONGEST_REST = 900  # seconds between two looks for work, when nothing changes
_SHORTEST_REST = 60  # the shortest delay before a job or an e-mail is tried again
_BACKOFF = 5  # each rest is so many times as long as the quiet before it
_LONG_QUIET = 300  # seconds without a change, after which probably nobody is at work
_IDLE_POLL_GAP = 30  # the heartbeat can be this much late
_HEARTBEAT_INTERVAL = 180  # a worker counts as stopped after 300
_CHECK_INTERVAL = 30 * 60  # a stored health report counts for an hour
_PERIODIC_PAUSES = 6  # pauses between two rounds of the periodic tasks, however much changes
# Associations that may do the same kind of work at once. More than one, so that one association
# never holds up the others; few, since LibreOffice needs its memory.
_SLOTS = 2
# Tasks run one after another, on one connection, unless one takes longer than this.
_HAND_OVER_SECONDS = 1.0
_LONGEST_HOLD = 5.0  # seconds that a backlog gives way; short, since the awaited job may be another's
_LISTEN_INTERVAL = 1.0  # seconds; every bell is checked each time, which an idle fleet pays for


class _Slots:
    """A semaphore that serves its waiters in order, so that a backlog goes last after each job."""

    def __init__(self, count: int) -> None:
        self._count = count
        self._changed = threading.Condition()
        self._line: deque[object] = deque()

    @contextmanager
    def take(self) -> Iterator[None]:
        ticket = object()
        with self._changed:
            self._line.append(ticket)
            self._changed.wait_for(lambda: self._line.index(ticket) < self._count)
        try:
            yield
        finally:
            with self._changed:
                self._line.remove(ticket)
                self._changed.notify_all()


class _Lane(Enum):
    """How a task is run: once, or as one of the worker's two kinds of long job."""

    ONCE = auto()
    AWAITED = auto()
    BACKLOG = auto()


@dataclass(slots=True)
class _Task:
    """One kind of work for one association. Times are in seconds."""

    kind: object
    work: worker.Job
    lane: _Lane = _Lane.ONCE
    interval: float | None = None  # runs by the clock alone, whatever changes
    shortest_gap: float = 0
    started_at: float = -math.inf
    is_called: bool = False  # the bell has rung since it was last started
    thread: threading.Thread | None = field(default=None, repr=False)

    def is_running(self) -> bool:
        return self.thread is not None and self.thread.is_alive()

    def is_due(self, now: float, changed_at: float) -> bool:
        """Whether the task is idle and its interval or back-off since last start is over."""
        if self.is_running():
            return False
        if self.interval is not None:
            gap = self.interval
        elif changed_at > self.started_at:
            gap = self.shortest_gap
        else:
            gap = min(max(_BACKOFF * (self.started_at - changed_at), _SHORTEST_REST), LONGEST_REST)
        return now - self.started_at >= gap


class _Loop:
    """The background work of one association."""

    def __init__(self, tenant: Tenant, app: Flask, fleet: FleetWorker, phase: float) -> None:
        """``phase``, from 0 to 1, spreads the associations' health checks over their interval."""
        self._tenant, self._app, self._fleet = tenant, app, fleet
        self._mark: object = None
        self._changed_at = time.monotonic()
        settings = app.extensions["settings"]
        self.mailer = create_mailer(settings)
        send_mail = partial(worker.deliver_due_mail, settings, self.mailer, fleet.stop)
        beat = partial(worker.run_in_transaction, heartbeat.record_worker_alive)
        self.mail = _Task("mail", send_mail)
        self._checks = _Task("checks", self._run_checks, interval=0)
        self._failed_checks, self._check_gap = 0, phase * _CHECK_INTERVAL
        self._listener, self._starting = bell.Listener(settings), threading.Lock()
        self._awaited = [self.mail, *(_Task(job, job, _Lane.AWAITED) for job in worker.awaited_jobs)]
        self.tasks = [
            _Task("heartbeat", beat, interval=_HEARTBEAT_INTERVAL),
            *self._awaited,
            _Task("periodic", _run_periodic_tasks, shortest_gap=_PERIODIC_PAUSES * fleet.pause),
            *(_Task(job, job, _Lane.BACKLOG) for job in worker.long_jobs),
            self._checks,
        ]

    def run(self, delay: float) -> None:
        """Resume postponed e-mail, then poll for changes and start tasks until stopped."""
        stop = self._fleet.stop
        stop.wait(delay)
        self._call(partial(worker.run_in_transaction, outbox.resume_postponed))
        while not stop.is_set():
            if self._call(self._poll_for_changes):
                self._start_due_tasks()
            stop.wait(_choose_poll_gap(self._fleet.pause, quiet=time.monotonic() - self._changed_at))

    def answer_bell(self) -> None:
        """Start the awaited tasks if the bell has rung; one that is running is started once it ends."""
        has_rung = self._listener.has_rung()
        for task in self._awaited:
            task.is_called |= has_rung
            if task.is_called and self._start(task, self._fleet.precedence):
                task.is_called = False

    def _poll_for_changes(self) -> bool:
        """Note any change. Returns True, which ``_call`` passes on only if the database answered."""
        if (mark := read_change_mark()) != self._mark:
            self._mark, self._changed_at = mark, time.monotonic()
        return True

    def _run_checks(self) -> None:
        """Run and save the health checks, and schedule the next run.

        It comes sooner after a failure, so that the warning goes once the fault is fixed.
        """
        self._checks.interval, self._check_gap = self._check_gap, _CHECK_INTERVAL
        is_stopped = bool(conditions.filter_stopped(heartbeat.run_checks_and_save()))
        self._failed_checks = self._failed_checks + 1 if is_stopped else 0
        if is_stopped:
            self._checks.interval = 60 * heartbeat.minutes_until_next_check(self._failed_checks)

    def _start_due_tasks(self) -> None:
        for task in self.tasks:
            if not task.is_due(time.monotonic(), self._changed_at):
                continue
            # Only the bell holds the fleet's backlog. A routine look may hang on its own database.
            stands_apart = task.lane is _Lane.AWAITED or task.work in worker.punctual_jobs
            precedence = worker.Precedence() if stands_apart else self._fleet.precedence
            if thread := self._start(task, precedence):
                thread.join(_HAND_OVER_SECONDS)

    def _start(self, task: _Task, precedence: worker.Precedence) -> threading.Thread | None:
        """Start the task in a thread; None if it is already running or the worker is stopping."""
        with self._starting:
            if task.is_running() or self._fleet.stop.is_set():
                return None
            task.started_at = time.monotonic()
            task.thread = threading.Thread(target=self._run_task, args=(task, precedence), daemon=True)
            task.thread.start()
            return task.thread

    def _run_task(self, task: _Task, precedence: worker.Precedence) -> None:
        step = partial(self._run_in_slot, task)
        if task.lane is _Lane.ONCE:
            step()
        else:
            worker.work_until_idle(step, self._fleet.stop, precedence, is_awaited=task.lane is _Lane.AWAITED)

    def _run_in_slot(self, task: _Task) -> bool:
        with self._fleet.get_slots(task.kind).take():
            return not self._fleet.stop.is_set() and self._call(task.work)

    def _call(self, work: worker.Job) -> bool:
        """Run work in the association's context and return its result; False if it failed or has left."""
        with suppress(ClosedError), self._tenant.hold_open(), self._app.app_context():
            time_limits.use(time_limits.WORKER)
            return worker.run_job(work)
        return False


def _choose_poll_gap(pause: float, *, quiet: float) -> float:
    """Return the seconds until the next poll, after so many without a change. Polls cost an idle fleet much."""
    if quiet > _LONG_QUIET:
        return max(2 * pause, _IDLE_POLL_GAP)
    return 2 * pause if quiet > _SHORTEST_REST else pause


def _run_periodic_tasks() -> None:
    """Run each periodic task but the heartbeat in its own transaction, logging errors."""
    for subscriber in worker.periodic_tasks:
        if subscriber is not heartbeat.record_worker_alive:  # it has its own interval
            worker.run_logging_errors(partial(worker.run_in_transaction, subscriber))


class FleetWorker:
    def __init__(self, tenants: Sequence[Tenant], stop: threading.Event, pause: float) -> None:
        self.stop, self.pause = stop, pause
        self.precedence = worker.Precedence(_LONGEST_HOLD)
        self._slots: dict[object, _Slots] = {}
        with warm_up.freeze_loaded_objects():
            self.apps = loading.load_apps(tenants, pool_size=1, serving=False)
            search_keys.load_dictionary()  # or it is read while a database is locked
        self._loops = [
            _Loop(tenant, self.apps[tenant.name], self, phase=number / len(tenants))
            for number, tenant in enumerate(tenants, 1)
            if tenant.name in self.apps
        ]

    def get_slots(self, kind: object) -> _Slots:
        """Return the semaphore that limits how many associations do this work at once."""
        return self._slots.setdefault(kind, _Slots(_SLOTS))

    def run(self) -> None:
        """Work until ``stop`` is set; running work then gets a few seconds, as in one worker."""
        for index, loop in enumerate(self._loops):
            # An association's first round compiles its statements, so they begin one by one.
            delay = index * self.pause / 5
            threading.Thread(target=loop.run, args=(delay,), daemon=True).start()
        threading.Thread(target=self._listen, daemon=True).start()
        while not self.stop.wait(1):  # a signal that another thread took is handled only when this one wakes
            pass
        self._wait_for([task for loop in self._loops for task in loop.tasks])
        for loop in self._loops:
            loop.mailer.stop()
        self._wait_for([loop.mail for loop in self._loops])
        db.checkpoint_at_stop(*self.apps.values())

    def _listen(self) -> None:
        while not self.stop.wait(_LISTEN_INTERVAL):
            for loop in self._loops:
                loop.answer_bell()

    @staticmethod
    def _wait_for(tasks: Sequence[_Task]) -> None:
        threads = [task.thread for task in tasks if task.thread and task.is_running()]
        worker.join_all(threads, worker.SHUTDOWN_GRACE)
