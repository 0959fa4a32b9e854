"""The books beside budget, forecast and earlier years, and the accounts behind the sums. Pure."""

from collections import Counter
from collections.abc import Callable, Collection, Iterable, Mapping, Sequence
from dataclasses import dataclass, replace
from typing import NamedTuple

from app.finance.books.domain.lines import ASSETS, DEBTS, RESULTS, BookLine, StatementSection
from app.finance.books.domain.outcome import AccountPost, BookOutcome, KeyFigures
from app.finance.budget.domain import plan
from app.finance.statements.domain import HEADINGS, UNKNOWN, Column, Item, table, total
from app.finance.statements.domain.accounts import Books, initiative_key, period
from app.funding.figures.domain.exhibits import Cell, Chart, Row, Table, Unit
from app.funding.figures.domain.showing import number
from app.kernel.core.money import NBSP, sum_by_key
from app.kernel.text.swedish import join_words

OVERVIEW_YEARS = 5
DEVIATION = "Avvikelse"
_UNNAMED = "unnamed"
_BEHIND = {
    "initiatives": "insatser",
    "administration": "ovriga-kostnader",
    "other_income": "andra-intakter",
    "fees": "bidrag",
}
_REST = (
    Item(_UNNAMED, "Inte fördelat på någon insats", rare=True),
    total("total", "Summa insatser"),
)


@dataclass(frozen=True, slots=True)
class Expected:
    """A whole year's budget or forecast; ``heading`` is "Budget 2026"."""

    heading: str
    ore: Mapping[plan.BudgetItem, int]
    href: str = ""

    @property
    def initiatives(self) -> list[tuple[plan.BudgetItem, int]]:
        """Return what goes to initiatives, named or not."""
        return [(item, ore) for item, ore in self.ore.items() if item.line in plan.FRAME_LINES]

    def operations(self, lines: Mapping[str, BookLine]) -> dict[str, int]:
        """Return it on the rows of the driftredovisning."""
        by_line = [(item.line, ore) for item, ore in self.ore.items()]
        return _operations(lines, by_line, sum(ore for _, ore in self.initiatives))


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
    """Return five years, the newest first; the oldest are left out when nothing is known."""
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
    staff = (UNKNOWN if one.staff is None else Cell(number(one.staff), one.staff) for one in shown)
    others = (
        Row("solidity", "Soliditet", tuple(per_cent(one.solidity) for one in shown)),
        Row("staff", "Antal anställda", tuple(staff)),
    )
    return replace(money, rows=money.rows + others)


def per_cent(value: int | None) -> Cell:
    """Return whole per cent."""
    return UNKNOWN if value is None else Cell(f"{number(value)}{NBSP}%", value, Unit.PER_CENT)


def is_for_initiative(post: AccountPost) -> bool:
    """Say whether a cost is an initiative's; so is that of a project with a line of its own."""
    named = post.initiative_id is not None or post.object_name == post.line.name
    return named or post.line.key in plan.FRAME_LINES


def _spent(booked: BookOutcome) -> list[tuple[plan.BudgetItem, int]]:
    """Return the costs of initiatives, as a budget would have them."""
    return [
        (plan.BudgetItem(post.line.key, post.object_name, post.initiative_id), post.ore)
        for post in filter(is_for_initiative, booked.costs)
    ]


