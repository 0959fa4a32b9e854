"""Find out which stored files are confidential and why, and whether sending or publishing them has been approved.

A finding is one reason to withhold a file. It is approved when a person has stored a reason for disclosing the file.
"""

from collections.abc import Collection, Iterable

from sqlalchemy import select
from sqlalchemy.orm import Session

from app.documents.files.models import Document, FileVersion
from app.documents.kinds import RAPPORT
from app.documents.kinds.reports import LAGET
from app.documents.screening import queries as screening
from app.documents.secrecy.models import KeptMark
from app.documents.secret_text.domain.words import iter_strings
from app.documents.secret_text.queries.files import list_marked_files, printed_marks
from app.kernel.database import secrecy
from app.kernel.text.sensitive_content import SensitiveFinding, SensitiveKind, compile_names, secrecy_findings


def list_reports_naming(session: Session, names: Collection[str]) -> set[int]:
    """Return the ids of Klubba's own reports, such as a budget or a follow-up, that mention any of the names."""
    if not names:
        return set()
    pattern = compile_names(names)
    statement = select(FileVersion.id, FileVersion.data).join(FileVersion.document)
    rows = session.execute(statement.where(Document.kind.in_((RAPPORT.name, LAGET.name))))
    return {row.id for row in rows if any(map(pattern.search, iter_strings(row.data)))}


def list_secret_files(session: Session, checksums: Collection[str]) -> set[str]:
    """Return the SHA-256 of the files that are marked confidential, or copy confidential text without approval."""
    copies = screening.list_copied_text(session, dict.fromkeys(checksums, ""))  # no display names are needed
    unapproved = screening.list_unapproved_findings(session, copies)
    return list_marked_files(session, checksums) | {finding.sha256 for finding in unapproved}


def list_findings(session: Session, checksums: Collection[str], *, place: str, where: str) -> list[SensitiveFinding]:
    """List the reasons why any of the files is secret. A finding gets the identifier ``place`` and the label ``where``.

    For minutes, extracts and summonses, the ``printed_marks`` hook gives a finding for each confidential § or item.
    Then each legal provision that covers a file gets a finding, unless one of those already cites it.
    """
    if not checksums:
        return []
    printed: list[SensitiveFinding] = []
    for findings_by_file in printed_marks(session, checksums):
        for file_findings in findings_by_file.values():
            printed += file_findings
    findings = list(printed)
    for grounds in secrecy.map_file_grounds(session, checksums).values():
        for ground in grounds:
            is_reported = any(ground.provision in finding.text for finding in printed)
            if not is_reported:
                findings += secrecy_findings(ground.provision, place=place, where=where)
    return list(dict.fromkeys(findings))


def find_approval(session: Session, findings: Iterable[SensitiveFinding]) -> secrecy.Approval | None:
    """Return the approval to disclose, if there are secrecy findings and a person has approved each of them."""
    secret = [finding for finding in findings if finding.what is SensitiveKind.SECRECY]
    if not secret or screening.list_unapproved_findings(session, secret):
        return None
    return secrecy.Approval(tuple(finding.text for finding in secret))


def map_kept_marks(session: Session, file_ids: Collection[int]) -> dict[int, str]:
    """Map file ids to the provision that keeps each confidential after its marked agenda item or annex was removed."""
    marks = session.scalars(select(KeptMark).where(KeptMark.file_version_id.in_(file_ids)))
    return {mark.file_version_id: mark.provision for mark in marks}
