"""The office reads a result beside last year's, pastes riket's, and carries figures onwards."""

from typing import Any

from playwright.sync_api import Page, expect
from sqlalchemy.orm import Session

from tests.factories.indicators import closed_survey
from tests.factories.people import actor_for, create_world
from tests.factories.reports import create_initiative


def test_the_office_reads_the_result_beside_last_years(
    live_server: Any, open_page: Any, enter: Any, axe: Any, clock: Any, db_session: Session
) -> None:
    office = actor_for(create_world(db_session).director)
    closed_survey(db_session, office, 2015, Stora=(7, 14, 6, 12))
    closed_survey(db_session, office, 2016, Stora=(13, 14, 7, 12))
    db_session.commit()
    page: Page = open_page(live_server())
    enter(page, office)

    page.goto("/indikatorer")
    page.get_by_role("link", name="Registrera rikets resultat").click()
    page.get_by_label("Tabellen").fill("Riket 2016\n\nIndikator\tGrupp\tAndel\n1\tPågående\t0,76")
    page.get_by_role("button", name="Förhandsgranska tabellen").click()
    page.get_by_role("button", name="Spara en rad").click()
    page.get_by_role("link", name="Indikator 1", exact=True).click()

    row = page.get_by_role("row", name="Alla").get_by_role("cell")
    expect(row).to_have_text(["77 %", "20 av 26", "50 %", "13 av 26", "↑ Högre", "76 %", "I nivå"])
    expect(page.get_by_role("row", name="Män")).to_contain_text("Oförändrat")
    page.set_viewport_size({"width": 320, "height": 700})
    assert page.evaluate("document.documentElement.scrollWidth") <= 320
    axe(page)


def test_a_value_is_copied_ticked_and_moved(
    live_server: Any, open_page: Any, enter: Any, axe: Any, clock: Any, db_session: Session
) -> None:
    office = actor_for(create_world(db_session).director)
    create_initiative(db_session, office)
    db_session.commit()
    page: Page = open_page(live_server())
    page.context.grant_permissions(["clipboard-read", "clipboard-write"])
    enter(page, office)
    page.goto("/aret/2017/export/finsam")
    page.wait_for_selector("html.js-ready")

    page.get_by_role("button", name="Kopiera Startdatum").click()
    expect(page.get_by_role("button", name="Kopierat")).to_be_visible()
    assert page.evaluate("navigator.clipboard.readText()") == "2017-01-01"
    page.keyboard.press("Tab")
    page.keyboard.press("Enter")
    expect(page.get_by_role("button", pressed=True)).to_be_focused()
    axe(page)

    page.get_by_role("link", name="Ändra ordning och enhet").click()
    page.wait_for_selector("html.js-ready")
    with page.expect_response("**/ordning"):
        page.get_by_role("button", name="Flytta ned Tilldelade medel och eget kapital").click()
    page.goto("/aret/2017/export/finsam")
    expect(page.locator("[data-copy-values] h2").first).to_have_text("Administrativa kostnader")
    expect(page.get_by_role("button", pressed=True)).to_contain_text("Startdatum")
