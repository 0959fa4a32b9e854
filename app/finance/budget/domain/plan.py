"""A version of a year's budget with its two plan years, on the lines of the books. Pure, in öre."""

import hashlib
import re
from collections.abc import Callable, Collection, Iterable, Iterator, Mapping
from dataclasses import dataclass, field
from datetime import date
from enum import StrEnum
from typing import NamedTuple

from app.finance.books.domain.book_tables import kronor_cell
from app.finance.books.domain.lines import (
    FRAME_LINES,
    RESULTS,
    STATE,
    UNBUDGETED_KEYS,
    BookLine,
    StatementSection,
    is_member_line_key,
)
from app.finance.books.domain.outcome import find_purpose
from app.funding.figures.domain.exhibits import Row, RowWeight, Table
from app.funding.ledger.domain.activities import Activity
from app.kernel.core.errors import DomainError
from app.kernel.core.money import format_kronor, sum_by_key

YEAR_OFFSETS = range(3)  # the year of the budget, and its two plan years
LUMP_SUM_LINE = "contributions"  # the line for contributions that are not told apart by member
MAX_ROWS = 200
ZERO_AMOUNTS: tuple[int, ...] = (0, 0, 0)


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


GROUP_LABELS = {
    Group.INCOME: "Intäkter",
    Group.INITIATIVES: "Insatser",
    Group.OWN: "Förbundets egna kostnader",
    Group.OTHER: "Finansiella och andra poster",
}
SUM_TERMS: dict[str, dict[str, int]] = {
    "kostnader": {Group.INITIATIVES: 1, Group.OWN: 1},
    "resultat": {Group.INCOME: 1, "kostnader": -1, Group.OTHER: 1},
}
"""What the sums of several groups add up, by the keys of the rows."""


def group_of(line: BookLine) -> Group:
    """Return the budget group that a line of the income statement belongs to."""
    if line.section is StatementSection.COST:
        return Group.INITIATIVES if line.is_for_initiatives else Group.OWN
    return Group.INCOME if line.section is StatementSection.INCOME else Group.OTHER


def display_sign(line: BookLine) -> int:
    """Return −1 for a cost in the group that mixes incomes and costs, otherwise 1."""
    return -line.section.sign if group_of(line) is Group.OTHER else 1


def is_contribution(line: str) -> bool:
    """Return whether a line holds members' contributions."""
    return line in {STATE, LUMP_SUM_LINE} or is_member_line_key(line)


def filter_budget_lines(lines: Mapping[str, BookLine]) -> dict[str, BookLine]:
    """Return the lines that can be budgeted; extraordinary items cannot."""
    sections = set(RESULTS) - {StatementSection.EXTRAORDINARY}
    return {key: line for key, line in lines.items() if line.section in sections and key not in UNBUDGETED_KEYS}


def fold_name(name: str) -> str:
    """Normalize case and whitespace in a name, for comparison."""
    return " ".join(name.casefold().split())


def are_alike(name: str, other: str) -> bool:
    """Say whether one name has all the words of the other."""
    name_words, other_words = (set(re.findall(r"\w+", text.casefold())) for text in (name, other))
    return name_words <= other_words or other_words <= name_words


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
        """The activity that the row is joined with, or else its own."""
        return self.joined_with or self.activity

    @property
    def renamed(self) -> BudgetItem:
        """The row under its own project's present name, if it has a former one."""
        project = self.activity
        if project and project.former_names and project.is_called(self.name):
            return self._replace(name=project.name)
        return self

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
            return f"{self.line}-{self.activity.initiative_id or f'a{self.activity.application_id}'}"
        return f"{self.line}-{hashlib.sha256(self.name.encode()).hexdigest()[:10]}"

    def field(self, year_offset: int) -> str:
        """Return the name of its field for one of the three years."""
        return f"{self.key}-{year_offset}"

    def label(self, lines: Mapping[str, BookLine]) -> str:
        """Return the row's display name."""
        line_name = lines[self.line].name
        return self.name or (f"{line_name}, ej fördelat" if self.line in FRAME_LINES else line_name)

    @property
    def is_initiative(self) -> bool:
        return self.line in FRAME_LINES and bool(self.name)

    @property
    def is_granted(self) -> bool:
        """Say whether it is a grant's own row."""
        return self.activity is not None and self.activity.is_funded

    @property
    def is_planned(self) -> bool:
        """Say whether it is an initiative that has a name, but no grant in Klubba."""
        return self.is_initiative and not (self.counts_as and self.counts_as.is_funded)

    def is_standing(self, year: int) -> bool:
        return self.counts_as is not None and self.counts_as.is_standing(year)

    def is_same(self, other: BudgetItem) -> bool:
        """Return whether two rows are for the same activity."""
        return self.counts_as is not None and self.counts_as == other.counts_as


