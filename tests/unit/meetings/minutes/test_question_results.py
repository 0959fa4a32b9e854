"""Which side won each question, and which questions are left to put (rule K3)."""

from dataclasses import replace
from itertools import combinations, permutations

import pytest
from hypothesis import given
from hypothesis import strategies as st

from app.meetings.minutes.domain.facts import PropositionFacts
from app.meetings.minutes.domain.terms import MotionKind
from app.meetings.minutes.domain.voting.question_results import find_standing, list_answers, list_pending
from app.meetings.minutes.domain.voting.question_wording import POINT_OF_ORDER, PROPOSAL, REJECTION, TODAY
from tests.unit.meetings.minutes.matters import ballot, finding, matter, motion, option

TABLING = motion(1, MotionKind.TABLING)
REFERRAL = motion(2, MotionKind.REFERRAL_BACK)
LOWER = motion(3, MotionKind.AMENDMENT, "sänka")
HIGHER = motion(4, MotionKind.AMENDMENT, "höja")
ADDITION = motion(5, MotionKind.ADDITION, "följa upp")
AGAINST = motion(6, MotionKind.REJECTION)
APPROVAL = motion(7, MotionKind.APPROVAL)


def list_pending_sides(*acts):
    return [question.sides for question in list_pending(*matter(*acts))]


def to_option_pairs(*questions):
    return [tuple(map(option, sides)) for sides in questions]


def list_winners(*acts):
    return [answer.winner for answer in list_answers(*matter(*acts))]


def test_rule_k3_whether_to_decide_today_is_put_first_and_additions_last():
    assert list_pending_sides(ADDITION, APPROVAL, AGAINST, LOWER, REFERRAL, TABLING) == to_option_pairs(
        (TODAY, TABLING), (TODAY, REFERRAL), (PROPOSAL, LOWER), (PROPOSAL, REJECTION), (ADDITION, REJECTION)
    )


def test_a_motion_against_an_addition_is_no_motion_against_the_proposal():
    against_addition = motion(8, MotionKind.REJECTION, target_id=ADDITION.id)

    assert list_pending_sides(ADDITION, against_addition) == list_pending_sides(ADDITION)


def test_motions_to_postpone_the_same_thing_in_the_same_way_are_put_as_one():
    second = motion(8, MotionKind.TABLING)

    assert list_pending_sides(TABLING, second) == list_pending_sides(TABLING)
    assert list_pending_sides(TABLING, second, finding(TODAY, second)) == list_pending_sides()


def test_nothing_is_put_about_what_is_postponed_or_rejected():
    table_part = motion(8, MotionKind.TABLING, keys=(2,))
    amend_part = motion(9, MotionKind.AMENDMENT, "sänka", keys=(2,))

    assert list_pending_sides(TABLING, LOWER, finding(TABLING, TODAY)) == []
    assert list_pending_sides(AGAINST, ADDITION, finding(REJECTION, PROPOSAL)) == []
    assert list_pending_sides(table_part, amend_part, finding(table_part, TODAY)) == list_pending_sides()


def test_a_motion_in_the_second_place_is_put_only_if_the_first_loses():
    acts = (LOWER, replace(AGAINST, is_fallback=True))

    assert list_pending_sides(*acts, finding(LOWER, PROPOSAL)) == []
    assert list_pending_sides(*acts, finding(PROPOSAL, LOWER)) == to_option_pairs((PROPOSAL, REJECTION))


def test_a_part_of_the_proposal_that_has_lost_is_put_again_when_what_beat_it_falls():
    part = replace(LOWER, keys=(2,))
    acts = (part, finding(part, PROPOSAL), finding(REJECTION, part))

    assert [question.is_renewed for question in list_pending(*matter(*acts))] == [True]
    assert list_pending_sides(*acts, finding(PROPOSAL, REJECTION)) == []


def test_amendment_is_put_against_the_current_winner():
    assert list_pending_sides(LOWER, HIGHER, finding(LOWER, PROPOSAL)) == to_option_pairs((LOWER, HIGHER))
    assert list_pending_sides(LOWER, HIGHER, finding(PROPOSAL, LOWER)) == to_option_pairs((PROPOSAL, HIGHER))


