"""A budget as it is copied from a spreadsheet: names first, then a column for each year. Pure."""

from __future__ import annotations

import re
from collections.abc import Iterable, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass
from itertools import groupby

from app.books.domain import charts
from app.books.domain.lines import INDIVIDUAL, STATE, STRUCTURAL, Line, Section
from app.books.domain.outcome import whole_kronor
from app.budget.domain.plan import (
    FRAME_LINES,
    LUMP,
    MOST_ROWS,
    YEARS,
    Item,
    Plan,
    are_alike,
    folded,
)
from app.kernel import reading
from app.kernel.errors import DomainError
from app.kernel.money import kronor

_YEAR = re.compile(r"[^\d]*(20\d\d)[^\d]*")
_THOUSANDS = re.compile(r"\b(?:tkr|ksek|tsek|tusental?)\b", re.IGNORECASE)
_SUM = re.compile(
    r"(?:(?:del)?summa|s:a|totalt?|totala|(?:årets |budgeterat )?resultat|\w+gående|eget kapital)\b"
    r"|.*\btotalt$"
)
_RESULT = re.compile(r"(?:årets |budgeterat |beräknat )?resultat:?")
_HEADING = re.compile("intäkt|inkomst|kostnad|utgift|insatser|finansiell")
_INCOME = re.compile("intäkt|inkomst")
_NOTHING = re.compile(r"[-–−]?\s*(?:kr)?")
_LETTER = re.compile(r"[^\W\d]")
_ALSO_CALLED = {
    STATE: ("staten", "försäkringskassan"),
    LUMP: ("medlemsbidrag", "medlemsavgift", "medlemsavgifter", "medlemmarnas bidrag"),
    INDIVIDUAL: ("nya insatser", "ej fördelat", "ej fördelade medel", "ofördelade medel"),
}


def _years(cells: Sequence[str]) -> dict[int, int]:
    """Return the column of each year if the row is a heading; of two, a budget's goes first."""
    found = {at: _YEAR.fullmatch(cell) for at, cell in enumerate(cells) if at and cell}
    if any(not said and re.search(r"\d", cells[at]) for at, said in found.items()):
        return {}
    planned = sorted(found, key=lambda at: bool(re.search("(?i)budget|plan", cells[at])))
    return {int(said[1]): at for at in planned if (said := found[at])}


def _ore(label: str, text: str, *, thousands: bool) -> int:
    """Read a cell as whole kronor."""
    if _NOTHING.fullmatch(text):
        return 0
    try:
        ore = reading.ore(f"{text} tkr" if thousands and not _LETTER.search(text) else text)
    except reading.UnreadableError as error:
        raise DomainError("budget.paste_amount", field="pasted", row=label, why=error) from None
    return whole_kronor(ore) * 100


@dataclass(slots=True)
class PastedRow:
    """A row with its signs; ``odd`` when its sign is another than its neighbours'."""

    label: str
    under: str  # the nearest heading
    amounts: dict[int, int]  # öre by which of the three years
    odd: bool = False

    @property
    def negative(self) -> bool:
        """Say whether it is written with a minus."""
        return sum(self.amounts.values()) < 0


@dataclass(frozen=True, slots=True)
class Pasted:
    """A table's rows, and the result that it states itself for the first year."""

    rows: Sequence[PastedRow]
    result: int | None

    @property
    def remarks(self) -> list[str]:
        """Return what somebody must look at."""
        return [
            f"”{one.label}” har ett annat tecken än raderna omkring. En budget har inga "
            "minusposter: lägg raden bland intäkterna om den minskar kostnaderna, och tvärtom."
            for one in self.rows
            if one.odd
        ]


