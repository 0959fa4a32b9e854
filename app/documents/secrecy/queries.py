"""Findings of secrecy in stored files, and the approval that the doors ask for."""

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
from app.kernel.text.sensitive import SensitiveFinding, SensitiveKind, compile_names, secrecy_findings


def list_reports_naming(session: Session, names: Collection[str]) -> set[int]:
    """Return the ids of Klubba's own reports, such as a budget or a follow-up, that mention any of the names."""
    if not names:
        return set()
    pattern = compile_names(names)
    statement = select(FileVersion.id, FileVersion.data).join(FileVersion.document)
    rows = session.execute(statement.where(Document.kind.in_((RAPPORT.name, LAGET.name))))
    return {row.id for row in rows if any(map(pattern.search, iter_strings(row.data)))}


def list_secret_files(session: Session, checksums: Collection[str]) -> set[str]:
    """Return the files that are marked, or have confidential text that nobody has approved."""
    copies = screening.list_copied_text(session, dict.fromkeys(checksums, ""))
    unapproved = screening.list_unapproved_findings(session, copies)
    return list_marked_files(session, checksums) | {finding.sha256 for finding in unapproved}


def list_findings(session: Session, checksums: Collection[str], *, place: str, where: str) -> list[SensitiveFinding]:
    """List why any of the files is secret. Minutes and summonses name the § or the item, in place of ``where``."""
    if not checksums:
        return []
    worded = [
        finding for answer in printed_marks(session, checksums) for of_file in answer.values() for finding in of_file
    ]
    linked = secrecy.map_file_grounds(session, checksums).values()
    provisions = [ground.provision for grounds in linked for ground in grounds]
    others = (provision for provision in provisions if not any(provision in finding.text for finding in worded))
    findings = (finding for provision in others for finding in secrecy_findings(provision, place=place, where=where))
    return list(dict.fromkeys([*worded, *findings]))


def find_approval(session: Session, findings: Iterable[SensitiveFinding]) -> secrecy.Approval | None:
    """Return the approval for a door, if there is secrecy among the findings and all of it has a person's reason."""
    secret = [finding for finding in findings if finding.what is SensitiveKind.SECRECY]
    if not secret or screening.list_unapproved_findings(session, secret):
        return None
    return secrecy.Approval(tuple(finding.text for finding in secret))


def map_kept_marks(session: Session, file_ids: Collection[int]) -> dict[int, str]:
    """Return the provisions that some files have kept from a removed item or annex, by file id."""
    marks = session.scalars(select(KeptMark).where(KeptMark.file_version_id.in_(file_ids)))
    return {mark.file_version_id: mark.provision for mark in marks}
