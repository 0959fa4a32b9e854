"""A version of a year's budget with its two plan years, on the lines of the books. Pure, in öre."""

from __future__ import annotations

import hashlib
import re
from collections.abc import Callable, Collection, Iterable, Iterator, Mapping
from dataclasses import dataclass, field
from datetime import date
from enum import StrEnum
from typing import NamedTuple, TypeVar

from app.finance.books.domain.lines import (
    FRAME_LINES,
    RESULTS,
    STATE,
    UNBUDGETED_KEYS,
    BookLine,
    StatementSection,
    is_member,
)
from app.finance.books.domain.outcome import find_purpose
from app.finance.books.domain.showing import printed
from app.funding.figures.domain.exhibits import Row, RowWeight, Table
from app.funding.ledger.domain.activities import Activity
from app.kernel.core.errors import DomainError
from app.kernel.core.money import format_kronor, sum_by_key

K = TypeVar("K")
YEARS = range(3)  # the year of the budget, and its two plan years
LUMP = "contributions"  # the line for contributions that are not told apart by member
MOST_ROWS = 200
NOTHING: tuple[int, ...] = (0, 0, 0)


class BudgetState(StrEnum):
    """The state of a budget version. The latest adopted version applies."""

    DRAFT = "draft"
    PROPOSED = "proposed"
    ADOPTED = "adopted"


STATE_TAGS = {
    BudgetState.DRAFT: ("draft", "Utkast"),
    BudgetState.PROPOSED: ("current", "Förslag till styrelsen"),
    BudgetState.ADOPTED: ("done", "Fastställd"),
}


class Group(StrEnum):
    """A part of the budget's table, and of the year's."""

    INCOME = "intakter"
    INITIATIVES = "insatser"
    OWN = "egna-kostnader"
    OTHER = "finansiellt"


GROUP_WORDS = {
    Group.INCOME: "Intäkter",
    Group.INITIATIVES: "Insatser",
    Group.OWN: "Förbundets egna kostnader",
    Group.OTHER: "Finansiella och andra poster",
}


def group_of(line: BookLine) -> Group:
    """Return the budget group that a line of the income statement belongs to."""
    if line.section is StatementSection.COST:
        return Group.INITIATIVES if line.is_for_initiatives else Group.OWN
    return Group.INCOME if line.section is StatementSection.INCOME else Group.OTHER


def shown_sign(line: BookLine) -> int:
    """Return −1 for a cost in the group that mixes incomes and costs, otherwise 1."""
    return -line.section.sign if group_of(line) is Group.OTHER else 1


def is_contribution(line: str) -> bool:
    """Return whether a line holds members' contributions."""
    return line in {STATE, LUMP} or is_member(line)


def budgeted(lines: Mapping[str, BookLine]) -> dict[str, BookLine]:
    """Return the lines that can be budgeted; extraordinary items cannot."""
    wanted = set(RESULTS) - {StatementSection.EXTRAORDINARY}
    return {
        key: one
        for key, one in lines.items()
        if one.section in wanted and key not in UNBUDGETED_KEYS
    }


def folded(name: str) -> str:
    """Normalize case and whitespace in a name, for comparison."""
    return " ".join(name.casefold().split())


def are_alike(name: str, other: str) -> bool:
    """Say whether one name has all the words of the other."""
    own, others = (set(re.findall(r"\w+", one.casefold())) for one in (name, other))
    return own <= others or others <= own


