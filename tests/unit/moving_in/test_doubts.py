"""What a file says beside its plain rows is read, or asked about; it is never passed in silence."""

from __future__ import annotations

from io import BytesIO

import docx
import openpyxl
import pytest
from openpyxl.styles import Font

from app.moving_in import documents
from app.moving_in.domain.rows import Context
from app.moving_in.services import KINDS, drafting
from tests.unit.moving_in.test_other_shapes import told


def of_file(kind, file):
    saved = BytesIO()
    file.save(saved)
    return KINDS[kind].rows(documents.read("fil", saved.getvalue()), Context())


def workbook(*rows):
    book = openpyxl.Workbook()
    for row in rows:
        book.active.append(row)
    return book


def kronor(row):
    return [(one["year"], one["ore"] // 100) for one in row.children]


@pytest.mark.parametrize(
    ("columns", "granted", "doubt"),
    [
        ("Total kostnad 2026;Förbundets andel 2026", [(2026, 200_000)], ""),
        ("VT 2026;HT 2026", [(2026, 100_000), (2026, 200_000)], ""),
        ("Löner 2026;Lokal 2026", [(2026, 100_000)], "Det är ”Löner 2026” som läses"),
        ("Budget 2026;Plan 2027", [(2026, 100_000), (2027, 200_000)], "Är ”Plan 2027” beviljat?"),
    ],
)
def test_several_columns_of_money_are_chosen_among_aloud(columns, granted, doubt):
    (row,) = told("initiatives", f"Insats;Ägare;{columns}\nBryggan;Af;100 000;200 000")

    assert kronor(row) == granted
    assert doubt in row.doubts.get("", "")
    assert bool(doubt) is ("" in row.doubts)


def test_a_cost_with_its_minus_is_asked_about_and_the_undecided_left_out():
    cost, idea = told(
        "initiatives", "Insats;Ägare;2026;Status\nBron;Af;-600 000;\nIdén;Af;9 000;Ej beslutad"
    )

    assert "minustecken" in cost.children[0].doubts["ore"]
    assert (cost.left_out, idea.left_out) == (False, True)


def test_initiatives_may_have_a_column_each():
    text = ";Bron;Vägen\nÄgare;Af;Fk\nStart;2026-01-01;2026-02-01\nSlut;2026;2026\n2026;9000;8000"

    assert [(one["name"], *kronor(one)) for one in told("initiatives", text)] == [
        ("Bron", (2026, 9000)),
        ("Vägen", (2026, 8000)),
    ]


@pytest.mark.parametrize("words", ["per månad", "och en halv miljon 2027"])
def test_money_in_words_that_are_not_counted_is_asked_about(words):
    (row,) = told("initiatives", f"Bron drivs av Björkå kommun och får 50 000 kr 2026 {words}.")

    assert (row["owner"], "Räkna själv" in row.doubts[""]) == ("Björkå kommun", True)


def test_others_money_is_no_initiative_and_ages_are_no_hours():
    text = (
        "Bron\nFör unga 16–29 år.\nTid: 1 mars 2026 – 31 december 2026\nFinansiering: 90 000 kr\n"
        "Medfinansiering: 200 000 kr 2026"
    )

    (row,) = drafting.read("x.txt", text.encode(), Context()).rows

    assert kronor(row) == [(2026, 90_000)]


def meetings(text):
    rows = told("calendar", text)
    return [
        (f"{one['held_on']:%d/%m} {one['starts_at']:%H}", one["place"], *one.doubts)
        for one in rows
        if one.group == "meeting" and not one.left_out
    ]


def test_the_boards_own_decision_gives_its_days():
    assert meetings(
        "Protokoll 2025-11-21\natt fastställa dagarna för 2026: 13 februari och 12 juni.\n"
        "Mötena hålls kl. 9–12 på Kansliet i Björkå. Den 12 juni hålls mötet kl. 13–15 i Tallvik."
    ) == [("13/02 09", "Kansliet i Björkå"), ("12/06 13", "Tallvik")]


def test_a_cross_says_whose_day_it_is_and_a_ditto_mark_where():
    assert meetings(
        "År;Månad;Dag;Start;Slut;Plats;Styrelse;Presidium\n2026;Maj;29;9;10;Teams;;X\n"
        "2026;Juni;12;13;15,3;”;X;"
    ) == [("12/06 13", "Teams")]


def test_a_meeting_that_is_called_otherwise_than_the_rest_is_asked_about():
    rows = [f"Styrelsemöte;2026-0{n}-10;9-12;Kansliet" for n in (2, 3, 4)]
    text = "\n".join(["Ämne;Datum;Tid;Plats", *rows, "Styrelsemöte NNS;2026-05-10;10-15;Lund"])

    assert [one for one in meetings(text) if one[2:]] == [("10/05 10", "Lund", "")]


def test_a_remark_is_no_place_and_a_day_that_is_moved_no_meeting():
    assert meetings(
        "Möten 2027\nAlla möten kl 9-12 i Stadshuset.\n12 februari (årsredovisning)\n"
        "17 september flyttat till 24 september"
    ) == [("12/02 09", "Stadshuset", "place"), ("24/09 09", "Stadshuset")]


def test_who_is_struck_hidden_or_has_left_gets_no_seat_unasked():
    notes = {"Ek": "", "Alm": "", "Ask": "", "Rönn": "Avgått", "Lind": "Slutat 2025-06-30"}
    book = workbook(
        ["Namn", "Roll", "Anteckning"], *([f"Bo {n}", "Ledamot", notes[n]] for n in notes)
    )
    book.active["A3"].font = Font(strike=True)
    book.active.row_dimensions[4].hidden = True

    rows = of_file("people", book)

    assert [(one["family_name"], str(one["valid_to"])) for one in rows if not one.left_out] == [
        ("Ek", "None"),
        ("Lind", "2025-06-30"),
    ]


def test_a_name_that_is_struck_in_word_is_left_out():
    document = docx.Document()
    table = document.add_table(3, 2)
    for cell, text in zip(table._cells, ["Namn", "Roll", *["Bo Ek", "Ledamot"] * 2], strict=True):
        cell.text = text
    table.cell(1, 0).paragraphs[0].runs[0].font.strike = True

    assert [one.left_out for one in of_file("people", document)] == [True, False]


def test_a_member_who_is_made_chair_has_one_seat_and_who_wrote_the_list_none():
    rows = told(
        "people",
        "Björkå kommun har utsett Eva Ek till ledamot.\nEva Ek är ordförande.\n"
        "Uppdaterad 2025-10-02 av Tuva Lindelöf",
    )

    assert [(one["role"], one["member_organisation"]) for one in rows] == [
        ("chair", "Björkå kommun")
    ]


def test_the_tenth_case_is_not_the_first_and_a_column_that_is_not_read_is_named():
    rows = [[2025.1, "Plan", "2025-01-02", "Svar"], [2025.10, "Remiss", "2025-03-02", ""]]

    _, first, tenth = of_file("register", workbook(["Dnr", "Ärende", "Datum", "Åtgärd"], *rows))

    assert (first["number"], tenth["number"]) == ("2025.1", "2025.10")
    assert "”Åtgärd” följer inte med" in first.doubts[""]


def paragraphs(text):
    (row,) = told("minutes", f"Protokoll 2025-10-17\n{text}")
    return [(one["heading"], one["clauses"], *one.doubts) for one in row.of("paragraph")]


def test_a_decision_is_told_from_history_and_may_stand_on_the_headings_line():
    assert paragraphs(
        "§ 1 Dagordning\nDagordningen godkänns.\n"
        "§ 2 Lokal\nStyrelsen beslutade den 16 maj att säga upp lokalen.\n"
        "§ 3. Val: Namnen läses upp. Styrelsen beslutade att utse Eva Ek.\n"
        "§ 4 a Rapporter\n§ 4 b Kurser"
    ) == [
        ("Dagordning", ("Dagordningen godkänns.",)),
        ("Lokal", ()),
        ("Val", ("utse Eva Ek",)),
        ("Rapporter", (), "background"),
    ]
