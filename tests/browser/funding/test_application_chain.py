"""The whole life of an application in chromium, through the six roles involved."""

import io
import re
from datetime import date

import pytest
from docx import Document
from playwright.sync_api import expect
from sqlalchemy import select
from sqlalchemy.orm import Session

from app.devtools.seed_applications import SeedInitiative, build_answers
from app.devtools.seed_files import one_page_pdf
from app.funding.applications.domain.call_form import TailoredForm, find_section
from app.kernel.mail.outbox import OutboxMessage
from tests.browser import acts, agenda
from tests.browser.filling import fill_form

pytestmark = pytest.mark.thorough(reason="a long journey in the browser")

NAME = "Stegen vidare"
SEED = SeedInitiative(
    NAME,
    "Norrlands folkhögskola",
    "894701-8480",
    "Skellefteå",
    date(2017, 5, 1),
    date(2018, 12, 31),
    ((2017, 180_000), (2018, 300_000)),
    "Unga vuxna får en egen väg till arbete eller studier.",
    "Allt fler unga vuxna varken arbetar eller studerar.",
    "Unga vuxna 18–29 år.",
    form="association",
    ages=(18, 29),
)
MEETING = "Styrelsen fredag 24 februari 2017"
DAY = "2017-02-24"
GRANTED = {"2017": {"Personal": 120_000}, "2018": {"Personal": 200_000}}
WHOLE = "Tillstyrker(?! delvis)"
LETTER = "Styrelsen har beslutat att delvis bevilja er ansökan."


@pytest.mark.parametrize("scripts", [True, False], ids=["with scripts", "without scripts"])
def test_an_application_goes_from_a_draft_by_two_to_an_initiative(app, open_house, clock, scripts):
    house = open_house(acts.load_association_only, scripts=scripts)
    clock.stop("2017-01-09T09:00")
    helena = house.visitor("helena")
    open_a_call(helena)
    the_public_reads_the_call(house)
    plan_a_meeting(helena)
    fatima = house.visitor("fatima")
    write_draft(fatima)
    a_colleague_writes_too(app, house, fatima)
    submit(fatima)
    clock.stop("2017-01-12T09:00")
    ask_for_completion(helena)
    send_completion(fatima)
    register(helena)
    give_to_the_group(helena)
    clock.stop("2017-01-20T09:00")
    submit_group_opinions(house)
    clock.stop("2017-01-25T15:00")
    take_position(helena)
    clock.stop("2017-02-10T09:00")
    propose_and_place(helena)
    clock.stop("2017-02-16T13:00")
    send_summons(helena)
    the_board_reads(house)
    expect_applicant_status(fatima, "Väntar på beslut")
    clock.stop("2017-02-24T08:55")
    open_meeting(helena)
    record_decision(helena)
    clock.stop("2017-02-24T14:40")
    close_and_lock(helena)
    expect_applicant_status(fatima, "Väntar på beslut")
    clock.stop("2017-03-02T10:00")
    attest(house, helena)
    expect_applicant_status(fatima, LETTER.removesuffix("."))
    send_decision_letter(helena)
    sign_agreement(helena)
    the_initiative_exists(helena)
    the_public_reads(house)


def open_application(visitor):
    """Open the application from the list."""
    visitor.menu("Ansökningar", "nsökningar")
    visitor.link(NAME, NAME)


def choose_radio_by_prefix(visitor, prefix):
    """Check the radio button whose label starts with ``prefix``."""
    visitor.page.get_by_role("radio", name=re.compile(rf"^{prefix}")).check()


def open_a_call(helena):
    helena.goto("/ansokningar/utlysningar", "Utlysningar")
    helena.link(re.compile("Skapa en utlysning"), "Skapa en utlysning")
    helena.fill("Rubrik", "Medel för insatser 2017")
    helena.fill("Ändamål", "Insatser som ger samordnat stöd till arbete och studier.")
    helena.fill("Första ansökningsdag", "2017-01-09")
    helena.fill("Sista ansökningsdag", "2017-01-31")
    helena.press("Spara utlysningen", "Medel för insatser 2017")
    helena.press("Publicera utlysningen", "Medel för insatser 2017")


def the_public_reads_the_call(house):
    anyone = house.visitor()
    anyone.goto("/sok-medel", "")
    anyone.link("Medel för insatser 2017", "Medel för insatser 2017")
    anyone.expect_text("Insatser som ger samordnat stöd till arbete och studier.")


