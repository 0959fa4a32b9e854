"""Two people who write on one page: their answers merged, or side by side. Pure."""

import hashlib
import json
from collections.abc import Mapping
from dataclasses import dataclass
from typing import Any

from app.funding.applications.domain import budget
from app.funding.applications.domain.differences import words
from app.funding.applications.domain.form import BUDGET, Answers, Field, Section, Sort
from app.kernel.core.money import format_kronor

Both = tuple[str, str, str, str]
"""Form field name, Swedish label, mine, theirs: as EditConflict wants them."""


@dataclass(frozen=True, slots=True)
class Merge:
    """The answers put together, and the fields that both have changed."""

    answers: dict[str, Any]
    disputed: tuple[str, ...]
    taken: tuple[str, ...]


def fingerprints(answers: Answers) -> dict[str, str]:
    """Return a short fingerprint of every answer, and of every cell of the tables."""
    found: dict[str, str] = {}
    for name, value in answers.items():
        found |= {name: _fingerprint(value), **_cell_prints(name, value)}
    return found


def _inside(value: Any) -> Mapping[str, Any]:
    """Return the rows of a table or the cells of a row, each by its name; else nothing."""
    if isinstance(value, list) and all(isinstance(row, dict) for row in value):
        return {str(at): row for at, row in enumerate(value)}
    return value if isinstance(value, dict) else {}


def _cell_prints(place: str, value: Any) -> dict[str, str]:
    found: dict[str, str] = {}
    for key, one in _inside(value).items():
        found |= _cell_prints(f"{place}/{key}", one) or {f"{place}/{key}": _fingerprint(one)}
    return found


def _fingerprint(value: Any) -> str:
    text = json.dumps(value, sort_keys=True, ensure_ascii=False)
    return hashlib.sha256(text.encode()).hexdigest()[:16]


_NOTHING = _fingerprint(None)


def merge(
    section: Section, mine: Answers, theirs: Answers, seen: Mapping[str, str] | None
) -> Merge:
    """Put my answers together with those that somebody else has saved meanwhile.

    ``seen`` holds the fingerprints of what I began from; without it everything that differs is
    disputed. Tables are put together cell by cell while their rows stay where they were. A budget
    whose periods have changed is one thing: its tables hang on them.
    """
    periods = {_fingerprint(one.get("periods")) for one in (mine, theirs)}
    if section.key == BUDGET and periods != {(seen or {}).get("periods")}:
        return _merging_whole(mine, theirs, seen)
    answers, disputed, taken = dict(mine), [], []
    for name in dict.fromkeys([*mine, *theirs]):
        ours, others = mine.get(name), theirs.get(name)
        choice = _merging_choice(None if seen is None else seen.get(name, _NOTHING), ours, others)
        if choice is None and seen and _same_rows(name, seen, ours, others):
            others, agreed = _merging_cells(name, seen, ours, others)
            choice = "theirs"
            disputed += [name] * (not agreed)
        if choice is None:
            disputed.append(name)
        elif choice == "theirs":
            taken.append(name)
            answers = _with(answers, name, others)
    return Merge(answers, tuple(disputed), tuple(taken))


def _same_rows(name: str, seen: Mapping[str, str], *tables: Any) -> bool:
    """Say whether no row has been removed or moved, and only one has added rows, at the end."""
    before = {key: one for key, one in seen.items() if key.startswith(f"{name}/")}
    rows = {key.split("/")[1] for key in before}
    now = [_inside(table).keys() for table in tables]
    if not rows or rows not in now or not all(rows <= one for one in now):
        return False
    for after in (_cell_prints(name, table) for table in tables):
        changed = [key for key in before | after if before.get(key) != after.get(key)]
        left, came = (
            {(*key.split("/")[2:], side[key]) for key in changed if key in side}
            for side in (before, after)
        )
        if left & came:  # what one row held stands in another
            return False
    return True


def _merging_cells(place: str, seen: Mapping[str, str], mine: Any, theirs: Any) -> tuple[Any, bool]:
    """Return two tables, rows or cells put together, and whether no cell was changed by both."""
    ours, others = _inside(mine), _inside(theirs)
    if not (ours or others):
        choice = _merging_choice(seen.get(place, _NOTHING), mine, theirs)
        return theirs if choice == "theirs" else mine, choice is not None
    found = {
        key: _merging_cells(f"{place}/{key}", seen, ours.get(key), others.get(key))
        for key in {**ours, **others}
    }
    kept = {key: one for key, (one, _) in found.items() if one is not None}
    agreed = all(agreed for _, agreed in found.values())
    return list(kept.values()) if isinstance(mine, list) else kept, agreed


def _merging_choice(before: str | None, mine: Any, theirs: Any) -> str | None:
    """Say whose answer holds, or None when both have changed it to different things."""
    if mine == theirs or before == _fingerprint(theirs):
        return "mine"
    return "theirs" if before == _fingerprint(mine) else None


