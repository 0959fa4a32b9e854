"""Queries for reminders: open completions, closing drafts and unsigned agreements."""

from collections.abc import Sequence
from datetime import date, timedelta

from sqlalchemy import func, or_, select
from sqlalchemy.orm import Session, contains_eager, joinedload, selectinload

from app.funding.agreements.domain.states import AgreementEvent, AgreementState
from app.funding.agreements.models import Agreement
from app.funding.applications.domain.access import WriterPart
from app.funding.applications.domain.states import PENDING, ApplicationState, CompletionState
from app.funding.applications.models import Application, Call, Collaborator, CompletionRequest
from app.funding.applications.queries import HAS_LEFT, WORKS_ON
from app.kernel.core import clock
from app.kernel.database.audit_log import StateChange

_TIME_TO_SIGN = timedelta(days=14)


def list_open_completion_requests(session: Session) -> Sequence[CompletionRequest]:
    """Return the open requests for completion of applications that can still be completed."""
    return session.scalars(
        select(CompletionRequest)
        .join(CompletionRequest.application)
        .where(CompletionRequest.state == CompletionState.OPEN, Application.state.in_(PENDING))
        .options(joinedload(CompletionRequest.application), selectinload(CompletionRequest.points))
        .order_by(CompletionRequest.due_on, CompletionRequest.id)
    ).all()


def list_closing_drafts(session: Session, today: date) -> Sequence[tuple[Application, date]]:
    """List applicants' own drafts whose deadline has not passed, with that deadline."""
    drafts = session.scalars(
        select(Application)
        .outerjoin(Application.call)
        .options(contains_eager(Application.call))
        .where(
            Application.state == ApplicationState.DRAFT,
            Application.on_paper.is_(False),
            or_(Application.reopened_until >= today, Call.closes_on >= today),
        )
        .order_by(Application.id)
    )
    return [(draft, draft.last_day) for draft in drafts if draft.last_day and not draft.is_called_off]


def list_unsigned_agreements(session: Session, submitter_id: int | None = None) -> list[tuple[Agreement, date, date]]:
    """List the agreements that wait for the owner's signature, with the day they were sent and the day they are due.

    With ``submitter_id``, only those whose application that person may submit.
    """
    offered = (
        select(StateChange.subject_id, func.max(StateChange.at).label("at"))
        .where(StateChange.subject_type == Agreement.__tablename__, StateChange.event == AgreementEvent.OFFER)
        .group_by(StateChange.subject_id)
        .subquery()
    )
    query = (
        select(Agreement, offered.c.at)
        .join(offered, offered.c.subject_id == Agreement.id)
        .where(Agreement.state == AgreementState.OFFERED, Agreement.signed_file_version_id.is_(None))
        .options(joinedload(Agreement.application))
        .order_by(Agreement.id)
    )
    if submitter_id is not None:
        is_submitter = (Collaborator.person_id == submitter_id, Collaborator.part == WriterPart.SUBMIT, ~HAS_LEFT)
        query = query.where(Agreement.application_id.in_(select(Application.id).where(WORKS_ON, *is_submitter)))
    sent = [(agreement, clock.local_date(offered_at)) for agreement, offered_at in session.execute(query)]
    return [(agreement, sent_on, sent_on + _TIME_TO_SIGN) for agreement, sent_on in sent]
