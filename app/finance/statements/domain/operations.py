"""Tables comparing the books with budget, forecast and earlier years. Pure."""

from collections import Counter
from collections.abc import Callable, Iterable, Mapping, Sequence
from dataclasses import dataclass, replace
from datetime import date
from typing import NamedTuple

from app.finance.books.domain.lines import ASSETS, DEBTS, RESULTS, BookLine, StatementSection
from app.finance.books.domain.outcome import AccountPost, BookOutcome, KeyFigures
from app.finance.budget.domain import plan
from app.finance.ledger.domain import book_entries
from app.finance.statements.domain import HEADINGS, UNKNOWN, Column, Item, table, total
from app.finance.statements.domain.accounts import Books, period, row_key
from app.funding.figures.domain.display import format_count
from app.funding.figures.domain.exhibits import Cell, Chart, Row, Table, Unit
from app.funding.ledger.domain import Entry, Ledger, Measure
from app.funding.ledger.domain.activities import (
    ADMINISTRATION,
    UNALLOCATED,
    Activity,
    label_activities,
)
from app.kernel.core.money import NBSP, sum_by_key
from app.kernel.text.swedish import format_day, join_words

OVERVIEW_YEARS = 5
DEVIATION = "Avvikelse"
_BEHIND = {
    "initiatives": "insatser",
    "administration": "ovriga-kostnader",
    "other_income": "andra-intakter",
    "fees": "bidrag",
}
_TOTAL = total("total", "Summa insatser")


@dataclass(frozen=True, slots=True)
class Expected:
    """The ledger's entries for a whole year's budget or forecast; ``heading`` is "Budget 2026"."""

    heading: str
    entries: Sequence[Entry]
    href: str = ""

    def operations(self, lines: Mapping[str, BookLine]) -> dict[str, int]:
        """Return the amounts by row of the driftredovisning."""
        return _operations(lines, self.entries)


def _key_column(year: KeyFigures) -> Column:
    cost = None if year.cost is None else -year.cost
    known = {"income": year.income, "cost": cost, "result": year.result, "equity": year.equity}
    ore = {key: value for key, value in known.items() if value is not None}
    if ore.keys() >= {"income", "cost", "result"}:
        ore["financial"] = ore["result"] - ore["income"] - ore["cost"]
    behind = {key: f"/bokforing/{year.year}/rader/{key}" for key in ("income", "cost")}
    behind["equity"] = f"/aret/{year.year}/bokslut/eget-kapital"
    return Column(str(year.year), ore, behind if year.booked else {})


def overview(years: Sequence[KeyFigures]) -> Table:
    """Build the five-year overview, newest first, dropping the oldest years without data."""
    shown = list(years)
    while len(shown) > 1 and shown[-1] == KeyFigures(shown[-1].year):
        shown.pop()
    items = (
        Item("income", "Verksamhetens intäkter"),
        Item("cost", "Verksamhetens kostnader"),
        Item("financial", "Avskrivningar, finansnetto med mera", rare=True),
        total("result", "Årets resultat"),
        Item("equity", "Eget kapital"),
    )
    remark = "Soliditet är eget kapital i procent av summa tillgångar."
    money = table("overview", HEADINGS["overview"], items, [*map(_key_column, shown)], remark)
    staff = (
        UNKNOWN if one.staff is None else Cell(format_count(one.staff), one.staff) for one in shown
    )
    others = (
        Row("solidity", "Soliditet", tuple(per_cent(one.solidity) for one in shown)),
        Row("staff", "Antal anställda", tuple(staff)),
    )
    return replace(money, rows=money.rows + others)


def per_cent(value: int | None) -> Cell:
    return UNKNOWN if value is None else Cell(f"{format_count(value)}{NBSP}%", value, Unit.PER_CENT)


def _for_initiatives(entries: Iterable[Entry]) -> Counter[Activity]:
    return sum_by_key(
        (entry.activity, entry.ore)
        for entry in entries
        if entry.activity and entry.activity.is_initiative
    )


def _operations(lines: Mapping[str, BookLine], entries: Sequence[Entry]) -> dict[str, int]:
    """Compute the rows of the driftredovisning, with costs negative."""
    sums = sum_by_key((lines[entry.line].section, entry.ore) for entry in entries)
    fees = sum(entry.ore for entry in entries if plan.is_contribution(entry.line))
    initiatives = _for_initiatives(entries).total()
    spent = sums[StatementSection.COST] + sums[StatementSection.DEPRECIATION]
    net_cost = sums[StatementSection.INCOME] - fees - spent
    result = -sum(section.sign * sums[section] for section in RESULTS)
    return {
        "income": sums[StatementSection.INCOME],
        "cost": -sums[StatementSection.COST],
        "initiatives": -initiatives,
        "administration": initiatives - spent,
        "other_income": sums[StatementSection.INCOME] - fees,
        "net_cost": net_cost,
        "fees": fees,
        "financial": result - net_cost - fees,
        "result": result,
    }


