"""A live server in a thread, chromium, and axe with every rule that binds."""

from __future__ import annotations

import os
import shutil
import sqlite3
import threading
from collections.abc import Callable, Iterable, Iterator
from contextlib import ExitStack, closing, contextmanager
from pathlib import Path
from typing import TYPE_CHECKING, Any

import pytest
from axe_playwright_python.base import AxeResults
from axe_playwright_python.sync_playwright import Axe
from flask import Flask
from playwright.sync_api import Browser, Page, Playwright, Response
from sqlalchemy.engine import make_url
from sqlalchemy.orm import Session
from werkzeug.serving import WSGIRequestHandler, make_server

from app.config import Settings
from app.kernel import db
from tests.support.kept import forget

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
_TAGS = ("wcag2a", "wcag2aa", "wcag21a", "wcag21aa", "wcag22a", "wcag22aa", "best-practice")
_OPTIONS = {
    "resultTypes": ["violations"],
    "runOnly": {"type": "tag", "values": list(_TAGS)},
    "preload": False,  # only for rules about style sheets that are not among the tags
}
_AXE = Axe()

Loader = Callable[[Session], object]


def launched(playwright: Playwright, names: Iterable[str]) -> Browser:
    """Start the first of the programs that the machine has; skips the test without any."""
    path = next((path for name in names if (path := shutil.which(name))), None)
    if path is None:
        pytest.skip("no chromium was found on this machine")
    return playwright.chromium.launch(
        executable_path=path,
        args=["--no-sandbox", "--disable-gpu", "--lang=sv", *_THRIFTY],
        env={**os.environ, "LANGUAGE": "sv"},  # its own fields speak Swedish with its pack
    )


class Quiet(WSGIRequestHandler):
    """A request handler that writes no log."""

    def log(self, type: str, message: str, *args: Any) -> None:  # noqa: A002 -- inherited name
        """Write nothing."""


def closing_answers(app: WSGIApplication) -> WSGIApplication:
    """Wrap an application so that its answers are closed even when the browser has hung up.

    When a browser leaves a page it resets the connections of what it was fetching. Werkzeug's
    server then fails while it drains the connection, just before it would have closed the answer,
    and a static file stays open until the interpreter finds it and warns.
    """

    def answered(environ: WSGIEnvironment, start: StartResponse) -> Iterator[bytes]:
        answer: Iterable[bytes] = app(environ, start)
        with ExitStack() as stack:
            if hasattr(answer, "close"):
                stack.callback(answer.close)
            yield from answer

    return answered


@contextmanager
def serving(app: Flask | WSGIApplication) -> Iterator[str]:
    """Serve the application on a free port inside the block; gives its address."""
    served = closing_answers(app)
    server = make_server("127.0.0.1", 0, served, threaded=True, request_handler=Quiet)
    server.daemon_threads = True
    thread = threading.Thread(target=server.serve_forever, args=(0.02,), daemon=True)
    thread.start()
    try:
        yield f"http://127.0.0.1:{server.server_port}"
    finally:
        server.shutdown()
        thread.join()
        server.server_close()


def load(app: Flask, loader: Loader, kept: Path) -> None:
    """Fill the application's SQLite database and storage; the second time from a copy."""
    forget()  # the file is replaced behind the factories' back
    settings: Settings = app.extensions["settings"]
    file = Path(str(make_url(settings.database_url).database))
    if kept.exists():
        app.extensions["engine"].dispose()
        shutil.copyfile(kept / "database", file)
        shutil.copytree(kept / "files", settings.storage_dir, dirs_exist_ok=True)
        return
    with app.app_context(), db.new_session() as session, db.committing(session):
        loader(session)
    app.extensions["engine"].dispose()
    kept.mkdir(parents=True)
    with closing(sqlite3.connect(file)) as connection:
        connection.execute("PRAGMA wal_checkpoint(TRUNCATE)")
    shutil.copyfile(file, kept / "database")
    shutil.copytree(settings.storage_dir, kept / "files")


