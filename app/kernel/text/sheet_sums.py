"""Formulas for the sums in a workbook. Pure. Rows and columns count from 0."""

from collections.abc import Iterable, Mapping
from itertools import groupby

from xlsxwriter.utility import xl_range


def sum_rows(signs_by_row: Mapping[int, int], column: int) -> str:
    """Return a formula that adds or deducts some cells of a column: "=SUM(B4:B6,B9)-SUM(B12)".

    Every cell stands in a SUM, which passes over a dash or a word where "+" would give an error.
    """
    added = _join_ranges((row for row, sign in signs_by_row.items() if sign > 0), column)
    deducted = _join_ranges((row for row, sign in signs_by_row.items() if sign < 0), column)
    return "=" + (f"SUM({added})" if added else "") + (f"-SUM({deducted})" if deducted else "")


def sum_columns(row: int, columns: range) -> str:
    """Return a formula that adds adjacent cells of a row: "=SUM(B4:C4)"."""
    return f"=SUM({xl_range(row, columns[0], row, columns[-1])})"


def _join_ranges(rows: Iterable[int], column: int) -> str:
    ranges = []
    # Adjacent rows have the same difference between their number and their index in the sorted list.
    for _, pairs in groupby(enumerate(sorted(rows)), key=lambda pair: pair[1] - pair[0]):
        adjacent = [row for _, row in pairs]
        ranges.append(xl_range(adjacent[0], column, adjacent[-1], column))
    return ",".join(ranges)
