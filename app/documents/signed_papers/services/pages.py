"""The paper's pages, without their headers and footers and in the order of the locked text."""

import re
from collections import Counter
from collections.abc import Iterator, Sequence
from dataclasses import dataclass, replace
from difflib import SequenceMatcher, get_close_matches
from statistics import fmean, median

from app.documents.pdf.ocr import Line
from app.documents.pdf.paper_text import PaperPage
from app.documents.signed_papers.services.locked_text import (
    LockedText,
    join_letters,
    list_signs,
    normalise,
    split_words,
)
from app.documents.word.marks import CODE_LABEL

_MAX_MARGIN_LINES = 14
_LEGIBLE = 75  # confidence
_CODE = re.compile(rf"(?<={CODE_LABEL} ).{{7,12}}$")
_MIN_HITS = 3  # runs of three words that show which page it is
_MIN_HIT_SHARE = 0.15
_MIN_OWN_SHARE = 0.6  # of the words of a page that is too short to have such runs
_SURE = 88  # Tesseract's confidence in a word
_SURE_OF_FIGURE = 75  # no dictionary raises it for a figure
_CLEAR_PAGE = 88  # its mean on a page
E_SIGNING = re.compile(
    r"(?i)\b(?:e-?)?sign(?:er|ed|ing|atur)|bank-?id|transa[ck]tion|verifi[ck]at|envelope|do[ck]ument.?(?:id|key|nyckel)"
    r"|(?:elektronisk|digital)\w* under(?:skri|teckn)|under(?:skri|teckn)\w* (?:elektroniskt|digitalt)"
)
_SERVICE_SIGNS = (
    re.compile(r"(?i)\b(?:e-?)?sign(?:er|ed|ing|atur)|under(?:skri|teckn)"),
    re.compile(r"(?i)bank-?id|freja|e-legitimation|\beidas\b|\bpades\b|\bsha-?\d|\bip[- ]?ad+ress"),
    re.compile(r"(?i)transa[ck]tion|verifi[ck]at|envelope|do[ck]ument.?(?:id|key|nyckel)|audit trail"),
)
_DECIDING = re.compile(r"(?i)§\s*\d|\bbeslut(?:ar|ade|at)\b|\bbevilja|\d\s*(?:[tm]?kr|kronor)\b")


@dataclass(frozen=True, slots=True, eq=False)
class PaperWord:
    key: str
    text: str
    confidence: float
    page: "Page"
    starts_line: bool

    @property
    def is_sure(self) -> bool:
        return self.confidence >= (_SURE_OF_FIGURE if self.key.isdecimal() else _SURE)


class Page:
    """``words`` are the body's. ``spare`` are those of the lines that were taken for a header or a footer."""

    def __init__(self, number: int, page: PaperPage, locked: LockedText, stamps: set[str]) -> None:
        self.number = number
        self.is_exact = page.is_exact
        lines = [line for line in page.lines or () if line and _get_shape(line) not in stamps]
        self.is_stamped = len(lines) < sum(map(bool, page.lines or ()))
        start = self._count_margin_lines(lines, locked)
        end = len(lines) - self._count_margin_lines(lines[start:][::-1], locked)
        self.words = self._split(*lines[start:end])
        self.spare = self._split(*lines[:start], *lines[end:])
        long_words = [word.confidence for word in self.words if len(word.key) > 3]  # noqa: PLR2004
        self.is_clear = self.is_exact or (bool(long_words) and fmean(long_words) >= _CLEAR_PAGE)

    def _split(self, *lines: Line) -> list[PaperWord]:
        """A sign that stands alone goes with the word before it, or with the next if it begins the line."""
        words: list[PaperWord] = []
        signs = ""
        for line in lines:
            first = len(words)
            for word in line:
                signs += f"{normalise(word.text)} "
                pieces = list(split_words(signs))
                for key, text in pieces:
                    words.append(PaperWord(key, text, word.confidence, self, starts_line=len(words) == first))
                if not pieces and len(words) > first:
                    words[-1] = replace(words[-1], text=words[-1].text + signs)
                signs = "" if len(words) > first else signs
            if signs and words:
                words[-1] = replace(words[-1], text=words[-1].text + signs)
                signs = ""
        return words

    def _count_margin_lines(self, lines: Sequence[Line], locked: LockedText) -> int:
        body = (index for index, line in enumerate(lines[:_MAX_MARGIN_LINES]) if not self._is_margin(line, locked))
        return next(body, min(len(lines), _MAX_MARGIN_LINES))

    def _is_margin(self, line: Line, locked: LockedText) -> bool:
        """Say whether a line has only the words of a header or footer, numbers, and scribbles such as initials."""
        if self.is_exact and not self._split(line):  # such as a dash for an answer
            return set(list_signs(normalise("".join(word.text for word in line)))) <= locked.margin_signs.keys()
        text = " ".join(word.text for word in line)
        if re.match(r"\W*\d", text) and get_close_matches(join_letters(text), locked.headings, 1, 0.85):
            return False  # Tesseract doubts the word after a § number, even when it reads it correctly
        if not self.is_exact and (code := _CODE.search(text)):
            line = line[: -len(code[0].split())]  # it is easily misread, and is compared separately
        shortest = 1 if self.is_exact else 4
        words = (word for word in self._split(line) if len(word.key) >= shortest and word.confidence >= _LEGIBLE)
        unknown = (word.key for word in words if word.key.isalpha() and word.key not in locked.margin_keys)
        return all(not self.is_exact and get_close_matches(key, locked.margin_keys, 1, 0.8) for key in unknown)


