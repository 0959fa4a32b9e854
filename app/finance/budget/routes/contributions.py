"""Pages for the members' contributions: the distribution key, requests and payments."""

from datetime import timedelta

from flask import Blueprint, render_template, request

from app.finance.budget import forms, queries, routes
from app.finance.budget.domain import HANDLE_BUDGET, SEE_BUDGET, contribution_shares
from app.finance.budget.models import ContributionYear
from app.finance.budget.services import contributions
from app.funding.figures.services import render_workbook
from app.funding.payments import queries as payments
from app.funding.payments.domain.requests import GIROS
from app.kernel.core import clock
from app.kernel.database import audit_log, db
from app.kernel.http.authz import require_actor, requires
from app.kernel.http.forms import VersionForm
from app.kernel.http.web import GET_POST, ViewResponse, download_stored, download_xlsx, flash_and_redirect, redirect_to
from app.kernel.text.swedish import pluralize

pages = Blueprint("contributions", __name__, url_prefix="/bidrag")
_MEMBER = "/<int:year>/medlemmar/<int:member_id>"
_DEFAULT_PAYMENT_PERIOD = timedelta(days=30)
_INSTALMENT_LABELS = {1: "Allt som återstår", 2: "Ett halvår", 3: "Ett tertial", 4: "Ett kvartal"}


def _get_contribution_year_or_404(year: int) -> ContributionYear:
    return db.or_404(queries.find_contribution_year(db.session(), queries.require_budget_year(year)))


@pages.get("")
@requires(SEE_BUDGET)
def index() -> ViewResponse:
    """Show the current year's contributions."""
    return year(clock.today().year)


@pages.get("/<int:year>")
@requires(SEE_BUDGET)
def year(year: int) -> ViewResponse:
    """Show each member's decided, requested and received contribution for a year."""
    session, year_context = db.session(), routes.build_year_context("contributions.year", year)
    contribution_year = queries.find_contribution_year(session, year)
    shares = queries.list_member_shares(contribution_year)
    return render_template(
        "finance/budget/contributions.html",
        contribution_year=contribution_year,
        shares=shares,
        totals=contribution_shares.sum_shares(shares),
        day=clock.today(),
        events=audit_log.list_entries(session, contribution_year) if contribution_year else (),
        **year_context,
    )


@pages.get("/<int:year>/bidrag.xlsx")
@requires(SEE_BUDGET)
def workbook(year: int) -> ViewResponse:
    """Download a year's contributions as an Excel file."""
    shares = queries.list_member_shares(_get_contribution_year_or_404(year))
    title, table = f"Medlemsbidrag {year}", contribution_shares.build_contributions_table(year, shares)
    return download_xlsx(render_workbook(title, [table]), title)


@pages.route("/<int:year>/nyckel", methods=GET_POST)
@requires(HANDLE_BUDGET)
def share_out(year: int) -> ViewResponse:
    """Split a year's total between the members, prefilling the nearest year's key."""
    session = db.session()
    members = contribution_shares.list_members_needing_key(
        queries.list_members(session, queries.require_budget_year(year))
    )
    nearest_year, key_texts, initial_values = (queries.find_nearest_contribution_year(session, year), {}, {})
    if nearest_year:
        key_texts = {
            contribution.member_id: contribution_shares.format_key(contribution.key, nearest_year.basis, unit=False)
            for contribution in nearest_year.contributions
        }
        version = nearest_year.version_id if nearest_year.year == year else 0
        initial_values = {"total": nearest_year.ore, "basis": nearest_year.basis, "version": version}
    form = forms.build_key_form(members, key_texts, **initial_values)
    if form.validate_on_submit():
        entered_keys = form.keys()
        if not form.summary_errors and form.run_service(
            contributions.split_contributions,
            actor=require_actor(),
            year=year,
            version=form.expected_version,
            ore=form.total.data or 0,
            basis=contribution_shares.Basis(form.basis.data),
            keys=entered_keys,
        ):
            return flash_and_redirect("Bidragen är fördelade.", ".year", year=year)
    return _render_with_current_version(form, year, "finance/budget/key.html", before=nearest_year)


def _render_with_current_version(form: VersionForm, year: int, template: str, **context: object) -> ViewResponse:
    """Render a form with the current version, so that it can be resubmitted after a conflict."""
    contribution_year = queries.find_contribution_year(db.session(), year)
    form.version.data = contribution_year.version_id if contribution_year else 0
    return form.render(template, year=year, **context)


