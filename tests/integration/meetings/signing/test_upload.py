"""A signing service that receives the document: upload, poll, fetch, verify (rule ATT)."""

from __future__ import annotations

import socket
from base64 import b64decode

import pytest
from sqlalchemy import event, func, select
from sqlalchemy.orm import Session

from app.documents.files import queries as files
from app.documents.files import services as file_services
from app.documents.sealing import queries as sealing
from app.kernel.core import clock as kernel_clock
from app.kernel.core.errors import DomainError, NotFound
from app.kernel.core.state_machine import JobState
from app.kernel.database import db
from app.kernel.jobs.job_queue import LEASE_DURATION
from app.meetings.agenda.domain import MeetingState
from app.meetings.agenda.models import Meeting
from app.meetings.minutes import queries as minutes
from app.meetings.minutes import services as minutes_services
from app.meetings.minutes.domain.terms import AttestationMethod
from app.meetings.minutes.models import Attestation
from app.meetings.signing import services
from app.meetings.signing.domain import SigningState
from app.meetings.signing.models import SigningRequest
from app.meetings.signing.services import outside
from tests.factories import asked, cycle
from tests.support.signing_services import Authority, small_pdf

NAMES = ("Bo Almqvist", "Maj Lindell", "Kent Arvidsson")
DAY = "/sammantraden/2016-11-18"


@pytest.fixture
def sent(db_session, world, upload, printed):
    """Frozen minutes that have been uploaded to the service."""
    meeting, version = cycle.create_frozen_minutes(db_session, world)
    signing_request = request_signatures(db_session, version)
    printed(version)
    assert outside.process_next_request()
    db_session.expire_all()
    assert signing_request.state is SigningState.WAITING
    return meeting, version, signing_request


def request_signatures(session, version):
    return asked.create_document_request(session, version)


def run_worker(session, clock, request, *, minutes_later=2):
    """Advance the clock, run the worker's next step and return the request."""
    session.commit()
    clock.move(minutes=minutes_later)
    assert outside.process_next_request()
    session.expire_all()
    return request


def is_worker_idle(session):
    session.commit()
    return not outside.process_next_request()


def count_attestations(session):
    return session.scalar(select(func.count(Attestation.id)))


def test_nothing_is_sent_before_the_pdf_has_been_made(db_session, world, upload, printed, clock):
    _, version = cycle.create_frozen_minutes(db_session, world)
    signing_request = request_signatures(db_session, version)

    run_worker(db_session, clock, signing_request)

    assert upload.calls == []
    assert (signing_request.state, signing_request.trouble) == (
        SigningState.STARTED,
        "Protokollet görs om till PDF innan det skickas.",
    )
    assert is_worker_idle(db_session)
    printed(version)
    run_worker(db_session, clock, signing_request)
    assert signing_request.state is SigningState.WAITING


def test_failed_pdf_export_fails_the_request_with_the_reason(db_session, world, upload, clock):
    _, version = cycle.create_frozen_minutes(db_session, world)
    signing_request = request_signatures(db_session, version)
    export = sealing.find_export(db_session, version.file_version_id, sealed=False)
    export.state, export.failed_because = JobState.FAILED, "LibreOffice saknas."

    run_worker(db_session, clock, signing_request)

    assert (signing_request.state, signing_request.failed_because) == (SigningState.FAILED, "LibreOffice saknas.")


def test_the_service_is_sent_the_pdf_and_the_signers_and_gives_each_a_link(world, upload, sent):
    _, _, signing_request = sent

    remote_document = upload.documents[signing_request.reference]

    assert b64decode(remote_document["content"]) == small_pdf()
    assert [signer["name"] for signer in remote_document["signers"]] == list(NAMES)
    assert set(signing_request.links) == {str(user.person_id) for user in cycle.signers(world)}
    assert all(link.startswith(upload.address) for link in signing_request.links.values())


def test_rule_att_when_all_have_signed_there_the_minutes_are_attested(db_session, upload, sent, clock):
    meeting, version, signing_request = sent
    run_worker(db_session, clock, signing_request)
    assert (signing_request.state, count_attestations(db_session)) == (SigningState.WAITING, 0)
    upload.sign(signing_request.reference, *NAMES)

    run_worker(db_session, clock, signing_request)

    assert (signing_request.state, signing_request.failed_because) == (SigningState.DONE, "")
    attestations = minutes.get_version(db_session, version.id).attestations
    assert {attestation.method for attestation in attestations} == {AttestationMethod.UPLOADED}
    assert {attestation.evidence_id for attestation in attestations} == {signing_request.evidence_id}
    assert {attestation.sha256 for attestation in attestations} == {version.sha256}
    evidence = file_services.read_content(files.get_file_version(db_session, signing_request.evidence_id))
    assert evidence == upload.documents[signing_request.reference]["signed"]
    assert db_session.get_one(Meeting, meeting.id).state is MeetingState.ATTESTED
    assert is_worker_idle(db_session)


