"""The agenda page in chromium: its new row, dropped files, and autosave of the open item."""

from datetime import date
from typing import Any

import pytest
from playwright.sync_api import Page, Route, expect
from sqlalchemy import update
from sqlalchemy.orm import Session

from app.association.organisation.models import Seat
from app.kernel.core.actor import Role
from tests.browser.acts import SAVED
from tests.factories import meetings as make
from tests.factories.people import create_world

AGENDA = "/sammantraden/2017-02-24/dagordning"
HEADING = "Rubrik, ärende 2"
PASTED = """field => field.dispatchEvent(
  new InputEvent('input', {inputType: 'insertFromPaste', bubbles: true}))"""
DRAGGED_FILE = """() => {
  const dragged = new DataTransfer()
  dragged.items.add(new File(['a'], 'Offert.txt'))
  return dragged
}"""


def load_planned_meeting(session: Session) -> None:
    """Load a meeting whose agenda is being written."""
    make.create_meeting(session, create_world(session))


@pytest.fixture
def page(live_server: Any, open_page: Any, enter: Any, clock: Any) -> Page:
    clock.stop("2017-02-15T09:00")
    opened: Page = open_page(live_server(load_planned_meeting))
    enter(opened, Role.DIRECTOR)
    opened.goto(AGENDA)
    expect(opened.locator("html.js-ready")).to_be_attached()
    opened.get_by_role("link", name="Öppna Godkännande av dagordning").click()
    expect(opened.get_by_role("link", name="Stäng Godkännande av dagordning")).to_be_focused()
    opened.locator(".entry-open .entry-more > summary").click()
    return opened


def test_headings_are_typed_and_pasted_and_files_dropped(page: Page) -> None:
    new_row, headings = page.get_by_label("Nytt ärende"), page.locator("[data-heading]")
    page.get_by_label("Bakgrund").press_sequentially("Varför")
    new_row.press_sequentially("Ny lokal\nBudget\nPla")
    expect(page.get_by_label("Rubrik, ärende 6")).to_have_value("Budget")
    expect(new_row).to_be_focused()
    expect(new_row).to_have_value("Pla")

    new_row.fill("1\tEtt\n2\tTvå")
    new_row.evaluate(PASTED)
    expect(page.get_by_label("Rubrik, ärende 8")).to_have_value("Två")
    page.get_by_role("button", name="Ångra").click()
    expect(headings).to_have_count(8)

    files = page.evaluate_handle(DRAGGED_FILE)
    headings.nth(4).dispatch_event("drop", {"dataTransfer": files})
    expect(page.locator(".entry").nth(4).locator("a.file")).to_have_text("Bilaga 1 Offert")

    headings.nth(5).fill("Budget 2018")
    page.get_by_role("link", name="Öppna Godkännande av dagordning").click()
    expect(page.get_by_label("Bakgrund")).to_have_text("Varför")
    new_row.fill("Utan Enter")
    page.get_by_role("link", name="Skicka kallelsen").click()
    expect(page.get_by_role("heading", level=1)).to_have_text("Granska kallelsen")
    for heading in ("Budget 2018", "Utan Enter"):
        expect(page.get_by_role("main")).to_contain_text(heading)


def test_autosave_reports_lost_access_after_the_seat_ends(page: Page, app: Any) -> None:
    with app.extensions["engine"].begin() as connection:
        connection.execute(update(Seat).values(valid_to=date(2017, 2, 14)))
    page.get_by_label(HEADING).fill("Ny lokal")
    expect(page.locator("[data-save-state]")).to_contain_text("Du har inte längre tillgång")


def test_valid_fields_are_saved_although_another_is_invalid(page: Page, axe: Any) -> None:
    page.get_by_label(HEADING).press_sequentially("Ny lokal")
    page.get_by_label("Beräknad tid i minuter").press_sequentially("en stund")
    page.get_by_label("Bakgrund").press_sequentially("Varför")
    state = page.locator("[data-save-state]")
    expect(state).to_contain_text("men inte Beräknad tid i minuter")
    expect(page.locator(".field-error")).to_contain_text("Inte sparat")
    axe(page)

    page.reload()
    expect(page.get_by_label("Bakgrund")).to_have_text("Varför")
    page.get_by_role("button", name="Hämta tillbaka texten").click()
    page.locator(".entry-open .entry-more > summary").click()
    minutes = page.get_by_label("Beräknad tid i minuter")
    expect(minutes).to_have_value("en stund")
    minutes.fill("20")
    expect(state).to_have_text(SAVED)
    expect(page.locator(".field-error")).to_have_count(0)


def test_a_button_pressed_while_it_saves_leaves_no_copy_behind(page: Page) -> None:
    page.get_by_label(HEADING).fill("Ny lokal")
    expect(page.locator("[data-save-state]")).to_have_text(SAVED)
    paused_routes: list[Route] = []

    def hold(route: Route) -> None:
        first = not paused_routes and route.request.method == "POST"
        paused_routes.append(route) if first else route.continue_()

    page.route("**/dagordning/*", hold)
    page.get_by_role("textbox", name="Att-sats 1").fill("att hyra lokalen")
    expect(page.locator("[data-save-state]")).to_have_text("Skickar …")
    page.get_by_role("button", name="Flytta upp", exact=True).click()
    paused_routes[0].continue_()

    expect(page.get_by_label("Rubrik, ärende 1")).to_have_value("Ny lokal")
    assert page.evaluate("Object.keys(localStorage)") == []


def test_a_button_stays_under_the_mouse_until_it_is_released(page: Page) -> None:
    page.get_by_label(HEADING).press_sequentially("Ny lokal")
    page.get_by_label("Beräknad tid i minuter").press_sequentially("en stund")
    button = page.get_by_role("button", name="Flytta upp", exact=True)
    button.hover()
    original_box = button.bounding_box()
    with page.expect_response(lambda response: response.request.method == "POST"):
        page.mouse.down()  # leaving the field saves, and what is wrong is told in the row
    page.wait_for_function("() => new Promise((done) => setTimeout(done, 100, true))")
    assert button.bounding_box() == original_box
    page.mouse.up()
    expect(page.locator("[data-error-summary]")).to_contain_text("Skriv ett heltal")
