"""Pages for the members' contributions: the distribution key, requests and payments."""

from datetime import timedelta

from flask import Blueprint, render_template, request

from app.finance.budget import forms, queries, routes
from app.finance.budget.domain import HANDLE_BUDGET, SEE_BUDGET, sharing
from app.finance.budget.models import ContributionYear
from app.finance.budget.services import contributing
from app.funding.figures.services import render_workbook
from app.funding.payments import queries as payments
from app.funding.payments.domain import GIROS
from app.kernel.core import clock
from app.kernel.database import audit_log, db
from app.kernel.http.authz import require_actor, requires
from app.kernel.http.forms import VersionForm
from app.kernel.http.web import (
    GET_POST,
    ViewResponse,
    download_stored,
    download_xlsx,
    flash_and_redirect,
    redirect_to,
)
from app.kernel.text.swedish import pluralize

pages = Blueprint("contributions", __name__, url_prefix="/bidrag")
_MEMBER = "/<int:year>/medlemmar/<int:member_id>"
_TO_PAY = timedelta(days=30)
_PARTS = {1: "Allt som återstår", 2: "Ett halvår", 3: "Ett tertial", 4: "Ett kvartal"}


def _found(year: int) -> ContributionYear:
    return db.or_404(queries.contribution_year(db.session(), queries.known_year(year)))


@pages.get("")
@requires(SEE_BUDGET)
def index() -> ViewResponse:
    """Show the current year's contributions."""
    return year(clock.today().year)


@pages.get("/<int:year>")
@requires(SEE_BUDGET)
def year(year: int) -> ViewResponse:
    """Show each member's decided, requested and received contribution for a year."""
    session, around = db.session(), routes.of_year("contributions.year", year)
    found = queries.contribution_year(session, year)
    return render_template(
        "finance/budget/contributions.html",
        found=found,
        standings=queries.standings(found),
        day=clock.today(),
        events=audit_log.list_entries(session, found) if found else (),
        **around,
    )


@pages.get("/<int:year>/bidrag.xlsx")
@requires(SEE_BUDGET)
def workbook(year: int) -> ViewResponse:
    """Download a year's contributions as an Excel file."""
    title, table = f"Medlemsbidrag {year}", sharing.table(year, queries.standings(_found(year)))
    return download_xlsx(render_workbook(title, [table]), title)


@pages.route("/<int:year>/nyckel", methods=GET_POST)
@requires(HANDLE_BUDGET)
def share_out(year: int) -> ViewResponse:
    """Split a year's total between the members, prefilling the nearest year's key."""
    session = db.session()
    members = sharing.keyed(queries.members(session, queries.known_year(year)))
    before, keys, known = queries.nearest_contributions(session, year), {}, {}
    if before:
        keys = {
            one.member_id: sharing.key_words(one.key, before.basis, unit=False)
            for one in before.contributions
        }
        version = before.version_id if before.year == year else 0
        known = {"total": before.ore, "basis": before.basis, "version": version}
    form = forms.key_form(members, keys, **known)
    if form.validate_on_submit():
        typed = form.keys()
        if not form.summary_errors and form.run_service(
            contributing.share_out,
            actor=require_actor(),
            year=year,
            version=form.expected_version,
            ore=form.total.data or 0,
            basis=sharing.Basis(form.basis.data),
            keys=typed,
        ):
            return flash_and_redirect("Bidragen är fördelade.", ".year", year=year)
    return _again(form, year, "finance/budget/key.html", before=before)


def _again(form: VersionForm, year: int, template: str, **values: object) -> ViewResponse:
    """Render a form with the current version, so that it can be resubmitted after a conflict."""
    found = queries.contribution_year(db.session(), year)
    form.version.data = found.version_id if found else 0
    return form.render(template, year=year, **values)


