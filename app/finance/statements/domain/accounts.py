"""Resultaträkning, balansräkning, kassaflödesanalys and investments, as in LKBR. Pure."""

from collections.abc import Callable, Mapping
from dataclasses import dataclass, replace
from datetime import date, timedelta

from app.finance.books.domain.lines import (
    CURRENT_ASSETS,
    FINANCIAL_ASSETS,
    RESULTS,
    SECTION_WORDS,
    BookLine,
    StatementSection,
    line_address,
)
from app.finance.books.domain.outcome import BookOutcome
from app.finance.budget.domain.plan import folded
from app.finance.ledger.domain import accounts_path
from app.finance.statements.domain import HEADINGS, Column, Exhibit, Item, heading, table, total
from app.finance.statements.domain.movements import Movements, equipment, on_line, securities
from app.funding.figures.domain.exhibits import Table
from app.funding.ledger.domain.activities import Activity
from app.kernel.text.swedish import format_day

# cannot be derived from balances alone
_OF_THE_YEAR = {"opening", "direct", "equity_brought", "result"}
_PRINTED = tuple(one.value for one in StatementSection if one is not StatementSection.CLOSING)


@dataclass(frozen=True, slots=True)
class Books:
    """A year, or its first part, and the whole year before if it is known."""

    now: BookOutcome
    before: BookOutcome | None
    lines: Mapping[str, BookLine]
    same_period: BookOutcome | None = None  # of last year, beside the first part of this one
    earlier: BookOutcome | None = None  # the whole year before last, where last year's start lacks

    def opening(self, booked: BookOutcome) -> BookOutcome | None:
        """Return the balances that a year began with: its own, or those of last year's end."""
        if booked.opening:
            return booked.opening
        if booked is self.now:
            return self.before
        return self.earlier if booked is self.before else None

    def has_amounts(self, section: StatementSection) -> bool:
        """Say whether any line of a section has an amount in a column, also if they cancel out."""
        same_period = None if section.is_balance else self.same_period
        years = filter(None, (self.now, self.before or self.now.opening, same_period))
        return any(
            ore and self.lines[key].section is section
            for booked in years
            for key, ore in booked.lines.items()
        )

    def columns(
        self,
        amounts: Callable[[BookOutcome], Mapping[str, int]],
        behind: Mapping[str, str] | None = None,
        *,
        on_day: bool = False,
        periods: bool = False,
    ) -> list[Column]:
        """Build this year's and last year's columns, headed by period or by end date.

        ``link_keys`` gives the accounts page of rows that are not a line or a section. With
        ``periods``, the same part of last year is inserted between the two, if it is known.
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
    """Format a period for a column: "2024", "jan–aug 2025" or "1 jan–20 dec 2025"."""
    if booked.whole_year:
        return str(booked.year)
    month = format_day(booked.ends_on, "MMMM")[:3]
    if (booked.ends_on + timedelta(days=1)).day > 1:
        return f"1 jan–{booked.ends_on.day} {month} {booked.year}"
    return f"{'jan' if booked.ends_on.month == 1 else f'jan–{month}'} {booked.year}"


def links(booked: BookOutcome, behind: Mapping[str, str]) -> dict[str, str]:
    """Map each line, section and initiative to the URL of its accounts."""
    start = f"/bokforing/{booked.year}"
    addresses = (*booked.lines, *map(line_address, booked.lines), *_PRINTED)
    found = {key: f"{start}/rader/{key}" for key in addresses}
    found.pop(StatementSection.CLOSING, None)
    # The accounts of equity lack the year's result.
    found["equity_brought"] = found[StatementSection.EQUITY]
    found[StatementSection.EQUITY] = f"/aret/{booked.year}/bokslut/eget-kapital"
    for row, key in behind.items():
        found[row] = found.get(key) or f"/aret/{booked.year}/bokslut/{key}"
    for activity in {post.activity for post in booked.posts if post.activity}:
        found[row_key(activity)] = accounts_path(booked.year, activity) or found.get("total", "")
    if booked.whole_year:
        return found
    return {row: f"{path}?till={booked.ends_on}" for row, path in found.items()}


def row_key(activity: Activity) -> str:
    """Return an activity's row key. It must not change: frozen documents are compared by it."""
    is_plain = activity.initiative_id or not activity.is_named
    return activity.key if is_plain else f"named-{folded(activity.name)}"


