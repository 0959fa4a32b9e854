"""A short form in chromium: set up by the office, read by anybody, answered by an applicant."""

import re
from urllib.parse import urlsplit

import docx
import pytest
from playwright.sync_api import expect

from app.devtools.seed_applications import VAGEN_VIDARE
from app.funding.applications.domain.call_form import FormPreset, build_preset_form, list_sections
from tests.browser import acts
from tests.browser.filling import fill_page
from tests.browser.test_pasting import PASTE

pytestmark = pytest.mark.thorough(reason="a long journey in the browser")

CALL, QUESTION = "Snabba medel 2017", "Vem tipsade er?"
# The figures and the layout of a real ESF application.
SHEET = """Resurser i projektet\tBelopp
Kostnader socialfonden\t11 578 010 kr
Summa kostnader\t11 578 010 kr
Avgår kontant medfinansiering\t2 100 000 kr
ESF-stöd\t9 478 010 kr
ESF-stöd\t66,54 %
Kostnader\t
Kostnader socialfonden (Analys- och planeringsfas)\t629 843 kr
Personal\t495 516 kr
Externa  tjänster\t25 000 kr
Resor och logi\t15 000 kr
Ungas mobilitet\t0 kr
Utrustning och materiel\t20 000 kr
Indirekta kostnader\t74 327 kr
Intäkter\t0 kr
Kostnader socialfonden (Genomförandefas)\t10 948 167 kr
Personal\t6 684 580 kr
Externa  tjänster\t990 000 kr
Resor och logi\t1 055 000 kr
Ungas mobilitet\t0 kr
Utrustning och materiel\t1 215 900 kr
Indirekta kostnader\t1 002 687 kr
Intäkter\t0 kr
Kostnader regionalfondskaraktär\t0 kr
Personal\t0 kr
Offentlig medfinansiering\t
Offentligt finansierad ersättning till deltagare\t2 665 724 kr
Deltagarersättning\t2 665 724 kr
"""


def test_an_applicant_answers_a_short_form(open_house, clock, tmp_path):
    house = open_house(acts.load_association_only, scripts=True)
    clock.stop("2017-01-09T09:00")
    helena = house.visitor("helena")
    publish_short_form_call(helena)
    file = fill_word_form(house.visitor(), tmp_path / "blankett.docx")

    fatima = house.visitor("fatima")
    fatima.goto("/ansokningar/ny", "Påbörja ansökan")
    fatima.choose("Ny insats")
    fatima.press("Påbörja ansökan")
    draft = fatima.page.url
    fatima.link("Läs in en ifylld blankett", "Läs in en ifylld blankett")
    fatima.field("Ifylld blankett").set_input_files(file)
    fatima.press("Läs in svaren")
    expect(fatima.page.get_by_text("Organisation: Organisationsnummer.")).to_be_visible()
    fatima.press("Spara ändringarna")
    fatima.goto(f"{urlsplit(draft).path}/del/organisation", "Organisation")
    answers = {**VAGEN_VIDARE, "initiative": VAGEN_VIDARE["initiative"] | {"ends_on": "2017-12-31"}}
    for page in list_sections(build_preset_form(FormPreset.SHORT))[:-1]:
        fill_page(fatima, page, answers[page.key])
        fatima.press("Spara och fortsätt")
    expect(fatima.field(QUESTION)).to_have_value("En kollega")
    fatima.press("Spara och fortsätt", "Budget")
    paste_the_budget(fatima)

    fatima.goto(f"{draft}/kontroll", "Kontrollera ansökan")
    fatima.link("Granska och skicka in", "Skicka in ansökan")
    fatima.choose("Jag har läst igenom ansökan och får skicka in den för organisationen")
    fatima.press("Skicka in ansökan")
    fatima.expect_text(re.compile("diarienummer"))
    helena.goto(draft, "Vägen vidare")
    for words in ("En kollega", "Genomförandefas", "Utrustning och material"):
        expect(helena.page.get_by_role("article", name="Ansökan")).to_contain_text(words)


def publish_short_form_call(helena):
    helena.goto("/ansokningar/utlysningar/ny", "Skapa en utlysning")
    helena.fill("Rubrik", CALL)
    helena.fill("Ändamål", "Att pröva något nytt tillsammans.")
    helena.page.get_by_role("radio", name="Kort formulär").check()
    helena.press("Spara utlysningen", CALL)
    helena.link("Ändra frågorna", "Frågorna i utlysningen")
    helena.link("Fler frågor", "Frågorna under Fler frågor")
    helena.fill("Fråga", QUESTION)
    helena.press("Spara frågorna", "Frågorna i utlysningen")
    helena.link("Till utlysningen", CALL)
    helena.press("Publicera utlysningen", CALL)


def fill_word_form(anyone, file):
    anyone.goto("/sok-medel")
    anyone.link(CALL, CALL)
    anyone.link("Läs alla frågor och hämta blanketten", "Frågorna i ansökan")
    anyone.expect_text(QUESTION)
    with anyone.page.expect_download() as download:
        anyone.page.get_by_role("link", name="Hämta blanketten som Word").click()
    document = docx.Document(download.value.path())
    rows = [row.cells for table in document.tables for row in table.rows]
    boxes = {cells[0].paragraphs[0].text: cells[-1] for cells in rows}
    boxes[QUESTION].text, boxes["Organisationsnummer"].text = "En kollega", "kommer senare"
    document.save(file)
    return file


def paste_the_budget(fatima):
    page = fatima.page
    page.locator("#costs-0-text").evaluate(PASTE, ["", SHEET])
    fatima.expect_text("Lägg till en period och klistra in igen.")
    fatima.press("Lägg till en period", "Budget")
    page.locator("#costs-0-text").evaluate(PASTE, ["", SHEET])
    fatima.expect_text(re.compile(r"5 rader är inklistrade.*är inte med: .*Deltagarersättning"))
    expect(page.locator("[data-sum^=column]")).to_have_text(["629 843 kr", "10 948 167 kr"])
    page.locator("#applied-0-ore").fill("11 578 010")
    fatima.expect_text("Kostnader och finansiering stämmer överens.")
    fatima.press("Spara och räkna om", "Budget")
    fatima.expect_text("Delen Budget är sparad.")
