"""Prepare a scan's pages for comparison: separate their headers and footers, and put them in the locked text's order.

The locked text is the frozen version that was printed for signing. A scan may have its pages in any order, and may
hold several copies of the document, each with one signature.
"""

import re
from collections import Counter
from collections.abc import Sequence
from dataclasses import dataclass, field, replace
from difflib import SequenceMatcher, get_close_matches
from statistics import fmean, median

from app.documents.pdf.ocr import Line
from app.documents.pdf.paper_text import PaperPage
from app.documents.signed_papers.services.locked_text import (
    LockedText,
    extract_punctuation,
    join_letters,
    normalise,
    split_words,
)
from app.documents.word.marks import CODE_LABEL

_MAX_MARGIN_LINES = 14
_CODE = re.compile(rf"(?<={CODE_LABEL} ).{{7,12}}$")
_MIN_UNIQUE_TRIGRAMS = 3  # to locate a page
_MIN_KNOWN_TRIGRAM_SHARE = 0.15
_MIN_SHORT_PAGE_SHARE = 0.6  # of its words must match, to locate a page without trigrams
_MIN_LONG_WORD = 4  # letters; OCR of shorter words is too noisy to judge a page or a line by
# Tesseract's confidence, from 0 to 100.
_LEGIBLE_WORD = 75
_SURE_WORD = 88
_SURE_NUMBER = 75  # lower, since no dictionary raises it for a number
_LEGIBLE_PAGE = 88  # the mean of its long words
E_SIGNING = re.compile(
    r"(?i)\b(?:e-?)?sign(?:er|ed|ing|atur)|bank-?id|transa[ck]tion|verifi[ck]at|envelope|do[ck]ument.?(?:id|key|nyckel)"
    r"|(?:elektronisk|digital)\w* under(?:skri|teckn)|under(?:skri|teckn)\w* (?:elektroniskt|digitalt)"
)
_RECEIPT_TOPICS = (
    re.compile(r"(?i)\b(?:e-?)?sign(?:er|ed|ing|atur)|under(?:skri|teckn)"),
    re.compile(r"(?i)bank-?id|freja|e-legitimation|\beidas\b|\bpades\b|\bsha-?\d|\bip[- ]?ad+ress"),
    re.compile(r"(?i)transa[ck]tion|verifi[ck]at|envelope|do[ck]ument.?(?:id|key|nyckel)|audit trail"),
)
_DECISION_WORDING = re.compile(r"(?i)§\s*\d|\bbeslut(?:ar|ade|at)\b|\bbevilja|\d\s*(?:[tm]?kr|kronor)\b")


@dataclass(frozen=True, slots=True, eq=False)
class PaperWord:
    """A word of the scan."""

    key: str  # without case, accents and punctuation
    text: str  # as it was read, with the punctuation and space around it
    confidence: float
    page: Page
    starts_line: bool

    @property
    def is_sure(self) -> bool:
        return self.confidence >= (_SURE_NUMBER if self.key.isdecimal() else _SURE_WORD)


class Page:
    """A scanned page, divided into the body's ``words`` and the header's and footer's ``margin_words``."""

    def __init__(self, number: int, page: PaperPage, locked: LockedText, stamps: set[str]) -> None:
        self.number = number
        self.is_exact = page.is_exact  # read from a text layer, not by OCR
        all_lines = [line for line in page.lines or () if line]
        lines = [line for line in all_lines if _mask_numbers(line) not in stamps]  # see ``_find_stamps``
        self.is_stamped = len(lines) < len(all_lines)
        start = self._count_margin_lines(lines, locked)  # the header
        end = len(lines) - self._count_margin_lines(lines[start:][::-1], locked)  # the footer, from the bottom up
        self.words = self._split_words(*lines[start:end])
        self.margin_words = self._split_words(*lines[:start], *lines[end:])
        confidences = [word.confidence for word in self.words if len(word.key) >= _MIN_LONG_WORD]
        self.is_legible = self.is_exact or (bool(confidences) and fmean(confidences) >= _LEGIBLE_PAGE)

    def _split_words(self, *lines: Line) -> list[PaperWord]:
        """Split lines into words. Lone punctuation joins the word before it, or the next one if it begins a line."""
        words: list[PaperWord] = []
        pending = ""  # text that belongs to no word yet
        for line in lines:
            line_start = len(words)
            for token in line:
                pending += f"{normalise(token.text)} "
                pieces = list(split_words(pending))
                for key, text in pieces:
                    words.append(PaperWord(key, text, token.confidence, self, starts_line=len(words) == line_start))
                if len(words) > line_start:
                    if not pieces:
                        words[-1] = replace(words[-1], text=words[-1].text + pending)
                    pending = ""
            if pending and words:  # the line had only punctuation
                words[-1] = replace(words[-1], text=words[-1].text + pending)
                pending = ""
        return words

    def _count_margin_lines(self, lines: Sequence[Line], locked: LockedText) -> int:
        count = 0
        while count < min(len(lines), _MAX_MARGIN_LINES) and self._is_margin(lines[count], locked):
            count += 1
        return count

    def _is_margin(self, line: Line, locked: LockedText) -> bool:
        """Return whether a line has only the words of a header or footer, numbers, and scribbles such as initials."""
        if self.is_exact and not self._split_words(line):  # only punctuation, such as a dash for an answer
            punctuation = extract_punctuation(normalise("".join(word.text for word in line)))
            return set(punctuation) <= locked.margin_punctuation.keys()
        text = " ".join(word.text for word in line)
        if re.match(r"\W*\d", text) and get_close_matches(join_letters(text), locked.headings, n=1, cutoff=0.85):
            return False  # a § heading, whose first word Tesseract gives a low confidence even when it is right
        if not self.is_exact and (code := _CODE.search(text)):
            line = line[: -len(code[0].split())]  # the check code is easily misread, and is compared separately
        unknown_keys = [
            word.key
            for word in self._split_words(line)
            if word.confidence >= _LEGIBLE_WORD and word.key.isalpha() and word.key not in locked.margin_keys
        ]
        if self.is_exact:
            return not unknown_keys
        long_keys = [key for key in unknown_keys if len(key) >= _MIN_LONG_WORD]
        return all(get_close_matches(key, locked.margin_keys, n=1, cutoff=0.8) for key in long_keys)


