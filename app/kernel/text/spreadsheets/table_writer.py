"""Write XLSX and CSV for Swedish Excel, with no lost leading zeros or false dates. Only sums are formulas.

No person reviews an export before it is passed on, so every personnummer is masked (rule GDPR).
"""

import csv
import io
import re
from collections.abc import Iterable, Sequence
from dataclasses import dataclass
from datetime import date, datetime
from decimal import Decimal

import xlsxwriter

from app.kernel.core import money
from app.kernel.text import sensitive_content
from app.kernel.text.spreadsheets import sheet_sums

XLSX_MIMETYPE = "application/vnd.openxmlformats-officedocument.spreadsheetml.sheet"
CSV_MIMETYPE = "text/csv; charset=utf-8"


@dataclass(frozen=True, slots=True)
class Ore:
    """A cell with an amount in öre. It is written as kronor."""

    ore: int


Cell = str | int | date | Ore | None
Row = Sequence[Cell]


@dataclass(frozen=True, slots=True)
class Total:
    """In the foot of a workbook, the total of another column than the one that it stands in."""

    amount: Ore
    column: int


_FORMULA_PREFIXES = ("=", "+", "-", "@", "\t", "\r")
# Identifiers that Excel would convert to a number or a date: 0046, 2017/0003, 894701-8480.
_LOOKS_NUMERIC = re.compile(r"0\d+|\d+(?:[/-]\d+)+")
_MAX_COLUMN_WIDTH = 48  # characters


def to_csv(header: Sequence[str], rows: Iterable[Row]) -> bytes:
    """Write CSV for Swedish Excel (semicolons, UTF-8 BOM), masking personnummer."""
    buffer = io.StringIO()
    writer = csv.writer(buffer, delimiter=";", lineterminator="\r\n")
    writer.writerow(header)
    for row in rows:
        writer.writerow([_format_csv_cell(cell) for cell in row])
    return buffer.getvalue().encode("utf-8-sig")


def _format_csv_cell(cell: Cell) -> str:
    if isinstance(cell, Ore):
        return f"{money.to_kronor(cell.ore).normalize():f}".replace(".", ",")
    if isinstance(cell, str):
        return escape_text(sensitive_content.mask_personal_numbers(cell))
    return "" if cell is None else str(cell)


def escape_text(text: str) -> str:
    """Escape text so that a spreadsheet does not read it as a formula, a number or a date."""
    if _LOOKS_NUMERIC.fullmatch(text):
        return f'="{text}"'  # only digits, slashes and hyphens, so it cannot inject a formula
    return f"'{text}" if text.startswith(_FORMULA_PREFIXES) else text


def new_workbook(buffer: io.BytesIO, title: str, made_on: date) -> xlsxwriter.Workbook:
    """Create a workbook that never converts strings to formulas, URLs or numbers.

    ``made_on`` is used as the creation date, so that the same data gives the same bytes.
    """
    options = {"in_memory": True, "strings_to_formulas": False, "strings_to_urls": False}
    book = xlsxwriter.Workbook(buffer, {**options, "strings_to_numbers": False})
    book.calc_on_load = False  # Every formula has its value. With this flag, a stored 0 is read as "not calculated".
    book.set_properties(
        {
            "title": title,
            "created": datetime(made_on.year, made_on.month, made_on.day),  # noqa: DTZ001 -- a date has no time zone
        }
    )
    return book


def write_number(
    sheet: xlsxwriter.worksheet.Worksheet,
    place: tuple[int, int],
    number: float | Decimal,
    cell_format: xlsxwriter.format.Format,
    formula: str = "",
) -> None:
    """Write a number, or the formula that gives it. The number is stored too, for programs that do not calculate."""
    if formula:
        sheet.write_formula(*place, formula, cell_format, number)
    else:
        sheet.write_number(*place, number, cell_format)


