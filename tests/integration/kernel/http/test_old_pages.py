"""Buttons on pages that are older than the data, and data that others have changed under a page."""

import re

import pytest
from sqlalchemy import func, select
from sqlalchemy.orm import Session

from app.association.accounts.models import User
from app.kernel.database.audit_log import AuditEntry
from tests.support import people


@pytest.fixture
def director(demonstrated):
    client = demonstrated.test_client()
    with demonstrated.app_context(), Session(demonstrated.extensions["engine"]) as session:
        user = session.scalars(select(User).where(User.email == "helena@klubba.example")).one()
        people.sign_in(session, client, user)
    return client


def submit(client, page, action=None, **values):
    return client.post(action or page, data=client.get(page).form(action) | values)


def count_events(client):
    with Session(client.application.extensions["engine"]) as session:
        return session.scalar(select(func.count(AuditEntry.id)))


def assert_only_a_new_page_acts(client, old_form, page, action=None, **values):
    before = count_events(client)
    client.post(action or page, data=old_form | values)
    assert count_events(client) == before
    submit(client, page, action, **values)
    assert count_events(client) > before


def test_a_summons_is_sent_only_as_it_was_previewed(director):
    meeting = "/sammantraden/2018-11-23"
    old_form = director.get(f"{meeting}/kallelse").form()
    submit(director, f"{meeting}/andra", place="Biblioteket")

    assert_only_a_new_page_acts(director, old_form, f"{meeting}/kallelse")


def test_a_plan_is_adopted_only_with_the_days_that_were_shown(director):
    page = "/sammantraden/plan/2019"
    old_form = director.get(page).form(f"{page}/faststall")
    day = {"held_on": "2019-08-14", "starts_at": "09.00", "ends_at": "12.00", "place": "Kansliet"}
    submit(director, f"{page}/nytt", **day)

    assert_only_a_new_page_acts(director, old_form, page, f"{page}/faststall")


def test_a_withdrawn_call_is_published_only_from_a_later_page(director):
    page = "/ansokningar/utlysningar/1"
    director.post(f"{page}/avpublicera")
    old_form = director.get(page).form(f"{page}/publicera")
    director.post(f"{page}/publicera")
    director.post(f"{page}/avpublicera")

    assert_only_a_new_page_acts(director, old_form, page, f"{page}/publicera")


def test_a_withdrawn_survey_is_published_only_from_a_later_page(director):
    steps = "/enkater/2024/2/steg"
    submit(director, f"{steps}/ta-tillbaka")
    old_form = director.get(f"{steps}/publicera").form()
    submit(director, f"{steps}/publicera")
    submit(director, f"{steps}/ta-tillbaka")

    assert_only_a_new_page_acts(director, old_form, f"{steps}/publicera")


def test_the_economy_keeps_its_amounts_when_a_kommun_is_changed_to_a_state_party(director):
    def read_amounts(address):
        page = director.get(address)
        assert page.status_code == 200, address
        return re.findall(r"\d{1,3}(?: \d{3})+", page.words)

    before = read_amounts("/aret/2017/bokslut")

    submit(director, "/forbundet/medlemmar/5", party_type="state_af")

    assert director.get("/forbundet/medlemmar/5").value("party_type") == "state_af"
    assert read_amounts("/aret/2017/bokslut") == before != []
    for address in ("/ekonomi/2018", "/budget/2018", "/bidrag/2018", "/mal/2017/styrkort"):
        read_amounts(address)
