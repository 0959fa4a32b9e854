"""An authenticator app that is added while signing, with the macro ``new_app_fields``."""

from dataclasses import dataclass

import flask

from app.association.accounts import domain, queries
from app.association.accounts.services import strong
from app.kernel.core import clock
from app.kernel.database import db
from app.kernel.http.authz import require_actor

_KEY = "new-app"


@dataclass(frozen=True, slots=True)
class AppKey:
    """A secret in the three forms that an authenticator app takes."""

    picture: str
    address: str
    secret: str


def describe_key(secret: str) -> AppKey:
    import segno  # noqa: PLC0415 -- only here, and it takes memory

    issuer = queries.sender_name(db.session())
    address = domain.key_address(secret, issuer=issuer, email=_get_login().email)
    picture = segno.make(address, error="l").svg_data_uri(scale=5, border=3, light="#fff")
    return AppKey(picture, address, domain.in_groups(secret))


def offer_secret() -> str:
    """Return this login's offered secret, and create it the first time.

    It is kept encrypted in the cookie, so that a page that is loaded again after the telephone has
    been in the app shows the same one.
    """
    if _KEY not in flask.session:
        flask.session[_KEY] = strong.hidden(strong.new_secret())
    return strong.shown(flask.session[_KEY])


def forget_secret() -> None:
    flask.session.pop(_KEY, None)


def has_fresh_login() -> bool:
    """Say whether the password was given so recently that it is not asked for again."""
    return clock.now() - _get_login().created_at <= domain.FRESH_LOGIN


def _get_login() -> queries.OpenSession:
    require_actor()  # loads it
    login: queries.OpenSession = flask.g.login
    return login
