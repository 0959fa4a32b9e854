"""A § where some points are decided and others tabled or referred back."""

from __future__ import annotations

from dataclasses import replace
from datetime import date

from app.meetings.minutes.domain.outcomes import (
    IMMEDIATE_CLAUSE,
    Ending,
    clauses_after,
    course_words,
    outcome_problems,
    returning,
    treated,
)
from app.meetings.minutes.domain.terms import Outcome
from tests.unit.meetings.minutes.people import paragraph

JUNE = date(2017, 6, 4)
TABLED = Ending(Outcome.TABLED, until=JUNE)
BACK = Ending(Outcome.REFERRED_BACK, "för att kostnaderna ska räknas om")
PLAN, BUDGET, STAFF = "godkänna planen", "anta budgeten", "anställa en samordnare"
BUDGET_LATER = (
    "bordlägga ärendet till sammanträdet den 4 juni 2017 i den del som gäller att anta budgeten"
)
STAFF_BACK = (
    "återremittera ärendet för att kostnaderna ska räknas om i den del som gäller att "
    "anställa en samordnare"
)


def test_what_is_approved_stays_when_another_point_is_tabled():
    after = clauses_after(TABLED, [PLAN, BUDGET, IMMEDIATE_CLAUSE], part=[BUDGET])
    assert after == (PLAN, BUDGET_LATER, IMMEDIATE_CLAUSE)
    assert clauses_after(TABLED, after) == after
    assert clauses_after(Ending(Outcome.DECIDED), after) == (PLAN, BUDGET, IMMEDIATE_CLAUSE)


def test_the_words_of_the_secretary_stay_when_the_outcome_is_told_afterwards():
    written = (PLAN, "bordlägga punkterna 2 och 3 till nästa sammanträde")
    assert clauses_after(TABLED, written) == written
    usual = clauses_after(TABLED, [PLAN, "bordlägga ärendet till nästa sammanträde"])
    assert usual == (PLAN, "bordlägga ärendet till sammanträdet den 4 juni 2017")


def test_no_point_or_every_point_is_the_whole_matter():
    whole = ("bordlägga ärendet till sammanträdet den 4 juni 2017",)
    assert clauses_after(TABLED, [PLAN, BUDGET], part=[]) == whole
    assert clauses_after(TABLED, [PLAN, BUDGET], part=[PLAN, BUDGET]) == whole
    assert clauses_after(TABLED, [PLAN, BUDGET_LATER], part=[]) == whole


def test_points_that_go_different_ways_come_back_each_in_its_own():
    clauses = clauses_after(TABLED, [PLAN, BUDGET, STAFF], part=[BUDGET])
    clauses = clauses_after(BACK, clauses, part=[STAFF])
    assert clauses == (PLAN, BUDGET_LATER, STAFF_BACK)
    one = paragraph(
        1, outcome=Outcome.REFERRED_BACK, outcome_reason=BACK.reason, clauses=clauses, proposal=()
    )
    assert [(back.ending.outcome, back.ending.until, back.clauses) for back in returning(one)] == [
        (Outcome.TABLED, JUNE, (BUDGET,)),
        (Outcome.REFERRED_BACK, None, (STAFF,)),
    ]
    assert course_words(one) == (
        "En del av ärendet bordläggs till den 4 juni 2017. "
        "En del av ärendet återremitteras för att kostnaderna ska räknas om."
    )
    assert list(outcome_problems(one)) == []
    assert clauses_after(BACK, clauses, part=[BUDGET_LATER])[2] == STAFF


def test_own_words_for_what_is_tabled_bring_back_all_that_was_not_decided():
    one = paragraph(
        1,
        outcome=Outcome.TABLED,
        tabled_until=JUNE,
        clauses=(PLAN, "bordlägga punkterna 2 och 3"),
        proposal=(PLAN, BUDGET, STAFF),
    )
    [back] = returning(one)
    assert (back.ending.until, back.clauses) == (JUNE, (BUDGET, STAFF))


def test_what_was_decided_counts_though_another_part_was_put_off():
    decided, later = "lägga D 1/2017 till handlingarna", "återremittera D 2/2017 för komplettering"
    one = paragraph(1, outcome=Outcome.REFERRED_BACK, clauses=(decided, later))
    assert treated(one, "D 1/2017")
    assert not treated(one, "D 2/2017")
    assert not treated(replace(one, clauses=(later,)), "D 1/2017")
    assert not treated(replace(one, outcome=Outcome.WITHDRAWN), "D 1/2017")
    assert treated(replace(one, outcome=Outcome.NONE), "D 2/2017")
