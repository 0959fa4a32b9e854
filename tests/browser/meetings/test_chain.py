"""The whole chain in chromium, by the roles that do it: an empty agenda to a posted notice."""

import io
import re

import pytest
from docx import Document
from playwright.sync_api import expect

from app.devtools.seed_files import one_page_pdf
from tests.browser import acts, agenda
from tests.factories import seed_summons

pytestmark = pytest.mark.thorough(reason="a long journey in the browser")

DAY = "2017-02-24"
MEETING = "Styrelsen fredag 24 februari 2017"
OWN = [item for item in seed_summons.ITEMS if not item.fixed]
SUS = "SUS-stödjare för Norrland"
SUS_DECISION = (
    "ställa sig bakom förslaget om fem SUS-stödjare för landets samordningsförbund",
    "uppdra till förbundschefen att lämna regionens gemensamma svar senast den 28 februari",
)
CONFERENCE = "Nationell konferens i Malmö"


@pytest.mark.parametrize("scripts", [True, False], ids=["with scripts", "without scripts"])
def test_a_meeting_goes_from_an_empty_agenda_to_a_posted_notice(open_house, clock, scripts):
    house = open_house(acts.load_association_only, scripts=scripts)
    clock.stop("2017-02-13T09:00")
    helena = house.visitor("helena")
    open_cases(helena)
    plan_meeting(helena)
    write_agenda(helena)
    clock.stop("2017-02-16T13:00")
    send_summons(helena)
    a_member_reads_the_summons(house)
    clock.stop("2017-02-24T08:55")
    open_meeting_and_record_attendance(helena)
    write_minutes(helena, scripts=scripts)
    resolve_edit_conflict(house, helena)
    clock.stop("2017-02-24T14:40")
    close_meeting(helena)
    clock.stop("2017-02-27T10:00")
    lock_minutes(helena)
    clock.stop("2017-03-02T10:00")
    attest(house, helena)
    record_member_postings(helena)
    the_public_reads_the_notice(house)
    take_extract(helena)


def open_cases(helena):
    helena.menu("Diarium", "Ärenden")
    for heading, counterpart in (
        ("Ansökan om medfinansiering, Vägen vidare", "Medlefors folkhögskola"),
        (SUS, "Försäkringskassan"),
    ):
        helena.link("Skapa ärende", "Skapa ärende")
        helena.fill("Ärendemening", heading)
        helena.fill("Avsändare eller mottagare", counterpart)
        helena.press("Skapa ärendet", heading)
        helena.menu("Diarium", "Ärenden")


def plan_meeting(helena):
    helena.menu("Möten", "Möten")
    helena.link("Planera sammanträde", "Planera sammanträde")
    helena.fill("Datum", DAY)
    helena.fill("Börjar", "09:00")
    helena.fill("Slutar", "15:00")
    helena.fill("Plats", seed_summons.PLACE)
    helena.fill("Upplysningar", seed_summons.DETAILS)
    helena.press("Planera sammanträdet", "Dagordning")
    helena.expect_text("De fasta ärendena finns på dagordningen.")


def write_agenda(helena):
    for item in (OWN[1], OWN[0], *OWN[2:]):  # in the wrong order, to be moved
        agenda.add_heading(helena, item.heading)
    agenda.open_item(helena, OWN[0].heading)
    agenda.open_more(helena)
    agenda.press(helena, "Flytta upp")
    for item in seed_summons.ITEMS:
        if item.background or not item.fixed:
            write_item(helena, item)
    helena.goto(f"/sammantraden/{DAY}/dagordning", "Dagordning")
    assert agenda.list_headings(helena) == [item.heading for item in seed_summons.ITEMS]


def write_item(helena, item):
    agenda.open_item(helena, item.heading)
    helena.fill("Bakgrund", item.background)
    if item.fixed:
        acts.fill_clauses(helena, item.clauses)
    elif item.kind is seed_summons.ItemKind.DECISION:
        acts.fill_clauses(helena, [*item.clauses, "stryks igen"])
        helena.page.get_by_role("textbox", name=f"Att-sats {len(item.clauses) + 1}").focus()
        acts.remove_clause(helena, len(item.clauses) + 1)
    else:  # what only informs has no proposal
        helena.select("Ärendetyp", "Information")
    if item.presenter or item.counterpart:
        agenda.open_more(helena)
        helena.fill("Föredragande", item.presenter)
    if item.counterpart:
        helena.select("Ärende i diariet", item.case)
    if item.papers:
        agenda.attach(helena, {f"{paper.title}.pdf": one_page_pdf(paper.title) for paper in item.papers})
        expect(helena.page.locator(".entry-open a.file")).to_contain_text([paper.title for paper in item.papers])
    else:
        agenda.save(helena)


