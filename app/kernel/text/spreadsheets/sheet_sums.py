"""Build the SUM formulas for the totals in exported Excel workbooks. Pure. Rows and columns count from 0."""

from collections.abc import Iterable, Mapping

from xlsxwriter.utility import xl_range


def sum_rows(signs_by_row: Mapping[int, int], column: int) -> str:
    """Return a formula that adds or deducts some cells of a column: "=SUM(B4:B6,B9)-SUM(B12)".

    A row's sign is 1 to add it and -1 to deduct it. SUM ignores a cell with text, where "+" would give an error.
    """
    added = _join_ranges((row for row, sign in signs_by_row.items() if sign > 0), column)
    deducted = _join_ranges((row for row, sign in signs_by_row.items() if sign < 0), column)
    return "=" + (f"SUM({added})" if added else "") + (f"-SUM({deducted})" if deducted else "")


def sum_columns(row: int, columns: range) -> str:
    """Return a formula that adds adjacent cells of a row: "=SUM(B4:C4)"."""
    return f"=SUM({xl_range(row, columns[0], row, columns[-1])})"


def _join_ranges(rows: Iterable[int], column: int) -> str:
    """Return the cells with adjacent rows joined into ranges: "B4:B6,B9"."""
    runs: list[list[int]] = []
    for row in sorted(rows):
        if runs and runs[-1][-1] == row - 1:
            runs[-1].append(row)
        else:
            runs.append([row])
    return ",".join(xl_range(run[0], column, run[-1], column) for run in runs)
