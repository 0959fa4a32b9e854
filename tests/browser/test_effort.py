"""What the main job costs a new association in clicks and page loads."""

import io
import re
from contextlib import closing
from datetime import date

import docx
import pytest
from playwright.sync_api import expect

from app.association.accounts.domain.second_factors import compute_totp_counter
from app.association.accounts.services import authentication
from app.devtools.seed_files import one_page_pdf
from app.kernel.core.actor import Role
from tests.browser import acts, agenda
from tests.browser.association.test_set_up import PASSWORD, load_nothing, log_in
from tests.browser.counting import Counter, Installation
from tests.factories.inbox import create_inbox_message
from tests.factories.meetings import create_meeting
from tests.factories.people import create_world
from tests.support.emails import build_eml

pytestmark = pytest.mark.thorough(reason="it counts clicks along a journey")

KOMMUN, REGION = "Älvsta kommun", "Region Västerbotten"
FK, AF = "Försäkringskassan", "Arbetsförmedlingen"
BOARD = (
    ("Bengt Alvik", "Ordförande", KOMMUN),
    ("Annika Ekdal", "Vice ordförande", FK),
    ("Kjell Asp", "Ledamot", REGION),
    ("Sara Holm", "Ledamot", AF),
)
SUBSTITUTES = (
    ("Ulf Berg", "Ersättare", KOMMUN),
    ("Eva Dahl", "Ersättare", FK),
    ("Per Falk", "Ersättare", REGION),
    ("Moa Gran", "Ersättare", AF),
)
GROUP = (("Lars Lövgren", KOMMUN), ("Malin Lind", AF), ("Cecilia Nyman", FK), ("Olof Sjö", REGION))
GROUP_NAME = "Utvecklingsgruppen"
DIRECTOR, APPLICANT, INITIATIVE = "Maja Ekhult", "Anna Norén", "Steget vidare"
REPORT = f"Rapport från {GROUP_NAME}"
ITEMS = {  # with the six standing items, the group's report and the application there are 13
    "Årsredovisning 2026": ("Årsredovisning.pdf", "Styrkort.pdf"),
    "Kompetensutvecklingsplan": ("Plan.pdf",),
    "Avtal om tjänsteköp": (),
    "Regionalt stöd": (),
    "Sammanträdestider": (),
}
EMAILED = ("Språkbron", "Ung kraft")
SECOND_AGENDA = """1. Ekonomisk uppföljning
att godkänna uppföljningen
2. Ansökan om medfinansiering, Språkbron
att bevilja 150 000 kr
3. Ansökan om medfinansiering, Ung kraft
att bevilja 150 000 kr
4. Internkontrollplan
att anta planen
5. Planeringsdag
att hålla en planeringsdag i september"""
TYPED_PROPOSALS = """1. Ansökan om medfinansiering, Språkbron
Älvsta folkhögskola söker medel till Språkbron.
att bevilja Älvsta folkhögskola 90 000 kr
2. Ansökan om medfinansiering, Ung kraft
att avslå ansökan eftersom målgruppen ligger utanför förbundets uppdrag"""
DROP = """(target, bytes) => {
  const dataTransfer = new DataTransfer();
  dataTransfer.items.add(new File([new Uint8Array(bytes)], "Ansökan.eml"));
  target.dispatchEvent(new PointerEvent("pointerdown", {bubbles: true}));  // a drop counts as a click
  target.dispatchEvent(new DragEvent("drop", {dataTransfer, bubbles: true, cancelable: true}));
}"""


def build_email_address(name):
    domain_label = name.lower().replace(" ", "-").replace("ö", "o").replace("é", "e")
    return f"post@{domain_label}.example"


def build_people_docx(board, group=()):
    document = docx.Document()
    for heading, column_names, people in (
        ("Styrelsen", ("Namn", "Uppdrag", "Utsedd av"), board),
        (GROUP_NAME, ("Namn", "Organisation"), group),
    ):
        if people:
            document.add_heading(heading)
            table = document.add_table(0, len(column_names) + 1)
            for row in ((*column_names, "E-post"), *((*person, build_email_address(person[0])) for person in people)):
                for cell, text in zip(table.add_row().cells, row, strict=True):
                    cell.text = text
    content = io.BytesIO()
    document.save(content)
    return content.getvalue()


