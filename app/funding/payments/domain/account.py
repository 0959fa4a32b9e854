"""An initiative's balances per budget line: available, movable and owed. Pure, in öre."""

import hashlib
from collections import Counter
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace
from datetime import date, timedelta
from itertools import product
from typing import NamedTuple, Self

from app.kernel.core.errors import DomainError
from app.kernel.core.money import format_kronor, sum_by_key

AHEAD = timedelta(days=30)  # a planned payment is asked for in time to be paid on its day
_LONG_AGO = timedelta(days=150)


class Key(NamedTuple):
    """Identifies a budget line, a cost in a calendar year, across agreements."""

    text: str
    year: int

    def __str__(self) -> str:
        return f"{self.text} {self.year}"

    @property
    def field(self) -> str:
        """The line's form field name, which does not depend on the other lines."""
        return f"line-{self.year}-{hashlib.sha256(self.text.encode()).hexdigest()[:10]}"


@dataclass(frozen=True, slots=True)
class LineAccount:
    """The amounts agreed, moved, cut, released and paid on one budget line."""

    key: Key
    agreed: int = 0
    moved: int = 0  # into it by the office; less than nothing: out of it
    cut: int = 0  # by a § whose agreement is not yet signed
    released: int = 0  # given back to the year's frame
    approved: int = 0  # and not yet paid
    paid: int = 0  # less what has been repaid
    used: int | None = None  # by the accepted final report
    unknown: bool = False  # it may have been paid before the association had payments here

    @property
    def granted(self) -> int:
        """The line's amount after the office's moves and the board's cuts."""
        return self.agreed + self.moved - self.cut

    @property
    def in_force(self) -> int:
        """The granted amount less what has been released to the frame."""
        return self.granted - self.released

    @property
    def taken(self) -> int:
        """The amount paid, or approved for payment."""
        return self.approved + self.paid

    @property
    def free(self) -> int:
        """The amount neither taken nor released; negative when overdrawn."""
        return self.in_force - self.taken

    @property
    def _balance(self) -> int:
        return self.free if self.used is None else min(self.free, self.used - self.taken)

    @property
    def left(self) -> int:
        """The requestable amount; after the final report, capped by usage (rule PAY)."""
        return max(self._balance, 0)

    @property
    def owed(self) -> int:
        """The amount paid but not used, or no longer granted (rule BACK)."""
        return max(-self._balance - self.approved, 0)

    @property
    def spare(self) -> int:
        """The amount that was never paid and can no longer be requested."""
        return max(self.free - self.left, 0)


class GrantedPart(NamedTuple):
    """An amount on one line that comes from the § about one application."""

    key: Key
    application_id: int
    ore: int


@dataclass(frozen=True, slots=True)
class Account:
    """All of an initiative's budget lines, oldest year first.

    ``grants`` is each decision's remaining amount by (application id, year), oldest first;
    ``parts`` is everything paid or approved, with repayments negative; ``raised`` is what each
    later decision has added to a line, by (application id, line).
    """

    lines: Sequence[LineAccount]
    grants: Mapping[tuple[int, int], int]
    parts: Sequence[GrantedPart] = ()
    raised: Mapping[tuple[int, Key], int] = field(default_factory=dict)

    def line(self, key: Key) -> LineAccount:
        """Return a line's balances; empty if no agreement has the line any more."""
        return next((one for one in self.lines if one.key == key), LineAccount(key))

    @property
    def years(self) -> list[int]:
        """Return the years that have lines."""
        return sorted({one.key.year for one in self.lines})

    def of(self, year: int) -> list[LineAccount]:
        return [one for one in self.lines if one.key.year == year]

    def room(self, year: int) -> int:
        """Return a year's öre still free under the decisions; a cut counts even if unsigned."""
        decided = sum(ore for (_, of), ore in self.grants.items() if of == year)
        return max(decided - sum(one.taken + one.released for one in self.of(year)), 0)

    def left_in(self, year: int) -> int:
        """Return the öre that can be requested for one year."""
        return min(self.room(year), sum(one.left for one in self.of(year)))

    @property
    def left(self) -> int:
        """The total öre that can be requested."""
        return sum(map(self.left_in, self.years))

    @property
    def paid(self) -> int:
        """The öre paid to the owner, net of repayments."""
        return sum(one.paid for one in self.lines)

    @property
    def owed(self) -> int:
        """The öre that the owner must pay back (rule BACK)."""
        return sum(one.owed for one in self.lines)

    @property
    def net_left(self) -> int:
        """The requestable öre after setting off what is owed (rule BACK)."""
        return max(self.left - self.owed, 0)

    def standing_for(self, application_id: int) -> int:
        """Return the öre that one decision still funds, after later cuts and moves."""
        return sum(ore for (one, _), ore in self.grants.items() if one == application_id)

    @property
    def unknown(self) -> bool:
        """Whether the office has yet to enter what was paid before the upgrade."""
        return any(one.unknown for one in self.lines)

    def paying(self, parts: Sequence[GrantedPart]) -> Self:
        """Return a copy of the account with these parts counted as paid."""
        lines = [
            replace(one, paid=one.paid + sum(ore for key, _, ore in parts if key == one.key))
            for one in self.lines
        ]
        return replace(self, lines=lines, parts=[*self.parts, *parts])

    def if_used(self, used: Mapping[Key, int]) -> Self:
        """Return a copy of the account that treats the reported usage as final."""
        lines = [
            replace(one, used=used.get(one.key)) if one.used is None else one for one in self.lines
        ]
        return replace(self, lines=lines)

    def before(self, approved: Mapping[Key, int]) -> Self:
        """Return a copy of the account as if these amounts had not been approved."""
        lines = [
            replace(one, approved=one.approved - approved.get(one.key, 0)) for one in self.lines
        ]
        return replace(self, lines=lines)


