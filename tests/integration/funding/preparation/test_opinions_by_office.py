"""Opinions that the office enters, and groups that only meet."""

from datetime import date, timedelta

import pytest
from sqlalchemy import select

from app.funding.applications.domain.opinions import Channel
from app.funding.applications.domain.states import OpinionState, Stance
from app.funding.casework.services import reminders
from app.funding.preparation import documents, queries
from app.funding.preparation.domain import Ground
from app.funding.preparation.services.board import briefs
from app.funding.preparation.services.opinions import opinions_by_office, rounds
from app.funding.preparation.services.opinions.change_notices import release_group
from app.kernel.core.errors import DomainError
from app.kernel.mail.outbox import OutboxMessage
from tests.factories.people import create_world
from tests.integration.funding.preparation.preparing_acts import (
    create_application_in_preparation,
    director_actor,
    get_latest_round,
    send_opinion_for_member,
    snapshot_opinion,
)

pytestmark = pytest.mark.usefixtures("clock")
TODAY = date(2017, 2, 15)
RECEIPT = "Lämnat per telefon den 14 februari 2017 av Gun Berg. Registrerat av kansliet."


@pytest.fixture
def world(db_session):
    world = create_world(db_session, logins=False)
    world.group_users[0].person.email = "gun@af.example"
    return world


def test_an_opinion_by_telephone_is_marked_in_brief_and_report(client, sign_in, db_session, world, application):
    application.submitted_at -= timedelta(days=10)
    opinion_id = snapshot_opinion(db_session, application, 0).id
    url = f"/ansokningar/{application.id}/beredning/yttrande/{opinion_id}/registrera"
    values = {"stance": "Avstyrker", "text": "För dyr.", "given_by": "Gun Berg"}
    values |= {"received_via": "telephone", "received_on": "2017-02-14"}
    sign_in(client, world.director)

    for wrong in ({"received_on": "2017-02-16"}, {"received_via": "fax"}, {"text": ""}):
        assert client.post(url, data=values | wrong).status_code == 422
    assert client.post(url, data=values).status_code == 303
    assert client.post(url, data=values).status_code == 422

    assert not db_session.scalars(select(OutboxMessage)).all()
    send_opinion_for_member(db_session, world, application, 1)
    round_ = get_latest_round(db_session, application)
    row = briefs.build_brief(db_session, application)["yttranden"][0]
    assert (row["yttrande"], row["skal"]) == ("Avstyrker", f"För dyr.\n{RECEIPT}")
    assert documents.build_group_report_context(db_session, round_.meeting)["arenden"][0]["anteckningar"] == [
        {"stycke": f"Arbetsförmedlingen och {round_.opinions[1].organisation} har yttrat sig."},
        {"stycke": f"Yttrandet från Arbetsförmedlingen: {RECEIPT}"},
    ]
    sign_in(client, world.group_users[1])
    assert client.get(url).status_code == 403


def test_the_office_undoes_only_its_own_entry(db_session, world, application):
    send_opinion_for_member(db_session, world, application, 0)
    sent, entered = (snapshot_opinion(db_session, application, index).id for index in (0, 1))
    receipt, actor = opinions_by_office.Receipt(Channel.EMAIL, TODAY), director_actor(world)
    opinions_by_office.record_opinion(db_session, actor=actor, opinion_id=entered, receipt=receipt, ground=Ground.PARTY)
    assert snapshot_opinion(db_session, application, 1).state is OpinionState.RECUSED

    opinions_by_office.undo_record(db_session, actor=actor, opinion_id=entered)
    assert snapshot_opinion(db_session, application, 1).state is OpinionState.OPEN
    with pytest.raises(DomainError, match=r"transition\.blocked"):
        opinions_by_office.undo_record(db_session, actor=actor, opinion_id=sent)


@pytest.mark.parametrize("meeting_only", [True, False])
def test_position_can_be_taken_without_written_opinions(db_session, world, meeting_only):
    day = date(2017, 2, 10)
    application = create_application_in_preparation(db_session, world, 10, meets_on=day, meeting_only=meeting_only)
    rounds.set_position(
        db_session,
        actor=director_actor(world),
        application_id=application.id,
        version=get_latest_round(db_session, application).version_id,
        stance=Stance.GRANT,
    )

    brief = briefs.build_brief(db_session, application)
    assert brief["yttranden"] == []
    assert brief["stallningstagande"].endswith("den 10 februari 2017 utan skriftliga yttranden.")
    assert reminders.list_awaited(db_session, TODAY) == []


def test_a_group_that_only_meets_is_asked_for_nothing(client, sign_in, db_session, world):
    application = create_application_in_preparation(db_session, world, meets_on=TODAY, meeting_only=True, notify=True)
    round_ = get_latest_round(db_session, application)

    assert reminders.list_awaited(db_session, TODAY) == []
    assert queries.list_requested_opinions(db_session, world.group_users[0].person_id, TODAY) == []
    sign_in(client, world.group_users[0])
    assert client.get(f"/ansokningar/grupper/{round_.meeting_id}/rapport").status_code == 200

    release_group(db_session, round_, "Ansökan är återtagen.")

    assert not db_session.scalars(select(OutboxMessage)).all()
