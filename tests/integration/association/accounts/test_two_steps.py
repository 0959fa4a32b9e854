"""The pages of second factors: adding, logging in by two steps, removing, the office's reset."""

from collections.abc import Callable
from typing import Any

import pytest
from sqlalchemy import select
from sqlalchemy.orm import Session

from app.association.accounts import queries, services
from app.association.accounts.domain.login_limits import Purpose
from app.association.accounts.domain.second_factors import compute_totp_counter
from app.association.accounts.models import Passkey, PasskeyChallenge, RecoveryCode, Totp, User
from app.association.accounts.services import authentication, passkeys, second_factors, sessions
from app.kernel.core import clock as kernel_clock
from app.kernel.core.actor import Actor, Role
from app.kernel.core.errors import DomainError, NotFound
from app.kernel.database import db
from app.kernel.database.audit_log import AuditEntry
from app.kernel.mail.outbox import OutboxMessage
from tests.conftest import Clock
from tests.factories import people as factory
from tests.integration.association.accounts.conftest import register_passkey
from tests.support.authenticator import Authenticator
from tests.support.html_client import HtmlClient
from tests.support.second_factor import code_for, enrol

TWO_STEPS = "/mitt-konto/tvasteg"


def assert_refused(code: str, call: Callable[[], object]) -> None:
    with pytest.raises(DomainError) as error:
        call()
    assert error.value.code == code


def log_in(client: HtmlClient, password: str = factory.PASSWORD) -> Any:
    return client.post("/logga-in", data={"email": "asa@alvbygden.example", "password": password})


