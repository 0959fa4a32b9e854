"""The applications and questions that wait for the office."""

from collections.abc import Sequence
from dataclasses import dataclass
from datetime import date, datetime
from typing import Any

from sqlalchemy import Select, and_, func, or_, select
from sqlalchemy.orm import Session, joinedload

from app.funding.applications.domain.states import PENDING, ApplicationState, CompletionState
from app.funding.applications.models import Application, Collaborator, CompletionRequest
from app.funding.applications.queries import HAS_LEFT, WORKS_ON
from app.funding.applying.models import Question
from app.kernel.database import db
from app.kernel.database.prepared_statements import Statement, execute, prepared


def list_unanswered_questions(session: Session) -> Sequence[Question]:
    """Return the questions that wait for the office, the oldest first."""
    return execute(session, _select_unanswered()).scalars().all()


@prepared
def _select_unanswered() -> Statement:
    return (
        select(Question)
        .where(Question.answered_at.is_(None))
        .options(joinedload(Question.application))
        .order_by(Question.id)
    )


@dataclass(frozen=True, slots=True)
class WaitingRow:
    """An application that waits for the office or for its applicant.

    ``number`` is the request for completion that is open, or answered and not read; None for one
    that waits for the office's next step in its ``state``.
    """

    application_id: int
    name: str
    state: ApplicationState
    submitted_at: datetime
    number: int | None
    due_on: date | None
    answered_at: datetime | None
    answer_number: int | None


_WITH_THE_OFFICE = (
    ApplicationState.SUBMITTED,
    ApplicationState.REGISTERED,
    ApplicationState.READY_FOR_BOARD,
    ApplicationState.ON_AGENDA,  # if its proposal has changed
)


def _select_waiting_rows() -> Select[*tuple[Any, ...]]:
    """Select waiting applications, with a row per open or unread completion request."""
    unread = and_(CompletionRequest.state == CompletionState.ANSWERED, CompletionRequest.read_at.is_(None))
    waits = or_(CompletionRequest.state == CompletionState.OPEN, unread)
    waits &= Application.state != ApplicationState.ON_AGENDA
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
        .outerjoin(CompletionRequest, and_(CompletionRequest.application_id == Application.id, waits))
        .where(
            or_(
                Application.state.in_(_WITH_THE_OFFICE),
                and_(Application.state == ApplicationState.DRAFT, Application.on_paper),
                and_(Application.state.in_(sorted(PENDING)), CompletionRequest.id.is_not(None)),
            )
        )
        .order_by(Application.submitted_at, Application.id, CompletionRequest.number)
    )


def list_waiting_applications(session: Session) -> list[WaitingRow]:
    """List the applications that wait for the office or a completion, oldest first."""
    return db.fetch_all(session, WaitingRow, _select_waiting())


@prepared
def _select_waiting() -> Statement:
    return _select_waiting_rows()


def list_own_open_completions(session: Session, person_id: int) -> list[WaitingRow]:
    """List the open completion requests of applications that a person collaborates on."""
    joined = _select_waiting_rows().join(Collaborator, WORKS_ON)
    query = joined.where(
        Collaborator.person_id == person_id, ~HAS_LEFT, CompletionRequest.state == CompletionState.OPEN
    )
    return db.fetch_all(session, WaitingRow, query)
