"""Align a scan's words with the locked text, and list the gaps: the places where the two do not match.

The alignment is a word-level diff. Each gap is then trimmed of mismatches that printing and signing cause: table cells
read in another order, lines taken for a header or footer, computed fields, list labels and signatures. If a trimmed
word could hide a real change, the gap is flagged as unverified, and the scan is never reported as the same.
To "cancel" a locked word is to remove it together with an equal scanned word that was read in another place.
"""

import re
from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from difflib import SequenceMatcher
from itertools import pairwise
from typing import NamedTuple

from app.documents.signed_papers.services.locked_text import (
    Block,
    LockedText,
    LockedWord,
    split_punctuation,
    strip_layout,
)
from app.documents.signed_papers.services.pages import E_SIGNING, Page, PaperWord

_CONTEXT = 8  # matching words that are kept on each side of a gap
_EDGE = 2  # a gap within this many words of a page's top or bottom may continue in its header or footer
_MIN_MISSING_PAGE = 40  # words
_LIST_LABEL = re.compile(r"att|\d{1,2}|[a-z]|[ivx]+")
_SMALL_NUMBER = re.compile(r"\d{1,3}")


class Pair(NamedTuple):
    """A locked word and the scanned word that matches it."""

    locked: LockedWord
    paper: PaperWord


@dataclass(slots=True)
class Gap:
    """The unmatched words of both sides between two runs of matching words."""

    start: int  # with ``end``, the gap's range in the locked text's words
    end: int
    locked: list[LockedWord]
    paper: list[PaperWord]
    blocks: list[Block]  # of its locked words, and of the word on each side
    before: Sequence[Pair]  # the nearest matching words, in reading order
    after: Sequence[Pair]
    is_unverified: bool = False  # a trimmed word could hide a real change
    is_trimmed: bool = False  # some of its words have been removed

    @property
    def is_within_block(self) -> bool:
        return self.blocks[0] is self.blocks[-1]

    @property
    def previous(self) -> PaperWord | None:
        return self.before[-1].paper if self.before else None

    @property
    def following(self) -> PaperWord | None:
        return self.after[0].paper if self.after else None

    @property
    def neighbours(self) -> list[PaperWord]:
        return [word for word in (self.previous, self.following) if word]

    @property
    def is_at_page_break(self) -> bool:
        return not (self.previous and self.following and self.previous.page is self.following.page)

    @property
    def is_exact(self) -> bool:
        """Whether the scanned words in and next to the gap come from a PDF's text layer, and not from OCR."""
        return all(word.page.is_exact for word in (*self.paper, *self.neighbours))

    def join_sides(self) -> tuple[str, str]:
        """Return the locked and the scanned text of the gap, with the punctuation that borders on it."""
        locked_text = "".join(word.text for word in self.locked)
        paper_text = "".join(word.text for word in self.paper)
        if self.before:
            locked_text = split_punctuation(self.before[-1].locked.text).trailing + locked_text
            paper_text = split_punctuation(self.before[-1].paper.text).trailing + paper_text
        if self.after:
            locked_text += split_punctuation(self.after[0].locked.text).leading
            paper_text += split_punctuation(self.after[0].paper.text).leading
        locked_text, paper_text = strip_layout(locked_text), strip_layout(paper_text)
        # A list item's bullet may be printed as a dash, which the locked text does not have.
        starts_item = self.blocks[-1].has_bullet and not self.is_within_block
        if starts_item and self.following and self.following.starts_line and locked_text != paper_text:
            leading = split_punctuation(self.following.text).leading.lstrip()
            if re.match(r"[-–]\s", leading):
                paper_text = paper_text.removesuffix(strip_layout(leading)) + strip_layout(leading[1:])
        return locked_text, paper_text