def test_the_whole_chain_from_an_empty_installation(chromium, tmp_path, record_property):
    klubba = Installation(tmp_path)
    house = acts.House(chromium, klubba.address, lambda _page: None, scripts=True)
    director = house.visitor()
    counter = Counter(director)
    with closing(house):
        with klubba.running("2027-02-10T09:00+01:00"):
            set_up_association(director)
            counter.end_stage("set-up")
            import_people(director, counter, BOARD + SUBSTITUTES, GROUP)
            counter.end_stage("people")
            open_call(director)
            counter.end_stage("call")
            submit_application(house.visitor(), klubba)
            ask_for_opinions(director)
            counter.end_stage("opinions")
            for name, _ in GROUP[:3]:
                assert give_opinion(house.visitor(), klubba, name).clicks <= 2  # and the e-mail's
            hold_group_meeting(director)
            counter.end_stage("group's meeting")
            director.link("Planera styrelsens sammanträde")
            plan_meeting(director)
            write_agenda(director, counter)
            send_summons(director)
            summons = counter.end_stage("summons")
        with klubba.running("2027-02-24T12:10+01:00"):
            director.goto("/logga-in")
            log_in(director, build_email_address(DIRECTOR))
            counter.end_stage("login")
            write_minutes(director)
            lock_minutes(director)
            minutes = counter.end_stage("minutes")
            for name in ("Bengt Alvik", "Kjell Asp"):
                assert sign_from_email(house.visitor(), klubba, name).pages <= 4
            secret = sign(director, klubba)
            announce_and_send(director)
            after_lock = counter.end_stage("notices, letter and agreement")
            assert klubba.find_link(build_email_address(APPLICANT), "/ansokningar/1/overenskommelse/las")
            publish(director)
            counter.end_stage("publication")
            total = counter.total
        second = hold_second_meeting(director, counter, klubba, secret)

    report = counter.format_stages()
    print(report)  # noqa: T201 -- shown with -s, and when a limit fails
    record_property("effort", report)
    assert 13 < summons.clicks + minutes.clicks <= 40
    assert after_lock.clicks <= 10
    assert after_lock.pages <= 8  # with the first agreement's question on report dates
    assert total.clicks <= 75
    assert total.pages <= 70
    assert second <= 45


def load_emailed_application(session):
    create_meeting(session, create_world(session))
    create_inbox_message(session, build_application_email(EMAILED[0], 2017))


def test_an_emailed_application_reaches_the_group_or_the_agenda(open_house, enter, clock):
    director = open_house(load_emailed_application).visitor()
    enter(director.page, Role.DIRECTOR)
    counter = Counter(director)
    director.goto("/diarium/inkommet")
    director.link("Registrera som ansökan")
    fill_registration(director, EMAILED[0], 2017)
    director.press("Registrera och lämna till beredning")
    director.expect_text("Ansökan är under beredning.")
    assert counter.end_stage("to the group").clicks <= 3  # and the task that opens Inkommet

    director.menu("Ansökningar")
    with director.turning():
        counter.choose_file(director.field("Inkommen ansökan"), "Post.eml", build_application_email(EMAILED[1], 2017))
    fill_registration(director, EMAILED[1], 2017)
    director.press("Registrera och lägg på dagordningen")
    director.expect_text("Ansökan är på dagordningen")
    assert counter.end_stage("to the agenda").clicks <= 4


def load_planned_meeting(session):
    create_meeting(session, create_world(session), held_on=date(2017, 3, 24))


