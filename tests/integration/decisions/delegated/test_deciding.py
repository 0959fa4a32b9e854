"""Decisions outside meetings: numbered, registered, queued, notified by an attested §."""

from datetime import date

import pytest
from sqlalchemy import text
from sqlalchemy.exc import DatabaseError

from app.association.register import queries as register
from app.decisions.delegated import queries
from app.decisions.delegated.domain import DecisionKind
from app.kernel.core.errors import DomainError
from app.meetings.agenda import queries as agenda_queries
from app.meetings.agenda import services as agenda_services
from app.meetings.agenda.domain.items.agenda import ItemKind, Origin, WaitingReason
from app.meetings.agenda.services.items import waiting_matters
from app.meetings.minutes.domain.terms import Outcome
from app.meetings.minutes.models import MinutesVersion, Paragraph
from app.meetings.minutes.services import add_clause
from app.meetings.minutes.services.decision.outcomes import set_outcome
from tests.factories import board
from tests.factories import meetings as make

URGENT = {"kind": DecisionKind.URGENT, "urgency": "Kursen börjar i morgon.", "ground": "Punkt 1.1"}


def list_waiting_headings(db_session, world):
    rows = agenda_queries.list_waiting_matters(db_session, body_id=world.board.id, day=date(2017, 2, 24))
    return [row.heading for row in rows]


def test_rule_f17_k16_each_kind_and_year_is_numbered_by_itself(world, decide):
    chair = world.chair.person_id

    labels = [
        decide().label,
        decide(**URGENT, decided_by_id=chair).label,
        decide(heading="Köp av dator").label,
        decide(decided_on=date(2016, 12, 30)).label,
    ]

    assert labels == [
        "Delegationsbeslut 1/2017",
        "Ordförandebeslut 1/2017",
        "Delegationsbeslut 2/2017",
        "Delegationsbeslut 1/2016",
    ]


def test_a_decision_is_registered_in_its_case_with_its_document(db_session, decide):
    decision = decide(background="Tre lokaler har jämförts.")

    (record,) = register.list_records(db_session, decision.case_id)
    assert record.content == "Delegationsbeslut 1/2017, Hyra av lokal"
    assert [file.filename for file in record.files] == ["Delegationsbeslut 1-2017.docx"]
    assert decision.case.heading == "Hyra av lokal"
    assert decision.file_version.data["beslutsfattare"].startswith("Maj Lindell")
    assert [row.id for row in queries.list_for_case(db_session, decision.case_id)] == [decision.id]


def test_decision_in_an_existing_case_opens_no_new_case(decide):
    first = decide()

    assert decide(case_id=first.case_id, heading="Längre hyrestid").case_id == first.case_id


def test_rule_f17_k16_a_decision_waits_for_the_next_agenda_by_itself(db_session, world, decide):
    decide()

    assert list_waiting_headings(db_session, world) == ["Delegationsbeslut 1/2017, Hyra av lokal"]
    assert [decision.label for decision in queries.list_unreported(db_session)] == ["Delegationsbeslut 1/2017"]


def test_urgent_decision_requires_a_board_member(world, decide):
    decision = decide(**URGENT, decided_by_id=world.chair.person_id)
    assert decision.decided_by.endswith(", ordförande")
    assert decision.ground == "Punkt 1.1"
    assert decision.file_version.data["beslut_inledning"] == "Ordföranden beslutar"

    with pytest.raises(DomainError, match=r"delegation\.not_on_board"):
        decide(**URGENT)
    with pytest.raises(DomainError, match=r"delegation\.not_on_board"):
        decide(**URGENT, decided_by_id=world.board_users[5].person_id)  # a substitute


def test_another_member_than_a_chair_needs_a_ground_and_is_named(world, decide):
    values = {**URGENT, "decided_by_id": world.board_users[2].person_id}
    with pytest.raises(DomainError, match=r"delegation\.no_ground"):
        decide(**values | {"ground": ""})

    decision = decide(**values | {"ground": "Styrelsen 2017-01-10, § 4"})
    assert decision.file_version.data["beslut_inledning"] == f"{decision.decided_by}, beslutar"


def test_the_same_decision_is_registered_once(decide):
    decide()
    with pytest.raises(DomainError, match=r"delegation\.twice"):
        decide()


def test_somebody_without_a_seat_cannot_decide(db_session, decide):
    guest = make.create_guest(db_session)

    with pytest.raises(DomainError, match=r"delegation\.no_mandate"):
        decide(decided_by_id=guest.id)


def test_a_registered_decision_is_never_changed(db_session, decide):
    decision = decide()

    for statement in (
        f"UPDATE delegated_decision SET heading = 'Annat' WHERE id = {decision.id}",
        f"DELETE FROM delegated_decision WHERE id = {decision.id}",
    ):
        with pytest.raises(DatabaseError), db_session.begin_nested():
            db_session.execute(text(statement))


