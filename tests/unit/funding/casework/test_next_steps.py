"""The stepper and the one next step of an application, in every state and from every side."""

from datetime import date

import pytest

from app.funding.agreements.domain.states import AgreementState
from app.funding.applications.domain.states import ApplicationEvent, ApplicationOutcome, ApplicationState
from app.funding.casework.domain.next_steps import NextStepFacts, ProgressFacts, build_office_steps, list_next_steps

S, E = ApplicationState, ApplicationEvent
BEGUN, SENT = date(2016, 12, 1), date(2017, 1, 13)
TAKEN = {
    E.SUBMIT: SENT,
    E.REGISTER: date(2017, 1, 16),
    E.PREPARE: date(2017, 1, 17),
    E.PUT_ON_AGENDA: date(2017, 2, 13),
    E.DECIDE: date(2017, 2, 24),
    E.CLOSE: date(2020, 6, 1),
}
LABELS = ["Utkast", "Inskickad", "Registrering", "Beredning", "Styrelsen", "Beslut", "Överenskommelse", "Klar"]


def build_journey(state: S, **values) -> ProgressFacts:
    return ProgressFacts(state=state, begun_on=BEGUN, **{"taken": TAKEN, **values})


def list_step_states(stepper) -> list[str]:
    return [step.state for step in stepper]


@pytest.mark.parametrize("state", list(S))
def test_the_stepper_always_has_the_same_eight_steps(state):
    assert [step.label for step in build_office_steps(build_journey(state))] == LABELS


@pytest.mark.parametrize(
    ("state", "current"),
    [
        (S.DRAFT, "Utkast"),
        (S.SUBMITTED, "Registrering"),
        (S.REGISTERED, "Beredning"),
        (S.IN_PREPARATION, "Beredning"),
        (S.READY_FOR_BOARD, "Styrelsen"),
        (S.ON_AGENDA, "Styrelsen"),
        (S.DECIDED, "Överenskommelse"),
    ],
)
def test_what_is_behind_is_done_and_what_is_ahead_is_coming(state, current):
    at = LABELS.index(current)
    assert list_step_states(build_office_steps(build_journey(state))) == ["done"] * at + ["current"] + ["coming"] * (
        7 - at
    )


def test_what_is_done_has_its_day():
    stepper = build_office_steps(build_journey(S.DECIDED, agreed_on=date(2017, 3, 20)))
    assert [step.day for step in stepper[:6]] == [
        BEGUN,
        SENT,
        date(2017, 1, 16),
        date(2017, 1, 17),
        date(2017, 2, 24),
        date(2017, 2, 24),
    ]
    assert stepper[6].day is None


def test_on_the_agenda_the_day_of_the_meeting_is_shown():
    stepper = build_office_steps(build_journey(S.ON_AGENDA, board_on=date(2017, 2, 24)))
    assert (stepper[4].state, stepper[4].day) == ("current", date(2017, 2, 24))


def test_a_closed_one_is_done_to_the_end():
    stepper = build_office_steps(
        build_journey(S.CLOSED, outcome=ApplicationOutcome.GRANTED, agreed_on=date(2017, 3, 20))
    )
    assert list_step_states(stepper) == ["done"] * 8
    assert stepper[6].day == date(2017, 3, 20)


@pytest.mark.parametrize(("state", "last"), [(S.DECIDED, "current"), (S.CLOSED, "done")])
def test_a_rejected_one_has_no_agreement(state, last):
    assert list_step_states(build_office_steps(build_journey(state, outcome=ApplicationOutcome.REJECTED)))[5:] == [
        "done",
        "skipped",
        last,
    ]


def test_one_that_went_to_the_board_without_preparation_skips_it():
    taken = {E.SUBMIT: SENT, E.REGISTER: SENT}
    assert list_step_states(build_office_steps(build_journey(S.READY_FOR_BOARD, taken=taken)))[3] == "skipped"


@pytest.mark.parametrize("state", [S.WITHDRAWN, S.DISMISSED])
def test_one_that_ended_early_shows_how_far_it_came(state):
    stepper = build_office_steps(build_journey(state, taken={E.SUBMIT: SENT}))
    assert list_step_states(stepper) == ["done", "done"] + ["skipped"] * 6


def test_the_stepper_says_that_completion_is_awaited():
    stepper = build_office_steps(build_journey(S.SUBMITTED, completion_open=True))
    assert [step.note for step in stepper] == ["", "", "Komplettering", "", "", "", "", ""]


