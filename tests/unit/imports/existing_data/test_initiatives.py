"""Granted initiatives are read the same however an office has written them down."""

import io
from datetime import date

import pytest
from openpyxl import Workbook

from app.imports.existing_data import documents
from app.imports.existing_data.domain import initiatives
from app.imports.existing_data.domain.rows import Context
from app.imports.existing_data.domain.source import Source, SourceFormat, SourceParagraph, build_table
from app.imports.existing_data.services.initiatives import KIND
from app.kernel.core.errors import DomainError
from tests.factories.moving import read_pasted_text

ROAD = {
    "name": "Vägval Björkå",
    "owner": "Björkå kommun",
    "kronor_by_year": {"2025": 720000, "2026": 500000},
    "decided_on": "2025-02-14",
    "paragraph": 5,
    "case": "2024-31",
    "starts_on": "2025-03-01",
    "ends_on": "2026-12-31",
}
STEP = {
    "name": "Steg för steg",
    "owner": "Arbetsförmedlingen",
    "kronor_by_year": {"2025": 385500},
    "decided_on": "2025-05-16",
    "paragraph": None,
    "case": "2025-02",
    "starts_on": "2025-08-01",
    "ends_on": "2025-12-31",
}
LIST_FORMATS = {
    "years as columns, in tkr, with sums": """Beviljade insatser
Belopp i tkr
Dnr\tInsats\tInsatsägare\tPeriod\t2025\t2026\tTotalt\tUtbetalt 2025\tBeslut
2024-31\tVägval Björkå\tBjörkå kommun\t250301–261231\t720\t500\t1 220\t300\t2025-02-14 § 5
2025-02\tSteg för steg\tArbetsförmedlingen\taug–dec 2025\t385,5\t–\t385,5\t0\tOrdf. 16/5 -25
\tSumma\t\t\t1 105,5\t500\t1 605,5\t300\t
\t\t\t\t1 105,5\t500\t\t\t""",
    "a head in two rows": """Projekt;Huvudman;Start;Slut;Utbetalt;;Beviljat (tkr);;Beslut;§;Dnr
;;;;2025;2026;2025;2026;;;
Vägval Björkå;Björkå kommun;2025-03;2026-12;1;2;720;500;250214;5/2025;2024-31
Steg för steg;Arbetsförmedlingen;1 aug 2025;31 dec 2025;3;;385,5;0;16 maj 2025;deleg.;2025-02""",
    "later years without the name": """Insats;Ägare;Tid;År;Belopp;Beslutsdatum;§;Dnr
Vägval Björkå;Björkå kommun;2025-03-01 - 2026-12-31;2025;720000;2025-02-14;§ 5;2024-31
;;;2026;500000;;;
Summa Vägval;;;;1220000;;;
Steg för steg;Arbetsförmedlingen;1/8–31/12 2025;;385 500:-;2025-05-16;delegation;2025-02""",
    "years in a cell, under each owner": """Insats;Period;Beviljat;Beslut
Björkå kommun;;;
Vägval Björkå;mars 2025 – dec 2026;"2025: 720 000
2026: 500 000";Styrelsen 14 februari 2025, § 5, dnr 2024-31
Arbetsförmedlingen;;;
Steg för steg;2025-08-01 t.o.m. 2025-12-31;385 500 kr;Delegation 2025-05-16, dnr 2025-02""",
    "owner beside the name, years by their order": """Insats/ägare;Tid;Belopp år 1;År 2;Beslut;Dnr
Vägval Björkå (Björkå kommun);25-03-01--26-12-31;720000.00;500000.00;2025-02-14, 5;2024-31
Steg för steg / Arbetsförmedlingen;20250801-20251231;385500;;Del. 250516;2025-02""",
    "a column for each initiative": """Insats\tVägval Björkå\tSteg för steg
Ägare\tBjörkå kommun\tArbetsförmedlingen
Period\t2025-03-01–2026-12-31\t2025-08-01–2025-12-31
2025\t720 000\t385 500
2026\t500 000\t
Beslut\t14/2 2025 § 5\tOrdföranden 16/5 2025
Dnr\t2024-31\t2025-02""",
    "numbered names": """1. Vägval Björkå
Björkå kommun ansvarar för insatsen, som pågår 1 mars 2025 till 31 december 2026.
720 tkr 2025 och 500 tkr 2026
Styrelsens beslut 2025-02-14, § 2025:5 (dnr 2024-31)
2. Steg för steg (dnr 2025-02)
Ägare: Arbetsförmedlingen. Period: 1/8–31/12 2025. Beviljat: 385 500 kr. Beslut: ordf. 250516""",
    "lines with labels": """Pågående insatser
Vägval Björkå
Ägare: Björkå kommun
Period: 2025-03-01 – 2026-12-31
Beviljat 2025: 720 000 kr
Beviljat 2026: 500 000 kr
Totalt: 1 220 000 kr
Beslut: 2025-02-14, 5 §
Dnr: 2024-31
Insats: Steg för steg
Huvudman: Arbetsförmedlingen
Start: 2025-08-01
Slut: 2025-12-31
Belopp: 385,5 tkr
Beslut: ordföranden 2025-05-16 (dnr 2025-02)""",
    "sentences": """Här är det som förbundet finansierar just nu.
Vägval Björkå drivs av Björkå kommun från 1 mars 2025 till 31 december 2026. Styrelsen beviljade \
den 14 februari 2025 (§ 5, dnr 2024-31) totalt 1,22 mkr, varav 720 tkr för 2025 och 500 tkr 2026.
Ordföranden beviljade 16 maj 2025 Arbetsförmedlingen 385 500 kronor till insatsen Steg för steg \
för tiden 1 augusti–31 december 2025, dnr 2025-02.""",
    "points": """• Vägval Björkå (Björkå kommun), 2025-03-01–2026-12-31: 2025 720 000 kr, 2026 \
500 000 kr. Beslut 2025-02-14 § 5. Dnr 2024-31
• Arbetsförmedlingen – Steg för steg – 1/8 2025–31/12 2025 – 385.500 kr – delegation 16/5 2025 – \
dnr 2025-02""",
}


