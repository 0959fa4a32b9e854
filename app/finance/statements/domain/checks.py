"""The "Stämmer det?" checks. They read table cells, so every printed figure is tested."""

from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from dataclasses import replace
from itertools import product
from typing import NamedTuple

from app.finance.books.domain.charts import BetterPlace
from app.finance.books.domain.checks import OpeningGap, describe_odd_start
from app.finance.books.domain.lines import SECTION_WORDS, StatementSection
from app.finance.books.domain.outcome import BookOutcome, rounded, whole_kronor
from app.finance.budget.domain.plan import LUMP, is_contribution
from app.finance.budget.domain.sharing import MemberShare
from app.finance.ledger.domain.year_end import Reconciliation
from app.finance.statements.domain import FailedCheck, Frozen, operations
from app.funding.figures.domain import snapshots
from app.funding.figures.domain.display import compute_percent, format_count
from app.funding.figures.domain.exhibits import RowWeight, Table
from app.kernel.core.money import NBSP
from app.kernel.text.swedish import join_words

_HALF_A_KRONA = 50
OVERTAKEN = "LAST:frozen"
ROUNDED = "Beloppen är avrundade från ören, så en summa kan skilja någon krona från sina delar."
LAST_YEAR = -1  # last year's column index, except in the overview

_MOVING = ("placements", "provisions", "long_debt")  # whose notes go from opening to closing
# The notes that rule LAST compares line by line, by the row of the statement that they explain.
_BY_LINE = {"income": "note_1", "cost": "note_2", "receivables": "note_3", "liabilities": "note_4"}

# Each total with its parts. The tables that are not named end in the sum of their rows.
_SUMS: Mapping[str, Sequence[tuple[str, ...]]] = {
    "overview": [("result", "income", "cost", "financial")],
    "operating": [
        ("net_cost", "initiatives", "administration", "other_income"),
        ("result", "net_cost", "fees", "financial"),
    ],
    "investments": [("closing", "opening", "invested", "depreciation")],
    "income_statement": [
        ("operating_result", "income", "cost", "depreciation"),
        ("after_fin", "operating_result", "fin_income", "fin_cost"),
        ("result", "after_fin", "extraordinary"),
    ],
    "balance_sheet": [
        ("current_assets", "receivables", "placements", "cash"),
        ("assets", "fixed_assets", "current_assets"),
        ("equity", "equity_brought", "result"),
        ("equity_and_liabilities", "equity", "provisions", "long_debt", "liabilities"),
        ("assets", "equity_and_liabilities"),
    ],
    "cash_flow": [
        ("before_working_capital", "result", "non_cash"),
        ("operating", "before_working_capital", "receivables_change", "liabilities_change"),
        ("change", "operating", "investing", "financing", "direct"),
        ("closing", "opening", "change"),
        ("investing", "equipment", "securities"),
    ],
    "note_fixed_assets": [
        ("acquisition", "acquisition_opening", "purchases"),
        ("accumulated", "accumulated_opening", "depreciation", "disposals"),
        ("total", "acquisition", "accumulated", "unsplit", "financial_assets"),
    ],
    **{
        f"note_{section}": [("total", "opening", "change", "purchases", "revaluation")]
        for section in _MOVING
    },
}
_OUTCOME = ("income_statement.result", "balance_sheet.equity")
_CHIEF = (
    *(f"income_statement.{row}" for row in ("income", "cost", "result")),
    *(f"balance_sheet.{row}" for row in ("assets", "equity")),
)
# One thing in two tables; a minus where one of them prints it with the other sign.
_SAME = (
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
    ("balance_sheet.equity", "overview.equity"),
    ("balance_sheet.equity", "operating.equity"),
    ("balance_sheet.cash", "operating.cash"),
    ("balance_sheet.cash", "cash_flow.closing"),
    ("operating.initiatives", "-costs.total"),
    ("income_statement.result", "balance_requirement.result"),
    ("income_statement.depreciation", "-note_depreciation.total"),
    ("income_statement.depreciation", "note_fixed_assets.depreciation"),
    ("income_statement.depreciation", "-note_non_cash.depreciation"),
    ("income_statement.fin_income", "note_fin_income.total"),
    ("income_statement.fin_cost", "-note_fin_cost.total"),
    ("income_statement.extraordinary", "note_extraordinary.total"),
    *((f"balance_sheet.{row}", f"note_{row}.total") for row in ("fixed_assets", *_MOVING)),
    ("cash_flow.non_cash", "note_non_cash.total"),
    ("cash_flow.financing", "note_long_debt.change"),
    ("note_non_cash.provisions", "note_provisions.change"),
)


