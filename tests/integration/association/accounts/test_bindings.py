"""Linking an external identity by invitation or from the account page, and unlinking."""

from types import SimpleNamespace
from urllib.parse import urlsplit

import pytest
from sqlalchemy import select

from app.association.accounts import queries, services
from app.association.accounts.models import Invitation, LoginSession, OutsideIdentity
from app.association.accounts.queries import LoginState
from app.association.accounts.routes.bindings import list_comparison_tasks
from app.association.accounts.services import authentication, entry_links, identities, second_factors
from app.kernel.core.errors import DomainError
from app.meetings.agenda.queries.summons.personal_links import list_person_ids_with_login
from tests.factories.people import PASSWORD, create_login, create_person
from tests.support.oidc_provider import bind, complete_callback, configured
from tests.support.second_factor import code_for

pytestmark = pytest.mark.oidc

BO = {"sub": "bo", "name": "Bo Erik Berg"}
EID, BIND = "/logga-in/extern/eid", "/mitt-konto/kopplingar/ny"
BIND_FORM = {"provider_id": "eid", "password": PASSWORD}
NEW_PASSWORD = {"password": PASSWORD, "again": PASSWORD}


def invite(session, person, actor=None):
    link = services.invite(session, actor=actor, person_id=person.id, email=person.email)
    return urlsplit(link).path


def find_provider_action(client, link, provider_id="eid"):
    actions = (form.get("action") for form in client.get(link).tree.iter("form"))
    return next(action for action in actions if f"/tjanst/{provider_id}" in action)


def list_bindings(session):
    rows = session.scalars(select(OutsideIdentity).filter_by(ended_at=None))
    return [(row.user_id, row.subject, row.accepted_at is not None) for row in rows]


def is_logged_in(client):
    return client.get("/mitt-konto").status_code == 200


@pytest.mark.both_databases
def test_an_invitation_binds_once_and_needs_no_password(provider, new_client, db_session, bo, outbox):
    link, browser, late = invite(db_session, bo), new_client(), new_client()
    button = find_provider_action(browser, f"{link}?next=/mitt-konto")
    assert provider.visit(browser, button, error="access_denied").request.path == link
    provider.set_scene(sub="second", name="Bo Berg")
    second_answer = provider.authenticate(late.post(button))

    assert provider.visit(browser, button, **BO).request.path == "/mitt-konto"

    complete_callback(late, second_answer)
    assert not is_logged_in(late)
    assert list_bindings(db_session) == [(bo.user.id, "bo", True)]
    assert (bo.user.password_hash, late.get(link).status_code) == (None, 410)
    assert queries.get_person(db_session, bo.id).login is LoginState.ACTIVE
    assert bo.id in list_person_ids_with_login(db_session)
    assert outbox()[-1].heading == "Kopplingen till BankID är klar"
    with pytest.raises(DomainError, match="login_used"):
        services.remove_person(db_session, actor=None, person_id=bo.id)


def test_an_invitation_offers_providers_first_unless_there_is_a_password(
    provider, client, new_client, db_session, office, bo, outbox
):
    names = "med BankID eller med Freja eller med Konto hos Älvby kommun"
    office_page = f"/forbundet/personer/{bo.id}/bjud-in"
    link, browser = invite(db_session, bo), new_client()
    page = browser.get(link)
    assert page.heading == "Välj hur du vill logga in"
    assert page.text.index("Använd BankID") < page.text.index('name="password"')
    assert names in outbox()[-1].body
    assert names in client.get(office_page).words

    browser.post(link, data=NEW_PASSWORD)

    assert "lösenordet som du valde" in browser.get(link).words
    assert new_client().get(invite(db_session, bo)).heading == "Välj ett lösenord"
    assert "och välj ett lösenord. Sedan loggar du in med din e-postadress." in outbox()[-1].body
    assert "väljer själv ett lösenord." in client.get(office_page).words


