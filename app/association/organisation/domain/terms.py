"""The places to fill in a new term. Pure."""

from collections import Counter
from collections.abc import Iterable, Sequence
from datetime import date, timedelta

from app.association.organisation.domain.charter import Charter, compute_term
from app.association.organisation.domain.seats import SeatFacts
from app.kernel.core.actor import Role


def select_outgoing[S: SeatFacts](seats: Sequence[S], today: date) -> list[S]:
    """Return the seats of the board that sits today, or else of the last one that did."""
    begun = [seat for seat in seats if seat.valid_from <= today]
    day = min(today, max((seat.valid_to or today for seat in begun), default=today))
    return [seat for seat in begun if (seat.valid_to or day) >= day]


def suggest_first_day(outgoing: Iterable[SeatFacts], charter: Charter, today: date) -> date:
    """Return the day after most of the seats end or their term runs out, or else the next term's first day."""
    ends = Counter(
        min(seat.valid_to, compute_term(seat.valid_from, charter).last_day) for seat in outgoing if seat.valid_to
    )
    last_day = ends.most_common(1)[0][0] if ends else compute_term(today, charter).last_day
    return last_day + timedelta(days=1)


def pair_successors[S: SeatFacts](outgoing: Sequence[S], coming: Sequence[S]) -> list[tuple[S | None, S | None]]:
    """Pair each seat with the one that is already entered to follow it; either may be missing."""
    unpaired, pairs = list(coming), []
    for seat in outgoing:
        successor = next(
            (other for other in unpaired if _get_member_and_role(other) == _get_member_and_role(seat)), None
        )
        if successor is not None:
            unpaired.remove(successor)
        pairs.append((seat, successor))
    return [*pairs, *((None, seat) for seat in unpaired)]


def list_vacancies(member_ids: Iterable[int], seats: Iterable[SeatFacts]) -> list[tuple[int, Role]]:
    """Return the member and role of each place that rule F9 asks for and none of the seats has."""
    filled = {_get_member_and_role(seat) for seat in seats}
    places = ((member, role) for member in member_ids for role in (Role.REGULAR, Role.SUBSTITUTE))
    return [place for place in places if place not in filled]


def _get_member_and_role(seat: SeatFacts) -> tuple[int | None, Role]:
    """Return a seat's member and role, counting the chairs as regular members."""
    role = Role.SUBSTITUTE if seat.role is Role.SUBSTITUTE else Role.REGULAR
    return seat.member_organisation_id, role