def take_up(db_session, director, meeting, decision):
    matter = agenda_queries.find_matter_by_origin(db_session, Origin(delegated_decision_id=decision.id))
    return waiting_matters.take_up_matter(db_session, actor=director, meeting=meeting, waiting_id=matter.id)


def test_rule_f17_k16_a_decision_is_unreported_until_its_paragraph_is_attested(db_session, world, director, decide):
    first, second, unscheduled = (decide(), decide(heading="Avtal om städning"), decide(heading="Inköp"))
    meeting = make.create_meeting(db_session, world)
    first_item, second_item = (take_up(db_session, director, meeting, decision) for decision in (first, second))
    assert first_item.id == second_item.id
    agenda_services.enqueue_matter(
        db_session, actor=director, body_id=world.board.id, reason="wished", kind="decision", heading="Annat"
    )
    wished = agenda_queries.list_waiting_matters(db_session, body_id=world.board.id, day=meeting.held_on)[-1]
    waiting_matters.take_up_matter(db_session, actor=director, meeting=meeting, waiting_id=wished.id)
    board.summon_and_open(db_session, world, meeting)
    assert len(queries.list_unreported(db_session)) == 3

    board.close_and_attest(db_session, world, meeting)

    assert [decision.label for decision in queries.list_unreported(db_session)] == [unscheduled.label]
    assert (first.notified_in or "").startswith("§ ")
    assert first.notified_in == second.notified_in
    assert first.notified_on == meeting.held_on


@pytest.mark.parametrize("outcome", [Outcome.WITHDRAWN, Outcome.TABLED, None])
def test_untreated_decision_is_queued_again(db_session, world, director, decide, outcome):
    decision = decide()
    meeting = make.create_meeting(db_session, world)
    item = take_up(db_session, director, meeting, decision)
    board.summon_and_open(db_session, world, meeting)
    paragraph = next(
        row for row in db_session.query(Paragraph).filter_by(meeting_id=meeting.id) if row.agenda_item_id == item.id
    )
    if outcome:
        set_outcome(db_session, actor=director, meeting=meeting, paragraph_id=paragraph.id, outcome=outcome)
    else:
        paragraph.agenda_item_id = None

    board.close_and_attest(db_session, world, meeting)

    assert [row.label for row in queries.list_unreported(db_session)] == [decision.label]
    assert list_waiting_headings(db_session, world) == [f"{decision.label}, {decision.heading}"]


@pytest.mark.parametrize("outcome", [Outcome.NONE, Outcome.TABLED])
def test_a_committees_minutes_are_notified_once_or_wait_again(db_session, world, director, outcome):
    earlier = make.create_meeting(db_session, world, held_on=date(2016, 11, 11))
    board.summon_and_open(db_session, world, earlier)
    board.close_and_attest(db_session, world, earlier)
    matter = agenda_services.enqueue_matter(
        db_session,
        actor=director,
        body_id=world.board.id,
        reason=WaitingReason.NOTIFICATION,
        kind=ItemKind.NOTIFICATION,
        heading="Arbetsutskottets protokoll den 1 februari 2017, §§ 1–7",
        origin=Origin(minutes_version_id=db_session.query(MinutesVersion).one().id),
    )
    meeting = make.create_meeting(db_session, world)
    item = waiting_matters.take_up_matter(db_session, actor=director, meeting=meeting, waiting_id=matter.id)
    board.summon_and_open(db_session, world, meeting)
    (paragraph,) = db_session.query(Paragraph).filter_by(agenda_item_id=item.id)
    set_outcome(db_session, actor=director, meeting=meeting, paragraph_id=paragraph.id, outcome=outcome)

    board.close_and_attest(db_session, world, meeting)

    assert list_waiting_headings(db_session, world) == ([matter.heading] if outcome is Outcome.TABLED else [])


def test_every_decision_of_a_paragraph_waits_again_when_a_part_is_referred_back(db_session, world, director, decide):
    decision, other = decide(), decide(heading="Avtal om städning")
    meeting = make.create_meeting(db_session, world)
    item = take_up(db_session, director, meeting, decision)
    take_up(db_session, director, meeting, other)
    board.summon_and_open(db_session, world, meeting)
    (paragraph,) = db_session.query(Paragraph).filter_by(agenda_item_id=item.id)
    arguments = {"actor": director, "meeting": meeting, "paragraph_id": paragraph.id}
    key = add_clause(db_session, clause=f"lägga {other.label} till handlingarna", **arguments)
    referral = {"outcome": Outcome.REFERRED_BACK, "reason": "för komplettering", "part": [key]}
    set_outcome(db_session, **referral, **arguments)

    board.close_and_attest(db_session, world, meeting)

    assert [row.label for row in queries.list_unreported(db_session)] == [decision.label, other.label]
    assert len(list_waiting_headings(db_session, world)) == 2
