"""The ruling in a §: entering it, confirming free text beside it, checking it (rule DEC)."""

from collections.abc import Iterator
from dataclasses import replace
from datetime import date
from typing import TYPE_CHECKING

from sqlalchemy.orm import Session

from app.association.organisation import queries as organisation
from app.association.register.domain.funding_cases import GRANT_ADVICE
from app.association.register.domain.rulings import MatterRuling, MatterStage, RuledMatter, Verdict
from app.association.register.domain.wording import word_as_release_2
from app.association.register.services import hooks as register_hooks
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError, format_error
from app.kernel.database import db
from app.kernel.text.swedish import format_day
from app.meetings.agenda.domain.items.agenda import ItemKind
from app.meetings.minutes import queries
from app.meetings.minutes.domain.decision import decision_checks
from app.meetings.minutes.domain.decision.decision import compute_decision
from app.meetings.minutes.domain.decision.decision_checks import (
    KEEPS_DECISION,
    PROPOSAL_FELL,
    VERDICT_FIELD,
    ConfirmationQuery,
)
from app.meetings.minutes.domain.decision.decision_draft import Confirmation, Draft
from app.meetings.minutes.domain.decision.decision_result import Decision
from app.meetings.minutes.domain.decision.ruling_entry import with_ruling
from app.meetings.minutes.domain.decision.standard_clauses import UNDECIDED, Ending
from app.meetings.minutes.domain.facts import MinutesFacts, ParagraphFacts
from app.meetings.minutes.domain.locking.freeze_checks import filter_blocking
from app.meetings.minutes.domain.terms import Outcome, Problem
from app.meetings.minutes.domain.voting import motions
from app.meetings.minutes.services.access import record_audit
from app.meetings.minutes.services.decision import ruling_annex
from app.meetings.minutes.services.decision.decision_clauses import lock_decision_for_edit, store_decision

if TYPE_CHECKING:
    from app.meetings.agenda.models import Meeting

FIELD_PREFIX = "ruling_"
ANNEX_FIELD = f"{FIELD_PREFIX}annex"
_ENDED_ADVICE = "Ansökan är inte längre aktuell. Ska den avgöras, återuppta den först på dess sida."
_LEAVES_UNDECIDED = frozenset({*UNDECIDED, Outcome.NOTED, Outcome.FILED})


def find_matter(session: Session, body_id: int, case_id: int | None) -> RuledMatter | None:
    """Return the matter of a case if this body can rule on it now; other bodies only prepare."""
    matter = register_hooks.find_matter(session, case_id)
    return matter if matter and matter.accepts_ruling and matter.is_decided_by(body_id) else None


def check_ruling(matter: RuledMatter, ruling: MatterRuling, held_on: date) -> None:
    """Refuse a ruling that could not take effect, on the form field that is wrong."""
    if ruling.verdict.postpones:
        ending = Ending.from_ruling(ruling)
        if ruling.verdict is Verdict.REFER_BACK and not ending.reason:
            raise DomainError("outcome.no_reason", field=f"{FIELD_PREFIX}reason")
        if ending.until is not None and ending.until <= held_on:
            day = format_day(held_on)
            raise DomainError("outcome.day_passed", field=f"{FIELD_PREFIX}until", day=day)
        return
    try:
        matter.check_ruling(ruling)
    except DomainError as error:
        error.field = f"{FIELD_PREFIX}{error.field or 'verdict'}"
        raise


def set_ruling(
    session: Session, *, actor: Actor | None, meeting: Meeting, paragraph_id: int, ruling: MatterRuling | None
) -> Decision:
    """Enter the ruling of a §, or remove it. It takes effect when the § is attested.

    Raises:
        DomainError: ``decision.no_matter``, ``decision.earlier_stands``, ``decision.set_by_motion``;
            as :func:`check_ruling`.
    """
    row, facts, paragraph = lock_decision_for_edit(session, meeting, paragraph_id)
    if ruling is not None:
        matter = find_matter(session, facts.body_id, paragraph.case_id)
        if matter is None:
            raise DomainError("decision.no_matter")
        if keeps_earlier_decision(facts, paragraph, matter):
            raise DomainError("decision.earlier_stands")
        check_ruling(matter, ruling, meeting.held_on)
    draft = with_ruling(paragraph.draft, compute_decision(facts, paragraph), ruling)
    decision = store_decision(session, row, drop_worded_clauses(session, facts, paragraph, draft))
    row.from_proposal = False
    replaced = [("Att-sats", text) for text in paragraph.clauses if text not in decision.texts]
    record_audit(session, actor, row, "ruled", f"angav beslutet i ”{row.heading}”", replaced=replaced)
    return decision


