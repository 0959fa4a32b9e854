"""Pages for one initiative's money: its balances, and the office's adjustments."""

from __future__ import annotations

from collections.abc import Callable
from typing import TYPE_CHECKING, Any

from flask import Blueprint, abort, flash, render_template, request

from app.association.organisation import queries as organisation
from app.documents.files.domain import clean_filename_part
from app.funding.initiatives import queries as initiatives
from app.funding.ledger.domain import Measure
from app.funding.ledger.queries import read_initiative
from app.funding.payments import documents, forms, queries, routes
from app.funding.payments.domain import APPROVE_REQUEST, HANDLE_MONEY, READ_MONEY, TIME_TO_REPAY
from app.funding.payments.domain import account as rules
from app.funding.payments.models import Payment
from app.funding.payments.policies import withhold_notes
from app.funding.payments.services import adjusting
from app.kernel.core import clock
from app.kernel.core.errors import DomainError, NotFound, format_error
from app.kernel.core.money import format_kronor
from app.kernel.database import db
from app.kernel.http.authz import require_actor, requires
from app.kernel.http.web import (
    GET_POST,
    ViewResponse,
    download_xlsx,
    flash_and_redirect,
    redirect_to,
)

if TYPE_CHECKING:
    from app.funding.initiatives.models import Initiative

pages = Blueprint("money", __name__, url_prefix="/insatser/<int:initiative_id>/pengar")


@pages.get("")
@requires(READ_MONEY)
def show(initiative_id: int) -> ViewResponse:
    """Show an initiative's budget lines, payments and changes, and what each § has paid."""
    session, actor = db.session(), require_actor()
    found = initiatives.initiative_for(session, actor, initiative_id, READ_MONEY)
    grants = [one.application for one in initiatives.grants(session, found)]
    cutting = [
        one
        for one, years in queries.lowering(session, found).items()
        if years and one.awaits_agreement
    ]
    summary = routes.summary(session, found, actor)
    return render_template(
        "funding/payments/account.html",
        initiative=found,
        **summary,
        unrecorded=queries.unrecorded(session, found, summary["money"]),
        payments=withhold_notes(session, actor, queries.payments(session, found)),
        paid=read_initiative(session, found).total(Measure.PAID_FOR_YEAR),
        changes=withhold_notes(session, actor, queries.line_changes(session, found)),
        strikable=queries.strikable(session, found),
        plan=initiatives.planned_payments(session, found),
        grants=grants,
        cutting=cutting,
        places=routes.places([*grants, *cutting]),
        events=[
            entry
            for entry in initiatives.list_events(session, actor, found)
            if entry.action.startswith("economy.")
        ],
        handles=actor.may(HANDLE_MONEY),
        unsettled=found in queries.unsettled(session),
    )


@pages.get("/betalningar.xlsx")
@requires(READ_MONEY)
def workbook(initiative_id: int) -> ViewResponse:
    """Download the initiative's payments as an Excel file."""
    session, actor = db.session(), require_actor()
    initiative = initiatives.initiative_for(session, actor, initiative_id, READ_MONEY)
    payments = withhold_notes(session, actor, queries.payments(session, initiative))
    content = documents.payments_as_xlsx("Betalningar", payments)
    return download_xlsx(content, f"Betalningar {clean_filename_part(initiative.name)}")


def _load(initiative_id: int) -> tuple[Initiative, rules.Account]:
    found = initiatives.initiative_for(db.session(), require_actor(), initiative_id, HANDLE_MONEY)
    return found, queries.account(db.session(), found)


def _enters(form: forms.StepForm, act: Callable[..., Any], found: Initiative, **given: Any) -> bool:
    entry = adjusting.Adjusting(
        require_actor(), found, form.expected_version, form.service_kwargs.get("note", "")
    )
    return form.run_service(act, entry, **given)


def _ask(form: forms.StepForm, template: str, found: Initiative, **values: Any) -> ViewResponse:
    form.version.data = queries.version(db.session(), found)
    return form.render(template, initiative=found, **values)


