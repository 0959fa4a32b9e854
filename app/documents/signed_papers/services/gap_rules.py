"""Decide what a gap between the locked text and a scan means: the same text, a missing page or a real difference.

A PDF's text layer is exact, so any other wording differs. OCR makes mistakes, so there a gap differs only if Tesseract
is confident and no common misreading explains it. A gap may be neither the same nor different; the scan is then
reported as partly compared.

``gap.locked`` and ``gap.paper`` are the unmatched words of each side, and ``is_exact`` means a text layer. A word's
``key`` is its spelling without case, accents and punctuation, and it ``is_sure`` if it was read with high confidence.
"""

import re
from collections.abc import Sequence

from app.documents.signed_papers.services.gaps import Gap
from app.documents.signed_papers.services.locked_text import LockedWord
from app.documents.signed_papers.services.pages import PaperWord

MIN_ADDED_OCR_WORDS = 3  # fewer confident words than this may be noise

_MAX_LOST_AT_PAGE_BREAK = 12  # words; more is taken for a page that was not scanned
_MAX_SPECK_LENGTH = 2  # letters that OCR may make of a speck of dirt
_PARAGRAPH_NUMBER_WORDS = 2  # "§" and its number
_MIN_SURE_SHARE = 0.7  # of the characters
_HYPHEN_IN_WORD = re.compile(r"(?<=[^\W\d_])-(?=[^\W\d_])")
_DASHES = re.compile(r"[-–—−]+")
_NEGATIONS = {"inte", "ej", "icke", "ingen", "inga", "inget"}
_SHORT_ANSWERS = {"ja", "ej", "en"}
_LOOKALIKES = str.maketrans({"0": "o", "5": "s", "8": "b", "u": "ii"} | dict.fromkeys("1fjlt", "i"))


def is_same(gap: Gap) -> bool:
    """Return whether both sides read alike, and the alignment has not set aside words that it could not verify."""
    return not gap.is_unverified and _is_spelled_alike(gap)


def is_missing_page(gap: Gap) -> bool:
    """Return whether more words are lacking at a page break than blurred lines could explain."""
    pages = {word.page for word in gap.neighbours}
    blurred_count = sum(not word.is_sure for page in pages for word in page.margin_words)
    # A blurred line at the page's edge may have been taken for a header or footer, so allow more for such words.
    max_explained = _MAX_LOST_AT_PAGE_BREAK + len(gap.paper) + 2 * blurred_count
    return gap.is_at_page_break and len(gap.locked) > max_explained


def differs(gap: Gap) -> bool:
    """Return whether the scan certainly has other wording here. A missing page differs only if words are added too."""
    if is_missing_page(gap):
        locked_keys = {word.key for word in gap.locked}
        added = [word for word in gap.paper if word.is_sure and word.page.is_legible and word.key not in locked_keys]
        return len(added) >= (1 if gap.is_exact else MIN_ADDED_OCR_WORDS)
    if gap.is_exact:
        # The alignment trims expected mismatches, such as list labels and signatures, and may leave the gap empty.
        is_explained = gap.is_trimmed and not gap.locked and not gap.paper
        return not is_explained and not _is_spelled_alike(gap)
    is_legible = all(word.page.is_legible for word in (*gap.paper, *gap.neighbours))
    return is_legible and _differs_by_ocr(gap)


def _is_spelled_alike(gap: Gap) -> bool:
    """Compare the two sides, ignoring hyphenation and, for OCR, characters that look alike. Numbers must be equal."""
    locked_text, paper_text = (_HYPHEN_IN_WORD.sub("", side) for side in gap.join_sides())
    locked_numbers = _list_numbers(gap.locked)
    has_same_numbers = locked_numbers == _list_numbers(gap.paper)
    if gap.is_exact:
        return locked_text == paper_text and has_same_numbers
    locked_text = _fold_lookalikes(_DASHES.sub("-", locked_text).replace("§", "8"))
    paper_text = _fold_lookalikes(_DASHES.sub("-", paper_text).replace("§", "8"))
    return locked_text == paper_text and (has_same_numbers or not locked_numbers)


def _list_numbers(words: Sequence[LockedWord | PaperWord]) -> list[str]:
    """List the numbers as OCR reads them: a § sign becomes an 8 that is joined to the next number."""
    keys = "".join(f"{word.key} " if word.key.isdecimal() else "8" * word.key.count("§") for word in words)
    return keys.split()


def _fold_lookalikes(text: str) -> str:
    return text.translate(_LOOKALIKES).replace("rn", "m")


def _differs_by_ocr(gap: Gap) -> bool:
    """Return whether words were added, removed or replaced in a way that a misreading does not explain."""
    sure_keys = {word.key for word in gap.paper if word.is_sure}
    added_keys = sure_keys - {word.key for word in gap.locked}
    if added_keys & _NEGATIONS:
        return True
    if not gap.locked:  # words were only added
        return any(_is_significant(key, gap) for key in sure_keys) and _is_mostly_sure(gap.paper)
    if _is_likely_misread(gap):
        return False
    if not gap.paper:  # words were only removed
        return _is_certainly_removed(gap)
    if any(word.key.startswith("§") for word in gap.locked) and len(gap.locked) <= _PARAGRAPH_NUMBER_WORDS:
        return False  # OCR reads the § sign as a digit
    return _is_mostly_sure(gap.paper) and not all(_is_speck(word.key) for word in gap.paper)


def _is_likely_misread(gap: Gap) -> bool:
    """Return whether the sides differ only in lookalike characters. A § sign may be read as up to two of any kind."""
    locked_text = _fold_lookalikes("".join(word.key for word in gap.locked))
    paper_text = _fold_lookalikes("".join(word.key for word in gap.paper))
    pieces = re.split("§+", locked_text)[:4]  # at most three wildcards in the pattern
    pattern = ".{0,2}".join(map(re.escape, pieces))
    return not locked_text or re.fullmatch(pattern, paper_text) is not None


def _is_certainly_removed(gap: Gap) -> bool:
    """Return whether the lacking words are negations, or stood between two well-read words outside a table."""
    if all(word.key in _NEGATIONS for word in gap.locked):
        return True
    is_running_text = all(word.block.row is None for word in gap.locked)
    has_sure_neighbours = all(word.is_sure for word in gap.neighbours)
    return is_running_text and has_sure_neighbours and any(_is_significant(word.key, gap) for word in gap.locked)


def _is_mostly_sure(words: Sequence[PaperWord]) -> bool:
    sure_length = sum(len(word.key) for word in words if word.is_sure)
    return sure_length >= _MIN_SURE_SHARE * sum(len(word.key) for word in words)


def _is_speck(key: str) -> bool:
    return len(key) <= _MAX_SPECK_LENGTH and key.isalpha() and key not in _SHORT_ANSWERS


def _is_significant(key: str, gap: Gap) -> bool:
    """Return whether a word is too long to be a speck, is a negation, or is part of a number."""
    if len(key) > _MAX_SPECK_LENGTH or key in _NEGATIONS:
        return True
    is_beside_number = any(word.key.isdecimal() for word in gap.neighbours)
    return key.isdecimal() and is_beside_number and gap.is_within_block