Amounts = Mapping[BudgetItem, tuple[int, ...]]


def sort_items(items: Iterable[BudgetItem], lines: Mapping[str, BookLine]) -> list[BudgetItem]:
    """Sort rows in print order: by line, with named parts before the line's remainder."""
    order = list(lines)
    return sorted(items, key=lambda item: (order.index(item.line), not item.name, fold_name(item.name)))


def group_items(items: Iterable[BudgetItem], lines: Mapping[str, BookLine]) -> dict[Group, list[BudgetItem]]:
    """Group rows by budget group, each in print order."""
    sorted_items = sort_items(items, lines)
    return {group: [item for item in sorted_items if group_of(lines[item.line]) is group] for group in Group}


def add_empty_rows(amounts: Amounts, granted_items: Iterable[BudgetItem], lines: Mapping[str, BookLine]) -> Amounts:
    """Add an empty row to a draft for each line and granted initiative that it lacks."""
    all_amounts = dict.fromkeys(map(BudgetItem, lines), ZERO_AMOUNTS) | dict(amounts)
    missing_items = [item for item in granted_items if not any(existing.is_same(item) for existing in all_amounts)]
    return dict.fromkeys(missing_items, ZERO_AMOUNTS) | all_amounts


def build_sum_definitions(lines: Mapping[str, BookLine]) -> dict[str, dict[str, int]]:
    """Define the running sums in the budget form, each as {line key: sign}."""
    return {
        "Intäkter": {key: 1 for key, line in lines.items() if line.section is StatementSection.INCOME},
        "Kostnader": {key: 1 for key, line in lines.items() if line.section is StatementSection.COST},
        "Varav insatser": {key: 1 for key, line in lines.items() if line.is_for_initiatives},
        "Resultat": {key: -line.section.sign for key, line in lines.items()},
    }


