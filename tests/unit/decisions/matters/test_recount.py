"""The audit's own count says which rulings a §'s questions allow."""

from dataclasses import replace

import pytest

from app.association.register.domain.amounts import list_named_amounts
from app.association.register.domain.rulings import MatterRuling, Verdict
from app.decisions.matters.services import invariants
from app.decisions.matters.services.recount import PROPOSAL, REJECTION, recount
from app.meetings.agenda.domain.items.agenda import ItemKind
from app.meetings.minutes.domain.attendance.presence import Attendee, Change
from app.meetings.minutes.domain.decision.decision_draft import Draft, DraftClause
from app.meetings.minutes.domain.facts import (
    BallotFacts,
    Deliberation,
    MotionFacts,
    Option,
    ParagraphFacts,
    PropositionFacts,
)
from app.meetings.minutes.domain.terms import BallotKind, Capacity, ChangeKind, Choice, Majority, MotionKind, OptionKind
from tests.unit.meetings.minutes.people import minutes

# P is the proposal and R avslag. A and B amend everything, F only the free att-sats, and T tables.
RULINGS = {
    **{name: MatterRuling(Verdict.ADOPT, {"ore": ore}, (name,)) for name, ore in (("P", 9), ("A", 4), ("B", 2))},
    "R": MatterRuling(Verdict.REJECT),
    "T": MatterRuling(Verdict.TABLE),
}
MOTIONS = {
    "A": MotionFacts(1, MotionKind.AMENDMENT, (), ruling=RULINGS["A"]),
    "B": MotionFacts(2, MotionKind.AMENDMENT, (), ruling=RULINGS["B"]),
    "F": MotionFacts(3, MotionKind.AMENDMENT, (), "skriva till kommunen", keys=(1,)),
    "T": MotionFacts(4, MotionKind.TABLING, ()),
}
OPTIONS = {"P": PROPOSAL, "R": REJECTION, "D": Option(OptionKind.TODAY)} | {
    name: Option(OptionKind.MOTION, motion.id) for name, motion in MOTIONS.items()
}
FREE = "underrätta sökanden"


def count(findings="", ballots=(), motions=None):
    """Count the chair's findings, each its winner and loser, as in "AP RA"."""
    propositions = tuple(
        PropositionFacts(number, winner=OPTIONS[winner], loser=OPTIONS[loser])
        for number, (winner, loser) in enumerate(findings.split())
    )
    paragraph = ParagraphFacts(
        1,
        1,
        ItemKind.DECISION,
        "Ansökan",
        clauses=(FREE,),
        stored_draft=Draft((DraftClause(1, FREE),), RULINGS["P"]),
        proposed_ruling=RULINGS["P"],
        deliberation=Deliberation(motions or tuple(MOTIONS.values()), propositions, ballots),
    )
    return recount(None, paragraph)


def list_allowed(counted):
    return "".join(name for name, ruling in RULINGS.items() if not counted.describe_conflict(ruling))


@pytest.mark.parametrize(
    ("findings", "allowed"),
    [
        ("", "PABRT"),
        ("FP", "PABRT"),
        ("PR", "P"),
        ("RP", "RT"),
        ("AP", "A"),
        ("AP PR", "A"),
        ("AP RP", "RT"),
        ("AP RA", "RT"),
        ("PR AP RA", "RT"),
        ("AP RA PR", "P"),
        ("AP BA", "B"),
        ("AP BA RB", "RT"),
        ("AB PA", "P"),
        ("PA AB", "P"),
        ("AR PA", "P"),
        ("RA AP", "A"),
        ("PB AP BA", "B"),
        ("AP FP", "RT"),
        ("AP FA", "PABRT"),
        ("PA AF", "P"),
        ("PA FP AF", "A"),
        ("FP PA AF", "A"),
        ("TD", "T"),
        ("DT PR", "P"),
    ],
)
def test_the_questions_allow_only_what_has_not_fallen(findings, allowed):
    assert list_allowed(count(findings)) == allowed


