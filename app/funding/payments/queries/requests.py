"""Payment requests: finding them, their payee, and what stops them."""

from collections.abc import Collection, Sequence
from dataclasses import dataclass

from sqlalchemy import ColumnElement, select
from sqlalchemy.orm import Session, aliased, joinedload

from app.association.accounts.models import Person
from app.association.register.models import RecordFile
from app.documents.files.models import FileVersion
from app.funding.applications import queries as applications
from app.funding.applications.queries.doubts import list_doubt_errors
from app.funding.initiatives import queries as initiatives
from app.funding.initiatives.models import Initiative
from app.funding.payments import domain
from app.funding.payments.domain import RequestState
from app.funding.payments.domain import account as rules
from app.funding.payments.domain.account import Account
from app.funding.payments.models import PaymentRequest
from app.funding.payments.queries.balances import get_account
from app.funding.reports import queries as reports
from app.funding.reports.queries import acceptance
from app.kernel.core import clock
from app.kernel.core.errors import DomainError
from app.kernel.core.money import format_kronor
from app.kernel.database import db, secrecy
from app.kernel.text.swedish import format_day


def build_confidential_filter() -> ColumnElement[bool]:
    """Build the SQL condition for requests with a confidential case or record (rule O3)."""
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


def find_open_request(session: Session, initiative: Initiative) -> PaymentRequest | None:
    """Return the request that is being written or dealt with; there is one at most."""
    return next(
        (
            payment_request
            for payment_request in list_requests(session, initiative)
            if payment_request.state in domain.OPEN
        ),
        None,
    )


def list_requests_in_states(session: Session, states: Collection[RequestState]) -> Sequence[PaymentRequest]:
    """Return all requests in some states, the one that has waited longest first."""
    return db.execute(session, _select_requests_in(states=list(states))).scalars().all()


@db.prepared
def _select_requests_in(*, states: list[RequestState]) -> db.Statement:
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
            report=f"{report.name.lower()}en",
            day=format_day(report.deadline),
            number=report.number,
        )
        for report in reports.list_overdue_reports(session, initiative, clock.today())
    ]


def check_costs_decided(session: Session, initiative: Initiative, balances: Account) -> list[DomainError]:
    """Return an error while nobody has said whether the latest report includes what an old claim disallows."""
    if not balances.undecided:
        return []
    number, _ = db.require(acceptance.find_governing(reports.get_schedule(session, initiative)))
    return [DomainError("payment.undecided", amount=format_kronor(balances.undecided), number=number)]


def list_holds(session: Session, initiative: Initiative, balances: Account) -> list[DomainError]:
    """List the errors that now block checking or approving any request (rule PAY)."""
    unknown = [DomainError("payment.earlier_unknown")] if balances.unknown else []
    return [
        *list_doubt_errors(session, initiative.application_ids),
        *unknown,
        *check_costs_decided(session, initiative, balances),
        *check_overdue_reports(session, initiative),
    ]


def check_request(session: Session, payment_request: PaymentRequest) -> list[DomainError]:
    """Return the errors of an unpaid request against today's balances and owner."""
    initiative, balances = (payment_request.initiative, get_account(session, payment_request.initiative))
    if payment_request.state is RequestState.APPROVED:
        return rules.check_payable(balances.without_approved(payment_request.amounts), payment_request.amounts)
    if payment_request.state in domain.WITH_OWNER and payment_request.payee != initiative.owner:
        return [DomainError("payment.other_owner", owner=initiative.owner)]
    return rules.check_payable(balances, payment_request.amounts)


def list_former_payees(session: Session, payment_request: PaymentRequest) -> list[Person]:
    """List the people of a request's payee, if it has since handed the initiative over."""
    former = initiatives.list_former_owners(session, payment_request.initiative) if payment_request.sent_on else ()
    return [person for owner, person in former if owner == payment_request.payee != payment_request.initiative.owner]


@dataclass(frozen=True, slots=True)
class Payee:
    """An owner's known payment details; the account to suggest comes first."""

    organisation_number: str
    giros: tuple[str, ...]
    signatory: str


def load_payee(session: Session, initiative: Initiative, owner: str = "") -> Payee:
    """Collect an owner's payment details from its applications and approved requests.

    ``owner`` defaults to the current one.
    """
    owner = owner or initiative.owner
    approved = [
        payment_request
        for payment_request in list_requests(session, initiative)
        if payment_request.payee == owner and payment_request.state in {RequestState.APPROVED, RequestState.PAID}
    ]
    giros, signatories = (
        [payment_request.giro for payment_request in approved],
        [payment_request.signatory for payment_request in approved],
    )
    organisation_number = ""
    for grant in reversed(initiatives.list_grants(session, initiative)):
        organisation_answers = applications.get_answers(session, grant.application.id).get("organisation", {})
        if grant.application.organisation == owner:
            giros += [
                f"{kind} {organisation_answers[kind.lower()]}"
                for kind in domain.GIROS
                if organisation_answers.get(kind.lower())
            ]
            signatories.append(grant.agreement.owner_signatory)
            organisation_number = organisation_number or organisation_answers.get("organisation_number") or ""
    return Payee(organisation_number, tuple(giros), next(filter(None, signatories), ""))