def test_the_winner_of_two_counter_proposals_meets_the_proposal_only_if_that_was_moved():
    acts = (LOWER, HIGHER, finding(HIGHER, LOWER))

    assert list_pending_sides(*acts) == []
    assert list_pending_sides(*acts, APPROVAL) == to_option_pairs((PROPOSAL, HIGHER))
    assert list_pending_sides(*acts, APPROVAL, finding(PROPOSAL, HIGHER)) == []


@pytest.mark.parametrize(("votes", "winner"), [((3, 2), REJECTION), ((2, 3), PROPOSAL), ((2, 2), PROPOSAL)])
def test_a_decided_ballot_overrides_the_finding_whatever_yes_stands_for(votes, winner):
    vote = ballot(REJECTION, PROPOSAL, *votes)

    assert list_winners(finding(PROPOSAL, REJECTION), vote) == [winner]
    assert list_winners(vote, finding(PROPOSAL, REJECTION)) == [winner]


def test_words_and_points_of_order_answer_nothing():
    words = PropositionFacts(0, "bifall respektive avslag", "styrelsen avslår förslaget")

    assert list_winners(AGAINST, words, finding(*POINT_OF_ORDER.sides)) == []


@pytest.mark.parametrize(
    ("acts", "adopted", "rejected"),
    [
        ([finding(LOWER, PROPOSAL), finding(HIGHER, LOWER)], (HIGHER,), False),
        ([finding(LOWER, PROPOSAL), finding(HIGHER, PROPOSAL)], (HIGHER,), False),
        ([finding(HIGHER, LOWER), finding(PROPOSAL, HIGHER)], (), False),
        ([finding(LOWER, PROPOSAL), finding(ADDITION, REJECTION)], (LOWER, ADDITION), False),
        ([finding(ADDITION, REJECTION), finding(REJECTION, PROPOSAL)], (), True),
        ([finding(REJECTION, PROPOSAL), finding(LOWER, REJECTION)], (LOWER,), False),
    ],
)
def test_the_winner_of_the_last_question_holds(acts, adopted, rejected):
    standing = find_standing(*matter(LOWER, HIGHER, ADDITION, *acts))

    assert (standing.adopted, standing.rejected) == (adopted, rejected)


@pytest.mark.parametrize("order", list(permutations(range(3))))
@pytest.mark.parametrize(("votes", "adopted"), [((5, 0), ()), ((0, 5), (LOWER,))])
def test_a_kontravotering_only_chooses_the_side_of_the_main_vote(order, votes, adopted):
    findings = (finding(PROPOSAL, LOWER), finding(LOWER, HIGHER), finding(PROPOSAL, HIGHER))
    acts = [findings[at] for at in order]
    main_vote = replace(ballot(PROPOSAL, LOWER, *votes), put_before=order.index(0) + 1)
    beside = (ADDITION, finding(ADDITION, REJECTION))

    standing = find_standing(*matter(LOWER, HIGHER, *acts, main_vote, *beside))

    assert standing.adopted == (*adopted, ADDITION)


def test_an_amendment_meets_a_proposal_that_has_beaten_another():
    acts = (LOWER, HIGHER, finding(PROPOSAL, HIGHER), finding(LOWER, HIGHER))

    assert list_pending_sides(*acts) == to_option_pairs((PROPOSAL, LOWER))


SIDES = (PROPOSAL, LOWER, HIGHER, motion(8, MotionKind.AMENDMENT, "halvera"))


@given(ranking=st.permutations(SIDES), data=st.data())
def test_only_unbeaten_side_wins_in_any_order_of_questions(ranking, data):
    every_pair = list(combinations(ranking, 2))
    needed = [(data.draw(st.sampled_from(ranking[:at])), ranking[at]) for at in range(1, 4)]
    more = data.draw(st.lists(st.sampled_from(every_pair)))
    acts = [finding(*pair) for pair in data.draw(st.permutations([*needed, *more]))]

    standing = find_standing(*matter(*SIDES[1:], *acts))

    assert standing.adopted == (() if ranking[0] == PROPOSAL else (ranking[0],))
