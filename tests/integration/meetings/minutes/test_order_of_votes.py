"""Propositions and ballots stand in the order in which they came (rule K3)."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any

import pytest
from sqlalchemy import update
from sqlalchemy.orm import Session

from app.meetings.minutes.domain.acts import acts, deliberation_data
from app.meetings.minutes.domain.facts import ActKind, PropositionFacts
from app.meetings.minutes.domain.terms import Choice, MotionKind
from app.meetings.minutes.models import Ballot
from app.meetings.minutes.services import deliberating
from tests.factories.minutes import SeedMeeting, seed_minutes_opened
from tests.integration.meetings.minutes.deliberating_help import AT, ballot, call, happened, motion

TODAY, WHOLE = "återremiss mot avgörande i dag", "bifall respektive avslag"
ON_TODAY = {"yes_means": "avgörande i dag", "no_means": "återremiss"}
ON_WHOLE = {"yes_means": "bifall till förslaget", "no_means": "avslag på förslaget"}


@pytest.fixture
def opened(db_session: Session) -> SeedMeeting:
    """Give a § where both a referral back and a rejection are moved."""
    made = seed_minutes_opened(db_session)
    motion(made, "karin", kind=MotionKind.REFERRAL_BACK)
    motion(made, "goran")
    return made


def put(made: SeedMeeting, asked: str) -> int:
    """Write in a question that the chair put."""
    fact = PropositionFacts(0, asked, "frågan är avgjord")
    row = call(made, deliberating.save_proposition, proposition=fact)
    return int(row.id)


def voted(made: SeedMeeting, means: dict[str, str]) -> int:
    """Write in a ballot where everybody says yes."""
    people = ("ingrid", "karin", "goran")
    row = ballot(made, dict.fromkeys(people, Choice.YES), **means)
    return int(row.id)


def order(made: SeedMeeting) -> list[str]:
    """Return what was put and voted on as the editor shows it."""
    place = made.facts.paragraph(made.paragraph(AT)).place  # type: ignore[union-attr]
    shown = [
        act for act in acts(made.facts, place) if act.part in {ActKind.PROPOSITION, ActKind.BALLOT}
    ]
    return [_which(act.word, act.text) for act in shown]


def _which(word: str, text: str) -> str:
    return f"{word[0]}{1 if 'i dag' in text else 2}"


def printed(made: SeedMeeting) -> tuple[Sequence[str], list[dict[str, Any]]]:
    """Return what pages and documents get."""
    one = made.facts.paragraph(made.paragraph(AT))
    assert one is not None
    data = deliberation_data(made.facts, one)
    return data["propositionsordning"], data["omrostningar"]


def test_rule_k3_each_ballot_stands_after_its_proposition(opened: SeedMeeting) -> None:
    for asked, means in ((TODAY, ON_TODAY), (WHOLE, ON_WHOLE)):
        put(opened, asked)
        voted(opened, means)
    assert order(opened) == ["P1", "O1", "P2", "O2"]
    first, (on_today, on_whole) = printed(opened)
    assert len(first) == 1
    assert TODAY in first[0]
    result, following = on_today["resultat"].split("\n")
    assert result.startswith("Resultat: ")
    assert following.startswith(f"Ordföranden ställer därefter proposition på {WHOLE}")
    assert "\n" not in on_whole["resultat"]


def test_ballots_written_after_all_propositions_find_theirs_by_their_words(
    opened: SeedMeeting,
) -> None:
    put(opened, TODAY)
    put(opened, WHOLE)
    voted(opened, ON_WHOLE)
    voted(opened, ON_TODAY)
    assert order(opened) == ["P1", "O1", "P2", "O2"]
    assert [one.yes_means for one in happened(opened).ballots] == [
        "avgörande i dag",
        "bifall till förslaget",
    ]


def test_a_question_settled_without_a_vote_stands_before_the_next(opened: SeedMeeting) -> None:
    put(opened, TODAY)
    put(opened, WHOLE)
    voted(opened, {"yes_means": "bifall", "no_means": "avslag"})
    assert order(opened) == ["P1", "P2", "O2"]


def test_the_order_can_be_changed_and_stays_when_a_question_is_removed(
    opened: SeedMeeting,
) -> None:
    first = put(opened, TODAY)
    voted(opened, ON_TODAY)
    put(opened, WHOLE)
    last = voted(opened, ON_WHOLE)
    move = {"part": ActKind.BALLOT, "row_id": last, "step": -1}
    call(opened, deliberating.move_in_paragraph, **move)
    assert order(opened) == ["P1", "O1", "O2", "P2"]
    call(opened, deliberating.move_in_paragraph, **{**move, "step": 1})
    assert order(opened) == ["P1", "O1", "P2", "O2"]
    call(opened, deliberating.remove_from_paragraph, part=ActKind.PROPOSITION, row_id=first)
    assert order(opened) == ["O1", "P2", "O2"]


def test_a_ballot_written_before_its_question_stands_after_it(opened: SeedMeeting) -> None:
    voted(opened, ON_TODAY)
    put(opened, TODAY)
    assert order(opened) == ["P1", "O1"]


def test_minutes_of_before_keep_all_propositions_first_until_one_is_added(
    opened: SeedMeeting,
) -> None:
    put(opened, TODAY)
    voted(opened, ON_TODAY)
    put(opened, WHOLE)
    opened.session.execute(update(Ballot).values(put_before=None))
    opened.session.expire_all()
    assert order(opened) == ["P1", "P2", "O1"]
    put(opened, "tillägget")
    assert order(opened) == ["P1", "P2", "O1", "P2"]
