"""Tables as an Excel workbook: a sheet for each, with real numbers."""

import io
import re
from collections.abc import Container, Iterable
from datetime import date

from xlsxwriter import Workbook
from xlsxwriter.worksheet import Worksheet

from app.figures.domain.exhibits import Cell, Table, Unit, Weight
from app.kernel.finding import without_numbers
from app.kernel.spreadsheets import new_book

_FORMATS = {
    Unit.ORE: "#,##0",
    Unit.COUNT: "#,##0",
    Unit.PER_CENT: "0\\ %",
    Unit.PER_MILLE: "0.0\\ %",
}
_PARTS = {Unit.ORE: 100, Unit.COUNT: 1, Unit.PER_CENT: 100, Unit.PER_MILLE: 1000}
_LOOKS: dict[Weight, dict[str, object]] = {
    Weight.PLAIN: {},
    Weight.HEADING: {"bold": True},
    Weight.SUM: {"bold": True, "top": 1},
}
_OF_HEADS: dict[str, object] = {"bold": True, "bottom": 1}
_NOT_IN_NAMES = re.compile(r"[\[\]:*?/\\'\x00-\x1f]")
_LONGEST_NAME, _WIDEST, _HEAD = 31, 60, 2  # letters, letters, the row of the heads


def workbook(title: str, tables: Iterable[Table], made_on: date) -> bytes:
    """Return the workbook; the same tables and day give the same bytes."""
    out = io.BytesIO()
    book = new_book(out, title, made_on)
    taken: set[str] = set()
    for table in tables:
        name = _sheet_name(without_numbers(table.caption), taken)
        taken.add(name.lower())
        _fill(book, book.add_worksheet(name), table)
    book.close()
    return out.getvalue()


def _sheet_name(caption: str, taken: Container[str]) -> str:
    name = words = _NOT_IN_NAMES.sub(" ", caption)[:_LONGEST_NAME].strip() or "Tabell"
    number = 1
    while name.lower() in taken:
        number += 1
        name = f"{words[: _LONGEST_NAME - 5]} {number}"
    return name


def _fill(book: Workbook, sheet: Worksheet, table: Table) -> None:
    noted = ["Not"] if table.has_notes else []
    heads = [table.columns[0], *noted, *table.columns[1:]]
    right = [False] * (1 + len(noted)) + list(table.numeric)
    lines = [([Cell(head) for head in heads], _OF_HEADS), *_lines(table)]
    sheet.write_string(0, 0, without_numbers(table.caption), book.add_format({"bold": True}))
    for row, (cells, look) in enumerate(lines, start=_HEAD):
        for column, cell in enumerate(cells):
            own = {**look, "align": "right" if right[column] else "left", "valign": "top"}
            if cell.value is None or not right[column]:
                text = without_numbers(cell.text)
                sheet.write_string(row, column, text, book.add_format({**own, "text_wrap": True}))
            else:
                shown = book.add_format({**own, "num_format": _FORMATS[cell.unit]})
                sheet.write_number(row, column, cell.value / _PARTS[cell.unit], shown)
    for column in range(len(heads)):
        longest = max(len(cells[column].text) for cells, _ in lines)
        sheet.set_column(column, column, min(longest, _WIDEST) + 4)
    if table.remark:
        sheet.write_string(_HEAD + len(lines) + 1, 0, without_numbers(table.remark))
    sheet.freeze_panes(_HEAD + 1, 1)
    sheet.set_paper(9)  # A4
    sheet.fit_to_pages(1, 0)
    sheet.repeat_rows(_HEAD)


def _lines(table: Table) -> list[tuple[list[Cell], dict[str, object]]]:
    noted = table.has_notes
    return [
        (
            [Cell(row.label), *([Cell(row.note)] if noted else []), *table.cells_of(row)],
            _LOOKS[row.weight],
        )
        for row in table.rows
    ]