def send_summons(helena):
    helena.log_in_by_request("helena")
    helena.menu("Möten", "Möten")
    helena.link("Styrelsen 2017-02-24", MEETING)
    helena.link("Granska och skicka kallelsen", "Granska kallelsen")
    helena.expect_text(SUS)
    helena.press(re.compile(r"^Skicka kallelsen till \d+ personer$"))
    helena.goto(f"/sammantraden/{DAY}/kallelse", "Kallelsen")
    helena.expect_text(re.compile("Skickad av Helena Rosvall"))


def a_member_reads_the_summons(house):
    karin = house.visitor("karin")
    karin.menu("Möten", "Möten")
    karin.link("Styrelsen 2017-02-24", MEETING)
    karin.link("Läs handlingarna", "Handlingar")
    karin.expect_text(SUS)


def open_meeting_and_record_attendance(helena):
    helena.log_in_by_request("helena")
    helena.goto(f"/sammantraden/{DAY}", MEETING)
    helena.link("Öppna sammanträdet", "Öppna sammanträdet")
    helena.press("Öppna sammanträdet", "Protokoll")
    helena.link("Gäster, distans och tjänstgöring", "Närvaro")
    mark_attendance(helena, "Anneli Nyhlén", present=False)
    mark_attendance(helena, "Rolf Hedqvist", present=True)
    helena.page.get_by_label("Rolf Hedqvist tjänstgör för").select_option(label="Anneli Nyhlén")
    helena.press("Spara närvaron", "Närvaro")
    helena.link("Lägg till närvaroändring för Östen Forsmark", "Närvaroändringar för Östen Forsmark")
    helena.choose("Kom före paragrafen")
    helena.select("Paragraf", OWN[1].heading)
    helena.fill("Klockslag", "09:40")
    helena.press("Lägg till närvaroändringen", "Närvaroändringar för Östen Forsmark")
    helena.link("Till närvaron", "Närvaro")
    helena.link("Ändra uppdrag och tider", "Uppdrag och tider")
    helena.choose("Karin Wallmark")
    helena.fill("Justeringens plats", "kansliet")
    helena.fill("Justeringens dag", "2017-03-02")
    helena.fill("Justeringens tid", "10:00")
    helena.press("Spara uppdrag och tider", "Närvaro")
    helena.expect_text("Karin Wallmark")


def mark_attendance(helena, name, *, present):
    box = helena.page.get_by_label(f"Närvarande: {name}")
    box.set_checked(present)


def write_minutes(helena, *, scripts):
    helena.link("Skriv protokollet", "Protokoll")
    helena.open_paragraph(SUS)
    decide(helena, scripts=scripts)
    helena.press(re.compile("^Klar, gå till"))
    helena.press("Besluta enligt förslagen")
    add_other_question(helena)


def decide(helena, *, scripts):
    acts.fill_clauses(helena, SUS_DECISION)
    helena.fill("Expedieras till", "Försäkringskassan")
    if scripts:
        expect(helena.page.locator("[data-save-state]")).to_have_text(acts.SAVED)


def add_other_question(helena):
    helena.page.get_by_label("Rubrik för en ny paragraf").fill(CONFERENCE)
    helena.page.get_by_label("Vad den nya paragrafen gäller").select_option(label="Information")
    places = helena.page.get_by_label("Placering")
    places.select_option(index=places.locator("option").count() - 1)  # under Övriga frågor
    helena.press("Lägg till paragrafen", "Protokoll")
    acts.fill_clauses(helena, ["anteckna informationen till protokollet"])
    helena.press("Spara")
    helena.open_paragraph("Godkännande av dagordning")
    helena.press("Skriv in tilläggen i beslutet")
    expect(helena.page.get_by_role("textbox", name="Att-sats 1", exact=True)).to_have_value(re.compile(CONFERENCE))


