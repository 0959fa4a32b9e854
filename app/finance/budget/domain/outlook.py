"""Ekonomi: a year's money in one table, and the forecast. Pure, in öre.

Every amount is the sum of posts, and every post stands in one row and one column: so a krona is
counted once, and the page behind a cell lists exactly what it was made of.
"""

from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from datetime import date
from enum import StrEnum

from app.finance.books.domain.lines import RESULTS, BookLine, StatementSection
from app.finance.books.domain.outcome import rounded
from app.finance.books.domain.showing import printed
from app.finance.budget.domain import plan
from app.finance.budget.domain.plan import BudgetItem, Group
from app.funding.figures.domain.exhibits import Cell, Row, RowWeight, Table
from app.funding.figures.domain.showing import percent
from app.kernel.core.money import NBSP
from app.kernel.text.swedish import format_day


class OutlookColumn(StrEnum):
    """A column of the table; what an owner or the office expects has none, but gives Prognos."""

    BUDGET = "budget"
    GRANTED = "beviljat"
    PAID = "utbetalt"
    BOOKED = "bokfort"
    FORECAST = "prognos"
    LEFT = "kvar"
    SAID = "rapporterat"
    JUDGED = "bedomt"


COLUMN_WORDS = {
    OutlookColumn.BUDGET: "Budget",
    OutlookColumn.GRANTED: "Beviljat",
    OutlookColumn.PAID: "Utbetalt",
    OutlookColumn.BOOKED: "Bokfört",
    OutlookColumn.FORECAST: "Prognos",
    OutlookColumn.LEFT: "Kvar",
}
_TWICE = "Justering: bokfört utan insats, räknat på två rader"
COSTS, RESULT = "kostnader", "resultat"


@dataclass(frozen=True, slots=True)
class OutlookPost:
    """Some öre in one cell: a row of the budget, a §, a payment, an account."""

    item: BudgetItem
    column: OutlookColumn
    text: str
    ore: int
    day: date | None = None
    href: str = ""


@dataclass(slots=True)
class OutlookRow:
    """One row with its posts."""

    item: BudgetItem
    line: BookLine
    label: str
    posts: list[OutlookPost] = field(default_factory=list)

    @property
    def is_real(self) -> bool:
        """Say whether something is granted or booked on it."""
        return bool(self.of(OutlookColumn.GRANTED) or self.of(OutlookColumn.BOOKED))

    def of(self, column: OutlookColumn) -> list[OutlookPost]:
        """Return the posts of one cell."""
        return [one for one in self.posts if one.column is column]

    def sum(self, column: OutlookColumn) -> int | None:
        """Return a cell; None when nothing is known."""
        posts = self.of(column)
        return sum(one.ore for one in posts) if posts else None


def _entries(posts: Iterable[OutlookPost], lines: Mapping[str, BookLine]) -> list[OutlookRow]:
    """Sort posts into rows: one for each initiative, and one for each line or the rest of it."""
    found: dict[BudgetItem, OutlookRow] = {}
    rows: dict[BudgetItem, BudgetItem] = {}
    every = sorted(posts, key=lambda one: not one.item.initiative_id)
    lumped = any(one.item.line == plan.LUMP for one in every)  # then no source is parted by member
    for post in every:
        line = plan.LUMP if lumped and plan.is_contribution(post.item.line) else post.item.line
        item = post.item if line in plan.FRAME_LINES else BudgetItem(line)
        if item not in rows:
            rows[item] = next((one for one in found if one.is_same(item)), item)
        row = rows[item]
        found.setdefault(row, OutlookRow(row, lines[row.line], row.label(lines))).posts.append(post)
    return [found[item] for item in plan.in_order(found, lines)]


def _expected(entry: OutlookRow) -> tuple[int, str]:
    """Return what a row will come to before the books are asked, and why."""
    granted, said = entry.sum(OutlookColumn.GRANTED), entry.of(OutlookColumn.SAID)
    if judged := entry.of(OutlookColumn.JUDGED):
        return judged[-1].ore, f"Kansliets bedömning {judged[-1].day}: {judged[-1].text}"
    if granted is not None and said and said[-1].ore < granted:
        return said[-1].ore, f"Huvudmannens besked: {said[-1].text}"
    if granted is not None:
        why = "beslutade bidraget" if plan.is_contribution(entry.line.key) else "beviljade"
        return granted, f"Hela det {why}"
    if entry.line.key in plan.FRAME_LINES and not entry.item.name:
        return 0, "Det som inte är fördelat räknas in först när det beviljas"
    return entry.sum(OutlookColumn.BUDGET) or 0, "Budgeten"


def _forecast(entry: OutlookRow, *, closed: bool) -> OutlookPost:
    booked = entry.sum(OutlookColumn.BOOKED)
    ore, why = _expected(entry)
    if closed:
        ore, why = booked or 0, "Det bokförda: hela året är inläst"
    elif booked is not None and (booked > ore or not (ore or entry.of(OutlookColumn.JUDGED))):
        ore, why = booked, "Det som redan är bokfört, eftersom det är mer än väntat"
    return OutlookPost(entry.item, OutlookColumn.FORECAST, why, ore)


