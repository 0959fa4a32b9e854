"""The paper's pages, without their headers and footers and in the order of the locked text."""

import re
from collections import Counter
from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from difflib import get_close_matches
from statistics import fmean, median

from app.documents.pdf.ocr import Line
from app.documents.pdf.paper_text import PaperPage
from app.documents.signed_papers.services.locked_text import LockedText, split_words

_MAX_MARGIN_LINES = 14
_LEGIBLE = 75  # confidence
_MIN_HITS = 3  # runs of three words that show which page it is
_MIN_HIT_SHARE = 0.15


@dataclass(frozen=True, slots=True)
class PaperWord:
    key: str
    text: str
    confidence: float
    page: "Page"
    starts_line: bool


class Page:
    """``words`` are the body's. ``spare`` counts those of the lines that were taken for a header or a footer."""

    def __init__(self, page: PaperPage, locked: LockedText, stamps: set[str]) -> None:
        self.is_exact = page.is_exact
        lines = [line for line in page.lines or () if line and _get_shape(line) not in stamps]
        start = self._count_margin_lines(lines, locked)
        end = len(lines) - self._count_margin_lines(lines[start:][::-1], locked)
        self.words = [word for line in lines[start:end] for word in self._split(line)]
        stamped = [line for line in page.lines or () if line and _get_shape(line) in stamps]
        self.spare = Counter(
            word.key for line in (*lines[:start], *lines[end:], *stamped) for word in self._split(line)
        )
        long_words = [word.confidence for word in self.words if len(word.key) > 3]  # noqa: PLR2004
        self.confidence = fmean(long_words) if long_words else 0

    def _split(self, line: Line) -> Iterator[PaperWord]:
        pieces = [(key, text, word.confidence) for word in line for key, text in split_words(f"{word.text} ")]
        return (PaperWord(*piece, page=self, starts_line=index == 0) for index, piece in enumerate(pieces))

    def _count_margin_lines(self, lines: Sequence[Line], locked: LockedText) -> int:
        body = (index for index, line in enumerate(lines[:_MAX_MARGIN_LINES]) if not self._is_margin(line, locked))
        return next(body, min(len(lines), _MAX_MARGIN_LINES))

    def _is_margin(self, line: Line, locked: LockedText) -> bool:
        """Say whether a line has only the words of a header or footer, numbers, and scribbles such as initials."""
        shortest = 1 if self.is_exact else 4
        words = (word for word in self._split(line) if len(word.key) >= shortest and word.confidence >= _LEGIBLE)
        unknown = (word.key for word in words if word.key.isalpha() and word.key not in locked.margin_keys)
        return all(not self.is_exact and get_close_matches(key, locked.margin_keys, 1, 0.8) for key in unknown)


def _get_shape(line: Line) -> str:
    return re.sub(r"\d+", "0", " ".join(word.text for word in line))


def list_pages(paper: Sequence[PaperPage], locked: LockedText) -> list[Page]:
    """A line that a signing service has stamped on every page is no part of the text."""
    texts = [page.lines for page in paper if page.is_exact and page.lines]
    shapes = [{_get_shape(line) for line in lines if len(line) > 1} for lines in texts]
    stamps = set.intersection(*shapes) if len(shapes) > 1 else set()
    known = {word.key for word in locked.words}
    stamps = {stamp for stamp in stamps if any(key.isalpha() and key not in known for key, _ in split_words(stamp))}
    return [Page(page, locked, stamps) for page in paper if page.lines is not None]


def sort_into_copies(pages: Sequence[Page], locked: LockedText) -> list[list[Page]]:
    """Order the pages that belong to the text. One that comes again, as when each signs her own, begins a new copy."""
    runs = list(_iter_runs([word.key for word in locked.words]))
    counts = Counter(runs)
    positions = {run: index for index, run in enumerate(runs) if counts[run] == 1}
    copies: list[tuple[set[int], list[tuple[float, Page]]]] = []
    for page in pages:
        own = list(_iter_runs([word.key for word in page.words]))
        hits = {positions[run] for run in own if run in positions}
        if len(hits) < _MIN_HITS or sum(run in counts for run in own) < _MIN_HIT_SHARE * len(own):
            continue
        copy = next((copy for copy in copies if len(copy[0] & hits) < len(hits) / 2), None)
        if copy is None:
            copies.append(copy := (set(), []))
        copy[0].update(hits)
        copy[1].append((median(hits), page))
    return [[page for _, page in sorted(placed, key=lambda pair: pair[0])] for _, placed in copies]


def _iter_runs(keys: Sequence[str]) -> Iterator[tuple[str, str, str]]:
    return zip(keys, keys[1:], keys[2:], strict=False)
