"""Queries for reminders: open completions, closing drafts and unsigned agreements."""

from collections.abc import Sequence
from datetime import date, datetime

from sqlalchemy import func, or_, select
from sqlalchemy.orm import Session, contains_eager, joinedload, selectinload

from app.funding.agreements.domain import AgreementEvent, AgreementState
from app.funding.agreements.models import Agreement
from app.funding.applications import domain
from app.funding.applications.models import Application, Call, CompletionRequest
from app.kernel.database.audit_log import StateChange


def list_open_completion_requests(session: Session) -> Sequence[CompletionRequest]:
    """Return the open requests for completion of applications that can still be completed."""
    return session.scalars(
        select(CompletionRequest)
        .join(CompletionRequest.application)
        .where(CompletionRequest.state == domain.CompletionState.OPEN, Application.state.in_(domain.PENDING))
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
            Application.state == domain.ApplicationState.DRAFT,
            Application.on_paper.is_(False),
            or_(Application.reopened_until >= today, Call.closes_on >= today),
        )
        .order_by(Application.id)
    )
    return [(draft, draft.last_day) for draft in drafts if draft.last_day and not draft.is_called_off]


def list_unsigned_agreements(session: Session) -> Sequence[tuple[Agreement, datetime]]:
    """Return the agreements that wait for the owner's signature, and when they were sent."""
    offered = (
        select(StateChange.subject_id, func.max(StateChange.at).label("at"))
        .where(StateChange.subject_type == Agreement.__tablename__, StateChange.event == AgreementEvent.OFFER)
        .group_by(StateChange.subject_id)
        .subquery()
    )
    rows = session.execute(
        select(Agreement, offered.c.at)
        .join(offered, offered.c.subject_id == Agreement.id)
        .where(Agreement.state == AgreementState.OFFERED, Agreement.signed_file_version_id.is_(None))
        .options(joinedload(Agreement.application))
        .order_by(Agreement.id)
    )
    return [(agreement, offered_at) for agreement, offered_at in rows]
