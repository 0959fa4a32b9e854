"""Finds the text of a Word file that cannot be read against its highlight or shading, as when it is blacked out.

Such text is probably meant to be hidden, so the Word reader leaves it out. Colours are compared as brightnesses, from
``BLACK`` to ``WHITE``. None is an automatic or unknown colour, and ``is_illegible`` takes that as legible.
"""

from collections.abc import Iterable

from lxml import etree

from app.kernel.text.contrast import BLACK, WHITE, is_illegible, parse_brightness
from app.kernel.text.word.word_styles import Styles, W, find_property, get_first_value, get_value

_HIGHLIGHTS = {"black": "000000", "darkBlue": "000080", "darkRed": "800000", "darkGray": "808080", "white": "FFFFFF"}


def is_covered(run: etree._Element, paragraph: etree._Element, styles: Styles) -> bool:
    """Compare a run's colour with the nearest background: its own, its paragraph's, its cell's or its table's."""
    paragraph_styles = styles.list_chain(get_value(paragraph, "pPr/pStyle"))
    # Formatting comes from the first of these that sets it.
    sources = [run, *styles.list_chain(get_value(run, "rPr/rStyle")), *paragraph_styles]
    colour = parse_brightness(get_first_value(sources, "rPr/color"))
    highlight = get_first_value(sources, "rPr/highlight") or "none"
    if highlight != "none":
        return is_illegible(colour or BLACK, parse_brightness(_HIGHLIGHTS.get(highlight)))
    if (shading := _find_shading(sources, "rPr")) is not None:
        return is_illegible(colour or BLACK, shading)
    if colour is None:  # automatic colour, which Word shows as white on a dark paragraph or cell
        return False
    shading = _find_shading([paragraph, *paragraph_styles], "pPr")
    # Go outwards through cells and tables until one is shaded. A text box does not show the shading around it.
    for container in paragraph.iterancestors(f"{W}tc", f"{W}tbl", f"{W}txbxContent"):
        if shading is not None or container.tag == f"{W}txbxContent":
            break
        shading = _find_shading([container], "tcPr" if container.tag == f"{W}tc" else "tblPr")
    return is_illegible(colour, shading)


def _find_shading(sources: Iterable[etree._Element], properties: str) -> float | None:
    """Return the brightness of the first shading: a fill, with a share of a pattern's colour over it."""
    for source in sources:
        shading = find_property(source, f"{properties}/shd")
        if shading is None:
            continue
        # w:val is the pattern: "pct25" is 25 % of w:color over w:fill, and "nil" is no shading at all.
        pattern = shading.get(f"{W}val", "").replace("solid", "pct100")
        fill = parse_brightness(shading.get(f"{W}fill"))
        if not pattern.startswith("pct"):
            return None if pattern == "nil" else fill
        share = int(pattern.removeprefix("pct")) / 100
        colour = parse_brightness(shading.get(f"{W}color")) or BLACK
        return colour * share + (WHITE if fill is None else fill) * (1 - share)
    return None
