"""Shared response handling: security headers, error pages, redirects, downloads, autosave."""

import logging
import re
import unicodedata
from collections.abc import Callable, Iterable, Sequence
from http import HTTPStatus
from io import BytesIO
from os import fstat
from pathlib import PurePath
from typing import Any, Protocol, cast
from urllib.parse import quote, urlsplit
from zipfile import ZipFile

import flask
from flask import Flask, Response, current_app, jsonify, render_template, request, url_for
from flask.sessions import SecureCookieSessionInterface
from flask_wtf.csrf import CSRFError
from itsdangerous import URLSafeTimedSerializer
from sqlalchemy.orm.exc import StaleDataError
from werkzeug.exceptions import HTTPException, RequestEntityTooLarge
from werkzeug.routing import IntegerConverter
from werkzeug.wsgi import wrap_file

from app.kernel.core import clock
from app.kernel.core.actor import is_office
from app.kernel.core.errors import DomainError, EditConflict, LimitReached, NotFound, format_reasons
from app.kernel.core.settings import settings
from app.kernel.database import db, outages, secrecy
from app.kernel.database.storage import get_storage
from app.kernel.http import autosave, logs, ui
from app.kernel.http.authz import FormOfAnotherRelease, RequestOrigin, current_actor, request_origin
from app.kernel.http.rich_text_field import TREE_SUFFIX
from app.kernel.http.size_limits import drain_body
from app.kernel.text.spreadsheets.table_writer import XLSX_MIMETYPE

log = logging.getLogger(__name__)

ViewResponse = Response | str | tuple[str | Response, int]
View = Callable[..., ViewResponse]
GET_POST = ("GET", "POST")  # the methods of a page with a form

_YEAR_SECONDS = 365 * 24 * 3600
_CSP = (
    "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self' data:; "
    "font-src 'self'; connect-src 'self'; form-action 'self'; base-uri 'none'; "
    "frame-ancestors 'none'; manifest-src 'self'"
)
_HEADERS = {
    "Content-Security-Policy": _CSP,
    # "no-referrer" would break the CSRF check of every POST on https.
    "Referrer-Policy": "same-origin",
    "X-Content-Type-Options": "nosniff",
    "X-Frame-Options": "DENY",
    "Cross-Origin-Opener-Policy": "same-origin",
    "Permissions-Policy": "camera=(), geolocation=(), microphone=()",
}
_PAGE_HEADERS = {**_HEADERS, "Cache-Control": "no-store"}
_SECURE_HEADERS = {"Strict-Transport-Security": f"max-age={_YEAR_SECONDS}"}
_CODES_WITH_TEMPLATE = {400, 403, 404, 409, 413, 429, 500, 503}
# These must render without context processors, since the current user may be impossible to load.
_STANDALONE_CODES = {500, 503}
# These echo the submitted text. Without JavaScript, Back gives a form with a version as it is stored.
_ECHOING_CODES = {403, 404, 409, 500, 503}
_VERSION_FIELD = frozenset({"version"})
_NEVER_ECHOED = frozenset(
    {"csrf_token", "version", "seen", "do", "copy", "delete_wording", "overrules", "code", "assertion"}
)
_CHOICE_VALUE = re.compile(r"[a-z0-9_:.-]*")  # a choice value rather than typed text


class BoundedIntConverter(IntegerConverter):
    """URL integer converter that gives 404 for values too large for an integer column."""

    def __init__(self, *args: Any, **kwargs: Any) -> None:
        super().__init__(*args, **{"max": 2**31 - 1, **kwargs})


class _SessionInterface(SecureCookieSessionInterface):
    """Flask's cookie sessions, with the serializer built once instead of on every request."""

    _signer: URLSafeTimedSerializer | None = None

    def get_signing_serializer(self, app: Flask) -> URLSafeTimedSerializer | None:
        if self._signer is None:
            self._signer = super().get_signing_serializer(app)
        return self._signer