def parse_rows(text):
    return KIND.rows(read_pasted_text(text), Context())


@pytest.mark.parametrize("way", LIST_FORMATS)
def test_every_list_format_gives_the_same_initiatives(way):
    parsed_rows = parse_rows(LIST_FORMATS[way])
    assert KIND.as_json(parsed_rows)["initiatives"] == [ROAD, STEP]
    assert [row.faults for top_row in parsed_rows for row in top_row.with_children() if row.faults] == []
    assert parsed_rows[1]["delegated"]


def test_a_workbook_with_a_sheet_for_each_year_and_one_for_payments():
    book = Workbook()
    head = ["Insats", "Ägare", "Från", "Till", "Belopp", "Dnr", "Inriktning"]
    road = ["Vägval", "Björkå kommun", date(2025, 3, 1), date(2026, 12, 31)]
    for name, kronor in (("2025", 720000), ("2026", 500000), ("Utbetalningar 2027", 1)):
        sheet = book.create_sheet(name)
        sheet.append(head)
        sheet.append([*road, kronor, date(2025, 2, 1), "Strukturövergripande"])
    book.save(file := io.BytesIO())
    parsed_rows = KIND.rows(documents.read_source("Insatser.xlsx", file.getvalue()), Context())
    (initiative,) = KIND.as_json(parsed_rows)["initiatives"]
    assert (initiative["kronor_by_year"], initiative["case"]) == (ROAD["kronor_by_year"], "2025-02")
    assert parsed_rows[0]["direction"] == "structural"


