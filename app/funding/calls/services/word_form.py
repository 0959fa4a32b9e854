"""Render a blank form as Word and PDF."""

from datetime import date, datetime, time
from typing import TYPE_CHECKING

from sqlalchemy.orm import Session

from app.documents import kinds
from app.documents.files import domain
from app.documents.files import services as files
from app.documents.files.services import RenderedFile
from app.documents.sealing import services as sealing
from app.documents.sealing.queries import find_export_by_sha256
from app.documents.word import marks
from app.funding.applications import models
from app.funding.applications.domain import call_form
from app.funding.calls import queries
from app.funding.calls.documents import build_blank_form_context
from app.kernel.core import clock
from app.kernel.database import db

if TYPE_CHECKING:
    from app.documents.files.models import FileVersion


def render_blank_form(session: Session, form: call_form.TailoredForm, call: models.Call | None) -> RenderedFile:
    """Render the blank Word form, without storing it."""
    context = build_blank_form_context(session, form, call)
    dated = datetime.combine(date.fromisoformat(context["datum"]), time(), clock.STOCKHOLM)
    properties = kinds.ANSOKNINGSBLANKETT.properties(context, dated)
    rendered = files.render_document(session, kinds.ANSOKNINGSBLANKETT, context, properties, mark=marks.BLANK_FORM)
    return RenderedFile(f"Blankett {domain.clean_filename_part(context['rubrik'])}.docx", rendered)


def find_blank_pdf(session: Session, call: models.Call) -> FileVersion | None:
    """Return the PDF of a call's current blank form, once the worker has made it."""
    export = find_export_by_sha256(session, render_blank_form(session, call.form, call).rendered.sha256)
    return export.file_version if export else None


def queue_pdfs(session: Session) -> None:
    """Queue a PDF of each public form that has none; the worker calls it.

    Questions, address, kommuner and template all change the form, so its bytes say whether it is
    new. No visitor ever starts LibreOffice. The forms are rendered before ``session`` takes the write lock.
    """
    with db.new_session(read_only=True) as reading:
        calls = queries.list_public_calls(reading, clock.today())
        blank_forms = [(call.title, render_blank_form(reading, call.form, call)) for call in calls]
    for call_title, blank_form in blank_forms:
        if find_export_by_sha256(session, blank_form.rendered.sha256) is None:
            source = files.store(
                session,
                actor=None,
                kind=kinds.ANSOKNINGSBLANKETT.name,
                title=f"{kinds.ANSOKNINGSBLANKETT.title}, {call_title}",
                filename=blank_form.filename,
                media_type=domain.DOCX,
                content=blank_form.rendered.content,
            )
            sealing.request_pdf(session, source=source, sealed=False)
