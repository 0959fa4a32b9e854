"""The preparation lies between the application's arrival and its decision."""

from datetime import date, timedelta

import pytest
from sqlalchemy.orm.attributes import set_committed_value

from app.funding.applications.domain.opinions import Channel
from app.funding.applications.domain.states import Stance
from app.funding.applying.services.corrections import correct_arrival_day
from app.funding.preparation.services.group_meeting import meetings
from app.funding.preparation.services.opinions import opinions_by_office
from tests.factories.people import create_world
from tests.integration.funding.preparation.preparing_acts import director_actor, get_latest_round
from tests.support.effects import refused

pytestmark = pytest.mark.usefixtures("clock")
LAST_YEAR = date(2016, 2, 15)


@pytest.fixture
def world(db_session):
    return create_world(db_session, logins=False)


def test_nothing_is_prepared_before_the_application(db_session, world, application):
    round_, actor = get_latest_round(db_session, application), director_actor(world)
    receipt = opinions_by_office.Receipt(Channel.EMAIL, LAST_YEAR)
    past = meetings.create_meeting(db_session, actor=actor, body_id=world.group.id, held_on=date(2016, 12, 1))
    db_session.flush()

    with refused(db_session, "preparation.before_application"):
        meetings.move_meeting(db_session, actor=actor, meeting_id=round_.meeting_id, held_on=LAST_YEAR)
    with refused(db_session, "preparation.before_application"):
        meetings.add_matter(db_session, actor=actor, meeting_id=past.id, preparation_id=round_.id)
    with refused(db_session, "preparation.before_application"):
        opinions_by_office.record_opinion(
            db_session, actor=actor, opinion_id=round_.opinions[0].id, receipt=receipt, stance=Stance.GRANT
        )


def test_the_arrival_is_not_corrected_past_the_meeting(db_session, application, clock):
    application.on_paper = True
    clock.move(days=30)

    with refused(db_session, "registering.arrived_later"):
        correct_arrival_day(db_session, None, application, date(2017, 2, 25), "received_on")


def test_a_meeting_after_the_decision_only_moves_closer(db_session, world, application):
    round_ = get_latest_round(db_session, application)
    day, where = round_.meets_on, {"actor": director_actor(world), "meeting_id": round_.meeting_id}
    set_committed_value(application, "decided_on", day - timedelta(days=5))

    meetings.move_meeting(db_session, held_on=day - timedelta(days=1), **where)
    with refused(db_session, "preparation.after_decision"):
        meetings.move_meeting(db_session, held_on=day, **where)


def test_opinions_are_due_by_the_meeting_that_takes_the_matter_up(db_session, world, application):
    round_, actor = get_latest_round(db_session, application), director_actor(world)
    sooner = meetings.create_meeting(db_session, actor=actor, body_id=world.group.id, held_on=date(2017, 2, 17))
    db_session.flush()

    meetings.add_matter(db_session, actor=actor, meeting_id=sooner.id, preparation_id=round_.id)

    assert round_.due_on == date(2017, 2, 17)
