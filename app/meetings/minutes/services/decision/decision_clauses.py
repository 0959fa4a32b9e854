"""Storing the decision of a §, and the att-satser that other packages add to it."""

from collections.abc import Sequence
from dataclasses import dataclass, replace
from datetime import date
from typing import TYPE_CHECKING

from sqlalchemy import select
from sqlalchemy.orm import Session, selectinload
from sqlalchemy.orm.attributes import flag_modified

from app.association.register.domain.rulings import ruling_to_json
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError
from app.kernel.database.prepared_statements import Statement, execute, prepared
from app.meetings.agenda import queries as agenda_queries
from app.meetings.minutes import queries
from app.meetings.minutes.domain.decision.decision import compute_decision
from app.meetings.minutes.domain.decision.decision_draft import Draft
from app.meetings.minutes.domain.decision.decision_result import Decision
from app.meetings.minutes.domain.decision.printed_proposal import may_be_reworded
from app.meetings.minutes.domain.decision.standard_clauses import IMMEDIATE_CLAUSE, Ending
from app.meetings.minutes.domain.facts import MinutesFacts, ParagraphFacts
from app.meetings.minutes.domain.terms import ClauseSource, Outcome
from app.meetings.minutes.models import DecisionClause, Paragraph
from app.meetings.minutes.services.access import get_editable_paragraph, record_audit, require_writable

if TYPE_CHECKING:
    from app.meetings.agenda.models import Meeting

_LARGEST_ID = 2**31 - 1


def reload_paragraph_facts(session: Session, row: Paragraph) -> tuple[MinutesFacts, ParagraphFacts]:
    """Flush, then load the minutes and return them with this §'s facts."""
    session.flush()
    facts = queries.load_minutes(session, row.meeting_id)
    return facts, facts.by_id(row.id)


def lock_decision_for_edit(
    session: Session, meeting: Meeting, paragraph_id: int, locked: LockedMinutes | None = None
) -> tuple[Paragraph, MinutesFacts, ParagraphFacts]:
    """Lock an editable § until the commit, and return its row, minutes and facts.

    Pass ``locked`` if it has been locked and read already.

    Raises:
        DomainError: ``minutes.not_open``, ``immediate.frozen``, ``immediate.attested``.
    """
    if locked and locked.row and locked.row.id == paragraph_id and locked.facts.writable:
        row = locked.row if locked.is_alone else get_editable_paragraph(session, meeting, paragraph_id)
        return row, locked.facts, locked.facts.by_id(row.id)
    require_writable(session, meeting)
    row = get_editable_paragraph(session, meeting, paragraph_id)
    session.flush()
    session.refresh(row, with_for_update={"of": Paragraph})
    return row, *reload_paragraph_facts(session, row)


@dataclass(frozen=True, slots=True)
class LockedMinutes:
    """The minutes as read after a § was locked; valid until the transaction ends."""

    facts: MinutesFacts
    row: Paragraph | None  # None when the meeting has no such §
    is_alone: bool = False  # the facts are those of ``queries.load_single_paragraph``


@prepared
def _lock_paragraph(*, paragraph_id: int, meeting_id: int) -> Statement:
    statement = select(Paragraph).filter_by(id=paragraph_id, meeting_id=meeting_id)
    return statement.with_for_update(of=Paragraph).execution_options(populate_existing=True)


def lock_paragraphs(session: Session, meeting: Meeting) -> Sequence[Paragraph]:
    """Lock all §§ of a meeting until the commit, and return them with their att-satser."""
    statement = select(Paragraph).filter_by(meeting_id=meeting.id).options(selectinload(Paragraph.clauses))
    locking = statement.order_by(Paragraph.id).with_for_update(of=Paragraph)
    return session.scalars(locking, execution_options={"populate_existing": True}).all()


