"""Page geometry: margins, widths, and clearance for a letterhead's floating objects."""

import re
from collections.abc import Iterator
from dataclasses import dataclass, replace
from typing import Any

from docx.shared import Twips

from app.documents.letterhead.wordxml import EMU_PER_TWIP, make_element, parse_length
from app.documents.word.ooxml import Element, find, find_text, qname, remove

_MARGINS = ("top", "right", "bottom", "left", "header", "footer")
_MIN_LINE_HEIGHT = 230  # twips
_FLOAT_GAP = 120  # twips between floating objects and Klubba's own lines
_TOLERANCE = 10  # twips
_MAX_LOGO_RATIO = 12  # width to height; a flatter image is a rule, not a logotype
_VML_FLOATS = ".//w:pict/v:*[contains(@style, 'absolute')]"


@dataclass(frozen=True, slots=True)
class Page:
    """A section's paper size and margins in twips. Defaults to A4."""

    width: int = 11906
    height: int = 16838
    top: int = 1418
    right: int = 1418
    bottom: int = 1418
    left: int = 1418
    header: int = 709
    footer: int = 709

    @classmethod
    def from_section(cls, section: Element) -> Page:
        paths = {"width": "w:pgSz/@w:w", "height": "w:pgSz/@w:h"}
        paths |= {side: f"w:pgMar/@w:{side}" for side in _MARGINS}
        default = cls()
        lengths = {key: parse_length(find_text(section, path), getattr(default, key)) for key, path in paths.items()}
        lengths["left"] += parse_length(find_text(section, "w:pgMar/@w:gutter"))
        return cls(**{key: abs(length) for key, length in lengths.items()})

    @property
    def text_width(self) -> int:
        return max(1, self.width - self.left - self.right)

    def with_paper_size(self, paper: Page) -> Page:
        """Return these margins with the paper size of another page."""
        return replace(self, width=paper.width, height=paper.height)

    def has_same_side_margins(self, other: Page) -> bool:
        """Compare left and right margins, allowing for rounding by word processors."""
        return abs(self.left - other.left) + abs(self.right - other.right) < _TOLERANCE

    def write_margins(self, section: Element) -> None:
        for margins in find(section, "./w:pgMar"):
            for side in _MARGINS:
                margins.set(qname(f"w:{side}"), str(getattr(self, side)))


