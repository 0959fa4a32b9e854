"""Find the cells that an Excel file contains but a printout does not show: blacked out, or outside the print area."""

import re
from collections.abc import Sequence

from lxml import etree

from app.kernel.text.contrast import BLACK, WHITE, is_illegible, parse_brightness

Area = tuple[int | None, int | None, int | None, int | None]  # left, top, right and bottom; None is an open end

_THEME_ORDER = ("lt1", "dk1", "lt2", "dk2", "accent1", "accent2", "accent3", "accent4", "accent5", "accent6")
_SHEET_NAME = re.compile(r"(?:'(?:[^']|'')*'|[^,!(]+)!")


def list_covered_styles(styles: etree._Element, theme: etree._Element) -> set[int]:
    """Return the indexes of the cell formats whose text cannot be read against their fill."""
    from openpyxl.styles.colors import COLOR_INDEX  # noqa: PLC0415 -- slow to import, rarely needed

    palette = [colour.get("rgb") for colour in styles.iter("{*}rgbColor")] or COLOR_INDEX
    indexed = dict(enumerate(palette))
    theme_colours: dict[int, str | None] = {0: "FFFFFF", 1: "000000"}
    for index, name in enumerate(_THEME_ORDER):
        for colour in theme.iterfind(f"{{*}}themeElements/{{*}}clrScheme/{{*}}{name}/*"):
            theme_colours[index] = colour.get("lastClr") or colour.get("val")

    def measure_brightness(colour: etree._Element | None) -> float:
        """Resolve a theme, palette or RGB colour, and lighten or darken it by its tint."""
        if colour is None:
            return BLACK  # automatic
        code = theme_colours.get(int(colour.get("theme", -1))) or indexed.get(int(colour.get("indexed", -1)))
        brightness = parse_brightness(code or colour.get("rgb")) or BLACK
        tint = float(colour.get("tint", 0))  # from -1 (black) to 1 (white)
        return brightness + tint * (WHITE - brightness if tint > 0 else brightness)

    fonts = {
        index: measure_brightness(font.find("{*}color"))
        for index, font in enumerate(styles.iterfind("{*}fonts/{*}font"))
    }
    # The first fill is none at all, so the paper shows, unless a conditional format colours the cell.
    fills: dict[int, float] = {0: WHITE} if styles.find("{*}dxfs/{*}dxf/{*}fill") is None else {}
    for index, fill in enumerate(styles.iterfind("{*}fills/{*}fill")):
        for pattern in fill.iterfind("{*}patternFill[@patternType='solid']"):
            fills[index] = measure_brightness(pattern.find("{*}fgColor"))
    return {
        index
        for index, style in enumerate(styles.iterfind("{*}cellXfs/{*}xf"))
        if is_illegible(fonts.get(int(style.get("fontId", 0))), fills.get(int(style.get("fillId", 0))))
    }


def list_printed_areas(workbook: etree._Element, position: int) -> list[Area]:
    """Return a sheet's print areas and repeated headings; none if all of it is printed."""
    path = f"{{*}}definedNames/{{*}}definedName[@localSheetId='{position}']"
    areas = parse_areas(workbook.findtext(f"{path}[@name='_xlnm.Print_Area']"))
    if not areas:
        return []
    return areas + parse_areas(workbook.findtext(f"{path}[@name='_xlnm.Print_Titles']"))


def parse_areas(references: str | None) -> list[Area]:
    """Read "Blad1!$A$1:$C$9,Blad1!$E:$E". A formula or a broken reference gives none."""
    from openpyxl.utils.cell import range_boundaries  # noqa: PLC0415

    try:
        return [range_boundaries(part) for part in _SHEET_NAME.sub("", references or "").split(",") if part]
    except ValueError:
        return []


def is_within(areas: Sequence[Area], row: int, column: int) -> bool:
    return any(
        (left or 1) <= column <= (right or column) and (top or 1) <= row <= (bottom or row)
        for left, top, right, bottom in areas
    )
