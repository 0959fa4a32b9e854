"""Compare a paper with the locked text, word by word.

The two are aligned, and each gap between them is judged: it is the same words, it differs, or it could not be read.
A reading by OCR differs only where Tesseract is sure of it. What it is unsure of counts as not compared.
"""

import re
from collections import Counter
from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from difflib import SequenceMatcher

from app.documents.pdf.paper_text import PaperPage
from app.documents.signed_papers.domain import Comparison, Difference, Outcome
from app.documents.signed_papers.services.locked_text import Block, LockedText, LockedWord
from app.documents.signed_papers.services.pages import Page, PaperWord, list_pages, sort_into_copies
from app.documents.word.marks import CODE_ALPHABET, CODE_LABEL

_SURE = 88  # Tesseract's confidence in a word
_SURE_OF_FIGURE = 75  # no dictionary raises it for a figure
_CLEAR_PAGE = 88  # its mean on a page
_MAX_LOST_AT_PAGE_BREAK = 12  # words; more is taken for a page that was not scanned
_MAX_UNREAD_SHARE = 0.02
_MIN_FOREIGN_WORDS = 40
_CONTEXT = 4  # words
_MAX_SHOWN = 40  # words
_NEGATIONS = {"inte", "ej", "icke", "ingen", "inga", "inget"}
_SHORT_ANSWERS = {"ja", "ej", "en"}
_LIST_LABEL = re.compile(r"att|\d{1,2}|[a-z]|[ivx]+")
_LOOKALIKES = str.maketrans({"0": "o", "5": "s", "8": "b", "u": "ii"} | dict.fromkeys("1fjlt", "i"))
_CODE = re.compile(rf"version.{{0,8}}{CODE_LABEL}\s+([{CODE_ALPHABET}]{{4}}\W[{CODE_ALPHABET}]{{4}})\b")
_DRAFT = re.compile(r"Utkast \d{4}-\d\d-\d\d kl\. ?\d\d\.\d\d")
_MAX_MISREAD_IN_CODE = 3
_MARK = "Sidans märkning"


@dataclass(slots=True)
class _Gap:
    """What stands between two runs of equal words. The neighbours are None at the ends of the text."""

    start: int
    end: int
    locked: list[LockedWord]
    paper: list[PaperWord]
    blocks: list[Block]  # of its locked words, and of the word on each side
    previous: PaperWord | None
    following: PaperWord | None
    context: range  # the locked words around it that the paper has too

    @property
    def neighbours(self) -> list[PaperWord]:
        return [word for word in (self.previous, self.following) if word]

    @property
    def is_at_page_break(self) -> bool:
        return not (self.previous and self.following and self.previous.page is self.following.page)


def compare(locked: LockedText, code: str | None, paper: Sequence[PaperPage]) -> Comparison:
    """``code`` is None for a text that was locked before there were codes; none is looked for then."""
    pages = list_pages(paper, locked)
    copies = sort_into_copies(pages, locked)
    differences = list(dict.fromkeys(_find_wrong_marks(paper, code)))
    paragraphs: set[int] = set()
    unread = set(range(len(locked.words)))
    has_additions = False
    for copy in copies:
        doubted: set[int] = set()
        for gap in _list_gaps(locked, copy):
            if _differs(gap):
                block = _locate(gap)
                differences.append(_describe(gap, block, locked))
                paragraphs.update(filter(None, [block.paragraph]))
            elif not _is_same(gap):
                doubted.update(range(gap.start, gap.end))
            elif not gap.locked and any(_is_sure(word) and _has_weight(word.key, gap) for word in gap.paper):
                has_additions = True  # among scribbles
        unread &= doubted
    placed = {page for copy in copies for page in copy}
    foreign = [page for page in pages if page not in placed and len(page.words) >= _MIN_FOREIGN_WORDS]
    if not copies and (legible := next((page for page in foreign if page.confidence >= _CLEAR_PAGE), None)):
        differences.append(Difference("Hela filen", _join(locked.words), _join(legible.words)))
    if differences:
        return Comparison(Outcome.DIFFERS, tuple(dict.fromkeys(differences)), tuple(sorted(paragraphs)))
    if not copies:
        return Comparison(Outcome.NOT_COMPARED)
    is_whole = (
        len(pages) == len(paper)
        and not (foreign or has_additions)
        and _is_negligible([locked.words[i] for i in unread], locked)
    )
    return Comparison(Outcome.SAME if is_whole else Outcome.PARTLY)


