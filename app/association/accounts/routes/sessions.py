"""Start a user's session, load it on each request, and restrict a limited login."""

import logging
from collections.abc import Iterator
from contextlib import contextmanager

import flask
from flask import request
from flask_login import login_user
from sqlalchemy.exc import OperationalError
from sqlalchemy.orm import Session

from app.association.accounts import queries
from app.association.accounts.domain.login_limits import LAST_SEEN_INTERVAL
from app.association.accounts.routes.known_browsers import remember_browser
from app.association.accounts.services import published_password, sessions
from app.association.organisation.queries import seats as seat_queries
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.database import db
from app.kernel.http.authz import SessionUser, current_actor
from app.kernel.http.web import ViewResponse, redirect_to

log = logging.getLogger(__name__)
LOGIN_VISIT = "login-visit"  # in the cookie: the visit to a provider that led to the login
BROWSER_SECRET = "outside-browser"  # noqa: S105 -- its name in the cookie
FORMER_BROWSER_SECRET = "outside-browser-before"  # noqa: S105 -- recognises a visit, but cannot finish one
PENDING_LOGIN_KEY = "pending-login"  # in the cookie, between the password and the second factor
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
        flask.session[PENDING_LOGIN_KEY] = login.token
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
