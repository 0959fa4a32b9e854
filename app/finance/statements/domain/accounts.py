"""Resultaträkning, balansräkning, kassaflödesanalys and notes, as LKBR sets them out. Pure."""

from collections.abc import Callable, Mapping
from dataclasses import dataclass, replace
from datetime import date, timedelta

from app.finance.books.domain.lines import NOTES, RESULTS, SECTION_WORDS, BookLine, StatementSection
from app.finance.books.domain.outcome import BookOutcome
from app.finance.budget.domain.plan import LUMP, is_contribution
from app.finance.ledger.domain import accounts_path
from app.finance.statements.domain import HEADINGS, Column, Exhibit, Item, heading, table, total
from app.funding.figures.domain.exhibits import Table
from app.kernel.text.swedish import format_day

_OF_THE_YEAR = {"opening", "direct", "equity_brought", "result"}  # which no balances tell
_PRINTED = tuple(one.value for one in StatementSection if one is not StatementSection.CLOSING)


@dataclass(frozen=True, slots=True)
class Books:
    """A year, or its first part, and the whole year before if it is known."""

    now: BookOutcome
    before: BookOutcome | None
    lines: Mapping[str, BookLine]
    same_period: BookOutcome | None = None  # of last year, beside the first part of this one

    def opening(self, booked: BookOutcome) -> BookOutcome | None:
        """Return the balances that a year began with: its own, or those of last year's end."""
        return booked.opening or (self.before if booked is self.now else None)

    def columns(
        self,
        amounts: Callable[[BookOutcome], Mapping[str, int]],
        behind: Mapping[str, str] | None = None,
        *,
        on_day: bool = False,
        periods: bool = False,
    ) -> list[Column]:
        """Return this year and last, headed by their periods or by their last days.

        ``behind`` says where the accounts are of a row that is no line or section. With
        ``periods``, the same part of last year stands between the two, if it is known.
        """
        last = self.now.year - 1
        if on_day:
            words = self.now.ends_on.isoformat(), date(last, 12, 31).isoformat()
        else:
            words = period(self.now), str(last) if self.now.whole_year else f"Helår {last}"
        shown = [*zip(words, (self.now, self.before), strict=True)]
        if periods and self.same_period:
            shown.insert(1, (period(self.same_period), self.same_period))
        found = [
            Column(name, amounts(one), links(one, behind or {})) if one else Column(name)
            for name, one in shown
        ]
        if on_day and self.before is None and self.now.opening:  # it ended as this year began
            ore = amounts(self.now.opening)
            found[-1] = Column(words[-1], {key: ore[key] for key in ore.keys() - _OF_THE_YEAR})
        return found


def period(booked: BookOutcome) -> str:
    """Write "2024", "jan–aug 2025" or "1 jan–20 dec 2025", as short as a column wants it."""
    if booked.whole_year:
        return str(booked.year)
    month = format_day(booked.ends_on, "MMMM")[:3]
    if (booked.ends_on + timedelta(days=1)).day > 1:
        return f"1 jan–{booked.ends_on.day} {month} {booked.year}"
    return f"{'jan' if booked.ends_on.month == 1 else f'jan–{month}'} {booked.year}"


def links(booked: BookOutcome, behind: Mapping[str, str]) -> dict[str, str]:
    """Return where the accounts behind each line, section and initiative are."""
    start = f"/bokforing/{booked.year}"
    found = {key: f"{start}/rader/{key}" for key in (*booked.lines, *_PRINTED)}
    found.pop(StatementSection.CLOSING, None)
    # The accounts of equity lack the year's result.
    found["equity_brought"] = found[StatementSection.EQUITY]
    found[StatementSection.EQUITY] = f"/aret/{booked.year}/bokslut/eget-kapital"
    for row, key in behind.items():
        found[row] = found.get(key) or f"/aret/{booked.year}/bokslut/{key}"
    for activity in {post.activity for post in booked.posts if post.activity}:
        found[activity.key] = accounts_path(booked.year, activity) or found.get("total", "")
    if booked.whole_year:
        return found
    return {row: f"{path}?till={booked.ends_on}" for row, path in found.items()}


def _section(section: StatementSection, *, rare: bool = False) -> Item:
    return Item(section, SECTION_WORDS[section], note=str(NOTES.get(section, "")), rare=rare)


