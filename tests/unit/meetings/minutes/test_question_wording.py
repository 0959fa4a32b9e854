"""The questions that motions give rise to, and their standard wording (rule K3)."""

from dataclasses import replace

import pytest

from app.association.register.domain.rulings import MatterRuling, Verdict
from app.kernel.text.clauses import CONDITION_LABEL
from app.meetings.agenda.domain.meeting.states import MeetingState
from app.meetings.minutes.domain.facts import PropositionFacts
from app.meetings.minutes.domain.terms import MotionKind
from app.meetings.minutes.domain.voting.motions import name_motion
from app.meetings.minutes.domain.voting.proposition_text import proposition_sentences
from app.meetings.minutes.domain.voting.question_wording import (
    MAIN_QUESTION,
    POINT_OF_ORDER,
    PROPOSAL,
    REJECTION,
    TODAY,
    Question,
    Wording,
    find_question,
    list_questions,
    word_option,
    word_question,
)
from tests.unit.meetings.minutes.matters import finding, matter, motion, option
from tests.unit.meetings.minutes.people import GORAN

TABLING = motion(1, MotionKind.TABLING, keys=(2,))
REFERRAL = motion(2, MotionKind.REFERRAL_BACK)
LOWER = motion(3, MotionKind.AMENDMENT, "sänka budgeten", keys=(2,))
HIGHER = motion(4, MotionKind.AMENDMENT, "höja budgeten", keys=(2,), by=GORAN)
ADDITION = motion(5, MotionKind.ADDITION, "följa upp", by=GORAN)
AGAINST = motion(6, MotionKind.REJECTION)
MOTIONS = (TABLING, REFERRAL, LOWER, HIGHER, ADDITION, AGAINST)


def test_without_motions_there_is_the_proposal_and_a_point_of_order():
    withdrawn = motion(1, MotionKind.AMENDMENT, "vänta", withdrawn=True)

    assert list_questions(matter(withdrawn)[1]) == [MAIN_QUESTION, POINT_OF_ORDER]


def test_counter_proposals_meet_each_other_only_about_the_same_part():
    other_part = motion(7, MotionKind.AMENDMENT, "vänta med planen", keys=(1,))
    _, paragraph = matter(LOWER, HIGHER, other_part)

    assert find_question(paragraph, option(HIGHER), option(LOWER)) == Question(option(LOWER), option(HIGHER))
    assert find_question(paragraph, option(LOWER), option(other_part)) is None
    assert find_question(paragraph, None, None) is None


@pytest.mark.parametrize(
    ("sides", "wording", "findings"),
    [
        (
            (TODAY, TABLING),
            "bordläggning mot avgörande i dag",
            [
                "ärendet ska avgöras i dag i den del som gäller att anta budgeten",
                "ärendet ska bordläggas i den del som gäller att anta budgeten",
            ],
        ),
        (
            (TODAY, REFERRAL),
            "återremiss mot avgörande i dag",
            ["ärendet ska avgöras i dag", "ärendet ska återremitteras"],
        ),
        (
            (PROPOSAL, LOWER),
            "förslaget mot Karin Wallmarks ändringsyrkande",
            ["styrelsen bifaller förslaget", "styrelsen bifaller Karin Wallmarks ändringsyrkande"],
        ),
        (
            (PROPOSAL, REJECTION),
            "bifall respektive avslag",
            ["styrelsen bifaller förslaget", "styrelsen avslår förslaget"],
        ),
        (
            (ADDITION, REJECTION),
            "bifall respektive avslag på Göran Lidgrens tilläggsyrkande",
            ["styrelsen bifaller Göran Lidgrens tilläggsyrkande", "styrelsen avslår Göran Lidgrens tilläggsyrkande"],
        ),
    ],
)
def test_rule_k3_each_question_has_its_standard_words(sides, wording, findings):
    facts, paragraph = matter(*MOTIONS)
    question = Question(*map(option, sides))

    assert question in list_questions(paragraph)
    assert word_question(facts, paragraph, question) == wording
    assert [word_option(facts, paragraph, question, s).finding for s in question.sides] == findings