def init_app(app: Flask) -> None:
    """Register cookies, headers and error handlers."""
    app.add_template_global(year_tabs)
    app.session_interface = _SessionInterface()
    app.after_request(_add_security_headers)
    app.register_error_handler(HTTPException, _handle_http_error)
    app.register_error_handler(CSRFError, _handle_csrf_error)
    app.register_error_handler(FormOfAnotherRelease, _handle_form_of_another_release)
    app.register_error_handler(RequestEntityTooLarge, _handle_too_large)
    app.register_error_handler(NotFound, lambda e: _render_error(404, explanation=str(e)))
    app.register_error_handler(EditConflict, _handle_conflict)
    app.register_error_handler(StaleDataError, lambda _e: _render_error(409))
    app.register_error_handler(LimitReached, lambda e: _render_error(429, explanation=format_reasons(e)[0]))
    app.register_error_handler(DomainError, _handle_domain_error)
    app.register_error_handler(Exception, _handle_exception)


def redirect_to(endpoint: str, **values: Any) -> Response:
    """Redirect with 303 See Other, as after a POST."""
    return cast("Response", flask.redirect(url_for(endpoint, **values), HTTPStatus.SEE_OTHER))


def sanitize_redirect_url(url: str | None, default: str = "/") -> str:
    """Return the URL if it is a path within this site, otherwise the default."""
    if not url or not url.startswith("/") or url.startswith(("//", "/\\")):
        return default
    if re.search(r"[\x00-\x20\\]", url):
        return default
    parts = urlsplit(url)
    return default if parts.scheme or parts.netloc else url


def flash_and_redirect(message: str, endpoint: str, /, **values: Any) -> Response:
    """Flash a success message and redirect with 303."""
    flask.flash(message, "success")
    return redirect_to(endpoint, **values)


def year_tabs(
    years: Iterable[int], current_year: int, endpoint: str, url_arg: str = "year", /, **values: Any
) -> list[dict[str, Any]]:
    """Build the links of a ``year_picker``, the latest year first; ``url_arg`` is the URL argument for the year."""
    return [
        {"label": year, "href": url_for(endpoint, **{**values, url_arg: year}), "current": year == current_year}
        for year in sorted(years, reverse=True)
    ]


def wants_json() -> bool:
    """Tell whether the client prefers JSON, as autosave does."""
    return request.accept_mimetypes.best == "application/json"


def autosave_ok(form: Any = None, *, version: int, **extra: Any) -> Response:
    """Return the JSON for a successful autosave: time, next version and any skipped fields.

    ``extra`` may include ``hidden`` (new values for the form's other hidden fields) and
    ``address`` (the URL to post to from now on, when this save created the object).
    """
    if form and form.skipped_fields:
        extra["wrong"] = form.skipped_fields
    if form and form.has_new_wordings:
        render_list = flask.get_template_attribute("components/writing.html", "wording_list")
        extra["wordings"] = render_list(form.earlier_wordings)
    next_version = form.next_version(version) if form else version
    return jsonify(saved_at=ui.clock_time(clock.now()), version=next_version, **extra)


def autosave_failed(form: Any) -> ViewResponse:
    """Return the JSON (422) for an autosave that stored nothing, with the errors."""
    invalid = {field["name"]: field for field in (*form.skipped_fields, *autosave.list_invalid_fields(form))}
    messages = [text for _, text in form.summary_errors]
    return jsonify(error=422, sentences=messages, wrong=list(invalid.values())), 422


class StoredFile(Protocol):
    """A file stored under its SHA-256, typically a ``FileVersion``."""

    @property
    def sha256(self) -> str:
        """Hex digest of the content."""

    @property
    def filename(self) -> str:
        """Name offered to the browser."""

    @property
    def media_type(self) -> str:
        """Value of the Content-Type header."""


def refuse_if_secret(file: StoredFile, approval: secrecy.Approval | None) -> None:
    """The door for files: one that is secret does not exist for a visitor without a login (rule O3)."""
    if approval is None and current_actor() is None and secrecy.map_file_grounds(db.session(), [file.sha256]):
        raise NotFound


