"""Audit check for signed §§ that seem to decide on an application or a grant but have no ruling.

Only a ruling, the structured form of a decision, changes an application. A § that decides in free text has no effect,
so the office is asked to review it. If the § lacks a case, the office can link it to one and then enter its ruling.
If it changes a grant, the office opens a change from it (``queries.shared_paragraphs``).

The check has two parts: the §§ in each application's case, and the board's §§ that name an application outside
their case. Each hit is a ``FindingCandidate``, which the audit stores as a ``DecisionFinding``. A ``Matter`` is the
thing that a case's rulings decide, here the application.
"""

from collections.abc import Iterable, Iterator, Sequence
from datetime import date
from typing import TYPE_CHECKING

from sqlalchemy.orm import Session

from app.association.organisation import queries as organisation
from app.association.register import queries as register_queries
from app.association.register.domain import funding_cases
from app.association.register.domain.funding_cases import FundingCase
from app.association.register.domain.matters import DecisionRecorded
from app.association.register.services import hooks as register_hooks
from app.association.register.services import records as register_records
from app.decisions.matters import queries
from app.decisions.matters.domain import FindingKind, apply_corrections
from app.decisions.matters.models import DecisionFinding, SignedRuling
from app.decisions.matters.queries import evidence, findings, missing_rulings, shared_paragraphs
from app.decisions.matters.queries.recusals import map_related_cases
from app.decisions.matters.services import lifecycle
from app.decisions.matters.services.legacy import FindingCandidate
from app.decisions.matters.services.matter import Matter, find_matter
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError
from app.kernel.database import db
from app.meetings.corrections.queries import map_corrections_by_paragraph
from app.meetings.minutes import queries as minutes
from app.meetings.minutes.queries.frozen_versions import find_frozen_row

if TYPE_CHECKING:
    from app.meetings.minutes.models import Paragraph

_INVARIANT = "I3"  # the rule at stake: the ruling in effect comes from the deciding body's latest § on the matter


def list_unruled(session: Session) -> list[FindingCandidate]:
    """List the signed §§ that may decide on an application or a grant, and have no ruling. Read-only."""
    cases = register_hooks.list_funding_cases(session)
    if not cases:
        return []
    board_id = organisation.get_board(session).id
    candidates: list[FindingCandidate] = []
    for case in cases:
        candidates += _check_case(session, case, board_id)
    candidates += _check_named(session, cases, board_id)
    return _allow_for_shared(session, candidates)


def list_named_at_meeting(session: Session, meeting_id: int) -> list[FindingCandidate]:
    """Run the check on one meeting only, and only on the grants that its §§ name outside their cases."""
    cases = register_hooks.list_funding_cases(session)
    if not cases:
        return []
    return _allow_for_shared(session, _check_named(session, cases, organisation.get_board(session).id, meeting_id))


def _build_candidate(case_id: int, paragraph_id: int, sentence: str, corrected: Sequence[str] = ()) -> FindingCandidate:
    """Use the same identity for §§ with and without a case, so that linking a § does not create a second finding.

    The att-satser that a rättelse has ``corrected`` are part of it, so that a closed finding is then raised again.
    """
    source = " ".join(["unruled", *corrected])
    return FindingCandidate(FindingKind.LATER_PARAGRAPH, _INVARIANT, sentence, case_id, paragraph_id, source=source)


def _allow_for_shared(session: Session, candidates: Iterable[FindingCandidate]) -> list[FindingCandidate]:
    """Leave out what a confirmed change has carried out, and add the changes whose att-satser were corrected later."""
    rows = shared_paragraphs.list_shared(session, SignedRuling.applied_at.is_not(None))
    related = map_related_cases(session, [row.case_id for row in rows])
    latest = {(case_id, row.paragraph_id): row for row in rows for case_id in related[row.case_id]}
    remaining = [each for each in candidates if (each.case_id, each.paragraph_id) not in latest]
    for row in dict.fromkeys(latest.values()):
        if shared_paragraphs.is_outdated(session, row):
            sentence = "Paragrafen har rättats sedan beslutet registrerades. Kontrollera om beslutet behöver ändras."
            clauses = shared_paragraphs.list_carried_clauses(session, row)
            remaining.append(_build_candidate(row.case_id, db.require(row.paragraph_id), sentence, clauses))
    return remaining


