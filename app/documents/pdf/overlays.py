"""Decide whether an Office file may have covered text, such as a name under a black box.

The file itself does not say which words lie under a shape, since that depends on the page layout. This cheap check
looks for shapes and suspect colours, so that only such files are converted to PDF and examined by ``hidden_words``.
"""

import re

from lxml import etree

from app.kernel.text.contrast import BLACK, is_illegible, parse_brightness
from app.kernel.text.office_archive import open_archive, parse_part
from app.kernel.text.word.word_styles import W


def may_cover_text(content: bytes) -> bool:
    """Return whether the file has a shape or picture in front of its text, or colours that may hide text."""
    try:
        with open_archive(content) as archive:
            for name in archive.namelist():
                for pattern, has_overlay in _CHECKS.items():
                    if re.fullmatch(pattern, name) and has_overlay(parse_part(archive, name)):
                        return True
    except Exception:  # noqa: BLE001 -- no Office file, or a corrupt one, which its reader reports
        return False
    return False


def _word_has_overlay(body: etree._Element) -> bool:
    for anchor in body.iter("{*}anchor"):  # a floating drawing covers text if the text does not wrap around it
        if anchor.find("{*}wrapNone") is not None and anchor.get("behindDoc") not in {"1", "true"}:
            return True
    for paragraph in body.iterfind(f"{W}body/{W}p"):  # white text may stand on a picture, or on nothing
        is_white = paragraph.find(f"{W}r[{W}t]/{W}rPr/{W}color[@{W}val='FFFFFF']") is not None
        has_shading = paragraph.find(f".//{W}shd") is not None
        if is_white and not has_shading:
            return True
    # Shapes in Word's older format, VML. A negative z-index puts one behind the text.
    older_shapes = [shape.get("style", "") for shape in body.iterfind(".//{*}pict/*")]
    return any("position:absolute" in style and "z-index:-" not in style for style in older_shapes)


def _sheet_has_overlay(drawing: etree._Element) -> bool:
    """Return whether a sheet has a shape, a picture or a connector line. They always lie on top of the cells."""
    return next(drawing.iter("{*}sp", "{*}pic", "{*}cxnSp"), None) is not None


def _slide_has_overlay(slide: etree._Element) -> bool:
    paths = (".//{*}pic", ".//{*}highlight", ".//{*}solidFill", ".//{*}fillRef")
    return any(slide.find(path) is not None for path in paths)


def _odf_has_overlay(root: etree._Element) -> bool:
    """Return whether an OpenDocument file has a background too dark for black text, a shape or a picture."""
    for properties in root.iter("{*}text-properties", "{*}paragraph-properties", "{*}table-cell-properties"):
        fill = properties.get("{urn:oasis:names:tc:opendocument:xmlns:xsl-fo-compatible:1.0}background-color", "")
        if is_illegible(BLACK, parse_brightness(fill.removeprefix("#"))):
            return True
    return next(root.iter("{*}custom-shape", "{*}rect", "{*}line", "{*}path", "{*}image"), None) is not None


_CHECKS = {
    r"word/document\d*\.xml": _word_has_overlay,
    r"xl/drawings/[^/]+\.xml": _sheet_has_overlay,
    r"ppt/slides/[^/]+\.xml": _slide_has_overlay,
    r"content\.xml": _odf_has_overlay,
}