def _section(section: StatementSection, *, rare: bool = False) -> Item:
    return Item(section, SECTION_WORDS[section], rare=rare)


def results(sums: Mapping[StatementSection, int]) -> dict[str, int]:
    """Compute the income statement's rows from section totals, with costs negative."""
    ore: dict[str, int] = {one: -one.sign * sums.get(one, 0) for one in RESULTS}
    operating = (
        ore[StatementSection.INCOME]
        + ore[StatementSection.COST]
        + ore[StatementSection.DEPRECIATION]
    )
    after_fin = operating + ore[StatementSection.FIN_INCOME] + ore[StatementSection.FIN_COST]
    result = after_fin + ore[StatementSection.EXTRAORDINARY]
    return ore | {"operating_result": operating, "after_fin": after_fin, "result": result}


def result_word(booked: BookOutcome) -> str:
    return "Årets resultat" if booked.whole_year else "Periodens resultat"


def income_statement(books: Books) -> Table:
    """Build the income statement (resultaträkning) table."""
    items = (
        *map(
            _section,
            (StatementSection.INCOME, StatementSection.COST, StatementSection.DEPRECIATION),
        ),
        total("operating_result", "Verksamhetens resultat"),
        *map(_section, (StatementSection.FIN_INCOME, StatementSection.FIN_COST)),
        total("after_fin", "Resultat efter finansiella poster"),
        _section(StatementSection.EXTRAORDINARY),
        total("result", result_word(books.now)),
    )
    columns = books.columns(
        lambda one: results({part: one.total(part) for part in RESULTS}), periods=True
    )
    return table("income_statement", HEADINGS["income_statement"], items, columns)


def _balances(booked: BookOutcome) -> dict[str, int]:
    ore: dict[str, int] = {one: booked.total(one) for one in StatementSection if one.is_balance}
    debts = ore[StatementSection.LONG_DEBT] + ore[StatementSection.LIABILITIES]
    return ore | {
        "current_assets": sum(ore[section] for section in CURRENT_ASSETS),
        "assets": booked.assets,
        "equity_brought": booked.equity - booked.result,
        "result": booked.result,
        "equity_and_liabilities": booked.equity + ore[StatementSection.PROVISIONS] + debts,
    }


def balance_sheet(books: Books) -> Table:
    """Build the balance sheet (balansräkning) table."""

    def optional(section: StatementSection) -> Item:
        return _section(section, rare=not books.has_amounts(section))

    items = (
        heading("assets_heading", "Tillgångar"),
        optional(StatementSection.FIXED_ASSETS),
        heading("current_heading", "Omsättningstillgångar"),
        _section(StatementSection.RECEIVABLES),
        optional(StatementSection.PLACEMENTS),
        _section(StatementSection.CASH),
        total("current_assets", "Summa omsättningstillgångar"),
        total("assets", "Summa tillgångar"),
        heading("debts_heading", "Eget kapital, avsättningar och skulder"),
        Item("equity_brought", "Balanserat resultat"),
        Item("result", result_word(books.now)),
        total(StatementSection.EQUITY, "Summa eget kapital"),
        optional(StatementSection.PROVISIONS),
        optional(StatementSection.LONG_DEBT),
        _section(StatementSection.LIABILITIES),
        total("equity_and_liabilities", "Summa eget kapital, avsättningar och skulder"),
    )
    columns = books.columns(_balances, on_day=True)
    return table("balance_sheet", HEADINGS["balance_sheet"], items, columns)


def without_second_sum(one: Table) -> Table:
    """Remove the current assets heading and sum from a table that has no fixed assets."""
    if any(row.key == StatementSection.FIXED_ASSETS for row in one.rows):
        return one
    return replace(
        one,
        rows=tuple(row for row in one.rows if row.key not in {"current_heading", "current_assets"}),
    )


