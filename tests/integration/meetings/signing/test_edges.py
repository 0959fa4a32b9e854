"""Rare cases with external signing services."""

from __future__ import annotations

import hashlib
from dataclasses import replace

import pytest
from cryptography.hazmat.primitives.asymmetric.ed25519 import Ed25519PrivateKey
from cryptography.hazmat.primitives.serialization import Encoding, NoEncryption, PrivateFormat
from sqlalchemy import func, select

from app.kernel.core import clock as kernel_clock
from app.meetings.minutes import services as minutes_services
from app.meetings.minutes.domain.terms import AttestationMethod
from app.meetings.minutes.models import Attestation
from app.meetings.signing.domain import Order, SigningState, ToSign, Unreadable
from app.meetings.signing.services import cms, outside
from app.meetings.signing.services.methods import ServiceDown, UploadSigningClient, get_signing_config
from tests.factories import asked, cycle
from tests.integration.meetings.signing.test_upload import NAMES, request_signatures, run_worker
from tests.support.signing_services import create_detached_signature, small_pdf, write_pem


def build_order():
    return Order("r", "Protokoll", "p.pdf", "0" * 64, b"", (ToSign(1, "Bo Almqvist"),))


def test_two_people_sign_at_the_service_at_the_same_time_and_neither_closes_the_others_request(
    db_session, world, remote
):
    meeting, version = cycle.create_frozen_minutes(db_session, world)
    first = asked.create_digest_request(db_session, version, world.chair)
    second = asked.create_digest_request(db_session, version, world.director)

    cycle.sign(db_session, meeting, version, world.chair)

    assert first.id != second.id
    assert (first.state, second.state) == (SigningState.CANCELLED, SigningState.WAITING)


def test_an_answer_about_somebody_who_has_signed_otherwise_signs_nothing_more(db_session, world, remote):
    _, version = cycle.create_frozen_minutes(db_session, world)
    signing_request = asked.create_digest_request(db_session, version, world.chair)
    form = outside.build_remote_form(db_session, signing_request, return_to="https://klubba.example/x").form
    proof = minutes_services.Proof(AttestationMethod.IN_TOOL, kernel_clock.today(), "password_totp")
    minutes_services.sign_version(
        db_session,
        actor=None,
        version_id=version.id,
        person_id=world.chair.person_id,
        sha256=version.sha256,
        proof=proof,
    )

    answer = remote.answer(form, kernel_clock.now())
    late = outside.handle_remote_response(db_session, reference=signing_request.reference, response=answer)

    assert late.state is SigningState.FAILED
    assert db_session.scalar(select(func.count(Attestation.id))) == 1


def test_unexpected_error_is_recorded_and_retried(db_session, world, upload, printed, clock, offering, tmp_path):
    _, version = cycle.create_frozen_minutes(db_session, world)
    signing_request = request_signatures(db_session, version)
    printed(version)
    run_worker(db_session, clock, signing_request)
    upload.sign(signing_request.reference, *NAMES)
    trust_pem = (tmp_path / "trust.pem").read_bytes()
    (tmp_path / "trust.pem").unlink()

    run_worker(db_session, clock, signing_request)
    trouble = signing_request.trouble
    (tmp_path / "trust.pem").write_bytes(trust_pem)
    run_worker(db_session, clock, signing_request, minutes_later=10)

    assert trouble == "Något gick fel. Klubba försöker igen om en stund."
    assert signing_request.state is SigningState.DONE


def test_signing_link_that_is_not_a_web_url_is_refused(db_session, world, upload, printed, clock):
    _, version = cycle.create_frozen_minutes(db_session, world)
    signing_request = request_signatures(db_session, version)
    printed(version)
    people = [str(user.person_id) for user in cycle.signers(world)]
    upload.always_links(people, "javascript:alert(1)")

    run_worker(db_session, clock, signing_request)

    assert signing_request.state is SigningState.FAILED
    assert "går inte att läsa" in signing_request.failed_because


def test_a_signed_file_that_is_damaged_after_its_beginning_is_refused(db_session, world, upload, printed, clock):
    _, version = cycle.create_frozen_minutes(db_session, world)
    signing_request = request_signatures(db_session, version)
    printed(version)
    run_worker(db_session, clock, signing_request)
    remote_document = upload.documents[signing_request.reference]
    remote_document["signed"], remote_document["status"] = (small_pdf() + b"\nstartxref\n99999999\n%%EOF\n", "signed")

    run_worker(db_session, clock, signing_request)

    assert signing_request.state is SigningState.FAILED
    assert "går inte att läsa" in signing_request.failed_because


def test_upload_service_is_called_over_tls(db_session, upload):
    upload_settings = get_signing_config().offered.upload
    upload_client = UploadSigningClient(
        replace(upload_settings, address=upload_settings.address.replace("http:", "https:")), "t"
    )

    with pytest.raises(ServiceDown):
        upload_client.fetch(build_order())


def test_invalid_signature_pdf_and_key_are_rejected(tmp_path, people_authority):
    (tmp_path / "trust.pem").write_bytes(people_authority.pem())
    key = Ed25519PrivateKey.generate()
    pem = key.private_bytes(Encoding.PEM, PrivateFormat.PKCS8, NoEncryption())
    (tmp_path / "key.pem").write_bytes(pem)

    assert cms.signed_digest(b"inget") == ""
    with pytest.raises(Unreadable):
        cms.check_pdf(b"inget", trust=tmp_path / "trust.pem", moment=kernel_clock.now())
    with pytest.raises(TypeError):
        cms.sign_detached(b"x", key=tmp_path / "key.pem", certificate=tmp_path / "trust.pem")


def test_private_keys_in_the_trust_file_are_ignored(tmp_path, world, people_authority):

    key, _ = write_pem(tmp_path, "Någon", people_authority)
    (tmp_path / "trust.pem").write_bytes(key.read_bytes() + people_authority.pem())

    signature = create_detached_signature(people_authority.signer("Bo Almqvist"), hashlib.sha256(b"x").digest())
    verification = cms.check_detached(b"x", signature, trust=tmp_path / "trust.pem", moment=kernel_clock.now())

    assert (verification.trusted, verification.whole, verification.name) == (True, True, "Bo Almqvist")
