"""Every order of questions and every answer, for a few motions (rules K3, DEC).

``ORDERS_LENGTH=6`` puts all six questions; it takes some minutes.
"""

import os
from dataclasses import replace
from itertools import combinations, permutations, product

import pytest

from app.decisions.matters.services.recount import recount
from app.meetings.minutes.domain.decision.decision_checks import decision_problems
from app.meetings.minutes.domain.decision.decision_draft import draft_from_proposal
from app.meetings.minutes.domain.terms import MotionKind
from app.meetings.minutes.domain.voting.proposition_text import proposition_sentences
from app.meetings.minutes.domain.voting.question_results import list_pending
from app.meetings.minutes.domain.voting.question_wording import PROPOSAL, REJECTION, TODAY
from tests.integration.decisions.matters.orders import MAIN, list_possible_winners
from tests.unit.meetings.minutes.matters import REFUSAL, finding, grant, matter, motion, option
from tests.unit.meetings.minutes.people import GORAN

LENGTH = int(os.environ.get("ORDERS_LENGTH", "3"))
PROPOSED = grant(600)
LOWER = motion(1, MotionKind.AMENDMENT, ruling=grant(400))
LOWEST = motion(2, MotionKind.AMENDMENT, ruling=grant(200), by=GORAN)
AGAINST, APPROVAL = motion(3, MotionKind.REJECTION), motion(4, MotionKind.APPROVAL)
OPTIONS = {"proposal": PROPOSAL, "rejection": REJECTION, "lower": option(LOWER), "lowest": option(LOWEST)}
SIDES = {value: name for name, value in OPTIONS.items()}
RULINGS = {"proposal": PROPOSED, "rejection": REFUSAL, "lower": LOWER.ruling, "lowest": LOWEST.ruling}
NAMES = {
    "proposal": "förslaget",
    "lower": "Karin Wallmarks ändringsyrkande",
    "lowest": "Göran Lidgrens ändringsyrkande",
}
DRAFT = replace(draft_from_proposal(PROPOSED.clauses, PROPOSED), ruling_if_rejected=REFUSAL)


def list_orders():
    for length in range(LENGTH + 1):
        for questions in permutations(combinations(OPTIONS, 2), length):
            sides = [side for question in questions for side in question if side not in MAIN]
            if sides[:1] == ["lowest"]:
                continue  # the same as another order, with the amendments swapped
            for steps in product((1, -1), repeat=length):
                yield tuple(question[::step] for question, step in zip(questions, steps, strict=True))


def check_every_end(motions, results, seen):
    """Follow the lock's advice with each answer until it accepts, and check what it accepts."""
    assert len(results) <= LENGTH + 5, f"the lock goes on asking: {results}"
    if results in seen:
        return
    seen.add(results)
    findings = [
        replace(finding(OPTIONS[winner], OPTIONS[loser]), id=turn) for turn, (winner, loser) in enumerate(results, 1)
    ]
    facts, paragraph = matter(*motions, *findings, proposal=(), ruling=PROPOSED, draft=DRAFT)
    problems = list(decision_problems(facts, paragraph))
    if [problem.code for problem in problems] == ["freeze.answers_in_circle"]:
        _, turn = problems[0].act
        check_every_end(motions, results[: turn - 1] + results[turn:], seen)
        return
    if codes := {problem.code for problem in problems}:
        assert codes <= {"freeze.motion_not_put", "freeze.proposal_lost"}, results
        question = tuple(SIDES[side] for side in list_pending(facts, paragraph)[0].sides)
        for result in (question, question[::-1]):
            check_every_end(motions, (*results, result), seen)
        return
    last = [result for turn, result in enumerate(results) if set(result) not in map(set, results[turn + 1 :])]
    (winner,) = (side for side, ruling in RULINGS.items() if ruling == paragraph.ruling)
    assert winner in list_possible_winners(last), results
    counted = recount(facts, paragraph)
    assert (counted.describe_conflict(paragraph.ruling), counted.has_vanished_winner()) == ("", False), results
    if results and set(results[-1]) == MAIN and winner != "rejection":
        assert proposition_sentences(facts, 1)[-1].endswith(f"bifaller {NAMES[winner]}."), results


@pytest.mark.thorough(reason="an exhaustive search; CI has fixed cases")
@pytest.mark.parametrize("others", [(), (AGAINST, APPROVAL)], ids=["two amendments", "and avslag and bifall"])
def test_the_lock_is_reached_from_every_order_and_accepts_only_a_side_that_has_won(others):
    seen = set()

    for results in list_orders():
        check_every_end((LOWER, LOWEST, *others), results, seen)

    assert len(seen) > 500