def test_two_emailed_applications_on_a_pasted_agenda_take_ten_clicks(open_house, enter, clock):
    director = open_house(load_planned_meeting).visitor()
    enter(director.page, Role.DIRECTOR)
    counter = Counter(director)
    director.goto("/sammantraden/2017-03-24/dagordning")
    add_items(director, TYPED_PROPOSALS.splitlines())
    counter.end_stage("paste")

    for name, decision, label, value in (
        (EMAILED[0], "Bevilja delvis", "Föreslaget belopp 2017", "90 000"),
        (EMAILED[1], "Avslå", "Skäl", "Målgruppen ligger utanför förbundets uppdrag."),
    ):
        with director.turning("Registrera en ansökan"):
            director.page.locator("[data-item]", has_text=name).get_by_role("link", name="Registrera ansökan").click()
        with director.turning():
            counter.choose_file(director.field("Inkommen ansökan"), "Post.eml", build_application_email(name, 2017))
        fill_registration(director, name, 2017)
        director.choose(decision)
        director.fill(label, value)
        director.press("Registrera och lägg på dagordningen", "Dagordning")

    assert counter.end_stage("two applications").clicks <= 10
    expect(director.page.locator("a.file", has_text="Beredningsunderlag")).to_have_count(2)
    expect(director.page.locator(".file-offer", has_text="Jämför")).to_have_count(0)


def test_a_small_association_holds_a_meeting(open_house, clock, record_property):
    clock.stop("2027-02-10T09:00")
    director = open_house(load_nothing).visitor()
    counter = Counter(director)
    set_up_association(director, without="Ansökningar och insatser")
    import_people(director, counter, BOARD)
    director.menu("Översikt")
    before = counter.total

    director.menu("Möten")
    director.link("Planera sammanträde")
    plan_meeting(director)
    add_items(director, list(ITEMS)[:3])
    for number in (5, 6, 7):
        with agenda.expect_agenda_update(director):
            director.page.get_by_label(f"Rubrik, ärende {number}").press("Enter")
        acts.fill_clauses(director, ["godkänna förslaget"])
    send_summons(director)
    summons = counter.total - before
    clock.stop("2027-02-25T09:00")
    director.goto("/logga-in")
    log_in(director, build_email_address(DIRECTOR))
    before = counter.total
    director.link("Skriv protokollet från sammanträdet")
    director.press("Påbörja protokollet", "Protokoll")
    choose_attester(director)
    director.press("Besluta enligt förslagen")
    lock_minutes(director)
    with director.page.expect_download():
        director.page.get_by_role("link", name="Hämta som Word").click()
    counter.choose_file(director.field("Skannad undertecknad sida"), "sida.pdf", one_page_pdf("1"))
    director.press("Registrera att alla har undertecknat", "Efter mötet")
    director.press("Registrera bara anslaget")
    minutes = counter.total - before

    director.expect_text("Klart: anslag.")
    record_property("effort", f"summons {summons}, minutes to notice {minutes}")
    assert 10 < summons.clicks + minutes.clicks <= 18


def choose_radio_by_prefix(visitor, prefix):
    visitor.page.get_by_role("radio", name=re.compile(f"^{prefix}")).first.check()


def choose_password(visitor, button):
    for field in visitor.page.locator("input[type=password]").all():
        field.fill(PASSWORD)
    visitor.press(button)


def fill_name_and_email(visitor, name):
    visitor.fill("Förnamn", name.split()[0])
    visitor.fill("Efternamn", name.split()[1])
    visitor.fill("E-postadress", build_email_address(name))


def set_up_association(director, without=""):
    director.goto("/")
    director.link("Börja")
    director.fill("Förbundets namn", "Samordningsförbundet Älvsta")
    director.fill("Organisationsnummer", "222000-0000")
    director.fill("Ort", "Älvsta")
    director.press("Spara och fortsätt")
    director.fill("Region", REGION)
    director.fill("Kommuner", KOMMUN)
    director.press("Spara och fortsätt")
    director.page.get_by_label("Förvaltningsrätt").fill("Förvaltningsrätten i Umeå")
    director.press("Spara och fortsätt")
    if without:
        director.page.get_by_label(without).uncheck()
    director.press("Spara och fortsätt")
    fill_name_and_email(director, DIRECTOR)
    director.press("Spara och fortsätt")
    choose_password(director, "Skapa förbundet")


