"""Invariants I1–I7 and I20 of decisions (ADR 52), for the audit, the nightly check and tests. Read-only.

None of the lock's checks is used here: a fault in them would then hide itself.
"""

from collections.abc import Iterator
from dataclasses import dataclass

from sqlalchemy.orm import Session

from app.association.organisation.queries.seats import list_entered_seats
from app.association.register.domain.authority import BETWEEN_MEETINGS, Origin
from app.association.register.domain.matters import DecisionRecorded
from app.association.register.domain.rulings import MatterRuling, MatterStage, Verdict
from app.decisions.assignments import queries as assignments
from app.decisions.matters import queries
from app.decisions.matters.domain import QUORUM_INVARIANT
from app.decisions.matters.queries import evidence
from app.decisions.matters.services import lifecycle, quorum_audit
from app.decisions.matters.services.matter import Matter, find_matter, list_matters
from app.decisions.matters.services.recount import Recount, has_same_figures, has_same_substance, recount
from app.kernel.text.swedish import format_day
from app.meetings.agenda import queries as agenda_queries
from app.meetings.agenda.domain.items import agenda as agenda_domain
from app.meetings.corrections.queries import apply_first_page_corrections
from app.meetings.minutes import queries as minutes
from app.meetings.minutes.domain.decision.standard_clauses import RETURNS
from app.meetings.minutes.domain.facts import MinutesFacts
from app.meetings.minutes.domain.terms import ATTESTED, ClauseSource
from app.meetings.minutes.services.decision import postponed_matters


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
    for matter in list_matters(session):
        violations += check_matter(matter)
    for meeting_id in queries.list_locked_meetings(session):
        violations += check_minutes(session, minutes.load_minutes(session, meeting_id))
    without_quorum = quorum_audit.list_per_capsulam_without_quorum(session)
    return violations + [Violation(QUORUM_INVARIANT, sentence, case_id) for sentence, case_id in without_quorum]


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
    yield from _check_corrected(matter, signed)
    yield from _check_outside(matter, signed)
    yield from _check_between_meetings(matter)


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
    version = evidence.find_holding_version(matter.session, signed.paragraph_id)
    if signed.ruling and version and version.waiting:
        yield Violation("I3", "Beslutet gäller, fast alla inte har justerat paragrafen.", *where)


def _check_corrected(matter: Matter, signed: list[DecisionRecorded]) -> Iterator[Violation]:
    """Check that a rättelse in effect keeps the verdict (I1) and follows the winner (I4)."""
    change = evidence.find_corrected_ruling(matter.session, matter.case_id)
    if change is None or change.before is None or has_same_figures(change.after, change.before):
        return
    where = (matter.case_id, change.paragraph_id)
    if change.after.verdict is not change.before.verdict:
        yield Violation("I1", "En rättelse har gett ärendet en annan utgång än den som justerades.", *where)
    elif any(each.paragraph_id == change.paragraph_id and each.ruling for each in signed):
        meeting_id = minutes.get_paragraph(matter.session, change.paragraph_id).meeting_id
        facts = minutes.load_minutes(matter.session, meeting_id)
        if conflict := recount(facts, facts.by_id(change.paragraph_id)).describe_conflict(change.after):
            yield Violation("I1", f"En rättelse har ändrat beslutet. {conflict}", *where)


def _check_between_meetings(matter: Matter) -> Iterator[Violation]:
    """Check that a ruling in effect from between meetings is what was written or voted on (I1)."""
    session, case_id = matter.session, matter.case_id
    for row in queries.list_applied(session, case_id):
        in_effect = matter.find_ruling_in_effect(row.record_id) if row.origin in BETWEEN_MEETINGS else None
        if in_effect is None:
            continue
        if row.origin is Origin.PER_CAPSULAM:
            decided = evidence.list_carried_per_capsulam(session, case_id)
        else:
            stored, wordings = MatterRuling.from_json(row.content), evidence.list_delegated_wordings(session, case_id)
            decided = [stored] if stored and stored.clauses in wordings else []
        if not any(in_effect.has_same_effect(ruling) for ruling in decided):
            sentence = "Det beslut som gäller är ett annat än det som fattades mellan sammanträdena."
            yield Violation("I1", sentence, case_id)


def _check_outside(matter: Matter, signed: list[DecisionRecorded]) -> Iterator[Violation]:
    """Check that what was registered from outside is not contradicted by minutes held here (I3)."""
    for day, version in matter.list_outside_adoptions():
        lead = f"Beslutet är registrerat som fattat utanför Klubba den {format_day(day)}, men "
        against = [
            each
            for each in signed
            if each.ruling
            and each.ruling.verdict is not Verdict.ADOPT
            and each.ruling.version.startswith(version)
            and each.meeting_on >= day
        ]
        if against:
            sentence = f"{lead}enligt {lifecycle.format_citation(against[-1])} fastställdes inte {matter.title}."
            yield Violation("I3", sentence, matter.case_id, against[-1].paragraph_id)
        elif evidence.has_minutes_with_rulings(matter.session, day):
            sentence = f"{lead}styrelsens protokoll från den dagen finns här och fastställer inte {matter.title}."
            yield Violation("I3", sentence, matter.case_id)


