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

    1. A line's unused money is its budget less its reported cost, or less its approved but unpaid amount if that is
       more. Disallowed costs count as reported: the owner owes that money, so it is not carried over.
    2. The year's total is the sum of the lines, overspent ones included, less the money that open repayment claims
       (``claimed``) ask back. Claims for disallowed costs are not deducted, since step 1 has done that.
    3. The total never falls below the amount already carried, which the board may since have moved to other lines.
    4. The lines share the total in their order, each up to its own unused money.
    """
    lines = account.list_year_lines(year)
    unused = {}  # negative for an overspent line
    for key in (*(line.key for line in lines), *carried):
        line = account.get_line(key)
        budget = line.in_force + carried.get(key, 0)  # ``in_force``, the present budget, lacks the carried money
        unused[key] = budget - max(reported.get(key, 0), line.approved)
    return share_unused(unused, claimed=compute_claimed_unused(account, year, claimed), carried=sum(carried.values()))


def compute_claimed_unused(account: Account, year: int, claimed: int) -> int:
    """Return the part of a year's open claims that is for unused money, and not for disallowed costs."""
    return max(claimed - sum(line.disallowed for line in account.list_year_lines(year)), 0)


def share_unused(unused: Mapping[Key, int], *, claimed: int, carried: int) -> dict[Key, int]:
    """Do steps 2–4 of :func:`compute_unused`. A report uses it to show the result of its own amounts."""
    remaining = max(sum(unused.values()) - claimed, carried)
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
        difference = unused.get(key, 0) - carried.get(key, 0)
        ore = max(difference, -returnable)
        if ore:
            changes[key] = ore
    return changes


def compute_following_advances(account: Account, changes: Mapping[Key, int], application_id: int) -> list[GrantedPart]:
    """Return the amounts by line and decision that rebook paid advances to the year that their money has moved to.

    A line that loses budget may be left with more paid than granted. That part is booked on the receiving line instead,
    so that it does not become a debt. ``account`` includes the changes, and ``application_id`` is the extension.
    """
    parts: list[GrantedPart] = []
    for key, ore in changes.items():
        source, target = key, Key(key.text, key.year + 1)
        funded_by = application_id
        if ore < 0:  # money that goes back belongs to the year's own decision again
            source, target = target, source
            granting_ids = [granting_id for granting_id, year in account.grants if year == key.year]
            funded_by = max(granting_ids, default=application_id)  # the latest application with money for that year
        line = account.get_line(source)
        overdrawn = -line.free  # paid or approved beyond the budget that the line has left
        advance = min(abs(ore), overdrawn, line.paid)
        if advance > 0:
            parts += rebook_to_other_year(account, source, target, advance, funded_by)
    return parts
