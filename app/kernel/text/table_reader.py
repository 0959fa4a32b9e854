"""Read rows from Excel workbooks and delimited text, detecting the encoding and the delimiter."""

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

from app.kernel.text.cleaning import clean_line, clean_text
from app.kernel.text.parsing import ParseError

MAX_ROWS = 20_000
ZIP_MAGIC = b"PK\x03\x04"
OLE_MAGIC = b"\xd0\xcf\x11\xe0\xa1\xb1\x1a\xe1"  # Office before 2007, and encrypted newer files
ENCRYPTED_MARKER = "EncryptedPackage".encode("utf-16-le")
_MAX_COLUMNS = 2_000  # statistics have a column for each month
_MAX_CELLS = 100 * MAX_ROWS
_MAX_UNZIPPED_SIZE = 10 * 1024 * 1024  # bytes of XML
_FORMAT_LITERAL = re.compile(r'"[^"]*"|\[[^\]]*\]|\\.')
_SEPARATORS = "\t;,|"
_PADDING = re.compile("[\ufeff\x00]")  # from concatenated files and fixed-width fields
_BINARY = re.compile("[\x01-\x08\x0e-\x19\x1b-\x1f]")
_MARKUP = re.compile(
    r"\s*(?:\{\\rtf|[\[{\s]*\{\s*\x22|<\?xml|<!doctype|<html|<table)", re.IGNORECASE
)
_SEP_LINE = re.compile(r'"?sep=(.)"?\n', re.IGNORECASE)  # Excel's delimiter hint
_ESCAPED_TEXT = re.compile(r'="(.*)"|\'([=+\-@\d].*)', re.DOTALL)  # Excel's escapes for text
_SAMPLE_ROWS = 200  # for detecting the delimiter
_SAVE_AS_HINT = "Spara den som Excel-arbetsbok (.xlsx) eller CSV."


class TooManyRowsError(ParseError):
    """The file has more than ``MAX_ROWS`` rows, far more than any real list."""

    def __init__(self) -> None:
        super().__init__("Filen har mer än 20 000 rader, och så långa listor läses inte.")


@dataclass(frozen=True, slots=True)
class SheetCell:
    """``text`` is what the cell displays; ``value`` is what the workbook stores."""

    text: str = ""
    value: Any = None
    bold: bool = False
    struck: bool = False  # struck through, or in a hidden row


@dataclass(frozen=True, slots=True)
class FileSheet:
    """A worksheet or a text file. Empty rows are included, so that row numbers are preserved."""

    name: str
    cells: list[list[SheetCell]]
    hidden: bool = False

    @property
    def rows(self) -> list[list[str]]:
        """The cells' texts, normalized and stripped."""
        return [[clean_text(cell.text) for cell in row] for row in self.cells]


def read_sheets(content: bytes) -> list[FileSheet]:
    """Read the visible sheets of a workbook, or a text file as a single sheet.

    Raises:
        ParseError: the file is password-protected, corrupt, too long or of another format.
    """
    if content.startswith(OLE_MAGIC):
        if ENCRYPTED_MARKER in content:
            raise ParseError("Filen är låst med lösenord. Spara den utan lösenord.")
        raise ParseError(f"Filen har ett äldre format som inte kan läsas. {_SAVE_AS_HINT}")
    if content.startswith(ZIP_MAGIC):
        return [sheet for sheet in _read_zip(content) if not sheet.hidden]
    text = None if b"%PDF-" in content[:1024] else as_plain_text(decode_text(content))
    if text is None:
        raise ParseError(f"Filen är ingen tabell. {_SAVE_AS_HINT}")
    if text.count("\n") > MAX_ROWS:
        raise TooManyRowsError
    try:
        text, rows = parse_delimited(text)
    except csv.Error as error:  # a cell exceeds the csv module's size limit
        raise ParseError(f"Filen är ingen tabell. {_SAVE_AS_HINT}") from error
    rows = rows or [[line] for line in text.split("\n")]
    return [FileSheet("", [[SheetCell(cell) for cell in row] for row in rows])]


def _read_zip(content: bytes) -> list[FileSheet]:
    try:
        with zipfile.ZipFile(io.BytesIO(content)) as archive:
            sizes = {member.filename: member.file_size for member in archive.infolist()}
        is_small = (
            sum(size for member, size in sizes.items() if "/media/" not in member)
            <= _MAX_UNZIPPED_SIZE
        )
        if is_small and "xl/workbook.xml" in sizes:
            return read_workbook(content)
    except ParseError:
        raise
    except Exception as error:  # a corrupt file can make the libraries raise anything
        raise ParseError("Filen är skadad och går inte att öppna. Spara den igen.") from error
    if "xl/workbook.xml" in sizes:
        raise ParseError("Arbetsboken är för stor. Spara bara bladet med listan.")
    if sizes.keys() & {"word/document.xml", "content.xml"}:
        raise ParseError(f"Filen är ett dokument av annat slag. {_SAVE_AS_HINT}")
    raise ParseError(f"Filen är packad eller ingen tabell. Packa upp den. {_SAVE_AS_HINT}")


def read_workbook(content: bytes) -> list[FileSheet]:
    """Read all sheets, hidden ones too. Formulas give cached values. Raises TooManyRowsError."""
    import openpyxl  # noqa: PLC0415 -- slow to import and rarely needed

    with warnings.catch_warnings():
        warnings.simplefilter("ignore")  # about features that would be lost on saving
        book = openpyxl.load_workbook(io.BytesIO(content), data_only=True, keep_links=False)
    return [_read_sheet(sheet) for sheet in book.worksheets]