def test_no_text_assumes_a_password(provider, client, new_client, db_session, office, bo):
    link, browser = invite(db_session, bo), new_client()
    provider.visit(browser, find_provider_action(browser, link), sub="bo", name="Bosse Bergström")
    assert "du får e-post när du kan logga in" in browser.get(link).words
    assert "när kansliet har jämfört namnen" in client.get(f"/forbundet/personer/{bo.id}").words

    identities.approve_binding(db_session, actor=office, person_id=bo.id, binding_id=bo.user.bindings[0].id)
    provider.visit(browser, EID, sub="bo")
    invite(db_session, bo, office)

    assert "Logga in med BankID, eller be kansliet" in browser.get(link).words
    assert "Avsluta den och kontakta kansliet." in browser.get("/mitt-konto").words
    assert "; en ny inbjudan skickades " in authentication.build_assurance(db_session, bo.user, "eid")


def test_the_link_in_a_request_to_sign_binds_and_then_gives_no_password(provider, new_client, db_session, office, bo):
    def issue():
        text = entry_links.issue_link(db_session, actor=None, person_id=bo.id, target="/mitt-konto")
        return urlsplit(text.split()[0]).path

    link, reminder, browser = issue(), issue(), new_client()
    page = provider.visit(browser, find_provider_action(browser, link, "kommun"), claims={"oid": "b"})

    assert (page.request.path, issue()) == ("/mitt-konto", "/mitt-konto")
    assert new_client().post(reminder, data=NEW_PASSWORD).location == "/mitt-konto"
    second_factors.reset_second_factor(db_session, actor=office, person_id=bo.id)
    assert new_client().post(reminder, data=NEW_PASSWORD).status_code == 410
    assert bo.user.password_hash is None


def test_a_mailbox_alone_binds_nothing_to_a_login_with_a_second_factor(provider, client, db_session, asa, passkey):
    code = code_for(db_session, asa)
    button = find_provider_action(client, invite(db_session, asa.person))
    form = client.post(button).form()
    for fields in ({}, {"code": "000000"}):
        assert client.post(button, data=form | fields).status_code == 422
    assertion = passkey.get(client.post(button.replace("tjanst/eid", "fraga")).text)
    assert "Refresh" in client.post(button, data=form | {"assertion": assertion}).headers

    provider.visit(client, button, form | {"code": code})

    assert list_bindings(db_session) == [(asa.id, "asa", True)]


def test_binding_from_the_account_page_needs_password_and_second_factor(provider, client, sign_in, db_session, asa):
    sign_in(client, asa)
    form = client.get(BIND).form() | {"password": PASSWORD, "code": code_for(db_session, asa)}
    for fault in ({"password": "fel"}, {"code": ""}, {"password": "", "eid_reference": "1"}):
        assert client.post(BIND, data=form | fault).status_code == 422

    provider.visit(client, BIND, form, claims={"given_name": "Åsa", "family_name": "ÖBERG"}, name="")

    assert list_bindings(db_session) == [(asa.id, "asa", True)]
    assert asa.password_hash is not None
    assert authentication.build_assurance(db_session, asa, "eid") == "eid"


def test_a_binding_needs_the_login_that_began_it(provider, client, sign_in, db_session, asa):
    sign_in(client, asa)
    provider.set_scene()
    path = provider.authenticate(client.post(BIND, data=BIND_FORM))
    sign_in(client)

    assert "inte längre inloggad som" in complete_callback(client, path).words
    assert list_bindings(db_session) == []


def test_an_identity_belongs_to_one_login(provider, new_client, db_session, bo):
    asa = create_login(db_session, create_person(db_session))
    bind(db_session, asa)
    link, browser = invite(db_session, bo), new_client()

    page = provider.visit(browser, find_provider_action(browser, link), sub="asa", name="Bo Berg")

    assert "kopplad till ett annat konto" in page.words
    assert (page.status_code, page.request.path) == (200, link)
    assert list_bindings(db_session) == [(asa.id, "asa", True)]


def test_identity_with_a_different_name_needs_office_approval(provider, client, new_client, db_session, office, bo):
    browser, bosse = new_client(), {"sub": "bo", "name": "Bosse Bergström"}
    provider.visit(browser, find_provider_action(browser, invite(db_session, bo)), **bosse)
    assert "Kansliet jämför namnen" in provider.visit(browser, EID, **bosse).words
    assert not is_logged_in(browser)
    assert bo.id not in list_person_ids_with_login(db_session)
    review = f"/forbundet/personer/{bo.id}/kopplingar/{bo.user.bindings[0].id}"
    assert review in client.get(f"/forbundet/personer/{bo.id}").text
    with client.application.test_request_context():
        assert [task.href for task in list_comparison_tasks(db_session, office, None)] == [review]
    assert "Bosse Bergström" in client.get(review).words

    for _ in range(2):
        client.post(review, data={"do": "approve"})
    provider.visit(browser, EID, **bosse)

    assert is_logged_in(browser)
    assert authentication.build_assurance(db_session, bo.user, "eid") == (
        f"eid; en e-legitimation med annat namn godkändes 2017-02-15 av {office.name}"
    )
    client.post(review, data={"do": "unbind"})
    assert (is_logged_in(browser), list_bindings(db_session)) == (False, [])


