"""PDFs signed at a service of the office's choice, and verifying signed files (ADR 36)."""

import hashlib
from collections.abc import Iterable, Iterator, Sequence
from dataclasses import asdict
from datetime import date
from typing import TYPE_CHECKING

from sqlalchemy.orm import Session

from app.documents.files import queries as files
from app.documents.files import services as file_services
from app.documents.files.domain import PDF
from app.documents.pdf.comparison import PdfComparison, UnreadablePdf, compare_pdfs
from app.documents.sealing import queries as sealing
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError, NotFound
from app.kernel.core.read_ahead import reusable
from app.kernel.database.audit_chain import Finding, Verification
from app.kernel.text.swedish import pluralize
from app.meetings.minutes.domain.terms import AttestationMethod
from app.meetings.minutes.queries.frozen_versions import list_redacted_version_ids
from app.meetings.minutes.services import Proof, get_signable_version
from app.meetings.signing import queries, services
from app.meetings.signing.domain import (
    ReturnedFileReport,
    SignatureCheck,
    Unreadable,
    assess_returned_file,
    format_page_numbers,
)

if TYPE_CHECKING:
    from app.documents.files.models import FileVersion
    from app.meetings.minutes.models import Attestation, MinutesVersion
    from app.meetings.signing.queries import SignatureEvidence


def assess_signed(session: Session, version: MinutesVersion, filename: str, content: bytes) -> ReturnedFileReport:
    """Compare an uploaded signed PDF with that of the frozen file (rule ATT).

    Raises:
        DomainError: on ``file`` when a page that was sent is not whole in it, or when it is no
            such PDF; ``signing.no_pdf``.
    """
    export = sealing.find_export(session, version.file_version_id, sealed=False)
    if export is None or export.file_version is None:
        raise DomainError("signing.no_pdf")
    if file_services.validate_upload(filename, content) != PDF:
        raise DomainError("signing.returned_kind", field="file")
    comparison = _require_same_pages(file_services.read_content(export.file_version), content)
    names_by_id = {signer.person_id: signer.name for signer in version.waiting}
    return assess_returned_file(comparison.pages, comparison.added, _check_seals(content), names_by_id)


def receive_signed(session: Session, *, actor: Actor, version_id: int, filename: str, content: bytes) -> FileVersion:
    """Store a signed PDF with its report. A person reads that, and says whose signatures the file shows."""
    version = get_signable_version(session, version_id)
    report = assess_signed(session, version, filename, content)
    stored_file = file_services.store(
        session,
        actor=actor,
        kind="underskrift",
        title="Undertecknat protokoll från e-underskriftstjänst",
        filename=filename,
        media_type=PDF,
        content=content,
        data={"minutes_version": version.id, **asdict(report)},
    )
    sentence = "lade in en PDF från en e-underskriftstjänst"
    services.record_audit(session, actor, version.meeting, "received", sentence, sha256=stored_file.sha256)
    return stored_file


@reusable
def _require_same_pages(sent: bytes, returned: bytes) -> PdfComparison:
    """Compare the PDFs; refuse if the returned one is unreadable or a sent page differs."""
    try:
        comparison = compare_pdfs(sent, returned)
    except UnreadablePdf as error:
        raise DomainError("signing.returned_other", field="file") from error
    changed_pages = [page.number for page in comparison.pages if page.gone or not page.same]
    if changed_pages:
        pages_text = format_page_numbers(changed_pages).capitalize()
        raise DomainError("signing.returned_changed", field="file", where=pages_text)
    return comparison


@reusable
def _check_seals(content: bytes) -> list[SignatureCheck]:
    """Check a PDF's signatures without trusting any issuer; empty if it is unreadable."""
    from app.meetings.signing.services import cms  # noqa: PLC0415 -- large libraries, seldom used

    try:
        return cms.check_pdf(content, moment=clock.now())
    except Unreadable:
        return []


