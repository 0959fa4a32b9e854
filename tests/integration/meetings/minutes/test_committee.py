"""A committee meets like the board, with seats, words and § numbers of its own."""

from dataclasses import replace
from datetime import date

import pytest

from app.association.organisation.domain.bodies import BodyKind
from app.association.organisation.queries import settings as settings_queries
from app.association.organisation.services import association as association_services
from app.kernel.core.actor import Role
from app.meetings.agenda import queries as agenda_queries
from app.meetings.agenda.domain.items.agenda import WaitingReason
from app.meetings.agenda.queries.items import agenda
from app.meetings.minutes import queries
from tests.factories import cycle
from tests.factories import meetings as make
from tests.factories.people import create_body, create_seat
from tests.integration.meetings.agenda.samples import NEW

PAGE = "/sammantraden/2017-02-24-arbetsutskottet"


@pytest.fixture
def committee(db_session, world, clock):
    clock.stop("2017-02-01T12:00")
    body = create_body(db_session, "Arbetsutskottet", BodyKind.COMMITTEE)
    create_seat(db_session, world.chair.person, Role.CHAIR, body=body)
    create_seat(db_session, world.director.person, Role.REGULAR, body=body)
    charter = replace(settings_queries.get_charter(db_session), decision_words="Styrelsen beslutar:")
    association_services.change_settings(db_session, actor=make.director(world), charter=charter)
    db_session.commit()
    return body


def test_the_form_asks_who_meets_only_when_there_is_a_choice(as_user, world):
    assert "Organ" not in as_user(world.director).get("/sammantraden/nytt").words


def test_a_committee_meets_with_a_quorum_words_and_numbers_of_its_own(as_user, db_session, world, committee):
    make.create_meeting(db_session, world)
    db_session.commit()
    office = as_user(world.director)
    assert "Organ" in office.get("/sammantraden/nytt").words

    answer = office.post("/sammantraden/nytt", data=NEW | {"body_id": str(committee.id)})
    assert answer.headers["Location"] == f"{PAGE}/dagordning#nytt-arende"
    meeting = agenda_queries.get_meeting_on(db_session, date(2017, 2, 24), committee.id)
    make.send_summons(db_session, world, meeting)
    db_session.commit()
    office.post(f"{PAGE}/narvaro/oppna", data={"opened_at": "09.00"})

    facts = queries.load_minutes(db_session, meeting.id)
    assert (facts.seats, facts.series) == (2, f"{committee.id}:2017")
    assert facts.charter.decision_words == "Arbetsutskottet beslutar:"
    assert "Kallelse till arbetsutskottets sammanträde" in office.get(f"{PAGE}/kallelse").words


def test_committees_first_agenda_has_no_previous_minutes_item(db_session, world, committee):
    first = make.create_meeting(db_session, world, body_id=committee.id)
    second = make.create_meeting(db_session, world, body_id=committee.id, held_on=date(2017, 3, 24))

    headings_per_meeting = [
        [row.heading for row in agenda.load_agenda(db_session, meeting.id)] for meeting in (first, second)
    ]
    assert ["Föregående protokoll" in headings for headings in headings_per_meeting] == [False, True]


def test_only_committee_members_see_its_meetings(as_user, db_session, world, committee):
    make.create_meeting(db_session, world, body_id=committee.id)
    db_session.commit()

    assert "Arbetsutskottet" in as_user(world.chair).get("/sammantraden").words
    other = as_user(world.board_users[2])
    assert "Arbetsutskottet" not in other.get("/sammantraden").words
    assert other.get(PAGE).status_code == 403


def test_committee_minutes_are_queued_for_notification_to_the_board(db_session, world, committee, clock):
    clock.stop(cycle.AFTERNOON)
    meeting, version = cycle.create_frozen_minutes(db_session, world)
    meeting.body_id = committee.id
    for user in cycle.signers(world):
        cycle.sign(db_session, meeting, version, user)

    (waiting,) = agenda_queries.list_waiting_matters(db_session, body_id=world.board.id, day=cycle.HELD)
    assert waiting.heading.startswith("Arbetsutskottets protokoll den 18 november 2016, §§ ")
    assert waiting.reason is WaitingReason.NOTIFICATION


def test_tasks_name_the_body_when_there_are_several(as_user, db_session, world, committee):
    make.create_meeting(db_session, world)
    db_session.commit()
    office = as_user(world.director)
    assert "Styrelsen, 7 dagar före" not in office.get("/oversikt").words

    make.create_meeting(db_session, world, body_id=committee.id)
    db_session.commit()
    words = office.get("/oversikt").words
    assert "Styrelsen, 7 dagar före sammanträdet" in words
    assert "Arbetsutskottet, 7 dagar före sammanträdet" in words
