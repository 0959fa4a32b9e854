"""What leaves as a table opens right in Excel: no formulas, no lost zeros, real days and money."""

import io
from datetime import date, datetime

import openpyxl
import pytest

from app.kernel.text.spreadsheets.table_writer import Ore, escape_text, to_csv, to_xlsx

HEAD = ("Ärende", "Sökt", "Dag")
ROWS = [("2017/0003", Ore(60_000_000), date(2017, 2, 24)), ("=1+1", Ore(125_050), None)]


def load_sheet(content: bytes) -> openpyxl.worksheet.worksheet.Worksheet:
    book = openpyxl.load_workbook(io.BytesIO(content))
    worksheet = book.active
    assert worksheet is not None
    return worksheet


def test_csv_has_a_mark_for_utf_8_semicolons_and_a_decimal_comma():
    assert to_csv(HEAD, ROWS).decode("utf-8") == (
        '\ufeffÄrende;Sökt;Dag\r\n"=""2017/0003""";600000;2017-02-24\r\n\'=1+1;1250,5;\r\n'
    )


@pytest.mark.parametrize("text", ["=1+1", "+46", "-cmd", "@SUM(A1)", "\t=1", "\r=1"])
def test_a_formula_becomes_text(text):
    assert escape_text(text) == f"'{text}"


@pytest.mark.parametrize("text", ["0046", "2017/0003", "894701-8480", "670-6600", "2017-02"])
def test_a_name_that_looks_like_a_number_keeps_its_signs(text):
    assert escape_text(text) == f'="{text}"'


@pytest.mark.parametrize("text", ["Vägen vidare", "12 personer", "", "46", '="0"&A1'])
def test_other_text_is_left_or_stopped_but_never_a_calculation(text):
    written = escape_text(text)

    assert written in {text, f"'{text}"}
    assert written.startswith("'") or not text.startswith("=")


def test_a_workbook_holds_text_numbers_and_days_as_what_they_are():
    worksheet = load_sheet(to_xlsx("Ansökningar", HEAD, ROWS, made_on=date(2017, 3, 1)))

    cells = [[cell.value for cell in row] for row in worksheet.iter_rows()]
    assert cells == [
        list(HEAD),
        ["2017/0003", 600_000, datetime(2017, 2, 24)],  # noqa: DTZ001 -- a day in a sheet
        ["=1+1", 1250.5, None],
    ]
    assert [cell.data_type for cell in worksheet["A"]] == ["s", "s", "s"]
    assert worksheet.freeze_panes == "A2"
    assert worksheet.auto_filter.ref == "A1:C3"


def test_a_workbook_is_printed_on_whole_rows_with_its_head():
    worksheet = load_sheet(to_xlsx("Ansökningar", HEAD, ROWS, made_on=date(2017, 2, 24)))

    assert (worksheet.page_setup.orientation, worksheet.page_setup.paperSize) == ("landscape", 9)
    assert worksheet.page_setup.fitToHeight == 0  # and one page wide, which needs no saying
    assert worksheet.sheet_properties.pageSetUpPr.fitToPage
    assert worksheet.print_title_rows == "$1:$1"


def test_the_same_rows_give_the_same_workbook():
    workbooks = [to_xlsx("Ansökningar", HEAD, ROWS, made_on=date(2017, 3, 1)) for _ in range(2)]

    assert workbooks[0] == workbooks[1]


def test_an_empty_table_has_its_head():
    worksheet = load_sheet(to_xlsx("Ansökningar", HEAD, [], made_on=date(2017, 3, 1)))

    assert [cell.value for cell in worksheet[1]] == list(HEAD)


def test_rule_gdpr_a_table_passes_on_no_personnummer():
    rows = [("Samtal med 811228-9874", None, None)]

    assert "Samtal med [maskat: personnummer];;" in to_csv(HEAD, rows).decode("utf-8")
    worksheet = load_sheet(to_xlsx("Ansökningar", HEAD, rows, made_on=date(2017, 3, 1)))
    assert worksheet["A2"].value == "Samtal med [maskat: personnummer]"
