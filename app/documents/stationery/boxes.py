"""Text boxes of a letterhead, written so that LibreOffice finds their place on the first page.

It puts the text of Word's newer kind of box in the paper's corner when the first page has a header
of its own. So the shape stays as it is drawn, and its text gets a clear box of the older kind (VML)
on top, which both programs show alike.
"""

from typing import Any

from docx.shared import RGBColor

from app.documents.engine.package import Element, find, remove, value
from app.documents.stationery.wordxml import made, measure

_POINT = 12700  # EMU
_INSETS = {"lIns": 91440, "tIns": 45720, "rIns": 91440, "bIns": 45720}  # Word's own
_STANDS = {"ctr": "middle", "b": "bottom"}
_TURNED = {
    "vert": "layout-flow:vertical",
    "vert270": "layout-flow:vertical;mso-layout-flow-alt:bottom-to-top",
}
_ON_TOP = 251_700_000  # above the order that Word gives its shapes


def steady_boxes(root: Element) -> None:
    """Move the text of every floating box into one of the older kind, at the same place."""
    for anchor in find(root, ".//wp:anchor[a:graphic/*/wps:wsp/wps:txbx/w:txbxContent]"):
        shape = find(anchor, "./a:graphic/*/wps:wsp")[0]
        insets = (measure(value(shape, f"wps:bodyPr/@{at}"), own) for at, own in _INSETS.items())
        box = made(
            f'<w:r><w:pict><v:rect filled="f" stroked="f" style="{_style(anchor, shape)}">'
            f'<v:textbox inset="{",".join(map(_points, insets))}" '
            f'style="{_TURNED.get(value(shape, "wps:bodyPr/@vert"), "")}"/></v:rect></w:pict></w:r>'
        )
        if value(shape, "wps:style/a:fontRef/a:schemeClr/@val") == "lt1":  # on a filled shape
            runs: list[Any] = find(shape, ".//w:r[not(w:rPr/w:color)]")
            for run in runs:
                run.get_or_add_rPr().get_or_add_color().val = RGBColor(255, 255, 255)
        holder = find(shape, "./wps:txbx")[0]
        find(box, ".//v:textbox")[0].extend(holder)
        remove(holder)
        find(anchor, "ancestor::w:r[1]")[0].addnext(box)


def _points(emu: int) -> str:
    return f"{emu / _POINT:.1f}pt"


def _style(anchor: Element, shape: Element) -> str:
    lengths = {
        "margin-left": "wp:positionH/wp:posOffset",
        "margin-top": "wp:positionV/wp:posOffset",
        "width": "wp:extent/@cx",
        "height": "wp:extent/@cy",
    }
    said = {key: _points(measure(value(anchor, path))) for key, path in lengths.items()}
    for way, word in (("H", "horizontal"), ("V", "vertical")):
        on_paper = value(anchor, f"wp:position{way}/@relativeFrom") == "page"
        said[f"mso-position-{word}-relative"] = "page" if on_paper else "text"
    said["v-text-anchor"] = _STANDS.get(value(shape, "wps:bodyPr/@anchor"), "top")
    return f"position:absolute;z-index:{_ON_TOP};" + ";".join(map(":".join, said.items()))
