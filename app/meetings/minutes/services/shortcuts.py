"""Finishing a § with one click, and undoing that."""

from collections.abc import Container, Iterable
from typing import TYPE_CHECKING

from sqlalchemy.orm import Session

from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError
from app.meetings.minutes import queries
from app.meetings.minutes.domain import shortcuts
from app.meetings.minutes.domain.shortcuts import Shortcut
from app.meetings.minutes.domain.terms import Outcome
from app.meetings.minutes.services import outcomes
from app.meetings.minutes.services.access import record_audit, require_writable
from app.meetings.minutes.services.decisions import lock_decision_for_edit
from app.meetings.minutes.services.duties import set_duties

if TYPE_CHECKING:
    from app.meetings.agenda.models import Meeting


def apply_shortcut(session: Session, *, actor: Actor, meeting: Meeting, paragraph_id: int, shortcut: Shortcut) -> None:
    """Apply a one-click outcome, if the § is unchanged since the button was shown.

    Raises:
        DomainError: ``minutes.shortcut_outdated``; ``minutes.not_open``.
    """
    row, facts, paragraph = lock_decision_for_edit(session, meeting, paragraph_id)
    if shortcuts.find_shortcut(facts, paragraph) is not shortcut:
        raise DomainError("minutes.shortcut_outdated", label=paragraph.label)
    if shortcut is Shortcut.AS_PROPOSED:
        outcomes.approve_decision(session, actor=actor, meeting=meeting, paragraph_id=paragraph_id)
    elif shortcut is Shortcut.NOTED:
        outcomes.set_outcome(session, actor=actor, meeting=meeting, paragraph_id=paragraph_id, outcome=Outcome.NOTED)
    else:
        if sentence := shortcuts.SENTENCES_BY_SHORTCUT.get(shortcut):
            row.background = sentence
        row.from_proposal = False
        record_audit(session, actor, row, "saved", f"skrev i paragrafen ”{row.heading}”")


def apply_shortcuts(session: Session, *, actor: Actor, meeting: Meeting, paragraph_ids: Container[int]) -> list[int]:
    """Apply one-click outcomes to the given §§ that still have one; return their ids."""
    require_writable(session, meeting)
    facts = queries.load_minutes(session, meeting.id)
    finished_ids = []
    for paragraph in facts.paragraphs:
        shortcut = shortcuts.find_shortcut(facts, paragraph)
        if shortcut and paragraph.id in paragraph_ids:
            apply_shortcut(session, actor=actor, meeting=meeting, paragraph_id=paragraph.id, shortcut=shortcut)
            finished_ids.append(paragraph.id)
    return finished_ids


def undo_shortcuts(session: Session, *, actor: Actor, meeting: Meeting, paragraph_ids: Iterable[int]) -> None:
    """Undo the one-click outcomes of some §§; one that has been edited since is left alone."""
    require_writable(session, meeting)
    facts = queries.load_minutes(session, meeting.id)
    for paragraph in filter(None, map(facts.paragraph, paragraph_ids)):
        if shortcuts.can_undo_shortcut(paragraph):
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
