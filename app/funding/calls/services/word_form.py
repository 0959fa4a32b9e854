"""Render a blank form as Word and PDF, and import a filled-in one."""

from __future__ import annotations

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
from app.funding.applications import models, services
from app.funding.applications import queries as application_queries
from app.funding.applications.domain import tailoring
from app.funding.applying import queries as applying_queries
from app.funding.applying.services.drafts import save_section
from app.funding.calls import queries
from app.funding.calls.documents import build_blank_form_context
from app.funding.calls.domain import word_form
from app.funding.calls.domain.form_blocks import read_blocks
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError

if TYPE_CHECKING:
    from app.documents.files.models import FileVersion


def render_blank_form(session: Session, form: tailoring.TailoredForm, call: models.Call | None) -> RenderedFile:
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
    new. No visitor ever starts LibreOffice.
    """
    for call in queries.list_public_calls(session, clock.today()):
        blank_form = render_blank_form(session, call.form, call)
        if find_export_by_sha256(session, blank_form.rendered.sha256) is None:
            source = files.store(
                session,
                actor=None,
                kind=kinds.ANSOKNINGSBLANKETT.name,
                title=f"{kinds.ANSOKNINGSBLANKETT.title}, {call.title}",
                filename=blank_form.filename,
                media_type=domain.DOCX,
                content=blank_form.rendered.content,
            )
            sealing.request_pdf(session, source=source, sealed=False)


def import_filled_form(
    session: Session, *, actor: Actor, application_id: int, filename: str, content: bytes
) -> word_form.FormImport:
    """Save the answers of a filled-in Word form; what it leaves empty stays as it is.

    The file is not kept: it may hold a personnummer that the answers were refused for (rule F4).

    Raises:
        DomainError: on ``file`` when it is no filled-in form; ``application.not_writable``.
    """
    if files.validate_upload(filename, content) != domain.DOCX:
        raise DomainError("paper.not_word", field="file")
    filled_blocks = read_blocks(content)
    application = application_queries.get_application_for_update(session, application_id)
    rows = application_queries.map_section_rows_by_key(session, application_id)
    initial_answers = {"initiative": {"kind": str(application.kind)}}
    form_import = word_form.parse_filled_form(
        word_form.list_printed_pages(
            application.form, applying_queries.list_municipality_names(session, clock.today())
        ),
        filled_blocks,
        blank=read_blocks(render_blank_form(session, application.form, application.call).rendered.content),
        before=initial_answers | {key: row.content for key, row in rows.items()},
    )
    for key, answers in form_import.content.items():
        save_section(
            session,
            actor=actor,
            application_id=application_id,
            key=key,
            version=rows[key].version_id if key in rows else 0,
            content=answers,
        )
    services.record_audit(session, actor, application, "form_brought_in", "läste in en ifylld blankett")
    return form_import
