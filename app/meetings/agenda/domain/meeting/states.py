"""The states of a meeting, and the conditions for each step between them. Pure."""

from dataclasses import dataclass
from enum import StrEnum

from app.kernel.core.state_machine import StateMachine, Transition
from app.meetings.agenda.domain.meeting.not_held import NOT_HELD_WORD, NotHeldCause


class MeetingState(StrEnum):
    """Where a meeting is in its life, in order."""

    PLANNED = "planned"
    DRAFTING = "drafting"
    SUMMONED = "summoned"
    IN_SESSION = "in_session"
    MINUTES_DRAFTING = "minutes_drafting"
    FROZEN = "frozen"
    ATTESTED = "attested"
    POSTED = "posted"
    FINAL = "final"
    CANCELLED = "cancelled"


class MeetingEvent(StrEnum):
    """What can happen to a meeting."""

    BEGIN_AGENDA = "begin_agenda"
    SUMMON = "summon"
    OPEN = "open"
    RECORD_HELD = "record_held"
    CLOSE = "close"
    FREEZE = "freeze"
    UNLOCK = "unlock"
    ATTEST = "attest"
    POST = "post"
    FINISH = "finish"
    CANCEL = "cancel"
    REINSTATE = "reinstate"
    TAKE_BACK_OPENING = "take_back_opening"
    TAKE_BACK_RECORD = "take_back_record"  # of a meeting that was opened without a summons
    RECORD_NOT_HELD = "record_not_held"
    UNDO_NOT_HELD = "undo_not_held"  # while the summons still stands; else it is reinstated


STATE_WORDS = {
    MeetingState.PLANNED: "Planerat",
    MeetingState.DRAFTING: "Dagordning skrivs",
    MeetingState.SUMMONED: "Kallelse skickad",
    MeetingState.IN_SESSION: "Sammanträdet pågår",
    MeetingState.MINUTES_DRAFTING: "Protokoll skrivs",
    MeetingState.FROZEN: "Justering pågår",
    MeetingState.ATTESTED: "Justerat",
    MeetingState.POSTED: "Anslag uppsatt",
    MeetingState.FINAL: "Klart",
    MeetingState.CANCELLED: "Inställt",
}


def describe_state(state: MeetingState, not_held_cause: NotHeldCause | None) -> str:
    """Return the word for a meeting's state."""
    return NOT_HELD_WORD if not_held_cause else STATE_WORDS[state]


@dataclass(frozen=True, slots=True)
class MeetingFacts:
    """The facts that the guards of the meeting's state machine check."""

    items: int = 0
    recipients: int = 0


def _check_has_items(facts: MeetingFacts) -> str | None:
    return None if facts.items else "meeting.no_items"


def _check_has_recipients(facts: MeetingFacts) -> str | None:
    return None if facts.recipients else "meeting.no_recipients"


_S, _E = MeetingState, MeetingEvent
_SUMMON_GUARDS = (_check_has_items, _check_has_recipients)

MEETING_MACHINE: StateMachine[MeetingState, MeetingEvent, MeetingFacts] = StateMachine(
    "meeting",
    _S.PLANNED,
    [
        Transition(_S.PLANNED, _E.BEGIN_AGENDA, _S.DRAFTING),
        Transition(_S.DRAFTING, _E.SUMMON, _S.SUMMONED, _SUMMON_GUARDS),
        Transition(_S.SUMMONED, _E.SUMMON, _S.SUMMONED, _SUMMON_GUARDS),
        Transition(_S.SUMMONED, _E.OPEN, _S.IN_SESSION),
        Transition(_S.DRAFTING, _E.RECORD_HELD, _S.IN_SESSION),
        Transition(_S.IN_SESSION, _E.CLOSE, _S.MINUTES_DRAFTING),
        Transition(_S.MINUTES_DRAFTING, _E.FREEZE, _S.FROZEN),
        Transition(_S.FROZEN, _E.UNLOCK, _S.MINUTES_DRAFTING),
        Transition(_S.FROZEN, _E.ATTEST, _S.ATTESTED),
        Transition(_S.ATTESTED, _E.POST, _S.POSTED),
        Transition(_S.POSTED, _E.FINISH, _S.FINAL),
        Transition(_S.PLANNED, _E.CANCEL, _S.CANCELLED),
        Transition(_S.DRAFTING, _E.CANCEL, _S.CANCELLED),
        Transition(_S.SUMMONED, _E.CANCEL, _S.CANCELLED),
        Transition(_S.CANCELLED, _E.REINSTATE, _S.DRAFTING),
        Transition(_S.IN_SESSION, _E.TAKE_BACK_OPENING, _S.SUMMONED),
        Transition(_S.MINUTES_DRAFTING, _E.TAKE_BACK_OPENING, _S.SUMMONED),
        Transition(_S.IN_SESSION, _E.TAKE_BACK_RECORD, _S.DRAFTING),
        Transition(_S.MINUTES_DRAFTING, _E.TAKE_BACK_RECORD, _S.DRAFTING),
        Transition(_S.PLANNED, _E.RECORD_NOT_HELD, _S.CANCELLED),
        Transition(_S.DRAFTING, _E.RECORD_NOT_HELD, _S.CANCELLED),
        Transition(_S.SUMMONED, _E.RECORD_NOT_HELD, _S.CANCELLED),
        Transition(_S.IN_SESSION, _E.RECORD_NOT_HELD, _S.CANCELLED),
        Transition(_S.MINUTES_DRAFTING, _E.RECORD_NOT_HELD, _S.CANCELLED),
        Transition(_S.CANCELLED, _E.UNDO_NOT_HELD, _S.SUMMONED),
    ],
    final={_S.FINAL: "A slip gets a rättelse, and anything else a new decision."},
)

UNSENT = frozenset({_S.PLANNED, _S.DRAFTING})
AGENDA_OPEN = UNSENT | {_S.SUMMONED}
NOT_OVER = AGENDA_OPEN | {_S.IN_SESSION}
OPENED = frozenset(_S) - AGENDA_OPEN - {_S.CANCELLED}
FINISHED = frozenset({_S.POSTED, _S.FINAL, _S.CANCELLED})


def is_agenda_shared(state: MeetingState, calendar_sequence: int) -> bool:
    """Return whether people outside the office may read the agenda (rule O5).

    An unsent or cancelled meeting's agenda is shared only if a summons was sent earlier.
    """
    if state in UNSENT | {MeetingState.CANCELLED}:
        return calendar_sequence > 0  # a cancellation followed a summons, which is still read
    return True
