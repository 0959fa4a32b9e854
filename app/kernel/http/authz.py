"""Authorization, deny by default: view permissions, per-object checks and CSRF protection."""

from collections.abc import Callable
from enum import Enum, auto
from functools import lru_cache
from typing import Any, cast
from urllib.parse import SplitResult, urlsplit

from flask import Flask, Response, abort, current_app, g, redirect, request, session, url_for
from flask_login import AnonymousUserMixin, UserMixin, current_user
from flask_wtf.csrf import CSRFError, CSRFProtect, generate_csrf
from itsdangerous import URLSafeTimedSerializer
from werkzeug.exceptions import BadRequest, Unauthorized

from app import __version__
from app.environment import get_origin
from app.kernel.core.actor import Actor, Permission, allow_anyone, is_signed_in, permission
from app.kernel.core.settings import settings
from app.kernel.database.db import SAFE_METHODS
from app.kernel.http.size_limits import receive_form


class RequestOrigin(Enum):
    """Which site the page that sent the request belongs to."""

    OURS = auto()
    INSECURE = auto()  # our site over http, while the session cookie requires https
    OTHERS = auto()
    UNKNOWN = auto()  # no header says; browsers send one, other clients need not


def request_origin() -> RequestOrigin:
    """Classify the request by ``Sec-Fetch-Site``, falling back on ``Origin`` or ``Referer``.

    The browser derives ``Sec-Fetch-Site`` from the URL that the visitor sees, so it is right even
    behind a proxy that does not forward that URL. Browsers omit it on plain http.
    """
    site = request.headers.get("Sec-Fetch-Site", "none")  # "none": the page was reloaded
    if site != "none":
        return RequestOrigin.OURS if site == "same-origin" else RequestOrigin.OTHERS
    source_url = request.headers.get("Origin") or request.headers.get("Referer")
    if not source_url:
        return RequestOrigin.UNKNOWN
    source = _parse_origin(source_url)
    own_origins = [_parse_origin(settings().base_url), _parse_origin(request.host_url)]
    if source is None:
        return RequestOrigin.OTHERS
    is_insecure = source.scheme == "http" and current_app.config["SESSION_COOKIE_SECURE"]
    if is_insecure and source.hostname in {own_origin.hostname for own_origin in own_origins if own_origin}:
        return RequestOrigin.INSECURE
    # Ignore the scheme: a proxy may hide that the visitor used https.
    return (
        RequestOrigin.OURS
        if source.netloc in {own_origin.netloc for own_origin in own_origins if own_origin}
        else RequestOrigin.OTHERS
    )


def _parse_origin(url: str) -> SplitResult | None:
    """Parse the scheme, host and port of a URL, ignoring the rest, which may be malformed."""
    normalized = get_origin("/".join(url.split("/", 3)[:3]))
    return urlsplit(normalized) if normalized else None


PUBLIC = permission("public", allow_anyone)
SIGNED_IN = permission("signed_in", is_signed_in)

csrf = CSRFProtect()


class FormOfAnotherRelease(BadRequest):
    """The form's page was rendered by another release, whose fields may mean something else."""


class SessionUser(UserMixin):  # type: ignore[misc]  # Flask-Login is not typed
    """Flask-Login's user object. Its id is a session token, not a person's id."""

    def __init__(self, token: str, actor: Actor) -> None:
        self.token = token
        self.actor = actor

    def get_id(self) -> str:
        return self.token


def current_actor() -> Actor | None:
    user = current_user._get_current_object()  # noqa: SLF001 -- resolve the proxy only once
    return user.actor if isinstance(user, SessionUser) else None


def require_actor() -> Actor:
    """Return the signed-in actor, or abort with 401. For views that require a login."""
    actor = current_actor()
    if actor is None:
        abort(401)
    return actor


def csrf_token() -> str:
    """Return the session's CSRF token, cached so that it is not signed again for every page."""
    raw = session.get("csrf_token")
    return _signed_csrf_token(current_app.secret_key, raw) if raw else generate_csrf()


