"""Problems in motions, ballots and dissents that block freezing (K1, K2, K6); act texts."""

from dataclasses import replace
from datetime import time

from app.meetings.minutes.domain.decision.paragraph_status import ProgressMark, compute_progress_mark
from app.meetings.minutes.domain.facts import (
    ActKind,
    BallotFacts,
    CandidateFacts,
    Deliberation,
    DissentFacts,
    MotionFacts,
    PropositionFacts,
    StatementFacts,
)
from app.meetings.minutes.domain.terms import BallotKind, ChangeKind, Choice, MotionKind, Severity, StatementKind
from app.meetings.minutes.domain.voting.deliberation_context import describe_act, list_acts
from app.meetings.minutes.domain.voting.question_wording import PROPOSAL, REJECTION
from app.meetings.minutes.domain.voting.vote_checks import check_deliberation
from tests.unit.meetings.minutes.people import (
    ANNELI,
    CHAIR,
    GORAN,
    KARIN,
    VICE,
    board,
    change,
    minutes,
    paragraph,
    person,
)

YES, NO, ABSTAINS = Choice
FIVE = (CHAIR, VICE, KARIN, GORAN, ANNELI)
SIDES = {"yes": PROPOSAL, "no": REJECTION}
ALL_YES = BallotFacts(1, votes=tuple((who, YES) for who in FIVE), **SIDES)


def list_problems(*others, closed_at=None, **values):
    people = board(*others)
    facts = minutes(people, paragraphs=[paragraph(1, deliberation=Deliberation(**values))])
    facts = replace(facts, closed_at=closed_at)
    return list(check_deliberation(facts, facts.at(1)))


def list_problem_codes(*others, **values):
    return [problem.code.removeprefix("freeze.") for problem in list_problems(*others, **values)]


def build_motion(number=1, kind=MotionKind.APPROVAL, mover=KARIN, **values):
    return MotionFacts(number, kind, (mover,), **values)


def test_a_paragraph_where_nothing_happened_lacks_nothing():
    assert list_problems() == []
    assert list_problems(ballots=(ALL_YES,)) == []


def test_a_motion_by_somebody_who_does_not_serve_stops_the_freezing():
    away = person(KARIN, present=False)
    assert list_problem_codes(away, motions=(build_motion(),)) == ["mover_not_serving"]
    assert list_problem_codes(away, motions=(build_motion(withdrawn=True),)) == []


def test_rule_k6_a_ballot_without_votes_or_with_an_undecided_tie_stops_the_freezing():
    empty = BallotFacts(1, **SIDES)
    assert list_problem_codes(ballots=(empty,)) == ["ballot_empty"]
    tied = BallotFacts(1, secret=True, yes_count=2, no_count=2, abstain_count=1, **SIDES)
    problem, _secret = list_problems(ballots=(tied,))
    assert problem.sentence == "§ 57: omröstningen slutade lika. Ange ordförandens utslagsröst."
    lots = BallotFacts(
        1, kind=BallotKind.ELECTION, secret=True, candidates=(CandidateFacts("Karin", 2), CandidateFacts("Göran", 2))
    )
    assert list_problems(ballots=(lots,))[0].sentence.endswith("Ange vem lotten föll på.")
    assert list_problem_codes(ballots=(replace(lots, lot_fell_on="Karin"),)) == []


def test_rule_open_a_secret_ballot_gets_a_warning_unless_it_is_an_election():
    (problem,) = list_problems(ballots=(BallotFacts(1, secret=True, yes_count=3, no_count=2, **SIDES),))
    assert (problem.code, problem.weight) == ("freeze.ballot_secret", Severity.WARNING)
    election = BallotFacts(1, kind=BallotKind.ELECTION, secret=True, candidates=(CandidateFacts("Karin", 5),))
    assert list_problems(ballots=(election,)) == []


def test_rule_k6_everybody_who_serves_has_a_vote_in_an_open_ballot():
    ballot = BallotFacts(1, votes=ALL_YES.votes[:3], **SIDES)
    (problem,) = list_problems(ballots=(ALL_YES, ballot))
    assert problem.sentence == (
        "§ 57: i omröstning 2 saknas hur Göran Lidgren och Anneli Nyhlén röstade. Ange ja, nej eller avstår."
    )
    assert list_problem_codes(ballots=(ballot,), not_taking_part=(GORAN, ANNELI)) == []


