"""Invariants I1–I7 of decisions (ADR 52), for the audit, the nightly check and tests. Read-only."""

from collections.abc import Iterator
from dataclasses import dataclass

from sqlalchemy.orm import Session

from app.association.register.domain import DecisionRecorded
from app.association.register.domain.authority import Origin
from app.association.register.domain.rulings import MatterRuling, MatterStage
from app.decisions.assignments import queries as assignments
from app.decisions.matters import queries
from app.decisions.matters.services import lifecycle
from app.decisions.matters.services.matter import Matter, find_matter
from app.meetings.agenda import queries as agenda_queries
from app.meetings.minutes import queries as minutes
from app.meetings.minutes.domain.decision import list_returning
from app.meetings.minutes.domain.decision_checks import decision_problems
from app.meetings.minutes.domain.facts import MinutesFacts, ParagraphFacts
from app.meetings.minutes.domain.terms import ATTESTED, ClauseSource, Severity
from app.meetings.minutes.services import returning


@dataclass(frozen=True, slots=True)
class Violation:
    """A broken invariant, in a Swedish sentence. It names a § if one is to blame."""

    invariant: str
    sentence: str
    case_id: int | None
    paragraph_id: int | None = None


def list_violations(session: Session) -> list[Violation]:
    """List the broken invariants of every matter and of all locked minutes."""
    violations: list[Violation] = []
    for case_id in queries.list_case_ids(session):
        if matter := find_matter(session, case_id):
            violations += check_matter(matter)
    for meeting_id in queries.list_locked_meetings(session):
        violations += check_minutes(session, minutes.load_minutes(session, meeting_id))
    return violations


def check_matter(matter: Matter) -> Iterator[Violation]:
    """Yield a matter's violations: its own, and those of its rulings and agendas."""
    signed = queries.list_signed(matter.session, matter.case_id)
    carrying = next((paragraph for paragraph in signed if matter.find_ruling_in_effect(paragraph.record_id)), None)
    paragraph_id = carrying.paragraph_id if carrying else None
    for invariant, sentence in matter.list_violations():
        yield Violation(invariant, sentence, matter.case_id, paragraph_id)
    if carrying:
        yield from _check_effect(matter, carrying)
    yield from _check_unapplied(matter, signed)
    yield from _check_treatments(matter)


def _check_effect(matter: Matter, signed: DecisionRecorded) -> Iterator[Violation]:
    """Check that the ruling in effect was signed (I1), in the deciding body's latest § (I3)."""
    where = (matter.case_id, signed.paragraph_id)
    rows = queries.list_applied(matter.session, matter.case_id)
    last = next((row for row in reversed(rows) if row.record_id == signed.record_id), None)
    expected = MatterRuling.from_json(last.content) if last else None
    if signed.ruling and (last is None or last.origin is Origin.MINUTES):
        expected = signed.ruling
    if expected and not expected.has_same_effect(matter.find_ruling_in_effect(signed.record_id)):
        yield Violation("I1", "Det beslut som gäller är ett annat än det som justerades.", *where)
    if not matter.is_decided_by(signed.body_id):
        sentence = f"Beslutet grundas på en paragraf från {signed.body_name}, som bara bereder ärendet."
        yield Violation("I3", sentence, *where)
    if lifecycle.has_later_ruling(matter, signed):
        yield Violation("I3", "Ärendet har avgjorts igen i en senare paragraf.", *where)


def _check_unapplied(matter: Matter, signed: list[DecisionRecorded]) -> Iterator[Violation]:
    """Check that the latest signed ruling is applied, or awaits two people (I3)."""
    settling = [paragraph for paragraph in signed if paragraph.ruling and not paragraph.ruling.verdict.postpones]
    rows = queries.list_applied(matter.session, matter.case_id)
    awaiting = matter.find_awaiting()
    handled_ids = {row.record_id for row in rows} | {awaiting.record_id if awaiting else None}
    for paragraph in settling[-1:]:
        if paragraph.record_id not in handled_ids and not matter.find_ruling_in_effect(paragraph.record_id):
            sentence = "Paragrafens beslut är justerat men har inte fått verkan."
            yield Violation("I3", sentence, matter.case_id, paragraph.paragraph_id)


