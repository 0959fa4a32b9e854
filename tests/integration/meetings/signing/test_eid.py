"""Signing minutes with an e-ID, and the evidence that it leaves."""

import base64
import json

import pytest
from sqlalchemy import select

from app.association.accounts.models import OutsideAttempt
from app.association.accounts.services import attempts, confirmations
from app.association.accounts.services.authentication import confirm_strongly
from app.documents.files.models import FileVersion
from app.kernel.core.errors import DomainError
from app.kernel.database import audit_chain
from app.kernel.database.storage import get_storage
from app.meetings.minutes.models import Attestation
from app.meetings.minutes.services.locking import minutes_lock
from app.meetings.signing.domain import describe_signature
from tests.factories import cycle
from tests.factories.people import PASSWORD, actor_for
from tests.support import tampering
from tests.support.oidc_provider import LOA3, bind, complete_callback, configured, post_and_follow, press_eid
from tests.support.second_factor import code_for

pytestmark = pytest.mark.oidc

PAGE = "/sammantraden/2016-11-18/justering"


@pytest.fixture
def version(db_session, world):
    return cycle.create_frozen_minutes(db_session, world)[1]


@pytest.fixture
def chair(version, provider, db_session, world, as_user):
    bind(db_session, world.chair)
    return as_user(world.chair)


def read_form(browser):
    return browser.get(PAGE).form(PAGE)


def list_signatures(session):
    return session.scalars(select(Attestation)).all()


def confirm_without_signing(provider, browser):
    """Come back from the provider, but stop before the kept form is posted on."""
    provider.set_scene()
    path = provider.authenticate(browser.post(PAGE, data=read_form(browser)))
    form = browser.get(path).form()
    assert browser.post(path, data=form).status_code == 307
    return form


@pytest.mark.both_databases
def test_the_chair_signs_and_the_evidence_holds_without_the_provider(provider, chair, db_session, version, clock):
    page = provider.visit(chair, PAGE, read_form(chair))

    (signature,) = list_signatures(db_session)
    assert "Du har justerat protokollet" in page.words
    assert describe_signature(signature).endswith("kl. 14.00, bekräftat med e-legitimation")
    request = provider.read_log()["signRequest"]
    assert base64.b64decode(request["tbs_data"]).hex() == signature.sha256 == version.sha256
    assert base64.b64decode(request["sign_message"]["message#sv"]).decode() == (
        "Jag justerar protokollet från den 18 november 2016, Styrelsen, §§ 1–8. "
        f"Kontrollsumman börjar med {version.sha256[:16]}."
    )
    own_data = chair.get("/personuppgifter/mina").words
    assert ("Jag justerar protokollet" in own_data, "BankID" in own_data) == (True, True)
    clock.move(days=4000)
    provider.set_scene(down="/eid")
    attempts.delete_old_attempts(db_session)
    attempt = db_session.scalars(select(OutsideAttempt)).one()
    assert (attempt.continuation, attempt.pending_evidence) == ("", "")
    report = audit_chain.verify(db_session)
    assert "1 bekräftelse med e-legitimation" in report.looked
    assert (report.findings, provider.read_log()["requests"]) == ((), [])


def test_tampered_evidence_is_detected(provider, chair, db_session):
    provider.visit(chair, PAGE, read_form(chair))
    attempt = db_session.scalars(select(OutsideAttempt)).one()
    sha256 = db_session.get_one(FileVersion, attempt.evidence_id).sha256
    evidence = json.loads(get_storage().get(sha256))

    def describe(document=attempt.bound_to, **changes):
        changed = get_storage().put(json.dumps(evidence | changes).encode())
        logged = {"document_sha256": document, "evidence_sha256": changed}
        return confirmations._describe_evidence_problem(logged)

    assert describe() == ""
    assert describe("0" * 64) == describe(salt="00") == "gäller ett annat dokument"
    assert describe(subject="bo") == "gäller en annan person"
    for changes in ({"id_token": evidence["id_token"][:-8] + "A" * 8}, {"client": "other"}):
        assert describe(**changes) == "har inget giltigt svar från tjänsten"
    tampering.change_a_byte(sha256)
    places = [finding.place for finding in audit_chain.verify(db_session).findings]
    assert f"outside_attempt {attempt.id}" in places


def test_broker_without_the_sign_extension_is_offered_beside_password_and_code(
    provider, version, db_session, world, as_user
):
    bind(db_session, world.chair, "asa", "plain")
    code_for(db_session, world.chair)
    browser = as_user(world.chair)
    page = browser.get(PAGE)
    assert {"password", "code"} <= page.form(PAGE).keys()
    provider.set_scene()

    fields = press_eid(page, PAGE) | {"password": PASSWORD}
    path = provider.authenticate(browser.post(PAGE, data=fields))

    assert browser.get(path).form().keys() == {"csrf_token", "sha256", "eid_reference"}
    complete_callback(browser, path)
    assert [row.assurance for row in list_signatures(db_session)] == ["eid"]
    assert provider.read_log()["signRequest"] is None