def to_xlsx(
    title: str,
    header: Sequence[str],
    rows: Iterable[Row],
    *,
    made_on: date,
    foot: Iterable[Sequence[Cell | Total]] = (),
) -> bytes:
    """Write a one-sheet workbook with filters and typed cells, masking personnummer.

    The rows of ``foot`` follow an empty row, outside the filter. A number there that is its column's sum is a formula.
    """
    body = list(rows)
    buffer = io.BytesIO()
    book = new_workbook(buffer, title, made_on)
    sheet = book.add_worksheet(title[:31])
    header_style = {"bold": True, "bottom": 1, "text_wrap": True, "valign": "top"}
    right_aligned = {"align": "right", "indent": 1}  # clear of the next column's text
    formats = {
        "head": book.add_format(header_style),
        "head of numbers": book.add_format(header_style | right_aligned),
        "number": book.add_format(right_aligned),
        "day": book.add_format({"num_format": "yyyy-mm-dd", "align": "left"}),
        "money": book.add_format({"num_format": "#,##0", **right_aligned}),
        "ore": book.add_format({"num_format": "#,##0.00", **right_aligned}),
    }
    sheet.write_row(0, 0, header, formats["head"])
    widths = [len(label) for label in header]
    for row_number, row in enumerate(body, start=1):
        for column, cell in enumerate(row):
            widths[column] = max(widths[column], _write_cell(sheet, (row_number, column), cell, formats))
            if isinstance(cell, Ore | int):
                sheet.write_string(0, column, header[column], formats["head of numbers"])
    for row_number, foot_row in enumerate(foot, start=max(len(body), 1) + 2):
        for column, entry in enumerate(foot_row):
            cell = entry.amount if isinstance(entry, Total) else entry
            formula = _build_total_formula(body, entry.column if isinstance(entry, Total) else column, cell)
            widths[column] = max(widths[column], _write_cell(sheet, (row_number, column), cell, formats, formula))
    for column, width in enumerate(widths):
        sheet.set_column(column, column, min(width, _MAX_COLUMN_WIDTH) + 3)
    sheet.freeze_panes(1, 0)
    sheet.set_paper(9)  # A4
    sheet.set_landscape()
    sheet.fit_to_pages(1, 0)  # as wide as the paper, however many pages
    sheet.repeat_rows(0)
    sheet.autofilter(0, 0, max(len(body), 1), len(header) - 1)
    book.close()
    return buffer.getvalue()


def _count_hundredths(cell: Cell) -> int:
    """Return what a SUM takes from a cell, in a unit that keeps öre exact."""
    if isinstance(cell, Ore):
        return cell.ore
    return cell * 100 if isinstance(cell, int) else 0


def _build_total_formula(body: Sequence[Row], column: int, total: Cell) -> str:
    """Return the formula for a column's total; none if the rows give another, as when some are hidden."""
    if not body or _count_hundredths(total) != sum(_count_hundredths(row[column]) for row in body if row[column:]):
        return ""
    return sheet_sums.sum_rows(dict.fromkeys(range(1, len(body) + 1), 1), column)


def _write_cell(
    sheet: xlsxwriter.worksheet.Worksheet,
    place: tuple[int, int],
    cell: Cell,
    formats: dict[str, xlsxwriter.format.Format],
    formula: str = "",
) -> int:
    """Write a cell according to its type and return its width in characters."""
    if cell is None:
        return 0
    if isinstance(cell, Ore):
        cell_format = formats["ore" if cell.ore % 100 else "money"]
        write_number(sheet, place, money.to_kronor(cell.ore), cell_format, formula)
        return len(money.format_kronor(cell.ore, unit=False))
    if isinstance(cell, date):
        sheet.write_datetime(*place, datetime(cell.year, cell.month, cell.day), formats["day"])  # noqa: DTZ001 -- Excel has no time zones
        return len("2017-02-24")
    if isinstance(cell, int):
        write_number(sheet, place, cell, formats["number"], formula)
        return len(str(cell))
    text = sensitive_content.mask_personal_numbers(cell)
    sheet.write_string(*place, text)
    return max(map(len, text.splitlines()), default=0)
