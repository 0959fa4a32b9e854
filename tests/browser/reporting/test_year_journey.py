"""A year in chromium, by the roles that do it: from an empty budget to a signed årsredovisning."""

import re

import pytest
from playwright.sync_api import expect

from tests.browser import acts
from tests.browser.meetings.test_chain import extract_docx_text
from tests.factories.year_documents import SCAN, sie

pytestmark = pytest.mark.thorough(reason="a long journey in the browser")

PLAN, REPORT = "Verksamhetsplan och budget 2017", "Årsredovisning 2017"


def test_a_year_goes_from_an_empty_budget_to_a_signed_annual_report(open_house, clock):
    house = open_house(acts.load_association_only)
    clock.stop("2016-11-01T09:00")
    helena = house.visitor("helena")
    write_budget(helena)
    start_document(helena, PLAN)
    write_missing_sections(helena)
    lock_document(helena, PLAN)
    adopt_at_meeting(house, helena, clock, PLAN, "2016-11-18")
    helena.goto("/budget/2017", "Budget 2017")
    helena.expect_text(re.compile("Fastställd"))

    clock.stop("2018-02-20T09:00")
    helena.log_in_by_request("helena")
    import_books(helena)
    start_document(helena, REPORT)
    write_section_with_placeholder(helena)
    write_missing_sections(helena)
    lock_document(helena, REPORT)
    adopt_at_meeting(house, helena, clock, REPORT, "2018-03-16")
    clock.move(minutes=5)
    the_board_signs(house, helena)

    with helena.page.expect_download() as download:
        helena.page.get_by_role("link", name="Hämta som Word").click()
    report_text = " ".join(extract_docx_text(download.value.path().read_bytes()).split())
    for expected in (
        "Resultatet blev 100 000 kr",
        "950 000",  # what was typed in the budget
        "Fastställd av styrelsen",
        "Skrev under 2018-03-16 digitalt",
        "Skrev under 2018-03-16 på papper",
    ):
        assert expected in report_text


def write_budget(helena):
    helena.goto("/budget/2017", "Budget 2017")
    helena.press("Påbörja budgeten för 2017")
    if "Ändra budgeten" not in helena.page.title():
        helena.link("Ändra beloppen", "Ändra budgeten för 2017")
    helena.fill("Driftbidrag från staten 2017", "1 000 000")
    helena.fill("Lokalhyra 2017", "950000")
    helena.press("Spara budgeten", "Budget 2017")


def import_books(helena):
    helena.place("Ekonomi", "Bokföring", "Bokföring")
    file = {"name": "2017.se", "mimeType": "text/plain", "buffer": sie(2017)}
    helena.field("Fil från den som bokför").set_input_files(file)
    helena.press("Läs in filen", "Är det här förbundets bokföring")
    helena.press("Ja, gå vidare", "vart hör de?")
    helena.press("Spara kopplingen")
    helena.press("Använd bokföringen", "Bokföring")


def open_document(helena, title):
    helena.menu("Verksamhetsår")
    helena.link("Årets dokument", "Årets dokument")
    helena.link(title, title)


def start_document(helena, title):
    open_document(helena, title)
    helena.press("Skapa utkast", title)


def write_section_with_placeholder(helena):
    helena.link(re.compile("^Händelser av väsentlig"), "Händelser av väsentlig betydelse")
    text = helena.field("Text")
    text.fill("Resultatet blev , som {{budgeten}} sade.")
    helena.expect_text("Fältet {{budgeten}} finns inte.")
    text.fill("Resultatet blev .")
    text.press("ArrowLeft")
    helena.field("Tal ur tabellerna").select_option("{{resultat}}")
    helena.page.get_by_role("button", name="Sätt in").click()
    expect(text).to_have_text("Resultatet blev {{resultat}}.")
    helena.press("Spara och visa")
    helena.expect_text(re.compile(r"Resultatet blev 100\s000\skr\."))
    helena.page.get_by_role("link", name=REPORT, exact=True).click()
    helena.wait_for_page(REPORT)


