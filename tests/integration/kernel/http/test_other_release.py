"""A form from a page of another release stores nothing, and what was typed is handed back."""

from datetime import date

import pytest
from itsdangerous import URLSafeTimedSerializer
from sqlalchemy import update

from app.association.accounts.models import LoginSession
from app.funding.applications.domain.states import OpinionState
from app.kernel.core import clock
from tests.factories.people import create_world
from tests.integration.funding.preparation.preparing_acts import (
    create_application_in_preparation,
    get_latest_round,
    snapshot_opinion,
)
from tests.integration.funding.preparation.test_meeting_page import URL, create_round_of_three
from tests.integration.funding.preparation.test_personal_links import list_links

pytestmark = pytest.mark.usefixtures("clock")
POSITION = {"round1-stance": "Tillstyrker delvis", "round1-ore": "222 000", "round1-text": "Gruppens <b>skäl</b>."}
WRITTEN = "Tillstyrker delvis\n\n222 000\n\nGruppens <b>skäl</b>."


@pytest.fixture
def world(db_session):
    world = create_world(db_session, logins=False)
    world.group_users[0].person.email = "gun@af.example"
    return world


@pytest.fixture
def application(client, sign_in, db_session, world):
    application, *_ = create_round_of_three(db_session, world)
    sign_in(client, world.director)
    return application


def post_from_other_release(client, url, fields, *, key_suffix="", **options):
    """Post with this session's token as another release signed it. Up to 1.3.0 the key had no suffix."""
    client.token()
    with client.session_transaction() as session:
        signer = URLSafeTimedSerializer(client.application.secret_key + key_suffix, salt="wtf-csrf-token")
        token = signer.dumps(session["csrf_token"])
    return client.post(url, data=fields | {"csrf_token": token}, without_token=True, **options)


def read_written(page):
    return page.tree.get_element_by_id("written").text.strip()


def list_values(page):
    return page.tree.xpath("//main//details//li/text()")


def read_position(session, application):
    session.expire_all()
    round_ = get_latest_round(session, application)
    return round_.position, round_.position_ore, round_.position_text


@pytest.mark.parametrize("key_suffix", ["", " 99.0.0"], ids=["up to 1.3.0", "later"])
def test_a_groups_position_is_handed_back_and_cannot_be_sent_again(client, db_session, application, key_suffix):
    page = post_from_other_release(client, URL, POSITION | {"version": "1", "do": "save"}, key_suffix=key_suffix)

    assert (page.status_code, page.heading, read_written(page)) == (400, "Klubba har uppdaterats", WRITTEN)
    assert page.tree.xpath("//main//form") == []
    assert read_position(db_session, application) == (None, None, "")


def test_a_bare_amount_and_a_single_word_come_back_but_no_password(client, application):
    page = post_from_other_release(
        client, URL, {"ore": "222000", "text": "avslag", "round4-version": "1 cd4d", "password": "Hemligt 123"}
    )

    assert list_values(page) == ["222000", "avslag"]
    assert "Hemligt" not in page.text


@pytest.mark.parametrize("url", ["/ansokningar/1/beredning/stallningstagande", "/finns-inte-langre"])
def test_the_text_comes_back_from_an_address_that_takes_no_form(client, application, url):
    page = post_from_other_release(client, url, POSITION)

    assert (page.status_code, read_written(page)) == (400, WRITTEN)


def test_an_expired_login_does_not_carry_the_form_over(client, db_session, application):
    db_session.execute(update(LoginSession).values(revoked_at=clock.now()))

    page = post_from_other_release(client, URL, POSITION)

    assert (page.status_code, read_written(page), page.tree.xpath("//main//form")) == (400, WRITTEN, [])


def test_an_autosave_is_refused_with_the_status_that_keeps_its_draft(client, db_session, application):
    fields = client.get(URL).form(URL) | {"round1-text": "Gruppens skäl."}

    response = post_from_other_release(client, URL, fields, headers={"Accept": "application/json"})

    assert (response.status_code, response.json) == (400, {"error": 400, "sentence": "Klubba har uppdaterats."})
    assert read_position(db_session, application) == (None, None, "")


def test_an_opinion_by_link_comes_back_without_a_login_and_the_link_still_works(client, db_session, world):
    application = create_application_in_preparation(db_session, world, due_on=date(2017, 2, 20), notify=True)
    (url,) = list_links(db_session)
    opinion = {"stance": "Avstyrker", "text": "Ordinarie uppdrag."}

    page = post_from_other_release(client, url, client.get(url).form() | opinion)

    assert (page.status_code, read_written(page)) == (400, "Ordinarie uppdrag.\n\nAvstyrker")
    assert snapshot_opinion(db_session, application, 0).state is OpinionState.OPEN
    assert client.post(url, data=client.get(url).form() | opinion, without_token=True).status_code == 303


def test_another_sites_text_is_not_shown(client, application):
    page = post_from_other_release(client, URL, POSITION, headers={"Sec-Fetch-Site": "cross-site"})

    assert (page.status_code, "222 000" in page.text) == (400, False)