def _find_wrong_marks(paper: Sequence[PaperPage], code: str | None) -> Iterator[Difference]:
    for page in paper:
        text = "\n".join(" ".join(word.text for word in line) for line in page.lines or ())
        if draft := _DRAFT.search(text):
            yield Difference(_MARK, f"{CODE_LABEL} {code}" if code else "", draft[0])
        if code and (match := _CODE.search(text)):
            misread = sum(ours != theirs for ours, theirs in zip(code, match[1], strict=True))
            if misread > (0 if page.is_exact else _MAX_MISREAD_IN_CODE):
                yield Difference(_MARK, code, match[1], before=CODE_LABEL)


def _is_negligible(unread: Sequence[LockedWord], locked: LockedText) -> bool:
    """Allow a few unread words, but no figure and no negation."""
    has_weight = any(word.key.isdecimal() or word.key in _NEGATIONS for word in unread if not word.block.is_computed)
    return not has_weight and len(unread) <= _MAX_UNREAD_SHARE * len(locked.words)


def _list_gaps(locked: LockedText, pages: Sequence[Page]) -> list[_Gap]:
    paper = [word for page in pages for word in page.words]
    matcher = SequenceMatcher(None, [word.key for word in locked.words], [word.key for word in paper], autojunk=False)
    gaps = []
    start = paper_start = run_start = 0
    for end, paper_end, size in matcher.get_matching_blocks():
        if size in {1, 2} and end - start > _MAX_SHOWN:  # a chance hit in a page that is missing
            continue
        if end > start or paper_end > paper_start:
            blocks = [word.block for word in locked.words[max(0, start - 1) : end + 1]]
            previous = paper[paper_start - 1] if paper_start else None
            following = paper[paper_end] if size else None
            context = range(max(run_start, start - _CONTEXT), end + min(size, _CONTEXT))
            gaps.append(
                _Gap(
                    start,
                    end,
                    locked.words[start:end],
                    paper[paper_start:paper_end],
                    blocks,
                    previous,
                    following,
                    context,
                )
            )
        run_start = end
        start = end + size
        paper_start = paper_end + size
    _cancel_within_rows(gaps)
    for gap in gaps:
        _drop_what_printing_explains(gap)
    return gaps


def _cancel_within_rows(gaps: Sequence[_Gap]) -> None:
    """A row whose cells have several lines is read across them, so its words may come in any order."""
    by_row: dict[int | None, list[_Gap]] = {}
    for gap in gaps:
        for row in {block.row for block in gap.blocks} - {None}:
            by_row.setdefault(row, []).append(gap)
    for gap in gaps:
        gap.locked = [word for word in gap.locked if not _take(word.key, by_row.get(word.block.row, ()))]


def _take(key: str, gaps: Sequence[_Gap]) -> bool:
    for gap in gaps:
        for index, word in enumerate(gap.paper):
            if word.key == key:
                del gap.paper[index]
                return True
    return False


def _drop_what_printing_explains(gap: _Gap) -> None:
    """Drop the lines that were taken for headers, the labels of lists, and what a word processor computes."""
    if gap.is_at_page_break:
        spare = sum((word.page.spare for word in gap.neighbours), Counter[str]())
        kept = []
        for word in gap.locked:
            spare[word.key] -= 1
            if spare[word.key] < 0:
                kept.append(word)
        gap.locked = kept
    gap.locked = [word for word in gap.locked if not word.block.is_computed]
    if not gap.locked and any(block.is_computed or block.has_blank for block in gap.blocks):
        gap.paper = []
    if gap.blocks[0] is not gap.blocks[-1] or gap.start == 0:
        keys = {word.key for word in gap.locked}
        has_figure = any(key.isdecimal() for key in keys)
        labels = list(_iter_labels(gap.paper))
        labels = [word for word in labels if word.key not in keys and not (has_figure and word.key.isdecimal())]
        gap.paper = [word for word in gap.paper if word not in labels]


def _iter_labels(words: Sequence[PaperWord]) -> Iterator[PaperWord]:
    """Yield what may be the label of a list item or a heading: "att", "3." or "2.1"."""
    is_within_label = False
    for word in words:
        is_label = (word.starts_line or is_within_label) and bool(_LIST_LABEL.fullmatch(word.key))
        is_within_label = is_label and word.text.endswith(".")
        if is_label:
            yield word