class TestAddingAnApp:
    def test_adding_an_app_needs_password_and_code_and_gives_recovery_codes(
        self, client: HtmlClient, db_session: Session, asa: User, sign_in: Any
    ) -> None:
        sign_in(client, asa)
        assert "Lägg till tvåstegsinloggning" in client.get("/mitt-konto").words
        assert client.get(f"{TWO_STEPS}/kodapp").location == TWO_STEPS
        wrong = client.post(f"{TWO_STEPS}/kodapp/ny", data={"password": "fel lösenord"})
        assert wrong.status_code == 422
        begun = client.post(f"{TWO_STEPS}/kodapp/ny", data={"password": factory.PASSWORD})
        assert begun.location == f"{TWO_STEPS}/kodapp"
        page = client.get(begun.location)
        secret = db_session.scalars(select(Totp)).one().secret
        plain = authentication.decrypt_secret(secret)
        assert plain not in secret
        assert plain[:4] in page.words
        assert "data:image/svg+xml" in page.text
        assert client.post(f"{TWO_STEPS}/kodapp", data={"code": "000000"}).status_code == 422
        code = authentication.compute_totp_code(plain, compute_totp_counter(kernel_clock.now()))
        done = client.post(f"{TWO_STEPS}/kodapp", data={"code": code})
        assert done.heading == "Spara dina reservkoder"
        assert done.text.count("<li><code>") == 10
        assert "Du har 10 reservkoder kvar." in client.get(TWO_STEPS).words
        again = client.post(f"{TWO_STEPS}/kodapp/ny", data={"password": factory.PASSWORD})
        assert "Du har redan en autentiseringsapp" in again.words
        assert client.post(f"{TWO_STEPS}/kodapp", data={"code": code}).location == TWO_STEPS

    def test_new_recovery_codes_take_the_place_of_the_old(
        self, client: HtmlClient, db_session: Session, asa: User, sign_in: Any
    ) -> None:
        sign_in(client, asa)
        code = code_for(db_session, asa)
        old = authentication.create_recovery_codes(db_session, asa.id)
        assert client.get(f"{TWO_STEPS}/reservkoder").status_code == 200
        values = {"password": factory.PASSWORD, "code": code}
        assert client.post(f"{TWO_STEPS}/reservkoder", data=values).text.count("<li><code>") == 10
        assert not authentication.use_recovery_code(db_session, asa.id, old[0])

    def test_the_last_factor_takes_the_recovery_codes_with_it(
        self, client: HtmlClient, db_session: Session, asa: User, sign_in: Any
    ) -> None:
        sign_in(client, asa)
        values = {"password": factory.PASSWORD, "code": code_for(db_session, asa)}
        spare = authentication.create_recovery_codes(db_session, asa.id)
        assert "kan du inte underteckna" in client.get(f"{TWO_STEPS}/kodapp/ta-bort").words
        wrong = client.post(f"{TWO_STEPS}/kodapp/ta-bort", data=values | {"code": "000000"})
        assert wrong.status_code == 422
        # The telephone is gone: a code on paper will do.
        gone = client.post(f"{TWO_STEPS}/kodapp/ta-bort", data=values | {"code": spare[0]})
        assert gone.location == TWO_STEPS
        assert not queries.has_second_factor(db_session, asa.id)
        assert db_session.scalars(select(RecoveryCode)).all() == []
        assert client.get(f"{TWO_STEPS}/kodapp/ta-bort").location == TWO_STEPS

    def test_a_passkey_is_added_and_removed_on_pages(
        self, client: HtmlClient, db_session: Session, asa: User, sign_in: Any
    ) -> None:
        sign_in(client, asa)
        authenticator = Authenticator("http://127.0.0.1:8000", "127.0.0.1")
        assert client.get(f"{TWO_STEPS}/passnyckel/ny").status_code == 200
        options = client.post(f"{TWO_STEPS}/passnyckel/fraga")
        values = {"password": factory.PASSWORD, "name": "Datorn"}
        lacking = client.post(f"{TWO_STEPS}/passnyckel/ny", data=values)
        assert lacking.status_code == 422
        values["credential"] = authenticator.create(options.text)
        assert client.post(f"{TWO_STEPS}/passnyckel/ny", data=values).text.count("<li><code>") == 10
        assert "Datorn" in client.get(TWO_STEPS).words
        enrol(db_session, asa)
        stored_passkey = db_session.scalars(select(Passkey)).one()
        removal_url = f"{TWO_STEPS}/passnyckel/{stored_passkey.id}/ta-bort"
        assert "kvar ett annat sätt" in client.get(removal_url).words
        challenge = client.post(f"{TWO_STEPS}/fraga", data={"purpose": "manage"})
        answer = {"password": factory.PASSWORD, "assertion": authenticator.get(challenge.text)}
        assert client.post(removal_url, data=answer | {"password": "fel lösenord"}).status_code == 422
        challenge = client.post(f"{TWO_STEPS}/fraga", data={"purpose": "manage"})
        answer["assertion"] = authenticator.get(challenge.text)
        assert client.post(removal_url, data=answer).location == TWO_STEPS
        assert client.get(removal_url).status_code == 404

    def test_a_factor_added_by_someone_with_recovery_codes_leads_back_to_the_list(
        self, client, db_session, asa, sign_in
    ):
        sign_in(client, asa)
        authentication.create_recovery_codes(db_session, asa.id)
        authenticator = Authenticator("http://127.0.0.1:8000", "127.0.0.1")
        credential = authenticator.create(client.post(f"{TWO_STEPS}/passnyckel/fraga").text)
        values = {"password": factory.PASSWORD, "name": "Datorn", "credential": credential}
        assert client.post(f"{TWO_STEPS}/passnyckel/ny", data=values).location == TWO_STEPS

    def test_a_second_passkey_gives_no_new_recovery_codes(
        self, db_session: Session, actor: Actor, passkey: Authenticator
    ) -> None:
        another = Authenticator(passkey.origin, passkey.host)
        assert register_passkey(db_session, actor, another, "Nyckeln") == []

    def test_invalid_passkey_challenge_request_is_refused(
        self, client: HtmlClient, db_session: Session, asa: User, sign_in: Any
    ) -> None:
        sign_in(client, asa)
        for values in ({}, {"purpose": "login"}, {"purpose": "sign", "bound_to": "kort"}):
            assert client.post(f"{TWO_STEPS}/fraga", data=values).status_code == 400

    def test_another_users_passkey_is_not_found(
        self, db_session: Session, actor: Actor, passkey: Authenticator
    ) -> None:
        stored_passkey = db_session.scalars(select(Passkey)).one()
        other = factory.create_login(db_session, factory.create_person(db_session, "Bo Berg"))
        with pytest.raises(NotFound):
            second_factors.get_own_passkey(db_session, factory.actor_for(other), stored_passkey.id)

    def test_confirming_without_a_pending_app_raises_not_found(self, db_session: Session, actor: Actor) -> None:
        with pytest.raises(NotFound):
            second_factors.confirm_totp(db_session, actor=actor, code="123456")


