"""The revisionsberättelser of an årsredovisning: handed in, replaced, published."""

from dataclasses import replace
from datetime import date
from hashlib import sha256

from sqlalchemy.orm import Session

from app.association.reminders.services.arrivals import record_arrival
from app.documents.screening import queries as screening_queries
from app.documents.screening import services as screening
from app.documents.screening.domain import FileFinding
from app.documents.secret_text import queries as secret_text
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError
from app.kernel.database import db
from app.kernel.text.sensitive_content import SensitiveFinding
from app.reporting.annual_report import queries
from app.reporting.annual_report.domain.states import DocumentEvent, DocumentState
from app.reporting.annual_report.models import AuditReport, YearDocument
from app.reporting.annual_report.services import (
    Upload,
    record_audit,
    register_incoming_file,
    require_day_in_range,
    transition,
)


def register_audit_report(
    session: Session,
    *,
    actor: Actor,
    document_id: int,
    auditor: str,
    day: date,
    file: Upload,
    replaces_id: int | None = None,
) -> None:
    """Register a revisionsberättelse, optionally replacing the one in file ``replaces_id``.

    Uploading the same file again only updates its day or auditor. Once a member has answered,
    reports can be added but not changed.

    Raises:
        DomainError: ``year_document.not_signed``, ``.audit_stays``, ``.audit_came``; on
            ``auditor``, ``day`` or ``file``.
    """
    document = queries.get_document(session, document_id, locked=True)
    if document.signed_on is None:
        raise DomainError("year_document.not_signed")
    if not (auditor := auditor.strip()):
        raise DomainError("year_document.no_auditor", field="auditor")
    checksum = sha256(file.content).hexdigest()
    duplicate = next((report for report in document.audits if report.file.sha256 == checksum), None)
    if duplicate and (duplicate.auditor, duplicate.dated_on) == (auditor, day):
        return
    report = duplicate or (_get_report(document, replaces_id) if replaces_id else None)
    if report and document.discharges:
        raise DomainError("year_document.audit_stays")
    if duplicate and (duplicate.file_id != replaces_id if replaces_id else duplicate.auditor != auditor):
        raise DomainError("year_document.audit_twice", field="file", auditor=duplicate.auditor)
    require_day_in_range(day, db.require(document.adopted_on))
    title = f"Revisionsberättelse för {document.year}"
    stored = (
        duplicate.file
        if duplicate
        else register_incoming_file(session, actor, document, file, title=title, sender=auditor)
    )
    action, verb = ("audit_replaced", "bytte ut") if report else ("audit_added", "lämnade")
    if report is None:
        document.audits.append(report := AuditReport())
    if not duplicate:
        report.file, report.published_on = stored, None
    report.auditor, report.dated_on = auditor, day
    _update_latest_audit(document)
    message = f"{verb} revisionsberättelsen från {auditor}"
    if document.state is DocumentState.SIGNED:
        transition(session, actor, document, DocumentEvent.AUDIT, message)
    else:
        record_audit(session, actor, document, action, message)
    record_arrival(session, actor=actor, about=document, text=f"{title} har kommit från {auditor}.", path=document.path)


def _get_report(document: YearDocument, file_id: int) -> AuditReport:
    report = queries.find_audit_report(document, file_id)
    if report is None:
        raise DomainError("year_document.audit_came")
    return report


def _update_latest_audit(document: YearDocument) -> None:
    """Set the document's audit file and date from its newest reports."""
    document.audit_id = max(report.file.id for report in document.audits)
    document.audited_on = max(report.dated_on for report in document.audits)


def remove_audit(session: Session, *, actor: Actor, document_id: int, file_id: int) -> None:
    """Remove a report that was handed in by mistake; its file stays in the register.

    Raises:
        DomainError: ``year_document.audit_came``, ``.audit_stays``, ``.only_audit``.
    """
    document = queries.get_document(session, document_id, locked=True)
    report = _get_report(document, file_id)
    if document.discharges:
        raise DomainError("year_document.audit_stays")
    if len(document.audits) == 1:
        raise DomainError("year_document.only_audit")
    document.audits.remove(report)
    _update_latest_audit(document)
    message = f"tog bort revisionsberättelsen från {report.auditor}"
    record_audit(session, actor, document, "audit_removed", message)


def list_findings(session: Session, report: AuditReport) -> list[FileFinding]:
    """List a report's unapproved sensitive findings, such as a personnummer in a signature."""
    return screening_queries.list_unapproved_findings(session, _screen_report(session, report))


def list_mail_findings(session: Session, document: YearDocument) -> list[SensitiveFinding]:
    """List what needs approval before the reports are e-mailed. That approval does not publish them."""
    check = secret_text.load_check(session)
    findings: list[SensitiveFinding] = []
    for report in document.audits:
        findings += _screen_report(session, report)
        names = [report.file.filename, report.auditor]
        findings += secret_text.list_text_findings(
            check, names, place=f"name:{report.file_id}", where="Revisionsberättelsens namn"
        )
    return screening_queries.list_unapproved_findings(
        session, (replace(finding, place=f"mail:{finding.place}") for finding in findings)
    )


def _screen_report(session: Session, report: AuditReport) -> list[FileFinding]:
    return screening_queries.list_file_findings(session, {report.file.sha256: report.file.filename}, scan_all=True)


def publish_audit(session: Session, *, actor: Actor, document_id: int, file_id: int, release_reason: str = "") -> None:
    """Publish a report beside an årsredovisning that is already on the web (rule GDPR).

    Raises:
        DomainError: ``year_document.audit_came``, ``.not_published``; on ``release_reason``.
    """
    document = queries.get_document(session, document_id, locked=True)
    report = _get_report(document, file_id)
    if document.published_on is None:
        raise DomainError("year_document.not_published")
    findings = list_findings(session, report)
    screening.approve_findings(session, actor=actor, findings=findings, reason=release_reason)
    if screening_queries.list_unapproved_findings(session, findings):
        raise DomainError("year_document.audit_sensitive", field="release_reason")
    report.published_on = clock.today()
    message = f"publicerade revisionsberättelsen från {report.auditor}"
    record_audit(session, actor, document, "audit_published", message)
