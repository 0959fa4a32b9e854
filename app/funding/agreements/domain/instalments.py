"""Divide a year's grant into quarterly or half-yearly payments in arrears, for an agreement's payment plan. Pure."""

from calendar import monthrange
from datetime import date
from itertools import groupby

from app.association.organisation.domain.grant_terms import PaymentRhythm

MONTHS_IN_ARREARS = {PaymentRhythm.QUARTER_IN_ARREARS: 3, PaymentRhythm.HALF_YEAR_IN_ARREARS: 6}
_KRONA = 100  # öre


def divide_year(year: int, ore: int, starts_on: date, ends_on: date, *, months: int) -> list[tuple[date, int]]:
    """Return the day and the öre of each payment: one on the last day of each period of ``months`` months.

    The periods follow the calendar. The year's amount, ``ore``, is shared by how many months the initiative runs in
    each, rounded down to whole kronor, and the last period gets the rest. No such payment falls after ``ends_on``.
    """
    active_months = [month for month in range(1, 13) if _is_within(year, month, starts_on, ends_on)]
    if not active_months:  # money for a year in which the initiative does not run is paid all at once
        return [(max(starts_on, date(year, 12, 31)), ore)]
    periods = [list(period) for _, period in groupby(active_months, lambda month: (month - 1) // months)]
    shares = [ore * len(period) // len(active_months) // _KRONA * _KRONA for period in periods]
    shares[-1] += ore - sum(shares)
    days = [min(date(year, period[-1], monthrange(year, period[-1])[1]), ends_on) for period in periods]
    return [(day, share) for day, share in zip(days, shares, strict=True) if share]


def _is_within(year: int, month: int, starts_on: date, ends_on: date) -> bool:
    return (starts_on.year, starts_on.month) <= (year, month) <= (ends_on.year, ends_on.month)
