"""Completing existing requests to external signing services, by form or by the worker.

No new requests are made this way: no Swedish service accepts them (ADR 36).

Nothing is locked while the service answers. If a worker is killed, the next one repeats the step
when the lease has run out: the service knows the reference already, and recorded signatures are not
added twice.
"""

from __future__ import annotations

import logging
from collections.abc import Mapping
from typing import TYPE_CHECKING, Any

from sqlalchemy import and_
from sqlalchemy.orm import Session

from app.documents.files import queries as files
from app.documents.files import services as file_services
from app.documents.sealing import queries as sealing_queries
from app.documents.sealing import services as sealing
from app.kernel.core import clock, errors
from app.kernel.core.errors import DomainError
from app.kernel.core.state_machine import JobState
from app.kernel.database import db
from app.kernel.jobs.job_queue import Lease, LeaseLost, LeaseQueue
from app.meetings.minutes import queries as minutes
from app.meetings.minutes.domain.terms import AttestationMethod
from app.meetings.minutes.services import get_signable_version
from app.meetings.signing import domain, queries
from app.meetings.signing.domain import Order, RemoteSettings, ServiceRedirect, SigningState, ToSign, VerifiedSignatures
from app.meetings.signing.models import SigningRequest
from app.meetings.signing.services import finish_request, record_signatures
from app.meetings.signing.services.methods import (
    RemoteSigningClient,
    ServiceDown,
    UploadSigningClient,
    get_signing_config,
)

if TYPE_CHECKING:
    from app.documents.files.models import FileVersion
    from app.meetings.minutes.models import MinutesVersion


def build_remote_form(session: Session, request: SigningRequest, *, return_to: str) -> ServiceRedirect:
    """Return the form that the person's browser takes to the service.

    Raises:
        DomainError: ``signing.not_offered``, ``signing.not_open``.
    """
    if request.state not in domain.OPEN_STATES:
        raise DomainError("signing.not_open")
    version = minutes.get_version(session, request.minutes_version_id)
    return RemoteSigningClient(_get_remote_settings()).start(_build_order(version, request, return_to=return_to))


def handle_remote_response(session: Session, *, reference: str, response: Mapping[str, Any]) -> SigningRequest:
    """Handle a service's response: record the verified signature, or the failure (rule ATT).

    A response to a finished request changes nothing, so it may come twice.

    Raises:
        NotFound: when no request has the reference.
    """
    request = queries.lock_request_by_reference(session, reference)
    if request.state not in domain.OPEN_STATES:
        return request
    try:
        with session.begin_nested():
            _verify_and_record(session, request, response)
    except DomainError as error:
        session.refresh(request)
        finish_request(session, request, SigningState.FAILED, errors.format_error(error))
    return request


def _verify_and_record(session: Session, request: SigningRequest, response: Mapping[str, Any]) -> None:
    version = get_signable_version(session, request.minutes_version_id)
    order = _build_order(version, request)
    if not order.signers:
        raise DomainError("signing.not_open")
    verified = RemoteSigningClient(_get_remote_settings()).callback(order, response)
    record_signatures(
        session,
        actor=None,
        version_id=version.id,
        sha256=order.sha256,
        method=AttestationMethod.REMOTE,
        verified=verified,
        request=request,
    )


def _build_order(
    version: MinutesVersion, request: SigningRequest, *, return_to: str = "", sent: FileVersion | None = None
) -> Order:
    """Build the order for a service: the file, and the requested signers yet to sign.

    ``sent`` is the PDF for a service that is sent the document; otherwise it is the frozen file.
    """
    file = sent or version.file_version
    pending_signers = [signer for signer in version.waiting if signer.person_id in request.people]
    return Order(
        reference=request.reference,
        title=version.file_version.document.title,
        filename=file.filename,
        sha256=file.sha256,
        content=file_services.read_content(file),
        file_id=file.id,
        signers=tuple(ToSign(signer.person_id, signer.name, signer.person.email or "") for signer in pending_signers),
        return_to=return_to,
    )


def _get_remote_settings() -> RemoteSettings:
    remote = get_signing_config().offered.remote
    if remote is None:
        raise DomainError("signing.not_offered")
    return remote


log = logging.getLogger(__name__)


requests = LeaseQueue(
    SigningRequest,
    open=and_(SigningRequest.state.in_(domain.OPEN_STATES), SigningRequest.method == AttestationMethod.UPLOADED),
    due_at=SigningRequest.next_at,
    number=SigningRequest.claims,
)


