"""Ballots: who votes, who won, how it reads (rules K1, F14, F15)."""

from dataclasses import replace

import pytest
from hypothesis import given
from hypothesis import strategies as st

from app.meetings.minutes.domain.facts import BallotFacts, CandidateFacts, Deliberation, MinutesFacts
from app.meetings.minutes.domain.terms import BallotKind, ChangeKind, Choice, Majority
from app.meetings.minutes.domain.voting.ballot_results import (
    abstention_sentences,
    chair_abstains_at_tie,
    compute_result,
    describe_ballot_question,
    has_too_many_votes,
    list_ineligible_voters,
    list_missing_voters,
    list_vote_rows,
    not_taking_part_sentences,
)
from app.meetings.minutes.domain.voting.majorities import list_voters
from app.meetings.minutes.domain.voting.question_wording import PROPOSAL, REJECTION
from tests.unit.meetings.minutes.people import (
    AKE,
    ANNELI,
    CHAIR,
    GORAN,
    HELENA,
    KARIN,
    MAX,
    ROLF,
    ULLA,
    VICE,
    board,
    change,
    minutes,
    paragraph,
    person,
)
from tests.unit.meetings.minutes.test_presence_properties import PLACES, rosters

YES, NO, ABSTAINS = Choice
FIVE = (CHAIR, VICE, KARIN, GORAN, ANNELI)
SIDES = {"yes": PROPOSAL, "no": REJECTION}
REVERSED_SIDES = {"yes": REJECTION, "no": PROPOSAL}


def open_ballot(*choices: Choice, **values) -> BallotFacts:
    """Return an open ballot of the five, in the order of the roster."""
    votes = tuple(zip(FIVE, choices, strict=False))
    return BallotFacts(1, votes=votes, **{**SIDES, **values})


def secret_ballot(yes, no, abstains=0, **values) -> BallotFacts:
    counts = {"yes_count": yes, "no_count": no, "abstain_count": abstains}
    return BallotFacts(1, secret=True, **counts, **{**SIDES, **values})


def election(*candidates, lot="", **values) -> BallotFacts:
    return BallotFacts(
        1,
        kind=BallotKind.ELECTION,
        candidates=tuple(CandidateFacts(name, votes) for name, votes in candidates),
        lot_fell_on=lot,
        **{"secret": True, **values},
    )


def build_minutes(*ballots, others=(), **values) -> MinutesFacts:
    deliberation = Deliberation(ballots=ballots, **values)
    return minutes(board(*others), paragraphs=[paragraph(1, deliberation=deliberation)])


def of(ballot, **values):
    return compute_result(build_minutes(ballot, **values), 1, ballot)


def test_rule_f15_the_simple_majority_of_the_votes_cast_decides():
    tally = of(open_ballot(YES, YES, NO, ABSTAINS, ABSTAINS))
    assert (tally.yes, tally.no, tally.abstains, tally.given) == (2, 1, 2, 5)
    assert tally.passed
    assert tally.winner == "bifall till förslaget"
    assert tally.sentence == ("Resultat: 2 ja, 1 nej, 2 avstår. Styrelsen har därmed beslutat att bifalla förslaget.")


def test_a_yes_may_mean_rejection():
    assert of(open_ballot(YES, YES, YES, NO, **REVERSED_SIDES)).sentence == (
        "Resultat: 3 ja, 1 nej. Styrelsen har därmed beslutat att avslå förslaget."
    )
    assert of(open_ballot(NO, NO, NO, YES, **REVERSED_SIDES)).sentence.endswith("att bifalla förslaget.")


@pytest.mark.parametrize(
    ("majority", "yes", "passes", "words"),
    [
        (Majority.TWO_THIRDS, 3, False, "två tredjedelar av de 5 närvarande röstberättigade, det"),
        (Majority.TWO_THIRDS, 4, True, "det vill säga 4 ja-röster. Kravet är uppfyllt."),
        (Majority.THREE_QUARTERS, 3, False, "tre fjärdedelar"),
        (Majority.THREE_QUARTERS, 4, True, "det vill säga 4 ja-röster. Kravet är uppfyllt."),
        (Majority.UNANIMOUS, 4, False, "att alla 5 närvarande röstberättigade är eniga"),
        (Majority.UNANIMOUS, 5, True, "det vill säga 5 ja-röster. Kravet är uppfyllt."),
    ],
)
def test_rule_f15_qualified_majority_is_counted_on_entitled_attendees(majority, yes, passes, words):
    tally = of(open_ballot(*[YES] * yes, *[ABSTAINS] * (5 - yes), majority=majority))
    assert tally.passed is passes
    assert words in tally.sentence
    assert not tally.tie


