"""A budget as it is copied from a spreadsheet: names first, then a column for each year. Pure."""

from __future__ import annotations

import re
from collections.abc import Iterable, Mapping, Sequence

from app.books.domain.lines import INDIVIDUAL, STATE, Line
from app.books.domain.outcome import whole_kronor
from app.budget.domain.plan import LUMP, MOST_ROWS, YEARS, Item, folded
from app.kernel import reading
from app.kernel.errors import DomainError

_YEAR = re.compile(r"[^\d]*(20\d\d)[^\d]*")
_THOUSANDS = re.compile(r"\b(?:tkr|ksek|tsek|tusental?)\b", re.IGNORECASE)
_SUM = re.compile(
    r"(?:(?:del)?summa|s:a|totalt?|totala|(?:årets |budgeterat )?resultat|\w+gående|eget kapital)\b"
    r"|.*\btotalt$"
)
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
    """Read a cell as whole kronor; costs are written with and without a minus."""
    if _NOTHING.fullmatch(text):
        return 0
    try:
        ore = reading.ore(f"{text} tkr" if thousands and not _LETTER.search(text) else text)
    except reading.UnreadableError as error:
        raise DomainError("budget.paste_amount", field="pasted", row=label, why=error) from None
    return abs(whole_kronor(ore)) * 100


def read(rows: Sequence[Sequence[str]], year: int) -> dict[str, dict[int, int]]:
    """Return öre by name and by which of the three years; headings and sums are passed over.

    Raises:
        DomainError: on ``pasted``, with the row and the cause.
    """
    found: dict[str, dict[int, int]] = {}
    columns: dict[int, int] = {}
    thousands = False
    for cells in rows:
        if not found and (years := _years(cells)):
            if year not in years:
                raise DomainError("budget.paste_years", field="pasted", year=year)
            columns = {at: years[year + at] for at in YEARS if year + at in years}
            thousands = thousands or bool(_THOUSANDS.search(" ".join(cells)))
            continue
        named = next((at for at, cell in enumerate(cells) if _LETTER.search(cell)), len(cells))
        filled = [at for at in range(named + 1, len(cells)) if re.search(r"\d", cells[at])]
        if not filled:
            thousands = thousands or (not found and bool(_THOUSANDS.search(" ".join(cells))))
        elif not _SUM.match(folded(label := cells[named])):
            if not columns and filled[-1] - named > len(YEARS):
                raise DomainError("budget.paste_columns", field="pasted", row=label)
            own = found.setdefault(label, {})
            places = columns or dict(enumerate(range(named + 1, len(cells))[: len(YEARS)]))
            for at, column in places.items():
                text = "".join(cells[column : column + 1])  # empty cells at the end are not copied
                own[at] = own.get(at, 0) + _ore(label, text, thousands=thousands)
    if not found:
        raise DomainError("budget.paste_nothing", field="pasted")
    if len(found) > MOST_ROWS:
        raise DomainError("budget.many", field="pasted", most=MOST_ROWS)
    return found


def names(items: Iterable[Item], lines: Mapping[str, Line]) -> dict[str, Item]:
    """Return the rows of a budget by what a spreadsheet may call them, folded."""
    found = {name: Item(line) for line, called in _ALSO_CALLED.items() for name in called}
    for item in items:
        whole = item.name or lines[item.line].name
        for name in (whole.removeprefix("Driftbidrag från "), whole, item.label(lines)):
            found[folded(name)] = item
    return found
