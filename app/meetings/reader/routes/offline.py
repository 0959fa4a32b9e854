"""Views for reading a meeting's documents offline: the service workers, and the check of a saved copy (ADR 19)."""

from datetime import date

from flask import Response, request, url_for

from app.config import ROOT
from app.kernel.database import db
from app.kernel.http.authz import PUBLIC, anonymous_view, requires
from app.kernel.http.web import ViewResponse
from app.meetings.agenda import queries as agenda_queries
from app.meetings.reader.routes import RECEIPT_HEADER, pages
from app.meetings.reader.services import saved_copies


@pages.get("/<day:day>/las-handlingar/arbetare.js")
@requires(PUBLIC)
def worker(day: date) -> ViewResponse:
    """Serve the service worker that stores this meeting's documents on the device.

    It is the same for everybody and holds no personal data; its scope is only this page.
    """
    agenda_queries.get_meeting_on(db.session(), day)  # responds with 404 if there is no such meeting
    return _serve_worker_script("papers-worker.js", scope=url_for("reading.papers", day=day))


@pages.get("/utan-nat.js")
@requires(PUBLIC)
def way_in() -> ViewResponse:
    """Serve the service worker that, when the device is offline, shows the way from any page to saved documents."""
    return _serve_worker_script("fallback-worker.js", scope=f"{request.script_root}/")


def _serve_worker_script(name: str, *, scope: str) -> Response:
    script = (ROOT / "static" / "js" / "offline" / name).read_bytes()
    response = Response(script, content_type="text/javascript; charset=utf-8")
    response.headers["Service-Worker-Allowed"] = scope
    return response


@pages.get("/sparad-kopia")
@requires(PUBLIC)
@anonymous_view
def saved_copy() -> ViewResponse:
    """Answer "ja" if the device may keep the copy whose receipt it sends, and otherwise "nej"."""
    # The receipt is a signed list of the copy's contents. No login is needed, since the session may have expired.
    may_stay = saved_copies.may_stay(db.session(), request.headers.get(RECEIPT_HEADER, ""))
    return Response("ja" if may_stay else "nej", content_type="text/plain; charset=utf-8")
