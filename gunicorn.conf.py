"""Gunicorn settings. The application is loaded once, and the workers share its memory."""

import os
from typing import Any


def _parse_worker_count(setting: str, default: int) -> int:
    """Parse WEB_WORKERS. Reject 0, with which gunicorn would start without any workers."""
    value = setting.strip(" \t\r\n\"'") or str(default)
    if not value.isdecimal() or not int(value):
        raise SystemExit(f"WEB_WORKERS={value} är inget antal processer. Skriv WEB_WORKERS=2.")
    return int(value)


_is_fleet = bool(os.environ.get("KLUBBA_FLEET")) and not os.environ.get("KLUBBA_FLEET_NAME")
_address = os.environ.get("KLUBBA_BIND", "").strip(" \t\r\n\"'[]") or "127.0.0.1"
_port = os.environ.get("PORT", "8000")

bind = f"[{_address}]:{_port}" if ":" in _address else f"{_address}:{_port}"
worker_class = "gthread"
# Each process parses the annexes and renders their pages for itself, so one association is served best by one.
workers = _parse_worker_count(os.environ.get("WEB_WORKERS", ""), default=2 if _is_fleet else 1)
threads = 96  # most only wait: see app.kernel.http.admission
preload_app = True
timeout = 60
graceful_timeout = 20
control_socket_disable = True
loglevel = os.environ.get("LOG_LEVEL", "warning")
logger_class = "app.kernel.http.gunicorn_log.Logger"


def on_starting(_server: Any) -> None:
    """Exit with a message if the database schema does not match or a Word template is invalid."""
    if _is_fleet:  # each association was checked when it was loaded
        return
    from app.config import Settings  # noqa: PLC0415 -- the server reads this file before the app
    from app.documents.files import services  # noqa: PLC0415
    from app.kernel.ops import schema  # noqa: PLC0415

    schema.exit_on_mismatch(Settings.from_env(os.environ).database_url)
    services.exit_on_invalid_templates()


def post_worker_init(worker: Any) -> None:
    """Start the worker's notice board watcher and its admission control."""
    from app.command import first_views  # noqa: PLC0415 -- as above
    from app.decisions.notice_board.routes import public  # noqa: PLC0415
    from app.kernel.http.admission import Admission  # noqa: PLC0415

    if _is_fleet:
        worker.wsgi.start_watching(worker.sockets[0].sock)
    else:
        first_views.warm_up_forked_process(worker.wsgi)
        public.start_watcher(worker.wsgi, worker.sockets[0].sock)
        worker.wsgi = Admission(worker.wsgi)


def when_ready(server: Any) -> None:
    """Warm up before the fork, so that workers need not do so on their first requests."""
    from app.command import first_views  # noqa: PLC0415 -- as above
    from app.kernel.http import warm_up  # noqa: PLC0415

    application = server.app.wsgi()
    if not _is_fleet:
        warm_up.load_shared(application)
    # In a fleet, one app is enough to build the statements that all of them use.
    for app in list(application.apps.values())[:1] if _is_fleet else [application]:
        with warm_up.freeze_loaded_objects():
            first_views.render_pages(app)


def on_exit(server: Any) -> None:
    """Checkpoint SQLite once the workers have ended."""
    from app.kernel.database import db  # noqa: PLC0415 -- as above

    application = server.app.wsgi()
    db.checkpoint_at_stop(*(application.apps.values() if _is_fleet else [application]))
