"""Workbooks and plain text as rows, in the encodings and separators that offices write."""

import csv
import io
import re
import warnings
import zipfile
from collections import Counter
from contextlib import suppress
from dataclasses import dataclass
from datetime import date, datetime, time, timedelta
from typing import Any

from app.kernel.reading import UnreadableError
from app.kernel.texts import clean, one_line

MOST_ROWS = 20_000
PACKED = b"PK\x03\x04"
OLE = b"\xd0\xcf\x11\xe0\xa1\xb1\x1a\xe1"  # Office before 2007, and encrypted files of today
ENCRYPTED = "EncryptedPackage".encode("utf-16-le")
_MOST_COLUMNS = 2_000  # statistics have a column for each month
_MOST_CELLS = 100 * MOST_ROWS
_MOST_UNPACKED = 10 * 1024 * 1024  # bytes of XML
_NOT_A_CODE = re.compile(r'"[^"]*"|\[[^\]]*\]|\\.')
_SEPARATORS = "\t;,|"
_FILLING = re.compile("[\ufeff\x00]")  # of joined files, and of fields with a fixed width
_NOT_TEXT = re.compile("[\x01-\x08\x0e-\x19\x1b-\x1f]")
_MARKUP = re.compile(
    r"\s*(?:\{\\rtf|[\[{\s]*\{\s*\x22|<\?xml|<!doctype|<html|<table)", re.IGNORECASE
)
_SAID = re.compile(r'"?sep=(.)"?\n', re.IGNORECASE)  # Excel's own first line
_CONSTANT = re.compile(r'="(.*)"|\'([=+\-@\d].*)', re.DOTALL)  # what keeps Excel from counting
_TRIED = 200  # rows
_SAVE_AS = "Spara den som Excel-arbetsbok (.xlsx) eller CSV."


class TooManyRowsError(UnreadableError):
    """More rows than any list of an office has."""

    def __init__(self) -> None:
        super().__init__("Filen har mer än 20 000 rader, och så långa listor läses inte.")


@dataclass(frozen=True, slots=True)
class SheetCell:
    """``text`` is what a cell shows and ``value`` what a workbook stores in it."""

    text: str = ""
    value: Any = None
    bold: bool = False
    struck: bool = False  # through, or in a hidden row


@dataclass(frozen=True, slots=True)
class FileSheet:
    """A sheet, or a text file; empty rows are there too, so that rows keep their numbers."""

    name: str
    cells: list[list[SheetCell]]
    hidden: bool = False

    @property
    def rows(self) -> list[list[str]]:
        """Return the texts of its cells, without white space around them."""
        return [[clean(cell.text) for cell in row] for row in self.cells]


def sheets(content: bytes) -> list[FileSheet]:
    """Return the sheets of a workbook that are not hidden, or a text file as one sheet.

    Raises:
        UnreadableError: locked, broken, too long, or of another kind; its text says which.
    """
    if content.startswith(OLE):
        if ENCRYPTED in content:
            raise UnreadableError("Filen är låst med lösenord. Spara den utan lösenord.")
        raise UnreadableError(f"Filen har ett äldre format som inte kan läsas. {_SAVE_AS}")
    if content.startswith(PACKED):
        return [sheet for sheet in _packed(content) if not sheet.hidden]
    text = None if b"%PDF-" in content[:1024] else plain_text(decoded(content))
    if text is None:
        raise UnreadableError(f"Filen är ingen tabell. {_SAVE_AS}")
    if text.count("\n") > MOST_ROWS:
        raise TooManyRowsError
    try:
        text, rows = separated(text)
    except csv.Error as error:  # a cell longer than any list has
        raise UnreadableError(f"Filen är ingen tabell. {_SAVE_AS}") from error
    rows = rows or [[line] for line in text.split("\n")]
    return [FileSheet("", [[SheetCell(cell) for cell in row] for row in rows])]


def _packed(content: bytes) -> list[FileSheet]:
    try:
        with zipfile.ZipFile(io.BytesIO(content)) as archive:
            parts = {part.filename: part.file_size for part in archive.infolist()}
        small = sum(size for part, size in parts.items() if "/media/" not in part) <= _MOST_UNPACKED
        if small and "xl/workbook.xml" in parts:
            return workbook(content)
    except UnreadableError:
        raise
    except Exception as error:  # a broken file breaks its readers in any way
        raise UnreadableError("Filen är skadad och går inte att öppna. Spara den igen.") from error
    if "xl/workbook.xml" in parts:
        raise UnreadableError("Arbetsboken är för stor. Spara bara bladet med listan.")
    if parts.keys() & {"word/document.xml", "content.xml"}:
        raise UnreadableError(f"Filen är ett dokument av annat slag. {_SAVE_AS}")
    raise UnreadableError(f"Filen är packad eller ingen tabell. Packa upp den. {_SAVE_AS}")


