"""The demonstration's money: earlier years are paid, one request is paid and one waits."""

from datetime import date, timedelta

from sqlalchemy.orm import Session

from app.devtools.demo import frozen_on, workday_on_or_before
from app.devtools.demo.people import Cast, build_actor
from app.funding.initiatives import queries as initiatives
from app.funding.initiatives.models import Initiative
from app.funding.payments import queries
from app.funding.payments.domain import RequestContent
from app.funding.payments.domain.account import spread_over_lines
from app.funding.payments.models import PaymentRequest
from app.funding.payments.services import adjusting, requesting
from app.funding.payments.services.reviewing import confirm_as_shown
from app.kernel.core.actor import Actor, Role
from app.kernel.text.table_writer import Ore, to_csv


def play_payments(cast: Cast, today: date) -> None:
    """Enter the planned payments of past years, and two payment requests for this year."""
    clerk, director = build_actor(cast.people["jonas"], Role.ADMINISTRATOR), cast.director
    session, ready = cast.session, []
    for initiative in initiatives.list_initiatives(session, director, everything=True):
        if initiative.moved_in or initiative.is_own:  # paid with its own years, or never
            continue
        _enter_past_payments(session, clerk, initiative, today)
        due = queries.compute_due_now(session, initiative, queries.get_account(session, initiative))
        signed = initiative.grant.signed_on < today - timedelta(days=9)
        if due.ore and signed and not queries.check_overdue_reports(session, initiative):
            ready.append((initiative, due.ore // 200 * 100))
    # Owners who can log in are left their own requests to write.
    ready.sort(key=lambda pair: len(initiatives.list_owner_people(session, pair[0])))
    for initiative, ore in ready[:1]:
        requested_on = _choose_request_day(session, initiative, ore, today)
        with frozen_on(requested_on):
            row = _create_checked_request(session, clerk, initiative, ore, "årets första period")
            requesting.approve_request(
                session, actor=director, row=row, version=row.version_id, review=confirm_as_shown(session, row)
            )
            payment_list = requesting.create_payment_list(session, actor=clerk)
        with frozen_on(day := requested_on + timedelta(days=3)):
            requesting.mark_list_paid(session, actor=clerk, listed=payment_list, day=day)
    for initiative, ore in ready[1:2] or ready:
        with frozen_on(workday_on_or_before(today - timedelta(days=1))):
            _create_checked_request(session, clerk, initiative, ore // 200 * 100, "årets andra period")


def _choose_request_day(session: Session, initiative: Initiative, ore: int, today: date) -> date:
    """Request the spring's money in July if that is past, so that the books have it when its participants count."""
    latest, july = today - timedelta(days=9), date(today.year, 7, 6)
    with frozen_on(july):
        is_due = queries.compute_due_now(session, initiative, queries.get_account(session, initiative)).ore >= ore
    return july if is_due and initiative.grant.signed_on < july < latest else latest


def _enter_past_payments(session: Session, clerk: Actor, initiative: Initiative, today: date) -> None:
    plan = [(payment.due_on, payment.ore) for payment in initiatives.list_planned_payments(session, initiative)]
    for number, (planned, ore) in enumerate(plan):
        day = max(planned, initiative.grant.signed_on)
        if day.year < today.year and (amounts := spread_over_lines(queries.get_account(session, initiative), ore)):
            entry = adjusting.Adjustment(clerk, initiative, number, f"Verifikation A{initiative.id}{number}")
            with frozen_on(max(day, today - timedelta(days=30))):  # or they would be the overview's news
                adjusting.record_earlier_payment(session, entry, amounts=amounts, day=day)


def _create_checked_request(
    session: Session, clerk: Actor, initiative: Initiative, ore: int, period: str
) -> PaymentRequest:
    """Save, submit and check a payment request, leaving it ready for approval."""
    amounts, payee = (
        spread_over_lines(queries.get_account(session, initiative), ore),
        queries.load_payee(session, initiative),
    )
    kind, _, giro = payee.giros[0].partition(" ")
    book = to_csv(("Kostnad", "Belopp"), [(str(key), Ore(line_ore)) for key, line_ore in amounts.items()])
    row = requesting.save_request(
        session,
        actor=clerk,
        initiative=initiative,
        version=0,
        content_entered=RequestContent(amounts, f"Kostnader för {period}.", kind, giro, payee.signatory),
        uploads=[("Kostnader.csv", book)],
    )
    requesting.submit_request(session, actor=clerk, row=row, version=row.version_id)
    review = confirm_as_shown(session, row)
    requesting.mark_request_checked(session, actor=clerk, row=row, version=row.version_id, review=review)
    return row
