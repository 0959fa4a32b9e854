"""Bring a Word copy of a § up to date with the lines that have been reworded in Klubba since it was fetched. Pure.

Where the two changes to a line do not conflict, today's line takes the place of the printed one, and the merged line
that of the returned one. The file then reads as if it had been fetched today.

Only a hash is kept of a printed line. If both sides have changed it without tracking, its text is found by
trying the possible originals against that hash.
"""

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import replace
from typing import NamedTuple

from app.kernel.text.rewording import measure_likeness, pair_lines
from app.kernel.text.word_lines import Line
from app.meetings.review.domain.merging import iter_possible_originals, merge_words
from app.meetings.review.domain.word_layout import Keys

SAME_LINE = 0.4  # the share of common words that makes a line a rewording of another


class Rebased(NamedTuple):
    printed_index: int
    returned_index: int
    today: Line
    merged: Line


def iter_rebased(
    printed: Sequence[str], known: Mapping[str, Line], today: Sequence[Line], returned: Sequence[Line], keys: Keys
) -> Iterator[Rebased]:
    """``printed`` has the keys of the printed lines, and ``known`` the lines that some of them stand for."""
    texts = {key: known[key].text for key in printed if key in known}
    changed_today = [line for line in today if keys.of(line) not in printed]
    for ours in changed_today if len(texts) < len(set(printed)) else ():
        likeness = {line.text: measure_likeness(ours.text, line.text) for line in returned}
        for text in iter_possible_originals(ours.text, max(likeness, key=likeness.__getitem__)):
            texts.setdefault(keys.of(replace(ours, text=text)), text)
    originals = [texts.get(key, "") for key in printed]

    def map_rewordings(lines: Sequence[Line]) -> dict[int, int]:
        indexes = {}
        for i, j in pair_lines(printed, [*map(keys.of, lines)], originals, [line.text for line in lines]):
            if i is None or j is None:
                continue
            if measure_likeness(originals[i], lines[j].text) >= SAME_LINE:
                indexes[i] = j
        return indexes

    in_today = map_rewordings(today)
    for i, j in map_rewordings(returned).items():
        if i in in_today and (ours := today[in_today[i]]) in changed_today:
            merged = merge_words(originals[i], ours.text, returned[j].text)
            if merged:
                yield Rebased(i, j, ours, replace(returned[j], text=merged))
