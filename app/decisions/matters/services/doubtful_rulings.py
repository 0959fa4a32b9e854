"""Rulings that may not be what was decided, so that a person must read them once. Read-only.

0.3.0 stored words that had no effect: in a motion, in a decision between meetings. It also let
one person change a ruling, and a budget leave its annex. Where words are concerned nothing here is
proof, since an amount in a text is only a reason to read it.
"""

from collections.abc import Callable, Iterator
from functools import cache, partial

from sqlalchemy.orm import Session

from app.association.register.domain import amounts
from app.association.register.domain.authority import BETWEEN_MEETINGS, Origin
from app.association.register.domain.rulings import MatterRuling, MatterStage, Verdict
from app.association.register.domain.wording import format_as_subclause
from app.decisions.matters import queries
from app.decisions.matters.domain import FindingKind
from app.decisions.matters.queries import evidence
from app.decisions.matters.services.legacy import FindingCandidate
from app.decisions.matters.services.matter import Matter, find_matter, list_matters
from app.decisions.matters.services.recount import PROPOSAL, Recount, has_same_substance, list_conditions, recount
from app.kernel.text.clauses import join_clauses
from app.kernel.text.swedish import format_day
from app.meetings.minutes import queries as minutes
from app.meetings.minutes.domain.decision.decision_draft import RULING_KEY
from app.meetings.minutes.domain.facts import MinutesFacts, MotionFacts
from app.meetings.minutes.domain.terms import ClauseSource, MotionKind


def list_unsettled(session: Session) -> list[FindingCandidate]:
    """List the candidates for every matter's latest ruling, and for decisions that carry none."""
    candidates: list[FindingCandidate] = []
    load_minutes = cache(partial(minutes.load_minutes, session))
    for matter in list_matters(session):
        if queries.list_applied(session, matter.case_id):
            candidates += _check_matter(matter, load_minutes)
    for decision in evidence.list_text_decisions(session):
        if decided_matter := find_matter(session, decision.case_id):
            candidates += _check_text_decision(decided_matter, decision)
    return candidates


def _check_matter(matter: Matter, load_minutes: Callable[[int], MinutesFacts]) -> Iterator[FindingCandidate]:
    session, signed = matter.session, queries.list_signed(matter.session, matter.case_id)
    yield from _check_corrected(matter)
    applied = {row.record_id for row in queries.list_applied(session, matter.case_id) if row.origin is Origin.MINUTES}
    for each in signed:
        ruling = each.ruling
        if ruling is None or ruling.verdict.postpones or each.record_id not in applied:
            continue
        if evidence.is_overtaken(session, matter.case_id, each.paragraph_id):
            continue
        where = (matter.case_id, each.paragraph_id)
        if sentence := matter.compare_with_annexes(
            each.record_id, evidence.list_annex_data(session, each.paragraph_id)
        ):
            yield FindingCandidate(FindingKind.OTHER_WORDING, "I1", sentence, *where, "annex")
        facts = load_minutes(minutes.get_paragraph(session, each.paragraph_id or 0).meeting_id)
        counted = recount(facts, facts.by_id(each.paragraph_id or 0))
        is_unasked = evidence.is_locked_earlier(session, each.paragraph_id)
        for motion, sentence in _list_idle_motions(counted, ruling, is_unasked=is_unasked):
            yield FindingCandidate(FindingKind.DELIBERATION, "I4", sentence, *where, f"motion {motion.id}")
        typed = [clause for clause in counted.paragraph.draft.clauses if clause.source is ClauseSource.FREE]
        free = [clause.text for clause in typed if clause.text in each.clauses]
        if is_unasked and (other := amounts.describe_other_amounts(free, ruling)):
            sentence = f"Paragrafen har en fritt skriven att-sats. {other}"
            yield FindingCandidate(FindingKind.OTHER_WORDING, "I1", sentence, *where, "amount")


