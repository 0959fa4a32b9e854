"""Today's tables as an earlier release would have frozen them, so that only figures are compared. Pure."""

from collections.abc import Iterable
from dataclasses import replace

from app.finance.books.domain.lines import FRAME_LINES
from app.finance.statements.domain.income_statement import BUDGET, FORECAST, SAME_PERIOD
from app.finance.statements.domain.initiatives import AWAITED_GOALS_PREFIX
from app.funding.figures.domain.exhibits import Row, RowWeight, Table

# The balansräkning had one row for all fixed assets and one for all provisions.
_BALANCE_ROWS = (
    *("fixed_assets", "receivables", "placements", "cash"),
    *("equity_brought", "result", "provisions", "long_debt", "liabilities"),
)
_BALANCE_SUMS = ("assets", "equity")
_NEWER_TABLE_PREFIXES = ("note_", "balance_requirement", "projects", "directions", "history", AWAITED_GOALS_PREFIX)


def _restate_balance_sheet(table: Table) -> Table:
    rows = {row.key: row for row in table.rows}
    if direct := rows.get("direct"):  # it was part of "Balanserat resultat"
        brought = rows["equity_brought"]
        cells = (
            cell if cell.value is None else replace(cell, value=cell.value + (change.value or 0))
            for cell, change in zip(brought.cells, direct.cells, strict=True)
        )
        rows[brought.key] = replace(brought, cells=tuple(cells))
    details = (replace(rows[key], weight=RowWeight.PLAIN) for key in _BALANCE_ROWS if key in rows)
    return replace(table, rows=(*details, *(rows[key] for key in _BALANCE_SUMS)))


def _restate_income_statement(table: Table) -> Table:
    """Drop a part-year's forecast and budget, and last year's period if it is unknown."""
    column_count = len(table.columns) - 1
    if column_count <= BUDGET:
        return table
    dropped = {FORECAST, BUDGET}
    if all(row.cells[SAME_PERIOD].value is None for row in table.rows):
        dropped.add(SAME_PERIOD)
    column_indexes = [index for index in range(column_count) if index not in dropped]

    def restate_row(row: Row) -> Row:
        return replace(row, cells=tuple(row.cells[index] for index in column_indexes))

    headings = (table.columns[0], *(table.columns[index + 1] for index in column_indexes))
    return replace(table, columns=headings, rows=tuple(map(restate_row, table.rows)))


def _restate_directions(table: Table) -> Table:
    """Keep one row for each direction, with its whole cost."""
    rows = {row.key: row for row in table.rows}
    whole_costs = (replace(rows[line], cells=rows.get(f"{line}_total", rows[line]).cells) for line in FRAME_LINES)
    return replace(table, rows=(*whole_costs, *(rows[key] for key in ("unknown", "total") if key in rows)))


# By table: a row that the earlier form never had, and the way back for a frozen table without it.
_RESTATEMENTS = {
    "balance_sheet": ("equity_heading", _restate_balance_sheet),
    "income_statement": ("net_cost", _restate_income_statement),
    "directions": ("individual_total", _restate_directions),
}


def restate(today: Iterable[Table], frozen: Iterable[Table]) -> list[Table]:
    """Return today's tables in the form of a frozen document's.

    Newer kinds of table that it lacks are dropped: had the books changed, so would its statements.
    """
    frozen_rows = {table.key: {row.key for row in table.rows} for table in frozen}
    restated = []
    for table in today:
        if table.key not in frozen_rows:
            if not table.key.startswith(_NEWER_TABLE_PREFIXES):
                restated.append(table)
        elif table.key in _RESTATEMENTS:
            newer_row, restate_table = _RESTATEMENTS[table.key]
            restated.append(table if newer_row in frozen_rows[table.key] else restate_table(table))
        else:
            restated.append(table)
    return restated
