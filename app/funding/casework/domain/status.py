"""Choose the status that is shown for a grant, at any stage from draft application to final settlement. Pure."""

from dataclasses import dataclass

from app.funding.applications.domain import states
from app.funding.applications.domain.states import ApplicationOutcome, ApplicationState, DecisionKind

_ICONS = {ApplicationState.DRAFT: "draft"} | dict.fromkeys(states.ENDED, "skipped")


@dataclass(frozen=True, slots=True)
class StatusFacts:
    """An application's progress. A granted one becomes an initiative when its agreement is signed."""

    state: ApplicationState
    outcome: ApplicationOutcome | None = None
    is_declined: bool = False  # the applicant has turned the grant down
    completion_open: bool = False  # a request for more information (komplettering) is unanswered
    last_decision: DecisionKind | None = None
    initiative_status: tuple[str, str] | None = None  # the initiative's icon and label, if the user may read it


def get_grant_status(facts: StatusFacts, *, for_applicant: bool) -> tuple[str, str]:
    """Return (icon, label) of the latest stage. The applicant is not shown the office's internal steps (rule DEC)."""
    if facts.initiative_status:
        return facts.initiative_status
    if facts.is_declined:
        return "skipped", states.DECLINED_WORD
    if facts.outcome:
        icon = "done" if facts.outcome in states.GRANTED else "rejected"
        return icon, states.OUTCOME_WORDS[facts.outcome]
    awaits_completion = facts.completion_open and facts.state in states.PENDING
    icon = "warning" if awaits_completion else _ICONS.get(facts.state, "current")
    if for_applicant:
        return icon, states.get_applicant_status_label(
            facts.state, completion_open=facts.completion_open, last_decision=facts.last_decision
        )
    label = "Väntar på komplettering" if awaits_completion else states.OFFICE_WORDS[facts.state]
    return icon, label