@lru_cache(maxsize=4096)
def _signed_csrf_token(_secret: str | bytes | None, _raw: str) -> str:
    g.pop("csrf_token", None)  # may belong to a session that has been cleared
    return cast("str", generate_csrf())


def requires[ViewT: Callable[..., Any]](required: Permission) -> Callable[[ViewT], ViewT]:
    """Declare the permission that a view needs. A view without one answers 403."""

    def decorator(view: ViewT) -> ViewT:
        view.permission = required  # type: ignore[attr-defined]
        return view

    return decorator


def anonymous_view[ViewT: Callable[..., Any]](view: ViewT) -> ViewT:
    """Make a view anonymous: the login is neither read nor recorded as used.

    Its forms act on nobody's behalf, so they need no CSRF token and therefore no cookie.
    """
    view.nameless = True  # type: ignore[attr-defined]
    return view


def authorize(required: Permission, obj: object) -> None:
    """Abort with 403 unless the current actor has the permission for this object."""
    g.authorized = True
    if not required.allows(current_actor(), obj):
        abort(403)


def url_if_allowed(endpoint: str, obj: object | None = None, **values: Any) -> str:
    """Return the endpoint's URL, or "" if it does not exist or the actor may not open it.

    Lets a package link to another by endpoint name only. The permission is checked against ``obj``.
    """
    required = getattr(current_app.view_functions.get(endpoint), "permission", None)
    if required is None or not required.allows(current_actor(), obj):
        return ""
    return url_for(endpoint, **values)


def init_app(app: Flask) -> None:
    """Check access before every view. An expired login is reported before a bad CSRF token."""
    app.config["WTF_CSRF_CHECK_DEFAULT"] = False
    app.config["WTF_CSRF_SECRET_KEY"] = f"{app.config['SECRET_KEY']} {__version__}"  # ties a token to the release
    app.config["WTF_CSRF_TIME_LIMIT"] = None
    app.config["WTF_CSRF_SSL_STRICT"] = False  # it compares our host, which proxies may hide
    csrf.init_app(app)
    app.before_request(_check_access)


def _check_access() -> Response | tuple[str, int] | None:
    """Enforce the view's permission (403 if it has none), and CSRF and origin on writes."""
    if request.method not in SAFE_METHODS:
        receive_form()
        _refuse_form_of_another_release()
    if request.endpoint is None or request.endpoint == "static":
        return None
    view = current_app.view_functions[request.endpoint]
    required = getattr(view, "permission", None)
    if required is None:
        abort(403)
    if getattr(view, "nameless", False):
        g._login_user = AnonymousUserMixin()  # noqa: SLF001 -- where Flask-Login looks first
    actor = current_actor()
    if not required.allows(actor, None):
        return _deny(actor)
    if request.method not in SAFE_METHODS and not getattr(view, "nameless", False):
        csrf.protect()
        if request.is_secure and request_origin() in {RequestOrigin.OTHERS, RequestOrigin.INSECURE}:
            raise CSRFError("The form was sent from another site.")
    return None


def _refuse_form_of_another_release() -> None:
    """Refuse a form whose CSRF token this release did not sign.

    It comes before the checks of the address, the login and the token's session. The last two offer to send the same
    fields again with a new token, and those fields could then be saved in part.
    """
    signer = URLSafeTimedSerializer(current_app.config["WTF_CSRF_SECRET_KEY"], salt="wtf-csrf-token")
    token = request.form.get("csrf_token")
    if token and not signer.loads_unsafe(token)[0]:
        raise FormOfAnotherRelease


def _deny(actor: Actor | None) -> Response | tuple[str, int]:
    """Answer 403 if signed in; otherwise redirect a GET to the login, or raise 401."""
    if actor is not None:
        abort(403)
    if request.method in {"GET", "HEAD"}:
        target = url_for("accounts.login", next=request.full_path.rstrip("?"))
        return cast("Response", redirect(target, 303))
    raise Unauthorized
