"""The machine's actions that turn a grant into a letter, an agreement and payments."""

from dataclasses import replace
from datetime import timedelta

from sqlalchemy import select

from app.funding.agreements import queries as agreement_queries
from app.funding.agreements import services as agreements
from app.funding.agreements.domain.states import AgreementState, SignedBy
from app.funding.agreements.queries.drafts import read_terms
from app.funding.applications.domain.states import ApplicationEvent, ApplicationState
from app.funding.applications.models import Application
from app.funding.applications.services import advance_application
from app.funding.payments import queries as payments
from app.funding.payments.domain.account import Key
from app.funding.payments.domain.requests import RequestContent, RequestState
from app.funding.payments.services import adjustments
from app.funding.payments.services import requests as request_services
from app.funding.payments.services.confirmations import confirm_as_shown
from app.funding.rulings.services import letters
from app.kernel.core import clock
from app.kernel.core.errors import DomainError
from tests.factories.meetings import PDF
from tests.factories.people import actor_for
from tests.integration.decisions.matters import checks, model
from tests.integration.decisions.matters.actions.registry import (
    BOOLEANS,
    KR,
    action,
    cases,
    has_agreement,
    is_granted,
    is_pending,
    requests,
)
from tests.integration.decisions.matters.checks import YEAR
from tests.integration.decisions.matters.model import find_in_effect


@action(3, cases(lambda office, case: not is_pending(office, case)))
def send_letter(office, case):
    letters.send_letter(office.session, **office.about_application(case))


def _lacks_agreement(office, case):
    return is_granted(office, case) and has_agreement(office, case, None, AgreementState.DRAFT)


@action(40, cases(_lacks_agreement))
def offer_agreement(office, case):
    session, about = office.session, office.about_application(case)
    row = agreement_queries.find_agreement(session, case.application_id)
    row = row or agreements.begin_agreement(session, **about)
    terms = replace(read_terms(row), our_signatory="Maj Ek")
    agreements.save_agreement(session, version=row.version_id, terms=terms, **about)
    agreements.offer_agreement(session, **about)
    case.offered_for = find_in_effect(office.paragraphs, case)


@action(40, cases(lambda office, case: has_agreement(office, case, AgreementState.OFFERED)))
def sign_agreement(office, case):
    agreements.sign_agreement(
        office.session,
        signed_on=clock.today(),
        signed_by=SignedBy.ON_PAPER,
        filename="sida.pdf",
        content=PDF,
        **office.about_application(case),
    )
    case.is_agreed = True


def may_change(office, case):
    return case.is_agreed and is_granted(office, case) and len(office.applications) == 1


@action(5, cases(may_change))
def ask_for_more(office, case):
    """The owner applies for 50 000 kr more in the first year."""
    owner = office.get_browser(office.applicant)
    owner.post(f"/ansokningar/{case.application_id}/andra", data={"topic": "money"})
    change = office.session.scalars(select(Application).order_by(Application.id.desc())).first()
    if change.id == case.application_id:
        return
    kronor = find_in_effect(office.paragraphs, case)[1].first_year // KR + 50_000
    parts = {"change": {"reason": "Fler deltagare."}, "amounts": {f"ore_{YEAR}_1": str(kronor)}}
    for part, entered in parts.items():
        address = f"/ansokningar/{change.id}/del/{part}"
        prefilled = {i.get("name"): i.get("value", "") for i in owner.get(address).tree.iter("input")}
        owner.post(address, data=prefilled | entered)
    page = owner.post(f"/ansokningar/{change.id}/skicka-in", data={"confirmed": "y"})
    assert page.status_code < 500
    if change.state is ApplicationState.DRAFT:
        raise DomainError("change.not_sent")
    advance_application(office.session, office.actor, change, ApplicationEvent.REGISTER, "registrerade")
    office.cases.append(model.Case(change.id, change.case_id, is_change=True))


def _may_request(office, case):
    is_busy = any(row.state is RequestState.CHECKED for row in office.list_requests())
    is_first = case is office.cases[0]
    return is_first and case.is_agreed and not is_busy and _find_unrequested(office) > 0


def _find_unrequested(office):
    live = {RequestState.APPROVED, RequestState.PAID}
    taken = sum(office.requested[row.id] for row in office.list_requests() if row.state in live)
    return checks.sum_agreed(office) - taken - sum(office.entered_payments.values())


@action(20, cases(_may_request), percent=(50, 70, 100, 100, 110))
def request(office, _case, percent):
    session, owner = office.session, actor_for(office.applicant)
    ore = _find_unrequested(office) * percent // 100
    request_values = RequestContent({Key("Medfinansiering", YEAR): ore}, "Lön", "Bankgiro", "670-6600", "Bo")
    row = request_services.save_request(
        session, actor=owner, initiative=office.find_initiative(), version=0, content_entered=request_values
    )
    request_services.submit_request(session, actor=owner, row=row, version=row.version_id)
    request_services.mark_request_checked(
        session, actor=office.actor, row=row, version=row.version_id, review=confirm_as_shown(session, row)
    )
    office.requested[row.id] = ore


@action(40, requests(lambda row: row.state is RequestState.CHECKED))
def approve(office, row):
    chair = actor_for(office.world.chair)
    request_services.approve_request(
        office.session, actor=chair, row=row, version=row.version_id, review=confirm_as_shown(office.session, row)
    )


@action(3, requests(lambda row: row.state is RequestState.CHECKED))
def refuse(office, row):
    chair, version = actor_for(office.world.chair), row.version_id
    request_services.refuse_request(office.session, actor=chair, row=row, version=version, note="Nej")


@action(30, requests(lambda r: r.state is RequestState.APPROVED and not r.payment.listed))
def list_payments(office, _row):
    request_services.create_payment_list(office.session, actor=office.actor)


@action(20, requests(lambda row: row.state is RequestState.APPROVED), is_late=BOOLEANS)
def pay(office, row, is_late):
    if checks.measure_payments(office)[0] > 0:
        office.paid_while_held.add(row.id)
    day = row.payment.made_on if is_late else clock.today()
    request_services.mark_paid(office.session, actor=office.actor, row=row, version=row.version_id, day=day)
    restate_from(office, day)


def restate_from(office, first_day):
    office.restated_days |= {day for day in office.amounts_by_day if first_day <= day < clock.today()}


@action(2, requests(lambda row: row.state is RequestState.APPROVED))
def stop_payment(office, row):
    arguments = {"row": row, "version": row.version_id, "note": "Fel", "confirmed": True}
    request_services.stop_payment(office.session, actor=office.actor, **arguments)


@action(20, lambda o: [o] if o.paid_while_held and checks.measure_payments(o)[0] > 0 else [])
def claim_back(office, _office):
    session, initiative = office.session, office.find_initiative()
    entry = adjustments.Adjustment(
        office.actor, initiative, payments.get_account_version(session, initiative), "Beslutet är ändrat"
    )
    ore, due_on = checks.measure_payments(office)[0], clock.today() + timedelta(days=30)
    claim = adjustments.Claim(ore, due_on, "Bankgiro", "670-6600", may_exceed_debt=True)
    adjustments.claim_repayment(session, entry, claim=claim)
    office.paid_while_held.clear()
