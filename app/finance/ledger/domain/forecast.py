"""The one formula for Prognos. ``docs/reference/ledger.md`` states it in words."""

from collections.abc import Callable, Iterator, Sequence
from datetime import date

from app.finance.ledger.domain.rows import LedgerRow
from app.funding.ledger.domain.activities import Activity, EarlyEnd
from app.funding.ledger.domain.entries import Entry, Ledger, Stage
from app.funding.ledger.domain.year_cost import compute_cost_so_far, compute_year_cost
from app.funding.reports.domain.acceptance import compute_accepted
from app.kernel.core.money import sum_by_key

OVERLAP_TEXT = "Bokfört utan insats, och antas gälla de insatser som saknar eget bokfört belopp"
_ON_PROJECTS_TEXT = "Bokfört på projekt utan egen budget, och räknas på deras rader"


def _compute_from_budget(row: LedgerRow, year: int) -> tuple[int, str]:
    if row.is_unallocated:
        return 0, "Det som inte är fördelat räknas in först när det beviljas"
    if (project := row.item.activity) and project.ends_before(year):
        return 0, f"Budgeten räknas inte in, eftersom projektets slutdatum är {project.ends_on}"
    return row.budget or 0, "Budgeten"


def _find_early_end(ledger: Ledger, year: int, grant: Activity) -> EarlyEnd | None:
    """Return the grant's early end, if it shortens the year and had come by the ledger's day."""
    end = grant.early_end
    is_felt = end and end.last_day < date(year, 12, 31) and end.last_day <= (ledger.as_of or date.max)
    return end if is_felt else None


def _sum_granted_since(ledger: Ledger, grant: Activity, estimate: Entry) -> int:
    """Sum what decisions have added to the year after the day of an estimate; negative after a cut."""
    decisions = ledger.list_ever_at(Stage.GRANTED, grant, estimate.year)
    then = sum(entry.ore for entry in decisions if entry.counts_on(ledger.as_of, estimate.known_on))
    return sum(entry.ore for entry in ledger.list_at(Stage.GRANTED, grant, estimate.year)) - then


def _is_raised_since(ledger: Ledger, grant: Activity, estimate: Entry) -> bool:
    """Say whether an owner's estimate lacks a raise. It lacks one of the same day, such as what its report carries."""
    for raised in ledger.list_at(Stage.GRANTED, grant, estimate.year):
        is_after_period = raised.day and estimate.day and raised.day >= estimate.day
        if raised.ore > 0 and is_after_period and raised.known_on and raised.known_on == estimate.known_on:
            return True
    return _sum_granted_since(ledger, grant, estimate) > 0


def find_owner_estimate(ledger: Ledger, year: int, grant: Activity) -> Entry | None:
    """Return the owner's latest estimate, unless it was made before a raise."""
    for estimate in ledger.list_at(Stage.OWNER_ESTIMATE, grant, year)[-1:]:
        if not _is_raised_since(ledger, grant, estimate):
            return estimate
    return None


def _is_outdated(ledger: Ledger, grant: Activity, estimate: Entry) -> bool:
    """Say whether a decision, an early end or the year's accepted cost has come after the office's estimate."""
    year, made_on = estimate.year, estimate.known_on or date.max
    change = _sum_granted_since(ledger, grant, estimate)
    if change > 0 or (change < 0 and estimate.ore > ledger.committed(year, grant)):
        return True
    if (end := _find_early_end(ledger, year, grant)) and made_on < end.last_day:
        return True
    is_reported_since = any(
        made_on < (report.known_on or made_on) for report in ledger.list_at(Stage.USED, grant, year)
    )
    return is_reported_since and compute_year_cost(ledger, year, grant) is not None


def _estimate_grant(row: LedgerRow, ledger: Ledger, year: int, grant: Activity) -> tuple[int, str]:
    """Estimate a year whose cost is not yet accepted, as the lowest of the limits that are known."""
    reason = "Det beviljade minus det återförda" if row.entries_at(Stage.RETURNED) else "Hela det beviljade"
    limits = [(row.committed or 0, reason)]
    so_far = compute_cost_so_far(ledger, year, grant)
    if estimate := find_owner_estimate(ledger, year, grant):
        deduction = ", minus det som inte godtas" if so_far.disallowed else ""
        ore = compute_accepted(estimate.ore, so_far.disallowed)
        limits.append((ore, f"Insatsägarens besked: {estimate.text}{deduction}"))
    if end := _find_early_end(ledger, year, grant):
        share = end.prorate(row.sum(Stage.GRANTED) or 0) if end.last_day.year == year else 0
        ore = max(share, so_far.ore - so_far.waived)
        limits.append((ore, f"Det som hör till tiden fram till avslutet {end.last_day}"))
    return min(limits, key=lambda limit: limit[0])


