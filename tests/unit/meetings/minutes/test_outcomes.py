"""Outcomes of a matter: their clauses, which are offered, and warnings before freezing."""

from dataclasses import replace
from datetime import date, time

import pytest

from app.meetings.minutes.domain.decision.outcomes import (
    OUTCOME_WORDS,
    closing_notes,
    describe_ending,
    immediate_sentence,
    list_allowed_outcomes,
    outcome_problems,
    untreated_problems,
)
from app.meetings.minutes.domain.decision.paragraph_status import lacks_decision
from app.meetings.minutes.domain.decision.standard_clauses import Ending, outcome_clause
from app.meetings.minutes.domain.facts import Break
from app.meetings.minutes.domain.locking.freeze_checks import freezing_problems
from app.meetings.minutes.domain.terms import Outcome
from tests.unit.meetings.minutes.people import board, minutes, paragraph

TABLED = Ending(Outcome.TABLED, until=date(2017, 2, 24))
REFERRED_BACK = Ending(Outcome.REFERRED_BACK, "till utvecklingsgruppen för ny beredning")


@pytest.mark.parametrize(
    ("ending", "clause"),
    [
        (TABLED, "bordlägga ärendet till sammanträdet den 24 februari 2017"),
        (Ending(Outcome.TABLED), "bordlägga ärendet till nästa sammanträde"),
        (Ending(Outcome.TABLED, until=date(2017, 3, 1), at_meeting=False), "bordlägga ärendet till den 1 mars 2017"),
        (REFERRED_BACK, "återremittera ärendet till utvecklingsgruppen för ny beredning"),
        (
            Ending(Outcome.REFERRED_BACK, "att kostnaderna ska räknas om."),
            "återremittera ärendet för att kostnaderna ska räknas om",
        ),
        (Ending(Outcome.REFERRED_BACK), "återremittera ärendet"),
        (Ending(Outcome.FILED), "lägga redovisningen till handlingarna"),
        (Ending(Outcome.NOTED), "anteckna informationen till protokollet"),
        (Ending(Outcome.WITHDRAWN), ""),
        (Ending(Outcome.DECIDED), ""),
    ],
)
def test_each_outcome_has_its_usual_clause(ending, clause):
    assert outcome_clause(ending) == clause


def test_rule_f13_without_quorum_a_matter_is_tabled_or_noted_and_nothing_else():
    assert set(list_allowed_outcomes(has_quorum=False)) == {Outcome.NONE, Outcome.TABLED, Outcome.NOTED}
    assert (*list_allowed_outcomes(has_quorum=True), Outcome.UNTREATED) == tuple(OUTCOME_WORDS)
    assert set(OUTCOME_WORDS) == set(Outcome)


def test_a_matter_that_is_taken_off_has_no_decision_and_needs_none():
    gone = paragraph(1, outcome=Outcome.WITHDRAWN)
    assert not lacks_decision(gone)
    assert closing_notes(gone) == ["Ärendet utgår."]
    assert lacks_decision(paragraph(1))
    assert closing_notes(paragraph(1)) == []


def test_the_page_says_the_outcome_in_a_sentence():
    assert describe_ending(TABLED) == "Ärendet bordläggs till sammanträdet den 24 februari 2017."
    assert describe_ending(REFERRED_BACK).endswith("till utvecklingsgruppen för ny beredning.")
    assert describe_ending(Ending(Outcome.REFERRED_BACK)) == "Ärendet återremitteras."
    assert describe_ending(Ending()) == ""


TABLING = "bordlägga ärendet till nästa sammanträde"


@pytest.mark.parametrize(
    ("values", "codes"),
    [
        ({"outcome": Outcome.TABLED, "clauses": (TABLING,)}, []),
        ({"outcome": Outcome.TABLED, "tabled_until": date(2017, 2, 24), "clauses": (TABLING,)}, []),
        ({"outcome": Outcome.REFERRED_BACK, "clauses": ("återremittera ärendet",)}, ["referred_no_reason"]),
        ({"outcome": Outcome.REFERRED_BACK, "outcome_reason": "för ny beredning"}, []),
        ({"outcome": Outcome.WITHDRAWN, "clauses": ("bevilja",)}, ["withdrawn_decides"]),
        ({"outcome": Outcome.DECIDED, "clauses": ("bevilja",)}, []),
    ],
)
def test_an_outcome_that_lacks_something_is_pointed_out(values, codes):
    problems = list(outcome_problems(paragraph(1, **values)))
    assert [problem.code for problem in problems] == [f"freeze.{code}" for code in codes]
    assert all(problem.weight == "warning" for problem in problems)
    assert all(problem.sentence.startswith("§ 57: ") for problem in problems)


def test_rule_imm_a_paragraph_that_is_not_locked_alone_does_not_say_at_once():
    assert immediate_sentence(paragraph(1, at_once=True)) == ""
    assert immediate_sentence(paragraph(1)) == ""


def test_an_adjournment_outside_the_meeting_stops_the_freezing():
    rows = [paragraph(place, clauses=("bevilja",)) for place in (1, 2, 3)]
    facts = replace(
        minutes(board(), paragraphs=rows),
        closed_at=time(14),
        breaks=(Break(1, 2, time(11), time(12)), Break(2, 3, time(13, 30), time(14, 30))),
    )
    problems = [p for p in freezing_problems(facts) if p.code == "freeze.break_outside"]
    assert [problem.position for problem in problems] == [3]
    assert problems[0].sentence.startswith("§ 59: ajourneringen kl. 13.30–14.30 ligger utanför")


def test_rule_f13_a_paragraph_with_a_quorum_cannot_stay_untreated():
    facts = minutes(board(), paragraphs=[paragraph(1, outcome=Outcome.UNTREATED)])

    assert [problem.code for problem in untreated_problems(facts, facts.at(1))] == ["freeze.outcome_against"]