def standing_grants(decided: Iterable[tuple[int, Mapping[int, int]]]) -> dict[tuple[int, int], int]:
    """Return each decision's remaining öre per year; a cut hits the latest earlier grant."""
    found: dict[tuple[int, int], int] = {}
    for application_id, years in decided:
        for year, ore in years.items():
            if ore > 0:
                found[application_id, year] = ore
            earlier = [(one, has) for (one, of), has in reversed(found.items()) if of == year]
            for one, cut in _in_turn(-ore, earlier):
                found[one, year] -= cut
    return found


def _in_turn(ore: int, sources: Iterable[tuple[int, int]]) -> Iterator[tuple[int, int]]:
    """Yield (name, share), drawing an amount from each (name, available) source in order."""
    for name, has in sources:
        if (share := min(ore, has)) > 0:
            ore -= share
            yield name, share


def _unsound(amounts: Mapping[Key, int]) -> list[DomainError]:
    if not any(amounts.values()):
        return [DomainError("payment.nothing")]
    return [
        DomainError("payment.negative", field=key.field, line=key)
        for key, ore in amounts.items()
        if ore < 0
    ]


def _over(code: str, key: Key, ore: int, left: int, used: int = 0) -> DomainError:
    told = {
        "asked": format_kronor(ore),
        "left": format_kronor(max(left, 0)),
        "used": format_kronor(used),
    }
    return DomainError(code, field=key.field, line=key, **told)


def beyond_grant(account: Account, amounts: Mapping[Key, int]) -> list[DomainError]:
    """Return errors for amounts above granted − paid + repaid, by line or year (rule PAY)."""
    years, found = sum_by_key((key.year, ore) for key, ore in amounts.items()), _unsound(amounts)
    for key, ore in amounts.items():
        if ore > max(free := account.line(key).free, 0):
            found.append(_over("payment.over_line", key, ore, free))
    return found or [
        DomainError(
            "payment.over_year", year=year, asked=format_kronor(ore), left=format_kronor(room)
        )
        for year, ore in years.items()
        if ore > (room := account.room(year))
    ]


def unpayable(account: Account, amounts: Mapping[Key, int]) -> list[DomainError]:
    """Return errors for amounts beyond the grant, or beyond what was used (rule PAY)."""
    return beyond_grant(account, amounts) or [
        _over("payment.over_used", key, ore, line.left, line.used or 0)
        for key, ore in amounts.items()
        if ore > (line := account.line(key)).left
    ]


def beyond_paid(account: Account, amounts: Mapping[Key, int]) -> list[DomainError]:
    """Return errors for repayment amounts above what has been paid on a line."""
    return _unsound(amounts) or [
        _over("payment.over_paid", key, ore, paid)
        for key, ore in amounts.items()
        if ore > (paid := account.line(key).paid)
    ]


def drawn(account: Account, amounts: Mapping[Key, int]) -> list[GrantedPart]:
    """Split payable amounts among the decisions that granted each line, oldest first.

    Any shortfall, as after a move, comes from the year's other decisions.
    """
    room, wanted = Counter(account.grants), dict(amounts)
    for part in account.parts:
        room[part.application_id, part.key.year] -= part.ore
    found = []
    for own_only, key in product((True, False), amounts):
        sources = [
            (one, min(has, _left_of(account, one, key)) if own_only else has)
            for (one, year), has in room.items()
            if year == key.year
        ]
        for application_id, share in _in_turn(wanted[key], sources):
            room[application_id, key.year] -= share
            wanted[key] -= share
            found.append(GrantedPart(key, application_id, share))
    return _summed(found)


