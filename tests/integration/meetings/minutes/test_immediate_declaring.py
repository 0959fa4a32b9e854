"""Declaring immediate attestation fixes the § number; items taken out of order."""

from __future__ import annotations

from datetime import date, time

import pytest
from sqlalchemy import select

from app.kernel.core.errors import DomainError
from app.kernel.database import counters
from app.meetings.agenda.domain import StandingPart
from app.meetings.minutes.domain.endings import IMMEDIATE_CLAUSE
from app.meetings.minutes.domain.terms import Outcome
from app.meetings.minutes.models import Paragraph
from app.meetings.minutes.services import freezing, outcomes, session, writing
from tests.factories import cycle
from tests.integration.meetings.minutes.outcome_help import Held


@pytest.fixture
def opened(db_session, world):
    meeting = cycle.summoned(db_session, world)
    session.open_meeting(db_session, actor=cycle.office(world), meeting=meeting)
    return Held(db_session, world, meeting)


def numbers(held):
    return [(p.number, p.numbered) for p in held.facts.paragraphs]


def test_rule_imm_a_paragraph_attested_at_once_gets_its_number_at_once(opened):
    place = opened.about("Förlängning").place
    before = opened.about("Förlängning").number
    opened.do(freezing.declare_immediate)

    one = opened.about("Förlängning")
    assert (one.number, one.numbered, one.at_once) == (before, True, True)
    assert one.clauses[-1] == IMMEDIATE_CLAUSE
    assert [numbered for _, numbered in numbers(opened)] == [
        at <= place for at in range(1, len(numbers(opened)) + 1)
    ]
    assert [number for number, _ in numbers(opened)] == list(range(1, len(numbers(opened)) + 1))
    series = opened.facts.series
    assert counters.get_last(opened.session, f"paragraph:{series}") == place


def test_rule_num_numbers_given_later_go_on_and_never_collide(opened, world):
    opened.do(freezing.declare_immediate)
    given = numbers(opened)
    cycle.read_every_decision(opened.session, world, opened.meeting)
    rows = {p.person_id: p.id for p in opened.facts.attendees}
    session.set_duties(
        opened.session,
        actor=opened.actor,
        meeting=opened.meeting,
        chair_id=rows[world.chair.person_id],
        secretary_id=rows[world.director.person_id],
        attester_ids=[rows[world.board_users[2].person_id]],
    )
    other = Held(opened.session, world, cycle.drafted(opened.session, world, date(2016, 12, 9)))
    other.do(freezing.declare_immediate)  # another meeting of the same year takes numbers between
    session.close_meeting(
        opened.session, actor=opened.actor, meeting=opened.meeting, closed_at=time(14)
    )
    opened.do(freezing.declare_immediate)  # once more changes nothing
    freezing.freeze_minutes(opened.session, actor=opened.actor, meeting=opened.meeting)

    place = opened.about("Förlängning").place
    assert numbers(opened)[:place] == given[:place]
    stored = opened.session.scalars(
        select(Paragraph.number).where(Paragraph.number.is_not(None))
    ).all()
    assert len(stored) == len(set(stored))
    assert sorted(number for number, _ in numbers(opened)) == [n for n, _ in numbers(opened)]


def test_rule_num_a_paragraph_with_a_number_is_neither_moved_nor_removed(opened):
    opened.do(freezing.declare_immediate)
    for act in (writing.move_paragraph, writing.remove_paragraph):
        values = {"step": 1} if act is writing.move_paragraph else {}
        with pytest.raises(DomainError) as refused:
            opened.do(act, **values)
        assert refused.value.code == "minutes.numbered"


def test_those_after_it_are_still_moved_but_never_before_it(opened):
    opened.do(freezing.declare_immediate)
    place = opened.about("Förlängning").place
    after = opened.about("Förstudie")
    assert after.place == place + 1
    opened.do(writing.move_paragraph, "Förstudie", step=1)
    assert opened.about("Förstudie").place == place + 2
    opened.do(writing.move_paragraph, "Förstudie", step=-9)
    assert opened.about("Förstudie").place == place + 1
    writing.add_paragraph(
        opened.session,
        actor=opened.actor,
        meeting=opened.meeting,
        heading="Ny fråga",
        after_id=opened.facts.at(1).id,
    )
    assert opened.about("Ny fråga").place == place + 1


def test_a_text_that_somebody_writes_meanwhile_is_no_conflict(opened):
    first = opened.facts.at(1)
    opened.do(freezing.declare_immediate)
    saved = writing.save_paragraph(
        opened.session,
        actor=opened.actor,
        meeting=opened.meeting,
        paragraph_id=first.id,
        version=first.version,
        heading=first.heading,
        background="Medan numret gavs",
    )
    assert saved.background == "Medan numret gavs"


def test_attestation_at_once_can_be_taken_back_but_not_the_number(opened):
    opened.do(freezing.declare_immediate)
    for _ in range(2):
        opened.do(freezing.revoke_immediate)
    one = opened.about("Förlängning")
    assert (one.at_once, one.numbered) == (False, True)
    assert IMMEDIATE_CLAUSE not in one.clauses


def test_what_has_no_decision_is_not_attested_at_once(opened):
    with pytest.raises(DomainError) as refused:
        opened.do(freezing.declare_immediate, "Förstudie")
    assert refused.value.code == "immediate.no_decision"
    opened.do(freezing.declare_immediate)
    with pytest.raises(DomainError) as refused:
        opened.do(outcomes.set_outcome, outcome=Outcome.WITHDRAWN)
    assert refused.value.code == "outcome.numbered_immediately"


def test_rule_imm_the_minutes_say_that_it_is_attested_at_once(held):
    held.do(freezing.declare_immediate)
    version = freezing.freeze_minutes(held.session, actor=held.actor, meeting=held.meeting)
    rows = version.file_version.data["paragrafer"]
    said = {row["rubrik"]: row["omedelbart_justerad"] for row in rows}
    assert said.pop("Förlängning av tre insatser") == "Paragrafen justeras omedelbart."
    assert set(said.values()) == {""}


def test_an_item_taken_up_before_its_turn_is_told(held):
    held.do(writing.move_paragraph, "Förstudie", step=-1)
    one = held.about("Förstudie")
    version = freezing.freeze_minutes(held.session, actor=held.actor, meeting=held.meeting)
    told = version.file_version.data["paragrafer"][one.place - 1]["narvaro"]
    assert told == ["Ärende 6 på dagordningen behandlas före ärende 5."]
    assert held.facts.at(1).standing is StandingPart.OPENING
