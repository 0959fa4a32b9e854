"""Queries for the audit that finds signed §§ that decide in free text only and so have no effect."""

from collections.abc import Sequence

from sqlalchemy import exists, select
from sqlalchemy.orm import Session, selectinload

from app.decisions.matters.models import SignedRuling
from app.meetings.agenda.models import Meeting
from app.meetings.minutes import queries as minutes
from app.meetings.minutes.domain.decision.decision import compute_decision
from app.meetings.minutes.domain.decision.decision_checks import DECIDES_NOTHING, OPEN_PARTS
from app.meetings.minutes.domain.terms import ATTESTED
from app.meetings.minutes.models import Paragraph


def list_paragraphs(session: Session, body_id: int, meeting_id: int | None) -> Sequence[tuple[Paragraph, Meeting]]:
    """List a body's signed §§, from one meeting or from all. Imported meetings are left out."""
    statement = (
        select(Paragraph, Meeting)
        .join(Meeting, Meeting.id == Paragraph.meeting_id)
        .where(Meeting.body_id == body_id, Meeting.state.in_(sorted(ATTESTED)) | minutes.is_attested_immediately())
        .where(Paragraph.standing.in_(OPEN_PARTS))  # not the opening and the like
        .options(selectinload(Paragraph.clauses))
        .order_by(Paragraph.id)
    )
    if meeting_id is not None:
        statement = statement.where(Meeting.id == meeting_id)
    return [(paragraph, meeting) for paragraph, meeting in session.execute(statement) if not meeting.is_imported]


def list_typed_clauses(session: Session, paragraph: Paragraph) -> list[str]:
    facts = minutes.load_minutes(session, paragraph.meeting_id)
    return compute_decision(facts, facts.by_id(paragraph.id)).own_words


def list_unconfirmed_clauses(session: Session, paragraph_id: int) -> list[str]:
    """List a §'s free-text clauses, unless it has a ruling or the secretary has confirmed that they change nothing."""
    facts = minutes.load_minutes(session, minutes.get_paragraph(session, paragraph_id).meeting_id)
    paragraph = facts.by_id(paragraph_id)
    confirmation = paragraph.draft.confirmation
    # The secretary can confirm either that an earlier decision stands, or that the § does not decide the matter.
    is_confirmed = confirmation and (confirmation.upholds or DECIDES_NOTHING in confirmation.statement)
    if paragraph.ruling or is_confirmed:
        return []
    return compute_decision(facts, paragraph).own_words  # the clauses that were typed as free text


def has_applied_ruling(session: Session, record_id: int) -> bool:
    is_applied = exists().where(SignedRuling.record_id == record_id, SignedRuling.applied_at.is_not(None))
    return session.scalar(select(is_applied)) is True
