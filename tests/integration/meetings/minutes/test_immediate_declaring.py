"""Declaring immediate attestation fixes the § number; items taken out of order."""

from datetime import date, time

import pytest
from sqlalchemy import select

from app.kernel.core.errors import DomainError
from app.kernel.database import counters
from app.meetings.agenda.domain.items.agenda import StandingPart
from app.meetings.minutes.domain.decision.standard_clauses import IMMEDIATE_CLAUSE
from app.meetings.minutes.domain.terms import Outcome
from app.meetings.minutes.models import Paragraph
from app.meetings.minutes.services.decision import outcomes
from app.meetings.minutes.services.lifecycle import open_and_close
from app.meetings.minutes.services.locking import minutes_lock
from app.meetings.minutes.services.paragraphs import paragraph_edits
from app.meetings.minutes.services.signatures import officers
from tests.factories import cycle
from tests.integration.meetings.minutes.outcome_help import HeldMeeting


@pytest.fixture
def opened(db_session, world):
    meeting = cycle.create_summoned_meeting(db_session, world)
    open_and_close.open_meeting(db_session, actor=cycle.office(world), meeting=meeting)
    return HeldMeeting(db_session, world, meeting)


def list_numbers(held_meeting):
    return [(p.number, p.numbered) for p in held_meeting.facts.paragraphs]


def test_rule_imm_a_paragraph_attested_at_once_gets_its_number_at_once(opened):
    place = opened.about("Förlängning").place
    before = opened.about("Förlängning").number
    opened.do(minutes_lock.declare_immediate)

    paragraph = opened.about("Förlängning")
    assert (paragraph.number, paragraph.numbered, paragraph.at_once) == (before, True, True)
    assert paragraph.clauses[-1] == IMMEDIATE_CLAUSE
    assert [numbered for _, numbered in list_numbers(opened)] == [
        at <= place for at in range(1, len(list_numbers(opened)) + 1)
    ]
    assert [number for number, _ in list_numbers(opened)] == list(range(1, len(list_numbers(opened)) + 1))
    series = opened.facts.series
    assert counters.get_last(opened.session, f"paragraph:{series}") == place


def test_rule_num_numbers_given_later_go_on_and_never_collide(opened, world):
    opened.do(minutes_lock.declare_immediate)
    numbers_before = list_numbers(opened)
    cycle.read_every_decision(opened.session, world, opened.meeting)
    rows = {p.person_id: p.id for p in opened.facts.attendees}
    officers.set_duties(
        opened.session,
        actor=opened.actor,
        meeting=opened.meeting,
        chair_id=rows[world.chair.person_id],
        secretary_id=rows[world.director.person_id],
        attester_ids=[rows[world.board_users[2].person_id]],
    )
    other = HeldMeeting(opened.session, world, cycle.create_closed_meeting(opened.session, world, date(2016, 12, 9)))
    other.do(minutes_lock.declare_immediate)  # another meeting of the same year takes numbers between
    open_and_close.close_meeting(opened.session, actor=opened.actor, meeting=opened.meeting, closed_at=time(14))
    opened.do(minutes_lock.declare_immediate)  # once more changes nothing
    minutes_lock.freeze_minutes(opened.session, actor=opened.actor, meeting=opened.meeting)

    place = opened.about("Förlängning").place
    assert list_numbers(opened)[:place] == numbers_before[:place]
    stored = opened.session.scalars(select(Paragraph.number).where(Paragraph.number.is_not(None))).all()
    assert len(stored) == len(set(stored))
    assert sorted(number for number, _ in list_numbers(opened)) == [n for n, _ in list_numbers(opened)]


def test_rule_num_a_paragraph_with_a_number_is_neither_moved_nor_removed(opened):
    opened.do(minutes_lock.declare_immediate)
    for act in (paragraph_edits.move_paragraph, paragraph_edits.remove_paragraph):
        values = {"step": 1} if act is paragraph_edits.move_paragraph else {}
        with pytest.raises(DomainError) as refused:
            opened.do(act, **values)
        assert refused.value.code == "minutes.numbered"


def test_later_paragraphs_cannot_be_moved_before_a_numbered_one(opened):
    opened.do(minutes_lock.declare_immediate)
    place = opened.about("Förlängning").place
    after = opened.about("Förstudie")
    assert after.place == place + 1
    opened.do(paragraph_edits.move_paragraph, "Förstudie", step=1)
    assert opened.about("Förstudie").place == place + 2
    opened.do(paragraph_edits.move_paragraph, "Förstudie", step=-9)
    assert opened.about("Förstudie").place == place + 1
    paragraph_edits.add_paragraph(
        opened.session, actor=opened.actor, meeting=opened.meeting, heading="Ny fråga", after_id=opened.facts.at(1).id
    )
    assert opened.about("Ny fråga").place == place + 1


def test_numbering_does_not_conflict_with_a_concurrent_edit(opened):
    first = opened.facts.at(1)
    opened.do(minutes_lock.declare_immediate)
    saved = paragraph_edits.save_paragraph(
        opened.session,
        actor=opened.actor,
        meeting=opened.meeting,
        paragraph_id=first.id,
        version=first.version,
        heading=first.heading,
        background="Medan numret gavs",
    )
    assert saved.background == "Medan numret gavs"


def test_revoking_immediate_attestation_keeps_the_number(opened):
    opened.do(minutes_lock.declare_immediate)
    for _ in range(2):
        opened.do(minutes_lock.revoke_immediate)
    paragraph = opened.about("Förlängning")
    assert (paragraph.at_once, paragraph.numbered) == (False, True)
    assert IMMEDIATE_CLAUSE not in paragraph.clauses


def test_immediate_attestation_requires_a_decision(opened):
    with pytest.raises(DomainError) as refused:
        opened.do(minutes_lock.declare_immediate, "Förstudie")
    assert refused.value.code == "immediate.no_decision"
    opened.do(minutes_lock.declare_immediate)
    with pytest.raises(DomainError) as refused:
        opened.do(outcomes.set_outcome, outcome=Outcome.WITHDRAWN)
    assert refused.value.code == "outcome.numbered_immediately"


def test_rule_imm_a_paragraph_that_is_signed_with_the_rest_does_not_say_at_once(held_meeting):
    held_meeting.do(minutes_lock.declare_immediate)
    version = minutes_lock.freeze_minutes(held_meeting.session, actor=held_meeting.actor, meeting=held_meeting.meeting)
    rows = version.file_version.data["paragrafer"]
    notes_by_heading = {row["rubrik"]: row["omedelbart_justerad"] for row in rows}
    assert "Förlängning av tre insatser" in notes_by_heading
    assert set(notes_by_heading.values()) == {""}


def test_minutes_note_an_item_taken_out_of_order(held_meeting):
    held_meeting.do(paragraph_edits.move_paragraph, "Förstudie", step=-1)
    paragraph = held_meeting.about("Förstudie")
    version = minutes_lock.freeze_minutes(held_meeting.session, actor=held_meeting.actor, meeting=held_meeting.meeting)
    notes = version.file_version.data["paragrafer"][paragraph.place - 1]["narvaro"]
    assert notes == ["Ärende 6 på dagordningen behandlas före ärende 5."]
    assert held_meeting.facts.at(1).standing is StandingPart.OPENING
