"""Read rows from a file or from pasted cells, detecting the format, encoding and delimiter."""

import csv
import io
import re
from collections import Counter
from collections.abc import Sequence
from contextlib import suppress

from app.kernel.text.charsets import decode_text
from app.kernel.text.cleaning import clean_line
from app.kernel.text.office_archive import LimitError, open_archive
from app.kernel.text.parsing import ParseError
from app.kernel.text.skipped_content import describe_sheet
from app.kernel.text.spreadsheets.workbook_reader import MAX_ROWS, WORKBOOK_PART, FileSheet, SheetCell, read_workbook

ZIP_MAGIC = b"PK\x03\x04"
OLE_MAGIC = b"\xd0\xcf\x11\xe0\xa1\xb1\x1a\xe1"  # Office before 2007, and encrypted newer files
ENCRYPTED_MARKER = "EncryptedPackage".encode("utf-16-le")
_SEPARATORS = "\t;,|"
_PADDING = re.compile("[\ufeff\x00]")  # from concatenated files and fixed-width fields
_BINARY = re.compile("[\x01-\x08\x0e-\x19\x1b-\x1f]")
_MARKUP = re.compile(r"\s*(?:\{\\rtf|[\[{\s]*\{\s*\x22|<\?xml|<!doctype|<html|<table)", re.IGNORECASE)
_SEP_LINE = re.compile(r'"?sep=(.)"?\n', re.IGNORECASE)  # Excel's delimiter hint
_ESCAPED_TEXT = re.compile(r'="(.*)"|\'([=+\-@\d].*)', re.DOTALL)  # Excel's escapes for text
_EMPTY_ROW = re.compile(r"^[ \t;,|]+$", re.MULTILINE)
_MAX_LINES = 1_048_576  # empty ones too; as many as a sheet has
_SAMPLE_ROWS = 200  # for detecting the delimiter
_SAVE_AS_HINT = "Spara den som Excel-arbetsbok (.xlsx) eller CSV."


def read_sheets(content: bytes) -> list[FileSheet]:
    """Read a workbook, or a text file as one sheet; hidden sheets come without cells.

    Raises:
        ParseError: the file is password-protected, corrupt, too long or of another format.
    """
    if content.startswith(OLE_MAGIC):
        if ENCRYPTED_MARKER in content:
            raise ParseError("Filen är låst med lösenord. Spara den utan lösenord.")
        raise ParseError(f"Filen har ett äldre format som inte kan läsas. {_SAVE_AS_HINT}")
    if content.startswith(ZIP_MAGIC):
        return [_as_unread_sheet(sheet) if sheet.hidden else sheet for sheet in _read_zip(content)]
    text = None if b"%PDF-" in content[:1024] else as_plain_text(decode_text(content))
    if text is None:
        raise ParseError(f"Filen är ingen tabell. {_SAVE_AS_HINT}")
    text = limit_rows(text)
    try:
        text, rows = parse_delimited(text)
    except csv.Error as error:  # a cell exceeds the csv module's size limit
        raise ParseError(f"Filen är ingen tabell. {_SAVE_AS_HINT}") from error
    rows = rows or [[line] for line in text.split("\n")]
    return [FileSheet("", [[SheetCell(cell) for cell in row] for row in rows])]


def _as_unread_sheet(sheet: FileSheet) -> FileSheet:
    """Replace a hidden sheet's cells with a description of what is left unread."""
    unread = (describe_sheet(sheet.name, sheet.rows, hidden=True),) if sheet.cells else ()
    return FileSheet(sheet.name, [], hidden=True, unread=unread)


def _read_zip(content: bytes) -> list[FileSheet]:
    try:
        with open_archive(content) as archive:
            names = set(archive.namelist())
            if WORKBOOK_PART in names:
                return read_workbook(archive)
    except ParseError:
        raise
    except Exception as error:  # a corrupt file can make the libraries raise anything
        raise ParseError("Filen är skadad och går inte att öppna. Spara den igen.") from error
    if names & {"word/document.xml", "content.xml"}:
        raise ParseError(f"Filen är ett dokument av annan typ. {_SAVE_AS_HINT}")
    raise ParseError(f"Filen är ett zip-arkiv eller innehåller ingen tabell. Packa upp den. {_SAVE_AS_HINT}")


def limit_rows(text: str, max_rows: int = MAX_ROWS) -> str:
    """Raise LimitError for too many filled rows; blank a long text's separator-only rows.

    Excel saves every formatted row to CSV, so only filled rows count.
    """
    if text.count("\n") <= max_rows:
        return text
    text = _EMPTY_ROW.sub("", text).rstrip("\n")
    if text.count("\n") > _MAX_LINES or sum(map(bool, text.split("\n"))) > max_rows:
        raise LimitError(max_rows, "rader")
    return text


def as_plain_text(text: str) -> str | None:
    """Normalize line breaks and letters, and drop padding. Returns None for markup and binary data."""
    text = re.sub(r"\r+\n?", "\n", _PADDING.sub("", fix_mojibake(text))).rstrip("\x1a")
    return None if _BINARY.search(text) or _MARKUP.match(text) else text


def get_cell(row: Sequence[str], column: int | None) -> str:
    return row[column] if column is not None and column < len(row) else ""


def fix_mojibake(text: str) -> str:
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
    separator = max(hint[1] if hint else _SEPARATORS, key=lambda candidate: _separator_score(text, candidate))
    if not _separator_score(text, separator)[0]:
        return text, []
    return text, [list(map(_unescape_cell, row)) for row in _parse_rows(text, separator)]


def parse_pasted(text: str, separators: str = "\t") -> list[list[str]]:
    """Parse cells pasted from a spreadsheet, which quotes those that contain a newline.

    Of several separators the first that stands on a third of the lines is used, or else the one
    that stands on most.
    """
    lines = text.splitlines()
    enough = sum(bool(line.strip()) for line in lines) / 3
    separator = max(separators, key=lambda sign: min(enough, sum(sign in line for line in lines)))
    try:
        rows = _parse_rows("\n".join(lines), separator)
    except csv.Error:  # a cell exceeds the csv module's size limit
        rows = [line.split(separator) for line in lines]
    return [list(map(clean_line, row)) for row in rows]


def _parse_rows(text: str, separator: str, max_rows: int | None = None) -> list[list[str]]:
    sample = "\n".join(text.split("\n", max_rows)[:max_rows]) if max_rows else text
    try:
        rows = csv.reader(io.StringIO(sample), delimiter=separator, skipinitialspace=True, strict=True)
        return list(rows)
    except csv.Error:  # a stray quotation mark must not swallow the following rows
        return [next(csv.reader([line], delimiter=separator), []) for line in sample.split("\n")]


def _separator_score(text: str, separator: str) -> tuple[float, int]:
    """Score a delimiter on the first rows: (rows that it splits, most common width)."""
    widths = Counter(len(row) for row in _parse_rows(text, separator, _SAMPLE_ROWS) if len(row) > 1)
    width, row_count = max(widths.items(), key=lambda entry: entry[::-1], default=(0, 0))
    # Commas also occur in names and amounts, and rows may omit their trailing empty cells.
    return (row_count * 0.9 if separator == "," else widths.total(), width)


def _unescape_cell(cell: str) -> str:
    match = _ESCAPED_TEXT.fullmatch(cell)
    return match[1] or match[2] or "" if match else cell
