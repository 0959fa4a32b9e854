"""Whatever a file says beyond its plain rows is parsed or flagged, never silently dropped."""

from datetime import date
from io import BytesIO

import docx
import openpyxl
import pytest
from openpyxl.styles import Font

from app.imports.existing_data import documents
from app.imports.existing_data.domain.rows import Context
from app.imports.existing_data.domain.source import Source, SourceFormat, SourceParagraph
from app.imports.existing_data.services import KINDS
from tests.factories.moving import read_pasted_text
from tests.unit.imports.existing_data.test_other_shapes import parse_pasted


def parse_office_file(kind, file):
    buffer = BytesIO()
    file.save(buffer)
    return KINDS[kind].rows(documents.read_source("fil", buffer.getvalue()), Context())


def workbook(*rows):
    book = openpyxl.Workbook()
    for row in rows:
        book.active.append(row)
    return book


def kronor_by_year(row):
    return [(amount["year"], amount["ore"] // 100) for amount in row.children]


def test_negative_amount_is_flagged_and_undecided_initiative_left_out():
    cost, idea = parse_pasted("initiatives", "Insats;Ägare;2026;Status\nBron;Af;-600 000;\nIdén;Af;9 000;Ej beslutad")

    assert "minustecken" in cost.children[0].doubts["ore"]
    assert (cost.left_out, idea.left_out) == (False, True)


def test_initiatives_may_have_a_column_each():
    text = ";Bron;Vägen\nÄgare;Af;Fk\nStart;2026-01-01;2026-02-01\nSlut;2026;2026\n2026;9000;8000"

    assert [(row["name"], *kronor_by_year(row)) for row in parse_pasted("initiatives", text)] == [
        ("Bron", (2026, 9000)),
        ("Vägen", (2026, 8000)),
    ]


@pytest.mark.parametrize("words", ["per månad", "och en halv miljon 2027"])
def test_money_in_words_that_are_not_counted_is_asked_about(words):
    (row,) = parse_pasted("initiatives", f"Bron drivs av Björkå kommun och får 50 000 kr 2026 {words}.")

    assert (row["owner"], "Räkna själv" in row.doubts[""]) == ("Björkå kommun", True)


def test_cofinancing_and_age_ranges_are_not_parsed_as_grants_or_periods():
    text = (
        "Bron\nFör unga 16–29 år.\nTid: 1 mars 2026 – 31 december 2026\nFinansiering: 90 000 kr\n"
        "Medfinansiering: 200 000 kr 2026"
    )

    (row,) = parse_pasted("initiatives", text)

    assert kronor_by_year(row) == [(2026, 90_000)]


def parse_meetings(text):
    rows = parse_pasted("calendar", text)
    return [
        (f"{row['held_on']:%d/%m} {row['starts_at']:%H}", row["place"], *row.doubts)
        for row in rows
        if row.group == "meeting" and not row.left_out
    ]


def test_the_boards_own_decision_gives_its_days():
    assert parse_meetings(
        "Protokoll 2025-11-21\natt fastställa dagarna för 2026: 13 februari och 12 juni.\n"
        "Mötena hålls kl. 9–12 på Kansliet i Björkå. Den 12 juni hålls mötet kl. 13–15 i Tallvik."
    ) == [("13/02 09", "Kansliet i Björkå"), ("12/06 13", "Tallvik")]


def test_cross_marks_the_boards_day_and_ditto_mark_repeats_the_place():
    assert parse_meetings(
        "År;Månad;Dag;Start;Slut;Plats;Styrelse;Presidium\n2026;Maj;29;9;10;Teams;;X\n2026;Juni;12;13;15,3;”;X;"
    ) == [("12/06 13", "Teams")]


def test_a_remark_is_no_place_and_a_day_that_is_moved_no_meeting():
    assert parse_meetings(
        "Möten 2027\nAlla möten kl 9-12 i Stadshuset.\n12 februari (årsredovisning)\n"
        "17 september flyttat till 24 september"
    ) == [("12/02 09", "Stadshuset", "place"), ("24/09 09", "Stadshuset")]


def test_struck_hidden_or_former_people_are_left_out():
    notes = {"Ek": "", "Alm": "", "Ask": "", "Rönn": "Avgått", "Lind": "Slutat 2025-06-30"}
    book = workbook(["Namn", "Roll", "Anteckning"], *([f"Bo {n}", "Ledamot", notes[n]] for n in notes))
    book.active["A3"].font = Font(strike=True)
    book.active.row_dimensions[4].hidden = True

    rows = parse_office_file("people", book)

    assert [(row["family_name"], str(row["valid_to"])) for row in rows if not row.left_out] == [
        ("Ek", "None"),
        ("Lind", "2025-06-30"),
    ]


def test_a_name_that_is_struck_in_word_is_left_out():
    document = docx.Document()
    table = document.add_table(3, 2)
    for cell, text in zip(table._cells, ["Namn", "Roll", *["Bo Ek", "Ledamot"] * 2], strict=True):
        cell.text = text
    table.cell(1, 0).paragraphs[0].runs[0].font.strike = True

    assert [row.left_out for row in parse_office_file("people", document)] == [True, False]


def test_member_made_chair_gets_one_seat_and_the_lists_author_none():
    rows = parse_pasted(
        "people",
        "Björkå kommun har utsett Eva Ek till ledamot.\nEva Ek är ordförande.\nUppdaterad 2025-10-02 av Tuva Lindelöf",
    )

    assert [(row["role"], row["member_organisation"]) for row in rows] == [("chair", "Björkå kommun")]


def test_case_2025_10_is_not_merged_with_2025_1():
    rows = [[2025.1, "Plan", "2025-01-02", "Svar"], [2025.10, "Remiss", "2025-03-02", ""]]

    _, first, tenth = parse_office_file("register", workbook(["Dnr", "Ärende", "Datum", "Åtgärd"], *rows))

    assert (first["number"], tenth["number"]) == ("2025.1", "2025.10")


def parse_paragraphs(text):
    (row,) = parse_pasted("minutes", f"Protokoll 2025-10-17\n{text}")
    return [
        (paragraph["heading"], paragraph["clauses"], *paragraph.doubts) for paragraph in row.list_children("paragraph")
    ]


@pytest.mark.parametrize("written", ["§ 25:0{n} {heading}", "§ 1:{n} {heading}", "{heading}\t§ {n}"])
def test_paragraphs_may_be_numbered_in_a_series_or_after_their_headings(written):
    lines = [written.format(n=n, heading=heading) for n, heading in enumerate(("Val", "Lokal"), start=1)]

    assert parse_paragraphs("\nText.\n".join(lines)) == [("Val", (), "clauses"), ("Lokal", ())]


def test_a_decision_may_stand_on_the_headings_line_and_a_lettered_paragraph_is_pointed_out():
    assert parse_paragraphs(
        "§ 3. Val: Namnen läses upp. Styrelsen beslutade att utse Eva Ek.\n§ 4 a Rapporter\n§ 4 b Kurser"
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
def test_only_the_current_chair_of_this_board_gets_the_chair_role(columns, cells, role):
    (row,) = parse_pasted("people", f"Namn;{columns}\nEva Ek;{cells}")

    assert (None if row.left_out else row["role"]) == role


def test_a_person_may_take_two_rows():
    (row,) = parse_pasted(
        "people", "Namn;Roll;Kontakt;Period\nEva Ek;Ledamot;eva@ek.example;2023-01-01 –\n;;070-174 06 11;2026-12-31"
    )

    assert (row["telephone"], str(row["valid_to"])) == ("070-174 06 11", "2026-12-31")


def test_sheet_of_an_earlier_term_is_left_out_by_default():
    book = workbook(["Namn", "Roll"], ["Eva Ek", "Ordförande"])
    book.copy_worksheet(book.active).title, book.active.title = "2023-2026", "2019-2022"

    assert [(row["valid_to"].year, row.left_out) for row in parse_office_file("people", book)] == [
        (2022, True),
        (2026, False),
    ]


def test_email_broken_by_a_narrow_column_is_rejoined():
    lines = ("Eva Ek", "eva@norrmark.examp", "le")
    source = Source("x.pdf", SourceFormat.PDF, tuple(SourceParagraph(line, page=1) for line in lines))

    assert [row["email"] for row in KINDS["people"].rows(source, Context())] == ["eva@norrmark.example"]


@pytest.mark.parametrize(
    ("cells", "flagged_fields"),
    [
        ("2026-02-13;9-12", []),
        ("2025-02-13;9-12", [""]),
        ("2026-02-06 2026-02-13;9-12", [""]),
        ("2026-02-13;1-3", ["starts_at"]),
        ("2026-02-13;2025-12-09", ["starts_at", "ends_at"]),
    ],
)
def test_days_and_hours_that_excel_may_have_changed_are_asked_about(cells, flagged_fields):
    (row,) = parse_pasted("calendar", f"Möten 2026\nDatum;Tid;Lokal;Ort\n{cells};Kansliet;Björkå")

    assert (row["place"], [*row.doubts, *row.faults]) == ("Kansliet, Björkå", flagged_fields)


def test_coffee_is_not_the_meeting_nor_is_the_presidium_s_day_in_brackets():
    assert parse_meetings("Styrelsen 2026\nfredag 13.2 kaffe 08.30, möte 09:00–12:00, Kansliet (presidium 3/2)") == [
        ("13/02 09", "Kansliet")
    ]


def test_a_day_with_a_note_or_the_wrong_weekday_is_asked_about():
    (noted,) = parse_pasted("calendar", "2026\nOrgan;Tid;Jan;Feb;Mar;Apr\nStyrelse;9–12;;13*;;")
    (wrong,) = parse_pasted("calendar", "Styrelsemöten 2026\nTorsdag 13 februari kl 9-12, Kansliet")

    assert "en not" in noted.doubts[""]
    assert "är en fredag" in wrong.faults["held_on"]


def test_a_yearly_budget_a_longer_period_and_a_name_like_a_sum_are_read():
    (row,) = parse_pasted(
        "initiatives",
        "Insats;Ägare;Period;Årsbudget\nTotal hälsa;Af;2025-01-01 – 2025-12-31, förlängd till 2026-06-30;60 000",
    )

    assert (kronor_by_year(row), "per år" in row.doubts[""]) == ([(2025, 60_000), (2026, 60_000)], True)


def test_rows_of_costs_belong_to_the_initiative_above_them():
    text = "Insats;Ägare;Slag;2026\nBron;Af;Personal;50 000\n;;Lokal;8 000\n;;Totalt;58 000"

    assert [kronor_by_year(row) for row in parse_pasted("initiatives", text)] == [[(2026, 50_000), (2026, 8_000)]]


def test_number_gap_and_future_date_are_flagged():
    _, first, last = parse_pasted(
        "register",
        "Dnr;Ärende;Datum;I/U;Skyddskod\n2015-3;Plan;2052-03-12;Uppr;0 Offentlig\n"
        "2015-400;Lokal;2015-03-13;Uppr;Delvis",
    )

    assert (first["confidential"], list(first.children[0].doubts)) == (False, ["dated"])
    assert (last["confidential"], sorted(last.doubts)) == (True, ["number", "provision"])


def test_the_presidium_is_a_part_of_the_board_and_contacts_have_no_seats():
    rows = parse_pasted(
        "people",
        "Presidium\nOrdförande: Eva Ek\nErsättare:\nBo Alm, bo@alm.example\n"
        "Kontaktpersoner\nSiv Lind, siv@lind.example",
    )

    assert [(row["body"], row["role"]) for row in rows] == [
        ("Styrelsen", "chair"),
        ("Styrelsen", "substitute"),
        ("", None),
    ]


def test_topic_does_not_change_a_meetings_body_and_a_past_day_is_flagged():
    text = "Styrelsen 2026\nVåren: 24 april kl. 9–12, Kansliet. Revisorerna deltar"

    (passed,) = KINDS["calendar"].rows(read_pasted_text(text), Context(today=date(2026, 5, 1)))

    assert parse_meetings(text) == [("24/04 09", "Kansliet")]
    assert "Dagen har varit" in passed.doubts[""]


def test_only_the_associations_grant_is_counted_and_compared_with_the_total():
    (shared,) = parse_pasted("initiatives", "Insats;Ägare;2025;\n;;Parterna;Förbundet\nBron;Af;9000;8000")
    summed, part = parse_pasted(
        "initiatives", "Insats;Ägare;2025;Totalt\nBron;Af;60 000;600 000\nvarav lokal;Af;9 000;"
    )
    (from_prose,) = parse_pasted("initiatives", "Bron (Af) får 70 000 kr 2025, en ökning med 9 000 kr från 2024.")

    assert kronor_by_year(shared) == [(2025, 8000)]
    assert part.left_out
    assert "blir inte 600 000" in summed.doubts[""]
    assert "flera belopp" in from_prose.doubts[""]


def test_rule_o3_a_sheet_called_sekretess_marks_its_cases():
    book = workbook(["Dnr", "Ärende", "Datum"], ["2015-1", "Klagomål", "2015-01-02"])
    book.active.title = "Sekretess"

    assert parse_office_file("register", book)[-1]["confidential"]


def test_surname_first_names_and_absence_wordings_are_parsed():
    text = (
        "Protokoll, presidiet 2025-02-14\nLedamöter (närvarande i fet stil)\n"
        "Ek, Eva (S), ordförande\nAlm, Bo, förhindrad\nHaddad Lind, Siv\n§ 1 Öppnande"
    )

    (row,) = KINDS["minutes"].rows(read_pasted_text(text), Context(bodies=("Styrelsen",)))

    assert [(attendee["name"], not attendee["present"]) for attendee in row.extra["attendance"]] == [
        ("Eva Ek", False),
        ("Bo Alm", True),
        ("Siv Haddad Lind", False),
    ]
    assert (set(row.doubts), row.children[-1].group) == ({"body"}, "attendee")


def test_a_meeting_that_a_calendar_has_moved_comes_on_its_new_day_only():
    event = "BEGIN:VEVENT\nUID:1\nSEQUENCE:{0}\nDTSTART:2026021{0}T090000\nEND:VEVENT\n"

    assert parse_meetings(f"BEGIN:VCALENDAR\n{event.format(2)}{event.format(0)}END:VCALENDAR") == [("12/02 09", "")]


def test_a_remark_that_may_change_a_row_is_quoted():
    (person,) = parse_pasted("people", "Namn;Roll;Status\nEva Ek;Ledamot;Nominerad, ej vald")
    (grant,) = parse_pasted("initiatives", "Insats;Ägare;2026;Kommentar\nBron;Af;9 000;Avbröts i höstas")

    assert "”Nominerad, ej vald”" in person.doubts[""]
    assert "”Avbröts i höstas”" in grant.doubts[""]


def test_a_meeting_that_is_called_off_below_the_list_is_left_out():
    assert parse_meetings(
        "Styrelsen 2026\n13 februari kl 9-12, Kansliet\n24 april kl 9-12, Kansliet\nMötet den 24 april utgår."
    ) == [("13/02 09", "Kansliet")]


def test_numbering_continues_after_numbers_with_a_class_suffix():
    rows = parse_pasted("register", "Dnr;Ärende;Datum;I/U\n2015/12-042;Plan;2015-03-12;Uppr")

    parsed = KINDS["register"].as_json(rows)

    assert (parsed["cases"][0]["number"], parsed["next_number"]) == ("2015/12-042", "2015/13")