def test_rule_f15_ballot_short_of_the_majority_fails():
    tally = of(open_ballot(YES, YES, YES, NO, NO, majority=Majority.TWO_THIRDS))
    assert tally.sentence == (
        "Resultat: 3 ja, 2 nej. För bifall krävs två tredjedelar av de 5 närvarande "
        "röstberättigade, det vill säga 4 ja-röster. Kravet är inte uppfyllt. Styrelsen har därmed "
        "beslutat att avslå förslaget."
    )
    alone = minutes([person(CHAIR)], paragraphs=[paragraph(1)])
    ballot = open_ballot(YES, majority=Majority.UNANIMOUS)
    assert "det vill säga 1 ja-röst. Kravet är uppfyllt." in compute_result(alone, 1, ballot).sentence


def test_rule_f14_a_tie_waits_for_the_chairs_casting_vote():
    tied = open_ballot(YES, YES, NO, NO)
    tally = of(tied)
    assert (tally.tie, tally.passed, tally.undecided, tally.winner) == (True, None, True, "")
    assert tally.sentence == ("Resultat: 2 ja, 2 nej. Vid lika röstetal avgör ordförandens utslagsröst.")
    cast = of(replace(tied, casting=NO))
    assert (cast.tie, cast.passed, cast.undecided) == (True, False, False)
    assert cast.sentence == (
        "Resultat: 2 ja, 2 nej. Vid lika röstetal avgör ordförandens utslagsröst. Ordföranden "
        "röstar nej. Styrelsen har därmed beslutat att avslå förslaget."
    )
    assert of(replace(tied, casting=YES)).passed


def test_rule_f14_a_casting_vote_decides_nothing_where_the_votes_are_not_equal():
    assert of(open_ballot(YES, YES, NO, casting=NO)).passed


def test_rule_f14_lots_are_drawn_in_an_election():
    tied = election(("Karin Wallmark", 2), ("Göran Lidgren", 2), ("Anneli Nyhlén", 1))
    tally = of(tied)
    assert tally.tied == ("Karin Wallmark", "Göran Lidgren")
    assert (tally.tie, tally.undecided, tally.winner) == (True, True, "")
    assert tally.sentence.endswith("Vid lika röstetal avgörs valet genom lottning.")
    drawn = of(replace(tied, lot_fell_on="Göran Lidgren"))
    assert drawn.winner == "Göran Lidgren"
    assert drawn.passed
    assert drawn.sentence == (
        "Resultat: Karin Wallmark 2 röster, Göran Lidgren 2 röster, Anneli Nyhlén 1 röst. Vid lika "
        "röstetal avgörs valet genom lottning, som utfaller på Göran Lidgren. Göran Lidgren är "
        "därmed vald."
    )
    assert of(replace(tied, lot_fell_on="Anneli Nyhlén")).undecided


def test_most_votes_wins_an_election_and_blank_slips_count_for_nobody():
    ballot = election(("Göran Lidgren", 1), ("Karin Wallmark", 3), abstain_count=1)
    tally = of(ballot)
    assert (tally.winner, tally.given, tally.tie) == ("Karin Wallmark", 5, False)
    assert tally.sentence == (
        "Resultat: Karin Wallmark 3 röster, Göran Lidgren 1 röst, 1 blank sedel. Karin Wallmark är därmed vald."
    )
    assert "2 blanka sedlar" in of(replace(ballot, abstain_count=2)).sentence
    assert [(row.name, row.where, row.vote) for row in list_vote_rows(build_minutes(ballot), ballot)] == [
        ("Karin Wallmark", "Region Västerbotten", "3 röster"),
        ("Göran Lidgren", "Arbetsförmedlingen", "1 röst"),
    ]
    nobody = election()
    assert (of(nobody).sentence, of(nobody).passed) == ("", None)
    assert of(election(("Karin Wallmark", 0))).passed is None
    assert "blank" not in of(election(("Karin Wallmark", 1), secret=False)).sentence


def test_a_ballot_without_votes_decides_nothing():
    tally = of(open_ballot())
    assert (tally.passed, tally.tie, tally.winner) == (None, False, "")
    assert tally.sentence == "Resultat: 0 ja, 0 nej."
    assert of(open_ballot(majority=Majority.TWO_THIRDS)).passed is None


def test_a_secret_ballot_has_its_counts_and_no_names():
    ballot = secret_ballot(3, 1, 1)
    assert of(ballot).sentence.startswith("Resultat: 3 ja, 1 nej, 1 avstår.")
    assert list_vote_rows(build_minutes(ballot), ballot) == []
    assert of(secret_ballot(None, None, None)).given == 0


