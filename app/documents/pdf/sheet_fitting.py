"""Change the page setup in a copy of an .xlsx file, so that wide sheets fit the page when it is converted to PDF.

A sheet that is slightly too wide is shrunk on portrait A4, and a wider one is turned to landscape. If it would then be
too small to read, it runs over several pages at the smallest scale, with its first column repeated. A sheet whose
author has chosen how it prints is left alone.
"""

import re
import zipfile
import zlib
from io import BytesIO

from lxml import etree

from app.kernel.text.office_archive import copy_archive, read_links
from app.kernel.text.safe_xml import parse_untrusted_xml

_S = "{http://schemas.openxmlformats.org/spreadsheetml/2006/main}"
_RELATION = "{http://schemas.openxmlformats.org/officeDocument/2006/relationships}id"
_WORKBOOK = "xl/workbook.xml"
_UNREADABLE = (zipfile.BadZipFile, zlib.error, RuntimeError, EOFError, etree.XMLSyntaxError, KeyError, ValueError)
_MAX_PART_BYTES = 20 * 1024**2
_MAX_COLUMNS = 16384
_A4 = "9"  # values of ``paperSize``
_LETTER = "1"
_SHORT_SIDE = 595  # points
_LONG_SIDE = 842
_POINTS_PER_CHARACTER = 5.6
_MIN_PORTRAIT_SCALE = 0.85
_MIN_SCALE = 0.6
# The schema's order: what may stand after pageSetup in a sheet, and before definedNames in a workbook.
_AFTER_SETUP = (
    *("headerFooter", "rowBreaks", "colBreaks", "customProperties", "cellWatches", "ignoredErrors", "smartTags"),
    *("drawing", "legacyDrawing", "legacyDrawingHF", "picture", "oleObjects", "controls", "tableParts", "extLst"),
)
_BEFORE_NAMES = ("sheets", "functionGroups", "externalReferences")


def fit_sheets(content: bytes) -> bytes | None:
    """Return the fitted copy of an .xlsx file; None if no sheet needs it, or the file cannot be read."""
    try:
        with zipfile.ZipFile(BytesIO(content)) as archive:
            changed = _map_fitted_parts(archive)
            return copy_archive(archive, changed) if changed else None
    except _UNREADABLE:
        return None


def _map_fitted_parts(archive: zipfile.ZipFile) -> dict[str, bytes]:
    """Map the path of each XML part that has to change to its new content."""
    workbook = parse_untrusted_xml(archive.read(_WORKBOOK))
    links = read_links(archive, _WORKBOOK)
    changed = {}
    for position, entry in enumerate(workbook.findall(f"{_S}sheets/{_S}sheet")):
        _, path = links[entry.get(_RELATION, "")]
        if archive.getinfo(path).file_size > _MAX_PART_BYTES:
            continue
        sheet = parse_untrusted_xml(archive.read(path))
        names = workbook.findall(f"{_S}definedNames/{_S}definedName[@localSheetId='{position}']")
        widths = _map_used_widths(sheet)
        width = sum(widths.values())
        margins = _measure_margins(sheet)
        if width <= _SHORT_SIDE - margins or _has_own_setup(sheet, names):
            continue
        is_legible = width * _MIN_SCALE <= _LONG_SIDE - margins
        is_portrait = width * _MIN_PORTRAIT_SCALE <= _SHORT_SIDE - margins
        _set_up_page(sheet, is_portrait=is_portrait, is_fitted=is_legible)
        changed[path] = etree.tostring(sheet, encoding="UTF-8")
        if not is_legible:
            _repeat_column(workbook, position, entry.get("name", ""), _find_first_column(sheet, widths))
            changed[_WORKBOOK] = etree.tostring(workbook, encoding="UTF-8")
    return changed


def _has_own_setup(sheet: etree._Element, names: list[etree._Element]) -> bool:
    """Return whether the author has chosen a scale, orientation, paper, column break, print area or repeated column."""
    setup = sheet.find(f"{_S}pageSetup")
    fitting = sheet.find(f"{_S}sheetPr/{_S}pageSetUpPr")
    if fitting is not None and _is_on(fitting, "fitToPage"):
        return True
    if setup is not None and (
        setup.get("scale", "100") != "100"
        or setup.get("orientation") == "landscape"
        or setup.get("paperSize", _A4) not in {_A4, _LETTER}
    ):
        return True
    if any(_is_on(page_break, "man") for page_break in sheet.iterfind(f"{_S}colBreaks/{_S}brk")):
        return True
    for name in names:
        repeats_columns = name.get("name") == "_xlnm.Print_Titles" and re.search(r"!\$[A-Z]+:", name.text or "")
        if repeats_columns or name.get("name") == "_xlnm.Print_Area":
            return True
    return False