def _check_treatments(matter: Matter) -> Iterator[Violation]:
    """Check that a pending matter is on one deciding agenda, or else is waiting (I6)."""
    if matter.stage not in lifecycle.PENDING or matter.find_awaiting():
        return
    deciding = lifecycle.list_deciding(matter)
    # A § may rule on a later version than it was given. The lock refuses if that stands elsewhere.
    proposed = {
        treatment.meeting.id
        for treatment in deciding
        if treatment.proposed and treatment.proposed.version == matter.version
    }
    if len(proposed) > 1:
        yield Violation("I6", "Ärendet är uppe till beslut på flera sammanträden.", matter.case_id)
    if matter.stage is MatterStage.ON_AGENDA and not deciding:
        sentence = "Ärendet räknas som uppsatt men står inte på någon dagordning."
        yield Violation("I6", sentence, matter.case_id)
    if matter.stage is MatterStage.WAITING and proposed:
        sentence = "Ärendet räknas som väntande men står på en dagordning."
        yield Violation("I6", sentence, matter.case_id)


def check_minutes(session: Session, facts: MinutesFacts) -> Iterator[Violation]:
    """Yield the violations (I4–I7) in locked §§: decisions, assignments and requeueing."""
    commissions = assignments.list_for_meeting(session, facts.meeting_id)
    for paragraph in facts.paragraphs:
        if facts.writable and paragraph.immediate_version is None:
            continue
        where = (paragraph.case_id, paragraph.id)
        rows = [row for row in commissions if row.paragraph_id == paragraph.id]
        for row in rows:
            if row.clause not in paragraph.clauses:
                yield Violation("I7", f"Uppdraget att {row.what} står inte så i beslutet.", *where)
        if paragraph.stored_draft is None:
            continue
        for invariant, sentence in _check_paragraph(facts, paragraph):
            yield Violation(invariant, sentence, *where)
        keys = {clause.key for clause in paragraph.draft.clauses if clause.source is ClauseSource.ASSIGNMENT}
        # Imported without its side effects
        is_imported = queries.is_imported(session, facts.meeting_id)
        if keys - {row.clause_key for row in rows} and not is_imported:
            yield Violation("I7", "Beslutet ger ett uppdrag som inte är registrerat.", *where)
        if not is_imported and not _is_requeued_once(session, facts, paragraph):
            sentence = (
                "Det bordlagda eller återremitterade ärendet saknas bland de väntande "
                "ärendena eller finns där flera gånger."
            )
            yield Violation("I6", sentence, *where)


def _check_paragraph(facts: MinutesFacts, paragraph: ParagraphFacts) -> Iterator[tuple[str, str]]:
    """Check that the decision follows the winner (I4) of questions that could be put (I5)."""
    for problem in decision_problems(facts, paragraph, even_if_locked=True):
        if problem.weight is Severity.ERROR:
            yield "I5" if problem.code == "freeze.question_unknown" else "I4", problem.sentence


def _is_requeued_once(session: Session, facts: MinutesFacts, paragraph: ParagraphFacts) -> bool:
    """Say whether an attested §'s postponed parts are queued as they should be (I6)."""
    immediate_version = paragraph.immediate_version
    if facts.state not in ATTESTED and not (immediate_version and immediate_version.attested_on):
        return True
    parts = list_returning(facts, paragraph)
    queued = [
        agenda_queries.find_matter_by_source(session, returning.name_source(paragraph, number))
        for number in range(1, len(parts) + 1)
    ]
    record_id = minutes.get_paragraph(session, paragraph.id).record_id
    rows = queries.list_applied(session, paragraph.case_id) if paragraph.case_id else ()
    is_postponed = paragraph.ruling is not None and paragraph.ruling.verdict.postpones
    if is_postponed and any(row.record_id == record_id for row in rows):
        return not any(queued)  # the matter waits by itself
    may_be_overtaken = is_postponed and find_matter(session, paragraph.case_id) is not None
    return all(queued) or may_be_overtaken or returning.only_notifies(session, paragraph)
