"""One place for what every answer shares: headers, error pages, conflicts, autosave answers."""

import logging
import re
import unicodedata
from collections.abc import Callable, Iterable
from functools import cache, partial
from http import HTTPStatus
from os import fstat
from typing import Any, Protocol, cast
from urllib.parse import quote

import flask
from flask import Flask, Response, current_app, jsonify, render_template, request, url_for
from flask.sessions import SecureCookieSessionInterface
from flask_wtf.csrf import CSRFError
from itsdangerous import URLSafeTimedSerializer
from sqlalchemy.orm.exc import StaleDataError
from werkzeug.exceptions import HTTPException, RequestEntityTooLarge
from werkzeug.routing import IntegerConverter, Rule
from werkzeug.wsgi import wrap_file

from app.kernel import causes, clock, partly, schema, signs, ui
from app.kernel.actor import office
from app.kernel.authz import PUBLIC, Sender, V, current_actor, requires, sender
from app.kernel.errors import DomainError, EditConflict, NotFound, sentences
from app.kernel.health import stopped
from app.kernel.settings import settings
from app.kernel.spreadsheets import XLSX
from app.kernel.storage import storage

log = logging.getLogger(__name__)

Answer = Response | str | tuple[str | Response, int]
View = Callable[..., Answer]
BOTH = ("GET", "POST")  # the methods of a page with a form

_YEAR = 365 * 24 * 3600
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
_SECURE_HEADERS = {"Strict-Transport-Security": f"max-age={_YEAR}"}
_OWN_PAGES = {400, 403, 404, 409, 413, 429, 500, 503}
# These must show when nobody can be asked who is signed in.
_STANDING_ALONE = {500, 503}
# Pages that somebody may lose the right to while writing on them.
_REFUSED = {403, 404}
_VERSION = frozenset({"version"})
_NEVER_SHOWN = frozenset({"version", "seen", "do", "copy", "code", "assertion"})
_CHOSEN = re.compile(r"[a-z0-9_:.-]*")  # the value of a choice, not somebody's words
_DRAIN = 200 * 1024 * 1024


class NumberConverter(IntegerConverter):
    """A number in an address; one that no database can hold belongs to no page."""

    def __init__(self, *args: Any, **given: Any) -> None:
        super().__init__(*args, **{"max": 2**31 - 1, **given})


class LazyRule(Rule):
    """Compiles what writes its address at the first link to it; all of them slow every start."""

    def _compile_builder(self, append_unknown: bool = True) -> Callable[..., tuple[str, str]]:  # noqa: FBT001, FBT002
        builder = cache(partial(super()._compile_builder, append_unknown))
        return lambda rule, /, **values: builder()(rule, **values)


class _Cookies(SecureCookieSessionInterface):
    """Signed cookies as Flask makes them; what signs them is made once, not at every request."""

    _signer: URLSafeTimedSerializer | None = None

    def get_signing_serializer(self, app: Flask) -> URLSafeTimedSerializer | None:
        """Return what signs and reads the cookie."""
        if self._signer is None:
            self._signer = super().get_signing_serializer(app)
        return self._signer


def init_app(app: Flask) -> None:
    """Register cookies, headers, error handlers and the health page."""
    app.session_interface = _Cookies()
    app.after_request(_headers)
    app.register_error_handler(HTTPException, _http_error)
    app.register_error_handler(CSRFError, _csrf)
    app.register_error_handler(RequestEntityTooLarge, _too_large)
    app.register_error_handler(NotFound, lambda e: _page(404, why=str(e)))
    app.register_error_handler(EditConflict, _conflict)
    app.register_error_handler(StaleDataError, lambda _e: _page(409))
    app.register_error_handler(DomainError, _refusal)
    app.register_error_handler(Exception, _crash)
    app.add_url_rule("/halsa", "health", health)


@requires(PUBLIC)
def health() -> Response:
    """Answer ok when people can work; a second line tells when the worker has fallen silent."""
    if fault := schema.look(current_app.extensions["reading_engine"]):
        log.error("%s", fault)
        return Response("databasen passar inte programmet\n", 503, mimetype="text/plain")
    lines = ["ok", *(row.sentence for row in stopped(signs.worker()))]
    # What the program takes its own address for, so that a faulty proxy can be told.
    seen = {"Link": f'<{request.base_url}>; rel="self"'}
    return Response("".join(f"{line}\n" for line in lines), headers=seen, mimetype="text/plain")


def see_other(endpoint: str, **values: Any) -> Response:
    """Send the browser on after a POST (303)."""
    return cast("Response", flask.redirect(url_for(endpoint, **values), HTTPStatus.SEE_OTHER))


def see_done(sentence: str, endpoint: str, /, **values: Any) -> Response:
    """Send the browser on after a POST, where the sentence stands above the page."""
    flask.flash(sentence, "success")
    return see_other(endpoint, **values)


def year_tabs(
    years: Iterable[int], shown: int, endpoint: str, by: str = "year", /, **values: Any
) -> list[dict[str, Any]]:
    """Return one page of several years, as ``section_nav`` wants; ``by`` is the address's name."""
    return [
        {"label": one, "href": url_for(endpoint, **values | {by: one}), "current": one == shown}
        for one in years
    ]


