"""Which substitute takes the seat of a ledamot who resigns (rule F12). Pure."""

from collections.abc import Sequence
from dataclasses import replace
from datetime import date
from typing import TypeVar

from app.association.organisation.domain import REGULAR_SEATS
from app.association.organisation.domain.board_size import ONE_DAY, BoardRegister
from app.association.organisation.domain.seats import SeatFacts
from app.kernel.core.actor import Role

S = TypeVar("S", bound=SeatFacts)


def list_entitled_substitutes(seat: SeatFacts, last_day: date, seats: Sequence[S], register: BoardRegister) -> list[S]:
    """List who may step in if a seat ends on ``last_day``. ``seats`` are all the board's, in order of call."""
    if seat.role not in REGULAR_SEATS or not _leaves_vacancy(seat, last_day, register):
        return []
    # A substitute whose seat begins the day after belongs to the next board.
    return [
        other
        for other in seats
        if other.role is Role.SUBSTITUTE
        and other.member_organisation_id == seat.member_organisation_id
        and other.valid_from <= last_day < (other.valid_to or date.max)
    ]


def _leaves_vacancy(seat: SeatFacts, last_day: date, register: BoardRegister) -> bool:
    """Say whether the seat stands empty for the rest of the term: no new role, no new term, no successor."""
    if last_day == date.max:
        return False
    next_day = last_day + ONE_DAY
    term_start = register.find_term_start(last_day)
    tenures = tuple(
        replace(each, last_day=last_day)
        if (each.person_id, each.first_day) == (seat.person_id, seat.valid_from)
        else each
        for each in register.tenures
    )
    later = [
        each for each in tenures if each.first_day > last_day and register.find_term_start(each.first_day) == term_start
    ]
    if register.find_term_start(next_day) != term_start or any(each.person_id == seat.person_id for each in later):
        return False
    after = replace(register, tenures=tenures)
    days = {next_day, *(each.first_day for each in later if each.member_id == seat.member_organisation_id)}
    return all(seat.member_organisation_id in after.count_seats(day).vacant_member_ids for day in days)