def get_received_pdf(session: Session, version_id: int, file_id: int) -> tuple[FileVersion, ReturnedFileReport]:
    """Return a version's uploaded signed PDF and the report on it; raises NotFound."""
    file = files.get_file_version(session, file_id)
    stored = dict(file.data or {})
    if stored.pop("minutes_version", None) != version_id:
        raise NotFound
    return file, ReturnedFileReport(**{name: tuple(value) for name, value in stored.items()})


def accept_signed(
    session: Session,
    *,
    actor: Actor,
    version_id: int,
    file_id: int,
    person_ids: Sequence[int],
    attested_on: date,
    sha256: str,
) -> list[Attestation]:
    """Register the signatures that a user has confirmed in an uploaded PDF (rule ATT).

    Raises:
        DomainError: ``signing.nobody_chosen``, ``attest.…``.
        NotFound: when the file is not a signed PDF of this version.
    """
    file, _ = get_received_pdf(session, version_id, file_id)
    if not person_ids:
        raise DomainError("signing.nobody_chosen", field="person_ids")
    proof = Proof(AttestationMethod.UPLOADED, attested_on, evidence_id=file.id)
    return services.record_signatures(
        session, actor=actor, version_id=version_id, sha256=sha256, person_ids=person_ids, proof=proof
    )


def verify_signed_files(session: Session) -> Iterable[Verification]:
    """Verify that signed files, their documents and their evidence are unaltered (rule ATT).

    A signature over the digest must hold the digest of its version; a signed PDF must begin with
    the very bytes that were sent.
    """
    versions = queries.list_signed_versions(session)
    attested = queries.list_attested_documents(session)
    evidence = queries.list_evidence(session)
    redacted_ids = list_redacted_version_ids(session)
    yield Verification(
        pluralize(len(versions), "1 låst fil som har justerats", "låsta filer som har justerats"),
        tuple(finding for version in versions for finding in _check_frozen_file(version, redacted_ids)),
    )
    findings: list[Finding] = []
    for document in attested:
        faults = _check_file_intact(document.file_version)
        findings += (Finding(f"attested_document {document.id}", fault) for fault in faults)
    yield Verification(f"{len(attested)} dokument med underskrifterna ifyllda", tuple(findings))
    findings = []
    for proof in evidence:
        findings += (Finding(f"attestation {proof.attestation_id}", fault) for fault in _check_evidence(proof))
    label = pluralize(len(evidence), "1 fil som visar en underskrift", "filer som visar en underskrift")
    yield Verification(label, tuple(findings))


def _check_frozen_file(version: MinutesVersion, redacted_ids: set[int]) -> Iterator[Finding]:
    place = f"minutes_version {version.id}"
    if version.file_version.sha256 != version.sha256 and version.id not in redacted_ids:
        yield Finding(place, "Kontrollsumman är en annan än den låsta filens.")
    yield from (Finding(place, fault) for fault in _check_file_intact(version.file_version))


def _check_file_intact(file: FileVersion) -> list[str]:
    return [f"Filen {file.filename} är ändrad eller borta."] if file_services.describe_file_damage(file.sha256) else []


def _check_evidence(proof: SignatureEvidence) -> Iterator[str]:
    """Report an evidence file that is damaged, or does not cover what was to be signed."""
    if faults := _check_file_intact(proof.file):
        yield from faults
    elif proof.sent is not None:
        prefix_sha256 = hashlib.sha256(file_services.read_content(proof.file)[: proof.sent.size]).hexdigest()
        if prefix_sha256 != proof.sent.sha256 and not proof.sent.is_erased:  # it went with a voided version's text
            yield "Den undertecknade filen är inte det protokoll som skickades till tjänsten."
    elif proof.by_digest and _read_signed_digest(file_services.read_content(proof.file)) != proof.sha256:
        yield "Underskriften gäller en annan fil än den låsta."


def _read_signed_digest(signature: bytes) -> str:
    # The libraries take tens of megabytes that pages do without.
    from app.meetings.signing.services import cms  # noqa: PLC0415

    return cms.signed_digest(signature)