def require_valid_amounts(amounts: Amounts, lines: Mapping[str, BookLine]) -> None:
    """Reject too many rows, unknown lines, negative amounts and fractions of a krona."""
    if len(amounts) > MAX_ROWS:
        raise DomainError("budget.many", most=MAX_ROWS)
    for item, yearly_amounts in amounts.items():
        if item.line not in lines:
            raise DomainError("budget.no_line", row=item.name or item.line)
        for year_offset, ore in enumerate(yearly_amounts):
            if ore < 0 or ore % 100:
                code = "budget.negative" if ore < 0 else "budget.ore"
                raise DomainError(code, field=item.field(year_offset), row=item.label(lines))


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
    # Names of planned initiatives that are outside the grant frame.
    reserved: Collection[str] = ()
    line_activities: Mapping[str, Activity] = field(default_factory=dict)  # of own lines
    is_ruled: bool = False  # as a § has it that is not yet signed

    def purpose_of(self, item: BudgetItem) -> Activity | None:
        """Return the activity that a row is a cost of."""
        line = self.lines[item.line]
        return find_purpose(line, item.counts_as or self.line_activities.get(line.key))

    def find_ended_project(self, item: BudgetItem, year: int) -> Activity | None:
        """Return the own project that a row is a cost of, if its last day is before a year."""
        project = self.purpose_of(item)
        return project if project and project.ends_before(year) else None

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
        return f"version {self.number}, {'enligt styrelsens beslut' if self.is_ruled else state}"

    def _iter_year_amounts(self, year: int | None) -> Iterator[tuple[BudgetItem, int]]:
        year_offset = (year or self.year) - self.year
        return ((item, years[year_offset]) for item, years in self.amounts.items() if year_offset in YEAR_OFFSETS)

    def _sum_by[K](self, year: int | None, key: Callable[[BudgetItem], K | None]) -> dict[K, int]:
        """Sum a year's non-zero amounts by key, skipping rows without a key."""
        return sum_by_key(
            (group_key, ore) for item, ore in self._iter_year_amounts(year) if ore and (group_key := key(item))
        )

    def by_line(self, year: int | None = None) -> dict[str, int]:
        """Return öre by the key of the line, in its own year or in a plan year."""
        return self._sum_by(year, lambda item: item.line)

    def total(self, section: StatementSection, year: int | None = None) -> int:
        """Return the sum of a row of the resultaträkning."""
        return self._sum_by(year, lambda item: self.lines[item.line].section).get(section, 0)

    def result(self, year: int | None = None) -> int:
        """Return the budgeted result, negative for a loss."""
        return -sum(section.sign * self.total(section, year) for section in RESULTS)

    def for_initiatives(self, year: int | None = None) -> int:
        """Return the total budgeted for initiatives."""
        return sum(ore for item, ore in self._iter_year_amounts(year) if self.lines[item.line].is_for_initiatives)

    def frame(self, year: int | None = None) -> int:
        """Return the initiative budget that can be granted to applications (rule FRAME)."""
        return sum(ore for item, ore in self._iter_year_amounts(year) if self.is_in_frame(item))

    def is_in_frame(self, item: BudgetItem) -> bool:
        """Say whether a row's money is applied for. That of an ordinary grant is, whatever its name."""
        if item.line not in FRAME_LINES or item.is_standing(self.year):
            return False
        return item.is_granted or item.name not in self.reserved

    def sum_for(self, activity: Activity) -> int:
        """Return what the budget year has for an activity."""
        return sum(ore for item, ore in self._iter_year_amounts(None) if self.purpose_of(item) == activity)

    def outside_frame(self) -> int:
        """Return what the budget year has for initiatives that nobody applies for."""
        return self.for_initiatives() - self.frame()

    def contributions(self, year: int | None = None) -> int:
        """Return the total of the members' budgeted contributions."""
        return sum(ore for item, ore in self._iter_year_amounts(year) if is_contribution(item.line))

    @property
    def years(self) -> list[int]:
        """The budget year and the two plan years."""
        return [self.year + year_offset for year_offset in YEAR_OFFSETS]

    @property
    def planned_years(self) -> list[int]:
        """The budget year, and the plan years that have amounts entered by hand.

        Own costs decide this, if there are any: grants and contributions are added automatically.
        """
        own_cost_items = [item for item in self.amounts if group_of(self.lines[item.line]) is Group.OWN]
        rows = [self.amounts[item] for item in own_cost_items or self.amounts]
        return [self.year + offset for offset in YEAR_OFFSETS if not offset or any(row[offset] for row in rows)]

    @property
    def clause(self) -> str:
        """Return the att-sats that adopts this version and no other."""
        return self.word_adoption(names_frame=True)

    def word_adoption(self, *, names_frame: bool) -> str:
        """Word the adoption; up to 0.3.0 it did not name the frame."""
        frame = f"med en ram för ansökningar på {format_kronor(self.frame())}, " if names_frame else ""
        version_suffix = f" (version {self.number})" if self.number > 1 else ""
        return (
            f"fastställa budgeten för {self.year}{version_suffix} med intäkter på "
            f"{format_kronor(self.total(StatementSection.INCOME))} och kostnader på "
            f"{format_kronor(self.total(StatementSection.COST))}, varav {format_kronor(self.for_initiatives())} till "
            f"insatser, {frame}och planen för {self.year + 1}–{self.year + 2}"
        )

    @property
    def in_short(self) -> str:
        """The budget's sums as a plain-text table."""
        rows = [row for row in self.table.rows if row.weight is RowWeight.SUM]
        cells = [self.table.columns, *((row.label, *(cell.text for cell in row.cells)) for row in rows)]
        return "\n".join(" | ".join(texts) for texts in cells).replace("Post", "Kronor", 1)

    @property
    def table(self) -> Table:
        """The budget as a printable table."""
        rows: list[Row] = []
        for group, items in group_items(self.amounts, self.lines).items():
            heading = GROUP_LABELS[group]
            signed = {item: [ore * display_sign(self.lines[item.line]) for ore in self.amounts[item]] for item in items}
            if items:
                rows.append(Row(f"{group}-rubrik", heading, weight=RowWeight.HEADING))
                rows += [_build_row(item.field(0), item.label(self.lines), signed[item]) for item in items]
                sums = [sum(years[year_offset] for years in signed.values()) for year_offset in YEAR_OFFSETS]
                rows.append(_build_row(group, f"Summa {heading.lower()}", sums, RowWeight.SUM))
            if group is Group.OWN:
                costs = [self.total(StatementSection.COST, year) for year in self.years]
                rows.append(_build_row("kostnader", "Summa kostnader", costs, RowWeight.SUM))
        rows.append(_build_row("resultat", "Resultat", map(self.result, self.years), RowWeight.SUM))
        columns = ("Post", f"Budget {self.year}", *(f"Plan {plan_year}" for plan_year in self.years[1:]))
        caption = f"Budget {self.year} med plan för två år, kronor"
        return Table("budget", caption, columns, tuple(rows), f"Budgeten är {self.words}.")


