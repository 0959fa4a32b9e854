"""Compares a signed election of chair or vice chair with the register of seats (FinsamL 17 §). Pure.

An election in the minutes does not change the seats by itself. The staff either enter it in the register or decline to.
"""

from collections.abc import Sequence
from dataclasses import dataclass
from datetime import date

from app.association.organisation.domain.bodies import REGULAR_SEATS
from app.association.organisation.domain.offices import Office, covers, list_holders
from app.association.organisation.domain.seats import SeatFacts

SENTENCES = {
    "elections.changed": "Paragrafen eller valet har ändrats sedan du öppnade sidan. Läs raden under Efter mötet igen.",
    "elections.being_corrected": "En rättelse av paragrafen väntar på underskrifter. Uppdragen ändras när den är klar.",
}


@dataclass(frozen=True, slots=True)
class Election:
    """One person's election to an office, as stated in an att-sats of a signed §."""

    paragraph_id: int
    key: str  # the clause's digest, and the election's index within the clause
    meeting_id: int
    day: date  # identifies the meeting in URLs
    held_on: date
    clause: str  # with rättelser applied
    office: Office
    person_id: int | None  # None if the clause names no known ledamot
    name: str
    first_day: date
    last_day: date | None
    is_certain: bool  # the person and the days were stored with the clause, not parsed from its text
    is_being_corrected: bool
    is_entered: bool | None  # True: entered in the register of seats; False: the staff declined; None: unanswered
    follows_entered_wording: bool  # an earlier wording was entered, and a rättelse has since replaced it

    @property
    def slug(self) -> str:
        return f"{self.paragraph_id}-{self.key}"

    @property
    def title(self) -> str:
        return f"Val av {self.name} till {self.office.word}" if self.name else f"Val av {self.office.word}"


def is_in_register(election: Election, seats: Sequence[SeatFacts]) -> bool:
    """Return whether the seats already match the election, as after a re-election for the same period."""
    if election.follows_entered_wording:
        return False  # the seats were set from the uncorrected wording, so the staff must check them
    ledamot_seats = _list_ledamot_seats(election, seats)
    days = [election.first_day]
    if election.last_day and any(covers(seat, election.last_day) for seat in ledamot_seats):
        days.append(election.last_day)
    office_seats = [seat for seat in ledamot_seats if seat.role is election.office.role]
    return all(any(covers(seat, day) for seat in office_seats) for day in days)


def _list_ledamot_seats(election: Election, seats: Sequence[SeatFacts]) -> list[SeatFacts]:
    return [seat for seat in seats if seat.person_id == election.person_id and seat.role in REGULAR_SEATS]


def is_current(
    election: Election, elections: Sequence[Election], seats: Sequence[SeatFacts], *, today: date, term_end: date
) -> bool:
    """Return whether an election still decides who holds the office. ``term_end`` ends the term in which it begins."""
    if min(election.last_day or date.max, term_end) < today:
        return False
    ledamot_seats = _list_ledamot_seats(election, seats)
    if ledamot_seats and all(seat.valid_to and seat.valid_to < today for seat in ledamot_seats):
        return False  # the person has left the board
    if any(_supersedes(later, election, today) for later in elections):
        return False
    # An election that was only parsed from text is taken as outdated if a seat in the office has begun since.
    has_later_holder = any(seat.valid_from > election.first_day for seat in list_holders(seats, election.office, today))
    return election.is_certain or election.follows_entered_wording or not has_later_holder


def _supersedes(later: Election, election: Election, today: date) -> bool:
    if later.held_on <= election.held_on or later.first_day > today or later.is_entered is False:
        return False
    if later.person_id is not None and later.person_id == election.person_id:
        return True
    # There is only one chair. There can be two vice chairs, so a new one supersedes only an uncertain election.
    return later.office is election.office and (later.office is Office.CHAIR or not election.is_certain)


def list_replaceable(election: Election, elections: Sequence[Election], seats: Sequence[SeatFacts]) -> list[SeatFacts]:
    """List the holders of the office on the first day, except those whom the same meeting has elected to it."""
    elected_ids = {
        other.person_id
        for other in elections
        if (other.meeting_id, other.office, other.first_day)
        == (election.meeting_id, election.office, election.first_day)
    }
    holders = list_holders(seats, election.office, election.first_day)
    return [seat for seat in holders if seat.person_id not in elected_ids]
