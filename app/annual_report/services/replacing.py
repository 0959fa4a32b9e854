"""A corrected document takes the place of an adopted one, which stays as it was."""

from sqlalchemy.orm import Session

from app.annual_report import notifications, queries
from app.annual_report.domain import Kind, life
from app.annual_report.models import YearDocument, YearSection
from app.annual_report.services.recording import note
from app.kernel import clock
from app.kernel.actor import Actor
from app.kernel.errors import DomainError
from app.planning.domain import DutyKind
from app.planning.services import unmark_duty
from app.reminders.services import queue_letter


def begin_correction(
    session: Session, *, actor: Actor, document_id: int, reason: str
) -> YearDocument:
    """Set an adopted document aside, and begin a draft with its text for a new decision.

    Raises:
        DomainError: ``year_document.not_adopted``, ``.answered``; on ``reason``.
    """
    old = queries.document(session, document_id, locked=True)
    if old.adopted_on is None:
        raise DomainError("year_document.not_adopted")
    if old.discharges:
        raise DomainError("year_document.answered")
    if not reason.strip():
        raise DomainError("year_document.no_cause", field="reason")
    old.replaced_on, old.published_on = clock.today(), None
    note(session, actor, old, "replaced", f"började rätta dokumentet: {reason.strip()}")
    session.flush()
    made = YearDocument(
        kind=old.kind,
        year=old.year,
        until=old.until,
        annexes=list(old.annexes),
        explanations=dict(old.explanations),
        clauses=[],
        replaces=life.decided_in(old.paragraph_label, old.adopted_on),
        sections=[
            YearSection(
                position=at, key=one.key, heading=one.heading, level=one.level, text=one.text
            )
            for at, one in enumerate(old.sections)
        ],
    )
    session.add(made)
    sentence = f"började på en rättad version av den från {made.replaces}: {reason.strip()}"
    note(session, actor, made, "begun", sentence, reason=reason.strip())
    queue_letter(session, notifications.withdrawn(old, queries.withdrawn(session, made)), old)
    if old.kind is Kind.ANNUAL and old.signed_on:
        unmark_duty(session, actor=actor, year=old.year + 1, kind=DutyKind.ANNUAL_REPORT)
    return made
