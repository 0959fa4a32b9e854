"""Recognise a browser in which the user has logged in before.

Wrong passwords from elsewhere do not lock out a user in their own browser (ADR 12). The cookie grants no access.
"""

import secrets
from functools import lru_cache

import flask
from flask import Response, request
from itsdangerous import BadSignature, URLSafeSerializer

from app.association.accounts.domain.login_limits import KnownBrowser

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
