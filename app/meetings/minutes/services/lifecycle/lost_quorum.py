"""Record that the rest of the agenda was not treated because the quorum was lost, or undo that (rule F13)."""

from typing import TYPE_CHECKING

from sqlalchemy.orm import Session

from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError
from app.meetings.minutes import queries
from app.meetings.minutes.domain.decision.outcomes import list_untreatable
from app.meetings.minutes.domain.terms import Outcome
from app.meetings.minutes.services import access
from app.meetings.minutes.services.decision.decision_clauses import lock_decision_for_edit, store_decision

if TYPE_CHECKING:
    from app.meetings.agenda.models import Meeting


def leave_untreated(session: Session, *, actor: Actor | None, meeting: Meeting, from_paragraph_id: int) -> None:
    """Leave a §, and the later ones that lack a quorum, without a decision.

    When the minutes are signed, their matters wait for a later meeting. Each § keeps the draft of its decision, so that
    this can be undone.

    Raises:
        DomainError: ``untreated.has_quorum`` on ``from_paragraph_id``; ``minutes.not_open``.
    """
    access.require_writable(session, meeting)
    facts = queries.load_minutes(session, meeting.id)
    first = facts.paragraph(from_paragraph_id)
    paragraphs = [paragraph for paragraph in list_untreatable(facts) if first and paragraph.place >= first.place]
    if first is None or not paragraphs or facts.table.quorum(first.place).reached:
        raise DomainError("untreated.has_quorum", field="from_paragraph_id")
    for paragraph in paragraphs:
        set_untreated(session, meeting, paragraph.id, is_untreated=True)
    spans = facts.spans(paragraph.place for paragraph in paragraphs)  # the §§' numbers, as ranges
    sentence = f"antecknade att {spans} inte behandlades, eftersom för få var närvarande"
    access.record_audit(session, actor, meeting, "left_untreated", sentence)


def resume_treatment(session: Session, *, actor: Actor | None, meeting: Meeting) -> None:
    """Undo ``leave_untreated``: restore the decision that each such § had before.

    Raises:
        DomainError: ``minutes.not_open``.
    """
    access.require_writable(session, meeting)
    facts = queries.load_minutes(session, meeting.id)
    # A § that is untreated because the meeting never resumed after an adjournment stays untreated.
    paragraphs = [
        paragraph
        for paragraph in facts.paragraphs
        if paragraph.outcome is Outcome.UNTREATED and not facts.is_never_reached(paragraph.place)
    ]
    for paragraph in paragraphs:
        set_untreated(session, meeting, paragraph.id, is_untreated=False)
    if paragraphs:
        spans = facts.spans(paragraph.place for paragraph in paragraphs)
        sentence = f"ångrade anteckningen om att {spans} inte behandlades"
        access.record_audit(session, actor, meeting, "treatment_resumed", sentence)


def set_untreated(session: Session, meeting: Meeting, paragraph_id: int, *, is_untreated: bool) -> None:
    """Set a §'s outcome to untreated, or restore the outcome that it had before."""
    row, _, paragraph = lock_decision_for_edit(session, meeting, paragraph_id)
    draft = paragraph.draft
    draft = draft.as_untreated() if is_untreated else draft.with_outcome(draft.outcome_before)
    store_decision(session, row, draft)
    # ``from_proposal`` says that the decision is still the untouched proposal.
    row.from_proposal = draft.outcome is Outcome.NONE and row.texts == paragraph.proposal
