"""The "Stämmer det?" checks. They read table cells, so every printed figure is tested."""

from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from dataclasses import replace
from itertools import product, repeat
from typing import NamedTuple

from app.finance.books.domain import lines
from app.finance.books.domain.charts_of_accounts import PlacementSuggestion
from app.finance.books.domain.checks import OpeningGap, describe_odd_start
from app.finance.books.domain.lines import SECTION_LABELS, StatementSection
from app.finance.books.domain.outcome import BookOutcome, format_whole_kronor, whole_kronor
from app.finance.budget.domain.contribution_shares import MemberShare
from app.finance.budget.domain.plan import LUMP_SUM_LINE, is_contribution
from app.finance.ledger.domain.reconciliation import Reconciliation
from app.finance.ledger.domain.year_summary import compute_equity_limit
from app.finance.statements.domain import budget_comparison, earlier_form
from app.finance.statements.domain.tables import FailedCheck, Frozen
from app.funding.figures.domain import snapshots
from app.funding.figures.domain.exhibits import RowWeight, Table
from app.funding.figures.domain.small_groups import compute_percent, format_count
from app.kernel.core.money import NBSP, sum_by_key
from app.kernel.text.swedish import format_day, join_words

_HALF_A_KRONA = 50
OUTDATED_CHECK_KEY = "LAST:frozen"
ROUNDING_NOTE = "Beloppen är avrundade från ören, så en summa kan skilja någon krona från sina delar."
LAST_YEAR = -1  # last year's column index, except in the overview

_MOVEMENT_SECTIONS = ("placements", "provisions", "long_debt")  # whose notes go from opening to closing
# The notes that rule LAST compares line by line, by the row of the statement that they explain.
_NOTES_BY_ROW = {"income": "note_1", "cost": "note_2", "receivables": "note_3", "liabilities": "note_4"}

