"""The positions on all of a meeting's applications are taken in one form."""

from __future__ import annotations

from datetime import date

import pytest
from sqlalchemy import select

from app.funding.applications.domain import ApplicationState, Stance
from app.funding.preparation.services import rounds
from app.kernel.mail.outbox import OutboxMessage
from tests.factories.applications import create_application
from tests.factories.people import create_world
from tests.integration.funding.preparation.preparing_acts import (
    create_application_in_preparation,
    director_actor,
    get_latest_round,
    send_opinion_for_member,
)

pytestmark = pytest.mark.usefixtures("clock")


@pytest.fixture
def world(db_session):
    return create_world(db_session, logins=False)


@pytest.fixture
def applications(client, sign_in, db_session, world):
    sign_in(client, world.director)
    return [create_application_in_preparation(db_session, world, meets_on=date(2017, 2, 15)) for _ in range(2)]


URL = "/ansokningar/grupper/1"


def list_positions(session, applications):
    return [get_latest_round(session, application).position for application in applications]


def test_positions_and_report_come_from_one_press(client, db_session, world, applications):
    send_opinion_for_member(db_session, world, applications[0], 0)
    assert client.post(URL, data=client.get(URL).form(URL)).status_code == 303
    assert list_positions(db_session, applications) == [None, None]

    values = client.get(URL).form(URL) | {"do": "report", "round1-stance": "Tillstyrker"}
    values |= {"round2-stance": "Tillstyrker delvis", "round2-text": "Utan lokal."}
    refused = client.post(URL, data=values)
    assert refused.status_code == 422
    assert list_positions(db_session, applications) == [None, None]

    saved = client.post(URL, data=refused.form(URL) | {"do": "report", "round2-ore": "100 000"})
    assert saved.location == f"{URL}/rapport"
    assert list_positions(db_session, applications) == [Stance.GRANT, Stance.GRANT_IN_PART]
    round_ = get_latest_round(db_session, applications[1])
    assert round_.position_ore == 100_000_00
    assert [len(row["stallning"]) for row in round_.meeting.file_version.data["arenden"]] == [1, 1]


@pytest.mark.parametrize(
    ("typed", "closed", "status"),
    [({}, False, 303), ({"round1-stance": "Avstyrker", "round1-text": "Nej."}, False, 422), ({}, True, 422)],
)
def test_an_old_page_never_overwrites_a_newer_position(client, db_session, world, applications, typed, closed, status):
    values = client.get(URL).form(URL)
    about = {"actor": director_actor(world), "application_id": applications[0].id}
    version = get_latest_round(db_session, applications[0]).version_id
    rounds.set_position(db_session, **about, version=version, stance=Stance.GRANT)
    if closed:
        rounds.close_round(db_session, **about)

    assert client.post(URL, data=values | typed).status_code == status
    assert list_positions(db_session, applications) == [Stance.GRANT, None]


def test_a_registered_application_is_taken_up_without_mail(client, db_session, applications):
    application = create_application(db_session, state=ApplicationState.REGISTERED)
    values = {"preparation_id": f"application-{application.id}"}

    assert client.post(f"{URL}/arende", data=values).status_code == 303
    assert client.post(f"{URL}/arende", data=values).status_code == 422
    round_ = get_latest_round(db_session, application)
    assert (round_.number, round_.meeting_id, round_.meeting_only) == (1, 1, True)
    assert not db_session.scalars(select(OutboxMessage)).all()
