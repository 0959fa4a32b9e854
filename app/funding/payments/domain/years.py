"""One year of an initiative: the ledger's measures beside what its account has left."""

from collections.abc import Sequence
from dataclasses import dataclass

from app.funding.ledger.domain.activities import Activity
from app.funding.ledger.domain.entries import Ledger, Measure
from app.funding.payments.domain.account import LineAccount


@dataclass(frozen=True, slots=True)
class YearAccount:
    """Granted = unsigned + returned + paid + approved + free."""

    activity: Activity
    year: int
    granted: int
    unsigned: int  # granted, and payable once its agreement is signed
    returned: int
    paid: int
    approved: int
    free: int
    unknown: bool  # what was paid before a move or an upgrade is not entered


def summarize_year(ledger: Ledger, activity: Activity, year: int, lines: Sequence[LineAccount]) -> YearAccount:
    granted = ledger.total(Measure.GRANTED, year, activity)
    return YearAccount(
        activity,
        year,
        granted,
        unsigned=granted - sum(line.granted for line in lines),
        returned=ledger.total(Measure.RETURNED, year, activity),
        paid=ledger.total(Measure.PAID_FOR_YEAR, year, activity),
        approved=sum(line.approved for line in lines),
        free=sum(line.free for line in lines),
        unknown=any(line.unknown for line in lines),
    )


def list_columns(year: int | str = "året") -> list[tuple[str, str, bool]]:
    """Return heading, attribute, and whether the column is shown also when it is empty."""
    return [
        (Measure.GRANTED.heading(year), "granted", True),
        (Measure.PAID_FOR_YEAR.heading(year), "paid", True),
        ("Under utbetalning", "approved", False),
        (Measure.RETURNED.heading(year), "returned", False),
        ("Kvar", "free", True),
        ("Väntar på överenskommelse", "unsigned", False),
    ]
