"""Compare the scan of a signed document with the locked text that was printed for signing.

The scan's pages are put in order (``pages``) and aligned word by word with the locked text (``gaps``), and each
mismatch is judged (``gap_rules``). This module collects the differences and describes them in Swedish. A scan without
differences is the same only if every word on both sides is accounted for; otherwise it is partly compared.

``paper`` is the scan. A *gap* is the unmatched words between two runs of matching ones. A page ``is_exact`` if it has a
text layer and needed no OCR, and a word ``is_sure`` if it was read with high confidence.
"""

import re
from collections import Counter
from collections.abc import Iterator, Sequence
from dataclasses import dataclass, replace

from app.documents.pdf.ocr import Line
from app.documents.pdf.paper_text import PaperPage
from app.documents.signed_papers.domain import Comparison, Difference, Outcome
from app.documents.signed_papers.services import gap_rules
from app.documents.signed_papers.services.gaps import Gap, list_gaps
from app.documents.signed_papers.services.locked_text import Block, LockedText, LockedWord, extract_punctuation
from app.documents.signed_papers.services.pages import Page, PaperWord, is_signing_receipt, list_pages, sort_into_copies
from app.documents.word.marks import CODE_ALPHABET, CODE_LABEL

_MIN_UNRELATED_WORDS = 40  # on a page, to conclude that the file is another document
_CONTEXT = 4  # words
_MAX_SHOWN = 40  # words
_PAGE_NUMBERS = 2  # in a header or footer: the page's number and the count of pages
_MAX_PAGE_NUMBER_DIGITS = 3
# Every printed page has a status line, with either the locked version's check code or the time of the draft.
_CODE = re.compile(rf"version.{{0,8}}{CODE_LABEL}\s+([{CODE_ALPHABET}]{{4}}\W[{CODE_ALPHABET}]{{4}})\b")
_DRAFT = re.compile(r"Utkast \d{4}-\d\d-\d\d kl\. ?\d\d\.\d\d")
_STATUS_LINE_PLACE = "Sidans märkning"
_MAX_MISREAD_IN_CODE = 3  # characters


@dataclass(frozen=True, slots=True)
class _AlignedCopy:
    """One copy of the document in the scan. There are several when each person signs their own."""

    pages: list[Page]
    gaps: list[Gap]
    missing: set[int]  # the indexes of the locked words on pages that this copy lacks


def compare(locked: LockedText, code: str | None, paper: Sequence[PaperPage]) -> Comparison:
    """Compare a scan's pages with the locked text and its check code. A text without a code has ``code`` None."""
    differences = list(_find_wrong_status_lines(paper, code))
    # A wrong status line is reported once, and not also as words that were added to every page.
    pages = list_pages([_drop_status_line(page) for page in paper] if differences else paper, locked)
    for number, scanned in enumerate(paper, 1):
        differences += [Difference(f"Överstruket på sida {number} i filen", passage, "") for passage in scanned.struck]

    copies = [_align(copy_pages, locked) for copy_pages in sort_into_copies(pages, locked)]
    placed = {page for copy in copies for page in copy.pages}
    stray_pages = [page for page in pages if page not in placed and (page.words or page.margin_words)]  # in no copy
    if not copies:
        return _judge_unrelated_file(locked, stray_pages, differences)

    paragraphs: set[int] = set()  # the numbers of the §§ that differ
    for gap in _iter_differing_gaps(copies, paper):
        block = _find_block(gap)
        differences.append(_describe_gap(gap, block))
        if block.paragraph:
            paragraphs.add(block.paragraph)

    is_all_read = len(pages) == len(paper)  # ``pages`` lacks those that could not be read
    is_all_legible = is_all_read and all(page.is_legible for page in pages if page.words)
    missing = set.intersection(*(copy.missing for copy in copies))
    # Report text that every copy lacks, unless it may be on an illegible page or only signature pages were scanned.
    if is_all_legible and not all(_has_only_signature_pages(copy, locked) for copy in copies):
        for words in _iter_consecutive_words(missing, locked):
            numbers = sorted({word.block.paragraph for word in words if word.block.paragraph})
            differences.append(Difference(f"{_name_place(words, numbers)} saknas", _join(words), ""))
            paragraphs.update(numbers)

    differences += _find_added_pages(stray_pages)
    differences += _find_added_margin_numbers(pages, locked)
    if differences:
        return Comparison(Outcome.DIFFERS, tuple(dict.fromkeys(differences)), tuple(sorted(paragraphs)))

    page_count = max(len(copy.pages) for copy in copies) + len(stray_pages)
    is_accounted_for = (
        is_all_read
        and not missing
        and not any(page.words for page in stray_pages)
        and all(_has_only_harmless_gaps(copy) for copy in copies)
        and all(_has_expected_margins(page, locked, page_count) for page in pages)
    )
    return Comparison(Outcome.SAME if is_accounted_for else Outcome.PARTLY)


