"""Logging in at a real OpenID provider, and every answer that is refused."""

import base64
import json
import socket
from dataclasses import replace
from datetime import date

import pytest
from sqlalchemy import func, select
from sqlalchemy.orm.exc import StaleDataError

from app.association.accounts.domain import external_identities
from app.association.accounts.models import LoginSession, OutsideAttempt, OutsideIdentity
from app.association.accounts.services import attempts, identities, providers
from app.association.organisation.models import Setting
from app.kernel.core import clock as kernel_clock
from app.kernel.core.actor import Role
from app.kernel.database import db
from app.kernel.health import conditions
from tests.factories.people import PASSWORD, create_login, create_person, create_seat
from tests.support.health import use_only_health_checks
from tests.support.oidc_provider import LOA3, TENANT, bind, complete_callback, post_and_follow
from tests.support.second_factor import code_for

pytestmark = pytest.mark.oidc

EID, PLAIN, ENTRA = (f"/logga-in/extern/{name}" for name in ("eid", "plain", "kommun"))
OID = "7d1f0c9e-5b2a-4c3d-9e8f-a1b2c3d4e5f6"
STAFF = {"sub": "another-for-each-registration", "claims": {"oid": OID}}
WITH_MFA = STAFF | {"token": {"amr": ["pwd", "mfa"]}}
DISCOVERY = "/.well-known/openid-configuration"
LOA2 = "http://id.elegnamnden.se/loa/1.0/loa2"
NOON = 1487156400  # The time of the test clock.


@pytest.fixture(autouse=True)
def _bindings(db_session, provider, asa):
    for provider_id, subject in (("eid", "asa"), ("plain", "asa"), ("kommun", OID)):
        bind(db_session, asa, subject, provider_id)


def list_logins(session):
    return [(row.user_id, row.opened_with) for row in session.scalars(select(LoginSession))]


def shows_error(page, code, provider="BankID"):
    return external_identities.SENTENCES[f"outside.{code}"].format(provider=provider) in page.words


@pytest.mark.parametrize("path", [EID, PLAIN])
def test_an_eid_counts_as_two_factors(provider, client, db_session, asa, path):
    code_for(db_session, asa)
    action = f"{path}?next=/mitt-konto"
    form = client.get("/logga-in?next=/mitt-konto").form(action)

    page = provider.visit(client, action, form)

    assert page.request.path == "/mitt-konto"
    assert list_logins(db_session) == [(asa.id, "eid")]


REFUSALS = [
    ("low_level", {"token": {"acr": LOA2}}),
    ("low_level", {"error": "unmet_authentication_requirements"}),
    ("no_level", {"token": {"acr": None}}),
    ("no_level", {"token": {"acr": [LOA3]}}),
    ("old_authentication", {"token": {"auth_time": NOON - 121}}),
    ("no_time", {"token": {"auth_time": None}}),
    ("wrong_nonce", {"token": {"nonce": None}}),
    ("wrong_nonce", {"token": {"nonce": "0" * 64}}),
    ("bad_token", {"token": {"aud": "another-association"}}),
    ("bad_token", {"token": {"aud": ["klubba", "other"], "azp": "other"}}),
    ("bad_token", {"token": {"iss": "https://other.example"}}),
    ("bad_token", {"token": {"exp": NOON - 121}}),
    ("bad_token", {"token": {"alg": "HS256"}}),
    ("bad_token", {"token": {"alg": "none"}}),
    ("bad_token", {"token": {"alg": "RS512"}}),
    ("bad_token", {"token": {"key": "next", "kid": "first"}}),
    ("personal_number", {"sub": "SE:191212121212"}),
    ("unknown_eid", {"sub": "namesake", "claims": {"email": "asa@alvbygden.example"}}),
    ("bad_token", {"answers": {"/token": {"id_token": "nothing"}}}),
    ("cancelled", {"error": "access_denied"}),
    ("refused", {"error": "server_error"}),
]


def test_a_faulty_answer_opens_no_login(provider, client, db_session, asa):
    for code, scene in REFUSALS:
        page = provider.visit(client, EID, **scene)
        assert shows_error(page, code), (scene, page.words)
        assert list_logins(db_session) == []

    provider.visit(client, EID, token={"auth_time": NOON - 120, "alg": "PS256"})

    assert list_logins(db_session) == [(asa.id, "eid")]
    assert db_session.scalar(select(func.count(OutsideIdentity.id))) == 3