class TestLoggingIn:
    SECOND = "/logga-in/andra-steget"

    def test_user_with_a_second_factor_is_asked_for_it(
        self, client: HtmlClient, db_session: Session, asa: User
    ) -> None:
        enrol(db_session, asa)
        redirect = client.post("/logga-in?next=/mitt-konto", data={"email": asa.email, "password": factory.PASSWORD})
        assert redirect.location == f"{self.SECOND}?next=/mitt-konto"
        assert client.get("/mitt-konto").status_code == 303  # no session yet
        page = client.get(redirect.location)
        assert page.heading == "Bekräfta att det är du"
        wrong = client.post(redirect.location, data={"code": "000000"})
        assert wrong.status_code == 422
        done = client.post(redirect.location, data={"code": code_for(db_session, asa)})
        assert done.location == "/mitt-konto"
        assert client.get("/mitt-konto").status_code == 200
        assert client.get(self.SECOND).location == "/logga-in"

    def test_passkey_or_recovery_code_passes_the_second_step(
        self, client: HtmlClient, db_session: Session, asa: User, passkey: Authenticator
    ) -> None:
        log_in(client)
        assert "Använd passnyckeln" in client.get(self.SECOND).words
        challenge = client.post(f"{self.SECOND}/fraga")
        answer = {"assertion": passkey.get(challenge.text)}
        assert client.post(self.SECOND, data=answer).status_code == 303
        client.post("/logga-ut")
        recovery_code = authentication.create_recovery_codes(db_session, asa.id)[0]
        log_in(client)
        assert client.post(self.SECOND, data={"code": recovery_code.upper()}).status_code == 303
        client.post("/logga-ut")
        log_in(client)
        assert client.post(self.SECOND, data={"code": recovery_code}).status_code == 422
        actions = db_session.scalars(select(AuditEntry.action)).all()
        assert actions.count("accounts.recovery_code") == 1

    def test_five_wrong_codes_close_the_second_step_also_after_the_password_again(
        self, client: HtmlClient, db_session: Session, asa: User
    ) -> None:
        enrol(db_session, asa)
        log_in(client)
        for _ in range(5):
            assert client.post(self.SECOND, data={"code": "000000"}).status_code == 422
        right = {"code": code_for(db_session, asa)}
        assert client.post(self.SECOND, data=right).status_code == 429
        log_in(client)
        assert client.post(self.SECOND, data=right).status_code == 429

    def test_the_second_step_waits_ten_minutes(
        self, client: HtmlClient, db_session: Session, asa: User, clock: Clock
    ) -> None:
        enrol(db_session, asa)
        log_in(client)
        clock.move(minutes=10)
        late = client.post(self.SECOND, data={"code": code_for(db_session, asa)})
        assert late.location == "/logga-in"
        assert "Logga in på nytt." in client.get("/logga-in").words
        assert_refused("accounts.pending_lapsed", lambda: sessions.begin_second_step(db_session, token="okänd"))

    def test_an_invitation_does_not_go_round_the_second_step(
        self, client: HtmlClient, db_session: Session, asa: User
    ) -> None:
        enrol(db_session, asa)
        link = services.invite(
            db_session,
            actor=None,
            person_id=asa.person_id,
            email=asa.email,
            build_link=lambda token: f"/inbjudan/{token}",
        )
        new = "åtta blå båtar gungar"
        chosen = client.post(link, data={"password": new, "again": new})
        assert chosen.location.startswith(self.SECOND)
        done = client.post(chosen.location, data={"code": code_for(db_session, asa)})
        assert done.status_code == 303

    def test_unsaved_text_survives_both_login_steps(
        self, client: HtmlClient, db_session: Session, asa: User, clock: Clock
    ) -> None:
        factory.create_seat(db_session, asa.person, Role.ADMINISTRATOR)
        enrol(db_session, asa)
        log_in(client)
        client.post(self.SECOND, data={"code": code_for(db_session, asa)})
        clock.move(hours=9)
        lapsed = client.post("/forbundet/personer/ny", data={"family_name": "Ek"})
        form = lapsed.form("/logga-in-igen") | {"again-email": asa.email, "again-password": factory.PASSWORD}
        step = client.post("/logga-in-igen", data=form)
        assert step.heading == "Bekräfta att det är du"
        assert step.value("kept-family_name") == "Ek"
        wrong = client.post("/logga-in-igen", data=step.form("/logga-in-igen") | {"second-code": "000000"})
        assert wrong.status_code == 422
        code = code_for(db_session, asa)
        page = client.post("/logga-in-igen", data=wrong.form("/logga-in-igen") | {"second-code": code})
        assert page.heading == "Du är inloggad igen"
        assert page.value("family_name") == "Ek"

    def test_a_second_step_that_lapsed_while_writing_starts_from_the_password(
        self, client: HtmlClient, db_session: Session, asa: User, clock: Clock
    ) -> None:
        enrol(db_session, asa)
        values = {"again-email": asa.email, "again-password": factory.PASSWORD, "kept-x": "text"}
        step = client.post("/logga-in-igen", data=values | {"again-target": "/logga-ut"})
        clock.move(minutes=10)
        page = client.post("/logga-in-igen", data=step.form("/logga-in-igen"))
        assert page.heading == "Logga in igen"
        assert page.value("kept-x") == "text"

    def test_association_may_disable_the_second_factor_at_login(
        self, client: HtmlClient, db_session: Session, asa: User
    ) -> None:
        set_second_factor_policy(db_session, "never")
        enrol(db_session, asa)
        assert log_in(client).location == "/oversikt"

    def test_association_may_require_a_second_factor_of_the_office(
        self, client: HtmlClient, db_session: Session, asa: User
    ) -> None:
        set_second_factor_policy(db_session, "office")
        factory.create_seat(db_session, asa.person, Role.DIRECTOR)
        assert log_in(client).status_code == 303
        assert client.get("/forbundet/personer").location == TWO_STEPS
        assert "kräver tvåstegsinloggning" in client.get(TWO_STEPS).words
        client.post(f"{TWO_STEPS}/kodapp/ny", data={"password": factory.PASSWORD})
        plain = authentication.decrypt_secret(db_session.scalars(select(Totp)).one().secret)
        code = authentication.compute_totp_code(plain, compute_totp_counter(kernel_clock.now()))
        assert client.post(f"{TWO_STEPS}/kodapp", data={"code": code}).status_code == 200
        assert client.get("/forbundet/personer").status_code == 200

    def test_office_requirement_does_not_apply_to_other_users(
        self, client: HtmlClient, db_session: Session, asa: User
    ) -> None:
        set_second_factor_policy(db_session, "office")
        log_in(client)
        assert client.get("/mitt-konto").status_code == 200


