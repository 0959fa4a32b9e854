"""The template context of frozen minutes with the signatures filled in."""

from __future__ import annotations

from collections.abc import Mapping
from datetime import datetime
from typing import TYPE_CHECKING, Any

from app.documents.word import Properties
from app.meetings.minutes.documents import Context, add_person_details, build_signed_context
from app.meetings.minutes.domain.terms import AttestationMethod
from app.meetings.signing.domain import describe_signature, initials, sha256_groups

if TYPE_CHECKING:
    from app.meetings.minutes.models import Attestation, MinutesVersion


def build_attested_context(version: MinutesVersion) -> Context:
    """Return the frozen data with how, when and on which bytes each has signed (rule ATT)."""
    attestations = [attestation for attestation in version.signatures if attestation]
    context: dict[str, Any] = build_signed_context(version)
    pairs = zip(context["underskrifter"], attestations, strict=True)
    footer = zip(context["signatarer"], attestations, strict=True)
    return {
        **context,
        **(add_person_details(context) if version.paragraph_id is None else {}),  # older locks lack them
        "kontrollsumma": f"Alla har justerat samma fil: {_format_checksum(version.sha256)}",
        "underskrifter": [{**row, **_build_signature_fields(attestation)} for row, attestation in pairs],
        "signatarer": [{**row, "initialer": _initials_for(row["namn"], attestation)} for row, attestation in footer],
    }


def _build_signature_fields(attestation: Attestation) -> dict[str, str]:
    return {"justerat": describe_signature(attestation), "kontrollsumma": _format_checksum(attestation.sha256)}


def _format_checksum(sha256: str) -> str:
    return f"SHA-256 {' '.join(sha256_groups(sha256))}"


def _initials_for(name: str, attestation: Attestation) -> str:
    """Return the signer's initials; none for paper, where they are on the original."""
    return "" if attestation.method is AttestationMethod.ON_PAPER else initials(name)


def build_attested_properties(context: Mapping[str, Any], *, title: str, created: datetime) -> Properties:
    """Build the Word document properties (title, author, ...) of the attested minutes."""
    return Properties(
        title=f"{title}, justerat",
        subject=f"{context['rubrik']}, {context['paragrafspann']}",
        keywords="protokoll, justerat",
        author=context["forbund"]["namn"],
        created=created,
        identifier=context["dnr"],
    )
