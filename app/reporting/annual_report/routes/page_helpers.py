"""Helpers shared by the pages of a year document: loading, URLs and status marks."""

from collections.abc import Callable
from typing import Any

from flask import abort, render_template, request, url_for

from app.kernel.core.actor import Permission
from app.kernel.database import db
from app.kernel.http.authz import authorize, require_actor
from app.kernel.http.web import ViewResponse, flash_and_redirect, redirect_to
from app.reporting.annual_report import queries
from app.reporting.annual_report.domain import outline
from app.reporting.annual_report.domain.states import (
    KIND_PATHS,
    STATE_LABELS,
    STATE_MARKS,
    WRITE_DOCUMENT,
    DocumentState,
)
from app.reporting.annual_report.models import YearDocument
from app.reporting.annual_report.routes import KINDS_BY_SLUG, pages


def get_document_or_404(year: int, slug: str, permission: Permission) -> YearDocument:
    """Load the document named in the URL, and check the user's permission for it."""
    year_document = db.or_404(queries.find_document(db.session(), KINDS_BY_SLUG[slug], year))
    authorize(permission, year_document)
    return year_document


def redirect_unless_state(year_document: YearDocument, *states: DocumentState) -> YearDocument:
    """Return the document if it is in one of the states; otherwise redirect to its page."""
    if year_document.state not in states:
        abort(redirect_to("annual_report.document", **_url_args(year_document)))
    return year_document


def get_draft_for_editing(year: int, slug: str) -> YearDocument:
    """Load a document for editing, redirecting a GET of one that is no longer a draft.

    A POST goes through, so that the service rejects it and the form is shown again.
    """
    year_document = get_document_or_404(year, slug, WRITE_DOCUMENT)
    return year_document if request.method == "POST" else redirect_unless_state(year_document, DocumentState.DRAFTING)


def _url_args(year_document: YearDocument) -> dict[str, Any]:
    return {"year": year_document.year, "name": KIND_PATHS[year_document.kind]}


@pages.app_template_global("year_document_url")
def address(year_document: YearDocument, page: str = "document", **more: Any) -> str:
    """Build the URL of one of a document's pages."""
    return url_for(f"annual_report.{page}", **_url_args(year_document), **more)


def run_document_service(service: Callable[..., object], year_document: YearDocument, **service_kwargs: Any) -> None:
    """Run a service on a document in a transaction; a domain error becomes an error page."""
    with db.transaction() as session:
        service(session, actor=require_actor(), document_id=year_document.id, **service_kwargs)


def redirect_with_message(
    message: str, year_document: YearDocument, page: str = "document", **url_args: Any
) -> ViewResponse:
    """Flash a message and redirect to one of a document's pages."""
    return flash_and_redirect(message, f"annual_report.{page}", **_url_args(year_document), **url_args)


def render_confirmation(document: YearDocument, question: str, consequence: str, label: str) -> ViewResponse:
    texts = {"question": question, "consequence": consequence, "label": label}
    return render_template("reporting/annual_report/confirm.html", document=document, **texts)


def state_tag(year_document: YearDocument) -> dict[str, str]:
    """Return the label and style of a document's state tag."""
    return {"state": STATE_LABELS[year_document.state], "kind": STATE_MARKS[year_document.state]}


def build_flaw_rows(year_document: YearDocument, flaws: list[outline.Flaw]) -> list[dict[str, str]]:
    """Build the "Det här saknas" rows, each linking to the page where the flaw is fixed."""

    def flaw_url(flaw: outline.Flaw) -> str:
        if flaw.section_id:
            return address(year_document, "section", section_id=flaw.section_id)
        if flaw.initiative_id:
            return address(year_document, "initiative", initiative_id=flaw.initiative_id)
        return address(year_document, "checks") if flaw.check else flaw.href

    return [
        {"text": flaw.text, "href": flaw_url(flaw), "kind": "missing" if flaw.stops else "warning"} for flaw in flaws
    ]


def section_state(draft: outline.Draft, section: outline.DraftSection) -> tuple[str, str]:
    """Return the style and label of a section's status tag."""
    if section.text and any(remark.stops for remark in draft.remarks(section)):
        return ("missing", f"Från {section.from_year}, se fälten" if section.from_year else "Rätta ett fält")
    if section.from_year:
        return "warning", f"Från {section.from_year}"
    if section.text_key in draft.outdated_texts:
        return "warning", "Nya siffror"
    if section.text or section.id in draft.pictures:
        return "done", "Skrivet"
    template = outline.get_section_template(draft.computed.kind, section.key)
    if template.required:
        return "missing", "Text saknas"
    return "coming", "Räknas fram" if template.exhibits else "Valfritt"
