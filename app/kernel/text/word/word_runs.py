"""Turn the runs (stretches with one formatting) of a Word paragraph into text, for all of Klubba's Word readers.

The sets below classify every element that ECMA-376 allows in a paragraph (CT_P) or a run (CT_R). Any other element is
read as ``UNKNOWN_MARK``, so that no character vanishes silently and no two numbers join. Whether a run is hidden is for
the caller to decide.
"""

import re
from collections.abc import Iterator

from lxml import etree

from app.kernel.text.word.word_styles import ON, W, find_property, get_integer, get_value
from app.kernel.text.word.word_symbols import UNKNOWN_MARK, translate_code, translate_text

_MATH = "{http://schemas.openxmlformats.org/officeDocument/2006/math}"
_MC = "{http://schemas.openxmlformats.org/markup-compatibility/2006}"
PICTURE = "\ufffc"  # stands for a picture in the line, until ``name_pictures``


def _qualify(names: str, namespace: str = W) -> set[str]:
    return {namespace + name for name in names.split()}


SKIPPED_TAGS = {f"{W}del", f"{W}moveFrom", f"{_MC}Fallback"}  # a fallback is a second copy, for older programs
_RUNS = {f"{W}r", f"{_MATH}r"}
_WRAPPERS = (
    _qualify("hyperlink fldSimple sdt sdtContent smartTag customXml dir bdo ins moveTo")
    | _qualify("oMathPara oMath", _MATH)
    | _qualify("AlternateContent Choice", _MC)
)
_TEXTS = {f"{W}t", f"{W}delText", f"{_MATH}t"}
_CHARACTERS = {f"{W}tab": "\t", f"{W}ptab": "\t", f"{W}br": "\n", f"{W}cr": "\n", f"{W}noBreakHyphen": "-"}
_INVISIBLE = _qualify("rPr oMathParaPr", _MATH) | _qualify(
    "pPr rPr sdtPr sdtEndPr smartTagPr customXmlPr fldData proofErr permStart permEnd bookmarkStart bookmarkEnd "
    "commentRangeStart commentRangeEnd moveFromRangeStart moveFromRangeEnd moveToRangeStart moveToRangeEnd "
    "customXmlInsRangeStart customXmlInsRangeEnd customXmlDelRangeStart customXmlDelRangeEnd "
    "customXmlMoveFromRangeStart customXmlMoveFromRangeEnd customXmlMoveToRangeStart customXmlMoveToRangeEnd "
    "softHyphen lastRenderedPageBreak delInstrText commentReference annotationRef separator continuationSeparator"
)
# The file does not hold the characters of these. A note's number is counted by the reader of the whole document.
_PLACEHOLDERS = {
    **dict.fromkeys(_qualify("footnoteReference endnoteReference footnoteRef endnoteRef"), ""),
    **dict.fromkeys(_qualify("dayShort dayLong monthShort monthLong yearShort yearLong"), "[datum]"),
    **dict.fromkeys(_qualify("object contentPart subDoc altChunk"), "[objekt]"),
    f"{W}pgNum": "[sidnummer]",
    f"{_MATH}oMath": "\n",  # between two equations
}
_DRAWN_FIELD = re.compile(r"\s*(?:SYMBOL|EQ)\b")  # Word saves no result for these


def iter_runs(parent: etree._Element) -> Iterator[etree._Element]:
    """Yield a paragraph's runs, and the elements that leave a mark in place of a run. Deleted runs are left out."""
    previous_tag = None
    for child in parent.iterchildren("*"):
        if child.tag in _RUNS:
            yield child
            if (ruby := find_property(child, "ruby")) is not None:  # small text above a word, in runs of its own
                yield from ruby.iterfind(f"{W}rubyBase/{W}r")
                yield from ruby.iterfind(f"{W}rt/{W}r")
        elif child.tag in _WRAPPERS:
            if child.tag == previous_tag == f"{_MATH}oMath":  # it is read as a line break between two equations
                yield child
            yield from iter_runs(child)
        elif child.tag not in _INVISIBLE and child.tag not in SKIPPED_TAGS:  # it is read as a placeholder or as unknown
            yield child
            if child.find(f"{W}r") is not None:
                yield from iter_runs(child)
        previous_tag = child.tag