def _is_on(element: etree._Element, attribute: str) -> bool:
    return element.get(attribute) in {"1", "true"}


def _parse_column(reference: str) -> int:
    """Return the column of a reference such as "AB12", counted from 1; 0 for an empty one."""
    column = 0
    for letter in reference.rstrip("0123456789")[:3]:
        column = column * 26 + ord(letter) - ord("A") + 1
    return column


def _list_filled_columns(sheet: etree._Element) -> set[int]:
    columns = set()
    for row in sheet.iterfind(f"{_S}sheetData/{_S}row"):
        column = 0
        for cell in row:
            column = _parse_column(cell.get("r", "")) or column + 1  # a cell without a reference follows the last
            if len(cell) and 0 < column <= _MAX_COLUMNS:
                columns.add(column)
    return columns


def _map_used_widths(sheet: etree._Element) -> dict[int, float]:
    """Return the width in points of each column, from 1, up to the last that has a value."""
    last = max(_list_filled_columns(sheet), default=0)
    defaults = sheet.find(f"{_S}sheetFormatPr")
    default_width = float("9" if defaults is None else defaults.get("defaultColWidth", "9"))
    widths = dict.fromkeys(range(1, last + 1), default_width * _POINTS_PER_CHARACTER)
    end = 0
    for span in sheet.iterfind(f"{_S}cols/{_S}col"):  # each sets the width of a range of columns
        start = max(end + 1, int(span.get("min", "1")))
        end = max(end, min(last, int(span.get("max", "0"))))
        width = 0 if _is_on(span, "hidden") else float(span.get("width", default_width)) * _POINTS_PER_CHARACTER
        widths.update(dict.fromkeys(range(start, end + 1), width))
    return widths


def _find_first_column(sheet: etree._Element, widths: dict[int, float]) -> int:
    return min((column for column in _list_filled_columns(sheet) if widths[column]), default=1)


def _measure_margins(sheet: etree._Element) -> float:
    margins = sheet.find(f"{_S}pageMargins")
    inches = [float("0.75" if margins is None else margins.get(side, "0.75")) for side in ("left", "right")]
    return 72 * sum(inches)  # points


def _set_up_page(sheet: etree._Element, *, is_portrait: bool, is_fitted: bool) -> None:
    etree.strip_elements(sheet, f"{_S}pageSetup", f"{_S}pageSetUpPr")
    setup = etree.SubElement(sheet, f"{_S}pageSetup", paperSize=_A4, pageOrder="overThenDown")
    setup.set("orientation", "portrait" if is_portrait else "landscape")
    if later := _list_children(sheet, _AFTER_SETUP):
        later[0].addprevious(setup)
    if not is_fitted:
        setup.set("scale", f"{_MIN_SCALE * 100:.0f}")
        return
    setup.set("fitToWidth", "1")
    setup.set("fitToHeight", "0")  # as many pages as the rows need
    properties = sheet.find(f"{_S}sheetPr")
    if properties is None:
        properties = etree.Element(f"{_S}sheetPr")
        sheet.insert(0, properties)
    etree.SubElement(properties, f"{_S}pageSetUpPr", fitToPage="1")


def _list_children(parent: etree._Element, names: tuple[str, ...]) -> list[etree._Element]:
    return list(parent.iterchildren(*(_S + name for name in names)))


def _repeat_column(workbook: etree._Element, position: int, sheet_name: str, column: int) -> None:
    from openpyxl.utils.cell import get_column_letter  # noqa: PLC0415 -- slow to import, rarely needed

    names = workbook.find(f"{_S}definedNames")
    if names is None:
        names = etree.Element(f"{_S}definedNames")
        _list_children(workbook, _BEFORE_NAMES)[-1].addnext(names)
    titles = names.find(f"{_S}definedName[@name='_xlnm.Print_Titles'][@localSheetId='{position}']")
    if titles is None:
        titles = etree.SubElement(names, f"{_S}definedName", name="_xlnm.Print_Titles", localSheetId=str(position))
    letter = get_column_letter(column)
    quoted_name = sheet_name.replace("'", "''")
    titles.text = ",".join(filter(None, (f"'{quoted_name}'!${letter}:${letter}", titles.text)))
