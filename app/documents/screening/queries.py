"""Queries for findings in files and for their approvals."""

from collections.abc import Iterable, Mapping
from datetime import datetime

from sqlalchemy import select
from sqlalchemy.orm import Session

from app.documents.files.models import FileVersion
from app.documents.screening.models import FileScan, FindingApproval
from app.kernel.core.settings import settings
from app.kernel.text.sensitive import SensitiveFinding, SensitiveKind, scan_data


def finding_key(finding: SensitiveFinding) -> str:
    """Return a stable identifier for a finding, derived with the secret key."""
    return finding.key(settings().secret_key)


def list_unapproved_findings(session: Session, findings: Iterable[SensitiveFinding]) -> list[SensitiveFinding]:
    """Return the findings that have not been approved, in order and without duplicates."""
    by_key = {finding_key(finding): finding for finding in findings}
    if not by_key:
        return []
    approved_keys = set(session.scalars(select(FindingApproval.key).where(FindingApproval.key.in_(by_key))))
    return [finding for key, finding in by_key.items() if key not in approved_keys]


def list_approval_ids(session: Session, findings: Iterable[SensitiveFinding]) -> list[int]:
    keys = [finding_key(finding) for finding in findings]
    return list(session.scalars(select(FindingApproval.id).where(FindingApproval.key.in_(keys))))


def list_file_findings(session: Session, files: dict[str, str]) -> list[SensitiveFinding]:
    """Return the stored findings for files, given as {SHA-256: display name}."""
    scans = session.scalars(select(FileScan).where(FileScan.sha256.in_(files)))
    by_sha256 = {scan.sha256: scan.finds for scan in scans}
    return [to_file_finding(sha256, name, *row) for sha256, name in files.items() for row in by_sha256.get(sha256, ())]


def to_file_finding(sha256: str, name: str, kind: str, place: str, text: str) -> SensitiveFinding:
    where = f"{name}, {place}" if place else name
    return SensitiveFinding(SensitiveKind(kind), f"file:{sha256}:{place}", where, text)


def scan_generated_documents(
    session: Session, attachments: Iterable[Mapping[str, str]], *, place: str
) -> list[SensitiveFinding]:
    """Find personnummer in the data that the attached documents were rendered from."""
    checksums = [attachment["sha256"] for attachment in attachments]
    contexts = session.scalars(select(FileVersion.data).where(FileVersion.sha256.in_(checksums)))
    return [finding for context in contexts for finding in scan_data(context, place=place, where="Meddelandet")]


def find_unscanned_file(session: Session, media_types: Iterable[str], *, since: datetime) -> FileVersion | None:
    """Return the newest unscanned annex of these types stored from ``since``, or None."""
    is_scanned = select(FileScan.sha256).where(FileScan.sha256 == FileVersion.sha256).exists()
    return session.scalar(
        select(FileVersion)
        .where(
            FileVersion.document.has(kind="bilaga"),
            FileVersion.media_type.in_(list(media_types)),
            FileVersion.created_at >= since,
            ~is_scanned,
        )
        .order_by(FileVersion.id.desc())
        .limit(1)
    )
