"""What keeps a decision from being locked (rules K3, K6, DEC)."""

from dataclasses import replace

import pytest

from app.kernel.text.sensitive_content import ERASED_TEXT
from app.meetings.minutes.domain.decision.decision import compute_decision
from app.meetings.minutes.domain.decision.decision_checks import (
    DECIDES_NOTHING,
    confirmation_problems,
    decision_problems,
    find_confirmation_query,
    with_wording_answer,
)
from app.meetings.minutes.domain.decision.decision_draft import RULING_KEY, Confirmation, draft_from_proposal
from app.meetings.minutes.domain.decision.standard_clauses import Ending
from app.meetings.minutes.domain.facts import BallotFacts, CandidateFacts, ImmediateFacts, PropositionFacts
from app.meetings.minutes.domain.terms import BallotKind, ClauseSource, MotionKind, Outcome, Severity
from app.meetings.minutes.domain.voting.question_wording import POINT_OF_ORDER, PROPOSAL, REJECTION, TODAY
from tests.unit.meetings.minutes.matters import POINTS, REFUSAL, ballot, finding, grant, matter, motion

TABLED, REFERRED_BACK = Ending(Outcome.TABLED), Ending(Outcome.REFERRED_BACK, "för ny beredning")
GRANT = grant(600)
DRAFT = draft_from_proposal(POINTS)
GRANT_DRAFT = draft_from_proposal([*GRANT.clauses, *POINTS], GRANT)
TABLING = motion(1, MotionKind.TABLING)
AGAINST = motion(2, MotionKind.REJECTION)
AMENDMENT = motion(3, MotionKind.AMENDMENT, "sänka budgeten", keys=(2,))
LESS = motion(4, MotionKind.AMENDMENT, keys=(RULING_KEY,), ruling=grant(200))
ADDITION = motion(5, MotionKind.ADDITION, "följa upp")
APPROVED, FELL = finding(PROPOSAL, REJECTION), finding(REJECTION, PROPOSAL)


def list_codes(facts, paragraph):
    return [p.code.removeprefix("freeze.") for p in decision_problems(facts, paragraph)]


def list_problem_codes(*acts, **values):
    return list_codes(*matter(*acts, **values))


def test_unopposed_proposal_needs_no_question():
    assert list_problem_codes(ruling=GRANT) == []
    assert list_problem_codes(motion(1, MotionKind.APPROVAL), replace(AGAINST, withdrawn=True)) == []
    assert list_problem_codes(finding(*POINT_OF_ORDER.sides)) == []


@pytest.mark.parametrize(("ruling", "weight"), [(None, Severity.WARNING), (GRANT, Severity.ERROR)])
def test_rule_k6_a_motion_that_was_never_put_stops_the_lock_where_there_is_a_ruling(ruling, weight):
    acts = (AMENDMENT, AGAINST, finding(PROPOSAL, AMENDMENT))

    (problem,) = decision_problems(*matter(*acts, ruling=ruling))

    assert (problem.code, problem.weight) == ("freeze.motion_not_put", weight)
    assert list_problem_codes(*acts, ballot(REJECTION, PROPOSAL, 1, 4), ruling=ruling) == []
    assert list_problem_codes(AGAINST, draft=DRAFT.with_postponement(TABLED)) == []


@pytest.mark.parametrize(
    "act",
    [
        PropositionFacts(0, "bifall respektive avslag", "styrelsen bifaller förslaget"),
        BallotFacts(0, secret=True, yes_means="bifall", no_means="avslag", yes_count=3),
        finding(AMENDMENT, PROPOSAL),
    ],
    ids=["words of a proposition", "words of a ballot", "a withdrawn motion"],
)
def test_a_question_must_name_what_was_moved(act):
    (problem,) = decision_problems(*matter(replace(AMENDMENT, withdrawn=True), act))

    assert (problem.code, problem.weight) == ("freeze.question_unknown", Severity.ERROR)
    assert problem.act == (act.part, 2)


def test_the_chair_may_be_overruled_by_a_vote_but_not_overrule_it():
    vote = ballot(PROPOSAL, REJECTION, 2, 3)

    assert list_problem_codes(APPROVED, vote) == []
    assert list_problem_codes(vote, FELL) == []
    assert list_problem_codes(vote, APPROVED) == ["ballot_against"]


