"""Queries for findings in files and for their approvals."""

from collections.abc import Iterable, Mapping
from datetime import datetime

from sqlalchemy import select
from sqlalchemy.orm import Session

from app.documents.models import FileVersion
from app.kernel.finding import Find, What, in_data
from app.kernel.settings import settings
from app.release.models import FileLook, Release


def key_of(finding: Find) -> str:
    """Return a stable identifier for a finding, derived with the secret key."""
    return finding.key(settings().secret_key)


def undecided(session: Session, findings: Iterable[Find]) -> list[Find]:
    """Return the findings that have not been approved, in order and without duplicates."""
    by_key = {key_of(finding): finding for finding in findings}
    if not by_key:
        return []
    approved_keys = set(session.scalars(select(Release.key).where(Release.key.in_(by_key))))
    return [finding for key, finding in by_key.items() if key not in approved_keys]


def in_files(session: Session, files: dict[str, str]) -> list[Find]:
    """Return the stored findings for files, given as {SHA-256: display name}."""
    scans = session.scalars(select(FileLook).where(FileLook.sha256.in_(files)))
    by_sha256 = {scan.sha256: scan.finds for scan in scans}
    return [
        Find(What(what), f"file:{sha256}:{place}", f"{name}, {place}" if place else name, text)
        for sha256, name in files.items()
        for what, place, text in by_sha256.get(sha256, ())
    ]


def in_generated(
    session: Session, attachments: Iterable[Mapping[str, str]], *, place: str
) -> list[Find]:
    """Scan generated documents, using the data that they were rendered from."""
    checksums = [attachment["sha256"] for attachment in attachments]
    contexts = session.scalars(select(FileVersion.data).where(FileVersion.sha256.in_(checksums)))
    return [
        finding for context in contexts for finding in in_data(context, place=place, where="Brevet")
    ]


def not_looked_at(
    session: Session, media_types: Iterable[str], *, since: datetime
) -> FileVersion | None:
    """Return the newest uploaded attachment that has not been scanned."""
    is_scanned = select(FileLook.sha256).where(FileLook.sha256 == FileVersion.sha256).exists()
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
