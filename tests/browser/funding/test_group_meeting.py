"""What it costs to take three applications through the group's meeting to the board's agenda."""

from datetime import date

import pytest
from playwright.sync_api import expect
from sqlalchemy import select

from app.funding.applications.models import Application
from app.funding.rulings.services import frame
from app.kernel.core.actor import Role
from tests.browser import agenda
from tests.browser.counting import Counter
from tests.factories.meetings import create_meeting
from tests.factories.people import create_world
from tests.integration.funding.preparation.preparing_acts import create_competing_application
from tests.integration.funding.preparation.test_meeting_page import APPLIED, URL, create_round_of_three

pytestmark = [pytest.mark.usefixtures("clock"), pytest.mark.thorough(reason="a long journey in the browser")]
PRESS = "Lägg rapporten och förslagen på dagordningen fredag 24 mars 2017"


def load_registered(session):
    create_meeting(session, create_world(session, logins=False), held_on=date(2017, 3, 24))
    frame.set_frame(session, actor=None, year=2017, ore=700_000_00)
    for name, kronor in APPLIED.items():
        create_competing_application(session, name, kronor)


def load_assigned(session):
    world = create_world(session, logins=False)
    create_round_of_three(session, world)
    create_meeting(session, world, held_on=date(2017, 3, 24))


def expect_left(page, words):
    expect(page.locator("[data-money-year='2017'] strong:visible")).to_have_text(words)


def test_three_registered_applications_reach_the_agenda(open_house, enter, record_property):
    director = open_house(load_registered).visitor()
    page, counter = director.page, Counter(director)
    enter(page, Role.DIRECTOR)
    director.goto("/")
    director.link("Lämna ansökan Steg för steg till beredning")
    for name in ("Tidig kontakt", "Skapande vardag"):
        page.get_by_role("checkbox", name=name).check()
    director.fill("Gruppens möte", "2017-02-15")
    director.press("Be gruppen bereda ansökan")
    director.menu("Översikt")
    director.link("Skriv ställningstagandena från LSG 15 februari 2017", "LSG onsdag 15 februari")

    page.get_by_role("button", name="Hela beloppet till Steg för steg").click()
    expect_left(page, "450 000 kr kvar")
    director.fill("Belopp 2017, Tidig kontakt", "300 000")
    director.fill("Belopp 2017, Skapande vardag", "310 000")
    expect_left(page, "160 000 kr för mycket")
    page.get_by_role("button", name="Avslag för Skapande vardag").click()
    expect_left(page, "150 000 kr kvar")
    clauses = ["att bevilja 600 000 kr", "att bevilja 300 000 kr och avslå resten", "att avslå ansökan"]
    expect(page.locator(".share-clause:visible")).to_have_text(clauses)
    page.get_by_role("textbox", name="Skäl, Tidig kontakt").fill("Lokalen bör sökanden betala.")
    page.get_by_role("textbox", name="Skäl, Tidig kontakt").blur()
    expect(page.locator("form[data-autosave]:not([data-unsaved])")).to_be_attached()
    director.goto(URL)  # nothing was pressed, and nothing is lost
    expect(page.locator(".share-clause:visible")).to_have_text(clauses)
    expect(page.get_by_role("textbox", name="Skäl, Tidig kontakt")).to_have_text("Lokalen bör sökanden betala.")
    for reason in ("Liknar", "Liknar en pågående insats."):  # saved twice from one page
        page.get_by_role("textbox", name="Skäl, Skapande vardag").fill(reason)
        page.get_by_role("textbox", name="Skäl, Skapande vardag").blur()
        expect(page.locator("form[data-autosave]:not([data-unsaved])")).to_be_attached()
    typed = counter.total

    director.press(PRESS)
    director.link("dagordningen fredag 24 mars", "Dagordning")

    headings = "\n".join(agenda.list_headings(director))
    assert [name for name in ("Rapport från LSG", *APPLIED) if name not in headings] == []
    record_property("effort", f"in all {counter.total}, after the positions {counter.total - typed}")
    assert 5 < counter.total.clicks <= 15
    assert (counter.total - typed).clicks <= 3


def test_a_corrected_amount_is_not_offered_back_but_the_reason_that_it_held_back_is(open_house, enter):
    director = open_house(load_assigned).visitor()
    page = director.page
    enter(page, Role.DIRECTOR)
    director.goto(URL)
    offer = page.get_by_role("button", name="Hämta tillbaka texten")
    amount, reason = page.locator("[name=round2-ore_2017]"), page.get_by_role("textbox", name="Skäl, Tidig kontakt")

    def refuse_reload_and_correct(kronor):
        amount.fill("500 000")
        amount.blur()
        expect(page.locator("[data-not-saved]")).to_be_visible()
        expect(page.locator("[data-save-state]")).to_contain_text("men inte")
        director.goto(URL)
        expect(offer).to_be_visible()
        amount.fill(kronor)
        amount.blur()
        expect(page.locator("form[data-autosave]:not([data-unsaved])")).to_be_attached()

    director.fill("Belopp 2017, Steg för steg", "200000")  # comes back with a space
    refuse_reload_and_correct("300 000")
    expect(offer).to_have_count(0)
    assert page.evaluate("Object.keys(localStorage)") == []

    amount.fill("500 000")
    reason.fill("Utan lokal.")
    with page.expect_response(lambda response: "Utan lokal." in (response.request.post_data or "")):
        reason.blur()
    refuse_reload_and_correct("250 000")
    offer.click()
    expect(reason).to_have_text("Utan lokal.")
    expect(amount).to_have_value("250 000")
    expect(page.locator("form[data-autosave]:not([data-unsaved])")).to_be_attached()
    expect_left(page, "250 000 kr kvar")

    page.set_viewport_size({"width": 1280, "height": 600})
    reason.evaluate("field => field.scrollIntoView()")
    expect(page.locator(".share-names").get_by_text("Tidig kontakt")).to_be_in_viewport()


def test_the_meeting_is_held_by_keyboard_without_scripts(open_house, enter, db_session):
    director = open_house(load_assigned, scripts=False).visitor(width=320)
    page = director.page
    enter(page, Role.DIRECTOR)
    director.goto(URL)

    director.field("Belopp 2017, Tidig kontakt").focus()
    page.keyboard.type("300 000")
    page.keyboard.press("Tab")
    page.keyboard.type("Utan lokal.")
    page.keyboard.press("Shift+Tab")
    with director.turning():
        page.keyboard.press("Enter")  # saves and counts, and hands nothing over
    expect_left(page, "400 000 kr kvar")
    with director.turning():
        page.get_by_role("button", name=PRESS).press("Enter")

    director.expect_text("Kvar hos gruppen, utan ställningstagande: Steg för steg och Skapande vardag.")
    states = db_session.scalars(select(Application.state).order_by(Application.id)).all()
    assert states == ["in_preparation", "on_agenda", "in_preparation"]
