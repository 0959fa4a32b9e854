"""Writing an application in chromium: rows, sums, autosave, two people, and without script."""

import io
from typing import Any

import pytest
from docx import Document
from playwright.sync_api import Page, expect
from sqlalchemy import select
from sqlalchemy.orm import Session

from app.association.accounts.models import Person, User
from app.devtools.seed_applications import VAGEN_VIDARE
from app.funding.applications import queries
from app.funding.applications.domain.access import WriterPart
from app.funding.applications.models import Application, Collaborator
from app.funding.applying.services import drafts
from app.kernel.core import clock
from app.kernel.core.actor import Role
from app.kernel.text.rich.rich_text import format_words
from tests.browser.acts import SAVED
from tests.browser.test_pasting import PASTE
from tests.support.browser import HEIGHT, WIDTHS
from tests.support.people import actor_of, make_association, make_seat, make_user

FULL, EMPTY = "/ansokningar/1", "/ansokningar/2"
PARTS = ("goals", "contacts", "initiative", "budget", "state_aid")
SAVE = "[data-autosave] .buttons button[value=save]"


def load_drafts_with_two_writers(session: Session) -> None:
    """Load Vägen vidare as a draft of two people, and an empty draft of the first."""
    make_association(session)
    writers = [_create_applicant(session, name) for name in ("Fatima", "Gunvor")]
    fatima = actor_of(session, writers[0])
    full = drafts.create_draft(session, actor=fatima)
    for key, content in VAGEN_VIDARE.items():
        drafts.save_section(session, actor=fatima, application_id=full.id, key=key, version=0, content=content)
    drafts.create_draft(session, actor=fatima)
    session.add(
        Collaborator(
            application_id=full.id,
            person_id=writers[1].person_id,
            part=WriterPart.WRITE,
            added_at=clock.now(),
            added_by="Fatima",
        )
    )


def _create_applicant(session: Session, name: str) -> User:
    user = make_user(session)
    user.person.given_name = name
    make_seat(session, user.person, Role.APPLICANT)
    return user


def get_user(app: Any, name: str) -> Any:
    """Return the user account of the writer with this given name."""
    with app.app_context(), Session(app.extensions["engine"]) as session:
        user = session.scalars(select(Person).where(Person.given_name == name)).one().user
        assert user is not None
        session.expunge_all()
        return user


def get_stored_answers(app: Any, application_id: int, key: str) -> Any:
    """Return the stored answers of one part."""
    with app.app_context(), Session(app.extensions["engine"]) as session:
        application = session.get_one(Application, application_id)
        return queries.get_answers(session, application.id).get(key)


@pytest.fixture
def writing(live_server: Any, open_page: Any, enter: Any, app: Any) -> Any:
    """``writing("Fatima", path)`` gives a page of a writer, with its scripts started."""
    address = live_server(load_drafts_with_two_writers)

    def open_as(name: str, path: str, **options: Any) -> Page:
        page: Page = open_page(address, **options)
        enter(page, get_user(app, name))
        page.goto(path)
        if options.get("javascript", True):
            expect(page.locator("html.js-ready")).to_be_attached()
        return page

    return open_as


def test_parts_of_every_sort_are_accessible_at_every_width(writing: Any, axe: Any) -> None:
    page = writing("Fatima", FULL)
    for part in (*(f"del/{key}" for key in PARTS), "bilagor"):
        page.goto(f"{FULL}/{part}")
        expect(page.locator("html.js-ready")).to_be_attached()
        for width in WIDTHS:
            page.set_viewport_size({"width": width, "height": HEIGHT})
            axe(page)


def test_rows_are_written_by_keyboard_alone_and_saved(writing: Any, app: Any) -> None:
    page = writing("Fatima", f"{EMPTY}/del/goals")
    page.locator("#goals-0-goal").fill("Fler i arbete")
    page.locator("#goals [data-add]").press("Enter")
    expect(page.locator("#goals-1-goal")).to_be_focused()
    page.keyboard.type("Bättre hälsa")
    page.keyboard.press("Alt+ArrowUp")
    expect(page.locator("#goals [data-announce]")).to_have_text("Flyttad upp. 2 rader.")
    expect(page.locator("[data-save-state]")).to_have_text(SAVED)
    assert [row["goal"] for row in get_stored_answers(app, 2, "goals")["goals"]] == ["Bättre hälsa", "Fler i arbete"]


