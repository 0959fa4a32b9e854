"""Reconcile each initiative's cost in the ledger against the books (rule PAID)."""

from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from datetime import date

from app.finance.books.domain.book_tables import kronor_cell
from app.finance.books.domain.outcome import BookOutcome, format_whole_kronor
from app.finance.ledger.domain import accounts_path, book_entries, is_booked_per_initiative
from app.funding.figures.domain.exhibits import Cell, Row, RowWeight, Table
from app.funding.ledger.domain import Entry, Ledger, Measure
from app.funding.ledger.domain.activities import ADMINISTRATION, UNALLOCATED, Activity, label_activities
from app.kernel.core.money import sum_by_key
from app.kernel.text.swedish import format_day

_TOLERANCE_ORE = 100  # a smaller difference is rounding
_UNKNOWN = Cell("Okänt")


def _compute_year_cost(ledger: Ledger, year: int, activity: Activity) -> int | None:
    """Return what the association owes for a year, once accepted reports cover all of it.

    That is what was used, but never more than the grant that remains.
    """
    reported_to = ledger.reported_to(year, activity)
    if reported_to is None or reported_to < date(year, 12, 31):
        return None
    return min(ledger.total(Measure.USED, year, activity), ledger.committed(year, activity))


@dataclass(frozen=True, slots=True)
class Comparison:
    """One initiative in the books and in the ledger."""

    activity: Activity
    booked: int | None  # unknown when the books name no initiative
    used: int | None
    paid: int | None
    cost: int | None  # known only for a whole year that is wholly reported

    @property
    def expected(self) -> int | None:
        """The amount that should be booked: the reported cost if known, else paid."""
        return self.paid if self.cost is None else self.cost

    @property
    def basis(self) -> str:
        """The Swedish term for the amount that the books are compared with."""
        if self.cost is None:
            return "utbetalt"
        return "förbrukat" if self.cost == self.used else "förbrukat inom det beviljade"

    @property
    def difference(self) -> int:
        """How much more is booked than expected; 0 if within rounding or unknown."""
        difference = 0 if self.expected is None or self.booked is None else self.booked - self.expected
        return difference if abs(difference) > _TOLERANCE_ORE else 0

    @property
    def verdict(self) -> Cell:
        """A table cell that says whether the books agree, or by how much they differ."""
        if not self.activity.is_funded:
            return Cell("Eget projekt")
        if self.expected is None or self.booked is None:
            return Cell("Kan inte jämföras")
        if not self.difference:
            return Cell(f"Stämmer med {self.basis}", mark="done")
        direction = "mer" if self.difference > 0 else "mindre"
        return Cell(f"{format_whole_kronor(abs(self.difference))} {direction} bokfört än {self.basis}", mark="warning")


@dataclass(frozen=True, slots=True)
class Reconciliation:
    """A period's books beside what is paid and used."""

    books: BookOutcome
    comparisons: Sequence[Comparison]
    unallocated: int

    @property
    def labels(self) -> dict[Activity, str]:
        return label_activities(row.activity for row in self.comparisons)

    def table(self) -> Table | None:
        """Build the comparison table, with unallocated and admin objects; None if empty."""
        year, query_string = (self.books.year, "" if self.books.whole_year else f"?till={self.books.ends_on}")
        labels = self.labels
        rows = [
            Row(
                str(row.activity.initiative_id or row.activity.key),
                labels[row.activity],
                (
                    kronor_cell(row.booked, path + query_string if path and row.booked else ""),
                    kronor_cell(row.used),
                    _UNKNOWN if row.activity.payments_missing else kronor_cell(row.paid),
                    row.verdict,
                ),
            )
            for row in self.comparisons
            for path in [accounts_path(year, row.activity)]
        ]
        blank_cells = (kronor_cell(None), kronor_cell(None))
        if rows and self.unallocated:
            cells = (kronor_cell(self.unallocated), *blank_cells, Cell(""))
            rows.append(Row(UNALLOCATED.key, UNALLOCATED.name, cells))
        costs = (post for post in self.books.posts if post.purpose == ADMINISTRATION)
        ore_by_object = sum_by_key((post.object_name, post.ore) for post in costs if post.object_name)
        rows += [
            Row(name, name, (kronor_cell(ore), *blank_cells, Cell("Räknas som administration")))
            for name, ore in ore_by_object.items()
        ]
        measures = (Measure.BOOKED, Measure.USED, Measure.PAID_FOR_YEAR)
        columns = ("Insats eller projekt", *(measure.heading(year) for measure in measures), "Jämförelse")
        remark = "" if self.books.whole_year else f"Beloppen gäller den {format_day(self.books.ends_on)}."
        return Table("initiatives", "Insatser och projekt", columns, tuple(rows), remark) if rows else None


