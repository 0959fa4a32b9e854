"""Split the contributions between members, and track requests and payments. Pure, in öre."""

import re
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from datetime import date
from decimal import Decimal
from enum import StrEnum
from itertools import accumulate

from app.association.organisation.domain.bodies import PartyType
from app.finance.books.domain.book_tables import kronor_cell
from app.finance.books.domain.lines import STATE, member_line_key
from app.funding.figures.domain.exhibits import Cell, Row, RowWeight, Table
from app.funding.figures.domain.small_groups import format_count
from app.kernel.core.errors import DomainError
from app.kernel.core.money import NBSP, format_kronor
from app.kernel.text import parsing

HUNDRED_PER_CENT = 1_000_000  # 100 %, so that a key may have four decimals
_PER_CENT = re.compile(r"(\d{1,3}(?:[.,]\d{1,4})?) ?(?:%|procent)?")
_STATE = (PartyType.STATE_FK, PartyType.STATE_AF)


class Basis(StrEnum):
    """What the key between the kommuner is given in."""

    PER_CENT = "per_cent"
    INHABITANTS = "inhabitants"


BASIS_LABELS = {Basis.PER_CENT: "Procent", Basis.INHABITANTS: "Antal invånare"}


class EntryKind(StrEnum):
    """What has happened to a part of a contribution."""

    REQUESTED = "requested"
    RECEIVED = "received"


ENTRY_LABELS = {EntryKind.REQUESTED: "Begäran", EntryKind.RECEIVED: "Inbetalning"}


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
        return STATE if self.party_type in _STATE else member_line_key(self.id)


def group_payers(members: Sequence[Member]) -> list[tuple[int, list[Member]]]:
    """List each share in fourths with its payers; Försäkringskassan pays for the state.

    A kommun outside the regions also counts as a region (5 a §). No other kommun may take part
    without a region, so a sole kommun without one pays both parts.
    """

    def members_of_type(kind: PartyType) -> list[Member]:
        return [member for member in members if member.party_type is kind]

    state = [member for kind in _STATE for member in members_of_type(kind)][:1]
    regions, kommuner = members_of_type(PartyType.REGION), members_of_type(PartyType.MUNICIPALITY)
    if not regions and len(kommuner) == 1:
        return [(2, state), (2, kommuner)]
    regions += [kommun for kommun in kommuner if kommun.outside_region]
    return [(2, state), (1, regions), (1, kommuner)]


def list_members_needing_key(members: Sequence[Member]) -> list[Member]:
    """Return the members who share a part with others, and so need a key."""
    shared_groups = (group for _, group in group_payers(members) if len(group) > 1)
    return list(dict.fromkeys(member for group in shared_groups for member in group))


def split_by_largest_remainder(total: int, weights: Sequence[int]) -> list[int]:
    """Split an integer by weights without loss; among equal remainders the first wins."""
    parts = [divmod(total * weight, sum(weights)) for weight in weights]
    leftover = total - sum(share for share, _ in parts)
    rounded_up = sorted(range(len(parts)), key=lambda index: -parts[index][1])[:leftover]
    return [share + (index in rounded_up) for index, (share, _) in enumerate(parts)]