def list_gaps(locked: LockedText, pages: Sequence[Page]) -> list[Gap]:
    """List the trimmed gaps of one copy of the document. Where only punctuation differs, the gap has no words."""
    paper = [word for page in pages for word in page.words]
    # Pairs of a locked and a scanned word's index, between two sentinels that stand for the start and the end.
    matches = [(-1, -1), *_iter_matches(locked.words, paper), (len(locked.words), len(paper))]

    def list_context(position: int, step: int) -> list[Pair]:
        """Collect consecutive matches from a position, backwards (-1) or forwards (1)."""
        context: list[Pair] = []
        while 0 < position < len(matches) - 1 and len(context) < _CONTEXT:
            locked_index, paper_index = matches[position]
            context.append(Pair(locked.words[locked_index], paper[paper_index]))
            position += step
            if matches[position] != (locked_index + step, paper_index + step):
                break
        return context[::step]

    gaps = []
    for position, ((locked_before, paper_before), (locked_after, paper_after)) in enumerate(pairwise(matches)):
        gap = Gap(
            start=locked_before + 1,
            end=locked_after,
            locked=locked.words[locked_before + 1 : locked_after],
            paper=paper[paper_before + 1 : paper_after],
            blocks=[word.block for word in locked.words[max(0, locked_before) : locked_after + 1]],
            before=list_context(position, -1),
            after=list_context(position + 1, 1),
        )
        locked_text, paper_text = gap.join_sides()
        if gap.locked or gap.paper or locked_text != paper_text:
            gaps.append(gap)
    untrimmed_sizes = [len(gap.locked) + len(gap.paper) for gap in gaps]
    _cancel_within_rows(gaps)
    for gap, size in zip(gaps, untrimmed_sizes, strict=True):
        _cancel_in_margins(gap)
        _drop_computed(gap)
        _drop_labels(gap)
        _drop_signatures(gap, locked)
        gap.is_trimmed = len(gap.locked) + len(gap.paper) != size
    return gaps


def _iter_matches(locked: Sequence[LockedWord], paper: Sequence[PaperWord]) -> Iterator[tuple[int, int]]:
    """Yield the indexes of the words that match. In a text layer, their accents must be equal too."""
    matcher = SequenceMatcher(None, [word.key for word in locked], [word.key for word in paper], autojunk=False)
    previous_end = 0
    for start, paper_start, size in matcher.get_matching_blocks():
        if size in {1, 2} and start - previous_end > _MIN_MISSING_PAGE:  # a chance hit in a page that is missing
            continue
        previous_end = start + size
        for offset in range(size):
            locked_word, paper_word = locked[start + offset], paper[paper_start + offset]
            locked_letters = strip_layout(split_punctuation(locked_word.text).word)
            paper_letters = strip_layout(split_punctuation(paper_word.text).word)
            if locked_letters == paper_letters or not paper_word.page.is_exact:
                yield start + offset, paper_start + offset


def _cancel_within_rows(gaps: Sequence[Gap]) -> None:
    """Cancel words that have only moved within a table row, as when cells of several lines are read across."""
    gaps_by_row: dict[int | None, list[Gap]] = {}
    for gap in gaps:
        for row in {block.row for block in gap.blocks} - {None}:
            gaps_by_row.setdefault(row, []).append(gap)
    for gap in gaps:
        for word in list(gap.locked):
            row_gaps = gaps_by_row.get(word.block.row, [])
            if word.key.isdecimal() and all(other.is_exact and not other.is_at_page_break for other in row_gaps):
                continue  # a number that has moved in a text layer is a real difference
            for other in row_gaps:
                if _cancel(gap, word, other.paper):
                    gap.is_unverified |= gap.is_exact or word.key.isdecimal()  # two cells may have been swapped
                    break


def _cancel(gap: Gap, word: LockedWord, candidates: list[PaperWord]) -> bool:
    """Remove a locked word from its gap and an equal word from ``candidates``. Return False if there is none."""
    similar = [candidate for candidate in candidates if candidate.key == word.key]
    if not similar:
        return False
    identical = [candidate for candidate in similar if strip_layout(candidate.text) == strip_layout(word.text)]
    candidates.remove((identical or similar)[0])
    gap.locked.remove(word)
    gap.is_unverified |= not identical
    return True


