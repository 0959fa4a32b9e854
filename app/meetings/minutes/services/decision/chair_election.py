"""Write an election of chair or vice chair into a §, and store its facts for updating the board's seats later."""

from datetime import date
from typing import TYPE_CHECKING

from sqlalchemy import delete
from sqlalchemy.orm import Session

from app.association.organisation.domain.bodies import BodyKind
from app.association.organisation.domain.offices import Office
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError
from app.meetings.minutes import queries
from app.meetings.minutes.domain.attendance.presence import Attendee
from app.meetings.minutes.domain.decision.chair_election import digest_clause
from app.meetings.minutes.domain.facts import MinutesFacts
from app.meetings.minutes.domain.voting.election_clause import election_clause
from app.meetings.minutes.models import OfficeElection
from app.meetings.minutes.services.decision.decision_clauses import add_clause

if TYPE_CHECKING:
    from app.meetings.agenda.models import Meeting


def list_eligible(meeting: Meeting, facts: MinutesFacts) -> list[Attendee]:
    """List those who can be elected chair or vice chair: the board's ledamöter, present or not (FinsamL 17 §)."""
    return [person for person in facts.attendees if person.seated and meeting.body.kind is BodyKind.BOARD]


def record_office_election(
    session: Session,
    *,
    actor: Actor | None,
    meeting: Meeting,
    paragraph_id: int,
    attendance_id: int,
    office: Office,
    first: date | None = None,
    last: date | None = None,
    term: str = "",
) -> None:
    """Add the election's att-sats. The term of office is from ``first`` to ``last``, or in words in ``term``."""
    eligible = list_eligible(meeting, queries.load_minutes(session, meeting.id))
    person = next((person for person in eligible if person.id == attendance_id), None)
    if person is None:
        raise DomainError("election.not_regular", field="attendance_id")
    clause = election_clause([person.name], office=office.word, first=first, last=last, term=term)
    add_clause(session, actor=actor, meeting=meeting, paragraph_id=paragraph_id, clause=clause)
    # The facts are tied to a hash of the clause, so they stop counting if it is reworded. They replace any earlier
    # ones for the same words.
    digest = digest_clause(clause)
    session.execute(delete(OfficeElection).filter_by(paragraph_id=paragraph_id, clause_digest=digest))
    session.add(
        OfficeElection(
            paragraph_id=paragraph_id,
            attendance_id=person.id,
            office=office,
            first_day=first,
            last_day=last,
            has_worded_term=first is None and bool(term.strip()),
            clause_digest=digest,
        )
    )
    session.flush()
