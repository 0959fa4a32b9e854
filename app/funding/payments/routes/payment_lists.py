"""Pages for all payments: pending requests, lists for the accounting firm, yearly totals."""

from collections.abc import Iterable

from flask import Blueprint, flash, render_template, request

from app.funding.applications.queries.doubts import list_doubts
from app.funding.ledger.domain.activities import label_activities
from app.funding.ledger.domain.entries import Measure
from app.funding.ledger.queries import read_grants
from app.funding.payments import documents, forms, queries, routes
from app.funding.payments.domain.requests import HANDLE_MONEY, SEE_PAYMENTS, WITH_ASSOCIATION, RequestState
from app.funding.payments.domain.years import list_columns
from app.funding.payments.models import PaymentList, PaymentRequest
from app.funding.payments.policies import withhold_notes
from app.funding.payments.queries import debts
from app.funding.payments.queries.citations import map_citations
from app.funding.payments.services import confirmations, requests
from app.kernel.core import clock
from app.kernel.core.errors import DomainError, NotFound, format_error
from app.kernel.core.panels import PanelLink
from app.kernel.database import db, edit_conflicts
from app.kernel.http.authz import require_actor, requires
from app.kernel.http.web import ViewResponse, download_xlsx, flash_and_redirect, redirect_to

pages = Blueprint("payments", __name__, url_prefix="/utbetalningar")


def _get_year_or_404() -> int:
    """Return the requested year, or this year; 404 for another without grants or payments."""
    year = request.args.get("ar", clock.today().year, type=int)
    if year not in queries.list_payment_years(db.session()):
        raise NotFound("Inget är beviljat eller betalt det året.")
    return year


def _compute_list_version(payment_requests: Iterable[PaymentRequest]) -> int:
    return edit_conflicts.content_version(
        [(payment_request.id, payment_request.version_id) for payment_request in payment_requests]
    )


def _build_request_link(payment_request: PaymentRequest) -> PanelLink:
    """Build a request's list row, noting anything that blocks it."""
    session, (kind, label) = db.session(), payment_request.tag
    note = f"{payment_request.amount_words} till {payment_request.payee}, {payment_request.giro.lower()}"
    blockers: list[DomainError] = []
    note += " (nytt konto)" if payment_request.account_confirmed_by_id else ""
    if payment_request.state in WITH_ASSOCIATION and (
        blockers := queries.check_overdue_reports(session, payment_request.initiative)
    ):
        kind, label = "warning", "Väntar på rapport"
    elif payment_request.state in WITH_ASSOCIATION and payment_request.initiative.payments_missing:
        kind, label = "warning", "Tidigare utbetalningar okända"
    elif payment_request.state is RequestState.APPROVED and (
        blockers := queries.check_request(session, payment_request)
    ):
        kind, label = "late", "Ryms inte längre"
    reasons = [format_error(error) for error in blockers[:1]]
    if not blockers and confirmations.needs_reconfirmation(session, payment_request):
        kind, label = "warning", "Villkor att bekräfta"
        reasons.append("Beslutet har villkor som inte bekräftades vid attesten.")
    is_unpaid = payment_request.state in {*WITH_ASSOCIATION, RequestState.APPROVED}
    doubts = list_doubts(session, payment_request.initiative.application_ids) if is_unpaid else []
    if any(doubt.holds for doubt in doubts):
        kind, label = "warning", "Väntar på grund av beslutet"
    explanation = " ".join([*(doubt.sentence for doubt in doubts), *reasons, payment_request.account_warning]).strip()
    text = f"{payment_request.initiative.name}, rekvisition {payment_request.number}"
    return PanelLink(text, payment_request.place, ". ".join(filter(None, (note, explanation))), label, kind)


@pages.get("")
@requires(SEE_PAYMENTS)
def index() -> ViewResponse:
    """Show the pending requests, the payment lists and the payments made during a year."""
    session, year = db.session(), _get_year_or_404()
    waiting = queries.list_requests_in_states(session, WITH_ASSOCIATION | {RequestState.RETURNED})
    approved = queries.list_requests_in_states(session, {RequestState.APPROVED})
    listable = [row for row in approved if requests.can_be_listed(session, row)]
    paid = withhold_notes(session, require_actor(), queries.list_paid_in_year(session, year))
    citations = map_citations(session, paid)
    return render_template(
        "funding/payments/index.html",
        waiting=[_build_request_link(payment_request) for payment_request in waiting],
        approved=[
            _build_request_link(payment_request)
            for payment_request in approved
            if payment_request.payment and not payment_request.payment.list_id
        ],
        to_list=sum(row.gross_ore for row in listable),
        list_version=_compute_list_version(listable),
        lists=queries.list_payment_lists(session, year),
        claims=withhold_notes(session, require_actor(), queries.list_outstanding_claims(session)),
        unclaimed=debts.list_unclaimed(session),
        payments=paid,
        heading=Measure.PAID_IN_YEAR.heading(year),
        total=read_grants(session, [year]).total(Measure.PAID_IN_YEAR, year),
        citations=citations,
        places=routes.map_places(*citations.values()),
        year=year,
        years=[listed_year for listed_year in queries.list_payment_years(session) if listed_year <= clock.today().year],
        may_manage=require_actor().may(HANDLE_MONEY),
    )


