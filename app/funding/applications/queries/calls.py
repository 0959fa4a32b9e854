"""The calls that applications are made in."""

from collections.abc import Sequence
from dataclasses import dataclass
from datetime import date, timedelta

from sqlalchemy import func, select
from sqlalchemy.orm import Session

from app.funding.applications.domain.calls import CallChanges, CallState, CallTerms, compare_terms
from app.funding.applications.domain.states import ONGOING, ApplicationState
from app.funding.applications.models import Application, Call, EarlierCall
from app.kernel.database import db


@dataclass(frozen=True, slots=True)
class CallRow:
    """A call with how many applications it has had."""

    call: Call
    state: CallState
    drafts: int
    sent: int


def list_calls(session: Session, today: date) -> list[CallRow]:
    """Return every call, the latest opened first, with the number of applications."""
    is_draft = Application.state == ApplicationState.DRAFT
    rows = session.execute(
        select(Call, func.count(Application.id).filter(is_draft), func.count(Application.id).filter(~is_draft))
        .outerjoin(Application, Application.call_id == Call.id)
        .group_by(Call.id)
        .order_by(Call.opens_on.desc(), Call.id.desc())
    )
    return [CallRow(call, call.state_on(today), drafts, sent) for call, drafts, sent in rows]


def get_call(session: Session, call_id: int) -> Call:
    """Return one call, whatever its state; raises NotFound."""
    return db.or_404(session.get(Call, call_id))


def list_open_calls(session: Session, today: date) -> Sequence[Call]:
    """List the published calls that are open on a date, including those by invitation."""
    published = session.scalars(select(Call).where(Call.published_at.is_not(None)).order_by(Call.opens_on, Call.id))
    return [call for call in published if call.state_on(today) is CallState.OPEN]


def list_recently_closed_calls(session: Session, today: date) -> Sequence[Call]:
    """Return the published calls that closed within two months, the latest first."""
    closed_recently = Call.closes_on.between(today - timedelta(days=61), today - timedelta(days=1))
    query = select(Call).where(Call.published_at.is_not(None), ~Call.is_called_off, closed_recently)
    return session.scalars(query.order_by(Call.closes_on.desc(), Call.id)).all()


def compare_with_call(application: Application, before: CallTerms, today: date) -> CallChanges:
    """Say what is new for an application in its call since these terms."""
    if application.call is None or application.state not in ONGOING:
        return CallChanges()
    return compare_terms(
        before,
        application.call.terms,
        is_draft=application.state is ApplicationState.DRAFT and not application.on_paper,
        reopened_until=application.reopened_until,
        today=today,
    )


def find_call_changes(session: Session, application: Application, today: date) -> CallChanges:
    """Say what has changed in the call since the draft was begun, or since the application was sent."""
    if application.call_id is None:
        return CallChanges()
    first = session.scalar(
        select(EarlierCall).filter_by(application_id=application.id).order_by(EarlierCall.id).limit(1)
    )
    return compare_with_call(application, first.terms, today) if first else CallChanges()
