"""Signed §§ that decide in words alone, and that nobody was asked about."""

from collections.abc import Sequence

from sqlalchemy import exists, select
from sqlalchemy.orm import Session, selectinload

from app.decisions.matters.models import SignedRuling
from app.meetings.agenda.domain import StandingPart
from app.meetings.agenda.models import Meeting
from app.meetings.minutes import queries as minutes
from app.meetings.minutes.domain.decision import compute_decision
from app.meetings.minutes.domain.decision_checks import DECIDES_NOTHING
from app.meetings.minutes.domain.terms import ATTESTED
from app.meetings.minutes.models import Paragraph


def list_caseless(session: Session, body_id: int) -> Sequence[tuple[Paragraph, Meeting]]:
    """List the §§ without a case in a body's attested minutes that were written here."""
    statement = (
        select(Paragraph, Meeting)
        .join(Meeting, Meeting.id == Paragraph.meeting_id)
        .where(Meeting.body_id == body_id, Meeting.state.in_(sorted(ATTESTED)))
        .where(Paragraph.case_id.is_(None), Paragraph.standing == StandingPart.NONE)
        .options(selectinload(Paragraph.clauses))
        .order_by(Paragraph.id)
    )
    return [(paragraph, meeting) for paragraph, meeting in session.execute(statement) if not meeting.is_imported]


def is_unanswered(session: Session, paragraph_id: int) -> bool:
    """Tell whether a § has words of its own, no ruling, and no answer that it decides nothing."""
    facts = minutes.load_minutes(session, minutes.get_paragraph(session, paragraph_id).meeting_id)
    paragraph = facts.by_id(paragraph_id)
    answer = paragraph.draft.confirmation
    if paragraph.ruling or (answer and (answer.upholds or DECIDES_NOTHING in answer.statement)):
        return False
    return compute_decision(facts, paragraph).has_own_words


def has_applied_ruling(session: Session, record_id: int) -> bool:
    is_applied = exists().where(SignedRuling.record_id == record_id, SignedRuling.applied_at.is_not(None))
    return session.scalar(select(is_applied)) is True
