"""The template context of frozen minutes with the signatures filled in."""

from __future__ import annotations

from collections.abc import Collection, Mapping
from datetime import date, datetime
from typing import TYPE_CHECKING, Any

from app.documents.word import Properties
from app.kernel.text.swedish import format_datetime, format_day, join_words
from app.meetings.minutes.documents import Context, add_person_details, build_signed_context
from app.meetings.minutes.domain.terms import AttestationMethod
from app.meetings.signing.domain import describe_signature, initials, sha256_groups

if TYPE_CHECKING:
    from app.meetings.minutes.models import Attestation, MinutesVersion, Signer


def build_attested_context(
    version: MinutesVersion,
    *,
    code: str | None,
    scans: Mapping[int, str],
    scanned_at: Collection[datetime] = (),
    appointed_on: date | None = None,
) -> Context:
    """Return the frozen data with how, when and what each has signed (rule ATT).

    ``scans`` says, by a scan's id, what was compared of it, and ``scanned_at`` when each of those files was stored.
    ``appointed_on`` is the day of justering that the locked text states.
    """
    attestations = [attestation for attestation in version.signatures if attestation]
    context: dict[str, Any] = build_signed_context(version)
    rows = zip(context["underskrifter"], version.signers, attestations, strict=True)
    footer = zip(context["signatarer"], attestations, strict=True)
    note = _describe_signed_text(version, code, scans) + _name_scans(scanned_at)
    attested_on = max(attestation.attested_on for attestation in attestations)
    if appointed_on and appointed_on != attested_on:
        note += f" Justeringen var planerad till den {format_day(appointed_on)}"
        note += f" och blev klar den {format_day(attested_on)}."
    return {
        **context,
        **(add_person_details(context) if version.paragraph_id is None else {}),  # older locks lack them
        "kontrollsumma": note,
        "underskrifter": [{**row, **_build_signature_fields(signer, attestation)} for row, signer, attestation in rows],
        "signatarer": [{**row, "initialer": _initials_for(row["namn"], attestation)} for row, attestation in footer],
    }


def _describe_signed_text(version: MinutesVersion, code: str | None, scans: Mapping[int, str]) -> str:
    """Say which text was signed. Of a paper, only what was compared is known."""
    locked = f"låst version {version.file_version.number}" + (f", kontrollkod {code}" if code else "")
    if not scans:
        return f"Alla har undertecknat samma text: {locked}."
    names_by_sentence: dict[str, list[str]] = {}
    for signer, attestation in zip(version.signers, version.signatures, strict=True):
        if attestation and attestation.scan_id:
            names_by_sentence.setdefault(scans[attestation.scan_id], []).append(signer.name)
    is_named = len(names_by_sentence) > 1
    sentences = [
        f"{join_words(names)}: {sentence}" if is_named else sentence for sentence, names in names_by_sentence.items()
    ]
    return " ".join([f"Det här är {locked}. Det undertecknade papperet är originalet.", *sentences])


def _name_scans(scanned_at: Collection[datetime]) -> str:
    """A scan can be replaced after this document is made, and what was compared does not hold for the new one."""
    if not scanned_at:
        return ""
    files = "filen som registrerades" if len(scanned_at) == 1 else "filerna som var registrerade"
    return f" Det gäller {files} {format_datetime(max(scanned_at))}, inte en fil som har bytts in senare."


def _build_signature_fields(signer: Signer, attestation: Attestation) -> dict[str, str]:
    checksum = "" if attestation.scan_id else f"SHA-256 {' '.join(sha256_groups(attestation.sha256))}"
    return {"justerat": describe_signature(attestation, signer.role), "kontrollsumma": checksum}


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
