"""The demonstration's money: earlier years are paid, one request is paid and one waits."""

from datetime import date, timedelta

from sqlalchemy.orm import Session

from app.devtools.demo import at
from app.devtools.demo.people import Cast, acting
from app.funding.initiatives import queries as initiatives
from app.funding.initiatives.models import Initiative
from app.funding.payments import queries
from app.funding.payments.domain import RequestContent
from app.funding.payments.domain.account import spread_over_lines
from app.funding.payments.models import PaymentRequest
from app.funding.payments.services import adjusting, requesting
from app.kernel.core.actor import Actor, Role
from app.kernel.text.table_writer import Ore, to_csv


def pay(cast: Cast, today: date) -> None:
    """Enter the planned payments of past years, and two payment requests for this year."""
    clerk, director = acting(cast.people["jonas"], Role.ADMINISTRATOR), cast.director
    session, ready = cast.session, []
    for found in initiatives.list_initiatives(session, director, everything=True):
        if found.moved_in:  # paid and settled with its own years
            continue
        _earlier(session, clerk, found, today)
        due = queries.compute_due_now(session, found, queries.get_account(session, found))
        signed = found.agreement_signed_on < today - timedelta(days=9)
        if due.ore and signed and not queries.check_overdue_reports(session, found):
            ready.append((found, due.ore // 200 * 100))
    # Owners who can log in are left their own requests to write.
    ready.sort(key=lambda one: len(initiatives.list_owner_people(session, one[0])))
    for found, ore in ready[:1]:
        with at(today - timedelta(days=9)):
            row = _checked(session, clerk, found, ore, "januari–juni")
            requesting.approve_request(session, actor=director, row=row, version=row.version_id)
            listed = requesting.create_payment_list(session, actor=clerk)
        with at(day := today - timedelta(days=6)):
            requesting.mark_list_paid(session, actor=clerk, listed=listed, day=day)
    for found, ore in ready[1:2] or ready:
        with at(today - timedelta(days=1)):
            _checked(session, clerk, found, ore // 200 * 100, "juli–september")


def _earlier(session: Session, clerk: Actor, found: Initiative, today: date) -> None:
    plan = [(one.due_on, one.ore) for one in initiatives.list_planned_payments(session, found)]
    for number, (planned, ore) in enumerate(plan):
        day = max(planned, found.agreement_signed_on)
        if day.year < today.year and (
            amounts := spread_over_lines(queries.get_account(session, found), ore)
        ):
            entry = adjusting.Adjustment(clerk, found, number, f"Verifikation A{found.id}{number}")
            adjusting.record_earlier_payment(session, entry, amounts=amounts, day=day)


def _checked(
    session: Session, clerk: Actor, found: Initiative, ore: int, months: str
) -> PaymentRequest:
    amounts, known = (
        spread_over_lines(queries.get_account(session, found), ore),
        queries.load_payee(session, found),
    )
    kind, _, giro = known.giros[0].partition(" ")
    book = to_csv(("Kostnad", "Belopp"), [(str(key), Ore(one)) for key, one in amounts.items()])
    row = requesting.save_request(
        session,
        actor=clerk,
        initiative=found,
        version=0,
        content_entered=RequestContent(
            amounts, f"Kostnader för {months}.", kind, giro, known.signatory
        ),
        uploads=[("Kostnader.csv", book)],
    )
    for step in (requesting.submit_request, requesting.mark_request_checked):
        step(session, actor=clerk, row=row, version=row.version_id)
    return row