# Each total with its parts. The tables that are not named end in the sum of their rows.
_SUMS: Mapping[str, Sequence[tuple[str, ...]]] = {
    "overview": [("result", "income", "cost", "financial")],
    "operating": [
        ("net_cost", "initiatives", "administration", "other_income"),
        ("result", "net_cost", "fees", "financial"),
    ],
    "amounts": [  # an initiative's; its key follows a hyphen
        ("used", "granted", "later", "returned", "unused", "beyond"),
        ("cost", "used", "overspent", "disallowed", "waived"),
    ],
    "investments": [("closing", "opening", "invested", "depreciation")],
    "income_statement": [
        ("net_cost", "income", "cost", "depreciation"),
        ("operating_result", "net_cost"),
        ("after_fin", "operating_result", "fin_income", "fin_cost"),
        ("result", "after_fin", "extraordinary"),
    ],
    "balance_sheet": [
        ("tangible", "buildings", "equipment", "other_tangible"),
        ("fixed_assets", "intangible", "tangible", "financial_assets", "unsplit"),
        ("current_assets", "receivables", "placements", "cash"),
        ("assets", "fixed_assets", "current_assets"),
        ("equity", "equity_brought", "direct", "result"),
        ("provisions", "pensions", "other_provisions"),
        ("debts", "long_debt", "liabilities"),
        ("equity_and_liabilities", "equity", "provisions", "debts"),
        ("assets", "equity_and_liabilities"),
        ("obligations", "pension_obligations", "other_obligations"),
    ],
    "balance_requirement": [("adjusted", "result", "realised", "unrealised", "reversed"), ("total", "adjusted")],
    "cash_flow": [
        ("before_working_capital", "result", "non_cash"),
        ("operating", "before_working_capital", "receivables_change", "liabilities_change"),
        ("change", "operating", "investing", "financing", "direct"),
        ("closing", "opening", "change"),
        ("investing", "equipment", "securities"),
    ],
    "directions": [
        *((f"{line}_total", line, f"{line}_out", f"{line}_in") for line in lines.FRAME_LINES),
        ("total", *(f"{line}{part}" for line in lines.FRAME_LINES for part in ("", "_out", "_in")), "unknown"),
    ],
    "note_fixed_assets": [
        ("acquisition", "acquisition_opening", "purchases"),
        ("accumulated", "accumulated_opening", "depreciation", "disposals"),
        ("total", "acquisition", "accumulated", "unsplit", "financial_assets", *lines.NET_ASSET_LINES),
    ],
    **{
        f"note_{section}": [("total", "opening", "change", "purchases", "revaluation")]
        for section in _MOVEMENT_SECTIONS
    },
}
_OUTCOME_CELLS = ("income_statement.result", "balance_sheet.equity")
_KEY_CELLS = (
    *(f"income_statement.{row}" for row in ("income", "cost", "result")),
    *(f"balance_sheet.{row}" for row in ("assets", "equity")),
)
# Pairs of cells that must be equal; a minus marks one that is printed with the other sign.
_EQUAL_CELLS = (
    ("income_statement.income", "overview.income"),
    ("income_statement.income", "note_1.total"),
    ("income_statement.cost", "overview.cost"),
    ("income_statement.cost", "-note_2.total"),
    ("income_statement.result", "overview.result"),
    ("income_statement.result", "operating.result"),
    ("income_statement.result", "balance_sheet.result"),
    ("income_statement.result", "cash_flow.result"),
    ("income_statement.result", "note_5.result"),
    ("balance_sheet.receivables", "note_3.total"),
    ("balance_sheet.liabilities", "note_4.total"),
    ("balance_sheet.equity", "note_5.total"),
    ("balance_sheet.equity_brought", "note_5.opening"),
    ("balance_sheet.pensions", "note_provisions.pensions"),
    ("balance_sheet.equity", "overview.equity"),
    ("balance_sheet.equity", "operating.equity"),
    ("balance_sheet.cash", "operating.cash"),
    ("balance_sheet.cash", "cash_flow.closing"),
    ("operating.initiatives", "-costs.total"),
    ("directions.total", "costs.total"),
    *((f"directions.{line}", f"note_2.{line}") for line in lines.FRAME_LINES),
    ("income_statement.result", "balance_requirement.result"),
    ("income_statement.depreciation", "-note_depreciation.total"),
    ("income_statement.depreciation", "note_fixed_assets.depreciation"),
    ("income_statement.depreciation", "-note_non_cash.depreciation"),
    ("income_statement.fin_income", "note_fin_income.total"),
    ("income_statement.fin_cost", "-note_fin_cost.total"),
    ("income_statement.extraordinary", "note_extraordinary.total"),
    *((f"balance_sheet.{row}", f"note_{row}.total") for row in ("fixed_assets", *_MOVEMENT_SECTIONS)),
    ("cash_flow.non_cash", "note_non_cash.total"),
    ("cash_flow.financing", "note_long_debt.change"),
    ("note_non_cash.provisions", "note_provisions.change"),
)


class CellRef(NamedTuple):
    """One cell as a term of a sum; ``value`` is None where the table does not know it."""

    table: Table
    row: str
    label: str
    # The column index, not counting the label column.
    place: int
    value: int | None
    href: str
    sign: int = 1

    @property
    def key(self) -> str:
        """A stable identifier of the cell."""
        return f"{self.table.key}.{self.row}.{self.place}"

    @property
    def where(self) -> str:
        """The table and column, such as "Balansräkning, 2024-12-31"."""
        return f"{self.table.caption}, {self.table.columns[self.place + 1]}"


