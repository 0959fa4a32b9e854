"""The demonstration's money: one request is paid and one waits."""

from datetime import date, timedelta

from sqlalchemy import select
from sqlalchemy.orm import Session

from app.devtools.demo import frozen_on
from app.devtools.demo.people import Cast, build_actor
from app.devtools.demo.plans import ITEMS
from app.funding.initiatives.models import Initiative
from app.funding.initiatives.queries import grants as grant_queries
from app.funding.payments import queries
from app.funding.payments.domain.account import spread_over_lines
from app.funding.payments.domain.requests import RequestContent
from app.funding.payments.models import PaymentRequest
from app.funding.payments.services import requests
from app.funding.payments.services.confirmations import confirm_as_shown
from app.kernel.core import clock
from app.kernel.core.actor import Actor, Role
from app.kernel.text.spreadsheets.table_writer import Ore, to_csv


def play_payments(cast: Cast, today: date) -> None:
    """Pay the running grant's first request, and leave its second to be approved."""
    session = cast.session
    clerk = build_actor(cast.people["jonas"], Role.ADMINISTRATOR)
    initiative = session.scalars(select(Initiative).filter_by(name=ITEMS["stegen"].heading)).one()
    first_year_ore = grant_queries.list_planned_payments(session, initiative)[0].ore
    requested_on = initiative.starts_on + timedelta(days=45)
    pay_request(cast, initiative, first_year_ore // 200 * 100, "den första perioden", requested_on)
    with frozen_on(today - timedelta(days=1)):
        due = queries.compute_due_now(session, initiative, queries.get_account(session, initiative))
        create_checked_request(session, clerk, initiative, due.ore // 200 * 100, "den andra perioden")


def pay_request(cast: Cast, initiative: Initiative, ore: int, period: str, requested_on: date) -> None:
    """Play a request from its submission to its payment three days later."""
    session = cast.session
    clerk = build_actor(cast.people["jonas"], Role.ADMINISTRATOR)
    with frozen_on(requested_on):
        row = create_checked_request(session, clerk, initiative, ore, period)
        review = confirm_as_shown(session, row)
        requests.approve_request(**cast.office, row=row, version=row.version_id, review=review)
        payment_list = requests.create_payment_list(session, actor=clerk)
    with frozen_on(requested_on + timedelta(days=3)):
        requests.mark_list_paid(session, actor=clerk, listed=payment_list, day=clock.today())


def create_checked_request(
    session: Session, clerk: Actor, initiative: Initiative, ore: int, period: str
) -> PaymentRequest:
    """Save, submit and check a payment request, leaving it ready for approval."""
    amounts = spread_over_lines(queries.get_account(session, initiative), ore)
    payee = queries.load_payee(session, initiative)
    kind, _, giro = payee.giros[0].partition(" ")
    book = to_csv(("Kostnad", "Belopp"), [(str(key), Ore(line_ore)) for key, line_ore in amounts.items()])
    row = requests.save_request(
        session,
        actor=clerk,
        initiative=initiative,
        version=0,
        content_entered=RequestContent(amounts, f"Kostnader för {period}.", kind, giro, payee.signatory),
        uploads=[("Kostnader.csv", book)],
    )
    requests.submit_request(session, actor=clerk, row=row, version=row.version_id)
    review = confirm_as_shown(session, row)
    requests.mark_request_checked(session, actor=clerk, row=row, version=row.version_id, review=review)
    return row
