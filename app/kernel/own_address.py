"""The public address of an installation that was never told it: the one where its office works.

Release 1 started without KLUBBA_URL, and its letters then led to the reader's own machine. The
address is kept beside the stored files, where the worker finds it too.
"""

import logging
from collections.abc import MutableMapping
from dataclasses import replace
from pathlib import Path

import click
from flask import Flask, Response, current_app, g, request
from flask.cli import run_command

from app import environment
from app.config import Settings
from app.kernel import storage, worker
from app.kernel.actor import office
from app.kernel.authz import current_actor
from app.kernel.settings import settings

log = logging.getLogger(__name__)

_NAME = "public-address"


def heed_flask_run(env: MutableMapping[str, str]) -> None:
    """Let links lead to the port that ``flask run`` was given, unless an address is configured."""
    running = click.get_current_context(silent=True)
    if running is not None and running.command is run_command:
        env["PORT"] = str(running.params["port"])


def init_app(app: Flask) -> None:
    """Find out the address, unless it is configured or the program runs for a developer."""
    given: Settings = app.extensions["settings"]
    if not given.production or given.given is None or "KLUBBA_URL" in given.given:
        return
    app.extensions["unknown_address"] = True
    with app.app_context():
        recall()
    app.before_request(recall)
    app.after_request(_learn)
    worker.long_work.subscribe(recall)


def recall() -> None:
    """Use what has been learnt; until then links hold no host rather than a wrong one."""
    if not current_app.extensions.get("unknown_address"):
        return
    try:
        known = environment.origin(_file().read_text("utf-8"))
    except OSError:
        known = ""
    if settings().base_url != known:
        current_app.extensions["settings"] = replace(settings(), base_url=known)


def _file() -> Path:
    return settings().storage_dir.parent / _NAME


def _learn(response: Response) -> Response:
    """Keep the address that the browser of somebody at the office says that it is at."""
    if g.get("csrf_valid") and request.headers.get("Sec-Fetch-Site") == "same-origin":
        seen = environment.origin(request.headers.get("Origin", ""))
        public = seen.startswith("https:") and not environment.is_local(seen)
        if public and seen != settings().base_url and office(current_actor(), None):
            try:
                storage.write_file(_file(), seen.encode())
            except OSError as error:
                log.warning("Den publika adressen gick inte att spara: %s", error)
    return response
