"""A §'s outcome, as the secretary enters it or the chair finds it."""

from collections.abc import Sequence
from dataclasses import replace
from datetime import date
from typing import TYPE_CHECKING

from sqlalchemy.orm import Session

from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError
from app.kernel.text.swedish import format_day
from app.meetings.minutes.domain.decision import outcomes
from app.meetings.minutes.domain.decision.decision import compute_decision
from app.meetings.minutes.domain.decision.decision_draft import Draft
from app.meetings.minutes.domain.decision.decision_result import Decision
from app.meetings.minutes.domain.decision.standard_clauses import RETURNS, Ending
from app.meetings.minutes.domain.facts import ActKind, MinutesFacts, ParagraphFacts, PropositionFacts
from app.meetings.minutes.domain.room import chair_script
from app.meetings.minutes.domain.terms import Outcome
from app.meetings.minutes.domain.voting import question_results
from app.meetings.minutes.domain.voting.motions import ending_of, overlap
from app.meetings.minutes.models import Motion, Paragraph
from app.meetings.minutes.services.access import get_editable_paragraph, record_audit, require_writable
from app.meetings.minutes.services.decision import decision_clauses
from app.meetings.minutes.services.voting.deliberation import remove_from_paragraph, save_proposition

if TYPE_CHECKING:
    from app.meetings.agenda.models import Meeting


def set_outcome(
    session: Session,
    *,
    actor: Actor | None,
    meeting: Meeting,
    paragraph_id: int,
    outcome: Outcome,
    reason: str = "",
    until: date | None = None,
    part: Sequence[int] = (),
) -> Paragraph:
    """Set the outcome of a §'s matter, and add its standard att-sats.

    ``reason`` is to whom or what for a matter is referred back, ``until`` the day that it is
    tabled until; without a day it is tabled until the next meeting. ``part`` holds the keys of the
    parts that alone are postponed. If a motion to postpone has won, it gets the reason or the day.

    Raises:
        DomainError: ``outcome.no_quorum`` without quorum for what is a decision (rule F13);
            ``outcome.no_reason`` on ``reason``; ``outcome.day_passed`` on ``until``;
            ``outcome.numbered_immediately``; ``decision.set_by_motion``; ``minutes.not_open``.
    """
    row, facts, paragraph = decision_clauses.lock_decision_for_edit(session, meeting, paragraph_id)
    ending = decision_clauses.make_ending(session, meeting, outcome, reason, until)
    _validate_outcome(facts, paragraph, ending)
    draft, postponing = paragraph.draft, compute_decision(facts, paragraph).standing.postponing
    keys = draft.narrow(part)
    matching_motions = [m for m in postponing if (ending_of(m).outcome, m.keys) == (outcome, keys)]
    if matching_motions:
        session.get_one(Motion, matching_motions[0].id).ending = ending.to_json()
        other_postponements = tuple(
            postponement for postponement in draft.postponements if not overlap(postponement.keys, keys)
        )
        draft = replace(draft, postponements=other_postponements)
    elif outcome is not Outcome.NONE and any(not motion.keys for motion in postponing):
        raise DomainError("decision.set_by_motion", field="outcome")
    elif outcome in RETURNS:
        draft = draft.with_postponement(ending, keys)
    else:
        draft = draft.with_outcome(outcome)
    _store_outcome(session, actor, row, decision_clauses.reload_paragraph_facts(session, row)[0], draft, ending)
    return row


def _store_outcome(
    session: Session, actor: Actor | None, row: Paragraph, facts: MinutesFacts, draft: Draft, ending: Ending
) -> None:
    """Store the draft's decision, mark the § as reviewed, and log the outcome."""
    texts = decision_clauses.write_decision(session, row, facts, draft).texts
    row.from_proposal = False
    replaced = [("Att-sats", text) for text in facts.by_id(row.id).clauses if text not in texts]
    outcome_text = outcomes.describe_ending(ending) or outcomes.OUTCOME_WORDS[ending.outcome]
    record_audit(session, actor, row, "outcome", f"angav utfallet: {outcome_text.rstrip('.')}", replaced=replaced)