def test_evidence_with_a_brokers_own_claims_holds_after_the_settings_change(app, provider, chair, db_session):
    with configured(app, provider, eid='level_claim = "loa"\ntime_claim = "instant"'):
        token = {"acr": None, "auth_time": None, "loa": LOA3, "instant": "2017-02-15T11:00:00Z"}
        provider.visit(chair, PAGE, read_form(chair), token=token)

    (verification,) = confirmations.verify_evidence(db_session)
    assert (len(list_signatures(db_session)), verification.findings) == (1, ())


def test_a_faulty_answer_signs_nothing(provider, chair, db_session, world):
    bind(db_session, world.director, "director")
    bind(db_session, world.chair, "a", "kommun")
    form = read_form(chair)
    for words, token in (
        ("inte den som är kopplad till ditt konto", {"sub": "director"}),
        ("inte den som är kopplad till ditt konto", {"sub": "stranger"}),
        ("för låg tillitsnivå", {"acr": "loa1"}),
        ("legitimera dig på nytt", {"auth_time": 1}),
        ("gäller en annan begäran", {"nonce": None}),
    ):
        page = provider.visit(chair, PAGE, form, token=token)
        assert (page.status_code, words in page.words) == (422, True), token
    for choice in (form["eid_choice"].replace("eid:", "kommun:"), f"eid:{'0' * 64}"):
        assert chair.post(PAGE, data=form | {"eid_choice": choice}).status_code == 422
    assert list_signatures(db_session) == []


@pytest.mark.both_databases
def test_a_cancelled_signature_gives_its_reason_once_where_the_focus_is(provider, chair):
    page = provider.visit(chair, PAGE, read_form(chair), error="access_denied")

    (summary,) = (row for row in page.tree.iter("div") if "data-error-summary" in row.attrib)
    assert "Legitimeringen med BankID avbröts." in "".join(summary.itertext())
    assert (page.words.count("avbröts"), "Försök igen" in page.words) == (1, False)


def test_minutes_refrozen_during_confirmation_are_not_signed(provider, chair, db_session, world, version, clock):
    form = confirm_without_signing(provider, chair)
    office = {"actor": cycle.office(world), "meeting": version.meeting}
    minutes_lock.unlock_minutes(db_session, reason="Fel namn", **office)
    world.association.name = "Samordningsförbundet Älvdalen"
    second = minutes_lock.freeze_minutes(db_session, **office)
    assert second.sha256 != version.sha256

    for sha256 in (version.sha256, second.sha256):
        assert "har ändrats" in post_and_follow(chair, PAGE, form | {"sha256": sha256}).words
    assert list_signatures(db_session) == []


@pytest.mark.both_databases
def test_confirmation_is_personal_single_use_and_expires_in_ten_minutes(
    provider, chair, db_session, world, version, clock
):
    def refuse(user, reference, code):
        with pytest.raises(DomainError, match=code):
            confirm(user, reference)

    def confirm(user, reference):
        values = {"password": "", "eid_reference": reference, "bound_to": version.sha256}
        return confirm_strongly(db_session, actor=actor_for(user), **values)

    late = confirm_without_signing(provider, chair)["eid_reference"]
    clock.move(minutes=11)
    first, second = (confirm_without_signing(provider, chair)["eid_reference"] for _ in range(2))

    refuse(world.chair, late, "attempt_expired")
    refuse(world.director, first, "not_confirmed")
    assert confirm(world.chair, first) == "eid"
    refuse(world.chair, first, "attempt_used")
    world.chair.bindings[0].ended_at = clock.move(seconds=1)
    refuse(world.chair, second, "other_person")


def test_a_form_sent_before_the_answer_signs_nothing_and_a_late_failure_leaves_the_signature(
    provider, chair, db_session
):
    provider.set_scene()
    path = provider.authenticate(chair.post(PAGE, data=read_form(chair)))
    form = chair.get(path).form()

    assert "Du har inte bekräftat med e-legitimation." in chair.post(PAGE, data=form).words
    assert list_signatures(db_session) == []

    complete_callback(chair, path)
    attempt = attempts.find_attempt(db_session, form["eid_reference"])
    attempts.store_failure_reason(db_session, attempt, "Svaret är redan använt.")  # the loser of a double click
    assert (len(list_signatures(db_session)), attempt.continuation) == (1, "")


def test_an_outside_login_is_not_taken_for_a_fresh_password(provider, version, db_session, world, client):
    bind(db_session, world.chair, "a", "kommun")
    provider.visit(client, "/logga-in/extern/kommun", claims={"oid": "a"})
    assert "password" in client.get(PAGE).form(f"{PAGE}/forsta")

    bind(db_session, world.chair)
    provider.visit(client, "/logga-in/extern/eid")
    assert "inloggad med e-legitimation" in client.post(f"{PAGE}/forsta").words
