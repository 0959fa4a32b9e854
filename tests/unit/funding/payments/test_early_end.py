"""What may be paid after an early end."""

from datetime import date

import pytest

from app.funding.payments.domain.account import Key, LineAccount
from app.funding.payments.domain.early_end import compute_ceiling


@pytest.mark.parametrize(
    ("year", "last_day", "used", "ceiling"),
    [
        (2026, date(2027, 1, 10), None, None),
        (2027, date(2027, 1, 10), None, 1_000_000),
        (2027, date(2027, 1, 10), 5, None),
        (2027, date(2027, 12, 31), None, None),
        (2028, date(2027, 1, 10), None, 0),
        (2028, date(2027, 1, 10), 5, 0),
    ],
)
def test_later_years_get_nothing_and_the_last_year_its_days(year, last_day, used, ceiling):
    line = LineAccount(Key("Personal", year), agreed=36_500_000, used=used)

    days = {"starts_on": date(2026, 3, 1), "last_day": last_day, "agreed_ends_on": date(2028, 6, 30)}

    assert compute_ceiling(line, **days) == ceiling
