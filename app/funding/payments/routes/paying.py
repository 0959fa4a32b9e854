"""Pages for all payments: pending requests, lists for the accounting firm, yearly totals."""

from collections.abc import Iterable

from flask import Blueprint, flash, render_template, request

from app.funding.ledger.domain import Measure
from app.funding.ledger.domain.activities import label_activities
from app.funding.ledger.queries import read_grants
from app.funding.payments import documents, forms, queries, routes
from app.funding.payments.domain import HANDLE_MONEY, SEE_PAYMENTS, WITH_ASSOCIATION, RequestState
from app.funding.payments.domain.years import list_columns
from app.funding.payments.models import PaymentList, PaymentRequest
from app.funding.payments.policies import withhold_notes
from app.funding.payments.services import requesting
from app.kernel.core import clock
from app.kernel.core.errors import NotFound, format_error
from app.kernel.core.hooks import PanelLink
from app.kernel.database import db, editing
from app.kernel.http.authz import require_actor, requires
from app.kernel.http.web import ViewResponse, download_xlsx, flash_and_redirect, redirect_to

pages = Blueprint("payments", __name__, url_prefix="/utbetalningar")


def _year() -> int:
    year = request.args.get("ar", clock.today().year, type=int)
    if year not in queries.years(db.session()):
        raise NotFound("Inget är beviljat eller betalt det året.")
    return year


def _version_of(rows: Iterable[PaymentRequest]) -> int:
    return editing.content_version([(row.id, row.version_id) for row in rows])


def _link(row: PaymentRequest) -> PanelLink:
    """Build a request's list row, noting anything that blocks it."""
    session, (kind, word) = db.session(), row.tag
    note, held = f"{row.amount_words} till {row.payee}, {row.giro.lower()}", []
    note += " (nytt konto)" if row.account_confirmed_by_id else ""
    if row.state in WITH_ASSOCIATION and (held := queries.awaited_reports(session, row.initiative)):
        kind, word = "warning", "Väntar på rapport"
    elif row.state in WITH_ASSOCIATION and row.initiative.payments_missing:
        kind, word = "warning", "Tidigare utbetalningar okända"
    elif row.state is RequestState.APPROVED and (held := queries.faults(session, row)):
        kind, word = "late", "Ryms inte längre"
    text = f"{row.initiative.name}, rekvisition {row.number}"
    return PanelLink(text, row.place, ". ".join([note, *map(format_error, held[:1])]), word, kind)


@pages.get("")
@requires(SEE_PAYMENTS)
def index() -> ViewResponse:
    """Show the pending requests, the payment lists and the payments made during a year."""
    session, year = db.session(), _year()
    waiting = queries.requests_in(session, WITH_ASSOCIATION | {RequestState.RETURNED})
    approved = queries.requests_in(session, {RequestState.APPROVED})
    listable = [row for row in approved if requesting.can_be_listed(session, row)]
    paid = withhold_notes(session, require_actor(), queries.paid_in(session, year))
    return render_template(
        "funding/payments/index.html",
        waiting=[_link(one) for one in waiting],
        approved=[_link(one) for one in approved if one.payment and not one.payment.list_id],
        to_list=sum(row.gross_ore for row in listable),
        list_version=_version_of(listable),
        lists=queries.payment_lists(session, year),
        claims=withhold_notes(session, require_actor(), queries.claims(session)),
        payments=paid,
        heading=Measure.PAID_IN_YEAR.heading(year),
        total=read_grants(session, [year]).total(Measure.PAID_IN_YEAR, year),
        places=routes.places(grant for one in paid for grant in one.grants),
        year=year,
        years=[one for one in queries.years(session) if one <= clock.today().year],
        handles=require_actor().may(HANDLE_MONEY),
    )


@pages.get("/betalningar.xlsx")
@requires(SEE_PAYMENTS)
def workbook() -> ViewResponse:
    """Download a year's payments as an Excel file."""
    year = _year()
    paid = withhold_notes(db.session(), require_actor(), queries.paid_in(db.session(), year))
    content = documents.payments_as_xlsx(f"Betalningar {year}", paid)
    return download_xlsx(content, f"Betalningar {year}")


@pages.get("/insatser")
@requires(SEE_PAYMENTS)
def by_initiative() -> ViewResponse:
    """Show the granted, paid and remaining amounts per initiative for a year."""
    session, year = db.session(), _year()
    every, years = queries.of_year(session, year), queries.years(session)
    return render_template(
        "funding/payments/year.html",
        every=every,
        year=year,
        years=years,
        labels=label_activities(money.activity for *_, money in every),
        columns=list_columns(year),
    )


@pages.get("/insatser.xlsx")
@requires(SEE_PAYMENTS)
def year_workbook() -> ViewResponse:
    """Download a year's amounts per initiative as an Excel file."""
    year = _year()
    title = f"Beviljat och utbetalt {year}"
    content = documents.year_as_xlsx(title, year, queries.of_year(db.session(), year))
    return download_xlsx(content, title)


@pages.post("/listor")
@requires(HANDLE_MONEY)
def make_list() -> ViewResponse:
    """Put the approved requests on a new payment list."""
    approved = queries.requests_in(db.session(), {RequestState.APPROVED})
    listable = [row for row in approved if requesting.can_be_listed(db.session(), row)]
    form = forms.StepForm(version=_version_of(listable))
    if listable and form.is_stale():
        return redirect_to(".index")
    made = form.run_for_result(requesting.make_list, actor=require_actor())
    if made is None:
        flash(form.general_errors[0], "info")
        return redirect_to(".index")
    return flash_and_redirect("Listan är klar att hämta.", ".show_list", number=made.number)


@pages.get("/listor/<int:number>")
@requires(SEE_PAYMENTS)
def show_list(number: int) -> ViewResponse:
    """Show one payment list."""
    return _list_page(queries.payment_list(db.session(), number), forms.PaidForm())


@pages.post("/listor/<int:number>")
@requires(HANDLE_MONEY)
def list_paid(number: int) -> ViewResponse:
    """Record that the accounting firm has paid a payment list."""
    listed, form = queries.payment_list(db.session(), number), forms.PaidForm()
    if form.validate_on_submit() and form.run_service(
        requesting.mark_list_paid, actor=require_actor(), listed=listed, day=form.day.data
    ):
        return flash_and_redirect("Listan är registrerad som betald.", ".show_list", number=number)
    return _list_page(listed, form)


def _list_page(listed: PaymentList, form: forms.PaidForm) -> ViewResponse:
    return form.render(
        "funding/payments/list.html",
        listed=listed,
        rows=[_link(one.request) for one in listed.payments if one.request],
        handles=require_actor().may(HANDLE_MONEY),
    )


@pages.get("/listor/<int:number>/lista.xlsx")
@requires(SEE_PAYMENTS)
def list_workbook(number: int) -> ViewResponse:
    """Download a payment list in Excel, for the accounting firm."""
    content = documents.list_as_xlsx(db.session(), queries.payment_list(db.session(), number))
    return download_xlsx(content, f"Utbetalningslista {number}")