def reconcile(books: BookOutcome, entries: Sequence[Entry]) -> Reconciliation:
    """Compare books with the entries from grants and reports.

    A payment for a year counts towards that whole year's books even if it is made later.
    """
    year = books.year
    ledger = Ledger.on([*entries, *book_entries(books)], None if books.whole_year else books.ends_on)
    is_split = is_booked_per_initiative(ledger.entries)
    comparisons = [
        Comparison(
            activity,
            ledger.total(Measure.BOOKED, year, activity) if is_split else None,
            ledger.amount(Measure.USED, year, activity),
            ledger.amount(Measure.PAID_FOR_YEAR, year, activity),
            _compute_year_cost(ledger, year, activity) if books.whole_year else None,
        )
        for activity in ledger.list_activities(year, [Measure.BOOKED, Measure.USED, Measure.PAID_FOR_YEAR])
        if activity.is_named
    ]
    nonzero_comparisons = [row for row in comparisons if row.booked or row.used or row.paid]
    return Reconciliation(books, nonzero_comparisons, ledger.total(Measure.BOOKED, year, UNALLOCATED))


@dataclass(frozen=True, slots=True)
class Accrual:
    """One initiative at the end of a year."""

    activity: Activity
    used: int | None
    paid: int | None  # for the year, by 31 December
    paid_ahead: int  # Paid for later years, by 31 December.
    cost: int | None
    reported_to: date | None

    @property
    def accrued(self) -> int | None:
        """The unpaid cost; negative when more has been paid than used."""
        return None if self.cost is None or self.paid is None else self.cost - self.paid

    @property
    def remark(self) -> str:
        """A Swedish note on a missing report, unknown payments or overspending, or ""."""
        if self.cost is None:
            reported_text = f" Rapporterat till och med {self.reported_to}." if self.reported_to else ""
            return f"Godkänd rapport för hela året saknas.{reported_text}"
        if self.paid is None:
            return "Tidigare utbetalningar är inte registrerade."
        excess = (self.used or 0) - self.cost
        return f"{format_whole_kronor(excess)} är förbrukat utöver det beviljade och ersätts inte." if excess else ""


def list_accruals(year: int, entries: Sequence[Entry]) -> Iterator[Accrual]:
    """Yield each initiative that has money for a year, or was paid in advance during it."""
    current_ledger, at_year_end = Ledger.on(entries, None), Ledger.on(entries, date(year, 12, 31))
    for activity in current_ledger.list_activities(year):
        paid_by_year = at_year_end.by_year(Measure.PAID_FOR_YEAR, activity)
        paid_ahead = sum(ore for paid_for, ore in paid_by_year.items() if paid_for > year)
        used, has_grant = (
            current_ledger.amount(Measure.USED, year, activity),
            current_ledger.committed(year, activity),
        )
        if activity.initiative_id and (has_grant or used or paid_by_year.get(year) or paid_ahead):
            yield Accrual(
                activity,
                used,
                at_year_end.amount(Measure.PAID_FOR_YEAR, year, activity),
                paid_ahead,
                _compute_year_cost(current_ledger, year, activity) if has_grant else 0,
                current_ledger.reported_to(year, activity),
            )


def build_accruals_table(year: int, accruals: Sequence[Accrual]) -> Table:
    """Build the table of accrued costs per initiative, for the bookkeeper."""

    def list_amounts(accrual: Accrual) -> tuple[int | None, ...]:
        accrued = accrual.accrued
        owed = (None, None) if accrued is None else (max(accrued, 0), max(-accrued, 0))
        return accrual.used, accrual.paid, *owed, accrual.paid_ahead

    amounts = [list_amounts(accrual) for accrual in accruals]
    rows = [
        Row(
            accrual.activity.key,
            accrual.activity.name,
            (Cell(accrual.activity.case_number), *map(kronor_cell, ore), Cell(accrual.remark)),
        )
        for accrual, ore in zip(accruals, amounts, strict=True)
    ]
    known_by_column = ([ore for ore in column if ore is not None] for column in zip(*amounts, strict=True))
    totals = [kronor_cell(sum(column) if column else None) for column in known_by_column]
    is_partial = any(accrual.accrued is None for accrual in accruals)
    remark = Cell("Summan är ofullständig." if is_partial else "")
    rows += [Row("total", "Summa", (Cell(""), *totals, remark), RowWeight.SUM)] if rows else []
    columns = (
        "Insats",
        "Ärende",
        Measure.USED.heading(year),
        "Utbetalt den 31 december",
        "Upplupen kostnad",
        "Utbetalt men inte förbrukat",
        "Förskott för senare år",
        "Anmärkning",
    )
    explanation = (
        "Belopp i kronor. Upplupen kostnad är det som har förbrukats enligt godkända rapporter, "
        "högst det beviljade, minus det som var utbetalt för året vid dess slut."
    )
    return Table("accruals", f"Upplupna kostnader {year}", columns, tuple(rows), explanation)
