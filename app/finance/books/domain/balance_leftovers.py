"""Find the content of a balance list sheet that is not accounts. Pure.

A row or column that can be derived from the accounts gives no warning.
"""

import re
from bisect import bisect_left
from collections.abc import Callable, Collection, Iterator, Sequence
from dataclasses import dataclass, field
from itertools import accumulate, combinations, product
from operator import mul

from app.finance.books.domain.balance_sheets import Columns, Entry, OtherRow, Sheet, parse_amount
from app.finance.books.domain.bookkeeping_file import ParsedFile, is_balance_account
from app.kernel.core.money import format_kronor, sum_by_key
from app.kernel.text import skipped_content
from app.kernel.text.parsing import ParseError
from app.kernel.text.spreadsheets.table_reader import get_cell

_MAX_TERMS, _MAX_COLUMNS = 4, 8  # every choice of columns and signs is tried


@dataclass(slots=True)
class Leftovers:
    """The content of a sheet that is not accounts.

    ``passed_over`` has every skipped row with an amount. ``unread`` has the rows and columns to
    warn about, since they cannot be derived from the accounts.
    """

    passed_over: list[str] = field(default_factory=list)
    headings: list[str] = field(default_factory=list)
    unread: list[str] = field(default_factory=list)


def list_leftovers(sheet: Sheet, sums: Collection[Entry], parsed: ParsedFile) -> Leftovers:
    """Classify the sheet's unused cells as skipped rows, headings or unread content."""
    leftovers = Leftovers(
        [f"{entry.account} {entry.name} ({format_kronor(entry.closing)})" for entry in sheet.entries if entry in sums]
    )
    is_sum = _build_sum_row_predicate([entry for entry in sheet.entries if entry not in sums])
    titles = {_strip_digits(row) for row in sheet.others if row.columns is None}
    for row in sheet.others:
        is_note = row.number > sheet.entries[-1].row and _strip_digits(row) not in titles
        if amounts := _list_closing_amount_cells(row):
            texts = [cell for cell in row.cells if cell and _parse_amount_or_none(cell) is None]
            name = next(iter(texts), "Utan namn")
            leftovers.passed_over.append(f"{name[:60]} ({'; '.join(amounts)[:60]})")
            is_unread = not is_sum(row) or any(text != name for text in texts)
        else:
            is_unread = is_note or skipped_content.mentions_amount(row.cells)
            leftovers.headings += [] if is_unread else filter(None, row.cells)
        if is_unread:
            leftovers.unread.append(skipped_content.describe_row(row.number, row.cells))
    tables: dict[tuple[str, ...], list[Entry]] = {}
    for entry in sheet.entries:
        tables.setdefault(tuple(entry.columns.headings), []).append(entry)
    for entries in tables.values():
        leftovers.unread += _describe_unused_columns(entries, sums, parsed)
    return leftovers


def _strip_digits(row: OtherRow) -> str:
    """Return the row's text without digits, so that page headers match the title."""
    return re.sub(r"\d", "", "".join(row.cells))


def _parse_amount_or_none(cell: str) -> int | None:
    try:
        return parse_amount(cell)
    except ParseError:
        return None


def _list_closing_amount_cells(row: OtherRow) -> list[str]:
    cells = (get_cell(row.cells, column_index) for column_index in (row.columns.closing if row.columns else ()))
    return [cell for cell in cells if re.search(r"\d", cell) and _parse_amount_or_none(cell) is not None]


def _build_sum_row_predicate(accounts: Sequence[Entry]) -> Callable[[OtherRow], bool]:
    """Build a function that tests whether a row is a sum of accounts.

    A sum adds up the accounts just above or below it, a class, or one side of the books.
    """
    row_numbers = [entry.row for entry in accounts]
    running_totals = [0, *accumulate(entry.closing for entry in accounts)]
    reached_totals = set(running_totals)
    totals = {
        abs(total)
        for group in (is_balance_account, lambda account: account[0])
        for total in sum_by_key((group(entry.account), entry.closing) for entry in accounts).values()
    }

    def is_sum(row: OtherRow) -> bool:
        signs = row.columns.closing if row.columns else {}
        sides = [(sign, _parse_amount_or_none(get_cell(row.cells, index)) or 0) for index, sign in signs.items()]
        ore = sum(side if sign > 0 else -abs(side) for sign, side in sides)
        running_total = running_totals[bisect_left(row_numbers, row.number)]
        return abs(ore) in totals or running_total - ore in reached_totals or running_total + ore in reached_totals

    return is_sum


def _list_used_column_indexes(columns: Columns, parsed: ParsedFile) -> set[int | None]:
    return {
        columns.account,
        columns.name,
        *columns.apart,
        *columns.closing,
        *(columns.opening if parsed.years[0].opening else ()),
        *(columns.last if -1 in parsed.years else ()),
    }


def _describe_unused_columns(entries: Sequence[Entry], sums: Collection[Entry], parsed: ParsedFile) -> Iterator[str]:
    """Yield a warning per unread column with text, or amounts that cannot be derived."""
    columns = entries[0].columns
    used_indexes = _list_used_column_indexes(columns, parsed)
    unused_cells_by_column: dict[int, list[tuple[Entry, str]]] = {}
    for entry in entries:
        for column_index, cell in enumerate(entry.cells):
            is_name = column_index == columns.account + 1 and cell == entry.name
            if cell and column_index not in used_indexes and not is_name:
                unused_cells_by_column.setdefault(column_index, []).append((entry, cell))
    derived_indexes = _find_derived_columns([entry for entry in entries if entry not in sums], unused_cells_by_column)
    for column_index, filled_cells in sorted(unused_cells_by_column.items()):
        cells = [
            cell
            for entry, cell in filled_cells
            if (ore := _parse_amount_or_none(cell)) is None
            or (ore and column_index not in derived_indexes and entry not in sums)
        ]
        if cells:
            yield skipped_content.describe_column(get_cell(columns.headings, column_index), cells)


def _find_derived_columns(accounts: Sequence[Entry], unused_indexes: Collection[int]) -> set[int]:
    """Return the columns that add up to the closing balance, such as opening plus change."""
    amounts: dict[int, list[int]] = {-1: [entry.opening for entry in accounts]}
    for column_index in sorted(unused_indexes):
        column = [_parse_amount_or_none(get_cell(entry.cells, column_index)) or 0 for entry in accounts]
        if any(column) and len(amounts) <= _MAX_COLUMNS:
            amounts[column_index] = column
    closing = [entry.closing for entry in accounts]
    derived: set[int] = set()
    for count in range(1, _MAX_TERMS + 1):
        for column_indexes in combinations(amounts, count):
            for signs in product((1, -1), repeat=count):
                rows = zip(closing, *(amounts[column_index] for column_index in column_indexes), strict=True)
                if all(sum(map(mul, signs, terms, strict=True)) == ore for ore, *terms in rows):
                    derived.update(column_indexes)
    return derived
