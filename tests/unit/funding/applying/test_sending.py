"""The snapshot and its fingerprint, and whether an application came in time."""

import hashlib
from datetime import date

import pytest

from app.funding.applications.domain.call_form import TailoredForm
from app.funding.applications.domain.calls import CallDays, CallState, compute_call_state
from app.funding.applying.domain.checks import (
    check_application,
    compute_earliest_board_day,
    hash_submission,
    is_late,
    list_blocking_problems,
    to_canonical_json,
)
from app.funding.applying.domain.receipt import ExpectedSchedule, build_receipt_sentences, describe_next_steps
from tests.factories.applications import full_answers

DAY = date(2017, 2, 15)


def test_the_fingerprint_is_of_the_content_and_not_of_the_order_it_came_in():
    content = {"sections": {"a": {"x": 1, "y": "å"}}, "files": []}
    other = {"files": [], "sections": {"a": {"y": "å", "x": 1}}}
    assert to_canonical_json(content) == '{"files":[],"sections":{"a":{"x":1,"y":"å"}}}'.encode()
    assert hash_submission(content) == hash_submission(other) == hashlib.sha256(to_canonical_json(content)).hexdigest()


def test_a_number_that_is_no_number_is_never_frozen():
    with pytest.raises(ValueError, match="not JSON compliant"):
        to_canonical_json({"x": float("nan")})


@pytest.mark.parametrize(
    ("closes_on", "reopened_until", "late"),
    [
        (None, None, False),
        (DAY, None, False),
        (date(2017, 2, 14), None, True),
        (date(2017, 2, 14), DAY, False),
        (date(2017, 2, 1), date(2017, 2, 14), True),
    ],
)
def test_the_last_day_belongs_to_the_call(closes_on, reopened_until, late):
    assert is_late(DAY, closes_on=closes_on, reopened_until=reopened_until) is late


def test_a_board_needs_three_weeks():
    assert compute_earliest_board_day(DAY) == date(2017, 3, 8)


def test_warnings_hinder_nobody():
    answers = full_answers(target_group={"age_to": 70})
    assert (
        list_blocking_problems(
            check_application(TailoredForm(1), answers, today=DAY, continues_grant=False), parties_override=False
        )
        == ()
    )


def test_rule_f5_one_party_type_hinders_unless_the_office_has_said_otherwise():
    rows = [
        {"party_type": "municipality", "name": name, "contribution": "Handledare."}
        for name in ("Norsjö kommun", "Malå kommun")
    ]
    lacks = check_application(
        TailoredForm(1), full_answers(parties={"parties": rows}), today=DAY, continues_grant=False
    )
    assert [lack.section for lack in list_blocking_problems(lacks, parties_override=False)] == ["parties"]
    assert list_blocking_problems(lacks, parties_override=True) == ()


@pytest.mark.parametrize(
    ("promise", "words"),
    [
        (ExpectedSchedule(), ""),
        (ExpectedSchedule("LSG"), "Den bereds av LSG."),
        (
            ExpectedSchedule("LSG", date(2016, 11, 24), date(2016, 12, 9), said_on=date(2016, 12, 24)),
            "Den bereds av LSG.",
        ),
        (
            ExpectedSchedule("LSG", date(2016, 11, 24), date(2017, 1, 9), is_prepared=True, said_on=date(2016, 12, 24)),
            ("Den har beretts av LSG den 24 november 2016 och väntas tas upp av styrelsen den 9 januari 2017."),
        ),
        (ExpectedSchedule("LSG", date(2017, 2, 10)), "Den bereds av LSG den 10 februari 2017."),
        (ExpectedSchedule(board_on=date(2017, 2, 24)), "Den väntas tas upp av styrelsen den 24 februari 2017."),
        (
            ExpectedSchedule("LSG", date(2017, 2, 10), date(2017, 2, 24)),
            ("Den bereds av LSG den 10 februari 2017 och väntas tas upp av styrelsen den 24 februari 2017."),
        ),
    ],
)
def test_what_is_not_known_is_left_out_of_the_receipt(promise, words):
    assert describe_next_steps(promise) == words
    sentences = build_receipt_sentences("2017/0004", promise)
    assert sentences[:2] == ("Vi har tagit emot er ansökan.", "Den har fått diarienummer 2017/0004.")
    assert sentences[2:] == ((words,) if words else ())


@pytest.mark.parametrize(
    ("days", "state"),
    [
        (CallDays(DAY, None, published=False), CallState.DRAFT),
        (CallDays(date(2017, 2, 16), None, published=True), CallState.COMING),
        (CallDays(DAY, DAY, published=True), CallState.OPEN),
        (CallDays(date(2016, 1, 1), None, published=True), CallState.OPEN),
        (CallDays(date(2016, 1, 1), date(2017, 2, 14), published=True), CallState.CLOSED),
    ],
)
def test_call_state_follows_dates_and_publication(days, state):
    assert compute_call_state(days, DAY) is state