def test_a_motion_about_something_that_is_gone_is_refused():
    against_addition = replace(AGAINST, target_id=ADDITION.id)

    assert list_problem_codes(AMENDMENT, finding(AMENDMENT, PROPOSAL), draft=DRAFT.without_clause(2)) == [
        "motion_without_parts"
    ]
    assert list_problem_codes(replace(ADDITION, withdrawn=True), against_addition) == ["motion_without_parts"]


def test_an_amendment_that_replaces_the_ruling_must_carry_one():
    words = replace(LESS, text="sänka beloppet", ruling=None)

    assert list_problem_codes(words, finding(words, PROPOSAL), ruling=GRANT) == ["motion_without_ruling"]
    assert list_problem_codes(LESS, finding(LESS, PROPOSAL), ruling=GRANT) == []


@pytest.mark.parametrize(
    ("acts", "draft", "refused"),
    [
        ([APPROVED], DRAFT.with_postponement(TABLED), True),
        ([APPROVED], DRAFT.with_postponement(TABLED, [2]), False),
        ([APPROVED], DRAFT.with_outcome(Outcome.WITHDRAWN), True),
        ([APPROVED], GRANT_DRAFT.with_outcome(Outcome.NOTED), True),
        ([TABLING, finding(TODAY, TABLING)], DRAFT.with_postponement(TABLED), True),
        ([TABLING, finding(TODAY, TABLING)], DRAFT.with_postponement(REFERRED_BACK), False),
        ([TABLING, finding(TABLING, TODAY)], DRAFT.with_postponement(REFERRED_BACK), True),
        ([AMENDMENT, finding(AMENDMENT, PROPOSAL)], DRAFT.with_postponement(TABLED, [2]), True),
        ([AMENDMENT, finding(AMENDMENT, PROPOSAL)], DRAFT.with_postponement(TABLED, [3]), False),
    ],
)
def test_an_outcome_cannot_go_against_a_question(acts, draft, refused):
    assert list_problem_codes(*acts, draft=draft) == ["outcome_against"] * refused


def test_a_motion_about_more_than_was_tabled_is_put_for_the_rest():
    draft, wider = DRAFT.with_postponement(TABLED, [2]), replace(AMENDMENT, keys=(2, 3))

    assert list_problem_codes(AMENDMENT, draft=draft) == []
    assert list_problem_codes(wider, draft=draft) == ["motion_not_put"]
    assert list_problem_codes(wider, finding(wider, PROPOSAL), draft=draft) == []


def test_tabled_matter_cannot_be_decided_afterwards():
    assert list_problem_codes(TABLING, finding(TABLING, TODAY), APPROVED) == ["ballot_against"]


@pytest.mark.parametrize(("instead", "refused"), [(grant(5), True), (REFUSAL, False)])
def test_rule_k6_a_proposal_that_fell_does_not_return_as_the_ruling(instead, refused):
    draft = replace(GRANT_DRAFT, ruling_if_rejected=instead)

    assert list_problem_codes(FELL, ruling=GRANT, draft=draft) == ["ruling_missing"] * refused


def test_rule_k6_a_proposal_that_won_is_the_ruling():
    changed = {"ruling": GRANT, "draft": replace(GRANT_DRAFT, ruling=grant(200))}

    assert list_problem_codes(LESS, finding(PROPOSAL, LESS), **changed) == ["ballot_against"]
    assert list_problem_codes(AMENDMENT, finding(PROPOSAL, AMENDMENT), **changed) == []


def test_a_stored_decision_that_no_longer_follows_is_refused_until_it_is_locked():
    facts, paragraph = matter(FELL)
    outdated = replace(paragraph, clauses=POINTS)
    locked = replace(outdated, immediate_version=ImmediateFacts(1))

    assert list_codes(facts, outdated) == ["decision_outdated"]
    assert list_codes(facts, locked) == []


def test_a_postponement_that_release_2_stored_in_free_text_is_stated_again():
    facts, paragraph = matter()
    stored = replace(paragraph, stored_draft=None, outcome=Outcome.TABLED)

    assert list_codes(facts, stored) == ["outcome_not_said"]


