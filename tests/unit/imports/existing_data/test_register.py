"""An office's register is read whatever its columns are called, and its numbers stay."""

import pytest

from app.association.register.domain.case_numbers import parse_foreign_number
from app.imports.existing_data.domain.rows import Context, list_included_rows
from app.imports.existing_data.services.register import KIND
from tests.factories.moving import read_pasted_text


def parse_rows(text: str):
    return KIND.rows(read_pasted_text(text), Context())


def parse_json(text: str):
    return KIND.as_json(parse_rows(text))


@pytest.mark.parametrize(
    ("first", "last", "following"),
    [
        ("2025/2", "2025/13", "2025/14"),
        ("2025:002", "2025:013", "2025:014"),
        ("2/25", "13/25", "14/25"),
        ("25-02", "25-07", "25-08"),
        ("SF 2024.99", "SF 2025.1", "SF 2025.2"),
        ("2025-02", "2025-13", "2025-14"),
        ("A", "B", None),
    ],
)
def test_numbers_are_kept_and_the_next_one_follows(first, last, following):
    parsed = parse_json(f"Dnr;Datum;I/U;Ärende\n{first};2025-01-15;Uppr;Plan\n{last};2025-02-01;Uppr;Budget")

    assert [case["number"] for case in parsed["cases"]] == [first, last]
    assert parsed["next_number"] == following


def test_number_without_a_year_is_not_part_of_a_series():
    assert parse_foreign_number("7/123", 2025) is None
    assert parse_foreign_number("Protokoll 2025-02-14", 2025) is None


@pytest.mark.parametrize(
    "text",
    [
        # the case on a row of its own, months in between, a sum below
        (
            "Diarium 2025\nNr;Ärende;Handling;Datum;Riktning;Motpart;Avslutad\nJanuari;;;;;;\n"
            "2;Ansökan;;;;;2025-05-20\n;;Blankett;15/1 2025;Ink;Tallvik;\n;;Beslut;20/5 2025;"
            "Utg;Tallvik;\nSumma;;2;;;;"
        ),
        # a column for each way, records numbered after their case
        (
            "Innehåll\tInkom\tUtgående\tFrån/till\tDiarienummer\tRubrik\tAd acta\n"
            "Blankett\t250115\t\tTallvik\tDnr 2025-02:1\tAnsökan\t\n"
            "Beslut\t\t250520\tTallvik\t2025-02:2\tAnsökan\t250520"
        ),
        # the way is told by who sent it; Excel has written the number as a day
        (
            "Dnr,Ärende/handling,Datum,Avsändare,Mottagare,Avslutat,Sekretess\n"
            "2025-02-01,Ansökan: Blankett,2025-01-15,Tallvik,-,2025-05-20,Nej\n"
            "2025-02-01,Ansökan: Beslut,2025-05-20,,Tallvik,,"
        ),
    ],
)
def test_the_same_case_in_other_layouts(text):
    record = {"counterpart": "Tallvik"}

    assert parse_json(text)["cases"] == [
        {
            "number": "2025-02",
            "heading": "Ansökan",
            "counterpart": "Tallvik",
            "closed_on": "2025-05-20",
            "confidential": False,
            "records": [
                record | {"dated": "2025-01-15", "direction": "in", "content": "Blankett"},
                record | {"dated": "2025-05-20", "direction": "out", "content": "Beslut"},
            ],
        }
    ]


def test_unparsable_values_are_flagged_and_their_text_kept():
    text = (
        "Dnr;Ärende;Handling;Datum;Typ;Motpart;Sekr;Status\n2025-1;Plan;Brev;i våras;Fax;;x;Klar\n"
        "2025-1;Budget;Svar;2025-03-01;U;;;"
    )
    (case,) = list_included_rows(parse_rows(text), "case")
    first, second = case.children

    assert first.unread == {"dated": "i våras", "direction": "Fax"}
    assert (set(case.doubts), set(second.doubts)) == ({"heading", "provision"}, {"counterpart"})
    assert (case["closed"], case["closed_on"], case["confidential"]) == (True, None, True)


def test_a_list_without_numbers_of_cases_is_no_register():
    assert KIND.rows(read_pasted_text("Namn;Datum;Typ;Ärende\nEva;2025-01-01;x;y"), Context()) == []


def test_rule_o3_secrecy_that_a_remark_speaks_of_marks_the_case():
    cases = list_included_rows(
        parse_rows(
            "Dnr;Inkom/upprättad;Från;Till;Ärende;Anmärkning\n"
            "2025-1;2025-01-02;Eva;;Begäran;Sekretess 26 kap 1 § OSL\n"
            "2025-2;2025-01-03;;Eva;Svar;Hemligt\n"
            "2025-3;2025-01-04;Eva;;Utbildning om sekretess;Klart"
        ),
        "case",
    )

    assert [case["confidential"] for case in cases] == [True, True, False]
    assert cases[0]["provision"] == "Sekretess 26 kap 1 § OSL"
    assert cases[1].list_children("record")[0]["direction"] == "out"


@pytest.mark.parametrize("excel_text", ["feb-25", "Feb-25", "1 Feb 2025", "01.02.2025", "2025-02-01"])
def test_a_number_that_excel_has_saved_as_a_month_is_the_number_again(excel_text):
    parsed = parse_json(f"Dnr;Datum;I/U;Ärende\n{excel_text};2025-01-15;Uppr;Plan\nKSF 25;2025-01-16;Uppr;Mål")

    assert {case["number"] for case in parsed["cases"]} == {"2025-02", "KSF 25"}


def test_an_outline_may_have_the_heading_on_its_own_line_and_a_record_without_a_direction():
    (case,) = (row for row in parse_rows("Dnr 2025/7\nNya lokaler\n2025-01-15 Offert") if row.group != "numbering")

    assert (case["number"], case["heading"]) == ("2025/7", "Nya lokaler")
    assert [(str(record["dated"]), record["content"]) for record in case.children] == [("2025-01-15", "Offert")]