def download_stored(
    file: StoredFile, approval: secrecy.Approval | None = None, *, enclosures: Sequence[StoredFile] = ()
) -> Response:
    """Send a stored file unchanged under its own name, or in a ZIP file together with its ``enclosures``."""
    for each in (file, *enclosures):
        refuse_if_secret(each, approval)
    if not enclosures:
        return download(get_storage().get(file.sha256), filename=file.filename, media_type=file.media_type)
    content = BytesIO()
    with ZipFile(content, "w") as archive:
        for each in (file, *enclosures):
            archive.writestr(each.filename, get_storage().get(each.sha256))
    return download(content.getvalue(), filename=f"{PurePath(file.filename).stem}.zip", media_type="application/zip")


def stream_stored(file: StoredFile) -> Response:
    """Stream a stored file as an attachment without loading it into memory."""
    refuse_if_secret(file, None)
    response = download(b"", filename=file.filename, media_type=file.media_type)
    stream = get_storage().open(file.sha256)
    response.response = wrap_file(request.environ, stream)
    response.content_length = fstat(stream.fileno()).st_size
    response.direct_passthrough = True
    return response


def download_xlsx(content: bytes, name: str) -> Response:
    """Send a workbook as an attachment; ``name`` has no extension."""
    return download(content, filename=f"{name}.xlsx", media_type=XLSX_MIMETYPE)


def download(content: bytes, *, filename: str, media_type: str) -> Response:
    """Send an attachment whose filename keeps å, ä and ö in every browser (RFC 5987)."""
    # Not mimetype=, which would add a charset that a text file may not be encoded in.
    response = Response(content, content_type=media_type)
    ascii_name = unicodedata.normalize("NFKD", filename).encode("ascii", "ignore").decode()
    ascii_name = re.sub(r'["\\\x00-\x1f]', "", ascii_name).strip() or "fil"
    encoded_name = quote(filename, safe="!#$&+-.^_`|~", errors="replace")
    response.headers["Content-Disposition"] = f"attachment; filename=\"{ascii_name}\"; filename*=UTF-8''{encoded_name}"
    response.headers["X-Content-Type-Options"] = "nosniff"
    return response


# Built-in browser viewers need inline styles; everything else stays blocked.
_VIEWER_CSP = (
    "default-src 'none'; img-src 'self'; media-src 'self'; object-src 'self'; "
    "style-src 'unsafe-inline'; frame-ancestors 'none'"
)


def show_inline(response: Response) -> Response:
    """Turn a download into an inline response, with a CSP that lets nothing in it run."""
    disposition = response.headers["Content-Disposition"]
    response.headers["Content-Disposition"] = disposition.replace("attachment", "inline", 1)
    response.headers["Content-Security-Policy"] = _VIEWER_CSP
    return response


def _add_security_headers(response: Response) -> Response:
    """Add missing security headers, and no-store and the request id unless static."""
    headers = _HEADERS if request.endpoint == "static" else _PAGE_HEADERS
    if request.endpoint != "static":  # those are cached, and the id would be of another request
        headers = headers | {logs.REQUEST_ID_HEADER: logs.get_request_id()}
    if request.is_secure:
        headers = headers | _SECURE_HEADERS
    # Extend once: setting headers one at a time scans the whole list for each.
    present = {name.lower() for name, _ in response.headers}
    response.headers.extend([(n, v) for n, v in headers.items() if n.lower() not in present])
    return response


def _render_error(code: int, *, status: int | None = None, **values: Any) -> ViewResponse:
    """Render an error as a page or JSON; most pages echo the typed text."""
    status = status or code
    if wants_json():
        details = {"sentences": [values["explanation"]]} if values.get("explanation") else {}
        return jsonify(error=status, **details), status
    values["reader"] = _viewer_role()
    if code in _ECHOING_CODES:
        values["written"] = _typed_text() if values["reader"] or code in _STANDALONE_CODES else ""
    if code in _STANDALONE_CODES:
        values["request_id"] = logs.get_request_id()
        return current_app.jinja_env.get_template(f"errors/{code}.html").render(values), status
    return render_template(f"errors/{code}.html", **values), status


