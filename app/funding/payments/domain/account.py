"""An initiative's money line by line: what is left, may be moved, and goes back. Pure, in öre."""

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
    """One granted cost in one calendar year; agreements come and go, this stays."""

    text: str
    year: int

    def __str__(self) -> str:
        return f"{self.text} {self.year}"

    @property
    def field(self) -> str:
        """Return its name in a form, which no change of the other lines can shift."""
        return f"line-{self.year}-{hashlib.sha256(self.text.encode()).hexdigest()[:10]}"


@dataclass(frozen=True, slots=True)
class LineAccount:
    """What has happened to one granted line."""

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
        """Return what the line has after the office's moves and the board's cuts."""
        return self.agreed + self.moved - self.cut

    @property
    def in_force(self) -> int:
        """Return what the line has today, when something may have gone back to the frame."""
        return self.granted - self.released

    @property
    def taken(self) -> int:
        """Return what is paid or on its way."""
        return self.approved + self.paid

    @property
    def free(self) -> int:
        """Return what is neither taken nor given back; less than nothing when overdrawn."""
        return self.in_force - self.taken

    @property
    def _balance(self) -> int:
        return self.free if self.used is None else min(self.free, self.used - self.taken)

    @property
    def left(self) -> int:
        """Return what can be requested: after the final report no more than was used (rule PAY)."""
        return max(self._balance, 0)

    @property
    def owed(self) -> int:
        """Return what has been paid and was not used, or is granted no longer (rule BACK)."""
        return max(-self._balance - self.approved, 0)

    @property
    def spare(self) -> int:
        """Return what was never paid and can no longer be requested."""
        return max(self.free - self.left, 0)


class GrantedPart(NamedTuple):
    """An amount on one line that comes from the § about one application."""

    key: Key
    application_id: int
    ore: int


@dataclass(frozen=True, slots=True)
class Account:
    """All lines of an initiative, the oldest year first.

    ``grants`` is what each § still stands for, by (application id, year), the oldest first;
    ``parts`` is everything that has been paid or approved, repayments with a minus; ``raised`` is
    what each later § has added to a line, by (application id, line).
    """

    lines: Sequence[LineAccount]
    grants: Mapping[tuple[int, int], int]
    parts: Sequence[GrantedPart] = ()
    raised: Mapping[tuple[int, Key], int] = field(default_factory=dict)

    def line(self, key: Key) -> LineAccount:
        """Return a line; one that no agreement has any more is empty."""
        return next((one for one in self.lines if one.key == key), LineAccount(key))

    @property
    def years(self) -> list[int]:
        """Return the years that have lines."""
        return sorted({one.key.year for one in self.lines})

    def of(self, year: int) -> list[LineAccount]:
        """Return the lines of one year."""
        return [one for one in self.lines if one.key.year == year]

    def room(self, year: int) -> int:
        """Return what the board's decisions leave; a cut counts before it is signed."""
        decided = sum(ore for (_, of), ore in self.grants.items() if of == year)
        return max(decided - sum(one.taken + one.released for one in self.of(year)), 0)

    def left_in(self, year: int) -> int:
        """Return what can be requested for one year."""
        return min(self.room(year), sum(one.left for one in self.of(year)))

    @property
    def left(self) -> int:
        """Return what can be requested in all."""
        return sum(map(self.left_in, self.years))

    @property
    def paid(self) -> int:
        """Return what the owner has got and kept."""
        return sum(one.paid for one in self.lines)

    @property
    def owed(self) -> int:
        """Return what the owner is to pay back (rule BACK)."""
        return sum(one.owed for one in self.lines)

    @property
    def net_left(self) -> int:
        """Return what can be requested, when what is owed has been set off (rule BACK)."""
        return max(self.left - self.owed, 0)

    def standing_for(self, application_id: int) -> int:
        """Return what one § pays for, now that later ones have lowered or moved amounts."""
        return sum(ore for (one, _), ore in self.grants.items() if one == application_id)

    @property
    def unknown(self) -> bool:
        """Say whether the office has yet to tell what was paid before the upgrade."""
        return any(one.unknown for one in self.lines)

    def paying(self, parts: Sequence[GrantedPart]) -> Self:
        """Return the account as it would be with some parts paid."""
        lines = [
            replace(one, paid=one.paid + sum(ore for key, _, ore in parts if key == one.key))
            for one in self.lines
        ]
        return replace(self, lines=lines, parts=[*self.parts, *parts])

    def if_used(self, used: Mapping[Key, int]) -> Self:
        """Return the lines as they would be if what a report says was used were final."""
        lines = [
            replace(one, used=used.get(one.key)) if one.used is None else one for one in self.lines
        ]
        return replace(self, lines=lines)

    def before(self, approved: Mapping[Key, int]) -> Self:
        """Return the lines as they would be had these amounts not been approved."""
        lines = [
            replace(one, approved=one.approved - approved.get(one.key, 0)) for one in self.lines
        ]
        return replace(self, lines=lines)


def standing_grants(decided: Iterable[tuple[int, Mapping[int, int]]]) -> dict[tuple[int, int], int]:
    """Return what each § stands for in each year: a cut takes from the latest grant before it."""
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
    """Take an amount from (name, what it has) one after the other, as far as they reach."""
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
    """Return why amounts do not fit in granted − paid + repaid, by line or year (rule PAY)."""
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
    """Return why amounts cannot be paid: beyond the grant, or beyond what was used (rule PAY)."""
    return beyond_grant(account, amounts) or [
        _over("payment.over_used", key, ore, line.left, line.used or 0)
        for key, ore in amounts.items()
        if ore > (line := account.line(key)).left
    ]


