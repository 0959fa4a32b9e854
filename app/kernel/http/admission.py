"""Shares a web process's threads, so that requests that hang cannot keep all the others out.

Reading and writing have a queue each: saves that wait for a lock leave pages and ``/halsa`` free.
A reading request that turns out to need a file parsed or converted starts again in a queue for that work, and holds no
database connection while it waits. In a fleet each association has its own queues.
"""

import threading
import time
from collections.abc import Iterable
from functools import partial
from http import HTTPStatus
from wsgiref.types import StartResponse, WSGIApplication, WSGIEnvironment

from flask import Response

from app.kernel.core.workload import Workload, listener
from app.kernel.database.db import SAFE_METHODS

_STALLED_SECONDS = 3.0
_POLL_SECONDS = 0.5
_BUSY = "Klubba är överbelastat just nu, och inget har sparats. Gå tillbaka och försök igen om en stund.\n"


class _WrongQueue(BaseException):
    """Stops a reading request that needs slower work than its queue is for. No error handler may catch it."""

    def __init__(self, workload: Workload) -> None:
        self.workload = workload


class _Queue:
    """First come, first served. With a semaphore, one who wakes to look at the clock goes to the back."""

    def __init__(self, workload: Workload, *, slots: int, capacity: int) -> None:
        self._workload = workload  # the slowest that may keep a slot
        self._slots = slots
        self._capacity = capacity  # running or waiting; more are kept only while the queue moves
        self._lock = threading.Lock()
        self._turns: list[threading.Event] = []  # of those who run, and then of those who wait
        self._moved_at = time.monotonic()

    def run(self, app: WSGIApplication, environ: WSGIEnvironment, start_response: StartResponse) -> Iterable[bytes]:
        """Run the request once a slot is free, or answer 503 if full and stalled."""
        turn = threading.Event()
        with self._lock:
            self._turns.append(turn)
            self._admit()
        token = listener.set(partial(self._make_way, turn, can_restart=environ["REQUEST_METHOD"] in SAFE_METHODS))
        try:
            while not turn.wait(_POLL_SECONDS):
                if self._must_give_up(turn):
                    return build_unavailable_response(_BUSY)(environ, start_response)
            return app(environ.copy(), start_response)  # the original may be needed again
        finally:
            listener.reset(token)
            self._leave(turn)

    def _make_way(self, turn: threading.Event, needed: Workload, *, can_restart: bool) -> None:
        """Free the slot of a request that needs slower work. One that has read its body goes on without a slot."""
        if needed > self._workload:
            if can_restart:
                raise _WrongQueue(needed)
            self._leave(turn)

    def _leave(self, turn: threading.Event) -> None:
        with self._lock:
            self._turns = [other for other in self._turns if other is not turn]
            self._admit()

    def _admit(self) -> None:
        for turn in self._turns[: self._slots]:
            if not turn.is_set():
                self._moved_at = time.monotonic()
                turn.set()

    def _must_give_up(self, turn: threading.Event) -> bool:
        with self._lock:
            is_stalled = time.monotonic() - self._moved_at > _STALLED_SECONDS
            return is_stalled and self._turns.index(turn) >= self._capacity


class Admission:
    """WSGI middleware. The server needs more threads than the queues can hold."""

    def __init__(self, app: WSGIApplication) -> None:
        self._app = app
        self._writing = _Queue(Workload.PARSING, slots=4, capacity=16)
        self._reading = _Queue(Workload.PAGE, slots=4, capacity=16)
        # One at a time, so that those who ask for the same text or picture find it in the cache.
        self._parsing = _Queue(Workload.PARSING, slots=1, capacity=48)
        self._converting = _Queue(Workload.CONVERSION, slots=2, capacity=6)

    def __call__(self, environ: WSGIEnvironment, start_response: StartResponse) -> Iterable[bytes]:
        if environ["PATH_INFO"].startswith("/static/"):  # one page asks for more files than a queue holds
            return self._app(environ, start_response)
        queue = self._reading if environ["REQUEST_METHOD"] in SAFE_METHODS else self._writing
        while True:
            try:
                return queue.run(self._app, environ, start_response)
            except _WrongQueue as stop:
                queue = self._parsing if stop.workload is Workload.PARSING else self._converting


def build_unavailable_response(message: str) -> WSGIApplication:
    """Return a plain 503 response that does not involve the application, which may be hung."""
    headers = {"Cache-Control": "no-store", "Retry-After": "60"}
    return Response(message, HTTPStatus.SERVICE_UNAVAILABLE, headers, "text/plain")
