"""A service that signs the digest: the request, and every refused response (ATT)."""

from __future__ import annotations

import json
from base64 import b64decode
from datetime import UTC, datetime, timedelta

import pytest
from sqlalchemy import func, select

from app.documents.files import queries as files
from app.documents.files import services as file_services
from app.kernel.core import clock as kernel_clock
from app.kernel.core.errors import DomainError, NotFound
from app.meetings.minutes import queries as minutes
from app.meetings.minutes import services as minutes_services
from app.meetings.minutes.domain.terms import AttestationMethod
from app.meetings.minutes.models import Attestation
from app.meetings.signing.domain import SigningState
from app.meetings.signing.models import SigningRequest
from app.meetings.signing.services import cms, outside
from tests.factories import asked as begun
from tests.factories import cycle
from tests.support.signing_services import Authority

RETURN_URL = "https://klubba.example/sammantraden/underskrift/svar/x"
DAY = "/sammantraden/2016-11-18"


@pytest.fixture
def pending(db_session, world, remote):
    """The meeting, version, chair's signing request and the form sent to the service."""
    meeting, version = cycle.create_frozen_minutes(db_session, world)
    signing_request = begun.create_digest_request(db_session, version, world.chair)
    form = outside.build_remote_form(db_session, signing_request, return_to=RETURN_URL).form
    return meeting, version, signing_request, dict(form)


def count_attestations(session):
    return session.scalar(select(func.count(Attestation.id)))


def test_the_service_is_sent_the_digest_and_the_name_signed_by_us_and_never_the_document(pending, tmp_path):
    _, version, signing_request, form = pending

    content = b64decode(form["request"])
    payload = json.loads(content)
    seal = cms.check_detached(
        content, b64decode(form["signature"]), trust=tmp_path / "own.pem", moment=kernel_clock.now()
    )

    assert payload["request"] == signing_request.reference
    assert payload["digest"] == {"algorithm": "SHA-256", "value": version.sha256}
    assert payload["signer"] == {"name": "Bo Almqvist"}
    assert payload["attributes"] == ["name", "personIdentifier"]
    assert payload["returnAddress"] == RETURN_URL
    assert (seal.whole, seal.valid) == (True, True)
    assert len(content) < 1000


def test_rule_att_a_signature_over_the_digest_is_kept_with_its_file(db_session, remote, pending):
    meeting, version, signing_request, form = pending

    answer = remote.answer(form, kernel_clock.now())
    done = outside.handle_remote_response(db_session, reference=signing_request.reference, response=answer)
    again = outside.handle_remote_response(db_session, reference=signing_request.reference, response=answer)

    assert (done.state, again.state) == (SigningState.DONE, SigningState.DONE)
    [attestation] = minutes.find_current_version(db_session, meeting.id).attestations
    assert (attestation.method, attestation.sha256) == (AttestationMethod.REMOTE, version.sha256)
    assert (attestation.assurance, attestation.evidence_id) == ("certificate", signing_request.evidence_id)
    evidence = file_services.read_content(files.get_file_version(db_session, attestation.evidence_id))
    assert cms.signed_digest(evidence) == version.sha256


def test_several_given_names_in_the_certificate_are_the_same_person(db_session, remote, pending):
    _, _, signing_request, form = pending
    answer = remote.answer(form, kernel_clock.now(), name="Bo Erik Almqvist")

    assert outside.handle_remote_response(db_session, reference=signing_request.reference, response=answer).state is (
        SigningState.DONE
    )


def submit_refused_answer(session, pending_signing, answer):
    _, _, signing_request, _ = pending_signing
    answered = outside.handle_remote_response(session, reference=signing_request.reference, response=answer)
    assert answered.state is SigningState.FAILED
    assert count_attestations(session) == 0
    return answered.failed_because


def test_rule_att_another_persons_signature_is_refused(db_session, remote, pending):
    answer = remote.answer(pending[3], kernel_clock.now(), name="Eva Ask")
    assert submit_refused_answer(db_session, pending, answer) == (
        "Underskriften är gjord av Eva Ask, men ska vara gjord av Bo Almqvist."
    )


def test_rule_att_a_signature_over_other_bytes_is_refused(db_session, remote, pending):
    answer = remote.answer(pending[3], kernel_clock.now(), sign_digest="ab" * 32)
    assert "gäller en annan fil än protokollet" in submit_refused_answer(db_session, pending, answer)


def test_an_answer_about_another_digest_is_refused(db_session, remote, pending):
    other = {"algorithm": "SHA-256", "value": "ab" * 32}
    answer = remote.answer(pending[3], kernel_clock.now(), digest=other)
    assert "gäller en annan fil än protokollet" in submit_refused_answer(db_session, pending, answer)


def test_an_answer_to_another_request_is_refused(db_session, remote, pending):
    answer = remote.answer(pending[3], kernel_clock.now(), request="en annan")
    assert "gäller en annan begäran" in submit_refused_answer(db_session, pending, answer)


def test_an_issuer_that_nobody_trusts_is_refused(db_session, remote, pending):
    stranger = Authority("En annan utfärdare").signer("Bo Almqvist")
    answer = remote.answer(pending[3], kernel_clock.now(), signer=stranger)
    assert "inte litar på" in submit_refused_answer(db_session, pending, answer)


def test_a_certificate_that_has_run_out_is_refused(db_session, remote, pending):
    old = remote.people.signer("Bo Almqvist", until=datetime(2016, 1, 1, tzinfo=UTC))
    answer = remote.answer(pending[3], kernel_clock.now(), signer=old)
    assert "gällde inte när underskriften gjordes" in submit_refused_answer(db_session, pending, answer)


