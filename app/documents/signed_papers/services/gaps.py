"""Align a paper with the locked text, and take out of the gaps between them what printing explains.

Whatever is taken out without being accounted for leaves its gap doubtful, so that it is never called the same.
"""

import re
from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from difflib import SequenceMatcher

from app.documents.signed_papers.services.locked_text import Block, LockedText, LockedWord, spell, split_signs
from app.documents.signed_papers.services.pages import E_SIGNING, Page, PaperWord

_CONTEXT = 8  # words
_EDGE = 2  # words of a page that may be matched with those of the line before or after
_MIN_MISSING_PAGE = 40  # words
_LIST_LABEL = re.compile(r"att|\d{1,2}|[a-z]|[ivx]+")
_SMALL_NUMBER = re.compile(r"\d{1,3}")

Pair = tuple[LockedWord, PaperWord]


@dataclass(slots=True)
class Gap:
    """What stands between two runs of equal words. ``before`` and ``after`` are the nearest words of those."""

    start: int
    end: int
    locked: list[LockedWord]
    paper: list[PaperWord]
    blocks: list[Block]  # of its locked words, and of the word on each side
    before: Sequence[Pair]
    after: Sequence[Pair]
    is_doubtful: bool = False
    is_whole: bool = True  # nothing has been taken out

    @property
    def previous(self) -> PaperWord | None:
        return self.before[-1][1] if self.before else None

    @property
    def following(self) -> PaperWord | None:
        return self.after[0][1] if self.after else None

    @property
    def neighbours(self) -> list[PaperWord]:
        return [word for word in (self.previous, self.following) if word]

    @property
    def is_at_page_break(self) -> bool:
        return not (self.previous and self.following and self.previous.page is self.following.page)

    @property
    def is_exact(self) -> bool:
        return all(word.page.is_exact for word in (*self.paper, *self.neighbours))

    def spell_sides(self) -> tuple[str, str]:
        """Return what the locked text and the paper have from one neighbour to the other."""
        texts = "".join(word.text for word in self.locked), "".join(word.text for word in self.paper)
        ours, theirs = (
            "".join(split_signs(pair[side].text)[2] for pair in self.before[-1:])
            + text
            + "".join(split_signs(pair[side].text)[0] for pair in self.after[:1])
            for side, text in enumerate(texts)
        )
        ours, theirs = spell(ours), spell(theirs)
        has_bullet = self.blocks[-1].has_bullet and self.blocks[0] is not self.blocks[-1]
        if has_bullet and self.following and self.following.starts_line and ours != theirs:
            head = split_signs(self.following.text)[0].lstrip()
            if re.match(r"[-–]\s", head):
                theirs = theirs.removesuffix(spell(head)) + spell(head[1:])
        return ours, theirs


def list_gaps(locked: LockedText, pages: Sequence[Page]) -> list[Gap]:
    """Two equal words with other signs between them have an empty gap, and a word with other accents is in one."""
    paper = [word for page in pages for word in page.words]
    pairs = [(-1, -1), *_iter_matches(locked.words, paper), (len(locked.words), len(paper))]

    def list_run(at: int, step: int) -> list[Pair]:
        run: list[Pair] = []
        while 0 < at < len(pairs) - 1 and len(run) < _CONTEXT:
            i, j = pairs[at]
            run.append((locked.words[i], paper[j]))
            at += step
            if pairs[at] != (i + step, j + step):
                break
        return run[::step]

    gaps = []
    for at in range(len(pairs) - 1):
        (i, j), (end, paper_end) = pairs[at : at + 2]
        blocks = [word.block for word in locked.words[max(0, i) : end + 1]]
        ours, theirs = locked.words[i + 1 : end], paper[j + 1 : paper_end]
        gap = Gap(i + 1, end, ours, theirs, blocks, list_run(at, -1), list_run(at + 1, 1))
        if ours or theirs or len(set(gap.spell_sides())) > 1:
            gaps.append(gap)
    sizes = [len(gap.locked) + len(gap.paper) for gap in gaps]
    _cancel_within_rows(gaps)
    for gap, size in zip(gaps, sizes, strict=True):
        _drop_margins(gap)
        _drop_computed(gap)
        _drop_labels(gap)
        _drop_signatures(gap, locked)
        gap.is_whole = len(gap.locked) + len(gap.paper) == size
    return gaps


def _iter_matches(locked: Sequence[LockedWord], paper: Sequence[PaperWord]) -> Iterator[tuple[int, int]]:
    matcher = SequenceMatcher(None, [word.key for word in locked], [word.key for word in paper], autojunk=False)
    reached = 0
    for start, paper_start, size in matcher.get_matching_blocks():
        if size in {1, 2} and start - reached > _MIN_MISSING_PAGE:  # a chance hit in a page that is missing
            continue
        reached = start + size
        for i, j in zip(range(start, reached), range(paper_start, paper_start + size), strict=True):
            ours, theirs = (spell(split_signs(word.text)[1]) for word in (locked[i], paper[j]))
            if ours == theirs or not paper[j].page.is_exact:
                yield i, j


