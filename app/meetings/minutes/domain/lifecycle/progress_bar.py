"""Compute a meeting's progress bar: the state of each of its five steps, and a short note on it. Pure."""

from dataclasses import dataclass
from datetime import date

from app.kernel.text.stepper import Step
from app.kernel.text.swedish import pluralize
from app.meetings.agenda.domain.meeting.states import OPENED, MeetingState

STEP_LABELS = {
    "agenda": "Dagordning",
    "summons": "Kallelse",
    "minutes": "Protokoll",
    "signing": "Justering",
    "after": "Efter mötet",
}
_DONE_COUNTS = {  # how many of the steps are done in each state
    MeetingState.PLANNED: 0,
    MeetingState.DRAFTING: 0,
    MeetingState.SUMMONED: 2,
    MeetingState.IN_SESSION: 2,
    MeetingState.MINUTES_DRAFTING: 2,
    MeetingState.FROZEN: 3,
    MeetingState.ATTESTED: 4,
    MeetingState.POSTED: 4,
    MeetingState.FINAL: 5,
}


@dataclass(frozen=True, slots=True)
class StepFacts:
    """The facts about a meeting that its steps show."""

    state: MeetingState
    held_on: date
    item_count: int | None = None  # None for a reader who does not see the office's draft
    summoned_on: date | None = None
    summon_by: date | None = None  # the deadline for the summons, while it is unsent
    resumes_on: date | None = None  # set while the meeting is adjourned to a later day


def build_steps(facts: StepFacts) -> dict[str, Step]:
    """Build the steps by key. Each ``_describe`` function gives a step's note, and a date to show after it, if any."""
    states = dict(zip(STEP_LABELS, _list_states(facts), strict=True))
    signing_note = {"done": "klar", "current": "pågår"}.get(states["signing"], "")
    agenda_note = "" if facts.item_count is None else pluralize(facts.item_count, "1 ärende", "ärenden")
    after_notes = {MeetingState.POSTED: "anslaget", MeetingState.FINAL: "klart", MeetingState.CANCELLED: ""}
    notes = {
        "agenda": (agenda_note, None),
        "summons": _describe_summons(facts),
        "minutes": _describe_minutes(facts),
        "signing": (signing_note, None),
        "after": (after_notes.get(facts.state, "anslag och brev"), None),
    }
    return {key: Step(STEP_LABELS[key], states[key], day, note) for key, (note, day) in notes.items()}


def _list_states(facts: StepFacts) -> list[str]:
    """Return the state of each step, in the order of ``STEP_LABELS``."""
    if facts.state is MeetingState.CANCELLED:
        preparation = "done" if facts.summoned_on else "skipped"
        return [preparation, preparation, "skipped", "skipped", "skipped"]
    done_count = _DONE_COUNTS[facts.state]
    states = ["done"] * done_count + ["coming"] * (len(STEP_LABELS) - done_count)
    if done_count < len(states):
        states[done_count] = "current"
    if facts.state in OPENED and facts.summoned_on is None:
        states[1] = "skipped"  # the summons step: the meeting was opened without one
    return states


def _describe_summons(facts: StepFacts) -> tuple[str, date | None]:
    if facts.summon_by:
        return "senast", facts.summon_by
    if facts.summoned_on:
        return "skickad", facts.summoned_on
    note = "inte registrerad" if facts.state in OPENED else "inte skickad"
    return note, None


def _describe_minutes(facts: StepFacts) -> tuple[str, date | None]:
    match facts.state:
        case MeetingState.PLANNED | MeetingState.DRAFTING | MeetingState.SUMMONED:
            return "möte", facts.held_on
        case MeetingState.IN_SESSION:
            return ("fortsätter", facts.resumes_on) if facts.resumes_on else ("mötet pågår", None)
        case MeetingState.MINUTES_DRAFTING:
            return "skrivs", None
        case MeetingState.CANCELLED:
            return "inget möte", None
        case _:
            return "låst", None
