"""Frozen documents that name a secret initiative. They cannot be masked, so a person decides."""

from enum import StrEnum

from sqlalchemy.orm import Session

from app.documents.screening.queries import list_unapproved_findings
from app.documents.secrecy import queries as secret_files
from app.funding.figures.domain.secrecy import find_names_in_paper
from app.funding.initiatives.queries.names import list_names_hidden_by, list_secret_names
from app.kernel.database.secrecy import FILES, Approval, map_grounds
from app.kernel.text.sensitive_content import SensitiveFinding, SensitiveKind
from app.reporting.annual_report import queries
from app.reporting.annual_report.models import YearDocument


class Outlet(StrEnum):
    """Where a document goes. An approval for one of them says nothing of the other."""

    WEB = "web"
    MAIL = "mail"


def list_findings(session: Session, document: YearDocument, outlet: Outlet) -> list[SensitiveFinding]:
    """List the secret names in a final document, and the marks on it, that are not approved for release (rule O3)."""
    if not document.final_id:
        return []
    names = list_secret_names(session)
    named = find_names_in_paper(queries.load_frozen_paper(document), names) if names else ()
    findings = [*(_to_finding(document, outlet, name) for name in named), *_list_marks(session, document, outlet)]
    return list_unapproved_findings(session, findings)


def _to_finding(document: YearDocument, outlet: Outlet, text: str) -> SensitiveFinding:
    place = f"year_document:{document.id}:{document.final_id}:{outlet}"
    return SensitiveFinding(SensitiveKind.SECRECY, place, document.title, text)


def _list_marks(session: Session, document: YearDocument, outlet: Outlet) -> list[SensitiveFinding]:
    """List the grounds of the final file. An e-mail has the auditors' reports too."""
    file_ids = [
        document.final_id or 0,
        *(report.file_id for report in (document.audits if outlet is Outlet.MAIL else ())),
    ]
    grounds = map_grounds(session, FILES, file_ids).values()
    return [_to_finding(document, outlet, ground.provision) for of_file in grounds for ground in of_file]


def find_approval(session: Session, document: YearDocument, outlet: Outlet) -> Approval | None:
    return secret_files.find_approval(session, _list_marks(session, document, outlet))


def is_public(session: Session, document: YearDocument) -> bool:
    """Return whether a document is published and has no unapproved secret names.

    A later secrecy mark withholds it until a person has decided.
    """
    return bool(document.published_on) and not list_findings(session, document, Outlet.WEB)


def list_public_documents(session: Session) -> list[YearDocument]:
    """Return the publicly readable documents, latest year first."""
    return [document for document in queries.list_documents(session) if is_public(session, document)]


def list_withheld_documents(session: Session, case_id: int) -> list[YearDocument]:
    """Return the published documents that one case's secrecy mark keeps off the web."""
    names = list_names_hidden_by(session, case_id)
    return [
        document
        for document in (queries.list_documents(session) if names else ())
        if document.published_on
        and any(finding.text in names for finding in list_findings(session, document, Outlet.WEB))
    ]