def test_rule_k12_votes_by_those_who_no_longer_serve_stop_the_freezing():
    recused = person(KARIN, change(ChangeKind.RECUSED, 1, 1))
    problems = list_problems(recused, ballots=(ALL_YES,))
    assert [each.code for each in problems] == ["freeze.ballot_too_many", "freeze.vote_not_serving"]
    assert "har Karin Wallmark en röst men deltar inte" in problems[1].sentence
    both = (person(GORAN, present=False), recused)
    assert "Karin Wallmark och Göran Lidgren röster" in list_problems(*both, ballots=(ALL_YES,))[1].sentence


def test_rule_k1_a_chair_who_abstained_at_a_tie_stops_the_freezing():
    votes = ((CHAIR, ABSTAINS), (VICE, YES), (KARIN, YES), (GORAN, NO), (ANNELI, NO))
    ballot = BallotFacts(1, votes=votes, casting=YES, **SIDES)
    assert list_problem_codes(ballots=(ballot,)) == ["chair_abstains"]


def test_non_participant_must_be_a_serving_member():
    assert list_problem_codes(person(KARIN, present=False), not_taking_part=(KARIN,)) == ["not_taking_part_absent"]
    assert list_problem_codes(not_taking_part=(KARIN, 99)) == []


def test_rule_k2_a_dissent_by_one_who_was_not_there_stops_the_freezing():
    dissent = DissentFacts(1, KARIN)
    assert list_problem_codes(dissents=(dissent,), closed_at=time(14)) == []
    assert list_problem_codes(person(KARIN, present=False), dissents=(dissent,)) == ["dissent_not_taking_part"]
    (problem,) = list_problems(dissents=(replace(dissent, attendee_id=99),))
    assert problem.sentence.startswith("§ 57: – har reserverat sig")


def test_paragraph_status_reflects_ballots_and_their_problems():
    def get_mark(ballot):
        deliberation = Deliberation(ballots=(ballot,))
        voted_paragraph = paragraph(1, clauses=("bevilja",), proposal=("bevilja",), deliberation=deliberation)
        facts = minutes(board(), paragraphs=[voted_paragraph])
        return compute_progress_mark(facts, voted_paragraph)

    assert get_mark(ALL_YES) == ProgressMark("done", "klar, med omröstning")
    assert get_mark(BallotFacts(1)) == ProgressMark("missing", "yrkande eller omröstning")


def test_everything_that_happened_reads_in_the_order_of_the_minutes():
    first = PropositionFacts(1, "återremiss mot avgörande i dag", "ärendet ska avgöras i dag")
    facts = minutes(
        board(),
        paragraphs=[
            paragraph(
                1,
                deliberation=Deliberation(
                    motions=(build_motion(), build_motion(2, withdrawn=True)),
                    propositions=(first,),
                    ballots=(ALL_YES,),
                    not_taking_part=(),
                    dissents=(DissentFacts(1, GORAN, motivation="För dyrt."),),
                    statements=(StatementFacts(1, StatementKind.NOTE, "Noterat."),),
                ),
            ),
            paragraph(2, deliberation=Deliberation(not_taking_part=(ANNELI,))),
        ],
    )
    assert [(act.word, act.part) for act in list_acts(facts, 1)] == [
        ("Yrkande", ActKind.MOTION),
        ("Yrkande", ActKind.MOTION),
        ("Proposition", ActKind.PROPOSITION),
        ("Omröstning", ActKind.BALLOT),
        ("Reservation", ActKind.DISSENT),
        ("Yttrande", ActKind.STATEMENT),
    ]
    texts = [act.text for act in list_acts(facts, 1)]
    assert texts[1] == "Karin Wallmark återtar sitt yrkande om bifall."
    assert "(Ingrid Sandahl ja, Östen Forsmark ja" in texts[3]
    assert texts[4] == ("Göran Lidgren reserverar sig mot beslutet.\nMotivering till reservationen: För dyrt.")
    (mark,) = list_acts(facts, 2)
    assert (mark.word, mark.text, mark.part) == ("Deltar inte", "Anneli Nyhlén deltar inte i beslutet.", None)
    other = PropositionFacts(9, "bifall", "styrelsen bifaller förslaget")
    assert describe_act(facts, 1, other) == (
        "Ordföranden ställer proposition på bifall och finner att styrelsen bifaller förslaget."
    )