def _build_row(key: str, label: str, yearly_amounts: Iterable[int], weight: RowWeight = RowWeight.PLAIN) -> Row:
    return Row(key, label, tuple(map(kronor_cell, yearly_amounts)), weight, terms=SUM_TERMS.get(key, {}))


def roll_forward(earlier_plan: BudgetPlan, year: int) -> dict[BudgetItem, tuple[int, ...]]:
    """Roll an earlier budget forward to a year, repeating its last planned year as needed.

    An initiative that is not standing ends with the plan, and its money goes to the unallocated part of its line.
    That of an own project is not carried past the year of its last day.
    """
    last_offset = earlier_plan.planned_years[-1] - earlier_plan.year
    rolled_amounts: dict[BudgetItem, list[int]] = {}
    for item, years in earlier_plan.amounts.items():
        for year_offset in YEAR_OFFSETS:
            source_offset = year + year_offset - earlier_plan.year
            has_ended = source_offset > last_offset and item.line in FRAME_LINES and not item.is_standing(year)
            row = rolled_amounts.setdefault(BudgetItem(item.line) if has_ended else item, [*ZERO_AMOUNTS])
            if not earlier_plan.find_ended_project(item, year + year_offset):
                row[year_offset] += years[min(source_offset, last_offset)]
    return {item: tuple(years) for item, years in rolled_amounts.items()}


def apply_new_names(amounts: Amounts, reserved: Collection[str]) -> tuple[Amounts, list[str]]:
    """Give rows, and the names outside the frame, their projects' present names. Rows that become one are summed."""
    new_amounts: dict[BudgetItem, tuple[int, ...]] = {}
    for item, years in amounts.items():
        earlier_years = new_amounts.get(item.renamed, ZERO_AMOUNTS)
        new_amounts[item.renamed] = tuple(map(sum, zip(earlier_years, years, strict=True)))
    new_names = {item.name: item.renamed.name for item in amounts if item.is_initiative}
    return new_amounts, sorted({new_names.get(name, name) for name in reserved})


def apply_grants(amounts: Amounts, granted: Amounts) -> dict[BudgetItem, tuple[int, ...]]:
    """Set each initiative's row to its grant, taking increases from the unallocated funds."""
    new_amounts = dict(amounts)
    for item, years in granted.items():
        previous_amounts = new_amounts.pop(
            next((existing for existing in new_amounts if existing.is_same(item)), item), ZERO_AMOUNTS
        )
        new_amounts[item] = tuple(
            -(-max(years[year_offset], 0) // 100) * 100 or previous_amounts[year_offset] for year_offset in YEAR_OFFSETS
        )
        for year_offset in YEAR_OFFSETS:
            increase = new_amounts[item][year_offset] - previous_amounts[year_offset]
            for line in sorted(FRAME_LINES, key=lambda frame_line: frame_line != item.line):
                unallocated = [*new_amounts.get(BudgetItem(line), ZERO_AMOUNTS)]
                deducted = min(increase, unallocated[year_offset])
                unallocated[year_offset], increase = (unallocated[year_offset] - deducted, increase - deducted)
                new_amounts[BudgetItem(line)] = tuple(unallocated)
    return new_amounts


def apply_contributions(amounts: Amounts, ore_by_line: Mapping[str, int]) -> dict[BudgetItem, tuple[int, ...]]:
    """Put the members' contributions on their lines; plan years follow unless they differ."""
    new_amounts = dict(amounts)
    contribution_items = [*(item for item in amounts if is_contribution(item.line)), *map(BudgetItem, ore_by_line)]
    previous = [[amounts.get(item, ZERO_AMOUNTS)[offset] for item in contribution_items] for offset in YEAR_OFFSETS]
    follows_first_year = [of_year == previous[0] or not any(of_year) for of_year in previous]
    for item in contribution_items if ore_by_line else ():
        ore = 0 if item.name else ore_by_line.get(item.line, 0)
        new_amounts[item] = tuple(
            ore if follows_first_year[year_offset] else amounts.get(item, ZERO_AMOUNTS)[year_offset]
            for year_offset in YEAR_OFFSETS
        )
    return new_amounts