def _is_exact(gap: _Gap) -> bool:
    return all(word.page.is_exact for word in (*gap.paper, *gap.neighbours))


def _is_same(gap: _Gap) -> bool:
    """Allow for divided words, and in a scan for signs and letters that look alike."""
    if _is_exact(gap):
        ours, theirs = (
            "".join(f"{w.key} " if w.key.isdecimal() else w.key for w in side) for side in (gap.locked, gap.paper)
        )
        return ours == theirs
    ours, theirs = (
        "".join(word.key for word in side).translate(_LOOKALIKES).replace("rn", "m") for side in (gap.locked, gap.paper)
    )
    return not ours or re.fullmatch(".{0,2}".join(map(re.escape, re.split("§+", ours)[:4])), theirs) is not None


def _differs(gap: _Gap) -> bool:
    if gap.is_at_page_break and len(gap.locked) > _MAX_LOST_AT_PAGE_BREAK + len(gap.paper):
        return False
    if _is_exact(gap):
        return not _is_same(gap)
    is_clear = all(word.page.confidence >= _CLEAR_PAGE for word in (*gap.paper, *gap.neighbours))
    return is_clear and _is_surely_read_otherwise(gap)


def _is_surely_read_otherwise(gap: _Gap) -> bool:
    if {word.key for word in gap.paper if _is_sure(word)} & _NEGATIONS - {word.key for word in gap.locked}:
        return True
    if not gap.locked:
        return any(_is_sure(word) and _has_weight(word.key, gap) for word in gap.paper) and _is_mostly_sure(gap.paper)
    if _is_same(gap):
        return False
    if not gap.paper:
        is_running_text = all(word.block.row is None for word in gap.locked)
        is_negation = all(word.key in _NEGATIONS for word in gap.locked)
        is_seamless = all(map(_is_sure, gap.neighbours)) and any(_has_weight(word.key, gap) for word in gap.locked)
        return is_negation or (is_running_text and is_seamless)
    if any(word.key.startswith("§") for word in gap.locked) and len(gap.locked) <= 2:  # noqa: PLR2004
        return False  # the sign is read as a figure
    is_speck = all(len(word.key) <= 2 and word.key.isalpha() and word.key not in _SHORT_ANSWERS for word in gap.paper)  # noqa: PLR2004
    return _is_mostly_sure(gap.paper) and not is_speck


def _is_sure(word: PaperWord) -> bool:
    return word.confidence >= (_SURE_OF_FIGURE if word.key.isdecimal() else _SURE)


def _is_mostly_sure(words: Sequence[PaperWord]) -> bool:
    return sum(len(word.key) for word in words if _is_sure(word)) >= 0.7 * sum(len(word.key) for word in words)


def _has_weight(key: str, gap: _Gap) -> bool:
    """Tell a word or a figure from a speck that OCR has made a letter of."""
    is_in_figure = key.isdecimal() and any(word.key.isdecimal() for word in gap.neighbours)
    return len(key) > 2 or key in _NEGATIONS or (is_in_figure and gap.blocks[0] is gap.blocks[-1])  # noqa: PLR2004


def _locate(gap: _Gap) -> Block:
    """Added words belong to the paragraph before them, unless they begin the line of the next."""
    if gap.locked:
        return gap.locked[0].block
    return gap.blocks[-1] if gap.following and not gap.following.starts_line else gap.blocks[0]


def _describe(gap: _Gap, block: Block, locked: LockedText) -> Difference:
    def is_beside(word: LockedWord) -> bool:
        return word.block is block or (block.row is not None and word.block.row == block.row)

    before = list(filter(is_beside, locked.words[gap.context.start : gap.start]))
    after = list(filter(is_beside, locked.words[gap.end : gap.context.stop]))
    paper = gap.paper if gap.locked else list(filter(_is_sure, gap.paper))
    return Difference(block.place, _join(gap.locked), _join(paper), _join(before), _join(after))


def _join(words: Sequence[LockedWord | PaperWord]) -> str:
    return "".join(word.text for word in words[:_MAX_SHOWN]).strip() + (" …" if len(words) > _MAX_SHOWN else "")