def import_people(director, counter, board, group=()):
    director.link("Importera")
    director.page.get_by_role("radio", name="Personer och uppdrag").check()
    counter.choose_file(director.field("Filer"), "Personer.docx", build_people_docx(board, group))
    director.press("Förhandsgranska")
    director.press("Spara allt", "Importen är sparad")


def open_call(director):
    director.menu("Ansökningar")
    director.link("Skapa en utlysning")
    director.fill("Rubrik", "Medel 2027")
    director.fill("Ändamål", "Insatser som ger samordnat stöd.")
    choose_radio_by_prefix(director, "Ansökan som bilaga")
    director.press("Spara och publicera")


def submit_application(applicant, klubba):
    applicant.goto("/sok-medel")
    applicant.link("Medel 2027")
    applicant.link("Påbörja ansökan")
    fill_name_and_email(applicant, APPLICANT)
    applicant.press("Skicka länken")
    applicant.goto(klubba.find_link(build_email_address(APPLICANT), "/sok-medel/borja/"))
    applicant.press("Gå vidare")
    choose_password(applicant, "Spara lösenordet")
    applicant.link("Fortsätt skriva")
    applicant.fill("Organisationens namn", "Älvsta folkhögskola")
    applicant.press("Spara och fortsätt")
    applicant.page.get_by_role("button", name="Lägg till person").click()
    for row, role in enumerate(("Kontaktperson", "Behörig firmatecknare")):
        applicant.field(role).nth(row).check()
        applicant.field("Namn").nth(row).fill(APPLICANT)
        applicant.field("E-postadress").nth(row).fill(build_email_address(APPLICANT))
    applicant.press("Spara och fortsätt")
    applicant.fill("Insatsens namn", INITIATIVE)
    applicant.choose("Individinriktad")
    applicant.choose("Älvsta")
    applicant.fill("Startdatum", "2027-05-01")
    applicant.fill("Slutdatum", "2027-12-31")
    applicant.press("Spara och fortsätt")
    applicant.choose("Stödja samverkan mellan parterna")
    applicant.press("Spara och fortsätt")
    applicant.fill("År, rad 1", "2027")
    applicant.fill("Sökt belopp i kronor, rad 1", "600 000")
    applicant.press("Spara och fortsätt")
    file = {"name": "Ansökan.pdf", "mimeType": "application/pdf", "buffer": one_page_pdf("A")}
    applicant.field("Filer").set_input_files(file)
    applicant.press("Lägg till bilagan")
    applicant.link("Kontrollera hela ansökan")
    applicant.link("Granska och skicka in")
    applicant.choose("Jag har läst igenom ansökan och får skicka in den för organisationen")
    applicant.press("Skicka in ansökan")


def ask_for_opinions(director):
    director.menu("Översikt")
    director.link(f"Gå igenom ansökan {INITIATIVE}")
    director.press("Gå vidare till beredning")
    director.fill("Gruppens möte", "2027-02-10")
    director.press("Be gruppen bereda ansökan")


def give_opinion(member, klubba, name):
    counter = Counter(member)
    member.goto(klubba.find_link(build_email_address(name), "/svara/yttrande/"))
    choose_radio_by_prefix(member, "Tillstyrker")
    member.press("Skicka yttrandet")
    member.expect_text(f"Yttrandet om {INITIATIVE} är lämnat.")
    return counter.total


def hold_group_meeting(director):
    """One of the group is absent, and the others agree on an amount."""
    director.menu("Översikt")
    director.link(f"Skriv ställningstagandena från {GROUP_NAME}")
    director.expect_text("3 tillstyrker, 1 utan svar")
    director.fill(f"Belopp 2027, {INITIATIVE}", "600 000")
    director.page.locator("summary", has_text="Närvaro och plats").click()
    director.page.get_by_role("checkbox", name=GROUP[3][0]).uncheck()
    director.press("Skapa rapporten och förslaget")


