"""Find the content of a balance list sheet that is not accounts. Pure.

A row or column that can be derived from the accounts gives no warning.
"""

import re
from bisect import bisect_left
from collections.abc import Callable, Collection, Iterator, Sequence
from dataclasses import dataclass, field
from itertools import accumulate, combinations, product
from operator import mul

from app.finance.books.domain.balance_sheets import (
    Columns,
    Entry,
    OtherRow,
    Sheet,
    get_cell,
    parse_amount,
)
from app.finance.books.domain.parsed import ParsedFile, is_balance
from app.kernel.core.money import format_kronor, sum_by_key
from app.kernel.text import unread
from app.kernel.text.parsing import ParseError

_MAX_TERMS, _MAX_COLUMNS = 4, 8  # every choice of columns and signs is tried


@dataclass(slots=True)
class Leftovers:
    """``passed_over`` has every row with an amount; ``unread`` those that are no sums."""

    passed_over: list[str] = field(default_factory=list)
    headings: list[str] = field(default_factory=list)
    unread: list[str] = field(default_factory=list)


def list_leftovers(sheet: Sheet, sums: Collection[Entry], parsed: ParsedFile) -> Leftovers:
    """Classify the sheet's unused cells as skipped rows, headings or unread content."""
    leftovers = Leftovers(
        [
            f"{entry.account} {entry.name} ({format_kronor(entry.closing)})"
            for entry in sheet.entries
            if entry in sums
        ]
    )
    is_sum = _make_sum_test([entry for entry in sheet.entries if entry not in sums])
    titles = {_strip_digits(row) for row in sheet.others if row.columns is None}
    for row in sheet.others:
        is_note = row.number > sheet.entries[-1].row and _strip_digits(row) not in titles
        if amounts := _list_amounts(row):
            texts = [cell for cell in row.cells if cell and _try_amount(cell) is None]
            name = next(iter(texts), "Utan namn")
            leftovers.passed_over.append(f"{name[:60]} ({'; '.join(amounts)[:60]})")
            is_lost = not is_sum(row) or any(text != name for text in texts)
        else:
            is_lost = is_note or unread.mentions_amount(row.cells)
            leftovers.headings += [] if is_lost else filter(None, row.cells)
        if is_lost:
            leftovers.unread.append(unread.describe_row(row.number, row.cells))
    tables: dict[tuple[str, ...], list[Entry]] = {}
    for entry in sheet.entries:
        tables.setdefault(tuple(entry.columns.headings), []).append(entry)
    for entries in tables.values():
        leftovers.unread += _describe_spare_columns(entries, sums, parsed)
    return leftovers


def _strip_digits(row: OtherRow) -> str:
    """Return the row's text without digits, so that page headers match the title."""
    return re.sub(r"\d", "", "".join(row.cells))


def _try_amount(cell: str) -> int | None:
    try:
        return parse_amount(cell)
    except ParseError:
        return None


def _list_amounts(row: OtherRow) -> list[str]:
    cells = (get_cell(row.cells, place) for place in (row.columns.closing if row.columns else ()))
    return [cell for cell in cells if re.search(r"\d", cell) and _try_amount(cell) is not None]


def _make_sum_test(accounts: Sequence[Entry]) -> Callable[[OtherRow], bool]:
    """Build a function that tests whether a row is a sum of accounts.

    A sum adds up the accounts just above or below it, a class, or one side of the books.
    """
    numbers = [entry.row for entry in accounts]
    running = [0, *accumulate(entry.closing for entry in accounts)]
    reached = set(running)
    totals = {
        abs(total)
        for group in (is_balance, lambda account: account[0])
        for total in sum_by_key((group(e.account), e.closing) for e in accounts).values()
    }

    def is_sum(row: OtherRow) -> bool:
        signs = row.columns.closing if row.columns else {}
        sides = [(sign, _try_amount(get_cell(row.cells, at)) or 0) for at, sign in signs.items()]
        ore = sum(side if sign > 0 else -abs(side) for sign, side in sides)
        so_far = running[bisect_left(numbers, row.number)]
        return abs(ore) in totals or so_far - ore in reached or so_far + ore in reached

    return is_sum


def _list_used_places(columns: Columns, parsed: ParsedFile) -> set[int | None]:
    return {
        columns.account,
        columns.name,
        *columns.apart,
        *columns.closing,
        *(columns.opening if parsed.years[0].opening else ()),
        *(columns.last if -1 in parsed.years else ()),
    }


def _describe_spare_columns(
    entries: Sequence[Entry], sums: Collection[Entry], parsed: ParsedFile
) -> Iterator[str]:
    columns = entries[0].columns
    used = _list_used_places(columns, parsed)
    spare: dict[int, list[tuple[Entry, str]]] = {}
    for entry in entries:
        for place, cell in enumerate(entry.cells):
            is_name = place == columns.account + 1 and cell == entry.name
            if cell and place not in used and not is_name:
                spare.setdefault(place, []).append((entry, cell))
    derived = _find_derived_places([entry for entry in entries if entry not in sums], spare)
    for place, filled in sorted(spare.items()):
        cells = [
            cell
            for entry, cell in filled
            if (ore := _try_amount(cell)) is None
            or (ore and place not in derived and entry not in sums)
        ]
        if cells:
            yield unread.describe_column(get_cell(columns.headings, place), cells)


def _find_derived_places(accounts: Sequence[Entry], spare: Collection[int]) -> set[int]:
    """Return the columns that add up to the closing balance, such as opening plus change."""
    amounts: dict[int, list[int]] = {-1: [entry.opening for entry in accounts]}
    for place in sorted(spare):
        column = [_try_amount(get_cell(entry.cells, place)) or 0 for entry in accounts]
        if any(column) and len(amounts) <= _MAX_COLUMNS:
            amounts[place] = column
    closing = [entry.closing for entry in accounts]
    derived: set[int] = set()
    for count in range(1, _MAX_TERMS + 1):
        for places in combinations(amounts, count):
            for signs in product((1, -1), repeat=count):
                rows = zip(closing, *(amounts[place] for place in places), strict=True)
                if all(sum(map(mul, signs, terms)) == ore for ore, *terms in rows):
                    derived.update(places)
    return derived
