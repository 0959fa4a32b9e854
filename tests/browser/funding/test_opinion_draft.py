"""An opinion that is written through a personal link keeps a draft on the device, for its writer and no longer."""

from datetime import date

import pytest
from playwright.sync_api import expect
from sqlalchemy import select

from app.funding.applications.models import Application
from tests.factories.people import create_world
from tests.integration.funding.preparation.preparing_acts import create_application_in_preparation
from tests.integration.funding.preparation.test_personal_links import list_links, mark_case

pytestmark = pytest.mark.usefixtures("clock")
REASON = "Hyran är för hög."
AGE_DRAFTS = """() => {
  for (const [key, text] of Object.entries(localStorage))
    localStorage.setItem(key, JSON.stringify({ ...JSON.parse(text), saved: new Date(Date.now() - 15 * 864e5) }));
}"""


def load_round_with_links(session):
    world = create_world(session, logins=False)
    world.group_users[0].person.email = "gun@af.example"
    world.group_users[1].person.email = "per@fk.example"
    create_application_in_preparation(session, world, due_on=date(2017, 2, 20), notify=True)


def visit(page, url):
    page.goto(url)
    expect(page.locator("html.js-ready")).to_be_attached()


def write(page, url):
    visit(page, url)
    page.get_by_role("radio", name="Avstyrker").check()
    page.get_by_role("textbox", name="Skäl").press_sequentially(REASON)
    assert page.evaluate("localStorage.length") == 1


def test_a_draft_is_its_writers_until_it_is_sent_removed_old_or_secret(live_server, open_page, db_session, axe):
    page = open_page(live_server(load_round_with_links), width=320)
    (gun,), (per,) = list_links(db_session), list_links(db_session, "per@fk.example")
    db_session.commit()
    reason = page.get_by_role("textbox", name="Skäl")
    page.on("dialog", lambda dialog: dialog.accept())

    write(page, gun)
    assert gun.rpartition("/")[2] not in page.evaluate("JSON.stringify(localStorage)")
    visit(page, per)
    expect(reason).to_have_text("")
    visit(page, gun)
    expect(reason).to_have_text(REASON)
    expect(page.get_by_role("radio", name="Avstyrker")).to_be_checked()
    axe(page)
    page.get_by_role("button", name="Skicka yttrandet").click()
    expect(page.locator("html.js-ready #yttrande:has(details)")).to_contain_text(REASON)
    assert page.evaluate("localStorage.length") == 0

    write(page, per)
    with page.expect_navigation():
        page.get_by_role("button", name="Ta bort utkastet").click()
    expect(reason).to_have_text("")
    assert page.evaluate("localStorage.length") == 0

    write(page, per)
    page.evaluate(AGE_DRAFTS)
    with page.expect_response("**/link-drafts.js"):
        visit(page, "/anslagstavla")
    expect(page.locator("html")).to_have_js_property("ownerDocument.defaultView.localStorage.length", 0)

    write(page, per)
    mark_case(db_session, None, db_session.scalars(select(Application)).one())
    db_session.commit()
    visit(page, per)
    assert page.evaluate("localStorage.length") == 0
