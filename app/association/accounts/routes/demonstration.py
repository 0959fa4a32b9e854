"""Lets visitors to the demonstration switch between its people, and sign minutes, without typing any credentials.

Templates call the ``get_shown_*`` functions to fill in the published password and the current authenticator code.
"""

import flask
from flask import Blueprint, Response, abort, request
from sqlalchemy.exc import SQLAlchemyError

from app.association.accounts import queries
from app.association.accounts.domain.demonstration import PUBLISHED_PASSWORD, ROLES, DemoRole
from app.association.accounts.routes.login_pages import redirect_within_site
from app.association.accounts.routes.sessions import start_session
from app.association.accounts.services import demonstration, sessions
from app.kernel.core.settings import settings
from app.kernel.database import db
from app.kernel.http import ui
from app.kernel.http.authz import PUBLIC, SIGNED_IN, current_actor, require_actor, requires
from app.kernel.http.web import ViewResponse

pages = Blueprint("demonstration", __name__, url_prefix="/demonstration")


@pages.before_request
def require_open_demonstration() -> None:
    if not demonstration.is_open(db.session()):
        abort(404)


def is_open() -> bool:
    """Return whether the page layout offers the demonstration's roles. Safe on the error page for a lost database."""
    association = ui.association_of_page() if settings().is_trial else None
    if association is None or not association.is_demonstration:
        return False  # known from the page's header, without a query
    try:
        return demonstration.is_open(db.session())
    except SQLAlchemyError:
        return False


def list_roles() -> list[DemoRole]:
    return list(ROLES) if is_open() else []


def get_own_email() -> str:
    actor = current_actor()
    if actor is None or not actor.user_id:  # the server warms its pages up as a director without a login
        return ""
    return queries.get_user(db.session(), actor.user_id).email


def get_shown_password() -> str:
    """Return the password to fill in, or "" unless the user's is the published one."""
    if demonstration.is_open(db.session()) and demonstration.find_published_login(db.session(), get_own_email()):
        return PUBLISHED_PASSWORD
    return ""


def get_shown_code(factors: queries.SecondFactors) -> str:
    return demonstration.compute_code(factors) if demonstration.is_open(db.session()) else ""


@pages.post("/roll")
@requires(PUBLIC)
def switch_role() -> ViewResponse:
    """Log in as one of the demonstration's people, in place of whoever is logged in."""
    email = request.form["login"]
    if email != get_own_email():
        _log_in_as(email)
    return redirect_within_site(request.args.get("next"))


def _log_in_as(email: str) -> None:
    actor = current_actor()
    with db.transaction() as session:
        login = demonstration.log_in_as(session, email, user_agent=request.user_agent.string)
        if actor is not None:
            sessions.logout(session, actor=actor, token=flask.session["_user_id"])
    start_session(login)  # with a new CSRF token, so that a form in another tab cannot act as the new person


@pages.get("/kod")
@requires(SIGNED_IN)
def code() -> ViewResponse:
    """Give the signing page a new code, since reading the minutes takes longer than a code lasts."""
    factors = queries.load_second_factors(db.session(), require_actor().user_id)
    return Response(get_shown_code(factors), mimetype="text/plain")