@pytest.mark.parametrize(
    ("votes", "allowed"),
    [
        ({"yes_count": 2, "no_count": 3}, "A"),
        ({"yes_count": 2, "no_count": 1, "abstain_count": 2}, "P"),
        ({"yes_count": 2, "no_count": 2, "casting": Choice.NO}, "A"),
    ],
)
def test_a_ballot_overrides_the_chair(votes, allowed):
    counted = count("PA", (BallotFacts(1, secret=True, yes=PROPOSAL, no=OPTIONS["A"], put_before=0, **votes),))

    assert (list_allowed(counted), counted.has_defied_ballot) == (allowed, allowed == "A")


def test_a_free_clause_that_fell_and_a_withdrawn_option_are_noticed():
    assert [list(count(findings).list_fallen_clauses()) for findings in ("PF", "FP RF")] == [[], [FREE]]
    assert count("AP", motions=(replace(MOTIONS["A"], withdrawn=True),)).has_unknown_option


def test_amounts_are_read_from_text_only_with_their_unit():
    texts = ["högst 400\u00a0000 kr år 2027", "1,5 mkr, 250 tkr och 12,50 kronor", "§ 5 kräver 3 kronologier"]

    assert list_named_amounts(texts) == [400_000_00, 1_500_000_00, 250_000_00, 12_50]


@pytest.mark.parametrize(
    ("findings", "has_vanished"),
    [("AP BP", True), ("AP BP PR", True), ("AP FP", True), ("AP BP AB", False), ("AP BA", False), ("AP BP RP", False)],
)
def test_a_winner_that_gave_way_without_losing_is_noticed(findings, has_vanished):
    assert count(findings).has_vanished_winner() is has_vanished


def test_an_election_an_empty_ballot_and_an_undecided_tie_leave_the_chairs_finding():
    ballot = BallotFacts(1, secret=True, yes=PROPOSAL, no=OPTIONS["A"])
    ballots = (BallotFacts(2, BallotKind.ELECTION), ballot, replace(ballot, yes_count=2, no_count=2))

    counted = count("AP", ballots)

    assert (list_allowed(counted), counted.has_unknown_option) == ("A", False)


def test_without_a_proposed_ruling_no_ruling_goes_against_the_proposal():
    paragraph = replace(count("PR").paragraph, proposed_ruling=None, stored_draft=Draft((DraftClause(1, FREE),)))

    assert list_allowed(recount(None, paragraph)) == "PABRT"


@pytest.mark.parametrize(
    ("majority", "yes_count", "not_taking_part", "changes", "allowed"),
    [
        (Majority.TWO_THIRDS, 4, (), (), "A"),
        (Majority.TWO_THIRDS, 3, (), (), "P"),
        (Majority.THREE_QUARTERS, 3, (5,), (), "A"),
        (Majority.UNANIMOUS, 4, (), (), "P"),
        (Majority.UNANIMOUS, 4, (), (Change(ChangeKind.ASIDE, 1, 1),), "A"),
    ],
)
def test_a_qualified_majority_is_of_all_who_take_part(majority, yes_count, not_taking_part, changes, allowed):
    ballot = BallotFacts(1, secret=True, majority=majority, yes=OPTIONS["A"], no=PROPOSAL, yes_count=yes_count)
    paragraph = count().paragraph
    deliberation = replace(paragraph.deliberation, ballots=(ballot,), not_taking_part=not_taking_part)
    paragraph = replace(paragraph, deliberation=deliberation)
    *others, last = (Attendee(number, number, f"Ledamot {number}", Capacity.REGULAR) for number in range(1, 6))
    facts = minutes([*others, replace(last, changes=changes)], paragraphs=[paragraph])

    assert list_allowed(recount(facts, paragraph)) == allowed


def test_a_question_about_a_motion_that_nobody_made_is_a_violation():
    counted = count("PA", motions=(MOTIONS["B"],))

    assert list(invariants._check_questions(counted)) == [
        ("I5", "En proposition eller omröstning gäller inget av det som föreslås eller yrkas.")
    ]
