"""A matter's life cycle: onto an agenda, decided in a §, in effect when attested (rule DEC)."""

from collections.abc import Sequence
from dataclasses import replace

from sqlalchemy.orm import Session

from app.association.organisation import queries as organisation
from app.association.organisation.domain import format_mid_sentence
from app.association.register import queries as register_queries
from app.association.register.domain import AgendaMatter, DecisionRecorded
from app.association.register.domain.rulings import MatterRuling, MatterStage, ruling_to_json
from app.decisions.matters import queries
from app.decisions.matters.domain import Origin
from app.decisions.matters.models import SignedRuling
from app.decisions.matters.services.matter import Matter, find_matter
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError, format_error
from app.kernel.database import audit_log
from app.kernel.text.swedish import format_day
from app.meetings.agenda import queries as agenda_queries
from app.meetings.agenda import services as agenda_services
from app.meetings.agenda.domain import AGENDA_OPEN
from app.meetings.minutes import queries as minutes
from app.meetings.minutes.domain.endings import IMMEDIATE_CLAUSE

PENDING = frozenset({MatterStage.WAITING, MatterStage.ON_AGENDA})
record_audit = audit_log.Recorder("matter")


def list_deciding(matter: Matter) -> list[minutes.Treatment]:
    """List the open items and §§ of the deciding body that are about the matter as it is now."""
    return [
        treatment
        for treatment in minutes.list_open_treatments(matter.session, matter.case_id)
        if matter.is_decided_by(treatment.meeting.body_id)
        and (treatment.ruling is None or treatment.ruling.version == matter.version)
    ]


def place_on_agenda(matter: Matter, *, actor: Actor, meeting_id: int, proposal: AgendaMatter) -> None:
    """Put a matter on an agenda; if that body decides it, take it off other agendas.

    On the deciding body's agenda it leaves that body's other agendas. Another body only prepares:
    its item proposes the ruling in words, and the matter goes on waiting.

    Raises:
        DomainError: ``matter.meeting_begun``; ``meeting.agenda_closed``.
    """
    session = matter.session
    if not matter.is_decided_by(agenda_queries.get_meeting(session, meeting_id).body_id):
        board = format_mid_sentence(organisation.get_board(session).name)
        ruled = proposal.ruling.clauses if proposal.ruling else ()
        advice = tuple(f"föreslå {board} att {text}" for text in ruled)
        prepared = replace(proposal, ruling=None, clauses=advice)
        agenda_services.put_case_on_agenda(session, actor, meeting_id, prepared)
        return
    begun = [treatment for treatment in list_deciding(matter) if treatment.meeting.state not in AGENDA_OPEN]
    if any(treatment.ruling or matter.stage is MatterStage.ON_AGENDA for treatment in begun):
        raise DomainError("matter.meeting_begun")
    agenda_services.put_case_on_agenda(session, actor, meeting_id, proposal)
    preparing = [
        treatment.meeting.id
        for treatment in minutes.list_open_treatments(session, matter.case_id)
        if treatment.ruling is None and not matter.is_decided_by(treatment.meeting.body_id)
    ]
    agenda_services.take_case_off_agenda(session, actor, matter.case_id, keep_meeting_ids=[meeting_id, *preparing])
    sync_agenda_stage(session, actor, matter.case_id)


def call_up_matter(session: Session, actor: Actor, case_id: int, meeting_id: int) -> bool:
    """Put the case's matter on an agenda if it is waiting; return whether it was."""
    matter = find_matter(session, case_id)
    if matter is None or matter.stage is not MatterStage.WAITING:
        return False
    matter.call_up(actor, meeting_id)
    return True


def sync_agenda_stage(session: Session, actor: Actor | None, case_id: int) -> None:
    """Set a matter's stage to on-agenda exactly when the deciding body has an open item.

    An item without a proposed ruling keeps a matter there, but does not put it there.
    """
    matter = find_matter(session, case_id)
    if matter is None or matter.stage not in PENDING or matter.find_awaiting():
        return
    is_placed = matter.stage is MatterStage.ON_AGENDA
    deciding = list_deciding(matter)
    placed = [treatment for treatment in deciding if treatment.is_proposed] or (deciding if is_placed else [])
    if placed:
        matter.on_placed(actor, placed[0].meeting.held_on)
    elif is_placed:
        matter.on_left(actor)


def has_later_ruling(matter: Matter, signed: DecisionRecorded) -> bool:
    """Tell whether the deciding body has settled the matter in a later attested §."""
    treatments = minutes.list_signed_treatments(matter.session, matter.case_id)
    ids = [treatment.paragraph.id for treatment in treatments if treatment.paragraph]
    later = treatments[ids.index(signed.paragraph_id) + 1 :] if signed.paragraph_id in ids else []
    return any(
        matter.is_decided_by(treatment.meeting.body_id)
        and (
            (treatment.ruling is not None and not treatment.ruling.verdict.postpones)
            or (treatment.paragraph and matter.find_ruling_in_effect(treatment.paragraph.record_id or 0))
        )
        for treatment in later
    )