class BudgetItem(NamedTuple):
    """A row of a budget: a whole line, or a named part of it, such as an initiative.

    A row keeps the name that the board adopted, also when it is joined with another activity.
    """

    line: str
    name: str = ""
    activity: Activity | None = None
    joined_with: Activity | None = None  # what its own project counts as in the budget's year

    @property
    def counts_as(self) -> Activity | None:
        return self.joined_with or self.activity

    @classmethod
    def of(cls, activity: Activity) -> BudgetItem:
        """Build the budget row for an activity."""
        return cls(activity.direction.value, activity.name, activity)

    @property
    def key(self) -> str:
        """The row's identifier in forms and URLs; changes to other rows do not affect it."""
        if not self.name:
            return self.line
        if self.activity and self.activity.is_funded and self.activity.name == self.name:
            return (
                f"{self.line}-{self.activity.initiative_id or f'a{self.activity.application_id}'}"
            )
        return f"{self.line}-{hashlib.sha256(self.name.encode()).hexdigest()[:10]}"

    def field(self, at: int) -> str:
        """Return the name of its field for one of the three years."""
        return f"{self.key}-{at}"

    def label(self, lines: Mapping[str, BookLine]) -> str:
        """Return the row's display name."""
        whole = lines[self.line].name
        return self.name or (f"{whole}, ej fördelat" if self.line in FRAME_LINES else whole)

    @property
    def is_initiative(self) -> bool:
        return self.line in FRAME_LINES and bool(self.name)

    @property
    def is_planned(self) -> bool:
        """Say whether it is an initiative that has a name, but no grant in Klubba."""
        return self.is_initiative and not (self.counts_as and self.counts_as.is_funded)

    def is_same(self, other: BudgetItem) -> bool:
        """Return whether two rows are for the same activity."""
        return self.counts_as is not None and self.counts_as == other.counts_as


Amounts = Mapping[BudgetItem, tuple[int, ...]]


def in_order(items: Iterable[BudgetItem], lines: Mapping[str, BookLine]) -> list[BudgetItem]:
    """Sort rows in print order: by line, with named parts before the line's remainder."""
    order = list(lines)
    return sorted(items, key=lambda one: (order.index(one.line), not one.name, folded(one.name)))


def grouped(
    items: Iterable[BudgetItem], lines: Mapping[str, BookLine]
) -> dict[Group, list[BudgetItem]]:
    """Group rows by budget group, each in print order."""
    every = in_order(items, lines)
    return {one: [item for item in every if group_of(lines[item.line]) is one] for one in Group}


def to_write(
    amounts: Amounts, granted: Iterable[BudgetItem], lines: Mapping[str, BookLine]
) -> Amounts:
    """Add an empty row to a draft for each line and granted initiative that it lacks."""
    found = dict.fromkeys(map(BudgetItem, lines), NOTHING) | dict(amounts)
    lacking = [item for item in granted if not any(one.is_same(item) for one in found)]
    return dict.fromkeys(lacking, NOTHING) | found


def sums(lines: Mapping[str, BookLine]) -> dict[str, dict[str, int]]:
    """Define the running sums in the budget form, each as {line key: sign}."""
    return {
        "Intäkter": {
            key: 1 for key, one in lines.items() if one.section is StatementSection.INCOME
        },
        "Kostnader": {key: 1 for key, one in lines.items() if one.section is StatementSection.COST},
        "Varav insatser": {key: 1 for key, line in lines.items() if line.is_for_initiatives},
        "Resultat": {key: -one.section.sign for key, one in lines.items()},
    }


def check(amounts: Amounts, lines: Mapping[str, BookLine]) -> None:
    """Reject too many rows, unknown lines, negative amounts and fractions of a krona."""
    if len(amounts) > MOST_ROWS:
        raise DomainError("budget.many", most=MOST_ROWS)
    for item, years in amounts.items():
        if item.line not in lines:
            raise DomainError("budget.no_line", row=item.name or item.line)
        for at, ore in enumerate(years):
            if ore < 0 or ore % 100:
                code = "budget.negative" if ore < 0 else "budget.ore"
                raise DomainError(code, field=item.field(at), row=item.label(lines))


