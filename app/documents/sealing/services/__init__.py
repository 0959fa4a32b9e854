"""Requesting, authorizing and verifying archival PDFs, and the seal's health check (rule O4)."""

from collections.abc import Iterable, Iterator
from contextlib import suppress
from datetime import datetime, timedelta
from io import BytesIO
from pathlib import Path
from typing import TYPE_CHECKING
from urllib.error import HTTPError
from urllib.parse import urlsplit
from urllib.request import urlopen

from sqlalchemy.orm import Session

from app.documents.files import services as files
from app.documents.sealing import queries
from app.documents.sealing.domain import SealCheck
from app.documents.sealing.models import PdfExport
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError, format_error
from app.kernel.core.hooks import Hook, QuestionHook
from app.kernel.core.settings import settings
from app.kernel.core.state_machine import ACTIVE_JOB_STATES, JobState, reset_attempts
from app.kernel.database import audit_log, bell
from app.kernel.database.audit_chain import Finding, Verification
from app.kernel.database.storage import StorageUnavailableError
from app.kernel.health import checks, conditions
from app.kernel.health.conditions import CheckResult, HealthState
from app.kernel.mail.templates import render_text

if TYPE_CHECKING:
    from app.documents.files.models import FileVersion


may_read_pdf: Hook[[Session, Actor | None, PdfExport], bool] = Hook()
"""Returns True if the actor may read the PDF's source document.

The package that requested the PDF subscribes. If no subscriber returns True, access is denied.
"""

certificate_name: QuestionHook[[Session], str] = QuestionHook()
"""Returns the association's name, for a self-issued certificate."""


def request_pdf(session: Session, *, source: FileVersion, sealed: bool, is_awaited: bool = False) -> PdfExport:
    """Queue a PDF/A export of a file version. Idempotent: an existing export is returned.

    Set ``is_awaited`` when a person waits for it. It then goes before the backlog, even if it was part of it.
    """
    session.flush()
    export = queries.find_export(session, source.id, sealed=sealed)
    if export is None:
        now = clock.now()
        export = PdfExport(source_id=source.id, sealed=sealed, asked_at=now, claimed_until=now)
        session.add(export)
        session.flush()
    if is_awaited:
        mark_awaited(session, export)
    return export


def mark_awaited(session: Session, export: PdfExport) -> None:
    """Put an unfinished export before the backlog, and wake the worker."""
    if export.state in ACTIVE_JOB_STATES:
        export.is_awaited = True
        bell.ring_after_commit(session)


def retry_export(session: Session, *, actor: Actor | None, export: PdfExport) -> None:
    """Requeue a failed export.

    Raises:
        DomainError: ``sealing.not_failed`` if it is in progress or done.
    """
    export = queries.get_export_for_update(session, export.id)
    if export.state is not JobState.FAILED:
        raise DomainError("sealing.not_failed")
    export.state = JobState.QUEUED
    export.failed_because = ""
    export.tries = reset_attempts(export.tries)
    export.finished_at = None
    export.claimed_until = clock.now()
    mark_awaited(session, export)
    message = f"bad om PDF av {export.source.filename} på nytt"
    audit_log.Recorder("sealing")(session, actor, export, "asked_again", message)


def may_read(session: Session, actor: Actor | None, export: PdfExport) -> bool:
    """Tell whether the package that owns the source document lets the actor read the PDF."""
    return any(may_read_pdf(session, actor, export))


def explain_seal(attachments: Iterable[FileVersion]) -> str:
    """Return a paragraph for an e-mail that carries a sealed PDF, or "" if it carries none."""
    if not any((file.data or {}).get("sealed_by") for file in attachments):
        return ""
    return render_text("documents/sealing/email/_seal.txt")


def get_association_name(session: Session) -> str:
    """Return the name to put in a self-issued certificate."""
    return certificate_name(session) or "Klubba"


def prepare_key(session: Session) -> str:
    """Create a key unless one is configured, and describe the key in use, in Swedish.

    Raises:
        DomainError: as ``keys.get_seal_key``.
    """
    from app.documents.sealing.services import keys  # noqa: PLC0415 -- keeps web processes small

    key = keys.get_seal_key(get_association_name(session))
    return f"Sigill av {key.holder}, giltigt till {key.expires_at.date()}."


def get_certificate_expiry(key_file: Path) -> datetime | None:
    """Return when the configured certificate expires (UTC); None for an unreadable key file."""
    from app.documents.sealing.services import keys  # noqa: PLC0415 -- keeps web processes small

    try:
        return keys.load_key_file(key_file).expires_at
    except DomainError:
        return None


HEALTH_COMPONENT = "Sigill"
_EXPIRY_WARNING = timedelta(days=60)
_TIMEOUT = 5.0  # seconds


@conditions.component(HEALTH_COMPONENT)
def check_health() -> Iterator[CheckResult]:
    """Health check: the key is readable and valid, and the timestamp authority is reachable."""
    config = settings().seal
    if config.key_file:
        yield _check_key_file(config.key_file)
    elif settings().production and not config.self_made:
        message = "Ingen nyckel är inställd: det som ska förseglas blir ingen PDF."
        yield CheckResult(HEALTH_COMPONENT, HealthState.STOPPED, message, "Ange KLUBBA_SEAL_KEY.")
    else:
        yield _check_self_issued_key()
    if config.timestamp_url:
        yield from _check_timestamp_authority(config.timestamp_url)


