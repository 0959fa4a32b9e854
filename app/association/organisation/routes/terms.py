"""A new term of office: fill the board's places, review the change, and save it whole."""

from contextlib import suppress
from typing import Any

from flask import request

from app.association.accounts import queries as accounts
from app.association.organisation import queries
from app.association.organisation.domain.charter import compute_term
from app.association.organisation.domain.permissions import MANAGE_ASSOCIATION
from app.association.organisation.domain.terms import suggest_first_day
from app.association.organisation.forms.terms import TermForm
from app.association.organisation.queries import settings as settings_queries
from app.association.organisation.routes import pages
from app.association.organisation.services import terms
from app.kernel.core import clock
from app.kernel.database import db
from app.kernel.http.authz import require_actor, requires
from app.kernel.http.web import GET_POST, ViewResponse, flash_and_redirect


class _RollBackError(Exception):
    """Ends the transaction of a preview."""


@pages.route("/forbundet/ny-mandatperiod", methods=GET_POST)
@requires(MANAGE_ASSOCIATION)
def new_term() -> ViewResponse:
    session = db.session()
    places, charter = terms.list_places(session), settings_queries.get_charter(session)
    holders = [place.holder for place in places if place.holder]
    first_day = suggest_first_day(holders, charter, clock.today())
    last_day = compute_term(first_day, charter).last_day
    form = TermForm.for_places(places, accounts.list_people(session), first_day, last_day)
    board, action = queries.get_board(session), request.form.get("do")
    if form.validate_on_submit() and action != "edit":
        values: dict[str, Any] = {
            "actor": require_actor(),
            "first_day": form.first_day.data,
            "last_day": form.last_day.data,
            "appointments": form.to_appointments(),
            "ending_seat_ids": request.form.getlist("ending", type=int),
        }
        if action == "save":
            if form.run_service(terms.start_term, **values):
                message = "Mandatperioden är sparad. Bjud in de nya under Personer."
                return flash_and_redirect(message, "association.body", body_id=board.id)
        elif change := _preview_term(form, values):
            page = "association/organisation/term_review.html"
            return form.render(page, board=board, change=change)
    return form.render("association/organisation/term.html", board=board, places=places)


def _preview_term(form: TermForm, values: dict[str, Any]) -> terms.TermChange | None:
    """Make the change and roll it back, so that the review and its errors are the real ones."""
    change = None
    with suppress(_RollBackError), form.catch_domain_errors(), db.transaction() as session:
        change = terms.start_term(session, **values)
        raise _RollBackError
    return change