def list_next_step_labels(**values) -> list[str]:
    return [step.label for step in list_next_steps(NextStepFacts(**values))]


@pytest.mark.parametrize(
    ("state", "expected_labels"),
    [
        (S.DRAFT, []),
        (S.SUBMITTED, ["Markera som komplett", "Begär komplettering"]),
        (S.REGISTERED, ["Lämna till beredning", "Begär komplettering"]),
        (S.IN_PREPARATION, ["Lämna till beredning", "Begär komplettering"]),
        (S.READY_FOR_BOARD, ["Skriv förslag till beslut", "Begär komplettering"]),
        (S.ON_AGENDA, ["Ange vad styrelsen beslutade"]),
        (S.DECIDED, ["Skriv beslutsmeddelandet"]),
        (S.CLOSED, []),
        (S.WITHDRAWN, []),
        (S.DISMISSED, []),
    ],
)
def test_the_office_has_one_next_step_in_each_state(state, expected_labels):
    assert list_next_step_labels(state=state) == expected_labels


def test_the_office_fills_in_what_came_on_paper():
    assert list_next_step_labels(state=S.DRAFT, on_paper=True) == ["Fyll i ansökan"]


def test_with_a_proposal_the_next_step_is_the_agenda():
    assert list_next_step_labels(state=S.READY_FOR_BOARD, proposal_made=True)[0] == "Lägg på dagordningen"


@pytest.mark.parametrize("state", [S.SUBMITTED, S.REGISTERED, S.IN_PREPARATION, S.READY_FOR_BOARD])
def test_nothing_moves_on_while_completion_is_awaited(state):
    assert list_next_step_labels(state=state, completion_open=True) == ["Visa begäran om komplettering"]


def test_an_answer_is_read_before_anything_else():
    assert list_next_step_labels(state=S.REGISTERED, answer_unread=True) == [
        "Granska kompletteringen",
        "Lämna till beredning",
        "Begär komplettering",
    ]
    assert list_next_step_labels(state=S.WITHDRAWN, answer_unread=True) == []


@pytest.mark.parametrize(
    ("outcome", "agreement", "expected_labels"),
    [
        (ApplicationOutcome.GRANTED, None, ["Skriv överenskommelsen"]),
        (ApplicationOutcome.GRANTED_IN_PART, AgreementState.OFFERED, ["Registrera underskriften"]),
        (ApplicationOutcome.GRANTED, AgreementState.SIGNED, []),
        (ApplicationOutcome.REJECTED, None, []),
    ],
)
def test_rule_agr_agreement_step_follows_decision_letter(outcome, agreement, expected_labels):
    facts = {"state": S.DECIDED, "outcome": outcome, "agreement": agreement}
    assert list_next_step_labels(**facts, letter_sent=True) == expected_labels


def test_before_the_meeting_there_is_nothing_to_state():
    assert list_next_step_labels(state=S.ON_AGENDA, board_ahead=True) == ["Visa dagordningen"]
    assert list_next_step_labels(state=S.ON_AGENDA, decision_stated=True) == ["Visa det angivna beslutet"]


@pytest.mark.parametrize("stated", [True, False])
def test_a_signed_paragraph_without_a_ruling_asks_for_one(stated):
    labels = list_next_step_labels(state=S.ON_AGENDA, decision_stated=stated, paragraph_without_ruling="§ 5")
    assert labels == ["Ange beslutet i § 5"]


@pytest.mark.parametrize(
    ("facts", "label"),
    [
        ({"awaits_group": True}, "Läs yttrandena"),
        ({}, "Skriv gruppens ställningstagande"),
        ({"proposal_made": True}, "Skriv gruppens ställningstagande"),
        ({"position_taken": True}, "Öppna gruppens möte"),
        ({"position_taken": True, "proposal_made": True}, "Lägg på dagordningen"),
    ],
)
def test_the_next_step_follows_the_open_round(facts, label):
    assert list_next_step_labels(state=ApplicationState.IN_PREPARATION, round_open=True, **facts)[0] == label


def test_the_board_is_not_ticked_for_an_application_that_was_withdrawn_from_its_agenda():
    day = date(2017, 2, 15)
    events = (ApplicationEvent.PREPARE, ApplicationEvent.MAKE_READY, ApplicationEvent.PUT_ON_AGENDA)
    steps = build_office_steps(ProgressFacts(S.WITHDRAWN, day, dict.fromkeys(events, day)))
    assert [(step.label, step.day) for step in steps[3:5]] == [("Beredning", day), ("Styrelsen", None)]