def _with(answers: dict[str, Any], name: str, value: Any) -> dict[str, Any]:
    rest = {key: kept for key, kept in answers.items() if key != name}
    return rest if value is None else {**rest, name: value}


def _merging_whole(mine: Answers, theirs: Answers, seen: Mapping[str, str] | None) -> Merge:
    same = {name for name in mine if mine[name] == theirs.get(name)}
    changed = tuple(name for name in mine if name not in same)
    if not changed or seen == fingerprints(theirs):
        return Merge(dict(mine), (), ())
    if seen == fingerprints(mine):
        return Merge(dict(theirs), (), changed)
    return Merge(dict(mine), changed, ())


def both_texts(
    section: Section, merged: Merge, given: Answers, theirs: Answers
) -> tuple[Both, ...]:
    """Return what the page with both texts shows; a field that was taken over is theirs twice.

    ``given`` are my answers as they were typed, so that a row keeps the number that it had there.
    """
    if section.key == BUDGET:
        typed = _budget_texts(given, theirs)
        return _instead(typed, _budget_texts(merged.answers, theirs)) if merged.taken else (*typed,)
    found: list[Both] = []
    for field in section.fields:
        own, other = merged.answers.get(field.name), theirs.get(field.name)
        typed = _field_texts(field, given.get(field.name), other)
        if field.name in merged.taken:
            stored = other if field.name in merged.disputed else own
            found += _instead(typed, _field_texts(field, own, stored))
        elif field.name in merged.disputed:
            found += typed
    return tuple(found)


def _instead(typed: list[Both], merged: list[Both]) -> tuple[Both, ...]:
    """Return what was put together, and emptied the cells that only the typed rows had."""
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
    """Return an answer as it can be typed again: dates as ISO, choices in words."""
    if field.sort is Sort.DAY:
        return value or ""
    if field.sort is Sort.MUNICIPALITIES:
        return "\n".join(value or ())
    return words(field, value)


def _budget_texts(mine: Answers, theirs: Answers) -> list[Both]:
    ours, others = _cells(mine), _cells(theirs)
    labels = {name: label for cells in (others, ours) for name, (label, _) in cells.items()}
    empty = ("", "")
    return [
        (name, label, ours.get(name, empty)[1], others.get(name, empty)[1])
        for name, label in sorted(labels.items(), key=lambda pair: _order(pair[0]))
    ]


def _order(name: str) -> tuple[int, list[int | str]]:
    tables = ("periods", "costs", "financing", "applied")
    parts = [f"{int(p):04d}" if p.isdigit() else p for p in name.split("-")]
    return tables.index(parts[0]), list(parts[1:])


def _cells(answers: Answers) -> dict[str, tuple[str, str]]:
    """Return the cells of a budget by the name of their field: label and text."""
    periods = list(answers.get("periods") or ())
    cells = {f"periods-{at}": (f"Period {at + 1}", name) for at, name in enumerate(periods)}
    for row, cost in enumerate(answers.get("costs") or ()):
        where = f"Kostnader, rad {row + 1}: "
        cells[f"costs-{row}-category"] = (
            f"{where}Slag",
            budget.category_words(cost.get("category") or ""),
        )
        cells[f"costs-{row}-text"] = (f"{where}Kostnad", cost.get("text") or "")
        payer = budget.payer_words(cost.get("financier") or "")
        cells[f"costs-{row}-financier"] = (f"{where}Betalas av", payer)
        for at, period in enumerate(periods):
            ore = (cost.get("amounts") or {}).get(period)
            cells[f"costs-{row}-amounts-{at}"] = (f"{where}{period}", _kronor(ore))
    return cells | _payer_cells(answers) | _applied_cells(answers)


def _payer_cells(answers: Answers) -> dict[str, tuple[str, str]]:
    cells = {}
    for row, payer in enumerate(answers.get("financing") or ()):
        where = f"Finansiering, rad {row + 1}: "
        form = budget.form_words(payer.get("form") or "")
        cells[f"financing-{row}-financier"] = (f"{where}Finansiär", payer.get("financier") or "")
        cells[f"financing-{row}-form"] = (f"{where}Form", form)
        cells[f"financing-{row}-ore"] = (f"{where}Belopp", _kronor(payer.get("ore")))
    return cells


def _applied_cells(answers: Answers) -> dict[str, tuple[str, str]]:
    given = answers.get("applied") or ()
    if isinstance(given, Mapping):
        given = [{"year": year, "ore": ore} for year, ore in sorted(given.items())]
    cells = {}
    for row, one in enumerate(given):
        where = f"Söks av förbundet, rad {row + 1}: "
        cells[f"applied-{row}-year"] = (f"{where}År", str(one.get("year") or ""))
        cells[f"applied-{row}-ore"] = (f"{where}Belopp", _kronor(one.get("ore")))
    return cells


def _kronor(ore: int | None) -> str:
    return format_kronor(ore, unit=False) if ore else ""