def process_next_request() -> bool:
    """Run the next step of one signing request that is due; False when there was none."""
    if not requests.has_due():
        return False
    with db.new_transaction() as session:
        acquired = requests.acquire(session)
    if acquired is None:
        return False
    requests.run_ignoring_lost_lease(acquired[0], lambda: _process_and_record_errors(acquired[0]))
    return True


def _process_and_record_errors(lease: Lease) -> None:
    """Run a request's next step; on an error, store it for the page and retry or fail."""
    try:
        _process_request(lease)
    except LeaseLost:
        raise
    except ServiceDown as error:
        _retry_later(lease, errors.format_error(error))
    except DomainError as error:
        _fail(lease, errors.format_error(error))
    except Exception:
        log.exception("Underskriften %s hos tjänsten gick inte att hämta och hämtas igen.", lease.row_id)
        _retry_later(lease, "Något gick fel. Klubba försöker igen om en stund.")


def _process_request(lease: Lease) -> None:
    """Run a request's next step: await the PDF, send it, poll, or fetch the signatures."""
    service = _get_upload_service()
    with db.new_session(read_only=True) as session:
        state, order = _load_order(session, lease)
    if order is None:
        _wait_for_pdf(lease)
    elif state is SigningState.STARTED:
        links = service.start(order)
        with requests.locked(lease) as (session, request):
            request.state = SigningState.WAITING
            request.links = {str(person_id): link for person_id, link in links.items()}
            request.sent_id = order.file_id
            _schedule_next_poll(request, tries=0)
    elif service.status(order) is SigningState.DONE:
        _finish(lease, service.fetch(order))
    else:
        with requests.locked(lease) as (_, request):
            _schedule_next_poll(request, tries=0)


def _get_upload_service() -> UploadSigningClient:
    config = get_signing_config()
    if config.offered.upload is None:
        raise DomainError("signing.not_offered")
    return UploadSigningClient(config.offered.upload, config.token)


def _load_order(session: Session, lease: Lease) -> tuple[SigningState, Order | None]:
    """Return the request's state and its order; None for that while the PDF is being made."""
    request = queries.get_request(session, lease.row_id)
    pdf_file = _find_pdf_to_send(session, request)
    if pdf_file is None:
        return request.state, None
    version = minutes.get_version(session, request.minutes_version_id)
    return request.state, _build_order(version, request, sent=pdf_file)


def _find_pdf_to_send(session: Session, request: SigningRequest) -> FileVersion | None:
    if request.sent_id is not None:
        return files.get_file_version(session, request.sent_id)
    version = minutes.get_version(session, request.minutes_version_id)
    export = sealing_queries.find_export(session, version.file_version_id, sealed=False)
    return export.file_version if export else None


def _wait_for_pdf(lease: Lease) -> None:
    """Request the PDF to send and reschedule; fail the request if the export failed."""
    with requests.locked(lease) as (session, request):
        version = minutes.get_version(session, request.minutes_version_id)
        export = sealing.request_pdf(session, source=version.file_version, sealed=False, is_awaited=True)
        if export.state is JobState.FAILED:
            finish_request(session, request, SigningState.FAILED, export.failed_because)
        else:
            request.trouble = export.trouble or "Protokollet görs om till PDF innan det skickas."
            request.next_at = clock.now() + domain.retry_delay(0)


def _finish(lease: Lease, verified: VerifiedSignatures) -> None:
    """Record every signature and finish the request in the same commit."""
    with requests.locked(lease) as (session, request):
        version = get_signable_version(session, request.minutes_version_id)
        record_signatures(
            session,
            actor=None,
            version_id=version.id,
            sha256=version.sha256,
            method=AttestationMethod.UPLOADED,
            verified=verified,
            request=request,
        )


def _schedule_next_poll(request: SigningRequest, *, tries: int) -> None:
    """Set the failure count and the next poll's time, and clear the trouble message."""
    request.tries = tries
    request.trouble = ""
    request.next_at = clock.now() + domain.retry_delay(tries)


def _retry_later(lease: Lease, trouble: str) -> None:
    with requests.locked(lease) as (_, request):
        _schedule_next_poll(request, tries=request.tries + 1)
        request.trouble = trouble


def _fail(lease: Lease, reason: str) -> None:
    with requests.locked(lease) as (session, request):
        finish_request(session, request, SigningState.FAILED, reason)
