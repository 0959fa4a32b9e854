"""The stored findings of the audit of decisions, and the facts that it reads from the log."""

from collections.abc import Sequence
from datetime import date

from sqlalchemy import and_, func, or_, select
from sqlalchemy.orm import Session

from app.decisions.assignments.models import Commission
from app.decisions.matters.domain import FindingKind
from app.decisions.matters.models import DecisionFinding, SignedRuling
from app.kernel.database import db
from app.kernel.database.audit_log import AuditEntry
from app.meetings.agenda.models import Meeting
from app.meetings.minutes.models import Paragraph

IS_OPEN = DecisionFinding.closed_at.is_(None)


def list_open(session: Session, *, locked: bool = False) -> Sequence[DecisionFinding]:
    statement = select(DecisionFinding).where(IS_OPEN).order_by(DecisionFinding.id)
    return session.scalars(statement.with_for_update() if locked else statement).all()


def list_closed(session: Session) -> Sequence[DecisionFinding]:
    newest_first = (DecisionFinding.closed_at.desc(), DecisionFinding.id)
    return session.scalars(select(DecisionFinding).where(~IS_OPEN).order_by(*newest_first)).all()


def list_closed_keys(session: Session) -> set[str]:
    return set(session.scalars(select(DecisionFinding.key).where(~IS_OPEN)))


def list_closed_violations(session: Session, invariants: Sequence[str]) -> set[tuple[str, int | None]]:
    """Return (invariant, § id) for the closed violations of some invariants."""
    is_wanted = and_(DecisionFinding.kind == FindingKind.VIOLATION, DecisionFinding.invariant.in_(invariants))
    rows = session.scalars(select(DecisionFinding).where(~IS_OPEN, is_wanted))
    return {(row.invariant, row.paragraph_id) for row in rows}


def list_related(session: Session, key: str, *, locked: bool = False) -> Sequence[DecisionFinding]:
    """List a finding and the others about the same case and §; raises NotFound."""
    finding = db.or_404(session.scalar(select(DecisionFinding).filter_by(key=key)))
    statement = (
        select(DecisionFinding)
        .filter_by(case_id=finding.case_id, paragraph_id=finding.paragraph_id)
        .order_by(DecisionFinding.id)
    )
    if locked:
        statement = statement.with_for_update().execution_options(populate_existing=True)
    return session.scalars(statement).all()


def list_statements_resting_on(session: Session, finding: DecisionFinding) -> Sequence[SignedRuling]:
    """List the unconfirmed rulings on a § that takes one only while it has an open finding."""
    statement = select(SignedRuling).filter_by(paragraph_id=finding.paragraph_id or 0, case_id=finding.case_id)
    rows = session.scalars(statement).all()
    waiting = [row for row in rows if not row.applied_at]
    paragraph = find_paragraph(session, finding)
    return waiting if len(waiting) < len(rows) and paragraph and paragraph.ruling else []


def find_paragraph(session: Session, finding: DecisionFinding) -> Paragraph | None:
    return session.get(Paragraph, finding.paragraph_id) if finding.paragraph_id else None


def count_rulings_in_listed_cases(session: Session) -> int:
    """Count the rulings applied to cases with open findings; a new one may settle a finding."""
    listed = select(DecisionFinding.case_id).where(IS_OPEN)
    count = select(func.count(SignedRuling.applied_at)).where(SignedRuling.case_id.in_(listed))
    return session.scalar(count) or 0


def list_altered_assignments(session: Session) -> list[tuple[AuditEntry, int]]:
    """List the log entries that 0.2.0 wrote of removed or reworded assignments, with the § id."""
    reworded = and_(AuditEntry.action == "commission.reworded", AuditEntry.subject_type == Commission.__tablename__)
    removed = and_(AuditEntry.action == "commission.not_given", AuditEntry.subject_type == Paragraph.__tablename__)
    paragraph_id = func.coalesce(Commission.paragraph_id, AuditEntry.subject_id)
    rows = session.execute(
        select(AuditEntry, paragraph_id.label("paragraph_id"))
        .outerjoin(Commission, and_(reworded, Commission.id == AuditEntry.subject_id))
        .where(or_(removed, Commission.id.is_not(None)))
        .order_by(AuditEntry.id)
    )
    return [(row.AuditEntry, row.paragraph_id) for row in rows]


def list_reported_at_meetings(session: Session) -> list[tuple[Commission, Paragraph, Meeting]]:
    """Pair each reported assignment with the text-only §§ of the day when it was reported."""
    rows = session.execute(
        select(Commission, Paragraph, Meeting)
        .select_from(Commission)
        .join(Meeting, Meeting.held_on == Commission.reported_on)
        .join(Paragraph, Paragraph.meeting_id == Meeting.id)
        .where(Paragraph.draft.is_(None))
        .order_by(Commission.id, Paragraph.id)
    )
    return [(row.Commission, row.Paragraph, row.Meeting) for row in rows]


def find_meeting_day(session: Session, finding: DecisionFinding) -> date | None:
    """Return the day of the meeting whose own case a finding is about."""
    return session.scalar(select(Meeting.day).where(Meeting.case_id == finding.case_id))