def run_to_failure(session, clock, signing_request):
    run_worker(session, clock, signing_request)
    assert (signing_request.state, count_attestations(session)) == (SigningState.FAILED, 0)
    return signing_request.failed_because


@pytest.mark.parametrize(
    ("names", "words"),
    [
        (NAMES[:2], "har 2 underskrifter men ska ha 3"),
        ((*NAMES, "Eva Ask"), "har 4 underskrifter men ska ha 3"),
        ((*NAMES[:2], "Eva Ask"), "Underskriften av Kent Arvidsson saknas"),
        ((NAMES[0], NAMES[0], NAMES[1]), "Underskriften av Bo Almqvist saknas"),
    ],
)
def test_rule_att_exactly_the_right_people_have_signed(db_session, upload, sent, clock, names, words):
    upload.sign(sent[2].reference, *names)
    assert words in run_to_failure(db_session, clock, sent[2])


def test_rule_att_another_document_than_the_one_sent_is_refused(db_session, upload, sent, clock):
    upload.sign(sent[2].reference, *NAMES, content=small_pdf("Något annat"))
    assert "inte det protokoll som skickades" in run_to_failure(db_session, clock, sent[2])


def test_corrupt_pdf_is_refused(db_session, upload, sent, clock):
    remote_document = upload.documents[sent[2].reference]
    remote_document["signed"], remote_document["status"] = small_pdf()[:-40] + b"x" * 40, "signed"
    assert "inte det protokoll som skickades" in run_to_failure(db_session, clock, sent[2])


def test_an_issuer_that_nobody_trusts_is_refused(db_session, upload, sent, clock):
    upload.people = Authority("En annan utfärdare")
    upload.sign(sent[2].reference, *NAMES)
    assert "inte litar på" in run_to_failure(db_session, clock, sent[2])


def test_a_file_that_was_changed_after_it_was_signed_is_refused(db_session, upload, sent, clock):
    upload.sign(sent[2].reference, *NAMES)
    remote_document = upload.documents[sent[2].reference]
    remote_document["signed"] = upload.changed_afterwards(remote_document["signed"])
    assert "ändrats efter det att den undertecknades" in run_to_failure(db_session, clock, sent[2])


def test_declining_at_the_service_fails_the_request_with_the_reason(db_session, upload, sent, clock):
    upload.documents[sent[2].reference] |= {"status": "refused", "message": "Fel i § 5."}
    assert "avbröts hos Signeringen: Fel i § 5." in run_to_failure(db_session, clock, sent[2])