@pytest.mark.both_databases
def test_state_and_code_work_once_and_in_one_browser(provider, client, new_client, db_session):
    provider.set_scene(sub="unknown")
    first = provider.authenticate(client.post(EID))
    stranger = new_client()
    stranger.post(EID)
    for browser in (stranger, new_client()):
        assert shows_error(browser.post(first), "unknown_attempt")
    assert shows_error(client.post(first.replace("/eid/", "/plain/")), "unknown_attempt")
    assert shows_error(complete_callback(client, first), "unknown_eid")
    assert shows_error(complete_callback(client, first), "attempt_used")

    provider.set_scene()
    second = provider.authenticate(client.post(EID))
    used_code = first.partition("code=")[2].partition("&")[0]
    assert shows_error(complete_callback(client, second.replace("code=", f"code={used_code}&x=")), "refused")
    assert list_logins(db_session) == []

    third = provider.authenticate(client.post(EID))
    complete_callback(client, third)
    assert client.post(third).location == "/oversikt"
    assert stranger.post(third).status_code == 410
    assert len(list_logins(db_session)) == 1


def test_repeated_callback_redirects_and_a_foreign_callback_shows_an_error(provider, client, new_client):
    provider.set_scene()
    own_callback, foreign_callback = (provider.authenticate(browser.post(EID)) for browser in (client, new_client()))
    complete_callback(client, own_callback)

    for path, is_explained in ((own_callback, False), (foreign_callback, True)):
        assert client.get(path).location == "/oversikt"
        page = client.get("/mitt-konto")
        assert shows_error(page, "unknown_attempt") is is_explained
        assert not shows_error(page, "attempt_used")


def test_a_login_begun_in_two_tabs_leads_each_to_its_page(provider, client, db_session):
    provider.set_scene()
    first, second = (provider.authenticate(client.post(f"{EID}?next={page}")) for page in ("/sok", "/mitt-konto"))
    complete_callback(client, first)

    assert client.get(second).location == "/mitt-konto"
    assert not shows_error(client.get("/mitt-konto"), "unknown_attempt")
    assert len(list_logins(db_session)) == 1


def test_nobody_is_sent_to_a_provider_that_has_stopped(provider, client, clock):
    provider.set_scene()
    assert "Refresh" in client.post(EID).headers
    provider.set_scene(down="/eid")
    clock.move(minutes=1)

    assert shows_error(client.post(EID), "unavailable")


def test_no_error_message_begins_with_a_provider_name():
    for sentence in external_identities.SENTENCES.values():
        assert ". {provider" not in f". {sentence}"


def test_an_attempt_expires_and_is_removed(provider, client, db_session, clock):
    provider.set_scene()
    path = provider.authenticate(client.post(EID))
    clock.move(minutes=10, seconds=1)

    assert shows_error(complete_callback(client, path), "attempt_expired")
    assert list_logins(db_session) == []
    clock.move(days=1)
    attempts.delete_old_attempts(db_session)
    assert db_session.scalars(select(OutsideAttempt)).all() == []


def test_new_keys_are_fetched_at_most_once_a_minute(provider, client, db_session, clock):
    provider.visit(client, EID, sub="unknown")
    rotated = {"rotated": True, "token": {"key": "next"}}

    assert shows_error(provider.visit(client, EID, **rotated), "bad_token")
    assert "/eid/jwks" not in provider.read_log()["requests"]
    clock.move(minutes=1)
    provider.visit(client, EID, **rotated)
    assert len(list_logins(db_session)) == 1


def test_a_request_that_is_run_again_redeems_its_code_once(provider, client, db_session, monkeypatch):
    log_in, races = identities.log_in, [StaleDataError()]

    def lose_a_race(*args, **kwargs):
        if races:
            raise races.pop()
        return log_in(*args, **kwargs)

    monkeypatch.setattr(identities, "log_in", lose_a_race)
    provider.visit(client, EID)

    assert provider.read_log()["requests"].count("/eid/token") == 1
    assert (races, len(list_logins(db_session))) == ([], 1)


