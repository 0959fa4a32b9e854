"""Shares a web process's threads, so that requests that hang cannot keep all the others out.

Reading and writing have a queue each: saves that wait for a lock leave pages and ``/halsa`` free.
In a fleet each association has its own two.
"""

import threading
import time
from collections.abc import Iterable
from http import HTTPStatus
from wsgiref.types import StartResponse, WSGIApplication, WSGIEnvironment

from flask import Response

from app.kernel.database.db import SAFE_METHODS

_MAX_RUNNING = 4
_MAX_WITHOUT_TIMEOUT = 16  # running or waiting; more are kept only while the queue moves
_STALLED_SECONDS = 3.0
_POLL_SECONDS = 0.5
_BUSY = "Klubba är överbelastat just nu, och inget har sparats. Gå tillbaka och försök igen om en stund.\n"


class _Queue:
    """First come, first served. With a semaphore, one who wakes to look at the clock goes to the back."""

    def __init__(self) -> None:
        self._lock = threading.Lock()
        self._turns: list[threading.Event] = []  # of those who run, and then of those who wait
        self._moved_at = time.monotonic()

    def run(self, app: WSGIApplication, environ: WSGIEnvironment, start_response: StartResponse) -> Iterable[bytes]:
        """Run the request once a slot is free, or answer 503 if full and stalled."""
        turn = threading.Event()
        with self._lock:
            self._turns.append(turn)
            self._admit()
        try:
            while not turn.wait(_POLL_SECONDS):
                if self._must_give_up(turn):
                    return build_unavailable_response(_BUSY)(environ, start_response)
            return app(environ, start_response)
        finally:
            with self._lock:
                self._turns.remove(turn)
                self._admit()

    def _admit(self) -> None:
        for turn in self._turns[:_MAX_RUNNING]:
            if not turn.is_set():
                self._moved_at = time.monotonic()
                turn.set()

    def _must_give_up(self, turn: threading.Event) -> bool:
        with self._lock:
            is_stalled = time.monotonic() - self._moved_at > _STALLED_SECONDS
            return is_stalled and self._turns.index(turn) >= _MAX_WITHOUT_TIMEOUT


class Admission:
    """WSGI middleware. The server needs more threads than the two queues can hold."""

    def __init__(self, app: WSGIApplication) -> None:
        self._app, self._reading, self._writing = app, _Queue(), _Queue()

    def __call__(self, environ: WSGIEnvironment, start_response: StartResponse) -> Iterable[bytes]:
        queue = self._reading if environ["REQUEST_METHOD"] in SAFE_METHODS else self._writing
        return queue.run(self._app, environ, start_response)


def build_unavailable_response(message: str) -> WSGIApplication:
    """Return a plain 503 response that does not involve the application, which may be hung."""
    headers = {"Cache-Control": "no-store", "Retry-After": "60"}
    return Response(message, HTTPStatus.SERVICE_UNAVAILABLE, headers, "text/plain")
