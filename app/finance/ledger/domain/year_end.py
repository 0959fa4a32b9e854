"""Reconcile each initiative's cost in the ledger against the books (rule PAID)."""

from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from datetime import date

from app.finance.books.domain.outcome import BookOutcome, rounded
from app.finance.books.domain.showing import printed
from app.finance.ledger.domain import accounts_path, book_entries, names_initiatives
from app.funding.figures.domain.exhibits import Cell, Row, RowWeight, Table
from app.funding.ledger.domain import Entry, Ledger, Measure
from app.funding.ledger.domain.activities import (
    ADMINISTRATION,
    UNALLOCATED,
    Activity,
    label_activities,
)
from app.kernel.core.money import sum_by_key
from app.kernel.text.swedish import format_day

_A_KRONA = 100  # a smaller difference is rounding
_UNKNOWN = Cell("Okänt")


def _cost_of_year(ledger: Ledger, year: int, activity: Activity) -> int | None:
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
        difference = (
            0 if self.expected is None or self.booked is None else self.booked - self.expected
        )
        return difference if abs(difference) > _A_KRONA else 0

    @property
    def verdict(self) -> Cell:
        if not self.activity.is_funded:
            return Cell("Eget projekt")
        if self.expected is None or self.booked is None:
            return Cell("Kan inte jämföras")
        if not self.difference:
            return Cell(f"Stämmer med {self.basis}", mark="done")
        way = "mer" if self.difference > 0 else "mindre"
        return Cell(
            f"{rounded(abs(self.difference))} {way} bokfört än {self.basis}", mark="warning"
        )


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
        year, till = self.books.year, "" if self.books.whole_year else f"?till={self.books.ends_on}"
        labels = self.labels
        rows = [
            Row(
                str(row.activity.initiative_id or row.activity.key),
                labels[row.activity],
                (
                    printed(row.booked, path + till if path and row.booked else ""),
                    printed(row.used),
                    _UNKNOWN if row.activity.payments_missing else printed(row.paid),
                    row.verdict,
                ),
            )
            for row in self.comparisons
            for path in [accounts_path(year, row.activity)]
        ]
        blank = (printed(None), printed(None))
        if rows and self.unallocated:
            cells = (printed(self.unallocated), *blank, Cell(""))
            rows.append(Row(UNALLOCATED.key, UNALLOCATED.name, cells))
        costs = (post for post in self.books.posts if post.purpose == ADMINISTRATION)
        objects = sum_by_key((post.object_name, post.ore) for post in costs if post.object_name)
        rows += [
            Row(name, name, (printed(ore), *blank, Cell("Räknas som administration")))
            for name, ore in objects.items()
        ]
        measures = (Measure.BOOKED, Measure.USED, Measure.PAID_FOR_YEAR)
        columns = (
            "Insats eller projekt",
            *(measure.heading(year) for measure in measures),
            "Jämförelse",
        )
        remark = (
            ""
            if self.books.whole_year
            else f"Beloppen gäller den {format_day(self.books.ends_on)}."
        )
        return (
            Table("initiatives", "Insatser och projekt", columns, tuple(rows), remark)
            if rows
            else None
        )


def reconcile(books: BookOutcome, entries: Sequence[Entry]) -> Reconciliation:
    """Compare books with the entries from grants and reports.

    A payment for a year counts towards that whole year's books even if it is made later.
    """
    year = books.year
    ledger = Ledger.on(
        [*entries, *book_entries(books)], None if books.whole_year else books.ends_on
    )
    is_split = names_initiatives(ledger.entries)
    comparisons = [
        Comparison(
            activity,
            ledger.total(Measure.BOOKED, year, activity) if is_split else None,
            ledger.amount(Measure.USED, year, activity),
            ledger.amount(Measure.PAID_FOR_YEAR, year, activity),
            _cost_of_year(ledger, year, activity) if books.whole_year else None,
        )
        for activity in ledger.list_activities(
            year, [Measure.BOOKED, Measure.USED, Measure.PAID_FOR_YEAR]
        )
        if activity.is_named
    ]
    shown = [row for row in comparisons if row.booked or row.used or row.paid]
    return Reconciliation(books, shown, ledger.total(Measure.BOOKED, year, UNALLOCATED))


@dataclass(frozen=True, slots=True)
class Accrual:
    """One initiative at the end of a year."""

    activity: Activity
    used: int | None
    paid: int | None  # for the year, by 31 December
    paid_ahead: int  # for later years, by then
    cost: int | None
    reported_to: date | None

    @property
    def accrued(self) -> int | None:
        """The unpaid cost; negative when more has been paid than used."""
        return None if self.cost is None or self.paid is None else self.cost - self.paid

    @property
    def remark(self) -> str:
        if self.cost is None:
            so_far = f" Rapporterat till och med {self.reported_to}." if self.reported_to else ""
            return f"Godkänd rapport för hela året saknas.{so_far}"
        if self.paid is None:
            return "Tidigare utbetalningar är inte registrerade."
        excess = (self.used or 0) - self.cost
        return (
            f"{rounded(excess)} är förbrukat utöver det beviljade och ersätts inte."
            if excess
            else ""
        )


def list_accruals(year: int, entries: Sequence[Entry]) -> Iterator[Accrual]:
    """Yield each initiative that has money for a year, or was paid in advance during it."""
    now, at_year_end = Ledger.on(entries, None), Ledger.on(entries, date(year, 12, 31))
    for activity in now.list_activities(year):
        paid = at_year_end.by_year(Measure.PAID_FOR_YEAR, activity)
        paid_ahead = sum(ore for paid_for, ore in paid.items() if paid_for > year)
        used, has_grant = now.amount(Measure.USED, year, activity), now.committed(year, activity)
        if activity.initiative_id and (has_grant or used or paid.get(year) or paid_ahead):
            yield Accrual(
                activity,
                used,
                at_year_end.amount(Measure.PAID_FOR_YEAR, year, activity),
                paid_ahead,
                _cost_of_year(now, year, activity) if has_grant else 0,
                now.reported_to(year, activity),
            )


def accruals_table(year: int, accruals: Sequence[Accrual]) -> Table:
    """Build the table of accrued costs per initiative, for the bookkeeper."""

    def split(accrual: Accrual) -> tuple[int | None, ...]:
        accrued = accrual.accrued
        owed = (None, None) if accrued is None else (max(accrued, 0), max(-accrued, 0))
        return accrual.used, accrual.paid, *owed, accrual.paid_ahead

    amounts = [split(accrual) for accrual in accruals]
    rows = [
        Row(
            accrual.activity.key,
            accrual.activity.name,
            (Cell(accrual.activity.case_number), *map(printed, ore), Cell(accrual.remark)),
        )
        for accrual, ore in zip(accruals, amounts, strict=True)
    ]
    known = ([ore for ore in column if ore is not None] for column in zip(*amounts, strict=True))
    totals = [printed(sum(column) if column else None) for column in known]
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
