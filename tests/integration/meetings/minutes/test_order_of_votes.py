"""Propositions and ballots are listed in the order they took place (rule K3)."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any

import pytest
from sqlalchemy import update
from sqlalchemy.orm import Session

from app.meetings.minutes.domain import options
from app.meetings.minutes.domain.acts import build_deliberation_context, list_acts
from app.meetings.minutes.domain.facts import ActKind, Option, PropositionFacts
from app.meetings.minutes.domain.terms import Choice, MotionKind
from app.meetings.minutes.models import Ballot
from app.meetings.minutes.services import deliberating
from tests.factories.minutes import SeedMeeting, seed_minutes_opened
from tests.integration.meetings.minutes.deliberating_help import AT, ballot, call, happened, motion

TODAY, WHOLE = "återremiss mot avgörande i dag", "bifall respektive avslag"


@pytest.fixture
def opened(db_session: Session) -> SeedMeeting:
    """A meeting with motions for both referral back and rejection at one §."""
    made = seed_minutes_opened(db_session)
    motion(made, "karin", kind=MotionKind.REFERRAL_BACK)
    motion(made, "goran")
    return made


def sides_of(made: SeedMeeting, asked: str) -> tuple[Option, Option]:
    """Return the two options of one of the two questions."""
    if asked == WHOLE:
        return options.MAIN_QUESTION.sides
    return options.TODAY, options.option_of(happened(made).motions[0])


def put(made: SeedMeeting, asked: str) -> int:
    """Record a question that the chair put and return its id."""
    fact = PropositionFacts(0, "", "", *sides_of(made, asked))
    row = call(made, deliberating.save_proposition, proposition=fact)
    return int(row.id)


def voted(made: SeedMeeting, asked: str) -> int:
    """Record a ballot where everybody votes yes and return its id."""
    people = ("ingrid", "karin", "goran")
    yes, no = sides_of(made, asked)
    row = ballot(made, dict.fromkeys(people, Choice.YES), yes=yes, no=no)
    return int(row.id)


def order(made: SeedMeeting) -> list[str]:
    """Return short labels of the propositions and ballots in the editor's order."""
    place = made.facts.paragraph(made.paragraph(AT)).place  # type: ignore[union-attr]
    shown = [
        act
        for act in list_acts(made.facts, place)
        if act.part in {ActKind.PROPOSITION, ActKind.BALLOT}
    ]
    return [_which(act.word, act.text) for act in shown]


def _which(word: str, text: str) -> str:
    return f"{word[0]}{1 if 'i dag' in text else 2}"


def printed(made: SeedMeeting) -> tuple[Sequence[str], list[dict[str, Any]]]:
    """Return the propositions and ballots as pages and documents receive them."""
    one = made.facts.paragraph(made.paragraph(AT))
    assert one is not None
    data = build_deliberation_context(made.facts, one)
    return data["propositionsordning"], data["omrostningar"]


def test_rule_k3_each_ballot_stands_after_its_proposition(opened: SeedMeeting) -> None:
    for asked in (TODAY, WHOLE):
        put(opened, asked)
        voted(opened, asked)
    assert order(opened) == ["P1", "O1", "P2", "O2"]
    first, (on_today, on_whole) = printed(opened)
    assert len(first) == 1
    assert TODAY in first[0]
    result, following = on_today["resultat"].split("\n")
    assert result.startswith("Resultat: ")
    assert following.startswith(f"Ordföranden ställer därefter proposition på {WHOLE}")
    assert "\n" not in on_whole["resultat"]


def test_ballots_written_after_all_propositions_find_theirs_by_their_options(
    opened: SeedMeeting,
) -> None:
    put(opened, TODAY)
    put(opened, WHOLE)
    voted(opened, WHOLE)
    voted(opened, TODAY)
    assert order(opened) == ["P1", "O1", "P2", "O2"]
    assert [each.yes for each in happened(opened).ballots] == [options.TODAY, options.PROPOSAL]


def test_a_question_settled_without_a_vote_stands_before_the_next(opened: SeedMeeting) -> None:
    put(opened, TODAY)
    put(opened, WHOLE)
    voted(opened, WHOLE)
    assert order(opened) == ["P1", "P2", "O2"]


def test_the_order_can_be_changed_and_stays_when_a_question_is_removed(
    opened: SeedMeeting,
) -> None:
    first = put(opened, TODAY)
    voted(opened, TODAY)
    put(opened, WHOLE)
    last = voted(opened, WHOLE)
    move = {"part": ActKind.BALLOT, "row_id": last, "step": -1}
    call(opened, deliberating.move_in_paragraph, **move)
    assert order(opened) == ["P1", "O1", "O2", "P2"]
    call(opened, deliberating.move_in_paragraph, **{**move, "step": 1})
    assert order(opened) == ["P1", "O1", "P2", "O2"]
    call(opened, deliberating.remove_from_paragraph, part=ActKind.PROPOSITION, row_id=first)
    assert order(opened) == ["O1", "P2", "O2"]


def test_a_ballot_written_before_its_question_stands_after_it(opened: SeedMeeting) -> None:
    voted(opened, TODAY)
    put(opened, TODAY)
    assert order(opened) == ["P1", "O1"]


def test_minutes_of_before_keep_all_propositions_first_until_one_is_added(
    opened: SeedMeeting,
) -> None:
    put(opened, TODAY)
    voted(opened, TODAY)
    put(opened, WHOLE)
    opened.session.execute(update(Ballot).values(put_before=None))
    opened.session.expire_all()
    assert order(opened) == ["P1", "P2", "O1"]
    put(opened, WHOLE)
    assert order(opened) == ["P1", "P2", "O1", "P2"]