def set_second_factor_policy(session: Session, policy: str) -> None:
    from app.association.organisation.models import Setting

    session.add(Setting(name="login_second_factor", value=policy, changed_at=kernel_clock.now()))
    session.flush()


class TestTheOffice:
    def test_reset_removes_the_second_factor_and_notifies_the_user(
        self,
        client: HtmlClient,
        new_client: Callable[[], HtmlClient],
        db_session: Session,
        asa: User,
        sign_in: Any,
        outbox: Any,
    ) -> None:
        enrol(db_session, asa)
        user_browser = new_client()
        sign_in(user_browser, asa)
        sign_in(client, Role.DIRECTOR)
        person_url = f"/forbundet/personer/{asa.person_id}"
        assert "Återställ tvåstegsinloggningen" in client.get(person_url).words
        assert "har träffat" in client.get(f"{person_url}/aterstall-tvasteg").words
        assert client.post(f"{person_url}/aterstall-tvasteg").location == person_url
        assert not queries.has_second_factor(db_session, asa.id)
        assert user_browser.get("/mitt-konto").status_code == 303
        assert outbox()[-1].heading == "Din tvåstegsinloggning är återställd"
        assert "återställde tvåstegsinloggningen" in client.get(person_url).words
        again = client.post(f"{person_url}/aterstall-tvasteg")
        assert "ingen tvåstegsinloggning att återställa" in again.words

    def test_reset_is_refused_for_oneself_and_for_a_person_without_a_login(
        self, db_session: Session, asa: User
    ) -> None:
        enrol(db_session, asa)
        nobody = factory.create_person(db_session, "Bo Berg")
        for person_id, code in ((asa.person_id, "accounts.cannot_reset_own"), (nobody.id, "accounts.no_login")):
            with pytest.raises(DomainError) as error:
                second_factors.reset_second_factor(db_session, actor=factory.actor_for(asa), person_id=person_id)
            assert error.value.code == code


def test_old_challenges_and_pending_logins_are_deleted(
    client: HtmlClient, db_session: Session, actor: Actor, passkey: Authenticator, clock: Clock
) -> None:
    passkeys.begin_assertion(db_session, actor.user_id, purpose=Purpose.MANAGE)
    log_in(client)
    clock.move(days=91)
    with db.committing(db_session):
        sessions.delete_expired_records(db_session)
    remaining = db_session.scalars(select(PasskeyChallenge.purpose)).all()
    assert remaining == [Purpose.REGISTER]  # Answered challenges are kept.


def test_second_factor_can_be_reset_from_the_command_line(
    client: HtmlClient, db_session: Session, asa: User, outbox: Callable[[], list[OutboxMessage]]
) -> None:
    enrol(db_session, asa)
    db_session.commit()
    run = client.application.test_cli_runner().invoke
    command_run = run(args=["accounts", "reset-second-factor", asa.email])
    assert "är borttagen. Logga in med lösenordet" in command_run.output
    db_session.expire_all()
    assert log_in(client).location == "/oversikt"
    assert [email.recipient for email in outbox()] == [asa.email]
    assert "Den som sköter servern" in outbox()[0].body
    assert "ingen tvåstegsinloggning" in run(args=["accounts", "reset-second-factor", asa.email]).output
