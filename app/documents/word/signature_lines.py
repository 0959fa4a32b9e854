"""Remove the signature lines from a Word template, so that a draft cannot be signed by mistake.

A table that is only for signing is replaced with a notice. In other tables the signing rows are removed, or only
cleared if they also print another field. docs/reference/mallar.md lists what counts as a signature line.
"""

import re
from itertools import islice

from lxml import etree

from app.documents.word import ooxml
from app.documents.word.ooxml import Element, Parts, find, paragraph_text

NOTICE = "Ett utkast undertecknas inte."

# The signs of a signature line: a template field for a signer, a box for initials, a line to write on, and a label.
_FIELD = r"\{\{\s*(?:(?:underskrifter|signatarer|bestyrkande)\.\w+|anslag\.underskrift)\s*\}\}"
_BOX = r"Juster(?:ing|andes|arnas|ares)\s+\(?sign(?:atur(?:er)?)?\b\.?\)?:?|Utdragsbestyrkande:?"
_RULE = r"_{8,}|\.{12,}|…{4,}"
_LABEL = r"^\s*(?:Underskrift(?:er)?|Namnteckning|Signatur|Namnförtydligande)\s*:?\s*$"
_ANYWHERE = re.compile(f"{_FIELD}|{_BOX}|{_RULE}", re.IGNORECASE)
_IN_TABLE = re.compile(f"{_ANYWHERE.pattern}|{_LABEL}", re.IGNORECASE)  # outside a table, a label is a heading
_SIGNER_PATHS = ("underskrift", "signatarer", "bestyrkande", "anslag.underskrift")
_OBJECTS = ".//w:fldChar | .//w:fldSimple | .//w:drawing | .//w:pict | .//w:sectPr"
_RULED_TABS = "./w:pPr/w:tabs/w:tab[@w:leader = 'underscore']"


def remove_signature_lines(parts: Parts) -> Parts:
    blobs = dict(parts.blobs)
    for name in parts.stories:  # the XML parts that have text: body, headers, footers and notes
        root = ooxml.parse_story(blobs[name])
        for table in reversed(list(root.iter(ooxml.TABLE))):  # inner tables first
            _clear_table(table)
        for paragraph in list(root.iter(ooxml.PARAGRAPH)):
            _erase(paragraph, _ANYWHERE)
        blobs[name] = etree.tostring(root)
    return Parts(blobs, parts.types)


def _clear_table(table: Element) -> None:
    rows = find(table, "./w:tr")
    signing_rows = [row for row in rows if _is_for_signing(row)]
    if not signing_rows:
        return
    if not any(_has_other_content(row) or (row not in signing_rows and _has_sentence(row)) for row in rows):
        table.addprevious(_make_paragraph(NOTICE if find(table, "ancestor::w:body") else ""))
        ooxml.remove(table)
        return
    for row in signing_rows:
        if _has_other_content(row) or find(row, ".//w:vMerge"):  # removing a row would break a merged cell
            _clear_row(row)
        else:
            ooxml.remove(row)


def _is_for_signing(row: Element) -> bool:
    return any(_IN_TABLE.search(paragraph_text(paragraph)) for paragraph in row.iter(ooxml.PARAGRAPH))


def _has_other_content(row: Element) -> bool:
    """Return whether a row has a page number, a picture, or a field that is not about a signer."""
    paths = (path for paragraph in row.iter(ooxml.PARAGRAPH) for path in ooxml.field_paths(paragraph))
    return bool(find(row, _OBJECTS)) or any(not path.startswith(_SIGNER_PATHS) for path in paths)


def _has_sentence(row: Element) -> bool:
    """Return whether a row has more text than a label such as "Ort och datum"."""
    return any(len(paragraph_text(paragraph).split()) > 5 for paragraph in row.iter(ooxml.PARAGRAPH))  # noqa: PLR2004


def _clear_row(row: Element) -> None:
    for paragraph in list(row.iter(ooxml.PARAGRAPH)):
        _erase(paragraph, _IN_TABLE)
    for border in find(row, ".//w:tcBorders | .//w:pBdr"):
        ooxml.remove(border)


def _erase(paragraph: Element, pattern: re.Pattern[str]) -> None:
    """Erase what matches, however Word has split it into runs, and the line that a tab draws."""
    for tab in find(paragraph, _RULED_TABS):
        del tab.attrib[ooxml.qname("w:leader")]
    text = paragraph_text(paragraph)
    erased = {index for match in pattern.finditer(text) for index in range(*match.span())}
    if not erased:
        return
    characters = enumerate(text)  # one iterator, from which each element takes its own characters in turn
    for element in ooxml.text_elements(paragraph):
        element_characters = islice(characters, len(element.text or ""))
        element.text = "".join(character for index, character in element_characters if index not in erased)
    for border in find(paragraph, "./w:pPr/w:pBdr"):
        ooxml.remove(border)


def _make_paragraph(text: str) -> Element:
    content = (
        f'<w:pPr><w:spacing w:before="120" w:after="120"/></w:pPr><w:r><w:rPr><w:i/></w:rPr><w:t>{text}</w:t></w:r>'
        if text
        else '<w:pPr><w:spacing w:before="0" w:after="0" w:line="20" w:lineRule="exact"/></w:pPr>'
    )
    return ooxml.parse_part(f'<w:p xmlns:w="{ooxml.NAMESPACES["w"]}">{content}</w:p>'.encode())
