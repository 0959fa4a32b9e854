"""How much unused money follows an extension over New Year. Pure, in öre."""

from collections.abc import Mapping

from app.funding.payments.domain.account import Account, GrantedPart, Key, rebook_to_other_year


def compute_unused(
    account: Account, year: int, *, reported: Mapping[tuple[str, int], int], carried: Mapping[Key, int], claimed: int
) -> dict[Key, int]:
    """Return what each line should carry from a wholly reported year, including what it has ``carried`` already.

    A line offers its budget less what is reported, so money for a cost that is not accepted stays and is owed.
    The year also keeps what other lines have overspent, which the office may still move, and an advance that is
    ``claimed`` back. Neither takes back what is carried, which could undo a move by the board. The lines fill
    the rest in their order.
    """
    lines = account.list_year_lines(year)
    unused = {}
    for key in (*(line.key for line in lines), *carried):
        line = account.get_line(key)
        unused[key] = line.in_force + carried.get(key, 0) - max(reported.get(key, 0), line.approved)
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
        most_back = max(next_line.in_force - next_line.approved, 0)
        if ore := max(unused.get(key, 0) - carried.get(key, 0), -most_back):
            changes[key] = ore
    return changes


def compute_following_advances(account: Account, changes: Mapping[Key, int], application_id: int) -> list[GrantedPart]:
    """Return the paid parts that no longer fit their lines, rebooked. ``account`` includes the changes."""
    parts: list[GrantedPart] = []
    for key, ore in changes.items():
        source, target = key, Key(key.text, key.year + 1)
        if ore < 0:
            source, target = target, source
        line = account.get_line(source)
        advance = min(abs(ore), -line.free, line.paid)
        # Money that goes back belongs to the year's own decision again, not to the extension.
        earlier_ids = [grant_id for grant_id, year in account.grants if year == key.year and ore < 0]
        if advance > 0:
            parts += rebook_to_other_year(account, source, target, advance, max(earlier_ids, default=application_id))
    return parts
