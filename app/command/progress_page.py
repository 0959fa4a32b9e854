"""The page that answers while ``klubba run`` loads the application and prepares the database.

It must appear at once, so it imports nothing of the application. It listens on the socket that gunicorn then takes
over. A request that comes between the two waits in the socket's queue, so the page can simply reload itself.
"""

import multiprocessing
import socket
from contextlib import suppress
from html import escape
from http import HTTPStatus
from http.server import BaseHTTPRequestHandler
from pathlib import Path
from select import select
from string import Template
from threading import Thread

_MAX_STEP_BYTES = 200
_RELOAD_SECONDS = 1
_POLL_SECONDS = 0.05


class ProgressPage:
    """Keeps its state in shared memory, so that forked processes can serve it, report to it and stop it."""

    def __init__(self, listener: socket.socket) -> None:
        self._listener = listener
        self._template = Template(Path(__file__).with_suffix(".html").read_text("utf-8"))
        self._step = multiprocessing.RawArray("c", _MAX_STEP_BYTES)
        self._percent = multiprocessing.RawValue("i")
        self._is_stopped = multiprocessing.RawValue("b")
        self.report("Läser in programmet")

    def report(self, step: str, done: int = 0, total: int = 0) -> None:
        self._step[:] = step.encode()[:_MAX_STEP_BYTES].ljust(_MAX_STEP_BYTES)
        self._percent.value = 100 * done // total if total else 0

    def stop(self) -> None:
        self._is_stopped.value = True

    def serve(self) -> None:
        """Answer every request until stopped. Each gets a thread, since browsers also open idle connections."""
        self._listener.setblocking(False)
        while not self._is_stopped.value:
            select([self._listener], [], [], _POLL_SECONDS)
            with suppress(BlockingIOError, ConnectionError):
                connection, _ = self._listener.accept()
                Thread(target=self._answer, args=(connection,)).start()

    def _answer(self, connection: socket.socket) -> None:
        step = bytes(self._step).decode(errors="ignore").strip()
        page = self._template.substitute(step=escape(step), percent=self._percent.value)
        with connection, suppress(OSError):
            _Handler(connection, page.encode())  # the constructor reads the request and answers it


class _Handler(BaseHTTPRequestHandler):
    """Answers 503, so that no script or health check takes the page for Klubba."""

    timeout = 1  # seconds that an idle connection may delay the stop

    def __init__(self, connection: socket.socket, page: bytes) -> None:
        self._page = page
        super().__init__(connection, ("", 0), None)  # type: ignore[arg-type]  # it never uses its server

    def do_HEAD(self) -> None:
        self.send_response_only(HTTPStatus.SERVICE_UNAVAILABLE)
        self.send_header("Content-Type", "text/html; charset=utf-8")
        self.send_header("Content-Length", str(len(self._page)))
        self.send_header("Cache-Control", "no-store")
        self.send_header("Retry-After", str(_RELOAD_SECONDS))
        self.send_header("Refresh", str(_RELOAD_SECONDS))
        self.end_headers()

    def do_GET(self) -> None:
        self.do_HEAD()
        self.wfile.write(self._page)

    def do_POST(self) -> None:
        """Refuse without reloading, which would make a form that was never saved look saved."""
        self.error_message_format = "%(explain)s"
        explanation = "Klubba startar, så inget har sparats. Vänta en stund och ladda om sidan."
        self.send_error(HTTPStatus.SERVICE_UNAVAILABLE, explain=explanation)

    def log_message(self, *_arguments: object) -> None:
        """Log nothing: a requested URL may be a personal link, which contains a secret."""
