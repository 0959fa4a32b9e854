"""Parse a budget pasted from a spreadsheet: names first, then a column per year. Pure."""

import re
from collections import Counter
from collections.abc import Iterable, Iterator, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass, field, replace
from itertools import accumulate, chain, dropwhile, product
from operator import mul

from app.finance.books.domain import charts_of_accounts, outcome
from app.finance.books.domain.lines import INDIVIDUAL, STATE, STRUCTURAL, BookLine, StatementSection
from app.finance.budget.domain import plan
from app.finance.budget.domain.plan import LUMP_SUM_LINE, MAX_ROWS, YEAR_OFFSETS, BudgetItem, BudgetPlan, fold_name
from app.kernel.core.errors import DomainError
from app.kernel.core.money import format_kronor
from app.kernel.text import parsing, skipped_content
from app.kernel.text.spreadsheets.table_reader import get_cell

_YEAR = re.compile(r"(?i)[^\d]*20(\d\d)[^\d]*|(?:budget|plan|prognos|utfall) ?[-–’']?(\d\d)")
_NON_BUDGET_HEADING = re.compile("(?i)utfall|prognos|bokslut")  # a heading over columns that are not budget
_UNITS = {"tkr": r"\b(?:tkr|ksek|tsek|tusental?)\b", "mkr": r"\b(?:mn?kr|msek|miljoner)\b"}
_ROUNDING_DIVISOR = 500  # A sum of rounded rows may be off by 1/500 of itself.
_MAX_LINES = 2 * MAX_ROWS  # with headings and sums
_MAX_TERMS = 8  # of a result: every choice of signs is tried
_MIN_PLAUSIBLE_ORE = 50_000_00  # a table whose largest amount is less is hardly in kronor
# These labels only propose a sum; the amounts decide.
_SUM = re.compile(r"(?:(?:del)?summa|s:a|totalt?|totala|resultat)\b|.*\btotalt$")
_EQUITY = re.compile(r"(?:(?:in|ut)gående )?eget kapital\b.*")
_RESULT = re.compile(r"(?:årets |budgeterat |beräknat )?resultat:?")
_HEADING = re.compile("intäkt|inkomst|kostnad|utgift|insatser|finansiell")
_INCOME = re.compile("intäkt|inkomst")
_COST = re.compile("kostnad|utgift")
_GROUP = re.compile(f"{_HEADING.pattern}|^adm|^kansli|^medlem|^kommuner|^verksamhet|^projekt$")
# By law, these shares equal the sum of other members' shares.
_HALF_OR_FOURTH = re.compile("stat|försäkringskass|region|landsting")
_EMPTY_AMOUNT = re.compile(r"[-–−]?\s*(?:kr)?")
_TRAILING_MINUS = re.compile(r"^(\d[\d\s.,]*(?<=\d)) ?[-–−]$")  # as accounting programs print it
_LETTER = re.compile(r"[^\W\d]")
_LINE_ALIASES = {
    STATE: ("staten", "försäkringskassan"),
    LUMP_SUM_LINE: ("medlemsbidrag", "medlemsavgift", "medlemsavgifter", "medlemmarnas bidrag"),
    INDIVIDUAL: ("nya insatser", "ej fördelat", "ej fördelade medel", "ofördelade medel"),
}


def _find_year_columns(cells: Sequence[str]) -> dict[int, int]:
    """Map each year to its column if the row is a header; a budget column wins a tie."""
    matches = {column: _YEAR.fullmatch(cell) for column, cell in enumerate(cells) if column and cell}
    if any(not match and re.search(r"\d", cells[column]) for column, match in matches.items()):
        return {}
    ordered_columns = sorted(matches, key=lambda column: bool(re.search("(?i)budget|plan", cells[column])))
    return {2000 + int(match[1] or match[2]): column for column in ordered_columns if (match := matches[column])}


def _parse_cell_ore(label: str, text: str, unit: str) -> int:
    """Parse a cell to öre, rounded to whole kronor."""
    if _EMPTY_AMOUNT.fullmatch(text):
        return 0
    text = _TRAILING_MINUS.sub(r"-\1", text)
    try:
        ore = parsing.parse_ore(f"{text} {unit}" if unit and not _LETTER.search(text) else text)
    except parsing.ParseError as error:
        raise DomainError("budget.paste_amount", field="pasted", row=label, why=error) from None
    return outcome.whole_kronor(ore) * 100


