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
from app.meetings.minutes.services import open_version
from app.meetings.signing import domain, queries
from app.meetings.signing.domain import Begun, Order, Proven, RemoteSettings, SigningState, ToSign
from app.meetings.signing.models import SigningRequest
from app.meetings.signing.services import end, record
from app.meetings.signing.services.ways import Remote, ServiceDown, Upload, configured

if TYPE_CHECKING:
    from app.documents.files.models import FileVersion
    from app.meetings.minutes.models import MinutesVersion


def remote_form(session: Session, request: SigningRequest, *, return_to: str) -> Begun:
    """Return the form that the person's browser takes to the service.

    Raises:
        DomainError: ``signing.not_offered``, ``signing.not_open``.
    """
    if request.state not in domain.OPEN:
        raise DomainError("signing.not_open")
    version = minutes.version(session, request.minutes_version_id)
    return Remote(_remote_settings()).start(_order_of(version, request, return_to=return_to))


def answer_remote(session: Session, *, reference: str, answer: Mapping[str, Any]) -> SigningRequest:
    """Handle a service's response: record the verified signature, or the failure (rule ATT).

    A response to a finished request changes nothing, so it may come twice.

    Raises:
        NotFound: when no request has the reference.
    """
    request = queries.request_by_reference(session, reference)
    if request.state not in domain.OPEN:
        return request
    try:
        with session.begin_nested():
            _accept(session, request, answer)
    except DomainError as error:
        session.refresh(request)
        end(session, request, SigningState.FAILED, errors.format_error(error))
    return request


def _accept(session: Session, request: SigningRequest, answer: Mapping[str, Any]) -> None:
    version = open_version(session, request.minutes_version_id)
    order = _order_of(version, request)
    if not order.signers:
        raise DomainError("signing.not_open")
    proven = Remote(_remote_settings()).callback(order, answer)
    record(
        session,
        actor=None,
        version_id=version.id,
        sha256=order.sha256,
        method=AttestationMethod.REMOTE,
        proven=proven,
        request=request,
    )


def _order_of(
    version: MinutesVersion,
    request: SigningRequest,
    *,
    return_to: str = "",
    sent: FileVersion | None = None,
) -> Order:
    """Build the order for a service: the file, and the requested signers yet to sign.

    ``sent`` is the PDF for a service that is sent the document; otherwise it is the frozen file.
    """
    file = sent or version.file_version
    wanted = [one for one in version.waiting if one.person_id in request.people]
    return Order(
        reference=request.reference,
        title=version.file_version.document.title,
        filename=file.filename,
        sha256=file.sha256,
        content=file_services.read_content(file),
        file_id=file.id,
        signers=tuple(ToSign(one.person_id, one.name, one.person.email or "") for one in wanted),
        return_to=return_to,
    )


def _remote_settings() -> RemoteSettings:
    found = configured().offered.remote
    if found is None:
        raise DomainError("signing.not_offered")
    return found


log = logging.getLogger(__name__)


requests = LeaseQueue(
    SigningRequest,
    open=and_(
        SigningRequest.state.in_(domain.OPEN), SigningRequest.method == AttestationMethod.UPLOADED
    ),
    due_at=SigningRequest.next_at,
    number=SigningRequest.claims,
)


def work_on_next() -> bool:
    """Run the next step of one signing request that is due; False when there was none."""
    with db.new_transaction() as session:
        taken = requests.acquire(session)
    if taken is None:
        return False
    requests.run_ignoring_lost_lease(taken[0], lambda: _work_and_keep_faults(taken[0]))
    return True


def _work_and_keep_faults(turn: Lease) -> None:
    """Run a request's next step; on an error, store it for the page and retry or fail."""
    try:
        _work(turn)
    except LeaseLost:
        raise
    except ServiceDown as error:
        _later(turn, errors.format_error(error))
    except DomainError as error:
        _fail(turn, errors.format_error(error))
    except Exception:
        log.exception(
            "Underskriften %s hos tjänsten gick inte att hämta och hämtas igen.", turn.row_id
        )
        _later(turn, "Något gick fel. Klubba försöker igen om en stund.")


def _work(turn: Lease) -> None:
    service = _service()
    with db.new_session(read_only=True) as session:
        state, order = _order(session, turn)
    if order is None:
        _wait_for_pdf(turn)
    elif state is SigningState.STARTED:
        links = service.start(order)
        with requests.locked(turn) as (session, request):
            request.state = SigningState.WAITING
            request.links = {str(person): link for person, link in links.items()}
            request.sent_id = order.file_id
            _next(request, tries=0)
    elif service.status(order) is SigningState.DONE:
        _finish(turn, service.fetch(order))
    else:
        with requests.locked(turn) as (_, request):
            _next(request, tries=0)


def _service() -> Upload:
    found = configured()
    if found.offered.upload is None:
        raise DomainError("signing.not_offered")
    return Upload(found.offered.upload, found.token)


def _order(session: Session, turn: Lease) -> tuple[SigningState, Order | None]:
    """Return the request's state and its order; None for that while the PDF is being made."""
    request = queries.request(session, turn.row_id)
    sent = _pdf(session, request)
    if sent is None:
        return request.state, None
    version = minutes.version(session, request.minutes_version_id)
    return request.state, _order_of(version, request, sent=sent)


def _pdf(session: Session, request: SigningRequest) -> FileVersion | None:
    if request.sent_id is not None:
        return files.get_file_version(session, request.sent_id)
    version = minutes.version(session, request.minutes_version_id)
    export = sealing_queries.find_export(session, version.file_version_id, sealed=False)
    return export.file_version if export else None


def _wait_for_pdf(turn: Lease) -> None:
    with requests.locked(turn) as (session, request):
        version = minutes.version(session, request.minutes_version_id)
        export = sealing.request_pdf(session, source=version.file_version, sealed=False)
        if export.state is JobState.FAILED:
            end(session, request, SigningState.FAILED, export.failed_because)
        else:
            request.trouble = export.trouble or "Protokollet görs om till PDF innan det skickas."
            request.next_at = clock.now() + domain.again_after(0)


def _finish(turn: Lease, proven: Proven) -> None:
    """Record every signature and finish the request in the same commit."""
    with requests.locked(turn) as (session, request):
        version = open_version(session, request.minutes_version_id)
        record(
            session,
            actor=None,
            version_id=version.id,
            sha256=version.sha256,
            method=AttestationMethod.UPLOADED,
            proven=proven,
            request=request,
        )


def _next(request: SigningRequest, *, tries: int) -> None:
    request.tries = tries
    request.trouble = ""
    request.next_at = clock.now() + domain.again_after(tries)


def _later(turn: Lease, trouble: str) -> None:
    with requests.locked(turn) as (_, request):
        _next(request, tries=request.tries + 1)
        request.trouble = trouble


def _fail(turn: Lease, because: str) -> None:
    with requests.locked(turn) as (session, request):
        end(session, request, SigningState.FAILED, because)
