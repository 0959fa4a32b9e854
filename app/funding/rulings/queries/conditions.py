"""Read the conditions (villkor) that the board's decisions have put on a grant, each with a citation of its §."""

from collections.abc import Collection
from dataclasses import dataclass

from sqlalchemy import ColumnElement, select
from sqlalchemy.orm import Session

from app.association.register.domain.wording import format_as_subclause
from app.funding.applications.models import Application
from app.funding.rulings.models import ApplicationDecision, RecordedDecision
from app.funding.rulings.queries import CARRYING_RECORD
from app.kernel.database import secrecy
from app.kernel.text.swedish import capfirst, format_day


@dataclass(frozen=True, slots=True)
class DecidedConditions:
    """The conditions of one decision. ``citation`` is "§ 5 den 8 januari 2027"."""

    decision_id: int
    citation: str
    texts: tuple[str, ...]
    is_secret: bool


def list_conditions_in_effect(session: Session, application_ids: Collection[int]) -> list[DecidedConditions]:
    """List the conditions of a grant that are in force after any rättelser and later decisions, oldest first.

    ``application_ids`` are those of its signed agreements. The conditions of a granted change are added from
    the day of its decision, unless the owner declines it.
    """
    is_change = Application.extends_id.in_(application_ids) & Application.declined_on.is_(None)
    is_of_grant = Application.id.in_(application_ids) | is_change
    # A decision has a ``record_id`` while it is in effect: from the signing of its § until it is superseded.
    return _list_conditions(session, is_of_grant & ApplicationDecision.record_id.is_not(None))


def list_conditions_of(session: Session, decision_ids: Collection[int]) -> list[DecidedConditions]:
    """List the conditions of these decisions, also of those that have been replaced."""
    return _list_conditions(session, ApplicationDecision.id.in_(decision_ids)) if decision_ids else []


def _list_conditions(session: Session, where: ColumnElement[bool]) -> list[DecidedConditions]:
    # ``CARRYING_RECORD`` is the record of the decision's §, also for a superseded decision.
    rows = session.execute(
        select(ApplicationDecision, RecordedDecision)
        .join(Application, Application.id == ApplicationDecision.application_id)
        .join(RecordedDecision, RecordedDecision.record_id == CARRYING_RECORD)
        .where(where, ApplicationDecision.conditions != "")
        .order_by(Application.id)
    ).all()
    secrecy_grounds = secrecy.map_grounds(session, Application, [decision.application_id for decision, _ in rows])
    return [
        DecidedConditions(
            decision.id,
            f"{paragraph.paragraph_label} den {format_day(paragraph.meeting_on)}",
            tuple(capfirst(format_as_subclause(text)) for text in decision.conditions.splitlines()),
            is_secret=decision.application_id in secrecy_grounds,
        )
        for decision, paragraph in rows
    ]
