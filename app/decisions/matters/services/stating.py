"""A ruling for a § that was signed without one: one person states it and another confirms it."""

from sqlalchemy.orm import Session

from app.association.register import queries as register_queries
from app.association.register.domain import DecisionRecorded
from app.association.register.domain.rulings import MatterRuling
from app.decisions.matters import queries
from app.decisions.matters.domain import Origin
from app.decisions.matters.models import SignedRuling
from app.decisions.matters.services import lifecycle
from app.decisions.matters.services.matter import Matter, find_matter
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError, NotFound, format_error
from app.kernel.database import db
from app.meetings.minutes import services as minutes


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


def check_open(matter: Matter, signed: DecisionRecorded) -> None:
    """Refuse a § that cannot be given a ruling by two people.

    One that was signed with its ruling is changed only by a rättelse, unless that never applied.
    """
    if not (matter.accepts_ruling and matter.is_decided_by(signed.body_id)):
        raise DomainError("matter.not_open")
    if lifecycle.has_later_ruling(matter, signed):
        raise DomainError("matter.later_ruling")
    applied = queries.list_applied(matter.session, matter.case_id)
    is_applied = any(row.record_id == signed.record_id for row in applied)
    if not signed.text_only and (is_applied or signed.ruling is None):
        raise DomainError("matter.signed_with_ruling")


def describe_obstacle(matter: Matter, signed: DecisionRecorded) -> str:
    """Return the error message of ``check_open``, or an empty string if it passes."""
    try:
        check_open(matter, signed)
    except DomainError as error:
        return format_error(error)
    return ""


def _check_stated_ruling(matter: Matter, signed: DecisionRecorded, ruling: MatterRuling | None) -> None:
    """Refuse a ruling that is invalid, changes nothing, or is for a § that is not open."""
    check_open(matter, signed)
    in_effect = matter.find_ruling_in_effect(signed.record_id)
    if ruling is None:
        if not is_awaiting(matter, signed):
            raise DomainError("matter.in_effect", field="ruling_verdict")
    elif ruling.has_same_effect(in_effect):
        raise DomainError("matter.same_ruling", field="ruling_verdict")
    else:
        minutes.check_ruling(matter, ruling, signed.meeting_on)


def state_ruling(
    session: Session, *, actor: Actor, case_id: int, record_id: int, ruling: MatterRuling | None
) -> SignedRuling:
    """State what a signed § decides; None says that it does not decide the matter.

    It replaces a statement that nobody has confirmed, and has no effect until somebody does.

    Raises:
        DomainError: as :func:`check_open`; on the field of the ruling that is wrong.
    """
    matter, signed = load_signed(session, case_id, record_id)
    matter.lock()
    _check_stated_ruling(matter, signed, ruling)
    # The signed att-satser may go against a vote or a rättelse, so letters quote the ruling.
    clauses = ruling.clauses if ruling else signed.clauses
    earlier = queries.list_unconfirmed(session, record_id)
    row = lifecycle.build_signed_ruling(signed, Origin.STATED, ruling, clauses)
    row.stated_by_id, row.stated_by = actor.person_id, actor.name
    session.add(row)
    session.flush()  # before the others leave, so that its id is a new one
    for replaced in earlier:
        session.delete(replaced)
    sentence = f"angav vad som beslutades i {lifecycle.format_citation(signed)}"
    case = register_queries.get_case(session, case_id)
    lifecycle.record_audit(session, actor, case, "stated", sentence, ruling=row.content)
    return row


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
    if row.stated_by_id == actor.person_id:
        raise DomainError("matter.same_person")
    _check_stated_ruling(matter, signed, MatterRuling.from_json(row.content))
    row.confirmed_by_id, row.confirmed_by = actor.person_id, actor.name
    cause = f"Rättad registrering av {lifecycle.format_citation(signed)}"
    lifecycle.apply_ruling(matter, actor, row, signed, cause=cause)
    sentence = f"bekräftade det som {row.stated_by} har angett om {lifecycle.format_citation(signed)}"
    case = register_queries.get_case(session, case_id)
    lifecycle.record_audit(session, actor, case, "confirmed", sentence, ruling=row.content)
    lifecycle.sync_agenda_stage(session, actor, case_id)