@pages.route("/<int:year>/begar", methods=GET_POST)
@requires(HANDLE_BUDGET)
def ask(year: int) -> ViewResponse:
    """Request the members' contributions, in full or as an instalment."""
    contribution_year, instalment_count = (_get_contribution_year_or_404(year), request.args.get("delar", 1, type=int))
    shares = [share for share in queries.list_member_shares(contribution_year) if share.to_request]
    if not shares:
        return redirect_to(".year", year=year)
    giro_kind, _, giro = (contribution_year.giro or payments.get_association_giro(db.session())).partition(" ")
    form = forms.build_request_form(
        shares,
        queries.map_invoice_addresses(db.session()),
        instalment_count if instalment_count in _INSTALMENT_LABELS else 1,
        due_on=clock.today() + _DEFAULT_PAYMENT_PERIOD,
        giro_kind=giro_kind or next(iter(GIROS)),
        giro=giro,
    )
    if form.validate_on_submit():
        payment_request = form.build_request(shares)
        if form.run_service(
            contributions.request_contributions,
            actor=require_actor(),
            year=year,
            version=form.expected_version,
            payment_request=payment_request,
        ):
            without_email_count = sum(not email for _, email in payment_request.by_member.values())
            names = [share.name for share in shares if share.member_id in payment_request.by_member]
            message = f"Begäran är diarieförd för {pluralize(len(names), names[0], 'medlemmar')}"
            manual_note = (
                f". {without_email_count} saknar e-post: hämta brevet på medlemmens sida och skicka det själv."
            )
            return flash_and_redirect(
                message + (manual_note if without_email_count else " och skickas nu med e-post."), ".year", year=year
            )
    return _render_with_current_version(
        form, year, "finance/budget/request.html", shares=shares, parts=_INSTALMENT_LABELS, chosen=instalment_count
    )


@pages.get(_MEMBER)
@requires(SEE_BUDGET)
def member(year: int, member_id: int) -> ViewResponse:
    """Show one member's requests and payments."""
    return _render_member_page(year, member_id)


def _render_member_page(year: int, member_id: int, form: forms.ReceiveForm | None = None) -> ViewResponse:
    contribution_year = _get_contribution_year_or_404(year)
    contribution = queries.get_contribution(contribution_year, member_id)
    share = queries.build_member_share(contribution_year, contribution)
    expected_ore = share.unpaid or share.to_receive
    return _render_with_current_version(
        form or forms.ReceiveForm(ore=expected_ore, day=clock.today()),
        year,
        "finance/budget/member.html",
        row=contribution,
        share=share,
        day=clock.today(),
        may_manage=require_actor().may(HANDLE_BUDGET),
    )


@pages.post(_MEMBER)
@requires(HANDLE_BUDGET)
def receive(year: int, member_id: int) -> ViewResponse:
    """Record a payment received from a member."""
    form = forms.ReceiveForm()
    if form.run_on_submit(contributions.record_payment, year=year, member_id=member_id):
        return flash_and_redirect("Inbetalningen är registrerad.", ".year", year=year)
    return _render_member_page(year, member_id, form)


@pages.route(f"{_MEMBER}/beslut", methods=GET_POST)
@requires(HANDLE_BUDGET)
def decide(year: int, member_id: int) -> ViewResponse:
    """Record the contribution that a member has decided on, and its reference."""
    contribution_year = _get_contribution_year_or_404(year)
    contribution = queries.get_contribution(contribution_year, member_id)
    form = forms.DecidedForm(
        decided=contribution.ore, reference=contribution.reference, version=contribution_year.version_id
    )
    if form.run_on_submit(
        contributions.record_member_decision, year=year, member_id=member_id, version=form.expected_version
    ):
        return flash_and_redirect("Beslutet är registrerat.", ".member", year=year, member_id=member_id)
    return _render_with_current_version(form, year, "finance/budget/decide.html", row=contribution)


@pages.route(f"{_MEMBER}/paminn", methods=GET_POST)
@requires(HANDLE_BUDGET)
def remind(year: int, member_id: int) -> ViewResponse:
    """E-mail a member a reminder of its overdue contribution."""
    contribution_year = _get_contribution_year_or_404(year)
    share = queries.build_member_share(contribution_year, queries.get_contribution(contribution_year, member_id))
    form = forms.AddressForm(email=queries.map_invoice_addresses(db.session()).get(member_id))
    url_args = {"year": year, "member_id": member_id}
    if form.run_on_submit(contributions.send_reminder, **url_args):
        return flash_and_redirect(f"Påminnelsen skickas med e-post till {share.name}.", ".year", year=year)
    if not (ore := share.overdue(clock.today())):
        return redirect_to(".member", **url_args)
    return _render_with_current_version(form, year, "finance/budget/remind.html", share=share, ore=ore)


@pages.post(f"{_MEMBER}/poster/<int:entry_id>")
@requires(HANDLE_BUDGET)
def strike(year: int, member_id: int, entry_id: int) -> ViewResponse:
    """Void a payment request or a recorded payment."""
    routes.run_button_action(
        "Posten är makulerad.", contributions.void_entry, year=year, member_id=member_id, entry_id=entry_id
    )
    return redirect_to(".member", year=year, member_id=member_id)


@pages.get(f"{_MEMBER}/poster/<int:entry_id>/begaran.docx")
@requires(SEE_BUDGET)
def letter(year: int, member_id: int, entry_id: int) -> ViewResponse:
    """Download a contribution request letter as it was sent."""
    entries = queries.get_contribution(_get_contribution_year_or_404(year), member_id).entries
    files = (entry.file_version for entry in entries if entry.id == entry_id)
    return download_stored(db.or_404(next(files, None)))
