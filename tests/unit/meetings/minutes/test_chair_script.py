"""The chair's next script line at a §, and what can be undone (rule K3)."""

from app.meetings.minutes.domain.decision.decision_draft import draft_from_proposal
from app.meetings.minutes.domain.decision.standard_clauses import Ending
from app.meetings.minutes.domain.room.chair_script import build_chair_prompt, may_undo
from app.meetings.minutes.domain.terms import MotionKind, Outcome
from app.meetings.minutes.domain.voting.question_wording import MAIN_QUESTION, PROPOSAL, REJECTION, TODAY
from tests.unit.meetings.minutes.matters import POINTS, ballot, finding, matter, motion

TABLING, AGAINST = motion(1, MotionKind.TABLING), motion(2, MotionKind.REJECTION)
TABLED = draft_from_proposal(POINTS).with_postponement(Ending(Outcome.TABLED))


def get_next_script(*acts, **values):
    return build_chair_prompt(matter(*acts, **values)[0], 1)


def test_an_agreed_matter_is_asked_about_once():
    script = get_next_script()

    assert script.words == ("Kan styrelsen besluta enligt förslaget? … Jag finner att styrelsen bifaller förslaget.")
    assert script.vote.endswith("ja är bifall till förslaget, nej är avslag på förslaget.")
    assert [script.option(side) for side, _ in script.answers] == [PROPOSAL]


def test_a_split_board_has_two_answers():
    script = get_next_script(AGAINST)

    assert script.words.startswith("Jag ställer proposition på bifall respektive avslag. …")
    assert script.words.endswith("förslaget. Eller: Jag finner att styrelsen avslår förslaget.")
    assert [script.option(side) for side, _ in script.answers] == [PROPOSAL, REJECTION]


def test_a_vote_that_keeps_the_matter_for_today_leads_to_the_next_question():
    assert get_next_script(TABLING, AGAINST, ballot(TODAY, TABLING, 4, 1)).question == MAIN_QUESTION


def test_the_chair_has_nothing_to_say_when_the_matter_is_settled():
    assert get_next_script(AGAINST, finding(PROPOSAL, REJECTION)) is None
    assert get_next_script(AGAINST, ballot(PROPOSAL, REJECTION, 2, 3)) is None
    assert get_next_script(AGAINST, draft=TABLED) is None


def test_finding_or_outcome_can_be_undone_but_not_a_vote():
    proposition = finding(PROPOSAL, REJECTION)

    assert may_undo(matter(proposition)[1])
    assert may_undo(matter(draft=TABLED)[1])
    assert not may_undo(matter()[1])
    assert not may_undo(matter(proposition, ballot(PROPOSAL, REJECTION, 2, 3))[1])
    approved = TABLED.with_outcome(Outcome.DECIDED)
    assert may_undo(matter(draft=approved)[1])
    assert not may_undo(matter(ballot(PROPOSAL, REJECTION, 2, 3), draft=approved)[1])