def _flows(booked: BookOutcome, opening: BookOutcome | None) -> dict[str, int]:
    ore = {"result": booked.result, "closing": booked.total(StatementSection.CASH)}
    if opening is None:
        return ore
    grew = {
        one: booked.total(one) - opening.total(one) for one in StatementSection if one.is_balance
    }
    movements = Movements(booked, opening)
    non_cash = sum(movements.non_cash.values())
    working = grew[StatementSection.LIABILITIES] - grew[StatementSection.RECEIVABLES]
    return ore | {
        "non_cash": non_cash,
        "before_working_capital": booked.result + non_cash,
        "receivables_change": -grew[StatementSection.RECEIVABLES],
        "liabilities_change": grew[StatementSection.LIABILITIES],
        "operating": booked.result + non_cash + working,
        "investing": movements.equipment_flow + movements.securities_flow,
        "equipment": movements.equipment_flow,
        "securities": movements.securities_flow,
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
DIRECT = Item("direct", "Förändringar direkt i eget kapital", rare=True)


def cash_flow(books: Books) -> Table:
    """Build the cash flow statement (kassaflödesanalys), by the indirect method."""
    columns = books.columns(lambda one: _flows(one, books.opening(one)), _BEHIND_FLOWS)
    investing_parts = (
        Item("equipment", "varav inventarier med mera", rare=True),
        Item("securities", "varav placeringar och värdepapper"),
    )
    items = (
        Item("result", result_word(books.now)),
        Item("non_cash", "Justering för ej likviditetspåverkande poster"),
        total(
            "before_working_capital", "Medel från verksamheten före förändring av rörelsekapital"
        ),
        Item("receivables_change", "Ökning (−) eller minskning av kortfristiga fordringar"),
        Item("liabilities_change", "Ökning eller minskning (−) av kortfristiga skulder"),
        total("operating", "Kassaflöde från den löpande verksamheten"),
        Item("investing", "Kassaflöde från investeringsverksamheten"),
        *(investing_parts if any(column.ore.get("securities") for column in columns) else ()),
        Item("financing", "Kassaflöde från finansieringsverksamheten"),
        DIRECT,
        total("change", "Årets kassaflöde"),
        Item("opening", "Likvida medel vid årets början"),
        total("closing", "Likvida medel vid årets slut"),
    )
    remark = " ".join(
        f"Kassaflödet för {one.heading} kan inte räknas ut, eftersom ingående balanser saknas."
        for one in columns
        if one.ore and "opening" not in one.ore
    )
    return table("cash_flow", HEADINGS["cash_flow"], items, columns, remark)


def investments(books: Books) -> Exhibit:
    """Build the investeringsredovisning; only a sentence when nothing is owned or bought."""

    def amounts(booked: BookOutcome) -> dict[str, int]:
        ore = {
            "depreciation": -booked.total(StatementSection.DEPRECIATION),
            "closing": equipment(booked),
        }
        if opening := books.opening(booked):
            ore["opening"] = equipment(opening)
            ore["invested"] = Movements(booked, opening).invested
        return ore

    years = [*filter(None, (books.now, books.opening(books.now), books.before))]
    has_financial = any(on_line(booked, FINANCIAL_ASSETS) for booked in years)
    behind = {} if has_financial else {"closing": StatementSection.FIXED_ASSETS.value}
    columns = books.columns(amounts, behind)
    if not any(columns[0].ore.values()):
        what = " i inventarier eller liknande" * any(map(securities, years))
        return f"Förbundet har inte gjort några investeringar{what} under {books.now.year}."
    items = (
        Item("opening", "Anläggningstillgångar vid årets början"),
        Item("invested", "Årets investeringar, netto"),
        Item("depreciation", "Avskrivningar"),
        total("closing", "Anläggningstillgångar vid årets slut"),
    )
    remark = "Finansiella anläggningstillgångar ingår inte." if has_financial else ""
    return table("investments", HEADINGS["investments"], items, columns, remark)
