"""The kinds and states of an application, the conditions for each step, and their Swedish labels. Pure."""

from dataclasses import dataclass
from datetime import date
from enum import StrEnum

from app.kernel.core.state_machine import StateMachine, Transition

RECEIVED_TITLE = "Ansökan så som den kom in"


class ApplicationState(StrEnum):
    """Where an application is in its life; the stepper shows the same order."""

    DRAFT = "draft"
    SUBMITTED = "submitted"
    REGISTERED = "registered"
    IN_PREPARATION = "in_preparation"
    READY_FOR_BOARD = "ready_for_board"
    ON_AGENDA = "on_agenda"
    DECIDED = "decided"
    CLOSED = "closed"
    WITHDRAWN = "withdrawn"
    DISMISSED = "dismissed"


class ApplicationEvent(StrEnum):
    """What can happen to an application."""

    SUBMIT = "submit"
    REGISTER = "register"
    PREPARE = "prepare"
    MAKE_READY = "make_ready"
    TAKE_BACK = "take_back"
    PUT_ON_AGENDA = "put_on_agenda"
    TAKE_OFF_AGENDA = "take_off_agenda"
    DECIDE = "decide"
    REFER_BACK = "refer_back"
    TABLE = "table"
    REVISE = "revise"
    CLOSE = "close"
    WITHDRAW = "withdraw"
    DISMISS = "dismiss"
    RESUME = "resume"


class CompletionState(StrEnum):
    """A request for completion waits for an answer, has one, or was withdrawn."""

    OPEN = "open"
    ANSWERED = "answered"
    WITHDRAWN = "withdrawn"


class CompletionEvent(StrEnum):
    """What can happen to a request for completion."""

    ANSWER = "answer"
    WITHDRAW = "withdraw"
    REOPEN = "reopen"  # an e-mail was taken for the answer by mistake


class OpinionState(StrEnum):
    """A member organisation's opinion: being written, sent and locked, or not given for recusal."""

    OPEN = "open"
    SENT = "sent"
    RECUSED = "recused"


class ApplicationOutcome(StrEnum):
    """What the board's decision made of an application; nothing else decides (rule DEC)."""

    GRANTED = "granted"
    GRANTED_IN_PART = "granted_in_part"
    REJECTED = "rejected"


@dataclass(frozen=True, slots=True)
class ApplicationFacts:
    """What the guards of an application look at.

    ``missing`` counts what the check page still asks for; ``after_last_day`` is true when the
    call has closed and the office has not opened it again; ``paragraph_attested`` when the § with
    the decision carries every signature (rule DEC).
    """

    missing: int = 0
    after_last_day: bool = False
    called_off: bool = False
    completion_open: bool = False
    opinions_open: bool = False
    proposal_made: bool = False
    paragraph_attested: bool = False


def _guard_complete(facts: ApplicationFacts) -> str | None:
    return "application.incomplete" if facts.missing else None


def _guard_in_time(facts: ApplicationFacts) -> str | None:
    if facts.called_off:
        return "application.call_called_off"
    return "application.after_last_day" if facts.after_last_day else None


def _guard_no_open_completion(facts: ApplicationFacts) -> str | None:
    return "application.completion_open" if facts.completion_open else None


def _guard_no_open_opinions(facts: ApplicationFacts) -> str | None:
    return "application.opinions_open" if facts.opinions_open else None


def _guard_has_proposal(facts: ApplicationFacts) -> str | None:
    return None if facts.proposal_made else "application.no_proposal"


def _guard_attested(facts: ApplicationFacts) -> str | None:
    """Refuse an outcome unless its § is attested (rule DEC)."""
    return None if facts.paragraph_attested else "application.not_attested"


_S, _E = ApplicationState, ApplicationEvent