def test_unavailable_service_is_retried_with_backoff(db_session, upload, sent, clock):
    _, _, signing_request = sent
    upload.down = True
    pauses = []
    for _ in range(4):
        run_worker(db_session, clock, signing_request, minutes_later=20)
        pauses.append((signing_request.next_at - kernel_clock.now()).seconds // 60)

    assert (pauses, signing_request.tries) == ([1, 2, 5, 15], 4)
    assert (signing_request.state, signing_request.trouble) == (
        SigningState.WAITING,
        "Signeringen svarar inte. Klubba försöker igen om en stund.",
    )
    upload.down = False
    upload.sign(signing_request.reference, *NAMES)
    run_worker(db_session, clock, signing_request, minutes_later=20)
    assert (signing_request.state, signing_request.trouble) == (SigningState.DONE, "")


@pytest.mark.parametrize(("status", "down"), [(401, False), (404, False), (429, True), (500, True)])
def test_permanent_http_errors_fail_and_temporary_ones_are_retried(db_session, upload, sent, clock, status, down):
    upload.status = status
    run_worker(db_session, clock, sent[2])

    assert (sent[2].state is SigningState.WAITING) is down
    assert down or f"svarskod {status}" in sent[2].failed_because


def test_refused_connection_counts_as_the_service_being_down(db_session, upload, offering, sent, clock):
    with socket.socket() as gone:
        gone.bind(("127.0.0.1", 0))  # and does not listen
        offering(f"""
[uploaded]
name = "Signeringen"
address = "http://127.0.0.1:{gone.getsockname()[1]}/api"
trust = "trust.pem"
""")
        run_worker(db_session, clock, sent[2])
    assert "svarar inte" in sent[2].trouble


@pytest.mark.parametrize(
    "answer",
    [b"inte json", b"[]", b'{"signers": [{"id": "1"}]}', b'{"signers": [{"id": "1", "link": "javascript:x"}]}'],
)
def test_unreadable_answer_fails_the_request(db_session, world, upload, printed, clock, answer):
    _, version = cycle.create_frozen_minutes(db_session, world)
    signing_request = request_signatures(db_session, version)
    printed(version)
    upload.always = answer

    run_worker(db_session, clock, signing_request)

    assert signing_request.state is SigningState.FAILED
    assert "går inte att läsa" in signing_request.failed_because


def test_a_worker_that_is_killed_halfway_leaves_it_to_the_next_one(db_session, world, upload, printed, clock):
    _, version = cycle.create_frozen_minutes(db_session, world)
    signing_request = request_signatures(db_session, version)
    printed(version)
    signing_request.claims += 1  # a worker took it and died after it had been sent
    signing_request.next_at = kernel_clock.now() + LEASE_DURATION
    db_session.commit()

    assert is_worker_idle(db_session)
    run_worker(db_session, clock, signing_request, minutes_later=6)

    assert signing_request.state is SigningState.WAITING
    assert list(upload.documents) == [signing_request.reference]


def test_a_worker_that_was_slow_changes_nothing_when_another_has_taken_over(db_session, upload, sent, clock):
    _, _, signing_request = sent
    upload.sign(signing_request.reference, *NAMES)
    upload.during = lambda: _claim_as_another_worker(db_session, signing_request)

    run_worker(db_session, clock, signing_request)

    assert (signing_request.state, count_attestations(db_session)) == (SigningState.WAITING, 0)


def _claim_as_another_worker(session, signing_request):
    session.execute(SigningRequest.__table__.update().values(claims=99))
    session.commit()


def test_open_request_blocks_other_methods_until_the_office_cancels_it(db_session, world, sent):
    meeting, version, signing_request = sent
    with pytest.raises(DomainError) as refused:
        cycle.sign(db_session, meeting, version, world.chair)
    office = cycle.office(world)

    services.cancel_request(db_session, actor=office, version_id=version.id, request_id=signing_request.id)
    with pytest.raises(DomainError) as again:
        services.cancel_request(db_session, actor=office, version_id=version.id, request_id=signing_request.id)
    with pytest.raises(NotFound):
        services.cancel_request(db_session, actor=office, version_id=version.id + 1, request_id=signing_request.id)
    cycle.sign(db_session, meeting, version, world.chair)

    assert (refused.value.code, again.value.code) == ("signing.sent_to_service", "signing.not_open")
    assert (signing_request.state, count_attestations(db_session)) == (SigningState.CANCELLED, 1)


def test_rule_unl_unlocking_cancels_the_request(db_session, upload, sent, clock):
    meeting, _, signing_request = sent
    minutes_services.unlock_minutes(db_session, actor=None, meeting=meeting, reason="Skrivfel")
    upload.sign(signing_request.reference, *NAMES)
    db_session.commit()
    clock.move(minutes=5)

    assert is_worker_idle(db_session)
    assert (signing_request.state, count_attestations(db_session)) == (SigningState.CANCELLED, 0)


def test_only_pending_signers_are_sent_to_the_service(db_session, world, upload, printed):
    meeting, version = cycle.create_frozen_minutes(db_session, world)
    cycle.sign(db_session, meeting, version, world.chair)

    signing_request = request_signatures(db_session, version)
    printed(version)
    outside.process_next_request()

    remote_signers = upload.documents[signing_request.reference]["signers"]
    assert [signer["name"] for signer in remote_signers] == list(NAMES[1:])


def test_open_request_fails_when_the_service_is_no_longer_configured(db_session, upload, offering, sent, clock):
    offering("")
    assert "inte aktiverat" in run_to_failure(db_session, clock, sent[2])


def test_signer_gets_the_link_and_the_office_can_cancel_the_request(db_session, world, as_user, upload, printed):
    _, version = cycle.create_frozen_minutes(db_session, world)
    office = as_user(world.administrator)
    request_signatures(db_session, version)
    early = as_user(world.chair).get(f"{DAY}/justering")
    printed(version)
    outside.process_next_request()
    signer = as_user(world.chair).get(f"{DAY}/justering")
    listed = office.get(f"{DAY}/justering")
    [cancel_url] = [f.get("action") for f in listed.tree.iter("form") if "ta-tillbaka" in f.get("action")]
    cancelled, again = office.post(cancel_url), office.post(cancel_url)

    assert cancelled.status_code == again.status_code == 303
    assert "Du får en länk när tjänsten har tagit emot det." in early.words
    assert "Underteckna hos Signeringen" in signer.words
    assert signer.status_code == 200
    assert not signer.tree.xpath("//form//input[@name='sha256']")  # both forms that sign in Klubba have this field
    assert "Väntar på underskrift" in listed.words
    assert "Återkallad" in office.get(f"{DAY}/justering").words


def test_a_request_that_another_worker_takes_first_is_left_to_it(db_session, world, upload, printed):
    _, version = cycle.create_frozen_minutes(db_session, world)
    signing_request = request_signatures(db_session, version)
    printed(version)
    db_session.commit()

    def take_request(*_):
        with db.new_transaction() as session:
            assert outside.requests.acquire(session)

    # The first transaction to end is the one in which the worker sees that a request is due.
    event.listen(Session, "after_transaction_end", take_request, once=True)
    try:
        assert not outside.process_next_request()
    finally:
        event.remove(Session, "after_transaction_end", take_request)

    db_session.expire_all()
    assert (signing_request.claims, upload.documents) == (1, {})