def _left_of(account: Account, application_id: int, key: Key) -> int:
    """Return the öre that one decision has granted on a line and that is not yet paid."""
    first, *later = [one for one, year in account.grants if year == key.year] or [application_id]
    added = {one: account.raised.get((one, key), 0) for one in later}
    granted = added | {first: account.line(key).granted - sum(added.values())}
    own = (one for one in account.parts if (one.application_id, one.key) == (application_id, key))
    return granted.get(application_id, 0) - sum(one.ore for one in own)


def _summed(parts: Iterable[GrantedPart]) -> list[GrantedPart]:
    sums = sum_by_key(((one.key, one.application_id), one.ore) for one in parts)
    return [GrantedPart(key, application_id, ore) for (key, application_id), ore in sums.items()]


def repaid(account: Account, amounts: Mapping[Key, int]) -> list[GrantedPart]:
    """Split repayments among the decisions that paid each line, latest first, as negatives."""
    paid: dict[Key, Counter[int]] = {}
    for part in account.parts:
        paid.setdefault(part.key, Counter())[part.application_id] += part.ore
    return [
        GrantedPart(key, application_id, -share)
        for key, sources in paid.items()
        for application_id, share in _in_turn(amounts.get(key, 0), reversed(sources.items()))
    ]


def set_off(account: Account) -> list[GrantedPart]:
    """Return the parts that set off owed against requestable money (rule BACK)."""
    ore, owed = min(account.owed, account.left), [one for one in account.lines if one.owed]
    shares = _in_turn(ore, enumerate(one.owed for one in owed))
    back = repaid(account, {owed[at].key: share for at, share in shares})
    return [*back, *drawn(account.paying(back), spread(account, ore))]


def releasable(account: Account, amounts: Mapping[Key, int]) -> dict[Key, int]:
    """Cap amounts to what can go back to the frame; the board's cuts are there already."""
    room = {year: account.room(year) for year in account.years}
    found = {}
    for line in account.lines:
        if (ore := min(amounts.get(line.key, 0), line.free, room[line.key.year])) > 0:
            room[line.key.year] -= ore
            found[line.key] = ore
    return found


class Due(NamedTuple):
    """The planned öre not yet requested, and the first date that it was planned for."""

    ore: int = 0
    day: date | None = None


def due(account: Account, plan: Iterable[tuple[date, int]], today: date) -> Due:
    """Return the amount that the payment plan lets the owner request by now."""
    reached = [(day, ore) for day, ore in plan if day <= today + AHEAD]
    ore, first = -sum(one.taken + one.released for one in account.lines), None
    agreed = [(year, sum(one.agreed for one in account.of(year))) for year in account.years]
    # What a year can no longer pay of its part of the plan is not taken from the next one.
    for year, share in _in_turn(sum(planned for _, planned in reached), agreed):
        gone = sum(one.taken + one.released for one in account.of(year))
        ore -= max(share - gone - account.left_in(year), 0)
    for day, planned in reached:
        ore += planned
        first = first or (day if ore > 0 else None)
    ore = min(ore, account.left)
    return Due(ore, first) if ore > 0 else Due()


def unrecorded(account: Account, planned: Due, today: date) -> bool:
    """Return whether a payment planned long ago was probably made outside Klubba."""
    return not account.parts and today - (planned.day or today) > _LONG_AGO


