"""Correcting the day and the scan of a signed agreement."""

import io
from datetime import date

import pytest
from sqlalchemy import select

from app.association.register.models import Record
from app.funding.agreements import queries
from tests.factories.economy import create_financed_initiative
from tests.factories.meetings import PDF
from tests.factories.people import create_world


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
