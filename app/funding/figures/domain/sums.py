"""What the sums of a table add up, for the formulas in Excel. Pure.

A cell has terms only if they give exactly its value, so recalculating never changes a figure. A share, a count of
distinct persons and a total of hidden groups therefore stay plain numbers.
"""

from collections.abc import Iterator, Sequence

from app.funding.figures.domain.exhibits import Cell, RowWeight, Table, Unit

Terms = dict[int, int]  # the sign that each row counts with, by its index
Place = tuple[int, int]  # the index of a row, and of a cell in it
_Grid = Sequence[Sequence[Cell]]

_ADDITIVE_UNITS = {Unit.ORE, Unit.ORE_AS_TKR, Unit.COUNT}
_TOTAL_HEADINGS = {"Summa", "Totalt", "Alla"}


def map_sums_down(table: Table) -> dict[Place, Terms]:
    """Map the cells of the sum rows to the rows that they add up.

    A row that does not name its terms, as in a frozen document, gets the nearest rows above that give its values.
    """
    grid = [table.get_padded_cells(row) for row in table.rows]
    index_by_key = {row.key: index for index, row in enumerate(table.rows)}
    sums: dict[Place, Terms] = {}
    earlier: list[int] = []  # rows above the section that no sum has taken yet
    section: list[int] = []  # the plain rows since the last heading or sum
    for index, row in enumerate(table.rows):
        if row.weight is RowWeight.PLAIN:
            section += [] if row.label.startswith("varav ") else [index]
            continue
        earlier += section
        if row.weight is RowWeight.SUM:
            terms = {index_by_key[key]: sign for key, sign in row.terms.items() if key in index_by_key}
            if not row.terms:
                terms = _find_terms(grid, index, section, earlier)
            sums |= {(index, column): terms for column in _list_agreeing_columns(grid, index, terms)}
            earlier = [*(other for other in earlier if other not in terms), index]
        section = []
    return sums


def _list_amount_columns(cells: Sequence[Cell]) -> list[int]:
    return [column for column, cell in enumerate(cells) if cell.value is not None and cell.unit in _ADDITIVE_UNITS]


def _list_agreeing_columns(grid: _Grid, index: int, terms: Terms) -> list[int]:
    return [
        column
        for column in _list_amount_columns(grid[index])
        if terms and _adds_up(grid[index][column], [(grid[row][column], sign) for row, sign in terms.items()])
    ]


def _adds_up(total: Cell, terms: Sequence[tuple[Cell, int]]) -> bool:
    has_one_unit = all(cell.unit is total.unit for cell, _ in terms if cell.value)
    return has_one_unit and total.value == sum(sign * (cell.value or 0) for cell, sign in terms)


def _find_terms(grid: _Grid, index: int, section: Sequence[int], untaken: Sequence[int]) -> Terms:
    """Return the first candidate that holds in every column, or else the section if it explains some amount.

    A column in which the section has no figures, such as a year that is known only by its balances, has no say.
    """
    columns = {
        column
        for column in _list_amount_columns(grid[index])
        if not section or any(grid[row][column].value is not None for row in section)
    }
    for terms in _iter_candidates(section, untaken):
        if columns.issubset(_list_agreeing_columns(grid, index, terms)):
            return terms
    terms = dict.fromkeys(section, 1)
    return terms if any(grid[index][column].value for column in _list_agreeing_columns(grid, index, terms)) else {}


def _iter_candidates(section: Sequence[int], untaken: Sequence[int]) -> Iterator[Terms]:
    """Yield the section, then runs that begin higher up or lower down, and last those runs as differences."""
    runs = [untaken[start:] for start in range(len(untaken))]
    if section:
        runs.sort(key=lambda run: (len(run) < len(section), abs(len(run) - len(section))))
    for run in runs:
        yield dict.fromkeys(run, 1)
    for first, *others in runs:
        if others:
            yield {first: 1} | dict.fromkeys(others, -1)
            yield {first: -1} | dict.fromkeys(others, 1)


def map_sums_across(table: Table) -> dict[Place, range]:
    """Map the cells under a heading such as "Totalt" to the cells on their left that they add up in every row."""
    grid = [table.get_padded_cells(row) for row in table.rows]
    sums: dict[Place, range] = {}
    for column, heading in enumerate(table.columns[1:]):
        if heading not in _TOTAL_HEADINGS:
            continue
        totals = [index for index, cells in enumerate(grid) if column in _list_amount_columns(cells)]
        for start in range(column - 1):
            rows = [index for index in totals if all(cell.value is not None for cell in grid[index][start:column])]
            if rows and all(
                _adds_up(grid[row][column], [(cell, 1) for cell in grid[row][start:column]]) for row in rows
            ):
                sums |= {(row, column): range(start, column) for row in rows}
                break
    return sums