def plan_meeting(director, day="2027-02-24"):
    director.fill("Datum", day)
    director.fill("Börjar", "9")
    director.fill("Slutar", "12")
    director.fill("Plats", "Kansliet")
    director.press("Planera sammanträdet", "Dagordning")


def add_items(director, headings):
    with agenda.expect_agenda_update(director):
        director.fill("Nytt ärende", "\n".join(headings))
        director.field("Nytt ärende").press("Enter")


def write_agenda(director, counter):
    add_items(director, ITEMS)
    for heading, files in ITEMS.items():
        agenda.open_item(director, heading)
        director.fill("Bakgrund", f"Kansliet redovisar {heading.lower()}.")
        acts.fill_clauses(director, ["godkänna förslaget"])
        for name in files:
            with agenda.expect_agenda_update(director):
                counter.choose_file(director.page.locator("#file"), name, one_page_pdf(name))
    director.press(re.compile(f"^Lägg till.*{REPORT}"))
    director.press(re.compile(f"^Lägg till.*{INITIATIVE}"))
    assert len(agenda.list_headings(director)) == 13
    expect(director.page.locator("a.file")).to_have_count(7)


def answer_questions(director):
    """Give the first answer to each question about something that Klubba has assumed."""
    questions = director.page.locator("[data-note][data-kind=assumed]")
    assert questions.count()
    while count := questions.count():
        with director.turning():
            questions.first.get_by_role("button").first.click()
        expect(questions).to_have_count(count - 1)


def send_summons(director):
    director.link("Skicka kallelsen", "Granska kallelsen")
    assert not director.page.locator("[data-note][data-kind=assumed]").count()
    director.press(re.compile(r"^Skicka kallelsen till \d+ personer$"))


def choose_attester(director):
    with director.turning():
        director.select("Justerare", "Kjell Asp")


def write_minutes(director):
    """A member is absent, a grant is lowered, and every other § is pressed by itself."""
    director.link("Öppna sammanträdet")
    director.press("Öppna sammanträdet", "Protokoll")
    for name in ("Sara Holm", "Moa Gran"):
        with director.turning():
            director.page.get_by_role("checkbox", name=name).click()
    director.expect_text("för Sara Holm")
    choose_attester(director)
    director.open_paragraph(INITIATIVE)
    director.fill("Belopp 2027", "500 000")
    director.press("Klar, gå till")
    director.fill("Bakgrund", "Förbundschefen berättar om årets konferens.")
    director.press("Klar, gå till")
    director.press(re.compile("^Klar$"))
    while (buttons := director.page.locator(".entry-questions button[name=do]")).count():
        with director.turning():
            buttons.first.click()
    director.expect_text("13 av 13 paragrafer klara")


def lock_minutes(director):
    director.link("Lås protokollet")
    answer_questions(director)
    director.press(re.compile("ås protokollet och numrera"), "Justering")


def sign(signer, klubba):
    signer.page.locator("summary", has_text="Använd en autentiseringsapp").click()
    secret = signer.page.locator(".secret-key code").inner_text().replace(" ", "")
    signer.fill(
        "Kod från autentiseringsappen", authentication.compute_totp_code(secret, compute_totp_counter(klubba.now()))
    )
    signer.press("Justera protokollet §§ 1–13", "reservkoder")
    return secret


def sign_from_email(signer, klubba, name):
    counter = Counter(signer)
    signer.goto(klubba.find_link(build_email_address(name), "/svara/konto/"))
    choose_password(signer, "Spara lösenordet")
    sign(signer, klubba)
    return counter.total


