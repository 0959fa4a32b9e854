"""An office imports its own files, and the number of clicks that takes."""

import re
import shutil

import docx
import pytest
from playwright.sync_api import expect

from tests.browser import acts
from tests.browser.association.test_set_up import PASSWORD, load_nothing, log_in
from tests.factories import moving, people
from tests.factories.moving import DATA

pytestmark = pytest.mark.thorough(reason="a long journey in the browser")

ADDRESS = "tuva@bjorkadalen.example"
REVIEW, SAVED = "Granska importen", "Importen är sparad"


def count_clicks(visitor) -> list[None]:
    """Return a list that grows with each press of the mouse; fields are reached by Tab."""
    clicks: list[None] = []
    visitor.context.expose_function("clicked", lambda: clicks.append(None))
    visitor.context.add_init_script("addEventListener('pointerdown', () => clicked(), true)")
    return clicks


def choose_files(visitor, label, *paths):
    with visitor.page.expect_file_chooser() as file_chooser:
        visitor.field(label).click()
    file_chooser.value.set_files(paths)


def drop_path(visitor, path):
    """Drop a folder on the page, as from the desktop."""
    cdp_session = visitor.context.new_cdp_session(visitor.page)
    drag_data = {"items": [], "files": [str(path)], "dragOperationsMask": 1}
    for step in ("dragEnter", "dragOver", "drop"):
        cdp_session.send("Input.dispatchDragEvent", {"type": step, "x": 300, "y": 300, "data": drag_data})


@pytest.fixture
def folder(tmp_path):
    """The office's folder: the board, two minutes, the register, and what else lies there."""
    (tmp_path / "Protokoll").mkdir()
    shutil.copy(moving.BOARD_LIST, tmp_path)
    shutil.copy(DATA / "3-diarium" / "Diarium 2025.xlsx", tmp_path)
    shutil.copy(DATA / "2-tidigare-protokoll" / "Protokoll 2025-02-14.docx", tmp_path / "Protokoll")
    later = docx.Document(tmp_path / "Protokoll" / "Protokoll 2025-02-14.docx")
    for run in (run for paragraph in later.paragraphs for run in paragraph.runs):
        text = re.sub(r"§\s(\d)\b", lambda match: f"§ {int(match[1]) + 7}", run.text)
        run.text = text.replace("2025-02-", "2025-05-")
    later.save(tmp_path / "Protokoll" / "Protokoll 2025-05-14.docx")
    (tmp_path / "Protokoll" / "~$Protokoll.docx").write_bytes(b"\x00")
    (tmp_path / "Protokoll" / "Budget.xls").write_bytes(b"\xd0\xcf\x11\xe0\xa1\xb1\x1a\xe1")
    return tmp_path


def test_office_imports_its_files_and_sends_its_first_summons(open_house, clock, folder):
    clock.stop("2025-11-03T09:00")
    tuva = open_house(load_nothing).visitor()
    clicks = count_clicks(tuva)

    set_up_association(tuva)
    import_folder(tuva, folder)
    tuva.goto("/forbundet/nummer")
    tuva.expect_text("Nästa blir § 57")
    tuva.expect_text("Nästa blir 2025-14")
    upload_letterhead(tuva)
    send_first_summons(tuva)

    assert 10 < len(clicks) <= 30  # six say what the three sorts of files are, and two confirm the minutes


def set_up_association(tuva):
    tuva.goto("/", "Kom igång med Klubba")
    tuva.link("Börja", "Förbundet")
    tuva.fill("Förbundets namn", "Samordningsförbundet Björkådalen")
    tuva.fill("Organisationsnummer", "222000-0000")
    tuva.fill("Ort", "Björkå")
    tuva.press("Spara och fortsätt", "Medlemmarna")
    tuva.fill("Region", "Region Norrmark")
    tuva.fill("Kommuner", "Björkå kommun\nTallviks kommun")
    tuva.press("Spara och fortsätt", "Styrelsen")
    tuva.fill("Styrelsens nästa § i år", "57")
    tuva.press("Spara och fortsätt", "Delar som används")
    tuva.press("Spara och fortsätt", "Ditt konto")
    tuva.fill("Förnamn", "Tuva")
    tuva.fill("Efternamn", "Lindelöf")
    tuva.fill("E-postadress", ADDRESS)
    tuva.press("Spara och fortsätt", "Kontrollera dina svar")
    tuva.fill("Välj ett lösenord", PASSWORD)
    tuva.fill("Samma lösenord en gång till", PASSWORD)
    tuva.press("Skapa förbundet", acts.OVERVIEW)


