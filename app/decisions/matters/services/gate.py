"""Put a ruling into effect. Every decision on a matter passes through here (rule DEC; see ADR 65).

A *ruling* is a verdict with its terms, such as a grant and its amounts. An *authority* is the ground on which it is
made: a signed §, a rättelse, a delegation and so on. Each has its own rules, in ``register.domain.authority``.

``put_into_effect`` locks the matter, checks the ruling and its signatures, tells the matter, and stores the ruling.
Pages call ``check_open`` and ``check_ruling`` first, so that nobody signs a ruling that would then be refused.
"""

from collections.abc import Sequence

from app.association.register.domain.authority import BETWEEN_MEETINGS, Authority, DelegateCorrection, Origin
from app.association.register.domain.matters import DecisionRecorded
from app.association.register.domain.rulings import MatterRuling, MatterStage, ruling_to_json
from app.decisions.matters import queries
from app.decisions.matters.models import SignedRuling
from app.decisions.matters.services import lifecycle
from app.decisions.matters.services.matter import Matter
from app.decisions.matters.services.situation import StoredSituation
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.meetings.agenda import services as agenda_services
from app.meetings.minutes import services as minutes_services


def put_into_effect(
    matter: Matter,
    ruling: MatterRuling | None,
    authority: Authority,
    decision: DecisionRecorded,
    *,
    actor: Actor | None,
    cause: str = "",
    row: SignedRuling | None = None,
) -> None:
    """Check a ruling against its authority and its matter, apply it, and store it.

    Args:
        ruling: None if the decision turns out not to decide the matter.
        decision: the § or other record that the ruling comes from.
        cause: why an earlier ruling is replaced, for the log. By default, the decision's citation.
        row: the row to store, if it names who entered the ruling or has other att-satser than the decision.
    """
    matter.lock()
    check_ruling(matter, ruling, authority, decision)
    authority.check_signers(StoredSituation(matter, decision), ruling)

    is_outside_klubba = authority.origin is None  # the minutes are kept elsewhere, and no ruling is stored here
    is_new_between_meetings = authority.origin in BETWEEN_MEETINGS and not isinstance(authority, DelegateCorrection)
    if ruling is None and is_outside_klubba:
        # The office takes back an outside decision that it registered by mistake.
        matter.on_registration_undone(actor)
    elif ruling is None:
        # Two people have found that the § decides nothing, so the matter stops waiting for it.
        matter.stop_awaiting_ruling()
    elif is_new_between_meetings:
        # A delegate has decided, or the board per capsulam. No meeting needs the matter any more.
        agenda_services.take_case_off_agenda(matter.session, actor, matter.case_id)
        matter.on_decided_between_meetings(actor, ruling, decision)
    elif matter.stage is MatterStage.DECIDED:
        # A rättelse, a delegate's correction or a new decision replaces the ruling in effect.
        clauses = row.clauses if row else decision.clauses
        matter.on_revised(actor, ruling, decision, clauses=clauses, cause=cause or lifecycle.format_citation(decision))
    elif ruling.verdict.postpones:
        # The matter is tabled or referred back.
        matter.on_returned(actor, ruling, decision)
    else:
        # The usual case: a meeting adopts or rejects the matter.
        matter.on_adopted(actor, ruling, decision)

    if authority.origin is not None:
        _store(matter, row or build_row(decision, authority.origin, ruling, decision.clauses))


def check_open(matter: Matter, authority: Authority, decision: DecisionRecorded) -> None:
    """Refuse a matter that the authority cannot rule on now, whatever the ruling. Read-only."""
    authority.check_open(StoredSituation(matter, decision))


def check_ruling(matter: Matter, ruling: MatterRuling | None, authority: Authority, decision: DecisionRecorded) -> None:
    """Run every check of ``put_into_effect`` but that of the signatures. Read-only."""
    check_open(matter, authority, decision)
    authority.check_ruling(StoredSituation(matter, decision), ruling)
    if ruling is None:
        return
    if ruling.verdict.postpones and authority.origin is Origin.MINUTES:
        return  # a signed postponement stands as it is: 0.1.0 and 0.2.0 asked for no reason or day
    minutes_services.check_ruling(matter, ruling, decision.meeting_on)  # the matter's own rules, such as its amounts


def build_row(
    decision: DecisionRecorded, origin: Origin, ruling: MatterRuling | None, clauses: Sequence[str]
) -> SignedRuling:
    """Build the row that stores a ruling. It counts only once it has been put into effect."""
    return SignedRuling(
        case_id=decision.case_id,
        record_id=decision.record_id,
        paragraph_id=decision.paragraph_id,
        origin=origin,
        content=ruling_to_json(ruling),
        clauses=list(clauses),
        stated_at=clock.now(),
    )


def _store(matter: Matter, row: SignedRuling) -> None:
    """Store a ruling as applied, and delete any other for the same § that still waits for a second person."""
    row.applied_at = clock.now()
    matter.session.add(row)
    matter.session.flush()
    for unconfirmed in queries.list_unconfirmed(matter.session, row.record_id):
        matter.session.delete(unconfirmed)
