"""Tables comparing the books with budget, forecast and earlier years. Pure."""

from collections import Counter
from collections.abc import Callable, Iterable, Mapping, Sequence
from dataclasses import dataclass, field, replace
from datetime import date
from typing import NamedTuple

from app.finance.books.domain.lines import (
    ASSETS,
    DEBTS,
    EQUIPMENT_LINES,
    PENSIONS,
    RESULTS,
    TANGIBLE_LINES,
    BookLine,
    StatementSection,
)
from app.finance.books.domain.outcome import AccountPost, BookOutcome, KeyFigures, format_whole_kronor
from app.finance.budget.domain import plan
from app.finance.ledger.domain.rows import LedgerRow
from app.finance.statements.domain.cash_flow import Books, activity_row_key, format_period_heading
from app.finance.statements.domain.tables import HEADINGS, UNKNOWN, Column, Item, build_amounts_table, total_item
from app.funding.figures.domain.exhibits import Cell, Chart, Row, Table, build_per_cent_cell
from app.funding.figures.domain.small_groups import format_count
from app.funding.ledger.domain.activities import ADMINISTRATION, UNALLOCATED, Activity, label_activities
from app.funding.ledger.domain.balance import Balance
from app.funding.ledger.domain.entries import Entry, Ledger, Measure, Stage
from app.kernel.core.money import sum_by_key
from app.kernel.text.swedish import format_day, join_words

DEVIATION = "Avvikelse"
_LINK_KEYS = {
    "initiatives": "insatser",
    "administration": "ovriga-kostnader",
    "other_income": "andra-intakter",
    "fees": "bidrag",
}
_TOTAL = total_item("total", "Summa insatser")


@dataclass(frozen=True, slots=True)
class Expected:
    """The ledger's entries for a whole year's budget or forecast; ``heading`` is "Budget 2026"."""

    heading: str
    entries: Sequence[Entry]
    href: str = ""
    remark: str = ""  # what its reader must know; printed below the tables
    grants: Mapping[Activity, int] = field(default_factory=dict)  # of a budget: see ``map_grants_for_books``

    def operations(self, lines: Mapping[str, BookLine]) -> dict[str, int]:
        """Return the amounts by row of the driftredovisning."""
        return _compute_operating_rows(lines, self.entries)

    def sum_by_initiative(self) -> Counter[Activity]:
        """Sum öre by initiative. A grant without a row of its own takes its amount from the unallocated funds."""
        sums = _sum_by_initiative(self.entries)
        for grant, ore in self.grants.items():
            if grant not in sums:
                sums.update({grant: ore, UNALLOCATED: -ore})
        return sums


def describe_unforecast(rows: Iterable[LedgerRow]) -> str:
    """Return a sentence about the rows whose forecast is just what is booked so far, or ""."""
    labels = [
        row.label
        for row in rows
        if not (row.budget or row.entries_at(Stage.GRANTED, Stage.OFFICE_ESTIMATE)) and row.sum(Stage.FORECAST)
    ]
    if not labels:
        return ""
    return f"Budget saknas för {join_words(labels)}, så prognosen omfattar där bara det som hittills är bokfört."


def _build_key_figures_column(figures: KeyFigures) -> Column:
    cost = None if figures.cost is None else -figures.cost
    amounts = {"income": figures.income, "cost": cost, "result": figures.result, "equity": figures.equity}
    ore = {key: value for key, value in amounts.items() if value is not None}
    if ore.keys() >= {"income", "cost", "result"}:
        ore["financial"] = ore["result"] - ore["income"] - ore["cost"]
    account_links = {key: f"/bokforing/{figures.year}/rader/{key}" for key in ("income", "cost")}
    account_links["equity"] = f"/aret/{figures.year}/bokslut/eget-kapital"
    return Column(str(figures.year), ore, account_links if figures.booked else {})