class Cells:
    """An index of table cells by "table.row" name and column index."""

    def __init__(self, tables: Iterable[Table]) -> None:
        self.tables = {table.key: table for table in tables}
        self._rows = {f"{key}.{row.key}": (table, row) for key, table in self.tables.items() for row in table.rows}

    def at(self, name: str, column_index: int = 0) -> CellRef | None:
        """Return a cell, or None if its row or column is not printed."""
        sign = -1 if name[0] == "-" else 1
        if (table_and_row := self._rows.get(name.removeprefix("-"))) is None:
            return None
        table, row = table_and_row
        if column_index == LAST_YEAR:
            column_index = 1 if table.key == "overview" else len(row.cells) - 1
        if not 0 <= column_index < len(row.cells):
            return None
        cell = row.cells[column_index]
        return CellRef(table, row.key, row.label, column_index, cell.value, cell.href, sign)

    def value(self, name: str, column_index: int = 0) -> int | None:
        """Return the number in a cell, if there is one."""
        cell = self.at(name, column_index)
        return cell.value if cell else None

    def column(self, table: str, prefix: str) -> int | None:
        """Return the index of the first column whose heading starts with a prefix."""
        headings = self.tables[table].columns[1:] if table in self.tables else ()
        return next((index for index, heading in enumerate(headings) if heading.startswith(prefix)), None)


def _check_sum(total: CellRef | None, *terms: CellRef | None) -> Iterator[FailedCheck]:
    """Yield a failure if a cell is not the sum of others; an unprinted row counts as zero."""
    parts = [term for term in terms if term]
    values = [part.sign * part.value for part in parts if part.value is not None]
    if total is None or total.value is None or not parts or len(values) < len(parts):
        return
    difference = total.value - sum(values)
    if abs(difference) <= _HALF_A_KRONA * (len(parts) + 1):
        return
    if len(parts) == 1:
        sign_note = ", med omvänt tecken," if parts[0].sign < 0 else ""
        other_text = f"”{parts[0].label}” ({parts[0].where}){sign_note} är"
    else:
        other_text = f"{_describe_terms(total, parts)} blir"
    text = (
        f"”{total.label}” ({total.where}) är {format_whole_kronor(total.value)}, men {other_text} "
        f"{format_whole_kronor(sum(values))}. Skillnaden är {format_whole_kronor(abs(difference))}."
    )
    key = f"ADD:{total.key}={parts[0].key}:{difference}"
    yield FailedCheck(key, "ADD", text, total.href or parts[0].href, stops=True)


def _describe_terms(total: CellRef, parts: Sequence[CellRef]) -> str:
    """Describe the terms of a sum in Swedish, naming a shared location only once."""
    locations = {part.where for part in parts}
    term_texts = [
        f"{'plus' if part.sign > 0 else 'minus'} ”{part.label}”"
        + ("" if part.where == total.where or len(locations) == 1 else f" ({part.where})")
        for part in parts
    ]
    shared_location = f" ({parts[0].where})" if len(locations) == 1 and total.where not in locations else ""
    return " ".join(term_texts).removeprefix("plus ") + shared_location


def _list_sum_definitions(table: Table) -> Sequence[tuple[str, ...]]:
    """Return (total key, *part keys) tuples; by default "total" sums all plain rows."""
    plain_keys = (row.key for row in table.rows if row.weight is RowWeight.PLAIN)
    return _SUMS.get(table.key.partition("-")[0]) or [("total", *plain_keys)]


def _check_table_sums(cells: Cells, table: Table) -> Iterator[FailedCheck]:
    for column_index, rows in product(range(len(table.columns) - 1), _list_sum_definitions(table)):
        yield from _check_sum(*(cells.at(f"{table.key}.{row}", column_index) for row in rows))


def has_known_sums(table: Table) -> bool:
    """Say whether rule ADD knows which rows of a table add up to which."""
    return table.key in _SUMS or any(row.key == "total" for row in table.rows)


def differs_when_rounded(table: Table, round_ore: Callable[[int], int]) -> bool:
    """Say whether rounding makes a printed sum differ from the printed amounts that it is made of."""
    for amounts in _iter_printed_sums(table):
        printed_sum, *terms = (round_ore(amount or 0) for amount in amounts)
        if None not in amounts and 0 < abs(printed_sum - sum(terms)) <= len(terms):
            return True
    return False


