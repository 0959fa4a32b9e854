"""A document's tables in tkr. Only what is printed changes: every cell keeps its öre. Pure."""

from dataclasses import replace

from app.finance.statements.domain import checks
from app.finance.statements.domain.tables import IN_KRONOR, Exhibit, Statements
from app.funding.figures.domain.exhibits import Cell, Chart, RowWeight, Table, Unit
from app.funding.figures.domain.small_groups import format_count

ORE_PER_THOUSAND = 100_000
ROUNDING_NOTE = "Beloppen är avrundade till tusental kronor, så en summa kan skilja sig från sina delar."
_IN_THOUSANDS = "Belopp i tkr"
_CAPTION_UNIT = ", kronor"


def whole_thousands(ore: int) -> int:
    """Round öre to tkr in one step; a half goes away from zero."""
    return (abs(ore) + ORE_PER_THOUSAND // 2) // ORE_PER_THOUSAND * (-1 if ore < 0 else 1)


def convert_statements(statements: Statements) -> Statements:
    """Convert every money table and chart to tkr; prose keeps its kronor."""
    exhibits = {key: tuple(map(convert_exhibit, parts)) for key, parts in statements.exhibits.items()}
    return replace(statements, exhibits=exhibits)


def convert_exhibit(exhibit: Exhibit) -> Exhibit:
    """Return an exhibit in tkr; one without money stays as it is."""
    if isinstance(exhibit, Chart):
        return replace(exhibit, table=convert_table(exhibit.table))
    return exhibit if isinstance(exhibit, str) else convert_table(exhibit)


def convert_table(table: Table) -> Table:
    """Convert a money table to tkr, updating its unit label and rounding note."""
    if table.columns[0] != IN_KRONOR and not _list_ore(table):
        return table
    rows = tuple(replace(row, cells=tuple(map(_convert_cell, row.cells))) for row in table.rows)
    remark = table.remark.removesuffix(checks.ROUNDING_NOTE).strip()
    if _may_not_add_up(table):
        remark = f"{remark} {ROUNDING_NOTE}".strip()
    converted = replace(table, rows=rows, remark=remark)
    if table.columns[0] == IN_KRONOR:
        return replace(converted, columns=(_IN_THOUSANDS, *table.columns[1:]))
    return replace(converted, caption=f"{table.caption.removesuffix(_CAPTION_UNIT)}, tkr")


def _convert_cell(cell: Cell) -> Cell:
    if cell.unit is not Unit.ORE or cell.value is None:
        return cell
    return replace(cell, text=format_count(whole_thousands(cell.value)), unit=Unit.ORE_AS_TKR)


def _list_ore(table: Table) -> list[int]:
    cells = (cell for row in table.rows for cell in row.cells)
    return [cell.value for cell in cells if cell.unit is Unit.ORE and cell.value is not None]


def _may_not_add_up(table: Table) -> bool:
    """Return whether rounding to tkr may make a printed sum differ from its rows."""
    if checks.has_known_sums(table):
        return checks.differs_when_rounded(table, whole_thousands)
    has_sum = any(row.weight is RowWeight.SUM for row in table.rows)
    return has_sum and any(ore % ORE_PER_THOUSAND for ore in _list_ore(table))
