"""Meeting mode when the network or the login goes: nothing that was written is lost."""

from collections.abc import Callable
from typing import Any

import pytest
from playwright.sync_api import Browser, expect
from sqlalchemy import update
from sqlalchemy.orm import Session

from app.association.accounts.models import LoginSession
from app.kernel.core import clock as kernel_clock
from tests.browser import acts
from tests.browser.acts import House
from tests.browser.holding import (
    DAY,
    MEETING,
    NOTES,
    OFFLINE,
    ROOM,
    block_post_requests,
    leave_page_and_unblock,
    list_local_copies,
    load_meeting_in_session,
    load_stored_minutes,
    locate_heading,
    locate_save_state,
    open_meeting_mode,
    step_to_paragraph,
    wait_until_no_local_copies,
)
from tests.factories import seed_summons

pytestmark = pytest.mark.thorough(reason="CI has the rules of writing and autosave in the browser")


@pytest.fixture
def chromium(whole_chromium: Browser) -> Browser:
    """Use the full chromium: the light build hangs after leaving a page while offline."""
    return whole_chromium


@pytest.fixture(autouse=True)
def at_the_meeting(clock: Any) -> None:
    """Ten in the morning on the day of the meeting."""
    clock.stop(f"{DAY}T10:00")


def test_what_is_written_without_network_in_several_paragraphs_reaches_the_server(
    open_house: Callable[..., House], app: Any
) -> None:
    helena = open_meeting_mode(open_house(load_meeting_in_session))
    helena.fill(NOTES, "Skrivet med nät.")
    helena.context.set_offline(True)
    helena.fill(NOTES, "Skrivet utan nät.")
    step_to_paragraph(helena, "^Nästa", 6)
    expect(locate_save_state(helena)).to_contain_text(OFFLINE)
    helena.page.get_by_role("button", name="Lägg till en att-sats").click()
    helena.page.keyboard.type("återkomma i maj")
    step_to_paragraph(helena, "^Nästa", 7)
    helena.fill(NOTES, "Den tredje paragrafen.")
    expect(locate_save_state(helena)).to_contain_text(OFFLINE)
    helena.page.get_by_text("Alla paragrafer").click()
    expect(helena.page.locator("[data-room-unsent]:not([hidden])")).to_have_count(3)
    assert len(list_local_copies(helena)) == 3

    helena.context.set_offline(False)
    expect(locate_save_state(helena)).to_have_text(acts.SAVED)
    expect(helena.page.locator("[data-unsaved]")).to_have_count(0)
    wait_until_no_local_copies(helena)
    facts = load_stored_minutes(app)
    assert facts.at(5).notes == "Skrivet utan nät."
    assert facts.at(6).clauses[-1] == "återkomma i maj"
    assert facts.at(7).notes == "Den tredje paragrafen."
    helena.goto(ROOM)
    expect(locate_heading(helena)).to_have_text(seed_summons.ITEMS[6].heading)


def test_a_page_that_was_closed_without_network_sends_what_it_kept_when_it_is_opened_again(
    open_house: Callable[..., House], app: Any
) -> None:
    helena = open_meeting_mode(open_house(load_meeting_in_session))
    block_post_requests(helena)
    before = load_stored_minutes(app).at(5).clauses
    helena.page.get_by_role("button", name="Ta bort att-sats 1").click()
    helena.fill(NOTES, "Skrivet i den första.")
    step_to_paragraph(helena, "^Nästa", 6)
    helena.page.get_by_role("button", name="Ta bort att-sats 1").click()
    helena.fill(NOTES, "Skrivet i den andra.")
    expect(locate_save_state(helena)).to_contain_text(OFFLINE)
    leave_page_and_unblock(helena)

    helena.goto(ROOM, "Mötesläge")

    wait_until_no_local_copies(helena)
    facts = load_stored_minutes(app)
    assert facts.at(5).notes == "Skrivet i den första."
    assert facts.at(6).notes == "Skrivet i den andra."
    assert facts.at(5).clauses == before[1:]
    assert facts.at(6).clauses == ()


def test_lost_save_response_causes_no_edit_conflict(open_house: Callable[..., House], app: Any) -> None:
    helena = open_meeting_mode(open_house(load_meeting_in_session))
    lost_responses = []

    def lose(route: Any) -> None:
        if not lost_responses:
            lost_responses.append(route.fetch())  # the server saves, and nobody hears of it
            route.abort()
        else:
            route.continue_()

    helena.page.route(f"**{ROOM}", lose)
    helena.fill(NOTES, "Första meningen.")
    expect(locate_save_state(helena)).to_contain_text(OFFLINE)
    helena.fill(NOTES, "Första meningen. Andra meningen.")
    expect(locate_save_state(helena)).to_have_text(acts.SAVED, timeout=20_000)
    assert lost_responses
    assert load_stored_minutes(app).at(5).notes == "Första meningen. Andra meningen."