KINDS = """() => {
  const kind = e => [e.tagName, ...e.classList, e.getAttribute('role'), e.getAttribute('type'),
    e.textContent.trim() ? 'with text' : 'without'].join(' ')
  return [...document.body.querySelectorAll('*')].map(
    e => [e, kind(e.parentElement) + ' > ' + kind(e)])
}"""
# Contrast takes most of axe's time. Of texts with the same letters on the same ground it gets two.
_TWO_OF_EACH_PAINT = """() => {
  const ground = e => {
    if (!e) return ''
    const {backgroundColor, backgroundImage, opacity} = getComputedStyle(e)
    const own = [backgroundColor, backgroundImage, opacity].join()
    return (own === 'rgba(0, 0, 0, 0),none,1' ? '' : own) + ground(e.parentElement)
  }
  const rule = axe._audit.rules.find(one => one.id === 'color-contrast'), met = {}
  rule.everything ??= rule.matches
  rule.matches = (e, ...rest) => {
    const {color, fontSize, fontWeight} = getComputedStyle(e)
    const paint = [color, fontSize, fontWeight, ground(e)].join()
    met[paint] ??= 0
    return met[paint] < 2 && rule.everything(e, ...rest) && ++met[paint] > 0
  }
}"""
_RUN = f"""async ([options, kinds]) => {{
  const found = ({KINDS})().filter(([, kind]) => kinds.includes(kind)).map(([element]) => element)
  if (kinds.length && !found.length) return {{violations: []}}  // the page has gone on
  // What lies under a sticky bar can be scrolled out; to axe it is covered for good.
  const stuck = [...document.querySelectorAll('*')].filter(
    e => getComputedStyle(e).position === 'sticky')
  stuck.forEach(e => Object.assign(e.style, {{position: 'relative', inset: 'auto'}}))
  try {{
    ({_TWO_OF_EACH_PAINT})()
    const {{violations}} = await axe.run(kinds.length ? {{include: found}} : document, options)
    return {{violations}}
  }} finally {{
    stuck.forEach(e => Object.assign(e.style, {{position: '', inset: ''}}))
  }}
}}"""


def kinds_of(page: Page) -> set[str]:
    """Return each kind of element that the page has, and in which other kind it stands."""
    return set(page.evaluate(f"() => [...new Set(({KINDS})().map(([, kind]) => kind))]"))


def check_accessibility(page: Page, kinds: Iterable[str] = ()) -> None:
    """Assert that axe finds nothing, by WCAG 2.0-2.2 A and AA and its best practices.

    With ``kinds`` it looks only at such elements, and at what stands in them.
    """
    if not page.evaluate("Boolean(window.axe)"):
        page.evaluate(_AXE.axe_script)
    results = AxeResults(page.evaluate(_RUN, [_OPTIONS, sorted(kinds)]))
    assert not results.violations_count, (
        f"{page.url} {page.viewport_size}\n{results.generate_report()}"
    )


def check_fits(page: Page) -> None:
    """Assert that the page does not scroll sideways."""
    wide, shown = page.evaluate(
        "[document.documentElement.scrollWidth, document.documentElement.clientWidth]"
    )
    assert wide <= shown, f"{page.url} is {wide} px wide in a window of {shown} px"


def watch(page: Page) -> list[str]:
    """Give a list that fills with errors of scripts, policies and missing static files."""
    troubles: list[str] = []

    def console(message: Any) -> None:
        # A page that is itself a refusal (403, 404) is reported like this too.
        if message.type == "error" and not message.text.startswith("Failed to load resource"):
            troubles.append(f"{page.url}: {message.text}")

    def answered(response: Response) -> None:
        if "/static/" in response.url and not response.ok and response.status != 304:
            troubles.append(f"{response.status} {response.url}")

    page.on("console", console)
    page.on("pageerror", lambda error: troubles.append(f"{page.url}: {error}"))
    page.on("response", answered)
    return troubles
