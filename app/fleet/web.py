"""The fleet's WSGI application, which hands each request to the association with its host name."""

import socket
import threading
import time
from collections.abc import Iterable, MutableMapping, Sequence
from http import HTTPStatus
from urllib.parse import urlsplit
from wsgiref.types import StartResponse, WSGIApplication, WSGIEnvironment

from flask import Flask, Response

from app.decisions.notice_board.wiring import watch_boards
from app.fleet import loading
from app.fleet.register import ClosedError, Register, Tenant
from app.kernel.http import admission, logs, warm_up
from app.kernel.text import search_keys

_POOL_SIZE = 2
_IDLE_SECONDS = 300  # after which an association's database connections are closed

_UNKNOWN = "Det finns inget förbund på den här adressen.\n"
_UNAVAILABLE = "Klubba är tillfälligt stängt för det här förbundet. Försök igen om en stund.\n"


class _Site:
    """An association's application, behind its own queues."""

    def __init__(self, tenant: Tenant, app: Flask) -> None:
        self.tenant, self.app, self.used_at = tenant, app, 0.0
        self.admit = admission.Admission(self._answer)

    def _answer(self, environ: WSGIEnvironment, start_response: StartResponse) -> Iterable[bytes]:
        """Serve a request and note the time; answer 404 if the association has left."""
        self.used_at = time.monotonic()
        try:
            with self.tenant.hold_open():
                return self.app(environ, start_response)
        except ClosedError:
            return _refuse_unknown()(environ, start_response)


class Dispatcher:
    """Routes each request to the association that has its host name.

    An unknown host gets 404, never a default. An association that could not start gets 503.
    """

    def __init__(self, tenants: Sequence[Tenant]) -> None:
        # All are created now, not at their first request: a notice board is watched also when
        # nobody visits it (rule K20).
        self.apps = loading.load_apps(tenants, pool_size=_POOL_SIZE, serving=True)
        self._hosts = {tenant.host for tenant in tenants if tenant.host}
        self._sites = {
            tenant.host: _Site(tenant, self.apps[tenant.name]) for tenant in tenants if tenant.name in self.apps
        }

    def __call__(self, environ: WSGIEnvironment, start_response: StartResponse) -> Iterable[bytes]:
        host = _parse_host(environ.get("HTTP_HOST", ""))
        if site := self._sites.get(host):
            return site.admit(environ, start_response)
        refusal = admission.build_unavailable_response(_UNAVAILABLE) if host in self._hosts else _refuse_unknown()
        return refusal(environ, start_response)

    def start_watching(self, listening: socket.socket) -> None:
        """Start the threads that watch notice boards and close idle database connections."""
        watch_boards(list(self.apps.values()), listening)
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


def _refuse_unknown() -> WSGIApplication:
    return Response(_UNKNOWN, HTTPStatus.NOT_FOUND, {"Cache-Control": "no-store"}, "text/plain")


def create_dispatcher(env: MutableMapping[str, str]) -> Dispatcher:
    """Load the fleet that ``KLUBBA_FLEET`` names. A server calls this once, before it forks."""
    register = Register.open(env)
    logs.configure(env)
    warm_up.configure_models()
    with warm_up.freeze_loaded_objects():
        dispatcher = Dispatcher(register.list_tenants())
        search_keys.load_dictionary()
        if dispatcher.apps:
            warm_up.share_templates(list(dispatcher.apps.values()))
    return dispatcher