def write_missing_sections(helena):
    title = helena.page.get_by_role("heading", level=1).inner_text()
    while helena.page.get_by_role("link", name="Skriv: ").count():
        helena.link("Skriv: ")
        helena.fill("Text", "Så var det under {{ar}}.")
        helena.press(re.compile("^Markera som klart"))
        if helena.page.get_by_role("heading", level=1).inner_text() != title:  # the last section leads back by itself
            helena.page.get_by_role("link", name=title, exact=True).click()
            helena.wait_for_page(title)


def lock_document(helena, title):
    helena.link("Granska och lås", "Granska och lås")
    helena.press("Lås dokumentet", title)
    helena.expect_text("Låst förslag")


def adopt_at_meeting(house, helena, clock, title, day):
    """Plan a meeting, put the document on its agenda, hold it and have the minutes attested."""
    helena.menu("Möten", "Möten")
    helena.link("Planera sammanträde", "Planera sammanträde")
    for label, text in {"Datum": day, "Börjar": "9", "Slutar": "12", "Plats": "Kansliet"}.items():
        helena.fill(label, text)
    helena.press("Planera sammanträdet", "Dagordning")
    open_document(helena, title)
    helena.link("Lägg på dagordningen", "Lägg på dagordningen")
    helena.press("Lägg på dagordningen", title)
    helena.link("Gå till sammanträdet", "Styrelsen")
    helena.link("Granska och skicka kallelsen", "Granska kallelsen")
    helena.press(re.compile(r"^Skicka kallelsen till \d+ personer$"))
    clock.stop(f"{day}T09:00")
    hold_meeting(helena, day)
    clock.stop(f"{day}T13:00")
    close_meeting(helena)
    helena.goto(f"/sammantraden/{day}/efter", "Efter mötet")
    helena.link("Lås protokollet", "Lås protokollet")
    helena.answer_required()
    helena.press(re.compile("^Lås protokollet och numrera"), "Justering av protokollet")
    for signer in (house.visitor("ingrid"), house.visitor("karin"), helena):
        signer.goto(f"/sammantraden/{day}/justering", "Justering av protokollet")
        signer.confirm()
        signer.press(re.compile("^Justera protokollet §"))


def hold_meeting(helena, day):
    helena.log_in_by_request("helena")
    helena.goto(f"/sammantraden/{day}", "Styrelsen")
    helena.link("Öppna sammanträdet", "Öppna sammanträdet")
    helena.press("Öppna sammanträdet", "Protokoll")
    helena.link("Gäster, distans och tjänstgöring", "Närvaro")
    helena.link("Ändra uppdrag och tider", "Uppdrag och tider")
    helena.choose("Karin Wallmark")
    helena.fill("Justeringens plats", "kansliet")
    helena.fill("Justeringens dag", day)
    helena.fill("Justeringens tid", "13:00")
    helena.press("Spara uppdrag och tider", "Närvaro")
    helena.link("Skriv protokollet", "Protokoll")
    helena.press("Besluta enligt förslagen")


def close_meeting(helena):
    helena.link("Avsluta sammanträdet", "Avsluta sammanträdet")
    helena.fill("Sammanträdet avslutas kl.", "11:30")
    helena.press("Avsluta sammanträdet", "Protokoll")


def the_board_signs(house, helena):
    ingrid = house.visitor("ingrid", width=320)
    ingrid.link("Läs och underteckna", "Underteckna årsredovisning 2017")
    ingrid.expect_text("Ingrid Sandahl, ordförande")
    ingrid.confirm()
    ingrid.press("Underteckna", REPORT)
    open_document(helena, REPORT)
    helena.link("Registrera underskrifter på papper", "Registrera underskrifter på papper")
    for box in helena.page.get_by_role("checkbox").all():
        box.check()
    helena.fill("Datum för den sista underskriften", "2018-03-16")
    scan = {"name": SCAN.filename, "mimeType": "application/pdf", "buffer": SCAN.content}
    helena.field("Skannad undertecknad sida").set_input_files(scan)
    helena.press("Registrera underskrifterna", REPORT)
    helena.expect_text("Nu är årsredovisningen undertecknad")
