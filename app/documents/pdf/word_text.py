"""Read the text of a Word file that any faithful PDF of it has to show.

What a word processor may hide, compute anew or clip is left out: fields, hidden and deleted text,
content controls, text boxes, frames, formulas, symbols, headers and footers, covered cells, rotated
or reversed text and rows of a fixed height.
"""

import posixpath
import re
import zipfile
import zlib
from collections.abc import Iterable, Iterator
from io import BytesIO

from lxml import etree

from app.kernel.text.safe_xml import parse_untrusted_xml

UNREADABLE = (zipfile.BadZipFile, zlib.error, RuntimeError, EOFError, KeyError, etree.XMLSyntaxError)
_W = "{http://schemas.openxmlformats.org/wordprocessingml/2006/main}"
_VAL = f"{_W}val"
_BACKWARDS = "\u202e"  # makes what follows print from right to left
_OFF = {"0", "false", "off"}
_SYMBOL_FONT = re.compile(r"symbol|dings|dingbats|marlett|mt extra|code ?(39|128)|3 of 9|barcode", re.IGNORECASE)
_TRANSPARENT = {f"{_W}{name}" for name in ("hyperlink", "ins", "moveTo", "smartTag", "customXml")}
_BLOCKS = {f"{_W}{name}" for name in ("tbl", "tr", "tc", "sdt", "sdtContent", "customXml", "ins", "moveTo")}
_WITHIN_WORDS = {
    f"{_W}{name}"
    for name in ("pPr", "rPr", "proofErr", "bookmarkStart", "bookmarkEnd", "softHyphen", "lastRenderedPageBreak")
}
_NOTES = {f"{_W}footnoteReference": "footnotes", f"{_W}endnoteReference": "endnotes"}
_UNCERTAIN_BLOCKS = {
    f"{_W}{name}": etree.XPath(f"boolean({path})", namespaces={"w": _W[1:-1]})
    for name, path in {
        "tr": "w:trPr[w:del or w:hidden or w:trHeight/@w:hRule = 'exact']",
        "tc": "w:tcPr[w:cellDel or w:textDirection[not(@w:val = 'lrTb')] "
        "or *[self::w:vMerge or self::w:hMerge][not(@w:val = 'restart')]]",
        # A control around a single paragraph may become a form field, and a bound one is filled anew.
        "sdt": "w:sdtPr[w:dataBinding or w:showingPlcHdr or w:docPartObj] or count(w:sdtContent//w:p) < 2",
    }.items()
}


def find_main_part(archive: zipfile.ZipFile) -> str:
    """Return the name of the main document part; Word for the web calls it document2.xml."""
    return _find_related(archive, "", "officeDocument") or "word/document.xml"


def _find_related(archive: zipfile.ZipFile, part: str, kind: str) -> str:
    """Return the name of the part that ``part`` refers to as ``kind``, or ""."""
    folder, name = posixpath.split(part)
    relations = posixpath.join(folder, "_rels", f"{name}.rels")
    for relation in parse_untrusted_xml(archive.read(relations)) if relations in archive.namelist() else ():
        target = posixpath.normpath(posixpath.join(folder, relation.get("Target") or "")).removeprefix("/")
        if (relation.get("Type") or "").endswith(f"/{kind}") and target in archive.namelist():
            return target
    return ""


def read_paragraphs(content: bytes) -> list[str]:
    """Return the paragraphs of the body, its tables and its notes; none if it is no Word file."""
    try:
        with zipfile.ZipFile(BytesIO(content)) as archive:
            main = find_main_part(archive)
            document = parse_untrusted_xml(archive.read(main))
            names = {kind: _find_related(archive, main, kind) for kind in ("styles", *_NOTES.values())}
            parts = {kind: parse_untrusted_xml(archive.read(name)) for kind, name in names.items() if name}
    except UNREADABLE:
        return []
    reader = _Reader(parts["styles"].iterchildren(f"{_W}style") if "styles" in parts else ())
    paragraphs = [text for body in document.iterchildren(f"{_W}body") for text in reader.read_blocks(body)]
    for kind in _NOTES.values():
        for note in parts.get(kind, ()):
            if (kind, note.get(f"{_W}id")) in reader.cited_notes:
                paragraphs += reader.read_blocks(note)
    return [text for text in paragraphs if text.strip() and _BACKWARDS not in text]


