"""The one reader of Excel workbooks.

Sheets are streamed and only filled cells are kept, so formatted rows and merged columns cost next
to nothing. openpyxl's own loader builds an object for every cell of a range before it returns.
"""

import re
import zipfile
from bisect import bisect_left, bisect_right
from collections.abc import Callable, Iterable, Iterator
from dataclasses import dataclass, field, replace
from datetime import datetime, time, timedelta
from typing import Any, NamedTuple

from lxml import etree

from app.kernel.text.cleaning import clean_text
from app.kernel.text.contrast import COVERED_MARK, has_words
from app.kernel.text.office_archive import LimitError, parse_part, read_links
from app.kernel.text.skipped_content import HEADING as UNREAD_HEADING
from app.kernel.text.spreadsheets.number_formats import display_value
from app.kernel.text.spreadsheets.sheet_objects import SheetObjects, read_objects
from app.kernel.text.spreadsheets.sheet_visibility import (
    Area,
    is_within,
    list_covered_styles,
    list_printed_areas,
    parse_areas,
)
from app.kernel.text.swedish import join_words, list_ranges

MAX_ROWS = 20_000  # filled rows in a sheet
MAX_CELLS = 2_000_000  # in the filled rows of a workbook; an empty row counts as one
WORKBOOK_PART = "xl/workbook.xml"
_MAX_INDEX_MB = 10  # the list of sheets and the styles, which are parsed whole
_MAX_GAP = 10  # empty columns that are kept before a filled one
_MAX_LISTED = 10  # ranges named in a remark
_CHECK = "Kontrollera om det som står där ska vara med."
_TRUE = {"1", "true"}
_ESCAPE = re.compile(r"_x(00[01][0-9A-F]|005F)_")  # a control character or an underscore

_Runs = tuple[tuple[str, bool | None], ...]
"""A string's pieces, each with whether it is struck through; None follows the cell's font."""


@dataclass(frozen=True, slots=True)
class SheetCell:
    """``text`` is what the cell displays; ``value`` is what the workbook stores."""

    text: str = ""
    value: Any = None
    bold: bool = False
    struck: bool = False  # all of it; a struck part is left out of the text
    hidden: bool = False  # its row is
    implied_unit: str = ""  # see number_formats.Displayed
    number_format: str = field(default="General", compare=False)
    covered: bool = False  # it cannot be read against its fill
    unprinted: bool = False  # outside the print area

    def as_printed(self) -> SheetCell:
        if self.unprinted:
            return SheetCell()
        return SheetCell(COVERED_MARK, hidden=self.hidden) if self.covered else self


@dataclass(frozen=True, slots=True)
class FileSheet:
    """A worksheet or a text file. Empty rows are included, so that row numbers are preserved.

    ``cautions`` point out what is read although it is hidden or struck through, and ``unread``
    what a person sees but the cells do not give. The caller must show both.
    """

    name: str
    cells: list[list[SheetCell]]
    hidden: bool = False
    cautions: tuple[str, ...] = ()
    unread: tuple[str, ...] = ()
    text_boxes: tuple[str, ...] = ()
    hidden_columns: frozenset[int] = frozenset()  # indexes in a row of ``cells``
    is_calculated: bool = True  # every formula has a saved value

    @property
    def remarks(self) -> tuple[str, ...]:
        """Both lists as sentences that can stand by themselves."""
        return (*self.cautions, *(f"{UNREAD_HEADING}: {text}" for text in self.unread))

    @property
    def rows(self) -> list[list[str]]:
        """The cells' texts, normalized and stripped. A scaled number has its unit."""
        return [[clean_text(f"{cell.text} {cell.implied_unit}") for cell in row] for row in self.cells]


class _Style(NamedTuple):
    number_format: str = "General"
    is_date: bool = False
    bold: bool = False
    struck: bool = False


@dataclass(slots=True)
class _Grid:
    """What has been collected of one sheet. Rows and columns count from 1."""

    printed_areas: list[Area]
    table_headers: list[Area]  # their text has the colour of the table's style
    rows: dict[int, dict[int, SheetCell]] = field(default_factory=dict)
    merged: list[str] = field(default_factory=list)
    hidden_columns: list[tuple[int, int]] = field(default_factory=list)
    hidden_rows: set[int] = field(default_factory=set)
    struck_rows: set[int] = field(default_factory=set)
    partly_struck_rows: set[int] = field(default_factory=set)
    uncalculated: list[str] = field(default_factory=list)  # cells, such as "B2"
    errors: list[str] = field(default_factory=list)

    def is_column_hidden(self, column: int) -> bool:
        return any(first <= column <= last for first, last in self.hidden_columns)