@pages.route("/omfordela", methods=GET_POST)
@requires(HANDLE_MONEY)
def move(initiative_id: int) -> ViewResponse:
    """Move money between two costs, within the office's limit."""
    found, money = _load(initiative_id)
    years = [year for year in money.years if money.of(year)[1:]]
    lines = {one.key.field: one for year in years for one in money.of(year)}
    form = forms.MoveForm()
    form.source.choices = form.target.choices = {"": "Välj kostnad"} | {
        name: f"{one.key} ({format_kronor(one.in_force)})" for name, one in lines.items()
    }
    if form.validate_on_submit():
        ends = {"source": lines[form.source.data].key, "target": lines[form.target.data].key}
        if _enters(form, adjusting.move, found, ore=form.amount.data or 0, **ends):
            return flash_and_redirect("Medlen är flyttade.", ".show", initiative_id=found.id)
    percent = organisation.get_charter(db.session()).move_percent
    limits = [
        (
            year,
            format_kronor(rules.move_limit(money, year, percent)),
            format_kronor(rules.moved_in(money, year)),
        )
        for year in years
    ]
    return _ask(form, "funding/payments/move.html", found, percent=percent, limits=limits)


@pages.route("/tidigare", methods=GET_POST)
@requires(HANDLE_MONEY)
def earlier(initiative_id: int) -> ViewResponse:
    """Enter a payment that was made without a request in Klubba, or note that none was."""
    found, money = _load(initiative_id)
    if request.form.get("do") == "nothing":
        if _enters(forms.StepForm(), adjusting.nothing_earlier, found):
            flash("Det är registrerat att inget har betalats ut tidigare.", "success")
        else:
            flash(format_error(DomainError("payment.changed")), "info")
        return redirect_to(".show", initiative_id=found.id)
    form = forms.with_lines(forms.EarlierForm, money.lines, {})
    if form.validate_on_submit() and _enters(
        form, adjusting.enter_earlier, found, amounts=form.amounts, day=form.day.data
    ):
        return flash_and_redirect("Utbetalningen är registrerad.", ".show", initiative_id=found.id)
    asks = queries.unrecorded(db.session(), found, money)
    return _ask(form, "funding/payments/enter.html", found, kind="earlier", asks=asks)


@pages.route("/aterfor", methods=GET_POST)
@requires(HANDLE_MONEY)
def release(initiative_id: int) -> ViewResponse:
    """Release money that will not be requested back to the frame."""
    found, money = _load(initiative_id)
    spare = {one.key: one.spare for one in money.lines}
    form = forms.with_lines(forms.ReleaseForm, money.lines, spare)
    if form.validate_on_submit() and _enters(form, adjusting.release, found, amounts=form.amounts):
        return flash_and_redirect(
            "Medlen är återförda till ramen.", ".show", initiative_id=found.id
        )
    return _ask(form, "funding/payments/enter.html", found, kind="release")


@pages.route("/aterbetalning", methods=GET_POST)
@requires(HANDLE_MONEY)
def repayment(initiative_id: int) -> ViewResponse:
    """Enter a repayment from the owner."""
    found, money = _load(initiative_id)
    claims = queries.claims(db.session(), found)
    expected = all(one.outstanding == money.owed for one in claims)
    owed = {one.key: one.owed for one in money.lines if expected}
    form = forms.with_lines(forms.RepaymentForm, money.lines, owed)
    if form.validate_on_submit() and _enters(
        form,
        adjusting.enter_repayment,
        found,
        amounts=form.amounts,
        day=form.day.data,
        to_frame=form.goes_to.data == "frame",
    ):
        return flash_and_redirect(
            "Återbetalningen är registrerad.", ".show", initiative_id=found.id
        )
    return _ask(form, "funding/payments/enter.html", found, kind="repayment", claims=claims)


def _claim_form(money: rules.Account, note: str = "") -> forms.ClaimForm:
    data = {"amount": money.owed or None, "day": clock.today() + TIME_TO_REPAY, "note": note}
    form = forms.ClaimForm(data={**data, **forms.giro_fields(queries.own_giro(db.session()))})
    form.giro.label.text = "Förbundets gironummer"
    return form


