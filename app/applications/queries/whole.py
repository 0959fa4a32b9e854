"""Everything that the page of one application shows, and what waits for whom."""

from collections.abc import Sequence
from dataclasses import dataclass
from datetime import date, datetime
from typing import Any

from sqlalchemy import Select, and_, func, or_, select
from sqlalchemy.orm import Session

from app.applications import domain, models
from app.applications.models import Agreement, Application, Collaborator, CompletionRequest
from app.applications.queries import deciding
from app.kernel import clock, db, history
from app.kernel.history import AuditEntry

EVENTS = 100


@dataclass(frozen=True, slots=True)
class Handled:
    """How far the office and the board have come: the facts of steps and next step.

    ``taken`` has the latest day of each event of the application.
    """

    taken: dict[domain.ApplicationEvent, date]
    proposal_made: bool = False
    board_on: date | None = None
    decision_stated: bool = False
    letter_sent: bool = False
    agreement: domain.AgreementState | None = None
    agreed_on: date | None = None


def taken(session: Session, application: Application) -> dict[domain.ApplicationEvent, date]:
    """Return the day of each event, the latest when it came twice."""
    return {
        domain.ApplicationEvent(one.event): clock.day_of(one.at)
        for one in history.changes(session, application)
    }


def agreement_of(
    session: Session, application_id: int
) -> tuple[domain.AgreementState | None, date | None]:
    """Return the state of the living agreement and the day it was signed, if any."""
    row = session.execute(
        select(Agreement.state, Agreement.signed_on).where(
            Agreement.application_id == application_id,
            Agreement.state != domain.AgreementState.GIVEN_UP,
        )
    ).first()
    return (row.state, row.signed_on) if row else (None, None)


def handled(session: Session, application: Application) -> Handled:
    """Return how far the handling has come."""
    rulings = deciding.rulings(session, application.id)
    latest = [one for one in rulings if one.round == rulings[0].round]
    # What was referred back or tabled is decided; the next proposal begins a round of its own.
    settled = any(one.record_id is not None for one in latest)
    stages = () if settled else [one.stage for one in latest]
    on_agenda = application.state is domain.ApplicationState.ON_AGENDA
    agreement, agreed_on = agreement_of(session, application.id)
    days = taken(session, application)
    if application.submitted_at is not None:
        days[domain.ApplicationEvent.SUBMIT] = clock.day_of(application.submitted_at)
    if application.decided_on is not None:
        days[domain.ApplicationEvent.DECIDE] = application.decided_on
    return Handled(
        taken=days,
        proposal_made=domain.Stage.PROPOSAL in stages,
        board_on=deciding.board_day(session, application.id) if on_agenda else None,
        decision_stated=domain.Stage.DECISION in stages,
        letter_sent=settled and deciding.sent_letter(session, application.id) is not None,
        agreement=agreement,
        agreed_on=agreed_on,
    )


def events(session: Session, application_id: int, only: Sequence[str] = ()) -> Sequence[AuditEntry]:
    """Return what was done with an application and what belongs to it, the newest first.

    What its writers do among themselves is left out, unless it is among the actions of ``only``.
    """
    own: dict[str, Any] = {
        kind.__tablename__: select(kind.id).filter_by(application_id=application_id)
        for kind in (CompletionRequest, models.Preparation, Agreement)
    }
    about = (
        and_(AuditEntry.subject_type == table, AuditEntry.subject_id.in_(ids))
        for table, ids in {Application.__tablename__: [application_id], **own}.items()
    )
    shown = AuditEntry.action.in_(only) if only else AuditEntry.action.not_in(domain.WRITERS_ACTS)
    asked = select(AuditEntry).where(shown, or_(*about)).order_by(AuditEntry.id.desc())
    return session.scalars(asked.limit(EVENTS)).all()


@dataclass(frozen=True, slots=True)
class WaitingRow:
    """An application that waits for the office or for its applicant.

    ``number`` is the request for completion that is open, or answered and not read; None for one
    that waits for the office's next step in its ``state``.
    """

    application_id: int
    name: str
    state: domain.ApplicationState
    submitted_at: datetime
    number: int | None
    due_on: date | None
    answered_at: datetime | None
    answer_number: int | None


_WITH_THE_OFFICE = (
    domain.ApplicationState.SUBMITTED,
    domain.ApplicationState.REGISTERED,
    domain.ApplicationState.READY_FOR_BOARD,
)


def _rows() -> Select[*tuple[Any, ...]]:
    unread = and_(
        CompletionRequest.state == domain.CompletionState.ANSWERED,
        CompletionRequest.read_at.is_(None),
    )
    waits = or_(CompletionRequest.state == domain.CompletionState.OPEN, unread)
    return (
        select(
            Application.id.label("application_id"),
            Application.name,
            Application.state,
            func.coalesce(Application.submitted_at, Application.created_at).label("submitted_at"),
            CompletionRequest.number,
            CompletionRequest.due_on,
            CompletionRequest.answered_at,
            CompletionRequest.answer_number,
        )
        .outerjoin(
            CompletionRequest, and_(CompletionRequest.application_id == Application.id, waits)
        )
        .where(
            or_(
                Application.state.in_(_WITH_THE_OFFICE),
                and_(Application.state == domain.ApplicationState.DRAFT, Application.on_paper),
                and_(
                    Application.state.in_(sorted(domain.PENDING)), CompletionRequest.id.is_not(None)
                ),
            ),
        )
        .order_by(Application.submitted_at, Application.id, CompletionRequest.number)
    )


def waiting(session: Session) -> list[WaitingRow]:
    """Return what waits for the office, or to be completed, the oldest first."""
    return db.read(session, WaitingRow, _rows())


def waiting_of(session: Session, person_id: int) -> list[WaitingRow]:
    """Return the open requests for completion of the applications that a person writes."""
    own = _rows().join(Collaborator, Collaborator.application_id == Application.id)
    asked = own.where(
        Collaborator.person_id == person_id, CompletionRequest.state == domain.CompletionState.OPEN
    )
    return db.read(session, WaitingRow, asked)
