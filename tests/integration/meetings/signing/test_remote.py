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

BACK = "https://klubba.example/sammantraden/underskrift/svar/x"
DAY = "/sammantraden/2016-11-18"


@pytest.fixture
def asked(db_session, world, remote):
    """The meeting, version, chair's signing request and the form sent to the service."""
    meeting, version = cycle.frozen(db_session, world)
    made = begun.of_person(db_session, version, world.chair)
    form = outside.build_remote_form(db_session, made, return_to=BACK).form
    return meeting, version, made, dict(form)


def count(session):
    return session.scalar(select(func.count(Attestation.id)))


def test_the_service_is_sent_the_digest_and_the_name_signed_by_us_and_never_the_document(
    asked, tmp_path
):
    _, version, made, form = asked

    content = b64decode(form["request"])
    told = json.loads(content)
    seal = cms.check_detached(
        content, b64decode(form["signature"]), trust=tmp_path / "own.pem", moment=kernel_clock.now()
    )

    assert told["request"] == made.reference
    assert told["digest"] == {"algorithm": "SHA-256", "value": version.sha256}
    assert told["signer"] == {"name": "Bo Almqvist"}
    assert told["attributes"] == ["name", "personIdentifier"]
    assert told["returnAddress"] == BACK
    assert (seal.whole, seal.valid) == (True, True)
    assert len(content) < 1000


def test_rule_att_a_signature_over_the_digest_is_kept_with_its_file(db_session, remote, asked):
    meeting, version, made, form = asked

    answer = remote.answer(form, kernel_clock.now())
    done = outside.handle_remote_response(db_session, reference=made.reference, response=answer)
    again = outside.handle_remote_response(db_session, reference=made.reference, response=answer)

    assert (done.state, again.state) == (SigningState.DONE, SigningState.DONE)
    [given] = minutes.find_current_version(db_session, meeting.id).attestations
    assert (given.method, given.sha256) == (AttestationMethod.REMOTE, version.sha256)
    assert (given.assurance, given.evidence_id) == ("certificate", made.evidence_id)
    kept = file_services.read_content(files.get_file_version(db_session, given.evidence_id))
    assert cms.signed_digest(kept) == version.sha256


def test_several_given_names_in_the_certificate_are_the_same_person(db_session, remote, asked):
    _, _, made, form = asked
    answer = remote.answer(form, kernel_clock.now(), name="Bo Erik Almqvist")

    assert outside.handle_remote_response(
        db_session, reference=made.reference, response=answer
    ).state is (SigningState.DONE)


def refused(session, asked, answer):
    _, _, made, _ = asked
    found = outside.handle_remote_response(session, reference=made.reference, response=answer)
    assert found.state is SigningState.FAILED
    assert count(session) == 0
    return found.failed_because


def test_rule_att_another_persons_signature_is_refused(db_session, remote, asked):
    answer = remote.answer(asked[3], kernel_clock.now(), name="Eva Ask")
    assert refused(db_session, asked, answer) == (
        "Underskriften är gjord av Eva Ask, men ska vara gjord av Bo Almqvist."
    )


def test_rule_att_a_signature_over_other_bytes_is_refused(db_session, remote, asked):
    answer = remote.answer(asked[3], kernel_clock.now(), sign_digest="ab" * 32)
    assert "gäller en annan fil än protokollet" in refused(db_session, asked, answer)


def test_an_answer_about_another_digest_is_refused(db_session, remote, asked):
    other = {"algorithm": "SHA-256", "value": "ab" * 32}
    answer = remote.answer(asked[3], kernel_clock.now(), digest=other)
    assert "gäller en annan fil än protokollet" in refused(db_session, asked, answer)


def test_an_answer_to_another_request_is_refused(db_session, remote, asked):
    answer = remote.answer(asked[3], kernel_clock.now(), request="en annan")
    assert "gäller en annan begäran" in refused(db_session, asked, answer)


def test_an_issuer_that_nobody_trusts_is_refused(db_session, remote, asked):
    stranger = Authority("En annan utfärdare").signer("Bo Almqvist")
    answer = remote.answer(asked[3], kernel_clock.now(), signer=stranger)
    assert "inte litar på" in refused(db_session, asked, answer)


def test_a_certificate_that_has_run_out_is_refused(db_session, remote, asked):
    old = remote.people.signer("Bo Almqvist", until=datetime(2016, 1, 1, tzinfo=UTC))
    answer = remote.answer(asked[3], kernel_clock.now(), signer=old)
    assert "gällde inte när underskriften gjordes" in refused(db_session, asked, answer)


def test_an_answer_that_somebody_else_has_made_is_refused(db_session, remote, asked):
    other = Authority("En annan").signer("Underskriftstjänsten AB")
    answer = remote.answer(asked[3], kernel_clock.now(), seal=other)
    assert "inte undertecknat av Provtjänsten" in refused(db_session, asked, answer)


