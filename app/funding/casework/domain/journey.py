"""An application's progress steps and next action, for office and applicant. Pure.

Nothing reveals what the board has decided before its § is attested (rule DEC).
"""

from collections.abc import Mapping
from dataclasses import dataclass
from datetime import date
from enum import StrEnum

from app.funding.agreements.domain import AgreementState
from app.funding.applications import domain
from app.funding.applying.domain import Promise
from app.kernel.text.stepper import Step

_S, _E = domain.ApplicationState, domain.ApplicationEvent


@dataclass(frozen=True, slots=True)
class Way:
    """An application's state and the latest date of each event, for the office's steps.

    ``board_on`` is the date of the meeting whose agenda it is on; ``agreed_on`` that of the
    agreement.
    """

    state: domain.ApplicationState
    begun_on: date
    taken: Mapping[domain.ApplicationEvent, date]
    outcome: domain.ApplicationOutcome | None = None
    board_on: date | None = None
    agreed_on: date | None = None
    completion_open: bool = False
    declined: bool = False


# Each step's label, and the event whose date is shown under it.
_STEPS: tuple[tuple[str, domain.ApplicationEvent | None], ...] = (
    ("Utkast", None),
    ("Inskickad", _E.SUBMIT),
    ("Registrering", _E.REGISTER),
    ("Beredning", _E.PREPARE),
    ("Styrelsen", _E.PUT_ON_AGENDA),
    ("Beslut", _E.DECIDE),
    ("Överenskommelse", None),
    ("Klar", _E.CLOSE),
)
_PREPARATION, _BOARD, _AGREEMENT, _END = 3, 4, 6, 7
_AT = {
    _S.DRAFT: 0,
    _S.SUBMITTED: 2,
    _S.REGISTERED: _PREPARATION,
    _S.IN_PREPARATION: _PREPARATION,
    _S.READY_FOR_BOARD: _BOARD,
    _S.ON_AGENDA: _BOARD,
    _S.DECIDED: _AGREEMENT,
    _S.CLOSED: len(_STEPS),
}


def steps(way: Way) -> tuple[Step, ...]:
    """Build the office's eight progress steps with dates, marking skipped ones."""
    days = {label: way.taken.get(event) if event else None for label, event in _STEPS}
    days |= {"Utkast": way.begun_on, "Styrelsen": way.board_on or days["Styrelsen"]}
    days["Överenskommelse"] = way.agreed_on
    if way.state in {_S.WITHDRAWN, _S.DISMISSED}:
        return tuple(_ended_early(label, days[label]) for label, _ in _STEPS)
    return tuple(_step(way, number, days[label]) for number, (label, _) in enumerate(_STEPS))


def _ended_early(label: str, day: date | None) -> Step:
    return Step(label, "done" if day else "skipped", day)


def _step(way: Way, number: int, day: date | None) -> Step:
    label = _STEPS[number][0]
    at = _AT[way.state]
    if number == _AGREEMENT and (way.outcome is domain.ApplicationOutcome.REJECTED or way.declined):
        return Step(label, "skipped")
    if number == _END and at == _AGREEMENT and way.outcome is domain.ApplicationOutcome.REJECTED:
        return Step(label, "current")
    if number < at:
        passed_over = number == _PREPARATION and day is None
        return Step(label, "skipped" if passed_over else "done", day)
    if number > at:
        return Step(label, "coming")
    shown = day if number in {0, _BOARD} else None
    return Step(label, "current", shown, "Komplettering" if way.completion_open else "")


class Viewpoint(StrEnum):
    """The role in which somebody views an application."""

    OFFICE = "office"
    GROUP = "group"
    READER = "reader"


@dataclass(frozen=True, slots=True)
class NextStepFacts:
    """What decides the next step.

    ``answer_unread``: a completion has come that the office has not read; ``opinion_waits``: the
    person's own organisation has not answered; ``board_ahead``: the meeting that treats it is still
    to come; ``decision_stated``: the decision waits for its § only; ``letter_sent``: the applicant
    has been told; ``agreement``: the state of the living agreement, if there is one;
    ``awaits_group``: opinions are outstanding and their last day has not come.
    """

    state: domain.ApplicationState
    completion_open: bool = False
    answer_unread: bool = False
    on_paper: bool = False
    opinion_waits: bool = False
    round_open: bool = False
    awaits_group: bool = False
    position_taken: bool = False
    proposal_made: bool = False
    board_ahead: bool = False
    decision_stated: bool = False
    outcome: domain.ApplicationOutcome | None = None
    letter_sent: bool = False
    agreement: AgreementState | None = None


@dataclass(frozen=True, slots=True)
class NextStep:
    """One thing to do: what the button says, where it leads, and why; ``post`` does it at once."""

    label: str
    endpoint: str
    text: str
    post: bool = False


