"""Queries for payment requests (rekvisitioner): find them, sum the money that they reserve, and list their errors.

A request is written by the initiative's owner or the office, sent, checked, approved and paid. Between sending and
approval it reserves its amounts, so that two requests cannot ask for the same money. Its payee is the owner, unless it
is another party's invoice (``is_other_party``).
"""

from collections.abc import Collection, Mapping, Sequence

from sqlalchemy import ColumnElement, select
from sqlalchemy.orm import Session, aliased, joinedload

from app.association.accounts.models import Person
from app.association.register.models import RecordFile
from app.documents.files.models import FileVersion
from app.funding.applications.queries.doubts import list_doubt_errors
from app.funding.initiatives import queries as initiatives
from app.funding.initiatives.models import Initiative
from app.funding.payments.domain import account as rules
from app.funding.payments.domain.account import Account, Key
from app.funding.payments.domain.requests import OPEN, STANDING, WITH_ASSOCIATION, WITH_OWNER, RequestState
from app.funding.payments.domain.review import repeats_invoice
from app.funding.payments.models import PaymentRequest
from app.funding.payments.queries.balances import get_account
from app.funding.reports.queries import acceptance, schedules
from app.kernel.core import clock
from app.kernel.core.errors import DomainError, format_error
from app.kernel.core.money import format_kronor, sum_by_key
from app.kernel.database import db, secrecy
from app.kernel.database.prepared_statements import Statement, execute, prepared
from app.kernel.text.swedish import format_day


def build_confidential_filter() -> ColumnElement[bool]:
    """Build the SQL condition for requests with a confidential case or record (rule O3)."""
    # A request's document has one version for each time it was frozen. A secret record of any version covers them all.
    documents = select(FileVersion.document_id).join(RecordFile).where(secrecy.is_secret(RecordFile.record_id))
    frozen = aliased(FileVersion)
    versions = select(frozen.id).where(frozen.document_id.in_(documents))
    return secrecy.is_secret(Initiative.id) | PaymentRequest.file_version_id.in_(versions)


def is_request_confidential(session: Session, payment_request: PaymentRequest) -> bool:
    """Say whether one request may be secret (rule O3)."""
    query = select(PaymentRequest.id).join(Initiative).where(PaymentRequest.id == payment_request.id)
    return session.scalar(query.where(build_confidential_filter())) is not None


def list_requests(session: Session, initiative: Initiative) -> Sequence[PaymentRequest]:
    """Return an initiative's requests, the latest first."""
    query = select(PaymentRequest).where(PaymentRequest.initiative_id == initiative.id)
    return session.scalars(query.order_by(PaymentRequest.number.desc())).all()


def get_request(session: Session, initiative: Initiative, number: int) -> PaymentRequest:
    """Return one request; raises NotFound."""
    payment_request = session.scalar(select(PaymentRequest).filter_by(initiative_id=initiative.id, number=number))
    return db.or_404(payment_request)


def find_open_request(session: Session, initiative: Initiative, payee: str = "") -> PaymentRequest | None:
    """Return a payee's request that is being written or dealt with; by default the owner's."""
    payee = payee or initiative.owner
    by_payee = {request.payee: request for request in list_requests(session, initiative) if request.state in OPEN}
    if payee in by_payee or payee != initiative.owner:
        return by_payee.get(payee)
    # A new owner takes over the former owner's request.
    return next((request for request in by_payee.values() if not request.is_other_party), None)


def map_reserved(session: Session, initiative: Initiative, before: PaymentRequest | None = None) -> dict[Key, int]:
    """Sum the requests that await approval, by line.

    With ``before``, only the requests that were sent before that one count. Otherwise two requests that no longer both
    fit, after a cut in the grant, would block each other.
    """
    waiting = [request for request in list_requests(session, initiative) if request.state in WITH_ASSOCIATION]
    waiting.sort(key=lambda request: (request.sent_on, request.number))
    if before in waiting:
        waiting = waiting[: waiting.index(before)]
    return sum_by_key((line.key, line.ore) for request in waiting for line in request.lines)


def get_unreserved_account(session: Session, initiative: Initiative, before: PaymentRequest | None = None) -> Account:
    """Return the balances as if all sent requests, or those sent ``before`` one, were approved."""
    return _reserve(get_account(session, initiative), map_reserved(session, initiative, before))


def _reserve(balances: Account, reserved: Mapping[Key, int]) -> Account:
    """Return the balances with the reserved amounts counted as approved, by subtracting their negatives."""
    return balances.without_approved({key: -ore for key, ore in reserved.items()})


