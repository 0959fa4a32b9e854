"""The same facts, laid out as other offices have them, are read the same."""

import json
from io import BytesIO
from pathlib import Path

import pytest
from reportlab.pdfgen.canvas import Canvas

from app.imports.existing_data import documents
from app.imports.existing_data.domain.rows import Context
from app.imports.existing_data.domain.source import Source, SourceFormat, SourceParagraph, build_table
from app.imports.existing_data.services import KINDS
from app.imports.existing_data.services.file_reader import read_file
from tests.factories.moving import read_pasted_text

DATA = Path(__file__).parents[3] / "data" / "moving_in"
FOLDERS = {"people": "1", "minutes": "2", "register": "3", "initiatives": "4", "calendar": "5"}
FILES = sorted(DATA.glob("other-shapes/*/*"))


def normalize(parsed):
    """Return data without what may differ: capitals, and the order of initiatives."""
    parsed = json.loads(json.dumps(parsed, ensure_ascii=False).lower())
    parsed.get("initiatives", []).sort(key=lambda initiative: initiative["name"])
    return parsed


def parse_pasted(kind: str, text: str):
    return KINDS[kind].rows(read_pasted_text(text), Context())


@pytest.mark.parametrize("path", FILES, ids=lambda path: f"{path.parent.name}/{path.name}")
def test_file_with_another_layout_parses_the_same(path):
    (expected,) = DATA.glob(f"{FOLDERS[path.parent.name]}-*/forvantat.json")

    reading = read_file(path.name, path.read_bytes(), Context(), KINDS[path.parent.name])

    assert reading.kind is KINDS[path.parent.name], reading.refusal
    assert normalize(reading.kind.as_json(reading.rows)) == normalize(json.loads(expected.read_text()))


def test_a_column_for_each_month_gives_days_with_their_own_hours_or_those_of_the_row():
    rows = parse_pasted(
        "calendar", "Plan 2026\nOrgan;Tid;Jan;Feb;Mar;Apr\nStyrelsen;9-12;;13;;24 (kl 13-15)\nPresidiet;;16;;;"
    )

    assert [(row.group, *map(str, list(row.values.values())[:2])) for row in rows] == [
        ("other", "2026-01-16", "Presidiet"),
        ("meeting", "2026-02-13", "09:00:00"),
        ("meeting", "2026-04-24", "13:00:00"),
    ]


def test_hours_that_are_said_in_two_ways_are_not_given_to_a_day_without_any():
    (row,) = parse_pasted("calendar", "Våren kl 9-12\nHösten kl 13-15\nStyrelsemöte 2026-02-13")

    assert set(row.faults) == {"starts_at", "ends_at", "place"}


def test_a_ditto_mark_repeats():
    _, case = parse_pasted("register", "Dnr;Ärende;Datum;I/U\n2025-1;Plan;2025-01-02;Uppr\n”;”;2025-01-03;”")

    assert [record["direction"] for record in case.children] == ["made", "made"]


def test_crosses_give_attendance_and_a_column_gives_decisions():
    path = DATA / "minutes-in-one-table.docx"

    (row,) = KINDS["minutes"].rows(documents.read_source(path.name, path.read_bytes()), Context())

    assert [attendee["name"] for attendee in row.extra["attendance"] if not attendee["present"]] == [
        "Lars-Erik von Heland"
    ]
    assert [len(paragraph["clauses"]) for paragraph in row.list_children("paragraph")] == [0, 1, 1, 2, 2, 0, 0]
    assert (row["place"], list(row.doubts)) == ("Kansliet, Storgatan 4, Björkå", ["place"])


def test_two_lists_that_were_copied_into_one_are_in_doubt():
    (row,) = parse_pasted(
        "minutes",
        "Protokoll 2025-02-14\nUnderskrifter\nBiblioteket kl. 09.00 – 14.00\n"
        "Beslutande Övriga deltagande\nEva Ek, ledamot Tuva Lind, förbundschef\nBo Alm, Rektor\n"
        "§ 1\nÖppnande\nMötet öppnas.\n§ 2\nAvslutning\nMötet avslutas.",
    )

    assert roles(row) == {"Eva Ek": "regular", "Bo Alm": "regular", "Tuva Lind": "official"}
    assert row.children[-1].group == "attendee"
    assert (row["place"], str(row["closed_at"])) == ("Biblioteket", "14:00:00")


