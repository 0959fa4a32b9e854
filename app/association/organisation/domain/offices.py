"""Rules for the offices of chair and vice chair, which the board fills from its ledamöter (FinsamL 17 §). Pure.

An office is the role of a seat, so holding it for part of a term splits the seat into consecutive seats.
"""

import re
from collections.abc import Sequence
from datetime import date, timedelta
from enum import StrEnum
from typing import NamedTuple

from app.association.organisation.domain.bodies import REGULAR_SEATS, ROLE_WORDS
from app.association.organisation.domain.seats import SeatFacts
from app.kernel.core.actor import Role

ONE_DAY = timedelta(days=1)


class Office(StrEnum):
    CHAIR = "chair"
    VICE_CHAIR = "vice_chair"

    @property
    def role(self) -> Role:
        return Role(self.value)

    @property
    def word(self) -> str:
        return ROLE_WORDS[self.role]


class Period(NamedTuple):
    first_day: date
    last_day: date  # date.max when it has no end


# Does not match the chair of something else, as in "ordförande i arbetsutskottet".
_OFFICE = re.compile(r"(?i)\b(?P<vice>vice )?ordförande\b(?! (?:i|för|vid) (?!styrelsen|förbundet|mandat|\d))")


def list_named_offices(text: str) -> set[Office]:
    """Return the board's offices that a heading such as "Val av ordförande och vice ordförande" names."""
    return {Office.VICE_CHAIR if match["vice"] else Office.CHAIR for match in _OFFICE.finditer(text)}


def covers(seat: SeatFacts, day: date) -> bool:
    return seat.valid_from <= day <= (seat.valid_to or date.max)


def list_holders[S: SeatFacts](seats: Sequence[S], office: Office, day: date) -> list[S]:
    return [seat for seat in seats if seat.role is office.role and covers(seat, day)]


def list_unbroken_seats[S: SeatFacts](seats: Sequence[S], person_id: int, day: date, term_end: date) -> list[S]:
    """Return a ledamot's seat on a day, and those that follow it without a gap in the same term of office."""
    person_seats = [seat for seat in seats if seat.person_id == person_id and seat.role in REGULAR_SEATS]
    unbroken = [seat for seat in person_seats if covers(seat, day)]
    for seat in sorted(person_seats, key=lambda seat: seat.valid_from):
        if unbroken and unbroken[-1].valid_to == seat.valid_from - ONE_DAY and seat.valid_from <= term_end:
            unbroken.append(seat)
    return unbroken


def split_seat(seat: SeatFacts, role: Role, period: Period) -> list[tuple[Role, Period]]:
    """Split a seat so that it has ``role`` during the period. It keeps its role before, and is a ledamot's after."""
    end = seat.valid_to or date.max
    overlap = Period(max(seat.valid_from, period.first_day), min(end, period.last_day))
    if seat.role is role or overlap.last_day < overlap.first_day:
        return [(seat.role, Period(seat.valid_from, end))]
    parts = [(role, overlap)]
    if seat.valid_from < overlap.first_day:
        parts.insert(0, (seat.role, Period(seat.valid_from, overlap.first_day - ONE_DAY)))
    if overlap.last_day < end:
        parts.append((Role.REGULAR, Period(overlap.last_day + ONE_DAY, end)))
    return parts
