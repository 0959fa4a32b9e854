"""Work around LibreOffice misplacing a letterhead's text boxes on the first page.

When the first page has its own header, LibreOffice puts the text of a DrawingML text box in the
corner of the page. So the shape is kept as drawn, and its text is moved to a transparent VML box on
top of it, which Word and LibreOffice render alike.
"""

from typing import Any

from docx.shared import RGBColor

from app.documents.letterhead.wordxml import make_element, parse_length
from app.documents.word.ooxml import Element, find, find_text, remove

_EMU_PER_POINT = 12700  # EMU
_DEFAULT_INSETS = {"lIns": 91440, "tIns": 45720, "rIns": 91440, "bIns": 45720}  # Word's defaults
_TEXT_ANCHORS = {"ctr": "middle", "b": "bottom"}
_FLOWS = {"vert": "layout-flow:vertical", "vert270": "layout-flow:vertical;mso-layout-flow-alt:bottom-to-top"}
_Z_INDEX = 251_700_000  # above the z-indexes that Word assigns


def convert_to_vml(root: Element) -> None:
    """Move the text of each floating text box into a VML box at the same position."""
    for anchor in find(root, ".//wp:anchor[a:graphic/*/wps:wsp/wps:txbx/w:txbxContent]"):
        shape = find(anchor, "./a:graphic/*/wps:wsp")[0]
        insets = (
            parse_length(find_text(shape, f"wps:bodyPr/@{side}"), default) for side, default in _DEFAULT_INSETS.items()
        )
        box = make_element(
            f'<w:r><w:pict><v:rect filled="f" stroked="f" style="{_vml_style(anchor, shape)}">'
            f'<v:textbox inset="{",".join(map(_emu_to_pt, insets))}" '
            f'style="{_FLOWS.get(find_text(shape, "wps:bodyPr/@vert"), "")}"/>'
            "</v:rect></w:pict></w:r>"
        )
        if find_text(shape, "wps:style/a:fontRef/a:schemeClr/@val") == "lt1":  # on a filled shape
            runs: list[Any] = find(shape, ".//w:r[not(w:rPr/w:color)]")
            for run in runs:
                run.get_or_add_rPr().get_or_add_color().val = RGBColor(255, 255, 255)
        text_box = find(shape, "./wps:txbx")[0]
        find(box, ".//v:textbox")[0].extend(text_box)
        remove(text_box)
        find(anchor, "ancestor::w:r[1]")[0].addnext(box)


def _emu_to_pt(emu: int) -> str:
    return f"{emu / _EMU_PER_POINT:.1f}pt"


def _vml_style(anchor: Element, shape: Element) -> str:
    lengths = {
        "margin-left": "wp:positionH/wp:posOffset",
        "margin-top": "wp:positionV/wp:posOffset",
        "width": "wp:extent/@cx",
        "height": "wp:extent/@cy",
    }
    css = {key: _emu_to_pt(parse_length(find_text(anchor, path))) for key, path in lengths.items()}
    for axis, direction in (("H", "horizontal"), ("V", "vertical")):
        is_page_relative = find_text(anchor, f"wp:position{axis}/@relativeFrom") == "page"
        css[f"mso-position-{direction}-relative"] = "page" if is_page_relative else "text"
    css["v-text-anchor"] = _TEXT_ANCHORS.get(find_text(shape, "wps:bodyPr/@anchor"), "top")
    return f"position:absolute;z-index:{_Z_INDEX};" + ";".join(map(":".join, css.items()))