def drop_worded_clauses(session: Session, facts: MinutesFacts, paragraph: ParagraphFacts, draft: Draft) -> Draft:
    """Remove the att-satser that 0.1.0 and 0.2.0 generated, once the § has a ruling in their place."""
    ruling = draft.ruling
    if ruling is None or paragraph.proposed_ruling or not draft.clauses:
        return draft
    matter = find_matter(session, facts.body_id, paragraph.case_id)
    worded = matter.find_worded_ruling([clause.text for clause in draft.clauses]) if matter else None
    worded = worded or (matter.find_worded_ruling(paragraph.clauses) if matter and not paragraph.ruling else None)
    replaced = {*word_as_release_2(ruling.clauses, str(ruling.terms.get("reasons") or ""))}
    replaced.update(worded.clauses if worded else ())
    return replace(draft, clauses=tuple(clause for clause in draft.clauses if clause.text not in replaced))


def find_unconfirmed_query(
    session: Session, facts: MinutesFacts, paragraph: ParagraphFacts, decision: Decision
) -> ConfirmationQuery | None:
    """Return the question about free text that still waits for an answer."""
    matter = find_matter(session, facts.body_id, paragraph.case_id)
    title, advice = _describe_subject(session, facts, paragraph, matter)
    is_decided = keeps_earlier_decision(facts, paragraph, matter)
    if is_decided and decision.ruling:  # it must be removed first
        return None
    query = decision_checks.find_confirmation_query(paragraph, decision, title, is_decided=is_decided, advice=advice)
    if query and matter and matter.has_amendable_wording:
        query = decision_checks.with_wording_answer(query, decision, title)
    return query if query and not decision_checks.is_confirmed(paragraph, decision, query) else None


def _describe_subject(
    session: Session, facts: MinutesFacts, paragraph: ParagraphFacts, matter: RuledMatter | None
) -> tuple[str, str]:
    """Return the title of what the §'s words could be read as deciding, and advice if it has no fields for that."""
    if matter:
        return matter.title, ""
    decision = compute_decision(facts, paragraph)
    if paragraph.case_id is None or decision.ruling or not decision.has_own_words:
        return "", ""
    case = register_hooks.find_funding_case(session, paragraph.case_id)
    if case is None or facts.body_id != organisation.get_board(session).id:
        return "", ""
    return case.title, GRANT_ADVICE if case.is_imported else _ENDED_ADVICE


def keeps_earlier_decision(facts: MinutesFacts, paragraph: ParagraphFacts, matter: RuledMatter | None) -> bool:
    """Return whether the proposal fell on a matter that has a decision, which then stands.

    Only a motion that has won can change it. The decision may be that of an earlier § of the same meeting.
    """
    decision = compute_decision(facts, paragraph)
    is_postponed = decision.ruling is not None and decision.ruling.verdict.postpones
    if matter is None or not decision.standing.rejected or decision.ruling_motion or is_postponed:
        return False
    earlier = (other.ruling for other in facts.paragraphs[: paragraph.place - 1] if other.case_id == paragraph.case_id)
    return matter.stage is MatterStage.DECIDED or any(_settles(matter, ruling) for ruling in earlier if ruling)


def cite_standing_decision(session: Session, case_id: int) -> str:
    """Name the decision in effect on a matter, by its § if a meeting made it."""
    matter = db.require(register_hooks.find_matter(session, case_id))
    for treatment in reversed(queries.list_signed_treatments(session, case_id)):
        paragraph = db.require(treatment.paragraph)
        if paragraph.record_id and matter.find_ruling_in_effect(paragraph.record_id):
            return f"beslutet i § {paragraph.number} den {format_day(treatment.meeting.held_on)}"
    return "det tidigare beslutet"


def _settles(matter: RuledMatter, ruling: MatterRuling) -> bool:
    """Tell whether a ruling decides the matter. A rejected budget or document is prepared anew."""
    is_final = ruling.verdict is Verdict.ADOPT or (ruling.verdict is Verdict.REJECT and not ruling.version)
    return is_final and ruling.version == matter.version


