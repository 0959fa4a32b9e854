"""People of tests about applications; a test file may have its own of the same name."""

import pytest

from app.association.accounts.models import Person
from app.kernel.core.actor import Role
from tests.factories.people import create_world


@pytest.fixture
def world(db_session, clock):
    """A fully set up association, with the clock at noon on 2017-02-15."""
    return create_world(db_session, logins=False)


@pytest.fixture
def applicant(client, sign_in, world):
    """A signed-in applicant."""
    return sign_in(client, Role.APPLICANT)


@pytest.fixture
def fatima(db_session, applicant):
    """The applicant's person record, with an e-mail address."""
    person = db_session.get(Person, applicant.person_id)
    person.email = "fatima@medlefors.example"
    return person


@pytest.fixture
def office(new_client, sign_in, world):
    """A browser of the office."""
    browser = new_client()
    sign_in(browser, world.director)
    return browser
