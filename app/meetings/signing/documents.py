"""The template context of frozen minutes with the signatures filled in."""

from __future__ import annotations

from collections.abc import Mapping
from datetime import datetime
from typing import TYPE_CHECKING, Any

from app.documents.word import Properties
from app.meetings.minutes.documents import Context, add_details, signed_context
from app.meetings.minutes.domain.terms import AttestationMethod
from app.meetings.signing.domain import how_signed, initials, sha256_groups

if TYPE_CHECKING:
    from app.meetings.minutes.models import Attestation, MinutesVersion


def attested_context(version: MinutesVersion) -> Context:
    """Return the frozen data with how, when and on which bytes each has signed (rule ATT)."""
    signed = [one for one in version.signatures if one]
    context: dict[str, Any] = signed_context(version)
    pairs = zip(context["underskrifter"], signed, strict=True)
    footer = zip(context["signatarer"], signed, strict=True)
    return {
        **context,
        **(add_details(context) if version.paragraph_id is None else {}),  # older locks lack them
        "kontrollsumma": f"Alla har justerat samma fil: {_checksum(version.sha256)}",
        "underskrifter": [{**row, **_signature(one)} for row, one in pairs],
        "signatarer": [{**row, "initialer": _initials(row["namn"], one)} for row, one in footer],
    }


def _signature(one: Attestation) -> dict[str, str]:
    return {"justerat": how_signed(one), "kontrollsumma": _checksum(one.sha256)}


def _checksum(sha256: str) -> str:
    return f"SHA-256 {' '.join(sha256_groups(sha256))}"


def _initials(name: str, one: Attestation) -> str:
    """Return the signer's initials; none for paper, where they are on the original."""
    return "" if one.method is AttestationMethod.ON_PAPER else initials(name)


def attested_properties(context: Mapping[str, Any], *, title: str, created: datetime) -> Properties:
    """Build the Word document properties (title, author, ...) of the attested minutes."""
    return Properties(
        title=f"{title}, justerat",
        subject=f"{context['rubrik']}, {context['paragrafspann']}",
        keywords="protokoll, justerat",
        author=context["forbund"]["namn"],
        created=created,
        identifier=context["dnr"],
    )