def _is_uncertain(properties: etree._Element) -> bool:
    """Tell whether paragraph or run properties may keep text from being printed as it is written."""
    return any(
        _SYMBOL_FONT.search(child.get(f"{_W}ascii", "") + child.get(f"{_W}hAnsi", ""))
        if child.tag == f"{_W}rFonts"
        else child.get(_VAL) not in _OFF
        for child in properties.iterchildren(f"{_W}rFonts", f"{_W}vanish", f"{_W}rtl", f"{_W}framePr")
    )


class _Reader:
    """Walks through a document in order, since a field may span paragraphs."""

    def __init__(self, styles: Iterable[etree._Element]) -> None:
        self.cited_notes: set[tuple[str, str | None]] = set()
        self._open_fields = 0
        self._uncertain_styles: set[str | None] = set()
        bases = {}
        for style in styles:
            style_id = style.get(f"{_W}styleId", "")
            for base in style.iterchildren(f"{_W}basedOn"):
                bases[style_id] = base.get(_VAL, "")
            if any(map(_is_uncertain, style.iter(f"{_W}rPr", f"{_W}pPr"))):
                self._uncertain_styles.add(style_id)
        while (
            heirs := {heir for heir, base in bases.items() if base in self._uncertain_styles} - self._uncertain_styles
        ):
            self._uncertain_styles |= heirs

    def read_blocks(self, container: etree._Element, *, is_certain: bool = True) -> Iterator[str]:
        for block in container:
            if block.tag == f"{_W}p":
                yield "".join(self._read_runs(block, is_certain=is_certain and self._is_certain(block, "pPr")))
            elif block.tag in _BLOCKS:
                is_doubtful = block.tag in _UNCERTAIN_BLOCKS and _UNCERTAIN_BLOCKS[block.tag](block)
                is_shown = is_certain and not is_doubtful and self._is_certain(block, "tblPr")
                yield from self.read_blocks(block, is_certain=is_shown)

    def _is_certain(self, element: etree._Element, properties_name: str) -> bool:
        for properties in element.iterchildren(f"{_W}{properties_name}"):
            styles = properties.iterchildren(f"{_W}pStyle", f"{_W}rStyle", f"{_W}tblStyle")
            if _is_uncertain(properties) or any(style.get(_VAL) in self._uncertain_styles for style in styles):
                return False
        return True

    def _read_runs(self, parent: etree._Element, *, is_certain: bool) -> Iterator[str]:
        """Yield the text, with a space for whatever is left out."""
        for child in parent:
            if child.tag == f"{_W}t":
                yield child.text or "" if is_certain and not self._open_fields else " "
            elif child.tag == f"{_W}r":
                yield from self._read_runs(child, is_certain=is_certain and self._is_certain(child, "rPr"))
            elif child.tag in _TRANSPARENT:
                yield from self._read_runs(child, is_certain=is_certain)
            elif child.tag not in _WITHIN_WORDS:
                self._pass_over(child, is_certain=is_certain)
                yield " "

    def _pass_over(self, element: etree._Element, *, is_certain: bool) -> None:
        if element.tag in _NOTES and is_certain and not self._open_fields:
            self.cited_notes.add((_NOTES[element.tag], element.get(f"{_W}id")))
        for mark in element.iter(f"{_W}fldChar"):
            step = {"begin": 1, "end": -1}.get(mark.get(f"{_W}fldCharType", ""), 0)
            self._open_fields = max(0, self._open_fields + step)