def beyond_paid(account: Account, amounts: Mapping[Key, int]) -> list[DomainError]:
    """Return why amounts cannot have been paid back."""
    return _unsound(amounts) or [
        _over("payment.over_paid", key, ore, paid)
        for key, ore in amounts.items()
        if ore > (paid := account.line(key).paid)
    ]


def drawn(account: Account, amounts: Mapping[Key, int]) -> list[GrantedPart]:
    """Return which §§ pay amounts that fit: those that granted the line, the oldest first.

    What they lack, as after a move, comes from the year's other §§.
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
    """Return what one § has granted a line and not yet paid."""
    first, *later = [one for one, year in account.grants if year == key.year] or [application_id]
    added = {one: account.raised.get((one, key), 0) for one in later}
    granted = added | {first: account.line(key).granted - sum(added.values())}
    own = (one for one in account.parts if (one.application_id, one.key) == (application_id, key))
    return granted.get(application_id, 0) - sum(one.ore for one in own)


def _summed(parts: Iterable[GrantedPart]) -> list[GrantedPart]:
    sums = sum_by_key(((one.key, one.application_id), one.ore) for one in parts)
    return [GrantedPart(key, application_id, ore) for (key, application_id), ore in sums.items()]


def repaid(account: Account, amounts: Mapping[Key, int]) -> list[GrantedPart]:
    """Return which §§ get money back: those that paid the line, the latest first."""
    paid: dict[Key, Counter[int]] = {}
    for part in account.parts:
        paid.setdefault(part.key, Counter())[part.application_id] += part.ore
    return [
        GrantedPart(key, application_id, -share)
        for key, sources in paid.items()
        for application_id, share in _in_turn(amounts.get(key, 0), reversed(sources.items()))
    ]


def set_off(account: Account) -> list[GrantedPart]:
    """Return the paid money that covers what is left to request, so that one sum is due (BACK)."""
    ore, owed = min(account.owed, account.left), [one for one in account.lines if one.owed]
    shares = _in_turn(ore, enumerate(one.owed for one in owed))
    back = repaid(account, {owed[at].key: share for at, share in shares})
    return [*back, *drawn(account.paying(back), spread(account, ore))]


def releasable(account: Account, amounts: Mapping[Key, int]) -> dict[Key, int]:
    """Return what the frame can get of amounts: what the board has cut, it has got already."""
    room = {year: account.room(year) for year in account.years}
    found = {}
    for line in account.lines:
        if (ore := min(amounts.get(line.key, 0), line.free, room[line.key.year])) > 0:
            room[line.key.year] -= ore
            found[line.key] = ore
    return found


class Due(NamedTuple):
    """What the plan has that is not yet requested, and the first day that it was planned for."""

    ore: int = 0
    day: date | None = None


def due(account: Account, plan: Iterable[tuple[date, int]], today: date) -> Due:
    """Return what the agreement's plan lets the owner request by now."""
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
    """Say whether the money was probably paid outside Klubba: planned long ago, nothing entered."""
    return not account.parts and today - (planned.day or today) > _LONG_AGO


def spread(account: Account, ore: int) -> dict[Key, int]:
    """Share an amount out, the oldest year first, by what each line has left; in whole kronor."""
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
    """Return by year how much of some amounts the plan has not come to."""
    found = Counter[int]()
    for sign, these in ((1, amounts), (-1, spread(account, planned.ore))):
        found.update(sum_by_key((key.year, sign * ore) for key, ore in these.items()))
    return +found


def move_limit(account: Account, year: int, percent: int) -> int:
    """Return how much of a year's budget the office may have moved in all (rule MOVE)."""
    return sum(one.agreed for one in account.of(year)) * percent // 100


def moved_in(account: Account, year: int) -> int:
    """Return how far a year's lines are from the agreement; what was moved back does not count."""
    return sum(max(one.moved, 0) for one in account.of(year))


def check_move(account: Account, source: Key, target: Key, ore: int, percent: int) -> None:
    """Refuse a move that is the board's to decide, or of money that is gone (rule MOVE)."""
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
    """Return the paid money that follows a move: what was not used, or what the line lacks."""
    line = account.line(source)
    back = repaid(account, {source: max(ore - max(line.free, 0), min(ore, line.owed))})
    return [*back, *(GrantedPart(target, one.application_id, -one.ore) for one in back)]


def advances_moved(account: Account, application_id: int) -> list[GrantedPart]:
    """Return the paid money that follows a § from the lines it lowered to those it raised."""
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
    """Return what each agreed line must keep; a year without payments is the board's to change."""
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
    """Return by year what the office has given back that a § with these amounts would strike."""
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
    """Refuse to strike an entry that later ones stand on."""
    for line in after.lines:
        year = line.key.year
        allowed = max(move_limit(after, year, percent), moved_in(before, year))
        overdrawn = line.free < min(before.line(line.key).free, 0)
        if overdrawn or line.paid < 0 or (line.moved and moved_in(after, year) > allowed):
            raise DomainError("payment.needed", line=line.key)
