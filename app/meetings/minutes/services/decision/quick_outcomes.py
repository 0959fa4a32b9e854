"""Finishing a § with one click, and undoing that."""

from collections.abc import Container, Iterable
from typing import TYPE_CHECKING

from sqlalchemy.orm import Session

from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError
from app.kernel.database import audit_log
from app.meetings.minutes import queries
from app.meetings.minutes.domain.decision import quick_outcomes
from app.meetings.minutes.domain.decision.quick_outcomes import Shortcut
from app.meetings.minutes.domain.facts import MinutesFacts
from app.meetings.minutes.domain.terms import Outcome
from app.meetings.minutes.services.access import record_audit, require_writable
from app.meetings.minutes.services.decision import outcomes
from app.meetings.minutes.services.decision.decision_clauses import lock_decision_for_edit, lock_paragraphs
from app.meetings.minutes.services.signatures.officers import set_duties

if TYPE_CHECKING:
    from app.meetings.agenda.models import Meeting
    from app.meetings.minutes.models import Paragraph


def apply_shortcut(session: Session, *, actor: Actor, meeting: Meeting, paragraph_id: int, shortcut: Shortcut) -> None:
    """Apply a one-click outcome, if the § is unchanged since the button was shown.

    Raises:
        DomainError: ``minutes.shortcut_outdated``; ``minutes.not_open``.
    """
    row, facts, paragraph = lock_decision_for_edit(session, meeting, paragraph_id)
    if quick_outcomes.find_shortcut(facts, paragraph) is not shortcut:
        raise DomainError("minutes.shortcut_outdated", label=paragraph.label)
    _finish(session, actor, row, facts, shortcut)


def apply_shortcuts(session: Session, *, actor: Actor, meeting: Meeting, paragraph_ids: Container[int]) -> list[int]:
    """Apply one-click outcomes to the given §§ that still have one; return their ids.

    The minutes are loaded once, since such an outcome changes nothing in any other §.
    """
    require_writable(session, meeting)
    rows = {row.id: row for row in lock_paragraphs(session, meeting)}
    facts = queries.load_minutes(session, meeting.id)
    finished_ids = []
    with audit_log.batch(session):
        for paragraph in facts.paragraphs:
            if paragraph.id in paragraph_ids and (shortcut := quick_outcomes.find_shortcut(facts, paragraph)):
                _finish(session, actor, rows[paragraph.id], facts, shortcut)
                finished_ids.append(paragraph.id)
    return finished_ids


def _finish(session: Session, actor: Actor, row: Paragraph, facts: MinutesFacts, shortcut: Shortcut) -> None:
    if shortcut is Shortcut.AS_PROPOSED:
        outcomes.conclude_as_written(session, actor, row, facts, Outcome.DECIDED)
    elif shortcut is Shortcut.NOTED:
        outcomes.conclude_as_written(session, actor, row, facts, Outcome.NOTED)
    else:
        if sentence := quick_outcomes.SENTENCES_BY_SHORTCUT.get(shortcut):
            row.background = sentence
        row.from_proposal = False
        record_audit(session, actor, row, "saved", f"skrev i paragrafen ”{row.heading}”")


def undo_shortcuts(session: Session, *, actor: Actor, meeting: Meeting, paragraph_ids: Iterable[int]) -> None:
    """Undo the one-click outcomes of some §§; one that has been edited since is left alone."""
    require_writable(session, meeting)
    facts = queries.load_minutes(session, meeting.id)
    for paragraph in filter(None, map(facts.paragraph, paragraph_ids)):
        if quick_outcomes.can_undo_shortcut(paragraph):
            outcomes.undo_finding(session, actor=actor, meeting=meeting, paragraph_id=paragraph.id)
            queries.get_paragraph(session, paragraph.id).from_proposal = True


def choose_attesters(session: Session, *, actor: Actor, meeting: Meeting, attester_ids: Iterable[int]) -> None:
    """Set the attesters, and update the § where they are elected.

    Raises:
        DomainError: as :func:`set_duties`.
    """
    require_writable(session, meeting)
    facts = queries.load_minutes(session, meeting.id)
    set_duties(
        session,
        actor=actor,
        meeting=meeting,
        chair_id=facts.chair.id if facts.chair else None,
        secretary_id=facts.secretary.id if facts.secretary else None,
        attester_ids=attester_ids,
        attestation_place=facts.attestation_place,
        attestation_on=facts.attestation_on,
        attestation_time=facts.attestation_time,
    )
