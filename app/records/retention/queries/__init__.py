"""The decided terms, and the yearly review of them."""

from collections.abc import Sequence

from sqlalchemy import select
from sqlalchemy.orm import Session

from app.association.organisation import queries as organisation
from app.records.retention.domain.terms import Term, Terms
from app.records.retention.models import RetentionTerm


def list_term_rows(session: Session) -> Sequence[RetentionTerm]:
    return session.scalars(select(RetentionTerm).order_by(RetentionTerm.id)).all()


def get_terms(session: Session) -> Terms:
    return {row.kind: Term(row.years, row.decision, row.decided_on) for row in list_term_rows(session)}


def is_review_due(session: Session, year: int) -> bool:
    """Say whether the year's disposal review is due, from the already loaded page head."""
    head = organisation.find_page_head(session)
    review_year = head.disposal_review_year if head else None
    return review_year is not None and review_year <= year
