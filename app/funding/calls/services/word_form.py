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
from app.funding.applications import models, services
from app.funding.applications import queries as application_queries
from app.funding.applications.domain import tailoring
from app.funding.applying import queries as applying_queries
from app.funding.applying.services.drafts import save_section
from app.funding.calls import queries
from app.funding.calls.documents import blank_context
from app.funding.calls.domain import word_form
from app.funding.calls.domain.form_blocks import read_blocks
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError

if TYPE_CHECKING:
    from app.documents.files.models import FileVersion


def blank(session: Session, form: tailoring.TailoredForm, call: models.Call | None) -> RenderedFile:
    """Render the blank Word form, without storing it."""
    context = blank_context(session, form, call)
    dated = datetime.combine(date.fromisoformat(context["datum"]), time(), clock.STOCKHOLM)
    properties = kinds.ANSOKNINGSBLANKETT.properties(context, dated)
    rendered = files.render_document(session, kinds.ANSOKNINGSBLANKETT, context, properties)
    return RenderedFile(f"Blankett {domain.clean_filename_part(context['rubrik'])}.docx", rendered)


def blank_pdf(session: Session, call: models.Call) -> FileVersion | None:
    """Return the PDF of a call's current blank form, once the worker has made it."""
    export = find_export_by_sha256(session, blank(session, call.form, call).rendered.sha256)
    return export.file_version if export else None


def queue_pdfs(session: Session) -> None:
    """Queue a PDF of each public form that has none; the worker calls it.

    Questions, address, kommuner and template all change the form, so its bytes say whether it is
    new. No visitor ever starts LibreOffice.
    """
    for call in queries.public_calls(session, clock.today()):
        made = blank(session, call.form, call)
        if find_export_by_sha256(session, made.rendered.sha256) is None:
            source = files.store(
                session,
                actor=None,
                kind=kinds.ANSOKNINGSBLANKETT.name,
                title=f"{kinds.ANSOKNINGSBLANKETT.title}, {call.title}",
                filename=made.filename,
                media_type=domain.DOCX,
                content=made.rendered.content,
            )
            sealing.request_pdf(session, source=source, sealed=False)


def bring_in(
    session: Session, *, actor: Actor, application_id: int, filename: str, content: bytes
) -> word_form.Brought:
    """Save the answers of a filled-in Word form; what it leaves empty stays as it is.

    The file is not kept: it may hold a personnummer that the answers were refused for (rule F4).

    Raises:
        DomainError: on ``file`` when it is no filled-in form; ``application.not_writable``.
    """
    if files.validate_upload(filename, content) != domain.DOCX:
        raise DomainError("paper.not_word", field="file")
    filled = read_blocks(content)
    application = application_queries.application_for_update(session, application_id)
    rows = application_queries.section_rows(session, application_id)
    begun = {"initiative": {"kind": str(application.kind)}}
    brought = word_form.bring_in(
        word_form.printed(application.form, applying_queries.places(session, clock.today())),
        filled,
        blank=read_blocks(blank(session, application.form, application.call).rendered.content),
        before=begun | {key: row.content for key, row in rows.items()},
    )
    for key, answers in brought.content.items():
        save_section(
            session,
            actor=actor,
            application_id=application_id,
            key=key,
            version=rows[key].version_id if key in rows else 0,
            content=answers,
        )
    services.note(session, actor, application, "form_brought_in", "läste in en ifylld blankett")
    return brought
