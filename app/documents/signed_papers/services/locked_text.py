"""Read a locked Word file as a list of words, to compare with a scan of its signed printout.

Each word knows its paragraph, § and table row. The headers and footers are read separately, since they recur on every
printed page. The functions that split and normalise words are also used for the scan.
"""

import re
import unicodedata
import zipfile
from collections import Counter
from collections.abc import Iterator
from dataclasses import dataclass, replace
from io import BytesIO
from typing import NamedTuple

from app.documents.word.ooxml import PARAGRAPH, Element, find, find_text, parse_part, qname
from app.kernel.text.word.word_runs import read_typed, read_typed_paragraph
from app.kernel.text.word.word_styles import Numbering, Styles

_WORD = re.compile(r"[^\W\d_]+|\d+|§+")
_ACCENTS = re.compile("[\u0300-\u036f\u00ad\u200b-\u200d\u2060]")  # combining accents, and invisible characters
_PARAGRAPH_NUMBER = re.compile(r"(?:\S+\s)?§\s*(\d+)")
_HEADING_STYLE = re.compile(r"(?i)heading|rubrik\d")
# The runs of text that are printed: not hidden (w:vanish), not deleted, and not in a text box.
_PRINTED = (
    ".//w:r[not(w:rPr/w:vanish[not(@w:val = '0' or @w:val = 'false')])]"
    "[not(ancestor::w:txbxContent or ancestor::w:del)]"
)
_COMPUTED = ".//w:fldChar | .//w:fldSimple | .//w:drawing | .//w:pict | .//w:footnoteReference"
_STYLE_REFERENCE = ".//w:instrText[contains(., 'STYLEREF')] | .//w:fldSimple[contains(@w:instr, 'STYLEREF')]"
_SIGNATURES = re.compile(r"(?i)underskrift|namnteckning|namnförtydligande|signatur")
_LAYOUT = re.compile(r"[\s•◦▪■●○·\ue000-\uf8ff]|_{2,}|\.{4,}")  # spaces, bullets, lines to write on, leaders
_START = "Inledningen"  # the place of text before the first heading


@dataclass(frozen=True, slots=True)
class Block:
    """A paragraph of the locked text."""

    place: str  # "§ 54", or a heading
    paragraph: int | None  # its § number
    row: int | None  # a serial number for its table row
    is_computed: bool  # the word processor prints more or other words here: contents, a chart
    is_for_signing: bool  # its row has room for a signature
    has_bullet: bool


@dataclass(frozen=True, slots=True, eq=False)
class LockedWord:
    key: str  # without case, accents and punctuation
    text: str  # as written, with what follows it up to the next word
    block: Block
    is_label: bool = False  # of a list item or a heading: "att", "3." or "2.1"


@dataclass(frozen=True, slots=True)
class LockedText:
    words: list[LockedWord]
    margin_keys: Counter[str]  # the words that any page's header and footer may have
    margin_punctuation: Counter[str]
    headings: set[str]  # of the §§, as ``join_letters`` gives them


class WordParts(NamedTuple):
    leading: str  # punctuation
    word: str
    trailing: str


def strip_layout(text: str) -> str:
    """Return the text in lower case, without spaces, bullets, leaders and lines to write on."""
    return _LAYOUT.sub("", text.casefold()).replace("\u2010", "-")


def extract_punctuation(text: str) -> str:
    return _WORD.sub("", strip_layout(text))


def split_punctuation(text: str) -> WordParts:
    match = _WORD.search(text)
    return WordParts(text[: match.start()], match[0], text[match.end() :]) if match else WordParts("", "", "")


def normalise(text: str) -> str:
    return unicodedata.normalize("NFKC", _ACCENTS.sub("", unicodedata.normalize("NFC", text)))


def split_words(text: str) -> Iterator[tuple[str, str]]:
    """Yield the key and the written text of each word or number. The text runs up to the next word."""
    text = normalise(text)
    matches = list(_WORD.finditer(text))
    starts = [0, *(match.start() for match in matches[1:]), len(text)]
    for index, match in enumerate(matches):
        key = _ACCENTS.sub("", unicodedata.normalize("NFD", match[0].casefold()))
        yield key, text[starts[index] : starts[index + 1]]


def join_letters(text: str) -> str:
    return "".join(key for key, _ in split_words(text) if key.isalpha())


