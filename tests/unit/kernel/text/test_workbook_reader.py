"""A workbook is read as it is displayed, and only filled cells count against the limits."""

import tracemalloc
from datetime import date

import pytest

from app.kernel.text.office_archive import LimitError
from app.kernel.text.parsing import ParseError
from app.kernel.text.spreadsheets import workbook_reader
from app.kernel.text.spreadsheets.number_formats import display_value
from app.kernel.text.spreadsheets.table_reader import parse_pasted, read_sheets
from tests.factories.office_xml import excel_file, replace_in_sheet

ROWS = [["Konto", "Saldo"], ["1930", "5"], ["2067", "-5"]]


@pytest.mark.parametrize("merged", ["A2:A1048576", "A2:A3"])
def test_a_merged_range_is_clipped_to_the_filled_rows(merged):
    ranges = f'<mergeCell ref="{merged}"/><mergeCell ref="C1:XFD1048576"/>'
    content = replace_in_sheet(excel_file(ROWS), "</sheetData>", f"</sheetData><mergeCells>{ranges}</mergeCells>")
    read_sheets(excel_file(ROWS))  # the imports are not to be measured

    tracemalloc.start()
    (sheet,) = read_sheets(content)
    peak = tracemalloc.get_traced_memory()[1]
    tracemalloc.stop()

    assert sheet.rows == [*ROWS[:2], ["1930", "-5"]]
    assert peak < 2_000_000


def test_empty_formatted_rows_and_a_stray_space_do_not_count():
    empty = "".join(f'<row r="{n}"><c r="A{n}" s="0"/></row>' for n in range(30_001, 55_000))
    content = excel_file(ROWS, lambda _, sheet: sheet.write(29_999, 0, " "))

    (sheet,) = read_sheets(replace_in_sheet(content, "</sheetData>", f"{empty}</sheetData>"))

    assert sheet.rows == ROWS
    assert read_sheets(b"Konto;Saldo\n1930;5\n2067;-5\n" + b";\n" * 25_000)[0].rows == ROWS


def test_a_cell_far_away_is_read_and_keeps_its_row_number():
    (sheet,) = read_sheets(excel_file(ROWS, lambda _, sheet: sheet.write("XFD30000", "x")))

    assert (len(sheet.rows), sheet.rows[-1][-1]) == (30_000, "x")


@pytest.mark.parametrize(("limit", "unit"), [("MAX_ROWS", "rader"), ("MAX_CELLS", "celler")])
def test_a_workbook_past_a_limit_is_refused(monkeypatch, limit, unit):
    monkeypatch.setattr(workbook_reader, limit, 2)

    with pytest.raises(LimitError) as refusal:
        read_sheets(excel_file(ROWS))

    assert refusal.value.unit == unit


@pytest.mark.parametrize(
    ("value", "number_format", "displayed"),
    [
        (1_150_400, "#,##0,", ("1150,4", "tkr")),
        (1_150_000, "0.0,,", ("1,15", "mkr")),
        (1_150_000, '#,##0," tkr"', ("1150 tkr", "")),
        (-2_000, r"#,##0,_);[Red]\(#,##0,\)", ("-2", "tkr")),
        (1_150, r"#,##0\ \t\k\r", ("1150 tkr", "")),
        (1_150, '#,##0.00" kr, ca"', ("1150", "")),
        (1_150_000, '[>=1000000]0.0,," mkr";0', ("1150000", "")),
        (0, "0,", ("0", "")),
        (0.255, "0%", ("25,5 %", "")),
        (25, '0"%"', ("25", "")),
    ],
)
def test_a_format_that_scales_is_respected_without_rounding(value, number_format, displayed):
    assert display_value(value, number_format) == displayed


def test_a_workbook_from_an_old_mac_counts_days_from_1904():
    options = {"date_1904": True, "default_date_format": "yyyy-mm-dd"}

    assert read_sheets(excel_file([[date(2025, 2, 14)]], **options))[0].rows == [["2025-02-14"]]


def test_what_is_hidden_or_struck_is_pointed_out():
    def change(book, sheet):
        struck = book.add_format({"font_strikeout": True})
        sheet.set_row(1, options={"hidden": True})
        sheet.set_row(2, options={"hidden": True})
        sheet.set_column("B:F", options={"hidden": True})
        sheet.write("A4", "3010", struck)
        sheet.write_rich_string("A5", struck, "60", " 45")
        other = book.add_worksheet("Gammalt")
        other.write("A1", "x")
        other.hide()

    sheet, hidden = read_sheets(excel_file(ROWS, change))

    assert [row[0] for row in sheet.rows] == ["Konto", "1930", "2067", "3010", "45"]
    assert [(row[0].hidden, row[0].struck) for row in sheet.cells[2:]] == [(1, 0), (0, 1), (0, 0)]
    places = ("rad 2–3 dold", "kolumn B dold", "rad 4 överstruken", "rad 5 överstrukna")
    assert all(place in remark for place, remark in zip(places, sheet.remarks, strict=True))
    assert (hidden.rows, len(hidden.remarks)) == ([], 1)
    assert read_sheets(excel_file(ROWS))[0].remarks == ()


@pytest.mark.parametrize(
    ("text", "rows"),
    [
        ('"Två\nrader"\t1;2', [["Två rader", "1;2"]]),
        ("a;1\r\nb;2", [["a", "1"], ["b", "2"]]),
        ("a\nb\nc\nd\t1", [["a"], ["b"], ["c"], ["d", "1"]]),
        ('"a\t1\nb;2\t3', [["a 1"], ["b;2", "3"]]),
    ],
)
def test_pasted_cells_are_split_at_the_separator_that_they_use(text, rows):
    assert parse_pasted(text, "\t;") == rows


def test_what_is_seen_but_not_read_is_named():
    def change(_, sheet):
        sheet.insert_textbox("D2", "Därtill 50 000 kr")
        sheet.write_comment("B2", "Preliminärt")
        sheet.write_formula("B4", "=B2*2")
        sheet.write_formula("B5", "=1/0", value="#DIV/0!")
        sheet.write_formula("B6", "=B2*2", value=10)

    (sheet,) = read_sheets(excel_file(ROWS, change))

    assert sheet.rows[3:] == [[], ["", "#DIV/0!"], ["", "10"]]
    places = ("värde i B4.", "felvärden i B5.", "”Därtill 50 000 kr”", "”B2: Preliminärt”")
    assert all(place in remark for place, remark in zip(places, sheet.remarks, strict=True))


def test_a_sheet_with_a_broken_entity_is_refused_as_damaged(capfd):
    """Before 6.2.1, lxml freed the entity's elements while the reader still had them."""
    row = "<row xmlns='http://schemas.openxmlformats.org/spreadsheetml/2006/main'/>"
    doctype = f'<!DOCTYPE worksheet [<!ENTITY rows "{row}<row>">]>'
    content = replace_in_sheet(excel_file(ROWS), "<worksheet ", f"{doctype}<worksheet ")

    with pytest.raises(ParseError) as refusal:
        read_sheets(replace_in_sheet(content, "<sheetData>", "<sheetData>&rows;"))

    assert str(refusal.value) == "Filen är skadad och går inte att öppna. Spara den igen."
    assert capfd.readouterr().err == ""
