"""The template context of frozen minutes with the signatures filled in."""

from collections.abc import Mapping, Sequence
from datetime import date, datetime
from typing import TYPE_CHECKING, Any

from app.documents.word import Properties
from app.kernel.text.swedish import format_day
from app.meetings.minutes.documents import Context, add_person_details, build_signed_context
from app.meetings.minutes.domain.terms import AttestationMethod
from app.meetings.signing.domain import describe_signature, initials, sha256_groups

if TYPE_CHECKING:
    from app.meetings.minutes.models import Attestation, MinutesVersion, Signer


def build_attested_context(
    version: MinutesVersion, *, code: str | None, differences: Sequence[str], appointed_on: date | None = None
) -> Context:
    """Return the frozen data with how, when and what each has signed (rule ATT).

    ``differences`` has a sentence for each scan that was accepted although it differs from the locked text.
    ``appointed_on`` is the day of justering that the locked text states.
    """
    attestations = [attestation for attestation in version.signatures if attestation]
    context: dict[str, Any] = build_signed_context(version)
    rows = zip(context["underskrifter"], version.signers, attestations, strict=True)
    footer = zip(context["signatarer"], attestations, strict=True)
    note = " ".join([_describe_signed_text(version, code), *differences])
    attested_on = max(attestation.attested_on for attestation in attestations)
    if appointed_on and appointed_on != attested_on and not version.is_transcript:
        note += f" Justeringen var planerad till den {format_day(appointed_on)}"
        note += f" och blev klar den {format_day(attested_on)}."
    return {
        **context,
        **(add_person_details(context) if version.paragraph_id is None else {}),  # older locks lack them
        "kontrollsumma": note,
        "underskrifter": [{**row, **_build_signature_fields(signer, attestation)} for row, signer, attestation in rows],
        "signatarer": [{**row, "initialer": _initials_for(row["namn"], attestation)} for row, attestation in footer],
    }


def _describe_signed_text(version: MinutesVersion, code: str | None) -> str:
    if version.is_transcript:
        return "Det här är en avskrift. Protokollet undertecknades utanför Klubba, och det är det som gäller."
    locked = f"låst version {version.file_version.number}" + (f", kontrollkod {code}" if code else "")
    if any(attestation.scan_id for attestation in version.attestations):
        return f"Det här är {locked}. Det undertecknade papperet är originalet."
    return f"Alla har undertecknat samma text: {locked}."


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