def test_a_copy_that_somebody_has_written_over_is_shown_beside_the_other_text(open_house: Callable[..., House]) -> None:
    house = open_house(load_meeting_in_session)
    helena, jonas = open_meeting_mode(house), open_meeting_mode(house, "jonas")
    block_post_requests(helena)
    helena.fill(NOTES, "Helenas rader på tåget.")
    expect(locate_save_state(helena)).to_contain_text(OFFLINE)
    leave_page_and_unblock(helena)
    jonas.fill(NOTES, "Jonas rader i rummet.")
    expect(locate_save_state(jonas)).to_have_text(acts.SAVED)

    helena.goto(ROOM, "Mötesläge")
    expect(helena.field(NOTES)).to_have_text("Jonas rader i rummet.")
    with helena.turning("Någon annan har ändrat samma text"):
        helena.page.get_by_role("button", name="Hämta tillbaka texten").click()
    helena.expect_text("Jonas rader i rummet.")
    expect(helena.page.get_by_label("Din text")).to_have_text("Helenas rader på tåget.")


def test_local_copies_are_nobody_elses_and_hold_the_logout_until_discarded(open_house: Callable[..., House]) -> None:
    house = open_house(load_meeting_in_session)
    helena = open_meeting_mode(house)
    block_post_requests(helena)
    helena.fill(NOTES, "Bara för Helena.")
    expect(locate_save_state(helena)).to_contain_text(OFFLINE)
    helena.context.clear_cookies()  # the login is gone, and the copy is left on the device
    leave_page_and_unblock(helena)

    helena.log_in("jonas")
    helena.goto(ROOM, "Mötesläge")
    expect(helena.field(NOTES)).to_have_text("")
    expect(helena.page.get_by_text("som inte hann sparas")).to_have_count(0)
    acts.open_user_menu(helena.page)
    helena.page.get_by_role("button", name="Logga ut").click()
    expect(helena.page.get_by_text("av en annan användare")).to_be_visible()
    expect(helena.page.get_by_text("Bara för Helena")).to_have_count(0)
    assert len(list_local_copies(helena)) == 1

    helena.page.get_by_role("button", name="Ta bort kopian").click()
    acts.open_user_menu(helena.page)
    helena.press("Logga ut", "Logga in")
    assert list_local_copies(helena) == []


def test_session_expiry_during_the_meeting_loses_no_text(open_house: Callable[..., House], app: Any) -> None:
    helena = open_meeting_mode(open_house(load_meeting_in_session))
    with Session(app.extensions["engine"]) as session:
        session.execute(update(LoginSession).values(revoked_at=kernel_clock.now()))
        session.commit()
    helena.fill(NOTES, "Skrivet i den femte.")
    step_to_paragraph(helena, "^Nästa", 6)
    helena.fill(NOTES, "Skrivet i den sjätte.")
    expect(locate_save_state(helena)).to_contain_text("Inloggningen har gått ut")
    helena.press("Spara", "Logga in igen")
    helena.fill("E-postadress", "helena@klubba.example")
    helena.fill("Lösenord", acts.PASSWORD)
    helena.press("Logga in och fortsätt")
    if helena.page.get_by_role("button", name="Spara").count():
        helena.press("Spara", "Mötesläge")
    wait_until_no_local_copies(helena)
    facts = load_stored_minutes(app)
    assert facts.at(5).notes == "Skrivet i den femte."
    assert facts.at(6).notes == "Skrivet i den sjätte."


def test_minutes_editor_restores_and_sends_its_local_copy(open_house: Callable[..., House], app: Any) -> None:
    helena = open_house(load_meeting_in_session).visitor("helena")
    address = f"{MEETING}/protokoll/skriv?oppen=5"
    helena.goto(address)
    block_post_requests(helena)
    helena.fill(NOTES, "Skrivet på tåget.")
    expect(locate_save_state(helena)).to_have_text(OFFLINE)
    leave_page_and_unblock(helena)
    helena.goto(address)
    expect(helena.field(NOTES)).to_have_text("Skrivet på tåget.")
    expect(locate_save_state(helena)).to_have_text(acts.SAVED)
    assert load_stored_minutes(app).at(5).notes == "Skrivet på tåget."
    assert list_local_copies(helena) == []