def confirm_text(
    session: Session,
    *,
    actor: Actor,
    meeting: Meeting,
    paragraph_id: int,
    digest: str | None = None,
    changes_wording: bool = False,
) -> None:
    """Answer the question about free text; ``digest`` is that of the decision that was read.

    Raises:
        DomainError: ``decision.changed``.
    """
    row, facts, paragraph = lock_decision_for_edit(session, meeting, paragraph_id)
    decision = compute_decision(facts, paragraph)
    if digest not in {None, decision.digest}:
        raise DomainError("decision.changed")
    if query := find_unconfirmed_query(session, facts, paragraph, decision):
        statement = query.wording_statement if changes_wording else query.statement
        if not statement:
            raise DomainError("decision.changed")
        answer = Confirmation(decision.digest, actor.name, statement, query.upholds)
        store_decision(session, row, replace(paragraph.draft, confirmation=answer))
        record_audit(session, actor, row, "confirmed", f"bekräftade i ”{row.heading}”: {statement}")


def drop_second_verdicts(session: Session, *, actor: Actor, meeting: Meeting, paragraph_id: int, digest: str) -> None:
    """Remove the typed att-satser that grant or refuse beside the ruling, as they were read.

    Raises:
        DomainError: ``decision.changed``.
    """
    row, facts, paragraph = lock_decision_for_edit(session, meeting, paragraph_id)
    decision = compute_decision(facts, paragraph)
    if digest != decision.digest:
        raise DomainError("decision.changed")
    if dropped := {clause.key: clause.text for clause in decision.second_verdicts}:
        remaining = tuple(clause for clause in paragraph.draft.clauses if clause.key not in dropped)
        store_decision(session, row, replace(paragraph.draft, clauses=remaining))
        replaced = [("Att-sats", text) for text in dropped.values()]
        record_audit(session, actor, row, "ruled", "tog bort en egen att-sats bredvid beslutet", replaced=replaced)


def update_annex(session: Session, *, actor: Actor, meeting: Meeting, paragraph_id: int) -> None:
    """Let the §'s annexes show the budget or the document as its ruling adopts it.

    Raises:
        DomainError: as :func:`check_ruling`.
    """
    _, facts, paragraph = lock_decision_for_edit(session, meeting, paragraph_id)
    matter, ruling = find_matter(session, facts.body_id, paragraph.case_id), compute_decision(facts, paragraph).ruling
    if matter and ruling and ruling.verdict is Verdict.ADOPT:
        check_ruling(matter, ruling, meeting.held_on)
    ruling_annex.update(session, actor, meeting, matter, paragraph, ruling)


def list_ruling_problems(session: Session, facts: MinutesFacts, paragraph: ParagraphFacts) -> list[Problem]:
    """List what keeps a § from being locked because of its matter or its free text."""
    if paragraph.immediate_version is not None:
        return []
    decision = compute_decision(facts, paragraph)
    matter = find_matter(session, facts.body_id, paragraph.case_id)
    problems = list(_ruling_problems(session, facts, paragraph, decision, matter))
    if problems:
        return problems
    if query := find_unconfirmed_query(session, facts, paragraph, decision):
        problems.append(decision_checks.build_unconfirmed_problem(paragraph, query))
    fault = ruling_annex.describe_fault(matter, paragraph, decision.ruling)
    if fault and not filter_blocking(list(decision_checks.decision_problems(facts, paragraph))):
        problems.append(replace(paragraph.problem("annex_outdated", fault), field=ANNEX_FIELD))
    return problems


def list_fallen_problems(session: Session, facts: MinutesFacts, paragraph: ParagraphFacts) -> list[Problem]:
    """List what a § needs whose proposed ruling has just fallen. No other § costs a query."""
    has_fallen = decision_checks.has_fallen_without_ruling(compute_decision(facts, paragraph))
    return list_ruling_problems(session, facts, paragraph) if has_fallen else []


def _list_other_rulings(session: Session, matter: RuledMatter, paragraph: ParagraphFacts) -> list[queries.Treatment]:
    """List the other open items and §§ that would rule on the matter."""
    return [
        other
        for other in queries.list_open_treatments(session, paragraph.case_id or 0)
        if other.ruling
        and other.ruling.version == matter.version
        and matter.is_decided_by(other.meeting.body_id)
        and (other.paragraph is None or other.paragraph.id != paragraph.id)
    ]