def _claim(form: forms.ClaimForm) -> adjusting.Claim:
    giro = form.giro_kind.data, form.giro.data or ""
    return adjusting.Claim(form.amount.data or 0, form.day.data, *giro)


@pages.route("/aterkrav", methods=GET_POST)
@requires(HANDLE_MONEY)
def claim(initiative_id: int) -> ViewResponse:
    """Register a claim for repayment from the owner."""
    found, money = _load(initiative_id)
    form = _claim_form(money)
    if form.validate_on_submit() and _enters(form, adjusting.claim_back, found, claim=_claim(form)):
        return flash_and_redirect("Återkravet är registrerat.", ".show", initiative_id=found.id)
    return _ask_back(form, found, money=money, settles=False)


@pages.route("/slutreglera", methods=GET_POST)
@requires(HANDLE_MONEY)
def settle(initiative_id: int) -> ViewResponse:
    """Settle payments against the final report, claiming back what was not used."""
    found, money = _load(initiative_id)
    if found not in queries.unsettled(db.session()):
        flash(format_error(DomainError("payment.not_final")), "info")
        return redirect_to(".show", initiative_id=found.id)
    if money.unknown:
        flash(format_error(DomainError("payment.unknown")), "info")
        return redirect_to(".earlier", initiative_id=found.id)
    claims = queries.claims(db.session(), found)
    form, offset = forms.StepForm(), min(money.owed, money.left)
    money = money.paying(rules.set_off(money))
    if money.owed and not claims:
        waived = "utan-krav" in request.args
        usual = "Enligt slutrapporten har medlen inte använts."
        form = forms.NoteForm() if waived else _claim_form(money, usual)
    if form.validate_on_submit():
        asked = _claim(form) if isinstance(form, forms.ClaimForm) else None
        if _enters(form, adjusting.settle, found, claim=asked):
            return flash_and_redirect("Insatsen är slutreglerad.", ".show", initiative_id=found.id)
    return _ask_back(form, found, money=money, settles=True, claims=claims, offset=offset)


def _ask_back(form: forms.StepForm, found: Initiative, **values: Any) -> ViewResponse:
    paid = {one.request.payee for one in queries.payments(db.session(), found) if one.request}
    return _ask(
        form, "funding/payments/claim.html", found, former=sorted(paid - {found.owner}), **values
    )


@pages.route("/stryk/<kind>/<int:entry_id>", methods=GET_POST)
@requires(APPROVE_REQUEST)
def strike(initiative_id: int, kind: str, entry_id: int) -> ViewResponse:
    """Void an entry that the office has made; a payment needs a second person."""
    session, actor = db.session(), require_actor()
    found = initiatives.initiative_for(session, actor, initiative_id, APPROVE_REQUEST)
    row = queries.strikable(session, found).get((kind, entry_id))
    if row is None:
        raise NotFound("Posten finns inte, eller är redan makulerad.")
    if isinstance(row, Payment) and row.doubted_by_id and actor.may(APPROVE_REQUEST):
        return _confirm(found, row)
    if not actor.may(HANDLE_MONEY):
        abort(403)
    asks, form = isinstance(row, Payment), forms.NoteForm()
    act = adjusting.ask_to_strike if asks else adjusting.strike
    if form.validate_on_submit() and _enters(form, act, found, row=row):
        told = (
            "Posten makuleras när en person till har bekräftat." if asks else "Posten är makulerad."
        )
        return flash_and_redirect(told, ".show", initiative_id=found.id)
    return _ask(form, "funding/payments/strike.html", found, row=row, asks=asks)


def _confirm(found: Initiative, row: Payment) -> ViewResponse:
    form, keeps = forms.StepForm(), request.form.get("do") == "keep"
    if form.validate_on_submit():
        entry = adjusting.Adjusting(
            require_actor(), found, form.expected_version, "" if keeps else row.doubt
        )
        if form.run_service(adjusting.let_stand if keeps else adjusting.strike, entry, row=row):
            told = "Posten står kvar." if keeps else "Posten är makulerad."
            return flash_and_redirect(told, ".show", initiative_id=found.id)
    own = row.doubted_by_id == require_actor().person_id
    return _ask(form, "funding/payments/strike.html", found, row=row, own=own)
