"""E-mails about an initiative's funds, to its owner and to the approvers."""

from datetime import date, timedelta
from functools import partial
from typing import TYPE_CHECKING

from sqlalchemy.orm import Session

from app.association.reminders.services import Awaited, ReminderEmail, queue_reminder_email
from app.funding.applications.queries.doubts import list_doubt_errors
from app.funding.payments import queries
from app.funding.payments.domain.requests import NEXT_STEP, STEP_WORDS, RequestState
from app.funding.payments.models import Payment, PaymentRequest, RepaymentClaim
from app.funding.reports.queries import access
from app.kernel.core import clock
from app.kernel.database import db
from app.kernel.mail.templates import Email, render_email

if TYPE_CHECKING:
    from app.funding.initiatives.models import Initiative

_TIME_TO_CHANGE = timedelta(days=14)
_TIME_TO_APPROVE = timedelta(days=5)


def _build_account_path(initiative: Initiative) -> str:
    return f"/insatser/{initiative.id}/pengar"


def _list_payees(session: Session, request: PaymentRequest) -> list[tuple[str, str]]:
    """List the owner's contacts, and a former owner's if the request is to be paid to it."""
    former = [(person.name, person.email) for person in queries.list_former_payees(session, request)]
    return [*access.list_initiative_recipients(session, request.initiative), *former]


def queue_to_payees(session: Session, request: PaymentRequest, email: Email) -> None:
    queue_reminder_email(session, ReminderEmail(_list_payees(session, request), email), request.initiative)


def _build_approval_request(
    session: Session, request: PaymentRequest, reminded_on: date | None = None
) -> ReminderEmail:
    verb = STEP_WORDS[NEXT_STEP[request.state]]
    email = render_email("funding/payments/email/approval_request.txt", request=request, verb=verb, again=reminded_on)
    approvers = queries.list_next_approvers(session, request)
    return ReminderEmail([(person.name, person.email) for person in approvers], email)


def queue_approval_request(session: Session, request: PaymentRequest) -> None:
    """E-mail the people who can check or approve the request next."""
    queue_reminder_email(session, _build_approval_request(session, request), request.initiative)


def queue_void_request(session: Session, payment: Payment, *, requester: str, entry: str) -> None:
    """Ask a second person to confirm that a payment is voided."""
    email = render_email(
        "funding/payments/email/void_request.txt",
        payment=payment,
        requester=requester,
        entry=entry,
        path=f"{_build_account_path(payment.initiative)}/stryk/betalning/{payment.id}",
    )
    people = [(person.name, person.email) for person in queries.list_void_confirmers(session, payment)]
    queue_reminder_email(session, ReminderEmail(people, email), payment.initiative)


def _build_claim_reminder(session: Session, claim: RepaymentClaim, _today: date) -> ReminderEmail:
    email = render_email(
        "funding/payments/email/claim_reminder.txt", initiative=claim.initiative, claim=claim, calculation=()
    )
    return ReminderEmail(access.list_initiative_recipients(session, claim.initiative), email)


def _build_change_reminder(session: Session, request: PaymentRequest, _today: date) -> ReminderEmail:
    email = render_email("funding/payments/email/change_reminder.txt", initiative=request.initiative, request=request)
    return ReminderEmail(_list_payees(session, request), email)


def find_due_day(request: PaymentRequest) -> date | None:
    """Return the last day for changing a returned request or approving a checked one; None in other states."""
    if request.state is RequestState.RETURNED:
        return (request.returned_on or clock.today()) + _TIME_TO_CHANGE
    if request.state is RequestState.CHECKED:
        return (request.checked_on or clock.today()) + _TIME_TO_APPROVE
    return None


def is_held_up(session: Session, request: PaymentRequest) -> bool:
    """Check whether an overdue report or a doubt about the decision stops a request, its task and its reminder."""
    initiative = request.initiative
    has_overdue_report = bool(queries.check_overdue_reports(session, initiative))
    return has_overdue_report or bool(list_doubt_errors(session, initiative.application_ids))


def _build_awaited_request(session: Session, request: PaymentRequest, today: date) -> Awaited:
    is_returned = request.state is RequestState.RETURNED
    approvers = [] if is_returned else queries.list_next_approvers(session, request)
    build_reminder = _build_change_reminder if is_returned else _build_approval_request
    return Awaited(
        subject=request,
        title=request.initiative.name,
        thing=f"{'ändringen' if is_returned else 'attesten'} av rekvisition {request.number}",
        who=request.payee if is_returned else " eller ".join(person.name for person in approvers),
        since=(request.returned_on if is_returned else request.checked_on) or today,
        due_on=db.require(find_due_day(request)),
        days=(0, 7),
        place=request.place,
        build_email=partial(build_reminder, session, request),
        filed_under=request.initiative,
        responsible_ids=[person.person_id for person in approvers],
    )


def list_awaited(session: Session, today: date) -> list[Awaited]:
    """List the request corrections, approvals and repayments to remind about."""
    requests = [
        _build_awaited_request(session, request, today)
        for request in queries.list_requests_in_states(session, {RequestState.RETURNED, RequestState.CHECKED})
        if not is_held_up(session, request)
        and (request.state is RequestState.CHECKED or queries.is_owners_to_send(session, request))
    ]
    return requests + [
        Awaited(
            subject=claim,
            title=claim.initiative.name,
            thing="återbetalningen",
            who=claim.initiative.owner,
            since=claim.made_on,
            due_on=claim.due_on,
            days=(7, 21),  # the office learns of a payment some days after it is made
            place=_build_account_path(claim.initiative),
            build_email=partial(_build_claim_reminder, session, claim),
            filed_under=claim.initiative,
        )
        for claim in queries.list_outstanding_claims(session)
    ]