def _check_unapplied(matter: Matter, signed: list[DecisionRecorded]) -> Iterator[Violation]:
    """Check that the latest signed ruling is applied, or awaits two people (I3)."""
    settling = [paragraph for paragraph in signed if paragraph.ruling and not paragraph.ruling.verdict.postpones]
    rows = queries.list_applied(matter.session, matter.case_id)
    awaiting = matter.find_awaiting()
    handled_ids = {row.record_id for row in rows} | {awaiting.record_id if awaiting else None}
    for paragraph in settling[-1:]:
        is_handled = paragraph.record_id in handled_ids or matter.find_ruling_in_effect(paragraph.record_id)
        if not is_handled and not lifecycle.is_overtaken_rejection(matter, paragraph.ruling, paragraph.meeting_on):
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
    """Yield the violations (I4–I7, I20) in locked §§: quorum, decisions, assignments and requeueing."""
    commissions = assignments.list_for_meeting(session, facts.meeting_id)
    seats = list_entered_seats(session, body_id=facts.body_id)
    corrected = apply_first_page_corrections(session, facts)
    for paragraph in facts.paragraphs:
        if facts.writable and paragraph.immediate_version is None:
            continue
        where = (paragraph.case_id, paragraph.id)
        if lack := quorum_audit.describe_missing_quorum(session, corrected, paragraph, seats):
            yield Violation(QUORUM_INVARIANT, lack, *where)
        rows = [row for row in commissions if row.paragraph_id == paragraph.id]
        for row in rows:
            if row.clause not in paragraph.clauses and not row.correction_id:
                yield Violation("I7", f"Uppdraget att {row.what} står inte så i beslutet.", *where)
        if paragraph.stored_draft is None:
            continue
        counted = recount(facts, paragraph)
        broken = list(_check_questions(counted)) or list(_check_reconsidered(session, counted))
        if broken and not evidence.is_overtaken(session, paragraph.case_id, paragraph.id):
            yield from (Violation(invariant, sentence, *where) for invariant, sentence in broken)
        keys = {clause.key for clause in paragraph.draft.clauses if clause.source is ClauseSource.ASSIGNMENT}
        # Imported without its side effects
        is_imported = queries.is_imported(session, facts.meeting_id)
        if keys - {row.clause_key for row in rows} and not is_imported:
            yield Violation("I7", "Beslutet ger ett uppdrag som inte är registrerat.", *where)
        if not is_imported and not _is_requeued_once(session, facts, counted):
            sentence = (
                "Det bordlagda eller återremitterade ärendet saknas bland de väntande "
                "ärendena eller finns där flera gånger."
            )
            yield Violation("I6", sentence, *where)


def _check_questions(counted: Recount) -> Iterator[tuple[str, str]]:
    """Check that the decision follows the winner (I4) of questions that could be put (I5)."""
    if counted.has_unknown_option:
        yield "I5", "En proposition eller omröstning gäller inget av det som föreslås eller yrkas."
    if counted.has_defied_ballot:
        yield "I4", "Efter omröstningen finner ordföranden något annat än omröstningens resultat."
    ruling = counted.paragraph.ruling
    if ruling and (conflict := counted.describe_conflict(ruling)):
        yield "I4", conflict
    elif fallen := next(counted.list_fallen_clauses(), ""):
        yield "I4", f"Förslaget att {fallen} föll, men står i beslutet."
    elif counted.has_vanished_winner():
        yield "I4", "Två yrkanden vann utan att ställas mot varandra, och bara det senare står i beslutet."


def _check_reconsidered(session: Session, counted: Recount) -> Iterator[tuple[str, str]]:
    """Check that a § whose proposal fell has left an earlier decision as it was (I4)."""
    paragraph = counted.paragraph
    if paragraph.ruling is None or paragraph.ruling.verdict.postpones or not counted.is_only_rejected:
        return
    earlier = evidence.find_replaced_ruling(session, paragraph.case_id, paragraph.id)
    if earlier and not has_same_substance(earlier, paragraph.ruling):
        yield "I4", "Förslaget föll och inget yrkande vann, men det tidigare beslutet har ändrats."


def _is_requeued_once(session: Session, facts: MinutesFacts, counted: Recount) -> bool:
    """Say whether an attested §'s postponed parts are queued as they should be (I6)."""
    paragraph = counted.paragraph
    immediate_version = paragraph.immediate_version
    if facts.state not in ATTESTED and not (immediate_version and immediate_version.attested_on):
        return True
    count = counted.count_postponements() if paragraph.outcome in RETURNS else 0
    queued = [
        agenda_queries.find_matter_by_origin(session, agenda_domain.Origin(paragraph_id=paragraph.id, part=number))
        for number in range(1, count + 1)
    ]
    record_id = minutes.get_paragraph(session, paragraph.id).record_id
    rows = queries.list_applied(session, paragraph.case_id) if paragraph.case_id else ()
    is_postponed = paragraph.ruling is not None and paragraph.ruling.verdict.postpones
    if is_postponed and any(row.record_id == record_id for row in rows):
        return not any(queued)  # the matter waits by itself
    may_be_overtaken = is_postponed and find_matter(session, paragraph.case_id) is not None
    return all(queued) or may_be_overtaken or postponed_matters.only_notifies(session, paragraph)
