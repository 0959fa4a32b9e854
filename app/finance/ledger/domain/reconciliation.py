"""Reconcile each initiative's cost in the ledger against the books (rule PAID)."""

from collections import defaultdict
from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from datetime import date

from app.finance.books.domain.book_tables import kronor_cell
from app.finance.books.domain.outcome import BookOutcome, accounts_path, format_whole_kronor
from app.finance.ledger.domain.forecast import find_owner_estimate
from app.finance.ledger.domain.rows import is_booked_per_initiative
from app.funding.figures.domain.exhibits import Cell, Row, RowWeight, Table
from app.funding.ledger.domain.activities import ADMINISTRATION, UNALLOCATED, Activity, label_activities
from app.funding.ledger.domain.balance import Balance, compute_balance
from app.funding.ledger.domain.entries import UNKNOWN_YEAR, Entry, Ledger, Measure, Stage
from app.funding.ledger.domain.year_cost import YearCost, compute_year_cost, sum_undecided
from app.kernel.core.money import sum_by_key
from app.kernel.text.swedish import format_day, join_words

_TOLERANCE_ORE = 100  # a smaller difference is rounding
_UNKNOWN = Cell("Okänt")


@dataclass(frozen=True, slots=True)
class Comparison:
    """One initiative in the books and in the ledger."""

    activity: Activity
    booked: int | None  # unknown when the books name no initiative
    used: int | None
    paid: int | None
    cost: int | None  # known only for a whole year that is wholly reported
    claimed: int = 0  # and not repaid when the books end
    outstanding: int = 0  # of that, what is still not repaid
    unpaid: int = 0
    disallowed: int = 0

    @property
    def expected(self) -> int | None:
        """The amount that should be booked: the reported cost if known, else paid less claimed."""
        if self.cost is not None or self.paid is None:
            return self.cost
        return self.paid - self.outstanding + (self.unpaid if self._has_accrued_requests else 0)

    @property
    def _has_accrued_requests(self) -> bool:
        """Whether the books count the unpaid requests, as they may while the report is missing."""
        if not self.unpaid or self.paid is None or self.booked is None:
            return False
        return abs(self.booked - (self.paid - self.outstanding + self.unpaid)) <= _TOLERANCE_ORE

    @property
    def basis(self) -> str:
        """The Swedish term for the amount that the books are compared with."""
        if self.cost is None:
            paid = "utbetalt och rekvirerat" if self._has_accrued_requests else "utbetalt"
            return f"{paid} efter återkrav" if self.outstanding else paid
        if self.cost == self.used:
            return "förbrukat"
        if self.used is not None and self.cost > self.used:
            return "förbrukat och efterskänkt"
        if self.claimed:
            return "förbrukat efter återkrav"
        return "godtagen kostnad" if self.disallowed else "förbrukat inom det beviljade"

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
        rows = []
        for row in self.comparisons:
            path = accounts_path(year, row.activity)
            booked = kronor_cell(row.booked, path + query_string if path and row.booked else "")
            paid = _UNKNOWN if row.activity.payments_missing else kronor_cell(row.paid)
            key = str(row.activity.initiative_id or row.activity.key)
            rows.append(Row(key, labels[row.activity], (booked, kronor_cell(row.used), paid, row.verdict)))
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
    ledger = Ledger.on([*entries, *books.entries], None if books.whole_year else books.ends_on)
    is_split = is_booked_per_initiative(ledger.entries)
    comparisons = [
        Comparison(
            activity,
            ledger.total(Measure.BOOKED, year, activity) if is_split else None,
            ledger.amount(Measure.USED, year, activity),
            ledger.amount(Measure.PAID_FOR_YEAR, year, activity),
            cost.ore if cost else None,
            claimed=ledger.receivable(year, activity, books.ends_on),
            outstanding=ledger.receivable(year, activity),
            unpaid=ledger.unpaid(year, activity),
            disallowed=cost.disallowed if cost else 0,
        )
        for activity in ledger.list_activities(year, [Measure.BOOKED, Measure.USED, Measure.PAID_FOR_YEAR])
        if activity.is_named
        for cost in [compute_year_cost(ledger, year, activity) if books.whole_year else None]
    ]
    nonzero_comparisons = [row for row in comparisons if row.booked or row.used or row.paid]
    return Reconciliation(books, nonzero_comparisons, ledger.total(Measure.BOOKED, year, UNALLOCATED))


