"""Page geometry: margins, widths, and clearance for a letterhead's floating objects."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import dataclass, replace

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


def _page_offset(anchor: Element, axis: str, page: Page, *, line: int = 0) -> int:
    """Return a floating object's distance from the left ("H") or top ("V") edge of the page."""
    width, height = _drawing_size(anchor)
    size, page_size, start_margin, end_margin = (
        (width, page.width, page.left, page.right) if axis == "H" else (height, page.height, page.top, page.bottom)
    )
    start, end = {
        "page": (0, page_size),
        **dict.fromkeys(("leftMargin", "topMargin", "insideMargin"), (0, start_margin)),
        **dict.fromkeys(("rightMargin", "bottomMargin", "outsideMargin"), (page_size - end_margin, page_size)),
        **dict.fromkeys(("paragraph", "line"), (line, line + size)),
    }.get(find_text(anchor, f"wp:position{axis}/@relativeFrom"), (start_margin, page_size - end_margin))
    aligned = {"center": (start + end - size) // 2, "right": end - size, "bottom": end - size}
    offset = parse_length(find_text(anchor, f"wp:position{axis}/wp:posOffset")) // EMU_PER_TWIP
    return aligned.get(find_text(anchor, f"wp:position{axis}/wp:align"), start + offset)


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


def _min_height(block: Element) -> int:
    """Estimate the minimum height of a header, cell, row or paragraph."""
    if block.tag == qname("w:p"):
        image_heights = [_drawing_size(drawing)[1] for drawing in find(block, "./w:r/w:drawing/wp:inline")]
        return max([_MIN_LINE_HEIGHT * (1 + len(find(block, "./w:r/w:br"))), *image_heights])
    if block.tag == qname("w:tr"):
        return max(map(_min_height, find(block, "./w:tc")), default=0)
    flowing = "./w:p[not(w:pPr/w:framePr)] | ./w:tbl[not(w:tblPr/w:tblpPr)]/w:tr"
    return sum(map(_min_height, find(block, flowing)))


def _iter_float_extents(root: Element, page: Page, line: int) -> Iterator[tuple[int, int]]:
    """Yield the top and bottom edge of each floating object that text could collide with."""
    for anchor in find(root, ".//wp:anchor[not(wp:wrapTopAndBottom)]"):
        (width, height), left = _drawing_size(anchor), _page_offset(anchor, "H", page)
        preceding = find(anchor, "ancestor::*[last() - 1]/preceding-sibling::w:p")
        top = _page_offset(anchor, "V", page, line=line + sum(map(_min_height, preceding)))
        if page.left - width < left < page.width - page.right:
            yield top, top + height
    for shape in find(root, _VML_FLOATS):
        style = dict(rule.strip().partition(":")[::2] for rule in shape.get("style", "").split(";"))
        origin = {"page": 0, "margin": page.top}
        top = origin.get(style.get("mso-position-vertical-relative", ""), line)
        top += parse_length(style.get("margin-top"))
        yield top, top + parse_length(style.get("height"))
    if find(root, ".//w:framePr | .//w:tblpPr"):  # their height depends on their content
        yield (0, page.top) if line == page.header else (page.height - page.bottom, page.height)


def measure_clearance(header: Element, footer: Element, page: Page) -> dict[str, int]:
    """Return the space that Klubba's lines must leave below the header and above the footer."""
    header_end = page.header + _min_height(header)
    footer_start = page.height - page.footer - _min_height(footer)
    below, above = [0], [0]
    for top, bottom in (
        *_iter_float_extents(header, page, page.header),
        *_iter_float_extents(footer, page, footer_start),
    ):
        if bottom - top > page.height // 3:  # a full-page background
            below.append(page.top - header_end)
            above.append(footer_start - (page.height - page.bottom))
        elif bottom < page.height // 3:
            below.append(bottom + _FLOAT_GAP - header_end)
        elif top > page.height * 2 // 3:
            above.append(footer_start - top + _FLOAT_GAP)
    return {"header": max(below), "footer": max(above)}
