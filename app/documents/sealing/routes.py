"""Views for a PDF's progress and download, and the public seal check."""

from collections import Counter
from collections.abc import Iterator
from contextlib import suppress
from datetime import date, timedelta

from flask import Blueprint, render_template, url_for
from flask_wtf.file import FileField, FileRequired
from sqlalchemy.orm import Session

from app.documents.files import domain
from app.documents.files.services import list_corrections
from app.documents.sealing import queries, services
from app.documents.sealing.domain import RETRY_EXPORT, VIEW_EXPORT, SealCheck
from app.documents.sealing.models import PdfExport
from app.kernel.core import clock, state_machine
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError, NotFound
from app.kernel.core.settings import settings
from app.kernel.core.todo import Task
from app.kernel.database import db
from app.kernel.http import rate_limits
from app.kernel.http.authz import PUBLIC, authorize, require_actor, requires
from app.kernel.http.forms import Form
from app.kernel.http.web import GET_POST, ViewResponse, download_stored, redirect_to, stream_stored, too_large_message
from app.kernel.text.swedish import pluralize


class CheckForm(Form):
    """Upload of a PDF whose seal is to be verified."""

    file = FileField(
        "PDF-filen",
        [FileRequired("Välj den PDF som du vill kontrollera.")],
        description="Högst 25 MB. Filen sparas inte.",
        render_kw={"accept": ".pdf,application/pdf"},
    )


pages = Blueprint("sealing", __name__)
_PDF_URL = "/pdf/<int:export_id>"
_EXPIRY_WARNING = timedelta(days=60)


def _get_export_or_404(export_id: int) -> PdfExport:
    """Load an export for the office or a reader of its document; others get 404."""
    session = db.session()
    export = queries.get_export(session, export_id)
    authorize(VIEW_EXPORT, export)
    if not require_actor().may(RETRY_EXPORT, export) and not services.may_read(session, require_actor(), export):
        raise NotFound
    return export


@pages.get(_PDF_URL)
@requires(VIEW_EXPORT)
def pdf(export_id: int) -> ViewResponse:
    """Show the export's progress, with a link to the PDF when it is done."""
    export = _get_export_or_404(export_id)
    return render_template(
        "documents/sealing/pdf.html",
        export=export,
        is_in_progress=export.state in state_machine.ACTIVE_JOB_STATES,
        office=require_actor().may(RETRY_EXPORT, export),
        readable=services.may_read(db.session(), require_actor(), export),
        size=domain.format_size(export.file_version.size) if export.file_version else "",
    )


@pages.post(_PDF_URL)
@requires(RETRY_EXPORT)
def again(export_id: int) -> ViewResponse:
    """Requeue a failed export, or put a queued one before the backlog; then show its progress."""
    export = _get_export_or_404(export_id)
    authorize(RETRY_EXPORT, export)
    with suppress(DomainError), db.transaction() as session:  # another user may have been first
        if export.state is state_machine.JobState.FAILED:
            services.retry_export(session, actor=require_actor(), export=export)
        else:
            services.mark_awaited(session, export)
    return redirect_to("sealing.pdf", export_id=export_id)


@pages.get(f"{_PDF_URL}/fil.pdf")
@requires(VIEW_EXPORT)
def pdf_file(export_id: int) -> ViewResponse:
    """Send the exact bytes that were sealed to a user who may read the source document."""
    session = db.session()
    export = queries.get_export(session, export_id)
    authorize(VIEW_EXPORT, export)
    if export.file_version is None or not services.may_read(session, require_actor(), export):
        raise NotFound
    if corrections := list_corrections(session, export.source_id):
        return download_stored(export.file_version, enclosures=corrections)
    return stream_stored(export.file_version)


@pages.route("/kontrollera", methods=GET_POST)
@requires(PUBLIC)
@too_large_message(
    "Filen är för stor för att kontrolleras här. Dela eller ändra den inte, eftersom sigillet då "
    "blir ogiltigt. Hör av dig till förbundet, så kontrollerar kansliet den."
)
def check() -> ViewResponse:
    """Let anyone verify that a PDF has the association's seal and is unchanged. Stores nothing."""
    form = CheckForm()
    seal = _check_upload(form.file.data.read()) if form.validate_on_submit() else None
    filename = form.file.data.filename if seal else ""
    return form.render("documents/sealing/check.html", check=seal, name=filename)


def _check_upload(content: bytes) -> SealCheck:
    """Count against the rate limit and verify the seal; a key error becomes a fault."""
    rate_limits.count_request(rate_limits.SEAL_CHECKS)
    try:
        with db.without_lock():
            return services.check_seal(content)
    except DomainError:  # the office is told through its task list
        fault = "Dokument kan inte kontrolleras just nu. Hör av dig till förbundet."
        return SealCheck(valid=False, fault=fault)


def sealing_tasks(session: Session, actor: Actor, today: date) -> list[Task]:
    """Return the office's tasks: blocked or failed exports, and an expiring certificate."""
    if not actor.may(RETRY_EXPORT):
        return []
    exports = queries.list_failed_or_blocked(session)
    blocked = [export for export in exports if export.state is state_machine.JobState.QUEUED]
    failed_tasks = [
        Task(
            text=f"Skapa PDF:en av {export.source.document.title} på nytt: det förra försöket misslyckades",
            href=url_for("sealing.pdf", export_id=export.id),
        )
        for export in exports
        if export.state is state_machine.JobState.FAILED
    ]
    return [*_blocked_tasks(blocked), *failed_tasks, *_certificate_tasks(today)]


def _blocked_tasks(blocked: list[PdfExport]) -> Iterator[Task]:
    """Yield one task per server problem, however many exports it blocks."""
    for trouble, count in Counter(export.trouble or "" for export in blocked).items():
        first_id = next(export.id for export in blocked if export.trouble == trouble)
        text = pluralize(count, "En PDF väntar på servern", "PDF:er väntar på servern")
        yield Task(text=text, href=url_for("sealing.pdf", export_id=first_id), rule=trouble)


def _certificate_tasks(today: date) -> list[Task]:
    """Return a task if the configured key is unreadable or its certificate expires soon."""
    key_file = settings().seal.key_file
    if key_file is None:  # a self-issued certificate is renewed automatically
        return []
    expires_at = services.get_certificate_expiry(key_file)
    if expires_at is None:
        text = "Be den som sköter servern rätta nyckeln till förbundets sigill"
        return [Task(text=text, href=url_for("sealing.check"))]
    day = clock.local_date(expires_at)
    if day > today + _EXPIRY_WARNING:
        return []
    text = "Skaffa ett nytt certifikat till förbundets sigill"
    return [Task(text, url_for("sealing.check"), day, "den dag då certifikatet slutar gälla")]