class Spot(NamedTuple):
    """One cell as a term of a sum; ``value`` is None where the table does not know it."""

    table: Table
    row: str
    label: str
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
        self.tables = {one.key: one for one in tables}
        self._rows = {
            f"{key}.{row.key}": (one, row) for key, one in self.tables.items() for row in one.rows
        }

    def at(self, name: str, place: int = 0) -> Spot | None:
        """Return a cell, or None if its row or column is not printed."""
        sign = -1 if name[0] == "-" else 1
        if (found := self._rows.get(name.removeprefix("-"))) is None:
            return None
        table, row = found
        if place == LAST_YEAR:
            place = 1 if table.key == "overview" else len(row.cells) - 1
        if not 0 <= place < len(row.cells):
            return None
        cell = row.cells[place]
        return Spot(table, row.key, row.label, place, cell.value, cell.href, sign)

    def value(self, name: str, place: int = 0) -> int | None:
        """Return the number in a cell, if there is one."""
        spot = self.at(name, place)
        return spot.value if spot else None

    def column(self, table: str, word: str) -> int | None:
        """Return the index of the first column whose heading starts with a prefix."""
        headings = self.tables[table].columns[1:] if table in self.tables else ()
        return next((at for at, one in enumerate(headings) if one.startswith(word)), None)


def _compared(whole: Spot | None, *terms: Spot | None) -> Iterator[FailedCheck]:
    """Yield a failure if a cell is not the sum of others; an unprinted row counts as zero."""
    parts = [one for one in terms if one]
    values = [one.sign * one.value for one in parts if one.value is not None]
    if whole is None or whole.value is None or not parts or len(values) < len(parts):
        return
    difference = whole.value - sum(values)
    if abs(difference) <= _HALF_A_KRONA * (len(parts) + 1):
        return
    if len(parts) == 1:
        turned = ", med omvänt tecken," if parts[0].sign < 0 else ""
        other = f"”{parts[0].label}” ({parts[0].where}){turned} är"
    else:
        other = f"{_terms(whole, parts)} blir"
    text = (
        f"”{whole.label}” ({whole.where}) är {rounded(whole.value)}, men {other} "
        f"{rounded(sum(values))}. Skillnaden är {rounded(abs(difference))}."
    )
    key = f"ADD:{whole.key}={parts[0].key}:{difference}"
    yield FailedCheck(key, "ADD", text, whole.href or parts[0].href, stops=True)


def _terms(whole: Spot, parts: Sequence[Spot]) -> str:
    """Describe the terms of a sum in Swedish, naming a shared location only once."""
    places = {one.where for one in parts}
    words = [
        f"{'plus' if one.sign > 0 else 'minus'} ”{one.label}”"
        + ("" if one.where == whole.where or len(places) == 1 else f" ({one.where})")
        for one in parts
    ]
    together = f" ({parts[0].where})" if len(places) == 1 and whole.where not in places else ""
    return " ".join(words).removeprefix("plus ") + together


def _totals(table: Table) -> Sequence[tuple[str, ...]]:
    plain = (row.key for row in table.rows if row.weight is RowWeight.PLAIN)
    return _SUMS.get(table.key) or [("total", *plain)]


def _sums(cells: Cells, table: Table) -> Iterator[FailedCheck]:
    for place, rows in product(range(len(table.columns) - 1), _totals(table)):
        yield from _compared(*(cells.at(f"{table.key}.{row}", place) for row in rows))