@dataclass(frozen=True, slots=True)
class BudgetPlan:
    """One version. Amounts have the sign of the notes: incomes and costs are both positive."""

    id: int
    year: int
    number: int
    state: BudgetState
    reference: str  # "§ 45"
    decided_on: date | None
    amounts: Amounts
    lines: Mapping[str, BookLine]
    reserved: Collection[str] = ()  # the names of the planned initiatives that nobody applies for
    line_activities: Mapping[str, Activity] = field(default_factory=dict)  # of own lines

    def purpose_of(self, item: BudgetItem) -> Activity | None:
        """Return the activity that a row is a cost of."""
        line = self.lines[item.line]
        return find_purpose(line, item.counts_as or self.line_activities.get(line.key))

    @property
    def adopted(self) -> bool:
        """Say whether the board has decided it."""
        return self.state is BudgetState.ADOPTED

    @property
    def kind(self) -> str:
        """The title of its document and agenda item."""
        return "Reviderad budget" if self.number > 1 else "Budget"

    @property
    def words(self) -> str:
        """A status text such as "version 1, fastställd 2026-11-20, § 45"."""
        state = f"fastställd {self.decided_on}, {self.reference}" if self.adopted else "förslag"
        return f"version {self.number}, {state}"

    def _of(self, year: int | None) -> Iterator[tuple[BudgetItem, int]]:
        at = (year or self.year) - self.year
        return ((item, years[at]) for item, years in self.amounts.items() if at in YEARS)

    def _summed(self, year: int | None, key: Callable[[BudgetItem], K | None]) -> dict[K, int]:
        return sum_by_key(
            (name, ore) for item, ore in self._of(year) if ore and (name := key(item))
        )

    def by_line(self, year: int | None = None) -> dict[str, int]:
        """Return öre by the key of the line, in its own year or in a plan year."""
        return self._summed(year, lambda item: item.line)

    def total(self, section: StatementSection, year: int | None = None) -> int:
        """Return the sum of a row of the resultaträkning."""
        return self._summed(year, lambda item: self.lines[item.line].section).get(section, 0)

    def result(self, year: int | None = None) -> int:
        """Return the budgeted result, negative for a loss."""
        return -sum(section.sign * self.total(section, year) for section in RESULTS)

    def for_initiatives(self, year: int | None = None) -> int:
        """Return the total budgeted for initiatives."""
        return sum(ore for item, ore in self._of(year) if self.lines[item.line].is_for_initiatives)

    def frame(self, year: int | None = None) -> int:
        """Return the initiative budget that can be granted to applications (rule FRAME)."""
        rows = ((item, ore) for item, ore in self._of(year) if item.line in FRAME_LINES)
        return sum(ore for item, ore in rows if item.name not in self.reserved)

    def contributions(self, year: int | None = None) -> int:
        """Return the total of the members' budgeted contributions."""
        return sum(ore for item, ore in self._of(year) if is_contribution(item.line))

    @property
    def years(self) -> list[int]:
        """The budget year and the two plan years."""
        return [self.year + at for at in YEARS]

    @property
    def planned_years(self) -> list[int]:
        """The years filled in by hand; grants and contributions are added automatically."""
        own = [one for one in self.amounts if group_of(self.lines[one.line]) is Group.OWN]
        rows = [self.amounts[one] for one in own or self.amounts]
        return [self.year + at for at in YEARS if not at or any(one[at] for one in rows)]

    @property
    def clause(self) -> str:
        """Return the att-sats that adopts this version and no other."""
        which = f" (version {self.number})" if self.number > 1 else ""
        return (
            f"fastställa budgeten för {self.year}{which} med intäkter på "
            f"{format_kronor(self.total(StatementSection.INCOME))} och kostnader på "
            f"{format_kronor(self.total(StatementSection.COST))}, "
            f"varav {format_kronor(self.for_initiatives())} till "
            f"insatser, och planen för {self.year + 1}–{self.year + 2}"
        )

    @property
    def in_short(self) -> str:
        """The budget's sums as a plain-text table."""
        rows = [row for row in self.table.rows if row.weight is RowWeight.SUM]
        cells = [self.table.columns, *((r.label, *(c.text for c in r.cells)) for r in rows)]
        return "\n".join(" | ".join(one) for one in cells).replace("Post", "Kronor", 1)

    @property
    def table(self) -> Table:
        """The budget as a printable table."""
        rows: list[Row] = []
        for group, items in grouped(self.amounts, self.lines).items():
            heading = GROUP_WORDS[group]
            own = {
                item: [ore * shown_sign(self.lines[item.line]) for ore in self.amounts[item]]
                for item in items
            }
            if own:
                rows.append(Row(f"{group}-rubrik", heading, weight=RowWeight.HEADING))
                rows += [_row(one.field(0), one.label(self.lines), own[one]) for one in own]
                sums = [sum(years[at] for years in own.values()) for at in YEARS]
                rows.append(_row(group, f"Summa {heading.lower()}", sums, RowWeight.SUM))
            if group is Group.OWN:
                costs = [self.total(StatementSection.COST, year) for year in self.years]
                rows.append(_row("kostnader", "Summa kostnader", costs, RowWeight.SUM))
        rows.append(_row("resultat", "Resultat", map(self.result, self.years), RowWeight.SUM))
        columns = ("Post", f"Budget {self.year}", *(f"Plan {one}" for one in self.years[1:]))
        caption = f"Budget {self.year} med plan för två år, kronor"
        return Table("budget", caption, columns, tuple(rows), f"Budgeten är {self.words}.")


