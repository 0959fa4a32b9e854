"""Finds the substitutes, from the same member, who may replace a ledamot who resigns in mid-term (rule F12). Pure."""

from collections.abc import Sequence
from dataclasses import replace
from datetime import date

from app.association.organisation.domain.board_size import ONE_DAY, BoardRegister
from app.association.organisation.domain.bodies import REGULAR_SEATS
from app.association.organisation.domain.charter import compute_term
from app.association.organisation.domain.seats import SeatFacts
from app.kernel.core.actor import Role


def list_entitled_substitutes[S: SeatFacts](
    seat: SeatFacts, last_day: date, seats: Sequence[S], register: BoardRegister
) -> list[S]:
    """List the substitutes who may take over a seat that ends on ``last_day``.

    ``seats`` are all of the board's seats, in the order in which substitutes are called.
    """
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
    """Return whether ending the seat on ``last_day`` would leave it vacant for the rest of the term."""
    if last_day == date.max:  # the seat has no end
        return False
    next_day = last_day + ONE_DAY
    term_end = compute_term(last_day, register.charter).last_day
    if last_day == term_end:
        return False  # the term ends anyway
    tenures = []  # everybody's periods in ordinary seats, as they would be if this seat ended on ``last_day``
    for tenure in register.tenures:
        is_this_seat = (tenure.person_id, tenure.first_day) == (seat.person_id, seat.valid_from)
        tenures.append(replace(tenure, last_day=last_day) if is_this_seat else tenure)
    later = [tenure for tenure in tenures if tenure.first_day > last_day]
    later_in_term = [tenure for tenure in later if tenure.first_day <= term_end]
    if any(tenure.person_id == seat.person_id for tenure in later_in_term):
        return False  # the person only changes role, or returns
    # The member must have a vacancy on the next day, and still have one after each of its later appointments.
    member_id = seat.member_organisation_id
    days = {next_day, *(tenure.first_day for tenure in later_in_term if tenure.member_id == member_id)}
    changed = replace(register, tenures=tuple(tenures))
    return all(member_id in changed.count_seats(day).vacant_member_ids for day in days)
