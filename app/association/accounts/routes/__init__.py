"""Logging in and out, loading the current user, and recognising known browsers.

Wrong passwords from elsewhere do not lock out a user in their own browser (ADR 12). The browser
cookie grants no access.
"""

import logging
import secrets
from collections.abc import Iterator
from contextlib import contextmanager
from functools import lru_cache
from typing import cast

import flask
from flask import Blueprint, Response, flash, render_template, request, url_for
from flask_login import login_user, logout_user
from itsdangerous import BadSignature, URLSafeSerializer
from sqlalchemy.exc import OperationalError
from sqlalchemy.orm import Session

from app.association.accounts import queries, services
from app.association.accounts.domain import LAST_SEEN_INTERVAL, KnownBrowser
from app.association.accounts.forms import InvitationForm, LoginForm, SecondStepForm
from app.association.accounts.services import published_password, sessions
from app.association.organisation.queries import seats as seat_queries
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError, format_error
from app.kernel.database import db
from app.kernel.http.authz import PUBLIC, SessionUser, current_actor, requires
from app.kernel.http.rate_limits import client_network
from app.kernel.http.web import ViewResponse, redirect_to, sanitize_redirect_url

_COOKIE = "klubba-webblasare"
_YEAR = 365 * 24 * 3600
_MAX_USERS_PER_BROWSER = 20  # people who share a browser


@lru_cache(maxsize=256)
def _get_cookie_serializer(secret: str | bytes) -> URLSafeSerializer:
    return URLSafeSerializer(secret, salt="known-browser")


def read_known_browser() -> KnownBrowser:
    """Read the browser cookie; without a valid one, return a new browser with no users."""
    try:
        name, user_ids = _get_cookie_serializer(flask.current_app.secret_key or "").loads(
            request.cookies.get(_COOKIE, "")
        )
        return KnownBrowser(str(name), tuple(int(user_id) for user_id in user_ids))
    except BadSignature, TypeError, ValueError:
        return KnownBrowser(secrets.token_urlsafe(12))


def remember_browser(user_id: int) -> None:
    """Add a user to the browser cookie, so that their next login is recognised."""
    browser = read_known_browser()
    user_ids = [user_id, *(other_id for other_id in browser.users if other_id != user_id)][:_MAX_USERS_PER_BROWSER]
    cookie = _get_cookie_serializer(flask.current_app.secret_key or "").dumps([browser.name, user_ids])

    @flask.after_this_request
    def set_cookie(response: Response) -> Response:
        response.set_cookie(_COOKIE, cookie, max_age=_YEAR, httponly=True, samesite="Lax", secure=request.is_secure)
        return response


log = logging.getLogger(__name__)
pages = Blueprint("accounts", __name__)

HOME = "/oversikt"
_REFUSED = 422
_LAPSED = 410
_TOO_MANY = 429
KEPT_PREFIX = "kept-"
LOGIN_VISIT = "login-visit"  # in the cookie: the visit to a provider that led to the login
BROWSER_SECRET = "outside-browser"  # noqa: S105 -- its name in the cookie
FORMER_BROWSER_SECRET = "outside-browser-before"  # noqa: S105 -- recognises a visit, but cannot finish one
_PENDING_LOGIN_KEY = "pending-login"  # in the cookie, between the password and the second factor
# What a login that lacks the second factor that the rules ask for may still do.
_LIMITED_LOGIN_ENDPOINTS = {"static", "health"} | {
    f"accounts.{name}"
    for name in (
        "second_factors",
        "begin_totp",
        "confirm_totp",
        "add_passkey",
        "ask_new_passkey",
        "login",
        "logout",
        "account",
        "add_password",
        "begin_outside_login",
        "outside_answer",
    )
}
# What makes another way to log in, and so is closed to a login that was opened with an e-ID.
_CREDENTIAL_ISSUING_ENDPOINTS = {
    f"accounts.{name}"
    for name in (
        "change_password",
        "add_password",
        "begin_totp",
        "confirm_totp",
        "add_passkey",
        "ask_new_passkey",
        "renew_recovery_codes",
        "bind_identity",
    )
}


def load_session_user(token: str) -> SessionUser | None:
    """Load a token's user with today's seats, note the session's use, and set ``g.login``."""
    now = clock.now()
    with _open_read_session() as session:
        login = queries.find_open_session(session, token, now=now)
        if login is None or published_password.is_session_refused(session, login):
            return None
        actor = Actor(login.user_id, login.person_id, login.name)
        actor = seat_queries.load_seats(session, actor, clock.today())
    if now - login.last_seen_at >= LAST_SEEN_INTERVAL:
        _mark_seen(login.id)
    flask.g.limited_login = login.limited
    flask.g.login = login
    return SessionUser(token, actor)


def redirect_limited_login() -> ViewResponse | None:
    """Redirect a login that must add a second factor to the page for adding one."""
    if request.endpoint is None or request.endpoint in _LIMITED_LOGIN_ENDPOINTS or current_actor() is None:
        return None
    return redirect_to("accounts.second_factors") if flask.g.get("limited_login") else None


