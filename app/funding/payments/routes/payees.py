"""Pages for choosing a party other than the initiative's owner: as a request's payee, or as a bank account's owner."""

from flask import Blueprint, abort

from app.funding.initiatives import queries as initiatives
from app.funding.payments import forms, queries, routes
from app.funding.payments.domain.requests import HANDLE_MONEY, WRITE_REQUEST
from app.funding.payments.queries.payees import list_payee_names
from app.funding.payments.services.payees import record_account_holder
from app.kernel.database import db
from app.kernel.http.authz import require_actor, requires
from app.kernel.http.web import GET_POST, ViewResponse, flash_and_redirect, redirect_to

pages = Blueprint("payees", __name__, url_prefix="/insatser/<int:initiative_id>")


@pages.route("/rekvirera/mottagare", methods=GET_POST)
@requires(WRITE_REQUEST)
def choose(initiative_id: int) -> ViewResponse:
    """Ask for the payee first, so that the request's form is filled in with that party's bank account."""
    session, actor = db.session(), require_actor()
    initiative = initiatives.get_permitted_grant(session, actor, initiative_id, WRITE_REQUEST)
    if not routes.can_write_request(session, actor, initiative):
        abort(403)
    form = forms.PartyForm()
    form.party.choices = {name: name for name in list_payee_names(session, initiative)}
    if form.validate_on_submit():
        return redirect_to("requisitions.write", initiative_id=initiative_id, mottagare=form.chosen_name)
    return form.render("funding/payments/payee.html", initiative=initiative)


@pages.route("/rekvisitioner/<int:number>/konto", methods=GET_POST)
@requires(HANDLE_MONEY)
def account_holder(initiative_id: int, number: int) -> ViewResponse:
    """Let the office record which party a request's bank account (``giro``) belongs to, if that is in doubt."""
    session = db.session()
    initiative = initiatives.get_permitted_grant(session, require_actor(), initiative_id, HANDLE_MONEY)
    row = queries.get_request(session, initiative, number)
    form = forms.PartyForm(version=row.version_id)
    form.party.choices = {name: name for name in (row.payee, *list_payee_names(session, initiative))}
    if form.run_on_submit(record_account_holder, row=row, name=form.chosen_name):
        message = "Kontoinnehavaren är registrerad."
        return flash_and_redirect(message, "requisitions.show", initiative_id=initiative_id, number=number)
    form.version.data = row.version_id  # so that the form can be submitted again after an edit conflict
    affected = [request for request in queries.list_requests(session, initiative) if request.giro == row.giro]
    return form.render("funding/payments/account_holder.html", initiative=initiative, row=row, affected=affected)