def lock_and_read(session: Session, meeting: Meeting, paragraph_id: int, *, alone: bool) -> LockedMinutes:
    """Lock a § and read the minutes, for a form that is built before it is saved.

    The caller has locked the meeting. ``alone`` skips the rest of the minutes, unless the § depends
    on it. Nothing is refused yet, since typed text must be kept even when it cannot be saved.
    """
    row = None
    if 0 < paragraph_id <= _LARGEST_ID:
        # No joins: after waiting for a lock, PostgreSQL re-reads only the locked row.
        lock_statement = _lock_paragraph(paragraph_id=paragraph_id, meeting_id=meeting.id)
        row = execute(session, lock_statement).scalar()
    if alone and row and (facts := queries.load_single_paragraph(session, row)):
        return LockedMinutes(facts, row, is_alone=True)
    return LockedMinutes(queries.load_minutes(session, meeting.id), row)


def store_decision(
    session: Session,
    row: Paragraph,
    draft: Draft | None = None,
    *,
    touches: bool = True,
    facts: MinutesFacts | None = None,
) -> Decision:
    """Compute a §'s decision from a draft, by default the stored one, and store both.

    Unless it ``touches`` the decision, the § still counts as copied from the proposal. Pass
    ``facts`` to avoid reloading the minutes when only this §'s text has changed.
    """
    if facts is None:
        session.flush()
        facts = queries.load_minutes(session, row.meeting_id)
    else:
        facts = queries.with_saved_paragraph(facts, row)
    return write_decision(session, row, facts, draft or facts.by_id(row.id).draft, touches=touches)


def write_decision(
    session: Session, row: Paragraph, facts: MinutesFacts, draft: Draft, *, touches: bool = True
) -> Decision:
    """As :func:`store_decision`, for a § that has not changed since ``facts`` were loaded."""
    stored = facts.by_id(row.id)
    decision = compute_decision(facts, replace(stored, stored_draft=draft))
    if draft.confirmation and draft.confirmation.digest != decision.digest:
        draft = replace(draft, confirmation=None)
    if set(decision.texts).symmetric_difference(stored.clauses) - {IMMEDIATE_CLAUSE}:
        draft = replace(draft, is_reworded=False)  # it was said of other words
    ending = decision.ending
    before = (stored.draft, stored.clauses, stored.ruling, stored.outcome, stored.outcome_reason)
    after = (draft, decision.texts, decision.ruling, ending.outcome, ending.reason)
    if before == after and stored.tabled_until == ending.until:
        session.flush()
        return decision
    row.draft, row.ruling = draft.to_json(), ruling_to_json(decision.ruling)
    row.outcome, row.outcome_reason, row.tabled_until = ending.outcome, ending.reason, ending.until
    if touches and decision.texts != stored.clauses:
        row.from_proposal = False
    flag_modified(row, "draft")  # bump the version, in case somebody has the § open
    write_clauses(row, decision.texts)
    session.flush()
    return decision


def write_clauses(row: Paragraph, texts: Sequence[str]) -> None:
    """Replace a §'s att-satser, reusing their rows so that positions stay unique."""
    clauses = row.clauses
    for clause, text in zip(clauses, texts, strict=False):
        clause.text = text
    for position in range(len(clauses) + 1, len(texts) + 1):
        clauses.append(DecisionClause(position=position, text=texts[position - 1]))
    del clauses[len(texts) :]


def replace_typed_clauses(session: Session, row: Paragraph, texts: Sequence[str]) -> None:
    """Replace the typed att-satser of a standing § with generated ones."""
    facts, paragraph = reload_paragraph_facts(session, row)
    decision = compute_decision(facts, paragraph)
    draft = paragraph.draft.with_typed(
        [(None, text) for text in texts],
        shown_keys=[clause.key or 0 for clause in decision.typed],
        additional=decision.replaces_all,
    )
    store_decision(session, row, draft, touches=False)