@pages.route("/<int:year>/begar", methods=GET_POST)
@requires(HANDLE_BUDGET)
def ask(year: int) -> ViewResponse:
    """Request the members' contributions, in full or as an instalment."""
    found, parts = _found(year), request.args.get("delar", 1, type=int)
    standings = [one for one in queries.standings(found) if one.to_request]
    if not standings:
        return redirect_to(".year", year=year)
    kind, _, giro = (found.giro or payments.get_association_giro(db.session())).partition(" ")
    form = forms.request_form(
        standings,
        queries.addresses(db.session(), money=True),
        parts if parts in _PARTS else 1,
        due_on=clock.today() + _TO_PAY,
        giro_kind=kind or next(iter(GIROS)),
        giro=giro,
    )
    if form.validate_on_submit():
        asking = form.asking(standings)
        if form.run_service(
            contributing.request,
            actor=require_actor(),
            year=year,
            version=form.expected_version,
            asking=asking,
        ):
            by_hand = sum(not email for _, email in asking.asked.values())
            done = (
                f"Begäran är diarieförd för {pluralize(len(asking.asked), 'medlem', 'medlemmar')}"
            )
            rest = (
                f". {by_hand} saknar e-post: hämta brevet på medlemmens sida och skicka det själv."
            )
            return flash_and_redirect(
                done + (rest if by_hand else " och skickas nu med e-post."), ".year", year=year
            )
    return _again(
        form, year, "finance/budget/request.html", standings=standings, parts=_PARTS, chosen=parts
    )


@pages.get(_MEMBER)
@requires(SEE_BUDGET)
def member(year: int, member_id: int) -> ViewResponse:
    """Show one member's requests and payments."""
    return _member_page(year, member_id)


def _member_page(year: int, member_id: int, form: forms.ReceiveForm | None = None) -> ViewResponse:
    found = _found(year)
    row = queries.contribution(found, member_id)
    standing = queries.standing(found, row)
    awaited = max(standing.requested - standing.received, 0) or standing.to_receive
    return _again(
        form or forms.ReceiveForm(ore=awaited, day=clock.today()),
        year,
        "finance/budget/member.html",
        row=row,
        standing=standing,
        day=clock.today(),
        handles=require_actor().may(HANDLE_BUDGET),
    )


@pages.post(_MEMBER)
@requires(HANDLE_BUDGET)
def receive(year: int, member_id: int) -> ViewResponse:
    """Record a payment received from a member."""
    form = forms.ReceiveForm()
    if form.run_on_submit(contributing.receive, year=year, member_id=member_id):
        return flash_and_redirect("Inbetalningen är registrerad.", ".year", year=year)
    return _member_page(year, member_id, form)


@pages.route(f"{_MEMBER}/beslut", methods=GET_POST)
@requires(HANDLE_BUDGET)
def decide(year: int, member_id: int) -> ViewResponse:
    """Record the contribution that a member has decided on, and its reference."""
    found = _found(year)
    row = queries.contribution(found, member_id)
    form = forms.DecidedForm(decided=row.ore, reference=row.reference, version=found.version_id)
    if form.run_on_submit(
        contributing.decide, year=year, member_id=member_id, version=form.expected_version
    ):
        return flash_and_redirect(
            "Beslutet är registrerat.", ".member", year=year, member_id=member_id
        )
    return _again(form, year, "finance/budget/decide.html", row=row)


@pages.route(f"{_MEMBER}/paminn", methods=GET_POST)
@requires(HANDLE_BUDGET)
def remind(year: int, member_id: int) -> ViewResponse:
    """E-mail a member a reminder of its overdue contribution."""
    found = _found(year)
    standing = queries.standing(found, queries.contribution(found, member_id))
    form = forms.AddressForm(email=queries.addresses(db.session(), money=True).get(member_id))
    given = {"year": year, "member_id": member_id}
    if form.run_on_submit(contributing.remind, **given):
        return flash_and_redirect(
            f"Påminnelsen skickas med e-post till {standing.name}.", ".year", year=year
        )
    if not (ore := standing.overdue(clock.today())):
        return redirect_to(".member", **given)
    return _again(form, year, "finance/budget/remind.html", standing=standing, ore=ore)


@pages.post(f"{_MEMBER}/poster/<int:entry_id>")
@requires(HANDLE_BUDGET)
def strike(year: int, member_id: int, entry_id: int) -> ViewResponse:
    """Void a payment request or a recorded payment."""
    routes.press(
        "Posten är makulerad.",
        contributing.strike,
        year=year,
        member_id=member_id,
        entry_id=entry_id,
    )
    return redirect_to(".member", year=year, member_id=member_id)


@pages.get(f"{_MEMBER}/poster/<int:entry_id>/begaran.docx")
@requires(SEE_BUDGET)
def letter(year: int, member_id: int, entry_id: int) -> ViewResponse:
    """Download a contribution request letter as it was sent."""
    entries = queries.contribution(_found(year), member_id).entries
    files = (one.file_version for one in entries if one.id == entry_id)
    return download_stored(db.or_404(next(files, None)))