def _list_idle_motions(
    counted: Recount, ruling: MatterRuling, *, is_unasked: bool
) -> Iterator[tuple[MotionFacts, str]]:
    """Yield the motions on the winning side whose words may not have reached the ruling."""
    paragraph = counted.paragraph
    proposed, standing = paragraph.proposed_ruling or paragraph.draft.ruling, counted.list_standing(RULING_KEY)
    standing_ids = {option.motion_id for option in standing}
    is_answered = not is_unasked and paragraph.draft.confirmation is not None
    for motion in paragraph.deliberation.active_motions:
        motion_name = f"Yrkandet ”{motion.text}”" if motion.text else "Ett ändringsyrkande"
        has_won = motion.id in standing_ids
        if has_won and motion.ruling and proposed and _changes_nothing(motion.ruling, proposed, is_unasked=is_unasked):
            yield motion, f"{motion_name} vann, men beslutet är detsamma som förslaget."
        elif is_answered or not motion.text:
            continue
        elif motion.kind is MotionKind.APPROVAL:
            is_supported = motion.target_id in standing_ids if motion.target_id else PROPOSAL in standing
            if is_supported:
                yield motion, f"{motion_name} hör till det som vann. Kontrollera om orden ändrar beslutet."
        elif has_won and _names_only_other_amounts(motion.text, ruling, proposed):
            yield motion, f"{motion_name} vann. {amounts.describe_other_amounts([motion.text], ruling)}"
    if is_unasked and ruling.verdict is Verdict.ADOPT:
        winner = next(filter(None, map(counted.find_motion, standing)), None)
        added = len(list_conditions(ruling)) - len(list_conditions((winner and winner.ruling) or proposed or ruling))
        conditions = set(map(format_as_subclause, list_conditions(ruling)))
        additions = counted.list_carried(MotionKind.ADDITION)
        for motion in additions if added < len(additions) else ():
            if format_as_subclause(motion.text) not in conditions:
                yield (
                    motion,
                    f"Tillägget ”{motion.text}” bifölls. Kontrollera om det är ett villkor eller ändrar ett belopp.",
                )


def _changes_nothing(moved: MatterRuling, proposed: MatterRuling, *, is_unasked: bool) -> bool:
    """Tell whether an amendment's fields are the proposal's; other reasons could hide that."""
    if is_unasked and moved.verdict is Verdict.ADOPT:
        return has_same_substance(moved, proposed) and moved.version == proposed.version
    return moved.has_same_effect(proposed)


def _names_only_other_amounts(text: str, ruling: MatterRuling, proposed: MatterRuling | None) -> bool:
    """Tell whether a text names amounts, and none of them is the ruling's or its change."""
    named, other = amounts.list_named_amounts([text]), amounts.list_other_amounts([text], ruling)
    change = abs(amounts.sum_terms(ruling) - amounts.sum_terms(proposed or ruling))
    return bool(named) and named == other and change not in named


def _check_corrected(matter: Matter) -> Iterator[FindingCandidate]:
    """Yield a candidate if a rättelse has changed the terms without the signatures that it needs."""
    change = evidence.find_corrected_ruling(matter.session, matter.case_id)
    if change is None:
        return
    paragraph_id, before, after = change
    if before is None and not evidence.is_corrected_earlier(matter.session, paragraph_id):
        return
    if before and before.verdict is not after.verdict:
        return  # a violation, whoever signed it
    signed_for = filter(None, (before, *evidence.list_countersigned(matter.session, paragraph_id)))
    if not any(has_same_substance(after, ruling) for ruling in signed_for):
        sentence = "En rättelse har ändrat beslutet utan underskrift av både ordföranden och en justerare."
        yield FindingCandidate(FindingKind.CORRECTION, "I1", sentence, matter.case_id, paragraph_id, "ruling")


def _check_text_decision(matter: Matter, decision: evidence.TextDecision) -> Iterator[FindingCandidate]:
    """Yield a candidate for a decision between meetings that left a pending matter as it was.

    It is reported also after the next §, since that meeting may not have known of the decision.
    """
    effects, rows = matter.list_effects(), queries.list_applied(matter.session, matter.case_id)
    in_effect = {effect.record_id for effect in effects if not effect.ruling.verdict.postpones}
    settled_on = [
        each.meeting_on
        for each in queries.list_signed(matter.session, matter.case_id)
        if each.record_id in in_effect or (each.ruling and not each.ruling.verdict.postpones)
    ]
    later = [day for day in settled_on if day >= decision.decided_on]
    was_decided = len(later) < len(settled_on)
    is_decided_anew = len(later) > 1 or any(row.origin in BETWEEN_MEETINGS for row in rows)
    is_registered = any(day == decision.decided_on for day, _ in matter.list_outside_adoptions())
    if was_decided or is_decided_anew or is_registered or (matter.stage is MatterStage.ENDED and not effects):
        return
    wording = join_clauses(decision.clauses)
    sentence = (
        f"{decision.label} den {format_day(decision.decided_on)} har inte fått någon verkan på {matter.title}. "
        f"{'Beslutet var' if decision.is_carried else 'Styrelsen avslog förslaget'} {wording}."
    )
    yield FindingCandidate(FindingKind.LATER_PARAGRAPH, "I3", sentence, matter.case_id, None, decision.label)