def test_rule_k1_to_abstain_counts_for_neither_side_and_not_taking_part_is_no_vote():
    ballot = open_ballot(YES, NO, NO, ABSTAINS)
    facts = build_minutes(ballot, not_taking_part=(ANNELI,))
    assert [p.id for p in list_voters(facts, 1)] == [CHAIR, VICE, KARIN, GORAN]
    assert compute_result(facts, 1, ballot).passed is False
    assert abstention_sentences(facts, 1) == ["Göran Lidgren avstår från att rösta."]
    assert not_taking_part_sentences(facts, 1) == ["Anneli Nyhlén deltar inte i beslutet."]
    assert list_missing_voters(facts, 1, ballot) == []
    assert not_taking_part_sentences(build_minutes(), 1) == []


def test_rule_k1_the_chair_cannot_abstain_at_a_tie():
    tied = open_ballot(ABSTAINS, YES, NO)
    assert chair_abstains_at_tie(build_minutes(tied), 1, tied)
    assert chair_abstains_at_tie(build_minutes(tied), 1, open_ballot(*[ABSTAINS] * 5))
    assert not chair_abstains_at_tie(build_minutes(tied), 1, open_ballot(ABSTAINS, YES, YES))
    assert not chair_abstains_at_tie(build_minutes(tied), 1, open_ballot(YES, ABSTAINS, NO))
    nobody_leads = minutes([person(KARIN), person(GORAN)], paragraphs=[paragraph(1)])
    between_two = BallotFacts(1, votes=((KARIN, YES), (GORAN, NO)))
    assert not chair_abstains_at_tie(nobody_leads, 1, between_two)


def test_abstentions_name_their_ballot_when_there_are_several():
    facts = build_minutes(open_ballot(YES, ABSTAINS), open_ballot(YES), *[open_ballot(ABSTAINS)] * 5)
    sentences = abstention_sentences(facts, 1)
    assert sentences[0] == "Östen Forsmark avstår från att rösta i den första voteringen."
    assert sentences[1] == "Ingrid Sandahl avstår från att rösta i den tredje voteringen."
    assert sentences[-1] == "Ingrid Sandahl avstår från att rösta i den 7:e voteringen."


def test_only_serving_members_vote_k10_k12():
    people = (
        person(KARIN, change(ChangeKind.RECUSED, 1, 1)),
        person(AKE, change(ChangeKind.SERVING, 1, 1, replaces_id=KARIN)),
        person(ROLF),
        person(ULLA, present=False),
        person(HELENA, takes_minutes=True),
        person(MAX),
    )
    ballot = BallotFacts(1, votes=((KARIN, YES), (AKE, YES), (MAX, NO), (CHAIR, NO)))
    facts = build_minutes(ballot, others=people)
    assert [p.id for p in list_voters(facts, 1)] == [CHAIR, VICE, GORAN, ANNELI, AKE]
    assert [p.id for p in list_ineligible_voters(facts, 1, ballot)] == [KARIN, MAX]
    assert [p.id for p in list_missing_voters(facts, 1, ballot)] == [VICE, GORAN, ANNELI]
    assert list_missing_voters(facts, 1, secret_ballot(1, 1)) == []
    assert list_missing_voters(facts, 1, election()) == []
    assert not has_too_many_votes(facts, 1, secret_ballot(3, 2))
    assert has_too_many_votes(facts, 1, secret_ballot(3, 2, 1))


def test_the_table_has_everybody_in_the_order_of_the_roster_with_organisation():
    ballot = BallotFacts(1, votes=((GORAN, NO), (CHAIR, YES), (KARIN, ABSTAINS)))
    rows = list_vote_rows(build_minutes(ballot), ballot)
    assert [(row.name, row.where, row.vote) for row in rows] == [
        ("Ingrid Sandahl", "Skellefteå kommun", "Ja"),
        ("Karin Wallmark", "Region Västerbotten", "Avstår"),
        ("Göran Lidgren", "Arbetsförmedlingen", "Nej"),
    ]


def test_introduction_describes_the_kind_and_sides_of_the_ballot():
    assert describe_ballot_question(build_minutes(), 1, open_ballot(YES)) == (
        "Votering begärs och verkställs. Ja-röst innebär bifall till förslaget; nej-röst innebär avslag på förslaget."
    )
    assert describe_ballot_question(build_minutes(), 1, secret_ballot(1, 0)).startswith(
        "Sluten votering begärs och verkställs."
    )
    assert describe_ballot_question(build_minutes(), 1, BallotFacts(1)).endswith("innebär –; nej-röst innebär –.")
    assert describe_ballot_question(build_minutes(), 1, election()) == "Valet sker med slutna sedlar."
    assert describe_ballot_question(build_minutes(), 1, election(secret=False)) == "Valet sker genom öppen omröstning."