def results(sums: Mapping[StatementSection, int]) -> dict[str, int]:
    """Return the rows of a resultaträkning from its sections; what is spent has a minus."""
    ore: dict[str, int] = {one: -one.sign * sums.get(one, 0) for one in RESULTS}
    operating = (
        ore[StatementSection.INCOME]
        + ore[StatementSection.COST]
        + ore[StatementSection.DEPRECIATION]
    )
    after_fin = operating + ore[StatementSection.FIN_INCOME] + ore[StatementSection.FIN_COST]
    result = after_fin + ore[StatementSection.EXTRAORDINARY]
    return ore | {"operating_result": operating, "after_fin": after_fin, "result": result}


def _result_word(booked: BookOutcome) -> str:
    return "Årets resultat" if booked.whole_year else "Periodens resultat"


def income_statement(books: Books) -> Table:
    """Return the resultaträkning."""
    items = (
        *map(
            _section,
            (StatementSection.INCOME, StatementSection.COST, StatementSection.DEPRECIATION),
        ),
        total("operating_result", "Verksamhetens resultat"),
        *map(_section, (StatementSection.FIN_INCOME, StatementSection.FIN_COST)),
        total("after_fin", "Resultat efter finansiella poster"),
        _section(StatementSection.EXTRAORDINARY),
        total("result", _result_word(books.now)),
    )
    columns = books.columns(
        lambda one: results({part: one.total(part) for part in RESULTS}), periods=True
    )
    return table("income_statement", HEADINGS["income_statement"], items, columns)


def _balances(booked: BookOutcome) -> dict[str, int]:
    ore: dict[str, int] = {one: booked.total(one) for one in StatementSection if one.is_balance}
    debts = ore[StatementSection.LONG_DEBT] + ore[StatementSection.LIABILITIES]
    return ore | {
        "current_assets": ore[StatementSection.RECEIVABLES] + ore[StatementSection.CASH],
        "assets": booked.assets,
        "equity_brought": booked.equity - booked.result,
        "result": booked.result,
        "equity_and_liabilities": booked.equity + ore[StatementSection.PROVISIONS] + debts,
    }


def balance_sheet(books: Books) -> Table:
    """Return the balansräkning."""
    items = (
        heading("assets_heading", "Tillgångar"),
        _section(StatementSection.FIXED_ASSETS, rare=True),
        *map(_section, (StatementSection.RECEIVABLES, StatementSection.CASH)),
        total("current_assets", "Summa omsättningstillgångar"),
        total("assets", "Summa tillgångar"),
        heading("debts_heading", "Eget kapital, avsättningar och skulder"),
        Item("equity_brought", "Balanserat resultat"),
        Item("result", _result_word(books.now)),
        total(StatementSection.EQUITY, "Summa eget kapital", str(NOTES[StatementSection.EQUITY])),
        _section(StatementSection.PROVISIONS, rare=True),
        _section(StatementSection.LONG_DEBT, rare=True),
        _section(StatementSection.LIABILITIES),
        total("equity_and_liabilities", "Summa eget kapital, avsättningar och skulder"),
    )
    columns = books.columns(_balances, on_day=True)
    return table("balance_sheet", HEADINGS["balance_sheet"], items, columns)


def without_second_sum(one: Table) -> Table:
    """Return a table as it is printed: without anläggningstillgångar the assets have one sum."""
    if any(row.key == StatementSection.FIXED_ASSETS for row in one.rows):
        return one
    return replace(one, rows=tuple(row for row in one.rows if row.key != "current_assets"))


def _flows(booked: BookOutcome, opening: BookOutcome | None) -> dict[str, int]:
    ore = {"result": booked.result, "closing": booked.total(StatementSection.CASH)}
    if opening is None:
        return ore
    grew = {
        one: booked.total(one) - opening.total(one) for one in StatementSection if one.is_balance
    }
    written_off = booked.total(StatementSection.DEPRECIATION)
    non_cash = written_off + grew[StatementSection.PROVISIONS]
    working = grew[StatementSection.LIABILITIES] - grew[StatementSection.RECEIVABLES]
    return ore | {
        "non_cash": non_cash,
        "before_working_capital": booked.result + non_cash,
        "receivables_change": -grew[StatementSection.RECEIVABLES],
        "liabilities_change": grew[StatementSection.LIABILITIES],
        "operating": booked.result + non_cash + working,
        "investing": -grew[StatementSection.FIXED_ASSETS] - written_off,
        "financing": grew[StatementSection.LONG_DEBT],
        "direct": grew[StatementSection.EQUITY] - booked.result,
        "change": grew[StatementSection.CASH],
        "opening": opening.total(StatementSection.CASH),
    }