def build_overview_table(years: Sequence[KeyFigures]) -> Table:
    """Build the five-year overview, newest first, dropping the oldest years without data."""
    shown_years = list(years)
    while len(shown_years) > 1 and shown_years[-1] == KeyFigures(shown_years[-1].year):
        shown_years.pop()
    items = (
        Item("income", "Verksamhetens intäkter"),
        Item("cost", "Verksamhetens kostnader"),
        Item("financial", "Avskrivningar, finansnetto med mera", rare=True),
        total_item("result", "Årets resultat"),
        Item("equity", "Eget kapital"),
    )
    remark = "Soliditet är eget kapital i procent av summa tillgångar."
    money_table = build_amounts_table(
        "overview", HEADINGS["overview"], items, [*map(_build_key_figures_column, shown_years)], remark
    )
    staff = (UNKNOWN if year.staff is None else Cell(format_count(year.staff), year.staff) for year in shown_years)
    extra_rows = (
        Row("solidity", "Soliditet", tuple(build_per_cent_cell(figures.solidity) for figures in shown_years)),
        Row("staff", "Antal anställda", tuple(staff)),
    )
    return replace(money_table, rows=money_table.rows + extra_rows)


def _sum_by_initiative(entries: Iterable[Entry]) -> Counter[Activity]:
    """Sum öre by activity, skipping entries that are not for an initiative."""
    return sum_by_key(
        (entry.activity, entry.ore) for entry in entries if entry.activity and entry.activity.is_initiative
    )


def _compute_operating_rows(lines: Mapping[str, BookLine], entries: Sequence[Entry]) -> dict[str, int]:
    """Compute the rows of the driftredovisning, with costs negative."""
    sums = sum_by_key((lines[entry.line].section, entry.ore) for entry in entries)
    fees = sum(entry.ore for entry in entries if plan.is_contribution(entry.line))
    initiatives = _sum_by_initiative(entries).total()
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


def _build_comparison_columns(
    booked_columns: Sequence[Column], budget: Column | None, forecast: Column | None, books: Books, sign: int
) -> tuple[list[Column], str]:
    """Build the outcome, budget, forecast, deviation and last-year columns, and a remark.

    ``sign`` is the sign of a cost in the table. A part-year is not compared with a whole budget.
    """
    current, previous = booked_columns
    columns, remark = [replace(current, heading=f"Utfall {format_period_heading(books.now)}")], ""
    columns += [column for column in (budget, forecast) if column]
    full_year = forecast or (current if books.now.whole_year else None)
    if budget and full_year:
        columns.append(full_year.less(budget, DEVIATION) if sign < 0 else budget.less(full_year, DEVIATION))
        subject = "prognosen" if forecast else "utfallet"
        remark = f"En avvikelse med minustecken betyder att {subject} är sämre än budgeten."
    return [*columns, replace(previous, heading=f"Utfall {books.now.year - 1}")], remark


def build_operating_table(books: Books, budget: Expected | None, forecast: Expected | None) -> Table:
    """Build the driftredovisning table: outcome against budget, forecast and last year."""

    def booked_amounts(outcome: BookOutcome) -> dict[str, int]:
        ore = _compute_operating_rows(books.lines, outcome.entries)
        return ore | {"equity": outcome.equity, "cash": outcome.total(StatementSection.CASH)}

    def build_expected_column(source: Expected | None) -> Column | None:
        if source is None:
            return None
        ore = source.operations(books.lines)
        ore["equity"] = books.now.equity - books.now.result + ore["result"]
        return Column(source.heading, ore, {"result": source.href})

    items = (
        Item("initiatives", "Insatser"),
        Item("administration", "Administration och övriga kostnader"),
        Item("other_income", "Andra intäkter än medlemmarnas bidrag", rare=True),
        total_item("net_cost", "Nettokostnad"),
        Item("fees", "Medlemmarnas bidrag"),
        Item("financial", "Finansnetto och övriga poster", rare=True),
        total_item("result", "Resultat"),
        Item("equity", "Utgående eget kapital"),
        Item("cash", "Likvida medel"),
    )
    booked_columns = books.columns(booked_amounts, _LINK_KEYS)
    columns, remark = _build_comparison_columns(
        booked_columns, build_expected_column(budget), build_expected_column(forecast), books, -1
    )
    remark = " ".join(filter(None, (remark, forecast.remark if forecast else "", _explain_unsplit(books))))
    return build_amounts_table("operating", HEADINGS["operating"], items, columns, remark)