def test_a_substitute_beside_a_no_serves_for_the_one_who_was_absent():
    people = build_table(
        [
            ["Ledamöter", "Närvarande", "Tjänstgörande ersättare"],
            ["Eva Ek, ordförande", "Ja", ""],
            ["Bo Alm", "Nej", "Siv Lind"],
        ]
    )
    source = Source("Protokoll 2025-02-14", SourceFormat.WORD, (people, SourceParagraph("§ 1 Öppnande")))

    (row,) = KINDS["minutes"].rows(source, Context())

    assert [
        (attendee["name"], not attendee["present"], attendee.get("replaces", ""))
        for attendee in row.extra["attendance"]
    ] == [("Eva Ek", False, ""), ("Bo Alm", True, ""), ("Siv Lind", False, "Bo Alm")]


def test_ruled_pdf_table_row_continues_on_the_next_page():
    canvas = Canvas(BytesIO())
    head = ("Dnr", "Ärende", "Datum")
    for rows in ([head, ("2025-01", "Ansökan om", "2025-01-15")], [head, ("", "medel", ""), ("2025-02", "Remiss", "")]):
        for n, row in enumerate(rows):
            bottom = 600 - 20 * n
            for left, text in zip((50, 150, 250), row, strict=True):
                canvas.drawString(left + 5, bottom + 6, text)
                for x, y, width, height in (
                    (0, 0, 100, 0.5), (0, 20, 100, 0.5), (0, 0, 0.5, 20), (100, 0, 0.5, 20)
                ):  # fmt: skip
                    canvas.rect(left + x, bottom + y, width, height, stroke=0, fill=1)
        canvas.showPage()

    (table,) = documents.read_source("x.pdf", canvas.getpdfdata()).tables

    assert [line.text for line in table.lines[1:]] == ["2025-01 | Ansökan om medel | 2025-01-15", "2025-02 | Remiss"]


def parse_blocks(kind: str, *blocks):
    source_blocks = (SourceParagraph(block) if isinstance(block, str) else build_table(block) for block in blocks)
    return KINDS[kind].rows(Source("2025-02-14", SourceFormat.WORD, tuple(source_blocks)), Context())


def test_dates_may_be_in_the_sammantrade_column_and_week_numbers_are_ignored():
    rows = parse_pasted("calendar", "Sammanträde;Tid;Plats;Vecka\n2026-02-13;9-12;Kansliet;9 feb")

    assert [(row.group, str(row["held_on"])) for row in rows] == [("meeting", "2026-02-13")]


def test_a_year_without_money_in_an_initiative_s_own_table_gives_no_amount():
    years = [["År", "2025", "2026"], ["Tkr", "720", "–"]]

    (row,) = parse_blocks("initiatives", "Vägval", "Ägare: Björkå kommun", years)

    assert [(amount["year"], amount["ore"]) for amount in row.children] == [(2025, 72_000_000)]


def test_names_under_narvarande_are_no_crosses_and_an_empty_box_is_an_absence():
    people = [["Närvarande", "Ersättare"], ["Xenia Ek\n☐ Bo Alm", "Siv Lind"]]

    (row,) = parse_blocks("minutes", people, [["§", "Ärende"], ["1", "Öppnande"]])

    assert [attendee["name"] for attendee in row.extra["attendance"] if not attendee["present"]] == ["Bo Alm"]
    assert [(paragraph["number"], paragraph["heading"]) for paragraph in row.list_children("paragraph")] == [
        (1, "Öppnande")
    ]


def test_plain_text_minutes_may_number_items_without_a_paragraph_sign():
    (row,) = parse_pasted("minutes", "Protokoll 2025-02-14\n1. Öppnande\nKlart.\n2. Avslutning\nSlut.")

    assert [paragraph["heading"] for paragraph in row.list_children("paragraph")] == ["Öppnande", "Avslutning"]


def roles(row):
    return {attendee["name"]: attendee["capacity"] for attendee in row.extra["attendance"]}


def test_lists_side_by_side_in_a_pdf_keep_each_name_in_its_column():
    canvas = Canvas(BytesIO())
    canvas.drawString(50, 760, "Protokoll, styrelsen 2025-02-14")
    columns = {50: ["Eva Ek, ordförande", "Bo Alm"], 220: ["Siv Lind", "Ola Ask", "Gun Rönn"], 390: ["Tuva Hägg"]}
    for left, label in zip(columns, ("Ledamöter", "Ersättare", "Övriga"), strict=True):
        canvas.drawString(left, 720, label)
    for left, names in columns.items():  # cell by cell, as Word writes a table
        for n, name in enumerate(names):
            canvas.drawString(left, 700 - 14 * n, name)
    canvas.drawString(50, 600, "§ 1 Öppnande")

    (row,) = KINDS["minutes"].rows(documents.read_source("x.pdf", canvas.getpdfdata()), Context())

    assert roles(row) == {
        "Eva Ek": "chair",
        "Bo Alm": "regular",
        "Siv Lind": "substitute",
        "Ola Ask": "substitute",
        "Gun Rönn": "substitute",
        "Tuva Hägg": "official",
    }