def _validate_outcome(facts: MinutesFacts, paragraph: ParagraphFacts, ending: Ending) -> None:
    """Refuse an outcome without the quorum, reason or later day that it needs.

    A § that is attested at once cannot be withdrawn.
    """
    has_quorum = facts.table.quorum(paragraph.place).reached
    if ending.outcome not in outcomes.list_allowed_outcomes(has_quorum=has_quorum):
        raise DomainError("outcome.no_quorum", field="outcome", body=facts.body_name)
    if ending.outcome is Outcome.WITHDRAWN and paragraph.at_once:
        raise DomainError("outcome.numbered_immediately", field="outcome")
    if ending.outcome is Outcome.REFERRED_BACK and not ending.reason:
        raise DomainError("outcome.no_reason", field="reason")
    day = facts.day_of(paragraph.place)
    if ending.until is not None and ending.until <= day:
        raise DomainError("outcome.day_passed", field="until", day=format_day(day))


def set_closed_doors(
    session: Session, *, actor: Actor | None, meeting: Meeting, paragraph_id: int, closed: bool
) -> Paragraph:
    """Set whether the matter was dealt with behind closed doors.

    Raises:
        DomainError: ``minutes.not_open``.
    """
    require_writable(session, meeting)
    paragraph = get_editable_paragraph(session, meeting, paragraph_id)
    if paragraph.behind_closed_doors is closed:
        return paragraph
    paragraph.behind_closed_doors = closed
    manner = "inom stängda dörrar" if closed else "inom öppna dörrar"
    record_audit(session, actor, paragraph, "doors", f"angav att ärendet behandlas {manner}")
    return paragraph


def approve_decision(
    session: Session, *, actor: Actor, meeting: Meeting, paragraph_id: int, as_proposed: bool = False
) -> None:
    """Mark a §'s decision as taken as it reads; postponed parts stay postponed.

    Raises:
        DomainError: ``decision.not_as_proposed``; ``outcome.no_quorum``; ``minutes.not_open``.
    """
    row, facts, paragraph = decision_clauses.lock_decision_for_edit(session, meeting, paragraph_id)
    if as_proposed and paragraph.clauses != paragraph.proposal:
        raise DomainError("decision.not_as_proposed")
    conclude_as_written(session, actor, row, facts, Outcome.DECIDED)


def conclude_as_written(session: Session, actor: Actor, row: Paragraph, facts: MinutesFacts, outcome: Outcome) -> None:
    """Give a locked § an outcome that changes nothing else in its draft."""
    paragraph, ending = facts.by_id(row.id), Ending(outcome)
    _validate_outcome(facts, paragraph, ending)
    _store_outcome(session, actor, row, facts, replace(paragraph.draft, outcome=outcome), ending)


def save_finding(
    session: Session, *, actor: Actor, meeting: Meeting, paragraph_id: int, side: str, question_token: str
) -> Decision | None:
    """Save the chair's finding on the question with this token.

    Returns None, and saves nothing, if that is no longer the next question.
    """
    row, facts, paragraph = decision_clauses.lock_decision_for_edit(session, meeting, paragraph_id)
    prompt = chair_script.build_chair_prompt(facts, paragraph.place)
    if prompt is None or prompt.question.token != question_token or side not in dict(prompt.answers):
        return None
    _validate_outcome(facts, paragraph, Ending(Outcome.DECIDED))
    if question_results.is_plain_approval(paragraph, prompt.question):
        conclude_as_written(session, actor, row, facts, Outcome.DECIDED)
    else:
        winner = prompt.option(side)
        finding = PropositionFacts(0, winner=winner, loser=prompt.question.opposite(winner))
        save_proposition(session, actor=actor, meeting=meeting, paragraph_id=paragraph_id, proposition=finding)
        row.from_proposal = False
    return compute_decision(*decision_clauses.reload_paragraph_facts(session, row))


def undo_finding(session: Session, *, actor: Actor, meeting: Meeting, paragraph_id: int) -> None:
    """Undo the chair's last finding; the decision reads as it did before."""
    row, facts, paragraph = decision_clauses.lock_decision_for_edit(session, meeting, paragraph_id)
    if not chair_script.may_undo(paragraph):
        return
    if chair_script.has_stated_outcome(paragraph):
        _store_outcome(session, actor, row, facts, paragraph.draft.with_outcome(Outcome.NONE), Ending())
    else:
        remove_from_paragraph(
            session,
            actor=actor,
            meeting=meeting,
            paragraph_id=paragraph_id,
            part=ActKind.PROPOSITION,
            row_id=paragraph.deliberation.in_turn[-1].id,
        )
    row.from_proposal = bool(paragraph.proposal) and row.texts == paragraph.proposal