def _left(entry: OutlookRow, *, receipts: bool) -> Iterator[OutlookPost]:
    """Yield the budget, less what is spoken for: granted, paid and booked are the same kronor."""
    words = {OutlookColumn.BOOKED: "bokfört"}
    if entry.line.section.sign > 0:
        words = {OutlookColumn.GRANTED: "beviljat"} | words
    elif receipts and entry.of(
        OutlookColumn.GRANTED
    ):  # the books spread a contribution over the months
        words = {OutlookColumn.PAID: "inbetalt"}
    yield OutlookPost(
        entry.item, OutlookColumn.LEFT, "Budget", entry.sum(OutlookColumn.BUDGET) or 0
    )
    known = {column: ore for column in words if (ore := entry.sum(column)) is not None}
    if known:
        most = max(known, key=known.__getitem__)
        yield OutlookPost(entry.item, OutlookColumn.LEFT, f"Minus {words[most]}", -known[most])


def _counted_twice(
    entries: Sequence[OutlookRow], column: OutlookColumn, counted: OutlookColumn, sign: int
) -> Iterator[OutlookPost]:
    """Even out what the books have on no initiative against initiatives that they do not name.

    Such initiatives stand in ``column`` with what they have in ``counted``: the same kronor.
    """
    frame = [one for one in entries if one.line.key in plan.FRAME_LINES]
    unbooked = sum(
        one.sum(counted) or 0 for one in frame if one.item.name and not one.of(OutlookColumn.BOOKED)
    )
    for rest in (one for one in frame if not one.item.name):
        if (ore := min(unbooked, rest.sum(OutlookColumn.BOOKED) or 0)) > 0:
            unbooked -= ore
            text = "Bokfört utan insats, och antas gälla de insatser som saknar eget bokfört belopp"
            yield OutlookPost(BudgetItem(rest.line.key, _TWICE), column, text, sign * ore)


@dataclass(frozen=True, slots=True)
class Sum:
    """A row of the table as its page shows it: its entries, each with the sign it counts with."""

    key: str
    label: str
    parts: Sequence[tuple[OutlookRow, int]]
    weight: RowWeight = RowWeight.SUM
    columns: Sequence[OutlookColumn] = tuple(COLUMN_WORDS)

    @property
    def entry(self) -> OutlookRow | None:
        """Return the one thing that it is, unless it is a sum or a correction."""
        plain = self.weight is RowWeight.PLAIN and self.label != _TWICE
        return self.parts[0][0] if plain else None

    @property
    def planned(self) -> BudgetItem | None:
        """Return the budget's row, if this is one initiative that the budget has by name only."""
        own = self.entry.of(OutlookColumn.BUDGET) if self.entry else ()
        return next((post.item for post in own if post.item.is_planned), None)

    def posts(self, column: OutlookColumn) -> list[tuple[OutlookRow, OutlookPost, int]]:
        """Return the posts of one cell, each with the öre that it counts for."""
        parts = self.parts if column in self.columns else ()
        return [(one, post, sign * post.ore) for one, sign in parts for post in one.of(column)]

    def sum(self, column: OutlookColumn) -> int | None:
        """Return a cell; None when nothing is known."""
        posts = self.posts(column)
        return sum(ore for *_, ore in posts) if posts else None