def plan_a_meeting(helena):
    helena.menu("Möten", "Möten")
    helena.link("Planera sammanträde", "Planera sammanträde")
    helena.fill("Datum", DAY)
    helena.fill("Börjar", "09:00")
    helena.fill("Slutar", "15:00")
    helena.fill("Plats", "Kansliet")
    helena.press("Planera sammanträdet", "Dagordning")


def write_draft(fatima):
    fatima.menu("Ansökningar", "Mina ansökningar")
    fatima.link("Påbörja ansökan", "Påbörja ansökan")
    fatima.choose("Ny insats")
    fatima.press("Påbörja ansökan", "")
    first = find_section(TailoredForm(1), "organisation")
    if fatima.page.get_by_role("heading", level=1).inner_text() != first.title:
        fatima.link(first.title, first.title)
    fill_form(fatima, build_answers(SEED))


def find_invitation(app):
    with app.app_context(), Session(app.extensions["engine"]) as session:
        bodies = "\n".join(session.scalars(select(OutboxMessage.body)))
    return re.search(r"/svara/medverka/\S+", bodies)[0]


def a_colleague_writes_too(app, house, fatima):
    """Maj works for the region; she writes a page, and may not speak for the region later."""
    open_application(fatima)
    fatima.link("Visa eller bjud in medarbetare", "Medarbetare")
    fatima.fill("Förnamn", "Maj")
    if fatima.scripted:  # the button of another form warns once of what it would leave behind
        fatima.page.get_by_role("button", name="Spara", exact=True).click()
        fatima.expect_text("Du har skrivit något på sidan som inte är sparat.")
    fatima.fill("Efternamn", "Wikner")
    fatima.fill("E-postadress", "maj@klubba.example")
    fatima.choose("Skriver")
    fatima.press("Skicka inbjudan", "Medarbetare")
    maj = house.visitor("maj")
    maj.goto(find_invitation(app), "Inbjudan till en ansökan")
    maj.press("Tacka ja", "")
    open_application(maj)
    maj.link("Efter insatsen", "Efter insatsen")
    maj.fill("Implementering", "Regionen tar över samtalsgrupperna när insatsen slutar.")
    maj.press("Spara och fortsätt")


def submit(fatima):
    open_application(fatima)
    fatima.link(re.compile("^Kontrollera"), "Kontrollera ansökan")
    fatima.expect_text("Inget saknas. Ansökan går att skicka in.")
    fatima.link("Läs igenom ansökan", "")
    fatima.page.go_back()
    fatima.link("Granska och skicka in", "Skicka in ansökan")
    fatima.choose("Jag har läst igenom ansökan och får skicka in den för organisationen")
    fatima.press("Skicka in ansökan", "")
    fatima.expect_text(re.compile("diarienummer"))


def ask_for_completion(helena):
    helena.log_in_by_request("helena")
    open_application(helena)
    helena.link("Begär komplettering", "Begär komplettering")
    helena.fill("Svar senast", "2017-01-18")
    helena.page.get_by_text("Uppföljning", exact=True).first.click()
    helena.page.locator("running-text").get_by_role("textbox").first.fill("Beskriv vem som gör utvärderingen.")
    helena.press(re.compile("^Skicka begäran"), "")
    helena.expect_text("Beskriv vem som gör utvärderingen.")


def send_completion(fatima):
    fatima.log_in_by_request("fatima")
    open_application(fatima)
    fatima.expect_text("Behöver kompletteras")
    fatima.link(re.compile("[Kk]omplettera"), "Komplettera ansökan")
    fatima.link("Uppföljning", "Uppföljning")
    fatima.fill("Uppföljning och utvärdering", "En extern utvärderare följer insatsen från start.")
    fatima.press(re.compile("^Spara$"), "Uppföljning")
    open_application(fatima)
    fatima.link(re.compile("[Kk]omplettera"), "Komplettera ansökan")
    fatima.press("Skicka kompletteringen", "")


def register(helena):
    open_application(helena)
    helena.link("Granska kompletteringen", "")
    helena.expect_text("En extern utvärderare följer insatsen från start.")
    open_application(helena)
    helena.press("Markera som komplett", NAME)


def give_to_the_group(helena):
    helena.link("Lämna till beredning", "Lämna till beredning")
    choose_radio_by_prefix(helena, r"Lokala samverkansgruppen")
    helena.fill("Gruppens möte", "2017-01-25")
    helena.fill("Yttranden senast", "2017-01-23")
    helena.press("Be gruppen bereda ansökan", "onsdag 25 januari")


