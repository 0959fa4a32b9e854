"""A text that is typed on a page from before an upgrade stays on the device, and is saved by the next page."""

import pytest
from playwright.sync_api import expect

from app.kernel.http import authz
from tests.browser.meetings import test_reading as papers
from tests.browser.test_style_guide import visit

pytestmark = pytest.mark.thorough(reason="the drafts' format seldom changes")

NOTE = "Fråga hur det går"


@pytest.fixture
def upgrade(app):
    """Return a function after which the application is another release."""
    key = app.config["WTF_CSRF_SECRET_KEY"]

    def set_key(new_key):
        app.config["WTF_CSRF_SECRET_KEY"] = new_key
        authz._signed_csrf_token.cache_clear()

    yield lambda: set_key(f"{key}.1")
    set_key(key)


@pytest.mark.parametrize("next_page", [papers.PAGE, "/oversikt"])
def test_a_draft_on_the_device_survives_the_upgrade(app, live_server, open_page, enter, upgrade, next_page):
    page = open_page(live_server(papers.load_board_with_papers))
    enter(page, papers.get_user(app, "Kent"))
    visit(page, papers.PAGE)
    upgrade()

    papers.open_note_field(page, 5).fill(NOTE)
    papers.open_note_field(page, 5).press("Tab")
    expect(page.locator("[data-save-state]")).to_contain_text("Klubba har uppdaterats. Sparat på den här enheten.")
    assert papers.list_stored_notes(app) == []

    visit(page, next_page)
    papers.wait_until_true(page, f"!JSON.stringify(localStorage).includes('{NOTE}')")
    assert papers.list_stored_notes(app) == [NOTE]
