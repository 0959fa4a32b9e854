"""What the chair says next at a §, and what follows from what was found (rule K3)."""

from __future__ import annotations

import pytest

from app.meetings.minutes.domain.acts import deliberation_problems
from app.meetings.minutes.domain.facts import (
    BallotFacts,
    Deliberation,
    MotionFacts,
    PropositionFacts,
)
from app.meetings.minutes.domain.leading import (
    REJECTED,
    Consequence,
    Side,
    consequence,
    next_words,
    overturned,
)
from app.meetings.minutes.domain.terms import MotionKind, Outcome
from tests.unit.meetings.minutes.people import KARIN, board, minutes, paragraph

K = MotionKind


def moved(kind, text=""):
    return MotionFacts(1, kind, (KARIN,), text)


def at(*motions, clauses=("anta planen",), proposal=(), **values):
    one = paragraph(
        1,
        clauses=clauses,
        proposal=proposal or clauses,
        deliberation=Deliberation(motions=motions, **values),
    )
    return minutes(board(), paragraphs=[one])


def counted(yes, no, yes_means="bifall till förslaget", no_means="avslag på förslaget"):
    return BallotFacts(
        1, secret=True, yes_means=yes_means, no_means=no_means, yes_count=yes, no_count=no
    )


def follows(facts, side):
    return consequence(facts.at(1), next_words(facts, 1).question, side)


def test_an_agreed_matter_is_asked_about_once():
    said = next_words(at(), 1)

    assert said.words == (
        "Kan styrelsen besluta enligt förslaget? … Jag finner att styrelsen bifaller förslaget."
    )
    assert said.vote.endswith("ja är bifall till förslaget, nej är avslag på förslaget.")
    assert [words for _, words in said.answers] == ["styrelsen bifaller förslaget"]


def test_a_split_board_has_two_answers():
    said = next_words(at(moved(K.REJECTION)), 1)

    assert said.words.startswith("Jag ställer proposition på bifall respektive avslag. …")
    assert said.words.endswith("förslaget. Eller: Jag finner att styrelsen avslår förslaget.")
    assert len(said.answers) == 2


def test_a_proposal_that_falls_is_no_decision_to_adopt_it():
    facts = at(moved(K.REJECTION))

    assert follows(facts, Side.NO) == Consequence(Outcome.DECIDED, (REJECTED,))
    assert follows(facts, Side.YES) == Consequence()


@pytest.mark.parametrize(
    ("kind", "wanted"),
    [
        (K.TABLING, Consequence(Outcome.TABLED)),
        (K.REFERRAL_BACK, Consequence(Outcome.REFERRED_BACK, by_hand=True)),
    ],
)
def test_what_is_put_off_is_not_decided_today(kind, wanted):
    facts = at(moved(kind))

    assert follows(facts, Side.NO) == wanted
    assert follows(facts, Side.YES) == Consequence()


def test_an_amendment_takes_the_place_of_the_one_sentence_it_is_put_against():
    change = moved(K.AMENDMENT, "anta planen för ett år")

    assert follows(at(change), Side.NO).clauses == ("anta planen för ett år",)
    assert follows(at(change, clauses=("a", "b")), Side.NO).by_hand


def test_an_addition_is_added_to_the_decision():
    facts = at(moved(K.ADDITION, "följa upp den i maj"))

    assert follows(facts, Side.YES).clauses == ("anta planen", "följa upp den i maj")
    assert follows(facts, Side.NO) == Consequence()


def test_a_vote_has_settled_the_question_and_nothing_else_is_offered():
    lost = next_words(at(moved(K.REJECTION), ballots=(counted(2, 3),)), 1)

    assert lost.answers == ((Side.NO, "styrelsen avslår förslaget"),)
    assert lost.words == "Omröstningen gav att styrelsen avslår förslaget."


def test_a_vote_that_keeps_the_matter_for_today_leads_to_the_next_question():
    motions = (moved(K.TABLING), moved(K.REJECTION))
    today = counted(4, 1, "avgörande i dag", "bordläggning")

    said = next_words(at(*motions, ballots=(today,)), 1)

    assert said.question.asked == "bifall respektive avslag"
    assert said.settled is None


def test_the_chair_has_nothing_to_say_when_every_question_has_been_put():
    put = PropositionFacts(1, "bifall respektive avslag", "styrelsen bifaller förslaget")

    assert next_words(at(moved(K.REJECTION), propositions=(put,)), 1) is None


@pytest.mark.parametrize(
    ("written", "votes", "wanted"),
    [
        ("anta planen", (2, 3), True),
        ("anta planen", (3, 2), False),
        (REJECTED, (3, 2), True),
        (REJECTED, (2, 3), False),
        ("inte anta någon plan i år", (2, 3), False),
    ],
)
def test_a_vote_overturns_what_says_otherwise_but_no_words_of_the_secretary(written, votes, wanted):
    facts = at(clauses=(written,), proposal=("anta planen",), ballots=(counted(*votes),))

    assert overturned(facts, 1) is wanted


def test_an_addition_that_loses_the_vote_is_taken_out_again():
    lost = counted(2, 3, "bifall till tillägget", "avslag på tillägget")
    facts = at(moved(K.ADDITION, "b"), clauses=("a", "b"), proposal=("a",), ballots=(lost,))

    assert overturned(facts, 1)
    assert follows(facts, Side.NO).clauses == ("a",)


def test_a_vote_to_table_or_to_amend_waits_to_be_written_in():
    tabled = counted(2, 3, "avgörande i dag", "bordläggning")
    change = moved(K.AMENDMENT, "c")
    amended = counted(2, 3, no_means=next_words(at(change), 1).question.no_means)

    assert overturned(at(moved(K.TABLING), ballots=(tabled,)), 1)
    assert overturned(at(change, clauses=("a", "b"), ballots=(amended,)), 1)
    assert not overturned(at(ballots=(counted(3, 2, "Älvby", "Norrsele"),)), 1)


def test_a_won_amendment_of_several_sentences_is_done_once_the_secretary_has_written_it():
    change = moved(K.AMENDMENT, "c")
    question = next_words(at(change), 1).question
    won = {
        "proposal": ("a", "b"),
        "propositions": (PropositionFacts(1, question.asked, question.found_no),),
    }

    assert overturned(at(change, clauses=("a", "b"), **won), 1)
    assert not overturned(at(change, clauses=("a", "c"), **won), 1)


@pytest.mark.parametrize(
    ("decided", "warned"),
    [("höja med 10 %", True), ("öka med 2 procent", False), (REJECTED, False)],
)
def test_a_decision_without_the_figure_of_the_amendment_that_won_is_pointed_out(decided, warned):
    motion = moved(K.AMENDMENT, "höja med 2 %")
    question = next_words(at(motion), 1).question
    put = (PropositionFacts(1, question.asked, question.found_no),)
    facts = at(motion, clauses=(decided,), proposal=("höja med 5 %",), propositions=put)

    sentences = [one.sentence for one in deliberation_problems(facts, facts.at(1))]

    assert any("Se efter att beslutet följer det" in one for one in sentences) is warned
