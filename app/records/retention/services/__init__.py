"""Entering a term with the decision behind it, and closing the year's review."""

from sqlalchemy.orm import Session

from app.association.organisation import queries as organisation
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError
from app.kernel.database import audit_log
from app.kernel.text.sensitive_content import personal_number_spans
from app.records.retention import queries
from app.records.retention.domain import terms
from app.records.retention.domain.kinds import DISPOSABLE_KINDS, Disposable
from app.records.retention.domain.terms import Term
from app.records.retention.models import RetentionTerm
from app.records.retention.queries.due import list_due_items

record_audit = audit_log.Recorder("retention")


def _find_row(session: Session, key: Disposable) -> RetentionTerm | None:
    return next((row for row in queries.list_term_rows(session) if row.kind is key), None)


def set_term(session: Session, *, actor: Actor, key: Disposable, term: Term) -> None:
    """Store a decided term (rule O7) and make this year's review due; erase nothing."""
    terms.require_valid_term(key, term, today=clock.today())
    if not term.decision.strip():
        raise DomainError("erasure.reference_missing", field="decision")
    if personal_number_spans(term.decision):
        raise DomainError("erasure.reference_has_number", field="decision")
    row = _find_row(session, key) or RetentionTerm(kind=key)
    row.years, row.decision, row.decided_on = term
    session.add(row)
    association = organisation.get_association(session)
    association.disposal_review_year = clock.today().year
    name = DISPOSABLE_KINDS[key][0].name.lower()
    sentence = f"registrerade gallringsfristen {term.years} år för {name} ({term.citation})"
    record_audit(session, actor, association, "set_term", sentence, kind=key)


def remove_term(session: Session, *, actor: Actor, key: Disposable) -> None:
    """Delete a kind's term and log it; the yearly review stops if no term is left."""
    if row := _find_row(session, key):
        session.delete(row)
        sentence = f"tog bort gallringsfristen för {DISPOSABLE_KINDS[key][0].name.lower()}"
        association = organisation.get_association(session)
        if not queries.list_term_rows(session):
            association.disposal_review_year = None
        record_audit(session, actor, association, "remove_term", sentence, kind=key)


def finish_review(session: Session, *, actor: Actor | None) -> None:
    """End this year's task. What was left undisposed is offered again."""
    year = clock.today().year
    if queries.is_review_due(session, year):
        association = organisation.get_association(session)
        association.disposal_review_year = year + 1
        record_audit(session, actor, association, "review", f"avslutade gallringen för {year}")


def finish_empty_review(session: Session) -> None:
    """End this year's task if nothing is due. The worker does it, since the search is too slow for the overview."""
    if not queries.is_review_due(session, clock.today().year):
        return
    if not any(list_due_items(session, key, term) for key, term in queries.get_terms(session).items()):
        finish_review(session, actor=None)