def knows_sums(table: Table) -> bool:
    """Say whether rule ADD knows which rows of a table add up to which."""
    return table.key in _SUMS or any(row.key == "total" for row in table.rows)


def differs_when_rounded(table: Table, round_ore: Callable[[int], int]) -> bool:
    """Say whether rounding makes a printed sum differ from the printed amounts above it."""
    ore = {row.key: [cell.value for cell in table.get_padded_cells(row)] for row in table.rows}
    for whole, *parts in (rows for rows in _totals(table) if rows[0] in ore):
        for column in zip(ore[whole], *(ore[key] for key in parts if key in ore), strict=True):
            printed_sum, *terms = (round_ore(amount or 0) for amount in column)
            if None not in column and 0 < abs(printed_sum - sum(terms)) <= len(terms):
                return True
    return False


def with_rounding(table: Table) -> Table:
    """Add a rounding note to a table if its rounded amounts do not add up to its sums."""
    if differs_when_rounded(table, whole_kronor):
        return replace(table, remark=f"{table.remark} {ROUNDED}".strip())
    return table


def _deviations(cells: Cells, table: Table) -> Iterator[FailedCheck]:
    place, budget = cells.column(table.key, operations.DEVIATION), cells.column(table.key, "Budget")
    if place is None or budget is None:
        return
    outcome = cells.column(table.key, "Prognos") or 0
    more, less = (budget, outcome) if table.key == "costs" else (outcome, budget)
    for name in (f"{table.key}.{row.key}" for row in table.rows):
        yield from _compared(
            cells.at(name, place), cells.at(name, more), cells.at(f"-{name}", less)
        )


def _fees(cells: Cells, table: str, place: int) -> list[Spot | None]:
    """Return a table's member contribution cells; a budget's row keys may have a suffix."""
    rows = cells.tables[table].rows if table in cells.tables else ()
    own = (row.key for row in rows if any(map(is_contribution, (row.key, row.key.split("-")[0]))))
    return [cells.at(f"{table}.{key}", place) for key in own]


def _between(cells: Cells) -> Iterator[FailedCheck]:
    at = cells.at
    for place in (0, LAST_YEAR):
        for one, other in _SAME:
            yield from _compared(at(one, place), at(other, place))
        yield from _compared(at("operating.fees", place), *_fees(cells, "note_1", place))
    yield from _between_notes(cells)
    yield from _compared(at("contributions.total", 1), *_fees(cells, "budget", 0))
    if budget := cells.column("operating", "Budget"):
        yield from _compared(at("operating.initiatives", budget), at("-costs.total", budget))
    yield from _compared(at("cash_flow.opening"), at("balance_sheet.cash", LAST_YEAR))
    yield from _compared(at("note_5.opening"), at("balance_sheet.equity", LAST_YEAR))
    for row, earlier, later in (("receivables", 0, LAST_YEAR), ("liabilities", LAST_YEAR, 0)):
        name = f"balance_sheet.{row}"
        yield from _compared(
            at(f"cash_flow.{row}_change"), at(name, later), at(f"-{name}", earlier)
        )


def _between_notes(cells: Cells) -> Iterator[FailedCheck]:
    at = cells.at
    for place in (0, LAST_YEAR):
        audit = (at(f"note_2.{line}", place) for line in ("audit", "financial_audit"))
        yield from _compared(at("note_audit.total", place), *audit)
        yield from _compared(
            at("balance_requirement.unrealised", place),
            at("-note_fin_income.unrealised_gains", place),
            at("note_fin_cost.unrealised_losses", place),
        )
    for row in _MOVING:
        yield from _compared(at(f"note_{row}.opening"), at(f"balance_sheet.{row}", LAST_YEAR))
    if not cells.value("note_fixed_assets.unsplit", LAST_YEAR):
        for name in ("note_fixed_assets.acquisition", "note_fixed_assets.accumulated"):
            yield from _compared(at(f"{name}_opening"), at(name, LAST_YEAR))