def is_signing_receipt(page: Page) -> bool:
    """Return whether this is a signing service's receipt page.

    It must mention two of: signing, a means of identification, a reference. A §, a decision or an amount rules it out.
    """
    text = "".join(word.text for word in page.words)
    topics = [topic for topic in _RECEIPT_TOPICS if topic.search(text)]
    return len(topics) > 1 and not _DECISION_WORDING.search(text)


def _mask_numbers(line: Line) -> str:
    return re.sub(r"\d+", "0", " ".join(word.text for word in line))


def list_pages(paper: Sequence[PaperPage], locked: LockedText) -> list[Page]:
    """List the pages that could be read, without the lines that a signing service has stamped on them."""
    stamps = _find_stamps(paper, locked)
    return [Page(number, page, locked, stamps) for number, page in enumerate(paper, 1) if page.lines is not None]


def _find_stamps(paper: Sequence[PaperPage], locked: LockedText) -> set[str]:
    """Return the lines, with their numbers masked, that an e-signing service has added to every page."""
    text_layers = [page.lines for page in paper if page.is_exact and page.lines]
    lines_by_page = [{_mask_numbers(line) for line in lines if len(line) > 1} for lines in text_layers]
    repeated_lines = set.intersection(*lines_by_page) if len(lines_by_page) > 1 else set()
    locked_keys = {word.key for word in locked.words}
    stamps = set()
    for line in repeated_lines:
        has_new_word = any(key.isalpha() and key not in locked_keys for key, _ in split_words(line))
        if has_new_word and not _DECISION_WORDING.search(line):
            stamps.add(line)
    return stamps if any(map(E_SIGNING.search, stamps)) else set()


@dataclass(slots=True)
class _Copy:
    """The pages of one copy of the document."""

    covered: set[int] = field(default_factory=set)  # the positions in the locked text that its pages have
    middles: dict[Page, float] = field(default_factory=dict)  # each page's median position


def sort_into_copies(pages: Sequence[Page], locked: LockedText) -> list[list[Page]]:
    """Group the pages that belong to the locked text into copies of the document, each in reading order.

    Each page is located by word trigrams that are unique in the locked text. A page with too few of them is searched
    for among the words that no located page covers. A page joins the first copy that lacks most of its text, so a
    repeated page starts a new copy.
    """
    positions_by_page = _locate_by_trigrams(pages, locked)
    if not positions_by_page:
        return []
    covered: set[int] = set()
    for positions in positions_by_page.values():
        covered.update(range(min(positions), max(positions) + 3))  # to the end of the last trigram
    uncovered_keys = [None if index in covered else word.key for index, word in enumerate(locked.words)]
    copies: list[_Copy] = []
    for page in pages:
        positions = positions_by_page.get(page) or _locate_short_page(page, uncovered_keys)
        if not positions:
            continue
        copy = next((copy for copy in copies if len(copy.covered & positions) < len(positions) / 2), None)
        if copy is None:
            copy = _Copy()
            copies.append(copy)
        copy.covered.update(positions)
        copy.middles[page] = median(positions)
    return [sorted(copy.middles, key=copy.middles.__getitem__) for copy in copies]


def _locate_by_trigrams(pages: Sequence[Page], locked: LockedText) -> dict[Page, set[int]]:
    """Map each page that can be located to the positions of its unique trigrams in the locked text."""
    locked_trigrams = _list_trigrams([word.key for word in locked.words])
    counts = Counter(locked_trigrams)
    unique_positions = {trigram: index for index, trigram in enumerate(locked_trigrams) if counts[trigram] == 1}
    positions_by_page = {}
    for page in pages:
        trigrams = _list_trigrams([word.key for word in page.words])
        positions = {unique_positions[trigram] for trigram in trigrams if trigram in unique_positions}
        known_count = sum(trigram in counts for trigram in trigrams)
        if len(positions) >= _MIN_UNIQUE_TRIGRAMS and known_count >= _MIN_KNOWN_TRIGRAM_SHARE * len(trigrams):
            positions_by_page[page] = positions
    return positions_by_page


def _locate_short_page(page: Page, uncovered_keys: Sequence[str | None]) -> set[int]:
    """Return the positions of a page's words among those that no other page has; none if too few match."""
    keys: list[str | None] = [word.key for word in page.words]
    positions: set[int] = set()
    for start, _, size in SequenceMatcher(None, uncovered_keys, keys, autojunk=False).get_matching_blocks():
        if size >= min(2, len(keys)):
            positions.update(range(start, start + size))
    return positions if len(positions) >= _MIN_SHORT_PAGE_SHARE * len(keys) else set()


def _list_trigrams(keys: Sequence[str]) -> list[tuple[str, str, str]]:
    return list(zip(keys, keys[1:], keys[2:], strict=False))
