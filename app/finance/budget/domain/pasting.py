"""Parse a budget pasted from a spreadsheet: names first, then a column per year. Pure."""

import re
from collections.abc import Iterable, Iterator, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass, field, replace
from itertools import chain, dropwhile, product
from operator import mul

from app.finance.books.domain import charts, outcome
from app.finance.books.domain.lines import INDIVIDUAL, STATE, STRUCTURAL, BookLine, StatementSection
from app.finance.budget.domain import plan
from app.finance.budget.domain.plan import (
    LUMP,
    MOST_ROWS,
    YEARS,
    BudgetItem,
    BudgetPlan,
    folded,
)
from app.kernel.core.errors import DomainError
from app.kernel.core.money import format_kronor
from app.kernel.text import parsing, unread

_YEAR = re.compile(r"(?i)[^\d]*20(\d\d)[^\d]*|(?:budget|plan|prognos|utfall) ?[-–’']?(\d\d)")
_PAST = re.compile("(?i)utfall|prognos|bokslut")  # a heading over columns that are not budget
_UNITS = {"tkr": r"\b(?:tkr|ksek|tsek|tusental?)\b", "mkr": r"\b(?:mn?kr|msek|miljoner)\b"}
_ROUNDING = 500  # a sum of rounded rows may differ by this part of itself
_MOST_LINES = 2 * MOST_ROWS  # with headings and sums
_MOST_TERMS = 8  # of a result: every choice of signs is tried
_SMALL = 50_000_00  # a table whose largest amount is less is hardly in kronor
# These labels only propose a sum; the amounts decide.
_SUM = re.compile(r"(?:(?:del)?summa|s:a|totalt?|totala|resultat)\b|.*\btotalt$")
_EQUITY = re.compile(r"(?:(?:in|ut)gående )?eget kapital\b.*")
_RESULT = re.compile(r"(?:årets |budgeterat |beräknat )?resultat:?")
_HEADING = re.compile("intäkt|inkomst|kostnad|utgift|insatser|finansiell")
_INCOME = re.compile("intäkt|inkomst")
_COST = re.compile("kostnad|utgift")
_GROUP = re.compile(f"{_HEADING.pattern}|^adm|^kansli|^medlem|^kommuner|^verksamhet|^projekt$")
_HALF_OR_FOURTH = re.compile("stat|försäkringskass|region|landsting")  # by law the sum of others
_NOTHING = re.compile(r"[-–−]?\s*(?:kr)?")
_MINUS_AFTER = re.compile(r"^(\d[\d\s.,]*(?<=\d)) ?[-–−]$")  # as accounting programs print it
_LETTER = re.compile(r"[^\W\d]")
_ALSO_CALLED = {
    STATE: ("staten", "försäkringskassan"),
    LUMP: ("medlemsbidrag", "medlemsavgift", "medlemsavgifter", "medlemmarnas bidrag"),
    INDIVIDUAL: ("nya insatser", "ej fördelat", "ej fördelade medel", "ofördelade medel"),
}


def _years(cells: Sequence[str]) -> dict[int, int]:
    """Map each year to its column if the row is a header; a budget column wins a tie."""
    found = {at: _YEAR.fullmatch(cell) for at, cell in enumerate(cells) if at and cell}
    if any(not said and re.search(r"\d", cells[at]) for at, said in found.items()):
        return {}
    planned = sorted(found, key=lambda at: bool(re.search("(?i)budget|plan", cells[at])))
    return {2000 + int(said[1] or said[2]): at for at in planned if (said := found[at])}


def _ore(label: str, text: str, unit: str) -> int:
    """Parse a cell to öre, rounded to whole kronor."""
    if _NOTHING.fullmatch(text):
        return 0
    text = _MINUS_AFTER.sub(r"-\1", text)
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
    unsure: bool = False  # called a result or equity, but no sum: a person places or empties it

    @property
    def negative(self) -> bool:
        """Whether the row's amounts add up to less than zero."""
        return sum(self.amounts.values()) < 0


@dataclass(frozen=True, slots=True)
class Pasted:
    """A pasted table's rows, its stated result for the first year, and remarks to review."""

    rows: Sequence[PastedRow]
    result: int | None
    remarks: list[str]
    passed_over: Sequence[str] = ()  # sums, each with its amounts as they were typed
    headings: Sequence[str] = ()  # titles, and names without amounts
    unread: Sequence[str] = ()


