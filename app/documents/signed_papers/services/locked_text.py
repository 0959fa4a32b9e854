"""The words of a locked Word file, with what a comparison must know about where each stands."""

import re
import unicodedata
import zipfile
from collections import Counter
from collections.abc import Iterator
from dataclasses import dataclass, replace
from functools import reduce
from io import BytesIO
from operator import or_

from app.documents.word.ooxml import PARAGRAPH, Element, find, find_text, parse_part, qname
from app.kernel.text.word_runs import read_typed, read_typed_paragraph
from app.kernel.text.word_styles import Numbering, Styles

_WORD = re.compile(r"[^\W\d_]+|\d+|§+")
_ACCENTS = re.compile("[\u0300-\u036f\u00ad\u200b-\u200d\u2060]")
_PARAGRAPH_NUMBER = re.compile(r"(?:\S+\s)?§\s*(\d+)")
_HEADING_STYLE = re.compile(r"(?i)heading|rubrik\d")
_PRINTED = (
    ".//w:r[not(w:rPr/w:vanish[not(@w:val = '0' or @w:val = 'false')])]"
    "[not(ancestor::w:txbxContent or ancestor::w:del)]"
)
_COMPUTED = ".//w:fldChar | .//w:fldSimple | .//w:drawing | .//w:pict | .//w:footnoteReference"
_SIGNATURES = re.compile(r"(?i)underskrift|namnteckning|namnförtydligande|signatur")
_LAYOUT = re.compile(r"[\s•◦▪■●○·\ue000-\uf8ff]|_{2,}|\.{4,}")  # spaces, bullets, lines to write on, leaders
_START = "Inledningen"


@dataclass(frozen=True, slots=True)
class Block:
    """A paragraph of the locked text."""

    place: str
    paragraph: int | None  # its §
    row: int | None  # tells a table's rows apart
    is_computed: bool  # the word processor prints more or other words here: contents, a chart
    is_for_signing: bool  # its row has room for a signature
    has_bullet: bool


@dataclass(frozen=True, slots=True, eq=False)
class LockedWord:
    key: str
    text: str  # as written, with what follows it up to the next word
    block: Block
    is_label: bool = False  # of a list item or a heading: "att", "3." or "2.1"


@dataclass(frozen=True, slots=True)
class LockedText:
    words: list[LockedWord]
    margin_keys: Counter[str]  # what any page may begin or end with
    margin_signs: Counter[str]
    headings: set[str]  # of the §§, as ``join_letters`` gives them


def spell(text: str) -> str:
    """Return the letters, figures and signs of a text, without what only lays it out."""
    return _LAYOUT.sub("", text.casefold()).replace("\u2010", "-")


def list_signs(text: str) -> str:
    return _WORD.sub("", spell(text))


def split_signs(text: str) -> tuple[str, str, str]:
    """Return the signs before a word, the word, and the signs after it."""
    match = _WORD.search(text)
    return (text[: match.start()], match[0], text[match.end() :]) if match else ("", "", "")


def normalise(text: str) -> str:
    return unicodedata.normalize("NFKC", _ACCENTS.sub("", unicodedata.normalize("NFC", text)))


def split_words(text: str) -> Iterator[tuple[str, str]]:
    """Yield each word or number without case and accents, and as it is written."""
    text = normalise(text)
    matches = list(_WORD.finditer(text))
    starts = [0, *(match.start() for match in matches[1:]), len(text)]
    for index, match in enumerate(matches):
        key = _ACCENTS.sub("", unicodedata.normalize("NFD", match[0].casefold()))
        yield key, text[starts[index] : starts[index + 1]]


def join_letters(text: str) -> str:
    return "".join(key for key, _ in split_words(text) if key.isalpha())


def read_locked_text(docx: bytes) -> LockedText | None:
    """Return None for what is no Word file, such as an erased one."""
    if not zipfile.is_zipfile(BytesIO(docx)):
        return None
    with zipfile.ZipFile(BytesIO(docx)) as archive:
        names = archive.namelist()
        body = parse_part(archive.read(next(name for name in names if re.fullmatch(r"word/document\d*\.xml", name))))
        headers, footers = (
            [parse_part(archive.read(name)) for name in names if name.startswith(f"word/{kind}")]
            for kind in ("head", "foot")
        )
        styles, numbering = (
            parse_part(archive.read(name) if name in names else b"<none/>")
            for name in ("word/styles.xml", "word/numbering.xml")
        )
    margins = [*headers, *footers]
    repeated = find(body, ".//w:tr[w:trPr/w:tblHeader]//w:p")
    if any(
        find(margin, ".//w:instrText[contains(., 'STYLEREF')] | .//w:fldSimple[contains(@w:instr, 'STYLEREF')]")
        for margin in margins
    ):
        repeated += [paragraph for paragraph in body.iter(PARAGRAPH) if _is_heading(paragraph)]
    keys, signs = Counter[str](), Counter[str]()
    for alternatives in ([*map(_read_margin, headers)], [*map(_read_margin, footers)]):
        keys += reduce(or_, (Counter(key for key, _ in split_words(text)) for text in alternatives), Counter())
        signs += reduce(or_, (Counter(list_signs(normalise(text))) for text in alternatives), Counter())
    again = normalise(" ".join(map(_read, repeated)))
    keys.update(key for key, _ in split_words(again))
    signs.update(list_signs(again))
    headings = set()
    for paragraph in body.iter(PARAGRAPH):
        if paragraph not in repeated and _PARAGRAPH_NUMBER.match(text := _read(paragraph)):
            headings.add(join_letters(text))
    return LockedText(_list_words(body, Styles(styles), Numbering(numbering)), keys, signs, headings - {""})


def _read_margin(margin: Element) -> str:
    """Read a header or a footer with its text boxes."""
    boxed = map(read_typed_paragraph, find(margin, ".//w:txbxContent//w:p"))
    return " ".join([*map(_read, margin.iter(PARAGRAPH)), *boxed])


def _list_words(body: Element, styles: Styles, numbering: Numbering) -> list[LockedWord]:
    found: list[LockedWord] = []
    heading = ""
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
        heading = text if _is_heading(paragraph) else heading
        row = next(paragraph.iterancestors(qname("w:tr")), None)
        if row is not None and row not in rows:
            rows[row] = len(rows), _is_for_signing(row, heading)
        row_number, is_for_signing = (None, False) if row is None else rows[row]
        chain = styles.list_chain(find_text(paragraph, "w:pPr/w:pStyle/@w:val"))
        label = numbering.count_paragraph([paragraph, *chain])
        block = Block(place, number, row_number, is_computed, is_for_signing or "___" in text, label == "-")
        found += [LockedWord(key, written, block, is_label=True) for key, written in split_words(f"{label} ")]
        words = list(split_words(f"{text} ")) or ([("", "")] if is_computed else [])
        if not words and spell(text) and found:  # such as a dash in a cell
            found[-1] = replace(found[-1], text=f"{found[-1].text}{normalise(text)} ")
        found += [LockedWord(key, written, block) for key, written in words]
    return found


def _is_for_signing(row: Element, heading: str) -> bool:
    if not find(row, "./w:tc[not(normalize-space())]"):
        return False
    return bool(_SIGNATURES.search(" ".join([heading, *map(_read, find(row, "../w:tr[1]//w:p"))])))


def _is_heading(paragraph: Element) -> bool:
    return bool(_HEADING_STYLE.match(find_text(paragraph, "w:pPr/w:pStyle/@w:val")))


def _read(paragraph: Element) -> str:
    return "".join(map(read_typed, find(paragraph, _PRINTED)))
