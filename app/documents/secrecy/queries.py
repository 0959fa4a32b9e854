"""Findings of secrecy in stored files, and the approval that the doors ask for."""

from collections.abc import Collection, Iterable, Mapping

from sqlalchemy.orm import Session

from app.documents.screening import queries as screening
from app.kernel.core.hooks import Hook
from app.kernel.database import secrecy
from app.kernel.text.sensitive import SensitiveFinding, SensitiveKind, secrecy_findings

in_frozen_text: Hook[[Session, Collection[str]], Mapping[str, Collection[str]]] = Hook()
"""Answers with what the words of generated documents (SHA-256) say of secrecy, beyond what links lead to."""


def map_provisions(session: Session, checksums: Collection[str]) -> dict[str, list[str]]:
    """Return why each of the secret ones among these files is secret, by SHA-256."""
    linked = secrecy.map_file_grounds(session, checksums)
    worded = in_frozen_text(session, checksums) if checksums else []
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