def _iter_printed_sums(table: Table) -> Iterator[Sequence[int | None]]:
    """Yield the öre of each sum that a reader can check, and then its terms: down, across and from last year."""
    ore = {row.key: [cell.value for cell in table.get_padded_cells(row)] for row in table.rows}
    for total_key, *part_keys in (rows for rows in _list_sum_definitions(table) if rows[0] in ore):
        yield from zip(ore[total_key], *(ore[key] for key in part_keys if key in ore), strict=True)
    if columns := _find_deviation_columns(Cells([table]), table):
        deviation, added, subtracted = columns
        yield from ((amounts[added], amounts[deviation], amounts[subtracted]) for amounts in ore.values())
    if table.key == "operating":
        *closing_equity, opening_equity = ore["equity"]
        yield from zip(closing_equity, ore["result"], repeat(opening_equity))


def add_rounding_note(table: Table) -> Table:
    """Add a rounding note to a table if its rounded amounts do not add up to its sums."""
    if differs_when_rounded(table, whole_kronor):
        return replace(table, remark=f"{table.remark} {ROUNDING_NOTE}".strip())
    return table


def _find_deviation_columns(cells: Cells, table: Table) -> tuple[int, int, int] | None:
    """Return the indexes of a deviation column, and of the columns that it adds and subtracts."""
    deviation_column, budget_column = (
        cells.column(table.key, budget_comparison.DEVIATION),
        cells.column(table.key, "Budget"),
    )
    if deviation_column is None or budget_column is None:
        return None
    outcome_column = cells.column(table.key, "Prognos") or 0
    if table.key == "costs":
        return deviation_column, budget_column, outcome_column
    return deviation_column, outcome_column, budget_column


def _check_deviations(cells: Cells, table: Table) -> Iterator[FailedCheck]:
    """Check that a deviation column is the gap between budget and outcome or forecast."""
    if (columns := _find_deviation_columns(cells, table)) is None:
        return
    deviation_column, added_column, subtracted_column = columns
    for name in (f"{table.key}.{row.key}" for row in table.rows):
        yield from _check_sum(
            cells.at(name, deviation_column), cells.at(name, added_column), cells.at(f"-{name}", subtracted_column)
        )


def _list_contribution_cells(cells: Cells, table: str, column_index: int) -> list[CellRef | None]:
    """Return a table's member contribution cells; a budget's row keys may have a suffix."""
    rows = cells.tables[table].rows if table in cells.tables else ()
    row_keys = (row.key for row in rows if any(map(is_contribution, (row.key, row.key.split("-")[0]))))
    return [cells.at(f"{table}.{key}", column_index) for key in row_keys]


def _check_across_tables(cells: Cells) -> Iterator[FailedCheck]:
    """Check that amounts printed in several tables or notes agree, for both years."""
    cell_at = cells.at
    for column_index in (0, LAST_YEAR):
        for first_name, other_name in _EQUAL_CELLS:
            yield from _check_sum(cell_at(first_name, column_index), cell_at(other_name, column_index))
        yield from _check_sum(
            cell_at("operating.fees", column_index), *_list_contribution_cells(cells, "note_1", column_index)
        )
    yield from _check_across_notes(cells)
    yield from _check_sum(cell_at("contributions.total", 1), *_list_contribution_cells(cells, "budget", 0))
    if budget_column := cells.column("operating", "Budget"):
        yield from _check_sum(cell_at("operating.initiatives", budget_column), cell_at("-costs.total", budget_column))
    yield from _check_sum(cell_at("cash_flow.opening"), cell_at("balance_sheet.cash", LAST_YEAR))
    yield from _check_sum(cell_at("note_5.opening"), cell_at("balance_sheet.equity", LAST_YEAR))
    for row, earlier, later in (("receivables", 0, LAST_YEAR), ("liabilities", LAST_YEAR, 0)):
        name = f"balance_sheet.{row}"
        yield from _check_sum(cell_at(f"cash_flow.{row}_change"), cell_at(name, later), cell_at(f"-{name}", earlier))


