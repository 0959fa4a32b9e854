"""Collecting the rows from the packages that own them, and carrying out the ticked ones."""

from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass
from math import inf
from time import monotonic
from typing import TYPE_CHECKING, Any

from sqlalchemy.orm import Session

from app.association.organisation.queries import get_hidden_features
from app.decisions.after_meeting import domain
from app.decisions.after_meeting.domain import Plan, Press, Row, Wanted
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError
from app.kernel.core.features import filter_shown
from app.kernel.core.hooks import Hook
from app.kernel.database import db, memo
from app.meetings.agenda import queries as agenda_queries

if TYPE_CHECKING:
    from app.meetings.agenda.models import Meeting

rows: Hook[[Session, Meeting, Actor, Wanted], Iterable[Row]] = Hook()
"""Asked about a meeting of which something is attested. A row is ready only if the actor may carry it out."""

sections: Hook[[Session, Meeting, Actor, Mapping[str, Any]], str] = Hook()
"""Asked for HTML with forms of its own. The last argument has a form that was refused, by its name."""

_TURN_SECONDS = 0.25  # after this a turn begins no further row


@dataclass(frozen=True, slots=True)
class Turn:
    """What one transaction of a press did and left. See ``Press.record`` and ``db.give_way``."""

    plan: Plan
    waited_seconds: float


def list_rows(session: Session, meeting: Meeting, actor: Actor, only: Sequence[Row] = ()) -> list[Row]:
    """List the meeting's rows; with ``only``, at least those of them that still exist."""
    subscribers = filter_shown(rows, get_hidden_features(session))
    selection = Wanted(only)
    return domain.sort_rows(row for subscriber in subscribers for row in subscriber(session, meeting, actor, selection))


def lock_meeting(session: Session, meeting_id: int) -> Meeting:
    """Lock a meeting until the commit, and read everything anew."""
    agenda_queries.lock_meeting(session, meeting_id)
    session.expire_all()
    return agenda_queries.get_meeting(session, meeting_id)


def run_press(session: Session, press: Press, answers: Mapping[str, Any]) -> list[Row]:
    """Carry out a whole press whose rows were built under the meeting's lock. If one is refused, none is done."""
    return _run_rows(session, press.pending, answers, seconds=inf)


def take_turn(session: Session, *, actor: Actor, meeting_id: int, press: Press, answers: Mapping[str, Any]) -> Turn:
    """Carry out the next rows of a large press. If one is refused, none of the turn is done.

    The rows are built anew under the meeting's lock, so one that is done, changed or in doubt by now is left.
    """
    asked_at = monotonic()
    meeting = lock_meeting(session, meeting_id)
    waited_seconds = monotonic() - asked_at
    seen = press.pending[: press.turn_size]
    with memo.batch(session):
        plan = domain.plan_turn(list_rows(session, meeting, actor, seen), seen)
        done = _run_rows(session, plan.to_run, answers, seconds=_TURN_SECONDS)
    return Turn(Plan(done, plan.left), waited_seconds)


def _run_rows(session: Session, ready: Sequence[Row], answers: Mapping[str, Any], *, seconds: float) -> list[Row]:
    """Carry out the first row, and more until the time is up; return those that were."""
    deadline = monotonic() + seconds
    done = []
    for row in ready:
        try:
            db.require(row.run)(answers.get(row.field_name))
        except DomainError as error:
            if row.question and error.field == row.question:
                error.field = row.field_name
            raise
        session.flush()
        done.append(row)
        if monotonic() >= deadline:
            break
    return done
