"""Find the new members of a body who have no way to log in before their first meeting."""

from datetime import date
from typing import NamedTuple

from sqlalchemy import exists, func, select
from sqlalchemy.orm import Session, aliased

from app.association.accounts.models import Person, User
from app.association.accounts.queries import HAS_INVITATION
from app.association.organisation.models import Seat
from app.kernel.database import db
from app.kernel.database.prepared_statements import Statement, prepared
from app.meetings.agenda.domain.meeting.states import AGENDA_OPEN
from app.meetings.agenda.models import Meeting


class Newcomer(NamedTuple):
    person_id: int
    name: str
    first_meeting_on: date


def list_uninvited(session: Session, today: date) -> list[Newcomer]:
    """List those who lack both a login and an invitation. In a body where nobody logs in, nobody needs them."""
    return db.fetch_all(session, Newcomer, _select_uninvited(today=today))


@prepared
def _select_uninvited(*, today: date) -> Statement:
    other, held = aliased(Seat), aliased(Meeting)
    is_settled = exists().where(
        User.person_id == Person.id, User.is_activated | User.closed_at.is_not(None) | HAS_INVITATION
    )
    has_colleague_login = exists().where(
        other.body_id == Seat.body_id, User.person_id == other.person_id, User.is_activated
    )
    has_met = exists().where(
        other.person_id == Person.id,
        held.body_id == other.body_id,
        held.held_on >= other.valid_from,
        held.held_on < today,
    )
    return (
        select(
            Person.id.label("person_id"), Person.name.label("name"), func.min(Meeting.held_on).label("first_meeting_on")
        )
        .join(Seat, Seat.person_id == Person.id)
        .join(Meeting, Meeting.body_id == Seat.body_id)
        .where(Meeting.state.in_(sorted(AGENDA_OPEN)), Meeting.held_on >= today)
        .where(Meeting.held_on.between(Seat.valid_from, func.coalesce(Seat.valid_to, Meeting.held_on)))
        .where(Person.email != "", ~is_settled, ~has_met, has_colleague_login)
        .group_by(Person.id)
    )
