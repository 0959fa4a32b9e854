"""The draft of a decision: keys that survive editing, and §§ that are stored as text alone."""

import json
from dataclasses import replace
from datetime import date

import pytest

from app.meetings.minutes.domain.decision.decision_draft import (
    RULING_KEY,
    Confirmation,
    Draft,
    Postponement,
    draft_from_proposal,
    draft_from_text,
)
from app.meetings.minutes.domain.decision.standard_clauses import IMMEDIATE_CLAUSE, NOTED_CLAUSE, Ending, outcome_clause
from app.meetings.minutes.domain.terms import ClauseSource, Outcome
from tests.unit.meetings.minutes.matters import BUDGET, PLAN, POINTS, REFUSAL, STAFF, grant

DRAFT = draft_from_proposal(POINTS)
TABLED = Ending(Outcome.TABLED, until=date(2017, 6, 4))
REFERRED_BACK = Ending(Outcome.REFERRED_BACK, "för ny beredning")


def edit_clauses(draft, *typed):
    return draft.with_typed(typed, shown_keys=list(draft.parts), additional=False)


def test_a_ruling_is_one_part_however_many_clauses_it_has():
    ruling = replace(grant(500), clauses=("bevilja 500 kr", "ställa villkor"))

    draft = draft_from_proposal([*ruling.clauses, PLAN], ruling)

    assert draft.parts == {RULING_KEY: "bevilja 500 kr", 1: PLAN}


def test_keys_follow_their_clauses_when_these_are_reworded_and_moved():
    draft = edit_clauses(DRAFT, (3, STAFF), (None, "tacka"), (1, "godkänna den nya planen"))

    assert list(draft.parts.items()) == [(3, STAFF), (4, "tacka"), (1, "godkänna den nya planen")]


def test_a_clause_without_a_key_keeps_its_own_only_if_it_is_unchanged():
    draft = edit_clauses(DRAFT, (None, BUDGET), (None, "godkänna den nya planen"))

    assert draft.parts == {2: BUDGET, 4: "godkänna den nya planen"}


def test_a_key_is_never_used_again_or_twice():
    assert list(edit_clauses(DRAFT.without_clause(3), (1, PLAN), (3, "tacka")).parts) == [1, 4]
    assert list(edit_clauses(DRAFT, (1, PLAN), (1, "tacka")).parts) == [1, 4]


def test_clauses_that_the_editor_did_not_show_keep_their_places():
    draft = DRAFT.with_clause("uppdra åt kansliet att räkna", ClauseSource.ASSIGNMENT)

    edited = draft.with_typed([(1, PLAN), (3, "vänta")], shown_keys=[1, 3], additional=False)

    assert [clause.key for clause in edited.clauses] == [1, 2, 3, 4]
    assert edited.parts == {1: PLAN, 2: BUDGET, 3: "vänta"}


def test_a_standard_clause_becomes_free_text_when_it_is_reworded():
    draft = draft_from_proposal([NOTED_CLAUSE])

    assert edit_clauses(draft, (1, NOTED_CLAUSE)).clauses[0].source is ClauseSource.NOTED
    assert edit_clauses(draft, (1, "anteckna och bevilja")).clauses[0].source is ClauseSource.FREE


@pytest.mark.parametrize(("keys", "stored"), [([], ()), ([3, 1, 2], ()), ([3, 1], (1, 3))])
def test_no_part_or_every_part_is_the_whole_matter(keys, stored):
    assert DRAFT.with_postponement(TABLED, keys).postponements == (Postponement(TABLED, stored),)


def test_a_part_is_postponed_in_one_way_only():
    draft = DRAFT.with_postponement(TABLED, [2, 3]).with_postponement(REFERRED_BACK, [3])

    assert draft.postponements == (Postponement(REFERRED_BACK, (3,)), Postponement(TABLED, (2,)))
    assert draft.with_postponement(REFERRED_BACK).postponements == (Postponement(REFERRED_BACK),)
    assert draft.with_outcome(Outcome.NONE) == DRAFT


def test_a_draft_is_read_as_it_was_stored():
    draft = replace(
        draft_from_proposal([*grant(500).clauses, *POINTS], grant(500))
        .with_clause("tacka", ClauseSource.FREE, additional=True)
        .with_postponement(TABLED, [2]),
        ruling_if_rejected=REFUSAL,
        confirmation=Confirmation("abc", "Helena Rosvall", "Ändrar inget"),
    )

    for each in (draft, Draft()):
        assert Draft.from_json(json.loads(json.dumps(each.to_json()))) == each


def from_text(clauses, ending):
    return draft_from_text(clauses, ending, proposal=POINTS, at_once=True)


def test_stored_text_is_linked_to_a_postponement_that_generates_exactly_that_text():
    by_day = replace(TABLED, at_meeting=False)
    partly = [PLAN, outcome_clause(TABLED, [BUDGET]), IMMEDIATE_CLAUSE]

    assert from_text([outcome_clause(by_day)], TABLED) == DRAFT.with_postponement(by_day)
    assert from_text(partly, TABLED).parts == {1: PLAN, 2: BUDGET}
    assert from_text(partly, TABLED).postponements == (Postponement(TABLED, (2,)),)


def test_any_other_stored_text_is_free_text():
    typed = [PLAN, "bordlägga punkterna 2 och 3"]

    assert from_text(typed, TABLED).postponements == (Postponement(TABLED, text_only=True),)
    assert from_text(typed, Ending()) == draft_from_proposal(typed)