@dataclass(slots=True)
class PastedRow:
    """A pasted row with its signs; ``odd`` means that its sign differs from its neighbours'."""

    label: str
    under: str  # the nearest heading
    amounts: dict[int, int]  # öre by which of the three years
    odd: bool = False
    unsure: bool = False  # Labelled as result or equity but not a sum; the user must decide.

    @property
    def negative(self) -> bool:
        """Whether the row's amounts add up to less than zero."""
        return sum(self.amounts.values()) < 0


@dataclass(frozen=True, slots=True)
class PastedTable:
    """A pasted table's rows, its stated result for the first year, and remarks to review."""

    rows: Sequence[PastedRow]
    result: int | None
    remarks: list[str]
    passed_over: Sequence[str] = ()  # sums, each with its amounts as they were typed
    headings: Sequence[str] = ()  # titles, and names without amounts
    unread: Sequence[str] = ()


def parse_pasted_table(rows: Sequence[Sequence[str]], year: int) -> PastedTable:
    """Parse a pasted table into budget rows, listing all content that was not used.

    Raises:
        DomainError: on ``pasted``, with the row and the cause.
    """
    if sum(map(any, rows)) > _MAX_LINES:  # the search for sums grows with the cube of the rows
        raise DomainError("budget.many", field="pasted", most=MAX_ROWS)
    table = _Table(year, _detect_unit(rows))
    for row_number, cells in enumerate(rows, start=1):
        table.read_row(row_number, cells)
    headings = (" ".join(row[1:]) for row in rows if not _has_amount(row))
    if not table.columns and any(map(_NON_BUDGET_HEADING.search, headings)):
        raise DomainError("budget.paste_years", field="pasted", year=year)
    unread_columns = [skipped_content.describe_column(name, cells) for (_, name), cells in table.spare.items()]
    return replace(
        _validate_blocks(table.blocks, table.result, table.unit),
        passed_over=table.passed_over,
        headings=table.headings,
        unread=[*table.unread_rows, *unread_columns],
    )