def _explain_unsplit(books: Books) -> str:
    """Return a remark if only this year's books assign salaries and rent to initiatives."""
    has_other_kinds = any(_is_initiative_cost(post) and not post.line.is_for_initiatives for post in books.now.posts)
    if not (has_other_kinds and books.before) or any(post.activity for post in books.before.posts):
        return ""
    return (
        f"Bokföringen för {books.before.year} är inte uppdelad på insatser, så insatsernas löner, "
        "hyror och liknande kostnader ingår det året i administrationen."
    )


def _build_initiative_items(columns: Iterable[Mapping[Activity, int]]) -> dict[Activity, Item]:
    """Return a row for each initiative that some column has, by name."""
    items: dict[Activity, Item] = {}
    labels = label_activities(activity for column in columns for activity in column)
    for activity in sorted(labels, key=lambda activity: activity.sort_key):
        has_namesake = any(item.key == activity_row_key(activity) for item in items.values())
        items[activity] = Item(
            activity.key if has_namesake else activity_row_key(activity), labels[activity], rare=True
        )
    return items


def _map_ore_by_row(amounts: Counter[Activity], items: Mapping[Activity, Item]) -> dict[str, int]:
    """Return a column's öre by row key, with 0 for initiatives that only other columns have."""
    return {item.key: amounts[activity] for activity, item in items.items()} | {"total": amounts.total()}


def build_costs_chart(books: Books, budget: Expected | None, forecast: Expected | None) -> Chart:
    """Build the chart and table of each initiative's cost against its budget, the largest first."""
    spent = {booked.ends_on: _sum_by_initiative(booked.entries) for booked in (books.now, books.before) if booked}
    expected = [source.sum_by_initiative() if source else None for source in (budget, forecast)]
    items = _build_initiative_items([*spent.values(), *filter(None, expected)])

    def amounts(booked: BookOutcome) -> dict[str, int]:
        ore = spent[booked.ends_on]
        # Books without projects do not say that an initiative has cost nothing.
        return {"total": ore.total()} if ore.keys() == {UNALLOCATED} else _map_ore_by_row(ore, items)

    booked_columns = books.columns(amounts, {UNALLOCATED.key: "insatser", "total": "insatser"})
    budget_column, forecast_column = (
        Column(source.heading, _map_ore_by_row(ore, items)) if source and ore is not None else None
        for source, ore in zip((budget, forecast), expected, strict=True)
    )
    columns, remark = _build_comparison_columns(booked_columns, budget_column, forecast_column, books, 1)
    if budget and budget.grants.keys() - _sum_by_initiative(budget.entries).keys():
        remark += " En insats utan egen rad i budgeten har det beviljade, minus det återförda, ur det ofördelade."
    if unsplit_headings := [column.heading for column in booked_columns if column.ore.keys() == {"total"}]:
        remark += f" Bokföringen för {join_words(unsplit_headings).lower()} är inte uppdelad på insatser."
    by_size = sorted(items.values(), key=lambda item: [-column.ore.get(item.key, 0) for column in columns])
    costs_table = build_amounts_table("costs", HEADINGS["costs"], [*by_size, _TOTAL], columns, remark.strip())
    series = (0, 1) if budget else (0, len(columns) - 1) if books.before else (0,)
    description = f"Staplar för vad varje insats har kostat {format_period_heading(books.now)}."
    return Chart(costs_table, series, description, is_gauge=budget is not None)


def build_project_results_table(books: Books) -> Table | None:
    """Return income against costs for the projects that have income of their own, as from ESF."""
    income = sum_by_key(
        (post.activity, post.ore) for post in filter(_is_other_income, books.now.posts) if post.activity
    )
    if not any(income.values()):
        return None
    spent = _sum_by_initiative(books.now.entries)
    cost = Counter({activity: -spent[activity] for activity in income})
    items = _build_initiative_items([income])
    income_column, cost_column = _map_ore_by_row(income, items), _map_ore_by_row(cost, items)
    net = {key: ore + cost_column[key] for key, ore in income_column.items()}
    columns = [Column("Intäkter", income_column), Column("Kostnader", cost_column), Column("Netto", net)]
    caption = f"Insatser med egna intäkter {format_period_heading(books.now)}"
    return build_amounts_table("projects", caption, [*items.values(), total_item("total", "Summa")], columns)