def scale_widths(root: Element, before: Page, after: Page) -> None:
    """Scale table widths and tab stops in proportion to a new text width."""
    widths = ".//w:gridCol | .//w:tcW[@w:type = 'dxa'] | .//w:tblW[@w:type = 'dxa']"
    for path, attribute in ((widths, qname("w:w")), (".//w:tabs/w:tab", qname("w:pos"))):
        for element in find(root, path):
            element.set(attribute, str(parse_length(element.get(attribute)) * after.text_width // before.text_width))


def _drawing_size(drawing: Element) -> tuple[int, int]:
    width, height = (parse_length(find_text(drawing, f"wp:extent/@{side}")) // EMU_PER_TWIP for side in ("cx", "cy"))
    return width, height


def has_logotype(root: Element) -> bool:
    """True if there is an image that is more than a horizontal rule."""
    sizes = [_drawing_size(drawing) for drawing in find(root, ".//w:drawing/*[.//a:blip]")]
    vml_images = find(root, ".//v:imagedata")
    return bool(vml_images) or any(width < _MAX_LOGO_RATIO * height for width, height in sizes)


def _page_offset(shape: Element, axis: str, page: Page) -> int:
    """Return a floating object's distance from the left ("H") or top ("V") edge of the page."""
    size, origin, align, offset = _read_position(shape, axis)
    line = _line_of(shape, page)
    page_size, start_margin, end_margin = (
        (page.width, page.left, page.right) if axis == "H" else (page.height, page.top, page.bottom)
    )
    start, end = {
        "page": (0, page_size),
        **dict.fromkeys(("leftMargin", "topMargin", "insideMargin"), (0, start_margin)),
        **dict.fromkeys(("rightMargin", "bottomMargin", "outsideMargin"), (page_size - end_margin, page_size)),
        **dict.fromkeys(("paragraph", "line", "text"), (line, line + size)),
    }.get(origin, (start_margin, page_size - end_margin))
    return {"center": (start + end - size) // 2, "right": end - size, "bottom": end - size}.get(align, start + offset)


def _read_position(shape: Element, axis: str) -> tuple[int, str, str, int]:
    """Return an object's size, origin, alignment and offset along an axis; of a VML shape, always the vertical."""
    if shape.tag != qname("wp:anchor"):
        style = dict(rule.strip().partition(":")[::2] for rule in shape.get("style", "").split(";"))
        origin = style.get("mso-position-vertical-relative", "text").replace("-margin-area", "Margin")
        offset = parse_length(style.get("margin-top"))
        return parse_length(style.get("height")), origin, style.get("mso-position-vertical", ""), offset
    paths = ("@relativeFrom", "wp:align", "wp:posOffset")
    origin, align, emu = (find_text(shape, f"wp:position{axis}/{path}") for path in paths)
    return _drawing_size(shape)[axis == "V"], origin, align, parse_length(emu) // EMU_PER_TWIP


def move_floats(root: Element, before: Page, after: Page) -> None:
    """Keep floating objects at the same distance from their nearest edges on a new paper size.

    Positions are made relative to the page, because the margins move when a header grows.
    """
    for anchor in find(root, ".//wp:anchor[not(ancestor::w:tc)]"):
        width, height = _drawing_size(anchor)
        axes = (("H", width, before.width, after.width), ("V", height, before.height, after.height))
        for axis, size, old_length, new_length in axes:
            for position in find(anchor, f"./wp:position{axis}"):
                if position.get("relativeFrom") in {"paragraph", "line", "character"}:
                    continue
                offset = _page_offset(anchor, axis, before)
                third = min(2, max(0, 3 * (offset + size // 2) // max(1, old_length)))
                offset += (new_length - old_length) * third // 2
                for child in list(position):
                    remove(child)
                position.set("relativeFrom", "page")
                position.append(make_element(f"<wp:posOffset>{offset * EMU_PER_TWIP}</wp:posOffset>"))
    for shape in find(root, f"{_VML_FLOATS}[not(ancestor::w:tc)]"):
        if _read_position(shape, "V")[1] in {"margin", "bottomMargin"}:
            rest = re.sub(r"(?:margin-top|mso-position-vertical[\w-]*):[^;]*;?", "", shape.get("style", ""))
            top = _page_offset(shape, "V", after)
            shape.set("style", f"margin-top:{Twips(top).pt}pt;mso-position-vertical-relative:page;{rest}")


def _min_height(block: Element) -> int:
    """Estimate the minimum height of a header, table, cell, row or paragraph."""
    if block.tag == qname("w:p"):
        image_heights = [_drawing_size(drawing)[1] for drawing in find(block, "./w:r/w:drawing/wp:inline")]
        space = parse_length(find_text(block, "w:pPr/w:spacing/@w:before"))
        return space + max([_MIN_LINE_HEIGHT * (1 + len(find(block, "./w:r/w:br"))), *image_heights])
    if block.tag == qname("w:tr"):
        return max(map(_min_height, find(block, "./w:tc")), default=0)
    flowing = "./w:p[not(w:pPr/w:framePr)] | ./w:tbl | ./w:tr[not(../w:tblPr/w:tblpPr)]"
    return sum(map(_min_height, find(block, flowing)))


def _line_of(element: Element, page: Page) -> int:
    """Estimate the distance from the top of the page to a header or footer, or to the paragraph of an element in it."""
    root = element.getroottree().getroot()
    start = page.header if root.tag == qname("w:hdr") else page.height - page.footer - _min_height(root)
    above = "ancestor-or-self::*/preceding-sibling::*[self::w:p or self::w:tr or self::w:tbl]"
    return start + sum(map(_min_height, find(element, above)))


def _vertical_extent(shape: Element, page: Page) -> tuple[int, int]:
    """Return a floating object's top and bottom edge. LibreOffice moves one that hangs below the page up onto it."""
    height = _read_position(shape, "V")[0]
    top = min(_page_offset(shape, "V", page), page.height - height)
    return top, top + height


def wrap_text(root: Element, page: Page) -> None:
    """Move a header's or footer's own lines clear of objects that they wrap around, which LibreOffice does not."""
    for anchor in find(root, "./w:p//wp:anchor[not(wp:wrapNone)]"):
        (top, bottom), left = _vertical_extent(anchor, page), _page_offset(anchor, "H", page) - page.left
        wraps_below = find(anchor, "./wp:wrapTopAndBottom") if bottom < page.height // 2 else []
        paragraphs: list[Any] = find(root, "./w:p")
        for paragraph in paragraphs:
            if not top - _MIN_LINE_HEIGHT < (line := _line_of(paragraph, page)) < bottom:
                continue
            if wraps_below:
                paragraph.get_or_add_pPr().spacing_before = Twips(bottom - line)
            elif left < _FLOAT_GAP and (right := left + _drawing_size(anchor)[0]) in range(page.text_width // 2):
                paragraph.get_or_add_pPr().ind_left = Twips(right + _FLOAT_GAP)
        for wrap in wraps_below:  # or Word would leave the gap twice
            anchor.replace(wrap, make_element("<wp:wrapNone/>"))


def _iter_float_extents(root: Element, page: Page) -> Iterator[tuple[int, int]]:
    """Yield the top and bottom edge of each floating object that text could collide with."""
    for anchor in find(root, ".//wp:anchor"):
        if page.left - _drawing_size(anchor)[0] < _page_offset(anchor, "H", page) < page.width - page.right:
            yield _vertical_extent(anchor, page)
    yield from (_vertical_extent(shape, page) for shape in find(root, _VML_FLOATS))
    if find(root, ".//w:framePr | .//w:tblpPr"):  # their height depends on their content
        yield (0, page.top) if root.tag == qname("w:hdr") else (page.height - page.bottom, page.height)


def measure_clearance(header: Element, footer: Element, page: Page) -> dict[str, int]:
    """Return the space that Klubba's lines must leave below the header and above the footer."""
    header_end = page.header + _min_height(header)
    footer_start = _line_of(footer, page)
    below, above = [0], [0]
    for top, bottom in (*_iter_float_extents(header, page), *_iter_float_extents(footer, page)):
        if bottom - top > page.height // 3:  # a full-page background
            below.append(page.top - header_end)
            above.append(footer_start - (page.height - page.bottom))
        elif (top + bottom) // 2 < page.height // 3:
            below.append(bottom + _FLOAT_GAP - header_end)
        elif (top + bottom) // 2 > page.height * 2 // 3:
            above.append(footer_start - top + _FLOAT_GAP)
    return {"header": max(below), "footer": max(above)}
