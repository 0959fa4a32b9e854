"""Compare a paper with the locked text, word by word and sign by sign.

The paper is the same only if all that is printed on it is accounted for, and nothing is missing. A text layer differs
wherever it is not the same. A reading by OCR differs only where Tesseract is sure; the rest counts as not compared.
"""

import re
from collections import Counter
from collections.abc import Iterator, Sequence
from dataclasses import replace

from app.documents.pdf.paper_text import PaperPage
from app.documents.signed_papers.domain import Comparison, Difference, Outcome
from app.documents.signed_papers.services.gaps import Gap, list_gaps
from app.documents.signed_papers.services.locked_text import Block, LockedText, LockedWord, list_signs
from app.documents.signed_papers.services.pages import (
    Page,
    PaperWord,
    is_from_signing_service,
    list_pages,
    sort_into_copies,
)
from app.documents.word.marks import CODE_ALPHABET, CODE_LABEL

_MAX_LOST_AT_PAGE_BREAK = 12  # words; more is taken for a page that was not scanned
_MIN_FOREIGN_WORDS = 40  # of a file that has nothing of the text
_MIN_ADDED_WORDS = 3  # that OCR is sure of, on a page of their own or beside a missing one
_CONTEXT = 4  # words
_MAX_SHOWN = 40  # words
_DIVISION = re.compile(r"(?<=[^\W\d_])-(?=[^\W\d_])")
_DASHES = re.compile(r"[-–—−]+")
_NEGATIONS = {"inte", "ej", "icke", "ingen", "inga", "inget"}
_SHORT_ANSWERS = {"ja", "ej", "en"}
_LOOKALIKES = str.maketrans({"0": "o", "5": "s", "8": "b", "u": "ii"} | dict.fromkeys("1fjlt", "i"))
_CODE = re.compile(rf"version.{{0,8}}{CODE_LABEL}\s+([{CODE_ALPHABET}]{{4}}\W[{CODE_ALPHABET}]{{4}})\b")
_DRAFT = re.compile(r"Utkast \d{4}-\d\d-\d\d kl\. ?\d\d\.\d\d")
_MAX_MISREAD_IN_CODE = 3
_MARK = "Sidans märkning"


def compare(locked: LockedText, code: str | None, paper: Sequence[PaperPage]) -> Comparison:
    """``code`` is None for a text that was locked before there were codes; none is looked for then."""
    differences = list(_find_wrong_marks(paper, code))
    pages = list_pages([*map(_drop_mark, paper)] if differences else paper, locked)
    differences += [
        Difference(f"Överstruket på sida {number} i filen", passage, "")
        for number, page in enumerate(paper, 1)
        for passage in page.struck
    ]
    copies = sort_into_copies(pages, locked)
    placed = {page for copy in copies for page in copy}
    foreign = [page for page in pages if page not in placed and (page.words or page.spare)]
    if not copies:
        if legible := next((page for page in foreign if page.is_clear and page.words[_MIN_FOREIGN_WORDS:]), None):
            differences.append(Difference("Hela filen", _join(locked.words), _join(legible.words)))
        return Comparison(Outcome.DIFFERS if differences else Outcome.NOT_COMPARED, tuple(dict.fromkeys(differences)))
    gaps = [list_gaps(locked, copy) for copy in copies]
    paragraphs: set[int] = set()
    for gap in filter(_differs, (gap for own in gaps for gap in own)):
        if _spans_unread_page(gap, paper):
            continue
        block = _locate(gap)
        differences.append(_describe(gap, block))
        paragraphs.update(filter(None, [block.paragraph]))
    is_read = len(pages) == len(paper) and all(page.is_clear for page in pages if page.words)
    lacking = [{i for gap in own if _is_missing(gap) for i in range(gap.start, gap.end)} for own in gaps]
    missing = set.intersection(*lacking)
    if is_read and not all(_has_only_signature_pages(*pair, locked) for pair in zip(copies, lacking, strict=True)):
        for words in _list_runs(missing, locked):
            numbers = sorted({word.block.paragraph for word in words if word.block.paragraph})
            differences.append(Difference(f"{_name_place(words, numbers)} saknas", _join(words), ""))
            paragraphs.update(numbers)
    differences += [
        Difference(f"Sida {page.number} i filen", "", _join(page.words)) for page in foreign if _is_added(page)
    ]
    differences += [found for page in pages if (found := _find_added_margin(page, locked))]
    if differences:
        return Comparison(Outcome.DIFFERS, tuple(dict.fromkeys(differences)), tuple(sorted(paragraphs)))
    is_accounted_for = (
        len(pages) == len(paper)
        and not (missing or any(page.words for page in foreign))
        and all(_is_same(gap) or (_is_missing(gap) and not gap.paper) for own in gaps for gap in own)
        and all(_has_known_margins(page, locked, max(map(len, copies)) + len(foreign)) for page in pages)
    )
    return Comparison(Outcome.SAME if is_accounted_for else Outcome.PARTLY)