APPLICATION_MACHINE: StateMachine[ApplicationState, ApplicationEvent, ApplicationFacts] = StateMachine(
    "application",
    ApplicationState.DRAFT,
    [
        Transition(_S.DRAFT, _E.SUBMIT, _S.SUBMITTED, (_guard_complete, _guard_in_time)),
        Transition(_S.DRAFT, _E.WITHDRAW, _S.WITHDRAWN),
        Transition(_S.SUBMITTED, _E.REGISTER, _S.REGISTERED, (_guard_no_open_completion,)),
        Transition(_S.SUBMITTED, _E.WITHDRAW, _S.WITHDRAWN),
        Transition(_S.SUBMITTED, _E.DISMISS, _S.DISMISSED),
        Transition(_S.REGISTERED, _E.PREPARE, _S.IN_PREPARATION, (_guard_no_open_completion,)),
        Transition(_S.REGISTERED, _E.MAKE_READY, _S.READY_FOR_BOARD, (_guard_no_open_completion,)),
        Transition(_S.REGISTERED, _E.WITHDRAW, _S.WITHDRAWN),
        Transition(_S.REGISTERED, _E.DISMISS, _S.DISMISSED),
        Transition(
            _S.IN_PREPARATION, _E.MAKE_READY, _S.READY_FOR_BOARD, (_guard_no_open_completion, _guard_no_open_opinions)
        ),
        Transition(_S.IN_PREPARATION, _E.WITHDRAW, _S.WITHDRAWN),
        Transition(_S.IN_PREPARATION, _E.DISMISS, _S.DISMISSED),
        Transition(_S.READY_FOR_BOARD, _E.TAKE_BACK, _S.IN_PREPARATION),
        Transition(
            _S.READY_FOR_BOARD, _E.PUT_ON_AGENDA, _S.ON_AGENDA, (_guard_no_open_completion, _guard_has_proposal)
        ),
        Transition(_S.READY_FOR_BOARD, _E.WITHDRAW, _S.WITHDRAWN),
        Transition(_S.READY_FOR_BOARD, _E.DISMISS, _S.DISMISSED),
        Transition(_S.ON_AGENDA, _E.TAKE_OFF_AGENDA, _S.READY_FOR_BOARD),
        Transition(_S.ON_AGENDA, _E.DECIDE, _S.DECIDED, (_guard_attested,)),
        Transition(_S.ON_AGENDA, _E.REFER_BACK, _S.REGISTERED, (_guard_attested,)),
        Transition(_S.ON_AGENDA, _E.TABLE, _S.READY_FOR_BOARD, (_guard_attested,)),
        Transition(_S.ON_AGENDA, _E.WITHDRAW, _S.WITHDRAWN),
        # It was withdrawn or dismissed by mistake.
        Transition(_S.WITHDRAWN, _E.RESUME, _S.REGISTERED),
        Transition(_S.DISMISSED, _E.RESUME, _S.REGISTERED),
        # A decision between meetings.
        Transition(_S.REGISTERED, _E.DECIDE, _S.DECIDED, (_guard_attested,)),
        Transition(_S.READY_FOR_BOARD, _E.DECIDE, _S.DECIDED, (_guard_attested,)),
        Transition(_S.DECIDED, _E.CLOSE, _S.CLOSED),
        # A decision in effect is replaced by another.
        Transition(_S.CLOSED, _E.REVISE, _S.DECIDED, (_guard_attested,)),
        Transition(_S.REGISTERED, _E.REVISE, _S.DECIDED, (_guard_attested,)),
        Transition(_S.READY_FOR_BOARD, _E.REVISE, _S.DECIDED, (_guard_attested,)),
        Transition(_S.DECIDED, _E.REFER_BACK, _S.REGISTERED, (_guard_attested,)),
        Transition(_S.DECIDED, _E.TABLE, _S.READY_FOR_BOARD, (_guard_attested,)),
    ],
)

COMPLETION_MACHINE: StateMachine[CompletionState, CompletionEvent, None] = StateMachine(
    "completion",
    CompletionState.OPEN,
    [
        Transition(CompletionState.OPEN, CompletionEvent.ANSWER, CompletionState.ANSWERED),
        Transition(CompletionState.OPEN, CompletionEvent.WITHDRAW, CompletionState.WITHDRAWN),
        Transition(CompletionState.ANSWERED, CompletionEvent.REOPEN, CompletionState.OPEN),
    ],
    final={CompletionState.WITHDRAWN: "The office asks again."},
)

