"""An application's progress steps and next action, for office and applicant. Pure.

Nothing reveals what the board has decided before its § is attested (rule DEC).
"""

from collections.abc import Mapping
from dataclasses import dataclass
from datetime import date
from enum import StrEnum

from app.funding.agreements.domain.states import AgreementState
from app.funding.applications.domain import states
from app.funding.applications.domain.states import ApplicationEvent, ApplicationOutcome, ApplicationState, DecisionKind
from app.funding.applying.domain.receipt import ExpectedSchedule
from app.kernel.text.stepper import Step

_S, _E = ApplicationState, ApplicationEvent


@dataclass(frozen=True, slots=True)
class ProgressFacts:
    """An application's state and the latest date of each event, for the office's steps.

    ``board_on`` is the date of the meeting whose agenda it is on; ``agreed_on`` that of the
    agreement.
    """

    state: ApplicationState
    begun_on: date
    taken: Mapping[ApplicationEvent, date]
    outcome: ApplicationOutcome | None = None
    board_on: date | None = None
    agreed_on: date | None = None
    completion_open: bool = False
    declined: bool = False
    has_position: bool = False  # of a group


# Each step's label, and the event whose date is shown under it.
_STEPS: tuple[tuple[str, ApplicationEvent | None], ...] = (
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
_STEP_INDEX_BY_STATE = {
    _S.DRAFT: 0,
    _S.SUBMITTED: 2,
    _S.REGISTERED: _PREPARATION,
    _S.IN_PREPARATION: _PREPARATION,
    _S.READY_FOR_BOARD: _BOARD,
    _S.ON_AGENDA: _BOARD,
    _S.DECIDED: _AGREEMENT,
    _S.CLOSED: len(_STEPS),
}


def build_office_steps(progress: ProgressFacts) -> tuple[Step, ...]:
    """Build the office's eight progress steps with dates, marking skipped ones."""
    days = {label: progress.taken.get(event) if event else None for label, event in _STEPS}
    days |= {"Utkast": progress.begun_on, "Styrelsen": progress.board_on or days["Beslut"] or days["Styrelsen"]}
    days["Överenskommelse"] = progress.agreed_on
    if progress.state in {_S.WITHDRAWN, _S.DISMISSED}:
        # A step that was only begun is not done.
        is_prepared = progress.has_position or _E.MAKE_READY in progress.taken
        days["Beredning"] = days["Beredning"] if is_prepared else None
        days["Styrelsen"] = progress.taken.get(_E.TABLE) or progress.taken.get(_E.REFER_BACK)
        return tuple(_build_ended_step(label, days[label]) for label, _ in _STEPS)
    return tuple(_build_office_step(progress, number, days[label]) for number, (label, _) in enumerate(_STEPS))


def _build_ended_step(label: str, day: date | None) -> Step:
    """Build a step of a withdrawn or dismissed application: done if dated, else skipped."""
    return Step(label, "done" if day else "skipped", day)


def _build_office_step(progress: ProgressFacts, index: int, day: date | None) -> Step:
    label = _STEPS[index][0]
    current_index = _STEP_INDEX_BY_STATE[progress.state]
    if index == _AGREEMENT and (progress.outcome is ApplicationOutcome.REJECTED or progress.declined):
        return Step(label, "skipped")
    if index == _END and current_index == _AGREEMENT and progress.outcome is ApplicationOutcome.REJECTED:
        return Step(label, "current")
    if index < current_index:
        passed_over = index == _PREPARATION and day is None
        return Step(label, "skipped" if passed_over else "done", day)
    if index > current_index:
        return Step(label, "coming")
    shown_day = day if index in {0, _BOARD} else None
    return Step(label, "current", shown_day, "Komplettering" if progress.completion_open else "")


@dataclass(frozen=True, slots=True)
class NextStepFacts:
    """What decides the next step.

    ``answer_unread``: a completion has come that the office has not read; ``board_ahead``: the meeting
    that treats it is still to come;
    ``decision_stated``: the decision waits for its § only; ``letter_sent``: the applicant
    has been told; ``agreement``: the state of the living agreement, if there is one;
    ``awaits_group``: opinions are outstanding and their last day has not come;
    ``paragraph_without_ruling``: the label of a signed § whose decision nobody has entered.
    """

    state: ApplicationState
    completion_open: bool = False
    answer_unread: bool = False
    on_paper: bool = False
    round_open: bool = False
    awaits_group: bool = False
    position_taken: bool = False
    proposal_made: bool = False
    board_ahead: bool = False
    decision_stated: bool = False
    paragraph_without_ruling: str = ""
    outcome: ApplicationOutcome | None = None
    letter_sent: bool = False
    agreement: AgreementState | None = None
    letter_suffices: bool = False
    is_board_initiated: bool = False
    awaits_confirmation: bool = False  # it carries out a signed §, and waits for the second person


@dataclass(frozen=True, slots=True)
class NextStep:
    """One thing to do: what the button says, where it leads, and why; ``post`` does it at once."""

    label: str
    endpoint: str
    text: str
    post: bool = False
    anchor: str | None = None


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
    "Granska kompletteringen", "applications.difference", "Den sökande har svarat. Se vad som är ändrat, sida vid sida."
)
_PROPOSE = NextStep(
    "Skriv förslag till beslut", "applications.proposal", "Beredningen är klar. Skriv vad styrelsen föreslås besluta."
)
_PLACE = NextStep(
    "Lägg på dagordningen",
    "applications.put_on_agenda",
    "Förslaget är skrivet. Välj det sammanträde som ska ta upp ärendet.",
)
_PREPARE = NextStep("Lämna till beredning", "applications.prepare", "Välj den grupp som bereder ansökan.")
_TAKE_POSITION = NextStep(
    "Skriv gruppens ställningstagande",
    "applications.position",
    "Gruppen tar ställning på sitt möte. Ställningstagandet blir förslaget till styrelsen.",
)
_HAND_OVER = NextStep(
    "Öppna gruppens möte",
    "applications.position",
    "Gruppen har tagit ställning. Därifrån lägger du rapporten och förslagen på dagordningen.",
)
_READ_OPINIONS = NextStep(
    "Läs yttrandena",
    "applications.workspace",
    "Medlemmarna är ombedda att yttra sig. Sedan tar gruppen ställning.",
    anchor="beredning",
)
_OFFICE: Mapping[ApplicationState, tuple[NextStep, ...]] = {
    _S.SUBMITTED: (
        NextStep(
            "Markera som komplett",
            "applications.register",
            "Gå igenom vad som saknas. En komplett ansökan går vidare till beredning.",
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
    "Skriv beslutsmeddelandet", "applications.letter", "Beslutet är fattat. Den sökande ska få veta vad som beslutades."
)
_AGREE = NextStep(
    "Skriv överenskommelsen", "applications.agreement", "Beslutet får genomföras när överenskommelsen är undertecknad."
)
_SEND_BOTH = NextStep(
    "Skicka beslut och överenskommelse",
    "applications.agreement",
    "Beslutet är fattat. Läs beslutsmeddelandet och överenskommelsen, och skicka dem samtidigt.",
)
_SIGNED = NextStep(
    "Registrera underskriften",
    "applications.sign_agreement",
    "Överenskommelsen väntar på underskrift. Registrera den när båda parter har undertecknat.",
)


def list_next_steps(facts: NextStepFacts) -> tuple[NextStep, ...]:
    """List the office's next action, then its alternatives.

    While a request for completion is open, nothing else moves on.
    """
    if facts.completion_open and facts.state in states.PENDING:
        return (_WAIT,)
    office_steps = _list_office_steps(facts)
    if facts.is_board_initiated:  # there is nobody to ask
        office_steps = tuple(step for step in office_steps if step is not _ASK)
    has_unread_answer = facts.answer_unread and facts.state in states.PENDING
    return (_READ_ANSWER, *office_steps) if has_unread_answer else office_steps


def _list_office_steps(facts: NextStepFacts) -> tuple[NextStep, ...]:
    if facts.state is _S.DRAFT:
        return (_WRITE,) if facts.on_paper else ()
    if facts.state is _S.IN_PREPARATION and not facts.position_taken:
        return (*_list_steps_before_position(facts), _ASK)
    if facts.state in {_S.IN_PREPARATION, _S.READY_FOR_BOARD}:
        steps = (_PLACE if facts.proposal_made else _PROPOSE, _ASK)
        return steps if facts.proposal_made or facts.state is _S.READY_FOR_BOARD else (_HAND_OVER, *steps)
    if facts.state is _S.ON_AGENDA:
        return (_choose_step_on_agenda(facts),)
    if facts.state is _S.DECIDED:
        return _list_steps_after_decision(facts)
    return _OFFICE.get(facts.state, ())


def _choose_step_on_agenda(facts: NextStepFacts) -> NextStep:
    if facts.awaits_confirmation:
        return NextStep("Visa det angivna beslutet", "applications.decision", "En annan person ska bekräfta det.")
    if facts.paragraph_without_ruling:  # what was stated before the signing never takes effect
        return NextStep(
            f"Ange beslutet i {facts.paragraph_without_ruling}",
            "applications.decision",
            "Paragrafen är justerad. Beslutet gäller för ansökan först när det har angetts enligt paragrafen.",
        )
    if facts.board_ahead:
        return _BEFORE_THE_MEETING
    return _STATED if facts.decision_stated else _STATE


def _list_steps_before_position(facts: NextStepFacts) -> tuple[NextStep, ...]:
    if not facts.round_open:
        return (_PREPARE,)
    return (_READ_OPINIONS, _TAKE_POSITION) if facts.awaits_group else (_TAKE_POSITION,)


def _list_steps_after_decision(facts: NextStepFacts) -> tuple[NextStep, ...]:
    """List the step after a decision: the letter, with or before any agreement (rule AGR)."""
    if not facts.letter_sent:
        awaits_offer = facts.outcome in states.GRANTED and facts.agreement in {None, AgreementState.DRAFT}
        return (_SEND_BOTH, _LETTER) if awaits_offer and not facts.letter_suffices else (_LETTER,)
    if facts.outcome is ApplicationOutcome.REJECTED or facts.agreement is AgreementState.SIGNED:
        return ()
    return (_SIGNED if facts.agreement is AgreementState.OFFERED else _AGREE,)


_NO_SCHEDULE = ExpectedSchedule()
_LABELS = ("Utkast", "Inskickad", "Beredning", "Styrelsen", "Beslut", "Överenskommelse", "Klar")
_APPLICANT_PREPARATION, _APPLICANT_BOARD, _APPLICANT_AGREEMENT = 2, 3, 5
_APPLICANT_STEP_INDEX_BY_STATE = {
    _S.DRAFT: 0,
    **dict.fromkeys(states.PENDING, _APPLICANT_PREPARATION),
    _S.ON_AGENDA: _APPLICANT_BOARD,
    _S.DECIDED: _APPLICANT_AGREEMENT,
    _S.CLOSED: len(_LABELS),
}


@dataclass(frozen=True, slots=True)
class ApplicantFacts:
    """The facts behind the applicant's status page.

    ``missing`` counts the errors that block a draft; ``late`` is true when its deadline has passed;
    ``letter_sent`` when the decision has been e-mailed.
    """

    state: ApplicationState
    begun_on: date
    taken: Mapping[ApplicationEvent, date]
    # The expected dates of preparation and decision.
    promise: ExpectedSchedule = _NO_SCHEDULE
    completion_open: bool = False
    outcome: ApplicationOutcome | None = None
    decided_on: date | None = None
    agreement: AgreementState | None = None
    agreed_on: date | None = None
    missing: int = 0
    late: bool = False
    called_off: bool = False
    letter_sent: bool = False
    declined: bool = False
    last_decision: DecisionKind | None = None


def build_applicant_steps(facts: ApplicantFacts) -> tuple[Step, ...]:
    """Build the applicant's progress steps with past and expected dates."""
    ended = facts.state in {_S.WITHDRAWN, _S.DISMISSED}
    days = (
        facts.begun_on,
        facts.taken.get(_E.SUBMIT),
        None if ended else facts.promise.prepared_on,
        None if ended else facts.promise.board_on,
        facts.decided_on,
        facts.agreed_on,
        facts.taken.get(_E.CLOSE),
    )
    if ended:
        return tuple(map(_build_ended_step, _LABELS, days, strict=False))
    return tuple(
        _build_applicant_step(facts, number, label, day)
        for number, (label, day) in enumerate(zip(_LABELS, days, strict=True))
    )


def _build_applicant_step(facts: ApplicantFacts, index: int, label: str, day: date | None) -> Step:
    current_index = _APPLICANT_STEP_INDEX_BY_STATE[facts.state]
    if index == _APPLICANT_AGREEMENT and (facts.outcome is ApplicationOutcome.REJECTED or facts.declined):
        return Step(label, "skipped")
    if facts.state is _S.DECIDED and facts.outcome is ApplicationOutcome.REJECTED:
        current_index = len(_LABELS) - 1
    if index < current_index:
        return Step(label, "done", day)
    note = "Behöver kompletteras" if facts.completion_open and index == current_index else ""
    return Step(label, "current" if index == current_index else "coming", day, note)


class ApplicantAction(StrEnum):
    """The one thing that the applicant can do next."""

    WRITE = "write"
    SUBMIT = "submit"
    TOO_LATE = "too_late"
    COMPLETE = "complete"
    WAIT = "wait"
    READ_DECISION = "read_decision"
    SIGN = "sign"
    NOTHING = "nothing"


def get_next_applicant_action(facts: ApplicantFacts) -> ApplicantAction:
    """Return the applicant's next action, which may be to wait or nothing."""
    if facts.state is _S.DRAFT:
        return _get_draft_action(facts)
    if facts.completion_open and facts.state in states.PENDING:
        return ApplicantAction.COMPLETE
    if facts.state in states.UNDECIDED:
        return ApplicantAction.WAIT
    if facts.state is not _S.DECIDED:
        return ApplicantAction.NOTHING
    if facts.agreement is AgreementState.OFFERED:
        return ApplicantAction.SIGN
    return ApplicantAction.READ_DECISION if facts.letter_sent else ApplicantAction.NOTHING


def _get_draft_action(facts: ApplicantFacts) -> ApplicantAction:
    if facts.called_off:
        return ApplicantAction.NOTHING
    if facts.missing:
        return ApplicantAction.WRITE
    return ApplicantAction.TOO_LATE if facts.late else ApplicantAction.SUBMIT