def _operations(
    lines: Mapping[str, BookLine], ore: Collection[tuple[str, int]], initiatives: int
) -> dict[str, int]:
    """Return the rows of the driftredovisning; what is spent has a minus."""
    sums = sum_by_key((lines[key].section, value) for key, value in ore)
    fees = sum(value for key, value in ore if plan.is_contribution(key))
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
    """Return outcome, budget, forecast, deviation and last year, and how the deviation is read.

    ``sign`` is that of a cost in the table. A part of a year is not set against a whole budget.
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
    """Return the driftredovisning."""

    def booked(one: BookOutcome) -> dict[str, int]:
        ore = _operations(books.lines, one.lines.items(), sum(ore for _, ore in _spent(one)))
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
    return table("operating", HEADINGS["operating"], items, columns, remark)


class _Initiatives:
    """The rows of a table of initiatives; one that Klubba does not follow is known by its name."""

    def __init__(self, names: Mapping[int, str]) -> None:
        self._labels = {initiative_key(key): name for key, name in names.items()}
        self._keys = {plan.folded(name): key for key, name in self._labels.items()}
        self._rows: set[str] = set()  # those that some column has

    def key(self, item: plan.BudgetItem) -> str:
        """Return the row that something stands on; a new name gets one."""
        if item.initiative_id:
            return initiative_key(item.initiative_id)
        if not item.name:
            return _UNNAMED
        key = self._keys.setdefault(plan.folded(item.name), f"named-{plan.folded(item.name)}")
        self._labels.setdefault(key, item.name)
        return key

    def summed(self, amounts: Iterable[tuple[plan.BudgetItem, int]]) -> Mapping[str, int]:
        """Return öre by row, and their sum."""
        found: Counter[str] = Counter()
        for item, ore in amounts:
            found[self.key(item)] += ore
            found["total"] += ore
        self._rows.update(found)
        return found

    def filled(self, column: Column) -> Column:
        """Return a column with nought for each initiative that only the others have."""
        return replace(column, ore={**dict.fromkeys((*self._rows, "total"), 0), **column.ore})

    @property
    def items(self) -> list[Item]:
        """Return the rows, by name."""
        used = (one for one in self._labels.items() if one[0] in self._rows)
        named = sorted(used, key=lambda one: plan.folded(one[1]))
        return [*(Item(key, label, rare=True) for key, label in named), *_REST]


def costs(
    books: Books, budget: Expected | None, forecast: Expected | None, names: Mapping[int, str]
) -> Chart:
    """Return what each initiative has cost, against its budget."""
    rows = _Initiatives(names)
    behind = {rows.key(item): "insatser" for item, _ in _spent(books.now)} | {"total": "insatser"}
    now, before = books.columns(lambda one: rows.summed(_spent(one)), behind)
    expected = [
        Column(one.heading, rows.summed(one.initiatives)) if one else None
        for one in (budget, forecast)
    ]
    # Books without projects do not say that an initiative has cost nothing.
    unsplit = [one.heading for one in (now, before) if one.ore.keys() == {_UNNAMED, "total"}]
    own = [
        replace(one, ore={"total": one.ore["total"]})
        if one.heading in unsplit
        else rows.filled(one)
        for one in (now, before)
    ]
    own[1] = own[1] if books.before else before
    budgeted, foreseen = (rows.filled(one) if one else None for one in expected)
    columns, remark = _beside(own, budgeted, foreseen, books, 1)
    if unsplit:
        remark += f" Bokföringen för {join_words(unsplit).lower()} är inte uppdelad på insatser."
    made = table("costs", HEADINGS["costs"], rows.items, columns, remark.strip())
    series = (0, 1) if budget else (0, len(columns) - 1) if books.before else (0,)
    return Chart(made, series, f"Staplar för vad varje insats har kostat {period(books.now)}.")


def planned(years: Sequence[Expected], names: Mapping[int, str]) -> Chart:
    """Return what a budget and its plan years set aside for each initiative."""
    rows = _Initiatives(names)
    columns = [Column(one.heading, rows.summed(one.initiatives)) for one in years]
    made = table("planned", HEADINGS["planned"], rows.items, [*map(rows.filled, columns)])
    return Chart(made, (0,), "Staplar för vad budgeten avsätter till varje insats.")


class Amount(NamedTuple):
    """Which posts a row is made of, and the sign that its table gives them."""

    name: str
    sign: int
    counts: Callable[[AccountPost], int]  # −1 for a post that is taken away
    is_change: bool = False  # of balances, since the year began


def _of(section: StatementSection) -> Callable[[AccountPost], bool]:
    return lambda post: post.line.section is section


def _initiative(post: AccountPost) -> bool:
    return post.line.section is StatementSection.COST and is_for_initiative(post)


def _administration(post: AccountPost) -> bool:
    return post.line.section in {
        StatementSection.COST,
        StatementSection.DEPRECIATION,
    } and not _initiative(post)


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
    """Return the accounts, whose sum is the very amount that the table prints."""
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