@pages.get("/betalningar.xlsx")
@requires(SEE_PAYMENTS)
def workbook() -> ViewResponse:
    """Download a year's payments as an Excel file."""
    year = _get_year_or_404()
    paid = withhold_notes(db.session(), require_actor(), queries.list_paid_in_year(db.session(), year))
    content = documents.render_paid_payments(db.session(), f"Betalningar {year}", paid)
    return download_xlsx(content, f"Betalningar {year}")


@pages.get("/insatser")
@requires(SEE_PAYMENTS)
def by_initiative() -> ViewResponse:
    """Show the granted, paid and remaining amounts per initiative for a year."""
    session, year = db.session(), _get_year_or_404()
    accounts, years = (queries.list_accounts_for_year(session, year), queries.list_payment_years(session))
    return render_template(
        "funding/payments/year.html",
        accounts=accounts,
        year=year,
        years=years,
        labels=label_activities(account.activity for *_, account in accounts),
        columns=list_columns(year),
    )


@pages.get("/insatser.xlsx")
@requires(SEE_PAYMENTS)
def year_workbook() -> ViewResponse:
    """Download a year's amounts per initiative as an Excel file."""
    year = _get_year_or_404()
    title = f"Beviljat och utbetalt {year}"
    content = documents.render_year_summary(title, year, queries.list_accounts_for_year(db.session(), year))
    return download_xlsx(content, title)


@pages.post("/listor")
@requires(HANDLE_MONEY)
def make_list() -> ViewResponse:
    """Put the approved requests on a new payment list."""
    approved = queries.list_requests_in_states(db.session(), {RequestState.APPROVED})
    listable = [row for row in approved if requests.can_be_listed(db.session(), row)]
    form = forms.StepForm(version=_compute_list_version(listable))
    if listable and form.is_stale():
        return redirect_to(".index")
    payment_list = form.run_for_result(requests.create_payment_list, actor=require_actor())
    if payment_list is None:
        flash(form.general_errors[0], "info")
        return redirect_to(".index")
    return flash_and_redirect("Listan är klar att hämta.", ".show_list", number=payment_list.number)


@pages.get("/listor/<int:number>")
@requires(SEE_PAYMENTS)
def show_list(number: int) -> ViewResponse:
    """Show one payment list."""
    return _render_list_page(queries.get_payment_list(db.session(), number), forms.PaidForm())


@pages.post("/listor/<int:number>")
@requires(HANDLE_MONEY)
def list_paid(number: int) -> ViewResponse:
    """Record that the accounting firm has paid a payment list."""
    payment_list, form = queries.get_payment_list(db.session(), number), forms.PaidForm()
    if form.validate_on_submit() and form.run_service(
        requests.mark_list_paid, actor=require_actor(), listed=payment_list, day=form.day.data
    ):
        message = "Listan är registrerad som betald."
        if payment_list.unpaid:
            message = "Listan är registrerad som betald, utom det som väntar på grund av beslutet."
        return flash_and_redirect(message, ".show_list", number=number)
    return _render_list_page(payment_list, form)


def _render_list_page(payment_list: PaymentList, form: forms.PaidForm) -> ViewResponse:
    to_pay = documents.sum_to_transfer(db.session(), payment_list)
    return form.render(
        "funding/payments/list.html",
        listed=payment_list,
        to_pay=to_pay,
        held=payment_list.unpaid_gross_ore - to_pay,
        rows=[_build_request_link(payment.request) for payment in payment_list.payments if payment.request],
        may_manage=require_actor().may(HANDLE_MONEY),
    )


@pages.get("/listor/<int:number>/lista.xlsx")
@requires(SEE_PAYMENTS)
def list_workbook(number: int) -> ViewResponse:
    """Download a payment list in Excel, for the accounting firm."""
    content = documents.render_payment_list(db.session(), queries.get_payment_list(db.session(), number))
    return download_xlsx(content, f"Utbetalningslista {number}")