def split_contributions(ore: int, members: Sequence[Member], basis: Basis, keys: Mapping[int, int]) -> dict[int, int]:
    """Return each payer's öre: the state ½, the region ¼, the kommuner ¼ by key (rule SPLIT).

    Raises:
        DomainError: on ``total`` or a member's key; when a kind of member is lacking.
    """
    if ore <= 0 or ore % 100:
        raise DomainError("contribution.total", field="total")
    groups = group_payers(members)
    if not all(group for _, group in groups):
        raise DomainError("contribution.members")
    ore_by_member: dict[int, int] = {}
    parts = split_by_largest_remainder(ore // 100, [fourths for fourths, _ in groups])
    for part, (_, group) in zip(parts, groups, strict=True):
        shares = split_by_largest_remainder(part, _get_validated_weights(group, basis, keys))
        for member, share in zip(group, shares, strict=True):
            ore_by_member[member.id] = ore_by_member.get(member.id, 0) + share * 100
    return ore_by_member


def _get_validated_weights(group: Sequence[Member], basis: Basis, keys: Mapping[int, int]) -> list[int]:
    """Return a group's keys; raise if one is missing, or they total 0 or not 100 %."""
    if len(group) == 1:
        return [1]
    for member in group:
        if keys.get(member.id, -1) < 0:
            raise DomainError("contribution.no_key", field=f"key-{member.id}", member=member.name)
    weights = [keys[member.id] for member in group]
    if not any(weights):
        raise DomainError("contribution.no_key", field=f"key-{group[0].id}", member=group[0].name)
    if basis is Basis.PER_CENT and sum(weights) != HUNDRED_PER_CENT:
        total = format_key(sum(weights), basis)
        raise DomainError("contribution.not_whole", field=f"key-{group[0].id}", total=total)
    return weights


def parse_key(text: str, basis: Basis) -> int:
    """Read "74 402" as inhabitants, or "16,75 %" as millionths; raises ParseError."""
    if basis is Basis.INHABITANTS:
        return parsing.parse_integer(text.casefold().removesuffix("invånare"))
    match = _PER_CENT.fullmatch(" ".join(text.casefold().split()))
    if match is None:
        raise parsing.ParseError("Skriv andelen i procent med högst fyra decimaler, eller välj Antal invånare.")
    return int(Decimal(match[1].replace(",", ".")) * HUNDRED_PER_CENT / 100)


def format_key(key: int, basis: Basis, *, unit: bool = True) -> str:
    """Format a distribution key as "16,75 %" or "74 402 invånare"."""
    if basis is Basis.INHABITANTS:
        return format_count(key) + (" invånare" if unit else "")
    text = f"{(Decimal(key) * 100 / HUNDRED_PER_CENT).normalize():f}".replace(".", ",")
    return text + (f"{NBSP}%" if unit else "")


def describe_share(member: Member, key: int, basis: Basis, members: Sequence[Member] = ()) -> str:
    """Describe in Swedish which share of the year's total a member pays."""
    if member.party_type in _STATE:
        return "Statens hälft"
    fourths = [part for part, group in group_payers(members) if member in group]
    if fourths == [2]:
        return "Hälften"
    if len(fourths) > 1:
        return "Del av både regionernas och kommunernas fjärdedel"
    if not key:
        return "En fjärdedel"
    owner_word = "regionernas" if member.party_type is PartyType.REGION else "kommunernas"
    connector = "av" if basis is Basis.PER_CENT else "ger andelen av"
    return f"{format_key(key, basis)} {connector} {owner_word} fjärdedel"


def compute_advance(entries: Sequence[tuple[EntryKind, int, date, bool]]) -> int:
    """Return the öre that a member paid before a request, and that the request's letter deducted.

    ``entries`` are (kind, öre, date, is not voided), in the order of entry. A letter knows only the payments that were
    entered before it. One of those may since have been voided and entered anew.
    """
    signed = [(ore if kind is EntryKind.RECEIVED else -ore, day, is_active) for kind, ore, day, is_active in entries]
    by_date = (ore for ore, _, is_active in sorted(signed, key=lambda entry: entry[1]) if is_active)
    as_entered = (ore for ore, _, is_active in signed if is_active or ore > 0)
    return min(max(accumulate(by_date, initial=0)), max(accumulate(as_entered, initial=0)))


@dataclass(frozen=True, slots=True)
class MemberShare:
    """One member's contribution of one year; ``requests`` are (last day to pay, öre)."""

    member_id: int
    name: str
    share: str
    # The öre that the distribution key gives; ``decided`` may differ.
    by_key: int
    decided: int
    received: int
    line: str  # of the books
    requests: tuple[tuple[date, int], ...] = ()
    advance: int = 0  # the part of ``received`` that came without being requested: see ``compute_advance``

    @property
    def requested(self) -> int:
        """The total requested, in öre."""
        return sum(ore for _, ore in self.requests)

    @property
    def covered(self) -> int:
        """The öre that are requested or paid in advance. An advance that the requests overlook pays them."""
        return min(max(self.requested + self.advance, self.received), self.decided)

    @property
    def to_request(self) -> int:
        """The öre that is neither requested nor already received."""
        return self.decided - self.covered

    @property
    def unpaid(self) -> int:
        """The öre that is requested and not yet received."""
        return max(self.covered - self.received, 0)

    @property
    def to_receive(self) -> int:
        """The öre that remains to be received."""
        return max(self.decided - self.received, 0)

    def overdue(self, today: date) -> int:
        """Return the öre that was due before a day and is still unpaid."""
        return max(self.unpaid - sum(ore for due_on, ore in self.requests if due_on >= today), 0)

    def needs_request(self, year: int, today: date) -> bool:
        """Say whether only the months that have passed are covered. Last year may have been handled outside Klubba."""
        is_current = year == today.year or (year == today.year - 1 and self.covered > 0)
        months_passed = (today.year - year) * 12 + today.month - 1
        return is_current and self.to_request > 0 and self.covered * 12 <= self.decided * months_passed

    def tag(self, today: date) -> tuple[str, str]:
        """Return the style and label of the payment status tag."""
        if not self.to_receive:
            return "done", "Betalt"
        if self.overdue(today):
            return "late", "Försenat"
        if self.unpaid:
            return "current", "Begärt"
        return ("current", "Delvis betalt") if self.received else ("coming", "Inte begärt")

    def next_instalment(self, instalment_count: int) -> int:
        """Return the next equal instalment in whole kronor; the last takes the remainder."""
        ore = self.decided // instalment_count // 100 * 100
        return self.to_request if self.to_request - ore < instalment_count * 100 else ore


@dataclass(frozen=True, slots=True)
class ShareTotals:
    """All members' contributions of one year. What one has paid too much does not lessen what others owe."""

    decided: int
    requested: int
    received: int
    to_request: int
    to_receive: int


def sum_shares(shares: Sequence[MemberShare]) -> ShareTotals:
    return ShareTotals(
        decided=sum(share.decided for share in shares),
        requested=sum(share.requested for share in shares),
        received=sum(share.received for share in shares),
        to_request=sum(share.to_request for share in shares),
        to_receive=sum(share.to_receive for share in shares),
    )


@dataclass(frozen=True, slots=True)
class Request:
    """A payment request to the members; ``by_member`` maps member id to (öre, e-mail address)."""

    by_member: Mapping[int, tuple[int, str]]
    due_on: date
    giro_kind: str
    giro: str
    message: str = ""


def require_within_remaining(kind: EntryKind, ore: int, share: MemberShare, field: str) -> None:
    """Reject a request or payment that exceeds what remains of the decided amount."""
    is_request = kind is EntryKind.REQUESTED
    remaining = share.to_request if is_request else share.to_receive
    if ore <= 0:
        raise DomainError("contribution.not_positive", field=field)
    if ore > remaining:
        code = "contribution.over_request" if is_request else "contribution.over_receipt"
        raise DomainError(code, field=field, member=share.name, left=format_kronor(remaining))


def build_contributions_table(year: int, shares: Sequence[MemberShare], *, money: bool = True) -> Table:
    """Build the table of a year's contributions; without ``money`` only decided amounts."""
    columns = ("Medlem", "Andel", "Beslutat", "Begärt", "Inbetalt", "Återstår")
    amount_count = len(columns) - 2 if money else 1
    amount_rows = [(share.decided, share.requested, share.received, share.to_receive) for share in shares]
    rows = [
        Row(f"member-{share.member_id}", share.name, (Cell(share.share), *map(kronor_cell, amounts[:amount_count])))
        for share, amounts in zip(shares, amount_rows, strict=True)
    ]
    totals = sum_shares(shares)
    sums = (totals.decided, totals.requested, totals.received, totals.to_receive)
    rows.append(Row("total", "Summa", (Cell(""), *map(kronor_cell, sums[:amount_count])), RowWeight.SUM))
    remark = " ".join(
        f"{share.name} har beslutat om ett annat belopp än nyckelns {format_kronor(share.by_key)}."
        for share in shares
        if share.decided != share.by_key
    )
    caption = f"Medlemmarnas bidrag {year}, kronor"
    return Table("contributions", caption, columns[: amount_count + 2], tuple(rows), remark)