def read_locked_text(docx: bytes) -> LockedText | None:
    """Read a Word file. Return None for other content, such as that of an erased file."""
    if not zipfile.is_zipfile(BytesIO(docx)):
        return None
    with zipfile.ZipFile(BytesIO(docx)) as archive:
        names = archive.namelist()
        body_name = next(name for name in names if re.fullmatch(r"word/document\d*\.xml", name))
        body = parse_part(archive.read(body_name))
        headers = [parse_part(archive.read(name)) for name in names if name.startswith("word/head")]
        footers = [parse_part(archive.read(name)) for name in names if name.startswith("word/foot")]
        styles = Styles(_parse_optional_part(archive, "word/styles.xml"))
        numbering = Numbering(_parse_optional_part(archive, "word/numbering.xml"))

    # A table's heading row is printed again on later pages, and so is a heading that a STYLEREF field quotes.
    repeated = find(body, ".//w:tr[w:trPr/w:tblHeader]//w:p")
    if any(find(margin, _STYLE_REFERENCE) for margin in (*headers, *footers)):
        repeated += [paragraph for paragraph in body.iter(PARAGRAPH) if _is_heading(paragraph)]
    repeated_text = normalise(" ".join(map(_read, repeated)))

    margin_keys, margin_punctuation = Counter[str](), Counter[str]()
    for alternatives in (headers, footers):
        # A page has one header and one footer, so take the highest count among the alternatives.
        keys, punctuation = Counter[str](), Counter[str]()
        for text in map(_read_margin, alternatives):
            keys |= Counter(key for key, _ in split_words(text))
            punctuation |= Counter(extract_punctuation(normalise(text)))
        margin_keys += keys
        margin_punctuation += punctuation
    margin_keys.update(key for key, _ in split_words(repeated_text))
    margin_punctuation.update(extract_punctuation(repeated_text))

    headings = set()
    for paragraph in body.iter(PARAGRAPH):
        if paragraph not in repeated and _PARAGRAPH_NUMBER.match(text := _read(paragraph)):
            headings.add(join_letters(text))
    return LockedText(_list_words(body, styles, numbering), margin_keys, margin_punctuation, headings - {""})


def _parse_optional_part(archive: zipfile.ZipFile, name: str) -> Element:
    return parse_part(archive.read(name) if name in archive.namelist() else b"<none/>")


def _read_margin(margin: Element) -> str:
    """Read a header or a footer with its text boxes."""
    boxed = map(read_typed_paragraph, find(margin, ".//w:txbxContent//w:p"))
    return " ".join([*map(_read, margin.iter(PARAGRAPH)), *boxed])


def _list_words(body: Element, styles: Styles, numbering: Numbering) -> list[LockedWord]:
    """List the body's words in order. Their ``place`` is the current §, or before the first § the latest heading."""
    words: list[LockedWord] = []
    heading = ""
    place = _START
    paragraph_number = None
    rows: dict[Element, tuple[int, bool]] = {}  # each table row's serial number, and whether it is for signing
    for paragraph in find(body, ".//w:p[not(ancestor::w:txbxContent)]"):
        text = " ".join(_read(paragraph).split())
        is_computed = bool(find(paragraph, _COMPUTED))
        match = _PARAGRAPH_NUMBER.match(text)
        # A § begins at a heading or a lone "§ 54", but not at such a line in the table of contents, which is computed.
        if match and not is_computed and (_is_heading(paragraph) or match[0] == text):
            paragraph_number = int(match[1])
            place = f"§ {paragraph_number}"
        elif text and paragraph_number is None and _is_heading(paragraph):
            place = text
        if _is_heading(paragraph):
            heading = text
        row = next(paragraph.iterancestors(qname("w:tr")), None)
        if row is not None and row not in rows:
            rows[row] = len(rows), _is_for_signing(row, heading)
        row_number, is_for_signing = (None, False) if row is None else rows[row]
        style_chain = styles.list_chain(find_text(paragraph, "w:pPr/w:pStyle/@w:val"))
        label = numbering.count_paragraph([paragraph, *style_chain])  # its list number or bullet, if it has one
        is_for_signing = is_for_signing or "___" in text
        block = Block(place, paragraph_number, row_number, is_computed, is_for_signing, has_bullet=label == "-")
        words += [LockedWord(key, written, block, is_label=True) for key, written in split_words(f"{label} ")]
        pieces = list(split_words(f"{text} "))
        if not pieces and is_computed:  # an empty word keeps the place of a chart or a field
            pieces = [("", "")]
        elif not pieces and strip_layout(text) and words:  # only punctuation, such as a dash in a cell
            words[-1] = replace(words[-1], text=f"{words[-1].text}{normalise(text)} ")
        words += [LockedWord(key, written, block) for key, written in pieces]
    return words


def _is_for_signing(row: Element, heading: str) -> bool:
    """Return whether a row has an empty cell, in a table whose heading or first row mentions signatures."""
    if not find(row, "./w:tc[not(normalize-space())]"):
        return False
    return bool(_SIGNATURES.search(" ".join([heading, *map(_read, find(row, "../w:tr[1]//w:p"))])))


def _is_heading(paragraph: Element) -> bool:
    return bool(_HEADING_STYLE.match(find_text(paragraph, "w:pPr/w:pStyle/@w:val")))


def _read(paragraph: Element) -> str:
    return "".join(map(read_typed, find(paragraph, _PRINTED)))
