"""Put the ruling that the secretary has entered into the draft of a §. Pure."""

from dataclasses import replace

from app.association.register.domain.rulings import MatterRuling
from app.kernel.core.errors import DomainError
from app.meetings.minutes.domain.decision.decision_draft import RULING_KEY, Draft
from app.meetings.minutes.domain.decision.decision_result import Decision
from app.meetings.minutes.domain.decision.standard_clauses import Ending
from app.meetings.minutes.domain.terms import Outcome
from app.meetings.minutes.domain.voting import motions


def with_ruling(draft: Draft, decision: Decision, ruling: MatterRuling | None) -> Draft:
    """Return the draft after the secretary has saved the ruling's fields. No other att-sats is touched.

    Raises:
        DomainError: ``decision.set_by_motion``, if a winning motion has replaced or postponed the ruling.
    """
    if decision.ruling_motion is not None:
        raise DomainError("decision.set_by_motion")
    if decision.standing.rejected:
        return replace(draft, ruling_if_rejected=ruling)
    if ruling and ruling.verdict.postpones and not ruling.has_same_effect(draft.ruling):
        return draft.with_postponement(Ending.from_ruling(ruling))
    generated = ruling.clauses if ruling else ()
    return replace(
        draft,
        ruling=ruling,
        outcome=draft.outcome if draft.outcome is Outcome.DECIDED else Outcome.NONE,
        postponements=tuple(each for each in draft.postponements if not motions.overlap(each.keys, [RULING_KEY])),
        # A § that was stored as text may hold the very sentences that the ruling generates.
        clauses=tuple(clause for clause in draft.clauses if clause.text not in generated),
    )
