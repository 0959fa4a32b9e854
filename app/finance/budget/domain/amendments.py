"""A budget version as the board rules on it: what identifies it, and the amounts that it changes. Pure.

The terms of a ruling hold only the cells that differ from the version, in öre by the cell's name.
"""

import hashlib
import json
from collections import Counter
from collections.abc import Iterable, Iterator, Mapping
from dataclasses import replace
from typing import NamedTuple

from app.association.register.domain.rulings import TermField, Terms, TermType, Verdict
from app.finance.books.domain.lines import FRAME_LINES
from app.finance.budget.domain.plan import YEAR_OFFSETS, ZERO_AMOUNTS, BudgetItem, BudgetPlan, sort_items
from app.kernel.core.errors import DomainError
from app.kernel.core.money import format_kronor
from app.kernel.text.swedish import join_words


class Cell(NamedTuple):
    """One row's amount for one of the three years."""

    item: BudgetItem
    year_offset: int
    ore: int
    label: str


def compute_digest(plan: BudgetPlan, comment: str) -> str:
    """Hash every row, the comment and the names outside the frame. A migration has a copy of this."""
    rows = sorted([item.line, item.name, *years] for item, years in plan.amounts.items() if any(years))
    return hashlib.sha256(json.dumps([rows, comment, sorted(plan.reserved)]).encode()).hexdigest()[:16]


def name_cells(year: int, rows: Iterable[tuple[str, str]]) -> Iterator[list[str]]:
    """Yield the names of the cells of each (line, name), which do not depend on the other rows."""
    seen: Counter[tuple[str, str]] = Counter()
    for row in rows:
        seen[row] += 1
        key = hashlib.sha256(json.dumps([*row, seen[row]]).encode()).hexdigest()[:10]
        yield [f"ore_{year + year_offset}_{key}" for year_offset in YEAR_OFFSETS]


def map_cells(plan: BudgetPlan) -> dict[str, Cell]:
    """Return the cells in print order. The money for applications has them even if it has no row."""
    present = {item.line for item in plan.amounts if not item.name}
    items = [*plan.amounts, *(BudgetItem(line) for line in FRAME_LINES if line not in present)]
    names = dict(zip(items, name_cells(plan.year, ((item.line, item.name) for item in items)), strict=True))
    return {
        name: Cell(item, offset, plan.amounts.get(item, ZERO_AMOUNTS)[offset], f"{item.label(plan.lines)} {year}")
        for item in sort_items(items, plan.lines)
        for offset, name, year in zip(YEAR_OFFSETS, names[item], plan.years, strict=True)
    }


def list_fields(plan: BudgetPlan) -> tuple[TermField, ...]:
    """List a field for each cell, filled with the version's amount."""
    return tuple(
        TermField(
            name,
            cell.label,
            TermType.MONEY,
            (Verdict.ADOPT,),
            default=cell.ore,
            row=index // len(YEAR_OFFSETS) if cell.year_offset else 0,
            is_change=True,
            section=_name_section(plan, cell),
        )
        for index, (name, cell) in enumerate(map_cells(plan).items())
    )


def _name_section(plan: BudgetPlan, cell: Cell) -> str:
    """Return the heading that a cell is folded under; the year's money for applications has none."""
    if cell.year_offset:
        return f"Planen för {plan.year + 1}–{plan.year + 2}"
    return "" if cell.item.line in FRAME_LINES and not cell.item.name else f"Övriga belopp för {plan.year}"


def find_changes(plan: BudgetPlan, terms: Terms) -> dict[str, int]:
    """Return the terms that change a cell; an emptied field is 0 kr."""
    entered = ((name, cell, int(terms[name] or 0)) for name, cell in map_cells(plan).items() if name in terms)
    return {name: ore for name, cell, ore in entered if ore != cell.ore}


def check_changes(plan: BudgetPlan, terms: Terms) -> None:
    """Refuse a cell that does not exist, a negative amount and fractions of a krona."""
    cells = map_cells(plan)
    for name, value in terms.items():
        if name not in cells:
            raise DomainError("matter.outdated")
        if (ore := int(value or 0)) < 0 or ore % 100:
            raise DomainError("budget.negative" if ore < 0 else "budget.ore", field=name, row=cells[name].label)


def amend(plan: BudgetPlan, changes: Mapping[str, int]) -> BudgetPlan:
    """Return the plan with other amounts in some cells."""
    amounts = dict(plan.amounts)
    for name, cell in map_cells(plan).items() if changes else ():
        if name in changes:
            years = [*amounts.get(cell.item, ZERO_AMOUNTS)]
            years[cell.year_offset] = changes[name]
            amounts[cell.item] = tuple(years)
    return replace(plan, amounts=amounts)


def word_changes(plan: BudgetPlan, changes: Mapping[str, int]) -> str:
    """Return the att-sats that names each changed amount."""
    moved = (
        f"{cell.label} från {format_kronor(cell.ore)} till {format_kronor(changes[name])}"
        for name, cell in map_cells(plan).items()
        if name in changes
    )
    return f"därvid ändra {join_words(moved)}"
