"""Split the contributions between members, and track requests and payments. Pure, in öre."""

import re
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from datetime import date
from decimal import Decimal
from enum import StrEnum

from app.association.organisation.domain import PartyType
from app.finance.books.domain.lines import STATE, member_key
from app.finance.books.domain.showing import printed
from app.funding.figures.domain.display import format_count
from app.funding.figures.domain.exhibits import Cell, Row, RowWeight, Table
from app.kernel.core.errors import DomainError
from app.kernel.core.money import NBSP, format_kronor
from app.kernel.text import parsing

WHOLE = 1_000_000  # 100 %, so that a key may have four decimals
_PER_CENT = re.compile(r"(\d{1,3}(?:[.,]\d{1,4})?) ?(?:%|procent)?")
_STATE = (PartyType.STATE_FK, PartyType.STATE_AF)


class Basis(StrEnum):
    """What the key between the kommuner is given in."""

    PER_CENT = "per_cent"
    INHABITANTS = "inhabitants"


BASIS_WORDS = {Basis.PER_CENT: "Procent", Basis.INHABITANTS: "Antal invånare"}


class EntryKind(StrEnum):
    """What has happened to a part of a contribution."""

    REQUESTED = "requested"
    RECEIVED = "received"


ENTRY_WORDS = {EntryKind.REQUESTED: "Begäran", EntryKind.RECEIVED: "Inbetalning"}


@dataclass(frozen=True, slots=True)
class Member:
    """A member of the association in some year."""

    id: int
    name: str
    party_type: PartyType
    outside_region: bool = False

    @property
    def line(self) -> str:
        """The key of the report line for the member's contribution."""
        return STATE if self.party_type in _STATE else member_key(self.id)


def payers(members: Sequence[Member]) -> list[tuple[int, list[Member]]]:
    """List each share in fourths with its payers; Försäkringskassan pays for the state.

    A kommun outside the regions also counts as a region (5 a §). No other kommun may take part
    without a region, so a sole kommun without one pays both parts.
    """

    def of(kind: PartyType) -> list[Member]:
        return [one for one in members if one.party_type is kind]

    state = [one for kind in _STATE for one in of(kind)][:1]
    regions, kommuner = of(PartyType.REGION), of(PartyType.MUNICIPALITY)
    if not regions and len(kommuner) == 1:
        return [(2, state), (2, kommuner)]
    regions += [kommun for kommun in kommuner if kommun.outside_region]
    return [(2, state), (1, regions), (1, kommuner)]


def keyed(members: Sequence[Member]) -> list[Member]:
    """Return the members who share a part with others, and so need a key."""
    shared = (group for _, group in payers(members) if len(group) > 1)
    return list(dict.fromkeys(member for group in shared for member in group))


def by_largest_remainder(whole: int, weights: Sequence[int]) -> list[int]:
    """Split an integer by weights without loss; among equal remainders the first wins."""
    parts = [divmod(whole * weight, sum(weights)) for weight in weights]
    left = whole - sum(got for got, _ in parts)
    raised = sorted(range(len(parts)), key=lambda at: -parts[at][1])[:left]
    return [got + (at in raised) for at, (got, _) in enumerate(parts)]


