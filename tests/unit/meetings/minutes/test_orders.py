"""Every order of questions and every answer, for a few motions (rules K3, DEC).

``ORDERS_LENGTH=6`` puts all six questions; it takes some minutes.
"""

from __future__ import annotations

import os
from dataclasses import replace
from itertools import combinations, permutations, product

import pytest

from app.decisions.matters.services.recount import recount
from app.meetings.minutes.domain.decision_checks import decision_problems
from app.meetings.minutes.domain.drafts import draft_from_proposal
from app.meetings.minutes.domain.options import PROPOSAL, REJECTION
from app.meetings.minutes.domain.questions import list_pending, proposition_sentences
from app.meetings.minutes.domain.terms import MotionKind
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
    findings = [finding(OPTIONS[winner], OPTIONS[loser]) for winner, loser in results]
    facts, paragraph = matter(*motions, *findings, proposal=(), ruling=PROPOSED, draft=DRAFT)
    if codes := {problem.code for problem in decision_problems(facts, paragraph)}:
        assert codes <= {"freeze.motion_not_put", "freeze.proposal_lost"}, results
        question = tuple(SIDES[side] for side in list_pending(facts, paragraph)[0].sides)
        for result in (question, question[::-1]):
            check_every_end(motions, (*results, result), seen)
        return
    last = [result for turn, result in enumerate(results) if set(result) not in map(set, results[turn + 1 :])]
    (winner,) = (side for side, ruling in RULINGS.items() if ruling == paragraph.ruling)
    assert winner in list_possible_winners(last), results
    assert not recount(facts, paragraph).has_vanished_winner(), results
    if results and set(results[-1]) == MAIN and winner != "rejection":
        assert proposition_sentences(facts, 1)[-1].endswith(f"bifaller {NAMES[winner]}."), results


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
