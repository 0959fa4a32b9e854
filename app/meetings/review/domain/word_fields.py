"""Convert lines that were changed in Word back to the text that a field of the § stores (ADR 82). Pure.

The template prints words around a stored line, such as "Beslut: " or "att", and Word keeps list labels outside the
text. The surrounding words are found by locating the stored line within the printed one, and are then removed from
the returned line. Lines are compared *folded*: with the spaces and hyphens that Word changes by itself normalised.

*Printed* is the file as downloaded, *returned* as uploaded, and *today* the § as it is now. A ``Target`` is a field.
"""

import re
from collections.abc import Sequence
from dataclasses import replace
from typing import NamedTuple

from app.kernel.text.rich.apply_edits import ITEM, format_item, keep_typed_minus
from app.kernel.text.word.word_lines import Line
from app.meetings.review.domain import word_clauses
from app.meetings.review.domain.word_edits import Target, replace_lines
from app.meetings.review.domain.word_layout import Keys
from app.meetings.review.domain.word_versions import (
    LinePair,
    SectionVersions,
    fold_as_printed,
    get_printed_index,
    is_sentence_in_place_of,
)

_FIELDS_WITH_LISTS = {Target.BACKGROUND, Target.NOTES}


class FieldChange(NamedTuple):
    """Some lines of a field, before and after a change."""

    old: str
    new: str


def find_field_change(
    versions: SectionVersions, target: Target, pairs: Sequence[LinePair], positions: Sequence[int]
) -> FieldChange | None:
    """Return the change that the pairs at these positions make to a field, or None if it cannot be applied there."""
    changed = [pairs[position] for position in positions]
    if target is Target.HEADING and (len(changed) > 1 or not changed[0].has_both):
        return None  # a heading is one line, which can only be reworded
    if all(pair.printed is None for pair in changed):  # only added lines
        changed = _include_neighbour(versions, target, pairs, positions)

    before, after = [], []
    line_above = None
    for pair in changed:
        stored = versions.find_field(pair.printed).text
        if stored:
            before.append(stored)
        if pair.returned is None:  # deleted
            continue
        old = versions.get_printed(pair.printed)
        new = versions.returned[pair.returned]
        if target is Target.CLAUSE and versions.is_lead_in(new):  # "Styrelsen beslutar" is printed, not stored
            continue
        text = _read_line(versions.keys, target, stored, old, new, line_above)
        if target is Target.CLAUSE:
            text = _read_clause(versions, text, old, new)
        after.append(text)
        line_above = old

    # Give up if nothing changed, if a line could not be read (""), or if the old lines are not in the field just once.
    if before == after or not all(after) or replace_lines(versions.today.fields[target], before, after) is None:
        return None
    return FieldChange("\n".join(before), "\n".join(after))


def _include_neighbour(
    versions: SectionVersions, target: Target, pairs: Sequence[LinePair], positions: Sequence[int]
) -> list[LinePair]:
    """Return the pairs of added lines, with a neighbouring line of the field that shows where they go."""
    added = [pairs[position] for position in positions]
    above, below = positions[0] - 1, positions[-1] + 1
    if versions.find_field(get_printed_index(pairs, above)).target is target:
        return [pairs[above], *added]
    if versions.find_field(get_printed_index(pairs, below)).target is target:
        return [*added, pairs[below]]
    return added


def _read_line(keys: Keys, target: Target, stored: str, old: Line | None, new: Line, line_above: Line | None) -> str:
    """Return the line ``new`` as its field stores it, or "" if the template's words around it have been changed.

    ``old`` is the printed line that it replaces, or None for an added line. ``stored`` is the field's text for ``old``.
    """
    bullet = ""
    if target in _FIELDS_WITH_LISTS:
        bullet = _format_bullet(new, old or line_above)
        if not bullet and not stored.startswith(ITEM):
            new = replace(new, text=keep_typed_minus(new.text))
    if old is None:
        return bullet + new.text
    prefix, stored_words, suffix = keys.strip_label(old).partition(fold_as_printed(stored, old))
    has_template_words = prefix or suffix or target is Target.HEADING  # a heading has its § number
    if not stored_words or not has_template_words:
        return bullet + new.text
    text = keys.strip_label(new)
    if not (text.startswith(prefix) and text.endswith(suffix)):
        return ""
    words = text.removeprefix(prefix).removesuffix(suffix)
    return bullet + _unfold(words, new.text) if words else ""


def _read_clause(versions: SectionVersions, text: str, old: Line | None, new: Line) -> str:
    """Return an att-sats as it is stored, or "" if it has become running text or belongs to the ruling."""
    clause = word_clauses.strip_opening(text, versions.decision_words)
    if old and word_clauses.is_clause(old) and clause == text and is_sentence_in_place_of(old, new):
        return ""
    if versions.today.has_ruling and word_clauses.reads_as_ruling(clause):
        return ""
    return clause


def _format_bullet(line: Line, printed: Line | None) -> str:
    """Return a list item's label from Word, or the field's own marker (``ITEM``) if the kind of list is unchanged."""
    if line.label and printed and _classify_list(printed) == _classify_list(line):
        return ITEM
    return format_item(line.label, line.level)


def _classify_list(line: Line) -> tuple[str, int]:
    """Return the shape of a list's labels, such as "1." or "a)", and its level."""
    return re.sub(r"[a-z]+", "a", re.sub(r"\d+", "1", line.label)), line.level


def _unfold(folded: str, original: str) -> str:
    """Return a folded passage with the dashes and spaces that it has in the original line."""
    pattern = ""
    for sign in folded:
        if sign.isspace():
            pattern += r"\s+"
        elif sign == "-":
            pattern += r"\W"
        else:
            pattern += re.escape(sign)
    matches: list[str] = re.findall(pattern, original)
    return matches[-1] if matches else folded