_GRANT_ITEMS = (
    Item("granted", Measure.GRANTED.heading()),
    Item("later", "Ändrat genom beslut efter årets slut", rare=True),
    Item("returned", "Avgår: återfört", rare=True),
    Item("unused", "Avgår: inte förbrukat", rare=True),
    Item("beyond", "Tillkommer: förbrukat utöver det beviljade", rare=True),
    total_item("used", Measure.USED.heading()),
)
_COST_ITEMS = (
    Item("overspent", "Avgår: kostnader som inte ersätts", rare=True),
    Item("disallowed", "Avgår: kostnader som inte godtas", rare=True),
    Item("waived", "Tillkommer: efterskänkt", rare=True),
    total_item("cost", "Förbundets kostnad"),
)


def build_initiative_amounts_table(ledger: Ledger, year: int, activity: Activity, balance: Balance | None) -> Table:
    """Build the table that leads from an initiative's grant to its use and cost; an own project's budget and cost."""
    if activity.is_funded:
        amounts = _map_grant_amounts(ledger, year, activity, balance)
        items = [*_GRANT_ITEMS, *(_COST_ITEMS if "cost" in amounts else ())]
    else:
        measures = (Measure.BUDGET, Measure.BOOKED)
        amounts = {measure.value: ledger.amount(measure, year, activity) for measure in measures}
        items = [Item(measure, measure.heading(year)) for measure in measures]
    column = Column(str(year), {key: ore for key, ore in amounts.items() if ore is not None})
    reported_to = ledger.reported_to(year, activity)
    is_partial = reported_to is not None and reported_to < date(year, 12, 31)
    remark = f"Förbrukat till och med den {format_day(reported_to)}." if reported_to and is_partial else ""
    if balance and not remark:
        remark = _describe_year_end_balance(balance, year)
    return build_amounts_table(f"amounts-{activity.key}", f"Medel till {activity.name}", items, [column], remark)


def _map_grant_amounts(ledger: Ledger, year: int, activity: Activity, balance: Balance | None) -> dict[str, int | None]:
    """Return öre by row key, signed so that each sum row is the total of the rows above it."""
    granted = ledger.total(Measure.GRANTED, year, activity)
    returned = ledger.total(Measure.RETURNED, year, activity)
    # The ledger ends with the year, while the cost is counted against all that is granted for it.
    later = balance.get_year(year).granted - granted if balance else 0
    cost = balance.get_year(year).cost if balance and balance.get_year(year).is_complete else None
    used = cost.used if cost else ledger.amount(Measure.USED, year, activity)
    amounts = {"granted": granted, "later": later, "returned": -returned, "used": used}
    if used is not None:
        difference = used - (granted + later - returned)
        amounts["beyond" if difference > 0 else "unused"] = difference
    if cost and (cost.ore != cost.used or cost.waived):
        amounts.update(overspent=-cost.overspent, disallowed=-cost.disallowed, waived=cost.waived, cost=cost.ore)
    return amounts


def _describe_year_end_balance(balance: Balance, year: int) -> str:
    """State the association's claim or debt; nothing while a report or a payment is missing."""
    if not balance.ore or balance.unknown or not all(row.is_complete for row in balance.years if row.year <= year):
        return ""
    amount = format_whole_kronor(abs(balance.ore))
    if balance.ore > 0:
        return f"Vid årets slut hade förbundet en fordran på {amount} för utbetalningar utöver sin kostnad."
    return f"Vid årets slut hade förbundet en skuld på {amount} för kostnader som återstod att ersätta."


def describe_planned_funds(years: Mapping[int, Expected]) -> str:
    """Say what a budget allocates to initiatives. Its own table has the row of each."""
    amounts = (
        f"{format_whole_kronor(_sum_by_initiative(expected.entries).total())} för {year}"
        for year, expected in years.items()
    )
    return f"Budgeten och planen avsätter {join_words(amounts)} till insatser. Fördelningen framgår av budgeten."


