"""The parties that an initiative's money is paid to, and their known bank accounts (``giro``).

They are used to fill in a new payment request, and to recognise an account that is new. The payee is the initiative's
owner, unless the request is another party's invoice (``is_other_party``).
A request's ``account_holder`` is the office's correction, if the account belongs to another party than its ``payee``.
``is_account_in_doubt`` marks a request from an earlier release, which named the owner as the payee of every invoice.
"""

from collections.abc import Sequence
from dataclasses import dataclass

from sqlalchemy import select
from sqlalchemy.orm import Session

from app.association.organisation import queries as organisation
from app.funding.applications import queries as applications
from app.funding.initiatives import queries as initiatives
from app.funding.initiatives.models import Initiative
from app.funding.initiatives.queries import grants as grant_queries
from app.funding.payments.domain.requests import GIROS, RequestState
from app.funding.payments.models import PaymentRequest
from app.funding.payments.queries.requests import list_requests
from app.kernel.core import clock


@dataclass(frozen=True, slots=True)
class Payee:
    """A party's known accounts, the most recently used first, and the details to propose for its next request."""

    name: str
    organisation_number: str
    giros: tuple[str, ...]
    proposed_giro: str
    signatory: str


def list_payee_names(session: Session, initiative: Initiative) -> list[str]:
    """List the owner, the parties of earlier requests and the members."""
    requests = [row for row in list_requests(session, initiative) if row.state is not RequestState.WITHDRAWN]
    earlier = [request.account_holder or request.payee for request in requests]
    members = [member.name for member in organisation.list_members(session, clock.today())]
    return list(dict.fromkeys([initiative.owner, *earlier, *members]))


def resolve_payee_name(session: Session, initiative: Initiative, typed: str) -> str:
    """Return a known party's own spelling of a typed name. No name means the owner."""
    if not typed:
        return initiative.owner
    known = list_payee_names(session, initiative)
    return next((name for name in known if name.casefold() == typed.casefold()), typed)


def load_payee(session: Session, initiative: Initiative, name: str = "") -> Payee:
    """Collect a party's payment details from its approved requests and applications; by default the owner's.

    The office may have entered another party's invoice in the owner's name, which is the form's default. So if several
    accounts are known, only a trusted one is proposed: from an application, from a request that the owner's side wrote,
    or from a request that names another party.
    """
    name = name or initiative.owner
    owner_side = initiatives.load_access(session, initiative).owner_side
    approved = _list_approved_to(session, initiative, name)
    giros = [request.giro for request in approved]
    trusted = [request.giro for request in approved if request.is_other_party or request.written_by_id in owner_side]
    organisation_numbers = [
        request.organisation_number for request in approved if request.is_other_party and request.payee == name
    ]
    agreed_signatories = []
    for grant in reversed(grant_queries.list_grants(session, initiative)):
        if grant.application.organisation == name:
            answers = applications.get_answers(session, grant.application.id).get("organisation", {})
            # An application has one answer for each kind of account. A request stores both as "Bankgiro 670-6600".
            stated_giros = [f"{kind} {answers[kind.lower()]}" for kind in GIROS if answers.get(kind.lower())]
            giros += stated_giros
            trusted += stated_giros
            agreed_signatories.append(grant.application.follow_signatory(grant.agreement.owner_signatory))
            organisation_numbers.append(answers.get("organisation_number") or "")
    has_one_account = len(set(giros)) == 1
    proposed = _get_first(giros if has_one_account else trusted)
    signatories = [request.signatory for request in approved if request.giro == proposed]
    signatory = _get_first(signatories + agreed_signatories)
    return Payee(name, _get_first(organisation_numbers), tuple(giros), proposed, signatory)


def _get_first(texts: list[str]) -> str:
    return next(filter(None, texts), "")


def _list_approved_to(session: Session, initiative: Initiative, name: str) -> list[PaymentRequest]:
    approved = []
    for request in list_requests(session, initiative):
        is_own_account = (request.account_holder or request.payee) == name and not request.is_account_in_doubt
        if is_own_account and request.state in {RequestState.APPROVED, RequestState.PAID}:
            approved.append(request)
    return approved


def list_doubtful_accounts(session: Session) -> Sequence[PaymentRequest]:
    """List the first request to each account that may be another party's."""
    first_by_account: dict[tuple[int, str], PaymentRequest] = {}
    is_doubtful = PaymentRequest.is_account_in_doubt & PaymentRequest.sent_on.is_not(None)
    for request in session.scalars(select(PaymentRequest).where(is_doubtful).order_by(PaymentRequest.id)):
        first_by_account.setdefault((request.initiative_id, request.giro), request)
    return list(first_by_account.values())
