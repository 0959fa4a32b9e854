"""A presidium only prepares: it meets as a group does, and its members follow the board's chairs."""

from datetime import date

import pytest
from sqlalchemy import select

from app.association.organisation.domain.bodies import BodyKind
from app.association.organisation.domain.offices import Office
from app.association.organisation.queries.seats import list_seats_on
from app.association.organisation.services.features import choose_features
from app.association.organisation.services.offices import give_office
from app.funding.applications.models import GroupMeeting
from app.funding.preparation.queries.summonses import list_points
from app.kernel.core.actor import Role
from app.kernel.core.errors import DomainError
from app.kernel.core.features import Feature
from app.meetings.agenda.domain.items.agenda import ItemKind
from app.meetings.agenda.domain.meeting.states import MeetingState
from app.meetings.agenda.models import Meeting
from app.meetings.agenda.services.items.agenda import add_item
from app.meetings.minutes.services.lifecycle.open_and_close import open_meeting
from tests.factories import meetings
from tests.factories.people import create_body, create_seat

PAGE = "/ansokningar/grupper/1"
PLANNED = "/sammantraden/2017-02-24-presidiet"


@pytest.fixture
def presidium(db_session, world):
    return create_body(db_session, "Presidiet", BodyKind.PRESIDIUM)


def plan(office, presidium):
    values = {"body_id": presidium.id, "held_on": "2017-02-20", "starts_at": "13:00", "ends_at": "14:00"}
    form = office.get("/ansokningar/grupper/ny").form()
    assert office.post("/ansokningar/grupper/ny", data=form | values).status_code == 303


def list_member_ids(session, body, day):
    return [seat.person_id for seat in list_seats_on(session, body_id=body.id, day=day)]


@pytest.mark.parametrize("features", [set(Feature), {Feature.MEETINGS}])
def test_a_presidium_is_summoned_and_gets_notes_without_minutes(
    db_session, world, director, office, presidium, as_user, outbox, clock, features
):
    choose_features(db_session, actor=director, features=features)
    assert "/ansokningar/grupper/ny" in office.get("/sammantraden").text
    plan(office, presidium)
    summons = f"{PAGE}/kallelse"
    office.post(summons, data=office.get(summons).form() | {"new_points": "Inför styrelsen", "do": "save"})
    office.post(summons, data=office.get(summons).form() | {"do": "send"})
    assert f'href="{PAGE}"' in as_user(world.board_users[0]).get("/sammantraden").text

    clock.stop("2017-02-21T09:00")
    office = as_user(world.director)
    assert "Skicka anteckningarna från Presidiet" in office.get("/oversikt/att-gora").text
    office.post(PAGE, data=office.get(PAGE).form() | {"do": "notes"})
    office.post(f"{PAGE}/anteckningar", data=office.get(f"{PAGE}/anteckningar").form())

    chairs = sorted(user.email for user in world.board_users[:2])
    assert sorted((mail.heading.split(":")[0], mail.recipient) for mail in outbox()) == [
        (kind, address) for kind in ("Anteckningar", "Kallelse") for address in chairs
    ]
    assert db_session.scalars(select(Meeting)).all() == []


def test_only_its_members_read_a_presidiums_meeting(db_session, world, office, presidium, as_user):
    plan(office, presidium)
    chair, vice_chair, regular = world.board_users[:3]

    def list_statuses():
        return [as_user(user).get(PAGE).status_code for user in (chair, vice_chair, regular, world.group_users[0])]

    assert list_statuses() == [200, 200, 403, 404]
    create_seat(db_session, regular.person, Role.CHAIR, body=presidium)
    assert list_statuses() == [403, 403, 200, 404]


@pytest.mark.both_databases
def test_a_presidium_follows_an_election(db_session, world, director, presidium):
    chair, vice_chair, regular = (user.person_id for user in world.board_users[:3])

    give_office(db_session, actor=director, person_id=regular, office=Office.CHAIR, first_day=date(2017, 4, 1))

    assert list_member_ids(db_session, presidium, date(2017, 3, 31)) == [chair, vice_chair]
    assert list_member_ids(db_session, presidium, date(2017, 4, 1)) == [regular, vice_chair]


def test_seats_for_the_boards_chairs_name_nobody_else(db_session, world, presidium):
    chair, vice_chair, regular = (user.person for user in world.board_users[:3])

    create_seat(db_session, chair, Role.CHAIR, body=presidium)
    create_seat(db_session, regular, Role.REGULAR, body=presidium, valid_from=date(2017, 4, 1))

    assert list_member_ids(db_session, presidium, date(2017, 3, 31)) == [chair.id, vice_chair.id]
    assert list_member_ids(db_session, presidium, date(2017, 4, 1)) == [chair.id, regular.id]


def test_a_meeting_that_was_planned_with_minutes_is_replaced(db_session, world, office, presidium, outbox):
    planned = meetings.create_meeting(db_session, world, body_id=presidium.id)
    add_item(
        db_session, actor=meetings.director(world), meeting=planned, kind=ItemKind.INFORMATION, heading="Lokalfrågan"
    )
    assert office.get(f"{PLANNED}/kallelse").location == PLANNED
    with pytest.raises(DomainError, match=r"meeting\.needs_notes"):
        meetings.send_summons(db_session, world, planned)
    db_session.rollback()
    url = "/ansokningar/grupper/ersatt"
    assert url in office.get(PLANNED).text

    assert [office.post(url, data={"planned": planned.id}).status_code for _ in range(2)] == [303, 422]

    meeting = db_session.scalars(select(GroupMeeting)).one()
    assert (meeting.held_on, meeting.starts_at, meeting.place) == (planned.held_on, planned.starts_at, planned.place)
    assert [point.heading for point in list_points(db_session, meeting.id)] == ["Lokalfrågan"]
    assert (planned.state, outbox()) == (MeetingState.CANCELLED, [])


def test_a_meeting_that_is_already_summoned_is_finished_as_minutes(db_session, world, office, presidium, clock):
    for user, role in zip(world.board_users, (Role.CHAIR, Role.VICE_CHAIR, Role.REGULAR), strict=False):
        create_seat(db_session, user.person, role, body=presidium)
    presidium.kind = BodyKind.COMMITTEE
    planned = meetings.create_meeting(db_session, world, body_id=presidium.id)
    meetings.send_summons(db_session, world, planned)
    presidium.kind = BodyKind.PRESIDIUM

    assert office.post("/ansokningar/grupper/ersatt", data={"planned": planned.id}).status_code == 422
    clock.stop("2017-02-24T09:00")
    open_meeting(db_session, actor=meetings.director(world), meeting=planned)

    assert planned.state is MeetingState.IN_SESSION