def on_decision_recorded(session: Session, _actor: Actor | None, signed: DecisionRecorded) -> None:
    """Apply a newly attested §'s ruling, or leave it for two people to state. Idempotent.

    A § that should have a ruling and has none, or one that no longer fits, waits for two people.
    """
    matter = find_matter(session, signed.case_id)
    if matter is None:
        return
    matter.lock()
    if any(row.record_id == signed.record_id for row in queries.list_applied(session, signed.case_id)):
        return
    ruling = signed.ruling or _match_legacy_ruling(matter, signed)
    counts = _is_decisive(matter, signed, ruling)
    matter.on_signed(signed, counts=counts)
    if not counts:
        return
    if obstacle := _find_obstacle(matter, ruling):
        matter.await_ruling(signed)
        sentence = f"tog emot {format_citation(signed)}, vars beslut kansliet behöver ange"
        case = register_queries.get_case(session, signed.case_id)
        record_audit(session, None, case, "awaits_ruling", sentence, why=format_error(obstacle))
        return
    row = build_signed_ruling(signed, Origin.MINUTES, ruling, signed.clauses)
    apply_ruling(matter, None, row, signed, cause=format_citation(signed))  # No actor: the last signature triggered it


def _find_obstacle(matter: Matter, ruling: MatterRuling | None) -> DomainError | None:
    """Return the error that keeps a ruling from being applied, or None."""
    if ruling is None:
        return DomainError("decision.no_verdict")
    try:
        if not ruling.verdict.postpones:
            matter.check_ruling(ruling)
    except DomainError as error:
        return error
    return None


def _is_decisive(matter: Matter, signed: DecisionRecorded, ruling: MatterRuling | None) -> bool:
    """Tell whether this attested § is the one that decides or postpones the matter."""
    if not (matter.accepts_ruling and matter.is_decided_by(signed.body_id)):
        return False
    if has_later_ruling(matter, signed):
        return False
    if ruling is None:
        return signed.text_only and matter.stage in PENDING and not _is_open_elsewhere(matter, signed)
    if not ruling.verdict.postpones:
        return True
    is_current = ruling.version in {"", matter.version}
    return matter.stage in PENDING and is_current and not _is_open_elsewhere(matter, signed)


def _is_open_elsewhere(matter: Matter, signed: DecisionRecorded) -> bool:
    """Tell whether another open item or § has the matter for a decision."""
    return any(
        treatment.ruling and (treatment.paragraph is None or treatment.paragraph.id != signed.paragraph_id)
        for treatment in list_deciding(matter)
    )


def _match_legacy_ruling(matter: Matter, signed: DecisionRecorded) -> MatterRuling | None:
    """Find the ruling whose clauses exactly match a § locked by an earlier release."""
    if not signed.text_only or matter.stage not in PENDING:
        return None
    if signed.paragraph_id and minutes.has_deliberation(matter.session, signed.paragraph_id):
        return None
    return next(
        (
            ruling
            for ruling in matter.list_printed_rulings()
            if signed.clauses in {ruling.clauses, (*ruling.clauses, IMMEDIATE_CLAUSE)}
        ),
        None,
    )


def format_citation(signed: DecisionRecorded) -> str:
    return f"{signed.paragraph_label} den {format_day(signed.meeting_on)}"


def build_signed_ruling(
    signed: DecisionRecorded, origin: Origin, ruling: MatterRuling | None, clauses: Sequence[str]
) -> SignedRuling:
    return SignedRuling(
        case_id=signed.case_id,
        record_id=signed.record_id,
        paragraph_id=signed.paragraph_id,
        origin=origin,
        content=ruling_to_json(ruling),
        clauses=list(clauses),
        stated_at=clock.now(),
    )


def apply_ruling(
    matter: Matter, actor: Actor | None, row: SignedRuling, signed: DecisionRecorded, *, cause: str
) -> None:
    """Put a ruling into effect, store it, and delete the §'s unconfirmed statements.

    This is the only way to an outcome. ``cause`` explains a revision.
    """
    session, ruling = matter.session, MatterRuling.from_json(row.content)
    if ruling is None:
        matter.await_ruling(None)
    elif matter.stage is MatterStage.DECIDED:
        matter.on_revised(actor, ruling, signed, clauses=row.clauses, cause=cause)
    elif ruling.verdict.postpones:
        matter.on_returned(actor, ruling, signed)
    else:
        matter.on_adopted(actor, ruling, signed)
    row.applied_at = clock.now()
    session.add(row)
    session.flush()
    for overtaken in queries.list_unconfirmed(session, signed.record_id):
        session.delete(overtaken)


def on_corrected(session: Session, actor: Actor, paragraph_id: int, ruling: MatterRuling, cause: str) -> None:
    """Apply the ruling of a signed rättelse; the §'s other att-satser are kept."""
    case_id = minutes.get_paragraph(session, paragraph_id).case_id
    matter = find_matter(session, case_id)
    if matter is None:
        raise DomainError("matter.not_open")
    matter.lock()
    signed = next(
        candidate
        for candidate in queries.list_signed(session, matter.case_id)
        if candidate.paragraph_id == paragraph_id
    )
    before = matter.find_ruling_in_effect(signed.record_id)
    if before is None:
        raise DomainError("matter.later_ruling")
    matter.check_ruling(ruling)
    rows = [
        applied for applied in queries.list_applied(session, matter.case_id) if applied.record_id == signed.record_id
    ]
    replaced = {*before.clauses, *(text for applied in rows if applied.content for text in applied.content["clauses"])}
    others = [text for text in (rows[-1].clauses if rows else signed.clauses) if text not in replaced]
    row = build_signed_ruling(signed, Origin.CORRECTION, ruling, [*ruling.clauses, *others])
    row.stated_by_id, row.stated_by = actor.person_id, actor.name
    apply_ruling(matter, actor, row, signed, cause=cause)
