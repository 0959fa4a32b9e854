"""Without KLUBBA_URL, the base URL is learned from the office's browsers."""

import click
import pytest
from flask import Response
from flask.cli import run_command

from app.config import Settings
from app.kernel.core.actor import Role
from app.kernel.core.settings import settings
from app.kernel.database import db
from app.kernel.http import base_url
from app.kernel.http.authz import SIGNED_IN, requires
from app.kernel.ops import startup
from tests.conftest import create_client
from tests.support import people

AT_WORK = {"Origin": "https://klubba.example", "Sec-Fetch-Site": "same-origin"}


@pytest.mark.parametrize(
    ("extra_env", "expected_url"),
    [({}, "http://127.0.0.1:5104"), ({"KLUBBA_URL": "https://a.example"}, "https://a.example")],
)
def test_links_lead_to_the_port_that_the_development_server_was_given(extra_env, expected_url):
    env = {"SECRET_KEY": "h" * 32, "PORT": "8000", **extra_env}
    with click.Context(run_command) as running:
        running.params["port"] = 5104
        base_url.use_flask_run_port(env)

    assert Settings.from_env(env).base_url == expected_url


@pytest.fixture
def make_app_without_url(make_app):
    """Make a program in production that was started without KLUBBA_URL."""

    def saved():
        return Response("sparat", mimetype="text/plain")

    def make():
        app = make_app(production=True, given=frozenset({"SECRET_KEY"}))
        app.add_url_rule("/spara", "save", requires(SIGNED_IN)(saved), methods=["POST"])
        return app

    return make


def load_base_url(app):
    with app.app_context():
        base_url.load_saved_url()
        return settings().base_url


def save_as(app, role, **headers):
    with app.app_context():
        browser = create_client(app, db.session())
        people.sign_in(db.session(), browser, role)
        sent = {**AT_WORK, **{name.replace("_", "-"): value for name, value in headers.items()}}
        browser.post("/spara", headers=sent)


def test_base_url_is_learned_from_the_office_but_never_from_localhost(make_app_without_url):
    web, worker = make_app_without_url(), make_app_without_url()
    with web.app_context():
        people.make_association(db.session())
        db.session().commit()
    assert load_base_url(web) == ""

    save_as(web, Role.REGULAR)
    save_as(web, Role.DIRECTOR, Origin="http://127.0.0.1:8000")
    save_as(web, Role.DIRECTOR, Origin="https://lura.example", Sec_Fetch_Site="cross-site")
    assert load_base_url(web) == ""

    save_as(web, Role.DIRECTOR)
    assert (
        load_base_url(web) == load_base_url(worker) == load_base_url(make_app_without_url()) == "https://klubba.example"
    )
    with web.app_context():
        advice = [problem.advice for problem in startup.find_problems(settings()) if problem.name == "KLUBBA_URL"]
    assert advice == ["Skriv KLUBBA_URL=https://klubba.example om det är rätt adress."]


def test_a_configured_address_is_never_changed(make_app):
    set_variables = frozenset({"KLUBBA_URL"})
    app = make_app(production=True, base_url="https://ratt.example", given=set_variables)

    assert load_base_url(app) == "https://ratt.example"
