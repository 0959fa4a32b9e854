"""Propositions and ballots are listed in the order they took place (rule K3)."""

from collections.abc import Sequence
from typing import Any

import pytest
from sqlalchemy import update
from sqlalchemy.orm import Session

from app.meetings.minutes.domain.facts import ActKind, Option, PropositionFacts
from app.meetings.minutes.domain.terms import Choice, MotionKind
from app.meetings.minutes.domain.voting import question_wording
from app.meetings.minutes.domain.voting.deliberation_context import build_deliberation_context, list_acts
from app.meetings.minutes.models import Ballot
from app.meetings.minutes.services.voting import deliberation
from tests.factories.minutes import SeedMeeting, seed_minutes_opened
from tests.integration.meetings.minutes.deliberating_help import (
    PARAGRAPH_NUMBER,
    build_option,
    call_for_paragraph,
    get_deliberation,
    save_ballot,
    save_motion,
)

TODAY, WHOLE = "återremiss mot avgörande i dag", "bifall respektive avslag"


@pytest.fixture
def opened(db_session: Session) -> SeedMeeting:
    """A meeting with motions for both referral back and rejection at one §."""
    seed_meeting = seed_minutes_opened(db_session)
    save_motion(seed_meeting, "karin", kind=MotionKind.REFERRAL_BACK)
    save_motion(seed_meeting, "goran")
    return seed_meeting


def get_sides(seed_meeting: SeedMeeting, question: str) -> tuple[Option, Option]:
    """Return the two options of one of the two questions."""
    if question == WHOLE:
        return question_wording.MAIN_QUESTION.sides
    return question_wording.TODAY, question_wording.option_of(get_deliberation(seed_meeting).motions[0])


def add_proposition(seed_meeting: SeedMeeting, question: str) -> int:
    """Record a question that the chair put and return its id."""
    fact = PropositionFacts(0, "", "", *get_sides(seed_meeting, question))
    row = call_for_paragraph(seed_meeting, deliberation.save_proposition, proposition=fact)
    return int(row.id)


def add_ballot(seed_meeting: SeedMeeting, question: str) -> int:
    """Record a ballot where everybody votes yes and return its id."""
    people = ("ingrid", "karin", "goran")
    yes, no = get_sides(seed_meeting, question)
    row = save_ballot(seed_meeting, dict.fromkeys(people, Choice.YES), yes=yes, no=no)
    return int(row.id)


def list_order(seed_meeting: SeedMeeting) -> list[str]:
    """Return short labels of the propositions and ballots in the editor's order."""
    place = seed_meeting.facts.paragraph(seed_meeting.paragraph(PARAGRAPH_NUMBER)).place  # type: ignore[union-attr]
    entries = [act for act in list_acts(seed_meeting.facts, place) if act.part in {ActKind.PROPOSITION, ActKind.BALLOT}]
    return [_short_label(act.word, act.text) for act in entries]


def _short_label(word: str, text: str) -> str:
    return f"{word[0]}{1 if 'i dag' in text else 2}"


def get_printed_deliberation(seed_meeting: SeedMeeting) -> tuple[Sequence[str], list[dict[str, Any]]]:
    """Return the propositions and ballots as pages and documents receive them."""
    paragraph = seed_meeting.facts.paragraph(seed_meeting.paragraph(PARAGRAPH_NUMBER))
    assert paragraph is not None
    data = build_deliberation_context(seed_meeting.facts, paragraph)
    return data["propositionsordning"], data["omrostningar"]


def test_rule_k3_each_ballot_follows_its_proposition(opened: SeedMeeting) -> None:
    for question in (TODAY, WHOLE):
        add_proposition(opened, question)
        add_ballot(opened, question)
    assert list_order(opened) == ["P1", "O1", "P2", "O2"]
    first, (on_today, on_whole) = get_printed_deliberation(opened)
    assert len(first) == 1
    assert TODAY in first[0]
    result, following = on_today["resultat"].split("\n")
    assert result.startswith("Resultat: ")
    assert following.startswith(f"Ordföranden ställer därefter proposition på {WHOLE}")
    assert "\n" not in on_whole["resultat"]


def test_ballots_written_after_all_propositions_find_theirs_by_their_options(opened: SeedMeeting) -> None:
    add_proposition(opened, TODAY)
    add_proposition(opened, WHOLE)
    add_ballot(opened, WHOLE)
    add_ballot(opened, TODAY)
    assert list_order(opened) == ["P1", "O1", "P2", "O2"]
    assert [each.yes for each in get_deliberation(opened).ballots] == [
        question_wording.TODAY,
        question_wording.PROPOSAL,
    ]


def test_question_settled_without_a_vote_precedes_the_next(opened: SeedMeeting) -> None:
    add_proposition(opened, TODAY)
    add_proposition(opened, WHOLE)
    add_ballot(opened, WHOLE)
    assert list_order(opened) == ["P1", "P2", "O2"]


def test_the_order_can_be_changed_and_stays_when_a_question_is_removed(opened: SeedMeeting) -> None:
    first = add_proposition(opened, TODAY)
    add_ballot(opened, TODAY)
    add_proposition(opened, WHOLE)
    last = add_ballot(opened, WHOLE)
    move = {"part": ActKind.BALLOT, "row_id": last, "step": -1}
    call_for_paragraph(opened, deliberation.move_in_paragraph, **move)
    assert list_order(opened) == ["P1", "O1", "O2", "P2"]
    call_for_paragraph(opened, deliberation.move_in_paragraph, **{**move, "step": 1})
    assert list_order(opened) == ["P1", "O1", "P2", "O2"]
    call_for_paragraph(opened, deliberation.remove_from_paragraph, part=ActKind.PROPOSITION, row_id=first)
    assert list_order(opened) == ["O1", "P2", "O2"]


def test_ballot_entered_before_its_question_is_listed_after_it(opened: SeedMeeting) -> None:
    add_ballot(opened, TODAY)
    add_proposition(opened, TODAY)
    assert list_order(opened) == ["P1", "O1"]


def test_legacy_minutes_keep_all_propositions_first_until_one_is_added(opened: SeedMeeting) -> None:
    add_proposition(opened, TODAY)
    add_ballot(opened, TODAY)
    add_proposition(opened, WHOLE)
    opened.session.execute(update(Ballot).values(put_before=None))
    opened.session.expire_all()
    assert list_order(opened) == ["P1", "P2", "O1"]
    add_proposition(opened, WHOLE)
    assert list_order(opened) == ["P1", "P2", "O1", "P2"]


def test_a_ballot_on_a_proposal_that_must_be_put_anew_comes_last(opened: SeedMeeting) -> None:
    amendment = build_option(save_motion(opened, "karin", kind=MotionKind.AMENDMENT, text="vänta", keys=(1,)))
    add_proposition(opened, WHOLE)
    for winner, loser in ((amendment, question_wording.PROPOSAL), (question_wording.REJECTION, amendment)):
        call_for_paragraph(
            opened, deliberation.save_proposition, proposition=PropositionFacts(0, "", "", winner, loser)
        )

    add_ballot(opened, WHOLE)

    assert list_order(opened) == ["P2", "P2", "P2", "O2"]
