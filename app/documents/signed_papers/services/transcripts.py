"""Compare a transcript with the signed document that it was retyped from.

The two have different layouts, so each retyped passage is looked for by itself, word for word. Most of the text that
only the paper has is headers and signatures. Only whole §§ and words that continue a decision count as left out.
"""

import re
from collections.abc import Iterator, Sequence
from difflib import SequenceMatcher
from itertools import takewhile
from typing import NamedTuple

from app.documents.pdf.paper_text import PaperPage
from app.documents.signed_papers.domain import Comparison, Difference, Outcome, Passage
from app.documents.signed_papers.services.locked_text import split_words

_PARAGRAPH_START = re.compile(r"(?:[A-ZÅÄÖ]+\s)?§\s*(\d+)")
_DECIDING = {"beslutar", "beslutade", "beslutas"}
_JOINING = {"att", "och", "samt", "följande"}


class _Word(NamedTuple):
    key: str
    text: str
    paragraph: int  # 0 before the first §
    starts_line: bool
    starts_text: bool  # its line begins a § or a sentence


def compare_transcript(passages: Sequence[Passage], pages: Sequence[PaperPage]) -> Comparison:
    """List the differences, decisions first. If nothing is legible that is every passage, for a person to read."""
    words = list(_read_words(pages))
    differences: list[tuple[int, str, str]] = []
    retyped: set[int] = set()
    decision_ends = set()
    for passage in sorted(passages, key=lambda passage: not passage.is_decision):
        places, is_found = _locate(passage, words, retyped)
        retyped.update(places)
        if not is_found:
            differences.append((passage.paragraph, passage.text, "".join(words[place].text for place in places)))
        elif passage.is_decision:
            decision_ends.update(places[-1:])
    left_out = _list_left_out(words, retyped, decision_ends, {passage.paragraph for passage in passages})
    differences = [*((number, "", text) for number, text in left_out), *differences]
    rows = tuple(Difference(f"§ {number}" if number else "Närvaro", *texts) for number, *texts in differences)
    if not words:
        return Comparison(Outcome.NOT_COMPARED, rows)
    numbers = tuple(sorted({number for number, _, _ in differences if number}))
    return Comparison(Outcome.DIFFERS if rows else Outcome.PARTLY, rows, numbers)


def _read_words(pages: Sequence[PaperPage]) -> Iterator[_Word]:
    paragraph = 0
    for text in (" ".join(word.text for word in line) for page in pages for line in page.lines or ()):
        start = _PARAGRAPH_START.match(text)
        paragraph = int(start[1]) if start else paragraph
        starts_text = bool(start or re.match(r"[\W\d]*(?!Att\b)[A-ZÅÄÖ]", text))
        for index, (key, written) in enumerate(split_words(f"{text} ")):
            yield _Word(key, written, paragraph, index == 0, index == 0 and starts_text)


def _locate(passage: Passage, words: Sequence[_Word], retyped: set[int]) -> tuple[list[int], bool]:
    """Return the places of the words that are most like a passage, and whether they are the same.

    A decision must stand in its own §, and in words that no other decision has been found in.
    """
    own = [place for place, word in enumerate(words) if word.paragraph == passage.paragraph and place not in retyped]
    wanted = [key for key, _ in split_words(passage.text)]
    everywhere = range(len(words))
    for places in (own,) if own and passage.is_decision else (own, everywhere):
        match = SequenceMatcher(None, wanted, [words[place].key for place in places], False).find_longest_match()
        start = max(match.b - match.a, 0)
        closest = list(places[start : start + len(wanted)]) if match.size else []
        if match.size == len(wanted):
            return closest, True
    return closest, False


def _list_left_out(
    words: Sequence[_Word], retyped: set[int], decision_ends: set[int], numbers: set[int]
) -> Iterator[tuple[int, str]]:
    """Yield the § and the words of what the paper decides beyond the transcript."""
    for number in sorted({word.paragraph for word in words} - numbers - {0}):
        yield number, "".join([word.text for word in words if word.paragraph == number][:20])
    for place, word in enumerate(words):
        is_lead = word.key in _DECIDING and place not in retyped
        if word.paragraph in numbers and (is_lead or place in decision_ends):
            following = takewhile(
                lambda each: not (each in retyped or words[each].starts_text), range(place + 1, len(words))
            )
            rest = [words[each] for each in following]
            # A number at the start of a line is that of a page, or of an att-sats in a list.
            labels = [each for each in rest if each.key.isdigit() and (each.starts_line or rest[0].starts_line)]
            if any(each.key not in _JOINING and each not in labels for each in rest):
                yield word.paragraph, "".join(each.text for each in rest)