def is_from_signing_service(page: Page) -> bool:
    """It takes two of: signing, a means of identification, a reference. A §, a decision or an amount rules it out."""
    text = "".join(word.text for word in page.words)
    return sum(bool(sign.search(text)) for sign in _SERVICE_SIGNS) > 1 and not _DECIDING.search(text)


def _get_shape(line: Line) -> str:
    return re.sub(r"\d+", "0", " ".join(word.text for word in line))


def list_pages(paper: Sequence[PaperPage], locked: LockedText) -> list[Page]:
    """A line that a signing service has stamped on every page is no part of the text. Any other line is."""
    texts = [page.lines for page in paper if page.is_exact and page.lines]
    shapes = [{_get_shape(line) for line in lines if len(line) > 1} for lines in texts]
    stamps = set.intersection(*shapes) if len(shapes) > 1 else set()
    known = {word.key for word in locked.words}
    stamps = {stamp for stamp in stamps if any(key.isalpha() and key not in known for key, _ in split_words(stamp))}
    stamps = {stamp for stamp in stamps if not _DECIDING.search(stamp)}
    stamps = stamps if any(map(E_SIGNING.search, stamps)) else set()
    return [Page(number, page, locked, stamps) for number, page in enumerate(paper, 1) if page.lines is not None]


def sort_into_copies(pages: Sequence[Page], locked: LockedText) -> list[list[Page]]:
    """Order the pages that belong to the text. One that comes again, as when each signs her own, begins a new copy."""
    runs = list(_iter_runs([word.key for word in locked.words]))
    counts = Counter(runs)
    positions = {run: index for index, run in enumerate(runs) if counts[run] == 1}
    found: dict[Page, set[int]] = {}
    for page in pages:
        own = list(_iter_runs([word.key for word in page.words]))
        hits = {positions[run] for run in own if run in positions}
        if len(hits) >= _MIN_HITS and sum(run in counts for run in own) >= _MIN_HIT_SHARE * len(own):
            found[page] = hits
    taken = {index for hits in found.values() for index in range(min(hits), max(hits) + 3)}
    rest = [None if index in taken else word.key for index, word in enumerate(locked.words)]
    copies: list[tuple[set[int], list[tuple[float, Page]]]] = []
    for page in pages:
        hits = found.get(page) or (_find_short_page(page, rest) if found else set())
        if not hits:
            continue
        copy = next((copy for copy in copies if len(copy[0] & hits) < len(hits) / 2), None)
        if copy is None:
            copies.append(copy := (set(), []))
        copy[0].update(hits)
        copy[1].append((median(hits), page))
    return [[page for _, page in sorted(placed, key=lambda pair: pair[0])] for _, placed in copies]


def _find_short_page(page: Page, rest: Sequence[str | None]) -> set[int]:
    """Look for a page among the words that no other page has."""
    keys: list[str | None] = [word.key for word in page.words]
    blocks = SequenceMatcher(None, rest, keys, autojunk=False).get_matching_blocks()
    hits = {index for start, _, size in blocks if size >= min(2, len(keys)) for index in range(start, start + size)}
    return hits if len(hits) >= _MIN_OWN_SHARE * len(keys) else set()


def _iter_runs(keys: Sequence[str]) -> Iterator[tuple[str, str, str]]:
    return zip(keys, keys[1:], keys[2:], strict=False)