def check_amounts(
    session: Session, initiative: Initiative, amounts: Mapping[Key, int], request: PaymentRequest | None = None
) -> list[DomainError]:
    """Return errors for amounts that do not fit beside the other sent requests (rule PAY)."""
    balances = get_account(session, initiative)
    reserved = map_reserved(session, initiative, before=request)
    errors = rules.check_payable(_reserve(balances, reserved), amounts)
    if not reserved or not amounts:
        return errors
    # Add to each error that other requests have reserved money, since the limit would otherwise look too low.
    total = format_kronor(sum(reserved.values()))
    return [
        DomainError("payment.reserved", field=error.field, reason=format_error(error), amount=total) for error in errors
    ]


def list_requests_in_states(session: Session, states: Collection[RequestState]) -> Sequence[PaymentRequest]:
    """Return all requests in some states, the one that has waited longest first."""
    return execute(session, _select_requests_in(states=list(states))).scalars().all()


@prepared
def _select_requests_in(*, states: list[RequestState]) -> Statement:
    return (
        select(PaymentRequest)
        .where(PaymentRequest.state.in_(states))
        .order_by(PaymentRequest.sent_on, PaymentRequest.id)
        .options(joinedload(PaymentRequest.initiative), joinedload(PaymentRequest.payment))
    )


def check_overdue_reports(session: Session, initiative: Initiative) -> list[DomainError]:
    """Return an error for each overdue report, since it holds up payments (rule PAY)."""
    return [
        DomainError(
            "payment.report_due",
            report=f"{report.name.lower()}en",  # the definite form, as in "slutrapporten"
            day=format_day(report.deadline),
            number=report.number,
        )
        for report in schedules.list_overdue_reports(session, initiative, clock.today())
    ]


def check_costs_decided(session: Session, initiative: Initiative, balances: Account) -> list[DomainError]:
    """Return an error while it is unknown whether the latest accepted report includes some disallowed costs.

    ``balances.undecided`` is their amount. Release 1.0.0 stored them on a repayment claim, not on a report. The owner
    may have left them out of a later report, and deducting them again would be wrong, so the office must say.
    """
    if not balances.undecided:
        return []
    number, _ = db.require(acceptance.find_governing(schedules.get_schedule(session, initiative)))
    return [DomainError("payment.undecided", amount=format_kronor(balances.undecided), number=number)]


def list_holds(session: Session, initiative: Initiative) -> list[DomainError]:
    """List the errors that now block checking or approving any request (rule PAY)."""
    balances = get_account(session, initiative)
    # ``unknown`` means that the payments from before an import or an upgrade have not been entered.
    unknown = [DomainError("payment.earlier_unknown")] if balances.unknown else []
    return [
        *list_doubt_errors(session, initiative.application_ids),
        *unknown,
        *check_costs_decided(session, initiative, balances),
        *check_overdue_reports(session, initiative),
    ]


def check_invoice(session: Session, request: PaymentRequest) -> list[DomainError]:
    """Return an error for each standing request of the grant on which the payee has the same invoice (rule PAY)."""
    if not request.invoice_number:
        return []
    return [
        DomainError("payment.same_invoice", field="invoice_number", request=other.number)
        for other in list_requests(session, request.initiative)
        if other is not request and other.state in STANDING and request.has_payee_of(other)
        if repeats_invoice(request.invoice_number, other.invoice_number)
    ]


def check_request(session: Session, payment_request: PaymentRequest) -> list[DomainError]:
    """Return the errors of an unpaid request against today's balances, owner and other requests."""
    initiative = payment_request.initiative
    balances = get_account(session, initiative)
    if payment_request.state is RequestState.APPROVED:  # the balances already include its own amounts
        return rules.check_payable(balances.without_approved(payment_request.amounts), payment_request.amounts)
    is_former_owners = not payment_request.is_other_party and payment_request.payee != initiative.owner
    if payment_request.state in WITH_OWNER and is_former_owners:
        return [DomainError("payment.other_owner", owner=initiative.owner)]
    errors = check_amounts(session, initiative, payment_request.amounts, payment_request)
    return errors + check_invoice(session, payment_request)


def is_owners_to_send(session: Session, request: PaymentRequest) -> bool:
    """Return whether the owner sends a request. The exception is another party's invoice that the office entered."""
    if not request.is_other_party:
        return True
    return request.written_by_id in initiatives.load_access(session, request.initiative).owner_side


def list_former_payees(session: Session, payment_request: PaymentRequest) -> list[Person]:
    """List the contacts of a sent request's payee, if that is a former owner of the initiative."""
    is_present_owners = payment_request.payee == payment_request.initiative.owner
    if payment_request.is_other_party or is_present_owners or not payment_request.sent_on:
        return []
    former_owners = initiatives.list_former_owners(session, payment_request.initiative)
    return [person for owner, person in former_owners if owner == payment_request.payee]