def read(rows: Sequence[Sequence[str]], year: int) -> Pasted:
    """Return a table's rows; sums are passed over.

    Raises:
        DomainError: on ``pasted``, with the row and the cause.
    """
    blocks: list[list[PastedRow]] = [[]]  # between headings and sums
    columns: dict[int, int] = {}
    thousands, under, result = False, "", None
    for cells in rows:
        begun = any(blocks)
        named = next((at for at, cell in enumerate(cells) if _LETTER.search(cell)), len(cells))
        filled = [at for at in range(named + 1, len(cells)) if re.search(r"\d", cells[at])]
        label = "".join(cells[named : named + 1])
        if not begun and (years := _years(cells)):
            if year not in years:
                raise DomainError("budget.paste_years", field="pasted", year=year)
            columns, filled = {at: years[year + at] for at in YEARS if year + at in years}, []
        if not filled:
            thousands = thousands or (not begun and bool(_THOUSANDS.search(" ".join(cells))))
            if _HEADING.search(folded(label)):
                under = folded(label)
                blocks.append([])
        elif not _SUM.match(folded(label)):
            amounts = _amounts(cells, named, columns, thousands=thousands)
            blocks[-1].append(PastedRow(label, under, amounts))
        else:
            blocks.append([])
            if _RESULT.fullmatch(folded(label)):
                with suppress(DomainError):
                    result = _amounts(cells, named, columns, thousands=thousands).get(0)
    return Pasted(_with_odd_marked(blocks), result)


def _amounts(
    cells: Sequence[str], named: int, columns: Mapping[int, int], *, thousands: bool
) -> dict[int, int]:
    label, after = cells[named], range(named + 1, len(cells))
    if not columns and any(re.search(r"\d", cells[at]) for at in after[len(YEARS) :]):
        raise DomainError("budget.paste_columns", field="pasted", row=label)
    return {
        at: _ore(label, "".join(cells[column : column + 1]), thousands=thousands)
        for at, column in (columns or dict(enumerate(after[: len(YEARS)]))).items()
    }


def _with_odd_marked(blocks: Sequence[Sequence[PastedRow]]) -> list[PastedRow]:
    found = [one for block in blocks for one in block]
    if not found:
        raise DomainError("budget.paste_nothing", field="pasted")
    if len(found) > MOST_ROWS:
        raise DomainError("budget.many", field="pasted", most=MOST_ROWS)
    for block in blocks:
        rows = [one for one in block if any(one.amounts.values())]
        if rows and not rows[0].under:  # without headings the incomes come first, in their sign
            rows = rows[len(list(next(groupby(rows, lambda one: one.negative))[1])) :]
        signs = [one.negative for one in rows]
        for one in rows:
            one.odd = (signs.count(one.negative), one.negative == signs[0]) < (len(signs) / 2, True)
    return found


def likely(row: PastedRow, items: Iterable[Item], lines: Mapping[str, Line]) -> Item | None:
    """Return the initiative or the line that a row of an unknown name probably belongs to."""
    name = folded(row.label)
    if row.odd:
        other = "other_cost" if _INCOME.search(row.under) else "other_income"
        interest = "fin_cost" if "kostnad" in name else "fin_income"
        return Item(interest if "ränt" in name else other)
    near = [
        one for one in items if one.name and one.line in FRAME_LINES and are_alike(name, one.name)
    ]
    if len(near) == 1 and not _INCOME.search(row.under):
        return near[0]
    if "insats" in row.under:
        return Item(STRUCTURAL if "struktur" in f"{row.under} {name}" else INDIVIDUAL)
    if "ränt" in name:
        return Item("fin_cost" if "kostnad" in name else "fin_income")
    sides = {Section.INCOME: _INCOME, Section.COST: re.compile("kostnad|utgift")}
    under = [one for one, words in sides.items() if words.search(row.under)]
    wanted = under if len(under) == 1 else (Section.COST, Section.INCOME)
    named = (charts.line_by_name(name, section, lines) for section in wanted)
    rest = {(Section.INCOME,): "other_income", (Section.COST,): "other_cost"}.get(tuple(under))
    line = next(filter(None, named), rest)
    return Item(line) if line else None


def apart(stated: str, plan: Plan) -> str:
    """Say so when a budget has not the result that its pasted table stated, in either sign."""
    if not re.fullmatch(r"-?\d{1,15}", stated) or abs(int(stated)) == abs(plan.result()):
        return ""
    return (
        f"Tabellen från Excel hade resultatet {kronor(int(stated))} för {plan.year}, men budgeten "
        f"ger {kronor(plan.result())}. Se efter att varje rad hör till rätt sida."
    )


def names(items: Iterable[Item], lines: Mapping[str, Line]) -> dict[str, Item]:
    """Return the rows of a budget by what a spreadsheet may call them, folded."""
    found = {name: Item(line) for line, called in _ALSO_CALLED.items() for name in called}
    for item in items:
        whole = item.name or lines[item.line].name
        for name in (whole.removeprefix("Driftbidrag från "), whole, item.label(lines)):
            found[folded(name)] = item
    return found