def _check_across_notes(cells: Cells) -> Iterator[FailedCheck]:
    cell_at = cells.at
    for column_index in (0, LAST_YEAR):
        audit = (cell_at(f"note_2.{line}", column_index) for line in ("audit", "financial_audit"))
        yield from _check_sum(cell_at("note_audit.total", column_index), *audit)
        yield from _check_sum(
            cell_at("balance_requirement.unrealised", column_index),
            cell_at("-note_fin_income.unrealised_gains", column_index),
            cell_at("note_fin_cost.unrealised_losses", column_index),
        )
    for row in _MOVEMENT_SECTIONS:
        yield from _check_sum(cell_at(f"note_{row}.opening"), cell_at(f"balance_sheet.{row}", LAST_YEAR))
    if not cells.value("note_fixed_assets.unsplit", LAST_YEAR):
        for name in ("note_fixed_assets.acquisition", "note_fixed_assets.accumulated"):
            yield from _check_sum(cell_at(f"{name}_opening"), cell_at(name, LAST_YEAR))


def _check_solidity(cells: Cells) -> Iterator[FailedCheck]:
    """Check the stated solidity against the balance sheet, within one percentage point."""
    for column_index in (0, LAST_YEAR):
        stated, assets = (cells.at("overview.solidity", column_index), cells.at("balance_sheet.assets", column_index))
        equity = cells.value("balance_sheet.equity", column_index)
        if not (stated and assets and assets.value) or stated.value is None or equity is None:
            continue
        computed = compute_percent(equity, assets.value)
        if (difference := abs(stated.value - computed)) > 1:
            text = (
                f"”{stated.label}” ({stated.where}) är {format_count(stated.value)}{NBSP}%, men eget "
                f"kapital är {format_count(computed)}{NBSP}% av ”{assets.label}” ({assets.where}). "
                f"Skillnaden är {difference} procentenheter."
            )
            yield FailedCheck(f"ADD:{stated.key}:{difference}", "ADD", text, stops=True)


def _check_entered_equity(cells: Cells, href: str) -> Iterator[FailedCheck]:
    """Warn where hand-entered equity in the overview does not follow from the year before."""
    width = len(cells.tables["overview"].columns) - 1 if "overview" in cells.tables else 0
    for column_index in range(width - 1):
        equity, earlier = (cells.at("overview.equity", index) for index in (column_index, column_index + 1))
        if earlier and not earlier.href:  # no accounts are behind it
            for fault in _check_sum(equity, earlier, cells.at("overview.result", column_index)):
                yield replace(fault, href=href, stops=False)


def check_sums(tables: Iterable[Table]) -> list[FailedCheck]:
    """Check that totals equal their parts and that tables agree with each other (rule ADD).

    Half a krona per term is tolerated as rounding.
    """
    cells = Cells(tables)
    table_failures = [
        fault
        for table in cells.tables.values()
        for fault in (*_check_table_sums(cells, table), *_check_deviations(cells, table))
    ]
    entered_year_failures = _check_entered_equity(cells, "/bokforing/nyckeltal")
    return [*table_failures, *_check_across_tables(cells), *_check_solidity(cells), *entered_year_failures]


def _iter_independent_rows(cells: Cells) -> Iterator[str]:
    """Yield the rows not derived from others, so that a change is reported only once."""
    derived_keys = {"result", "equity_brought", "direct", "tangible", "obligations", *_NOTES_BY_ROW}
    for key, table in cells.tables.items():
        if key in {"income_statement", "balance_sheet", "balance_requirement", *_NOTES_BY_ROW.values()}:
            for row in table.rows:
                if row.weight is RowWeight.PLAIN and row.key not in derived_keys:
                    yield f"{key}.{row.key}"