_ASK = NextStep("Begär komplettering", "applications.completion_new", "")
_WRITE = NextStep(
    "Fyll i ansökan",
    "applications.check",
    "Ansökan kom på papper. Registrera svaren del för del, och skicka in den när allt är med.",
)
_WAIT = NextStep(
    "Visa begäran om komplettering",
    "applications.completion",
    "Ärendet väntar på den sökandes svar och går inte vidare förrän det har kommit.",
)
_READ_ANSWER = NextStep(
    "Granska kompletteringen",
    "applications.difference",
    "Den sökande har svarat. Se vad som är ändrat, sida vid sida.",
)
_PROPOSE = NextStep(
    "Skriv förslag till beslut",
    "applications.proposal",
    "Beredningen är klar. Skriv vad styrelsen föreslås besluta.",
)
_PLACE = NextStep(
    "Lägg på dagordningen",
    "applications.put_on_agenda",
    "Förslaget är skrivet. Välj det sammanträde som ska ta upp ärendet.",
)
_PREPARE = NextStep(
    "Lämna till beredning", "applications.prepare", "Välj den grupp som bereder ansökan."
)
_TAKE_POSITION = NextStep(
    "Skriv gruppens ställningstagande",
    "applications.position",
    "När gruppen har tagit ställning skriver du förslaget till styrelsen.",
)
_READ_OPINIONS = NextStep(
    "Läs yttrandena",
    "applications.preparation",
    "Medlemmarna är ombedda att yttra sig. Sedan tar gruppen ställning.",
)
_OFFICE: Mapping[domain.ApplicationState, tuple[NextStep, ...]] = {
    _S.SUBMITTED: (
        NextStep(
            "Registrera ansökan",
            "applications.register",
            "Gå igenom vad som saknas. Är ansökan komplett registrerar du den för beredning.",
            post=True,
        ),
        _ASK,
    ),
    _S.REGISTERED: (_PREPARE, _ASK),
}
_BEFORE_THE_MEETING = NextStep(
    "Visa dagordningen",
    "applications.put_on_agenda",
    "Styrelsen tar upp ärendet på sammanträdet. Sedan anger du vad den beslutade.",
)
_STATE = NextStep(
    "Ange vad styrelsen beslutade",
    "applications.decision",
    "Beslutet gäller för ansökan först när paragrafen är justerad.",
)
_STATED = NextStep(
    "Visa det angivna beslutet",
    "applications.decision",
    "Beslutet är angivet. Det gäller för ansökan när paragrafen är justerad.",
)
_LETTER = NextStep(
    "Skriv beslutsmeddelandet",
    "applications.letter",
    "Paragrafen är justerad. Den sökande ska få veta vad styrelsen beslutade.",
)
_AGREE = NextStep(
    "Skriv överenskommelsen",
    "applications.agreement",
    "Beslutet får genomföras när överenskommelsen är undertecknad.",
)
_SIGNED = NextStep(
    "Registrera underskriften",
    "applications.sign_agreement",
    "Överenskommelsen väntar på underskrift. Registrera den när båda parter har undertecknat.",
)
_OPINE = NextStep(
    "Skriv er organisations yttrande",
    "applications.opinion",
    "Läs ansökan och skriv vad er organisation anser. Vem som helst av er kan lämna yttrandet.",
)


def next_steps(standing: NextStepFacts, seen_from: Viewpoint) -> tuple[NextStep, ...]:
    """List the viewer's next action, then its alternatives; empty for mere readers.

    While a request for completion is open, nothing else moves on.
    """
    if seen_from is Viewpoint.GROUP:
        waits = standing.opinion_waits and standing.state is _S.IN_PREPARATION
        return (_OPINE,) if waits else ()
    if seen_from is Viewpoint.READER:
        return ()
    if standing.completion_open and standing.state in domain.PENDING:
        return (_WAIT,)
    usual = _usual(standing)
    unread = standing.answer_unread and standing.state in domain.PENDING
    return (_READ_ANSWER, *usual) if unread else usual


def _usual(standing: NextStepFacts) -> tuple[NextStep, ...]:
    if standing.state is _S.DRAFT:
        return (_WRITE,) if standing.on_paper else ()
    if standing.state is _S.IN_PREPARATION and not standing.position_taken:
        return (*_before_position(standing), _ASK)
    if standing.state in {_S.IN_PREPARATION, _S.READY_FOR_BOARD}:
        return (_PLACE if standing.proposal_made else _PROPOSE, _ASK)
    if standing.state is _S.ON_AGENDA:
        stated = _STATED if standing.decision_stated else _STATE
        return (_BEFORE_THE_MEETING if standing.board_ahead else stated,)
    if standing.state is _S.DECIDED:
        return _after_decision(standing)
    return _OFFICE.get(standing.state, ())


def _before_position(facts: NextStepFacts) -> tuple[NextStep, ...]:
    if not facts.round_open:
        return (_PREPARE,)
    return (_READ_OPINIONS, _TAKE_POSITION) if facts.awaits_group else (_TAKE_POSITION,)