def _lacks_ruling(session: Session, matter: RuledMatter, paragraph: ParagraphFacts, decision: Decision) -> bool:
    """Return whether the matter is due for a ruling here, and no other check asks for one."""
    is_due = matter.stage is MatterStage.ON_AGENDA and paragraph.kind is ItemKind.DECISION
    is_asked = paragraph.draft.ruling and (decision.standing.rejected or decision.ruling_motion)
    if not is_due or is_asked or paragraph.outcome in _LEAVES_UNDECIDED:
        return False
    return not _list_other_rulings(session, matter, paragraph)


def _find_fault(
    session: Session, facts: MinutesFacts, paragraph: ParagraphFacts, ruling: MatterRuling, matter: RuledMatter
) -> tuple[str, str, str] | None:
    """Return the code, message and field of what stops a ruling from taking effect, or None."""
    decision = compute_decision(facts, paragraph)
    if ruling.version != matter.version and decision.ruling_motion and ruling.verdict is Verdict.ADOPT:
        sentence = (
            f"{motions.name_motion(facts, paragraph, decision.ruling_motion)} vann, men {matter.title} har ändrats "
            "sedan yrkandet lades fram. Ta tillbaka ändringen. Beslutade styrelsen den, anteckna ett nytt "
            "ändringsyrkande som vann mot det förra."
        )
        return "ruling_outdated", sentence, VERDICT_FIELD
    if ruling.version != matter.version and decision_checks.has_proposal_won(paragraph, decision):
        sentence = (
            f"förslaget vann, men {matter.title} har ändrats sedan det lades fram. Ta tillbaka "
            "ändringen. Beslutade styrelsen den, anteckna den som ett ändringsyrkande som vann."
        )
        return "ruling_outdated", sentence, VERDICT_FIELD
    if ruling.version != matter.version:
        sentence = f"{matter.title} har ändrats sedan beslutet skrevs. Läs det och spara det igen."
        return "ruling_outdated", sentence, VERDICT_FIELD
    for other in _list_other_rulings(session, matter, paragraph):
        if other.meeting.id != facts.meeting_id:
            sentence = (
                f"{matter.title} är också uppe till beslut den "
                f"{format_day(other.meeting.held_on)}. Ta bort ärendet där, eller beslutet här."
            )
            return "ruling_elsewhere", sentence, VERDICT_FIELD
    try:
        check_ruling(matter, ruling, facts.day_of(paragraph.place))
    except DomainError as error:
        sentence = f"beslutet om {matter.title} behöver rättas. {format_error(error)}"
        return "ruling_invalid", sentence, error.field or VERDICT_FIELD
    return None


def _ruling_problems(
    session: Session, facts: MinutesFacts, paragraph: ParagraphFacts, decision: Decision, matter: RuledMatter | None
) -> Iterator[Problem]:
    """Yield a problem if the §'s ruling is missing or could not take effect."""
    ruling, motion = decision.ruling, decision.ruling_motion
    has_fallen = decision_checks.has_fallen_without_ruling(decision)
    if keeps_earlier_decision(facts, paragraph, matter):
        if ruling:
            sentence = f"förslaget föll, och då står det tidigare beslutet fast. Välj ”{KEEPS_DECISION}”."
            yield replace(paragraph.problem("ballot_against", sentence), field=VERDICT_FIELD)
    elif has_fallen and matter:
        yield replace(paragraph.problem("ruling_missing", PROPOSAL_FELL), field=VERDICT_FIELD)
    elif ruling is None and not has_fallen:
        if matter and _lacks_ruling(session, matter, paragraph, decision):
            sentence = f"beslutet om {matter.title} är inte angivet."
            yield replace(paragraph.problem("ruling_missing", sentence), field=VERDICT_FIELD)
    elif ruling and ruling.verdict.postpones:
        return
    elif matter is None:
        sentence = (
            "ärendet kan inte avgöras nu, eftersom det är återtaget, avslutat eller bereds på "
            "nytt. Ange att det utgår, och ta bort frågorna. Det som hände kan stå i en anteckning."
        )
        yield paragraph.problem("matter_gone", sentence)
    elif ruling and (fault := _find_fault(session, facts, paragraph, ruling, matter)):
        code, sentence, field = fault
        act = (motion.part, motion.id) if motion else None
        yield replace(paragraph.problem(code, sentence), field=field, act=act)