def _check_case(session: Session, case: FundingCase, board_id: int) -> Iterator[FindingCandidate]:
    """Yield the §§ in a case where the deciding body decided in free text only."""
    for signed in queries.list_signed(session, case.case_id):
        if signed.ruling or signed.paragraph_id is None or not case.was_open_on(signed.meeting_on):
            continue
        matter = find_matter(session, case.case_id)
        is_deciding_body = matter.is_decided_by(signed.body_id) if matter else signed.body_id == board_id
        if not is_deciding_body or (matter and _is_handled_elsewhere(matter, signed)):
            continue
        if missing_rulings.list_unconfirmed_clauses(session, signed.paragraph_id):
            sentence = (
                f"Paragrafen hör till ärendet om {case.title}, men beslutet finns bara som text och har inte fått "
                "verkan. Kontrollera om den avgör eller ändrar något."
            )
            yield _build_candidate(case.case_id, signed.paragraph_id, sentence)


def _is_handled_elsewhere(matter: Matter, signed: DecisionRecorded) -> bool:
    """Return whether the § awaits or has a ruling, is superseded by a later one, or is covered by another check."""
    # A signed § is registered as a record in the case, so record ids identify the §§ and give their order.
    awaiting = matter.find_awaiting()
    if awaiting and awaiting.record_id == signed.record_id:
        return True
    if missing_rulings.has_applied_ruling(matter.session, signed.record_id) or lifecycle.has_later_ruling(
        matter, signed
    ):
        return True
    for effect in matter.list_effects():
        if effect.record_id >= signed.record_id:
            return True  # a ruling from this § or a later one is in effect
        if signed.text_only and not effect.ruling.verdict.postpones:
            # The § was locked before Klubba stored rulings, and follows a decision. ``services.legacy`` reports it.
            return True
    return False


def _check_named(
    session: Session, cases: Sequence[FundingCase], board_id: int, meeting_id: int | None = None
) -> Iterator[FindingCandidate]:
    """Yield a candidate for each application or grant that a § may decide on outside its own case."""
    paragraphs = missing_rulings.list_paragraphs(session, board_id, meeting_id)
    corrections = map_corrections_by_paragraph(session, (paragraph.id for paragraph, _ in paragraphs))
    opened_from = {row.case_id: row.paragraph_id for row in shared_paragraphs.list_shared(session)}
    meeting_ids = {paragraph.id: meeting.id for paragraph, meeting in paragraphs}
    for paragraph, meeting in paragraphs:
        # A case that was opened from these very minutes did not exist when the board met.
        earlier = [case for case in cases if meeting_ids.get(opened_from.get(case.case_id) or 0) != meeting.id]
        words = [(row.was, row.should_be) for row in corrections.get(paragraph.id, ())]
        corrected = [
            text
            for text in shared_paragraphs.map_typed_clauses(paragraph, words).values()
            if text not in paragraph.texts
        ]
        for case in _list_other_cases(session, earlier, paragraph, meeting.held_on, words):
            sentence = (
                f"Paragrafen nämner {case.title}, men hör inte till det ärendet och har inte fått verkan där. "
                "Kontrollera om den avgör eller ändrar något."
            )
            yield _build_candidate(
                case.case_id, paragraph.id, sentence, [each for each in corrected if case.name in each]
            )


