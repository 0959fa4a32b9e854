"""An owner from report to payment, and the office from there to the money that comes back."""

import re
from typing import Any

import pytest
from openpyxl import load_workbook
from playwright.sync_api import Page, expect
from sqlalchemy.orm import Session

from tests.browser.report_filling import fill_and_send
from tests.factories.economy import KR, RENT, STAFF, create_financed_initiative
from tests.factories.meetings import PDF
from tests.factories.people import PASSWORD, actor_for, create_world
from tests.factories.reports import send_report
from tests.support.browser import HEIGHT, WIDTHS
from tests.support.second_factor import code_for

pytestmark = pytest.mark.thorough(reason="a long journey in the browser")


def follow_link(page: Page, link_name: str) -> None:
    page.get_by_role("main").get_by_role("link", name=link_name).first.click()


def press(page: Page, button_pattern: str, expected_text: str) -> None:
    page.get_by_role("button", name=re.compile(button_pattern)).click()
    expect(page.get_by_text(expected_text).first).to_be_visible()


def approve(page: Page, code: str) -> None:
    page.get_by_label("Ditt lösenord").fill(PASSWORD)
    page.get_by_label("Kod från autentiseringsappen").fill(code)
    press(page, "^Attestera", "Rekvisitionen är attesterad.")


def test_an_owner_goes_from_report_to_payment(
    live_server: Any, open_page: Any, enter: Any, axe: Any, clock: Any, db_session: Session
) -> None:
    world = create_world(db_session)
    initiative, user = create_financed_initiative(db_session, world)
    owner, clerk, director = map(actor_for, (user, world.administrator, world.director))
    clock.stop("2017-08-21T10:00")
    code = code_for(db_session, world.director)
    db_session.commit()
    page: Page = open_page(live_server())

    def open_task(actor: Any, task: str) -> None:
        enter(page, actor)
        page.goto("/")
        follow_link(page, task)

    def check_page() -> None:
        for width in sorted(WIDTHS):
            page.set_viewport_size({"width": width, "height": HEIGHT})
            assert page.evaluate("document.documentElement.scrollWidth") <= width
        axe(page)

    open_task(owner, "Rekvirera upp till")
    page.get_by_label("Personal 2017").fill("45 000")
    expect(page.get_by_text("Summa: 65 000 kr")).to_be_visible()
    page.get_by_label("Vad beloppet avser").fill("Löner april–augusti och årets hyra.")
    page.get_by_label("Underlag").set_input_files(
        {"name": "Huvudbok.pdf", "mimeType": "application/pdf", "buffer": PDF}
    )
    check_page()
    press(page, "Spara och kontrollera", "sparad men inte inskickad")
    page.get_by_label("behöriga företrädare har godkänt").check()
    press(page, "Skicka in rekvisitionen", "Rekvisitionen är inskickad.")
    follow_link(page, "väntar på lägesrapporten")
    fill_and_send(page)

    open_task(clerk, "Granska rekvisition 1")
    check_page()
    press(page, "till attest", "En annan person attesterar den.")
    open_task(director, "Attestera rekvisition 1")
    approve(page, code)
    open_task(clerk, "Skapa en utbetalningslista")
    press(page, "Skapa en utbetalningslista", "Listan är klar")
    with page.expect_download() as download:
        follow_link(page, "Hämta som Excel")
    with download.value.path().open("rb") as file:
        assert load_workbook(file).worksheets[0]["D2"].value == 65_000
    page.get_by_label("Betalningsdatum", exact=True).fill("21/8 2017")
    press(page, "Registrera listan som betald", "Inget återstår att betala")
    open_task(owner, "Rekvirera upp till 35 000 kr")

    open_task(clerk, "Granska lägesrapporten")
    press(page, "^Godkänn", "godkänd")
    clock.stop("2018-02-01T10:00")
    send_report(db_session, director, initiative, {STAFF: 40_000 * KR, RENT: 20_000 * KR}, accept=True)
    db_session.commit()
    open_task(clerk, "Slutreglera")
    page.get_by_label("Förbundets gironummer").fill("6706600")
    check_page()
    press(page, "skicka återkravet", "5 000 kr ska betalas tillbaka")
    check_page()
