"""Headings typed or pasted into the agenda's new row, one to a line."""

import re
from collections.abc import Iterable, Sequence
from itertools import pairwise

from app.kernel.text.swedish import join_words

MAX_HEADINGS = 60  # in one paste
MAX_HEADING_LENGTH = 300  # characters

_BULLET = re.compile(r"^[•·▪◦\uf0b7]\s*")
# A space and three digits continue an amount ("1 000 kr"), and four digits are a year.
_NUMBERED = re.compile(r"(?:§\s*)?(?P<number>[0-9]{1,3}(?:\.[0-9]{1,2})*)(?!\s[0-9]{3}\b)[.):]?\s+(?P<words>.+)")


def split_headings(text: str) -> tuple[str, ...]:
    """Return a heading for each line. Leading numbers go only when the lines count upward."""
    lines = [_BULLET.sub("", " ".join(line.split())) for line in text.splitlines()]
    matches = [(line, _NUMBERED.fullmatch(line)) for line in lines if line]
    is_list = _counts_upward([match for _, match in matches if match])
    return tuple(match["words"] if match and is_list else line for line, match in matches)


def _counts_upward(matches: Sequence[re.Match[str]]) -> bool:
    """Return whether two or more leading numbers ascend, as in a numbered list.

    Gaps are allowed only if no heading starts in lower case: "3 nya insatser" and "10 år av
    samverkan" are not a list.
    """
    numbers = [tuple(map(int, match["number"].split("."))) for match in matches]
    steps = list(pairwise(numbers))
    has_gaps = any(second[0] - first[0] > 1 for first, second in steps)
    if has_gaps and any(match["words"][0].islower() for match in matches):
        return False
    return bool(steps) and all(first < second for first, second in steps)


def quote_headings(headings: Iterable[str]) -> str:
    return join_words(f"”{heading}”" for heading in headings)
