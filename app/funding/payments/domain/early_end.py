"""Limit the payments to an initiative that ends on ``last_day``, earlier than its agreement says. Pure, in öre."""

from datetime import date

from app.funding.ledger.domain.activities import EarlyEnd
from app.funding.payments.domain.account import LineAccount


def compute_ceiling(line: LineAccount, *, starts_on: date, last_day: date, agreed_ends_on: date) -> int | None:
    """Return the most that may be paid on a line, or None if the early end sets no limit.

    Earlier years are not limited, and later years get nothing. The last year gets the share of its agreed days that the
    initiative ran, until the final report's accepted cost limits the payments instead.
    """
    year = line.key.year
    if year > last_day.year:
        return 0
    if year < last_day.year or line.used is not None:  # ``used`` is set by the final report
        return None
    ceiling = EarlyEnd(starts_on, last_day, agreed_ends_on).prorate(line.granted)
    has_lost_no_days = last_day in {agreed_ends_on, date(year, 12, 31)}
    return None if has_lost_no_days else ceiling
