"""The worker: sends letters and does what the capabilities want done, nothing waiting for another.

Letters, each kind of long work, and what is done now and then have a thread of their own.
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
from app.kernel import causes, db, outbox
from app.kernel.delivery import deliver_one
from app.kernel.hooks import Hook
from app.kernel.mail import mailer_for
from app.kernel.mail.letters import Mailer
from app.kernel.settings import settings as current_settings

log = logging.getLogger(__name__)

REMINDER = 600.0  # seconds between two lines about the same trouble
GRACE = 5.0  # seconds that what is under way may take to end by itself when the worker stops

now_and_then: Hook[[Session], None] = Hook("worker.now_and_then")
"""Called every round, each subscriber in a transaction of its own kept by the worker."""

long_work: Hook[[], None] = Hook("worker.long_work")
"""Called every round outside any transaction: work that takes long and commits as it goes.

Each subscriber has a thread of its own, does at most one thing, claims it in a transaction of its
own (``db.committing``) so that two workers never do the same, and leaves it to be claimed again if
it is killed: when the worker is told to stop, it is given a few seconds and then cut off.
"""


@cache  # the same subscriber each time
def seldom(work: Callable[[Session], None], seconds: float = 60) -> Callable[[Session], None]:
    """Return work for ``now_and_then`` that costs too much for every round."""

    def sometimes(session: Session) -> None:
        last = current_app.extensions.setdefault("worked_at", {})
        if time.monotonic() - last.get(work, -seconds) >= seconds:
            last[work] = time.monotonic()
            work(session)

    return sometimes


def run_round(settings: Settings, mailer: Mailer) -> None:
    """Do everything that is due once, one after the other."""
    for work in (partial(_deliver, settings, mailer), _now_and_then, *long_work):
        _try(work)


def _deliver(settings: Settings, mailer: Mailer, stop: threading.Event | None = None) -> None:
    while deliver_one(settings, mailer) and not (stop and stop.is_set()):
        pass


def _now_and_then() -> None:
    for subscriber in now_and_then:
        _try(partial(_in_transaction, subscriber))


def _in_transaction(subscriber: Callable[[Session], None]) -> None:
    with db.own_transaction() as session:
        subscriber(session)


def _try(work: Callable[[], None]) -> None:
    """Do one thing; what fails is logged and tried again next round, and stops nothing else."""
    try:
        work()
    except Exception as error:
        if reason := causes.explained(error, current_settings()):
            _remind(reason)
        else:
            log.exception("En del av bakgrundsarbetet misslyckades och görs om.")


_reminded: dict[str, float] = {}


def _remind(reason: str) -> None:
    """Tell once in a while what every thread meets in every round, until somebody mends it."""
    now = time.monotonic()
    if now - _reminded.get(reason, -REMINDER) >= REMINDER:
        _reminded[reason] = now
        log.warning("Worker väntar och försöker igen. %s", reason)


def run(app: Flask, settings: Settings, *, pause: float = 5.0) -> None:
    """Work until told to stop by SIGTERM or SIGINT, and stop within seconds then."""
    stop = threading.Event()
    for number in (signal.SIGTERM, signal.SIGINT):
        signal.signal(number, lambda *_: stop.set())
    work_until(stop, app, settings, pause=pause)


def work_until(stop: threading.Event, app: Flask, settings: Settings, *, pause: float) -> None:
    """Do everything again and again, each in its own thread, until ``stop`` is set.

    What has not ended by itself in :data:`GRACE` seconds then is cut off as if the worker were
    killed, and taken up by the next one; a letter that waits for the server's answer is noted as
    uncertain.
    """
    mailer = mailer_for(settings)

    def keep_doing(work: Callable[[], None]) -> None:
        while not stop.is_set():
            with app.app_context():
                _try(work)
            stop.wait(pause)

    works = [partial(_deliver, settings, mailer, stop), _now_and_then, *long_work]
    threads = [threading.Thread(target=keep_doing, args=(work,), daemon=True) for work in works]
    with app.app_context():
        _try(partial(_in_transaction, outbox.wake))
    for thread in threads:
        thread.start()
    stop.wait()
    _join(threads, GRACE)
    mailer.stop()
    _join(threads[:1], GRACE)


def _join(threads: Iterable[threading.Thread], seconds: float) -> None:
    """Wait for all of them together, no longer than so many seconds."""
    until = time.monotonic() + seconds
    for thread in threads:
        thread.join(max(0.0, until - time.monotonic()))
