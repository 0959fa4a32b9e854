"""Archival PDFs as pages know them: asked for, read, verified, possible to seal (rule O4)."""

from __future__ import annotations

from collections.abc import Iterator
from datetime import datetime, timedelta
from io import BytesIO
from pathlib import Path
from typing import TYPE_CHECKING
from urllib.error import HTTPError
from urllib.parse import urlsplit
from urllib.request import urlopen

from sqlalchemy.orm import Session

from app.documents import services as documents
from app.kernel import clock, conditions, health, history
from app.kernel.actor import Actor
from app.kernel.audit import Finding, Verified
from app.kernel.errors import DomainError, sentence
from app.kernel.health import Condition, HealthState
from app.kernel.hooks import Hook
from app.kernel.machine import JobState, from_the_start
from app.kernel.settings import settings
from app.sealing import queries
from app.sealing.domain import SealCheck
from app.sealing.models import PdfExport

if TYPE_CHECKING:
    from app.documents.models import FileVersion

sealed_now: Hook[[Session, PdfExport], None] = Hook("sealing.sealed_now")
"""Called when a PDF that was asked for is stored, sealed or not, in the commit that makes it done.

The owner of the document tells itself from ``export.source_id``; it may write but not commit.
"""

may_read_pdf: Hook[[Session, Actor | None, PdfExport], bool] = Hook("sealing.may_read_pdf")
"""Answers True when the actor may read the document that the PDF is made of.

Whoever asked for the PDF subscribes; a PDF that nobody answers for is read by nobody.
"""

sealing_name: Hook[[Session], str] = Hook("sealing.sealing_name")
"""Answers with the association's name, for a certificate that is made here."""


def ask(session: Session, *, source: FileVersion, sealed: bool) -> PdfExport:
    """Ask the worker for a PDF/A of a file version; asking again returns the same row."""
    session.flush()
    found = queries.export_of(session, source.id, sealed=sealed)
    if found is not None:
        return found
    now = clock.now()
    made = PdfExport(source_id=source.id, sealed=sealed, asked_at=now, claimed_until=now)
    session.add(made)
    session.flush()
    return made


def ask_again(session: Session, *, actor: Actor | None, export: PdfExport) -> None:
    """Put a PDF that was given up back in the queue.

    Raises:
        DomainError: ``sealing.not_failed`` when it is under way or done.
    """
    export = queries.export_for_update(session, export.id)
    if export.state is not JobState.FAILED:
        raise DomainError("sealing.not_failed")
    export.state = JobState.QUEUED
    export.failed_because = ""
    export.tries = from_the_start(export.tries)
    export.finished_at = None
    export.claimed_until = clock.now()
    sentence = f"bad om PDF av {export.source.filename} på nytt"
    history.Noting("sealing")(session, actor, export, "asked_again", sentence)


def may_read(session: Session, actor: Actor | None, export: PdfExport) -> bool:
    """Say whether somebody may read the PDF: only when the owner of its document says so."""
    return any(may_read_pdf(session, actor, export))


def name_of_association(session: Session) -> str:
    """Return what the association is called in a certificate that is made here."""
    return next((name for name in sealing_name(session) if name), "Klubba")


def prepare_key(session: Session) -> str:
    """Make a key unless one is configured, and return in Swedish what seals from now on.

    Raises:
        DomainError: as :func:`app.sealing.services.keys.seal_key`.
    """
    from app.sealing.services import keys  # noqa: PLC0415 -- pages do without the libraries

    key = keys.seal_key(name_of_association(session))
    return f"Sigill av {key.holder}, giltigt till {key.expires_at.date()}."


def expires_on() -> datetime | None:
    """Return when the configured certificate stops being valid (UTC).

    None when the association's own is used, which is renewed by itself, and when the key file
    cannot be read.
    """
    from app.sealing.services import keys  # noqa: PLC0415 -- pages do without the libraries

    try:
        return keys.expires_on()
    except DomainError:
        return None


PART = "Sigill"
_SOON = timedelta(days=60)
_TIMEOUT = 5.0  # seconds


@health.part(PART)
def seal() -> Iterator[Condition]:
    """Say whether the key can be read, how long it is valid, and whether the timestamps answer."""
    configured = settings().seal
    if configured.key_file:
        yield _key(configured.key_file)
    elif settings().production and not configured.self_made:
        said = "Ingen nyckel är inställd: det som ska förseglas blir ingen PDF."
        yield Condition(PART, HealthState.STOPPED, said, "Ange KLUBBA_SEAL_KEY.")
    else:
        yield Condition(PART, HealthState.RIGHT, "Förbundets egen nyckel används.")
    if configured.timestamp_url:
        yield from _timestamps(configured.timestamp_url)


