"""A press after a meeting that takes several requests, in chromium."""

import pytest
from playwright.sync_api import expect

from app.decisions.after_meeting import domain
from app.kernel.core.actor import Role
from tests.factories import cycle
from tests.factories.people import create_member_boards, create_world

PAGE = "/sammantraden/2016-11-18/efter"
PRESS = "Skicka och registrera det markerade"


def load_unsent_minutes(session):
    """Create minutes that are to go to the board, the auditors and the members."""
    world = create_world(session)
    create_member_boards(session, world)
    cycle.create_attested_minutes(session, world)


@pytest.fixture
def address(live_server, clock, monkeypatch):
    """Each of the three rows takes a request."""
    clock.stop(cycle.AFTERNOON)
    monkeypatch.setattr(domain, "ORDINARY_ROWS", 0)
    monkeypatch.setattr(domain, "ROWS_PER_TURN", 1)
    monkeypatch.setattr(domain, "ROWS_PER_REQUEST", 1)
    return live_server(load_unsent_minutes)


def test_the_press_says_that_it_is_under_way_and_goes_on_by_itself(address, open_page, enter):
    page = open_page(address)
    enter(page, Role.DIRECTOR)
    page.goto(PAGE)
    page.locator(".js-ready").wait_for()
    posts = []
    page.on("request", lambda request: posts.append(request.url) if request.method == "POST" else None)
    page.evaluate(
        "addEventListener('submit', () => "
        "sessionStorage.setItem('status', document.querySelector('[data-submit-status]').textContent))"
    )

    page.get_by_role("button", name=PRESS).click()

    page.get_by_text("Klart: utskick av protokollet.").wait_for()
    assert (len(posts), page.evaluate("sessionStorage.getItem('status')")) == (3, "Skickar och registrerar …")


def test_a_row_that_was_unticked_stays_so_when_the_page_is_loaded_again(address, open_page, enter):
    page = open_page(address)
    enter(page, Role.DIRECTOR)
    boxes = page.locator("[name=row]:checked")

    def load():
        page.goto(f"{PAGE}?visa=other")
        page.locator(".js-ready").wait_for()
        return [box.get_attribute("id") for box in boxes.all()]

    first, *others = load()
    page.uncheck(f"[id='{first}']")
    assert "(2 av " in page.get_by_role("button", name=PRESS).inner_text()
    assert (len(others), load()) == (2, others)
    page.check(f"[id='{first}']")
    assert load() == [first, *others]


def test_without_the_script_a_button_goes_on_and_the_page_is_accessible(address, open_page, enter, axe):
    page = open_page(address)
    page.route(
        "**/auto-submit.js*",
        lambda route: route.fulfill(body="export function start() {}", content_type="text/javascript"),
    )
    enter(page, Role.DIRECTOR)
    page.goto(PAGE)
    page.get_by_role("button", name=PRESS).click()

    for done, width in ((1, 1280), (2, 320)):
        page.get_by_text(f"Utfört: {done} av 3 rader").wait_for()
        page.set_viewport_size({"width": width, "height": 900})
        expect(page.get_by_text("Klubba fortsätter av sig självt")).to_be_hidden()
        axe(page)
        page.get_by_role("button", name="Fortsätt med resten").click()

    page.get_by_text("Klart: utskick av protokollet.").wait_for()
