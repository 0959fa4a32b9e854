"""Decides whether an edit removed so much of a text that the earlier wording is worth keeping. Pure."""

from collections import Counter

MUCH = 30  # characters, which is about half a sentence
LEAST = 5  # characters; fewer are never much, even if they were the whole text


def removes_much(before: str, after: str) -> bool:
    """Tell whether ``after`` lacks ``MUCH`` characters of ``before``, or half of them.

    Moving words, or typing on in the middle of one, removes nothing.
    """
    old, new = "".join(before.split()), "".join(after.split())
    removed = min(_count_lost(before, after), _count_changed(old, new))
    return removed >= MUCH or (removed >= LEAST and 2 * removed >= len(old))


def removes_any(before: str, after: str) -> bool:
    """Tell whether ``after`` lacks a word of ``before``."""
    return _count_lost(before, after) > 0


def _count_lost(before: str, after: str) -> int:
    """Count the characters of the words that ``after`` lacks."""
    return sum(map(len, (Counter(before.split()) - Counter(after.split())).elements()))


def _count_changed(old: str, new: str) -> int:
    """Count the characters of ``old`` between the start and the end that it shares with ``new``."""
    start = count_shared_start(old, new)
    end = count_shared_start(old[start:][::-1], new[start:][::-1])
    return len(old) - start - end


def count_shared_start(first: str, second: str) -> int:
    """Count the characters that both texts begin with."""
    differences = (index for index, (a, b) in enumerate(zip(first, second, strict=False)) if a != b)
    return next(differences, min(len(first), len(second)))