def needs_confirmation(*acts, title="", **values):
    facts, paragraph = matter(*acts, **values)
    return bool(list(confirmation_problems(paragraph, compute_decision(facts, paragraph), title)))


def test_free_text_is_confirmed_where_a_matter_is_at_stake():
    assert needs_confirmation(ruling=GRANT, title="ansökan")
    assert needs_confirmation(title="ansökan")
    assert not needs_confirmation(ruling=GRANT, proposal=(), title="ansökan")
    assert needs_confirmation(ADDITION, finding(ADDITION, REJECTION), ruling=GRANT, proposal=(), title="ansökan")


def test_text_that_differs_from_the_proposal_is_confirmed_after_a_question():
    added = DRAFT.with_clause("tacka", ClauseSource.FREE)

    assert not needs_confirmation(draft=added)
    assert not needs_confirmation(APPROVED)
    assert not needs_confirmation(AMENDMENT, finding(AMENDMENT, PROPOSAL))
    assert needs_confirmation(APPROVED, draft=added)
    assert needs_confirmation(APPROVED, draft=DRAFT.without_clause(2))


def build_election(name):
    return BallotFacts(0, BallotKind.ELECTION, candidates=(CandidateFacts(name, 3),))


def test_rule_k6_an_election_is_confirmed_and_the_answer_lapses_with_another_winner():
    facts, paragraph = matter(build_election("Karin Ek"))
    decision = compute_decision(facts, paragraph)
    statement = find_confirmation_query(paragraph, decision).statement
    draft = replace(DRAFT, confirmation=Confirmation(decision.digest, "Helena", statement))

    assert needs_confirmation(build_election("Karin Ek"))
    assert not needs_confirmation(build_election("Karin Ek"), draft=draft)
    assert needs_confirmation(build_election("Göran Ek"), draft=draft)
    assert needs_confirmation(build_election("Karin Ek"), draft=draft.without_clause(2))


def test_rule_k6_a_proposal_that_won_is_not_the_ruling_on_a_later_version():
    draft = replace(GRANT_DRAFT, ruling=replace(GRANT, version="2"))

    (problem,) = decision_problems(*matter(APPROVED, ruling=replace(GRANT, version="1"), draft=draft))

    assert (problem.code, problem.field) == ("freeze.ballot_against", "ruling_verdict")
    assert "ärendet har ändrats sedan det lades fram" in problem.sentence


def test_erased_text_is_asked_about_with_the_other_question_and_stays_out_of_what_is_printed():
    facts, paragraph = matter(proposal=[f"anställa {ERASED_TEXT}"])
    decision = compute_decision(facts, paragraph)

    pending = find_confirmation_query(paragraph, decision, "ansökan")
    upheld = find_confirmation_query(paragraph, decision, "ansökan", is_decided=True)

    assert "Skriv annars om den. Avgör eller ändrar paragrafen" in pending.question
    assert pending.statement == (
        "Beslutet framgår trots att text i en att-sats är gallrad. "
        "Paragrafen varken avgör eller ändrar beslutet om ansökan"
    )
    assert "Skriv annars om den. Förslaget föll." in upheld.question
    assert (upheld.statement, upheld.upholds) == ("Det tidigare beslutet om ansökan står fast", True)


def test_the_answer_that_the_audit_reads_in_signed_paragraphs_keeps_its_words():
    """Do not adapt this to a new wording: what is signed keeps the old one."""
    facts, paragraph = matter(proposal=["tacka för informationen"])

    query = find_confirmation_query(paragraph, compute_decision(facts, paragraph), "ansökan")

    assert DECIDES_NOTHING == "Paragrafen varken avgör eller ändrar beslutet om"
    assert query.statement == f"{DECIDES_NOTHING} ansökan"


def test_text_beside_a_document_that_is_not_adopted_cannot_change_its_wording():
    facts, paragraph = matter(
        ruling=REFUSAL,
        proposal=(),
        draft=draft_from_proposal(REFUSAL.clauses, REFUSAL).with_clause("tacka för förslaget", ClauseSource.FREE),
    )
    decision = compute_decision(facts, paragraph)
    query = find_confirmation_query(paragraph, decision, "planen")

    assert query is not None
    assert with_wording_answer(query, decision, "planen") == query
