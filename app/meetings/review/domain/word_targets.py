"""Decide which field of a § each line that was changed in Word belongs to (ADR 82). Pure.

The input is a §'s printed lines paired with the lines of the returned file. A changed or deleted line belongs to the
field that it was printed from, and an added line to the field beside it. Whenever that is uncertain, the line gets
``Target.PARAGRAPH``, which means that the secretary makes the change by hand.

A ``position`` is an index in the list of pairs. A pair holds two indexes, into the printed and the returned lines, and
lacks one of them if the line was added or deleted. ``versions.today`` is the § as it is in Klubba now. Lines are
compared by their keys, which are hashes.
"""

import re
from collections.abc import Iterator, Sequence
from itertools import groupby

from app.kernel.text.rich.apply_edits import fold_line
from app.kernel.text.word.word_lines import Line
from app.meetings.review.domain import word_clauses
from app.meetings.review.domain.word_edits import Target
from app.meetings.review.domain.word_versions import LinePair, SectionVersions, get_printed_index

_MULTILINE_FIELDS = {Target.BACKGROUND, Target.NOTES, Target.DISPATCH}
_INTRODUCES_DECISION = re.compile(r".*\bbeslut\w*:$")


def list_targets(versions: SectionVersions, pairs: Sequence[LinePair]) -> list[Target | None]:
    """Return the target of each pair, or None for a pair without a change."""
    targets: list[Target | None] = []
    for is_added, group in groupby(range(len(pairs)), lambda position: pairs[position].printed is None):
        positions = list(group)
        if is_added:
            targets += _list_added_targets(versions, pairs, positions)
        else:
            targets += [_find_changed_target(versions, pairs[position]) for position in positions]
    _mark_conflicts(versions, pairs, targets)
    _mark_deleted_decision(versions, pairs, targets)
    return targets


def _find_changed_target(versions: SectionVersions, pair: LinePair) -> Target | None:
    if pair.printed is None or pair.returned is None:
        return versions.find_field(pair.printed).target
    is_unchanged = versions.printed_keys[pair.printed] == versions.returned_keys[pair.returned]
    return None if is_unchanged else versions.find_field(pair.printed).target


def _list_added_targets(
    versions: SectionVersions, pairs: Sequence[LinePair], positions: Sequence[int]
) -> Iterator[Target | None]:
    """Yield the target of each line in a run of added lines.

    The run continues the text field beside it until a line begins an att-sats of the decision. From a line that
    looks like a new §, or like a decision where none may be added, the rest is left to the secretary.
    """
    indexes = [pairs[position].returned or 0 for position in positions]  # never None for an added line
    if all(_is_added_already(versions, versions.returned[index]) for index in indexes):
        yield from [None] * len(indexes)
        return
    above = get_printed_index(pairs, positions[0] - 1)
    below = get_printed_index(pairs, positions[-1] + 1)
    target = _find_field_beside(versions, above, below)
    is_in_decision = versions.is_in_decision(above) or versions.is_in_decision(below)
    # An att-sats may be added next to the decision. A § without one may get it anywhere but right after the proposal.
    may_begin_decision = _lacks_decision(versions) and above not in versions.printed_proposal
    may_add_clause = Target.CLAUSE in versions.today.fields and (is_in_decision or may_begin_decision)
    for index in indexes:
        line = versions.returned[index]
        previous = versions.returned[index - 1]
        if versions.keys.find_label(line) or (line.is_heading and line.style == versions.section.style):
            target = Target.PARAGRAPH  # a new §
            may_add_clause = False
        elif may_add_clause and word_clauses.adds_to_decision(
            line, previous, versions.decision_words, is_in_decision=is_in_decision
        ):
            target = Target.CLAUSE
            is_in_decision = True
        elif target is Target.CLAUSE or word_clauses.is_clause(line) or _INTRODUCES_DECISION.match(line.text):
            target = Target.PARAGRAPH
            may_add_clause = False
        yield target


def _is_added_already(versions: SectionVersions, line: Line) -> bool:
    """Return whether the same line has been added in Klubba since the download, however its "att" is printed."""

    def normalize(text: str) -> str:
        return word_clauses.strip_opening(fold_line(text), versions.decision_words)

    for today_line in versions.today_without_proposal:
        is_new = versions.keys.of(today_line) not in versions.section.keys
        if is_new and normalize(today_line.text) == normalize(line.text):
            return True
    return False


def _find_field_beside(versions: SectionVersions, above: int | None, below: int | None) -> Target:
    """Return the text field that lines between these two printed lines belong to."""
    for index in (above, below):
        target = versions.find_field(index).target
        if target in _MULTILINE_FIELDS:
            return target
    has_empty_background = versions.today.fields.get(Target.BACKGROUND) == []
    return Target.BACKGROUND if has_empty_background and versions.is_opening(above) else Target.PARAGRAPH


def _lacks_decision(versions: SectionVersions) -> bool:
    """Return whether the § certainly had no decision when it was printed."""
    if None in versions.printed:  # a line with unknown text may have been one
        return False
    return not any(versions.is_in_decision(index) for index in range(len(versions.printed)))


def _mark_conflicts(versions: SectionVersions, pairs: Sequence[LinePair], targets: list[Target | None]) -> None:
    """Set ``Target.PARAGRAPH`` on the changes that may collide with a change made in Klubba since the download.

    A line that was reworded both in Word and in Klubba cannot be paired, so it looks like one deleted and one added
    line. Applying the addition would give the § both wordings. Two kinds of change are therefore made by hand:

    * a run of changes that has an added or deleted line, and a line that both sides changed (``is_contested``);
    * an added line, if both sides changed any line of the §, or Klubba has a similar new line (``may_duplicate``).
    """
    changed_by_both = {
        position
        for position, pair in enumerate(pairs)
        if pair.printed is not None
        and targets[position]
        and versions.printed_keys[pair.printed] not in versions.today_keys
    }
    for is_changed, group in groupby(range(len(pairs)), lambda position: targets[position] is not None):
        if not is_changed:
            continue
        positions = list(group)
        has_unpaired = not all(pairs[position].has_both for position in positions)
        is_contested = has_unpaired and not changed_by_both.isdisjoint(positions)
        for position in positions:
            printed, returned = pairs[position]
            may_duplicate = False
            if printed is None and returned is not None:
                may_duplicate = bool(changed_by_both or versions.list_similar_new_today([versions.returned[returned]]))
            if is_contested or may_duplicate:
                targets[position] = Target.PARAGRAPH


def _mark_deleted_decision(versions: SectionVersions, pairs: Sequence[LinePair], targets: list[Target | None]) -> None:
    """Handle deleted lines of the decision.

    A deleted lead-in ("Styrelsen beslutar") goes with the att-satser that are deleted after it. If an att-sats that is
    not editable is deleted, all changes to att-satser are left to the secretary, since they may be its new wording.
    """
    deleted = {position: pair.printed for position, pair in enumerate(pairs) if pair.returned is None}
    for position, index in deleted.items():
        line = versions.get_printed(index)
        if line and versions.is_lead_in(line):
            if position + 1 in deleted and targets[position + 1] is Target.CLAUSE:
                targets[position] = Target.CLAUSE
        elif versions.is_in_decision(index) and targets[position] is not Target.CLAUSE:
            targets[:] = [Target.PARAGRAPH if target is Target.CLAUSE else target for target in targets]
