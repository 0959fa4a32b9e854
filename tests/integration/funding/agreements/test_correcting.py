"""Correcting the day and the scan of a signed agreement."""

import io
from datetime import date

import pytest
from sqlalchemy import select

from app.association.register.models import Record
from app.funding.agreements import queries, services
from tests.factories.changes import Story
from tests.factories.economy import create_financed_initiative
from tests.factories.meetings import PDF
from tests.factories.people import create_world
from tests.support.effects import record_effects, refused


@pytest.fixture
def world(db_session, clock):
    clock.stop("2017-02-15T12:00")
    return create_world(db_session)


@pytest.fixture
def initiative(db_session, world, clock):
    initiative, _ = create_financed_initiative(db_session, world)
    db_session.commit()
    clock.stop("2017-06-01T12:00")
    return initiative


def correct(office, initiative, **values):
    url = f"/ansokningar/{initiative.application_id}/overenskommelse/underskrift/ratta"
    return office.post(url, data=office.get(url).form() | values)


@pytest.mark.both_databases
def test_the_initiative_follows_the_day_and_both_scans_stay_in_the_register(db_session, world, as_user, initiative):
    agreement = queries.find_agreement(db_session, initiative.application_id)
    offered, wrong_scan = agreement.file_version_id, agreement.signed_file_version_id

    response = correct(as_user(world.director), initiative, signed_on="2017-05-02", file=(io.BytesIO(PDF), "rätt.pdf"))

    db_session.expire_all()
    assert response.status_code == 303
    assert (agreement.signed_on, initiative.grant.signed_on) == (date(2017, 5, 2), date(2017, 5, 2))
    assert (agreement.signed_file.filename, agreement.file_version_id) == ("rätt.pdf", offered)
    records = db_session.scalars(select(Record).filter_by(case_id=initiative.case_id))
    registered = {file.file_version_id for record in records for file in record.files}
    assert {wrong_scan, agreement.signed_file_version_id} <= registered


@pytest.mark.parametrize("day", ["2017-06-02", "2017-01-02"], ids=["in the future", "before the decision"])
def test_an_impossible_day_is_refused(db_session, world, as_user, initiative, day):
    before = initiative.grant.signed_on

    response = correct(as_user(world.director), initiative, signed_on=day)

    db_session.expire_all()
    assert (response.status_code, initiative.grant.signed_on) == (422, before)


def test_the_scan_is_replaced_without_a_new_day(db_session, world, as_user, initiative):
    agreement = queries.find_agreement(db_session, initiative.application_id)
    day, office = agreement.signed_on, as_user(world.director)

    with record_effects(db_session, "application.") as effects:
        correct(office, initiative, file=(io.BytesIO(PDF), "rätt.pdf"))

    db_session.expire_all()
    assert (agreement.signed_on, agreement.signed_file.filename) == (day, "rätt.pdf")
    assert [action for action, _ in effects.audit] == ["application.agreement_corrected"]


def test_saving_without_a_change_logs_and_registers_nothing(db_session, world, as_user, initiative):
    office = as_user(world.director)

    with record_effects(db_session, "application.") as effects:
        response = correct(office, initiative)

    assert (response.status_code, effects.audit, effects.records) == (303, [], [])


def test_the_day_of_a_signed_change_cannot_be_corrected(db_session, clock, new_client, sign_in):
    story = Story(db_session, clock, new_client, sign_in)
    change = story.send(story.write("time", ends_on="2021-06-30"))
    story.decide(change)
    story.agree(change)
    story.on("2017-06-01")

    with refused(db_session, "agreement.day_of_change"):
        services.correct_signing(
            db_session,
            actor=story.actor,
            application_id=change.id,
            signed_on=date(2017, 5, 2),
            filename="",
            content=b"",
        )