def _check_self_issued_key() -> CheckResult:
    from app.documents.sealing.services import keys  # noqa: PLC0415 -- keeps web processes small

    with suppress(StorageUnavailableError):  # reported by the check of the files
        if keys.has_other_authority():
            message = format_error(DomainError("sealing.other_authority"))
            return CheckResult(HEALTH_COMPONENT, HealthState.STOPPED, message)
    return CheckResult(HEALTH_COMPONENT, HealthState.OK, "Förbundets egen nyckel används.")


def _check_key_file(file: Path) -> CheckResult:
    from app.documents.sealing.services import keys  # noqa: PLC0415 -- keeps web processes small

    try:
        expires_at = keys.load_key_file(file).expires_at
    except DomainError as error:
        return CheckResult(HEALTH_COMPONENT, HealthState.STOPPED, format_error(error))
    day = clock.local_date(expires_at)
    if expires_at <= clock.now():
        message = f"Certifikatet slutade gälla {day}: inget kan förseglas."
        return CheckResult(HEALTH_COMPONENT, HealthState.STOPPED, message, "Skaffa ett nytt certifikat.")
    message = f"Certifikatet gäller till och med {day}."
    if expires_at - clock.now() < _EXPIRY_WARNING:
        return CheckResult(HEALTH_COMPONENT, HealthState.WARNING, message, "Skaffa ett nytt certifikat före den dagen.")
    return CheckResult(HEALTH_COMPONENT, HealthState.OK, message)


def _check_timestamp_authority(url: str) -> Iterator[CheckResult]:
    """Report an unreachable timestamp authority. We request no timestamp, so any reply will do."""
    try:
        urlopen(url, timeout=_TIMEOUT).close()  # noqa: S310 -- the settings take http(s) only
    except HTTPError as error:
        error.close()
    except OSError as error:
        diagnosis = checks.explain_connection_error(error, host=urlsplit(url).hostname or url)
        message = f"Tjänsten för tidsstämplar kan inte nås. {diagnosis.sentence}"
        yield CheckResult(HEALTH_COMPONENT, HealthState.STOPPED, message, diagnosis.advice)


_SIGNATURE_MARKER = b"/ByteRange"


def check_seal(content: bytes) -> SealCheck:
    """Verify a PDF's seal: whether it is valid, by whom, when, and if it covers the whole file.

    A bad file never raises; ``fault`` describes the problem in Swedish.

    Raises:
        DomainError: ``sealing.key_unreadable`` if the installation's own key file is broken.
    """
    if not content.startswith(b"%PDF-"):
        return SealCheck(valid=False, fault="Filen är inte en PDF.")
    if _SIGNATURE_MARKER not in content and b"%%EOF" not in content[-1024:]:
        return SealCheck(valid=False, fault="Filen är inte hel. Hämta den på nytt.")
    if _SIGNATURE_MARKER not in content:
        return SealCheck(valid=False, fault="Filen har inget sigill.")
    # Imported lazily: the libraries would add tens of megabytes to every web process.
    from app.documents.sealing.services import keys, pades  # noqa: PLC0415

    return pades.verify(content, roots=keys.get_trust_roots(), holder=keys.get_expected_holder())


def verify_pdfs(session: Session) -> list[Verification]:
    """Audit all generated PDFs: their bytes, their seals and their source documents."""
    pdfs = queries.list_finished(session)
    sealed_count = sum(pdf.sealed for pdf in pdfs)
    findings = tuple(Finding(f"pdf_export {pdf.id}", message) for pdf in pdfs for message in _iter_pdf_faults(pdf))
    return [Verification(f"{len(pdfs)} PDF-filer för arkivet, varav {sealed_count} med sigill", findings)]


def _iter_pdf_faults(pdf: queries.FinishedPdf) -> Iterator[str]:
    name = pdf.stored.filename
    try:
        content = files.read_content(pdf.stored)
    except FileNotFoundError:
        yield f"Filen {name} finns inte längre."
        return
    except ValueError:
        yield f"Filen {name} har ändrats sedan den sparades."
        return
    if pdf.sealed and not (check := check_seal(content)).valid:
        yield f"Sigillet på {name} är ogiltigt. {check.fault}"
    if (pdf.stored.data or {}).get("source_sha256") != pdf.source.sha256:
        yield f"Filen {name} är inte gjord av det dokument som den hör till."
    elif not is_generated_from(content, pdf.source.sha256):
        yield f"Filen {name} anger ett annat dokument som källa."


def is_generated_from(content: bytes, source_sha256: str) -> bool:
    """Tell whether the PDF's identifier, which the seal covers, names this source document.

    The first half of the identifier is the start of the source's SHA-256 (see ``to_archival_pdf``).
    """
    import pikepdf  # noqa: PLC0415 -- only the worker and commands read PDFs

    try:
        with pikepdf.open(BytesIO(content)) as pdf:
            return bytes(pdf.trailer.ID[0]).hex() == source_sha256[:32]
    except pikepdf.PdfError:
        return False
