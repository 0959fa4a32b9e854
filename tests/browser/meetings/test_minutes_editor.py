"""The minutes editor and the roster in chromium: keys, autosave, rows, and without script."""

from typing import Any

import pytest
from playwright.sync_api import Page, expect
from sqlalchemy import select
from sqlalchemy.orm import Session

from app.association.accounts.models import Person
from app.meetings.minutes import queries
from app.meetings.minutes.services.lifecycle import open_and_close
from tests.browser.acts import SAVED
from tests.factories import seed_minutes_play

PAGE = "/sammantraden/2016-11-18"
WRITE = f"{PAGE}/protokoll/skriv"


def open_meeting(session: Session) -> None:
    """Load the meeting of 2016-11-18, opened and with its attendance marked."""
    from app.devtools.demo.people import load_association

    cast = load_association(session)
    meeting = seed_minutes_play.plan_meeting(cast)
    seed_minutes_play.mark_summoned(cast, meeting)
    seed_minutes_play.add_late_items(cast, meeting)
    open_and_close.open_meeting(session, actor=cast.director, meeting=meeting)
    seed_minutes_play.mark_attendance(cast, meeting)


def get_secretary_user(app: Any) -> Any:
    """Return the login of Helena, who takes the minutes."""
    with app.app_context(), Session(app.extensions["engine"]) as session:
        user = session.scalars(select(Person).where(Person.given_name == "Helena")).one().user
        assert user is not None
        session.expunge_all()
        return user


def get_stored_paragraph(app: Any, place: int) -> Any:
    with app.app_context(), Session(app.extensions["engine"]) as session:
        return queries.load_minutes(session, 1).at(place)


def get_stored_clauses(app: Any, place: int) -> tuple[str, ...]:
    return get_stored_paragraph(app, place).clauses


@pytest.fixture
def writing(live_server: Any, open_page: Any, enter: Any, app: Any) -> Any:
    """``writing(javascript=True, width=1280)`` gives a page signed in as the secretary."""
    address = live_server(open_meeting)

    def open_as_secretary(**options: Any) -> Page:
        page: Page = open_page(address, **options)
        enter(page, get_secretary_user(app))
        return page

    return open_as_secretary


def test_the_keys_lead_through_the_paragraphs_and_save(writing: Any, app: Any, axe: Any) -> None:
    page = writing()
    page.goto(f"{WRITE}?oppen=6#rad-6")
    axe(page)
    opened = page.locator(".entry-open h2").first
    first = page.get_by_role("textbox", name="Att-sats 1")
    first.fill("förlänga tiden med ett år")
    expect(page.locator("[data-save-state]").first).to_have_text(SAVED)
    assert get_stored_clauses(app, 6)[0] == "förlänga tiden med ett år"
    for key, number in (("Control+Enter", 63), ("Alt+ArrowDown", 64), ("Alt+ArrowUp", 63)):
        page.keyboard.press(key)
        expect(opened).to_contain_text(f"§ {number}")
        expect(page.locator(".entry-open").get_by_label("Bakgrund")).to_be_focused()
        expect(opened).to_be_in_viewport()


@pytest.mark.parametrize("url", [f"{WRITE}?oppen=1#rad-1", f"{PAGE}/motet"])
def test_a_note_is_moved_after_the_text_that_was_just_typed(writing: Any, app: Any, url: str) -> None:
    page = writing()
    page.goto(url)
    expect(page.locator("html.js-ready")).to_be_attached()
    page.get_by_label("Min anteckning").fill("Alla hälsas välkomna.")
    page.get_by_label("Bakgrund").fill("Mötet öppnas.")

    page.get_by_role("button", name="Flytta till texten").click()

    expect(page.get_by_label("Min anteckning")).to_have_value("")
    assert get_stored_paragraph(app, 1).background.words == "Mötet öppnas.\n\nAlla hälsas välkomna."


def test_what_is_typed_while_the_next_paragraph_opens_goes_into_it(writing: Any, app: Any) -> None:
    page = writing()
    page.goto(f"{WRITE}?oppen=13#rad-13")
    expect(page.locator("html.js-ready")).to_be_attached()
    before = get_stored_paragraph(app, 14).background.words
    page.get_by_label("Bakgrund").fill("Första texten.")

    page.keyboard.press("Control+Enter")
    page.keyboard.type("Andra texten, skriven direkt.", delay=20)

    expect(page.locator(".entry-open h2").first).to_contain_text("§ 70")
    expect(page.get_by_label("Bakgrund")).to_contain_text("Andra texten, skriven direkt.")
    expect(page.locator("form[data-unsaved], [aria-busy]")).to_have_count(0)
    assert get_stored_paragraph(app, 13).background == "Första texten."
    assert get_stored_paragraph(app, 14).background == f"{before}Andra texten, skriven direkt."


