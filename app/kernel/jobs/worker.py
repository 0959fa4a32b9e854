"""The background worker: sends e-mail and runs the work that packages subscribe.

E-mail, the periodic tasks and each kind of long job have their own thread, so none blocks another.
"""

import logging
import signal
import threading
import time
from collections.abc import Callable, Iterable
from functools import cache, partial

from flask import Flask, current_app
from sqlalchemy.orm import Session

from app.config import Settings
from app.kernel.core.app_state import get_state
from app.kernel.core.hooks import Hook
from app.kernel.core.settings import settings as current_settings
from app.kernel.database import db, outages, time_limits
from app.kernel.mail import outbox
from app.kernel.mail.delivery import deliver_next
from app.kernel.mail.message import Mailer
from app.kernel.mail.transport import create_mailer

log = logging.getLogger(__name__)

OUTAGE_LOG_INTERVAL = 600.0  # seconds between log lines about the same outage
SHUTDOWN_GRACE = 5.0  # seconds that running work gets to finish when the worker stops

periodic_tasks: Hook[[Session], None] = Hook()
"""Called every round. The worker runs each subscriber in a separate transaction."""

long_jobs: Hook[[], None] = Hook()
"""Called every round outside any transaction, for slow work that commits as it goes.

Each subscriber has its own thread and runs at most one job per call. It must claim the job in a
transaction of its own, so that two workers never run the same job. The job must be claimable again
if the worker is killed: on shutdown it gets a few seconds and is then cut off.
"""


@cache  # return the same wrapper each time, so that subscribing stays idempotent
def throttle(work: Callable[[Session], None], seconds: float = 60) -> Callable[[Session], None]:
    """Wrap a periodic task that is too expensive for every round, to run once per ``seconds``."""

    def throttled(session: Session) -> None:
        last_run = current_app.extensions.setdefault("worked_at", {})
        if time.monotonic() - last_run.get(work, -seconds) >= seconds:
            last_run[work] = time.monotonic()
            work(session)

    return throttled


def run_if_changed(work: Callable[[], None], mark: object) -> None:
    """Run ``work`` unless this process last ran it with the same ``mark``, even if that failed."""
    marks = current_app.extensions.setdefault("worked_for", {})
    if work not in marks or marks[work] != mark:
        marks[work] = mark
        work()


def run_round(settings: Settings, mailer: Mailer) -> None:
    """Run everything that is due once, sequentially in this thread."""
    for work in (partial(deliver_due_mail, settings, mailer), _run_periodic_tasks, *long_jobs):
        run_logging_errors(work)


def deliver_due_mail(settings: Settings, mailer: Mailer, stop: threading.Event | None = None) -> None:
    while deliver_next(settings, mailer) and not (stop and stop.is_set()):
        pass


def _run_periodic_tasks() -> None:
    for subscriber in periodic_tasks:
        run_logging_errors(partial(run_in_transaction, subscriber))


def run_in_transaction(subscriber: Callable[[Session], None]) -> None:
    """Run a task in its own transaction, or skip it if another worker holds its lock."""
    with db.new_transaction() as session:
        # Two workers would both find the same reminder due, and both queue it.
        if db.try_lock(session, f"{subscriber.__module__}.{subscriber.__qualname__}"):
            subscriber(session)


def run_logging_errors(work: Callable[[], object]) -> bool:
    """Run ``work``, logging any exception instead of raising; return True on success."""
    try:
        work()
    except Exception as error:
        if reason := outages.explain_error(error, current_settings()):
            _log_outage(reason)
        else:
            log.exception("En del av bakgrundsarbetet misslyckades och görs om.")
        return False
    return True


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
    mailer = create_mailer(settings)

    def loop(work: Callable[[], None]) -> None:
        while not stop.is_set():
            with app.app_context():
                time_limits.use(time_limits.WORKER)
                run_logging_errors(work)
            stop.wait(pause)

    tasks = [partial(deliver_due_mail, settings, mailer, stop), _run_periodic_tasks, *long_jobs]
    threads = [threading.Thread(target=loop, args=(work,), daemon=True) for work in tasks]
    with app.app_context():
        run_logging_errors(partial(run_in_transaction, outbox.resume_postponed))
    for thread in threads:
        thread.start()
    stop.wait()
    join_all(threads, SHUTDOWN_GRACE)
    mailer.stop()
    join_all(threads[:1], SHUTDOWN_GRACE)


def join_all(threads: Iterable[threading.Thread], seconds: float) -> None:
    """Wait for the threads, at most ``seconds`` in total."""
    deadline = time.monotonic() + seconds
    for thread in threads:
        thread.join(max(0.0, deadline - time.monotonic()))