def _key(file: Path) -> Condition:
    from app.sealing.services import keys  # noqa: PLC0415 -- pages do without the libraries

    try:
        ends = keys.read(file).expires_at
    except DomainError as error:
        return Condition(PART, HealthState.STOPPED, sentence(error))
    day = clock.day_of(ends)
    if ends <= clock.now():
        said = f"Certifikatet slutade gälla {day}: inget kan förseglas."
        return Condition(PART, HealthState.STOPPED, said, "Skaffa ett nytt certifikat.")
    said = f"Certifikatet gäller till och med {day}."
    if ends - clock.now() < _SOON:
        return Condition(
            PART, HealthState.WARNING, said, "Skaffa ett nytt certifikat före den dagen."
        )
    return Condition(PART, HealthState.RIGHT, said)


def _timestamps(address: str) -> Iterator[Condition]:
    """Tell when nobody answers there; any answer will do, since we ask for no timestamp."""
    try:
        urlopen(address, timeout=_TIMEOUT).close()  # noqa: S310 -- the settings take http(s) only
    except HTTPError as error:
        error.close()
    except OSError as error:
        found = conditions.trouble(error, host=urlsplit(address).hostname or address)
        said = f"Tjänsten för tidsstämplar kan inte nås. {found.sentence}"
        yield Condition(PART, HealthState.STOPPED, said, found.advice)


_MARK = b"/ByteRange"


def check_seal(content: bytes) -> SealCheck:
    """Return what the seal of a PDF says: valid, by whom, when, and whether it covers the whole.

    Never raises for a faulty file: ``fault`` says in Swedish what is wrong.

    Raises:
        DomainError: ``sealing.key_unreadable`` when the installation's own key file is wrong.
    """
    if not content.startswith(b"%PDF-"):
        return SealCheck(valid=False, fault="Filen är inte en PDF.")
    if _MARK not in content and b"%%EOF" not in content[-1024:]:
        return SealCheck(valid=False, fault="Filen är inte hel. Hämta den på nytt.")
    if _MARK not in content:
        return SealCheck(valid=False, fault="Filen har inget sigill.")
    # The libraries take tens of megabytes that pages do without.
    from app.sealing.services import keys, pades  # noqa: PLC0415

    return pades.examine(content, roots=keys.trusted(), holder=keys.known_holder())


def verify_pdfs(session: Session) -> list[Verified]:
    """Return what is wrong with the PDFs: their bytes, their seals, what they are made of."""
    found = queries.finished(session)
    sealed = sum(pdf.sealed for pdf in found)
    findings = tuple(
        Finding(f"pdf_export {pdf.id}", sentence) for pdf in found for sentence in _faults(pdf)
    )
    return [Verified(f"{len(found)} PDF-filer för arkivet, varav {sealed} med sigill", findings)]


def _faults(pdf: queries.FinishedPdf) -> Iterator[str]:
    name = pdf.stored.filename
    try:
        content = documents.content(pdf.stored)
    except FileNotFoundError:
        yield f"Filen {name} finns inte längre."
        return
    except ValueError:
        yield f"Filen {name} har ändrats sedan den sparades."
        return
    if pdf.sealed and not (check := check_seal(content)).valid:
        yield f"Sigillet på {name} håller inte. {check.fault}"
    if (pdf.stored.data or {}).get("source_sha256") != pdf.source.sha256:
        yield f"Filen {name} är inte gjord av det dokument som den hör till."
    elif not made_of(content, pdf.source.sha256):
        yield f"Filen {name} säger själv att den är gjord av ett annat dokument."


def made_of(content: bytes, source_sha256: str) -> bool:
    """Say whether a PDF names the document that it was made of; the seal covers the name.

    The first half of the file's identifier is the beginning of the document's SHA-256
    (``documents.pdf.to_archival_pdf``).
    """
    import pikepdf  # noqa: PLC0415 -- only the worker and commands read PDFs

    try:
        with pikepdf.open(BytesIO(content)) as pdf:
            return bytes(pdf.trailer.ID[0]).hex() == source_sha256[:32]
    except pikepdf.PdfError:
        return False
