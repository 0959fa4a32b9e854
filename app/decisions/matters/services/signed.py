"""What a signed § and a signed rättelse bring to the gate."""

from sqlalchemy.orm import Session

from app.association.register import queries as register_queries
from app.association.register.domain import DecisionRecorded
from app.association.register.domain.authority import Origin, SignedCorrection, SignedParagraph
from app.association.register.domain.rulings import MatterRuling
from app.decisions.matters import queries
from app.decisions.matters.services import gate
from app.decisions.matters.services.lifecycle import (
    PENDING,
    format_citation,
    has_later_ruling,
    is_overtaken_rejection,
    list_deciding,
    record_audit,
)
from app.decisions.matters.services.matter import Matter, find_matter
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError, format_error
from app.meetings.minutes import queries as minutes
from app.meetings.minutes.domain.endings import IMMEDIATE_CLAUSE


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
    try:
        gate.check_ruling(matter, ruling, SignedParagraph(), signed)
    except DomainError as obstacle:
        matter.await_ruling(signed)
        sentence = f"tog emot {format_citation(signed)}, vars beslut kansliet behöver ange"
        case = register_queries.get_case(session, signed.case_id)
        record_audit(session, None, case, "awaits_ruling", sentence, why=format_error(obstacle))
        return
    # No actor: the last signature triggered it.
    gate.put_into_effect(matter, ruling, SignedParagraph(), signed, actor=None)


def _is_decisive(matter: Matter, signed: DecisionRecorded, ruling: MatterRuling | None) -> bool:
    """Tell whether this attested § is the one that decides or postpones the matter."""
    if not (matter.accepts_ruling and matter.is_decided_by(signed.body_id)):
        return False
    if has_later_ruling(matter, signed):
        return False
    if ruling is None:
        return signed.text_only and matter.stage in PENDING and not _is_open_elsewhere(matter, signed)
    if not ruling.verdict.postpones:
        return not is_overtaken_rejection(matter, ruling, signed.meeting_on)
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


def check_correction(session: Session, paragraph_id: int, ruling: MatterRuling) -> None:
    """Refuse a rättelse that could not take effect, whoever signed it."""
    matter, signed = _load_paragraph(session, paragraph_id)
    gate.check_ruling(matter, ruling, SignedCorrection(), signed)


def on_corrected(
    session: Session, actor: Actor, paragraph_id: int, ruling: MatterRuling, authority: SignedCorrection, cause: str
) -> None:
    """Apply the ruling of a signed rättelse; the §'s other att-satser are kept."""
    matter, signed = _load_paragraph(session, paragraph_id)
    matter.lock()
    before = matter.find_ruling_in_effect(signed.record_id)
    rows = [row for row in queries.list_applied(session, matter.case_id) if row.record_id == signed.record_id]
    replaced = {text for row in rows if row.content for text in row.content["clauses"]}
    replaced.update(before.clauses if before else ())
    others = [text for text in (rows[-1].clauses if rows else signed.clauses) if text not in replaced]
    row = gate.build_row(signed, Origin.CORRECTION, ruling, [*ruling.clauses, *others])
    row.stated_by_id, row.stated_by = actor.person_id, actor.name
    gate.put_into_effect(matter, ruling, authority, signed, actor=actor, cause=cause, row=row)


def _load_paragraph(session: Session, paragraph_id: int) -> tuple[Matter, DecisionRecorded]:
    matter = find_matter(session, minutes.get_paragraph(session, paragraph_id).case_id)
    if matter is None:
        raise DomainError("matter.not_open")
    candidates = queries.list_signed(session, matter.case_id)
    return matter, next(signed for signed in candidates if signed.paragraph_id == paragraph_id)
