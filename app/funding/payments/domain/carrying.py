"""Compute the carry-over: the unused money that moves to the next year when an initiative is extended. Pure, in öre.

The amount is recomputed at every new report. ``compute_unused`` gives the total that each budget line should have
carried, ``compute_carry_changes`` its difference from the stored amount, and ``compute_following_advances`` the advance
payments that have to move with the money.
"""

from collections.abc import Mapping

from app.funding.payments.domain.account import Account, GrantedPart, Key, rebook_to_other_year


def compute_unused(
    account: Account, year: int, *, reported: Mapping[tuple[str, int], int], carried: Mapping[Key, int], claimed: int
) -> dict[Key, int]:
    """Return the total that each line should carry over from a fully reported year, including ``carried`` so far.

    A line's unused money is its budget (``in_force``) less its reported cost, or less what is approved but not yet paid
    if that is more. A cost that the office has refused counts as reported, so its money is not carried over, and the
    owner owes it. The year's total is reduced by overspent lines, and by the part of the repayment claims (``claimed``)
    that is not for refused costs. It never falls below the amount already carried, which the board may since have moved
    to other lines. The lines share the total in their order.
    """
    lines = account.list_year_lines(year)
    unused = {}  # negative for an overspent line
    for key in (*(line.key for line in lines), *carried):
        line = account.get_line(key)
        budget = line.in_force + carried.get(key, 0)
        unused[key] = budget - max(reported.get(key, 0), line.approved)
    claimed_advance = max(claimed - sum(line.disallowed for line in lines), 0)
    remaining = max(sum(unused.values()) - claimed_advance, sum(carried.values()))
    shares = {}
    for key, ore in unused.items():
        shares[key] = max(min(ore, remaining), 0)
        remaining -= shares[key]
    return shares


def compute_carry_changes(account: Account, unused: Mapping[Key, int], carried: Mapping[Key, int]) -> dict[Key, int]:
    """Return what to add to each line's carried amount. No more is taken back than the next year's line still has."""
    changes = {}
    for key in {**unused, **carried}:
        next_line = account.get_line(Key(key.text, key.year + 1))
        returnable = max(next_line.in_force - next_line.approved, 0)
        if ore := max(unused.get(key, 0) - carried.get(key, 0), -returnable):
            changes[key] = ore
    return changes


def compute_following_advances(account: Account, changes: Mapping[Key, int], application_id: int) -> list[GrantedPart]:
    """Return the amounts by line and decision that rebook paid advances to the year that their money has moved to.

    ``account`` includes the changes, and ``application_id`` is the extension.
    """
    parts: list[GrantedPart] = []
    for key, ore in changes.items():
        source, target = key, Key(key.text, key.year + 1)
        funded_by = application_id
        if ore < 0:  # money that goes back belongs to the year's own decision again
            source, target = target, source
            grant_ids = [grant_id for grant_id, year in account.grants if year == key.year]
            funded_by = max(grant_ids, default=application_id)
        line = account.get_line(source)
        overdrawn = -line.free  # paid or approved beyond the budget that the line has left
        advance = min(abs(ore), overdrawn, line.paid)
        if advance > 0:
            parts += rebook_to_other_year(account, source, target, advance, funded_by)
    return parts
