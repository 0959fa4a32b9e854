"""Work out which cells each total in a table adds up, so that the Excel export can write it as a formula. Pure.

A total gets a formula only if its terms give exactly its value, so recalculating never changes a figure. Percentages,
counts of distinct persons and totals of hidden groups therefore stay plain numbers.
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

    A sum row usually names its terms. For one that does not, as in a frozen document, they are searched for among the
    rows above that no other sum has used. A sum then replaces its terms, so that a grand total can add up subtotals.
    """
    grid = [table.get_padded_cells(row) for row in table.rows]
    index_by_key = {row.key: index for index, row in enumerate(table.rows)}
    sums: dict[Place, Terms] = {}
    unused: list[int] = []  # the rows that no sum has used yet
    section: list[int] = []  # the plain rows since the last heading or sum
    for index, row in enumerate(table.rows):
        if row.weight is RowWeight.PLAIN:
            if not row.label.startswith("varav "):  # "of which": already part of the row above
                section.append(index)
            continue
        unused += section
        if row.weight is RowWeight.SUM:
            if row.terms:
                terms = {index_by_key[key]: sign for key, sign in row.terms.items() if key in index_by_key}
            else:
                terms = _find_terms(grid, index, section, unused)
            for column in _list_agreeing_columns(grid, index, terms):
                sums[index, column] = terms
            unused = [other for other in unused if other not in terms]
            unused.append(index)
        section = []
    return sums


def _list_amount_columns(cells: Sequence[Cell]) -> list[int]:
    return [column for column, cell in enumerate(cells) if cell.value is not None and cell.unit in _ADDITIVE_UNITS]


def _list_agreeing_columns(grid: _Grid, index: int, terms: Terms) -> list[int]:
    """List the columns in which the terms add up to the value in row ``index``."""
    columns = []
    for column in _list_amount_columns(grid[index]):
        cells = [(grid[row][column], sign) for row, sign in terms.items()]
        if cells and _adds_up(grid[index][column], cells):
            columns.append(column)
    return columns


def _adds_up(total: Cell, terms: Sequence[tuple[Cell, int]]) -> bool:
    has_one_unit = all(cell.unit is total.unit for cell, _ in terms if cell.value)
    return has_one_unit and total.value == sum(sign * (cell.value or 0) for cell, sign in terms)


def _find_terms(grid: _Grid, index: int, section: Sequence[int], unused: Sequence[int]) -> Terms:
    """Return the first candidate that adds up in every column, or else the section if it adds up in any.

    A column in which the section has no figures, such as a year that is known only by its balances, is ignored.
    """
    columns = set(_list_amount_columns(grid[index]))
    if section:
        columns = {column for column in columns if any(grid[row][column].value is not None for row in section)}
    for terms in _iter_candidates(section, unused):
        if columns.issubset(_list_agreeing_columns(grid, index, terms)):
            return terms
    terms = dict.fromkeys(section, 1)
    explains_an_amount = any(grid[index][column].value for column in _list_agreeing_columns(grid, index, terms))
    return terms if explains_an_amount else {}


def _iter_candidates(section: Sequence[int], unused: Sequence[int]) -> Iterator[Terms]:
    """Yield the possible terms of a sum, the likeliest first.

    Each is a run of unused rows that ends just above the sum: first the section, then longer runs, then shorter ones.
    After those come the same runs as differences, such as income less costs.
    """
    runs = [unused[start:] for start in range(len(unused))]
    if section:
        runs.sort(key=lambda run: (len(run) < len(section), abs(len(run) - len(section))))
    for run in runs:
        yield dict.fromkeys(run, 1)
    for first, *others in runs:
        if others:
            yield {first: 1} | dict.fromkeys(others, -1)
            yield {first: -1} | dict.fromkeys(others, 1)


def map_sums_across(table: Table) -> dict[Place, range]:
    """Map the cells under a heading such as "Totalt" to the widest range on their left that adds up in every row."""
    grid = [table.get_padded_cells(row) for row in table.rows]
    sums: dict[Place, range] = {}
    for column, heading in enumerate(table.columns[1:]):  # the first heading is that of the labels
        if heading not in _TOTAL_HEADINGS:
            continue
        rows_with_total = [row for row, cells in enumerate(grid) if column in _list_amount_columns(cells)]
        for start in range(column - 1):  # the widest range first, down to two cells
            terms_by_row = {}
            for row in rows_with_total:
                cells = grid[row][start:column]
                if all(cell.value is not None for cell in cells):
                    terms_by_row[row] = [(cell, 1) for cell in cells]
            if terms_by_row and all(_adds_up(grid[row][column], terms) for row, terms in terms_by_row.items()):
                sums |= {(row, column): range(start, column) for row in terms_by_row}
                break
    return sums