def list_typed_clauses(session: Session, row: Paragraph) -> list[str]:
    """Flush, reload the minutes, and return the §'s att-satser that are edited as text."""
    return [clause.text for clause in compute_decision(*reload_paragraph_facts(session, row)).typed]


def add_clause(
    session: Session,
    *,
    actor: Actor | None,
    meeting: Meeting,
    paragraph_id: int,
    clause: str,
    source: ClauseSource = ClauseSource.FREE,
) -> int:
    """Add an att-sats to a decision, and return its key.

    Raises:
        DomainError: as :func:`lock_decision_for_edit`.
    """
    row, facts, paragraph = lock_decision_for_edit(session, meeting, paragraph_id)
    additional = compute_decision(facts, paragraph).replaces_all
    draft = paragraph.draft
    duplicate_key = next((c.key for c in draft.clauses if (c.text, c.source) == (clause, ClauseSource.FREE)), None)
    draft = draft.without_clause(duplicate_key).with_clause(clause, source, additional=additional)
    store_decision(session, row, draft)
    record_audit(session, actor, row, "saved", f"skrev i paragrafen ”{row.heading}”")
    return draft.last_key


def reword_clause(
    session: Session, *, actor: Actor | None, meeting: Meeting, paragraph_id: int, old: str, new: str
) -> None:
    """Give an att-sats of a decision another text, in the same place.

    Raises:
        DomainError: as :func:`lock_decision_for_edit`.
    """
    row, _, paragraph = lock_decision_for_edit(session, meeting, paragraph_id)
    clauses = tuple(replace(clause, text=new) if clause.text == old else clause for clause in paragraph.draft.clauses)
    store_decision(session, row, replace(paragraph.draft, clauses=clauses))
    record_audit(session, actor, row, "saved", f"skrev i paragrafen ”{row.heading}”", replaced=[("Att-sats", old)])


def remove_clause(
    session: Session, *, actor: Actor | None, meeting: Meeting, paragraph_id: int, key: int | None
) -> None:
    """Take an att-sats out of a decision.

    Raises:
        DomainError: as :func:`lock_decision_for_edit`.
    """
    row, _, paragraph = lock_decision_for_edit(session, meeting, paragraph_id)
    removed = [("Att-sats", c.text) for c in paragraph.draft.clauses if c.key == key]
    store_decision(session, row, paragraph.draft.without_clause(key))
    record_audit(session, actor, row, "saved", f"skrev i paragrafen ”{row.heading}”", replaced=removed)


def set_reworded(
    session: Session, *, actor: Actor, meeting: Meeting, paragraph_id: int, digest: str, is_reworded: bool
) -> None:
    """Say whether the decision that was read only rewords the proposal, which is then not printed.

    Raises:
        DomainError: ``decision.changed``.
    """
    row, facts, paragraph = lock_decision_for_edit(session, meeting, paragraph_id)
    if paragraph.draft.is_reworded == is_reworded:
        return
    if is_reworded and (digest != compute_decision(facts, paragraph).digest or not may_be_reworded(facts, paragraph)):
        raise DomainError("decision.changed")
    store_decision(session, row, replace(paragraph.draft, is_reworded=is_reworded))
    answer = "bara är omformulerat" if is_reworded else "ska stå med"
    record_audit(session, actor, row, "confirmed", f"angav att förslaget i ”{row.heading}” {answer}")


def make_ending(session: Session, meeting: Meeting, outcome: Outcome, reason: str, until: date | None) -> Ending:
    """Build an ``Ending`` from form input, dropping what the outcome has no use for."""
    if outcome is Outcome.REFERRED_BACK:
        return Ending(outcome, reason=reason.strip())
    if outcome is not Outcome.TABLED or until is None:
        return Ending(outcome)
    meeting_id = agenda_queries.find_meeting_id_on_day(session, body_id=meeting.body_id, day=until)
    return Ending(outcome, until=until, at_meeting=meeting_id is not None)
