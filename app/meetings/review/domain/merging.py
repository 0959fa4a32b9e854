"""Combine two people's changes to the same text. Pure.

This is a three-way merge. Each side is compared with the original, first line by line and then word by word.
Changes conflict unless they are the same or an unchanged token separates them. It is used for minutes that have been
edited both in Word and in Klubba. To *fold* text is to normalise its spaces and hyphens for comparison.
"""

import re
from collections.abc import Iterator, Sequence
from difflib import SequenceMatcher
from itertools import compress, pairwise, product
from typing import NamedTuple

from app.kernel.text.rich.apply_edits import fold_line, pair_lines

# A word or a punctuation mark, with the space before it. "150 000", "3,5" and a date are one token each, so that a
# merge cannot combine digits from both sides into a number that nobody wrote.
_TOKEN = re.compile(r"\s*(?:\d+(?:[-.,: \u00a0\u202f\u2011]\d+)+|\w+|\S)")
_MAX_TOKENS = 2_000  # a longer line takes too long to compare, and counts as changed in full
_MAX_GUESSED_CHANGES = 8


class _Change(NamedTuple):
    """The tokens from ``start`` up to ``end`` are replaced by ``text``."""

    start: int
    end: int
    text: str


class Alignment(NamedTuple):
    """An edited text, lined up with the lines of its original."""

    kept: list[str]  # kept[i] is the new wording of original line i, or "" if it was deleted
    added: list[list[str]]  # added[i] are the new lines before original line i; the last entry comes after them all


def align(old: Sequence[str], new: Sequence[str]) -> Alignment:
    alignment = Alignment(kept=[], added=[[]])
    for old_index, new_index in pair_lines([*map(fold_line, old)], [*map(fold_line, new)], old, new):
        line = "" if new_index is None else new[new_index]
        if old_index is None:
            alignment.added[-1].append(line)
        else:
            alignment.kept.append(line)
            alignment.added.append([])
    return alignment


def merge_lines(original: Sequence[str], one: Sequence[str], other: Sequence[str]) -> list[str] | None:
    """Return the lines with the changes of both sides, or None if they conflict."""
    ours = align(original, one)
    theirs = align(original, other)
    merged = _merge_added(ours.added[0], theirs.added[0])
    for index, line in enumerate(original):
        wording = merge_words(line, ours.kept[index], theirs.kept[index])
        our_added, their_added = ours.added[index + 1], theirs.added[index + 1]
        # A wholly rewritten line looks deleted, with new lines after it. Two different such rewrites conflict.
        is_rewritten_twice = not (ours.kept[index] or theirs.kept[index]) and our_added != their_added
        if wording is None or is_rewritten_twice:
            return None
        merged += [wording, *_merge_added(our_added, their_added)]
    return [line for line in merged if line]


def _merge_added(ours: list[str], theirs: list[str]) -> list[str]:
    return ours + [line for line in theirs if line not in ours]


def merge_words(original: str, one: str, other: str) -> str | None:
    """Return a line with the changes of both sides, or None if they conflict."""
    changes = sorted({*_list_changes(original, one), *_list_changes(original, other)})
    if any(first.end >= second.start for first, second in pairwise(changes)):
        return None
    return _apply_changes(original, changes)


def iter_possible_originals(one: str, other: str) -> Iterator[str]:
    """Yield each original from which two edited lines can have come without a conflict.

    At every difference only one side has changed, so the original has the other side's words. This tries every
    combination, and yields nothing if there are too many.
    """
    changes = _list_changes(one, other)
    if len(changes) <= _MAX_GUESSED_CHANGES:
        for chosen in product((False, True), repeat=len(changes)):  # every subset of the changes
            yield _apply_changes(one, list(compress(changes, chosen)))


def _list_changes(before: str, after: str) -> list[_Change]:
    if before == after:
        return []
    old = _TOKEN.findall(f" {before}")  # the space makes the first word look like any other
    new = _TOKEN.findall(f" {after}")
    if len(old) + len(new) > _MAX_TOKENS:
        return [_Change(0, len(old), after)]
    # Compare folded tokens. The "|" keeps fold_line from stripping a token's leading space.
    old_keys = [fold_line(f"|{token}") for token in old]
    new_keys = [fold_line(f"|{token}") for token in new]
    opcodes = SequenceMatcher(None, old_keys, new_keys, autojunk=False).get_opcodes()
    return [_Change(start, end, "".join(new[first:last])) for tag, start, end, first, last in opcodes if tag != "equal"]


def _apply_changes(text: str, changes: Sequence[_Change]) -> str:
    tokens = _TOKEN.findall(f" {text}")
    for change in reversed(changes):
        tokens[change.start : change.end] = [change.text]
    return "".join(tokens).strip(" ")