def test_name_in_an_unclear_column_is_flagged():
    (row,) = parse_pasted(
        "minutes",
        "Protokoll 2025-02-14\nLedamöter\tErsättare\tÖvriga\nEva Ek, ordf.\tSiv Lind\tTuva Hägg\n"
        "Ola Ask\nBo Alm, ledamot\n§ 1 Öppnande",
    )

    assert row.children[-1].group == "attendee"


@pytest.mark.parametrize(
    ("written", "read"),
    [
        (["45689", "2025-13"], [("2025-02", False), ("2025-13", False)]),
        (["45689", "45690"], [("45689", False), ("45690", False)]),
        (["45702", "2025-13"], [("45702", True), ("2025-13", False)]),
    ],
)
def test_a_number_that_excel_has_changed_is_put_right_or_asked_about(written, read):
    lines = [f"{number};Plan {number[-1]};2025-01-02;Uppr" for number in written]

    rows = parse_pasted("register", "\n".join(["Dnr;Ärende;Datum;I/U", *lines]))

    assert [(row["number"], bool(row.doubts)) for row in rows if row.group == "case"] == read


def test_a_year_may_have_excel_s_space_and_a_paragraph_be_called_punkt():
    (row,) = parse_pasted(
        "initiatives", "Insats;Ägare;År;Belopp;Beslut;Dnr\nVägen;Af;2 025;100 000;2025-02-14 punkt 3;45689"
    )

    assert (row["paragraph"], row["case"]) == (3, "2025-02")
    assert [amount["year"] for amount in row.children] == [2025]


@pytest.mark.parametrize(
    ("state", "closed", "day", "unsure"),
    [
        ("Avslutat 2025-05-20", True, "2025-05-20", False),
        ("Arkiverat", True, "None", False),
        ("Ej avslutat", False, "None", False),
        ("Väntar på svar", False, "None", False),
        ("Hos Tuva", False, "None", True),
    ],
)
def test_a_case_is_closed_only_when_the_file_says_so(state, closed, day, unsure):
    _, case = parse_pasted("register", f"Dnr;Ärende;Datum;Väg;Status\n2025-1;Plan;2025-01-02;Uppr;{state}")

    assert (case["closed"], str(case["closed_on"]), bool(case.doubts)) == (closed, day, unsure)
    assert case.children[0]["direction"] == "made"


def test_email_is_read_beside_its_label_and_when_obfuscated():
    text = "First Name,Last Name,E-mail 1 - Label,E-mail 1 - Value\nEva,Ek,* Work,eva(at)ek.example"

    assert [row["email"] for row in parse_pasted("people", text)] == ["eva@ek.example"]


def test_the_day_under_the_title_goes_before_one_in_a_sentence_and_a_page_s_head_names_nobody():
    (row,) = parse_pasted(
        "minutes",
        "Planen ska vara klar 28 april 2025.\nPROTOKOLL\n2025-02-14\nNärvarande\nEva Ek\n"
        "Förbundet PROTOKOLL 2\n§ 1 Öppnande",
    )

    assert (str(row["held_on"]), "takes_minutes" in row.extra["attendance"][0]) == ("2025-02-14", False)


def test_an_order_above_a_name_is_that_person_s_alone():
    rows = parse_pasted("people", "Ersättare 2\nEva Ek\neva@ek.example\nBo Alm\nbo@alm.example")

    assert [row["order_of_call"] for row in rows] == [2, None]


def test_a_heading_for_both_sorts_gives_nobody_a_role():
    (row,) = parse_pasted("people", "Ledamöter och ersättare\nEva Ek, Björkå kommun, eva@ek.example")

    assert (row["role"], list(row.doubts)) == (None, ["role"])


def test_a_list_of_substitutes_alone_is_read():
    (row,) = parse_pasted("people", "Medlem;Ersättare\nBjörkå kommun;Eva Ek")

    assert (row["given_name"], row["role"]) == ("Eva", "substitute")


def test_a_row_without_name_role_or_address_is_nobody():
    rows = parse_pasted("people", "Namn;Medlem;Telefon\nEva Ek;Björkå kommun;\n;Region Norr;070-174 06 11")

    assert [row["given_name"] for row in rows] == ["Eva"]


def test_rule_gdpr_what_passes_for_a_personnummer_stays_only_as_a_telephone_number():
    (row,) = parse_pasted("people", "Namn;Telefon;Övrigt\nEva Ek;0701010019;0702020017")

    assert row["telephone"] == "070-101 00 19"
    assert ("0701010019" in row.read, "0702020017" in row.read) == (True, False)
