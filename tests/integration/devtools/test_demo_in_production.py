"""A demonstration that is loaded in production gets a password of its own."""

import re

import pytest

from app.association.accounts.services import published_password, sessions
from app.kernel.database import db
from app.kernel.health.conditions import HealthState
from tests.support.installations import run


@pytest.mark.sqlite_only
@pytest.mark.thorough(reason="it loads the demonstration once more")
def test_the_printed_password_opens_it_and_no_login_has_the_published_one(make_app):
    app = make_app(production=True)

    loaded = run(app, "demo", "--in-production")

    assert loaded.exit_code == 0, loaded.output
    assert "klubbslag" not in loaded.output + run(app, "demo", "--if-empty").output
    password = re.search(r"Lösenordet är (\S+) för alla", loaded.stdout)[1]
    with app.app_context():
        assert {result.state for result in published_password.check_demonstration()} == {HealthState.WARNING}
        with db.new_transaction() as session:
            login = sessions.login(session, email="karin@klubba.example", password=password, address="", user_agent="")
    assert isinstance(login, sessions.SignedInAs)
