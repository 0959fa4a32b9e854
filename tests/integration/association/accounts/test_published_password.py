"""The demonstration is known by its data, and its published password opens nothing in production."""

from dataclasses import replace

import pytest
from sqlalchemy import select, update

from app.association.accounts import queries, services
from app.association.accounts.models import LoginSession, User
from app.association.accounts.services import authentication, published_password, second_factors
from app.association.organisation.models import Association
from app.devtools.demo import people as demonstration
from app.kernel.core.errors import DomainError
from app.kernel.health import conditions
from app.kernel.health.conditions import HealthState
from tests.support import people

PUBLISHED = "klubbslag-i-norr"
OWN = "fyra ord utan samband"
HELENA = "helena@klubba.example"


@pytest.fixture
def cast(db_session):
    """The demonstration's people, in an association that the office has renamed."""
    loaded = demonstration.load_association(db_session)
    db_session.execute(update(Association).values(name="Samordningsförbundet Älvbygden"))
    db_session.commit()
    return loaded


@pytest.fixture
def go_into_production(app, monkeypatch):
    return lambda: monkeypatch.setitem(app.extensions, "settings", replace(app.extensions["settings"], production=True))


def log_in(client, password, email=HELENA):
    return client.post("/logga-in", data={"email": email, "password": password})


def list_marks(page):
    return [element.text for element in page.tree.iter("p") if element.get("class") == "demonstration-mark"]


def list_states(db_session):
    db_session.commit()
    return [result.state for result in published_password.check_demonstration()]


def invite(db_session, cast):
    link = services.invite(db_session, actor=None, person_id=cast.director.person_id, email=HELENA)
    return link.rpartition("/")[2]


@pytest.mark.both_databases
def test_pages_say_that_it_is_the_demonstration(cast, client):
    pages = [client.get(path) for path in ("/logga-in", "/anslagstavla", "/finns-inte")]
    log_in(client, PUBLISHED)
    pages.append(client.get("/oversikt"))

    assert [page.status_code for page in pages] == [200, 200, 404, 200]
    assert [len(list_marks(page)) for page in pages] == [1, 1, 1, 1]


@pytest.mark.both_databases
def test_an_association_with_the_demonstrations_name_is_not_marked(db_session, client, go_into_production):
    people.make_association(db_session).name = demonstration.NAME
    assert list_marks(client.get("/logga-in")) == []
    people.make_user(db_session)
    go_into_production()

    assert list_marks(client.get("/logga-in")) == []
    assert list_states(db_session) == []


def test_production_refuses_the_password_alike_for_every_address(cast, db_session, client, go_into_production):
    go_into_production()

    answers = [log_in(client, PUBLISHED, email) for email in (HELENA, "ingen@klubba.example")]

    assert [answer.status_code for answer in answers] == [422, 422]
    assert all("gäller inte i skarp drift" in answer.words for answer in answers)
    assert db_session.scalars(select(LoginSession)).all() == []


def test_a_session_from_before_production_ends(cast, client, go_into_production):
    log_in(client, PUBLISHED)
    assert client.get("/oversikt").status_code == 200

    go_into_production()

    assert client.get("/oversikt").location.startswith("/logga-in")


def test_an_invitation_is_the_way_in_but_not_with_the_same_password(cast, db_session, client, go_into_production):
    go_into_production()
    token = invite(db_session, cast)

    with pytest.raises(DomainError, match=r"accounts\.password_published"):
        services.use_invitation(db_session, token=token, password=PUBLISHED, user_agent="")
    services.use_invitation(db_session, token=token, password=OWN, user_agent="")
    log_in(client, OWN)

    assert client.get("/oversikt").status_code == 200


def test_the_check_stops_until_no_open_login_has_the_password(cast, db_session, go_into_production):
    assert published_password.check_demonstration in list(conditions.health_checks)
    assert list_states(db_session) == []
    go_into_production()
    assert list_states(db_session) == [HealthState.STOPPED, HealthState.WARNING, HealthState.WARNING]

    services.use_invitation(db_session, token=invite(db_session, cast), password=OWN, user_agent="")
    last, *others = db_session.scalars(select(User).where(User.email != HELENA))
    for user in others:
        services.close_user(db_session, actor=cast.director, person_id=user.person_id)
    assert list_states(db_session) == [HealthState.STOPPED, HealthState.WARNING, HealthState.WARNING]

    services.close_user(db_session, actor=cast.director, person_id=last.person_id)
    assert list_states(db_session) == [HealthState.WARNING, HealthState.WARNING]
    assert queries.list_logins_with_published_app(db_session) == [HELENA]

    second_factors.reset_second_factor(db_session, actor=None, person_id=cast.director.person_id)
    assert list_states(db_session) == [HealthState.WARNING]
    assert queries.is_demonstration(db_session)


def test_a_closed_logins_app_is_no_fault_under_a_new_secret_key(cast, app, db_session, monkeypatch):
    for user in db_session.scalars(select(User).where(User.email != HELENA)).all():
        services.close_user(db_session, actor=cast.director, person_id=user.person_id)
    monkeypatch.setitem(app.extensions, "settings", replace(app.extensions["settings"], secret_key="en annan " * 6))
    db_session.commit()
    assert [result.state for result in authentication.check_authenticator_apps()] == [HealthState.STOPPED]

    second_factors.reset_second_factor(db_session, actor=None, person_id=cast.director.person_id)
    db_session.commit()

    assert [result.state for result in authentication.check_authenticator_apps()] == [HealthState.OK]
