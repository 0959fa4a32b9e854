"""Decisions from 0.1.0 and 0.2.0 that a person must review once. Read-only.

Those releases stored a § as text and guessed what it meant. Nothing here guesses: a § passes only
if it is exactly what the ruling in effect generates, and nothing else happened at it.
"""

from collections.abc import Iterator, Sequence
from dataclasses import dataclass, replace

from sqlalchemy.orm import Session

from app.association.organisation.queries import settings as settings_queries
from app.association.register.domain.matters import DecisionRecorded
from app.association.register.domain.rulings import MatterRuling
from app.association.register.domain.wording import list_wordings
from app.decisions.assignments import queries as assignments
from app.decisions.matters import queries
from app.decisions.matters.domain import FindingKind
from app.decisions.matters.queries.findings import list_altered_assignments, list_reported_at_meetings
from app.decisions.matters.services.matter import Effect, Matter, list_matters
from app.kernel.text.swedish import format_day
from app.meetings.corrections import queries as corrections
from app.meetings.minutes import queries as minutes
from app.meetings.minutes.domain.decision import standard_clauses
from app.meetings.minutes.domain.decision.standard_clauses import Ending
from app.meetings.minutes.domain.terms import Outcome, format_label

_TAKING_NOTE = frozenset({standard_clauses.NOTED_CLAUSE, standard_clauses.FILED_CLAUSE})
_SETTING_ASIDE = standard_clauses.RETURNS | {Outcome.WITHDRAWN}


@dataclass(frozen=True, slots=True)
class FindingCandidate:
    """A reason to review a §. The audit turns it into a finding unless the office has already closed that finding."""

    kind: FindingKind
    invariant: str
    sentence: str
    case_id: int | None
    paragraph_id: int | None
    source: int | str = 0  # distinguishes it from others of its kind at the same §


def list_legacy_candidates(session: Session) -> list[FindingCandidate]:
    """List the candidates for every matter, assignment and report from 0.1.0 and 0.2.0."""
    candidates: list[FindingCandidate] = []
    for matter in list_matters(session):
        candidates += _check_matter(matter)
    return [*candidates, *_check_assignments(session), *_check_reports(session)]


def _check_assignments(session: Session) -> Iterator[FindingCandidate]:
    """Yield candidates for old assignments altered at attestation or in a corrected §."""
    for entry, paragraph_id in list_altered_assignments(session):
        sentence = f"Ett uppdrag ändrades vid justeringen: {entry.actor_name} {entry.sentence}."
        where = (minutes.get_paragraph(session, paragraph_id).case_id, paragraph_id)
        yield FindingCandidate(FindingKind.ASSIGNMENT, "I7", sentence, *where, entry.id)
    case_ids_by_paragraph = {
        commission.paragraph_id: commission.case_id
        for commission in assignments.list_commissions(session)
        if not commission.clause_key
    }
    for paragraph_id, rows in corrections.map_corrections_by_paragraph(session, case_ids_by_paragraph).items():
        for row in rows:
            sentence = f"Rättelse {row.number} ändrar paragrafen, men inte dess uppdrag."
            where = (case_ids_by_paragraph[paragraph_id], paragraph_id)
            yield FindingCandidate(FindingKind.CORRECTION, "I7", sentence, *where, row.id)


def _check_reports(session: Session) -> Iterator[FindingCandidate]:
    """Yield candidates for assignments reported by a § that did more than take note.

    Only the report that the program wrote names that §.
    """
    charter = settings_queries.get_charter(session)
    for assignment, paragraph, meeting in list_reported_at_meetings(session):
        day = meeting.held_on
        name = format_label(charter.get_paragraph_pattern(meeting.body_id, day.year), paragraph.number or 0, day.year)
        is_cited = assignment.report == f"Redovisat på sammanträdet den {format_day(day)}, {name}."
        if is_cited and not set(_without_immediate(paragraph.texts)) <= _TAKING_NOTE:
            sentence = (
                f"Uppdraget att {assignment.what} räknas som redovisat genom paragrafen. "
                "Kontrollera att den avslutar uppdraget."
            )
            where = (paragraph.case_id, paragraph.id)
            yield FindingCandidate(FindingKind.ASSIGNMENT, "I7", sentence, *where, f"report {assignment.id}")


def _check_matter(matter: Matter) -> Iterator[FindingCandidate]:
    """Yield candidates for a matter's text-only §§: in effect, awaiting or later."""
    signed = queries.list_signed(matter.session, matter.case_id)
    by_record = {decision.record_id: decision for decision in signed}
    ruled = {
        row.record_id: MatterRuling.from_json(row.content)
        for row in queries.list_applied(matter.session, matter.case_id)
    }
    effects = matter.list_effects()
    for effect in effects:
        ruling, paragraph = ruled.get(effect.record_id), by_record.get(effect.record_id)
        if ruling and ruling.verdict is effect.ruling.verdict:
            continue
        if paragraph and paragraph.text_only:
            yield from _check_paragraph(matter, effect, paragraph)
        elif paragraph is None and effect.kept_clauses:
            yield from _check_wording(effect, effect.kept_clauses, matter.case_id, None)
    unruled = [decision for decision in signed if decision.text_only and decision.record_id not in ruled]
    awaiting = matter.find_awaiting()
    if awaiting and awaiting.record_id in by_record:
        yield from _check_awaiting(matter, by_record[awaiting.record_id], unruled)
    if effects and not effects[0].ruling.verdict.postpones and effects[0].record_id in by_record:
        later = signed[signed.index(by_record[effects[0].record_id]) + 1 :]
        for decision in later:
            if decision in unruled and not (awaiting and awaiting.record_id == decision.record_id):
                yield from _check_later(matter, decision)


