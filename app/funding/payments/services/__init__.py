"""Shared services for an initiative's money.

Every action locks the initiative, recomputes the balances, and checks the version that its page
showed: of two people acting at once, the second gets an error that something has changed.
"""

from collections.abc import Iterable, Iterator, Sequence
from contextlib import contextmanager
from typing import TYPE_CHECKING, Any

from sqlalchemy import update
from sqlalchemy.orm import Session

from app.association.register.domain.records import RecordDirection
from app.association.register.services import records as register_records
from app.documents.files.services import Source
from app.funding.applications.services import store_text_file
from app.funding.payments import queries
from app.funding.payments.domain.account import GrantedPart
from app.funding.payments.domain.requests import REQUEST_MACHINE, PaymentKind, RequestEvent
from app.funding.payments.models import Payment, PaymentPart, PaymentRequest
from app.funding.payments.queries.entries import sum_paid_through
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError
from app.kernel.core.money import sum_by_key
from app.kernel.database import audit_log, db

if TYPE_CHECKING:
    from app.funding.initiatives.models import Initiative


def lock_request(session: Session, payment_request: PaymentRequest, version: int) -> None:
    """Lock a request's initiative; raise DomainError if the request's version has changed."""
    queries.lock_initiative(session, payment_request.initiative)
    if payment_request.version_id != version:
        raise DomainError("payment.changed")


def raise_first(errors: Iterable[DomainError]) -> None:
    """Raise the first of the errors, if there is any."""
    for error in errors:
        raise error


def _map_unbacked(session: Session, initiative: Initiative) -> dict[tuple[str, Any], int]:
    """Map a refusal's code and its line, day or year to the öre that are repaid or claimed beyond what is paid."""
    account, claims = queries.get_account(session, initiative), queries.list_outstanding_claims(session, initiative)
    unbacked: dict[tuple[str, Any], int] = {("payment.line_repaid", line.key): -line.paid for line in account.lines}
    for day in [each.paid_on for each in queries.list_payments(session, initiative) if each.ore < 0 and each.paid_on]:
        unbacked["payment.before_paid", day] = -sum_paid_through(session, initiative, day)
    unbacked["payment.claimed", "insatsen"] = sum(claim.outstanding for claim in claims) - account.paid
    for year, ore in sum_by_key(pair for claim in claims for pair in claim.outstanding_by_year.items()).items():
        unbacked["payment.claimed", year] = ore - account.paid_by_year.get(year, 0)
    return unbacked


@contextmanager
def keeping_returns_backed(session: Session, initiative: Initiative) -> Iterator[None]:
    """Refuse a change that leaves more repaid or claimed than is paid, unless it was as bad before (rule BACK)."""
    before = _map_unbacked(session, initiative)
    yield
    session.flush()
    for (code, place), ore in _map_unbacked(session, initiative).items():
        if ore > max(before.get((code, place), 0), 0):
            raise DomainError(code, field="day", place=place)


def advance_request(
    session: Session, actor: Actor, payment_request: PaymentRequest, event: RequestEvent, log_text: str
) -> None:
    """Apply an event to a payment request's state machine, and log it."""
    participants = queries.load_participants(session, payment_request, actor.person_id)
    audit_log.Transitioner(REQUEST_MACHINE)(session, actor, payment_request, event, log_text, participants)


def record_account_change(
    session: Session, actor: Actor | None, initiative: Initiative, action: str, sentence: str, **details: Any
) -> None:
    """Log a change to an initiative's money, and outdate the forms that showed it before."""
    # Not through the row, whose own version guards the form for the initiative's name and dates.
    table = db.get_table(type(initiative))
    session.execute(update(table).filter_by(id=initiative.id).values(account_version=table.c.account_version + 1))
    audit_log.Recorder("economy")(session, actor, initiative, action, sentence, **details)


def add_payment(
    session: Session,
    actor: Actor,
    initiative: Initiative,
    kind: PaymentKind,
    parts: Iterable[GrantedPart],
    **columns: Any,
) -> Payment:
    """Create a payment with its parts."""
    payment = Payment(
        initiative_id=initiative.id,
        kind=kind,
        made_on=clock.today(),
        made_by=actor.name,
        parts=[
            PaymentPart(text=key.text, year=key.year, application_id=application_id, ore=ore)
            for key, application_id, ore in parts
        ],
        **columns,
    )
    session.add(payment)
    session.flush()
    return payment


def register_outgoing_text(
    session: Session, actor: Actor | None, initiative: Initiative, title: str, text: str, sources: Sequence[Source]
) -> None:
    """Register a text sent to the owner in the initiative's case (rule O2)."""
    register_records.register_record(
        session,
        actor=actor,
        case_id=db.require(initiative.case_id),
        direction=RecordDirection.OUT,
        counterpart=initiative.owner,
        content=title,
        file_version_ids=[store_text_file(session, actor, title, text, sources).id],
    )