class AmountDefinition(NamedTuple):
    """Which posts a row is made of, and the sign that its table gives them."""

    name: str
    sign: int
    # Gives a post's factor: 1 to add it, 0 to skip it, −1 to subtract it.
    counts: Callable[[AccountPost], int]  # −1 for a post that is taken away
    is_change: bool = False  # of balances, since the year began


def _in_section(section: StatementSection) -> Callable[[AccountPost], bool]:
    return lambda post: post.line.section is section


def _is_initiative_cost(post: AccountPost) -> bool:
    return post.purpose is not None and post.purpose.is_initiative


def _is_contribution_post(post: AccountPost) -> bool:
    return plan.is_contribution(post.line.key)


def _is_other_income(post: AccountPost) -> bool:
    return post.line.section is StatementSection.INCOME and not _is_contribution_post(post)


def _is_other_provision(post: AccountPost) -> bool:
    return post.line.section is StatementSection.PROVISIONS and post.line.key != PENSIONS


def _equity_sign(post: AccountPost) -> int:
    """Return 1 for an asset, −1 for a debt and 0 for any other post."""
    return (post.line.section in ASSETS) - (post.line.section in DEBTS)


# No line of the books has any of these keys.
AMOUNTS = {
    "eget-kapital": AmountDefinition("Eget kapital: tillgångar minus skulder", 1, _equity_sign),
    "materiella": AmountDefinition("Materiella anläggningstillgångar", 1, lambda post: post.line.key in TANGIBLE_LINES),
    "inventarier": AmountDefinition("Maskiner och inventarier", 1, lambda post: post.line.key in EQUIPMENT_LINES),
    "andra-avsattningar": AmountDefinition("Andra avsättningar", 1, _is_other_provision),
    "insatser": AmountDefinition("Insatser", -1, _is_initiative_cost),
    "ovriga-kostnader": AmountDefinition(
        "Administration och övriga kostnader", -1, lambda post: post.purpose == ADMINISTRATION
    ),
    "andra-intakter": AmountDefinition("Andra intäkter än medlemmarnas bidrag", 1, _is_other_income),
    "bidrag": AmountDefinition("Medlemmarnas bidrag", 1, _is_contribution_post),
    "fordringar": AmountDefinition(
        "Förändring av fordringar", -1, _in_section(StatementSection.RECEIVABLES), is_change=True
    ),
    "skulder": AmountDefinition("Förändring av skulder", 1, _in_section(StatementSection.LIABILITIES), is_change=True),
    "lan": AmountDefinition(
        "Förändring av långfristiga skulder", 1, _in_section(StatementSection.LONG_DEBT), is_change=True
    ),
}


def _sum_by_account(booked: BookOutcome, amount: AmountDefinition, sign: int) -> Counter[str]:
    posts = filter(amount.counts, booked.posts)
    return sum_by_key((post.full_label, sign * amount.counts(post) * post.ore) for post in posts)


def build_accounts_table(books: Books, amount: AmountDefinition) -> Table:
    """Build the table of the accounts that add up to an amount in the statements."""
    now, opening = books.now, books.opening(books.now)
    if amount.is_change and opening:
        opening_ore, closing_ore = (_sum_by_account(outcome, amount, 1) for outcome in (opening, now))
        flow = Counter(
            {key: amount.sign * (closing_ore[key] - opening_ore[key]) for key in {*opening_ore, *closing_ore}}
        )
        ore_by_heading = {"Vid årets början": opening_ore, str(now.ends_on): closing_ore, "Kassaflöde": flow}
    else:
        ore_by_heading = {
            format_period_heading(now): _sum_by_account(now, amount, 1 if amount.is_change else amount.sign)
        }
    names = sorted({name for ore_by_account in ore_by_heading.values() for name in ore_by_account})
    columns = [
        Column(heading, {name: ore[name] for name in names} | {"total": ore.total()})
        for heading, ore in ore_by_heading.items()
    ]
    items = [*(Item(name, name) for name in names), total_item("total", "Summa")]
    return build_amounts_table("accounts", amount.name, items, columns)