def _read_sheet(sheet: Any) -> FileSheet:
    hidden_rows = {row for row, dimension in sheet.row_dimensions.items() if dimension.hidden}
    # Visit only cells that exist: an empty but coloured cell may be in the millionth row.
    cells = {
        position: _read_cell(cell, hidden=position[0] in hidden_rows)
        for position, cell in sheet._cells.items()  # noqa: SLF001
        if cell.value is not None and position[1] <= _MAX_COLUMNS
    }
    last_row = max((row for row, _ in cells), default=0)
    if last_row > MAX_ROWS:
        raise TooManyRowsError
    for merged in sheet.merged_cells.ranges:
        for row in range(merged.min_row + 1, min(merged.max_row, last_row) + 1):
            cells[row, merged.min_col] = cells.get((merged.min_row, merged.min_col), SheetCell())
    last_column = max((column for _, column in cells if column * last_row <= _MAX_CELLS), default=0)
    columns = range(1, last_column + 1)
    empty = SheetCell()
    rows = [
        [cells.get((row, column), empty) for column in columns] for row in range(1, last_row + 1)
    ]
    return FileSheet(sheet.title, rows, hidden=sheet.sheet_state != "visible")


def _read_cell(cell: Any, *, hidden: bool) -> SheetCell:
    value = cell.value
    if isinstance(value, timedelta):
        value = (datetime.min + value % timedelta(days=1)).time()  # noqa: DTZ901 -- time of day only
    if isinstance(value, datetime) and value.time() == time(0):
        value = value.date()
    if isinstance(value, float) and value.is_integer():
        value = int(value)
    if isinstance(value, bool):
        value = "Ja" if value else "Nej"
    format_codes = _FORMAT_LITERAL.sub("", cell.number_format or "").lower()
    font = cell.font
    return SheetCell(
        _format_value(value, format_codes), value, bool(font.b), hidden or bool(font.strike)
    )


def _format_value(value: object, format_codes: str) -> str:
    match value:
        case datetime():
            return f"{value:%Y-%m-%d %H:%M}"
        case date():
            return (
                f"{value:%Y-%m}"
                if "y" in format_codes and "d" not in format_codes
                else value.isoformat()
            )
        case time():
            return f"{value:%H:%M}"
        case int() if re.fullmatch("0+", format_codes):
            return str(value).zfill(len(format_codes))
        case float():
            return f"{value:.6f}".rstrip("0").rstrip(".").replace(".", ",")
    return str(value)


def as_plain_text(text: str) -> str | None:
    """Normalize line breaks and drop padding. Returns None for markup and binary data."""
    text = re.sub(r"\r+\n?", "\n", _PADDING.sub("", text)).rstrip("\x1a")
    return None if _BINARY.search(text) or _MARKUP.match(text) else text


def decode_text(content: bytes) -> str:
    """Decode a text file, guessing its encoding."""
    if content[:2] in {b"\xff\xfe", b"\xfe\xff"}:
        return content.decode("utf-16")
    head = content[:200]
    if head.count(0) > len(head) // 3:  # UTF-16 without a BOM
        return content.decode("utf-16-le" if head[0] else "utf-16-be", "replace")
    with suppress(UnicodeDecodeError):
        return _fix_mojibake(content.decode())
    # Windows, classic Mac or DOS: choose the one that gives the most Swedish letters.
    candidates = (content.decode(codec, "replace") for codec in ("cp1252", "mac_roman", "cp850"))
    return max(candidates, key=lambda text: sum(map(text.count, "åäöé")) - text.count("\ufffd"))


def _fix_mojibake(text: str) -> str:
    """Repair UTF-8 that was opened as Windows-1252 and saved again: "BjÃ¶rkÃ¥"."""
    with suppress(UnicodeError):
        return text.lstrip("\ufeff").encode("cp1252").decode() if "Ã" in text else text
    return text


def parse_delimited(text: str) -> tuple[str, list[list[str]]]:
    """Return the text without Excel's "sep=" line, and its rows (none if it has no delimiter).

    The delimiter is the one that gives the most rows the same number of cells.
    """
    hint = _SEP_LINE.match(text)
    text = text[hint.end() :] if hint else text
    separator = max(
        hint[1] if hint else _SEPARATORS, key=lambda candidate: _separator_score(text, candidate)
    )
    if not _separator_score(text, separator)[0]:
        return text, []
    return text, [list(map(_unescape_cell, row)) for row in _parse_rows(text, separator)]


def parse_pasted(text: str) -> list[list[str]]:
    """Parse cells pasted from a spreadsheet: tab-separated, quoted if they contain a newline."""
    lines = "\n".join(text.splitlines())
    return [list(map(clean_line, row)) for row in _parse_rows(lines, "\t")]


def _parse_rows(text: str, separator: str, max_rows: int | None = None) -> list[list[str]]:
    sample = "\n".join(text.split("\n", max_rows)[:max_rows]) if max_rows else text
    try:
        rows = csv.reader(
            io.StringIO(sample), delimiter=separator, skipinitialspace=True, strict=True
        )
        return list(rows)
    except csv.Error:  # a stray quotation mark must not swallow the following rows
        return [next(csv.reader([line], delimiter=separator), []) for line in sample.split("\n")]


def _separator_score(text: str, separator: str) -> tuple[float, int]:
    widths = Counter(len(row) for row in _parse_rows(text, separator, _SAMPLE_ROWS) if len(row) > 1)
    width, row_count = max(widths.items(), key=lambda entry: entry[::-1], default=(0, 0))
    # Commas also occur in names and amounts, and rows may omit their trailing empty cells.
    return (row_count * 0.9 if separator == "," else widths.total(), width)


def _unescape_cell(cell: str) -> str:
    match = _ESCAPED_TEXT.fullmatch(cell)
    return match[1] or match[2] or "" if match else cell