def test_one_amount_for_two_years_is_not_split_by_guessing():
    (row,) = parse_rows("Insats;Ägare;Period;Belopp\nVägval;Kommunen;2025–2026;1 220 000")
    assert [(amount["year"], amount["ore"]) for amount in row.children] == [(2025, None), (2026, None)]
    assert "Fördela 1\xa0220\xa0000\xa0kr" in row.children[0].doubts["ore"]
    assert row.children[0].faults
    (row,) = parse_rows("Vägval, Björkå kommun, 2025–2026. Beviljat 500 tkr per år.")
    assert [amount["ore"] for amount in row.children] == [50_000_000] * 2


def test_missing_facts_odd_amounts_and_rejected_initiatives_are_flagged():
    small, refused, twice = parse_rows(
        "Insats;Ägare;Period;År;Belopp;Status;Beslut\nLiten;A;2025;2024;720;;\nNej;B;;2025;9000;Avslag;\n"
        "Två;C;;2025;10000;;2025-01-02 § 1\nTvå;C;;2025;20000;;2025-03-02 § 9"
    )
    assert set(small.doubts) == {"decided_on", "paragraph"}
    assert set(small.children[0].doubts) == {"ore", "year"}
    assert refused.left_out
    assert "flera beslut" in twice.doubts["decided_on"]
    grant = initiatives.build_grant(twice, date(2025, 6, 1))
    assert (grant.ore, grant.label) == ({2025: 3_000_000}, "§ 1")
    assert (grant.starts_on, grant.ends_on) == (date(2025, 1, 1), date(2025, 12, 31))


@pytest.mark.parametrize(
    ("line", "code"),
    [
        ("2025-01-01;2025-12-31;2025;;", "no_amount"),
        ("2025-01-01;2025-12-31;2025;-9000;", "amount_below_zero"),
        ("2025-06-01;2025-01-31;2025;9000;", "ends_before_start"),
        ("2025-01-01;2025-12-31;2025;9000;2025-06-02", "decided_later"),
        ("1925-01-01;1925-12-31;;9000;", "amount_year"),
    ],
)
def test_invalid_grant_is_refused(line, code):
    row = parse_rows(f"Insats;Ägare;Start;Slut;År;Belopp;Beslut\nA;B;{line}\nC;D;;;2025;9000;")[0]
    with pytest.raises(DomainError) as refused:
        initiatives.build_grant(row, date(2025, 6, 1))
    assert refused.value.code == f"moving_in.{code}"


def test_other_lists_are_not_taken_for_initiatives():
    source = read_pasted_text("Namn;Organisation;Telefon\nAnna Ek;Björkå kommun;070-174 06 11")
    assert KIND.rows(source, Context()) == []


def test_a_sentence_is_read_across_the_lines_of_a_pdf_and_a_table_below_it():
    blocks = (
        SourceParagraph("Vägval Björkå, Björkå kommun. 1/3 2025–31/12 2026. Beviljat 720", wrapped=True),
        SourceParagraph("000 kr (2025), 500 000 kr (2026)."),
        build_table([["Beslut", "14/2 2025 § 5"], ["Dnr", "2024-31"]]),
    )
    parsed_rows = KIND.rows(Source("Insatser.pdf", SourceFormat.PDF, blocks), Context())
    assert KIND.as_json(parsed_rows)["initiatives"] == [ROAD]


def test_the_column_s_own_unit_goes_before_the_title_and_a_month_needs_its_year():
    (row,) = parse_rows("Budget i tkr\nInsats;Ägare;Start;År;Belopp (kr)\nA;B;mars;2025;90000")
    assert row.children[0]["ore"] == 9_000_000
    assert row.unread == {"starts_on": "mars"}


@pytest.mark.parametrize("day", ["16 May 2025", "45793"])
def test_the_day_of_a_decision_is_read_as_spreadsheets_write_it(day):
    text = f"Insats;Huvudman;Beslutsdatum;2025\nVägval;Björkå kommun;{day};720 000"

    assert KIND.rows(read_pasted_text(text), Context())[0]["decided_on"] == date(2025, 5, 16)