def _row(key: str, label: str, years: Iterable[int], weight: RowWeight = RowWeight.PLAIN) -> Row:
    return Row(key, label, tuple(map(printed, years)), weight)


def rolled(before: BudgetPlan, year: int) -> dict[BudgetItem, tuple[int, ...]]:
    """Roll an earlier budget forward to a year, repeating its last planned year as needed.

    An initiative ends with the plan, and its money goes to the unallocated part of its line.
    """
    last = before.planned_years[-1] - before.year
    found: dict[BudgetItem, list[int]] = {}
    for item, years in before.amounts.items():
        for at in YEARS:
            source = year + at - before.year
            ended = source > last and item.line in FRAME_LINES
            row = found.setdefault(BudgetItem(item.line) if ended else item, [*NOTHING])
            row[at] += years[min(source, last)]
    return {item: tuple(years) for item, years in found.items()}


def with_granted(amounts: Amounts, granted: Amounts) -> dict[BudgetItem, tuple[int, ...]]:
    """Set each initiative's row to its grant, taking increases from the unallocated funds."""
    found = dict(amounts)
    for item, years in granted.items():
        had = found.pop(next((one for one in found if one.is_same(item)), item), NOTHING)
        found[item] = tuple(-(-max(years[at], 0) // 100) * 100 or had[at] for at in YEARS)
        for at in YEARS:
            more = found[item][at] - had[at]
            for line in sorted(FRAME_LINES, key=lambda one: one != item.line):
                rest = [*found.get(BudgetItem(line), NOTHING)]
                taken = min(more, rest[at])
                rest[at], more = rest[at] - taken, more - taken
                found[BudgetItem(line)] = tuple(rest)
    return found


def with_contributions(
    amounts: Amounts, paid: Mapping[str, int]
) -> dict[BudgetItem, tuple[int, ...]]:
    """Put the members' contributions on their lines; plan years follow unless they differ."""
    found = dict(amounts)
    theirs = [*(one for one in amounts if is_contribution(one.line)), *map(BudgetItem, paid)]
    had = [[amounts.get(one, NOTHING)[at] for one in theirs] for at in YEARS]
    follows = [one == had[0] or not any(one) for one in had]
    for item in theirs if paid else ():
        ore = 0 if item.name else paid.get(item.line, 0)
        found[item] = tuple(ore if follows[at] else amounts.get(item, NOTHING)[at] for at in YEARS)
    return found