def test_office_user_cannot_approve_their_own_binding(provider, client, sign_in, db_session, office):
    user = queries.get_user(db_session, office.user_id)
    user.password_hash = authentication.hasher.hash(PASSWORD)
    provider.visit(client, BIND, BIND_FORM, name="Någon Annan")
    review = f"/forbundet/personer/{user.person_id}/kopplingar/{user.bindings[0].id}"

    assert client.post(review, data={"do": "approve"}).status_code == 422
    assert list_bindings(db_session) == [(user.id, "asa", False)]
    client.post(review, data={"do": "unbind"})
    assert list_bindings(db_session) == []


def test_exclusive_eid_disables_the_password(app, provider, client, sign_in, db_session, asa):
    sign_in(client, asa)
    with configured(app, provider, eid="exclusive = true"):
        provider.visit(client, BIND, BIND_FORM)

        assert client.post(invite(db_session, asa.person), data=NEW_PASSWORD).status_code == 422
        assert client.post("/mitt-konto/valj-losenord", data=NEW_PASSWORD).status_code == 422
    assert asa.password_hash is None


def test_a_login_without_a_password_is_sent_no_link_to_one(provider, db_session, asa, outbox):
    bind(db_session, asa)
    asa.password_hash = None

    services.request_password_reset(db_session, email=asa.email)

    assert db_session.scalars(select(Invitation)).all() == []
    assert "du loggar in med BankID" in outbox()[-1].body


def test_last_login_method_cannot_be_unbound(provider, client, db_session, asa, outbox):
    first, last = bind(db_session, asa, "a", "kommun"), bind(db_session, asa)
    asa.password_hash = None
    provider.visit(client, EID)

    responses = [client.post(f"/mitt-konto/kopplingar/{row.id}/ta-bort") for row in (first, last)]

    assert [response.status_code for response in responses] == [303, 422]
    assert list_bindings(db_session) == [(asa.id, "asa", True)]
    assert db_session.scalars(select(LoginSession.revoked_at)).all() == [None]
    assert outbox()[-1].heading == "Kopplingen till Konto hos Älvby kommun är borttagen"


@pytest.mark.parametrize("act", [services.close_user, second_factors.reset_second_factor])
def test_closing_or_resetting_ends_the_bindings(provider, new_client, db_session, office, act):
    asa = create_login(db_session, create_person(db_session, email="asa@alvby.example"))
    bind(db_session, asa)
    act(db_session, actor=office, person_id=asa.person_id)
    invite(db_session, asa.person)

    assert "e-legitimation är inte kopplad" in provider.visit(new_client(), EID).words
    assert bind(db_session, asa).accepted_at is not None


def test_staff_without_a_password_bind_an_eid_from_a_fresh_login(provider, client, db_session, asa, clock):
    bind(db_session, asa, "a", "kommun")
    asa.password_hash = None
    provider.visit(client, "/logga-in/extern/kommun", claims={"oid": "a"})
    form = client.get(BIND).form()

    for _ in range(2):
        provider.visit(client, BIND, form)
    clock.move(minutes=31)

    assert client.post(BIND, data=form).status_code == 422
    assert list_bindings(db_session) == [(asa.id, "a", True), (asa.id, "asa", True)]


def test_setting_a_first_password_cannot_overwrite_an_existing_one(provider, client, sign_in, db_session, asa):
    sign_in(client, asa)
    assert client.post("/mitt-konto/valj-losenord", data=NEW_PASSWORD).location == "/mitt-konto"
    with pytest.raises(DomainError, match="has_password"):
        identities.add_password(db_session, login=SimpleNamespace(user_id=asa.id), password="")