def _compute_from_grant(row: LedgerRow, ledger: Ledger, year: int, grant: Activity) -> tuple[int, str]:
    waived = ledger.waived(year, grant)
    addition = ", plus det efterskänkta" if waived else ""
    if cost := compute_year_cost(ledger, year, grant):
        return cost.ore, f"Årets godtagna kostnad{addition}"
    is_revoked = ledger.as_of is None and ledger.list_ever_at(Stage.GRANTED, grant, year)
    if row.committed is None and not (is_revoked or _find_early_end(ledger, year, grant)):
        return _compute_from_budget(row, year)
    ore, reason = _estimate_grant(row, ledger, year, grant)
    return ore + waived, reason + addition


def _compute_expected(row: LedgerRow, ledger: Ledger, year: int) -> tuple[int, str]:
    """Return a row's expected full-year öre, ignoring the books, and the reason."""
    remark = ""
    for estimate in row.entries_at(Stage.OFFICE_ESTIMATE)[-1:]:
        if not (row.grant and _is_outdated(ledger, row.grant, estimate)):
            return estimate.ore, f"Kansliets bedömning {estimate.day}: {estimate.text}"
        remark = f". Kansliets bedömning {estimate.known_on} är äldre och räknas inte"
    if row.grant:
        ore, reason = _compute_from_grant(row, ledger, year, row.grant)
        return ore, reason + remark
    if row.committed is None:
        return _compute_from_budget(row, year)
    return row.committed, "Hela det beslutade bidraget"


def is_booked_advance(row: LedgerRow) -> bool:
    """Say whether a grant's payments explain all that is booked. The year end takes out the part that is not used."""
    paid_out = sum(payment.ore for payment in row.entries_at(Stage.PAID) if payment.ore > 0)
    return row.grant is not None and 0 < (row.sum(Stage.BOOKED) or 0) <= paid_out


def _compute_forecast(row: LedgerRow, ledger: Ledger, year: int, *, is_closed: bool) -> tuple[int, str]:
    """Return (öre, reason): the booked amount if closed or higher, else the expected."""
    booked = row.sum(Stage.BOOKED)
    if is_closed:
        return booked or 0, "Det bokförda: hela året är inläst"
    ore, reason = _compute_expected(row, ledger, year)
    if is_booked_advance(row):
        return ore, reason
    if booked is not None and (booked > ore or not (ore or row.entries_at(Stage.OFFICE_ESTIMATE))):
        return booked, "Det som redan är bokfört, eftersom det är mer än väntat"
    return ore, reason


def find_overlaps(
    rows: Sequence[LedgerRow], amount_of: Callable[[LedgerRow], int | None]
) -> Iterator[tuple[LedgerRow, int]]:
    """Yield unallocated booked amounts assumed to be costs of initiatives with no bookings.

    Those initiatives count with ``amount_of`` on rows of their own, and it is the same money.
    """
    unbooked = sum(amount_of(row) or 0 for row in rows if row.item.activity and not row.entries_at(Stage.BOOKED))
    for row in rows:
        if row.is_unallocated and (ore := min(unbooked, row.sum(Stage.BOOKED) or 0)) > 0:
            unbooked -= ore
            yield row, ore


def find_spent_by_projects(rows: Sequence[LedgerRow]) -> Iterator[tuple[LedgerRow, int]]:
    """Yield how much of a line's remaining budget is booked on projects that have neither a budget nor a grant.

    Those costs count on the projects' rows. The office's own forecast for a line is left as it is.
    """
    projects = [row for row in rows if row.item.activity and not (row.budget or row.entries_at(Stage.GRANTED))]
    spent = sum_by_key((entry.account_line, entry.ore) for row in projects for entry in row.entries_at(Stage.BOOKED))
    for row in rows:
        if not (row.item.activity or row.is_unallocated or row.entries_at(Stage.OFFICE_ESTIMATE)):
            remaining = (row.budget or 0) - (row.sum(Stage.BOOKED) or 0)
            if row.budget and (ore := min(spent[row.line.key], remaining)) > 0:
                yield row, ore


def add_forecast(rows: Sequence[LedgerRow], ledger: Ledger, year: int, *, is_closed: bool) -> None:
    """Give each row its entries at the forecast stage. ``is_closed``: the whole year is booked."""

    def add(row: LedgerRow, ore: int, reason: str) -> None:
        row.entries.append(Entry(Stage.FORECAST, row.purpose, year, ore, reason, line=row.line.key))

    for row in rows:
        add(row, *_compute_forecast(row, ledger, year, is_closed=is_closed))
    for row, ore in list(find_overlaps(rows, lambda row: row.sum(Stage.FORECAST))):
        add(row, -ore, OVERLAP_TEXT)
    if not is_closed:
        for row, ore in find_spent_by_projects(rows):
            add(row, -ore, _ON_PROJECTS_TEXT)
