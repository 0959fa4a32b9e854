"""Merge two people's concurrent edits of a form page, or show the conflict. Pure."""

import hashlib
import json
from collections.abc import Collection, Mapping
from dataclasses import dataclass
from typing import Any

from app.funding.applications.domain import budget
from app.funding.applications.domain.answer_diff import format_answer
from app.funding.applications.domain.form import BUDGET, Answers, Field, FieldType, Section
from app.kernel.core.errors import WHOLE_VALUE_LABEL
from app.kernel.core.money import format_kronor
from app.kernel.core.three_way import ThreeWayComparison
from app.kernel.text.rich.editor_tree import normalize_blocks
from app.kernel.text.rich.notation import Notation
from app.kernel.text.rich.rich_text import RichText
from app.kernel.text.rich.stored_text import is_plain, pack_texts, unpack_texts

ConflictRow = tuple[str, str, str, str]
"""Form field name, Swedish label, mine, theirs: as EditConflict wants them."""


@dataclass(frozen=True, slots=True)
class Merge:
    """Merged answers, with the fields that conflict and those taken from the other side."""

    answers: dict[str, Any]
    disputed: tuple[str, ...]
    taken: tuple[str, ...]


def compute_fingerprints(answers: Answers) -> dict[str, str]:
    """Return a short fingerprint of every answer."""
    return {name: _fingerprint(value) for name, value in unpack_texts(answers).items()}


def _fingerprint(value: Any) -> str:
    """Hash an answer. A text counts by how it prints, so opening older text in the editor changes nothing."""
    if isinstance(value, str) and (blocks := RichText.from_text(value, Notation.PASTED).blocks) != [{"stycke": value}]:
        value = blocks if is_plain(blocks) else normalize_blocks(blocks)
    text = json.dumps(value, sort_keys=True, ensure_ascii=False)
    return hashlib.sha256(text.encode()).hexdigest()[:16]


_EMPTY_FINGERPRINT = _fingerprint(None)
_LINKED_SORTS = {FieldType.ROWS, FieldType.WHOLE, FieldType.EURO, FieldType.MONEY}


def _list_linked_names(section: Section, *sides: Answers) -> list[str]:
    """List the answers that merge as one unit: a budget, or a page's tables and numbers."""
    if section.key == BUDGET:
        return list(dict.fromkeys(name for side in sides for name in side))
    return [field.name for field in section.fields if field.sort in _LINKED_SORTS]


def merge_answers(
    section: Section, mine: Answers, theirs: Answers, base_fingerprints: Mapping[str, str] | None
) -> Merge:
    """Three-way merge my answers with those that someone else saved meanwhile (ADR 50).

    ``base_fingerprints`` describe the answers I began from; without them every difference is a
    conflict.
    """
    mine, theirs = unpack_texts(mine), unpack_texts(theirs)
    linked = _list_linked_names(section, mine, theirs)
    single_groups = [[name] for name in {**mine, **theirs} if name not in linked]
    comparison = _compare([*mine, *theirs, *linked], mine, theirs, base_fingerprints)
    disputed: list[str] = []
    taken: list[str] = []
    for group in [*single_groups, linked]:
        if comparison.is_conflict(group):
            disputed += group
        else:
            taken += filter(comparison.changed_by_others, group)
    answers = {name: value for name, value in mine.items() if name not in taken}
    answers |= {name: theirs[name] for name in taken if name in theirs}
    return Merge(pack_texts(answers), tuple(disputed), tuple(taken))


def _compare(
    names: Collection[str], mine: Answers, theirs: Answers, base: Mapping[str, str] | None
) -> ThreeWayComparison:
    return ThreeWayComparison(
        # An unknown base matches no fingerprint, so both sides count as changed.
        base={name: "" if base is None else base.get(name, _EMPTY_FINGERPRINT) for name in names},
        submitted={name: _fingerprint(mine.get(name)) for name in names},
        stored={name: _fingerprint(theirs.get(name)) for name in names},
    )


