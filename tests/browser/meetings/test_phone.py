"""On a phone the agenda and sending come before any whole document, and signing after it."""

from dataclasses import replace
from urllib.parse import urlsplit

import pytest
from playwright.sync_api import expect
from sqlalchemy.orm import Session

from app.association.organisation.queries.settings import get_charter
from app.association.organisation.services.association import change_settings
from app.kernel.core.actor import Role
from app.meetings.agenda import queries
from app.meetings.agenda.services.items import agenda
from app.meetings.agenda.services.summons import personal_links
from tests.browser.meetings.test_replying import DAY, HELD, get_user
from tests.browser.test_journeys import load_frozen_minutes
from tests.factories import cycle
from tests.factories import meetings as make
from tests.factories.people import create_world

SCREENS = ({"width": 390, "height": 664}, {"width": 320, "height": 568})  # what the browser's own bars leave


def load_summons_with_a_change(session):
    world = create_world(session)
    change_settings(session, actor=None, charter=replace(get_charter(session), papers_by_link=True))
    meeting = make.create_seed_meeting(session, world)
    make.send_summons(session, world, meeting)
    agenda.add_item(session, actor=None, meeting=meeting, heading="Ny lokal")


def measure(locator):
    """Return where an element begins and ends, in pixels from the top of the screen."""
    box = locator.bounding_box()
    return box["y"], box["y"] + box["height"]


def open_on(page, screen, path):
    page.set_viewport_size(screen)
    page.goto(path)


def assert_all_steps_are_in_one_row(page):
    steps = page.get_by_role("navigation", name="Sammanträdets steg").get_by_role("listitem").all()
    boxes = [step.bounding_box() for step in steps]
    assert [box["y"] for box in boxes] == [boxes[0]["y"]] * 5
    assert boxes[-1]["x"] + boxes[-1]["width"] <= page.viewport_size["width"]


def test_the_link_opens_at_the_agenda_and_an_annex_in_place(live_server, clock, app, open_page, axe):
    page = open_page(live_server(load_summons_with_a_change))
    with app.app_context(), Session(app.extensions["engine"]) as session:
        link, *_ = personal_links.map_personal_links(session, queries.get_meeting_on(session, HELD)).values()

    for screen in SCREENS:
        open_on(page, screen, urlsplit(link).path)
        assert measure(page.get_by_role("link", name="Svara om du kommer"))[1] < screen["height"]
        assert measure(page.get_by_role("heading", name="Dagordning", exact=True))[1] < screen["height"] - 100
    axe(page)
    page.locator(".document-annexes a").first.click()
    first_page = page.get_by_role("img", name="Bilaga 1, sida 1")
    expect(page.get_by_role("group", name="Text i bilaga 1")).to_be_visible()
    expect(first_page).to_have_js_property("naturalWidth", 1240)
    assert measure(page.locator(".reading-text"))[0] < screen["height"] - 100
    axe(page)
    with page.expect_download() as download:
        page.get_by_role("link", name="Hämta originalet").click()
    assert download.value.path().read_bytes().startswith(b"%PDF")
    page.get_by_role("link", name="Tillbaka till dagordningen").last.click()
    expect(page.locator(".document-item:has(.document-annexes)").first).to_be_in_viewport()


@pytest.mark.parametrize("javascript", [True, False])
def test_the_summons_is_read_first_and_its_button_is_one_press_away(live_server, clock, open_page, enter, javascript):
    page = open_page(live_server(load_summons_with_a_change), javascript=javascript)
    enter(page, Role.DIRECTOR)

    for screen in SCREENS:
        open_on(page, screen, f"{DAY}/kallelse")
        _, button_ends = measure(page.get_by_role("button", name="Skicka den reviderade kallelsen"))
        assert measure(page.locator("#kallelsen"))[0] < min(button_ends, 1600)
        shortcut = page.get_by_role("link", name="Gå till utskicket")
        expect(shortcut).to_be_in_viewport()
        shortcut.click()
        expect(page.locator("#skicka")).to_be_in_viewport()
    for path in ("kallelse", "handelser"):
        page.goto(f"{DAY}/{path}")
        assert_all_steps_are_in_one_row(page)
    if javascript:
        open_on(page, {"width": 820, "height": 320}, "/forbundet/installningar")
        page.set_viewport_size(screen)
        expect(page.locator(".site-places [aria-current]")).to_be_in_viewport(ratio=0.98)


def test_the_minutes_are_signed_below_their_text(live_server, clock, app, open_page, enter):
    page = open_page(live_server(load_frozen_minutes))
    enter(page, get_user(app, "Kent"))

    for screen in SCREENS:
        open_on(page, screen, f"/sammantraden/{cycle.HELD}/justering")
        text_begins, text_ends = measure(page.locator("article.document"))
        assert text_begins < 700
        assert text_ends < measure(page.locator("#justera"))[0]
        assert_all_steps_are_in_one_row(page)
    page.get_by_role("link", name="Gå till justeringen").click()
    expect(page.locator("#justera")).to_be_in_viewport()