def test_the_proposed_amount_does_not_return_unasked_when_another_clause_is_amended():
    proposal = ("följa upp insatsen",)
    draft = replace(draft_from_proposal((*PROPOSED.clauses, *proposal), PROPOSED), ruling_if_rejected=REFUSAL)
    other = replace(LOWEST, ruling=None, text="följa upp insatsen varje år", keys=(draft.clauses[0].key,))
    results = [(option(LOWER), PROPOSAL), (PROPOSAL, REJECTION), (option(other), PROPOSAL)]

    def list_codes(*results):
        findings = [finding(*result) for result in results]
        facts, paragraph = matter(LOWER, other, *findings, proposal=proposal, ruling=PROPOSED, draft=draft)
        return [problem.code for problem in decision_problems(facts, paragraph)]

    assert list_codes(*results) == list_codes(*results, (PROPOSAL, REJECTION)) == ["freeze.motion_not_put"]
    assert list_codes(*results, (option(LOWER), option(other))) == []
    results.append((option(other), option(LOWER)))
    assert list_codes(*results) == ["freeze.proposal_lost"]
    assert list_codes(*results, (PROPOSAL, REJECTION)) == []


FREE = "följa upp insatsen"
MIXED = {"whole and clause": ((), (1,)), "ruling and whole": ((0,), ()), "ruling and clause": ((0,), (1,))}


def lock_and_recount(keys, order):
    """Return the ruling that the lock accepts, or None, and the audit's objections to it.

    ``order`` has winners and losers, as in "AP RA". P is the proposal and R avslag, and A and B amend ``keys``.
    """
    moved = [
        replace(each, keys=own, text="göra annat", ruling=None if own == (1,) else each.ruling)
        for each, own in zip((LOWER, LOWEST), keys, strict=True)
    ]
    sides = dict(zip("PRAB", (PROPOSAL, REJECTION, *moved), strict=True))
    findings = [finding(sides[winner], sides[loser]) for winner, loser in order.split()]
    draft = replace(draft_from_proposal((*PROPOSED.clauses, FREE), PROPOSED), ruling_if_rejected=REFUSAL)
    used = [sides[name] for name in "AB" if name in order]
    facts, paragraph = matter(*used, *findings, proposal=(FREE,), ruling=PROPOSED, draft=draft)
    if any(decision_problems(facts, paragraph)):
        return None, []
    counted = recount(facts, paragraph)
    objections = [counted.describe_conflict(paragraph.ruling), *counted.list_fallen_clauses()]
    return paragraph.ruling, [each for each in (*objections, counted.has_vanished_winner()) if each]


@pytest.mark.thorough(reason="an exhaustive search; CI has fixed cases")
@pytest.mark.parametrize("keys", MIXED.values(), ids=MIXED)
def test_the_audit_accepts_what_the_lock_accepts_when_amendments_concern_different_parts(keys):
    pairs = [winner + loser for winner, loser in permutations("PRAB", 2)]
    orders = (order for length in range(1, LENGTH + 1) for order in permutations(pairs, length))
    orders = [" ".join(order) for order in orders if len({frozenset(pair) for pair in order}) == len(order)]

    results = {order: lock_and_recount(keys, order) for order in orders}

    assert {order: objections for order, (_, objections) in results.items() if objections} == {}
    assert sum(ruling is not None for ruling, _ in results.values()) > 400


@pytest.mark.parametrize(
    ("order", "ruling"),
    [
        ("PA BP AB", LOWER.ruling),  # it beat what stood
        ("PA BP AR RB", None),  # avslag on the other amendment does not bring it back
        ("PA BP RB AB", None),  # nor does a win over what has fallen
        ("PR RB BA AR", PROPOSED),
        ("AP BP PR RA", None),  # it had been replaced, so avslag on it does not reject the matter
        ("AB BP PR RA", None),  # the main question approved the amendment, not the proposal
    ],
)
def test_questions_in_a_circle_grant_only_what_has_beaten_what_stood(order, ruling):
    assert lock_and_recount(MIXED["whole and clause"], order) == (ruling, [])


@pytest.mark.parametrize(
    ("order", "ruling"),
    [
        ("AP BA PB PR BR", None),  # the amendment lost to the proposal, which was then approved
        ("RP AR PA PB BR", None),
        ("AP BA PB PR", PROPOSED),
        ("AP BA RB PR", PROPOSED),  # the proposal is put again, since what beat it has fallen
        ("PB AB AP RB PR", LOWER.ruling),  # as many questions, and no circle
    ],
)
def test_answers_that_go_round_more_than_once_are_not_locked(order, ruling):
    assert lock_and_recount(((), ()), order) == (ruling, [])


@pytest.mark.parametrize("is_put", [True, False])
def test_a_condition_is_not_decided_when_its_grant_is_tabled(is_put):
    proposed = replace(PROPOSED, terms={**PROPOSED.terms, "conditions": ""})
    added = replace(PROPOSED, terms={"conditions": "Rapport lämnas"}, clauses=("ställa villkoret att rapport lämnas",))
    condition, tabling = (
        motion(1, MotionKind.ADDITION, "rapport lämnas", ruling=added),
        motion(2, MotionKind.TABLING, keys=(0,)),
    )
    findings = [finding(tabling, TODAY), *[finding(condition, REJECTION)] * is_put]

    facts, paragraph = matter(condition, tabling, *findings, proposal=(FREE,), ruling=proposed)

    assert (paragraph.clauses[1:], paragraph.ruling.verdict) == ((FREE,), "table")
    assert list(decision_problems(facts, paragraph)) == []
