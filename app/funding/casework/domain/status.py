"""Choose the status that is shown for a grant, at any stage from draft application to final settlement. Pure."""

from dataclasses import dataclass

from app.funding.applications import domain
from app.funding.applications.domain import ApplicationOutcome, ApplicationState, DecisionKind

_MARKS = {ApplicationState.DRAFT: "draft"} | dict.fromkeys(domain.ENDED, "skipped")


@dataclass(frozen=True, slots=True)
class StatusFacts:
    """An application's progress. ``initiative_status`` is set once it is signed, for readers of the initiative."""

    state: ApplicationState
    outcome: ApplicationOutcome | None = None
    is_declined: bool = False
    completion_open: bool = False
    last_decision: DecisionKind | None = None
    initiative_status: tuple[str, str] | None = None


def get_grant_status(facts: StatusFacts, *, for_applicant: bool) -> tuple[str, str]:
    """Return (icon, label) of the latest stage. The applicant is not shown the office's internal steps (rule DEC)."""
    if facts.initiative_status:
        return facts.initiative_status
    if facts.is_declined:
        return "skipped", domain.DECLINED_WORD
    if facts.outcome:
        return "done" if facts.outcome in domain.GRANTED else "rejected", domain.OUTCOME_WORDS[facts.outcome]
    awaits_completion = facts.completion_open and facts.state in domain.PENDING
    mark = "warning" if awaits_completion else _MARKS.get(facts.state, "current")
    if for_applicant:
        return mark, domain.get_applicant_status_label(
            facts.state, completion_open=facts.completion_open, last_decision=facts.last_decision
        )
    return mark, "Väntar på komplettering" if awaits_completion else domain.OFFICE_WORDS[facts.state]