def _cancel_in_margins(gap: Gap) -> None:
    """Cancel words at the gap's two ends against body lines that were mistaken for a header or a footer."""
    neighbours = gap.neighbours
    if not gap.is_at_page_break:
        neighbours = [word for word in neighbours if not word.page.is_exact and _is_at_page_edge(word)]
    pages = list(dict.fromkeys(word.page for word in neighbours))
    margin_keys = {word.key for page in pages for word in page.margin_words}
    for direction in (1, -1):  # from the gap's start, then from its end, until a word is in no margin
        for word in gap.locked[::direction]:
            is_cancelled = any(_cancel(gap, word, page.margin_words) for page in pages[::direction])
            if not is_cancelled and word.key not in margin_keys:
                break


def _is_at_page_edge(word: PaperWord) -> bool:
    return word in word.page.words[:_EDGE] or word in word.page.words[-_EDGE:]


def _drop_computed(gap: Gap) -> None:
    """Drop the words of computed fields. Only the page numbers in a table of contents leave the gap verified."""
    if not any(block.is_computed for block in gap.blocks):
        return
    dropped: list[LockedWord | PaperWord] = [word for word in gap.locked if word.block.is_computed and word.key]
    gap.locked = [word for word in gap.locked if not word.block.is_computed]
    if not gap.locked:
        dropped += gap.paper
        gap.paper = []
    is_line_end = not gap.following or gap.following.starts_line
    gap.is_unverified |= not all(is_line_end and _SMALL_NUMBER.fullmatch(word.key) for word in dropped)


def _drop_labels(gap: Gap) -> None:
    """Drop list labels, since word processors may number a list differently and OCR reads bullets as letters."""
    is_in_list = any(word.is_label for word in gap.locked) or gap.blocks[-1].has_bullet
    is_mid_paragraph = gap.is_within_block and gap.start > 0
    if not is_in_list and (gap.is_exact or is_mid_paragraph):  # outside lists, only OCR at a paragraph's start adds one
        return
    kept = [word for word in gap.locked if not word.is_label]
    kept_keys = {word.key for word in kept}
    labels = [word for word in _iter_labels(gap.paper) if word.key not in kept_keys]
    if any(key.isdecimal() for key in kept_keys):  # a scanned number may then be a changed amount
        labels = [word for word in labels if not word.key.isdecimal()]
    gap.is_unverified |= bool(labels) or len(kept) < len(gap.locked)
    gap.locked = kept
    gap.paper = [word for word in gap.paper if word not in labels]


def _iter_labels(words: Sequence[PaperWord]) -> Iterator[PaperWord]:
    """Yield the words that may be the label of a list item or a heading: "att", "3." or "2.1"."""
    is_within_label = False
    for word in words:
        is_label = (word.starts_line or is_within_label) and bool(_LIST_LABEL.fullmatch(word.key))
        is_within_label = is_label and word.text.endswith(".")
        if is_label:
            yield word


def _drop_signatures(gap: Gap, locked: LockedText) -> None:
    """Drop words that were added in a row for signatures.

    A scribble or the signer's own name is expected. Legible handwriting, a typed place and date, and a signing
    service's text are dropped too, but leave the gap unverified.
    """
    rows = {block.row for block in gap.blocks if block.is_for_signing}
    if gap.locked or not gap.paper or not rows:
        return
    printed_keys = {word.key for word in locked.words if word.block.is_for_signing and word.block.row in rows}
    extra_words = [word for word in gap.paper if word.is_sure and word.key not in printed_keys]  # sure: legible
    names = {word.key for word in locked.words if word.text[:1].isupper()}
    is_place_and_day = all(word.key.isdecimal() or word.key in names for word in extra_words)
    if not gap.is_exact or is_place_and_day or E_SIGNING.search("".join(word.text for word in gap.paper)):
        gap.is_unverified |= bool(extra_words)
        gap.paper = []