def _solidity(cells: Cells) -> Iterator[FailedCheck]:
    for place in (0, LAST_YEAR):
        said, assets = cells.at("overview.solidity", place), cells.at("balance_sheet.assets", place)
        equity = cells.value("balance_sheet.equity", place)
        if not (said and assets and assets.value) or said.value is None or equity is None:
            continue
        counted = compute_percent(equity, assets.value)
        if (difference := abs(said.value - counted)) > 1:
            text = (
                f"”{said.label}” ({said.where}) är {format_count(said.value)}{NBSP}%, men eget "
                f"kapital är {format_count(counted)}{NBSP}% av ”{assets.label}” ({assets.where}). "
                f"Skillnaden är {difference} procentenheter."
            )
            yield FailedCheck(f"ADD:{said.key}:{difference}", "ADD", text, stops=True)


def _typed_years(cells: Cells, href: str) -> Iterator[FailedCheck]:
    """Warn where hand-entered equity in the overview does not follow from the year before."""
    width = len(cells.tables["overview"].columns) - 1 if "overview" in cells.tables else 0
    for place in range(width - 1):
        equity, earlier = (cells.at("overview.equity", at) for at in (place, place + 1))
        if earlier and not earlier.href:  # no accounts are behind it
            for fault in _compared(equity, earlier, cells.at("overview.result", place)):
                yield replace(fault, href=href, stops=False)


def added(tables: Iterable[Table]) -> list[FailedCheck]:
    """Check that totals equal their parts and that tables agree with each other (rule ADD).

    Half a krona per term is tolerated as rounding.
    """
    cells = Cells(tables)
    within = [
        fault
        for table in cells.tables.values()
        for fault in (*_sums(cells, table), *_deviations(cells, table))
    ]
    typed = _typed_years(cells, "/bokforing/nyckeltal")
    return [*within, *_between(cells), *_solidity(cells), *typed]


def _own_rows(cells: Cells) -> Iterator[str]:
    """Yield the rows not derived from others, so that a change is reported only once."""
    follow = {"result", "equity_brought", *_BY_LINE}
    for key, table in cells.tables.items():
        if key in {"income_statement", "balance_sheet", "balance_requirement", *_BY_LINE.values()}:
            for row in table.rows:
                if row.weight is RowWeight.PLAIN and row.key not in follow:
                    yield f"{key}.{row.key}"


def changed(tables: Iterable[Table], signed: Iterable[Table], year: int) -> Iterator[FailedCheck]:
    """Yield a failure where last year's column differs from the signed report (rule LAST)."""
    now, then = Cells(tables), Cells(signed)
    if not then.tables or now.value("income_statement.result", LAST_YEAR) is None:
        return
    for name in dict.fromkeys([*_OUTCOME, *_own_rows(now), *_own_rows(then)]):
        if name.partition(".")[0] not in then.tables:  # signed before that table was computed
            continue
        here, there = now.at(name, LAST_YEAR), then.at(name)
        ore, was = now.value(name, LAST_YEAR) or 0, then.value(name) or 0
        spot = here or there
        if spot and (here is None or here.value is not None) and abs(ore - was) > 2 * _HALF_A_KRONA:
            text = (
                f"”{spot.label}” ({spot.where}) är nu {rounded(ore)}, men i den undertecknade "
                f"årsredovisningen för {year - 1} står {rounded(was)}. "
                f"Skillnaden är {rounded(abs(ore - was))}."
            )
            yield FailedCheck(f"LAST:{name}:{ore - was}", "LAST", text, spot.href)


def moved(frozen: Iterable[Table], today: Iterable[Table]) -> Iterator[str]:
    """Yield a sentence for each key amount that differs from a frozen document's."""
    then, now = Cells(frozen), Cells(today)
    for name in _CHIEF:
        was, ore = then.at(name), now.value(name)
        if was and was.value is not None and ore is not None and rounded(ore) != rounded(was.value):
            yield f"{was.label}: {rounded(was.value)} i dokumentet, {rounded(ore)} i dag."


