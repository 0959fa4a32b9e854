"""Handing in, replacing and publishing revisionsberättelser."""

from flask import request

from app.kernel.core.actor import is_auditor
from app.kernel.core.errors import NotFound
from app.kernel.database import db
from app.kernel.http import web
from app.kernel.http.authz import PUBLIC, require_actor, requires
from app.kernel.http.forms import coerce_id
from app.kernel.http.web import GET_POST, ViewResponse
from app.reporting.annual_report import forms, queries, routes
from app.reporting.annual_report.domain.states import HAND_IN_AUDIT, WRITE_DOCUMENT, DocumentState
from app.reporting.annual_report.models import YearDocument
from app.reporting.annual_report.queries import secrecy
from app.reporting.annual_report.routes import DOCUMENT_PATH, page_helpers, pages
from app.reporting.annual_report.services import audits

_REPORT_PATH = "revisionsberattelse/<int:file_id>"


@pages.route(f"{DOCUMENT_PATH}/revisionsberattelse", methods=GET_POST)
@requires(HAND_IN_AUDIT)
def audit(year: int, name: str) -> ViewResponse:
    """Upload a revisionsberättelse; ``?ersatter=`` gives the file id of the one it replaces."""
    states = DocumentState.SIGNED, DocumentState.AUDITED, DocumentState.CLOSED
    document = page_helpers.redirect_unless_state(page_helpers.get_document_or_404(year, name, HAND_IN_AUDIT), *states)
    replaces_id = coerce_id(request.args["ersatter"]) if "ersatter" in request.args else None
    replaced = queries.find_audit_report(document, replaces_id)
    form = forms.AuditForm(data={"auditor": replaced.auditor if replaced else _guess_auditor(document)})
    if form.run_on_submit(audits.register_audit_report, document_id=document.id, replaces_id=replaces_id):
        return page_helpers.redirect_with_message("Revisionsberättelsen är lämnad och registrerad.", document)
    return form.render("reporting/annual_report/audit.html", document=document, replaced=replaced)


def _guess_auditor(document: YearDocument) -> str:
    """Return the auditor who is logged in, or the only one who has not handed in a report."""
    if is_auditor(actor := require_actor(), None):
        return actor.name
    names = {seat.name for seat in queries.list_current_auditors(db.session())}
    names -= {report.auditor for report in document.audits}
    return names.pop() if len(names) == 1 else ""


@pages.route(f"{DOCUMENT_PATH}/{_REPORT_PATH}/ta-bort", methods=GET_POST)
@requires(WRITE_DOCUMENT)
def remove_audit(year: int, name: str, file_id: int) -> ViewResponse:
    """Ask for confirmation, then remove a revisionsberättelse."""
    document = page_helpers.get_document_or_404(year, name, WRITE_DOCUMENT)
    report = db.or_404(queries.find_audit_report(document, file_id))
    if request.method != "POST":
        question = f"Ta bort revisionsberättelsen från {report.auditor}?"
        consequence = "Den skickas och publiceras inte längre. Filen finns kvar i diariet."
        return page_helpers.render_confirmation(document, question, consequence, "Ta bort revisionsberättelsen")
    page_helpers.run_document_service(audits.remove_audit, document, file_id=file_id)
    return page_helpers.redirect_with_message("Revisionsberättelsen är borttagen.", document)


@pages.route(f"{DOCUMENT_PATH}/{_REPORT_PATH}/publicera", methods=GET_POST)
@requires(WRITE_DOCUMENT)
def publish_audit(year: int, name: str, file_id: int) -> ViewResponse:
    """Review the sensitive findings in a revisionsberättelse, and publish it."""
    document, form = page_helpers.get_document_or_404(year, name, WRITE_DOCUMENT), forms.PublishAuditForm()
    report = db.or_404(queries.find_audit_report(document, file_id))
    if form.run_on_submit(audits.publish_audit, document_id=document.id, file_id=file_id):
        return page_helpers.redirect_with_message("Revisionsberättelsen är publicerad.", document)
    return form.render(
        "reporting/annual_report/publish_audit.html",
        document=document,
        report=report,
        findings=audits.list_findings(db.session(), report),
    )


@pages.get(f"/arsredovisningar/{routes.YEAR_SEGMENT}/{routes.KIND_SEGMENT}/{_REPORT_PATH}")
@requires(PUBLIC)
def public_audit(year: int, name: str, file_id: int) -> ViewResponse:
    """Download a published revisionsberättelse, without a login."""
    document = db.or_404(queries.find_document(db.session(), routes.KINDS_BY_SLUG[name], year))
    report = db.or_404(queries.find_audit_report(document, file_id))
    if not (report.published_on and secrecy.is_public(db.session(), document)):
        raise NotFound
    return web.download_stored(report.file)
