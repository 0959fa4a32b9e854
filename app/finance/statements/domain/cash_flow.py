"""The books that the statements are made of, the kassaflödesanalys and the investments. Pure."""

from collections.abc import Callable, Mapping
from dataclasses import dataclass
from datetime import date, timedelta

from app.finance.books.domain.lines import FINANCIAL_ASSETS, BookLine, StatementSection, line_url_slug
from app.finance.books.domain.outcome import BookOutcome, accounts_path, is_year_end
from app.finance.budget.domain.plan import fold_name
from app.finance.statements.domain.asset_movements import Movements, equipment_value, line_amount, securities_value
from app.finance.statements.domain.tables import HEADINGS, Column, Exhibit, Item, build_amounts_table, total_item
from app.funding.figures.domain.exhibits import Table
from app.funding.ledger.domain.activities import Activity
from app.kernel.text.swedish import format_day

# cannot be derived from balances alone
_YEAR_FLOW_KEYS = {"opening", "direct", "equity_brought", "result"}
_PRINTED_SECTIONS = tuple(section.value for section in StatementSection if section is not StatementSection.CLOSING)


@dataclass(frozen=True, slots=True)
class Books:
    """A year, or its first part, and the whole year before if it is known."""

    now: BookOutcome
    before: BookOutcome | None
    lines: Mapping[str, BookLine]
    same_period: BookOutcome | None = None  # The same part of last year, for a part-year.
    # The year before last, if last year has no opening balances.
    earlier: BookOutcome | None = None

    def opening(self, booked: BookOutcome) -> BookOutcome | None:
        """Return the balances that a year began with: its own, or those of last year's end."""
        if booked.opening:
            return booked.opening
        if booked is self.now:
            return self.before
        return self.earlier if booked is self.before else None

    @property
    def balance_days(self) -> tuple[date, date]:
        """The days of the balansräkning's two columns."""
        return self.now.ends_on, date(self.now.year - 1, 12, 31)

    def list_used_lines(self, section: StatementSection) -> set[str]:
        """Return the keys of a section's lines that have an amount in some column."""
        same_period = None if section.is_balance else self.same_period
        years = filter(None, (self.now, self.before or self.now.opening, same_period))
        return {
            key for booked in years for key, ore in booked.lines.items() if ore and self.lines[key].section is section
        }

    def has_amounts(self, section: StatementSection) -> bool:
        """Say whether any line of a section has an amount in a column, also if they cancel out."""
        return bool(self.list_used_lines(section))

    def compute_equity_change(self, booked: BookOutcome) -> dict[str, int]:
        """Return the equity at the start of a year, what was booked directly on it, and the result."""
        brought_forward = booked.equity - booked.result
        opening = self.opening(booked)
        opening_equity = opening.equity if opening else brought_forward
        return {"opening": opening_equity, "direct": brought_forward - opening_equity, "result": booked.result}

    def columns(
        self,
        get_amounts: Callable[[BookOutcome], Mapping[str, int]],
        link_keys: Mapping[str, str] | None = None,
        *,
        on_day: bool = False,
        periods: bool = False,
    ) -> list[Column]:
        """Build this year's and last year's columns, headed by period or by end date.

        ``link_keys`` gives the accounts page of rows that are not a line or a section. With
        ``periods``, the same part of last year is inserted between the two, if it is known.
        """
        last_year = self.now.year - 1
        if on_day:
            headings = [day.isoformat() for day in self.balance_days]
        else:
            previous = str(last_year) if self.now.whole_year else f"Helår {last_year}"
            headings = [format_period_heading(self.now), previous]
        headed_outcomes = [*zip(headings, (self.now, self.before), strict=True)]
        if periods and self.same_period:
            headed_outcomes.insert(1, (format_period_heading(self.same_period), self.same_period))
        columns = [
            Column(column_heading, get_amounts(outcome), build_account_links(outcome, link_keys or {}))
            if outcome
            else Column(column_heading)
            for column_heading, outcome in headed_outcomes
        ]
        if on_day and self.before is None and self.now.opening:  # it ended as this year began
            ore = get_amounts(self.now.opening)
            columns[-1] = Column(headings[-1], {key: ore[key] for key in ore.keys() - _YEAR_FLOW_KEYS})
        return columns


def format_period_heading(booked: BookOutcome) -> str:
    return format_period_until(booked.ends_on)


def format_period_until(day: date) -> str:
    """Format a period for a column: "2024", "jan–aug 2025" or "1 jan–20 dec 2025"."""
    if is_year_end(day):
        return str(day.year)
    month = format_day(day, "MMMM")[:3]
    if (day + timedelta(days=1)).day > 1:
        return f"1 jan–{day.day} {month} {day.year}"
    return f"{'jan' if day.month == 1 else f'jan–{month}'} {day.year}"


def build_account_links(booked: BookOutcome, link_keys: Mapping[str, str]) -> dict[str, str]:
    """Map each line, section and initiative to the URL of its accounts."""
    base_path = f"/bokforing/{booked.year}"
    slugs = (*booked.lines, *map(line_url_slug, booked.lines), *_PRINTED_SECTIONS)
    urls = {key: f"{base_path}/rader/{key}" for key in slugs}
    urls.pop(StatementSection.CLOSING, None)
    # The accounts of equity lack the year's result.
    urls["equity_brought"] = urls[StatementSection.EQUITY]
    urls[StatementSection.EQUITY] = f"/aret/{booked.year}/bokslut/eget-kapital"
    for row, key in link_keys.items():
        urls[row] = urls.get(key) or f"/aret/{booked.year}/bokslut/{key}"
    for activity in {post.activity for post in booked.posts if post.activity}:
        urls[activity_row_key(activity)] = accounts_path(booked.year, activity) or urls.get("total", "")
    if booked.whole_year:
        return urls
    return {row: f"{path}?till={booked.ends_on}" for row, path in urls.items()}