def test_a_new_row_has_nothing_chosen(writing: Any) -> None:
    page = writing("Fatima", f"{FULL}/del/contacts")
    page.locator("#people [data-add]").click()
    row = page.locator("#people [data-row]").nth(3)
    expect(row.locator("input:checked")).to_have_count(0)
    row.get_by_label("Ekonomi").check()
    expect(page.locator("#people [data-row] input:checked")).to_have_count(4)


def test_the_budget_is_counted_while_it_is_written(writing: Any, app: Any, axe: Any) -> None:
    page = writing("Fatima", f"{FULL}/del/budget")
    agreement = page.locator("[data-balance-text]")
    expect(agreement).to_have_text("Kostnader och finansiering stämmer överens.")

    page.locator("#costs-0-amounts-0").fill("495 616,50")
    expect(agreement).to_contain_text("100,50\u00a0kr mindre än kostnaderna")
    expect(page.locator("[data-sum=row]").first).to_have_text("7\u00a0180\u00a0196,50\u00a0kr")
    expect(page.locator("[data-sum=column-0]")).to_have_text("629\u00a0943,50\u00a0kr")
    page.locator("#applied-0-ore").fill("150 100,50")
    expect(agreement).to_have_text("Kostnader och finansiering stämmer överens.")
    axe(page)

    page.locator("#costs [data-add]").click()
    page.locator("#costs-6-category").select_option("other")
    page.locator("#costs-6-amounts-1").fill("40")
    expect(agreement).to_contain_text("40\u00a0kr mindre")
    page.locator(SAVE).click()
    expect(page.locator(".notice").first).to_contain_text("Delen Budget är sparad.")
    expect(page.locator("[data-sum=costs]")).to_have_text("14\u00a0243\u00a0874,50\u00a0kr")
    assert get_stored_answers(app, 1, "budget")["costs"][6]["amounts"] == {"Genomförande": 4_000}

    page.set_viewport_size({"width": 390, "height": 750})  # iOS zooms in on a field with smaller text
    expect(page.locator(".budget-table .input").last).to_have_css("font-size", "16px")


def test_cells_from_a_spreadsheet_are_spread_over_the_rows(writing: Any, app: Any) -> None:
    page = writing("Fatima", f"{FULL}/del/budget")
    page.context.grant_permissions(["clipboard-read", "clipboard-write"])

    def paste(field: str, cells: str) -> None:
        page.evaluate("cells => navigator.clipboard.writeText(cells)", cells)
        page.locator(field).focus()
        page.keyboard.press("Control+v")

    page.locator("#costs [data-add]").click()
    paste(
        "#costs-6-text",
        "Kostnad\t\t2017\t2018\tSumma\r\nHandledare\t\t60 000\t600 000\t660 000\r\n"
        "Lokal\t\t-   kr\t1 500\t1 500\r\nSumma\t\t60 000\t601 500\t661 500\r\n",
    )
    expect(page.locator("#costs-6-text")).to_have_value("Handledare")
    expect(page.locator("#costs-7-text")).to_have_value("Lokal")
    expect(page.locator("#costs [data-row]")).to_have_count(8)
    paste_message = page.locator("#costs").get_by_text("2 rader är inklistrade.")
    expect(paste_message).to_have_text(
        "2 rader är inklistrade. Rubriker och summor är inte med, eftersom sidan har egna. "
        "Summor som inte är med: Summa (60 000; 601 500; 661 500)."
    )
    paste("#applied-0-year", "2017\t150 000\n2018\t60 000")
    expect(page.locator("#applied-1-ore")).to_have_value("60 000")
    paste("#applied-1-year", "2018\t60 000\t75 000")
    expect(page.locator("#applied")).to_contain_text("Ingen plats fanns för 75 000.")

    page.locator("#costs-6-category").select_option("staff")
    page.locator("#costs-7-category").select_option("other")
    page.locator("#costs-7-text").fill("Lokal\t i Boden")
    page.locator(SAVE).click()
    expect(page.locator(".notice").first).to_contain_text("Delen Budget är sparad.")
    costs = get_stored_answers(app, 1, "budget")["costs"]
    assert costs[6]["amounts"] == {"Analys och planering": 6_000_000, "Genomförande": 60_000_000}
    assert costs[7]["amounts"] == {"Genomförande": 150_000}