def overtaken(frozen: Frozen, tables: Sequence[Table]) -> Iterator[FailedCheck]:
    """Yield a warning when books or budget have been changed after a document was frozen."""
    both = {one.key for one in frozen.tables} & {one.key for one in tables}
    then, now = ([one for one in every if one.key in both] for every in (frozen.tables, tables))
    if captions := snapshots.list_changed_tables(then, now):
        text = (
            f"Dagens siffror är inte desamma som i {frozen.title.lower()}. Det gäller "
            f"{'; '.join(captions)}. {' '.join(moved(then, now))}"
        )
        yield FailedCheck(OVERTAKEN, "LAST", text.strip(), frozen.path)


def drop_newer_tables(today: Iterable[Table], frozen: Iterable[Table]) -> list[Table]:
    """Drop from today's tables the newer kinds of table that a frozen document lacks.

    It may have been frozen before they were computed. Had the books changed, so would its
    statements.
    """
    keys = {table.key for table in frozen}
    return [
        table
        for table in today
        if table.key in keys
        or not table.key.startswith(("note_", "balance_requirement", "projects"))
    ]


def without_books(frozen: Frozen) -> FailedCheck:
    """Return the warning for a frozen årsredovisning whose year is no longer booked to its end."""
    text = f"{frozen.title} bygger på bokföring för hela året, men någon sådan används inte längre."
    return FailedCheck(OVERTAKEN, "LAST", text, frozen.path)


def unbooked(compared: Reconciliation) -> Iterator[FailedCheck]:
    """Yield a failure where an initiative's booked cost differs from used or paid (PAID)."""
    year, rows = compared.books.year, compared.comparisons
    expected = sum(row.expected or 0 for row in rows)
    if expected and not any(row.booked for row in rows if row.activity.is_funded):
        text = (
            f"Insatserna har förbrukat eller fått {rounded(expected)} för {year}, men inget är "
            "bokfört på någon av dem. Det kan därför inte stämmas av."
        )
        yield FailedCheck(f"PAID:all:{expected}", "PAID", text, f"/bokforing/{year}")
        return
    for row in rows:
        if row.difference:
            initiative_id = row.activity.initiative_id
            text = (
                f"{compared.labels[row.activity]}: {rounded(row.booked or 0)} är bokfört, men "
                f"{rounded(row.expected or 0)} är {row.basis} för {year}. Skillnaden är "
                f"{rounded(abs(row.difference))}."
            )
            href = (
                f"/insatser/{initiative_id}/pengar"
                if row.cost is None
                else f"/aret/{year}/upplupet"
            )
            yield FailedCheck(f"PAID:{initiative_id}:{row.difference}", "PAID", text, href)


def unreceived(booked: BookOutcome, decided: Iterable[MemberShare]) -> Iterator[FailedCheck]:
    """Yield a failure where a booked contribution differs from the decided one (rule PAID)."""
    ore, href = booked.lines, f"/bidrag/{booked.year}"
    every = [(one.line, one.name, one.decided, ore.get(one.line, 0)) for one in decided]
    if every and ore.get(LUMP):  # the books do not say who paid
        paid = sum(value for line, value in ore.items() if is_contribution(line))
        every = [(LUMP, "medlemmarna", sum(one for _, _, one, _ in every), paid)]
    for line, name, wanted, paid in every:
        if wanted and abs(paid - wanted) > 2 * _HALF_A_KRONA:
            text = (
                f"Bidrag från {name}: {rounded(paid)} är bokfört, men {rounded(wanted)} är "
                f"beslutat för {booked.year}. Skillnaden är {rounded(abs(paid - wanted))}."
            )
            yield FailedCheck(f"PAID:{line}:{paid - wanted}", "PAID", text, href)