def _after_decision(standing: NextStepFacts) -> tuple[NextStep, ...]:
    """List the step after a decision: the letter first, then any agreement (rule AGR)."""
    if not standing.letter_sent:
        return (_LETTER,)
    if (
        standing.outcome is domain.ApplicationOutcome.REJECTED
        or standing.agreement is AgreementState.SIGNED
    ):
        return ()
    return (_SIGNED if standing.agreement is AgreementState.OFFERED else _AGREE,)


_NOTHING = Promise()
_LABELS = ("Utkast", "Inskickad", "Beredning", "Styrelsen", "Beslut", "Överenskommelse", "Klar")
_APPLICANT_PREPARATION, _APPLICANT_BOARD, _APPLICANT_AGREEMENT = 2, 3, 5
_APPLICANT_AT = {
    _S.DRAFT: 0,
    **dict.fromkeys(domain.PENDING, _APPLICANT_PREPARATION),
    _S.ON_AGENDA: _APPLICANT_BOARD,
    _S.DECIDED: _APPLICANT_AGREEMENT,
    _S.CLOSED: len(_LABELS),
}


@dataclass(frozen=True, slots=True)
class Seen:
    """The facts behind the applicant's status page.

    ``missing`` counts the errors that block a draft; ``late`` is true when its deadline has passed;
    ``letter_sent`` when the decision has been e-mailed.
    """

    state: domain.ApplicationState
    begun_on: date
    taken: Mapping[domain.ApplicationEvent, date]
    promise: Promise = _NOTHING
    completion_open: bool = False
    outcome: domain.ApplicationOutcome | None = None
    decided_on: date | None = None
    agreement: AgreementState | None = None
    agreed_on: date | None = None
    missing: int = 0
    late: bool = False
    letter_sent: bool = False
    declined: bool = False
    last_decision: domain.DecisionKind | None = None


def status_word(seen: Seen) -> str:
    """Return the status label shown to the applicant (rule DEC)."""
    if seen.declined:
        return domain.DECLINED_WORD
    if seen.state is _S.DECIDED and seen.agreement in {
        AgreementState.OFFERED,
        AgreementState.SIGNED,
    }:
        return "Överenskommelse"
    if seen.outcome and seen.state is _S.CLOSED:  # The granted initiative continues.
        return domain.OUTCOME_WORDS[seen.outcome]
    return domain.applicants_word(
        seen.state, completion_open=seen.completion_open, last_decision=seen.last_decision
    )


def applicants_steps(seen: Seen) -> tuple[Step, ...]:
    """Build the applicant's progress steps with past and expected dates."""
    days = _days(seen)
    if seen.state in {_S.WITHDRAWN, _S.DISMISSED}:
        return tuple(map(_ended_early, _LABELS, days))
    return tuple(
        _applicant_step(seen, number, label, day)
        for number, (label, day) in enumerate(zip(_LABELS, days, strict=True))
    )


def _days(seen: Seen) -> tuple[date | None, ...]:
    ended = seen.state in {_S.WITHDRAWN, _S.DISMISSED}
    return (
        seen.begun_on,
        seen.taken.get(_E.SUBMIT),
        None if ended else seen.promise.prepared_on,
        None if ended else seen.promise.board_on,
        seen.decided_on,
        seen.agreed_on,
        seen.taken.get(_E.CLOSE),
    )


def _applicant_step(seen: Seen, number: int, label: str, day: date | None) -> Step:
    at = _APPLICANT_AT[seen.state]
    if number == _APPLICANT_AGREEMENT and (
        seen.outcome is domain.ApplicationOutcome.REJECTED or seen.declined
    ):
        return Step(label, "skipped")
    if seen.state is _S.DECIDED and seen.outcome is domain.ApplicationOutcome.REJECTED:
        at = len(_LABELS) - 1
    if number < at:
        return Step(label, "done", day)
    note = "Behöver kompletteras" if seen.completion_open and number == at else ""
    return Step(label, "current" if number == at else "coming", day, note)


class Act(StrEnum):
    """The one thing that the applicant can do next."""

    WRITE = "write"
    SUBMIT = "submit"
    TOO_LATE = "too_late"
    COMPLETE = "complete"
    WAIT = "wait"
    READ_DECISION = "read_decision"
    SIGN = "sign"
    NOTHING = "nothing"


def next_act(seen: Seen) -> Act:
    """Return the applicant's next action, which may be to wait or nothing."""
    if seen.state is _S.DRAFT:
        return _of_a_draft(seen)
    if seen.completion_open and seen.state in domain.PENDING:
        return Act.COMPLETE
    if seen.state in domain.UNDECIDED:
        return Act.WAIT
    if seen.state is not _S.DECIDED:
        return Act.NOTHING
    if seen.agreement is AgreementState.OFFERED:
        return Act.SIGN
    return Act.READ_DECISION if seen.letter_sent else Act.NOTHING


def _of_a_draft(seen: Seen) -> Act:
    if seen.missing:
        return Act.WRITE
    return Act.TOO_LATE if seen.late else Act.SUBMIT
