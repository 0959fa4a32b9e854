"""Lists the cases of applications and grants, so that other packages can recognise a § that concerns one of them."""

from sqlalchemy import ColumnElement, select
from sqlalchemy.orm import Session

from app.association.register.domain.funding_cases import FundingCase
from app.association.register.models import Case
from app.funding.applications.domain import GRANTED, UNDECIDED
from app.funding.applications.models import Application
from app.kernel.core import clock


def list_funding_cases(session: Session) -> list[FundingCase]:
    """List the cases of all applications and imported grants, the oldest first."""
    return _list_cases(session)


def list_undecided_cases(session: Session) -> list[FundingCase]:
    return _list_cases(session, Application.state.in_(UNDECIDED))


def _list_cases(session: Session, *conditions: ColumnElement[bool]) -> list[FundingCase]:
    statement = (
        select(Application.case_id, Case.number, Application.name, Application.state, Application.outcome)
        .add_columns(Application.submitted_at, Application.decided_on, Application.declined_on, Application.moved_in)
        .join(Case, Case.id == Application.case_id)
        .where(Case.struck_at.is_(None), *conditions)  # not voided
        .order_by(Application.id)
    )
    return [
        FundingCase(
            case_id=row.case_id,
            number=row.number,
            name=row.name,
            submitted_on=clock.local_date(row.submitted_at) if row.submitted_at else None,
            decided_on=row.decided_on,
            is_granted=row.outcome in GRANTED and row.declined_on is None,
            is_waiting=row.state in UNDECIDED,
            is_imported=row.moved_in,
        )
        for row in session.execute(statement)
    ]
