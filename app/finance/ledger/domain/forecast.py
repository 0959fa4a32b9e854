"""The one formula for Prognos. ``docs/reference/ledger.md`` states it in words."""

from collections.abc import Callable, Iterator, Sequence

from app.finance.budget.domain.plan import is_contribution
from app.finance.ledger.domain import LedgerRow
from app.funding.ledger.domain import Entry, Stage

OVERLAP_TEXT = "Bokfört utan insats, och antas gälla de insatser som saknar eget bokfört belopp"


def _compute_from_budget(row: LedgerRow, year: int) -> tuple[int, str]:
    if row.is_unallocated:
        return 0, "Det som inte är fördelat räknas in först när det beviljas"
    if (project := row.item.activity) and project.ends_before(year):
        return 0, f"Budgeten räknas inte in, eftersom projektets slutdatum är {project.ends_on}"
    return row.budget or 0, "Budgeten"


def _compute_expected(row: LedgerRow, year: int) -> tuple[int, str]:
    """Return a row's expected full-year öre, ignoring the books, and the reason."""
    committed, owner_estimates = row.committed, row.entries_at(Stage.OWNER_ESTIMATE)
    if office_estimates := row.entries_at(Stage.OFFICE_ESTIMATE):
        return office_estimates[-1].ore, f"Kansliets bedömning {office_estimates[-1].day}: {office_estimates[-1].text}"
    if committed is None:
        return _compute_from_budget(row, year)
    if owner_estimates and owner_estimates[-1].ore < committed:
        return owner_estimates[-1].ore, f"Insatsägarens besked: {owner_estimates[-1].text}"
    if is_contribution(row.line.key):
        return committed, "Hela det beslutade bidraget"
    return committed, "Det beviljade minus det återförda" if row.entries_at(Stage.RETURNED) else "Hela det beviljade"


def _compute_forecast(row: LedgerRow, year: int, *, is_closed: bool) -> tuple[int, str]:
    """Return (öre, reason): the booked amount if closed or higher, else the expected."""
    booked = row.sum(Stage.BOOKED)
    if is_closed:
        return booked or 0, "Det bokförda: hela året är inläst"
    ore, reason = _compute_expected(row, year)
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


def add_forecast(rows: Sequence[LedgerRow], year: int, *, is_closed: bool) -> None:
    """Give each row its entries at the forecast stage. ``is_closed``: the whole year is booked."""

    def add(row: LedgerRow, ore: int, reason: str) -> None:
        row.entries.append(Entry(Stage.FORECAST, row.purpose, year, ore, reason, line=row.line.key))

    for row in rows:
        add(row, *_compute_forecast(row, year, is_closed=is_closed))
    for row, ore in list(find_overlaps(rows, lambda row: row.sum(Stage.FORECAST))):
        add(row, -ore, OVERLAP_TEXT)