@dataclass(frozen=True, slots=True)
class Outlook:
    """A year's rows. Amounts have the sign of the notes: incomes and costs are both positive."""

    year: int
    entries: Sequence[OutlookRow]
    booked_to: date | None
    closed: bool  # the books of the whole year are in
    budget: str = ""  # which version

    @property
    def sources(self) -> str:
        """Say which budget it is, and how far the books go."""
        budget = f"Budgeten är {self.budget}." if self.budget else "Året har ingen budget."
        if self.booked_to is None:
            return f"{budget} Ingen bokföring är inläst."
        return f"{budget} Bokfört till och med {self.booked_to}."

    @property
    def unbudgeted(self) -> list[str]:
        """Return the initiatives that are granted or booked, and that the budget has no row for."""
        named = (one for one in self.entries if one.item.name and one.is_real)
        return [one.label for one in named if not one.of(OutlookColumn.BUDGET)]

    @property
    def doubles(self) -> list[tuple[OutlookRow, str]]:
        """Return rows that only the budget has, each with such an initiative of a similar name."""
        alone = [
            one
            for one in self.entries
            if one.item.is_planned and one.of(OutlookColumn.BUDGET) and not one.is_real
        ]
        others = self.unbudgeted
        return [(one, name) for one in alone for name in others if plan.are_alike(one.label, name)]

    def total(
        self, section: StatementSection, column: OutlookColumn = OutlookColumn.FORECAST
    ) -> int:
        """Return a column's sum for a row of the resultaträkning."""
        return sum(one.sum(column) or 0 for one in self.entries if one.line.section is section)

    def result(self, column: OutlookColumn = OutlookColumn.FORECAST) -> int:
        """Return the year's result by a column: less than nothing for a loss."""
        return -sum(section.sign * self.total(section, column) for section in RESULTS)

    @property
    def rows(self) -> list[Sum]:
        """Return the rows of the table, headings and sums among them."""
        found: list[Sum] = []
        for group, heading in plan.GROUP_WORDS.items():
            own = [
                (e, plan.shown_sign(e.line)) for e in self.entries if plan.group_of(e.line) is group
            ]
            if own:
                found.append(Sum(f"{group}-rubrik", heading, (), RowWeight.HEADING))
                found += [Sum(e.item.key, e.label, [(e, sign)], RowWeight.PLAIN) for e, sign in own]
                found.append(Sum(group, f"Summa {heading.lower()}", own))
            if group is Group.OWN:
                costs = [
                    (one, 1) for one in self.entries if one.line.section is StatementSection.COST
                ]
                found.append(Sum(COSTS, "Summa kostnader", costs))
        every = [(one, -one.line.section.sign) for one in self.entries]
        whole = (OutlookColumn.BUDGET, OutlookColumn.BOOKED, OutlookColumn.FORECAST)
        if not any(one.line.section is StatementSection.INCOME for one in self.entries):
            return found  # grants alone would look like a loss
        return [*found, Sum(RESULT, "Resultat", every, columns=whole)]

    @property
    def grounds(self) -> Table:
        """Return every post of the four columns that are facts, for whoever checks the table."""
        facts = [
            OutlookColumn.BUDGET,
            OutlookColumn.GRANTED,
            OutlookColumn.PAID,
            OutlookColumn.BOOKED,
        ]
        rows = tuple(
            Row(
                entry.item.key,
                entry.label,
                (
                    Cell(COLUMN_WORDS[column]),
                    Cell(one.text),
                    Cell(str(one.day or "")),
                    printed(one.ore),
                ),
            )
            for entry in self.entries
            for column in facts
            for one in entry.of(column)
        )
        return Table("grounds", "Underlag", ("Post", "Kolumn", "Vad", "Datum", "Kronor"), rows)

    def table(self, href: Callable[[str, OutlookColumn], str] = lambda _row, _column: "") -> Table:
        """Return the table; ``href`` gives the address of the posts behind a cell."""
        rows = tuple(
            Row(
                row.key,
                row.label,
                ()
                if row.weight is RowWeight.HEADING
                else tuple(printed(row.sum(one), href(row.key, one)) for one in COLUMN_WORDS),
                row.weight,
            )
            for row in self.rows
        )
        remark = (
            "Beviljat, utbetalt och bokfört är samma pengar i olika skeden och läggs inte ihop. "
            "Kvar är budgeten minus det högsta av beviljat och bokfört. För medlemsbidrag står "
            "det beslutade under Beviljat och det inbetalda under Utbetalt, och Kvar är budgeten "
            "minus det inbetalda, eller minus det bokförda om årets inbetalningar inte antecknas."
        )
        columns = ("Post", *COLUMN_WORDS.values())
        return Table("economy", f"Ekonomi {self.year}, kronor", columns, rows, remark)


def outlook(
    year: int,
    posts: Iterable[OutlookPost],
    lines: Mapping[str, BookLine],
    booked_to: date | None = None,
    budget: str = "",
) -> Outlook:
    """Return a year's rows with forecast and remainder; no remainder without a budget."""
    entries = _entries(posts, lines)
    closed = booked_to == date(year, 12, 31)
    receipts = any(
        one.of(OutlookColumn.PAID) for one in entries if plan.is_contribution(one.line.key)
    )
    for entry in entries:
        left = _left(entry, receipts=receipts) if budget else ()
        entry.posts += [_forecast(entry, closed=closed), *left]
    twice = [
        *_counted_twice(entries, OutlookColumn.FORECAST, OutlookColumn.FORECAST, -1),
        *(_counted_twice(entries, OutlookColumn.LEFT, OutlookColumn.GRANTED, 1) if budget else ()),
    ]
    entries += _entries(twice, lines)
    return Outlook(year, entries, booked_to, closed, budget)


def hindsight(
    now: Outlook, known: Iterable[OutlookPost], lines: Mapping[str, BookLine], day: date
) -> str:
    """Say how wrong a year's forecast of the costs was on a day, by what was known then.

    Nothing is said until the whole year is booked: payments through Klubba may be a small part.
    """
    then = outlook(now.year, [one for one in known if (one.day or day) <= day], lines)
    expected = _cell(then, COSTS, OutlookColumn.FORECAST)
    outcome = _cell(now, COSTS, OutlookColumn.BOOKED)
    if not (now.closed and expected and outcome):
        return ""
    off = abs(expected - outcome)
    way = f"{percent(off, abs(outcome))}{NBSP}% för {'hög' if expected > outcome else 'låg'}"
    verdict = f"Prognosen var {rounded(off)} eller {way}." if off else "Prognosen stämde."
    return (
        f"Räknat på det som var känt den {format_day(day)} blir prognosen för kostnaderna det året "
        f"{rounded(expected)}. Bokfört blev {rounded(outcome)}. {verdict}"
    )


def _cell(found: Outlook, key: str, column: OutlookColumn) -> int | None:
    return next((one.sum(column) for one in found.rows if one.key == key), None)