def build_conflict_rows(
    section: Section, merged: Merge, raw_answers: Answers, theirs: Answers
) -> tuple[ConflictRow, ...]:
    """Build the conflict page's rows; a field taken from them has their text on both sides.

    ``raw_answers`` are my answers as typed, so that a row keeps its number. Tables and numbers are
    shown as two whole versions, one of which is chosen.
    """
    conflict_rows: list[ConflictRow] = []
    linked = _list_linked_names(section, merged.answers, theirs)
    if not set(linked).isdisjoint(merged.disputed):
        versions = [_format_linked(section, side) for side in (merged.answers, theirs)]
        conflict_rows.append(("", WHOLE_VALUE_LABEL, versions[0], versions[1]))
    for field in () if section.key == BUDGET else section.fields:
        stored = theirs.get(field.name)
        field_rows = _build_field_conflict_rows(field, raw_answers.get(field.name), stored)
        if field.name in merged.taken:
            conflict_rows += _replace_conflict_rows(field_rows, _build_field_conflict_rows(field, stored, stored))
            if isinstance(raw_answers.get(field.name), RichText):  # without my tree it keeps their formatting
                conflict_rows.append((f"{field.name}-tree", field.label, "", ""))
        elif field.name in merged.disputed and field.name not in linked:
            conflict_rows += field_rows
    return tuple(conflict_rows)


def _replace_conflict_rows(typed_rows: list[ConflictRow], merged_rows: list[ConflictRow]) -> tuple[ConflictRow, ...]:
    """Return the merged rows, plus blanks for cells that only the typed rows had."""
    emptied = {name: (name, label, "", "") for name, label, *_ in typed_rows}
    return tuple((emptied | {row[0]: row for row in merged_rows}).values())


def _build_field_conflict_rows(field: Field, mine: Any, theirs: Any) -> list[ConflictRow]:
    if field.sort is not FieldType.ROWS:
        return [(field.name, field.label, _format_as_input(field, mine), _format_as_input(field, theirs))]
    conflict_rows = []
    mine, theirs = mine or [], theirs or []
    for index in range(max(len(mine), len(theirs))):
        my_row = mine[index] if index < len(mine) else {}
        their_row = theirs[index] if index < len(theirs) else {}
        for column in field.fields:
            pair = (
                _format_as_input(column, my_row.get(column.name)),
                _format_as_input(column, their_row.get(column.name)),
            )
            if any(pair):
                label = f"{field.label}, rad {index + 1}: {column.label}"
                conflict_rows.append((f"{field.name}-{index}-{column.name}", label, *pair))
    return conflict_rows


def _format_as_input(field: Field, value: Any) -> str:
    """Format an answer so that it can be typed again: ISO dates, choices as labels."""
    if field.sort is FieldType.DAY:
        return value or ""
    if field.sort is FieldType.MUNICIPALITIES:
        return "\n".join(value or ())
    return format_answer(field, value)


def _format_linked(section: Section, answers: Answers) -> str:
    """Format the answers that merge as one unit (budget, tables, numbers) as one text."""
    if section.key == BUDGET:
        return _format_budget(budget.read_budget(answers))
    lines = []
    for field in section.fields:
        value = answers.get(field.name)
        if field.sort is FieldType.ROWS and value:
            lines.append(f"{field.label}:")
            lines += [
                _join_cells(*(_format_as_input(column, row.get(column.name)) for column in field.fields))
                for row in value
            ]
        elif field.sort in _LINKED_SORTS and value is not None:
            lines.append(f"{field.label}: {_format_as_input(field, value)}")
    return "\n".join(lines)


def _format_budget(version: budget.ApplicationBudget) -> str:
    costs = [
        _join_cells(
            budget.get_category_label(cost.category),
            cost.text,
            budget.format_financier_input(cost.financier),
            *(f"{period}: {format_kronor(ore)}" for period, ore in cost.amounts.items()),
        )
        for cost in version.costs
    ]
    financing = [
        _join_cells(payer.financier, budget.get_financing_form_label(payer.form), format_kronor(payer.ore))
        for payer in version.financing
    ]
    applied = [f"{year}: {format_kronor(ore)}" for year, ore in sorted(version.applied.items())]
    tables = {"Perioder": version.periods, "Kostnader": costs, "Finansiering": financing, "Söks av förbundet": applied}
    return "\n\n".join("\n".join([f"{title}:", *rows]) for title, rows in tables.items() if rows)


def _join_cells(*cells: str) -> str:
    return ", ".join(filter(None, cells))