def read(rows: Sequence[Sequence[str]], year: int) -> Pasted:
    """Parse a pasted table into budget rows, listing all content that was not used.

    Raises:
        DomainError: on ``pasted``, with the row and the cause.
    """
    if sum(map(any, rows)) > _MOST_LINES:  # the search for sums grows with the cube of the rows
        raise DomainError("budget.many", field="pasted", most=MOST_ROWS)
    table = _Table(year, _unit(rows))
    for number, cells in enumerate(rows, start=1):
        table.read_row(number, cells)
    headings = (" ".join(row[1:]) for row in rows if not _has_amount(row))
    if not table.columns and any(map(_PAST.search, headings)):
        raise DomainError("budget.paste_years", field="pasted", year=year)
    columns = [unread.describe_column(name, cells) for (_, name), cells in table.spare.items()]
    return replace(
        _checked(table.blocks, table.result, table.unit),
        passed_over=table.passed_over,
        headings=table.headings,
        unread=[*table.unread_rows, *columns],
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
    spare: dict[tuple[int, str], list[str]] = field(default_factory=dict)  # by place and heading

    def read_row(self, number: int, cells: Sequence[str]) -> None:
        named = next((at for at, cell in enumerate(cells) if _LETTER.search(cell)), len(cells))
        label, years = folded(_get_cell(cells, named)), _years(cells)
        repeats = years.keys() == _years(self.header).keys()  # as above the costs
        if years and (repeats or not any(self.blocks)):
            self._read_header(cells, years)
        elif _has_amount(cells[named + 1 :]):
            self._read_amounts(cells, named)
            return
        elif not label and _has_amount(cells):
            self._read_unnamed(number, cells)
        elif self._is_heading(cells):
            self.headings += [cell for cell in cells if not _NOTHING.fullmatch(cell)]
        else:
            self.unread_rows.append(unread.describe_row(number, cells))
        if _HEADING.search(label):
            self.blocks.append([])
            self.under = label

    def _read_header(self, cells: Sequence[str], years: Mapping[int, int]) -> None:
        if self.year not in years:
            raise DomainError("budget.paste_years", field="pasted", year=self.year)
        self.header = cells
        self.columns = {at: years[self.year + at] for at in YEARS if self.year + at in years}

    def _is_heading(self, cells: Sequence[str]) -> bool:
        """Return whether a row is a heading.

        Below the first amounts, words beside a name may be meant as an amount.
        """
        texts = [cell for cell in cells if _LETTER.search(cell) and not _NOTHING.fullmatch(cell)]
        return not unread.mentions_amount(cells) and not (texts[1:] and any(self.blocks))

    def _read_amounts(self, cells: Sequence[str], named: int) -> None:
        label = folded(cells[named])
        row = PastedRow(cells[named], self.under, _amounts(cells, named, self.columns, self.unit))
        row.unsure = bool(_RESULT.fullmatch(label) or _EQUITY.fullmatch(label))
        if _RESULT.fullmatch(label):
            self.result = row.amounts.get(0)
        used = {named, *(self.columns.values() or range(named, named + len(YEARS) + 1))}
        if _is_total(row, [*chain(*self.blocks)]) or (
            row.unsure and _is_net(row, self.blocks, self.sums)
        ):
            self._end_block(row)
            self.passed_over.append(_describe(cells, named))
            used.update(range(named, len(cells)))
        else:
            self.blocks[-1].append(row)
        for at, cell in enumerate(cells):
            if at not in used and not _NOTHING.fullmatch(cell):
                self.spare.setdefault((at, _get_cell(self.header, at)), []).append(cell)

    def _read_unnamed(self, number: int, cells: Sequence[str]) -> None:
        """Skip a row without a label if it is a sum of the rows above; else report it unread."""
        with suppress(DomainError):
            row = PastedRow("summa", self.under, _amounts(cells, 0, self.columns, self.unit))
            if any(row.amounts.values()) and _is_total(row, [*chain(*self.blocks)]):
                self.passed_over.append(f"rad {number} ({'; '.join(filter(None, cells))})")
                return
        self.unread_rows.append(unread.describe_row(number, cells))

    def _end_block(self, total: PastedRow) -> None:
        self.blocks.append([])
        self.sums.append(total)
        self.under = "kostnader" if _INCOME.search(folded(total.label)) else self.under or "övrigt"


def _get_cell(cells: Sequence[str], at: int) -> str:
    return cells[at] if at < len(cells) else ""


def _describe(cells: Sequence[str], named: int) -> str:
    amounts = "; ".join(filter(None, cells[named + 1 :]))
    return f"”{cells[named]}” ({amounts})"


def _is_total(row: PastedRow, above: Sequence[PastedRow]) -> bool:
    """Return whether a row is labelled as a sum and the rows above add up to it."""
    if not (row.unsure or _SUM.match(folded(row.label))):
        return False
    if not any(row.amounts.values()):
        return True
    sums = (((), above[at:]) for at in range(len(above)))
    differences = ((above[:at], above[at:]) for at in range(1, len(above)))
    return any(_adds_up(row, first, second) for first, second in chain(sums, differences))


def _is_net(
    row: PastedRow, blocks: Sequence[Sequence[PastedRow]], sums: Sequence[PastedRow]
) -> bool:
    """Return whether a row equals a signed combination of nearby sums, rows or groups."""
    ordinary = [[part for part in block if not part.unsure] for block in blocks]
    unsure = [part for block in blocks for part in block if part.unsure]
    last = next(filter(None, reversed(ordinary)), [])
    choices = (
        [[part] for part in (*sums, *blocks[-1], *unsure)],
        [*filter(None, ordinary)],
        [*(block for block in ordinary if block and block is not last), *([part] for part in last)],
    )
    for terms in (choice[-_MOST_TERMS:] for choice in choices):
        totals = {
            year: [sum(part.amounts.get(year, 0) for part in term) for term in terms]
            for year in row.amounts
        }
        for signs in product((1, -1, 0), repeat=len(terms)):
            if (
                all(
                    abs(sum(map(mul, signs, totals[year])) - ore) <= abs(ore) // _ROUNDING
                    for year, ore in row.amounts.items()
                )
                and sum(map(abs, signs)) > 1
            ):
                return True
    return False


def _adds_up(row: PastedRow, incomes: Sequence[PastedRow], costs: Sequence[PastedRow]) -> bool:
    """Say whether a row is the difference of two groups in every year, apart from rounding."""
    for at, ore in row.amounts.items():
        first, second = (
            sum(part.amounts.get(at, 0) for part in group) for group in (incomes, costs)
        )
        rounding = max(abs(first), abs(second)) // _ROUNDING
        if abs(abs(abs(first) - abs(second)) - abs(ore)) > rounding:
            return False
    return True


def _has_amount(cells: Iterable[str]) -> bool:
    return any(re.search(r"\d", cell) for cell in cells)


def _unit(rows: Sequence[Sequence[str]]) -> str:
    """Return the unit that a heading or a note names, above the table or below it."""
    said = " ".join(" ".join(row) for row in rows if _years(row) or not _has_amount(row[1:]))
    return next((unit for unit, words in _UNITS.items() if re.search(words, said.casefold())), "")


def _amounts(
    cells: Sequence[str], named: int, columns: Mapping[int, int], unit: str
) -> dict[int, int]:
    label, after = cells[named], range(named + 1, len(cells))
    if not columns and _has_amount(cells[named + 1 + len(YEARS) :]):
        raise DomainError("budget.paste_columns", field="pasted", row=label)
    return {
        at: _ore(label, _get_cell(cells, column), unit)
        for at, column in (columns or dict(enumerate(after[: len(YEARS)]))).items()
    }


def _checked(blocks: list[list[PastedRow]], result: int | None, unit: str) -> Pasted:
    """Validate the parsed rows, drop subtotals, and return the table with remarks."""
    if not any(blocks):
        raise DomainError("budget.paste_nothing", field="pasted")
    if sum(map(len, blocks)) > MOST_ROWS:
        raise DomainError("budget.many", field="pasted", most=MOST_ROWS)
    remarks = [one for block in blocks for one in _drop_subtotals(block)]
    remarks += [one for block in blocks for one in _mark_odd(block)]
    rows = [one for block in blocks for one in block]
    remarks += [
        f"”{row.label}” är inte summan av raderna ovanför, och är därför medtagen. "
        "Töm raden om den ändå är en summa, eller varken en intäkt eller en kostnad."
        for row in rows
        if row.unsure or _SUM.match(folded(row.label))
    ]
    if not unit and max(abs(ore) for one in rows for ore in (0, *one.amounts.values())) < _SMALL:
        remarks.append(
            "Beloppen är små. Är de i tusental? Klistra då in igen, med tkr på en egen rad."
        )
    return Pasted(rows, result, remarks)


def _drop_subtotals(block: list[PastedRow]) -> Iterator[str]:
    """Remove group rows that sum the rows below them; yield a remark on each suspected sum."""
    for row in reversed([*block]):
        at, name = next(n for n, one in enumerate(block) if one is row), folded(row.label)
        parts, is_group = _parts(row, block[at + 1 :]), _GROUP.search(name)
        if (parts[1:] and is_group) or (parts and name in {"intäkter", "kostnader", "insatser"}):
            del block[at]
            for one in parts:
                one.under = (
                    name if _HEADING.search(name) and "insats" not in one.under else one.under
                )
            amounts = "; ".join(map(format_kronor, row.amounts.values()))
            yield f"”{row.label}” är summan av raderna under, och är inte medtagen ({amounts})."
        elif parts[1:] and not _HALF_OR_FOURTH.search(name):
            yield f"”{row.label}” är lika med raderna under. Töm raden om den är deras summa."
        elif at > 1 and len(_parts(row, block[:at])) == at and not _HALF_OR_FOURTH.search(name):
            yield f"”{row.label}” är lika med raderna ovanför. Töm raden om den är deras summa."


def _parts(row: PastedRow, below: Sequence[PastedRow]) -> Sequence[PastedRow]:
    """Return the leading candidates that add up to the row in every year, if any do."""
    for parts in (below[:count] for count in range(1, len(below) + 1) if any(row.amounts.values())):
        if all(
            sum(one.amounts.get(at, 0) for one in parts) == ore for at, ore in row.amounts.items()
        ):
            return parts
    return ()


def _mark_odd(block: Sequence[PastedRow]) -> Iterator[str]:
    """Mark the rows whose sign differs from most of their neighbours'; yield a remark on each."""
    rows = [one for one in block if any(one.amounts.values()) and not one.unsure]
    if rows and not rows[0].under:  # without headings the incomes come first, in their own sign
        incomes = rows[0].negative
        rows = list(dropwhile(lambda one: one.negative == incomes, rows))
    signs = [one.negative for one in rows]
    for one in rows:
        one.odd = (signs.count(one.negative), one.negative == signs[0]) < (len(signs) / 2, True)
        if one.odd:
            yield (
                f"”{one.label}” har ett annat tecken än raderna omkring. En budget har inga "
                "minusposter: lägg raden bland intäkterna om den minskar kostnaderna, och tvärtom."
            )


def likely(
    row: PastedRow, items: Iterable[BudgetItem], lines: Mapping[str, BookLine]
) -> BudgetItem | None:
    """Return the initiative or the line that a row of an unknown name probably belongs to."""
    name = folded(row.label)
    if row.unsure:
        return None
    if row.odd:
        other = "other_cost" if _INCOME.search(row.under) else "other_income"
        interest = "fin_cost" if "kostnad" in name else "fin_income"
        return BudgetItem(interest if "ränt" in name else other)
    near = [one for one in items if one.is_initiative and plan.are_alike(name, one.name)]
    if len(near) == 1 and not _INCOME.search(row.under):
        return near[0]
    if "insats" in row.under:
        return BudgetItem(STRUCTURAL if "struktur" in f"{row.under} {name}" else INDIVIDUAL)
    if "ränt" in name:
        return BudgetItem("fin_cost" if "kostnad" in name else "fin_income")
    sides = {StatementSection.INCOME: _INCOME, StatementSection.COST: _COST}
    under = [one for one, words in sides.items() if words.search(row.under)]
    wanted = under if len(under) == 1 else (StatementSection.COST, StatementSection.INCOME)
    named = (charts.line_by_name(name, section, lines) for section in wanted)
    # An unknown cost may be an initiative as well as the association's own: somebody must say.
    rest = (
        "other_income"
        if under == [StatementSection.INCOME]
        else "other_cost" * name.startswith("övri")
    )
    line = next(filter(None, named), rest)
    return BudgetItem(line) if line else None


def apart(stated: str, budget: BudgetPlan) -> str:
    """Return a warning if the budget's result differs from the pasted one, ignoring sign."""
    if not re.fullmatch(r"-?\d{1,15}", stated) or abs(int(stated)) == abs(budget.result()):
        return ""
    return (
        f"Tabellen från Excel hade resultatet {format_kronor(int(stated))} för {budget.year}, men "
        f"budgeten ger {format_kronor(budget.result())}. Kontrollera att varje rad är rätt "
        "angiven som intäkt eller kostnad."
    )


def names(items: Iterable[BudgetItem], lines: Mapping[str, BookLine]) -> dict[str, BudgetItem]:
    """Map every normalized name that a spreadsheet may use to its budget row."""
    found = {name: BudgetItem(line) for line, called in _ALSO_CALLED.items() for name in called}
    for item in items:
        whole = item.name or lines[item.line].name
        for name in (whole.removeprefix("Driftbidrag från "), whole, item.label(lines)):
            found[folded(name)] = item
    return found
