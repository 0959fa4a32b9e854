"""Merge two people's concurrent edits of a form page, or show the conflict. Pure."""

import hashlib
import json
from collections.abc import Iterable, Mapping
from dataclasses import dataclass
from typing import Any

from app.funding.applications.domain import budget
from app.funding.applications.domain.differences import words
from app.funding.applications.domain.form import BUDGET, Answers, Field, Section, Sort
from app.kernel.core.errors import WHOLE_VALUE_LABEL
from app.kernel.core.money import format_kronor

Both = tuple[str, str, str, str]
"""Form field name, Swedish label, mine, theirs: as EditConflict wants them."""


@dataclass(frozen=True, slots=True)
class Merge:
    """Merged answers, with the fields that conflict and those taken from the other side."""

    answers: dict[str, Any]
    disputed: tuple[str, ...]
    taken: tuple[str, ...]


def fingerprints(answers: Answers) -> dict[str, str]:
    """Return a short fingerprint of every answer."""
    return {name: _fingerprint(value) for name, value in answers.items()}


def _fingerprint(value: Any) -> str:
    text = json.dumps(value, sort_keys=True, ensure_ascii=False)
    return hashlib.sha256(text.encode()).hexdigest()[:16]


_NOTHING = _fingerprint(None)
_LINKED_SORTS = {Sort.ROWS, Sort.WHOLE, Sort.EURO, Sort.MONEY}


def _linked_names(section: Section, *sides: Answers) -> list[str]:
    """List the answers that merge as one unit: a budget, or a page's tables and numbers."""
    if section.key == BUDGET:
        return list(dict.fromkeys(name for side in sides for name in side))
    return [field.name for field in section.fields if field.sort in _LINKED_SORTS]


def merge(
    section: Section, mine: Answers, theirs: Answers, seen: Mapping[str, str] | None
) -> Merge:
    """Three-way merge my answers with those that someone else saved meanwhile (ADR 50).

    ``base_fingerprints`` describe the answers I began from; without them every difference is a
    conflict.
    """

    def list_changes(side: Answers, names: Iterable[str]) -> list[str]:
        return [
            name
            for name in names
            if mine.get(name) != theirs.get(name)
            and (seen is None or seen.get(name, _NOTHING) != _fingerprint(side.get(name)))
        ]

    linked = _linked_names(section, mine, theirs)
    single = [[name] for name in {**mine, **theirs} if name not in linked]
    disputed: list[str] = []
    taken: list[str] = []
    for group in [*single, linked]:
        their_changes = list_changes(theirs, group)
        if their_changes and list_changes(mine, group):
            disputed += group
        else:
            taken += their_changes
    answers = {name: value for name, value in mine.items() if name not in taken}
    answers |= {name: theirs[name] for name in taken if name in theirs}
    return Merge(answers, tuple(disputed), tuple(taken))


def both_texts(
    section: Section, merged: Merge, given: Answers, theirs: Answers
) -> tuple[Both, ...]:
    """Build the conflict page's rows; a field taken from them has their text on both sides.

    ``raw_answers`` are my answers as typed, so that a row keeps its number. Tables and numbers are
    shown as two whole versions, one of which is chosen.
    """
    texts: list[Both] = []
    linked = _linked_names(section, merged.answers, theirs)
    if not set(linked).isdisjoint(merged.disputed):
        versions = [_format_linked(section, side) for side in (merged.answers, theirs)]
        texts.append(("", WHOLE_VALUE_LABEL, versions[0], versions[1]))
    for field in () if section.key == BUDGET else section.fields:
        stored = theirs.get(field.name)
        typed = _field_texts(field, given.get(field.name), stored)
        if field.name in merged.taken:
            texts += _instead(typed, _field_texts(field, stored, stored))
        elif field.name in merged.disputed and field.name not in linked:
            texts += typed
    return tuple(texts)


def _instead(typed: list[Both], merged: list[Both]) -> tuple[Both, ...]:
    """Return the merged rows, plus blanks for cells that only the typed rows had."""
    emptied = {name: (name, label, "", "") for name, label, *_ in typed}
    return tuple((emptied | {one[0]: one for one in merged}).values())


def _field_texts(field: Field, mine: Any, theirs: Any) -> list[Both]:
    if field.sort is not Sort.ROWS:
        return [(field.name, field.label, _typed(field, mine), _typed(field, theirs))]
    found = []
    mine, theirs = mine or [], theirs or []
    for index in range(max(len(mine), len(theirs))):
        ours, others = (rows[index] if index < len(rows) else {} for rows in (mine, theirs))
        for column in field.fields:
            pair = (_typed(column, ours.get(column.name)), _typed(column, others.get(column.name)))
            if any(pair):
                label = f"{field.label}, rad {index + 1}: {column.label}"
                found.append((f"{field.name}-{index}-{column.name}", label, *pair))
    return found


def _typed(field: Field, value: Any) -> str:
    """Format an answer so that it can be typed again: ISO dates, choices as labels."""
    if field.sort is Sort.DAY:
        return value or ""
    if field.sort is Sort.MUNICIPALITIES:
        return "\n".join(value or ())
    return words(field, value)


def _format_linked(section: Section, answers: Answers) -> str:
    if section.key == BUDGET:
        return _format_budget(budget.budget_of(answers))
    lines = []
    for field in section.fields:
        value = answers.get(field.name)
        if field.sort is Sort.ROWS and value:
            lines.append(f"{field.label}:")
            lines += [
                _join_cells(*(_typed(column, row.get(column.name)) for column in field.fields))
                for row in value
            ]
        elif field.sort in _LINKED_SORTS and value is not None:
            lines.append(f"{field.label}: {_typed(field, value)}")
    return "\n".join(lines)


def _format_budget(version: budget.ApplicationBudget) -> str:
    costs = [
        _join_cells(
            budget.category_words(cost.category),
            cost.text,
            budget.payer_words(cost.financier),
            *(f"{period}: {format_kronor(ore)}" for period, ore in cost.amounts.items()),
        )
        for cost in version.costs
    ]
    financing = [
        _join_cells(payer.financier, budget.form_words(payer.form), format_kronor(payer.ore))
        for payer in version.financing
    ]
    applied = [f"{year}: {format_kronor(ore)}" for year, ore in sorted(version.applied.items())]
    tables = {
        "Perioder": version.periods,
        "Kostnader": costs,
        "Finansiering": financing,
        "Söks av förbundet": applied,
    }
    return "\n\n".join("\n".join([f"{title}:", *rows]) for title, rows in tables.items() if rows)


def _join_cells(*cells: str) -> str:
    return ", ".join(filter(None, cells))