def submit_group_opinions(house):
    submit_opinion(house, "lena", WHOLE)
    submit_opinion(house, "mikael", "Tillstyrker delvis", ore="320 000")
    submit_opinion(house, "cecilia", WHOLE)
    submit_opinion(house, "hakan", "Tillstyrker delvis", ore="320 000")
    recuse(house)


def open_opinion_form(house, key):
    member = house.visitor(key)
    member.goto("/ansokningar/yttranden", "Att yttra sig om")
    member.link(NAME, NAME)
    return member


def submit_opinion(house, key, stance, ore=""):
    member = open_opinion_form(house, key)
    member.expect_text("Vad de andra har svarat visas när ert yttrande är skickat.")
    choose_radio_by_prefix(member, stance)
    if ore:
        member.fill("Belopp som ni tillstyrker", ore)
    member.fill("Skäl", "Behovet är väl beskrivet och delas av flera parter.")
    member.press("Läs igenom och skicka", "Läs igenom yttrandet")
    member.press(re.compile("^Skicka yttrandet"), "")
    expect(member.page.get_by_text("Vad de andra har svarat visas")).to_have_count(0)


def recuse(house):
    maj = open_opinion_form(house, "maj")
    maj.expect_text("Kan det finnas jäv?")
    expect(maj.page.locator(".for-recusal")).to_be_hidden()
    choose_radio_by_prefix(maj, "Vi anmäler jäv")
    expect(maj.page.locator(".for-recusal")).to_be_visible()
    choose_radio_by_prefix(maj, "Företräder sökanden")
    maj.fill("Skäl", "Jag har skrivit på ansökan.")
    maj.press("Läs igenom och skicka", "Läs igenom yttrandet")
    maj.press(re.compile("^Anmäl jäv"), "")


def take_position(helena):
    helena.log_in_by_request("helena")
    open_application(helena)
    helena.link("Skriv gruppens ställningstagande", "onsdag 25 januari")
    helena.fill(f"Belopp 2017, {NAME}", "120 000")
    helena.fill(f"Belopp 2018, {NAME}", "200 000")
    helena.page.get_by_role("textbox", name=f"Skäl, {NAME}").fill("Lokalkostnaden bör rymmas hos sökanden.")
    helena.press("Spara mötet")
    helena.expect_text(re.compile(r"bevilja 320\s000\skr och avslå resten"))


def propose_and_place(helena):
    helena.log_in_by_request("helena")
    open_application(helena)
    helena.link("Skriv förslag till beslut", "Förslag till beslut")
    choose_radio_by_prefix(helena, "Bevilja delvis")
    fill_granted_amounts(helena)
    helena.press("Spara förslaget", "")
    open_application(helena)
    helena.link("Lägg på dagordningen", f"Lägg {NAME} på dagordningen")
    helena.page.get_by_role("radio").first.check()
    helena.press("Lägg på dagordningen", "")
    helena.goto(f"/sammantraden/{DAY}/dagordning", "Dagordning")
    assert any(NAME in heading for heading in agenda.list_headings(helena))


def fill_granted_amounts(helena):
    """Fill in the granted amount per line and year, and clear the other fields."""
    boxes = helena.page.get_by_role("table", name="Belopp per år").get_by_role("textbox")
    for number in range(boxes.count()):
        boxes.nth(number).fill("")
    for year, lines in GRANTED.items():
        for line, kronor in lines.items():
            helena.page.get_by_label(f"{line} {year}", exact=True).fill(str(kronor))


def send_summons(helena):
    helena.log_in_by_request("helena")
    helena.goto(f"/sammantraden/{DAY}", MEETING)
    helena.link("Granska och skicka kallelsen", "Granska kallelsen")
    helena.expect_text(re.compile("Norrlands folkhögskola"))
    helena.press(re.compile(r"^Skicka kallelsen till \d+ personer$"))


def the_board_reads(house):
    karin = house.visitor("karin", width=820)
    karin.goto(f"/sammantraden/{DAY}", MEETING)
    open_application(karin)
    karin.expect_text("Norrlands folkhögskola")


def expect_applicant_status(fatima, pattern):
    fatima.log_in_by_request("fatima")
    open_application(fatima)
    fatima.expect_text(re.compile(pattern))


