"""The words of a locked Word file, with what a comparison must know about where each stands."""

import re
import unicodedata
import zipfile
from collections.abc import Iterator
from dataclasses import dataclass
from io import BytesIO

from app.documents.word.ooxml import PARAGRAPH, Element, find, find_text, parse_part, qname

_WORD = re.compile(r"[^\W\d_]+|\d+|§+")
_ACCENTS = re.compile("[\u0300-\u036f\u00ad\u200b-\u200d\u2060]")
_PARAGRAPH_NUMBER = re.compile(r"(?:\S+\s)?§\s*(\d+)")
_HEADING_STYLE = re.compile(r"(?i)heading|rubrik\d")
_PRINTED = (
    ".//w:r[not(w:rPr/w:vanish)]/*[self::w:t or self::w:tab or self::w:br or self::w:noBreakHyphen]"
    "[not(ancestor::w:txbxContent)]"
)
_COMPUTED = ".//w:fldChar | .//w:fldSimple | .//w:drawing | .//w:pict | .//w:footnoteReference"
_START = "Inledningen"


@dataclass(frozen=True, slots=True)
class Block:
    """A paragraph of the locked text."""

    place: str
    paragraph: int | None  # its §
    row: int | None  # tells a table's rows apart
    is_computed: bool  # the word processor prints more or other words here: contents, a chart
    has_blank: bool  # its row has room to write in


@dataclass(frozen=True, slots=True)
class LockedWord:
    key: str
    text: str  # as written, with what follows it up to the next word
    block: Block


@dataclass(frozen=True, slots=True)
class LockedText:
    words: list[LockedWord]
    margin_keys: frozenset[str]  # what any page may begin or end with


def split_words(text: str) -> Iterator[tuple[str, str]]:
    """Yield each word or number without case and accents, and as it is written."""
    text = unicodedata.normalize("NFKC", _ACCENTS.sub("", unicodedata.normalize("NFC", text)))
    matches = list(_WORD.finditer(text))
    starts = [0, *(match.start() for match in matches[1:]), len(text)]
    for index, match in enumerate(matches):
        key = _ACCENTS.sub("", unicodedata.normalize("NFD", match[0].casefold()))
        yield key, text[starts[index] : starts[index + 1]]


def read_locked_text(docx: bytes) -> LockedText | None:
    """Return None for what is no Word file, such as an erased one."""
    if not zipfile.is_zipfile(BytesIO(docx)):
        return None
    with zipfile.ZipFile(BytesIO(docx)) as archive:
        names = archive.namelist()
        body = parse_part(archive.read(next(name for name in names if re.fullmatch(r"word/document\d*\.xml", name))))
        margins = [parse_part(archive.read(name)) for name in names if re.fullmatch(r"word/(head|foot)[^/]*", name)]
    repeated = find(body, ".//w:tr[w:trPr/w:tblHeader]//w:p")
    if any(
        find(margin, ".//w:instrText[contains(., 'STYLEREF')] | .//w:fldSimple[contains(@w:instr, 'STYLEREF')]")
        for margin in margins
    ):
        repeated += [paragraph for paragraph in body.iter(PARAGRAPH) if _is_heading(paragraph)]
    texts = [_read(paragraph) for paragraph in repeated]
    texts += [
        "".join(text.text or "" for text in find(p, ".//w:t")) for margin in margins for p in margin.iter(PARAGRAPH)
    ]
    texts += [_read(paragraph) for margin in margins for paragraph in margin.iter(PARAGRAPH)]
    return LockedText(list(_iter_words(body)), frozenset(key for text in texts for key, _ in split_words(text)))


def _iter_words(body: Element) -> Iterator[LockedWord]:
    place = _START
    number = None
    rows: dict[Element, tuple[int, bool]] = {}
    for paragraph in find(body, ".//w:p[not(ancestor::w:txbxContent)]"):
        text = " ".join(_read(paragraph).split())
        is_computed = bool(find(paragraph, _COMPUTED))
        match = _PARAGRAPH_NUMBER.match(text)
        if match and not is_computed and (_is_heading(paragraph) or match[0] == text):
            number = int(match[1])
            place = f"§ {number}"
        elif text and number is None and _is_heading(paragraph):
            place = text
        row = next(paragraph.iterancestors(qname("w:tr")), None)
        if row is not None and row not in rows:
            rows[row] = len(rows), bool(find(row, "./w:tc[not(normalize-space())]"))
        row_number, has_blank = (None, "___" in text) if row is None else rows[row]
        block = Block(place, number, row_number, is_computed, has_blank)
        words = list(split_words(f"{text} ")) or ([("", "")] if is_computed else [])
        yield from (LockedWord(key, written, block) for key, written in words)


def _is_heading(paragraph: Element) -> bool:
    return bool(_HEADING_STYLE.match(find_text(paragraph, "w:pPr/w:pStyle/@w:val")))


def _read(paragraph: Element) -> str:
    return "".join(piece.text or ("" if piece.tag == qname("w:t") else " ") for piece in find(paragraph, _PRINTED))