def test_own_words_label_a_side_but_do_not_say_what_was_decided():
    ballot = open_ballot(YES, yes_means="avslag på ansökan")

    assert "Ja-röst innebär avslag på ansökan;" in describe_ballot_question(build_minutes(), 1, ballot)
    assert of(ballot).sentence.endswith("beslutat att bifalla förslaget.")


def test_a_ballot_that_release_2_stored_repeats_the_words_of_the_winning_side():
    ballot = open_ballot(NO, yes=None, no=None, yes_means="alternativ A", no_means="alternativ B")

    assert of(ballot).sentence.endswith("i enlighet med det vinnande förslaget: alternativ B.")


choices = st.lists(st.sampled_from(Choice), min_size=1, max_size=5)


@given(choices, st.sampled_from([None, YES, NO]), st.sampled_from(Majority))
def test_totals_sentence_and_outcome_agree_for_any_votes(given_votes, casting, majority):
    ballot = open_ballot(*given_votes, casting=casting, majority=majority)
    tally = of(ballot)
    assert tally.given == len(given_votes) <= len(list_voters(build_minutes(ballot), 1))
    assert tally.sentence.startswith(f"Resultat: {tally.yes} ja, {tally.no} nej")
    assert ("avstår" in tally.sentence) == (tally.abstains > 0)
    assert ("därmed beslutat" in tally.sentence) == (tally.passed is not None)
    assert ("utslagsröst" in tally.sentence) == tally.tie
    winners = {True: "bifall till förslaget", False: "avslag på förslaget", None: ""}
    assert tally.winner == winners[tally.passed]
    if majority is Majority.SIMPLE and tally.yes != tally.no:
        assert tally.passed is (tally.yes > tally.no)


@given(choices, st.sampled_from([None, YES, NO]))
def test_a_ballot_turned_round_has_the_opposite_outcome_and_the_same_winner(given_votes, casting):
    swap = {YES: NO, NO: YES, ABSTAINS: ABSTAINS, None: None}
    original = of(open_ballot(*given_votes, casting=casting))
    reversed_tally = of(open_ballot(*[swap[choice] for choice in given_votes], casting=swap[casting], **REVERSED_SIDES))
    assert (original.yes, original.no, original.abstains) == (
        reversed_tally.no,
        reversed_tally.yes,
        reversed_tally.abstains,
    )
    assert (original.tie, original.winner) == (reversed_tally.tie, reversed_tally.winner)
    assert original.passed is None if reversed_tally.passed is None else original.passed is not reversed_tally.passed


@given(st.lists(st.integers(0, 4), max_size=4), st.data())
def test_an_election_is_decided_when_one_leads_or_the_lot_has_fallen(votes, data):
    names = [f"Kandidat {number}" for number in range(len(votes))]
    lot = data.draw(st.sampled_from(["", *names]))
    tally = of(election(*zip(names, votes, strict=True), lot=lot))
    top = max(votes, default=0)
    leading = [name for name, number in zip(names, votes, strict=True) if top and number == top]
    assert tally.tie == (len(leading) > 1)
    assert bool(tally.winner) == (len(leading) == 1 or lot in leading)
    assert tally.winner in {"", *leading}
    assert ("är därmed vald" in tally.sentence) == bool(tally.winner)


@given(rosters(), st.integers(1, PLACES), st.data())
def test_voters_are_among_those_who_serve_for_any_attendance(people, place, data):
    table = minutes(people, PLACES).table
    serving = [service.person.id for service in table.serving(place)]
    non_participants = data.draw(st.sets(st.sampled_from(serving))) if serving else set()
    votes = tuple((key, data.draw(st.sampled_from(Choice))) for key in serving if key not in non_participants)
    ballot = BallotFacts(1, votes=votes, **SIDES)
    deliberation = Deliberation(ballots=(ballot,), not_taking_part=tuple(non_participants))
    paragraphs = [paragraph(each) for each in range(1, PLACES + 1)]
    paragraphs[place - 1] = replace(paragraphs[place - 1], deliberation=deliberation)
    facts = minutes(people, paragraphs=paragraphs)
    entitled_ids = {person.id for person in list_voters(facts, place)}
    assert entitled_ids == set(serving) - non_participants
    assert list_ineligible_voters(facts, place, ballot) == list_missing_voters(facts, place, ballot) == []
    assert not has_too_many_votes(facts, place, ballot)
    assert compute_result(facts, place, ballot).given == len(entitled_ids) <= table.quorum(place).serving
    assert {row.name for row in list_vote_rows(facts, ballot)} == {
        person.name for person in people if person.id in entitled_ids
    }