def read_workbook(archive: zipfile.ZipFile) -> list[FileSheet]:
    """Read all sheets, hidden ones too. Formulas give cached values. Raises LimitError."""
    return list(_Workbook(archive).iter_sheets())


class _Workbook:
    def __init__(self, archive: zipfile.ZipFile) -> None:
        from openpyxl.utils import cell, datetime  # noqa: PLC0415 -- slow to import, rarely needed

        self._references, self._dates = cell, datetime
        self._archive = archive
        self._cells_left = MAX_CELLS
        self._index = self._parse(WORKBOOK_PART)
        self._parts = read_links(archive, WORKBOOK_PART)
        # A program that cannot calculate saves 0 for each formula, and leaves the work to Excel.
        self._is_uncalculated = any(p.get("fullCalcOnLoad") in _TRUE for p in self._index.iterfind("{*}calcPr"))
        paths = dict(self._parts.values())
        styles = self._parse(paths.get("styles", "xl/styles.xml"))
        self._styles = _read_styles(styles)
        self._covered_styles = list_covered_styles(styles, self._parse(paths.get("theme", "")))
        strings = self._stream(paths.get("sharedStrings", "xl/sharedStrings.xml"), "{*}si")
        self._strings = [_read_runs(string) for string in strings]
        is_mac = any(p.get("date1904") in _TRUE for p in self._index.iterfind("{*}workbookPr"))
        self._epoch = datetime.MAC_EPOCH if is_mac else datetime.WINDOWS_EPOCH

    def _parse(self, path: str) -> etree._Element:
        part = self._archive.NameToInfo.get(path)
        if part and part.file_size > _MAX_INDEX_MB * 1024**2:
            raise LimitError(_MAX_INDEX_MB, "MB format och namn")
        return parse_part(self._archive, path)

    def _stream(self, path: str, *tags: str) -> Iterator[etree._Element]:
        if path not in self._archive.NameToInfo:
            return
        with self._archive.open(path) as part:
            for _, element in etree.iterparse(part, tag=tags, resolve_entities=False):
                yield element
                element.clear()
                while element.getprevious() is not None:
                    del element.getparent()[0]

    def _spend(self, cells: int) -> None:
        """Count cells against the limit, and raise LimitError when it is passed."""
        self._cells_left -= cells
        if self._cells_left < 0:
            raise LimitError(MAX_CELLS, "celler")

    def iter_sheets(self) -> Iterator[FileSheet]:
        paths: set[str] = set()
        for position, sheet in enumerate(self._index.iterfind("{*}sheets/{*}sheet")):
            link = next((value for key, value in sheet.items() if str(key).endswith("}id")), "")
            kind, path = self._parts.get(str(link), ("", ""))
            if kind == "worksheet" and path not in paths:
                paths.add(path)
                name, grid = sheet.get("name", ""), self._collect(path, position)
                self._merge(grid)
                hidden = sheet.get("state", "visible") != "visible"
                cautions = self._list_cautions(name, grid)
                if hidden and grid.rows:
                    cautions = (f"Bladet {name} är dolt. {_CHECK}",)
                objects = read_objects(self._archive, path)
                unread = tuple(f"Bladet {name}, {text}." for text in _list_unread(grid, objects))
                boxes = tuple(objects.text_boxes)
                columns = _list_columns(grid)
                unseen = frozenset(index for index, column in enumerate(columns) if grid.is_column_hidden(column))
                cells = self._lay_out(grid, columns)
                yield FileSheet(name, cells, hidden, cautions, unread, boxes, unseen, not grid.uncalculated)

    def _list_table_headers(self, path: str) -> list[Area]:
        tables = [self._parse(part) for kind, part in read_links(self._archive, path).values() if kind == "table"]
        return [(left, top, right, top) for table in tables for left, top, right, _ in parse_areas(table.get("ref"))]

    def _collect(self, path: str, position: int) -> _Grid:
        """Stream a sheet's filled cells, merges and hidden columns, enforcing the limits."""
        grid = _Grid(list_printed_areas(self._index, position), self._list_table_headers(path))
        number, filled = 0, 0
        for element in self._stream(path, "{*}row", "{*}col", "{*}mergeCell"):
            tag = element.tag.rpartition("}")[2]
            if tag == "row":
                number = int(float(element.get("r") or number + 1))
                if next(element.iter("{*}v", "{*}is", "{*}f"), None) is not None:
                    filled += self._collect_row(grid, number, element)
                if len(grid.rows) > MAX_ROWS:
                    raise LimitError(MAX_ROWS, "rader")
                if filled > self._cells_left:
                    raise LimitError(MAX_CELLS, "celler")
            elif tag == "mergeCell":
                grid.merged.append(element.get("ref", ""))
            elif tag == "col" and _is_hidden(element, "width"):
                grid.hidden_columns.append((int(element.get("min", 0)), int(element.get("max", 0))))
        return grid

    def _collect_row(self, grid: _Grid, number: int, row: etree._Element) -> int:
        """Add a row's filled cells and remarks to the grid; return the number of cells."""
        cells, column, hidden = {}, 0, _is_hidden(row, "ht")
        for element in row.iterchildren("{*}c"):
            letters = element.get("r", "").rstrip("0123456789")
            column = self._references.column_index_from_string(letters) if letters else column + 1
            if not len(element):
                continue
            if self._lacks_value(element):
                grid.uncalculated.append(f"{self._references.get_column_letter(column)}{number}")
                continue
            if element.get("t") == "e":
                grid.errors.append(f"{self._references.get_column_letter(column)}{number}")
            style_id = int(element.get("s") or 0)
            style = self._styles.get(style_id, _Style())
            value, struck = self._read_value(element, style), style.struck
            if isinstance(value, tuple):
                value, struck, is_cut = _join_runs(value, struck=struck)
                grid.partly_struck_rows.update([number] if is_cut else [])
            text, unit = display_value(value, style.number_format)
            if text.strip():
                cell = SheetCell(text, value, style.bold, struck, hidden, unit, style.number_format)
                if style_id in self._covered_styles and not is_within(grid.table_headers, number, column):
                    cell = replace(cell, covered=has_words(text))
                if grid.printed_areas and not is_within(grid.printed_areas, number, column):
                    cell = replace(cell, unprinted=True)
                cells[column] = cell
                grid.struck_rows.update([number] if struck else [])
        if cells:
            grid.rows[number] = cells
            grid.hidden_rows.update([number] if hidden else [])
        return len(cells)

    def _lacks_value(self, cell: etree._Element) -> bool:
        """Say whether a cell is a formula that was never calculated. An empty text is a value."""
        if not str(cell[0].tag).endswith("}f"):
            return False
        stored = cell.findtext("{*}v")
        return (not stored and cell.get("t") != "str") or (stored == "0" and self._is_uncalculated)

    def _read_value(self, cell: etree._Element, style: _Style) -> Any:
        kind, stored = cell.get("t", "n"), cell.findtext("{*}v") or ""
        if kind == "inlineStr":
            return tuple(run for string in cell.iterchildren("{*}is") for run in _read_runs(string))
        if not stored or kind not in {"s", "b", "d", "n"}:
            return stored
        if kind == "s":
            return self._strings[int(stored)]
        if kind == "b":
            return "Ja" if stored in _TRUE else "Nej"
        if kind == "d":
            return _simplify_moment(self._dates.from_ISO8601(stored))
        return self._read_number(stored, style)

    def _read_number(self, stored: str, style: _Style) -> Any:
        """Parse a number, or a date or time if its style says so ("#VALUE!" if invalid)."""
        number = int(stored) if stored.lstrip("-").isdecimal() else float(stored)
        if not style.is_date:
            return int(number) if float(number).is_integer() else number
        is_duration = "[h" in style.number_format.lower()
        try:
            return _simplify_moment(self._dates.from_excel(number, self._epoch, is_duration))
        except OverflowError, ValueError:
            return "#VALUE!"

    def _merge(self, grid: _Grid) -> None:
        """Repeat a merged cell in the filled rows below it, and drop what it covers."""
        numbers = sorted(grid.rows)
        for reference in grid.merged:
            left, top, right, bottom = self._references.range_boundaries(reference)
            left, top = left or 1, top or 1  # "A:A" and "1:1" have open ends
            corner = grid.rows.get(top, {}).get(left)
            end = bisect_right(numbers, bottom) if bottom else len(numbers)
            for number in numbers[bisect_left(numbers, top) : end]:
                row = grid.rows[number]
                self._spend(1 + len(row) // 10)  # bounds the work on overlapping ranges
                for column in [column for column in row if left <= column <= (right or column)]:
                    del row[column]
                if corner:
                    row[left] = corner

    def _lay_out(self, grid: _Grid, columns: list[int]) -> list[list[SheetCell]]:
        """Convert the sparse grid to rows of cells."""
        last_row = max(grid.rows, default=0)
        self._spend(len(grid.rows) * (len(columns) - 1) + last_row)
        empty = SheetCell()
        rows: list[list[SheetCell]] = [[]] * last_row
        for number, cells in grid.rows.items():
            rows[number - 1] = [cells.get(column, empty) for column in columns]
        return rows

    def _list_cautions(self, name: str, grid: _Grid) -> tuple[str, ...]:
        """Return Swedish warnings about hidden rows and columns, and struck-through text."""
        columns = list(filter(grid.is_column_hidden, set[int]().union(*grid.rows.values())))
        letter = self._references.get_column_letter
        remarks = (
            (_format_ranges(grid.hidden_rows), "är rad {} dold. " + _CHECK),
            (_format_ranges(columns, letter), "är kolumn {} dold. " + _CHECK),
            (_format_ranges(grid.struck_rows), "har rad {} överstruken text. " + _CHECK),
            (_format_ranges(grid.partly_struck_rows), "har rad {} överstrukna ord, som inte läses."),
        )
        return tuple(f"På bladet {name} {text.format(places)}" for places, text in remarks if places)


def _list_columns(grid: _Grid) -> list[int]:
    """List the columns to lay out, shortening long runs of empty ones."""
    filled = set[int]().union(*grid.rows.values())
    return sorted({n for last in filled for n in range(max(1, last - _MAX_GAP), last + 1)})


def _list_unread(grid: _Grid, objects: SheetObjects) -> Iterator[str]:
    if grid.uncalculated:
        cells = _join_first(grid.uncalculated)
        yield f"formler utan sparat värde i {cells}. Öppna filen i Excel och spara den igen"
    if grid.errors:
        yield f"felvärden i {_join_first(grid.errors)}"
    yield from objects.describe()


def _is_hidden(element: etree._Element, size: str) -> bool:
    return element.get("hidden") in _TRUE or element.get(size) == "0"


def _is_on(parent: etree._Element, tag: str) -> bool:
    switch = parent.find(f"{{*}}{tag}")
    return switch is not None and switch.get("val", "1") in _TRUE


def _read_styles(root: etree._Element) -> dict[int, _Style]:
    from openpyxl.styles import numbers  # noqa: PLC0415 -- slow to import, rarely needed

    formats = dict(numbers.BUILTIN_FORMATS) | {
        int(custom_format.get("numFmtId", 0)): custom_format.get("formatCode", "")
        for custom_format in root.iterfind("{*}numFmts/{*}numFmt")
    }
    fonts = {
        index: (_is_on(font, "b"), _is_on(font, "strike"))
        for index, font in enumerate(root.iterfind("{*}fonts/{*}font"))
    }
    styles = {}
    for index, style in enumerate(root.iterfind("{*}cellXfs/{*}xf")):
        code = formats.get(int(style.get("numFmtId", 0)), "General")
        bold, struck = fonts.get(int(style.get("fontId", 0)), (False, False))
        styles[index] = _Style(code, numbers.is_date_format(code), bold, struck)
    return styles


def _read_runs(string: etree._Element) -> _Runs:
    runs: list[tuple[str, bool | None]] = [(string.findtext("{*}t") or "", None)]
    for run in string.iterchildren("{*}r"):
        font = run.find("{*}rPr")
        runs.append((run.findtext("{*}t") or "", None if font is None else _is_on(font, "strike")))
    return tuple((_ESCAPE.sub(lambda code: chr(int(code[1], 16)), text), on) for text, on in runs)


def _join_runs(runs: _Runs, *, struck: bool) -> tuple[str, bool, bool]:
    """Return the text, whether all of it is struck through, and whether a part was left out."""
    whole = "".join(text for text, _ in runs)
    unstruck = "".join(text for text, is_run_struck in runs if not (struck if is_run_struck is None else is_run_struck))
    if not unstruck.strip():
        return whole, True, False
    return unstruck, False, unstruck.split() != whole.split()


def _simplify_moment(value: Any) -> Any:
    """Turn a duration into a time of day, and a datetime at midnight into a date."""
    if isinstance(value, timedelta):
        return (datetime.min + value % timedelta(days=1)).time()  # noqa: DTZ901 -- time of day only
    return value.date() if isinstance(value, datetime) and value.time() == time(0) else value


def _format_ranges(numbers: Iterable[int], write: Callable[[int], str] = str) -> str:
    """Write 2, 3, 4 and 7 as "2–4 och 7"."""
    return _join_first(list_ranges(numbers, write))


def _join_first(places: list[str]) -> str:
    """Join the first few places, adding "med flera" if there are more."""
    if places[_MAX_LISTED:]:
        return f"{', '.join(places[:_MAX_LISTED])} med flera"
    return join_words(places)
