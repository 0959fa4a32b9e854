"""The five steps of a meeting: how far each has come, and a short fact about it. Pure."""

from dataclasses import dataclass
from datetime import date

from app.kernel.text.stepper import Step
from app.kernel.text.swedish import pluralize
from app.meetings.agenda.domain import OPENED, MeetingState

_S = MeetingState

STEP_LABELS = {
    "agenda": "Dagordning",
    "summons": "Kallelse",
    "minutes": "Protokoll",
    "signing": "Justering",
    "after": "Efter mötet",
}
_DONE_COUNTS = {
    _S.PLANNED: 0,
    _S.DRAFTING: 0,
    _S.SUMMONED: 2,
    _S.IN_SESSION: 2,
    _S.MINUTES_DRAFTING: 2,
    _S.FROZEN: 3,
    _S.ATTESTED: 4,
    _S.POSTED: 4,
    _S.FINAL: 5,
}


@dataclass(frozen=True, slots=True)
class StepFacts:
    """What the steps tell of a meeting."""

    state: MeetingState
    held_on: date
    item_count: int | None = None  # None for a reader who does not see the office's draft
    summoned_on: date | None = None
    summon_by: date | None = None  # only while a summons is to be sent
    resumes_on: date | None = None


def build_steps(facts: StepFacts) -> dict[str, Step]:
    """Build the steps by key. A step's fact is its note followed by its date."""
    states = dict(zip(STEP_LABELS, _list_states(facts), strict=True))
    notes = {
        "agenda": _describe_agenda(facts),
        "summons": _describe_summons(facts),
        "minutes": _describe_minutes(facts),
        "signing": ({"done": "klar", "current": "pågår"}.get(states["signing"], ""), None),
        "after": (_describe_follow_up(facts.state), None),
    }
    return {key: Step(STEP_LABELS[key], states[key], day, note) for key, (note, day) in notes.items()}


def _list_states(facts: StepFacts) -> list[str]:
    if facts.state is _S.CANCELLED:
        return ["done" if facts.summoned_on else "skipped"] * 2 + ["skipped"] * 3
    done_count = _DONE_COUNTS[facts.state]
    states = (["done"] * done_count + ["current"] + ["coming"] * 4)[: len(STEP_LABELS)]
    if facts.state in OPENED and facts.summoned_on is None:
        states[1] = "skipped"
    return states


def _describe_agenda(facts: StepFacts) -> tuple[str, None]:
    if facts.item_count is None:
        return "", None
    return pluralize(facts.item_count, "1 ärende", "ärenden"), None


def _describe_summons(facts: StepFacts) -> tuple[str, date | None]:
    if facts.summon_by:
        return "senast", facts.summon_by
    if facts.summoned_on:
        return "skickad", facts.summoned_on
    return "inte registrerad" if facts.state in OPENED else "inte skickad", None


def _describe_minutes(facts: StepFacts) -> tuple[str, date | None]:
    match facts.state:
        case _S.PLANNED | _S.DRAFTING | _S.SUMMONED:
            return "möte", facts.held_on
        case _S.IN_SESSION:
            return ("fortsätter", facts.resumes_on) if facts.resumes_on else ("mötet pågår", None)
        case _S.MINUTES_DRAFTING:
            return "skrivs", None
        case _S.CANCELLED:
            return "inget möte", None
        case _:
            return "låst", None


def _describe_follow_up(state: MeetingState) -> str:
    return {_S.POSTED: "anslaget", _S.FINAL: "klart", _S.CANCELLED: ""}.get(state, "anslag och brev")
