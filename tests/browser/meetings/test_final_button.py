"""The button that sends, locks or signs is always in view on a wide screen, and covers no field."""

from datetime import date

from playwright.sync_api import expect

from app.funding.applications.domain.states import ApplicationState
from app.kernel.core.actor import Role
from app.meetings.agenda.services.items import agenda
from tests.browser.meetings.test_replying import get_user
from tests.factories import cycle
from tests.factories import meetings as make
from tests.factories.applications import create_application
from tests.factories.people import create_world

SCREENS = ((1920, 950), (1536, 730), (1280, 720))
IS_HIT = """(element) => {
  const { x, width, top, bottom } = element.getBoundingClientRect();
  return [top + 2, bottom - 2].every((y) => element.contains(document.elementFromPoint(x + width / 2, y)));
}"""


def load_final_steps(session):
    world = create_world(session)
    cycle.create_attested_minutes(session, world)
    cycle.create_frozen_minutes(session, world, date(2016, 12, 2))
    cycle.create_closed_meeting(session, world, date(2017, 1, 13))
    create_application(session, state=ApplicationState.DECIDED)
    meeting = make.create_seed_meeting(session, world)
    for number in range(12):
        # Each cites an annex that does not exist, and so gets a note.
        agenda.add_item(session, actor=None, meeting=meeting, heading=f"Plan {number}", background="Se bilaga 40.")


def check_page(page, path, label):
    page.goto(path)
    page.locator(".js-ready").wait_for()
    button = page.locator(".paper").get_by_role("button", name=label)
    for width, height in SCREENS:
        page.set_viewport_size({"width": width, "height": height})
        for share in (0, 0.5, 1):
            page.evaluate("(share) => scrollTo(0, share * document.documentElement.scrollHeight)", share)
            assert button.evaluate(IS_HIT), (path, width, share)
    assert page.locator(".site-footer a").last.evaluate(IS_HIT)
    for field in page.locator(".paper :is(input, textarea, .paper-note button):visible").all():
        # Begin with the field behind the bar.
        field.evaluate("(field) => scrollBy(0, field.getBoundingClientRect().top - innerHeight + 50)")
        field.focus()
        assert field.evaluate(IS_HIT), (path, field.get_attribute("name"))
    return button


def test_the_final_button_is_in_view_at_every_scroll_position(live_server, clock, app, open_page, enter):
    address = live_server(load_final_steps)
    page = open_page(address)
    enter(page, Role.DIRECTOR)
    check_page(page, "/sammantraden/2017-02-24/kallelse", "Skicka kallelsen")
    assert page.locator(".paper-note").count() >= 12
    check_page(page, "/sammantraden/2017-01-13/las", "Lås protokollet")
    check_page(page, "/ansokningar/1/beslutsmeddelande", "Registrera brevet")
    page.goto("/ansokningar/1/overenskommelse")
    page.get_by_role("note", name="Hur betalar ni ut?").get_by_role("button").first.click()
    page.get_by_role("note", name="När vill ni ha rapporter?").get_by_role("button").first.click()
    check_page(page, "/ansokningar/1/overenskommelse", "Skicka för underskrift")

    page = open_page(address)
    enter(page, get_user(app, "Kent"))
    button = check_page(page, "/sammantraden/2016-12-02/justering", "Justera protokollet")
    page.evaluate("scrollTo(0, 0)")
    button.click()
    expect(page.locator("#justera [name=password]")).to_be_focused()
    expect(page.locator("#justera [name=code]")).to_be_in_viewport()
