"""Shared route helpers for an application's pages: access checks, redirects, URLs."""

from collections.abc import Callable, Sequence
from functools import wraps
from http import HTTPStatus
from typing import TYPE_CHECKING, Any

from flask import Blueprint, Response, flash, make_response, redirect, request, url_for
from sqlalchemy.orm import Session

from app.association.inbox.documents import render_page
from app.documents.files.domain import DOCX
from app.documents.files.services import RenderedFile, name_as_draft, render_document
from app.documents.kinds import DocumentKind
from app.documents.word.marks import Mark
from app.funding.applications import documents, models, notifications, queries
from app.funding.applications.documents import build_filename
from app.funding.applications.domain import call_form
from app.funding.applications.domain.access import Access, WriterPart
from app.funding.applications.domain.states import ApplicationState
from app.kernel.core import settings
from app.kernel.core.actor import Permission
from app.kernel.core.errors import NotFound
from app.kernel.database import db
from app.kernel.http.authz import require_actor, requires
from app.kernel.http.web import View, ViewResponse, download, download_stored, redirect_to, show_inline
from app.kernel.text.emails import Attachment

if TYPE_CHECKING:
    from app.documents.files.models import FileVersion


pages = Blueprint("applications", __name__, url_prefix="/ansokningar")
ONE = "/<int:application_id>"
POST = ("POST",)


def get_application_or_404(application_id: int, permission: Permission) -> tuple[models.Application, Access]:
    """Return the application and its access facts; 404 unless the actor is permitted.

    The response is 404, never 403, so that another's application stays hidden. The placeholder of
    an imported grant gives 404 too.
    """
    session = db.session()
    application = queries.get_application(session, application_id)
    access = queries.load_access(session, application)
    if application.moved_in or not require_actor().may(permission, access):
        raise NotFound(_describe_removal(session, application, access))
    return application, access


def application_view(rule: str, permission: Permission, methods: Sequence[str] = ("GET",)) -> Callable[[View], View]:
    """Register a route about one application, guarded by :func:`get_application_or_404`.

    The view is called with the application and its access facts, then the other URL arguments.
    """

    def register(view_func: View) -> View:
        @wraps(view_func)
        def guarded_view(application_id: int, **url_args: Any) -> ViewResponse:
            return view_func(*get_application_or_404(application_id, permission), **url_args)

        return pages.route(rule, methods=methods)(requires(permission)(guarded_view))

    return register


def _describe_removal(session: Session, application: models.Application, access: Access) -> str:
    """Return the 404 message that tells a former group why, and a removed collaborator whom to contact, or ""."""
    person_id = require_actor().person_id
    former_body_ids = set(queries.list_asked_body_ids(session, application.id)) - access.body_ids
    if any(body_id in former_body_ids for _, body_id in require_actor().seats):
        return "Din grupp bereder inte längre ansökan, och ni behöver inte yttra er."
    if person_id in access.parts or not queries.was_collaborator_removed(session, application, person_id):
        return ""
    name = f"ansökan {application.name}" if application.name else "ansökan"
    collaborators = queries.list_collaborators(session, application.id)
    people = [collaborator.person for collaborator in collaborators if collaborator.part is WriterPart.SUBMIT]
    submitters = " eller ".join(f"{person.name} ({person.email})" if person.email else person.name for person in people)
    advice = f"Hör av dig till {submitters or 'förbundets kansli'}, som kan bjuda in dig igen."
    return f"Du arbetar inte längre med {name}. {advice}"


def build_section_url(application_id: int, key: str, field: str = "") -> str:
    """Build the URL of a form page, anchored at a field if one is given."""
    if key == call_form.FILES:
        return url_for("applications.files", application_id=application_id)
    anchor = field or None
    return url_for("applications.section", application_id=application_id, key=key, _anchor=anchor)


def redirect_to_page(endpoint: str, application_id: int, message: str = "", **values: Any) -> Response:
    """Redirect to one of an application's pages, flashing ``message`` if given."""
    if message:
        flash(message, "success")
    return redirect_to(endpoint, application_id=application_id, **values)


AS_REVIEWER = "granska"
"""In the URL of the application's page: a writer who also prepares it wants the reviewers' page."""


def build_reviewers_url(access: Access, anchor: str | None = None, **values: Any) -> str:
    """Build the URL of the application as those who judge it read it."""
    if require_actor().person_id in {*access.parts, *access.former}:
        values[AS_REVIEWER] = "ja"
    return url_for("applications.workspace", application_id=access.application_id, _anchor=anchor, **values)


def redirect_to_reviewers_page(access: Access, anchor: str | None = None, **values: Any) -> Response:
    return make_response(redirect(build_reviewers_url(access, anchor, **values), HTTPStatus.SEE_OTHER))


def message_if_emailed(application: models.Application, message: str) -> str:
    """Return the success message if any recipient has e-mail; else flash a warning."""
    if any(recipient.email for recipient in notifications.list_recipients(db.session(), application)):
        return message
    flash(
        "Det är registrerat i ärendet, men ingen e-post har skickats: ingen hos den sökande kan nås "
        "med e-post. Hämta dokumentet och skicka det själv.",
        "warning",
    )
    return ""


def redirect_to_workspace_or_back(endpoint: str, application: models.Application, message: str) -> Response:
    """Redirect the office to the workspace, or to ``endpoint`` for an unreadable draft."""
    if application.on_paper or application.state is not ApplicationState.DRAFT:
        endpoint = "applications.workspace"
    return redirect_to_page(endpoint, application.id, message)


def download_file_or_404(file: FileVersion | None) -> Response:
    return download_stored(db.or_404(file))


def send_attachment(file: FileVersion | None) -> Response:
    """Download an application's attachment, or with ``sida`` in the URL show one of its pages as a picture."""
    response = download_file_or_404(file)
    if page := request.args.get("sida", type=int):
        image, media_type = db.or_404(render_page(Attachment(db.require(file).filename, response.data), page))
        return show_inline(download(image, filename=f"sida-{page}", media_type=media_type))
    return response


def download_word_file(rendered_file: RenderedFile) -> Response:
    """Send a rendered Word document as a download, without storing it."""
    return download(rendered_file.rendered.content, filename=rendered_file.filename, media_type=DOCX)


def render_and_download(kind: DocumentKind, context: documents.Context, mark: Mark | None = None) -> Response:
    """Render a Word document and send it without storing it, as a draft unless ``mark`` says otherwise."""
    filename = build_filename(context) if mark else name_as_draft(build_filename(context))
    return download_word_file(RenderedFile(filename, render_document(db.session(), kind, context, mark=mark)))


def build_absolute_url(endpoint: str, **values: object) -> str:
    return settings.absolute_url(url_for(endpoint, **values))  # type: ignore[arg-type]


def build_application_url(application_id: int) -> str:
    """Build the absolute URL of an application's workspace."""
    return build_absolute_url("applications.workspace", application_id=application_id)


def build_invitation_url(token: str) -> str:
    """Build the absolute URL where an invited user chooses a password."""
    return build_absolute_url("accounts.use_invitation", token=token)
