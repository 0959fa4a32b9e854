"""The association's written decision on a request, and an appeal against it."""

from collections.abc import Sequence
from datetime import date
from typing import TYPE_CHECKING

from sqlalchemy.orm import Session

from app.association.outgoing.services import check_typed_text
from app.association.register.domain.records import RecordDirection
from app.decisions.delegated import services as delegated
from app.decisions.delegated.domain import DecisionKind
from app.documents.files import services as files
from app.documents.kinds.decisions import UTLAMNANDEBESLUT
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError
from app.records.record_requests import documents, domain, queries, services
from app.records.record_requests.domain import AppealResult, Decision, Delivery, Outcome, Upload

if TYPE_CHECKING:
    from app.records.record_requests.models import RecordRequest

_HEADING = "Beslut om utlämnande av allmän handling"


def _get_refused_request(session: Session, request_id: int) -> tuple[RecordRequest, Outcome]:
    """Lock and return a request and its outcome; raise unless something was withheld."""
    request = queries.get_request(session, request_id, lock=True)
    if request.outcome is None or not request.outcome.withholds:
        raise DomainError("record_request.nothing_withheld")
    return request, request.outcome


def ask_for_decision(session: Session, *, actor: Actor, request_id: int) -> None:
    """Record that the requester wants a written decision, which is a task until it is sent."""
    request, _ = _get_refused_request(session, request_id)
    if request.decision_asked_on is None:
        request.decision_asked_on = clock.today()
        content = "Begäran om skriftligt beslut"
        services.register_in_case(session, actor, request, RecordDirection.IN, content)


def decide_by_delegation(
    session: Session, *, actor: Actor, request_id: int, decided_on: date, decided_by_id: int, ground: str
) -> str:
    """Register a refusal as a delegated decision, and return its key for ``send_decision``."""
    request, outcome = _get_refused_request(session, request_id)
    today = clock.today()
    domain.require_valid_day(decided_on, field="decided_on", today=today, earliest=request.received_on)
    decision = delegated.register_decision(
        session,
        actor=actor,
        kind=DecisionKind.DELEGATED,
        decided_on=decided_on,
        decided_by_id=decided_by_id,
        heading=f"{domain.HEADING}, dnr {request.case.number}",
        clauses=[domain.format_refusal_clause(outcome)],
        ground=ground,
        case_id=request.case_id,
    )
    return f"delegated:{decision.id}"


def send_decision(
    session: Session,
    *,
    actor: Actor,
    request_id: int,
    decision_key: str,
    provision: str,
    reasons: str,
    court: str,
    delivery: Delivery,
    email: str = "",
) -> None:
    """Create the written decision in Word, register it, and e-mail it if so chosen."""
    request, _ = _get_refused_request(session, request_id)
    domain.require_email_for_delivery(delivery, email)
    if delivery is Delivery.EMAIL:
        check_typed_text(session, request.case, provision=provision, reasons=reasons, court=court)
    decision = _get_decision(session, request, decision_key)
    request.decision_asked_on, request.decided_on = None, decision.decided_on
    request.provision, request.court, request.email = provision, court, email
    request.appeal_result = None
    document = files.render_and_store(
        session,
        UTLAMNANDEBESLUT,
        documents.build_decision(session, request, decision, reasons),
        actor=actor,
        filename=f"Beslut {request.case.number.replace('/', '-')}.docx",
    )
    sentence = "expedierade beslutet om utlämnande"
    services.record_audit(session, actor, request.case, "decide", sentence, delivery=delivery)
    services.register_in_case(session, actor, request, RecordDirection.OUT, _HEADING, attached=[document])
    if delivery is Delivery.EMAIL:
        note = documents.build_cover_note(request)
        services.send_email(session, request, note, [document])


def _get_decision(session: Session, request: RecordRequest, key: str) -> Decision:
    for decision in queries.list_decisions(session, request.case_id):
        if decision.key == key:
            return decision
    raise DomainError("record_request.decision_unknown", field="decision_key")


def receive_appeal(
    session: Session, *, actor: Actor, request_id: int, received_on: date, uploads: Sequence[Upload] = ()
) -> None:
    """Register an appeal against the written decision, without judging if it is in time.

    Klubba does not know when the requester received the decision.
    """
    request = queries.get_request(session, request_id, lock=True)
    if request.decided_on is None:
        raise DomainError("record_request.not_decided")
    if request.appealed_on is not None:
        raise DomainError("record_request.appeal_waiting")
    today = clock.today()
    domain.require_valid_day(received_on, field="received_on", today=today, earliest=request.decided_on)
    request.appealed_on, request.appeal_result = received_on, None
    attached = services.store_uploads(session, actor, uploads)
    services.register_in_case(
        session, actor, request, RecordDirection.IN, "Överklagande", attached=attached, dated=received_on
    )


def forward_appeal(session: Session, *, actor: Actor, request_id: int) -> None:
    """Record that the office has sent the appeal to the court."""
    request = _end_appeal(session, request_id, AppealResult.FORWARDED)
    content = "Överklagande överlämnat till kammarrätten"
    services.register_in_case(session, actor, request, RecordDirection.OUT, content, counterpart=request.court)


def dismiss_appeal(session: Session, *, actor: Actor, request_id: int) -> None:
    """Record that the appeal was dismissed as late (förvaltningslagen 45 §)."""
    request = _end_appeal(session, request_id, AppealResult.DISMISSED)
    content = "Överklagande avvisat som för sent inkommet"
    services.register_in_case(session, actor, request, RecordDirection.INTERNAL, content)


def _end_appeal(session: Session, request_id: int, result: AppealResult) -> RecordRequest:
    """Lock the request and store the result of its pending appeal; raise if it has none."""
    request = queries.get_request(session, request_id, lock=True)
    if request.appealed_on is None:
        raise DomainError("record_request.no_appeal")
    request.appealed_on, request.appeal_result = None, result
    return request