@dataclass(slots=True)
class _Table:
    """The parser's state. ``blocks`` are the rows between headings and sums."""

    year: int
    unit: str
    blocks: list[list[PastedRow]] = field(default_factory=lambda: [[]])
    sums: list[PastedRow] = field(default_factory=list)
    header: Sequence[str] = ()
    columns: dict[int, int] = field(default_factory=dict)  # by which of the three years
    under: str = ""
    result: int | None = None
    passed_over: list[str] = field(default_factory=list)
    headings: list[str] = field(default_factory=list)
    unread_rows: list[str] = field(default_factory=list)
    # Unused cells, by column index and heading.
    spare: dict[tuple[int, str], list[str]] = field(default_factory=dict)

    def read_row(self, row_number: int, cells: Sequence[str]) -> None:
        """Classify one pasted row as header, amounts, heading or unread, and store it."""
        label_column = next((column for column, cell in enumerate(cells) if _LETTER.search(cell)), len(cells))
        label, years = fold_name(get_cell(cells, label_column)), _find_year_columns(cells)
        repeats_header = years.keys() == _find_year_columns(self.header).keys()  # as above the costs
        if years and (repeats_header or not any(self.blocks)):
            self._read_header(cells, years)
        elif _has_amount(cells[label_column + 1 :]):
            self._read_amounts(cells, label_column)
            return
        elif not label and _has_amount(cells):
            self._read_unnamed(row_number, cells)
        elif self._is_heading(cells):
            self.headings += [cell for cell in cells if not _EMPTY_AMOUNT.fullmatch(cell)]
        else:
            self.unread_rows.append(skipped_content.describe_row(row_number, cells))
        if _HEADING.search(label):
            self.blocks.append([])
            self.under = label

    def _read_header(self, cells: Sequence[str], years: Mapping[int, int]) -> None:
        """Map the budget's years to columns; raise if the budget year is missing."""
        if self.year not in years:
            raise DomainError("budget.paste_years", field="pasted", year=self.year)
        self.header = cells
        self.columns = {offset: years[self.year + offset] for offset in YEAR_OFFSETS if self.year + offset in years}

    def _is_heading(self, cells: Sequence[str]) -> bool:
        """Return whether a row is a heading.

        Below the first amounts, words beside a name may be meant as an amount.
        """
        texts = [cell for cell in cells if _LETTER.search(cell) and not _EMPTY_AMOUNT.fullmatch(cell)]
        return not skipped_content.mentions_amount(cells) and not (texts[1:] and any(self.blocks))

    def _read_amounts(self, cells: Sequence[str], label_column: int) -> None:
        """Add a labelled row, or end the block if it is a sum; note unused cells."""
        label = fold_name(cells[label_column])
        row = PastedRow(
            cells[label_column], self.under, _parse_row_amounts(cells, label_column, self.columns, self.unit)
        )
        row.unsure = bool(_RESULT.fullmatch(label) or _EQUITY.fullmatch(label))
        if _RESULT.fullmatch(label):
            self.result = row.amounts.get(0)
        used_columns = {
            label_column,
            *(self.columns.values() or range(label_column, label_column + len(YEAR_OFFSETS) + 1)),
        }
        if _is_total(row, [*chain(*self.blocks)]) or (row.unsure and _is_net_result(row, self.blocks, self.sums)):
            self._end_block(row)
            self.passed_over.append(_describe_row(cells, label_column))
            used_columns.update(range(label_column, len(cells)))
        else:
            self.blocks[-1].append(row)
        for column, cell in enumerate(cells):
            if column not in used_columns and not _EMPTY_AMOUNT.fullmatch(cell):
                self.spare.setdefault((column, get_cell(self.header, column)), []).append(cell)

    def _read_unnamed(self, row_number: int, cells: Sequence[str]) -> None:
        """Skip a row without a label if it is a sum of the rows above; else report it unread."""
        with suppress(DomainError):
            row = PastedRow("summa", self.under, _parse_row_amounts(cells, 0, self.columns, self.unit))
            if any(row.amounts.values()) and _is_total(row, [*chain(*self.blocks)]):
                self.passed_over.append(f"rad {row_number} ({'; '.join(filter(None, cells))})")
                return
        self.unread_rows.append(skipped_content.describe_row(row_number, cells))

    def _end_block(self, total: PastedRow) -> None:
        """Record a sum row and start a new block; costs follow a sum of incomes."""
        self.blocks.append([])
        self.sums.append(total)
        self.under = "kostnader" if _INCOME.search(fold_name(total.label)) else self.under or "övrigt"


def _describe_row(cells: Sequence[str], label_column: int) -> str:
    amounts = "; ".join(filter(None, cells[label_column + 1 :]))
    return f"”{cells[label_column]}” ({amounts})"


def _is_total(row: PastedRow, rows_above: Sequence[PastedRow]) -> bool:
    """Return whether a row is labelled as a sum and the rows above add up to it."""
    if not (row.unsure or _SUM.match(fold_name(row.label))):
        return False
    if not any(row.amounts.values()):
        return True
    sums = (((), rows_above[start:]) for start in range(len(rows_above)))
    differences = ((rows_above[:start], rows_above[start:]) for start in range(1, len(rows_above)))
    return any(_adds_up(row, first, second) for first, second in chain(sums, differences))


def _is_net_result(row: PastedRow, blocks: Sequence[Sequence[PastedRow]], sums: Sequence[PastedRow]) -> bool:
    """Return whether a row equals a signed combination of nearby sums, rows or groups."""
    ordinary = [[part for part in block if not part.unsure] for block in blocks]
    unsure = [part for block in blocks for part in block if part.unsure]
    last_block = next(filter(None, reversed(ordinary)), [])
    choices = (
        [[part] for part in (*sums, *blocks[-1], *unsure)],
        [*filter(None, ordinary)],
        [*(block for block in ordinary if block and block is not last_block), *([part] for part in last_block)],
    )
    for terms in (choice[-_MAX_TERMS:] for choice in choices):
        totals = {year: [sum(part.amounts.get(year, 0) for part in term) for term in terms] for year in row.amounts}
        for signs in product((1, -1, 0), repeat=len(terms)):
            if (
                all(
                    abs(sum(map(mul, signs, totals[year], strict=False)) - ore) <= abs(ore) // _ROUNDING_DIVISOR
                    for year, ore in row.amounts.items()
                )
                and sum(map(abs, signs)) > 1
            ):
                return True
    return False