WHOLE_SHEET = """Budget för Vägen vidare\t\t\t\t
\tAntal\t2018\t2017\tTotalt
Personalkostnader\t\t\t\t
Handledare\t2\t300 000 kr\t250 000 kr\t550 000 kr
Summa personal\t\t300 000 kr\t250 000 kr\t550 000 kr
\t\t\t\t
"Lokal
i Boden"\t1\t-   kr\t40 000 kr\t40 000 kr
Övrigt totalt:\t\t-   kr\t40 000 kr\t40 000 kr
\t\t300 000 kr\t290 000 kr\t590 000 kr
"""


def test_a_whole_sheet_leaves_its_headings_parts_and_sums_behind(writing: Any) -> None:
    page = writing("Fatima", f"{FULL}/del/budget")
    page.context.grant_permissions(["clipboard-read", "clipboard-write"])

    def paste(field: str, cells: str) -> list[list[str]]:
        page.evaluate("cells => navigator.clipboard.writeText(cells)", cells)
        page.locator(field).focus()
        page.keyboard.press("Control+v")
        rows = page.locator(f"{field.partition('-')[0]} [data-row]").all()
        return [
            row.locator("select, input:not([type=hidden])").evaluate_all("all => all.map(i => i.value)") for row in rows
        ]

    for number, period in enumerate(("2017", "2018")):
        page.locator(f"#periods-{number}").fill(period)
    page.locator("#costs [data-add]").click()
    assert paste("#costs-6-text", WHOLE_SHEET)[6:] == [
        ["staff", "Handledare", "", "250 000 kr", "300 000 kr"],
        ["premises", "Lokal i Boden", "", "40 000 kr", ""],
    ]

    page.locator("#applied [data-add]").click()
    added = page.locator("#applied [data-row]").count() - 1
    column = paste(f"#applied-{added}-ore", "600\r\n450\r\n")
    assert [ore for _, ore in column[added:]] == ["600", "450"]


def test_unparsable_amount_is_never_reported_as_balanced(writing: Any) -> None:
    page = writing("Fatima", f"{FULL}/del/budget")
    page.locator("#costs-0-amounts-0").fill("1,5 mkr")
    expect(page.locator("[data-balance-text]")).to_contain_text("Kostnaderna är 15 248 218 kr")
    page.locator("#costs-0-amounts-0").fill("ca 1,5 miljoner")
    expect(page.locator("[data-balance-text]")).to_have_text("”ca 1,5 miljoner” är inte med i summorna än.")
    expect(page.locator("[data-budget-balance]")).to_have_attribute("data-balanced", "nej")


def test_two_people_in_one_part_lose_nothing(writing: Any, app: Any, axe: Any) -> None:
    fatima_page = writing("Fatima", f"{FULL}/del/need")
    gunvor_page = writing("Gunvor", f"{FULL}/del/need")
    gunvor_page.locator("#need").fill("Gunvors text")
    expect(gunvor_page.locator("[data-save-state]")).to_have_text(SAVED)

    fatima_page.locator("#analysis").fill("Fatimas analys")
    expect(fatima_page.locator("[data-save-state]")).to_have_text(SAVED)
    answers = get_stored_answers(app, 1, "need")
    assert (answers["need"], answers["analysis"]) == ("Gunvors text", "Fatimas analys")

    fatima_page.locator("#need").fill("Fatimas text")
    fatima_page.locator(SAVE).click()
    expect(fatima_page.locator("h1")).to_have_text("Någon annan har ändrat samma text")
    expect(fatima_page.locator(".side-text")).to_have_text("Gunvors text")
    axe(fatima_page)
    fatima_page.get_by_role("button", name="Spara min text").click()
    expect(fatima_page.locator("h1")).to_have_text("Behov och analys")
    assert get_stored_answers(app, 1, "need")["need"] == "Fatimas text"