def activity_row_key(activity: Activity) -> str:
    """Return an activity's row key. It must not change: frozen documents are compared by it."""
    is_plain = activity.initiative_id or not activity.is_named
    return activity.key if is_plain else f"named-{fold_name(activity.first_name)}"


def result_label(booked: BookOutcome) -> str:
    return "Årets resultat" if booked.whole_year else "Periodens resultat"


def _compute_cash_flow_rows(booked: BookOutcome, opening: BookOutcome | None) -> dict[str, int]:
    """Compute the cash flow rows; only result and closing cash without an opening."""
    ore = {"result": booked.result, "closing": booked.total(StatementSection.CASH)}
    if opening is None:
        return ore
    movements = Movements(booked, opening)
    non_cash = sum(movements.non_cash.values())
    working_capital_change = movements.growth(StatementSection.LIABILITIES) - movements.growth(
        StatementSection.RECEIVABLES
    )
    return ore | {
        "non_cash": non_cash,
        "before_working_capital": booked.result + non_cash,
        "receivables_change": -movements.growth(StatementSection.RECEIVABLES),
        "liabilities_change": movements.growth(StatementSection.LIABILITIES),
        "operating": booked.result + non_cash + working_capital_change,
        "investing": movements.equipment_flow + movements.securities_flow,
        "equipment": movements.equipment_flow,
        "securities": movements.securities_flow,
        "financing": movements.growth(StatementSection.LONG_DEBT),
        "direct": movements.growth(StatementSection.EQUITY) - booked.result,
        "change": movements.growth(StatementSection.CASH),
        "opening": opening.total(StatementSection.CASH),
    }


_CASH_FLOW_LINK_KEYS = {
    "receivables_change": "fordringar",
    "liabilities_change": "skulder",
    "financing": "lan",
    "closing": StatementSection.CASH,
}
DIRECT_EQUITY_ITEM = Item("direct", "Förändringar direkt i eget kapital", rare=True)


def build_cash_flow(books: Books) -> Table:
    """Build the cash flow statement (kassaflödesanalys), by the indirect method."""
    columns = books.columns(
        lambda outcome: _compute_cash_flow_rows(outcome, books.opening(outcome)), _CASH_FLOW_LINK_KEYS
    )
    investing_parts = (
        Item("equipment", "varav inventarier med mera", rare=True),
        Item("securities", "varav placeringar och värdepapper"),
    )
    items = (
        Item("result", result_label(books.now)),
        Item("non_cash", "Justering för ej likviditetspåverkande poster"),
        total_item("before_working_capital", "Medel från verksamheten före förändring av rörelsekapital"),
        Item("receivables_change", "Ökning (−) eller minskning av kortfristiga fordringar"),
        Item("liabilities_change", "Ökning eller minskning (−) av kortfristiga skulder"),
        total_item("operating", "Kassaflöde från den löpande verksamheten"),
        Item("investing", "Kassaflöde från investeringsverksamheten"),
        *(investing_parts if any(column.ore.get("securities") for column in columns) else ()),
        Item("financing", "Kassaflöde från finansieringsverksamheten"),
        DIRECT_EQUITY_ITEM,
        total_item("change", "Årets kassaflöde"),
        Item("opening", "Likvida medel vid årets början"),
        total_item("closing", "Likvida medel vid årets slut"),
    )
    remark = " ".join(
        f"Kassaflödet för {column.heading} kan inte räknas ut, eftersom ingående balanser saknas."
        for column in columns
        if column.ore and "opening" not in column.ore
    )
    return build_amounts_table("cash_flow", HEADINGS["cash_flow"], items, columns, remark)


def build_investments(books: Books) -> Exhibit:
    """Build the investeringsredovisning; only a sentence when nothing is owned or bought."""

    def amounts(booked: BookOutcome) -> dict[str, int]:
        ore = {"depreciation": -booked.total(StatementSection.DEPRECIATION), "closing": equipment_value(booked)}
        if opening := books.opening(booked):
            ore["opening"] = equipment_value(opening)
            ore["invested"] = Movements(booked, opening).invested
        return ore

    years = [*filter(None, (books.now, books.opening(books.now), books.before))]
    has_financial = any(line_amount(booked, FINANCIAL_ASSETS) for booked in years)
    link_keys = {} if has_financial else {"closing": StatementSection.FIXED_ASSETS.value}
    columns = books.columns(amounts, link_keys)
    if not any(columns[0].ore.values()):
        qualifier = " i inventarier eller liknande" * any(map(securities_value, years))
        return f"Förbundet har inte gjort några investeringar{qualifier} under {books.now.year}."
    items = (
        Item("opening", "Anläggningstillgångar vid årets början"),
        Item("invested", "Årets investeringar, netto"),
        Item("depreciation", "Avskrivningar"),
        total_item("closing", "Anläggningstillgångar vid årets slut"),
    )
    remark = "Finansiella anläggningstillgångar ingår inte." if has_financial else ""
    return build_amounts_table("investments", HEADINGS["investments"], items, columns, remark)
