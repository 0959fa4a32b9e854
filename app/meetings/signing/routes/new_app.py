"""An authenticator app that is added while signing, with the macro ``new_app_fields``."""

import flask

from app.association.accounts import queries
from app.association.accounts.services import authentication, second_factors
from app.kernel.core import clock
from app.kernel.database import db
from app.kernel.http.authz import require_actor

_KEY = "new-app"


def offer_key() -> second_factors.AppKey:
    """Return the offered secret as a key to add to the user's authenticator app."""
    return second_factors.build_app_key(db.session(), offer_secret(), _get_login().email)


def offer_secret() -> str:
    """Return this login's offered secret, and create it the first time.

    It is kept encrypted in the cookie, so that the page shows the same secret when it is reloaded
    after the user has switched to the app.
    """
    if _KEY not in flask.session:
        flask.session[_KEY] = authentication.encrypt_secret(authentication.generate_secret())
    return authentication.decrypt_secret(flask.session[_KEY])


def forget_secret() -> None:
    """Remove the offered authenticator secret from the session cookie."""
    flask.session.pop(_KEY, None)


def has_fresh_login() -> bool:
    """Return whether the password was given so recently that it is not asked for again."""
    login = _get_login()
    return login.opened_with is None and login.is_fresh(clock.now())


def refuse_after_eid() -> None:
    _get_login().refuse_after_eid()


def _get_login() -> queries.OpenSession:
    require_actor()  # the accounts package keeps the login in ``g`` when it loads the actor
    login: queries.OpenSession = flask.g.login
    return login