def import_folder(tuva, folder):
    tuva.link("Importera", "Importera")
    drop_path(tuva, folder / "Protokoll")
    tuva.expect_text("Välj vad du vill importera")  # the dropped files wait for it
    tuva.page.get_by_role("radio", name="Tidigare protokoll").check()
    tuva.press("Förhandsgranska", REVIEW)
    for kind, name in (("Personer", moving.BOARD_LIST.name), ("Diarium", "Diarium 2025.xlsx")):
        tuva.press("Lägg till fler filer")
        tuva.page.get_by_role("radio", name=kind).check()
        with tuva.turning(REVIEW):
            drop_path(tuva, folder / name)
    tuva.expect_text("Budget.xls är i ett format som inte kan läsas här")
    tuva.page.locator(".import-row", has_text="Åkerblad, Ann-Sofi | Ordf.").get_by_text("Rätta", exact=True).click()
    tuva.expect_text("Åkerblad, Ann-Sofi | Ordf.")
    for confirmation in tuva.page.get_by_label("Organ, datum och paragrafer stämmer").all():
        confirmation.check()
    tuva.press("Spara allt", SAVED)
    results = tuva.page.locator("td[data-label=Resultat]")
    expect(results).to_contain_text(["9 nya.", "5 nya.", "1 ny.", "1 ny."])
    expect(results.get_by_role("link", name="Ångra")).to_have_count(4)
    tuva.link("Bjud in alla", "Bjud in alla")
    tuva.press("Bjud in de markerade", "Lämna länkarna vidare")
    expect(tuva.page.get_by_label("Länk till")).to_have_count(9)


def upload_letterhead(tuva):
    tuva.menu("Översikt", acts.OVERVIEW)
    tuva.link("Ladda upp logotyp och brevmall", "Logotyp och brevmall")
    choose_files(tuva, "Brevmall", DATA / "7-brevmall" / "Brevmall.docx")
    tuva.press("Ladda upp och visa", "Logotyp och brevmall")
    tuva.expect_text("Brevmall.docx")


def send_first_summons(tuva):
    tuva.menu("Översikt", acts.OVERVIEW)
    tuva.link("Planera det första sammanträdet", "Planera sammanträde")
    tuva.fill("Datum", "2025-11-28")
    tuva.fill("Börjar", "9")
    tuva.fill("Slutar", "12")
    tuva.fill("Plats", "Kansliet")
    tuva.press("Planera sammanträdet", "28 november")
    tuva.link(re.compile("^Kallelse$"), "Granska kallelsen")
    tuva.press(re.compile(r"^Skicka kallelsen till \d+ personer$"))
    tuva.expect_text("Kallelsen är registrerad i diariet.")


def load_association_with_seven_members(session):
    moving.new_association(session, password=PASSWORD)
    for name in ("Forsby kommun", "Älvby kommun"):
        people.create_member(session, name)


def test_fourteen_people_are_typed_in_at_most_thirty_clicks(open_house, clock):
    clock.stop("2025-11-03T09:00")
    tuva = open_house(load_association_with_seven_members).visitor()
    clicks = count_clicks(tuva)
    tuva.goto("/logga-in")
    log_in(tuva, ADDRESS)

    tuva.link("en i taget", "Lägg till en person")
    for number in range(14):
        expect(tuva.field("Förnamn")).to_be_focused()
        for text in ("Åsa", f"Ek {number}", f"asa{number}@bjorka.example"):
            tuva.page.keyboard.insert_text(text)
            tuva.page.keyboard.press("Tab")
        if role := {6: "Ordförande", 4: "Vice ordförande"}.get(number):
            tuva.choose(role)
        tuva.press("Spara och avsluta" if number == 13 else "Spara och lägg till nästa")

    expect(tuva.page.get_by_role("row")).to_have_count(1 + 14)
    expect(tuva.page.get_by_role("row", name="Ek 13")).to_contain_text(re.compile(r"Älvby kommun\s*7"))
    assert 14 < len(clicks) <= 30


@pytest.mark.parametrize("scripts", [True, False], ids=["with scripts", "without scripts"])
def test_imported_list_is_corrected_saved_and_undone(open_house, clock, tmp_path, scripts):
    clock.stop("2025-11-03T09:00")
    tuva = open_house(load_association_with_seven_members, scripts=scripts).visitor()
    tuva.goto("/logga-in")
    log_in(tuva, ADDRESS)
    (tmp_path / "fler.txt").write_text("Bo Alm, ersättare 1, AF, bo@af.example, från 2025-01-01")

    tuva.place("Förbundet", "Inställningar")
    tuva.link("Importera")
    tuva.page.get_by_role("radio", name="Personer").check()
    choose_files(tuva, "Filer", tmp_path / "fler.txt")
    tuva.fill("Eller klistra in", "Namn\tRoll\tPart\tFrån\nAnna Karin Ek\tKassör\tFK\t2025-01-01")
    tuva.press("Förhandsgranska", REVIEW)
    anna = tuva.page.get_by_role("group", name="Anna Karin Ek")
    tuva.page.get_by_label("Kassör", exact=True).select_option("Ledamot")
    anna.get_by_label("Efternamn").fill("Ek")
    anna.get_by_text("Rätta", exact=True).click()
    anna.get_by_label("Telefon").fill("0701740611")
    anna.get_by_label("Förnamn").fill("Anna Karin")
    with tuva.turning(REVIEW):  # Enter shows the corrections, and saves nothing
        anna.get_by_label("Förnamn").press("Enter")
    tuva.press("Spara allt", SAVED)
    tuva.link("Personer och uppdrag", "Personer")
    tuva.expect_text("Ek, Anna Karin")

    tuva.page.go_back()
    tuva.link("Ångra importen", "Ångra importen?")
    tuva.press("Ångra importen", "Importera")
    tuva.expect_text("Ångrad")