def _find_wrong_marks(paper: Sequence[PaperPage], code: str | None) -> Iterator[Difference]:
    for page in paper:
        text = "\n".join(" ".join(word.text for word in line) for line in page.lines or ())
        if draft := _DRAFT.search(text):
            yield Difference(_MARK, f"{CODE_LABEL} {code}" if code else "", draft[0])
        if code and (match := _CODE.search(text)):
            misread = sum(ours != theirs for ours, theirs in zip(code, match[1], strict=True))
            if misread > (0 if page.is_exact else _MAX_MISREAD_IN_CODE):
                yield Difference(_MARK, code, match[1], before=CODE_LABEL)


def _drop_mark(page: PaperPage) -> PaperPage:
    """A wrong mark is shown once, and not also as words that were added to every page."""
    texts = ((line, " ".join(word.text for word in line)) for line in page.lines or ())
    return replace(
        page, lines=page.lines and [line for line, text in texts if not (_CODE.search(text) or _DRAFT.search(text))]
    )


def _is_missing(gap: Gap) -> bool:
    """Tell a page that is not there from lines that were too blurred to be taken for text."""
    blurred = sum(not word.is_sure for page in {word.page for word in gap.neighbours} for word in page.spare)
    return gap.is_at_page_break and len(gap.locked) > _MAX_LOST_AT_PAGE_BREAK + len(gap.paper) + 2 * blurred


def _spans_unread_page(gap: Gap, paper: Sequence[PaperPage]) -> bool:
    """Say whether the gap only lacks words, which may be on a page that was not read."""
    start = gap.previous.page.number if gap.previous else 0
    end = gap.following.page.number if gap.following else len(paper)
    return not gap.paper and any(page.lines is None for page in paper[start:end])


def _has_only_signature_pages(copy: Sequence[Page], lacking: set[int], locked: LockedText) -> bool:
    """The signatures may run over two pages. If the text does not show where they are, any one page will do."""
    signing = [index for index, word in enumerate(locked.words) if word.block.is_for_signing]
    if len(copy) == 1:
        return not signing or not lacking.issuperset(signing)
    turn = [index for index in range(len(locked.words)) if index not in lacking][len(copy[0].words) :][:1]
    return len(copy) == 2 and bool(signing and turn) and signing[0] < turn[0] <= signing[-1]  # noqa: PLR2004


def _list_runs(indexes: set[int], locked: LockedText) -> Iterator[list[LockedWord]]:
    for start in sorted(index for index in indexes if index - 1 not in indexes):
        end = next(index for index in range(start, len(locked.words) + 1) if index not in indexes)
        yield locked.words[start:end]


def _name_place(words: Sequence[LockedWord], numbers: Sequence[int]) -> str:
    if len(numbers) > 1:
        return f"Text i §§ {numbers[0]}–{numbers[-1]}"
    return f"Text i § {numbers[0]}" if numbers else f"Text från och med ”{words[0].block.place}”"


def _is_added(page: Page) -> bool:
    """Say whether a page that is not of the text has legible words. A signing service's own page is let through."""
    is_legible = page.is_clear and sum(word.is_sure for word in page.words) >= (
        1 if page.is_exact else _MIN_ADDED_WORDS
    )
    return is_legible and not is_from_signing_service(page)


def _list_unknown_in_margins(page: Page, locked: LockedText) -> list[PaperWord]:
    known = locked.margin_keys.copy()
    unknown = []
    for word in page.spare:
        known[word.key] -= 1
        unknown += [word] * (known[word.key] < 0)
    return unknown


def _find_added_margin(page: Page, locked: LockedText) -> Difference | None:
    """A text layer's header and footer have the locked figures, the page's number and the count of pages."""
    figures = [word for word in _list_unknown_in_margins(page, locked) if word.key.isdecimal()]
    if page.is_exact and (figures[2:] or any(word.key[3:] or word.key.startswith("0") for word in figures)):
        return Difference("Sidhuvud eller sidfot", "", " ".join(word.key for word in figures))
    return None


def _has_known_margins(page: Page, locked: LockedText, count: int) -> bool:
    """What OCR is unsure of there is initials, unless it is a figure."""
    unknown = [word for word in _list_unknown_in_margins(page, locked) if word.is_sure or word.key.isdecimal()]
    is_numbering = not unknown[2:] and all(word.key in map(str, range(1, count + 1)) for word in unknown)
    signs = Counter(list_signs("".join(word.text for word in page.spare)))
    return is_numbering and not page.is_stamped and (signs <= locked.margin_signs or not page.is_exact)


def _is_same(gap: Gap) -> bool:
    return not gap.is_doubtful and _is_spelled_alike(gap)