def test_motions_of_the_same_mover_are_numbered_except_in_minutes_that_were_locked_before():
    facts, paragraph = matter(LOWER, motion(4, MotionKind.AMENDMENT, "höja budgeten", keys=(2,)))
    locked = replace(facts, state=MeetingState.FROZEN)

    assert [word_question(facts, paragraph, q) for q in list_questions(paragraph)[:2]] == [
        "förslaget mot Karin Wallmarks första ändringsyrkande",
        "förslaget mot Karin Wallmarks andra ändringsyrkande",
    ]
    assert [word_question(locked, paragraph, q) for q in list_questions(paragraph)[:2]] == [
        "förslaget mot Karin Wallmarks ändringsyrkande att sänka budgeten",
        "förslaget mot Karin Wallmarks ändringsyrkande att höja budgeten",
    ]


def test_one_of_several_motions_to_refer_back_is_named_except_in_minutes_that_were_locked_before():
    facts, paragraph = matter(REFERRAL, motion(7, MotionKind.REFERRAL_BACK, by=GORAN))
    locked = replace(facts, state=MeetingState.FROZEN)

    assert [word_question(facts, paragraph, q) for q in list_questions(paragraph)[:2]] == [
        "återremiss enligt Karin Wallmarks yrkande mot avgörande i dag",
        "återremiss enligt Göran Lidgrens yrkande mot avgörande i dag",
    ]
    assert word_question(locked, paragraph, list_questions(paragraph)[0]) == "återremiss mot avgörande i dag"


def test_the_main_question_names_the_changes_that_stood_when_it_was_put():
    approved, lowered = finding(PROPOSAL, REJECTION), finding(LOWER, PROPOSAL)

    assert proposition_sentences(matter(LOWER, AGAINST, lowered, approved)[0], 1)[1].endswith(
        "bifaller förslaget med ändring enligt Karin Wallmarks ändringsyrkande."
    )
    assert proposition_sentences(matter(LOWER, AGAINST, approved, lowered)[0], 1)[0].endswith("bifaller förslaget.")


def test_rule_k3_of_several_questions_the_first_comes_first():
    facts, _ = matter(REFERRAL, AGAINST, finding(TODAY, REFERRAL), finding(PROPOSAL, REJECTION))

    assert proposition_sentences(facts, 1) == [
        (
            "Ordföranden ställer först proposition på återremiss mot avgörande i dag och finner "
            "att ärendet ska avgöras i dag."
        ),
        (
            "Ordföranden ställer därefter proposition på bifall respektive avslag och finner att "
            "styrelsen bifaller förslaget."
        ),
    ]


@pytest.mark.parametrize(
    ("proposition", "words"),
    [
        (
            finding(REJECTION, PROPOSAL, asked="planen", found="ja har övervikt"),
            "planen och finner att ja har övervikt, det vill säga att styrelsen avslår förslaget",
        ),
        (
            finding(*POINT_OF_ORDER.sides, asked="streck i debatten", found="streck sätts"),
            "streck i debatten och finner att streck sätts",
        ),
        (PropositionFacts(0, "planen", "den antas"), "planen och finner att den antas"),
    ],
    ids=["a question", "a point of order", "stored by release 2"],
)
def test_custom_wording_is_printed_alone_only_when_it_decides_nothing(proposition, words):
    facts, _ = matter(proposition)

    assert proposition_sentences(facts, 1) == [f"Ordföranden ställer proposition på {words}."]


def test_a_point_of_order_is_not_worded_as_a_question_on_the_proposal():
    facts, paragraph = matter(AGAINST)

    assert word_question(facts, paragraph, POINT_OF_ORDER) == "en ordningsfråga"
    assert {word_option(facts, paragraph, POINT_OF_ORDER, side) for side in POINT_OF_ORDER.sides} == {
        Wording("", "", "")
    }


def test_a_withdrawn_motion_is_named_by_its_att_satser_and_not_by_its_conditions():
    ruling = MatterRuling(Verdict.ADOPT, {}, ("bevilja 100 kr", f"{CONDITION_LABEL}Rapport lämnas."))
    withdrawn = motion(7, MotionKind.AMENDMENT, ruling=ruling, withdrawn=True)

    name = name_motion(*matter(LOWER, withdrawn), withdrawn)

    assert name == "Karin Wallmarks ändringsyrkande att bevilja 100 kr"