def split(
    ore: int, members: Sequence[Member], basis: Basis, keys: Mapping[int, int]
) -> dict[int, int]:
    """Return each payer's öre: the state ½, the region ¼, the kommuner ¼ by key (rule SPLIT).

    Raises:
        DomainError: on ``total`` or a member's key; when a kind of member is lacking.
    """
    if ore <= 0 or ore % 100:
        raise DomainError("contribution.total", field="total")
    groups = payers(members)
    if not all(group for _, group in groups):
        raise DomainError("contribution.members")
    found: dict[int, int] = {}
    parts = by_largest_remainder(ore // 100, [fourths for fourths, _ in groups])
    for part, (_, group) in zip(parts, groups, strict=True):
        shares = by_largest_remainder(part, _weights(group, basis, keys))
        for member, share in zip(group, shares, strict=True):
            found[member.id] = found.get(member.id, 0) + share * 100
    return found


def _weights(group: Sequence[Member], basis: Basis, keys: Mapping[int, int]) -> list[int]:
    if len(group) == 1:
        return [1]
    for one in group:
        if keys.get(one.id, -1) < 0:
            raise DomainError("contribution.no_key", field=f"key-{one.id}", member=one.name)
    weights = [keys[one.id] for one in group]
    if not any(weights):
        raise DomainError("contribution.no_key", field=f"key-{group[0].id}", member=group[0].name)
    if basis is Basis.PER_CENT and sum(weights) != WHOLE:
        total = key_words(sum(weights), basis)
        raise DomainError("contribution.not_whole", field=f"key-{group[0].id}", total=total)
    return weights


def read_key(text: str, basis: Basis) -> int:
    """Read "74 402" as inhabitants, or "16,75 %" as millionths; raises ParseError."""
    if basis is Basis.INHABITANTS:
        return parsing.parse_integer(text.casefold().removesuffix("invånare"))
    found = _PER_CENT.fullmatch(" ".join(text.casefold().split()))
    if found is None:
        raise parsing.ParseError(
            "Skriv andelen i procent med högst fyra decimaler, eller välj Antal invånare."
        )
    return int(Decimal(found[1].replace(",", ".")) * WHOLE / 100)


def key_words(key: int, basis: Basis, *, unit: bool = True) -> str:
    """Format a distribution key as "16,75 %" or "74 402 invånare"."""
    if basis is Basis.INHABITANTS:
        return format_count(key) + (" invånare" if unit else "")
    text = f"{(Decimal(key) * 100 / WHOLE).normalize():f}".replace(".", ",")
    return text + (f"{NBSP}%" if unit else "")


def share_words(member: Member, key: int, basis: Basis, members: Sequence[Member] = ()) -> str:
    """Describe in Swedish which share of the year's total a member pays."""
    if member.party_type in _STATE:
        return "Statens hälft"
    fourths = [part for part, group in payers(members) if member in group]
    if fourths == [2]:
        return "Hälften"
    if len(fourths) > 1:
        return "Del av både regionernas och kommunernas fjärdedel"
    if not key:
        return "En fjärdedel"
    whose = "regionernas" if member.party_type is PartyType.REGION else "kommunernas"
    joint = "av" if basis is Basis.PER_CENT else "ger andelen av"
    return f"{key_words(key, basis)} {joint} {whose} fjärdedel"


@dataclass(frozen=True, slots=True)
class MemberShare:
    """One member's contribution of one year; ``requests`` are (last day to pay, öre)."""

    member_id: int
    name: str
    share: str
    by_key: int
    decided: int
    received: int
    line: str  # of the books
    requests: tuple[tuple[date, int], ...] = ()

    @property
    def requested(self) -> int:
        """The total requested, in öre."""
        return sum(ore for _, ore in self.requests)

    @property
    def to_request(self) -> int:
        """The öre that is neither requested nor already received."""
        return max(self.decided - max(self.requested, self.received), 0)

    @property
    def to_receive(self) -> int:
        """The öre that remains to be received."""
        return max(self.decided - self.received, 0)

    def overdue(self, today: date) -> int:
        """Return the öre that was due before a day and is still unpaid."""
        return max(sum(ore for due_on, ore in self.requests if due_on < today) - self.received, 0)

    def tag(self, today: date) -> tuple[str, str]:
        """Return the style and label of the payment status tag."""
        if not self.to_receive:
            return "done", "Betalt"
        if self.overdue(today):
            return "late", "Försenat"
        if self.requested > self.received:
            return "current", "Begärt"
        return ("current", "Delvis betalt") if self.received else ("coming", "Inte begärt")

    def part(self, parts: int) -> int:
        """Return the next equal instalment in whole kronor; the last takes the remainder."""
        ore = self.decided // parts // 100 * 100
        return self.to_request if self.to_request - ore < parts * 100 else ore


@dataclass(frozen=True, slots=True)
class Request:
    """A payment request to the members; ``asked`` maps member id to (öre, e-mail address)."""

    asked: Mapping[int, tuple[int, str]]
    due_on: date
    giro_kind: str
    giro: str
    message: str = ""


def check_entry(kind: EntryKind, ore: int, standing: MemberShare, field: str) -> None:
    """Reject a request or payment that exceeds what remains of the decided amount."""
    requested = kind is EntryKind.REQUESTED
    left = standing.to_request if requested else standing.to_receive
    if ore <= 0:
        raise DomainError("contribution.not_positive", field=field)
    if ore > left:
        code = "contribution.over_request" if requested else "contribution.over_receipt"
        raise DomainError(code, field=field, member=standing.name, left=format_kronor(left))


def table(year: int, standings: Sequence[MemberShare], *, money: bool = True) -> Table:
    """Build the table of a year's contributions; without ``money`` only decided amounts."""
    columns = ("Medlem", "Andel", "Beslutat", "Begärt", "Inbetalt", "Återstår")
    shown = len(columns) - 2 if money else 1
    values = [(one.decided, one.requested, one.received, one.to_receive) for one in standings]
    rows = [
        Row(f"member-{one.member_id}", one.name, (Cell(one.share), *map(printed, own[:shown])))
        for one, own in zip(standings, values, strict=True)
    ]
    sums = [printed(sum(own[at] for own in values)) for at in range(shown)]
    rows.append(Row("total", "Summa", (Cell(""), *sums), RowWeight.SUM))
    remark = " ".join(
        f"{one.name} har beslutat om ett annat belopp än nyckelns {format_kronor(one.by_key)}."
        for one in standings
        if one.decided != one.by_key
    )
    caption = f"Medlemmarnas bidrag {year}, kronor"
    return Table("contributions", caption, columns[: shown + 2], tuple(rows), remark)
