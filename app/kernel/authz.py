"""Deny by default: views without a permission, unchecked objects, other sites' forms."""

from collections.abc import Callable
from enum import Enum, auto
from functools import lru_cache
from typing import Any, TypeVar, cast
from urllib.parse import SplitResult, urlsplit

from flask import Flask, Response, abort, current_app, g, redirect, request, session, url_for
from flask_login import AnonymousUserMixin, UserMixin, current_user
from flask_wtf.csrf import CSRFError, CSRFProtect, generate_csrf
from werkzeug.exceptions import Unauthorized

from app.environment import origin
from app.kernel.actor import Actor, Permission, anyone, permission, signed_in
from app.kernel.db import SAFE_METHODS
from app.kernel.settings import settings


class Sender(Enum):
    """Whose page sent the request."""

    OURS = auto()
    INSECURE = auto()  # ours, by http where the login's cookie needs https
    OTHERS = auto()
    UNKNOWN = auto()  # no header tells; browsers do, other programs need not


def sender() -> Sender:
    """Return whose page sent the request.

    ``Sec-Fetch-Site`` is worked out from the address that the visitor sees, so it is right also
    when a proxy in front does not pass that address on. Browsers leave it out on plain http.
    """
    site = request.headers.get("Sec-Fetch-Site", "none")  # "none": a page that was loaded again
    if site != "none":
        return Sender.OURS if site == "same-origin" else Sender.OTHERS
    named = request.headers.get("Origin") or request.headers.get("Referer")
    if not named:
        return Sender.UNKNOWN
    theirs = _site(named)
    ours = [_site(settings().base_url), _site(request.host_url)]
    if theirs is None:
        return Sender.OTHERS
    by_http = theirs.scheme == "http" and current_app.config["SESSION_COOKIE_SECURE"]
    if by_http and theirs.hostname in {one.hostname for one in ours if one}:
        return Sender.INSECURE
    # A proxy may hide from us that the visitor came with https.
    return Sender.OURS if theirs.netloc in {one.netloc for one in ours if one} else Sender.OTHERS


def _site(address: str) -> SplitResult | None:
    """Return scheme, host and port of an address; what follows may hold anything."""
    found = origin("/".join(address.split("/", 3)[:3]))
    return urlsplit(found) if found else None


V = TypeVar("V", bound=Callable[..., Any])

PUBLIC = permission("public", anyone)
SIGNED_IN = permission("signed_in", signed_in)

csrf = CSRFProtect()


class SignedIn(UserMixin):  # type: ignore[misc]  # Flask-Login is not typed
    """The signed-in person of this request, as Flask-Login wants it; the id is a session token."""

    def __init__(self, token: str, actor: Actor) -> None:
        self.token = token
        self.actor = actor

    def get_id(self) -> str:
        """Return the token that Flask-Login keeps in the cookie."""
        return self.token


def current_actor() -> Actor | None:
    """Return who is signed in, or None."""
    user = current_user._get_current_object()  # noqa: SLF001 -- asking the proxy twice costs twice
    return user.actor if isinstance(user, SignedIn) else None


def acting() -> Actor:
    """Return who is signed in, in a view whose permission demands that somebody is."""
    actor = current_actor()
    if actor is None:
        abort(401)
    return actor


def csrf_token() -> str:
    """Return the token of this session's forms, signed once and not anew for every page."""
    raw = session.get("csrf_token")
    return _signed(current_app.secret_key, raw) if raw else generate_csrf()


@lru_cache(maxsize=4096)
def _signed(_secret: str | bytes | None, _raw: str) -> str:
    g.pop("csrf_token", None)  # of a session that has been cleared
    return cast("str", generate_csrf())


def requires(needed: Permission) -> Callable[[V], V]:
    """Mark a view with the permission it needs."""

    def mark(view: V) -> V:
        view.permission = needed  # type: ignore[attr-defined]
        return view

    return mark


def from_outside(view: V) -> V:
    """Mark a view that another site's form is sent to; it must prove itself in another way."""
    view.from_outside = True  # type: ignore[attr-defined]
    return view


def nameless(view: V) -> V:
    """Mark a view that never learns who asks: a login is neither read nor noted as used.

    Its forms need no CSRF token, and so no cookie, since they act in nobody's name.
    """
    view.nameless = True  # type: ignore[attr-defined]
    return from_outside(view)


def authorize(needed: Permission, obj: object) -> None:
    """Refuse with 403 unless the signed-in person may do this to this very object."""
    g.authorized = True
    if not needed.allows(current_actor(), obj):
        abort(403)


def way(endpoint: str, obj: object | None = None, **values: Any) -> str:
    """Return the address of a page, or nothing for one who may not open it.

    Pages of other capabilities are known by name only; ``obj`` is what the page is about.
    """
    needed = getattr(current_app.view_functions.get(endpoint), "permission", None)
    if needed is None or not needed.allows(current_actor(), obj):
        return ""
    return url_for(endpoint, **values)


def init_app(app: Flask) -> None:
    """Put the gate in front of every view; a lapsed login is met before a lapsed CSRF token."""
    app.config["WTF_CSRF_CHECK_DEFAULT"] = False
    app.config["WTF_CSRF_TIME_LIMIT"] = None
    app.config["WTF_CSRF_SSL_STRICT"] = False  # asks for our own host, which proxies may hide
    csrf.init_app(app)
    app.before_request(_gate)


def _gate() -> Response | tuple[str, int] | None:
    if request.endpoint is None or request.endpoint == "static":
        return None
    view = current_app.view_functions[request.endpoint]
    needed = getattr(view, "permission", None)
    if needed is None:
        abort(403)
    if getattr(view, "nameless", False):
        g._login_user = AnonymousUserMixin()  # noqa: SLF001 -- where Flask-Login looks first
    actor = current_actor()
    if not needed.allows(actor, None):
        return _not_allowed(actor)
    if request.method not in SAFE_METHODS and not getattr(view, "from_outside", False):
        csrf.protect()
        if request.is_secure and sender() in {Sender.OTHERS, Sender.INSECURE}:
            raise CSRFError("The form was sent from another site.")
    return None


def _not_allowed(actor: Actor | None) -> Response | tuple[str, int]:
    if actor is not None:
        abort(403)
    if request.method in {"GET", "HEAD"}:
        target = url_for("accounts.login", next=request.full_path.rstrip("?"))
        return cast("Response", redirect(target, 303))
    raise Unauthorized