_BEHIND_FLOWS = {
    "receivables_change": "fordringar",
    "liabilities_change": "skulder",
    "financing": "lan",
    "closing": StatementSection.CASH,
}
_DIRECT = Item("direct", "Förändringar direkt i eget kapital", rare=True)


def cash_flow(books: Books) -> Table:
    """Return the kassaflödesanalys, by the indirect method."""
    items = (
        Item("result", _result_word(books.now)),
        Item("non_cash", "Justering för ej likviditetspåverkande poster"),
        total(
            "before_working_capital", "Medel från verksamheten före förändring av rörelsekapital"
        ),
        Item("receivables_change", "Ökning (−) eller minskning av kortfristiga fordringar"),
        Item("liabilities_change", "Ökning eller minskning (−) av kortfristiga skulder"),
        total("operating", "Kassaflöde från den löpande verksamheten"),
        Item("investing", "Kassaflöde från investeringsverksamheten"),
        Item("financing", "Kassaflöde från finansieringsverksamheten"),
        _DIRECT,
        total("change", "Årets kassaflöde"),
        Item("opening", "Likvida medel vid årets början"),
        total("closing", "Likvida medel vid årets slut"),
    )
    columns = books.columns(lambda one: _flows(one, books.opening(one)), _BEHIND_FLOWS)
    remark = " ".join(
        f"Kassaflödet för {one.heading} kan inte räknas ut, eftersom ingående balanser saknas."
        for one in columns
        if one.ore and "opening" not in one.ore
    )
    return table("cash_flow", HEADINGS["cash_flow"], items, columns, remark)


def investments(books: Books) -> Exhibit:
    """Return the investeringsredovisning: one sentence when nothing is owned or bought."""

    def amounts(booked: BookOutcome) -> dict[str, int]:
        ore = {
            "depreciation": -booked.total(StatementSection.DEPRECIATION),
            "closing": booked.total(StatementSection.FIXED_ASSETS),
        }
        if opening := books.opening(booked):
            ore["opening"] = opening.total(StatementSection.FIXED_ASSETS)
            ore["invested"] = ore["closing"] - ore["opening"] - ore["depreciation"]
        return ore

    columns = books.columns(amounts, {"closing": StatementSection.FIXED_ASSETS})
    if not any(columns[0].ore.values()):
        return f"Förbundet har inte gjort några investeringar under {books.now.year}."
    items = (
        Item("opening", "Anläggningstillgångar vid årets början"),
        Item("invested", "Årets investeringar, netto"),
        Item("depreciation", "Avskrivningar"),
        total("closing", "Anläggningstillgångar vid årets slut"),
    )
    return table("investments", HEADINGS["investments"], items, columns)


def notes(books: Books) -> tuple[Table, ...]:
    """Return the notes: the lines of four sections, and how equity has changed."""
    listed = [_note(books, section) for section in NOTES if section is not StatementSection.EQUITY]
    return (*listed, _equity_note(books))


def _named(section: StatementSection) -> tuple[str, str]:
    return f"note_{NOTES[section]}", f"Not {NOTES[section]}. {SECTION_WORDS[section]}"


def _note(books: Books, section: StatementSection) -> Table:
    own = [line for line in books.lines.values() if line.section is section]

    def amounts(booked: BookOutcome) -> dict[str, int]:
        ore = booked.lines
        # Contributions that are booked together do not say that a member has paid nothing.
        known = (
            one for one in own if one.key in ore or not (ore.get(LUMP) and is_contribution(one.key))
        )
        return {line.key: ore.get(line.key, 0) for line in known} | {"total": booked.total(section)}

    items = (*(Item(line.key, line.name, rare=True) for line in own), total("total", "Summa"))
    columns = books.columns(
        amounts, {"total": section}, on_day=section.is_balance, periods=not section.is_balance
    )
    return table(*_named(section), items, columns)


def _equity_note(books: Books) -> Table:
    def amounts(booked: BookOutcome) -> dict[str, int]:
        brought, opening = booked.equity - booked.result, books.opening(booked)
        began = opening.equity if opening else brought
        ore = {"opening": began, "direct": brought - began}
        return ore | {"result": booked.result, "total": booked.equity}

    items = (
        Item("opening", "Eget kapital vid årets början"),
        _DIRECT,
        Item("result", _result_word(books.now)),
        total("total", "Summa eget kapital"),
    )
    columns = books.columns(amounts, {"total": StatementSection.EQUITY}, on_day=True)
    return table(*_named(StatementSection.EQUITY), items, columns)
