"""Entries from the budget, and the rows that a year's entries are sorted into."""

from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field

from app.finance.books.domain.lines import BookLine
from app.finance.books.domain.outcome import find_purpose
from app.finance.budget.domain.plan import LUMP_SUM_LINE, BudgetItem, BudgetPlan, are_alike, is_contribution, sort_items
from app.funding.ledger.domain.activities import UNALLOCATED, Activity, label_activities
from app.funding.ledger.domain.entries import Entry, Stage


def budget_entries(plan: BudgetPlan, year: int) -> Iterator[Entry]:
    """Yield ledger entries for a budget version's own year or one of its plan years."""
    stage, href = (Stage.BUDGET if plan.adopted else Stage.PROPOSED, f"/budget/{plan.year}/{plan.number}")
    for item, amounts in plan.amounts.items():
        if ore := amounts[year - plan.year]:
            is_own_row = item.counts_as and item.counts_as.name == item.name
            text = f"{'Budget' if is_own_row else item.name or 'Budget'}, {plan.words}"
            yield Entry(stage, plan.purpose_of(item), year, ore, text, href=href, line=item.line)


@dataclass(slots=True)
class LedgerRow:
    """The entries of one initiative or project, or of a line apart from those."""

    item: BudgetItem
    line: BookLine
    label: str
    entries: list[Entry] = field(default_factory=list)

    @property
    def purpose(self) -> Activity | None:
        """The activity that the row is a cost of; None for anything but costs."""
        return find_purpose(self.line, self.item.activity)

    @property
    def grant(self) -> Activity | None:
        return self.item.activity if self.item.is_granted else None

    @property
    def is_unallocated(self) -> bool:
        return self.line.is_for_initiatives and self.item.activity is None

    def entries_at(self, *stages: Stage) -> list[Entry]:
        return [entry for entry in self.entries if entry.stage in stages]

    def sum(self, *stages: Stage) -> int | None:
        """Return the öre at some stages, or None when there are no entries."""
        entries = self.entries_at(*stages)
        return sum(entry.ore for entry in entries) if entries else None

    @property
    def budget(self) -> int | None:
        """The amount in the adopted budget, or else in the draft."""
        return self.sum(Stage.BUDGET, Stage.PROPOSED)

    @property
    def committed(self) -> int | None:
        """The granted amount less what has been returned."""
        granted = self.sum(Stage.GRANTED)
        return None if granted is None else granted - (self.sum(Stage.RETURNED) or 0)


def group_rows(entries: Iterable[Entry], lines: Mapping[str, BookLine]) -> list[LedgerRow]:
    """Sort a year's entries into rows, in the order of print."""
    entries = list(entries)
    is_lumped = any(entry.line == LUMP_SUM_LINE for entry in entries)  # then no source is split by member
    rows: dict[BudgetItem, LedgerRow] = {}
    for entry in entries:
        if entry.activity and entry.activity.is_named:
            item = BudgetItem.of(entry.activity)
        else:
            item = BudgetItem(LUMP_SUM_LINE if is_lumped and is_contribution(entry.line) else entry.line)
        if item not in rows:
            rows[item] = LedgerRow(item, lines[item.line], item.label(lines))
        rows[item].entries.append(entry)
    labels = label_activities(item.activity for item in rows if item.activity)
    for item, row in rows.items():
        row.label = labels[item.activity] if item.activity else row.label
    return [rows[item] for item in sort_items(rows, lines)]


def is_booked_per_initiative(entries: Iterable[Entry]) -> bool:
    """Return whether the books separate initiatives; if not, a missing amount is not zero."""
    booked = {entry.activity for entry in entries if entry.stage is Stage.BOOKED}
    return UNALLOCATED not in booked or any(activity and activity.is_named for activity in booked)


def list_unbudgeted(rows: Iterable[LedgerRow]) -> list[Activity]:
    """Return the activities that are granted or booked, and that the budget has no row for."""
    return [
        row.item.activity
        for row in rows
        if row.item.activity and row.entries_at(Stage.GRANTED, Stage.BOOKED) and row.budget is None
    ]


def find_possible_duplicates(rows: Sequence[LedgerRow]) -> list[tuple[LedgerRow, Activity]]:
    """Pair budgeted own projects with similarly named activities that have no budget row."""
    unbudgeted = list_unbudgeted(rows)
    return [
        (row, other)
        for row in rows
        if row.item.is_planned and row.budget is not None
        for other in unbudgeted
        if are_alike(row.item.name, other.name) and (other.is_funded or not row.entries_at(Stage.BOOKED))
    ]