def _find_wrong_status_lines(paper: Sequence[PaperPage], code: str | None) -> Iterator[Difference]:
    for page in paper:
        text = "\n".join(map(_join_line, page.lines or ()))
        if draft := _DRAFT.search(text):
            yield Difference(_STATUS_LINE_PLACE, f"{CODE_LABEL} {code}" if code else "", draft[0])
        if code and (match := _CODE.search(text)):
            misread = sum(expected != actual for expected, actual in zip(code, match[1], strict=True))
            if misread > (0 if page.is_exact else _MAX_MISREAD_IN_CODE):
                yield Difference(_STATUS_LINE_PLACE, code, match[1], before=CODE_LABEL)


def _drop_status_line(page: PaperPage) -> PaperPage:
    if not page.lines:
        return page
    lines = [line for line in page.lines if not (_CODE.search(_join_line(line)) or _DRAFT.search(_join_line(line)))]
    return replace(page, lines=lines)


def _align(pages: list[Page], locked: LockedText) -> _AlignedCopy:
    gaps = list_gaps(locked, pages)
    missing: set[int] = set()
    for gap in filter(gap_rules.is_missing_page, gaps):
        missing.update(range(gap.start, gap.end))
    return _AlignedCopy(pages, gaps, missing)


def _judge_unrelated_file(locked: LockedText, pages: Sequence[Page], differences: list[Difference]) -> Comparison:
    """Judge a file in which no page belongs to the text. It is another document if a page has enough legible words."""
    for page in pages:
        if page.is_legible and len(page.words) > _MIN_UNRELATED_WORDS:
            differences = [*differences, Difference("Hela filen", _join(locked.words), _join(page.words))]
            break
    return Comparison(Outcome.DIFFERS if differences else Outcome.NOT_COMPARED, tuple(dict.fromkeys(differences)))


def _iter_differing_gaps(copies: Sequence[_AlignedCopy], paper: Sequence[PaperPage]) -> Iterator[Gap]:
    for copy in copies:
        for gap in copy.gaps:
            if gap_rules.differs(gap) and not _spans_unread_page(gap, paper):
                yield gap


def _spans_unread_page(gap: Gap, paper: Sequence[PaperPage]) -> bool:
    """Return whether the gap only lacks words, which may be on a page that was not read."""
    start = gap.previous.page.number if gap.previous else 0
    end = gap.following.page.number if gap.following else len(paper)
    return not gap.paper and any(page.lines is None for page in paper[start:end])


def _has_only_harmless_gaps(copy: _AlignedCopy) -> bool:
    """Return whether each gap is the same text, or a missing page, which another copy may have."""
    return all(gap_rules.is_same(gap) or (gap_rules.is_missing_page(gap) and not gap.paper) for gap in copy.gaps)


def _has_only_signature_pages(copy: _AlignedCopy, locked: LockedText) -> bool:
    """Return whether the copy is just the page with the signatures, or the two pages that they run over."""
    signing = [index for index, word in enumerate(locked.words) if word.block.is_for_signing]
    if len(copy.pages) == 1:
        # If the text does not show where the signatures are, any one page will do.
        return not signing or not copy.missing.issuperset(signing)
    # Two pages count only if the break between them falls among the signatures.
    present = [index for index in range(len(locked.words)) if index not in copy.missing]
    first_page_length = len(copy.pages[0].words)
    if len(copy.pages) != 2 or not signing or len(present) <= first_page_length:  # noqa: PLR2004
        return False
    second_page_start = present[first_page_length]
    return signing[0] < second_page_start <= signing[-1]


def _iter_consecutive_words(indexes: set[int], locked: LockedText) -> Iterator[list[LockedWord]]:
    for start in sorted(indexes):
        if start - 1 not in indexes:
            end = start
            while end in indexes:
                end += 1
            yield locked.words[start:end]


