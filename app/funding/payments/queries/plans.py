"""Separate the planned payments that the parties have agreed on from those that an import has generated.

An imported grant gets a generated yearly plan, so that each year's money can be requested. Pages must not present that
plan as agreed.
"""

from datetime import date

from sqlalchemy.orm import Session

from app.funding.agreements.domain.earlier_grants import remove_generated_payments
from app.funding.agreements.domain.terms import PlannedPayment
from app.funding.agreements.queries import map_imported_payments
from app.funding.initiatives.models import Initiative
from app.funding.initiatives.queries import grants as grant_queries
from app.funding.payments.domain import account as rules
from app.funding.payments.domain import payment_plan
from app.kernel.core import clock


def list_agreed_payments(session: Session, initiative: Initiative) -> list[PlannedPayment]:
    generated = map_imported_payments(session, initiative.first_application)  # öre by due day
    agreements = grant_queries.list_signed_agreements(session, initiative) if generated else ()
    for agreement in agreements:
        # A later agreement can replace the whole plan (``restates``). If a person has saved that plan, and not just
        # left Klubba's proposal, all payments after the signing count as agreed.
        if agreement.restates and agreement.payments_chosen and agreement.signed_on:
            generated = {day: ore for day, ore in generated.items() if day <= agreement.signed_on}
    return remove_generated_payments(grant_queries.list_planned_payments(session, initiative), generated)


def has_agreed_plan(session: Session, initiative: Initiative) -> bool:
    """Return whether an agreed plan covers all the money of this year and later."""
    if not initiative.first_application.moved_in:  # the grant is not imported
        return True
    agreed = list_agreed_payments(session, initiative)
    not_agreed = set(grant_queries.list_planned_payments(session, initiative)).difference(agreed)
    return bool(agreed) and all(payment.due_on.year < clock.today().year for payment in not_agreed)


def find_next_payment_day(session: Session, initiative: Initiative, account: rules.Account) -> date | None:
    """Return the next day of the agreed plan for which nothing has been requested; None without such a plan."""
    if not has_agreed_plan(session, initiative):
        return None
    plan = [(payment.due_on, payment.ore) for payment in grant_queries.list_planned_payments(session, initiative)]
    return payment_plan.find_next_payment_day(account, plan, clock.today())
