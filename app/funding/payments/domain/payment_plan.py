"""What the agreement's payment plan lets an owner request, and from when. Pure, in öre."""

from collections import Counter
from collections.abc import Iterable, Mapping, Sequence
from datetime import date, timedelta
from typing import NamedTuple

from app.funding.payments.domain.account import Account, Key, allocate_in_order, spread_over_lines
from app.kernel.core.money import sum_by_key

REQUEST_LEAD_TIME = timedelta(days=30)  # a planned payment is asked for in time to be paid on its day
_PROBABLY_PAID_AFTER = timedelta(days=150)


class Due(NamedTuple):
    """The planned öre not yet requested, and the first date that it was planned for."""

    ore: int = 0
    day: date | None = None


def compute_due(account: Account, plan: Iterable[tuple[date, int]], today: date) -> Due:
    """Return the amount that the payment plan lets the owner request by now."""
    planned_so_far = [(day, ore) for day, ore in plan if day <= today + REQUEST_LEAD_TIME]
    ore, first_day = -sum(line.charged for line in account.lines), None
    agreed = [(year, sum(line.agreed for line in account.list_year_lines(year))) for year in account.years]
    # What a year can no longer pay of its part of the plan is not taken from the next one.
    for year, share in allocate_in_order(sum(planned for _, planned in planned_so_far), agreed):
        spent = sum(line.charged for line in account.list_year_lines(year))
        ore -= max(share - spent - account.compute_requestable(year), 0)
    for day, planned in planned_so_far:
        ore += planned
        first_day = first_day or (day if ore > 0 else None)
    ore = min(ore, account.left)
    return Due(ore, first_day) if ore > 0 else Due()


def find_next_payment_day(account: Account, plan: Sequence[tuple[date, int]], today: date) -> date | None:
    """Return the first coming day of the plan whose payment has not been requested ahead."""
    days = sorted(day for day, _ in plan if day > today)
    return next((day for day in days if compute_due(account, plan, day - REQUEST_LEAD_TIME).ore), None)


def is_probably_paid_elsewhere(account: Account, planned: Due, today: date) -> bool:
    """Return whether a payment planned long ago was probably made outside Klubba."""
    return not account.parts and today - (planned.day or today) > _PROBABLY_PAID_AFTER


def compute_ahead_of_plan(account: Account, planned: Due, amounts: Mapping[Key, int]) -> Counter[int]:
    """Return, per year, how far the amounts exceed what the plan has made due."""
    excess = Counter[int]()
    for sign, line_amounts in ((1, amounts), (-1, spread_over_lines(account, planned.ore))):
        excess.update(sum_by_key((key.year, sign * ore) for key, ore in line_amounts.items()))
    return +excess