def unsplit(tables: Iterable[Table], year: int) -> Iterator[FailedCheck]:
    """Warn if some costs are on no initiative while a budgeted initiative has none booked."""
    cells = Cells(tables)
    rest, budget = cells.value("costs.unnamed"), cells.column("costs", "Budget")
    if not (rest and budget):
        return
    rows = (row for row in cells.tables["costs"].rows if row.key != "unnamed")
    if bare := [row.label for row in rows if row.cells[budget].value and not row.cells[0].value]:
        text = (
            f"{rounded(rest)} av kostnaderna för insatser är inte bokfört på någon insats, och på "
            f"{join_words(bare)} är ingenting bokfört. Kostnad per insats kan därför ge fel bild."
        )
        yield FailedCheck(f"PAID:unnamed:{rest}", "PAID", text, f"/bokforing/{year}")


def broken(year: int, breaks: Iterable[OpeningGap]) -> Iterator[FailedCheck]:
    """Yield a warning per account that opens differently than it closed (rule BOOKS)."""
    for one in breaks:
        key = f"BOOKS:{one.account or one.name}:{one.opened - one.closed}"
        yield FailedCheck(key, "BOOKS", one.words, f"/bokforing/{year}")


def odd_year(booked: BookOutcome) -> Iterator[FailedCheck]:
    """Yield a failure if the financial year is shortened or extended (rule BOOKS)."""
    if text := describe_odd_start(booked.starts_on, booked.ends_on):
        key, href = f"BOOKS:start:{booked.starts_on}", f"/bokforing/{booked.year}"
        yield FailedCheck(key, "BOOKS", text, href, stops=True)


def wrong_side(booked: BookOutcome) -> Iterator[FailedCheck]:
    """Yield a warning when financial income or costs have the other's sign (rule PLACE)."""
    for section in (StatementSection.FIN_INCOME, StatementSection.FIN_COST):
        if (ore := booked.total(section)) < -_HALF_A_KRONA:
            text = (
                f"”{SECTION_WORDS[section]}” är {rounded(ore)}, alltså med omvänt tecken. "
                "Kontrollera att kontona är kopplade till rätt rad."
            )
            href = f"/bokforing/{booked.year}/rader/{section}"
            yield FailedCheck(f"PLACE:{section}:{ore}", "PLACE", text, href)


def unplaced(accounts: Sequence[str], href: str) -> FailedCheck:
    """Report that a newer file is not in use, listing its unplaced accounts (rule PLACE)."""
    text = "En nyare bokföringsfil är inläst men används inte, så tabellerna visar den förra."
    if accounts:
        named = [*accounts[:5], f"{len(accounts) - 5} till"] if accounts[6:] else accounts
        text += f" Det här har saldo men ingen rad: {join_words(named)}."
    return FailedCheck(f"PLACE:{href}", "PLACE", text, href, stops=bool(accounts))


def misplaced(called: str, href: str, places: Sequence[BetterPlace]) -> FailedCheck:
    """Return a warning about accounts that a newer line may suit better (rule PLACE)."""
    text = f"Se över kontonas koppling i {called}. {' '.join(place.words for place in places)}"
    key = f"PLACE:{href}:{','.join(place.account for place in places)}"
    return FailedCheck(key, "PLACE", text, href)


def large_equity(tables: Iterable[Table], limit: int) -> Iterator[FailedCheck]:
    """Yield a warning when equity is over ``limit`` per cent of the contributions (rule EQ)."""
    cells = Cells(tables)
    equity, fees = cells.at("balance_sheet.equity"), cells.at("operating.fees")
    if not (equity and fees and equity.value and fees.value and fees.value > 0):
        return
    if (over := equity.value - fees.value * limit // 100) > _HALF_A_KRONA:
        text = (
            f"”{equity.label}” ({equity.where}) är {rounded(equity.value)}, eller "
            f"{compute_percent(equity.value, fees.value)}{NBSP}% av ”{fees.label}” ({fees.where}), "
            f"{rounded(fees.value)}. Det är {rounded(over)} över förbundets gräns på "
            f"{limit}{NBSP}%."
        )
        yield FailedCheck(f"EQ:{over}", "EQ", text, equity.href)