def spread(account: Account, ore: int) -> dict[Key, int]:
    """Spread an amount over the lines pro rata, oldest year first, in whole kronor."""
    found: dict[Key, int] = {}
    for year, share in _in_turn(ore, [(year, account.left_in(year)) for year in account.years]):
        lines = account.of(year)
        whole = sum(one.left for one in lines)
        shares = [one.left * share // whole // 100 * 100 for one in lines]
        rooms = [one.left - got for one, got in zip(lines, shares, strict=True)]
        for at, rest in _in_turn(share - sum(shares), enumerate(rooms)):
            shares[at] += rest
        found |= {one.key: got for one, got in zip(lines, shares, strict=True) if got}
    return found


def ahead(account: Account, planned: Due, amounts: Mapping[Key, int]) -> Counter[int]:
    """Return, per year, how far the amounts exceed what the plan has made due."""
    found = Counter[int]()
    for sign, these in ((1, amounts), (-1, spread(account, planned.ore))):
        found.update(sum_by_key((key.year, sign * ore) for key, ore in these.items()))
    return +found


def move_limit(account: Account, year: int, percent: int) -> int:
    """Return how much of a year's budget the office may have moved in all (rule MOVE)."""
    return sum(one.agreed for one in account.of(year)) * percent // 100


def moved_in(account: Account, year: int) -> int:
    """Sum the net öre moved between a year's lines since the agreement."""
    return sum(max(one.moved, 0) for one in account.of(year))


def check_move(account: Account, source: Key, target: Key, ore: int, percent: int) -> None:
    """Refuse a move that needs a board decision, or exceeds the line's money (rule MOVE)."""
    if source == target:
        raise DomainError("payment.move_same", field="target")
    if source.year != target.year:
        raise DomainError("payment.move_year", field="target")
    line = account.line(source)
    most = line.free + line.paid
    if not 0 < ore <= most:
        raise DomainError("payment.move_amount", field="amount", most=format_kronor(max(most, 0)))
    change, year = {source: -ore, target: ore}, source.year
    moved = sum(max(one.moved + change.get(one.key, 0), 0) for one in account.of(year))
    limit = move_limit(account, year, percent)
    if moved > max(limit, moved_in(account, year)):
        told = {"limit": format_kronor(limit), "moved": format_kronor(moved), "percent": percent}
        raise DomainError("payment.move_limit", field="amount", year=year, **told)


def rebooked(account: Account, source: Key, target: Key, ore: int) -> list[GrantedPart]:
    """Return the paid parts that follow a move: unused money, or what the line lacks."""
    line = account.line(source)
    back = repaid(account, {source: max(ore - max(line.free, 0), min(ore, line.owed))})
    return [*back, *(GrantedPart(target, one.application_id, -one.ore) for one in back)]


def advances_moved(account: Account, application_id: int) -> list[GrantedPart]:
    """Return the paid parts to rebook from lines that a decision lowered to those it raised."""
    targets = [key for one, key in account.raised if one == application_id]
    room = [min(account.raised[application_id, key], account.line(key).free) for key in targets]
    over = {one.key: min(-one.free, one.paid) for one in account.lines}
    found = []
    for back in repaid(account, over):
        of_year = [(at, room[at]) for at, key in enumerate(targets) if key.year == back.key.year]
        for at, ore in _in_turn(-back.ore, of_year):
            room[at] -= ore
            found += [back._replace(ore=-ore), back._replace(key=targets[at], ore=ore)]
    return _summed(found)


def committed(account: Account) -> dict[Key, int]:
    """Return the öre each line must keep; the board may change a year without payments."""
    begun = {one.key.year for one in account.lines if one.taken}
    return {
        one.key: ore
        for one in account.lines
        if one.key.year in begun and (ore := one.taken + one.released) > 0
    }


def overruled(account: Account) -> set[int]:
    """Return the years without payments where the office's entries no longer fit the grant."""
    begun = {one.key.year for one in account.lines if one.taken}
    return {one.key.year for one in account.lines if one.free < 0} - begun


def given_way(account: Account, change: Mapping[Key, int]) -> dict[int, int]:
    """Sum, per year, the office's releases that a decision with these changes would void."""
    lines = [replace(one, cut=one.cut - change.get(one.key, 0)) for one in account.lines]
    years = overruled(replace(account, lines=lines))
    return {year: sum(one.released for one in account.of(year)) for year in years}


def allocate_cuts(account: Account, cuts: Mapping[tuple[str, int], int]) -> dict[Key, int]:
    """Return what each line loses when a revised decision lowers some granted amounts.

    A cut falls on the line with its name. The agreement may name the costs otherwise, and the
    office may have moved money, so the rest falls on the year's lines: first on what is not taken.
    """
    allocated = Counter(
        {Key(*line): min(ore, account.line(Key(*line)).granted) for line, ore in cuts.items()}
    )
    for year, total in sum_by_key((year, ore) for (_, year), ore in cuts.items()).items():
        lines = account.of(year)
        for limits in (
            [line.granted - line.taken for line in lines],
            [line.granted for line in lines],
        ):
            remaining = total - sum(allocated[line.key] for line in lines)
            rooms = [limit - allocated[line.key] for line, limit in zip(lines, limits, strict=True)]
            for index, share in _in_turn(remaining, enumerate(rooms)):
                allocated[lines[index].key] += share
    return dict(+allocated)


def revise_claim(claimed: int, owed_before: int, owed: int) -> int:
    """Return what is to be claimed when a revised decision has changed what is owed (rule BACK)."""
    if owed > owed_before:
        return max(claimed, owed)
    return max(claimed - (owed_before - owed), 0)


def check_struck(before: Account, after: Account, percent: int) -> None:
    """Refuse to void an entry that later entries depend on."""
    for line in after.lines:
        year = line.key.year
        allowed = max(move_limit(after, year, percent), moved_in(before, year))
        overdrawn = line.free < min(before.line(line.key).free, 0)
        if overdrawn or line.paid < 0 or (line.moved and moved_in(after, year) > allowed):
            raise DomainError("payment.needed", line=line.key)
