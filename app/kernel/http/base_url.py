"""Detects the public base URL from the office's requests when KLUBBA_URL is not set.

0.1.0 could run without KLUBBA_URL, and links in its e-mails then pointed at localhost. The
detected URL is saved next to the file storage, where the worker can read it too.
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
from app.kernel.core.actor import is_office
from app.kernel.core.settings import settings
from app.kernel.database import storage
from app.kernel.http.authz import current_actor
from app.kernel.jobs import worker

log = logging.getLogger(__name__)

_FILENAME = "public-address"


def use_flask_run_port(env: MutableMapping[str, str]) -> None:
    """Make links use the port given to ``flask run``, unless a base URL is configured."""
    context = click.get_current_context(silent=True)
    if context is not None and context.command is run_command:
        env["PORT"] = str(context.params["port"])


def init_app(app: Flask) -> None:
    """In production without KLUBBA_URL, learn the base URL from the office's requests."""
    config: Settings = app.extensions["settings"]
    if not config.production or config.given is None or "KLUBBA_URL" in config.given:
        return
    app.extensions["unknown_address"] = True
    with app.app_context():
        load_saved_url()
    app.before_request(load_saved_url)
    app.after_request(_save_origin)
    worker.long_jobs.subscribe(load_saved_url)


def load_saved_url() -> None:
    """Load the saved URL into the settings. Until there is one, links have no host at all."""
    if not current_app.extensions.get("unknown_address"):
        return
    try:
        saved_url = environment.get_origin(_saved_url_path().read_text("utf-8"))
    except OSError:
        saved_url = ""
    if settings().base_url != saved_url:
        current_app.extensions["settings"] = replace(settings(), base_url=saved_url)


def _saved_url_path() -> Path:
    return settings().storage_dir.parent / _FILENAME


def _save_origin(response: Response) -> Response:
    """Save the ``Origin`` of a verified same-origin https POST by an office user."""
    if g.get("csrf_valid") and request.headers.get("Sec-Fetch-Site") == "same-origin":
        origin = environment.get_origin(request.headers.get("Origin", ""))
        is_public = origin.startswith("https:") and not environment.is_local(origin)
        if is_public and origin != settings().base_url and is_office(current_actor(), None):
            try:
                storage.write_file(_saved_url_path(), origin.encode())
            except OSError as error:
                log.warning("Den publika adressen gick inte att spara: %s", error)
    return response
