"""A ruling for a § that was signed without one: one person states it and another confirms it."""

from dataclasses import replace
from typing import TYPE_CHECKING

from sqlalchemy.orm import Session

from app.association.register import queries as register_queries
from app.association.register.domain.authority import Origin, Statement
from app.association.register.domain.matters import DecisionRecorded
from app.association.register.domain.rulings import MatterRuling
from app.association.register.services import records as register_records
from app.decisions.matters import queries
from app.decisions.matters.domain import CONFIRM_RULING
from app.decisions.matters.models import DecisionFinding, SignedRuling
from app.decisions.matters.queries import evidence, shared_paragraphs
from app.decisions.matters.queries.recusals import list_recusals, map_related_cases
from app.decisions.matters.services import gate, lifecycle
from app.decisions.matters.services.matter import Matter, find_matter
from app.decisions.matters.services.recusals import require_impartial
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError, NotFound, format_error
from app.kernel.database import db

if TYPE_CHECKING:
    from app.meetings.minutes.models import Paragraph


def load_signed(session: Session, case_id: int, record_id: int) -> tuple[Matter, DecisionRecorded]:
    """Return a matter and one attested § about it; raises NotFound."""
    matter = db.or_404(find_matter(session, case_id))
    candidates = [*queries.list_signed(session, case_id), matter.find_awaiting()]
    for signed in filter(None, candidates):
        if signed.record_id == record_id:
            return matter, signed
    raise NotFound


def is_awaiting(matter: Matter, signed: DecisionRecorded) -> bool:
    awaiting = matter.find_awaiting()
    return awaiting is not None and awaiting.record_id == signed.record_id


def describe_obstacle(matter: Matter, signed: DecisionRecorded) -> str:
    """Return why two people cannot give the § a ruling, or an empty string."""
    try:
        gate.check_open(matter, Statement(), signed)
    except DomainError as error:
        return format_error(error)
    return ""


def _check_stated_ruling(matter: Matter, signed: DecisionRecorded, ruling: MatterRuling | None, actor: Actor) -> None:
    """Refuse a recused person, and a ruling that is invalid, changes nothing, or is for a § that is not open."""
    require_impartial(matter.session, [matter.case_id], actor.person_id)
    gate.check_open(matter, Statement(), signed)
    in_effect = matter.find_ruling_in_effect(signed.record_id)
    if ruling is None:
        if not is_awaiting(matter, signed):
            raise DomainError("matter.in_effect", field="ruling_verdict")
    elif ruling.has_same_effect(in_effect):
        raise DomainError("matter.same_ruling", field="ruling_verdict")
    else:
        gate.check_ruling(matter, ruling, Statement(), signed)


def state_ruling(
    session: Session, *, actor: Actor, case_id: int, record_id: int, ruling: MatterRuling | None
) -> SignedRuling:
    """State what a signed § decides; None says that it does not decide the matter.

    It replaces a statement that nobody has confirmed, and has no effect until somebody does.

    Raises:
        DomainError: as :func:`gate.check_open`; on the field of the ruling that is wrong.
    """
    matter, signed = load_signed(session, case_id, record_id)
    matter.lock()
    _check_stated_ruling(matter, signed, ruling, actor)
    # The signed att-satser may go against a vote or a rättelse, so letters quote the ruling.
    clauses = ruling.clauses if ruling else signed.clauses
    earlier = queries.list_unconfirmed(session, record_id)
    row = gate.build_row(signed, Origin.STATED, ruling, clauses)
    row.stated_by_id, row.stated_by = actor.person_id, actor.name
    if (link := shared_paragraphs.find_shared(session, case_id)) and link.record_id == record_id:
        row.clause_positions = link.clause_positions
        row.correction_count = len(shared_paragraphs.list_corrections(session, db.require(link.paragraph_id)))
    session.add(row)
    session.flush()  # before the others leave, so that its id is a new one
    for replaced in earlier:
        session.delete(replaced)
    sentence = f"angav vad som beslutades i {lifecycle.format_citation(signed)}"
    case = register_queries.get_case(session, case_id)
    lifecycle.record_audit(session, actor, case, "stated", sentence, ruling=row.content)
    return row


def share_paragraph(session: Session, *, actor: Actor, case_id: int, paragraph: Paragraph, positions: list[int]) -> int:
    """Link a case to some att-satser of a signed §, and return the id of the §'s record in the case.

    The link is an empty statement, which the caller replaces through :func:`state_ruling`.
    """
    link = shared_paragraphs.find_shared(session, case_id)
    if link is None:
        signed = queries.describe_paragraph(session, paragraph, case_id, record_id=0)
        record = register_records.register_decision(
            session,
            actor=actor,
            case_id=case_id,
            meeting_on=signed.meeting_on,
            body_name=signed.body_name,
            paragraph_label=signed.paragraph_label,
            file_version_id=db.require(evidence.find_holding_version(session, paragraph.id)).file_version_id,
        )
        link = gate.build_row(replace(signed, record_id=record.id), Origin.STATED, None, ())
        session.add(link)
    link.clause_positions = positions
    session.flush()
    return link.record_id


def find_waiting_change(session: Session, finding: DecisionFinding) -> SignedRuling | None:
    """Return the unconfirmed ruling that would carry out a finding's § on the finding's grant."""
    if finding.case_id is None:
        return None
    case_ids = map_related_cases(session, [finding.case_id])[finding.case_id]
    rows = shared_paragraphs.list_shared(session, SignedRuling.paragraph_id == finding.paragraph_id)
    return next((row for row in rows if row.case_id in case_ids and not row.applied_at), None)


def may_confirm(session: Session, actor: Actor, row: SignedRuling) -> bool:
    """Return whether the person may confirm a stated ruling: she has not stated it, and is not recused."""
    if not actor.may(CONFIRM_RULING) or row.stated_by_id == actor.person_id:
        return False
    return all(recusal.person_id != actor.person_id for recusal in list_recusals(session, [row.case_id]))


def confirm_ruling(session: Session, *, actor: Actor, case_id: int, record_id: int, ruling_id: int) -> None:
    """Confirm another person's stated ruling, and put it into effect.

    Raises:
        DomainError: ``matter.changed``, ``matter.same_person``; as :func:`state_ruling`.
    """
    matter, signed = load_signed(session, case_id, record_id)
    matter.lock()
    row = next(
        (candidate for candidate in queries.list_unconfirmed(session, record_id) if candidate.id == ruling_id), None
    )
    if row is None:
        raise DomainError("matter.changed")
    if row.clause_positions and shared_paragraphs.is_outdated(session, row):
        raise DomainError("matter.corrected_since")
    ruling, authority = MatterRuling.from_json(row.content), Statement(row.stated_by_id, actor.person_id)
    _check_stated_ruling(matter, signed, ruling, actor)
    row.confirmed_by_id, row.confirmed_by = actor.person_id, actor.name
    cause = f"Rättad registrering av {lifecycle.format_citation(signed)}"
    gate.put_into_effect(matter, ruling, authority, signed, actor=actor, cause=cause, row=row)
    sentence = f"bekräftade det som {row.stated_by} har angett om {lifecycle.format_citation(signed)}"
    case = register_queries.get_case(session, case_id)
    lifecycle.record_audit(session, actor, case, "confirmed", sentence, ruling=row.content)
    lifecycle.sync_agenda_stage(session, actor, case_id)