def refuse_issuing_after_eid() -> None:
    """Refuse the pages that add or change a way to log in, in a session opened with e-ID."""
    if request.endpoint in _CREDENTIAL_ISSUING_ENDPOINTS:
        flask.g.login.refuse_after_eid()


@contextmanager
def _open_read_session() -> Iterator[Session]:
    """Yield the request's session, or a read-only one if it would take a write lock."""
    if request.method in db.SAFE_METHODS:
        yield db.session()
        return
    with db.new_session(read_only=True) as session:
        yield session


def _mark_seen(session_id: int) -> None:
    try:
        with db.new_transaction() as session:
            sessions.mark_seen(session, session_id=session_id)
    except OperationalError:
        # A full disk or a busy database is no reason to keep anybody from reading.
        log.warning("Det gick inte att notera när inloggning %s användes.", session_id)


def start_session(login: sessions.SignedInAs | sessions.SecondStep) -> None:
    """Log the browser in, clearing everything in its session but what recognises its visits to providers.

    A login that awaits its second factor is only stored, and the session is not cleared.
    """
    if isinstance(login, sessions.SecondStep):
        flask.session[_PENDING_LOGIN_KEY] = login.token
        return
    kept = {LOGIN_VISIT: flask.session.get(LOGIN_VISIT), FORMER_BROWSER_SECRET: flask.session.get(BROWSER_SECRET)}
    flask.session.clear()
    flask.session.update({name: value for name, value in kept.items() if value})
    # A token that was made before the login belongs to the session that is gone.
    flask.g.pop("csrf_token", None)
    flask.session.permanent = True
    remember_browser(login.user_id)
    user = load_session_user(login.token)
    if user is not None:
        login_user(user)


@pages.get("/logga-in")
@requires(PUBLIC)
def login() -> ViewResponse:
    """Show the login form, or go on when somebody is signed in."""
    if current_actor() is not None:
        return redirect_within_site(request.args.get("next"))
    return render_template("association/accounts/login.html", form=LoginForm())


@pages.post("/logga-in")
@requires(PUBLIC)
def login_post() -> ViewResponse:
    """Sign in and go where the person was going."""
    form = LoginForm()
    status = _try_login(form)
    if status:
        return render_template("association/accounts/login.html", form=form), status
    return continue_login(request.args.get("next"))


def continue_login(target: str | None) -> ViewResponse:
    """Redirect to the second step if the login awaits it, otherwise to the target."""
    if _PENDING_LOGIN_KEY in flask.session:
        return redirect_to("accounts.second_step", next=sanitize_redirect_url(target, HOME))
    return redirect_within_site(target)


@pages.get("/logga-in/andra-steget")
@requires(PUBLIC)
def second_step() -> ViewResponse:
    """Ask for a code or a passkey; back to the start when the password was too long ago."""
    try:
        sessions.get_pending_login(db.session(), flask.session.get(_PENDING_LOGIN_KEY, ""))
    except DomainError as error:
        flask.session.pop(_PENDING_LOGIN_KEY, None)
        flash(format_error(error), "warning")
        return redirect_to("accounts.login")
    return render_second_step(SecondStepForm())


def render_second_step(form: SecondStepForm, status: int = 200, **context: object) -> ViewResponse:
    pending_login = sessions.get_pending_login(db.session(), flask.session.get(_PENDING_LOGIN_KEY, ""))
    factors = queries.load_second_factors(db.session(), pending_login.user_id)
    return render_template("association/accounts/second_step.html", form=form, factors=factors, **context), status


@pages.post("/logga-in/andra-steget")
@requires(PUBLIC)
def second_step_post() -> ViewResponse:
    """Sign in with the second factor and go where the person was going."""
    form = SecondStepForm()
    status = _try_second_step(form)
    if status == _LAPSED:
        return redirect_to("accounts.login")
    return render_second_step(form, status) if status else redirect_within_site(request.args.get("next"))


def _try_second_step(form: SecondStepForm) -> int:
    """Log in with the second factor; return 0, or the HTTP status of the failure."""
    form.validate()
    try:
        with db.transaction() as session:
            login = sessions.finish_login(
                session,
                token=flask.session.get(_PENDING_LOGIN_KEY, ""),
                code=form.code.data or "",
                assertion=form.assertion.data or "",
                user_agent=request.user_agent.string,
            )
    except DomainError as error:
        form.add_domain_error(error)
        if error.code == "accounts.pending_lapsed":
            flask.session.pop(_PENDING_LOGIN_KEY, None)
            flash(format_error(error), "warning")
            return _LAPSED
        return _TOO_MANY if error.code == "accounts.too_many_failures" else _REFUSED
    start_session(login)
    return 0


@pages.post("/logga-in/andra-steget/fraga")
@requires(PUBLIC)
def ask_second_step() -> ViewResponse:
    """Return the passkey assertion options for the pending login as JSON."""
    with db.transaction() as session:
        options = sessions.begin_second_step(session, token=flask.session.get(_PENDING_LOGIN_KEY, ""))
    return build_json_response(options)


def build_json_response(options: str) -> Response:
    """Wrap serialised passkey options in a JSON response."""
    return Response(options, mimetype="application/json")