def wants_json() -> bool:
    """Say whether autosave asks, rather than a person."""
    return request.accept_mimetypes.best == "application/json"


def saved(form: Any = None, *, version: int, **more: Any) -> Response:
    """Answer autosave: when it was saved, the version that the next save builds on, what was not.

    ``hidden`` are new values of the form's other hidden fields, ``address`` is where what has just
    been made is written from now on.
    """
    if form and form.left:
        more["wrong"] = form.left
    builds_on = form.next_version(version) if form else version
    return jsonify(saved_at=ui.clock_time(clock.now()), version=builds_on, **more)


def unsaved(form: Any) -> Answer:
    """Answer autosave that nothing could be saved, and why."""
    wrong = {one["name"]: one for one in (*form.left, *partly.wrong_in(form))}
    told = [text for _, text in form.summary_errors]
    return jsonify(error=422, sentences=told, wrong=list(wrong.values())), 422


class Stored(Protocol):
    """A file that is kept under its SHA-256, above all a file version."""

    @property
    def sha256(self) -> str:
        """The SHA-256 of the bytes."""

    @property
    def filename(self) -> str:
        """What it is called."""

    @property
    def media_type(self) -> str:
        """What kind of file it is."""


def download_stored(file: Stored) -> Response:
    """Answer with a stored file, byte by byte and under its own name."""
    return download(storage().get(file.sha256), filename=file.filename, media_type=file.media_type)


def download_large(file: Stored) -> Response:
    """Answer with a stored file a little at a time, so that it never lies whole in memory."""
    answer = download(b"", filename=file.filename, media_type=file.media_type)
    opened = storage().open(file.sha256)
    answer.response = wrap_file(request.environ, opened)
    answer.content_length = fstat(opened.fileno()).st_size
    answer.direct_passthrough = True
    return answer


def download_xlsx(content: bytes, name: str) -> Response:
    """Answer with a workbook; the name gets its ending here."""
    return download(content, filename=f"{name}.xlsx", media_type=XLSX)


def download(content: bytes, *, filename: str, media_type: str) -> Response:
    """Answer with a file to save; its name survives å, ä and ö in every browser (RFC 5987)."""
    # As content type rather than mimetype, or a text file would be given a charset that it lacks.
    response = Response(content, content_type=media_type)
    ascii_name = unicodedata.normalize("NFKD", filename).encode("ascii", "ignore").decode()
    ascii_name = re.sub(r'["\\\x00-\x1f]', "", ascii_name).strip() or "fil"
    star = quote(filename, safe="!#$&+-.^_`|~", errors="replace")
    response.headers["Content-Disposition"] = (
        f"attachment; filename=\"{ascii_name}\"; filename*=UTF-8''{star}"
    )
    response.headers["X-Content-Type-Options"] = "nosniff"
    return response


# The browser's own viewers lay out their page with styles of their own; nothing else is let in.
_VIEWER = (
    "default-src 'none'; img-src 'self'; media-src 'self'; object-src 'self'; "
    "style-src 'unsafe-inline'; frame-ancestors 'none'"
)


def in_place(answer: Response) -> Response:
    """Let the browser show a file itself, without running anything of it."""
    as_file = answer.headers["Content-Disposition"]
    answer.headers["Content-Disposition"] = as_file.replace("attachment", "inline", 1)
    answer.headers["Content-Security-Policy"] = _VIEWER
    return answer


def _headers(response: Response) -> Response:
    wanted = _HEADERS if request.endpoint == "static" else _PAGE_HEADERS
    if request.is_secure:
        wanted = wanted | _SECURE_HEADERS
    # Set one by one, each would look through all the others.
    present = {name.lower() for name, _ in response.headers}
    response.headers.extend([(n, v) for n, v in wanted.items() if n.lower() not in present])
    return response


def _page(code: int, *, status: int | None = None, **values: Any) -> Answer:
    status = status or code
    if wants_json():
        told = {"sentences": [values["why"]]} if values.get("why") else {}
        return jsonify(error=status, **told), status
    values["reader"] = _reader()
    if code in _REFUSED:
        values["written"] = _written() if values["reader"] else ""
    if code in _STANDING_ALONE:
        return current_app.jinja_env.get_template(f"errors/{code}.html").render(values), status
    return render_template(f"errors/{code}.html", **values), status


def _http_error(error: HTTPException) -> Answer:
    code = error.code or 500
    if code == HTTPStatus.UNAUTHORIZED:
        return _lapsed()
    if code < HTTPStatus.BAD_REQUEST:
        return cast("Response", error.get_response())
    if code == HTTPStatus.NOT_FOUND and (meant := _meant()):
        return cast("Response", flask.redirect(meant, HTTPStatus.MOVED_PERMANENTLY))
    if code in _OWN_PAGES:
        return _page(code)
    # The library's own pages are in English. An address that only takes what a form sends (405)
    # is no page; everything else that a browser gets wrong reads as a bad request.
    template = 404 if code == HTTPStatus.METHOD_NOT_ALLOWED else 400
    return _page(template, status=code)


