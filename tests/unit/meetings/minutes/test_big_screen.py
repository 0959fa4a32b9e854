"""The big screen shows only what has been said aloud in the meeting."""

from typing import Any

from app.meetings.minutes.domain.attendance.presence import Attendee
from app.meetings.minutes.domain.facts import BallotFacts, CandidateFacts, Deliberation, MotionFacts
from app.meetings.minutes.domain.room.big_screen import Wall, build_wall
from app.meetings.minutes.domain.terms import BallotKind, ChangeKind, MotionKind, Outcome, Ruling
from tests.unit.meetings.minutes.people import ANNELI, CHAIR, KARIN, board, change, minutes, paragraph, person


def shown(place: int = 1, *people: Attendee, **values: Any) -> Wall:
    """Return the wall at a §, the first of which has these values."""
    minutes_facts = minutes(board(*people), paragraphs=[paragraph(1, **values), paragraph(2)])
    return build_wall(minutes_facts, place)


def test_the_wall_shows_the_proposal_that_was_sent_and_not_the_draft_of_the_decision() -> None:
    wall = shown(
        proposal=("bevilja 600 000 kr",), clauses=("bevilja 500 000 kr",), background="Underlag", notes="Anteckning"
    )
    assert wall.proposal == ("bevilja 600 000 kr",)
    assert "500 000" not in repr(wall)
    assert "Underlag" not in repr(wall)
    assert "Anteckning" not in repr(wall)
    assert wall.chair == "Ingrid Sandahl"
    assert wall.quorum.text == "5 av 5, beslutsför"


def test_rule_k12_recused_member_cannot_see_the_motions() -> None:
    recused_member = person(ANNELI, change(ChangeKind.RECUSED, 1, 1, ruling=Ruling.RECUSED))
    motion = MotionFacts(1, MotionKind.REJECTION, (KARIN,))
    first = paragraph(1, deliberation=Deliberation(motions=(motion,)))
    minutes_facts = minutes(board(recused_member), paragraphs=[first, paragraph(2)])

    assert build_wall(minutes_facts, 1, reader_id=KARIN).motions
    assert build_wall(minutes_facts, 1, reader_id=recused_member.person_id).motions == ()


def test_rule_k12_wall_lists_upheld_recusals_only() -> None:
    recused_member = person(ANNELI, change(ChangeKind.RECUSED, 1, 1, ruling=Ruling.RECUSED))
    tried = person(KARIN, change(ChangeKind.RECUSED, 1, 1, ruling=Ruling.NOT_RECUSED))
    wall = shown(1, recused_member, tried)
    assert wall.recused == ("Anneli Nyhlén",)
    assert wall.quorum.serving == 4
    assert shown(2, recused_member, tried).recused == ()


def test_rule_k3_withdrawn_motions_are_not_shown() -> None:
    motions = (
        MotionFacts(1, MotionKind.REJECTION, (KARIN,)),
        MotionFacts(2, MotionKind.TABLING, (CHAIR,), withdrawn=True),
    )
    wall = shown(deliberation=Deliberation(motions=motions))
    assert wall.motions == ("Karin Wallmark yrkar avslag.",)


def test_a_ballot_is_shown_when_it_has_a_result() -> None:
    begun = BallotFacts(1, kind=BallotKind.ELECTION)
    counted = BallotFacts(
        2,
        kind=BallotKind.ELECTION,
        secret=True,
        candidates=(CandidateFacts("Karin Wallmark", 3), CandidateFacts("Göran Lidgren", 2)),
    )
    (ballot,) = shown(deliberation=Deliberation(ballots=(begun, counted))).ballots
    assert ballot.about == "Valet sker med slutna sedlar."
    assert "Karin Wallmark är därmed vald." in ballot.outcome


def test_wall_hides_a_matter_behind_closed_doors() -> None:
    wall = shown(
        heading="Namngiven person",
        case_number="2017/0012",
        behind_closed_doors=True,
        proposal=("bevilja",),
        deliberation=Deliberation(motions=(MotionFacts(1, MotionKind.REJECTION, (KARIN,)),), ballots=(BallotFacts(1),)),
    )
    assert wall.closed_doors
    assert (wall.heading, wall.case_number, wall.proposal, wall.motions, wall.ballots) == ("", "", (), (), ())


def test_empty_room_has_no_chair_and_long_text_is_flagged() -> None:
    everybody = [person(who, present=False) for who in (1, 2, 3, 4, 5)]
    assert shown(1, *everybody).chair == ""
    assert not shown().long
    assert shown(proposal=("x" * 300, "y" * 300)).long


def test_wall_shows_the_decision_once_the_outcome_is_set() -> None:
    values = {"proposal": ("bevilja 600 000 kr",), "clauses": ("bevilja 500 000 kr",)}
    assert shown(**values).ended == ""

    wall = shown(**values, outcome=Outcome.DECIDED)

    assert (wall.ended, wall.decision) == ("Beslutat", ("bevilja 500 000 kr",))
    assert shown(**values, outcome=Outcome.TABLED).ended == "Bordlagt"


def test_closed_door_item_has_no_heading_in_the_walls_agenda() -> None:
    wall = shown(heading="Hemligt", behind_closed_doors=True, outcome=Outcome.DECIDED)

    assert [(line.heading, line.current) for line in wall.agenda] == [("", True), ("Ärende", False)]
    assert "Hemligt" not in repr(wall)
    assert wall.ended == ""
