"""An owner from report to payment, and the office from there to the money that comes back."""

from __future__ import annotations

import re
from typing import Any

from openpyxl import load_workbook
from playwright.sync_api import Page, expect
from sqlalchemy.orm import Session

from tests.browser.report_filling import fill_and_send
from tests.factories.economy import KR, RENT, STAFF, financed
from tests.factories.meetings import PDF
from tests.factories.people import PASSWORD, actor_for, create_world
from tests.factories.reports import send_report
from tests.support.browser import HEIGHT, WIDTHS
from tests.support.second_factor import code_for


def follow(page: Page, words: str) -> None:
    page.get_by_role("main").get_by_role("link", name=words).first.click()


def press(page: Page, words: str, told: str) -> None:
    page.get_by_role("button", name=re.compile(words)).click()
    expect(page.get_by_text(told).first).to_be_visible()


def approve(page: Page, code: str) -> None:
    page.get_by_label("Ditt lösenord").fill(PASSWORD)
    page.get_by_label("Kod från autentiseringsappen").fill(code)
    press(page, "^Attestera", "Rekvisitionen är attesterad.")


def test_an_owner_goes_from_report_to_payment(
    live_server: Any, open_page: Any, enter: Any, axe: Any, clock: Any, db_session: Session
) -> None:
    world = create_world(db_session)
    found, user = financed(db_session, world)
    owner, clerk, director = map(actor_for, (user, world.administrator, world.director))
    clock.stop("2017-08-21T10:00")
    code = code_for(db_session, world.director)
    db_session.commit()
    page: Page = open_page(live_server())

    def begin(who: Any, task: str) -> None:
        enter(page, who)
        page.goto("/")
        follow(page, task)

    def look() -> None:
        for width in sorted(WIDTHS):
            page.set_viewport_size({"width": width, "height": HEIGHT})
            assert page.evaluate("document.documentElement.scrollWidth") <= width
        axe(page)

    begin(owner, "Rekvirera upp till")
    page.get_by_label("Personal 2017").fill("45 000")
    expect(page.get_by_text("Summa: 65 000 kr")).to_be_visible()
    page.get_by_label("Vad beloppet avser").fill("Löner april–augusti och årets hyra.")
    page.get_by_label("Underlag").set_input_files(
        {"name": "Huvudbok.pdf", "mimeType": "application/pdf", "buffer": PDF}
    )
    look()
    press(page, "Spara och kontrollera", "sparad men inte inskickad")
    page.get_by_label("behöriga företrädare har godkänt").check()
    press(page, "Skicka in rekvisitionen", "Rekvisitionen är inskickad.")
    follow(page, "väntar på lägesrapporten")
    fill_and_send(page)

    begin(clerk, "Granska rekvisition 1")
    look()
    press(page, "till attest", "En annan person attesterar den.")
    begin(director, "Attestera rekvisition 1")
    approve(page, code)
    begin(clerk, "Skapa en utbetalningslista")
    press(page, "Skapa en utbetalningslista", "Listan är klar")
    with page.expect_download() as fetched:
        follow(page, "Hämta som Excel")
    with fetched.value.path().open("rb") as file:
        assert load_workbook(file).worksheets[0]["D2"].value == 65_000
    page.get_by_label("Betalningsdatum", exact=True).fill("21/8 2017")
    press(page, "Registrera listan som betald", "Inget återstår att betala")
    begin(owner, "Rekvirera upp till 35 000 kr")

    begin(clerk, "Granska lägesrapporten")
    press(page, "^Godkänn", "godkänd")
    clock.stop("2018-02-01T10:00")
    send_report(db_session, director, found, {STAFF: 40_000 * KR, RENT: 20_000 * KR}, accept=True)
    db_session.commit()
    begin(clerk, "Slutreglera")
    page.get_by_label("Förbundets gironummer").fill("6706600")
    look()
    press(page, "skicka återkravet", "5 000 kr ska betalas tillbaka")
    look()
