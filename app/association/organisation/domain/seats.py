"""Validation of seats, and shortcomings in the board's composition. Pure."""

from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import dataclass
from datetime import date, timedelta
from itertools import combinations

from app.association.organisation.domain.board_size import NO_FIXED_SIZE, BoardSize
from app.association.organisation.domain.bodies import MISSING_WORDS, REGULAR_SEATS, ROLE_WORDS, PartyType
from app.association.organisation.domain.charter import MAX_TERM_YEARS, Charter, compute_term
from app.kernel.core.actor import Role
from app.kernel.core.errors import DomainError
from app.kernel.text import parsing

MOST_HOLDERS = {Role.CHAIR: 1, Role.VICE_CHAIR: 2}  # at a time (rule F10)
_EXTENSION = timedelta(
    days=183
)  # a last day this soon after the term's is meant: she sits until a successor is elected


@dataclass(frozen=True, slots=True)
class SeatFacts:
    """What the rules need to know about one seat; names only for the sentences."""

    person_id: int
    name: str
    role: Role
    member_organisation_id: int | None
    member_organisation: str | None
    valid_from: date
    valid_to: date | None

    def overlaps(self, other: SeatFacts) -> bool:
        """Say whether the two seats are valid on some same day."""
        return (self.valid_to is None or other.valid_from <= self.valid_to) and (
            other.valid_to is None or self.valid_from <= other.valid_to
        )

    @property
    def span(self) -> str:
        """The seat's period in Swedish: "från … till och med …" or "tills vidare"."""
        end = f"till och med {self.valid_to}" if self.valid_to else "tills vidare"
        return f"från {self.valid_from} {end}"


def check_seat(new: SeatFacts, others: Collection[SeatFacts]) -> None:
    """Reject a seat that conflicts with the others in the same body.

    Raises:
        DomainError: it ends before it starts, the person sits there already, or there is a chair
            or two vice chairs on some of its days.
    """
    if new.valid_to is not None and new.valid_to < new.valid_from:
        raise DomainError("association.seat_ends_before_start", field="valid_to", valid_from=new.valid_from)
    for other in others:
        if not new.overlaps(other):
            continue
        message_values = {"name": other.name, "role": ROLE_WORDS[other.role], "span": other.span}
        if other.person_id == new.person_id:
            raise DomainError("association.seat_overlaps", field="person_id", **message_values)
        if other.role == new.role and new.role is Role.CHAIR:
            raise DomainError("association.chair_taken", field="role", **message_values)
    if new.role is Role.VICE_CHAIR:
        vice_chairs = [other for other in others if other.role is new.role and new.overlaps(other)]
        for first, second in combinations(vice_chairs, MOST_HOLDERS[new.role]):
            if first.overlaps(second):
                raise DomainError(
                    "association.vice_chairs_taken", field="role", names=f"{first.name} och {second.name}"
                )


@dataclass(frozen=True, slots=True)
class Shortcoming:
    """Something in the association's make-up that deviates from a rule: shown, never refused."""

    rule: str
    text: str
    place: str  # members, board, term
    leaver_id: int | None = None  # a person whose seat should be ended
    term_end: date | None = None  # of the term that a seat runs past


def list_shortcomings(
    members: Mapping[int, tuple[str, PartyType]],
    seats: Sequence[SeatFacts],
    charter: Charter,
    day: date,
    *,
    outside_region: Collection[int] = (),
    joining: Collection[int] = (),
    size: BoardSize = NO_FIXED_SIZE,
) -> list[Shortcoming]:
    """List how the members and the board's seats deviate from F1, F9, F10, F11 and F13.

    ``members`` holds (name, party type) by id; ``outside_region`` are the ids of the kommuner
    that belong to no region, and ``joining`` those of the members whose first day is ahead.
    """
    return [
        *_check_party_types(members, outside_region),
        *_check_member_seats({key: member for key, member in members.items() if key not in joining}, seats),
        *_check_former_members(members, seats),
        *_check_chairs(seats),
        *_check_vacancies(seats, size),
        *_check_substitute_count(seats),
        *_check_double_representation(seats),
        *_check_term_length(charter),
        *_check_seats_within_term(seats, charter, day),
    ]


