"""Findings of secrecy in stored files, and the approval that the doors ask for."""

from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from typing import Any

from sqlalchemy import Text, select
from sqlalchemy.orm import Session, aliased

from app.documents.files.domain import ERASED_SHA256, MESSAGE_KIND
from app.documents.files.models import Document, FileVersion
from app.documents.kinds import RAPPORT
from app.documents.kinds.reports import LAGET
from app.documents.screening import queries as screening
from app.documents.sealing.models import PdfExport
from app.documents.secrecy.models import KeptMark
from app.kernel.core.hooks import Hook
from app.kernel.database import db, secrecy
from app.kernel.database.storage import get_storage
from app.kernel.text.sensitive import SensitiveFinding, SensitiveKind, compile_names, secrecy_findings

in_frozen_text: Hook[[Session, Collection[str]], Mapping[str, Collection[SensitiveFinding]]] = Hook()
"""Answers with what the words of generated documents (SHA-256) say of secrecy, beyond what links lead to."""

secret_names: Hook[[Session], Collection[str]] = Hook()
"""Answers with the names that nothing public may print, such as that of a secret initiative."""

_MENTIONS = "nämner en ansökan eller insats med sekretess"


def _list_secret_names(session: Session) -> list[str]:
    return sorted({name for names in secret_names(session) for name in names})


def list_mentioned_names(session: Session, text: str) -> list[str]:
    """List the secret names that a text mentions."""
    return [name for name in _list_secret_names(session) if compile_names([name]).search(text)]


def _list_mentioning(session: Session, checksums: Collection[str]) -> set[str]:
    """Return those of Klubba's own documents and messages that mention a secret name. A PDF is read as its source."""
    names = _list_secret_names(session)
    if not names:
        return set()
    source = aliased(FileVersion)
    rows = session.execute(
        select(FileVersion.sha256, FileVersion.data, source.data.label("source_data"), Document.kind)
        .join(FileVersion.document)
        .outerjoin(PdfExport, PdfExport.file_version_id == FileVersion.id)
        .outerjoin(source, source.id == PdfExport.source_id)
        .where(FileVersion.sha256.in_(checksums), FileVersion.sha256 != ERASED_SHA256)
    )
    pattern = compile_names(names)
    mentioning = set()
    for row in rows:
        message = _read_message(row.sha256) if row.kind == MESSAGE_KIND else ""
        if any(map(pattern.search, _iter_strings([row.data, row.source_data, message]))):
            mentioning.add(row.sha256)
    return mentioning


def list_reports_naming(session: Session, names: Collection[str]) -> set[int]:
    """Return the ids of Klubba's own reports, such as a budget or a follow-up, that mention any of the names."""
    if not names:
        return set()
    pattern = compile_names(names)
    statement = select(FileVersion.id, FileVersion.data).join(FileVersion.document)
    rows = session.execute(statement.where(Document.kind.in_((RAPPORT.name, LAGET.name))))
    return {row.id for row in rows if any(map(pattern.search, _iter_strings(row.data)))}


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


def list_secret_files(session: Session, checksums: Collection[str]) -> set[str]:
    """Return the secret ones among these files. It takes one statement if all are uploads."""
    rows = db.fetch_rows(session, _select_files(checksums=sorted(checksums))).all() if checksums else []
    linked = {row.sha256 for row in rows if row.is_secret}
    own = {row.sha256 for row in rows if row.is_own} - linked
    if not own:
        return linked
    worded = {sha256 for answer in in_frozen_text(session, own) for sha256, findings in answer.items() if findings}
    return linked | worded | _list_mentioning(session, own)


@db.prepared
def _select_files(*, checksums: Sequence[str]) -> db.Statement:
    is_export = select(PdfExport.id).where(PdfExport.file_version_id == FileVersion.id).exists()
    is_own = (FileVersion.data.cast(Text) != "null") | (Document.kind == MESSAGE_KIND) | is_export
    return (
        select(FileVersion.sha256, secrecy.is_secret(FileVersion.id).label("is_secret"), is_own.label("is_own"))
        .join(FileVersion.document)
        .where(FileVersion.sha256.in_(checksums))
    )


def list_findings(session: Session, checksums: Collection[str], *, place: str, where: str) -> list[SensitiveFinding]:
    """List why any of the files is secret. Minutes and summonses name the § or the item, in place of ``where``."""
    if not checksums:
        return []
    worded = [
        finding for answer in in_frozen_text(session, checksums) for of_file in answer.values() for finding in of_file
    ]
    linked = secrecy.map_file_grounds(session, checksums).values()
    provisions = [ground.provision for grounds in linked for ground in grounds]
    if _list_mentioning(session, checksums):
        provisions.append(_MENTIONS)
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