@dataclass(frozen=True, slots=True)
class Accrual:
    """One initiative at the end of a year."""

    activity: Activity
    balance: Balance  # on 31 December
    used: int | None
    paid: int | None  # for the year, by 31 December
    paid_ahead: int  # Paid for later years, by 31 December.
    cost: int | None
    reported_to: date | None
    accrued: int | None  # the unpaid cost of all years so far; negative when more is paid than is used or claimed
    brought_forward: int = 0  # the balance of earlier years, less what is claimed of it
    unreported_years: Sequence[int] = ()  # earlier years whose balance is not known
    overspent: int = 0  # used beyond the grant or a line of it
    movable: int = 0  # of that, what the year's other lines have room for
    overspent_lines: Sequence[str] = ()
    claimed: int = 0  # for the year, whenever, and not repaid by 31 December
    claimed_earlier: int = 0  # the same for earlier years
    claimed_later: int = 0  # of those two, what was claimed after 31 December
    claimed_for_no_year: int = 0
    requested: int = 0  # for the year, whenever, and not paid by 31 December
    waived: int = 0  # part of the cost
    estimate: int | None = None  # the owner's, while the cost is unknown
    disallowed: int = 0
    assumed: int = 0  # of that, what comes from old claims that give no reason
    undecided: int = 0
    has_returns: bool = False  # some of the year's grant has gone back to the frame

    @property
    def remark(self) -> str:
        """Swedish notes on what is missing or preliminary, and on what is not reimbursed."""
        return " ".join([*self._list_remarks(), *self._list_deductions()])

    def _list_remarks(self) -> Iterator[str]:
        if self.undecided:
            amount = format_whole_kronor(self.undecided)
            yield f"Preliminärt: ange på den senaste godkända rapporten om återkrävda kostnader på {amount} ingår."
        elif self.cost is None:
            yield "Preliminärt: godkänd rapport för hela året saknas."
            if self.reported_to:
                yield f"Rapporterat till och med {self.reported_to}."
            if self.estimate is not None:
                yield f"Insatsägarens prognos för året är {format_whole_kronor(self.estimate)}."
        elif self.paid is None:
            yield "Tidigare utbetalningar är inte registrerade."
        else:
            yield from self._list_overspending()
        if self.brought_forward:
            kind = "utbetalt men inte förbrukat" if self.brought_forward > 0 else "upplupen kostnad"
            counted = "" if self.accrued is None else " Beloppet är inräknat."
            yield f"{format_whole_kronor(abs(self.brought_forward))} är {kind} från tidigare år.{counted}"
        if self.unreported_years:
            yield f"Saldot för {join_words(map(str, self.unreported_years))} är inte inräknat: godkänd rapport saknas."

    def _list_overspending(self) -> Iterator[str]:
        if self.movable:
            amount, lines = format_whole_kronor(self.movable), join_words(self.overspent_lines)
            yield f"{amount} är förbrukat utöver budgeten för {lines} och ersätts bara om medel omfördelas dit."
        if beyond_grant := self.overspent - self.movable:
            limit = "det som återstår efter återföring till ramen" if self.has_returns else "det beviljade"
            yield f"{format_whole_kronor(beyond_grant)} är förbrukat utöver {limit} och ersätts inte."

    def _list_deductions(self) -> Iterator[str]:
        if self.disallowed > self.assumed:
            yield f"{format_whole_kronor(self.disallowed - self.assumed)} av det förbrukade godtas inte."
        if self.assumed:
            yield f"{format_whole_kronor(self.assumed)} av ett äldre återkrav antas gälla kostnader som inte godtas."
        if self.claimed and self.cost is not None:
            yield f"Årets kostnad är {format_whole_kronor(self.cost)}."
        if self.waived:
            yield f"{format_whole_kronor(self.waived)} är efterskänkt och ingår i kostnaden."
        if self.claimed_later:
            yield f"{format_whole_kronor(self.claimed_later)} av fordran återkrävdes efter årets slut."
        if self.claimed_earlier:
            yield f"{format_whole_kronor(self.claimed_earlier)} av fordran gäller tidigare år."
        if self.claimed_for_no_year:
            amount = format_whole_kronor(self.claimed_for_no_year)
            yield f"Ett återkrav på {amount} saknar år och är inte medräknat."


def _sum_claims_without_year(ledger: Ledger, activity: Activity, year: int) -> int:
    """Sum what is outstanding on claims that have no year and may concern this one."""
    payments = ledger.list_at(Stage.PAID, activity)
    return sum(
        max(claim.ore + sum(payment.ore for payment in payments if payment.claim_id == claim.claim_id), 0)
        for claim in ledger.list_at(Stage.CLAIMED, activity, UNKNOWN_YEAR)
        if any(payment.year == year for payment in payments)
    )


def list_accruals(year: int, entries: Sequence[Entry]) -> Iterator[Accrual]:
    """Yield each initiative that has money for a year, a balance or a claim. ``entries`` are of all years."""
    by_activity: defaultdict[Activity, list[Entry]] = defaultdict(list)
    for entry in entries:
        if entry.activity and entry.activity.initiative_id:
            by_activity[entry.activity].append(entry)
    for activity in sorted(by_activity, key=lambda activity: activity.sort_key):
        if accrual := _build_accrual(Ledger.on(by_activity[activity], None), activity, year):
            yield accrual


