"""After her last day, what she did not keep gives her no access, although her account is open."""

from datetime import date

import pytest

from app.association.organisation.domain.departures import Outcome
from app.funding.applications import notifications
from app.funding.applications.domain.states import ApplicationState
from app.funding.applications.services import ensure_applicant_seat
from app.funding.initiatives import queries as initiatives
from app.meetings.agenda.models import ItemAuthor
from tests.factories import meetings
from tests.factories.applications import create_application
from tests.factories.economy import create_financed_initiative
from tests.factories.leaving import record_leaving
from tests.factories.people import create_login, create_world

EITHER_ANSWER = pytest.mark.parametrize(("outcome", "status"), [(Outcome.WAIT, 404), (Outcome.KEEP, 200)])


@pytest.fixture
def world(db_session, clock):
    return create_world(db_session)


@EITHER_ANSWER
@pytest.mark.parametrize("keeps_seats", [False, True])
def test_an_application(db_session, world, director, as_user, clock, outcome, status, keeps_seats):
    user = world.group_users[0]
    application = create_application(db_session, applicant=user.person, state=ApplicationState.REGISTERED)
    clock.stop("2017-02-17T10:00")

    record_leaving(db_session, director, user.person_id, keeps_seats=keeps_seats, applications=outcome)

    assert as_user(user).get(f"/ansokningar/{application.id}").status_code == status
    assert len(notifications.list_recipients(db_session, application)) == (outcome is Outcome.KEEP)


def test_applying_again_does_not_open_the_old_application(db_session, world, director, as_user, clock):
    user = world.group_users[0]
    old = create_application(db_session, applicant=user.person, state=ApplicationState.REGISTERED)
    clock.stop("2017-02-17T10:00")
    record_leaving(db_session, director, user.person_id, applications=Outcome.WAIT)

    ensure_applicant_seat(db_session, director, user.person_id)
    new = create_application(db_session, applicant=user.person, state=ApplicationState.REGISTERED)

    assert [as_user(user).get(f"/ansokningar/{row.id}").status_code for row in (old, new)] == [404, 200]


def test_an_initiative(db_session, world, director, as_user, clock):
    initiative, _ = create_financed_initiative(db_session, world)
    (contact,) = initiatives.list_owner_side(db_session, initiative)
    user = contact.person.user or create_login(db_session, contact.person)
    path = f"/insatser/{initiative.id}"
    assert as_user(user).get(path).status_code == 200
    clock.stop("2017-06-01T10:00")

    record_leaving(db_session, director, contact.person_id)

    assert as_user(user).get(path).status_code == 404


@EITHER_ANSWER
def test_an_item_that_she_writes(db_session, world, director, as_user, outcome, status):
    user = world.group_users[0]
    meeting = meetings.create_meeting(db_session, world, held_on=date(2017, 2, 24))
    item = meeting.items[0]
    db_session.add(ItemAuthor(agenda_item_id=item.id, person_id=user.person_id))

    record_leaving(db_session, director, user.person_id, author=outcome)

    assert as_user(user).get(f"/sammantraden/2017-02-24/dagordning/{item.id}/skriv").status_code == status


@pytest.mark.parametrize("outcome", [Outcome.WAIT, Outcome.DROP])
def test_somebody_who_stays_writes_an_item_that_she_is_given_later(db_session, world, director, as_user, outcome):
    user = world.group_users[0]
    item = meetings.create_meeting(db_session, world, held_on=date(2017, 2, 24)).items[0]
    record_leaving(db_session, director, user.person_id, keeps_seats=True, author=outcome)

    db_session.add(ItemAuthor(agenda_item_id=item.id, person_id=user.person_id))

    assert as_user(user).get(f"/sammantraden/2017-02-24/dagordning/{item.id}/skriv").status_code == 200
