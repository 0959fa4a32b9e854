"""Meeting mode in chromium: moving, keys, two secretaries, no script, and the big screen."""

import re
from collections.abc import Callable
from typing import Any

import pytest
from playwright.sync_api import expect

from tests.browser import acts
from tests.browser.acts import House
from tests.browser.holding import (
    DAY,
    MEETING,
    NOTES,
    ROOM,
    WALL,
    list_local_copies,
    load_meeting_in_session,
    load_stored_minutes,
    load_summoned_meeting,
    locate_heading,
    locate_save_state,
    open_meeting_mode,
    step_to_paragraph,
)
from tests.factories import seed_summons


@pytest.fixture(autouse=True)
def at_the_meeting(clock: Any) -> None:
    """Ten in the morning on the day of the meeting."""
    clock.stop(f"{DAY}T10:00")


def test_text_is_saved_while_one_goes_between_paragraphs_without_loading_the_page(
    open_house: Callable[..., House], app: Any
) -> None:
    helena = open_meeting_mode(open_house(load_meeting_in_session))
    helena.page.evaluate("window.same = true")
    helena.fill(NOTES, "Frågor besvarades.")
    step_to_paragraph(helena, "^Nästa", 6)
    helena.fill(NOTES, "Budgeten gicks igenom.")
    step_to_paragraph(helena, "^Föregående", 5)
    expect(helena.field(NOTES)).to_have_text("Frågor besvarades.")
    expect(locate_save_state(helena)).to_have_text(acts.SAVED)
    helena.page.get_by_text("Alla paragrafer").click()
    helena.page.get_by_role("button", name=seed_summons.ITEMS[7].heading).click()
    expect(locate_heading(helena)).to_have_text(seed_summons.ITEMS[7].heading)
    expect(locate_heading(helena)).to_be_focused()
    expect(locate_save_state(helena)).to_have_text(acts.SAVED)
    facts = load_stored_minutes(app)
    assert [facts.at(place).notes for place in (5, 6)] == ["Frågor besvarades.", "Budgeten gicks igenom."]
    assert not facts.at(5).from_proposal
    assert helena.page.evaluate("window.same")
    assert list_local_copies(helena) == []
    helena.goto(ROOM)
    expect(locate_heading(helena)).to_have_text(seed_summons.ITEMS[7].heading)


def test_two_secretaries_in_the_same_paragraph_see_both_texts(open_house: Callable[..., House], app: Any) -> None:
    house = open_house(load_meeting_in_session)
    helena, jonas = open_meeting_mode(house), open_meeting_mode(house, "jonas")
    jonas.fill(NOTES, "Frågan tas upp igen i maj.")
    expect(locate_save_state(jonas)).to_have_text(acts.SAVED)

    with helena.turning("Någon annan har ändrat samma text"):
        helena.fill(NOTES, "Styrelsen tackar.")

    helena.expect_text("Jonas Ekberg sparade före dig")
    helena.expect_text("Frågan tas upp igen i maj.")
    helena.fill("Din text Anteckningar efter beslutet", "Styrelsen tackar. I maj igen.")
    helena.press("Spara min text", "Mötesläge")
    expect(helena.field(NOTES)).to_have_text("Styrelsen tackar. I maj igen.")
    assert load_stored_minutes(app).at(5).notes == "Styrelsen tackar. I maj igen."
    assert list_local_copies(helena) == []

    with jonas.page.expect_response(lambda response: response.request.method == "POST"):
        jonas.fill("Bakgrund", "Jonas bakgrund.")  # on his older page, but in another field
    paragraph = load_stored_minutes(app).at(5)
    assert (paragraph.background, paragraph.notes) == ("Jonas bakgrund.", "Styrelsen tackar. I maj igen.")