def _build_accrual(ledger: Ledger, activity: Activity, year: int) -> Accrual | None:
    """Split a grant's balance on 31 December into claims, advances for later years and the rest."""
    last_day = date(year, 12, 31)
    balance = compute_balance(ledger, activity, last_day)
    this_year = balance.get_year(year)
    earlier = [row for row in balance.years if row.year < year]
    receivable = _map_earlier_receivables(ledger, activity, year)
    brought_forward = sum(
        row.ore - receivable.get(row.year, 0) for row in earlier if row.is_complete and not row.unknown
    )
    paid_ahead = sum(row.paid for row in balance.years if row.year > year)
    claimed = ledger.receivable(year, activity, last_day)
    claimed_earlier = sum(receivable.values())
    if not any((this_year.has_grant, this_year.used, this_year.paid, paid_ahead, claimed_earlier, brought_forward)):
        return None
    claims = [claim for claim in ledger.list_claims(activity) if claim.year <= year]
    claimed_later = sum(claim.ore for claim in claims if claim.day and claim.day > last_day)
    cost = this_year.cost if this_year.is_complete else YearCost(0, 0, 0)
    unused_budget = this_year.granted - ledger.total(Measure.RETURNED, year, activity) - this_year.accepted
    lines = [text for report in ledger.list_at(Stage.USED, activity, year) for text in report.overspent_lines]
    estimate = find_owner_estimate(ledger, year, activity)
    return Accrual(
        activity,
        balance,
        used=ledger.amount(Measure.USED, year, activity),
        paid=None if balance.unknown else this_year.paid,
        paid_ahead=paid_ahead,
        cost=cost.ore if this_year.is_complete else None,
        reported_to=ledger.reported_to(year, activity),
        accrued=claimed - this_year.ore - brought_forward if this_year.is_complete and not balance.unknown else None,
        brought_forward=brought_forward,
        unreported_years=[row.year for row in earlier if row.paid and not row.is_complete],
        overspent=cost.overspent,
        movable=max(min(cost.overspent, unused_budget - cost.assumed), 0) if lines else 0,
        overspent_lines=lines,
        claimed=claimed,
        claimed_later=min(claimed_later, claimed + claimed_earlier),
        claimed_earlier=claimed_earlier,
        claimed_for_no_year=_sum_claims_without_year(ledger, activity, year),
        requested=ledger.unpaid(year, activity, last_day),
        waived=cost.waived,
        estimate=estimate.ore if estimate else None,
        disallowed=cost.disallowed,
        assumed=cost.assumed,
        undecided=sum_undecided(ledger, year, activity),
        has_returns=bool(ledger.list_at(Stage.RETURNED, activity, year)),
    )


def _map_earlier_receivables(ledger: Ledger, activity: Activity, year: int) -> dict[int, int]:
    """Map earlier years to what is claimed for them and was not repaid when this one ended."""
    claim_ids = {
        entry.claim_id for entry in ledger.history if entry.stage is Stage.CLAIMED and entry.year != UNKNOWN_YEAR
    }
    repayments = [entry for entry in ledger.list_at(Stage.PAID, activity) if entry.claim_id in claim_ids]
    years = {entry.year for entry in (*ledger.list_claims(activity), *repayments) if entry.year < year}
    return {earlier: ledger.receivable(earlier, activity, date(year, 12, 31)) for earlier in years}


def build_accruals_table(year: int, accruals: Sequence[Accrual]) -> Table:
    """Build the table of accrued costs per initiative, for the bookkeeper."""

    def list_amounts(accrual: Accrual) -> tuple[int | None, ...]:
        accrued = accrual.accrued
        owed = (None, None) if accrued is None else (max(accrued, 0), max(-accrued, 0))
        receivable = accrual.claimed + accrual.claimed_earlier
        return accrual.used, accrual.paid, *owed, accrual.paid_ahead, accrual.requested, receivable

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
        "Obetalda rekvisitioner",
        "Fordran enligt återkrav",
        "Anmärkning",
    )
    explanation = (
        "Belopp i kronor. Upplupen kostnad är det som har förbrukats enligt godkända rapporter, "
        "högst det beviljade, minus det som var utbetalt vid årets slut. Tidigare år är inräknade. Kostnader som "
        "inte godtas dras av, och det återkrävda räknas inte som utbetalt. Obetalda rekvisitioner "
        "gäller året och var inte betalda den 31 december. De är ett underlag tills rapporten är godkänd "
        "och läggs inte till den upplupna kostnaden. Fordran är det som har återkrävts och inte var "
        "återbetalt den 31 december. Den ingår inte i det som är utbetalt men inte förbrukat."
    )
    return Table("accruals", f"Upplupna kostnader {year}", columns, tuple(rows), explanation)
