"""What the scripts of release 0.3.0 left in a browser works after an upgrade: drafts, workers and open pages."""

from __future__ import annotations

import re
import zipfile

import pytest
from playwright.sync_api import expect
from werkzeug import Request, Response

from app.config import ROOT
from app.kernel.core.actor import Role
from tests.browser.meetings import test_reading as papers
from tests.browser.test_style_guide import visit
from tests.support import browser

pytestmark = pytest.mark.thorough(reason="what an old release left in a browser does not change")

with zipfile.ZipFile(ROOT / "tests/releases/3.scripts.zip") as archive:
    SCRIPTS = {name: archive.read(name) for name in archive.namelist()}
WORKERS = {"arbetare.js": "papers-worker.js", "utan-nat.js": "way-in-worker.js"}
OLD_FOLDER = "/static/js-0123456789/"
OLD_ATTRIBUTES = {"data-swap-page": "data-rows-page", "data-fallback-worker": "data-way-in"}
AGENDA = f"{papers.DAY}/dagordning"
NOTE = "Fråga hur det går"
KEEP_OLD_WORKERS = """async () => {
  window.oldWorkers = (await navigator.serviceWorker.getRegistrations()).map((one) => one.active) }"""
ARE_REPLACED = """async () => (await navigator.serviceWorker.getRegistrations()).every(
  (one) => !one.installing && !one.waiting && one.active.state === "activated" && !oldWorkers.includes(one.active))"""


class Server:
    """Today's application, with the release's scripts and the attributes that they read until ``is_upgraded``.

    The release's workers stay until ``has_new_workers``, so that the test decides when the browser finds the new ones.
    """

    def __init__(self, app):
        self.app, self.is_upgraded, self.has_new_workers = app, False, False

    def __call__(self, environ, start_response):
        folder, _, name = Request(environ).path.rpartition("/")
        if self.has_new_workers if name in WORKERS else self.is_upgraded:
            return self.app(environ, start_response)
        if f"{folder}/" == OLD_FOLDER and name in SCRIPTS:
            return Response(SCRIPTS[name], mimetype="text/javascript")(environ, start_response)
        response = Response.from_app(self.app, environ, buffered=True)
        if name in WORKERS:
            response.data = SCRIPTS[WORKERS[name]]
        elif response.mimetype == "text/html":
            html = re.sub(r"/static/js-\w+/", OLD_FOLDER, response.get_data(as_text=True))
            response.data = re.sub("|".join(OLD_ATTRIBUTES), lambda match: OLD_ATTRIBUTES[match[0]], html)
        return response(environ, start_response)


@pytest.fixture
def server(app, live_server):
    live_server(papers.load_board_with_papers)
    return Server(app)


@pytest.fixture
def page(server, open_page):
    with browser.serving(server) as address:
        opened = open_page(address)
        yield opened
        opened.context.close()


def write_note_offline(page):
    page.goto(papers.PAGE)
    expect(page.locator("[data-worker]")).to_have_text(papers.READY)
    papers.wait_until_true(
        page, "async () => (await navigator.serviceWorker.getRegistrations()).filter((one) => one.active).length === 2"
    )
    page.context.set_offline(True)
    papers.open_note_field(page, 5).fill(NOTE)
    papers.open_note_field(page, 5).press("Tab")
    expect(page.locator("[data-save-state]")).to_contain_text("Ingen kontakt")
    page.goto("about:blank")


def test_cached_papers_and_their_draft_survive_and_the_workers_are_updated(page, server, app, enter):
    enter(page, papers.get_user(app, "Kent"))
    write_note_offline(page)
    server.is_upgraded = True

    visit(page, papers.PAGE)
    expect(papers.open_note_field(page, 5)).to_have_value(NOTE)
    page.goto("about:blank")

    page.context.set_offline(False)
    visit(page, papers.PAGE)
    assert OLD_FOLDER not in page.content()
    expect(page.locator("[data-save-state]")).to_have_text(papers.SAVED)
    assert papers.list_stored_notes(app) == [NOTE]
    expect(page.locator("[data-worker]")).to_have_text(papers.READY)
    papers.wait_until_true(page, f"async () => (await (await caches.match('{papers.PAGE}')).text()).includes('{NOTE}')")
    page.wait_for_load_state("networkidle")

    # Not earlier: a worker that is serving a page gives way only when it stops as idle, which Playwright prevents.
    page.evaluate(KEEP_OLD_WORKERS)
    server.has_new_workers = True
    updated = page.evaluate("""async () => Promise.all((await navigator.serviceWorker.getRegistrations()).map(
      async (registration) => (await registration.update()).active.scriptURL))""")
    assert {url.rpartition("/")[2] for url in updated} == {f"arbetare.js?till={papers.HELD}", "utan-nat.js"}

    papers.wait_until_true(page, ARE_REPLACED)
    page.context.set_offline(True)
    visit(page, papers.PAGE)
    expect(papers.open_note_field(page, 5)).to_have_value(NOTE)


def test_an_old_draft_is_sent_from_any_new_page(page, server, app, enter):
    enter(page, papers.get_user(app, "Kent"))
    write_note_offline(page)
    server.is_upgraded = True
    page.context.set_offline(False)

    visit(page, "/oversikt")
    papers.wait_until_true(page, f"!JSON.stringify(localStorage).includes('{NOTE}')")
    assert papers.list_stored_notes(app) == [NOTE]


def test_an_open_agenda_still_saves_and_is_loaded_whole_at_the_next_step(page, server, enter):
    enter(page, Role.DIRECTOR)
    visit(page, AGENDA)
    server.is_upgraded = True

    page.get_by_label("Rubrik, ärende 2", exact=True).fill("Ny lokal")
    expect(page.locator("[data-save-state]")).to_have_text(papers.SAVED)
    page.get_by_role("link", name="Öppna Ärende om samverkan 1").click()
    expect(page.locator(".js-ready [data-swap-page] .writing-text").first).to_be_visible()
    expect(page.get_by_label("Rubrik, ärende 2", exact=True)).to_have_value("Ny lokal")


def test_every_old_address_gives_a_module_with_the_old_exports(page, server):
    server.is_upgraded = True
    visit(page, "/logga-in")
    for name in sorted(SCRIPTS.keys() - WORKERS.values()):
        exports = page.evaluate("async (url) => Object.keys(await import(url))", OLD_FOLDER + name)
        old_exports = re.findall(
            r"^export (?:async function|function|const) (\w+)", SCRIPTS[name].decode(), re.MULTILINE
        )
        assert set(old_exports) <= set(exports), name
