"""Apply the ruling of a § when its last signer has signed, or when a rättelse of it is signed.

A *matter* is what the § decides on: an application, a budget or a document. For a signed §, ``on_decision_recorded``:

1. finds the case's matter, and stops if there is none or the § has already been applied;
2. stops if this § does not decide the matter, for example because another body only prepared it;
3. leaves the ruling for two people to enter, if it is missing or no longer fits the matter;
4. otherwise puts it into effect, through ``gate``.
"""

from sqlalchemy.orm import Session

from app.association.register import queries as register_queries
from app.association.register.domain.authority import Origin, SignedCorrection, SignedParagraph
from app.association.register.domain.matters import DecisionRecorded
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
from app.meetings.minutes.domain.decision.standard_clauses import IMMEDIATE_CLAUSE


def on_decision_recorded(session: Session, _actor: Actor | None, signed: DecisionRecorded) -> None:
    """Apply a newly signed §'s ruling, or leave it for two people to enter. Idempotent."""
    matter = find_matter(session, signed.case_id)
    if matter is None:
        return
    matter.lock()
    if queries.list_applied(session, signed.case_id, signed.record_id):
        return
    ruling = signed.ruling or _match_legacy_ruling(matter, signed)
    is_decisive = _is_decisive(matter, signed, ruling)
    matter.on_signed(signed, is_decisive=is_decisive)
    if not is_decisive:
        return
    authority = SignedParagraph()
    try:
        gate.check_ruling(matter, ruling, authority, signed)
    except DomainError as error:  # the ruling no longer fits the matter, or an earlier release stored none
        _leave_for_two_people(matter, signed, error)
    else:
        gate.put_into_effect(matter, ruling, authority, signed, actor=None)  # no single signer did it


def _is_decisive(matter: Matter, signed: DecisionRecorded, ruling: MatterRuling | None) -> bool:
    """Check whether this § is the one that decides or postpones the matter."""
    if not matter.accepts_ruling:
        return False  # it is still being prepared, or has ended
    if not matter.is_decided_by(signed.body_id):
        return False  # this body only prepares it
    if has_later_ruling(matter, signed):
        return False  # the minutes were signed out of order
    if ruling is None:
        # Only a § that an earlier release froze as plain text can decide without a ruling. ``SignedParagraph``
        # then refuses the missing ruling, which leaves it for two people to enter.
        return signed.text_only and _waits_only_for(matter, signed)
    if ruling.verdict.postpones:
        # A postponement must not send the matter back to wait if a later meeting has already taken it up.
        is_about_current_version = ruling.version in {"", matter.version}  # "" if the matter has no versions
        return is_about_current_version and _waits_only_for(matter, signed)
    # An adoption or a rejection counts, unless it rejects a version that has been changed since.
    return not is_overtaken_rejection(matter, ruling, signed.meeting_on)


def _waits_only_for(matter: Matter, signed: DecisionRecorded) -> bool:
    """Check that the matter is undecided, and that no other agenda item or unsigned § proposes a ruling on it."""
    if matter.stage not in PENDING:
        return False
    for treatment in list_deciding(matter):
        is_this_paragraph = treatment.paragraph is not None and treatment.paragraph.id == signed.paragraph_id
        if treatment.ruling and not is_this_paragraph:
            return False
    return True


def _match_legacy_ruling(matter: Matter, signed: DecisionRecorded) -> MatterRuling | None:
    """Find the ruling of a § that an earlier release froze as plain text, if its att-satser match one exactly."""
    if not signed.text_only or matter.stage not in PENDING:
        return None
    if signed.paragraph_id and minutes.has_deliberation(matter.session, signed.paragraph_id):
        return None  # a motion or a vote may have changed what the words mean
    for ruling in matter.list_printed_rulings():
        if signed.clauses in {ruling.clauses, (*ruling.clauses, IMMEDIATE_CLAUSE)}:
            return ruling
    return None


def _leave_for_two_people(matter: Matter, signed: DecisionRecorded, error: DomainError) -> None:
    """Make the matter wait until one person has entered the §'s ruling and another has confirmed it."""
    matter.await_ruling(signed)
    case = register_queries.get_case(matter.session, signed.case_id)
    sentence = f"tog emot {format_citation(signed)}, vars beslut kansliet behöver ange"
    record_audit(matter.session, None, case, "awaits_ruling", sentence, why=format_error(error))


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
    clauses = [*ruling.clauses, *_list_other_clauses(matter, signed)]
    row = gate.build_row(signed, Origin.CORRECTION, ruling, clauses)
    row.stated_by_id, row.stated_by = actor.person_id, actor.name
    gate.put_into_effect(matter, ruling, authority, signed, actor=actor, cause=cause, row=row)


def _list_other_clauses(matter: Matter, signed: DecisionRecorded) -> list[str]:
    """List the §'s att-satser as they now stand, except those that came from one of its rulings.

    Example: the § grants an amount, and also gives the director a task. A rättelse of the amount keeps the task.
    """
    rows = queries.list_applied(matter.session, signed.case_id, signed.record_id)
    ruling_clauses = {text for row in rows if row.content for text in row.content["clauses"]}
    if in_effect := matter.find_ruling_in_effect(signed.record_id):  # an earlier release stored no row for it
        ruling_clauses.update(in_effect.clauses)
    current_clauses = rows[-1].clauses if rows else signed.clauses
    return [text for text in current_clauses if text not in ruling_clauses]


def _load_paragraph(session: Session, paragraph_id: int) -> tuple[Matter, DecisionRecorded]:
    """Return a signed §'s matter, and the § as it was recorded."""
    matter = find_matter(session, minutes.get_paragraph(session, paragraph_id).case_id)
    if matter is None:
        raise DomainError("matter.not_open")
    candidates = queries.list_signed(session, matter.case_id)
    return matter, next(signed for signed in candidates if signed.paragraph_id == paragraph_id)