def _check_paragraph(matter: Matter, effect: Effect, signed: DecisionRecorded) -> Iterator[FindingCandidate]:
    """Yield candidates for a §'s wording, motions, outcome, corrections and body."""
    session, paragraph_id = matter.session, signed.paragraph_id or 0
    where = (matter.case_id, paragraph_id)
    yield from _check_wording(effect, signed.clauses, *where)
    if minutes.has_deliberation(session, paragraph_id):
        sentence = "Paragrafen har yrkanden eller en omröstning. Kontrollera att det som vann är det beslut som gäller."
        yield FindingCandidate(FindingKind.DELIBERATION, "I4", sentence, *where)
    is_set_aside = minutes.get_paragraph(session, paragraph_id).outcome in _SETTING_ASIDE
    if is_set_aside and not effect.ruling.verdict.postpones:
        sentence = "Enligt paragrafens utfall avgjordes inte hela ärendet, men ett beslut gäller."
        yield FindingCandidate(FindingKind.OTHER_OUTCOME, "I4", sentence, *where)
    for row in corrections.map_corrections_by_paragraph(session, [paragraph_id]).get(paragraph_id, ()):
        sentence = f"Rättelse {row.number} ändrar paragrafen, men inte det beslut som gäller."
        yield FindingCandidate(FindingKind.CORRECTION, "I1", sentence, *where, row.id)
    if not matter.is_decided_by(signed.body_id):
        sentence = f"Beslutet grundas på en paragraf från {signed.body_name}, som bara bereder."
        yield FindingCandidate(FindingKind.OTHER_BODY, "I3", sentence, *where)


def _check_wording(
    effect: Effect, clauses: Sequence[str], case_id: int, paragraph_id: int | None
) -> Iterator[FindingCandidate]:
    """Yield candidates if the clauses differ from the ruling's, or one person entered it."""
    where = (case_id, paragraph_id, effect.record_id)
    if _without_immediate(clauses) not in _list_wordings(effect.ruling):
        sentence = "Paragrafens att-satser är inte exakt de som hör till det beslut som gäller."
        yield FindingCandidate(FindingKind.OTHER_WORDING, "I1", sentence, *where)
    if effect.ground:
        sentence = f"Beslutet fördes in av en enda person, med en motivering: {effect.ground}"
        yield FindingCandidate(FindingKind.GROUND, "I1", sentence, *where)


def _list_wordings(ruling: MatterRuling) -> list[tuple[str, ...]]:
    """List the accepted wordings of a ruling; a postponement may use the §'s outcome."""
    if not ruling.verdict.postpones:
        reasons = str(ruling.terms.get("reasons") or "")
        return list_wordings(ruling.clauses, reasons)
    ending = Ending.from_ruling(ruling)
    variants = (ending, replace(ending, at_meeting=False))
    return [ruling.clauses, *((standard_clauses.outcome_clause(variant),) for variant in variants)]


def _without_immediate(clauses: Sequence[str]) -> tuple[str, ...]:
    return tuple(text for text in clauses if text != standard_clauses.IMMEDIATE_CLAUSE)


def _check_awaiting(
    matter: Matter, awaiting: DecisionRecorded, unruled: Sequence[DecisionRecorded]
) -> Iterator[FindingCandidate]:
    """Yield a candidate when another body's § may have blocked the deciding body's."""
    for other in [decision for decision in unruled if not matter.is_decided_by(decision.body_id)][-1:]:
        sentence = (
            f"Paragrafen är justerad men har inte fått verkan. Ärendet har också varit uppe i "
            f"{other.body_name}, som bara bereder."
        )
        yield FindingCandidate(FindingKind.OTHER_BODY, "I3", sentence, matter.case_id, awaiting.paragraph_id)


def _check_later(matter: Matter, signed: DecisionRecorded) -> Iterator[FindingCandidate]:
    """Yield a candidate if the deciding body's later § did more than take note."""
    session, paragraph_id = matter.session, signed.paragraph_id or 0
    only_takes_note = (
        set(_without_immediate(signed.clauses)) <= _TAKING_NOTE
        and not minutes.has_deliberation(session, paragraph_id)
        and not corrections.map_corrections_by_paragraph(session, [paragraph_id])
    )
    if matter.is_decided_by(signed.body_id) and not only_takes_note:
        sentence = (
            "Paragrafen kom efter att ärendet var avgjort och har inte fått verkan. Kontrollera om den ändrar beslutet."
        )
        yield FindingCandidate(FindingKind.LATER_PARAGRAPH, "I3", sentence, matter.case_id, paragraph_id)
