"""Enters a signed election of chair or vice chair in the register of seats, or records that the staff declined to."""

from datetime import date

from sqlalchemy.orm import Session

from app.association.organisation.domain.offices import Office
from app.association.organisation.services.offices import give_office
from app.decisions.elections import queries
from app.decisions.elections.domain import Election
from app.decisions.elections.models import ElectionAnswer
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError
from app.kernel.database import audit_log
from app.meetings.agenda import queries as agenda_queries

_record_audit = audit_log.Recorder("election")


def enter_election(
    session: Session,
    *,
    actor: Actor,
    election: Election,
    person_id: int,
    office: Office,
    first_day: date,
    last_day: date | None = None,
    replaces_id: int | None = None,
) -> None:
    """Give the person the office, with the values that the staff have confirmed, and mark the election as entered."""
    current = _reload_unentered(session, election)
    if current.is_being_corrected:  # a pending rättelse may change the election's wording
        raise DomainError("elections.being_corrected")
    give_office(
        session,
        actor=actor,
        person_id=person_id,
        office=office,
        first_day=first_day,
        last_day=last_day,
        replaces_id=replaces_id,
    )
    _save_answer(session, actor, election, is_entered=True)


def decline_election(session: Session, *, actor: Actor, election: Election) -> None:
    """Leave the seats as they are. The election can still be entered later."""
    _save_answer(session, actor, _reload_unentered(session, election), is_entered=False)


def _reload_unentered(session: Session, election: Election) -> Election:
    """Lock the meeting and read the election again. Refuse if it has been reworded or entered in the meantime."""
    agenda_queries.lock_meeting(session, election.meeting_id)
    current = queries.load_elections(session).find(election.slug)
    if current is None or current.is_entered:
        raise DomainError("elections.changed")
    return current


def _save_answer(session: Session, actor: Actor, election: Election, *, is_entered: bool) -> None:
    session.merge(
        ElectionAnswer(
            paragraph_id=election.paragraph_id, key=election.key, is_entered=is_entered, answered_at=clock.now()
        )
    )
    meeting = agenda_queries.get_meeting(session, election.meeting_id)
    sentence = f"{'ändrade' if is_entered else 'avstod från att ändra'} uppdragen efter ett val"
    _record_audit(
        session, actor, meeting, "entered" if is_entered else "declined", sentence, paragraph_id=election.paragraph_id
    )
    session.flush()