def test_one_key_takes_each_proposal_and_ticks_are_saved_as_they_are_made(writing: Any) -> None:
    page = writing()
    page.goto(WRITE)
    expect(page.locator("html.js-ready")).to_be_attached()
    page.get_by_role("button", name="Enligt förslaget, § 58").focus()
    page.keyboard.press("Enter")
    expect(page.get_by_role("button", name="Enligt förslaget, § 59")).to_be_focused()
    page.get_by_role("button", name="Ångra § 58").click()
    expect(page.get_by_role("button", name="Enligt förslaget, § 58")).to_be_focused()

    sara = page.get_by_role("checkbox", name="Sara Öhlund")
    for _ in range(3):  # faster than the server answers
        sara.press("Space")
    expect(page.locator("[aria-busy]")).to_have_count(0)
    page.reload()
    expect(sara).to_be_checked()

    expect(page.locator("html.js-ready")).to_be_attached()
    page.context.set_offline(True)
    sara.click()
    expect(page.locator("[data-save-state]")).to_contain_text("gick inte igenom")
    expect(sara).to_be_checked()


def test_rows_of_the_decision_are_added_moved_and_removed(writing: Any, app: Any) -> None:
    page = writing()
    page.goto(f"{WRITE}?oppen=6#rad-6")
    page.get_by_role("button", name="Lägg till en att-sats").click()
    page.get_by_label("Att-sats 4").fill("uppdra till kansliet att meddela insatserna")
    page.get_by_role("button", name="Flytta upp att-sats 4").click()
    page.get_by_role("textbox", name="Att-sats 1").click()
    page.get_by_role("button", name="Ta bort att-sats 1").click()
    page.get_by_role("button", name="Spara", exact=True).click()
    expect(page.get_by_text("§ 62 är sparad.")).to_be_visible()
    stored_clauses = get_stored_clauses(app, 6)
    assert len(stored_clauses) == 3
    assert stored_clauses[1] == "uppdra till kansliet att meddela insatserna"


@pytest.mark.parametrize("width", [320, 820])
def test_attendance_is_marked_without_script(writing: Any, width: int) -> None:
    page = writing(javascript=False, width=width)
    page.goto(f"{PAGE}/narvaro")
    page.get_by_label("Närvarande: Sara Öhlund").check()
    page.get_by_role("button", name="Spara närvaron").click()
    expect(page.get_by_label("Närvarande: Sara Öhlund")).to_be_checked()
    page.get_by_role("link", name="Lägg till närvaroändring för Sara Öhlund").click()
    page.get_by_label("Tjänstgjorde vid paragrafen").check()
    page.get_by_label("Till och med").select_option(label="§ 60 Val av justerare")
    page.get_by_label("Tjänstgjorde för").select_option(label="Östen Forsmark")
    page.get_by_role("button", name="Lägg till närvaroändringen").click()
    expect(page.get_by_text("Tjänstgör för Östen Forsmark §§ 57–60")).to_be_visible()
    page.get_by_role("link", name="Till närvaron").click()
    expect(page.get_by_text("5 av 5, beslutsför").first).to_be_visible()


def test_a_paragraph_is_written_without_script(writing: Any, app: Any) -> None:
    page = writing(javascript=False, width=320)
    page.goto(f"{WRITE}?oppen=6#rad-6")
    page.get_by_role("button", name="Lägg till en att-sats").click()
    page.get_by_label("Att-sats 4").fill("underrätta insatserna")
    page.get_by_role("button", name="Klar, gå till § 63").click()
    expect(page.locator(".entry-open h2").first).to_contain_text("§ 63")
    assert get_stored_clauses(app, 6)[3] == "underrätta insatserna"


def test_every_page_of_attendance_is_accessible(writing: Any, axe: Any) -> None:
    page = writing(width=320)
    for path in ("narvaro", "narvaro/uppdrag", "narvaro/ny", "narvaro/1", "narvaro/avsluta"):
        page.goto(f"{PAGE}/{path}")
        axe(page)
    for path in ("?oppen=4", "/ny", "/6/kom-eller-gick"):
        page.goto(f"{WRITE}{path}")
        axe(page)
