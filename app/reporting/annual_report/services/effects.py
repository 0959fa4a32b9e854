"""What a ruling does to one of the year's documents (rule DEC)."""

from datetime import date

from sqlalchemy.orm import Session

from app.association.organisation.queries.settings import get_charter
from app.association.register.domain.matters import DecisionRecorded
from app.association.reminders.services import queue_reminder_email
from app.finance.budget.services import effects as budget_effects
from app.finance.statements.domain.tables import PaperKind
from app.kernel.core.actor import Actor
from app.reporting.annual_report import notifications, queries
from app.reporting.annual_report.domain import clauses
from app.reporting.annual_report.domain.states import DocumentEvent
from app.reporting.annual_report.models import YearDocument
from app.reporting.annual_report.services import signatures, transition
from app.reporting.annual_report.services.adoption import return_to_draft


def refer_back(session: Session, actor: Actor | None, document: YearDocument, decision: DecisionRecorded) -> None:
    """Turn a proposal that the board did not adopt back into a draft."""
    decision_text = clauses.format_decision_reference(decision.paragraph_label, decision.meeting_on)
    reason = f"Styrelsen beslutade i {decision_text} att {' och att '.join(decision.clauses)}".rstrip(".") + "."
    message = f"låste upp dokumentet, som inte fastställdes i {decision_text}"
    return_to_draft(session, actor, document, message, sent_back=reason if decision.clauses else "")


def adopt_document(session: Session, actor: Actor | None, document: YearDocument, decision: DecisionRecorded) -> None:
    """Adopt a document and any held budget; then request signatures, or finalize."""
    day = decision.meeting_on
    decision_text = clauses.format_decision_reference(decision.paragraph_label, day)
    document.adopted_on = date(day.year, day.month, day.day)
    message = f"registrerade att styrelsen fastställde dokumentet i {decision_text}"
    transition(session, actor, document, DocumentEvent.ADOPT, message)
    if document.budget_id is not None:
        budget_effects.adopt_with_plan(session, actor=actor, budget_id=document.budget_id, decision=decision)
    if document.kind is not PaperKind.ANNUAL:
        signatures.make_final(session, actor, document)
    elif not get_charter(session).signs_on_paper:
        signers = queries.list_awaited_signers(session, document)
        queue_reminder_email(session, notifications.build_signature_request(session, document, signers), document)
