"""A live server in a thread, and chromium."""

import os
import shutil
import sqlite3
import threading
from collections.abc import Callable, Iterable, Iterator
from contextlib import ExitStack, closing, contextmanager
from pathlib import Path
from typing import TYPE_CHECKING, Any

import pytest
from flask import Flask
from playwright.sync_api import Browser, ConsoleMessage, Page, Playwright
from sqlalchemy.engine import make_url
from sqlalchemy.orm import Session
from werkzeug.serving import WSGIRequestHandler, make_server

from app.config import Settings
from app.kernel.database import db
from tests.support import snapshots

if TYPE_CHECKING:
    from _typeshed.wsgi import StartResponse, WSGIApplication, WSGIEnvironment

WIDTHS = (1280, 820, 320)
HEIGHT = 900
PATIENCE = 20_000  # ms; a busy machine is slow, and what was waited for ends the wait
WHOLE = ("chromium", "chromium-browser", "google-chrome", "google-chrome-stable")
LIGHT = ("chromium-headless-shell", *WHOLE)
"""The same browser without windows of its own: half the work for each page."""
# A page lives for a second: compiling its scripts to run fast costs more than it gives.
_THRIFTY = ("--js-flags=--max-lazy --no-opt --no-maglev", "--disable-software-rasterizer")
# Fewer processes to talk between, and the same frame for the next page. These lists replace
# Playwright's own, so they are for the light browser only, where the rest of those mean nothing.
_LIGHTER = (
    "--in-process-gpu",
    "--enable-features=NetworkServiceInProcess2,CDPScreenshotNewSurface",
    (
        "--disable-features=RenderDocument,PaintHolding,HttpsUpgrades,ThirdPartyStoragePartitioning,"
        "AvoidUnnecessaryBeforeUnloadCheckSync,AvoidCorsURLLoaderRestartOnRedirect"
    ),
)

Loader = Callable[[Session], object]


def launch_chromium(playwright: Playwright, names: Iterable[str]) -> Browser:
    """Start the first of the programs that the machine has; skips the test without any."""
    path = next((path for name in names if (path := shutil.which(name))), None)
    if path is None:
        pytest.skip("no chromium was found on this machine")
    lighter = _LIGHTER if Path(path).name not in WHOLE else ()
    return playwright.chromium.launch(
        executable_path=path,
        args=["--no-sandbox", "--disable-gpu", "--lang=sv", *_THRIFTY, *lighter],
        env={**os.environ, "LANGUAGE": "sv"},  # its own fields speak Swedish with its pack
    )


class QuietRequestHandler(WSGIRequestHandler):
    """A request handler that writes no log."""

    def log(self, type: str, message: str, *args: Any) -> None:  # noqa: A002 -- inherited name
        """Write nothing."""


def ensure_responses_closed(app: WSGIApplication) -> WSGIApplication:
    """Wrap an application so that its answers are closed even when the browser has hung up.

    When a browser leaves a page it resets the connections of what it was fetching. Werkzeug's
    server then fails while it drains the connection, just before it would have closed the answer,
    and a static file stays open until the interpreter finds it and warns.
    """

    def wrapped_app(environ: WSGIEnvironment, start: StartResponse) -> Iterator[bytes]:
        response: Iterable[bytes] = app(environ, start)
        with ExitStack() as stack:
            if hasattr(response, "close"):
                stack.callback(response.close)
            yield from response

    return wrapped_app


@contextmanager
def serving(app: Flask | WSGIApplication) -> Iterator[str]:
    """Serve the application on a free port inside the block; gives its address."""
    served = ensure_responses_closed(app)
    server = make_server("127.0.0.1", 0, served, threaded=True, request_handler=QuietRequestHandler)
    server.daemon_threads = True
    thread = threading.Thread(target=server.serve_forever, args=(0.02,), daemon=True)
    thread.start()
    try:
        yield f"http://127.0.0.1:{server.server_port}"
    finally:
        server.shutdown()
        thread.join()
        server.server_close()


def load(app: Flask, loader: Loader, cache_dir: Path) -> None:
    """Run the loader into the app's SQLite database and storage, or restore its cached copy."""
    snapshots.forget()  # a step that is copied commits
    settings: Settings = app.extensions["settings"]
    file = Path(str(make_url(settings.database_url).database))
    if cache_dir.exists():
        app.extensions["engine"].dispose()
        shutil.copyfile(cache_dir / "database", file)
        shutil.copytree(cache_dir / "files", settings.storage_dir, dirs_exist_ok=True)
        return
    with app.app_context(), db.new_session() as session, db.committing(session):
        loader(session)
    app.extensions["engine"].dispose()
    cache_dir.mkdir(parents=True)
    with closing(sqlite3.connect(file)) as connection:
        connection.execute("PRAGMA wal_checkpoint(TRUNCATE)")
    shutil.copyfile(file, cache_dir / "database")
    shutil.copytree(settings.storage_dir, cache_dir / "files")


def collect_page_errors(page: Page) -> list[str]:
    """Give a list that fills with errors of scripts, policies and missing static files."""
    errors: list[str] = []

    def console(message: ConsoleMessage) -> None:
        if message.type != "error":
            return
        # A page that is itself a refusal (403, 404) is reported like a missing file.
        if not message.text.startswith("Failed to load resource"):
            errors.append(f"{page.url}: {message.text}")
        elif "with a status of" in message.text and "/static/" in message.location["url"]:
            errors.append(f"{message.location['url']}: {message.text}")

    page.on("console", console)
    page.on("pageerror", lambda error: errors.append(f"{page.url}: {error}"))
    return errors