def check_against_signed(tables: Iterable[Table], signed_tables: Iterable[Table], year: int) -> Iterator[FailedCheck]:
    """Yield a failure where last year's column differs from the signed report (rule LAST)."""
    signed_cells = Cells(signed_tables)
    current_cells = Cells(earlier_form.restate(tables, signed_cells.tables.values()))
    if not signed_cells.tables or current_cells.value("income_statement.result", LAST_YEAR) is None:
        return
    for name in dict.fromkeys(
        [*_OUTCOME_CELLS, *_iter_independent_rows(current_cells), *_iter_independent_rows(signed_cells)]
    ):
        if name.partition(".")[0] not in signed_cells.tables:  # signed before that table was computed
            continue
        current_cell, signed_cell = current_cells.at(name, LAST_YEAR), signed_cells.at(name)
        ore, signed_ore = current_cells.value(name, LAST_YEAR) or 0, signed_cells.value(name) or 0
        cell = current_cell or signed_cell
        is_known = current_cell is None or current_cell.value is not None
        if cell and is_known and abs(ore - signed_ore) > 2 * _HALF_A_KRONA:
            text = (
                f"”{cell.label}” ({cell.where}) är nu {format_whole_kronor(ore)}, men i den undertecknade "
                f"årsredovisningen för {year - 1} står {format_whole_kronor(signed_ore)}. "
                f"Skillnaden är {format_whole_kronor(abs(ore - signed_ore))}."
            )
            yield FailedCheck(f"LAST:{name}:{ore - signed_ore}", "LAST", text, cell.href)


def describe_changed_key_amounts(frozen: Iterable[Table], today: Iterable[Table]) -> Iterator[str]:
    """Yield a sentence for each key amount that differs from a frozen document's."""
    frozen_cells, current_cells = Cells(frozen), Cells(today)
    for name in _KEY_CELLS:
        frozen_cell, ore = frozen_cells.at(name), current_cells.value(name)
        if frozen_cell and frozen_cell.value is not None and ore is not None:
            then, now = format_whole_kronor(frozen_cell.value), format_whole_kronor(ore)
            if then != now:
                yield f"{frozen_cell.label}: {then} i dokumentet, {now} i dag."


def check_frozen_is_current(frozen: Frozen, tables: Sequence[Table]) -> Iterator[FailedCheck]:
    """Yield a warning when books or budget have been changed after a document was frozen."""
    tables = earlier_form.restate(tables, frozen.tables)
    shared_keys = {table.key for table in frozen.tables} & {table.key for table in tables}
    frozen_tables, current_tables = (
        [table for table in table_set if table.key in shared_keys] for table_set in (frozen.tables, tables)
    )
    if captions := snapshots.list_changed_tables(frozen_tables, current_tables):
        text = (
            f"Dagens siffror är inte desamma som i {frozen.title.lower()}. Det gäller {'; '.join(captions)}. "
            f"{' '.join(describe_changed_key_amounts(frozen_tables, current_tables))}"
        )
        yield FailedCheck(OUTDATED_CHECK_KEY, "LAST", text.strip(), frozen.path)


def build_missing_books_warning(frozen: Frozen) -> FailedCheck:
    """Return the warning for a frozen årsredovisning whose year is no longer booked to its end."""
    text = f"{frozen.title} bygger på bokföring för hela året, men någon sådan används inte längre."
    return FailedCheck(OUTDATED_CHECK_KEY, "LAST", text, frozen.path)


def check_initiatives_booked(reconciliation: Reconciliation) -> Iterator[FailedCheck]:
    """Yield a failure where an initiative's booked cost differs from used or paid (PAID)."""
    year, rows = reconciliation.books.year, reconciliation.comparisons
    expected = sum(row.expected or 0 for row in rows)
    if expected and not any(row.booked for row in rows if row.activity.is_funded):
        text = (
            f"Insatserna har förbrukat eller fått {format_whole_kronor(expected)} för {year}, men inget är "
            "bokfört på någon av dem. Det kan därför inte stämmas av."
        )
        yield FailedCheck(f"PAID:all:{expected}", "PAID", text, f"/bokforing/{year}")
        return
    for row in rows:
        if row.difference:
            initiative_id = row.activity.initiative_id
            text = (
                f"{reconciliation.labels[row.activity]}: {format_whole_kronor(row.booked or 0)} är bokfört, men "
                f"{format_whole_kronor(row.expected or 0)} är {row.basis} för {year}. Skillnaden är "
                f"{format_whole_kronor(abs(row.difference))}."
            )
            href = f"/insatser/{initiative_id}/pengar" if row.cost is None else f"/aret/{year}/upplupet"
            yield FailedCheck(f"PAID:{initiative_id}:{row.difference}", "PAID", text, href)