def open_meeting(helena):
    helena.log_in_by_request("helena")
    helena.goto(f"/sammantraden/{DAY}", MEETING)
    helena.link("Öppna sammanträdet", "Öppna sammanträdet")
    helena.press("Öppna sammanträdet", "Protokoll")
    with helena.turning():
        helena.select("Justerare", "Karin Wallmark")
        if not helena.scripted:
            helena.page.get_by_role("button", name="Spara justeraren").click()


def record_decision(helena):
    """Enter the board's decision and check that the paragraph shows it."""
    helena.open_paragraph(NAME)
    helena.fill("Villkor", "Insatsen redovisar två gånger om året.")
    helena.press(re.compile("^Spara$"))
    expect(helena.page.locator("[data-part=decision]")).to_contain_text(
        re.compile("Norrlands folkhögskola.*320.*två gånger om året", re.DOTALL)
    )
    accept_all_proposals(helena)


def accept_all_proposals(helena):
    helena.goto(f"/sammantraden/{DAY}/protokoll/skriv", "Protokoll")
    helena.press("Besluta enligt förslagen")


def close_and_lock(helena):
    helena.link("Avsluta sammanträdet", "Avsluta sammanträdet")
    helena.fill("Sammanträdet avslutas kl.", "14:35")
    helena.press("Avsluta sammanträdet", "Protokoll")
    helena.goto(f"/sammantraden/{DAY}/efter", "Efter mötet")
    helena.link("Lås protokollet", "Lås protokollet")
    helena.answer_required()
    helena.press(re.compile("^Lås protokollet och numrera"), "Justering av protokollet")


def attest(house, helena):
    for key in ("ingrid", "karin"):
        sign(house.visitor(key), "Protokoll från den")
    helena.log_in_by_request("helena")
    sign(helena, "Efter mötet")
    helena.goto(f"/sammantraden/{DAY}/justering", "Justering av protokollet")
    helena.expect_text("Alla har justerat protokollet")


def sign(signer, next_page):
    signer.goto(f"/sammantraden/{DAY}/justering", "Justering av protokollet")
    signer.confirm()
    signer.press(re.compile("^Justera protokollet §"), next_page)


def send_decision_letter(helena):
    open_application(helena)
    helena.expect_text("Delvis beviljad")
    helena.link("Skriv beslutsmeddelandet", "Beslutsmeddelande om")
    helena.expect_text(LETTER)
    with helena.page.expect_download() as download:
        helena.page.get_by_role("link", name="Hämta som Word").click()
    assert LETTER in extract_docx_text(download.value.path().read_bytes())
    helena.press(re.compile("^Skicka till"), "Beslutsmeddelande om")


def sign_agreement(helena):
    helena.link("Skriv överenskommelsen", "Överenskommelse om")
    if not helena.page.get_by_label("Undertecknar för insatsägaren").count():
        helena.link("Ändra vem som undertecknar", "Överenskommelse om")
    helena.fill("Undertecknar för insatsägaren", "Birger Norlander, rektor")
    helena.fill("Undertecknar för förbundet", "Ingrid Sandahl, ordförande")
    helena.press("Spara överenskommelsen", "Överenskommelse om")
    expect(helena.page.get_by_role("button", name="Skicka för underskrift")).to_have_count(0)
    helena.press("Varje år i förskott", "Överenskommelse om")
    helena.press("15 januari och 15 augusti", "Överenskommelse om")
    helena.press("Skicka för underskrift", "Överenskommelse om")
    helena.link("Registrera underskriften", "Registrera underskriften")
    helena.fill("Undertecknad den", "2017-03-02")
    helena.choose("Undertecknad på papper")
    helena.page.locator("input[type=file]").set_input_files(
        {"name": "overenskommelse.pdf", "mimeType": "application/pdf", "buffer": one_page_pdf("Överenskommelse")}
    )
    helena.press("Registrera underskriften", "")


def the_initiative_exists(helena):
    helena.menu("Ansökningar")
    helena.link(NAME, NAME)
    helena.expect_text(re.compile("320"))


def the_public_reads(house):
    anyone = house.visitor()
    anyone.goto("/beviljade-insatser", "Insatser")
    anyone.expect_text(NAME)
    anyone.expect_text(re.compile("320"))


def extract_docx_text(docx):
    body = Document(io.BytesIO(docx)).element.body
    return " ".join(node.text or "" for node in body.iter() if node.tag.endswith("}t"))