def _handle_http_error(error: HTTPException) -> ViewResponse:
    """Render an HTTP error; 401 asks for a new login, and a mistyped URL is redirected."""
    code = error.code or 500
    if code == HTTPStatus.UNAUTHORIZED:
        return _handle_expired_login()
    if code < HTTPStatus.BAD_REQUEST:
        return cast("Response", error.get_response())
    if code == HTTPStatus.NOT_FOUND and (canonical_url := _find_canonical_url()):
        return cast("Response", flask.redirect(canonical_url, HTTPStatus.MOVED_PERMANENTLY))
    if code in _CODES_WITH_TEMPLATE:
        return _render_error(code)
    # Werkzeug's own error pages are in English. A POST-only URL (405) is shown as "not found",
    # and any other error as "bad request".
    template = 404 if code == HTTPStatus.METHOD_NOT_ALLOWED else 400
    return _render_error(template, status=code)


def _find_canonical_url() -> str | None:
    """Return the working URL for a path with a trailing slash or a capitalised first segment.

    People type printed URLs that way, and other sites link that way.
    """
    first, slash, rest = request.path.strip("/").partition("/")
    path = f"/{first.lower()}{slash}{rest}"
    adapter = current_app.create_url_adapter(request)
    if path == request.path or request.url_rule or adapter is None or not adapter.test(path, "GET"):
        return None
    query = request.query_string.decode("latin-1")
    return f"{quote(path)}?{query}" if query else quote(path)


def _handle_csrf_error(_error: CSRFError) -> ViewResponse:
    """Offer to resubmit the form with a fresh token, unless it came from another site."""
    if rejection := _reject_cross_site():
        return rejection
    action = request.full_path.rstrip("?")
    return _render_error(400, hidden=_posted_values(), action=action, cookies=bool(request.cookies))


def _handle_form_of_another_release(_error: FormOfAnotherRelease) -> ViewResponse:
    """Hand back what was typed, with or without a login. The form cannot be sent again."""
    if wants_json():
        return jsonify(error=400, sentence="Klubba har uppdaterats."), 400
    if rejection := _reject_cross_site():
        return rejection
    values = _list_echoed(_posted_values())
    return render_template("errors/400_upgraded.html", written=_join_typed(values), values=values), 400


def _reject_cross_site() -> ViewResponse | None:
    """Return an error page for a cross-site POST, which we must never offer to resubmit."""
    origin = request_origin()
    if wants_json() or origin in {RequestOrigin.OURS, RequestOrigin.UNKNOWN}:
        return None
    base_url = settings().base_url
    log.warning(
        "Ett formulär skickades från %s, inte från %s. Är KLUBBA_URL rätt?", request.headers.get("Origin"), base_url
    )
    insecure = origin is RequestOrigin.INSECURE
    return render_template("errors/400_elsewhere.html", insecure=insecure, address=base_url), 400


def _posted_values(skip: frozenset[str] = frozenset()) -> list[tuple[str, str]]:
    """Return the posted name/value pairs, without the CSRF token, for resubmission."""
    excluded = skip | {"csrf_token"}
    return [(k, v) for k, v in request.form.items(multi=True) if k not in excluded]


def _typed_text() -> str:
    """Return the free text of the POST, so that the user can copy it from an error page."""
    try:
        return _join_typed(_posted_values())
    except HTTPException, OSError:  # reading the form may be what failed
        return ""


def _list_echoed(posted: list[tuple[str, str]]) -> list[tuple[str, str]]:
    """Return the filled-in fields that may be shown: no technical ones, and no credentials."""
    posted = [(name, value) for name, value in posted if name.rpartition("-")[2] not in _NEVER_ECHOED]
    posted = [(name, value) for name, value in posted if not name.endswith(TREE_SUFFIX)]
    return [(name, value.strip()) for name, value in posted if "password" not in name and value.strip()]


