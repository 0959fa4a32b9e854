"""Autosave in chromium: a new item, and a page where one field is wrong."""

from __future__ import annotations

import re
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

NEW = "/sammantraden/2017-02-24/dagordning/nytt"


def a_planned_meeting(session: Session) -> None:
    """Load a meeting whose agenda is being written."""
    make.create_meeting(session, create_world(session))


@pytest.fixture
def page(live_server: Any, open_page: Any, enter: Any) -> Page:
    opened: Page = open_page(live_server(a_planned_meeting))
    enter(opened, Role.DIRECTOR)
    opened.goto(NEW)
    expect(opened.locator("html.js-ready")).to_be_attached()
    return opened


def test_a_new_item_is_saved_while_it_is_written(page: Page) -> None:
    state = page.locator("[data-save-state]")
    page.get_by_label("Bakgrund").press_sequentially("Varför")
    expect(state).to_contain_text("Fyll i ärendets rubrik.")
    page.reload()
    expect(page.get_by_label("Bakgrund")).to_have_text("Varför")

    page.get_by_label("Rubrik").press_sequentially("Ny lokal")
    expect(state).to_have_text(SAVED)
    expect(page).to_have_url(re.compile(r"/dagordning/\d+$"))
    page.reload()
    expect(page.get_by_role("heading", level=1)).to_contain_text("Ny lokal")
    expect(page.get_by_label("Bakgrund")).to_have_text("Varför")

    page.goto(NEW)
    expect(page.locator("html.js-ready")).to_be_attached()
    expect(page.get_by_label("Bakgrund")).to_have_text("")


def test_whoever_has_lost_the_seat_is_told_so(page: Page, app: Any) -> None:
    with app.extensions["engine"].begin() as connection:
        connection.execute(update(Seat).values(valid_to=date(2017, 2, 14)))
    page.get_by_label("Rubrik").fill("Ny lokal")
    expect(page.locator("[data-save-state]")).to_contain_text("Du har inte längre tillgång")


def test_what_is_right_is_saved_beside_what_is_wrong(page: Page, axe: Any) -> None:
    page.get_by_label("Rubrik").press_sequentially("Ny lokal")
    page.get_by_label("Beräknad tid i minuter").press_sequentially("en stund")
    page.get_by_label("Bakgrund").press_sequentially("Varför")
    state = page.locator("[data-save-state]")
    expect(state).to_contain_text("men inte Beräknad tid i minuter")
    expect(page.locator(".field-error")).to_contain_text("Inte sparat")
    axe(page)

    page.reload()
    expect(page.get_by_label("Bakgrund")).to_have_text("Varför")
    page.get_by_role("button", name="Hämta tillbaka texten").click()
    minutes = page.get_by_label("Beräknad tid i minuter")
    expect(minutes).to_have_value("en stund")
    minutes.fill("20")
    expect(state).to_have_text(SAVED)
    expect(page.locator(".field-error")).to_have_count(0)


def test_a_button_pressed_while_it_saves_leaves_no_copy_behind(page: Page) -> None:
    page.get_by_label("Rubrik").fill("Ny lokal")
    expect(page).to_have_url(re.compile(r"/dagordning/\d+$"))
    expect(page.locator("[data-save-state]")).to_have_text(SAVED)
    held: list[Route] = []

    def hold(route: Route) -> None:
        first = not held and route.request.method == "POST"
        held.append(route) if first else route.continue_()

    page.route("**/dagordning/*", hold)
    page.get_by_label("Att-sats 1").fill("att hyra lokalen")
    expect(page.locator("[data-save-state]")).to_have_text("Skickar …")
    page.get_by_role("button", name="Spara ärendet").click()
    held[0].continue_()

    expect(page).to_have_url(re.compile(r"/dagordning#"))
    assert page.evaluate("Object.keys(localStorage)") == []


def test_a_button_stays_under_the_mouse_until_it_is_released(page: Page) -> None:
    page.get_by_label("Rubrik").press_sequentially("Ny lokal")
    page.get_by_label("Beräknad tid i minuter").press_sequentially("en stund")
    button = page.get_by_role("button", name="Spara ärendet")
    button.hover()
    where = button.bounding_box()
    with page.expect_response(lambda answer: answer.request.method == "POST"):
        page.mouse.down()  # leaving the field saves, and what is wrong is told above the button
    page.wait_for_function("() => new Promise((done) => setTimeout(done, 100, true))")
    assert button.bounding_box() == where
    page.mouse.up()
    expect(page.locator("[data-error-summary]")).to_contain_text("Skriv ett heltal")
