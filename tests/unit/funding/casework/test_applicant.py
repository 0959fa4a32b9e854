"""An application in the applicant's words: where it is, the days, the one next step."""

from dataclasses import replace
from datetime import date

import pytest

from app.funding.agreements.domain.states import AgreementState
from app.funding.applications.domain.states import ApplicationEvent, ApplicationOutcome, ApplicationState
from app.funding.applying.domain.receipt import ExpectedSchedule
from app.funding.casework.domain.next_steps import (
    ApplicantAction,
    ApplicantFacts,
    build_applicant_steps,
    get_next_applicant_action,
)
from app.funding.casework.domain.status import StatusFacts, get_grant_status
from app.funding.rulings.domain.clauses import OUTCOME_SENTENCES

S = ApplicationState
DRAFT = ApplicantFacts(S.DRAFT, date(2017, 1, 10), {})
SENT = ApplicantFacts(
    S.SUBMITTED,
    date(2017, 1, 10),
    {ApplicationEvent.SUBMIT: date(2017, 1, 16)},
    ExpectedSchedule("LSG", date(2017, 2, 10), date(2017, 2, 24)),
)
DECIDED = replace(
    SENT, state=S.DECIDED, promise=ExpectedSchedule(), outcome=ApplicationOutcome.GRANTED, decided_on=date(2017, 2, 24)
)


def list_step_states(progress: ApplicantFacts) -> list[tuple[str, str]]:
    return [(step.label, step.state) for step in build_applicant_steps(progress)]


@pytest.mark.parametrize(
    ("state", "current"),
    [
        (S.DRAFT, "Utkast"),
        (S.SUBMITTED, "Beredning"),
        (S.REGISTERED, "Beredning"),
        (S.IN_PREPARATION, "Beredning"),
        (S.READY_FOR_BOARD, "Beredning"),
        (S.ON_AGENDA, "Styrelsen"),
        (S.DECIDED, "Överenskommelse"),
    ],
)
def test_one_step_is_the_present_one(state, current):
    steps = list_step_states(replace(DECIDED if state is S.DECIDED else SENT, state=state))
    assert [label for label, kind in steps if kind == "current"] == [current]
    assert len(steps) == 7


def test_everything_is_done_in_the_end():
    closed = replace(DECIDED, state=S.CLOSED)
    assert {kind for _, kind in list_step_states(closed)} == {"done"}


def test_promised_dates_are_shown_on_upcoming_steps():
    days = {step.label: step.day for step in build_applicant_steps(SENT)}
    assert days["Beredning"] == date(2017, 2, 10)
    assert days["Styrelsen"] == date(2017, 2, 24)
    assert days["Beslut"] is None


def test_a_rejected_one_has_no_agreement():
    rejected = replace(DECIDED, outcome=ApplicationOutcome.REJECTED)
    assert ("Överenskommelse", "skipped") in list_step_states(rejected)
    assert ("Klar", "current") in list_step_states(rejected)


@pytest.mark.parametrize("state", [S.WITHDRAWN, S.DISMISSED])
def test_one_that_ended_early_promises_nothing(state):
    steps = {step.label: step for step in build_applicant_steps(replace(SENT, state=state))}
    assert steps["Inskickad"].state == "done"
    assert steps["Styrelsen"].state == "skipped"
    assert steps["Styrelsen"].day is None


def test_a_request_for_completion_shows_at_the_step():
    steps = build_applicant_steps(replace(SENT, completion_open=True))
    assert [step.note for step in steps if step.note] == ["Behöver kompletteras"]


@pytest.mark.parametrize(
    ("progress", "word"),
    [
        (DRAFT, "Utkast"),
        (SENT, "Inskickad"),
        (replace(SENT, completion_open=True), "Behöver kompletteras"),
        (replace(SENT, state=S.READY_FOR_BOARD), "Under beredning"),
        (replace(SENT, state=S.ON_AGENDA), "Väntar på beslut"),
        (DECIDED, "Beviljad"),
        (replace(DECIDED, state=S.CLOSED), "Beviljad"),
        (replace(SENT, state=S.WITHDRAWN), "Återtagen"),
    ],
)
def test_rule_dec_the_word_says_nothing_of_the_decision_before_it_is_attested(progress, word):
    facts = StatusFacts(progress.state, progress.outcome, completion_open=progress.completion_open)
    assert get_grant_status(facts, for_applicant=True)[1] == word


@pytest.mark.parametrize(
    ("progress", "act"),
    [
        (replace(DRAFT, missing=3), ApplicantAction.WRITE),
        (replace(DRAFT, missing=3, late=True), ApplicantAction.WRITE),
        (DRAFT, ApplicantAction.SUBMIT),
        (replace(DRAFT, late=True), ApplicantAction.TOO_LATE),
        (SENT, ApplicantAction.WAIT),
        (replace(SENT, completion_open=True), ApplicantAction.COMPLETE),
        (replace(SENT, state=S.ON_AGENDA, completion_open=True), ApplicantAction.WAIT),
        (replace(DECIDED, letter_sent=True), ApplicantAction.READ_DECISION),
        (DECIDED, ApplicantAction.NOTHING),
        (replace(DECIDED, agreement=AgreementState.OFFERED, letter_sent=True), ApplicantAction.SIGN),
        (replace(DECIDED, state=S.CLOSED), ApplicantAction.NOTHING),
        (replace(SENT, state=S.WITHDRAWN), ApplicantAction.NOTHING),
    ],
)
def test_there_is_one_thing_to_do_next(progress, act):
    assert get_next_applicant_action(progress) is act


def test_every_outcome_has_its_sentence():
    assert set(OUTCOME_SENTENCES) == set(ApplicationOutcome)