def resolve_edit_conflict(house, helena):
    """Helena and Jonas save the same §; she sees both texts, and nothing is lost."""
    jonas = house.visitor("jonas")
    for visitor in (jonas, helena):
        visitor.goto(f"/sammantraden/{DAY}/protokoll/skriv", "Protokoll")
        visitor.open_paragraph("Informationsärenden")
    jonas.fill("Anteckningar efter beslutet", "Frågan om webbplatsen tas upp igen i maj.")
    jonas.press("Spara")
    if house.scripts:  # autosave leads to the page that shows both texts
        with helena.turning("Någon annan har ändrat samma text"):
            helena.fill("Anteckningar efter beslutet", "Styrelsen tackar för informationen.")
    else:
        helena.fill("Anteckningar efter beslutet", "Styrelsen tackar för informationen.")
        helena.press("Spara", "Någon annan har ändrat samma text")
    helena.expect_text("Frågan om webbplatsen tas upp igen i maj.")
    own_text_field = helena.page.get_by_label("Din text")
    expect(own_text_field).to_have_text("Styrelsen tackar för informationen.")
    own_text_field.fill("Styrelsen tackar för informationen. Frågan om webbplatsen tas upp igen i maj.")
    helena.press("Spara min text", "Protokoll")
    helena.open_paragraph("Informationsärenden")
    expect(helena.field("Anteckningar efter beslutet")).to_have_text(
        "Styrelsen tackar för informationen. Frågan om webbplatsen tas upp igen i maj."
    )


def close_meeting(helena):
    helena.link("Avsluta sammanträdet", "Avsluta sammanträdet")
    helena.fill("Sammanträdet avslutas kl.", "14:35")
    helena.press("Avsluta sammanträdet", "Protokoll")


def lock_minutes(helena):
    helena.log_in_by_request("helena")
    helena.goto(f"/sammantraden/{DAY}/efter", "Efter mötet")
    helena.link("Lås protokollet", "Lås protokollet")
    helena.answer_required()
    helena.press(re.compile("^Lås protokollet och numrera"), "Justering av protokollet")
    helena.expect_text("§§ 1–14")


def attest(house, helena):
    for key in ("ingrid", "karin"):
        signer = house.visitor(key)
        signer.link("Läs och justera", "Justering av protokollet")
        sign(signer, "Protokoll från den 24 februari 2017")
    helena.log_in_by_request("helena")
    helena.link("Läs och justera", "Justering av protokollet")
    sign(helena, "Efter mötet")
    helena.goto(f"/sammantraden/{DAY}/justering", "Justering av protokollet")
    helena.expect_text("Alla har justerat protokollet")


def sign(signer, next_page):
    signer.confirm()
    signer.press(re.compile("^Justera protokollet §"), next_page)


def record_member_postings(helena):
    """The digital board has the notice already; the office records those of the three members."""
    helena.goto(f"/sammantraden/{DAY}", MEETING)
    helena.expect_text(re.compile("^Anslaget är inte registrerat på"))
    helena.link("Anslå och expediera", "Efter mötet")
    helena.press("Registrera bara anslaget", "Efter mötet")
    helena.link("Läs beviset om anslag", "Bevis om anslag")
    helena.goto(f"/sammantraden/{DAY}", MEETING)
    helena.link("Visa anslaget", "Efter mötet")


def the_public_reads_the_notice(house):
    anyone = house.visitor()
    anyone.goto("/", "Samordningsförbundet Skellefteälven")
    anyone.link("Till anslagstavlan", "Anslagstavla")
    anyone.expect_text("Styrelsens protokoll den 24 februari 2017 är justerat")
    anyone.expect_text("23 mars 2017")
    anyone.link("Så får du läsa protokollet", "Styrelsens protokoll den 24 februari 2017")


def take_extract(helena):
    helena.goto(f"/sammantraden/{DAY}/efter", "Efter mötet")
    helena.link(re.compile("^Protokollsutdrag"), "Protokollsutdrag")
    helena.choose(f"§ 10 {SUS}")
    helena.press("Skapa protokollsutdrag", "Protokollsutdrag")
    with helena.page.expect_download() as download:
        helena.page.get_by_role("link", name=re.compile(r"\.docx")).click()
    extract_text = extract_docx_text(download.value.path().read_bytes())
    assert SUS in extract_text
    assert "bevilja Medlefors" not in extract_text
    for clause in SUS_DECISION:
        assert clause in extract_text
    helena.place("Möten", "Beslut", "Beslutsförteckning")
    helena.expect_text(re.compile("ställa sig bakom förslaget"))


def extract_docx_text(docx):
    body = Document(io.BytesIO(docx)).element.body
    return " ".join(run.text for run in body.xpath(".//w:r[w:t]"))  # with the hyphens that keep a date on one line
