"""Lists the cases of applications and grants, so that other packages can recognise a § that concerns one of them."""

from sqlalchemy import ColumnElement, select
from sqlalchemy.orm import Session

from app.association.register.domain.funding_cases import FundingCase, list_mentioned_cases, omit_own_grant
from app.association.register.models import Case
from app.decisions.matters.models import SignedRuling
from app.decisions.matters.queries import list_applied, shared_paragraphs
from app.decisions.matters.queries.recusals import map_related_cases
from app.funding.applications.domain.states import GRANTED, UNDECIDED, ApplicationOutcome
from app.funding.applications.models import Application
from app.funding.applications.queries import find_application_for_case
from app.funding.rulings.models import ApplicationDecision, RecordedDecision
from app.funding.rulings.queries import get_clauses
from app.kernel.core import clock
from app.kernel.database import db


def list_funding_cases(session: Session) -> list[FundingCase]:
    """List the cases of all applications and imported grants, the oldest first."""
    return _list_cases(session)


def list_undecided_cases(session: Session) -> list[FundingCase]:
    return _list_cases(session, Application.state.in_(UNDECIDED))


def _list_cases(session: Session, *conditions: ColumnElement[bool]) -> list[FundingCase]:
    statement = (
        select(Application.case_id, Case.number, Application.name, Application.state, Application.outcome)
        .add_columns(Application.submitted_at, Application.decided_on, Application.declined_on, Application.moved_in)
        .add_columns(Application.ends_on)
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
            ends_on=row.ends_on,
            is_granted=row.outcome in GRANTED and row.declined_on is None,
            is_waiting=row.state in UNDECIDED,
            is_imported=row.moved_in,
        )
        for row in session.execute(statement)
    ]


def list_own_clauses(session: Session, decision: ApplicationDecision, paragraph: RecordedDecision) -> list[str]:
    """List the att-satser to quote to the applicant: the whole §, or only the ruling if the § names another grant."""
    clauses = get_clauses(decision, paragraph)
    applied = list_applied(session, paragraph.case_id, paragraph.record_id)
    ruled: list[str] = next((row.content["clauses"] for row in reversed(applied) if row.content), [])
    typed = [clause for clause in clauses if clause not in ruled]
    if not typed:
        return clauses
    cases = list_funding_cases(session)
    own_ids = map_related_cases(session, [paragraph.case_id])[paragraph.case_id]
    own = [clause for clause in typed if not omit_own_grant(list_mentioned_cases(cases, [clause]), cases, own_ids)]
    if own == typed:
        return clauses
    return list(ruled or own)  # 0.1.0 and 0.2.0 stored no ruling


def list_earlier_entries(session: Session, application: Application) -> list[tuple[SignedRuling, Application]]:
    """List the other cases that carry out one of this case's att-satser on the same grant, which has the same name."""
    own = shared_paragraphs.find_shared(session, application.case_id or 0)
    if own is None:
        return []
    links = shared_paragraphs.list_shared(session, SignedRuling.paragraph_id == own.paragraph_id)
    entries = [(link, db.require(find_application_for_case(session, link.case_id))) for link in links]
    return [
        (link, other)
        for link, other in entries
        if other.id < application.id and other.name == application.name
        if other.outcome is not ApplicationOutcome.REJECTED and not other.declined_on
        if set(own.clause_positions or ()) & set(link.clause_positions or ())
    ]