def test_a_budget_is_written_without_script(writing: Any, app: Any) -> None:
    page = writing("Fatima", f"{EMPTY}/del/budget", javascript=False)
    page.locator("#periods-0").fill("2027")
    page.locator("#costs-0-category").select_option("staff")
    page.locator("#costs-0-amounts-0").fill("1 000")
    page.get_by_role("button", name="Lägg till en period").click()
    page.locator("#periods-1").fill("2028")
    page.locator("#costs-0-amounts-1").fill("2 000")
    page.get_by_role("button", name="Spara och räkna om").click()
    expect(page.locator("[data-sum=costs]")).to_have_text("3\u00a0000\u00a0kr")
    expect(page.locator("[data-balance-text]")).to_contain_text("3\u00a0000\u00a0kr mindre")
    assert get_stored_answers(app, 2, "budget")["periods"] == ["2027", "2028"]


def test_no_restore_prompt_for_text_already_saved(writing: Any) -> None:
    page = writing("Fatima", f"{EMPTY}/del/organisation")
    page.get_by_label("Organisationens namn").fill("Norsjo\u0308  kom\u00admun\u200b ")
    page.get_by_label("Organisationsnummer").fill("222000-1934")
    page.locator(SAVE).first.click()
    expect(page.get_by_role("heading", name="Det här behöver rättas")).to_be_visible()
    expect(page.locator("html.js-ready")).to_be_attached()
    expect(page.get_by_text("som inte hann sparas")).to_have_count(0)

    page.get_by_label("Organisationsnummer").fill("Org.nr 222000-1933")
    page.locator(SAVE).first.click()
    expect(page.get_by_text("är sparad")).to_be_visible()
    page.goto(f"{EMPTY}/del/organisation")
    expect(page.locator("html.js-ready")).to_be_attached()
    expect(page.get_by_label("Organisationsnummer")).to_have_value("222000-1933")
    expect(page.get_by_text("som inte hann sparas")).to_have_count(0)


def test_a_table_from_word_is_spread_over_a_list_of_rows(writing: Any, app: Any) -> None:
    page = writing("Fatima", f"{EMPTY}/del/activities")
    page.context.grant_permissions(["clipboard-read", "clipboard-write"])

    def paste(text: str) -> None:
        page.evaluate("text => navigator.clipboard.writeText(text)", text)
        page.locator("#plan-0-activity").focus()
        page.keyboard.press("Control+a")
        page.keyboard.press("Control+v")

    paste("•\tRekrytera\n•\tUtbilda")
    expect(page.locator("#plan [data-row]")).to_have_count(1)

    rows = ["Aktivitet\tFrån\tTill", "Rekrytera\t1 mars 2017\t30/4 2017"]
    paste("\n".join([*rows, "Utbilda\t2 maj 2017\t30 juni -17\n"]))
    expect(page.locator("#plan")).to_contain_text("2 rader är inklistrade.")
    expect(page.locator("#plan-1-activity")).to_have_value("Utbilda")
    page.locator(SAVE).first.click()
    expect(page.locator(".notice").first).to_contain_text("är sparad")
    assert get_stored_answers(app, 2, "activities")["plan"] == [
        {"activity": "Rekrytera", "starts_on": "2017-03-01", "ends_on": "2017-04-30"},
        {"activity": "Utbilda", "starts_on": "2017-05-02", "ends_on": "2017-06-30"},
    ]