def _meant() -> str | None:
    """Return the page that is meant by an address with a slash at its end, or a large first letter.

    So people write what stands on paper, and so other sites write their links.
    """
    first, slash, rest = request.path.strip("/").partition("/")
    path = f"/{first.lower()}{slash}{rest}"
    adapter = current_app.create_url_adapter(request)
    if path == request.path or request.url_rule or adapter is None or not adapter.test(path, "GET"):
        return None
    query = request.query_string.decode("latin-1")
    return f"{quote(path)}?{query}" if query else quote(path)


def _csrf(_error: CSRFError) -> Answer:
    """Let an honest person send the text again."""
    if refused := _from_elsewhere():
        return refused
    action = request.full_path.rstrip("?")
    return _page(400, hidden=_posted(), action=action, cookies=bool(request.cookies))


def _from_elsewhere() -> Answer | None:
    """Refuse what another site began: no page of ours may offer to complete it."""
    sent_by = sender()
    if wants_json() or sent_by in {Sender.OURS, Sender.UNKNOWN}:
        return None
    address = settings().base_url
    log.warning(
        "Ett formulär skickades från %s, inte från %s. Är KLUBBA_URL rätt?",
        request.headers.get("Origin"),
        address,
    )
    insecure = sent_by is Sender.INSECURE
    return render_template("errors/400_elsewhere.html", insecure=insecure, address=address), 400


def _posted(skip: frozenset[str] = frozenset()) -> list[tuple[str, str]]:
    """Return the posted values, so that a page can send them again."""
    left_out = skip | {"csrf_token"}
    return [(k, v) for k, v in request.form.items(multi=True) if k not in left_out]


def _written() -> str:
    """Return the words that were sent with a form, to be copied from a page that refuses it."""
    try:
        posted = _posted(_NEVER_SHOWN)
    except RequestEntityTooLarge:
        return ""
    texts = [(name, value.strip()) for name, value in posted if "password" not in name]
    return "\n\n".join(text for _, text in texts if not _CHOSEN.fullmatch(text))


def _lapsed() -> Answer:
    """Keep what was written while the login lapsed, and ask for the password again."""
    if wants_json():
        return jsonify(error=401), 401
    if refused := _from_elsewhere():
        return refused
    try:
        hidden = _posted()
    except RequestEntityTooLarge as error:
        return _too_large(error)
    values = {
        "hidden": hidden,
        "target": request.full_path.rstrip("?"),
        "files_lost": bool(request.files),
        "action": url_for("accounts.login_again"),
    }
    return render_template("errors/401_lapsed.html", **values), 401


def too_large_words(sentence: str) -> Callable[[V], V]:
    """Give a view its own words for a file that is refused before the view sees it."""

    def marked(view: V) -> V:
        vars(view)["too_large"] = sentence
        return view

    return marked


def _too_large(_error: RequestEntityTooLarge) -> Answer:
    # Read on to the end, or the browser shows a broken connection instead of our page.
    stream = request.environ["wsgi.input"]
    left = min(request.content_length or 0, _DRAIN)
    while left > 0 and (chunk := stream.read(min(left, 1 << 20))):
        left -= len(chunk)
    view = current_app.view_functions.get(request.endpoint or "")
    return _page(413, why=getattr(view, "too_large", ""))


def _conflict(error: EditConflict) -> Answer:
    if wants_json():
        return jsonify(error=409, version=error.version), 409
    names = frozenset({name for name, *_ in error.fields}) | _VERSION
    conflict = {
        "fields": [
            {"name": name, "label": label, "yours": mine, "theirs": theirs}
            for name, label, mine, theirs in error.fields
        ],
        "hidden": _posted(names),
        "action": request.full_path.rstrip("?"),
        "version_name": "version",
        "version_value": error.version,
        "giving_way": error.giving_way and [*_posted(_VERSION), ("version", error.giving_way)],
        "other_person": error.other_person,
        "other_time": error.other_time,
        "back_href": request.referrer or "/",
    }
    return render_template("errors/409_conflict.html", conflict=conflict), 409


def _refusal(error: DomainError) -> Answer:
    """Answer a refusal that no form caught with a page of its own."""
    if wants_json():
        return jsonify(error=422, sentences=sentences(error)), 422
    values = {"sentences": sentences(error), "back_href": request.referrer or "/"}
    return render_template("errors/422.html", written=_written(), **values), 422


def _crash(error: Exception) -> Answer:
    """Say why nothing could be read or saved; what we did not foresee goes to the log whole."""
    cause = causes.cause_of(error, settings())
    if cause is None:
        log.error("Ett fel i programmet", exc_info=error)
        return _page(500)
    log.error("%s", causes.in_a_line(cause, error))
    if wants_json():
        return jsonify(error=503, sentence=cause.words), 503
    return _page(503, cause=cause, posted=request.method == "POST")


def _reader() -> str:
    """Say who reads a page that may ask no database: the office, somebody else, or "" unknown."""
    actor = current_actor() if "_login_user" in flask.g else None
    if actor is None:
        return ""
    return "office" if office(actor, None) else "other"