def _check_party_types(
    members: Mapping[int, tuple[str, PartyType]], outside_region: Collection[int]
) -> Iterator[Shortcoming]:
    """Rule F1: all four party types are members; a kommun outside the regions needs no region."""
    present = {party for _, party in members.values()}
    kommun_ids = {key for key, (_, party) in members.items() if party is PartyType.MUNICIPALITY}
    if kommun_ids and kommun_ids <= set(outside_region):
        present.add(PartyType.REGION)
    for party in PartyType:
        if party not in present:
            yield Shortcoming("F1", f"Bland medlemmarna saknas {MISSING_WORDS[party]}.", "members")


def _check_member_seats(
    members: Mapping[int, tuple[str, PartyType]], seats: Sequence[SeatFacts]
) -> Iterator[Shortcoming]:
    """Rule F9: every member has at least one regular and one substitute."""
    regular = {seat.member_organisation_id for seat in seats if seat.role in REGULAR_SEATS}
    substitute = {seat.member_organisation_id for seat in seats if seat.role is Role.SUBSTITUTE}
    for member_id, (name, _) in members.items():
        lacking = [
            word
            for word, seated_ids in (("ledamot", regular), ("ersättare", substitute))
            if member_id not in seated_ids
        ]
        if lacking:
            text = f"{name} saknar {' och '.join(lacking)} i styrelsen."
            yield Shortcoming("F9", text, "board")


def _check_former_members(member_ids: Collection[int], seats: Sequence[SeatFacts]) -> Iterator[Shortcoming]:
    """Rule F9: only members are represented in the board."""
    for seat in seats:
        if seat.member_organisation_id is not None and seat.member_organisation_id not in member_ids:
            text = (
                f"{seat.name} kallas och räknas fortfarande för {seat.member_organisation}, "
                "som inte längre är medlem. Avsluta uppdraget."
            )
            yield Shortcoming("F9", text, "board", seat.person_id)


def _check_chairs(seats: Sequence[SeatFacts]) -> Iterator[Shortcoming]:
    """Rule F10: the board elects a chair and at least one vice chair."""
    lacking = [ROLE_WORDS[role] for role in MOST_HOLDERS if all(seat.role is not role for seat in seats)]
    if seats and lacking:
        text = f"Styrelsen saknar {' och '.join(lacking)}. Styrelsen väljer bland sina ledamöter."
        yield Shortcoming("F10", text, "board")


def _check_vacancies(seats: Sequence[SeatFacts], size: BoardSize) -> Iterator[Shortcoming]:
    """Rule F13: vacant ordinary seats count when the quorum is computed."""
    filled = sum(seat.role in REGULAR_SEATS for seat in seats)
    if filled < size.seats and (seats or size.is_confirmed):
        assumed = "" if size.is_confirmed else " Antalet platser är ett antagande."
        text = f"{filled} av styrelsens {size.seats} ordinarie platser är besatta.{assumed}"
        yield Shortcoming("F13", text, "board")


def _check_substitute_count(seats: Sequence[SeatFacts]) -> Iterator[Shortcoming]:
    """Rule F9: as many substitutes as regulars."""
    regulars = sum(seat.role in REGULAR_SEATS for seat in seats)
    substitutes = sum(seat.role is Role.SUBSTITUTE for seat in seats)
    if seats and regulars != substitutes:
        text = f"Styrelsen har {regulars} ordinarie ledamöter och {substitutes} ersättare. De ska vara lika många."
        yield Shortcoming("F9", text, "board")


def _check_double_representation(seats: Sequence[SeatFacts]) -> Iterator[Shortcoming]:
    """Rule F9: nobody holds seats for two members."""
    seats_by_person: dict[int, dict[str, str]] = {}
    for seat in seats:
        if seat.member_organisation:
            seats_by_person.setdefault(seat.person_id, {})[seat.member_organisation] = seat.name
    for by_member in seats_by_person.values():
        if len(by_member) > 1:
            name = next(iter(by_member.values()))
            text = f"{name} har uppdrag för flera medlemmar: {' och '.join(sorted(by_member))}."
            yield Shortcoming("F9", text, "board")