def _beside(
    own: Sequence[Column], budget: Column | None, forecast: Column | None, books: Books, sign: int
) -> tuple[list[Column], str]:
    """Build the outcome, budget, forecast, deviation and last-year columns, and a remark.

    ``sign`` is the sign of a cost in the table. A part-year is not compared with a whole budget.
    """
    now, before = own
    columns, remark = [replace(now, heading=f"Utfall {period(books.now)}")], ""
    columns += [one for one in (budget, forecast) if one]
    whole = forecast or (now if books.now.whole_year else None)
    if budget and whole:
        columns.append(whole.less(budget, DEVIATION) if sign < 0 else budget.less(whole, DEVIATION))
        what = "prognosen" if forecast else "utfallet"
        remark = f"En avvikelse med minustecken betyder att {what} är sämre än budgeten."
    return [*columns, replace(before, heading=f"Utfall {books.now.year - 1}")], remark


def operating(books: Books, budget: Expected | None, forecast: Expected | None) -> Table:
    """Build the driftredovisning table: outcome against budget, forecast and last year."""

    def booked(one: BookOutcome) -> dict[str, int]:
        ore = _operations(books.lines, list(book_entries(one)))
        return ore | {"equity": one.equity, "cash": one.total(StatementSection.CASH)}

    def expected(one: Expected | None) -> Column | None:
        if one is None:
            return None
        ore = one.operations(books.lines)
        ore["equity"] = books.now.equity - books.now.result + ore["result"]
        return Column(one.heading, ore, {"result": one.href})

    items = (
        Item("initiatives", "Insatser"),
        Item("administration", "Administration och övriga kostnader"),
        Item("other_income", "Andra intäkter än medlemmarnas bidrag", rare=True),
        total("net_cost", "Nettokostnad"),
        Item("fees", "Medlemmarnas bidrag"),
        Item("financial", "Finansnetto och övriga poster", rare=True),
        total("result", "Resultat"),
        Item("equity", "Utgående eget kapital"),
        Item("cash", "Likvida medel"),
    )
    own = books.columns(booked, _BEHIND)
    columns, remark = _beside(own, expected(budget), expected(forecast), books, -1)
    remark = f"{remark} {_explain_unsplit(books)}".strip()
    return table("operating", HEADINGS["operating"], items, columns, remark)


def _explain_unsplit(books: Books) -> str:
    """Return a remark if only this year's books assign salaries and rent to initiatives."""
    has_other_kinds = any(
        _initiative(post) and not post.line.is_for_initiatives for post in books.now.posts
    )
    if not (has_other_kinds and books.before) or any(post.activity for post in books.before.posts):
        return ""
    return (
        f"Bokföringen för {books.before.year} är inte uppdelad på insatser, så insatsernas löner, "
        "hyror och liknande kostnader ingår det året i administrationen."
    )


def _initiative_items(columns: Iterable[Mapping[Activity, int]]) -> dict[Activity, Item]:
    """Return a row for each initiative that some column has, by name."""
    items: dict[Activity, Item] = {}
    labels = label_activities(activity for column in columns for activity in column)
    for activity in sorted(labels, key=lambda activity: activity.sort_key):
        has_namesake = any(item.key == row_key(activity) for item in items.values())
        items[activity] = Item(
            activity.key if has_namesake else row_key(activity), labels[activity], rare=True
        )
    return items


def _by_row(amounts: Counter[Activity], items: Mapping[Activity, Item]) -> dict[str, int]:
    """Return a column's öre by row key, with 0 for initiatives that only other columns have."""
    return {item.key: amounts[activity] for activity, item in items.items()} | {
        "total": amounts.total()
    }


def costs(books: Books, budget: Expected | None, forecast: Expected | None) -> Chart:
    """Build the chart and table of each initiative's cost against its budget."""
    spent = {
        booked.ends_on: _for_initiatives(book_entries(booked))
        for booked in (books.now, books.before)
        if booked
    }
    expected = [
        _for_initiatives(source.entries) if source else None for source in (budget, forecast)
    ]
    items = _initiative_items([*spent.values(), *filter(None, expected)])

    def amounts(booked: BookOutcome) -> dict[str, int]:
        ore = spent[booked.ends_on]
        # Books without projects do not say that an initiative has cost nothing.
        return {"total": ore.total()} if ore.keys() == {UNALLOCATED} else _by_row(ore, items)

    own = books.columns(amounts, {UNALLOCATED.key: "insatser", "total": "insatser"})
    budgeted, foreseen = (
        Column(source.heading, _by_row(ore, items)) if source and ore is not None else None
        for source, ore in zip((budget, forecast), expected, strict=True)
    )
    columns, remark = _beside(own, budgeted, foreseen, books, 1)
    if unsplit := [column.heading for column in own if column.ore.keys() == {"total"}]:
        remark += f" Bokföringen för {join_words(unsplit).lower()} är inte uppdelad på insatser."
    chart = table("costs", HEADINGS["costs"], [*items.values(), _TOTAL], columns, remark.strip())
    series = (0, 1) if budget else (0, len(columns) - 1) if books.before else (0,)
    return Chart(chart, series, f"Staplar för vad varje insats har kostat {period(books.now)}.")