def _join_typed(posted: list[tuple[str, str]]) -> str:
    return "\n\n".join(text for _, text in _list_echoed(posted) if not _CHOICE_VALUE.fullmatch(text))


def _handle_expired_login() -> ViewResponse:
    """Ask the user to log in again after the session expired, keeping the posted values."""
    if wants_json():
        return jsonify(error=401), 401
    if rejection := _reject_cross_site():
        return rejection
    try:
        hidden = _posted_values()
    except RequestEntityTooLarge as error:
        return _handle_too_large(error)
    values = {
        "hidden": hidden,
        "target": request.full_path.rstrip("?"),
        "files_lost": bool(request.files),
        "action": url_for("accounts.login_again"),
    }
    return render_template("errors/401_lapsed.html", **values), 401


def too_large_message[ViewT: Callable[..., Any]](message: str) -> Callable[[ViewT], ViewT]:
    """Set a view's message for an oversized upload (413), rejected before the view runs."""

    def decorator(view: ViewT) -> ViewT:
        vars(view)["too_large"] = message
        return view

    return decorator


def _handle_too_large(_error: RequestEntityTooLarge) -> ViewResponse:
    """Render the 413 page with the view's own message, and offer to send a typed text without the files.

    The form keeps its own CSRF token and version.
    """
    db.close_session()  # others can write while the rest arrives
    fields = drain_body()
    view = current_app.view_functions.get(request.endpoint or "")
    hidden, action = fields if _join_typed(fields) else [], request.full_path.rstrip("?")
    megabytes = {name: current_app.config[name] // 1024**2 for name in ("MAX_CONTENT_LENGTH", "MAX_FORM_MEMORY_SIZE")}
    limits = "Gränsen är {MAX_CONTENT_LENGTH} MB för filer och {MAX_FORM_MEMORY_SIZE} MB för text.".format(**megabytes)
    return _render_error(413, explanation=getattr(view, "too_large", ""), limits=limits, hidden=hidden, action=action)


def _handle_conflict(error: EditConflict) -> ViewResponse:
    if wants_json():
        return jsonify(error=409, version=error.version), 409
    names = frozenset({name for name, *_ in error.fields}) | _VERSION_FIELD
    conflict = {
        "fields": [
            {"name": name, "label": label, "yours": mine, "theirs": theirs}
            for name, label, mine, theirs in error.fields
        ],
        "hidden": _posted_values(names),
        "action": request.full_path.rstrip("?"),
        "version_name": "version",
        "version_value": error.version,
        "giving_way": error.keep_theirs_version
        and [*_posted_values(_VERSION_FIELD), ("version", error.keep_theirs_version)],
        "other_person": error.other_person,
        "other_time": error.other_time,
        "back_href": request.referrer or "/",
    }
    return render_template("errors/409_conflict.html", conflict=conflict), 409


def _handle_domain_error(error: DomainError) -> ViewResponse:
    """Render a ``DomainError`` that no form caught as a 422 page."""
    if wants_json():
        return jsonify(error=422, sentences=format_reasons(error)), 422
    values = {"sentences": format_reasons(error), "back_href": request.referrer or "/"}
    return render_template("errors/422.html", written=_typed_text(), **values), 422


def _handle_exception(error: Exception) -> ViewResponse:
    """Explain a known outage (503); log anything else with its traceback (500)."""
    cause = outages.diagnose_error(error, settings())
    if cause is None:
        log.error("Ett fel i programmet", exc_info=error)
        return _render_error(500)
    cause = outages.attribute_lock_to_writer(cause)
    log.error("%s", outages.format_for_log(cause, error))
    if wants_json():
        return jsonify(error=503, sentence=cause.words), 503
    return _render_error(503, cause=cause, posted=request.method == "POST")


def _viewer_role() -> str:
    """Return "office", "other" or "" (unknown) for the user, without querying the database."""
    actor = current_actor() if "_login_user" in flask.g else None
    if actor is None:
        return ""
    return "office" if is_office(actor, None) else "other"