@pytest.mark.thorough(reason="a long journey in the browser")
def test_the_secretary_holds_the_meeting_with_the_keyboard_alone(open_house: Callable[..., House], app: Any) -> None:
    helena = open_house(load_summoned_meeting).visitor("helena")
    page = helena.page
    key = page.keyboard.press

    def tab_and_press(name: str, role: Any = "button") -> None:
        """Tab to something and press Enter there."""
        target = page.get_by_role(role, name=re.compile(name)).first
        for _ in range(80):
            if target.evaluate("element => element === document.activeElement"):
                break
            key("Tab")
        expect(target).to_be_focused()
        key("Enter")

    helena.goto(f"{MEETING}/narvaro")
    with helena.turning():
        tab_and_press("^Öppna sammanträdet")
    helena.goto(MEETING)
    with helena.turning("Protokoll"):
        tab_and_press("^Protokoll", "link")
    with helena.turning("Mötesläge"):
        tab_and_press("^Mötesläge", "link")
    page.wait_for_load_state("networkidle")
    tab_and_press("^Påbörja § 1$")
    expect(page.locator("[data-room-timer]")).to_have_text(re.compile("^Pågått"))

    for place, text in enumerate(("välja protokollförare", "godkänna listan", "utse två"), 2):
        key("ArrowRight")
        expect(locate_heading(helena)).to_have_text(seed_summons.ITEMS[place - 1].heading)
        page.get_by_role("textbox", name="Att-sats 1", exact=True).focus()
        key("Control+a")
        page.keyboard.type(text)
        key("ArrowRight")  # in a field the arrows move in the text
        expect(locate_heading(helena)).to_have_text(seed_summons.ITEMS[place - 1].heading)
        expect(locate_save_state(helena)).to_have_text(acts.SAVED)
        key("Control+Enter")
        expect(locate_heading(helena)).to_have_text(seed_summons.ITEMS[place].heading)
        key("PageUp")
        expect(locate_heading(helena)).to_have_text(seed_summons.ITEMS[place - 1].heading)
    expect(locate_save_state(helena)).to_have_text(acts.SAVED)
    with helena.turning("Avsluta sammanträdet"):
        tab_and_press("^Avsluta sammanträdet", "link")
    with helena.turning():
        tab_and_press("^Avsluta sammanträdet")

    facts = load_stored_minutes(app)
    assert facts.closed_at is not None
    assert [facts.at(place).clauses[0] for place in (2, 3, 4)] == [
        "välja protokollförare",
        "godkänna listan",
        "utse två",
    ]


def test_everything_is_done_by_buttons_without_script(open_house: Callable[..., House], app: Any) -> None:
    helena = open_house(load_meeting_in_session, scripts=False).visitor("helena", width=320)
    helena.goto(ROOM, "Mötesläge")
    helena.press("Lägg till en att-sats", "Mötesläge")
    helena.fill(NOTES, "Skrivet utan skript.")
    helena.press(re.compile("^Nästa"), "Mötesläge")
    expect(locate_heading(helena)).to_have_text(seed_summons.ITEMS[5].heading)
    helena.press(re.compile("^Föregående"), "Mötesläge")
    helena.page.get_by_text("Alla paragrafer").click()
    helena.press(seed_summons.ITEMS[8].heading, "Mötesläge")
    expect(locate_heading(helena)).to_have_text(seed_summons.ITEMS[8].heading)
    assert load_stored_minutes(app).at(5).notes == "Skrivet utan skript."


def test_the_wall_follows_the_secretary_within_some_seconds(open_house: Callable[..., House], axe: Any) -> None:
    house = open_house(load_meeting_in_session)
    helena = open_meeting_mode(house)
    anneli = house.visitor("anneli", width=1920)
    anneli.goto(WALL, "Styrelsen")
    wall_heading = anneli.page.locator("[data-wall] h2")
    expect(wall_heading).to_have_text(seed_summons.ITEMS[4].heading)
    step_to_paragraph(helena, "^Nästa", 6)
    expect(wall_heading).to_have_text(seed_summons.ITEMS[5].heading)
    axe(anneli.page)
    anneli.page.set_viewport_size({"width": 1920, "height": 360})  # nobody scrolls a wall
    expect(anneli.page.locator(".wall-sheet > :last-child")).to_be_in_viewport(ratio=1)

    anneli.context.set_offline(True)
    expect(anneli.page.locator("[data-wall-notice]")).to_contain_text("Bilden visar läget kl. 10.00")
    step_to_paragraph(helena, "^Nästa", 7)
    anneli.context.set_offline(False)
    expect(wall_heading).to_have_text(seed_summons.ITEMS[6].heading)
    expect(anneli.page.locator("[data-wall-notice]")).to_have_text("")