def project_results(books: Books) -> Table | None:
    """Return income against costs for the projects that have income of their own, as from ESF."""
    income = sum_by_key(
        (post.activity, post.ore)
        for post in filter(_other_income, books.now.posts)
        if post.activity
    )
    if not any(income.values()):
        return None
    spent = _for_initiatives(book_entries(books.now))
    cost = Counter({activity: -spent[activity] for activity in income})
    items = _initiative_items([income])
    income_column, cost_column = _by_row(income, items), _by_row(cost, items)
    net = {key: ore + cost_column[key] for key, ore in income_column.items()}
    columns = [
        Column("Intäkter", income_column),
        Column("Kostnader", cost_column),
        Column("Netto", net),
    ]
    caption = f"Insatser med egna intäkter {period(books.now)}"
    return table("projects", caption, [*items.values(), total("total", "Summa")], columns)


def initiative_amounts(ledger: Ledger, year: int, activity: Activity) -> Table:
    """Build the table of an initiative's granted, returned and used amounts for a year."""
    measures = (Measure.GRANTED, Measure.RETURNED, Measure.USED)
    items = [
        Item(measure, measure.heading(year), rare=measure is Measure.RETURNED)
        for measure in measures
    ]
    amounts = {measure.value: ledger.amount(measure, year, activity) for measure in measures}
    column = Column(str(year), {key: ore for key, ore in amounts.items() if ore is not None})
    reported_to = ledger.reported_to(year, activity)
    is_partial = reported_to is not None and reported_to < date(year, 12, 31)
    remark = (
        f"Förbrukat till och med den {format_day(reported_to)}."
        if reported_to and is_partial
        else ""
    )
    return table(f"amounts-{activity.key}", f"Medel till {activity.name}", items, [column], remark)


def planned(years: Sequence[Expected]) -> Chart:
    """Build the chart of what a budget and its plan years allocate to each initiative."""
    amounts = {year.heading: _for_initiatives(year.entries) for year in years}
    items = _initiative_items(amounts.values())
    columns = [Column(heading, _by_row(ore, items)) for heading, ore in amounts.items()]
    chart = table("planned", HEADINGS["planned"], [*items.values(), _TOTAL], columns)
    return Chart(chart, (0,), "Staplar för vad budgeten avsätter till varje insats.")


class Amount(NamedTuple):
    """Which posts a row is made of, and the sign that its table gives them."""

    name: str
    sign: int
    counts: Callable[[AccountPost], int]  # −1 for a post that is taken away
    is_change: bool = False  # of balances, since the year began


def _of(section: StatementSection) -> Callable[[AccountPost], bool]:
    return lambda post: post.line.section is section


def _initiative(post: AccountPost) -> bool:
    return post.purpose is not None and post.purpose.is_initiative


def _administration(post: AccountPost) -> bool:
    return post.purpose == ADMINISTRATION


def _fee(post: AccountPost) -> bool:
    return plan.is_contribution(post.line.key)


def _other_income(post: AccountPost) -> bool:
    return post.line.section is StatementSection.INCOME and not _fee(post)


def _equity(post: AccountPost) -> int:
    return (post.line.section in ASSETS) - (post.line.section in DEBTS)


# No line of the books has any of these keys.
AMOUNTS = {
    "eget-kapital": Amount("Eget kapital: tillgångar minus skulder", 1, _equity),
    "insatser": Amount("Insatser", -1, _initiative),
    "ovriga-kostnader": Amount("Administration och övriga kostnader", -1, _administration),
    "andra-intakter": Amount("Andra intäkter än medlemmarnas bidrag", 1, _other_income),
    "bidrag": Amount("Medlemmarnas bidrag", 1, _fee),
    "fordringar": Amount(
        "Förändring av fordringar", -1, _of(StatementSection.RECEIVABLES), is_change=True
    ),
    "skulder": Amount(
        "Förändring av skulder", 1, _of(StatementSection.LIABILITIES), is_change=True
    ),
    "lan": Amount(
        "Förändring av långfristiga skulder", 1, _of(StatementSection.LONG_DEBT), is_change=True
    ),
}


def _by_account(booked: BookOutcome, amount: Amount, sign: int) -> Counter[str]:
    posts = filter(amount.counts, booked.posts)
    return sum_by_key((one.called, sign * amount.counts(one) * one.ore) for one in posts)


def accounts(books: Books, amount: Amount) -> Table:
    """Build the table of the accounts that add up to an amount in the statements."""
    now, opening = books.now, books.opening(books.now)
    if amount.is_change and opening:
        began, ended = (_by_account(one, amount, 1) for one in (opening, now))
        flow = Counter({key: amount.sign * (ended[key] - began[key]) for key in {*began, *ended}})
        found = {"Vid årets början": began, str(now.ends_on): ended, "Kassaflöde": flow}
    else:
        found = {period(now): _by_account(now, amount, 1 if amount.is_change else amount.sign)}
    names = sorted({name for one in found.values() for name in one})
    columns = [
        Column(heading, {name: ore[name] for name in names} | {"total": ore.total()})
        for heading, ore in found.items()
    ]
    items = [*(Item(name, name) for name in names), total("total", "Summa")]
    return table("accounts", amount.name, items, columns)
