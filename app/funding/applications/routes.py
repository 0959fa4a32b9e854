"""Shared route helpers for an application's pages: access checks, redirects, URLs."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from functools import wraps
from typing import TYPE_CHECKING, Any

from flask import Blueprint, Response, flash, url_for
from sqlalchemy.orm import Session

from app.documents.files.domain import DOCX
from app.documents.files.services import RenderedFile, render_document
from app.documents.kinds import DocumentKind
from app.funding.applications import documents, models, notifications, queries
from app.funding.applications.documents import board_filename
from app.funding.applications.domain import Access, ApplicationState, WriterPart, tailoring
from app.kernel.core import settings
from app.kernel.core.actor import Permission
from app.kernel.core.errors import NotFound
from app.kernel.database import db
from app.kernel.http.authz import require_actor, requires
from app.kernel.http.web import View, ViewResponse, download, download_stored, redirect_to

if TYPE_CHECKING:
    from app.documents.files.models import FileVersion


pages = Blueprint("applications", __name__, url_prefix="/ansokningar")
ONE = "/<int:application_id>"
POST = ("POST",)


def opened(application_id: int, needed: Permission) -> tuple[models.Application, Access]:
    """Return the application and its access facts; 404 unless the actor is permitted.

    The response is 404, never 403, so that another's application stays hidden. The placeholder of
    an imported grant gives 404 too.
    """
    session = db.session()
    found = queries.application(session, application_id)
    facts = queries.access(session, found)
    if found.moved_in or not require_actor().may(needed, facts):
        raise NotFound(_removed(session, found, facts))
    return found, facts


def view(
    rule: str, needed: Permission, methods: Sequence[str] = ("GET",)
) -> Callable[[View], View]:
    """Register a route about one application, guarded by :func:`get_application_or_404`.

    The view is called with the application and its access facts, then the other URL arguments.
    """

    def add(show: View) -> View:
        @wraps(show)
        def opening(application_id: int, **rest: Any) -> ViewResponse:
            return show(*opened(application_id, needed), **rest)

        return pages.route(rule, methods=methods)(requires(needed)(opening))

    return add


def _removed(session: Session, application: models.Application, facts: Access) -> str:
    """Return the 404 message that tells a removed collaborator whom to contact, or ""."""
    person_id = require_actor().person_id
    if person_id in facts.parts or not queries.was_removed(session, application, person_id):
        return ""
    name = f"ansökan {application.name}" if application.name else "ansökan"
    leading = " eller ".join(
        f"{one.person.name} ({one.person.email})" if one.person.email else one.person.name
        for one in queries.collaborators(session, application.id)
        if one.part is WriterPart.SUBMIT
    )
    ask = f"Hör av dig till {leading or 'förbundets kansli'}, som kan bjuda in dig igen."
    return f"Du arbetar inte längre med {name}. {ask}"


def part_address(application_id: int, key: str, field: str = "") -> str:
    """Build the URL of a form page, anchored at a field if one is given."""
    if key == tailoring.FILES:
        return url_for("applications.files", application_id=application_id)
    anchor = field or None
    return url_for("applications.section", application_id=application_id, key=key, _anchor=anchor)


def see_page(endpoint: str, application_id: int, told: str = "", **values: Any) -> Response:
    """Redirect to one of an application's pages, flashing ``message`` if given."""
    if told:
        flash(told, "success")
    return redirect_to(endpoint, application_id=application_id, **values)


def if_sent(application: models.Application, told: str) -> str:
    """Return the success message if any recipient has e-mail; else flash a warning."""
    if any(one.email for one in notifications.list_recipients(db.session(), application)):
        return told
    flash(
        "Det är registrerat i ärendet, men ingen e-post har skickats: ingen hos den sökande har en "
        "e-postadress. Hämta dokumentet och skicka det själv.",
        "warning",
    )
    return ""


def back_from(endpoint: str, application: models.Application, told: str) -> Response:
    """Redirect the office to the workspace, or to ``endpoint`` for an unreadable draft."""
    if application.on_paper or application.state is not ApplicationState.DRAFT:
        endpoint = "applications.workspace"
    return see_page(endpoint, application.id, told)


def stored(file: FileVersion | None) -> Response:
    return download_stored(db.or_404(file))


def word(made: RenderedFile) -> Response:
    """Send a rendered Word document as a download, without storing it."""
    return download(made.rendered.content, filename=made.filename, media_type=DOCX)


def filled(kind: DocumentKind, context: documents.Context) -> Response:
    """Render a Word document from its context and send it, without storing it."""
    return word(RenderedFile(board_filename(context), render_document(db.session(), kind, context)))


def page_address(endpoint: str, **values: object) -> str:
    return settings.absolute_url(url_for(endpoint, **values))  # type: ignore[arg-type]


def application_page(application_id: int) -> str:
    """Build the absolute URL of an application's workspace."""
    return page_address("applications.workspace", application_id=application_id)


def login_link(token: str) -> str:
    """Build the absolute URL where an invited user chooses a password."""
    return page_address("accounts.use_invitation", token=token)