def _list_other_cases(
    session: Session, cases: Sequence[FundingCase], paragraph: Paragraph, day: date, corrections: list[tuple[str, str]]
) -> list[FundingCase]:
    """List what a § may decide on, except the grant of its own case.

    If it was signed without a case, that is all that it does more than take note of. Linking it to one of those cases
    afterwards must not change what is asked about the others.
    """
    open_cases = [case for case in cases if case.was_open_on(day)]
    texts = [apply_corrections(text, corrections) for text in (paragraph.heading, *paragraph.texts)]
    named = funding_cases.list_named_cases(open_cases, texts)
    others = funding_cases.omit_own_grant(named, cases, [paragraph.case_id])
    if not others or not paragraph.texts:
        return []
    clauses = [apply_corrections(text, corrections) for text in missing_rulings.list_typed_clauses(session, paragraph)]
    if paragraph.case_id is None or _was_signed_without_case(session, paragraph):
        others = [case for case in others if not funding_cases.only_takes_note(clauses, case.name)]
    else:
        others = funding_cases.list_affected_cases(open_cases, paragraph.heading, clauses, day)
    own_ids = map_related_cases(session, [paragraph.case_id])[paragraph.case_id] if paragraph.case_id else set()
    return funding_cases.omit_own_grant(others, cases, own_ids)


def can_link(session: Session, finding: DecisionFinding) -> bool:
    """Return whether the finding is open, its § has no case, and its case has a matter that can take a ruling."""
    paragraph = findings.find_paragraph(session, finding)
    if finding.closed_at or paragraph is None or paragraph.case_id is not None:
        return False
    return find_matter(session, finding.case_id) is not None


def can_unlink(session: Session, finding: DecisionFinding) -> bool:
    """Return whether the § was linked to the case after signing, and no ruling from it has taken effect yet."""
    paragraph = findings.find_paragraph(session, finding)
    if paragraph is None or paragraph.record_id is None or paragraph.case_id != finding.case_id:
        return False
    return _was_signed_without_case(session, paragraph) and not missing_rulings.has_applied_ruling(
        session, paragraph.record_id
    )


def _was_signed_without_case(session: Session, paragraph: Paragraph) -> bool:
    as_signed = find_frozen_row(session, paragraph.id)
    return as_signed is not None and not as_signed["dnr"]  # "dnr" is the case number in the signed minutes


def _lock_finding(session: Session, key: str) -> DecisionFinding:
    """Lock and return a finding. Its matter is locked too, so that no ruling can be entered meanwhile."""
    finding = next(row for row in findings.list_related(session, key, locked=True) if row.key == key)
    if matter := find_matter(session, finding.case_id):
        matter.lock()
    return finding


def link_paragraph(session: Session, *, actor: Actor, key: str) -> None:
    """Register a finding's § in the finding's case. One person can then enter its ruling, and another confirm it."""
    finding = _lock_finding(session, key)
    if not can_link(session, finding):
        raise DomainError("matter.findings_changed")
    paragraph = db.require(findings.find_paragraph(session, finding))
    case = register_queries.get_case(session, db.require(finding.case_id))
    facts = minutes.load_minutes(session, paragraph.meeting_id)
    paragraph_facts = facts.by_id(paragraph.id)
    record = register_records.register_decision(
        session,
        actor=actor,
        case_id=case.id,
        meeting_on=facts.day_of(paragraph_facts.place),
        body_name=facts.body_name,
        paragraph_label=paragraph_facts.label,
        file_version_id=db.require(evidence.find_holding_version(session, paragraph.id)).file_version_id,
    )
    paragraph.case = case
    paragraph.record_id = record.id
    lifecycle.record_audit(session, actor, case, "linked", f"kopplade {finding.reference} till ärendet")


def unlink_paragraph(session: Session, *, actor: Actor, key: str) -> None:
    """Undo :func:`link_paragraph`, and delete any ruling that was entered for the § but not confirmed."""
    finding = _lock_finding(session, key)
    if not can_unlink(session, finding):
        raise DomainError("matter.findings_changed")
    paragraph = db.require(findings.find_paragraph(session, finding))
    case = db.require(paragraph.case)
    record_id = db.require(paragraph.record_id)
    for ruling in queries.list_unconfirmed(session, record_id):
        session.delete(ruling)
    paragraph.case = None
    paragraph.record_id = None
    content = f"Beslut {finding.reference} registrerades i ärendet av misstag"
    register_records.register_record(session, actor=actor, case_id=case.id, dated=clock.today(), content=content)
    lifecycle.record_audit(session, actor, case, "unlinked", f"tog bort kopplingen till {finding.reference}")
