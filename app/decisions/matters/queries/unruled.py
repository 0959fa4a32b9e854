"""Signed §§ that decide in words alone, and that nobody was asked about."""

from collections.abc import Sequence

from sqlalchemy import exists, select
from sqlalchemy.orm import Session, selectinload

from app.decisions.matters.models import SignedRuling
from app.meetings.agenda.models import Meeting
from app.meetings.minutes import queries as minutes
from app.meetings.minutes.domain.decision import compute_decision
from app.meetings.minutes.domain.decision_checks import DECIDES_NOTHING, OPEN_PARTS
from app.meetings.minutes.domain.terms import ATTESTED
from app.meetings.minutes.models import Paragraph


def list_caseless(session: Session, body_id: int, meeting_id: int | None) -> Sequence[tuple[Paragraph, Meeting]]:
    """List a body's signed §§ without a case that were written here, of one meeting or of all."""
    statement = (
        select(Paragraph, Meeting)
        .join(Meeting, Meeting.id == Paragraph.meeting_id)
        .where(Meeting.body_id == body_id, Meeting.state.in_(sorted(ATTESTED)) | minutes.is_attested_immediately())
        .where(Paragraph.case_id.is_(None), Paragraph.standing.in_(OPEN_PARTS))
        .options(selectinload(Paragraph.clauses))
        .order_by(Paragraph.id)
    )
    if meeting_id is not None:
        statement = statement.where(Meeting.id == meeting_id)
    return [(paragraph, meeting) for paragraph, meeting in session.execute(statement) if not meeting.is_imported]


def list_unanswered_words(session: Session, paragraph_id: int) -> list[str]:
    """List a §'s own words, if it has no ruling and no answer that it decides nothing."""
    facts = minutes.load_minutes(session, minutes.get_paragraph(session, paragraph_id).meeting_id)
    paragraph = facts.by_id(paragraph_id)
    answer = paragraph.draft.confirmation
    if paragraph.ruling or (answer and (answer.upholds or DECIDES_NOTHING in answer.statement)):
        return []
    return compute_decision(facts, paragraph).own_words


def has_applied_ruling(session: Session, record_id: int) -> bool:
    is_applied = exists().where(SignedRuling.record_id == record_id, SignedRuling.applied_at.is_not(None))
    return session.scalar(select(is_applied)) is True
