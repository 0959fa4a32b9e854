"""A workbook of Excel: every sheet's cells, as they are shown and as they are stored."""

import re
import warnings
from datetime import date, datetime, time, timedelta
from io import BytesIO
from typing import Any

from app.kernel.errors import DomainError
from app.moving_in.documents.plain import MOST_ROWS
from app.moving_in.domain.source import Cell, Form, Source, Table, table_of

_MOST_COLUMNS = 100
_NOT_A_CODE = re.compile(r'"[^"]*"|\[[^\]]*\]|\\.')


def read(name: str, content: bytes) -> Source:
    """Return a table for each sheet that holds something; formulas give their last values."""
    import openpyxl  # noqa: PLC0415 -- only whoever moves in pays for the library

    with warnings.catch_warnings():
        warnings.simplefilter("ignore")  # of what it would lose if it were to save the file
        book = openpyxl.load_workbook(BytesIO(content), data_only=True, keep_links=False)
    tables = (_table(name, sheet) for sheet in book.worksheets)
    return Source(name, Form.WORKBOOK, tuple(table for table in tables if table.lines))


def _table(name: str, sheet: Any) -> Table:
    # Only the cells that there are: one with a colour may stand in the millionth row.
    cells = {
        place: _cell(cell)
        for place, cell in sheet._cells.items()  # noqa: SLF001
        if cell.value is not None and place[1] <= _MOST_COLUMNS
    }
    last = max((row for row, _ in cells), default=0)
    if last > MOST_ROWS:
        raise DomainError("moving_in.too_long", name=name, most="20 000", unit="rader")
    for merged in sheet.merged_cells.ranges:
        for row in range(merged.min_row + 1, min(merged.max_row, last) + 1):
            cells[row, merged.min_col] = cells.get((merged.min_row, merged.min_col), Cell())
    columns = range(1, max((column for _, column in cells), default=0) + 1)
    rows = ([cells.get((row, n), "") for n in columns] for row in range(1, last + 1))
    return table_of(rows, sheet.title, hidden=sheet.sheet_state != "visible")


def _cell(cell: Any) -> Cell:
    value = cell.value
    if isinstance(value, timedelta):
        value = (datetime.min + value % timedelta(days=1)).time()  # noqa: DTZ901 -- only the clock
    if isinstance(value, datetime) and value.time() == time(0):
        value = value.date()
    if isinstance(value, float) and value.is_integer():
        value = int(value)
    if isinstance(value, bool):
        value = "Ja" if value else "Nej"
    codes = _NOT_A_CODE.sub("", cell.number_format or "").lower()
    return Cell(_shown(value, codes), value, bold=bool(cell.font and cell.font.b))


def _shown(value: object, codes: str) -> str:
    match value:
        case datetime():
            return f"{value:%Y-%m-%d %H:%M}"
        case date():
            return f"{value:%Y-%m}" if "y" in codes and "d" not in codes else value.isoformat()
        case time():
            return f"{value:%H:%M}"
        case int() if re.fullmatch("0+", codes):
            return str(value).zfill(len(codes))
        case float():
            return f"{value:.6f}".rstrip("0").rstrip(".").replace(".", ",")
    return str(value)