@pytest.mark.both_databases
def test_no_transaction_is_open_while_the_provider_is_asked(provider, client, monkeypatch):
    eid, open_connections = providers.get_client("eid"), []
    call = eid._call

    def watch(*args):
        open_connections.append(db.engine().pool.checkedout())
        return call(*args)

    monkeypatch.setattr(eid, "_call", watch)
    provider.visit(client, EID)

    assert open_connections == [0, 0, 0]


def test_entra_is_known_by_tenant_and_oid_only(provider, client, db_session, asa):
    bo = create_login(db_session, create_person(db_session, "Bo Berg", email="bo@alvby.example"))
    other_tenant = f"{provider.origin}/{TENANT[:-1]}d/v2.0"
    for code, scene in (
        ("bad_token", STAFF | {"token": {"iss": other_tenant}}),
        ("no_subject", {"sub": OID}),
        ("unknown_account", {"claims": {"oid": "another", "email": asa.email}}),
    ):
        assert shows_error(provider.visit(client, ENTRA, **scene), code, "Konto hos Älvby kommun")
    assert list_logins(db_session) == []

    provider.visit(client, ENTRA, name="Bo Berg", claims={"oid": OID, "email": bo.email})

    assert list_logins(db_session) == [(asa.id, "entra")]


def test_entra_without_mfa_counts_as_a_password(provider, new_client, db_session, asa):
    code, browser = code_for(db_session, asa), new_client()
    for scene in (STAFF, STAFF | {"token": {"amr": ["pwd"]}}):
        assert provider.visit(browser, ENTRA, **scene).request.path == "/logga-in/andra-steget"
    assert list_logins(db_session) == []

    browser.post("/logga-in/andra-steget", data={"code": code})
    provider.visit(new_client(), ENTRA, **WITH_MFA)

    assert list_logins(db_session) == [(asa.id, "entra")] * 2


def test_staff_without_a_password_can_add_the_factor_that_the_office_needs(provider, client, db_session, asa, clock):
    create_seat(db_session, asa.person, Role.DIRECTOR)
    db_session.add(Setting(name="login_second_factor", value="office", changed_at=kernel_clock.now()))
    asa.password_hash = None
    new_password = {"password": PASSWORD, "again": PASSWORD}
    assert provider.visit(client, ENTRA, **STAFF).request.path == "/mitt-konto/tvasteg"
    begin = "/mitt-konto/tvasteg/kodapp/ny"
    assert shows_error(client.post(begin, data={"password": "x"}), "no_password")
    clock.move(minutes=31)
    assert shows_error(client.post("/mitt-konto/valj-losenord", data=new_password), "stale_login")

    provider.visit(client, ENTRA, **STAFF)
    client.post("/mitt-konto/valj-losenord", data=new_password)

    assert client.post(begin, data=new_password).status_code == 303


def test_eid_session_cannot_add_other_login_methods(provider, client, db_session, asa):
    provider.visit(client, EID)
    before = asa.password_hash
    form = {"present": PASSWORD, "password": "ett helt annat ord", "again": "ett helt annat ord"}
    for path in ("", "/valj-losenord", "/kopplingar/ny", "/tvasteg/kodapp/ny", "/tvasteg/kodapp"):
        assert shows_error(client.post(f"/mitt-konto{path}", data=form), "opened_with_eid"), path
    for path in ("passnyckel/ny", "passnyckel/fraga", "reservkoder"):
        assert shows_error(client.post(f"/mitt-konto/tvasteg/{path}"), "opened_with_eid"), path
    assert asa.password_hash == before


def test_unsaved_text_survives_a_new_external_login(provider, client, sign_in, db_session, asa, clock):
    sign_in(client, asa)
    clock.move(hours=9)
    lapsed = client.post("/mitt-konto", data={"text": "Långt utkast", "password": "hemligt"})

    cancelled = provider.visit(client, EID, lapsed.form(EID), error="access_denied")
    page = provider.visit(client, EID, cancelled.form(EID))

    assert page.form("/mitt-konto").keys() == {"csrf_token", "text"}
    assert page.value("text") == "Långt utkast"

    clock.move(hours=9)
    code = code_for(db_session, asa)
    lapsed = client.post("/mitt-konto", data={"text": "Långt utkast"})
    step = provider.visit(client, ENTRA, lapsed.form(ENTRA), **STAFF)
    page = client.post("/logga-in-igen", data=step.form() | {"second-code": code})
    assert page.form("/mitt-konto")["text"] == "Långt utkast"