# Two words per state: the office's and the applicant's. What the applicant sees says nothing of
# the decision before the § is attested (rule DEC).
OFFICE_WORDS = {
    _S.DRAFT: "Utkast",
    _S.SUBMITTED: "Inkommen",
    _S.REGISTERED: "Registrerad",
    _S.IN_PREPARATION: "Under beredning",
    _S.READY_FOR_BOARD: "Klar för styrelsen",
    _S.ON_AGENDA: "På dagordningen",
    _S.DECIDED: "Beslutad",
    _S.CLOSED: "Avslutad",
    _S.WITHDRAWN: "Återtagen",
    _S.DISMISSED: "Avskriven",
}
APPLICANT_WORDS = {
    _S.DRAFT: "Utkast",
    _S.SUBMITTED: "Inskickad",
    _S.REGISTERED: "Under beredning",
    _S.IN_PREPARATION: "Under beredning",
    _S.READY_FOR_BOARD: "Under beredning",
    _S.ON_AGENDA: "Väntar på beslut",
    _S.DECIDED: "Beslutad",
    _S.CLOSED: "Avslutad",
    _S.WITHDRAWN: "Återtagen",
    _S.DISMISSED: "Avskriven",
}
OUTCOME_WORDS = {
    ApplicationOutcome.GRANTED: "Beviljad",
    ApplicationOutcome.GRANTED_IN_PART: "Delvis beviljad",
    ApplicationOutcome.REJECTED: "Avslagen",
}

AFTER_SUBMISSION = frozenset(ApplicationState) - {ApplicationState.DRAFT}
PENDING = frozenset({_S.SUBMITTED, _S.REGISTERED, _S.IN_PREPARATION, _S.READY_FOR_BOARD})


UNDECIDED = PENDING | {_S.ON_AGENDA}
ONGOING = UNDECIDED | {_S.DRAFT}


ENDED = frozenset({_S.CLOSED, _S.WITHDRAWN, _S.DISMISSED})
SETTLED = ENDED | {_S.DECIDED}
GRANTED = frozenset({ApplicationOutcome.GRANTED, ApplicationOutcome.GRANTED_IN_PART})


DECLINED_WORD = "Sökanden har avstått"


def get_applicant_status_label(
    state: ApplicationState, *, completion_open: bool = False, last_decision: DecisionKind | None = None
) -> str:
    """Return the status shown to the applicant; ``last_decision`` is attested (rule DEC)."""
    if completion_open and state in PENDING:
        return "Behöver kompletteras"
    if last_decision and state in PENDING:
        return "Bordlagd" if last_decision == DecisionKind.TABLE else "Återremitterad"
    return APPLICANT_WORDS[state]


class ApplicationKind(StrEnum):
    """What is applied for; an extension or a change inherits from an earlier application."""

    NEW = "new"
    EXTENSION = "extension"
    CHANGE = "change"
    PRE_STUDY = "pre_study"
    ESF = "esf"


KIND_WORDS = {
    ApplicationKind.NEW: "Ny insats",
    ApplicationKind.EXTENSION: "Förlängning av en pågående insats",
    ApplicationKind.CHANGE: "Ändring av en beviljad insats",
    ApplicationKind.PRE_STUDY: "Förstudie",
    ApplicationKind.ESF: "Medfinansiering av ett ESF-projekt",
}
INHERITING = frozenset({ApplicationKind.EXTENSION, ApplicationKind.CHANGE})


class InitiativeDirection(StrEnum):
    """An initiative is individual or structural, never both (rule TYPE)."""

    INDIVIDUAL = "individual"
    STRUCTURAL = "structural"


DIRECTION_WORDS = {
    InitiativeDirection.INDIVIDUAL: "Individinriktad",
    InitiativeDirection.STRUCTURAL: "Strukturövergripande",
}


class Stance(StrEnum):
    """What an opinion or a group's position says (rule PREP)."""

    GRANT = "grant"
    GRANT_IN_PART = "grant_in_part"
    REJECT = "reject"
    REFER_BACK = "refer_back"


STANCE_WORDS = {
    Stance.GRANT: "Tillstyrker",
    Stance.GRANT_IN_PART: "Tillstyrker delvis",
    Stance.REJECT: "Avstyrker",
    Stance.REFER_BACK: "Återremitterar",
}


class DecisionKind(StrEnum):
    """What a board can do with an application."""

    GRANT = "grant"
    GRANT_IN_PART = "grant_in_part"
    REJECT = "reject"
    REFER_BACK = "refer_back"
    TABLE = "table"


def cite_decision(label: str, decided_on: date | None) -> str:
    """Format "§ 5, 2025-02-14"; an imported decision may lack its date."""
    return f"{label}, {decided_on}" if decided_on else label