def check_contributions_booked(booked: BookOutcome, shares: Iterable[MemberShare]) -> Iterator[FailedCheck]:
    """Yield a failure where a booked contribution differs from the decided one (rule PAID)."""
    ore, href = booked.lines, f"/bidrag/{booked.year}"
    comparisons = [(share.line, share.name, share.decided, ore.get(share.line, 0)) for share in shares]
    if comparisons and ore.get(LUMP_SUM_LINE):  # the books do not say who paid
        booked_ore = sum(value for line, value in ore.items() if is_contribution(line))
        comparisons = [(LUMP_SUM_LINE, "medlemmarna", sum(share_ore for _, _, share_ore, _ in comparisons), booked_ore)]
    for line, name, decided_ore, booked_ore in comparisons:
        if decided_ore and abs(booked_ore - decided_ore) > 2 * _HALF_A_KRONA:
            text = (
                f"Bidrag från {name}: {format_whole_kronor(booked_ore)} är bokfört, men "
                f"{format_whole_kronor(decided_ore)} är beslutat för {booked.year}. Skillnaden är "
                f"{format_whole_kronor(abs(booked_ore - decided_ore))}."
            )
            yield FailedCheck(f"PAID:{line}:{booked_ore - decided_ore}", "PAID", text, href)


def check_unallocated_costs(tables: Iterable[Table], year: int) -> Iterator[FailedCheck]:
    """Warn if some costs are on no initiative while a budgeted initiative has none booked."""
    cells = Cells(tables)
    unallocated_ore, budget_column = cells.value("costs.unnamed"), cells.column("costs", "Budget")
    if not (unallocated_ore and budget_column):
        return
    rows = (row for row in cells.tables["costs"].rows if row.key != "unnamed")
    if unbooked_labels := [row.label for row in rows if row.cells[budget_column].value and not row.cells[0].value]:
        text = (
            f"{format_whole_kronor(unallocated_ore)} av kostnaderna för insatser är inte "
            "bokfört på någon insats, och på "
            f"{join_words(unbooked_labels)} är ingenting bokfört. Kostnad per insats kan därför ge fel bild."
        )
        yield FailedCheck(f"PAID:unnamed:{unallocated_ore}", "PAID", text, f"/bokforing/{year}")


def report_opening_gaps(year: int, gaps: Iterable[OpeningGap]) -> Iterator[FailedCheck]:
    """Yield a warning per account that opens differently than it closed (rule BOOKS)."""
    for gap in gaps:
        key = f"BOOKS:{gap.account or gap.name}:{gap.opened - gap.closed}"
        yield FailedCheck(key, "BOOKS", gap.words, f"/bokforing/{year}")


def check_calendar_year(booked: BookOutcome) -> Iterator[FailedCheck]:
    """Yield a failure if the financial year is shortened or extended (rule BOOKS)."""
    if text := describe_odd_start(booked.starts_on, booked.ends_on):
        key, href = f"BOOKS:start:{booked.starts_on}", f"/bokforing/{booked.year}"
        yield FailedCheck(key, "BOOKS", text, href, stops=True)


def _iter_signed_amounts(booked: BookOutcome) -> Iterator[tuple[str, str, str, int]]:
    """Yield (key, name, line or section, öre) for each amount that is positive in sound books."""
    for section in (StatementSection.FIN_INCOME, StatementSection.FIN_COST):
        yield section, SECTION_LABELS[section], section, booked.total(section)
    balance_posts = [post for post in booked.posts if post.line.section in (*lines.ASSETS, *lines.DEBTS)]
    for line in dict.fromkeys(post.line for post in balance_posts):
        slug = lines.line_url_slug(line.key)
        ore = booked.lines[line.key] * (-1 if line.key == lines.ACCUMULATED else 1)
        yield line.key, line.name, slug, ore
        if ore >= 0 and line.key in {lines.VAT, lines.TAXES}:  # the other taxes may hide a VAT account
            balances = sum_by_key((post.account_label, post.ore) for post in balance_posts if post.line == line)
            yield from ((account, f"Konto {account}", slug, balance) for account, balance in balances.items())