def test_a_provider_that_is_down_stops_only_its_own_button(
    provider, client, new_client, db_session, asa, clock, monkeypatch
):
    provider.set_scene(down="/eid")
    assert all(shows_error(client.post(EID), "unavailable") for _ in range(2))
    assert len(provider.read_log()["requests"]) == 1
    provider.visit(new_client(), ENTRA, down="/eid", **STAFF)
    new_client().post("/logga-in", data={"email": asa.email, "password": PASSWORD})
    assert list_logins(db_session) == [(asa.id, "entra"), (asa.id, None)]

    use_only_health_checks(monkeypatch, providers.check_providers)
    results = conditions.run_checks()
    assert [result.state for result in results] == ["varning", "rätt", "rätt"]
    assert "BankID går inte att använda" in results[0].sentence

    clock.move(minutes=1)
    provider.set_scene()
    path = provider.authenticate(client.post(EID))
    provider.set_scene(down="/eid")
    assert shows_error(post_and_follow(client, path, {}), "unavailable")


@pytest.mark.sqlite_only
def test_slow_provider_response_times_out(provider, client, monkeypatch, caplog):
    monkeypatch.setattr("app.association.accounts.services.oidc.TIME_LIMIT", 0.3)
    provider.set_scene(slow="/eid")

    assert shows_error(client.post(EID), "unavailable")
    assert "svarar inte i tid" in caplog.text


def test_health_check_warns_of_an_issuer_mismatch_and_an_expiring_key(provider):
    eid, plain = providers.get_client("eid"), providers.get_client("plain")
    eid.provider = replace(eid.provider, issuer=f"{eid.provider.issuer}/", expires=date(2017, 3, 17))
    plain.provider = replace(plain.provider, expires=date(2017, 3, 18))
    provider.set_scene()

    warnings = [row.sentence for row in providers.check_providers() if row.state == "varning"]

    assert "Tjänsten anger issuer" in warnings[0]
    assert warnings[1:] == ["Nyckeln för BankID går ut 2017-03-17."]


@pytest.mark.sqlite_only
def test_the_check_names_why_a_provider_cannot_be_used(provider):
    eid = providers.get_client("eid")

    def check(issuer=eid.provider.issuer, **scene):
        provider.set_scene(**scene)
        eid.provider = replace(eid.provider, issuer=issuer)
        return next(providers.check_providers()).sentence

    assert "token_endpoint är ingen adress" in check(answers={DISCOVERY: {"token_endpoint": ""}})
    assert "inga nycklar" in check(answers={"/jwks": {"keys": []}})
    assert "certifikat" in check(provider.origin.replace("http:", "https:"))
    with socket.socket() as silent:
        silent.bind(("127.0.0.1", 0))
        assert "går inte att nå" in check(f"http://127.0.0.1:{silent.getsockname()[1]}")


@pytest.mark.sqlite_only
def test_a_broker_is_asked_for_the_signature_that_it_offers(provider):
    eid, swedish = providers.get_client("eid"), "https://id.oidc.se/"

    def ask(*scopes):
        provider.set_scene(answers={DISCOVERY: {"scopes_supported": scopes}})
        eid.discover()
        values = {"bound_to": "ab" * 32, "statement": "Ja", "subjects": ["asa"]}
        address = eid.build_authorization_url(state="s", nonce="n", verifier="v", **values)
        return json.loads(base64.urlsafe_b64decode(address.rsplit(".", 2)[1] + "=="))

    plain, approval = ask(), ask(f"{swedish}scope/signApproval")

    assert (plain["scope"], plain["prompt"]) == ("openid profile", "login")
    assert plain["claims"]["id_token"]["sub"] == {"value": "asa"}
    assert approval["prompt"] == "login consent"
    assert approval[f"{swedish}param/signRequest"].keys() == {"sign_message"}