def _cancel_within_rows(gaps: Sequence[Gap]) -> None:
    """A row whose cells have several lines may be read across them. Figures that have moved may also be swapped."""
    by_row: dict[int | None, list[Gap]] = {}
    for gap in gaps:
        for row in {block.row for block in gap.blocks} - {None}:
            by_row.setdefault(row, []).append(gap)
    for gap in gaps:
        for word in list(gap.locked):
            near = by_row.get(word.block.row, [])
            is_fixed = word.key.isdecimal() and all(each.is_exact and not each.is_at_page_break for each in near)
            if not is_fixed and any(_take(gap, word, each.paper) for each in near):
                gap.is_doubtful |= gap.is_exact or word.key.isdecimal()


def _take(gap: Gap, word: LockedWord, among: list[PaperWord]) -> bool:
    """Strike a locked word off its gap, and its like off a list."""
    alike = [each for each in among if each.key == word.key]
    same = [each for each in alike if spell(each.text) == spell(word.text)]
    if alike:
        among.remove((same or alike)[0])
        gap.locked.remove(word)
        gap.is_doubtful |= not same
    return bool(alike)


def _drop_margins(gap: Gap) -> None:
    """Find the words of the lines that were taken for a header or a footer, unless a page is missing there."""
    edges = (word for word in gap.neighbours if word in (*word.page.words[:_EDGE], *word.page.words[-_EDGE:]))
    pages = list(dict.fromkeys(word.page for word in (gap.neighbours if gap.is_at_page_break else edges)))
    pages = [page for page in pages if gap.is_at_page_break or not page.is_exact]
    spare = {word.key for page in pages for word in page.spare}
    for step in (1, -1):
        for word in gap.locked[::step]:
            if not any(_take(gap, word, page.spare) for page in pages[::step]) and word.key not in spare:
                break


def _drop_computed(gap: Gap) -> None:
    """Drop what a word processor computes. Only the page numbers of a table of contents are expected."""
    if not any(block.is_computed for block in gap.blocks):
        return
    dropped: list[LockedWord | PaperWord] = [word for word in gap.locked if word.block.is_computed and word.key]
    gap.locked = [word for word in gap.locked if not word.block.is_computed]
    if not gap.locked:
        dropped += gap.paper
        gap.paper = []
    is_line_end = not gap.following or gap.following.starts_line
    gap.is_doubtful |= not all(is_line_end and _SMALL_NUMBER.fullmatch(word.key) for word in dropped)


def _drop_labels(gap: Gap) -> None:
    """Word processors may count a list differently, and OCR makes letters of bullets."""
    is_listed = any(word.is_label for word in gap.locked) or gap.blocks[-1].has_bullet
    if not (is_listed or not gap.is_exact) or (gap.blocks[0] is gap.blocks[-1] and gap.start and not is_listed):
        return
    kept = [word for word in gap.locked if not word.is_label]
    keys = {word.key for word in kept}
    has_figure = any(key.isdecimal() for key in keys)
    labels = [w for w in _iter_labels(gap.paper) if w.key not in keys and not (has_figure and w.key.isdecimal())]
    gap.is_doubtful |= bool(labels) or len(kept) < len(gap.locked)
    gap.locked = kept
    gap.paper = [word for word in gap.paper if word not in labels]


def _iter_labels(words: Sequence[PaperWord]) -> Iterator[PaperWord]:
    """Yield what may be the label of a list item or a heading: "att", "3." or "2.1"."""
    is_within_label = False
    for word in words:
        is_label = (word.starts_line or is_within_label) and bool(_LIST_LABEL.fullmatch(word.key))
        is_within_label = is_label and word.text.endswith(".")
        if is_label:
            yield word


def _drop_signatures(gap: Gap, locked: LockedText) -> None:
    """Where there is room to sign, a scribble or the row's own name is a signature.

    Handwriting that can be read, a typed place and day, and a signing service's words are let through with doubt.
    """
    rows = {block.row for block in gap.blocks if block.is_for_signing}
    if gap.locked or not gap.paper or not rows:
        return
    own = {word.key for word in locked.words if word.block.is_for_signing and word.block.row in rows}
    others = [word for word in gap.paper if word.is_sure and word.key not in own]
    names = {word.key for word in locked.words if word.text[:1].isupper()}
    is_place_and_day = all(word.key.isdecimal() or word.key in names for word in others)
    if not gap.is_exact or is_place_and_day or E_SIGNING.search("".join(word.text for word in gap.paper)):
        gap.is_doubtful |= bool(others)
        gap.paper = []
