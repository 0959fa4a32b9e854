"""Where things stand on a page: margins, widths, and room for what floats in a letterhead."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import dataclass, replace

from app.documents.engine.package import Element, find, name, remove, value
from app.documents.stationery.wordxml import EMU, made, measure

_MARGINS = ("top", "right", "bottom", "left", "header", "footer")
_LINE = 230  # twips that a line takes at the least
_AIR = 120  # twips between what floats and Klubba's own lines
_ROUNDING = 10  # twips
_STRIPE = 12  # a picture so many times as wide as high is a line, and no logotype
_VML = ".//w:pict/v:*[contains(@style, 'absolute')]"


@dataclass(frozen=True, slots=True)
class Page:
    """A section's paper and margins in twips; an A4 where it says nothing."""

    width: int = 11906
    height: int = 16838
    top: int = 1418
    right: int = 1418
    bottom: int = 1418
    left: int = 1418
    header: int = 709
    footer: int = 709

    @classmethod
    def of(cls, section: Element) -> Page:
        """Read a section."""
        paths = {"width": "w:pgSz/@w:w", "height": "w:pgSz/@w:h"}
        paths |= {side: f"w:pgMar/@w:{side}" for side in _MARGINS}
        plain = cls()
        found = {key: measure(value(section, at), getattr(plain, key)) for key, at in paths.items()}
        found["left"] += measure(value(section, "w:pgMar/@w:gutter"))
        return cls(**{key: abs(length) for key, length in found.items()})

    @property
    def text(self) -> int:
        """How wide the text is."""
        return max(1, self.width - self.left - self.right)

    def on(self, paper: Page) -> Page:
        """Return these margins on another's paper."""
        return replace(self, width=paper.width, height=paper.height)

    def has_sides_of(self, other: Page) -> bool:
        """Say whether left and right margins are another's, but for how programs round them."""
        return abs(self.left - other.left) + abs(self.right - other.right) < _ROUNDING

    def write(self, section: Element) -> None:
        """Give a section these margins."""
        for margins in find(section, "./w:pgMar"):
            for side in _MARGINS:
                margins.set(name(f"w:{side}"), str(getattr(self, side)))


def stretch(root: Element, before: Page, after: Page) -> None:
    """Let tables and tab stops take the same share of a text that has another width."""
    widths = ".//w:gridCol | .//w:tcW[@w:type = 'dxa'] | .//w:tblW[@w:type = 'dxa']"
    for path, attribute in ((widths, name("w:w")), (".//w:tabs/w:tab", name("w:pos"))):
        for element in find(root, path):
            element.set(attribute, str(measure(element.get(attribute)) * after.text // before.text))


def _size(drawing: Element) -> tuple[int, int]:
    wide, high = (measure(value(drawing, f"wp:extent/@{side}")) // EMU for side in ("cx", "cy"))
    return wide, high


def shows_logotype(root: Element) -> bool:
    """Say whether there is a picture that is more than a line."""
    sizes = [_size(one) for one in find(root, ".//w:drawing/*[.//a:blip]")]
    old = find(root, ".//v:imagedata")
    return bool(old) or any(wide < _STRIPE * high for wide, high in sizes)


def _place(anchor: Element, way: str, page: Page, *, line: int = 0) -> int:
    """Return how far from the paper's left ("H") or upper ("V") edge something floats."""
    wide, high = _size(anchor)
    size, whole, near, far = (
        (wide, page.width, page.left, page.right)
        if way == "H"
        else (high, page.height, page.top, page.bottom)
    )
    start, end = {
        "page": (0, whole),
        **dict.fromkeys(("leftMargin", "topMargin", "insideMargin"), (0, near)),
        **dict.fromkeys(("rightMargin", "bottomMargin", "outsideMargin"), (whole - far, whole)),
        **dict.fromkeys(("paragraph", "line"), (line, line + size)),
    }.get(value(anchor, f"wp:position{way}/@relativeFrom"), (near, whole - far))
    aligned = {"center": (start + end - size) // 2, "right": end - size, "bottom": end - size}
    offset = measure(value(anchor, f"wp:position{way}/wp:posOffset")) // EMU
    return aligned.get(value(anchor, f"wp:position{way}/wp:align"), start + offset)


def move_floats(root: Element, before: Page, after: Page) -> None:
    """Keep what floats as far from its nearest edges on another paper.

    The place is counted from the paper, since the margins move when a header grows.
    """
    for anchor in find(root, ".//wp:anchor[not(ancestor::w:tc)]"):
        wide, high = _size(anchor)
        ways = (("H", wide, before.width, after.width), ("V", high, before.height, after.height))
        for way, size, was, becomes in ways:
            for position in find(anchor, f"./wp:position{way}"):
                if position.get("relativeFrom") in {"paragraph", "line", "character"}:
                    continue
                place = _place(anchor, way, before)
                third = min(2, max(0, 3 * (place + size // 2) // max(1, was)))
                place += (becomes - was) * third // 2
                for old in list(position):
                    remove(old)
                position.set("relativeFrom", "page")
                position.append(made(f"<wp:posOffset>{place * EMU}</wp:posOffset>"))


def _height(block: Element) -> int:
    """Return how high a header, a cell or a part of one is at the least."""
    if block.tag == name("w:p"):
        pictures = [_size(one)[1] for one in find(block, "./w:r/w:drawing/wp:inline")]
        return max([_LINE * (1 + len(find(block, "./w:r/w:br"))), *pictures])
    if block.tag == name("w:tr"):
        return max(map(_height, find(block, "./w:tc")), default=0)
    flowing = "./w:p[not(w:pPr/w:framePr)] | ./w:tbl[not(w:tblPr/w:tblpPr)]/w:tr"
    return sum(map(_height, find(block, flowing)))


def _floats(root: Element, page: Page, line: int) -> Iterator[tuple[int, int]]:
    """Yield the upper and lower edge of all that floats where text may come."""
    for anchor in find(root, ".//wp:anchor[not(wp:wrapTopAndBottom)]"):
        (wide, high), left = _size(anchor), _place(anchor, "H", page)
        before = find(anchor, "ancestor::*[last() - 1]/preceding-sibling::w:p")
        top = _place(anchor, "V", page, line=line + sum(map(_height, before)))
        if page.left - wide < left < page.width - page.right:
            yield top, top + high
    for shape in find(root, _VML):
        style = dict(one.strip().partition(":")[::2] for one in shape.get("style", "").split(";"))
        origin = {"page": 0, "margin": page.top}
        top = origin.get(style.get("mso-position-vertical-relative", ""), line)
        top += measure(style.get("margin-top"))
        yield top, top + measure(style.get("height"))
    if find(root, ".//w:framePr | .//w:tblpPr"):  # as high as what stands in them
        yield (0, page.top) if line == page.header else (page.height - page.bottom, page.height)


def room(header: Element, footer: Element, page: Page) -> dict[str, int]:
    """Return how much Klubba's lines have to leave free below the header and above the footer."""
    head_ends = page.header + _height(header)
    foot_begins = page.height - page.footer - _height(footer)
    below, above = [0], [0]
    for top, bottom in (*_floats(header, page, page.header), *_floats(footer, page, foot_begins)):
        if bottom - top > page.height // 3:  # a picture of the whole paper
            below.append(page.top - head_ends)
            above.append(foot_begins - (page.height - page.bottom))
        elif bottom < page.height // 3:
            below.append(bottom + _AIR - head_ends)
        elif top > page.height * 2 // 3:
            above.append(foot_begins - top + _AIR)
    return {"header": max(below), "footer": max(above)}