def announce_and_send(director):
    director.link("Jag har sparat koderna", "Efter mötet")
    director.press("Varje kvartal i efterskott", "Efter mötet")
    director.press("15 januari och 15 augusti", "Efter mötet")
    director.press("Det stämmer", "Efter mötet")
    director.press("Villkoren stämmer", "Efter mötet")
    director.press("Läs beslutsmeddelandet", "Efter mötet")
    director.expect_text(re.compile(r"med högst 500\s000\skr"))
    director.choose("Anslaget är uppsatt")
    director.press("Skicka och registrera det markerade")
    director.expect_text("Klart: anslag, beslutsmeddelande, överenskommelse och utskick av protokollet.")


def publish(director):
    director.link("Granska och publicera")
    director.press("Publicera protokollet")
    director.expect_text("Protokollet är publicerat, version 1.")


def build_application_email(name, year):
    files = {f"{name}.pdf": one_page_pdf(name)}
    return build_eml(f"Vi söker medel för {name}.", subject=name, date=f"1 Feb {year} 09:00 +0100", files=files)


def fill_registration(director, name, year):
    director.fill("Sökande", "Älvsta folkhögskola")
    director.fill("Behörig firmatecknare", "Rut Ek, rektor")
    director.fill("Insatsens namn", name)
    director.fill("Startdatum", f"{year}-06-01")
    director.fill("Slutdatum", f"{year}-12-31")
    expect(director.page.locator("[data-year]:visible")).to_have_count(1)
    director.fill(f"Sökt belopp {year}", "150 000")
    director.choose("Individinriktad")


def hold_second_meeting(director, counter, klubba, secret):
    """Return the clicks from planning to letters, with a pasted agenda and two e-mailed applications."""
    with klubba.running("2027-02-24T12:30+01:00"):
        summon_second_meeting(director)
        summons = counter.end_stage("second summons")
    with klubba.running("2027-03-24T12:10+01:00"):
        director.goto("/logga-in")
        director.fill("E-postadress", build_email_address(DIRECTOR))
        director.fill("Lösenord", PASSWORD)
        director.press("Logga in")
        code = authentication.compute_totp_code(secret, compute_totp_counter(klubba.now()))
        director.fill("Kod från autentiseringsappen, eller en reservkod", code)
        director.press("Logga in", acts.OVERVIEW)
        counter.end_stage("second login")
        finish_second_meeting(director, counter)
        return summons.clicks + counter.end_stage("second minutes and letters").clicks


def summon_second_meeting(director):
    director.menu("Möten")
    director.link("Planera sammanträde")
    plan_meeting(director, "2027-03-24")
    add_items(director, SECOND_AGENDA.splitlines())
    headings = agenda.list_headings(director)
    for name in EMAILED:
        with director.turning("Registrera en ansökan"):
            director.page.locator("[data-item]", has_text=name).evaluate(
                DROP, list(build_application_email(name, 2027))
            )
        fill_registration(director, name, 2027)
        director.select("Gruppens ställningstagande", "Tillstyrker")
        director.choose("Bevilja hela det sökta beloppet")
        director.press("Registrera och lägg på dagordningen", "Dagordning")
    assert agenda.list_headings(director) == headings
    expect(director.page.locator("a.file", has_text="Ansökan, ")).to_have_count(2)
    director.link("Skicka kallelsen", "Granska kallelsen")
    director.press(re.compile(r"^Skicka kallelsen till \d+ personer"))


def finish_second_meeting(director, counter):
    """Everything is decided as proposed, and the minutes are signed on paper."""
    director.link("Öppna sammanträdet")
    director.press("Öppna sammanträdet", "Protokoll")
    choose_attester(director)
    while (buttons := director.page.locator(".entry-questions button[name=do]")).count():
        with director.turning():
            buttons.first.click()
    lock_minutes(director)
    with director.page.expect_download():
        director.page.get_by_role("link", name="Hämta som Word").click()
    counter.choose_file(director.field("Skannad undertecknad sida"), "sida.pdf", one_page_pdf("1"))
    director.press("Registrera att alla har undertecknat", "Efter mötet")
    director.choose("Anslaget är uppsatt")
    director.press("Skicka och registrera det markerade")
    director.expect_text("Klart: anslag, beslutsmeddelanden, överenskommelser och utskick av protokollet.")