def paste_table(page: Page, field: str, rows: list[list[str]], *, word: bool = False) -> list[list[str]]:
    """Paste a table as Word or Excel copies it, and return the field values of each row."""
    cells = ["".join(f"<td><p class=MsoNormal>{cell}</p></td>" for cell in row) for row in rows]
    html = f"<table class=MsoTableGrid>{''.join(f'<tr>{row}</tr>' for row in cells)}</table>"
    text = "\n".join("\t".join(row).replace("</p><p>", "\n") for row in rows)
    page.locator(f"#{field}").evaluate(PASTE, [html if word else "", text])
    in_rows = page.locator(f"#{field.partition('-')[0]} [data-row]")
    expect(in_rows).to_have_count(2)
    read_values_script = "all => all.map(i => i.value)"
    fields = "select, textarea, input:not([type=hidden], [type=radio]), input:checked"
    return [row.locator(fields).evaluate_all(read_values_script) for row in in_rows.all()]


def test_pasted_columns_without_headings_are_matched_by_content(writing: Any) -> None:
    page = writing("Fatima", f"{EMPTY}/del/risks")
    risks = [
        ["1", "Personal slutar", "Hög", "Medel (2)", "Vi har</p><p>vikarier"],
        ["2", "Få deltagare", "Låg", "Stor (3)", "Vi söker upp dem"],
    ]
    expected_rows = [["Personal slutar", "Vi har vikarier"], ["Få deltagare", "Vi söker upp dem"]]
    assert paste_table(page, "risks-0-risk", risks, word=True) == expected_rows
    paste_message = page.locator("#risks").get_by_text("Ingen plats fanns för")
    expect(paste_message).to_contain_text("Ingen plats fanns för Hög, Medel (2), Låg, Stor (3).")
    headed = [["Nr", "Händelse", "Risknivå", "Sannolikhet", "Förebyggande åtgärder"], *risks]
    assert paste_table(page, "risks-0-risk", headed, word=True) == expected_rows

    page.goto(f"{EMPTY}/del/parties")
    expect(page.locator("html.js-ready")).to_be_attached()
    parties = [["Kommun", "Norsjö kommun", "Lokaler"], ["Region", "Regionen", "En handledare"]]
    assert paste_table(page, "parties-0-name", parties) == [
        ["municipality", "Norsjö kommun", "Lokaler"],
        ["region", "Regionen", "En handledare"],
    ]


def test_costs_without_headings_keep_their_columns(writing: Any) -> None:
    page = writing("Fatima", f"{EMPTY}/del/budget")
    page.locator("#periods-0").fill("2027")
    with_kinds = [
        ["Personal", "Handledare", "80 %", "Norsjö kommun", "12", "50 000", "600 000"],
        ["Lokaler", "Hyra", "", "Förbundet", "4", "1 000", "4 000"],
    ]
    assert paste_table(page, "costs-0-text", with_kinds) == [
        ["staff", "Handledare, 80 %", "Norsjö kommun", "600 000"],
        ["premises", "Hyra", "Förbundet", "4 000"],
    ]
    expect(page.locator("#costs")).to_contain_text("Ingen plats fanns för 12, 50 000, 4, 1 000.")
    rows = paste_table(page, "costs-0-text", [["Lokalhyra", "20 000"], ["Fika", "1 500"]])
    assert [row[0] for row in rows] == ["premises", ""]


def test_costs_are_sorted_and_summed_as_people_write_them(writing: Any) -> None:
    page = writing("Fatima", f"{EMPTY}/del/budget")
    page.locator("#periods-0").fill("2027")
    rows = paste_table(page, "costs-0-text", [["Löner inkl. PO", "20 000:-"], ["Hyra", "1.500 kr"]])
    assert [row[0] for row in rows] == ["staff", "premises"]
    page.locator("#costs-1-amounts-0").fill("1,5 tkr")
    expect(page.locator("[data-sum=column-0]")).to_have_text("21 500 kr")
    page.locator("#applied-0-ore").press("Enter")
    expect(page.locator(".missing h2")).to_have_text("Det här saknas i delen")
    expect(page.locator("html.js-ready")).to_be_attached()
    page.locator("#costs-0-amounts-0").fill("1")
    expect(page.locator(".missing h2")).to_have_text("Det här saknades när sidan öppnades")