def check_signs(booked: BookOutcome) -> Iterator[FailedCheck]:
    """Yield a warning for each asset, debt or financial item with the wrong sign (rule PLACE).

    Lag (2018:597) 4 kap. 4 § forbids setting one off against its opposite.
    """
    for key, name, slug, ore in _iter_signed_amounts(booked):
        if ore < -_HALF_A_KRONA:
            text = (
                f"”{name}” har omvänt tecken den {format_day(booked.ends_on)}, med {format_whole_kronor(-ore)}. "
                "Kontrollera att kontona är kopplade till rätt rad."
            )
            href = f"/bokforing/{booked.year}/rader/{slug}" + ("" if booked.whole_year else f"?till={booked.ends_on}")
            yield FailedCheck(f"PLACE:{key}:{ore}", "PLACE", text, href)


def check_fixed_assets_split(booked: BookOutcome) -> Iterator[FailedCheck]:
    """Yield a warning if fixed assets are on the line that does not tell their kind (rule PLACE)."""
    if ore := booked.lines.get(StatementSection.FIXED_ASSETS):
        text = (
            f"Anläggningstillgångar för {format_whole_kronor(ore)} är inte uppdelade på immateriella, "
            "materiella och finansiella. Koppla kontona till de raderna."
        )
        href = f"/bokforing/{booked.year}/rader/{lines.line_url_slug(StatementSection.FIXED_ASSETS)}"
        yield FailedCheck(f"PLACE:unsplit:{ore}", "PLACE", text, href)


def build_pending_file_check(accounts: Sequence[str], href: str) -> FailedCheck:
    """Report that a newer file is not in use, listing its unplaced accounts (rule PLACE)."""
    text = "En nyare bokföringsfil är inläst men används inte, så tabellerna visar den förra."
    if accounts:
        listed_accounts = [*accounts[:5], f"{len(accounts) - 5} till"] if accounts[6:] else accounts
        text += f" Det här har saldo men ingen rad: {join_words(listed_accounts)}."
    return FailedCheck(f"PLACE:{href}", "PLACE", text, href, stops=bool(accounts))


def build_placement_warning(book_name: str, href: str, suggestions: Sequence[PlacementSuggestion]) -> FailedCheck:
    """Return a warning about accounts that a newer line may suit better (rule PLACE)."""
    text = f"Se över kontonas koppling i {book_name}. {' '.join(suggestion.words for suggestion in suggestions)}"
    key = f"PLACE:{href}:{','.join(suggestion.account for suggestion in suggestions)}"
    return FailedCheck(key, "PLACE", text, href)


def check_equity_limit(tables: Iterable[Table], limit: int) -> Iterator[FailedCheck]:
    """Yield a warning when equity is over ``limit`` per cent of the contributions (rule EQ)."""
    cells = Cells(tables)
    equity, fees = cells.at("balance_sheet.equity"), cells.at("operating.fees")
    if not (equity and fees and equity.value and fees.value and fees.value > 0):
        return
    if (excess := equity.value - compute_equity_limit(fees.value, limit)) > _HALF_A_KRONA:
        text = (
            f"”{equity.label}” ({equity.where}) är {format_whole_kronor(equity.value)}, eller "
            f"{compute_percent(equity.value, fees.value)}{NBSP}% av ”{fees.label}” ({fees.where}), "
            f"{format_whole_kronor(fees.value)}. Det är {format_whole_kronor(excess)} över förbundets gräns på "
            f"{limit}{NBSP}%."
        )
        yield FailedCheck(f"EQ:{excess}", "EQ", text, equity.href)
