"""Bring a Word copy of a § up to date with lines that have been reworded in Klubba since it was downloaded. Pure.

A line has three versions: *printed* (as downloaded), *today* (in Klubba) and *returned* (in the uploaded file). If both
later versions reword it without a conflict, the caller uses today's line in place of the printed one, and the merged
line in place of the returned one. For example, if "Ann läser planen" has become "Bo läser planen" in Klubba and "Ann
läser budgeten" in Word, the change to apply is from "Bo läser planen" to "Bo läser budgeten".

Only a hash (a *key*) is kept of a printed line. If both sides have changed it, and Word did not track the change, its
text is recovered by hashing the possible originals until one matches.
"""

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import replace
from typing import NamedTuple

from app.kernel.text.rich.apply_edits import measure_likeness, pair_lines
from app.kernel.text.word.word_lines import Line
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
    """Yield each printed line that has changed in Klubba and can be merged with the returned line.

    ``printed`` has the keys of the printed lines, and ``known`` the lines for those keys whose text is known.
    """
    changed_today = [line for line in today if keys.of(line) not in printed]
    texts_by_key = {key: known[key].text for key in printed if key in known}
    if len(texts_by_key) < len(set(printed)):  # some printed texts are unknown, so hash each guess at them
        for line in changed_today:
            for text in iter_possible_originals(line.text, _find_most_similar(line, returned).text):
                texts_by_key.setdefault(keys.of(replace(line, text=text)), text)
    originals = [texts_by_key.get(key, "") for key in printed]

    today_indexes = _match_lines(printed, originals, today, keys)
    for printed_index, returned_index in _match_lines(printed, originals, returned, keys).items():
        if printed_index not in today_indexes:  # it has been deleted in Klubba, or rewritten beyond recognition
            continue
        today_line = today[today_indexes[printed_index]]
        if today_line not in changed_today:
            continue
        returned_line = returned[returned_index]
        if merged := merge_words(originals[printed_index], today_line.text, returned_line.text):
            yield Rebased(printed_index, returned_index, today_line, replace(returned_line, text=merged))


def _find_most_similar(line: Line, candidates: Sequence[Line]) -> Line:
    return max(candidates, key=lambda candidate: measure_likeness(line.text, candidate.text))


def _match_lines(printed: Sequence[str], originals: Sequence[str], lines: Sequence[Line], keys: Keys) -> dict[int, int]:
    """Map the index of each printed line to that of the same or a reworded line among ``lines``."""
    indexes = {}
    for old, new in pair_lines(printed, [keys.of(line) for line in lines], originals, [line.text for line in lines]):
        if old is None or new is None:
            continue
        if measure_likeness(originals[old], lines[new].text) >= SAME_LINE:
            indexes[old] = new
    return indexes
