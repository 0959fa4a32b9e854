"""Deny by default; a lapsed login and a lapsed page lose nothing that was written."""

from io import BytesIO

import pytest
from flask import Flask, Response, request
from sqlalchemy import update

from app.association.accounts.models import LoginSession
from app.kernel.core import clock
from app.kernel.core.actor import Role, has_role, permission
from app.kernel.database import db
from app.kernel.http import authz
from app.kernel.http.authz import PUBLIC, SIGNED_IN, authorize, require_actor, requires
from tests.conftest import create_client
from tests.support import people

CHAIR_ONLY = permission("chair_only", has_role(Role.CHAIR))
OWN = permission("own", lambda actor, obj: obj is None or actor.name == obj)


def plain(text: str) -> Response:
    return Response(text, mimetype="text/plain")


@pytest.fixture
def app_with_test_views(make_app) -> Flask:
    """The application with a few views of the test's own."""
    app = make_app()
    app.add_url_rule("/bar", "bar", lambda: plain("naken vy"))
    app.add_url_rule("/sluten", "shut", requires(CHAIR_ONLY)(lambda: plain(require_actor().name)))
    app.add_url_rule("/skriv", "write", requires(SIGNED_IN)(lambda: plain(request.form["text"])), methods=["POST"])

    @requires(OWN)
    def own(name: str) -> Response:
        authorize(OWN, name)
        return plain(name)

    app.add_url_rule("/egen/<name>", "own", own)
    app.add_url_rule("/oppen", "open", requires(PUBLIC)(require_actor))
    return app


@pytest.fixture
def session(app_with_test_views):
    with app_with_test_views.app_context():
        people.make_association(db.session())
        yield db.session()


@pytest.fixture
def browser(app_with_test_views, session):
    return create_client(app_with_test_views, session)


def test_a_view_without_a_permission_is_refused_even_for_the_director(browser, session):
    people.sign_in(session, browser, Role.DIRECTOR)

    assert browser.get("/bar").status_code == 403


@pytest.mark.parametrize("method", ["get", "head"])
def test_anonymous_visitor_is_redirected_to_login_with_next(browser, method):
    response = getattr(browser, method)("/sluten?a=1")

    assert response.status_code == 303
    assert response.location == "/logga-in?next=/sluten?a%3D1"


def test_the_wrong_role_is_refused_and_the_right_one_let_in(browser, session):
    people.sign_in(session, browser, Role.REGULAR)
    assert browser.get("/sluten").status_code == 403

    people.sign_in(session, browser, Role.CHAIR)
    assert browser.get("/sluten").text == "Åsa Öberg"


def test_a_seat_that_ended_yesterday_gives_nothing(browser, session):
    user = people.make_user(session)
    seat = people.make_seat(session, user.person, Role.CHAIR)
    people.sign_in(session, browser, user)
    assert browser.get("/sluten").status_code == 200

    seat.valid_to = clock.today().replace(year=2001)
    assert browser.get("/sluten").status_code == 403


def test_an_object_is_checked_by_itself(browser, session):
    people.sign_in(session, browser, Role.CHAIR)

    assert browser.get("/egen/Åsa Öberg").status_code == 200
    assert browser.get("/egen/Siv").status_code == 403


def test_require_actor_without_login_gives_401(browser):
    assert browser.get("/oppen").status_code == 401


def test_a_post_without_a_token_keeps_what_was_written(browser, session):
    people.sign_in(session, browser, Role.REGULAR)

    answer = browser.post("/skriv", data={"text": "Långt\nstycke <b>"}, without_token=True)

    assert answer.status_code == 400
    assert answer.form("/skriv")["text"] == "Långt\nstycke <b>"
    again = browser.post("/skriv", data=answer.form("/skriv"), without_token=True)
    assert again.text == "Långt\nstycke <b>"


def test_a_lapsed_login_in_the_middle_of_writing_loses_nothing(browser, session):
    people.sign_in(session, browser, Role.REGULAR)
    session.execute(update(LoginSession).values(revoked_at=clock.now()))

    answer = browser.post("/skriv", data={"text": "Långt\nstycke"})

    assert answer.status_code == 401
    assert answer.heading == "Logga in igen"
    form = answer.form("/logga-in-igen")
    assert form["kept-text"] == "Långt\nstycke"
    assert form["again-target"] == "/skriv"


def test_autosave_with_expired_login_gets_json_401(browser):
    response = browser.post("/skriv", data={"text": "x"}, headers={"Accept": "application/json"})

    assert (response.status_code, response.json) == (401, {"error": 401})


def test_a_lapsed_login_with_a_file_says_that_the_file_must_be_chosen_again(browser):
    data = {"text": "x", "file": (BytesIO(b"%PDF"), "bilaga.pdf")}
    answer = browser.post("/skriv", data=data)

    assert answer.status_code == 401
    assert "välja dem på nytt" in answer.words


def test_the_token_does_not_lapse_while_somebody_writes(app_with_test_views):
    assert app_with_test_views.config["WTF_CSRF_TIME_LIMIT"] is None
    assert authz.csrf is app_with_test_views.extensions["csrf"]