def workbook(content: bytes) -> list[FileSheet]:
    """Return every sheet; formulas give their last values. Raises TooManyRowsError."""
    import openpyxl  # noqa: PLC0415 -- only whoever reads a workbook pays for the library

    with warnings.catch_warnings():
        warnings.simplefilter("ignore")  # of what it would lose if it were to save the file
        book = openpyxl.load_workbook(io.BytesIO(content), data_only=True, keep_links=False)
    return [_sheet(sheet) for sheet in book.worksheets]


def _sheet(sheet: Any) -> FileSheet:
    hidden = {row for row, one in sheet.row_dimensions.items() if one.hidden}
    # Only the cells that there are: one with a colour may stand in the millionth row.
    cells = {
        place: _cell(cell, hidden=place[0] in hidden)
        for place, cell in sheet._cells.items()  # noqa: SLF001
        if cell.value is not None and place[1] <= _MOST_COLUMNS
    }
    last = max((row for row, _ in cells), default=0)
    if last > MOST_ROWS:
        raise TooManyRowsError
    for merged in sheet.merged_cells.ranges:
        for row in range(merged.min_row + 1, min(merged.max_row, last) + 1):
            cells[row, merged.min_col] = cells.get((merged.min_row, merged.min_col), SheetCell())
    widest = max((column for _, column in cells if column * last <= _MOST_CELLS), default=0)
    columns = range(1, widest + 1)
    empty = SheetCell()
    rows = [[cells.get((row, n), empty) for n in columns] for row in range(1, last + 1)]
    return FileSheet(sheet.title, rows, hidden=sheet.sheet_state != "visible")


def _cell(cell: Any, *, hidden: bool) -> SheetCell:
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
    font = cell.font
    return SheetCell(_shown(value, codes), value, bool(font.b), hidden or bool(font.strike))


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


def plain_text(text: str) -> str | None:
    """Return the text with one kind of line break; None for markup and for what is no text."""
    text = re.sub(r"\r+\n?", "\n", _FILLING.sub("", text)).rstrip("\x1a")
    return None if _NOT_TEXT.search(text) or _MARKUP.match(text) else text


def decoded(content: bytes) -> str:
    """Return the text of a file, whichever program has saved it."""
    if content[:2] in {b"\xff\xfe", b"\xfe\xff"}:
        return content.decode("utf-16")
    start = content[:200]
    if start.count(0) > len(start) // 3:  # UTF-16 without its mark
        return content.decode("utf-16-le" if start[0] else "utf-16-be", "replace")
    with suppress(UnicodeDecodeError):
        return _mended(content.decode())
    # Windows, an old Mac, or DOS: the one that gives the most Swedish letters.
    tried = (content.decode(name, "replace") for name in ("cp1252", "mac_roman", "cp850"))
    return max(tried, key=lambda text: sum(map(text.count, "åäöé")) - text.count("\ufffd"))


def _mended(text: str) -> str:
    """Undo that UTF-8 has been opened as Windows-1252 and saved again: "BjÃ¶rkÃ¥"."""
    with suppress(UnicodeError):
        return text.lstrip("\ufeff").encode("cp1252").decode() if "Ã" in text else text
    return text


def separated(text: str) -> tuple[str, list[list[str]]]:
    """Return the text without Excel's word on its separator, and its rows if it has one.

    The separator is the one that gives the most rows the same number of cells.
    """
    said = _SAID.match(text)
    text = text[said.end() :] if said else text
    separator = max(said[1] if said else _SEPARATORS, key=lambda one: _evenness(text, one))
    if not _evenness(text, separator)[0]:
        return text, []
    return text, [list(map(_constant, row)) for row in _rows(text, separator)]


def pasted(text: str) -> list[list[str]]:
    """Return cells that were copied from a spreadsheet, which quotes those that have a break."""
    lines = "\n".join(text.splitlines())
    return [list(map(one_line, row)) for row in _rows(lines, "\t")]


def _rows(text: str, separator: str, most: int | None = None) -> list[list[str]]:
    part = "\n".join(text.split("\n", most)[:most]) if most else text
    try:
        rows = csv.reader(
            io.StringIO(part), delimiter=separator, skipinitialspace=True, strict=True
        )
        return list(rows)
    except csv.Error:  # a quotation mark that is only text must not swallow the rows after it
        return [next(csv.reader([line], delimiter=separator), []) for line in part.split("\n")]


def _evenness(text: str, separator: str) -> tuple[float, int]:
    widths = Counter(len(row) for row in _rows(text, separator, _TRIED) if len(row) > 1)
    width, rows = max(widths.items(), key=lambda one: one[::-1], default=(0, 0))
    # Commas stand in names and amounts too, and rows may lack their last, empty cells.
    return (rows * 0.9 if separator == "," else widths.total(), width)


def _constant(cell: str) -> str:
    found = _CONSTANT.fullmatch(cell)
    return found[1] or found[2] or "" if found else cell