def _name_place(words: Sequence[LockedWord], numbers: Sequence[int]) -> str:
    if len(numbers) > 1:
        return f"Text i §§ {numbers[0]}–{numbers[-1]}"
    return f"Text i § {numbers[0]}" if numbers else f"Text från och med ”{words[0].block.place}”"


def _find_added_pages(stray_pages: Sequence[Page]) -> Iterator[Difference]:
    """Report the legible pages that are no part of the text, except a signing service's receipt."""
    for page in stray_pages:
        min_words = 1 if page.is_exact else gap_rules.MIN_ADDED_OCR_WORDS
        if page.is_legible and sum(word.is_sure for word in page.words) >= min_words and not is_signing_receipt(page):
            yield Difference(f"Sida {page.number} i filen", "", _join(page.words))


def _list_extra_margin_words(page: Page, locked: LockedText) -> list[PaperWord]:
    """List the words of a page's header and footer beyond those of the locked file's."""
    remaining = locked.margin_keys.copy()
    extra = []
    for word in page.margin_words:
        remaining[word.key] -= 1
        if remaining[word.key] < 0:
            extra.append(word)
    return extra


def _find_added_margin_numbers(pages: Sequence[Page], locked: LockedText) -> Iterator[Difference]:
    """Report extra numbers in a text layer's header or footer that cannot be page numbers."""
    for page in pages:
        numbers = [word.key for word in _list_extra_margin_words(page, locked) if word.key.isdecimal()]
        has_other_number = any(len(number) > _MAX_PAGE_NUMBER_DIGITS or number.startswith("0") for number in numbers)
        if page.is_exact and (len(numbers) > _PAGE_NUMBERS or has_other_number):
            yield Difference("Sidhuvud eller sidfot", "", " ".join(numbers))


def _has_expected_margins(page: Page, locked: LockedText, page_count: int) -> bool:
    """Return whether the header and footer add only page numbers. Badly read letters are taken for initials."""
    extra = [word.key for word in _list_extra_margin_words(page, locked) if word.is_sure or word.key.isdecimal()]
    page_numbers = {str(number) for number in range(1, page_count + 1)}
    if page.is_stamped or len(extra) > _PAGE_NUMBERS or not page_numbers.issuperset(extra):
        return False
    punctuation = Counter(extract_punctuation("".join(word.text for word in page.margin_words)))
    return not page.is_exact or punctuation <= locked.margin_punctuation


def _find_block(gap: Gap) -> Block:
    """Return the gap's paragraph. Added words belong to the one before them, unless they begin the next one's line."""
    if gap.locked:
        return gap.locked[0].block
    return gap.blocks[-1] if gap.following and not gap.following.starts_line else gap.blocks[0]


def _describe_gap(gap: Gap, block: Block) -> Difference:
    """Quote both sides of a gap, with a few words of context from the same paragraph or table row."""

    def is_beside(word: LockedWord) -> bool:
        return word.block is block or (block.row is not None and word.block.row == block.row)

    before, after = list(gap.before), list(gap.after)
    locked_words = list(gap.locked)
    paper_words = list(gap.paper) if locked_words else [word for word in gap.paper if word.is_sure]
    # Widen the quotes to the nearest spaces, so that "4,5" is not cut at its comma.
    # If only punctuation differs, include at least one word on each side.
    needs_word_before = needs_word_after = not (locked_words or paper_words)
    while before and (needs_word_before or not before[-1].locked.text.endswith(" ")):
        needs_word_before = False
        pair = before.pop()
        locked_words.insert(0, pair.locked)
        paper_words.insert(0, pair.paper)
    while after and (needs_word_after or (locked_words and not locked_words[-1].text.endswith(" "))):
        needs_word_after = False
        pair = after.pop(0)
        locked_words.append(pair.locked)
        paper_words.append(pair.paper)
    words_before = [pair.locked for pair in before[-_CONTEXT:] if is_beside(pair.locked)]
    words_after = [pair.locked for pair in after[:_CONTEXT] if is_beside(pair.locked)]
    return Difference(block.place, _join(locked_words), _join(paper_words), _join(words_before), _join(words_after))


def _join_line(line: Line) -> str:
    return " ".join(word.text for word in line)


def _join(words: Sequence[LockedWord | PaperWord]) -> str:
    return "".join(word.text for word in words[:_MAX_SHOWN]).strip() + (" …" if len(words) > _MAX_SHOWN else "")