def test_a_budget_is_pasted_while_the_kind_of_cost_has_the_focus(writing: Any) -> None:
    page = writing("Fatima", f"{EMPTY}/del/budget")
    page.context.grant_permissions(["clipboard-read", "clipboard-write"])
    page.evaluate("cells => navigator.clipboard.writeText(cells)", "Deltagarersättning\t20 000")
    page.locator("#costs-0-category").focus()

    page.keyboard.press("Control+v")

    expect(page.locator("#costs-0-category")).to_have_value("participants")
    expect(page.locator("#costs-0-amounts-0")).to_have_value("20 000")


def test_a_numbered_list_pasted_after_a_table_is_not_part_of_it(writing: Any, app: Any, axe: Any) -> None:
    table = "Grupp\tKvinnor\tMän\nSkellefteå\t410\t520\nNorsjö\t31\t44"
    page = writing("Fatima", f"{EMPTY}/del/need")
    analysis = page.locator("running-text [contenteditable]#analysis")
    analysis.focus()

    analysis.evaluate(PASTE, ["", f"{table}\n1.\tKartläggning\n2.\tPraktik"])

    expect(page.get_by_text(SAVED)).to_be_visible()
    axe(page)
    first, *items = get_stored_answers(app, 2, "need")["analysis_blocks"]["blocks"]
    assert first == {"stycke": table, "tabell": {"rubrikrad": True}}
    assert [format_words([item]).split() for item in items] == [["1.", "Kartläggning"], ["2.", "Praktik"]]
    page.goto(f"{EMPTY}/forhandsgranska")
    expect(page.get_by_role("table", name="Tabell: Grupp, Kvinnor, Män").get_by_role("row")).to_have_count(3)
    word = Document(io.BytesIO(page.request.get(f"{EMPTY}/forhandsgranska.docx").body()))
    printed = ["\n".join("\t".join(cell.text for cell in row.cells) for row in each.rows) for each in word.tables]
    assert table in printed
    assert {"Kartläggning", "Praktik"} <= {part for line in word.paragraphs for part in line.text.split()}


def test_an_error_leads_to_the_editor_which_still_holds_the_text(writing: Any) -> None:
    page = writing("Fatima", f"{EMPTY}/del/need")
    editor = page.locator("running-text [contenteditable]#need")
    editor.fill("Anna, 811228-9874")

    with page.expect_navigation():
        page.locator(SAVE).click()

    expect(editor).to_have_text("Anna, 811228-9874")
    expect(editor).to_have_attribute("aria-invalid", "true")
    page.locator('a[href="#need"]').first.click()
    expect(page.get_by_role("textbox", name="Behov", exact=True)).to_be_focused()


def test_an_older_draft_is_named_and_the_text_that_it_replaces_comes_back(writing: Any, app: Any) -> None:
    page = writing("Fatima", f"{FULL}/del/need")
    editor = page.locator("running-text [contenteditable]#need")
    editor.press("Control+a")
    editor.press("Control+b")
    expect(page.get_by_text(SAVED)).to_be_visible()
    before = get_stored_answers(app, 1, "need")
    page.evaluate(
        """() => {
          const form = document.querySelector('form[data-autosave]')
          const key = `klubba:${document.body.dataset.person}:${new URL(form.action).pathname}:${form.id}`
          const fields = [['need', 'Skrivet på tåget.']]
          localStorage.setItem(key, JSON.stringify({saved: '2016-11-17T10:00Z', version: form.version.value, fields}))
        }"""
    )

    page.goto(f"{FULL}/skicka-in")
    page.locator("[data-unsent-drafts] a").click()
    page.get_by_role("button", name="Hämta tillbaka texten").click()
    expect(editor).to_have_text("Skrivet på tåget.")
    page.get_by_text("Ersatt text (1)").click()
    assert get_stored_answers(app, 1, "need")["need"] == "Skrivet på tåget."
    page.get_by_role("button", name="Återställ texten").click()

    expect(page.get_by_text("Ersatt text (2)")).to_be_visible()
    after = get_stored_answers(app, 1, "need")
    assert (after["need"], after["need_blocks"]) == (before["need"], before["need_blocks"])