def _adds_up(row: PastedRow, incomes: Sequence[PastedRow], costs: Sequence[PastedRow]) -> bool:
    """Say whether a row is the difference of two groups in every year, apart from rounding."""
    for year_offset, ore in row.amounts.items():
        income_total, cost_total = (
            sum(part.amounts.get(year_offset, 0) for part in group) for group in (incomes, costs)
        )
        tolerance = max(abs(income_total), abs(cost_total)) // _ROUNDING_DIVISOR
        if abs(abs(abs(income_total) - abs(cost_total)) - abs(ore)) > tolerance:
            return False
    return True


def _has_amount(cells: Iterable[str]) -> bool:
    return any(re.search(r"\d", cell) for cell in cells)


def _detect_unit(rows: Sequence[Sequence[str]]) -> str:
    """Return the unit that a heading or a note names, above the table or below it."""
    heading_text = " ".join(" ".join(row) for row in rows if _find_year_columns(row) or not _has_amount(row[1:]))
    return next((unit for unit, pattern in _UNITS.items() if re.search(pattern, heading_text.casefold())), "")


def _parse_row_amounts(
    cells: Sequence[str], label_column: int, columns: Mapping[int, int], unit: str
) -> dict[int, int]:
    """Parse a row to öre by year offset; without a header, at most three columns."""
    label, amount_columns = cells[label_column], range(label_column + 1, len(cells))
    if not columns and _has_amount(cells[label_column + 1 + len(YEAR_OFFSETS) :]):
        raise DomainError("budget.paste_columns", field="pasted", row=label)
    return {
        year_offset: _parse_cell_ore(label, get_cell(cells, column), unit)
        for year_offset, column in (columns or dict(enumerate(amount_columns[: len(YEAR_OFFSETS)]))).items()
    }


def _validate_blocks(blocks: list[list[PastedRow]], stated_result: int | None, unit: str) -> PastedTable:
    """Validate the parsed rows, drop subtotals, and return the table with remarks."""
    if not any(blocks):
        raise DomainError("budget.paste_nothing", field="pasted")
    if sum(map(len, blocks)) > MAX_ROWS:
        raise DomainError("budget.many", field="pasted", most=MAX_ROWS)
    remarks = [remark for block in blocks for remark in _drop_subtotals(block)]
    remarks += [remark for block in blocks for remark in _mark_odd_signs(block)]
    rows = [row for block in blocks for row in block]
    remarks += [
        f"”{row.label}” är inte summan av raderna ovanför, och är därför medtagen. "
        "Töm raden om den ändå är en summa, eller varken en intäkt eller en kostnad."
        for row in rows
        if row.unsure or _SUM.match(fold_name(row.label))
    ]
    if not unit and max(abs(ore) for row in rows for ore in (0, *row.amounts.values())) < _MIN_PLAUSIBLE_ORE:
        remarks.append("Beloppen är små. Är de i tusental? Klistra då in igen, med tkr på en egen rad.")
    return PastedTable(rows, stated_result, remarks)


def _drop_subtotals(block: list[PastedRow]) -> Iterator[str]:
    """Remove group rows that sum the rows below them; yield a remark on each suspected sum."""
    for row in reversed([*block]):
        position = next(index for index, other in enumerate(block) if other is row)
        name = fold_name(row.label)
        parts, is_group = _find_summed_rows(row, block[position + 1 :]), _GROUP.search(name)
        if (parts[1:] and is_group) or (parts and name in {"intäkter", "kostnader", "insatser"}):
            del block[position]
            for part in parts:
                part.under = name if _HEADING.search(name) and "insats" not in part.under else part.under
            amounts = "; ".join(map(format_kronor, row.amounts.values()))
            yield f"”{row.label}” är summan av raderna under, och är inte medtagen ({amounts})."
        elif parts[1:] and not _HALF_OR_FOURTH.search(name):
            yield f"”{row.label}” är lika med raderna under. Töm raden om den är deras summa."
        elif (
            position > 1
            and len(_find_summed_rows(row, block[:position])) == position
            and not _HALF_OR_FOURTH.search(name)
        ):
            yield f"”{row.label}” är lika med raderna ovanför. Töm raden om den är deras summa."