def read_run(run: etree._Element, style_font: str = "") -> str:
    """Return the characters and marks of an element from ``iter_runs``."""
    if run.tag not in _RUNS:
        return _read_child(run, "")
    font = get_font(run) or style_font
    text = "".join(_read_child(child, font) for child in run.iterchildren("*"))
    parent = run.getparent()
    is_ruby_text = parent is not None and parent.tag == f"{W}rt"
    return f"[{text}]" if is_ruby_text else text


def get_font(element: etree._Element) -> str:
    fonts = find_property(element, "rPr/rFonts")
    if fonts is None:
        return ""
    return fonts.get(f"{W}ascii") or fonts.get(f"{W}hAnsi") or ""


def read_typed(run: etree._Element) -> str:
    """Read a run for comparison with a printout. Symbols and placeholders, which print differently, become spaces."""
    text = ""
    for child in run.iterchildren("*") if run.tag == f"{W}r" else [run]:
        if characters := _read_child(child, ""):
            text += characters if child.tag in _TEXTS or child.tag in _CHARACTERS else " "
    return text


def read_typed_paragraph(paragraph: etree._Element) -> str:
    return "".join(map(read_typed, iter_runs(paragraph)))


def name_pictures(text: str) -> str:
    """Write "[bild]" for a picture within the text, where it may stand for a character. Drop those at either end."""
    core = text.strip(f"{PICTURE} \t\n")
    return text.replace(core, core.replace(PICTURE, "[bild]"), 1).replace(PICTURE, "")


def _read_child(element: etree._Element, font: str) -> str:
    tag = str(element.tag)
    if tag in _TEXTS:
        text = translate_text(element.text or "", font)
    elif tag in _INVISIBLE or tag == f"{W}ruby":
        text = ""
    elif tag == f"{W}sym":
        text = translate_code(element.get(f"{W}char", ""), element.get(f"{W}font", font))
    elif tag == f"{W}fldChar":
        text = _read_form_field(element)
    elif tag == f"{W}instrText":  # a field's code, which is not printed
        text = UNKNOWN_MARK if _DRAWN_FIELD.match(element.text or "") else ""
    elif tag in {f"{W}drawing", f"{W}pict"}:
        text = "" if any(map(_is_floating, element.iterchildren("*"))) else PICTURE
    elif tag == f"{_MC}AlternateContent":  # the last alternative is the plainest: it has an emoji as text
        alternatives = element.findall("*")
        children = alternatives[-1].findall("*") if alternatives else []
        text = "".join(_read_child(child, font) for child in children)
    else:
        fallback = "[formel]" if tag.startswith(_MATH) else UNKNOWN_MARK
        text = _CHARACTERS.get(tag) or _PLACEHOLDERS.get(tag, fallback)
    return text


def _is_floating(shape: etree._Element) -> bool:
    return str(shape.tag).endswith("}anchor") or "position:absolute" in shape.get("style", "")


def _read_form_field(start: etree._Element) -> str:
    """Read an older check box or drop-down list. Other fields have their results in ordinary runs."""
    if (box := find_property(start, "ffData/checkBox")) is not None:
        return "☒" if (get_value(box, "checked") or get_value(box, "default")) in ON else "☐"
    if (menu := find_property(start, "ffData/ddList")) is not None:
        entries = dict(enumerate(entry.get(f"{W}val", "") for entry in menu.iterfind(f"{W}listEntry")))
        return entries.get(get_integer(menu, "result", get_integer(menu, "default", 0)), UNKNOWN_MARK)
    return ""