def _check_term_length(charter: Charter) -> Iterator[Shortcoming]:
    """Rule F11: earlier releases accepted a longer term than the law does."""
    if charter.term_years > MAX_TERM_YEARS:
        text = f"Mandatperioden är inställd på {charter.term_years} år. Lagen medger högst fyra."
        yield Shortcoming("F11", text, "term")


def _check_seats_within_term(seats: Sequence[SeatFacts], charter: Charter, day: date) -> Iterator[Shortcoming]:
    """Rule F11: nobody sits longer than the term of office; when most do, the setting is wrong."""
    ends = [(seat, compute_term(seat.valid_from, charter).last_day) for seat in seats]
    beyond = [(seat, last_day) for seat, last_day in ends if seat.valid_to is None or seat.valid_to > last_day]
    if len(beyond) > max(2, len(seats) / 2):
        term_end = min(last_day for _, last_day in beyond)
        text = (
            f"{len(beyond)} uppdrag i styrelsen gäller längre än mandatperioden, till och med {term_end}. Välj "
            "Ny mandatperiod på styrelsens sida, eller ändra inställningen om förbundsordningen anger andra dagar."
        )
        yield Shortcoming("F11", text, "board", term_end=term_end)
        return
    for seat, last_day in beyond:
        if seat.valid_to and seat.valid_to - last_day <= _EXTENSION:
            continue
        verb = "gick ut" if last_day < day else "går ut"
        text = f"Mandatperioden för {seat.name} {verb} {last_day}, men uppdraget gäller {seat.span}."
        yield Shortcoming("F11", text, "board", term_end=last_day)


def check_returns(seats: Sequence[SeatFacts], charter: Charter, day: date) -> Iterator[Shortcoming]:
    """Rule F11: somebody who left early has a coming seat, which may be forgotten. ``seats`` are all the board's."""
    for coming in (seat for seat in seats if seat.valid_from > day):
        earlier = (seat for seat in seats if seat.person_id == coming.person_id and seat.valid_from < coming.valid_from)
        last = max(earlier, key=lambda seat: seat.valid_from, default=None)
        if last is None or last.valid_to is None or (coming.valid_from - last.valid_to).days <= 1:
            continue
        if last.valid_to < compute_term(last.valid_from, charter).last_day:
            text = (
                f"{last.name} har {last.valid_to} som sista dag i styrelsen, men kallas igen från {coming.valid_from}. "
                "Ta bort det senare uppdraget om det inte gäller."
            )
            yield Shortcoming("F11", text, "board", last.person_id)


_AHEAD = timedelta(days=90)  # so early that members have time to appoint anew


def group_ending_seats(seats: Sequence[SeatFacts], day: date) -> dict[date, list[str]]:
    """Group by last day the holders of seats ending within 90 days, with no successor.

    Rule F11. ``seats`` are all present and future seats of the body.
    """
    ending: dict[date, list[str]] = {}
    coming = [seat for seat in seats if seat.valid_from > day]
    for seat in sorted(seats, key=lambda seat: (seat.valid_to or date.max, seat.name)):
        last_day = seat.valid_to
        if last_day is None or not day <= last_day <= day + _AHEAD or seat in coming:
            continue
        successor = next((candidate for candidate in coming if _is_successor(candidate, seat, last_day)), None)
        if successor is None:
            ending.setdefault(last_day, []).append(seat.name)
        else:
            coming.remove(successor)
    return ending


def _is_successor(candidate: SeatFacts, seat: SeatFacts, last_day: date) -> bool:
    """Whether it has the same role and member, or is the same ledamot's, and starts by the day after ``last_day``."""
    is_same_place = (candidate.role, candidate.member_organisation_id) == (seat.role, seat.member_organisation_id)
    if candidate.person_id == seat.person_id and {candidate.role, seat.role} <= set(REGULAR_SEATS):
        is_same_place = True  # an election changes her role
    return is_same_place and candidate.valid_from <= last_day + timedelta(days=1)


def normalize_organisation_number(text: str) -> str:
    """Return the number as "222000-0000"; raises DomainError when its check digit is wrong."""
    try:
        return parsing.parse_organisation_number(text)
    except parsing.ParseError:
        raise DomainError("association.bad_organisation_number", field="organisation_number") from None
