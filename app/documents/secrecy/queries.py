"""Findings of secrecy in stored files, and the approval that the doors ask for."""

from collections.abc import Collection, Iterable, Iterator, Mapping
from typing import Any

from sqlalchemy import select
from sqlalchemy.orm import Session, aliased

from app.documents.files.domain import ERASED_SHA256, MESSAGE_KIND
from app.documents.files.models import Document, FileVersion
from app.documents.screening import queries as screening
from app.documents.sealing.models import PdfExport
from app.kernel.core.hooks import Hook
from app.kernel.database import secrecy
from app.kernel.database.storage import get_storage
from app.kernel.text.sensitive import SensitiveFinding, SensitiveKind, compile_names, secrecy_findings

in_frozen_text: Hook[[Session, Collection[str]], Mapping[str, Collection[str]]] = Hook()
"""Answers with what the words of generated documents (SHA-256) say of secrecy, beyond what links lead to."""

secret_names: Hook[[Session], Collection[str]] = Hook()
"""Answers with the names that nothing public may print, such as that of a secret initiative."""

_MENTIONS = "nämner en ansökan eller insats med sekretess"


def _list_secret_names(session: Session) -> list[str]:
    return sorted({name for names in secret_names(session) for name in names})


def list_mentioned_names(session: Session, text: str) -> list[str]:
    """List the secret names that a text mentions."""
    return [name for name in _list_secret_names(session) if compile_names([name]).search(text)]


def _map_mentions(session: Session, checksums: Collection[str]) -> dict[str, list[str]]:
    """Return those of Klubba's own documents and messages that mention a secret name. A PDF is read as its source."""
    names = _list_secret_names(session)
    if not names:
        return {}
    source = aliased(FileVersion)
    rows = session.execute(
        select(FileVersion.sha256, FileVersion.data, source.data.label("source_data"), Document.kind)
        .join(FileVersion.document)
        .outerjoin(PdfExport, PdfExport.file_version_id == FileVersion.id)
        .outerjoin(source, source.id == PdfExport.source_id)
        .where(FileVersion.sha256.in_(checksums), FileVersion.sha256 != ERASED_SHA256)
    )
    pattern = compile_names(names)
    mentions = {}
    for row in rows:
        message = _read_message(row.sha256) if row.kind == MESSAGE_KIND else ""
        if any(map(pattern.search, _iter_strings([row.data, row.source_data, message]))):
            mentions[row.sha256] = [_MENTIONS]
    return mentions


def _read_message(sha256: str) -> str:
    try:
        return get_storage().get(sha256).decode(errors="replace")
    except (OSError, ValueError):  # missing or damaged, so it cannot leave either
        return ""


def _iter_strings(data: Any) -> Iterator[str]:
    if isinstance(data, str):
        yield data
    elif isinstance(data, dict | list):
        for value in data.values() if isinstance(data, dict) else data:
            yield from _iter_strings(value)


def map_provisions(session: Session, checksums: Collection[str]) -> dict[str, list[str]]:
    """Return why each of the secret ones among these files is secret, by SHA-256."""
    linked = secrecy.map_file_grounds(session, checksums)
    worded = [*in_frozen_text(session, checksums), _map_mentions(session, checksums)] if checksums else []
    provisions = {
        sha256: [
            *(ground.provision for ground in linked.get(sha256, ())),
            *(provision for answer in worded for provision in answer.get(sha256, ())),
        ]
        for sha256 in checksums
    }
    return {sha256: list(dict.fromkeys(found)) for sha256, found in provisions.items() if found}


def list_findings(session: Session, checksums: Collection[str], *, place: str, where: str) -> list[SensitiveFinding]:
    """Return one finding for each provision that applies to any of the files."""
    provisions = (provision for found in map_provisions(session, checksums).values() for provision in found)
    return [
        finding
        for provision in dict.fromkeys(provisions)
        for finding in secrecy_findings(provision, place=place, where=where)
    ]


def find_approval(session: Session, findings: Iterable[SensitiveFinding]) -> secrecy.Approval | None:
    """Return the approval for a door, if there is secrecy among the findings and all of it has a person's reason."""
    secret = [finding for finding in findings if finding.what is SensitiveKind.SECRECY]
    if not secret or screening.list_unapproved_findings(session, secret):
        return None
    return secrecy.Approval(tuple(finding.text for finding in secret))
