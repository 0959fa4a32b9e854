"""Failed logins elsewhere do not lock a user out of a known browser or of signing."""

from collections.abc import Callable

from sqlalchemy import select
from sqlalchemy.orm import Session

from app.association.accounts.models import LoginAttempt, User
from app.association.accounts.services import authentication
from tests.factories import people as factory
from tests.support.html_client import HtmlClient, Page

NewClient = Callable[[], HtmlClient]


def log_in(client: HtmlClient, password: str = factory.PASSWORD, email: str = "asa@alvbygden.example") -> Page:
    return client.post("/logga-in", data={"email": email, "password": password})


def test_guesses_from_elsewhere_keep_nobody_out_of_a_browser_that_is_known(
    client: HtmlClient, new_client: NewClient, db_session: Session, asa: User
) -> None:
    log_in(client)
    stranger = new_client()
    for number in range(25):  # from the same address, as in a town hall
        log_in(stranger, "fel lösenord här", email=f"person{number}@alvbygden.example")
    elsewhere = {"REMOTE_ADDR": "192.0.2.7"}
    wrong = {"email": asa.email, "password": "fel lösenord här"}
    for _ in range(6):
        new_client().post("/logga-in", data=wrong, environ_base=elsewhere)

    authentication.confirm_password(db_session, actor=factory.actor_for(asa), password=factory.PASSWORD)
    client.post("/logga-ut")
    assert log_in(client).status_code == 303
    right = wrong | {"password": factory.PASSWORD}
    assert new_client().post("/logga-in", data=right, environ_base=elsewhere).status_code == 429


def test_known_browser_has_five_separate_attempts_only_for_its_own_users(
    client: HtmlClient, db_session: Session, asa: User
) -> None:
    eva = factory.create_person(db_session, "Eva Ek", email="eva@alvbygden.example")
    factory.create_login(db_session, eva)
    log_in(client)
    client.post("/logga-ut")
    for email in (asa.email, "eva@alvbygden.example"):
        for _ in range(5):
            assert log_in(client, "fel lösenord här", email=email).status_code == 422
        assert log_in(client, email=email).status_code == 429
    keys = {key.partition(":")[0] for key in db_session.scalars(select(LoginAttempt.key))}
    assert keys == {"browser", "account", "address"}
