"""Compare a meeting's roster with the seats of its day, which may have been corrected since the opening (F11). Pure."""

from collections.abc import Sequence
from dataclasses import replace
from typing import NamedTuple

from app.association.organisation.domain.seats import SeatFacts
from app.kernel.core.actor import Role
from app.meetings.minutes.domain.attendance.presence import Attendee
from app.meetings.minutes.domain.decision.chair_election import read_elections
from app.meetings.minutes.domain.facts import MinutesFacts
from app.meetings.minutes.domain.terms import BOARD, CAPACITY_WORDS, SEATED, Capacity

CAPACITIES = {
    Role.CHAIR: Capacity.CHAIR,
    Role.VICE_CHAIR: Capacity.VICE_CHAIR,
    Role.REGULAR: Capacity.REGULAR,
    Role.MEMBER: Capacity.REGULAR,
    Role.SUBSTITUTE: Capacity.SUBSTITUTE,
}


class SeatChange(NamedTuple):
    """A person as the roster has her (None if it does not), and as her seat has her. Without one she is a guest."""

    before: Attendee | None
    after: Attendee

    @property
    def sentence(self) -> str:
        listed = f"står som {_describe(self.before)}" if self.before else "saknas i närvarolistan"
        if self.after.capacity not in BOARD:
            return f"{self.after.name} {listed}, men har inget uppdrag på sammanträdesdagen."
        return f"{self.after.name} {listed}, men är {_describe(self.after)} enligt uppdraget."

    @property
    def log_text(self) -> str:
        before = _describe(self.before) if self.before else "utanför listan"
        return f"{self.after.name} från {before} till {_describe(self.after)}"


def _describe(person: Attendee) -> str:
    role = CAPACITY_WORDS[person.capacity]
    return f"{role} ({person.member_organisation})" if person.member_organisation else role


def list_seat_changes(facts: MinutesFacts, seats: Sequence[SeatFacts]) -> list[SeatChange]:
    """List the people whose role or member organisation differs from ``seats``, which have the highest rank first."""
    listed = {person.person_id: person for person in facts.attendees}
    keeps_offices = _has_signed_election(facts)
    expected: dict[int, Attendee] = {}
    for seat in seats:
        capacity = CAPACITIES[seat.role]
        person = listed.get(seat.person_id) or Attendee(0, seat.person_id, seat.name, capacity)
        if keeps_offices and person.seated and capacity in SEATED:
            capacity = person.capacity
        expected.setdefault(seat.person_id, _seat(person, capacity, seat))
    for person in facts.attendees:
        if person.capacity in BOARD:
            expected.setdefault(person.person_id, _seat(person, Capacity.GUEST, None))
    return [SeatChange(listed.get(key), person) for key, person in expected.items() if person != listed.get(key)]


def _seat(person: Attendee, capacity: Capacity, seat: SeatFacts | None) -> Attendee:
    member_id, member = (seat.member_organisation_id, seat.member_organisation) if seat else (None, None)
    return replace(person, capacity=capacity, member_organisation_id=member_id, member_organisation=member or "")


def _has_signed_election(facts: MinutesFacts) -> bool:
    """Return whether the meeting has elected a chair or vice chair in a § that is attested immediately.

    That can change the seats on the meeting's own day. The roster must still show the capacities at the opening.
    """
    paragraphs = (paragraph for paragraph in facts.paragraphs if paragraph.immediate_version)
    return any(any(read_elections(clause)) for paragraph in paragraphs for clause in paragraph.clauses)


def summarize_service(facts: MinutesFacts) -> list[tuple[int, list[int]]]:
    """Return the number of seats and the ids of those who serve, for each § and each of its separate questions."""
    table = facts.table
    questions = ((place, question) for place in table.every for question in table.questions_at(place))
    return [(table.seats, [person.id for person in table.servers(place, question)]) for place, question in questions]