def _is_spelled_alike(gap: Gap) -> bool:
    """Allow for divided words, and in a scan for signs and letters that look alike."""
    sides = [_DIVISION.sub("", side) for side in gap.spell_sides()]
    if not gap.is_exact:
        sides = [_DASHES.sub("-", side).replace("§", "8").translate(_LOOKALIKES).replace("rn", "m") for side in sides]
        return sides[0] == sides[1] and _list_figures(gap.locked) in ([], _list_figures(gap.paper))
    return sides[0] == sides[1] and _list_figures(gap.locked) == _list_figures(gap.paper)


def _list_figures(words: Sequence[LockedWord | PaperWord]) -> list[str]:
    """OCR reads the § sign as a figure, and joins it to the number."""
    keys = "".join(f"{word.key} " if word.key.isdecimal() else "8" * word.key.count("§") for word in words)
    return keys.split()


def _looks_alike(gap: Gap) -> bool:
    ours, theirs = (
        "".join(word.key for word in side).translate(_LOOKALIKES).replace("rn", "m") for side in (gap.locked, gap.paper)
    )
    return not ours or re.fullmatch(".{0,2}".join(map(re.escape, re.split("§+", ours)[:4])), theirs) is not None


def _differs(gap: Gap) -> bool:
    if _is_missing(gap):
        keys = {word.key for word in gap.locked}
        added = [word for word in gap.paper if word.is_sure and word.page.is_clear and word.key not in keys]
        return len(added) >= (1 if gap.is_exact else _MIN_ADDED_WORDS)
    if gap.is_exact:
        return not _is_spelled_alike(gap) and bool(gap.is_whole or gap.locked or gap.paper)
    is_clear = all(word.page.is_clear for word in (*gap.paper, *gap.neighbours))
    return is_clear and _is_surely_read_otherwise(gap)


def _is_surely_read_otherwise(gap: Gap) -> bool:
    if {word.key for word in gap.paper if word.is_sure} & _NEGATIONS - {word.key for word in gap.locked}:
        return True
    if not gap.locked:
        return any(word.is_sure and _has_weight(word.key, gap) for word in gap.paper) and _is_mostly_sure(gap.paper)
    if _looks_alike(gap):
        return False
    if not gap.paper:
        is_running_text = all(word.block.row is None for word in gap.locked)
        is_negation = all(word.key in _NEGATIONS for word in gap.locked)
        is_seamless = all(word.is_sure for word in gap.neighbours) and any(
            _has_weight(word.key, gap) for word in gap.locked
        )
        return is_negation or (is_running_text and is_seamless)
    if any(word.key.startswith("§") for word in gap.locked) and len(gap.locked) <= 2:  # noqa: PLR2004
        return False  # the sign is read as a figure
    is_speck = all(len(word.key) <= 2 and word.key.isalpha() and word.key not in _SHORT_ANSWERS for word in gap.paper)  # noqa: PLR2004
    return _is_mostly_sure(gap.paper) and not is_speck


def _is_mostly_sure(words: Sequence[PaperWord]) -> bool:
    return sum(len(word.key) for word in words if word.is_sure) >= 0.7 * sum(len(word.key) for word in words)


def _has_weight(key: str, gap: Gap) -> bool:
    """Tell a word or a figure from a speck that OCR has made a letter of."""
    is_in_figure = key.isdecimal() and any(word.key.isdecimal() for word in gap.neighbours)
    return len(key) > 2 or key in _NEGATIONS or (is_in_figure and gap.blocks[0] is gap.blocks[-1])  # noqa: PLR2004


def _locate(gap: Gap) -> Block:
    """Added words belong to the paragraph before them, unless they begin the line of the next."""
    if gap.locked:
        return gap.locked[0].block
    return gap.blocks[-1] if gap.following and not gap.following.starts_line else gap.blocks[0]


def _describe(gap: Gap, block: Block) -> Difference:
    """Show whole words and figures, so that "4,5" is not cut at its comma."""

    def is_beside(word: LockedWord) -> bool:
        return word.block is block or (block.row is not None and word.block.row == block.row)

    before, after = list(gap.before), list(gap.after)
    ours = list(gap.locked)
    theirs = list(gap.paper) if ours else [word for word in gap.paper if word.is_sure]
    is_of_signs = not (ours or theirs)
    while before and ((is_of_signs and not ours) or not before[-1][0].text.endswith(" ")):
        ours.insert(0, before[-1][0])
        theirs.insert(0, before.pop()[1])
    while after and (is_of_signs or (ours and not ours[-1].text.endswith(" "))):
        is_of_signs = False
        ours.append(after[0][0])
        theirs.append(after.pop(0)[1])
    context = ([word for word, _ in pairs if is_beside(word)] for pairs in (before[-_CONTEXT:], after[:_CONTEXT]))
    return Difference(block.place, _join(ours), _join(theirs), *map(_join, context))


def _join(words: Sequence[LockedWord | PaperWord]) -> str:
    return "".join(word.text for word in words[:_MAX_SHOWN]).strip() + (" …" if len(words) > _MAX_SHOWN else "")