def test_an_answer_that_was_changed_on_the_way_is_refused(db_session, remote, asked):
    first = remote.answer(asked[3], kernel_clock.now())
    second = remote.answer(asked[3], kernel_clock.now(), message="ändrat")
    answer = {**first, "response": second["response"]}
    assert "inte undertecknat av Provtjänsten" in refused(db_session, asked, answer)


@pytest.mark.parametrize("minutes", [-11, 11])
def test_an_old_answer_is_refused(db_session, remote, asked, minutes):
    answer = remote.answer(asked[3], kernel_clock.now() + timedelta(minutes=minutes))
    assert "för gammalt" in refused(db_session, asked, answer)


def test_why_somebody_broke_off_there_is_told(db_session, remote, asked):
    answer = remote.answer(asked[3], kernel_clock.now(), status="cancelled", message="Avbrutet.")
    assert "avbröts hos Provtjänsten: Avbrutet." in refused(db_session, asked, answer)


@pytest.mark.parametrize("field", ["response", "signature"])
@pytest.mark.parametrize("text", ["", "å", "AAAA"])
def test_an_answer_that_is_no_answer_is_refused(db_session, remote, asked, field, text):
    answer = {**remote.answer(asked[3], kernel_clock.now()), field: text}
    assert "går inte att läsa" in refused(db_session, asked, answer)


def test_a_signature_that_is_no_signature_is_refused(db_session, remote, asked):
    answer = remote.answer(asked[3], kernel_clock.now(), signature="AAAA")
    assert "går inte att läsa" in refused(db_session, asked, answer)


def test_nobody_answers_what_was_never_asked(db_session, world, remote):
    with pytest.raises(NotFound):
        outside.handle_remote_response(db_session, reference="påhittat", response={})


def test_rule_unl_unlocking_cancels_what_was_asked_and_a_late_answer_signs_nothing(
    db_session, remote, asked
):
    meeting, _, made, form = asked
    minutes_services.unlock_minutes(db_session, actor=None, meeting=meeting, reason="Skrivfel")

    late = outside.handle_remote_response(
        db_session, reference=made.reference, response=remote.answer(form, kernel_clock.now())
    )

    assert late.state is SigningState.CANCELLED
    assert count(db_session) == 0


def test_signing_otherwise_closes_it(db_session, world, asked):
    meeting, version, made, _ = asked

    cycle.sign(db_session, meeting, version, world.chair)

    assert made.state is SigningState.CANCELLED
    with pytest.raises(DomainError) as refused_form:
        outside.build_remote_form(db_session, made, return_to=BACK)
    assert refused_form.value.code == "signing.not_open"


def test_it_does_not_go_on_when_the_service_is_no_longer_described(db_session, offering, asked):
    *_, made, _ = asked
    offering("")
    with pytest.raises(DomainError) as off:
        outside.build_remote_form(db_session, made, return_to=BACK)

    assert off.value.code == "signing.not_offered"


def test_a_signer_goes_to_the_service_and_comes_back_with_a_signature(
    db_session, world, as_user, remote, new_client
):
    meeting, version = cycle.frozen(db_session, world)
    made = begun.of_person(db_session, version, world.chair)
    signer = as_user(world.chair)
    page = signer.get(f"{DAY}/justering")
    address = f"{DAY}/justering/underskriftstjanst/{made.id}"
    assert address in [link.get("href") for link in page.tree.iter("a")]
    there = signer.get(address)
    inputs = {i.get("name"): i.get("value") for i in there.tree.iter("input")}
    form = {name: inputs[name] for name in ("request", "signature")}
    reference = json.loads(b64decode(form["request"]))["request"]
    answer = remote.answer(form, kernel_clock.now())

    back = new_client().post(f"/sammantraden/underskrift/svar/{reference}", data=answer)

    assert "Protokollet lämnar inte Klubba." in page.words
    assert "form-action 'self' https://prov.example" in there.headers["Content-Security-Policy"]
    assert (back.status_code, back.location) == (303, f"{DAY}/justering")
    after = signer.get(f"{DAY}/justering")
    assert "Undertecknat hos en e-underskriftstjänst 2016-11-21" in after.words
    file = signer.get(f"{DAY}/justering/underskrift/{world.chair.person_id}")
    assert file.mimetype == "application/pkcs7-signature"
    assert len(minutes.find_current_version(db_session, meeting.id).attestations) == 1
    finished = db_session.scalar(select(SigningRequest))
    assert signer.get(address).location == f"{DAY}/justering"
    assert finished.state is SigningState.DONE
    nobody = as_user(world.director).get(address)
    assert nobody.status_code == 404


@pytest.mark.parametrize("way", ["underskriftstjanst", "signeringstjanst"])
def test_a_page_from_before_an_upgrade_leads_to_the_ways_that_there_are(
    db_session, world, as_user, way
):
    cycle.frozen(db_session, world)
    signer = as_user(world.chair)

    done = signer.post(f"{DAY}/justering/{way}")

    assert (done.status_code, done.location) == (303, f"{DAY}/justering")
    assert "inte aktiverat" in signer.get(done.location).words
