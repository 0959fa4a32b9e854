"""Whatever a file says beyond its plain rows is parsed or flagged, never silently dropped."""

from __future__ import annotations

from datetime import date
from io import BytesIO

import docx
import openpyxl
import pytest
from openpyxl.styles import Font

from app.site.imports import documents
from app.site.imports.domain.rows import Context
from app.site.imports.domain.source import Source, SourceFormat, SourceParagraph
from app.site.imports.services import KINDS
from tests.factories.moving import as_pasted
from tests.unit.site.imports.test_other_shapes import told


def of_file(kind, file):
    saved = BytesIO()
    file.save(saved)
    return KINDS[kind].rows(documents.read_source("fil", saved.getvalue()), Context())


def workbook(*rows):
    book = openpyxl.Workbook()
    for row in rows:
        book.active.append(row)
    return book


def kronor(row):
    return [(one["year"], one["ore"] // 100) for one in row.children]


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

    (row,) = told("initiatives", text)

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


def test_the_tenth_case_is_not_the_first():
    rows = [[2025.1, "Plan", "2025-01-02", "Svar"], [2025.10, "Remiss", "2025-03-02", ""]]

    _, first, tenth = of_file("register", workbook(["Dnr", "Ärende", "Datum", "Åtgärd"], *rows))

    assert (first["number"], tenth["number"]) == ("2025.1", "2025.10")


def paragraphs(text):
    (row,) = told("minutes", f"Protokoll 2025-10-17\n{text}")
    return [(one["heading"], one["clauses"], *one.doubts) for one in row.list_children("paragraph")]


@pytest.mark.parametrize(
    "written", ["§ 25:0{n} {heading}", "§ 1:{n} {heading}", "{heading}\t§ {n}"]
)
def test_paragraphs_may_be_numbered_in_a_series_or_after_their_headings(written):
    lines = [written.format(n=n, heading=one) for n, one in enumerate(("Val", "Lokal"), start=1)]

    assert paragraphs("\nText.\n".join(lines)) == [("Val", (), "clauses"), ("Lokal", ())]


def test_a_decision_may_stand_on_the_headings_line_and_a_lettered_paragraph_is_pointed_out():
    assert paragraphs(
        "§ 3. Val: Namnen läses upp. Styrelsen beslutade att utse Eva Ek.\n"
        "§ 4 a Rapporter\n§ 4 b Kurser"
    ) == [("Val", ("att utse Eva Ek",)), ("Rapporter", (), "", "clauses")]


@pytest.mark.parametrize(
    ("columns", "cells", "role"),
    [
        ("Roll", "Ledamot (ordförande i socialnämnden)", "regular"),
        ("Roll", "Kommunstyrelsens ordförande, ersättare", "substitute"),
        ("Roll 2024;Roll 2025", "Ordförande;Ledamot", "regular"),
        ("Roll;Aktiv", "Ordförande;Nej", None),
    ],
)
def test_only_who_chairs_this_board_now_is_its_chair(columns, cells, role):
    (row,) = told("people", f"Namn;{columns}\nEva Ek;{cells}")

    assert (None if row.left_out else row["role"]) == role


def test_a_person_may_take_two_rows():
    (row,) = told(
        "people",
        "Namn;Roll;Kontakt;Period\nEva Ek;Ledamot;eva@ek.example;2023-01-01 –\n"
        ";;070-174 06 11;2026-12-31",
    )

    assert (row["telephone"], str(row["valid_to"])) == ("070-174 06 11", "2026-12-31")


def test_the_sheet_of_an_earlier_term_is_only_offered():
    book = workbook(["Namn", "Roll"], ["Eva Ek", "Ordförande"])
    book.copy_worksheet(book.active).title, book.active.title = "2023-2026", "2019-2022"

    assert [(one["valid_to"].year, one.left_out) for one in of_file("people", book)] == [
        (2022, True),
        (2026, False),
    ]


def test_an_address_that_a_narrow_column_has_broken_is_whole():
    lines = ("Eva Ek", "eva@norrmark.examp", "le")
    source = Source("x.pdf", SourceFormat.PDF, tuple(SourceParagraph(one, page=1) for one in lines))

    assert [one["email"] for one in KINDS["people"].rows(source, Context())] == [
        "eva@norrmark.example"
    ]


@pytest.mark.parametrize(
    ("cells", "asked"),
    [
        ("2026-02-13;9-12", []),
        ("2025-02-13;9-12", [""]),
        ("2026-02-06 2026-02-13;9-12", [""]),
        ("2026-02-13;1-3", ["starts_at"]),
        ("2026-02-13;2025-12-09", ["starts_at", "ends_at"]),
    ],
)
def test_days_and_hours_that_excel_may_have_changed_are_asked_about(cells, asked):
    (row,) = told("calendar", f"Möten 2026\nDatum;Tid;Lokal;Ort\n{cells};Kansliet;Björkå")

    assert (row["place"], [*row.doubts, *row.faults]) == ("Kansliet, Björkå", asked)


def test_coffee_is_not_the_meeting_nor_is_the_presidium_s_day_in_brackets():
    assert meetings(
        "Styrelsen 2026\nfredag 13.2 kaffe 08.30, möte 09:00–12:00, Kansliet (presidium 3/2)"
    ) == [("13/02 09", "Kansliet")]


def test_a_day_with_a_note_or_the_wrong_weekday_is_asked_about():
    (noted,) = told("calendar", "2026\nOrgan;Tid;Jan;Feb;Mar;Apr\nStyrelse;9–12;;13*;;")
    (wrong,) = told("calendar", "Styrelsemöten 2026\nTorsdag 13 februari kl 9-12, Kansliet")

    assert "en not" in noted.doubts[""]
    assert "är en fredag" in wrong.faults["held_on"]


def test_a_yearly_budget_a_longer_period_and_a_name_like_a_sum_are_read():
    (row,) = told(
        "initiatives",
        "Insats;Ägare;Period;Årsbudget\n"
        "Total hälsa;Af;2025-01-01 – 2025-12-31, förlängd till 2026-06-30;60 000",
    )

    assert (kronor(row), "per år" in row.doubts[""]) == ([(2025, 60_000), (2026, 60_000)], True)


def test_rows_of_costs_belong_to_the_initiative_above_them():
    text = "Insats;Ägare;Slag;2026\nBron;Af;Personal;50 000\n;;Lokal;8 000\n;;Totalt;58 000"

    assert [kronor(one) for one in told("initiatives", text)] == [[(2026, 50_000), (2026, 8_000)]]


def test_a_leap_in_the_numbers_and_a_day_to_come_are_asked_about():
    _, first, last = told(
        "register",
        "Dnr;Ärende;Datum;I/U;Skyddskod\n2015-3;Plan;2052-03-12;Uppr;0 Offentlig\n"
        "2015-400;Lokal;2015-03-13;Uppr;Delvis",
    )

    assert (first["confidential"], list(first.children[0].doubts)) == (False, ["dated"])
    assert (last["confidential"], sorted(last.doubts)) == (True, ["number", "provision"])


def test_the_presidium_is_a_part_of_the_board_and_contacts_have_no_seats():
    rows = told(
        "people",
        "Presidium\nOrdförande: Eva Ek\nErsättare:\nBo Alm, bo@alm.example\n"
        "Kontaktpersoner\nSiv Lind, siv@lind.example",
    )

    assert [(one["body"], one["role"]) for one in rows] == [
        ("Styrelsen", "chair"),
        ("Styrelsen", "substitute"),
        ("", None),
    ]


def test_what_a_meeting_is_about_does_not_make_it_another_s_and_a_passed_day_is_marked():
    text = "Styrelsen 2026\nVåren: 24 april kl. 9–12, Kansliet. Revisorerna deltar"

    (passed,) = KINDS["calendar"].rows(as_pasted(text), Context(today=date(2026, 5, 1)))

    assert meetings(text) == [("24/04 09", "Kansliet")]
    assert "Dagen har varit" in passed.doubts[""]


def test_only_the_association_s_own_grant_is_counted_and_held_against_the_sum():
    (shared,) = told("initiatives", "Insats;Ägare;2025;\n;;Parterna;Förbundet\nBron;Af;9000;8000")
    summed, part = told(
        "initiatives", "Insats;Ägare;2025;Totalt\nBron;Af;60 000;600 000\nvarav lokal;Af;9 000;"
    )
    (written,) = told(
        "initiatives", "Bron (Af) får 70 000 kr 2025, en ökning med 9 000 kr från 2024."
    )

    assert kronor(shared) == [(2025, 8000)]
    assert part.left_out
    assert "blir inte 600 000" in summed.doubts[""]
    assert "flera belopp" in written.doubts[""]


def test_rule_o3_a_sheet_called_sekretess_marks_its_cases():
    book = workbook(["Dnr", "Ärende", "Datum"], ["2015-1", "Klagomål", "2015-01-02"])
    book.active.title = "Sekretess"

    assert of_file("register", book)[-1]["confidential"]


def test_names_may_be_turned_and_absence_said_in_many_ways():
    text = (
        "Protokoll, presidiet 2025-02-14\nLedamöter (närvarande i fet stil)\n"
        "Ek, Eva (S), ordförande\nAlm, Bo, förhindrad\nHaddad Lind, Siv\n§ 1 Öppnande"
    )

    (row,) = KINDS["minutes"].rows(as_pasted(text), Context(bodies=("Styrelsen",)))

    assert [(one["name"], not one["present"]) for one in row.extra["attendance"]] == [
        ("Eva Ek", False),
        ("Bo Alm", True),
        ("Siv Haddad Lind", False),
    ]
    assert (set(row.doubts), row.children[-1].group) == ({"body"}, "attendee")


def test_a_meeting_that_a_calendar_has_moved_comes_on_its_new_day_only():
    event = "BEGIN:VEVENT\nUID:1\nSEQUENCE:{0}\nDTSTART:2026021{0}T090000\nEND:VEVENT\n"

    assert meetings(f"BEGIN:VCALENDAR\n{event.format(2)}{event.format(0)}END:VCALENDAR") == [
        ("12/02 09", "")
    ]


def test_a_remark_that_may_change_a_row_is_quoted():
    (person,) = told("people", "Namn;Roll;Status\nEva Ek;Ledamot;Nominerad, ej vald")
    (grant,) = told("initiatives", "Insats;Ägare;2026;Kommentar\nBron;Af;9 000;Avbröts i höstas")

    assert "”Nominerad, ej vald”" in person.doubts[""]
    assert "”Avbröts i höstas”" in grant.doubts[""]


def test_a_meeting_that_is_called_off_below_the_list_is_left_out():
    assert meetings(
        "Styrelsen 2026\n13 februari kl 9-12, Kansliet\n24 april kl 9-12, Kansliet\n"
        "Mötet den 24 april utgår."
    ) == [("13/02 09", "Kansliet")]


def test_the_series_goes_on_after_numbers_that_end_in_a_class():
    rows = told("register", "Dnr;Ärende;Datum;I/U\n2015/12-042;Plan;2015-03-12;Uppr")

    found = KINDS["register"].as_json(rows)

    assert (found["cases"][0]["number"], found["next_number"]) == ("2015/12-042", "2015/13")
