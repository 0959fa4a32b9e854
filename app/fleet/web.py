"""The fleet's WSGI application, which hands each request to the association with its host name."""

import socket
import threading
import time
from collections.abc import Iterable, Iterator, MutableMapping, Sequence
from contextlib import contextmanager
from http import HTTPStatus
from urllib.parse import urlsplit
from wsgiref.types import StartResponse, WSGIApplication, WSGIEnvironment

from flask import Flask, Response

from app.decisions.notice_board.routes import public as notice_board
from app.fleet import loading
from app.fleet.register import ClosedError, Register, Tenant
from app.kernel.http import logs, warm_up
from app.kernel.text import lemmas

_MAX_RUNNING = 4  # requests of one association, as when it has a server of its own
_MAX_ADMITTED = 16  # running or waiting, of the process's 64 threads
_OVERFLOW_WAIT = 1.0  # seconds that a request beyond those waits for its turn
_POOL_SIZE = 2
_IDLE_SECONDS = 300  # after which an association's database connections are closed

_UNKNOWN = "Det finns inget förbund på den här adressen.\n"
_UNAVAILABLE = "Klubba är tillfälligt stängt för det här förbundet. Försök igen om en stund.\n"


class _BusyError(Exception):
    """The association's earlier requests are not finishing."""


class _Site:
    """An association's application, and its share of the process's threads."""

    def __init__(self, tenant: Tenant, app: Flask) -> None:
        self.tenant, self.app = tenant, app
        self.used_at = 0.0
        self._running = threading.Semaphore(_MAX_RUNNING)
        self._admitted = threading.Semaphore(_MAX_ADMITTED)

    @contextmanager
    def take_turn(self) -> Iterator[None]:
        """Wait for a turn. A locked or vanished database must not tie up every thread."""
        is_admitted = self._admitted.acquire(blocking=False)
        if not self._running.acquire(timeout=None if is_admitted else _OVERFLOW_WAIT):
            raise _BusyError
        try:
            yield
        finally:
            self.used_at = time.monotonic()
            self._running.release()
            if is_admitted:
                self._admitted.release()


class Dispatcher:
    """An unknown host gets 404, never a default. An association that could not start gets 503."""

    def __init__(self, tenants: Sequence[Tenant]) -> None:
        # All are created now, not at their first request: a notice board is watched also when
        # nobody visits it (rule K20).
        self.apps = loading.load_apps(tenants, pool_size=_POOL_SIZE, serving=True)
        self._hosts = {tenant.host for tenant in tenants if tenant.host}
        self._sites = {
            tenant.host: _Site(tenant, self.apps[tenant.name])
            for tenant in tenants
            if tenant.name in self.apps
        }

    def __call__(self, environ: WSGIEnvironment, start_response: StartResponse) -> Iterable[bytes]:
        host = _parse_host(environ.get("HTTP_HOST", ""))
        is_known = host in self._hosts
        if site := self._sites.get(host):
            try:
                with site.take_turn(), site.tenant.hold_open():
                    return site.app(environ, start_response)
            except ClosedError:
                is_known = False
            except _BusyError:
                pass
        return _refuse(is_known=is_known)(environ, start_response)

    def start_watching(self, listening: socket.socket) -> None:
        """Start a web process's background threads; the boards take turns through the interval."""
        interval = notice_board.EVERY.total_seconds()
        for index, site in enumerate(self._sites.values()):
            notice_board.begin(site.app, listening, delay=interval * index / len(self._sites))
        threading.Thread(target=self._close_idle_forever, name="idle", daemon=True).start()

    def _close_idle_forever(self) -> None:
        while True:
            time.sleep(_IDLE_SECONDS / 5)
            self.close_idle_connections(_IDLE_SECONDS)

    def close_idle_connections(self, idle_seconds: float) -> None:
        for site in self._sites.values():
            if time.monotonic() - site.used_at >= idle_seconds:
                site.app.extensions["engine"].dispose()


def _parse_host(header: str) -> str:
    try:
        return (urlsplit(f"//{header}").hostname or "").rstrip(".")
    except ValueError:
        return ""


def _refuse(*, is_known: bool) -> WSGIApplication:
    headers = {"Cache-Control": "no-store"}
    if not is_known:
        return Response(_UNKNOWN, HTTPStatus.NOT_FOUND, headers, "text/plain")
    headers["Retry-After"] = "60"
    return Response(_UNAVAILABLE, HTTPStatus.SERVICE_UNAVAILABLE, headers, "text/plain")


def create_dispatcher(env: MutableMapping[str, str]) -> Dispatcher:
    """Load the fleet that ``KLUBBA_FLEET`` names. A server calls this once, before it forks."""
    register = Register.open(env)
    logs.configure(env)
    warm_up.configure_models()
    with warm_up.loading_for_good():
        dispatcher = Dispatcher(register.list_tenants())
        lemmas.load_dictionary()
        if dispatcher.apps:
            warm_up.share_templates(list(dispatcher.apps.values()))
    return dispatcher
