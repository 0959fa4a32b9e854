"""Audit check for signed §§ that seem to decide on an application or a grant but have no ruling.

Only a ruling, the structured form of a decision, changes an application. A § that decides in free text has no effect,
so the office is asked to review it. If the § lacks a case, the office can link it to one and then enter its ruling.

The check has two parts: the §§ in each application's case, and the board's §§ that have no case but name an
application. Each hit is a ``FindingCandidate``, which the audit stores as a ``DecisionFinding``. A ``Matter`` is the
thing that a case's rulings decide, here the application.
"""

from collections.abc import Iterator, Sequence

from sqlalchemy.orm import Session

from app.association.organisation import queries as organisation
from app.association.register import queries as register_queries
from app.association.register.domain import DecisionRecorded
from app.association.register.domain.funding_cases import FundingCase, list_named_cases, only_takes_note
from app.association.register.services import hooks as register_hooks
from app.association.register.services import records as register_records
from app.decisions.matters import queries
from app.decisions.matters.domain import FindingKind
from app.decisions.matters.models import DecisionFinding
from app.decisions.matters.queries import evidence, findings, unruled
from app.decisions.matters.services import lifecycle
from app.decisions.matters.services.legacy import FindingCandidate
from app.decisions.matters.services.matter import Matter, find_matter
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError
from app.kernel.database import db
from app.meetings.minutes import queries as minutes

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
    candidates += _check_caseless(session, cases, board_id)
    return candidates


def list_caseless_of_meeting(session: Session, meeting_id: int) -> list[FindingCandidate]:
    """Run the check on one meeting only, and only on its §§ without a case."""
    cases = register_hooks.list_funding_cases(session)
    return list(_check_caseless(session, cases, organisation.get_board(session).id, meeting_id)) if cases else []


def _build_candidate(case: FundingCase, paragraph_id: int, sentence: str) -> FindingCandidate:
    """Use the same identity for §§ with and without a case, so that linking a § does not create a second finding."""
    return FindingCandidate(
        FindingKind.LATER_PARAGRAPH, _INVARIANT, sentence, case.case_id, paragraph_id, source="unruled"
    )


def _check_case(session: Session, case: FundingCase, board_id: int) -> Iterator[FindingCandidate]:
    """Yield the §§ in a case where the deciding body decided in free text only."""
    for signed in queries.list_signed(session, case.case_id):
        if signed.ruling or signed.paragraph_id is None or not case.was_open_on(signed.meeting_on):
            continue
        matter = find_matter(session, case.case_id)
        is_deciding_body = matter.is_decided_by(signed.body_id) if matter else signed.body_id == board_id
        if not is_deciding_body or (matter and _is_handled_elsewhere(matter, signed)):
            continue
        if unruled.list_unconfirmed_clauses(session, signed.paragraph_id):
            sentence = (
                f"Paragrafen hör till ärendet om {case.title}, men beslutet finns bara som text och har inte fått "
                "verkan. Kontrollera om den avgör eller ändrar något."
            )
            yield _build_candidate(case, signed.paragraph_id, sentence)


def _is_handled_elsewhere(matter: Matter, signed: DecisionRecorded) -> bool:
    """Return whether the § awaits or has a ruling, is superseded by a later one, or is covered by another check."""
    # A signed § is registered as a record in the case, so record ids identify the §§ and give their order.
    awaiting = matter.find_awaiting()
    if awaiting and awaiting.record_id == signed.record_id:
        return True
    if unruled.has_applied_ruling(matter.session, signed.record_id) or lifecycle.has_later_ruling(matter, signed):
        return True
    for effect in matter.list_effects():
        if effect.record_id >= signed.record_id:
            return True  # a ruling from this § or a later one is in effect
        if signed.text_only and not effect.ruling.verdict.postpones:
            # The § was locked before Klubba stored rulings, and follows a decision. ``services.legacy`` reports it.
            return True
    return False


def _check_caseless(
    session: Session, cases: Sequence[FundingCase], board_id: int, meeting_id: int | None = None
) -> Iterator[FindingCandidate]:
    """Yield the §§ without a case that mention an application or a grant, and do more than take note of it."""
    for paragraph, meeting in unruled.list_caseless(session, board_id, meeting_id):
        if not paragraph.texts:
            continue
        open_cases = [case for case in cases if case.was_open_on(meeting.held_on)]
        for case in list_named_cases(open_cases, [paragraph.heading, *paragraph.texts]):
            if not only_takes_note(unruled.list_unconfirmed_clauses(session, paragraph.id), case.name):
                sentence = (
                    f"Paragrafen nämner {case.title}, men hör inte till något ärende och har inte fått verkan. "
                    "Kontrollera om den avgör eller ändrar något."
                )
                yield _build_candidate(case, paragraph.id, sentence)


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
    as_signed = findings.find_frozen_row(session, paragraph.id)
    if as_signed is None or as_signed["dnr"]:  # "dnr" is the case number in the signed minutes
        return False
    return not unruled.has_applied_ruling(session, paragraph.record_id)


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