def _try_login(form: LoginForm) -> int:
    """Log in with the form's credentials; return 0, or the HTTP status of the failure."""
    if not form.validate_on_submit():
        return _REFUSED
    try:
        with db.transaction() as session:
            login = sessions.login(
                session,
                address=client_network(),
                user_agent=request.user_agent.string,
                browser=read_known_browser(),
                **form.service_kwargs,
            )
    except DomainError as error:
        form.add_domain_error(error)
        return _TOO_MANY if error.code == "accounts.too_many_failures" else _REFUSED
    start_session(login)
    return 0


def redirect_within_site(target: str | None) -> Response:
    """Redirect to the target if it is within this site, otherwise to the overview."""
    return cast("Response", flask.redirect(sanitize_redirect_url(target, HOME), 303))


@pages.post("/logga-ut")
@requires(PUBLIC)
def logout() -> ViewResponse:
    """Close this browser's session."""
    actor, token = current_actor(), flask.session.get("_user_id", "")
    if actor is not None:
        with db.transaction() as session:
            sessions.logout(session, actor=actor, token=token)
    logout_user()
    flask.session.clear()
    flash("Du är utloggad.", "success")
    response = redirect_to("accounts.login")
    # Papers and texts that the browser has kept for reading and writing without network.
    response.headers["Clear-Site-Data"] = '"storage"'
    return response


@pages.post("/logga-in-igen")
@requires(PUBLIC)
def login_again() -> ViewResponse:
    """Log in again after a session expired mid-edit, and offer to resend the form."""
    kept_fields = read_kept_fields()
    target = sanitize_redirect_url(request.form.get("again-target"), "")
    author_id = queries.find_user_id_by_token(db.session(), flask.session.get("_user_id", ""))
    if page := _try_login_again(kept_fields, target):
        return page
    if not target:
        return redirect_within_site(HOME)
    return render_resend(kept_fields, target, author_id)


def read_kept_fields() -> list[tuple[str, str]]:
    posted = request.form.items(multi=True)
    return [(name.removeprefix(KEPT_PREFIX), value) for name, value in posted if name.startswith(KEPT_PREFIX)]


def render_resend(kept_fields: list[tuple[str, str]], target: str, author_id: int | None) -> ViewResponse:
    """Offer to resend a kept form, noting whether another user has now logged in."""
    actor = current_actor()
    is_other_user = author_id is not None and actor is not None and author_id != actor.user_id
    return render_template(
        "association/accounts/resend.html", kept_fields=kept_fields, target=target, other=is_other_user
    )


def _try_login_again(kept_fields: list[tuple[str, str]], target: str) -> ViewResponse | None:
    """Try to log in again, in one or two steps; return the page to show, or None if done."""
    context = {"kept_fields": kept_fields, "target": target, "prefix": KEPT_PREFIX}
    second_step_form, form = SecondStepForm(prefix="second"), LoginForm(prefix="again")
    if second_step_form.step.data and _PENDING_LOGIN_KEY in flask.session:
        status = _try_second_step(second_step_form)
        if status == _LAPSED:
            return render_template("association/accounts/login_again.html", form=form, **context), _REFUSED
    else:
        status = _try_login(form)
        if status:
            return render_template("association/accounts/login_again.html", form=form, **context), status
    return (
        render_second_step(second_step_form, status or 200, **context) if _PENDING_LOGIN_KEY in flask.session else None
    )


@pages.get("/inbjudan/<token>")
@requires(PUBLIC)
def use_invitation(token: str) -> ViewResponse:
    """Show where to choose a password; the link is not consumed, since mail scanners open it."""
    return _render_invitation(token, InvitationForm())


@pages.post("/inbjudan/<token>")
@requires(PUBLIC)
def use_invitation_post(token: str) -> ViewResponse:
    """Consume the link: keep the password and sign in."""
    form = InvitationForm()
    if form.validate_on_submit() and (
        login := form.run_for_result(
            services.use_invitation,
            token=token,
            password=form.password.data or "",
            user_agent=request.user_agent.string,
        )
    ):
        start_session(login)
        needs_second_step = _PENDING_LOGIN_KEY in flask.session
        flash(f"Lösenordet är sparat{'' if needs_second_step else ' och du är inloggad'}.", "success")
        return continue_login(request.args.get("next"))
    return _render_invitation(token, form)


def _render_invitation(token: str, form: InvitationForm) -> ViewResponse:
    try:
        invitation = services.get_usable_invitation(db.session(), token)
    except DomainError as error:
        return render_template("association/accounts/invitation_lapsed.html", reason=format_error(error)), 410
    user = invitation.user
    link = {"kind": "invitation", "token": token, "next": request.args.get("next")}
    next_url = link["next"]
    if not next_url and services.is_offered_second_factor(db.session(), user):
        next_url = url_for("accounts.second_factors", next=HOME)
    return form.render(
        "association/accounts/invitation.html",
        action=url_for("accounts.use_invitation_post", token=token, next=next_url),
        name=user.person.name,
        email=user.email,
        link=link,
        alternatives=queries.describe_password_alternatives(user),
    )
