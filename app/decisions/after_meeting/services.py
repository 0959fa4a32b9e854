"""Collecting the rows from the packages that own them, and carrying out the ticked ones."""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from typing import TYPE_CHECKING, Any

from sqlalchemy.orm import Session

from app.association.organisation.queries import get_hidden_features
from app.decisions.after_meeting import domain
from app.decisions.after_meeting.domain import Plan, Row
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError
from app.kernel.core.features import filter_shown
from app.kernel.core.hooks import Hook
from app.kernel.database import db
from app.meetings.agenda import queries as agenda_queries

if TYPE_CHECKING:
    from app.meetings.agenda.models import Meeting

rows: Hook[[Session, Meeting, Actor], Iterable[Row]] = Hook()
"""Asked about a meeting of which something is attested. A row is ready only if the actor may carry it out."""

sections: Hook[[Session, Meeting, Actor, Mapping[str, Any]], str] = Hook()
"""Asked for HTML with forms of its own. The last argument has a form that was refused, by its name."""


def list_rows(session: Session, meeting: Meeting, actor: Actor) -> list[Row]:
    subscribers = filter_shown(rows, get_hidden_features(session))
    return domain.sort_rows(row for subscriber in subscribers for row in subscriber(session, meeting, actor))


def carry_out(
    session: Session, *, actor: Actor, meeting_id: int, choices: Iterable[str], answers: Mapping[str, Any]
) -> Plan:
    """Carry out the ticked rows that are still ready and unchanged. If one is refused, none is done.

    The rows are built anew under the meeting's lock, so a second press finds them done.
    """
    session.flush()
    agenda_queries.lock_meeting(session, meeting_id)
    session.expire_all()
    meeting = agenda_queries.get_meeting(session, meeting_id)
    plan = domain.plan_press(list_rows(session, meeting, actor), choices)
    for row in plan.to_run:
        try:
            db.require(row.run)(answers.get(row.field_name))
        except DomainError as error:
            if row.question and error.field == row.question:
                error.field = row.field_name
            raise
        session.flush()
    return plan