def test_an_answer_that_somebody_else_has_made_is_refused(db_session, remote, pending):
    other = Authority("En annan").signer("Underskriftstjänsten AB")
    answer = remote.answer(pending[3], kernel_clock.now(), seal=other)
    assert "inte undertecknat av Provtjänsten" in submit_refused_answer(db_session, pending, answer)


def test_an_answer_that_was_changed_on_the_way_is_refused(db_session, remote, pending):
    first = remote.answer(pending[3], kernel_clock.now())
    second = remote.answer(pending[3], kernel_clock.now(), message="ändrat")
    answer = {**first, "response": second["response"]}
    assert "inte undertecknat av Provtjänsten" in submit_refused_answer(db_session, pending, answer)


@pytest.mark.parametrize("minutes", [-11, 11])
def test_an_old_answer_is_refused(db_session, remote, pending, minutes):
    answer = remote.answer(pending[3], kernel_clock.now() + timedelta(minutes=minutes))
    assert "för gammalt" in submit_refused_answer(db_session, pending, answer)


def test_cancellation_at_the_service_is_reported_with_its_reason(db_session, remote, pending):
    answer = remote.answer(pending[3], kernel_clock.now(), status="cancelled", message="Avbrutet.")
    assert "avbröts hos Provtjänsten: Avbrutet." in submit_refused_answer(db_session, pending, answer)


@pytest.mark.parametrize("field", ["response", "signature"])
@pytest.mark.parametrize("text", ["", "å", "AAAA"])
def test_malformed_answer_is_refused(db_session, remote, pending, field, text):
    answer = {**remote.answer(pending[3], kernel_clock.now()), field: text}
    assert "går inte att läsa" in submit_refused_answer(db_session, pending, answer)


def test_malformed_signature_is_refused(db_session, remote, pending):
    answer = remote.answer(pending[3], kernel_clock.now(), signature="AAAA")
    assert "går inte att läsa" in submit_refused_answer(db_session, pending, answer)


def test_answer_with_an_unknown_reference_is_not_found(db_session, world, remote):
    with pytest.raises(NotFound):
        outside.handle_remote_response(db_session, reference="påhittat", response={})


def test_rule_unl_unlocking_cancels_the_request_and_a_late_answer_signs_nothing(db_session, remote, pending):
    meeting, _, signing_request, form = pending
    minutes_services.unlock_minutes(db_session, actor=None, meeting=meeting, reason="Skrivfel")

    late = outside.handle_remote_response(
        db_session, reference=signing_request.reference, response=remote.answer(form, kernel_clock.now())
    )

    assert late.state is SigningState.CANCELLED
    assert count_attestations(db_session) == 0


def test_signing_by_another_method_cancels_the_request(db_session, world, pending):
    meeting, version, signing_request, _ = pending

    cycle.sign(db_session, meeting, version, world.chair)

    assert signing_request.state is SigningState.CANCELLED
    with pytest.raises(DomainError) as refused_form:
        outside.build_remote_form(db_session, signing_request, return_to=RETURN_URL)
    assert refused_form.value.code == "signing.not_open"


def test_request_is_refused_when_the_service_is_no_longer_configured(db_session, offering, pending):
    *_, signing_request, _ = pending
    offering("")
    with pytest.raises(DomainError) as off:
        outside.build_remote_form(db_session, signing_request, return_to=RETURN_URL)

    assert off.value.code == "signing.not_offered"


def test_a_signer_goes_to_the_service_and_comes_back_with_a_signature(db_session, world, as_user, remote, new_client):
    meeting, version = cycle.create_frozen_minutes(db_session, world)
    signing_request = begun.create_digest_request(db_session, version, world.chair)
    signer = as_user(world.chair)
    page = signer.get(f"{DAY}/justering")
    url = f"{DAY}/justering/underskriftstjanst/{signing_request.id}"
    assert url in [link.get("href") for link in page.tree.iter("a")]
    handoff_page = signer.get(url)
    inputs = {i.get("name"): i.get("value") for i in handoff_page.tree.iter("input")}
    form = {name: inputs[name] for name in ("request", "signature")}
    reference = json.loads(b64decode(form["request"]))["request"]
    answer = remote.answer(form, kernel_clock.now())

    callback = new_client().post(f"/sammantraden/underskrift/svar/{reference}", data=answer)

    assert "Protokollet lämnar inte Klubba." in page.words
    assert "form-action 'self' https://prov.example" in handoff_page.headers["Content-Security-Policy"]
    assert (callback.status_code, callback.location) == (303, f"{DAY}/justering")
    after = signer.get(f"{DAY}/justering")
    assert "Undertecknat hos en e-underskriftstjänst 2016-11-21" in after.words
    file = signer.get(f"{DAY}/justering/underskrift/{world.chair.person_id}")
    assert file.mimetype == "application/pkcs7-signature"
    assert len(minutes.find_current_version(db_session, meeting.id).attestations) == 1
    finished = db_session.scalar(select(SigningRequest))
    assert signer.get(url).location == f"{DAY}/justering"
    assert finished.state is SigningState.DONE
    nobody = as_user(world.director).get(url)
    assert nobody.status_code == 404


@pytest.mark.parametrize("slug", ["underskriftstjanst", "signeringstjanst"])
def test_legacy_signing_urls_redirect_to_the_signing_page(db_session, world, as_user, slug):
    cycle.create_frozen_minutes(db_session, world)
    signer = as_user(world.chair)

    response = signer.post(f"{DAY}/justering/{slug}")

    assert (response.status_code, response.location) == (303, f"{DAY}/justering")
    assert "inte aktiverat" in signer.get(response.location).words
