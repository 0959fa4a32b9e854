"""A signed election of chair or vice chair, set against the seats (FinsamL 17 §). Pure."""

from collections.abc import Sequence
from dataclasses import dataclass
from datetime import date

from app.association.organisation.domain import REGULAR_SEATS
from app.association.organisation.domain.offices import Office, covers, list_holders
from app.association.organisation.domain.seats import SeatFacts

SENTENCES = {
    "elections.changed": "Paragrafen eller valet har ändrats sedan du öppnade sidan. Läs raden under Efter mötet igen.",
    "elections.being_corrected": "En rättelse av paragrafen väntar på underskrifter. Uppdragen ändras när den är klar.",
}


@dataclass(frozen=True, slots=True)
class Election:
    paragraph_id: int
    key: str  # of the wording, and of the election among those that it holds
    meeting_id: int
    day: date  # the meeting's address
    held_on: date
    clause: str  # as corrected
    office: Office
    person_id: int | None  # None: the words name no ledamot
    name: str
    first_day: date
    last_day: date | None
    is_certain: bool  # written from stored facts, and not read from words
    is_being_corrected: bool
    is_entered: bool | None  # False: declined; None: unanswered
    follows_entered_wording: bool  # a rättelse has replaced words that were entered

    @property
    def slug(self) -> str:
        return f"{self.paragraph_id}-{self.key}"

    @property
    def title(self) -> str:
        return f"Val av {self.name} till {self.office.word}" if self.name else f"Val av {self.office.word}"


def is_in_register(election: Election, seats: Sequence[SeatFacts]) -> bool:
    """Tell whether the seats already say what the election does, as after a re-election for the same time."""
    held = [seat for seat in seats if seat.person_id == election.person_id and seat.role is election.office.role]
    days = [election.first_day]
    if election.last_day:
        own = [seat for seat in seats if seat.person_id == election.person_id and seat.role in REGULAR_SEATS]
        days += [election.last_day] if any(covers(seat, election.last_day) for seat in own) else []
    return not election.follows_entered_wording and all(any(covers(seat, day) for seat in held) for day in days)


def is_current(
    election: Election, elections: Sequence[Election], seats: Sequence[SeatFacts], *, today: date, term_end: date
) -> bool:
    """Tell whether an election still says who holds the office. ``term_end`` is that of its first day."""
    if min(election.last_day or date.max, term_end) < today:
        return False
    own = [seat for seat in seats if seat.person_id == election.person_id and seat.role in REGULAR_SEATS]
    if own and all(seat.valid_to and seat.valid_to < today for seat in own):
        return False
    if any(_supersedes(later, election, today) for later in elections):
        return False
    has_later_holder = any(seat.valid_from > election.first_day for seat in list_holders(seats, election.office, today))
    return election.is_certain or election.follows_entered_wording or not has_later_holder


def _supersedes(later: Election, election: Election, today: date) -> bool:
    if later.held_on <= election.held_on or later.first_day > today or later.is_entered is False:
        return False
    is_same_person = later.person_id is not None and later.person_id == election.person_id
    return is_same_person or (
        later.office is election.office and (later.office is Office.CHAIR or not election.is_certain)
    )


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