def _find_summed_rows(row: PastedRow, candidates: Sequence[PastedRow]) -> Sequence[PastedRow]:
    """Return the leading candidates that add up to the row in every year, if any do."""
    if not any(row.amounts.values()):
        return ()
    counts = list(range(1, len(candidates) + 1))
    for year_offset, ore in row.amounts.items():
        running_sums = list(accumulate([part.amounts.get(year_offset, 0) for part in candidates], initial=0))
        counts = [count for count in counts if running_sums[count] == ore]
    return candidates[: counts[0]] if counts else ()


def _mark_odd_signs(block: Sequence[PastedRow]) -> Iterator[str]:
    """Mark the rows whose sign differs from most of their neighbours'; yield a remark on each."""
    rows = [row for row in block if any(row.amounts.values()) and not row.unsure]
    if rows and not rows[0].under:  # without headings the incomes come first, in their own sign
        income_is_negative = rows[0].negative
        rows = list(dropwhile(lambda row: row.negative == income_is_negative, rows))
    signs = [row.negative for row in rows]
    for row in rows:
        row.odd = (signs.count(row.negative), row.negative == signs[0]) < (len(signs) / 2, True)
        if row.odd:
            yield (
                f"”{row.label}” har ett annat tecken än raderna omkring. En budget har inga "
                "minusposter: lägg raden bland intäkterna om den minskar kostnaderna, och tvärtom."
            )


def guess_budget_item(row: PastedRow, items: Iterable[BudgetItem], lines: Mapping[str, BookLine]) -> BudgetItem | None:
    """Return the initiative or the line that a row of an unknown name probably belongs to."""
    name = fold_name(row.label)
    if row.unsure:
        return None
    interest = BudgetItem("fin_cost" if "kostnad" in name else "fin_income") if "ränt" in name else None
    if row.odd:
        return interest or BudgetItem("other_cost" if _INCOME.search(row.under) else "other_income")
    similar_items = [item for item in items if item.is_initiative and plan.are_alike(name, item.name)]
    if len(similar_items) == 1 and not _INCOME.search(row.under):
        return similar_items[0]
    if "insats" in row.under:
        return BudgetItem(STRUCTURAL if "struktur" in f"{row.under} {name}" else INDIVIDUAL)
    if interest:
        return interest
    sides = {StatementSection.INCOME: _INCOME, StatementSection.COST: _COST}
    heading_sections = [section for section, pattern in sides.items() if pattern.search(row.under)]
    sections = heading_sections if len(heading_sections) == 1 else (StatementSection.COST, StatementSection.INCOME)
    matching_lines = (charts_of_accounts.find_line_by_name(name, section, lines) for section in sections)
    # An unknown cost may be an initiative or the association's own, so the user must choose.
    fallback_line = (
        "other_income" if heading_sections == [StatementSection.INCOME] else "other_cost" * name.startswith("övri")
    )
    line = next(filter(None, matching_lines), fallback_line)
    return BudgetItem(line) if line else None


def describe_result_mismatch(stated_result: str, budget: BudgetPlan) -> str:
    """Return a warning if the budget's result differs from the pasted one, ignoring sign."""
    if not re.fullmatch(r"-?\d{1,15}", stated_result) or abs(int(stated_result)) == abs(budget.result()):
        return ""
    return (
        f"Tabellen från Excel hade resultatet {format_kronor(int(stated_result))} för {budget.year}, men "
        f"budgeten ger {format_kronor(budget.result())}. Kontrollera att varje rad är rätt "
        "angiven som intäkt eller kostnad."
    )


def find_shared_names(items: Iterable[BudgetItem], lines: Mapping[str, BookLine]) -> set[str]:
    """Return the normalized names that several rows have. Only the user knows which of them a pasted row means."""
    counts = Counter(fold_name(item.label(lines)) for item in items)
    return {name for name, count in counts.items() if count > 1}


def map_items_by_name(items: Iterable[BudgetItem], lines: Mapping[str, BookLine]) -> dict[str, BudgetItem]:
    """Map every normalized name that a spreadsheet may use to its budget row."""
    items_by_name = {name: BudgetItem(line) for line, aliases in _LINE_ALIASES.items() for name in aliases}
    items = list(items)
    items_by_name |= {fold_name(name): item for item in items if item.activity for name in item.activity.former_names}
    for item in items:
        full_name = item.name or lines[item.line].name
        for name in (full_name.removeprefix("Driftbidrag från "), full_name, item.label(lines)):
            items_by_name[fold_name(name)] = item
    return items_by_name
