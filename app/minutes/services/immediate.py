"""A § that is frozen and attested by itself, before the rest of the minutes (rules IMM, NUM)."""

from __future__ import annotations

from typing import TYPE_CHECKING, Any

from sqlalchemy.orm import Session

from app.documents.kinds import OMEDELBAR_JUSTERING
from app.kernel import occasion
from app.kernel.actor import Actor
from app.kernel.errors import DomainError
from app.kernel.history import HasIdentity
from app.meetings import queries as meetings
from app.minutes import queries
from app.minutes.domain.facts import MinutesFacts, ParagraphFacts
from app.minutes.domain.freezing import AttestedMinutes, stops
from app.minutes.domain.immediate import immediate_data, immediate_problems, signers_at
from app.minutes.domain.outcomes import IMMEDIATE_CLAUSE
from app.minutes.models import MinutesVersion, Paragraph
from app.minutes.services import access, attestation, freezing, outcomes

if TYPE_CHECKING:
    from app.meetings.models import Meeting


def immediate_context(session: Session, facts: MinutesFacts, one: ParagraphFacts) -> dict[str, Any]:
    """Return the data of the document of a § attested at once, as it would be frozen now."""
    return immediate_data(facts, one, access.whole_context(session, facts))


def freeze_immediate(
    session: Session,
    *,
    actor: Actor | None,
    meeting: Meeting,
    paragraph_id: int,
    version: str | None = None,
) -> MinutesVersion:
    """Freeze one § by itself as a document for its own signers (rules IMM, ATT).

    ``version`` is the fingerprint of what was read; None trusts the present text. Safe to run
    again: a § that is frozen already is returned as it is.

    Raises:
        DomainError: ``immediate.incomplete`` with every reason, ``immediate.changed``;
            ``minutes.not_open``.
    """
    meetings.lock_meeting(session, meeting.id)
    access.writable(session, meeting)
    paragraph = access.own_paragraph(session, meeting, paragraph_id)
    frozen = queries.current_version(session, meeting.id, paragraph.id)
    if frozen is not None:
        return frozen
    facts = queries.minutes_whole(session, meeting.id)
    one = facts.by_id(paragraph.id)
    context = immediate_context(session, facts, one)
    _check(facts, one, context, version)
    made = freezing.add_version(
        session,
        actor,
        OMEDELBAR_JUSTERING,
        context,
        filename=f"omedelbart-justerad-{occasion.address_of(facts.held_on)}-p{one.number}.docx",
        signed_by=signers_at(facts, one.place),
        meeting_id=meeting.id,
        paragraph_id=one.id,
    )
    sentence = f"låste {one.label} för omedelbar justering, version {made.number}"
    access.note(session, actor, paragraph, "frozen_at_once", sentence, sha256=made.sha256)
    freezing.register_version(
        session, actor, facts.case_id, made, f"Omedelbart justerad {one.label}, låst"
    )
    access.frozen(session, actor, made)
    return made


def _check(
    facts: MinutesFacts, one: ParagraphFacts, context: dict[str, Any], version: str | None
) -> None:
    found = stops(immediate_problems(facts, one))
    if found:
        reasons = [problem.sentence for problem in found]
        raise DomainError("immediate.incomplete", label=one.label, reasons=reasons)
    if version is not None and version != freezing.fingerprint_of(context):
        raise DomainError("immediate.changed")


def unlock_immediate(
    session: Session, *, actor: Actor | None, meeting: HasIdentity, paragraph_id: int, reason: str
) -> MinutesVersion:
    """Void the frozen version of a § with the signatures given, so that it can be written (UNL).

    Raises:
        DomainError: ``unlock.no_reason`` on ``reason``, ``immediate.not_frozen``,
            ``immediate.attested`` when everybody has signed.
    """
    meetings.lock_meeting(session, meeting.id)
    frozen = queries.current_version(session, meeting.id, paragraph_id)
    if frozen is None:
        raise DomainError("immediate.not_frozen")
    one = queries.minutes_whole(session, meeting.id).by_id(paragraph_id)
    if not frozen.waiting:
        raise access.locked(one)
    freezing.void(frozen, reason)
    sentence = f"låste upp {one.label}, som skulle justeras omedelbart: {reason.strip()}"
    access.note(session, actor, session.get_one(Paragraph, one.id), "unlocked_at_once", sentence)
    access.unlocked(session, actor, frozen)
    return frozen


def bring_back_immediate(session: Session, actor: Actor | None, told: AttestedMinutes) -> None:
    """Bring the decision of a § that everybody has signed back to its case at once (rule IMM).

    The whole minutes leave it out when they are attested, so that it comes once.
    """
    version = queries.version(session, told.version_id)
    facts = queries.minutes_whole(session, told.meeting_id)
    paragraph = session.get_one(Paragraph, version.paragraph_id)
    one = facts.by_id(paragraph.id)
    sentence = f"justerade som den sista, och {one.label} är därmed omedelbart justerad"
    access.note(session, actor, paragraph, "attested_at_once", sentence, sha256=version.sha256)
    content = f"Omedelbart justerad {one.label}, justerad"
    freezing.register_version(session, actor, facts.case_id, version, content)
    attestation.record_decision(session, actor, facts, one, version)


def declare_immediate(
    session: Session, *, actor: Actor | None, meeting: Meeting, paragraph_id: int
) -> Paragraph:
    """Declare a § attested at once: it says so, and gets its number now (rules IMM, NUM).

    The §§ before it that lack numbers get theirs too, in the order they stand, so that the numbers
    of the meeting stay in order; those after it go on from there. None of them is moved or removed
    after that.

    Raises:
        DomainError: ``at_once.no_decision``, ``at_once.no_quorum`` (rule F13);
            ``minutes.not_open``.
    """
    meetings.lock_meeting(session, meeting.id)  # of two who number at the same time one waits
    access.writable(session, meeting)
    paragraph = access.open_paragraph(session, meeting, paragraph_id)
    session.refresh(paragraph)
    facts = queries.minutes_whole(session, meeting.id)
    here = facts.by_id(paragraph.id)
    if not here.clauses:
        raise DomainError("at_once.no_decision")
    if not facts.table.quorum(here.place).reached:
        raise DomainError("at_once.no_quorum", body=facts.body_name)
    freezing.give_numbers(session, meeting, upto=paragraph)
    paragraph.at_once = True
    outcomes.add_clause(
        session, actor=actor, meeting=meeting, paragraph_id=paragraph.id, clause=IMMEDIATE_CLAUSE
    )
    sentence = f"angav att paragrafen justeras omedelbart; den fick nummer {paragraph.number}"
    access.note(session, actor, paragraph, "at_once", sentence)
    return paragraph


def revoke_immediate(
    session: Session, *, actor: Actor | None, meeting: Meeting, paragraph_id: int
) -> Paragraph:
    """Let a § be attested with the others after all; a number that was given stays (rule NUM).

    Raises:
        DomainError: ``minutes.not_open``.
    """
    access.writable(session, meeting)
    paragraph = access.open_paragraph(session, meeting, paragraph_id)
    if not paragraph.at_once:
        return paragraph
    paragraph.at_once = False
    outcomes.remove_clause(
        session, actor=actor, meeting=meeting, paragraph_id=paragraph.id, clause=IMMEDIATE_CLAUSE
    )
    sentence = "angav att paragrafen justeras med de andra"
    access.note(session, actor, paragraph, "with_the_others", sentence)
    return paragraph
